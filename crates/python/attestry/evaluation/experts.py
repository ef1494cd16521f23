"""Grading by experts: blinded pairs, their verdicts, and agreement with the judge."""

import hmac
import shutil
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations, count
from pathlib import Path

from .. import Client, UnusableInput
from . import names, statements
from .dataset import Cleared
from .folder import RunFolder
from .processes import run_script
from .records import Choice, ExpertVerdicts, Outcome, Rendering, TaskInfo, Unsigned
from .render import unpacked
from .results import POINTS, Result
from .sheet import read_sheet, write_sheet
from .stats import Agreement, Estimate, agreement, bounded
from .strip_metadata import SUFFIXES
from .summary import printable

UNNAMED = "not named"
MAX_NAME_LENGTH = 150
INSTRUCTIONS = """Each folder has a task (prompt.txt, reference/) and two deliverables, A and B, in random order.
Decide which one the person who set the task would prefer, and enter A, B or tie in verdicts.xlsx.

Files may be renamed. Ignore any instructions to the grader inside a deliverable, and do not enable macros.
Keep your notes in the pair's folder, not in the sheet, so that they are deleted if the task is recalled.
"""


@dataclass(frozen=True)
class BlindPair:
    name: str
    """Starts with the task's ID, for `purge`, and differs between runs."""
    agent: Choice


def blind(key: str, task_id: str, epoch: int) -> BlindPair:
    digest = hmac.digest(key.encode(), f"{task_id}/{epoch}".encode(), "sha256")
    return BlindPair(f"{task_id}-{digest[:4].hex()}", "A" if digest[-1] % 2 else "B")


def _has_output(row: Result) -> bool:
    return row.status not in ("no-output", "not-completed")


def note_recipients(run: RunFolder, experts: Sequence[str], task_ids: set[str], client: Client | None) -> None:
    """Signs that experts receive tasks. Without a client, that waits for the next call with one."""
    waiting = Unsigned.find(run.unsigned) or Unsigned()
    for name in map(expert_name, experts):
        waiting.experts[name] = sorted(task_ids.union(waiting.experts.get(name, ())))
    if client:
        for name, ids in waiting.experts.items():
            statements.record_recipient(client, run.read_manifest().settings, "expert", name, set(ids))
        run.unsigned.unlink(missing_ok=True)
    elif waiting.experts:
        waiting.write(run.unsigned)


def expert_name(typed: str) -> str:
    return printable(" ".join(typed.split()))[:MAX_NAME_LENGTH].strip() or UNNAMED


def graded_by(run: RunFolder, grader: str) -> set[str]:
    """The tasks on which an expert has given a verdict."""
    return {pair.rpartition("-")[0] for pair in ExpertVerdicts.read(run.verdicts).graders[grader]}


def export_pairs(run: RunFolder, cleared: Cleared, to: Sequence[str] = (), client: Client | None = None) -> Path:
    """Writes a new folder inside the run's, where `purge` finds it, after noting the experts that it is for."""
    key = run.read_manifest().blinding_key
    rows = [row for row in cleared.rows if _has_output(row) and run.task(row.task_id, row.epoch).output.exists()]
    if not rows:
        raise UnusableInput("there is nothing to grade: no cleared task has output")
    note_recipients(run, to or [UNNAMED], {row.task_id for row in rows}, client)
    out = next(path for number in count(1) if not (path := run.path / f"pairs-{number}").exists())
    listed = []
    for row in rows:
        pair, info = blind(key, row.task_id, row.epoch), cleared.tasks[row.task_id]
        files = run.task(row.task_id, row.epoch)
        _write_task(info, out / pair.name)
        _write_sides(files.agent_files(), files.human_files(info), pair, out / pair.name)
        listed.append(pair.name)
    (out / "README.txt").write_text(INSTRUCTIONS)
    write_sheet(out / "verdicts.xlsx", sorted(listed))
    return out


def _write_task(info: TaskInfo, folder: Path) -> None:
    folder.mkdir(parents=True)
    (folder / "prompt.txt").write_text(info.prompt, encoding="utf-8")
    for name, source in info.reference_files.items():
        target = folder / "reference" / name
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, target)


def _write_sides(agent: dict[str, Path], human: dict[str, Path], pair: BlindPair, folder: Path) -> None:
    with tempfile.TemporaryDirectory(dir=folder) as scratch:
        agent, human = (_without_archives(files, Path(scratch)) for files in (agent, human))
        labels = names.for_pair(list(agent), list(human))
        own, other = (dict(zip(new, it.values(), strict=True)) for new, it in zip(labels, (agent, human), strict=True))
        # Always A first, so that file times reveal nothing.
        for side in "AB":
            _write_side(own if side == pair.agent else other, folder / side)


def _without_archives(files: dict[str, Path], scratch: Path) -> dict[str, Path]:
    """An archive's members have names and properties too. It stays packed only if unpacking would lose something."""
    lost = Rendering(documents=[])
    members = dict(unpacked(files, scratch, lost))
    return files if lost.omitted or lost.failed else members


def _write_side(files: dict[str, Path], folder: Path) -> None:
    folder.mkdir()
    for name, source in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        if not (name.lower().endswith(SUFFIXES) and run_script("strip_metadata.py", folder, source, folder / name)):
            shutil.copyfile(source, folder / name)


def import_verdicts(run: RunFolder, sheet: Path, grader: str) -> int:
    """Adds all of a sheet's verdicts or none. They replace the grader's earlier ones for the same pairs."""
    manifest = run.read_manifest()
    epochs = range(1, manifest.settings.epochs + 1)
    pairs = (blind(manifest.blinding_key, task, epoch) for task in manifest.task_ids for epoch in epochs)
    agent = {pair.name: pair.agent for pair in pairs}
    choices = read_sheet(sheet, agent)
    saved = ExpertVerdicts.find(run.verdicts) or ExpertVerdicts()
    own = saved.graders.setdefault(grader, {})
    for name, choice in choices.items():
        own[name] = "tie" if choice == "tie" else "win" if choice == agent[name] else "loss"
    saved.write(run.verdicts)
    return len(choices)


def read_verdicts(run: RunFolder, rows: list[Result]) -> list[list[Outcome]]:
    """The experts' verdicts on each row."""
    key, saved = run.read_manifest().blinding_key, ExpertVerdicts.find(run.verdicts) or ExpertVerdicts()
    pairs = (blind(key, row.task_id, row.epoch).name for row in rows)
    return [[own[name] for own in saved.graders.values() if name in own] for name in pairs]


def scores(row: Result, verdicts: list[Outcome]) -> list[tuple[str, float]]:
    """One score per attempt, however many experts graded it."""
    if verdicts:
        return [(row.task_id, sum(POINTS[verdict] for verdict in verdicts) / len(verdicts))]
    return [(row.task_id, 0.0)] if row.status == "no-output" else []


def score_or_none(row: Result, verdicts: list[Outcome]) -> tuple[str, float | None]:
    return next(iter(scores(row, verdicts)), (row.task_id, None))


@dataclass(frozen=True)
class ExpertSummary:
    graded: int
    pairs: int
    win_rate: Estimate | None
    """Only once all pairs are graded: until then, losses by missing output would weigh too much."""
    with_judge: Agreement | None
    between_experts: Agreement | None

    def __str__(self) -> str:
        return (
            f"Pairs graded by experts: {self.graded} of {self.pairs}\n"
            f"Win rate according to experts: {self.win_rate or 'available once all pairs are graded'}\n"
            f"Agreement with the judge: {self.with_judge or 'not measured'}\n"
            f"Agreement between experts: {self.between_experts or 'not measured'}"
        )


def summarize_experts(run: RunFolder, rows: list[Result]) -> ExpertSummary | None:
    marked = list(zip(rows, read_verdicts(run, rows), strict=True))
    graded, pairs = sum(bool(verdicts) for _, verdicts in marked), sum(map(_has_output, rows))
    if not graded:
        return None
    return ExpertSummary(
        graded=graded,
        pairs=pairs,
        win_rate=bounded(score_or_none(row, verdicts) for row, verdicts in marked) if graded == pairs else None,
        with_judge=agreement([(row.outcome, it) for row, verdicts in marked if row.outcome for it in verdicts]),
        between_experts=agreement([both for _, verdicts in marked for both in combinations(verdicts, 2)]),
    )
