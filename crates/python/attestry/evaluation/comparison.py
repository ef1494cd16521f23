"""Ranks runs on the tasks that they share. It reads only their results, so its report has no task content."""

from collections import Counter, defaultdict
from dataclasses import dataclass
from itertools import combinations
from pathlib import Path
from statistics import fmean

from .. import UnusableInput
from .pages import template
from .results import Result
from .statements import Proof
from .stats import ALPHA, Estimate, paired_interval, points, sign_test
from .summary import conditions, printable, summarize

# The lowest and the highest possible score, by task.
Scores = dict[str, tuple[float, float]]


@dataclass
class Entry:
    label: str
    run: str
    model: str
    win_rate: Estimate
    rubric: Estimate | None
    notes: list[tuple[str, bool]]
    rank: int = 1


@dataclass
class Difference:
    """The first run's win rate minus the second's. Ungraded attempts make it a range."""

    first: str
    second: str
    lowest: float
    highest: float
    low: float
    high: float
    p_value: float
    """Of a sign test in which each ungraded attempt counts against the first run, with Holm's correction."""
    is_significant: bool = False

    @property
    def range(self) -> str:
        return " to ".join(dict.fromkeys(f"{100 * it:+.1f}" for it in (self.lowest, self.highest)))

    @property
    def interval(self) -> str:
        return f"{100 * self.low:+.1f} to {100 * self.high:+.1f}"


@dataclass(frozen=True)
class Ranking:
    release: str
    tasks: int
    entries: list[Entry]
    differences: list[Difference]
    warnings: list[str]

    def write(self, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        template("comparison.html.jinja").stream(ranking=self).dump(str(path), encoding="utf-8")

    def __str__(self) -> str:
        lines = [f"Win rates on {self.tasks} shared tasks of {self.release}"]
        for entry in self.entries:
            lines.append(f"{entry.rank}. {entry.label}: {entry.win_rate}")
            lines += [f"   {note}" for note, is_warning in entry.notes if is_warning]
        for it in self.differences:
            verdict = "significant" if it.is_significant else "not significant"
            lines.append(f"{it.first} minus {it.second}: {it.range} points (95% CI {it.interval}), {verdict}")
        return "\n".join(map(printable, lines + self.warnings))


def compare(proofs: list[Proof]) -> Ranking:
    proofs = list({proof.uses[0].index: proof for proof in proofs}.values())
    settings = [proof.results.settings for proof in proofs]
    if len(proofs) < 2:
        raise UnusableInput("a comparison needs at least two different runs")
    if other := next((it for it in settings if it.release != settings[0].release), None):
        raise UnusableInput(f"{settings[0].run} and {other.run} are runs of different releases, whose tasks may differ")
    shared, warnings = _shared_tasks(proofs)
    if len({it.judge for it in settings}) > 1:
        warnings.append(
            "The runs have different judges, which may cause the differences. Grade them with the same one."
        )
    models, runs = Counter(it.model for it in settings), Counter(it.run for it in settings)
    entries, scores = [], {}
    for proof, own in zip(proofs, settings, strict=True):
        rows = [row for row in proof.results.rows if row.task_id in shared]
        summary = summarize(rows)
        if own.judge is None or summary.win_rate is None:
            raise UnusableInput(f"the run {own.run} has no judge. Grade it with `attestry-eval regrade`")
        run = own.run if runs[own.run] == 1 else f"{own.run}, entry {proof.uses[0].index}"
        label = own.model if models[own.model] == 1 else f"{own.model} ({run})"
        notes = conditions(proof.results, rows, proof.release_size) + [(it, True) for it in summary.warnings]
        entries.append(Entry(label, own.run, own.model, summary.win_rate, summary.rubric_agent, notes))
        scores[label] = _by_task(rows)
    entries.sort(key=lambda it: (-it.win_rate.value, it.label))
    for entry in entries:
        entry.rank += sum(it.win_rate.value > entry.win_rate.value + 1e-9 for it in entries)
    differences = [_difference(first.label, second.label, scores) for first, second in combinations(entries, 2)]
    corrected = 0.0
    for position, it in enumerate(sorted(differences, key=lambda it: it.p_value)):
        it.p_value = corrected = max(corrected, min(1.0, it.p_value * (len(differences) - position)))
        it.is_significant = it.p_value < ALPHA and it.low > 0
    return Ranking(f"{settings[0].program} {settings[0].version}", len(shared), entries, differences, warnings)


def _shared_tasks(proofs: list[Proof]) -> tuple[set[str], list[str]]:
    gone = {task for proof in proofs if proof.status for task in proof.status.tasks}
    each = [proof.results.task_ids - gone for proof in proofs]
    shared, warnings = set.intersection(*each), []
    if not shared:
        raise UnusableInput("these runs share no cleared task")
    if gone:
        warnings.append(f"Tasks left out, because they are recalled or suspended: {len(gone)}.")
    if partial := set.union(*each) - shared:
        warnings.append(f"Tasks left out, because not every run has them: {len(partial)}.")
    if again := shared & {task for proof in proofs for task in proof.cleared_again}:
        warnings.append(f"Tasks that were suspended and cleared again since, possibly with other files: {len(again)}.")
    if any(proof.status is None for proof in proofs):
        warnings.append("Later recalls were not checked.")
    return shared, warnings


def _by_task(rows: list[Result]) -> Scores:
    attempts = defaultdict(list)
    for row in rows:
        score = points(row)
        attempts[row.task_id].append((0.0, 1.0) if score is None else (score, score))
    return {task: (fmean(it[0] for it in own), fmean(it[1] for it in own)) for task, own in attempts.items()}


def _difference(first: str, second: str, scores: dict[str, Scores]) -> Difference:
    worst = [round(low - scores[second][task][1], 12) for task, (low, _) in scores[first].items()]
    best = [round(high - scores[second][task][0], 12) for task, (_, high) in scores[first].items()]
    ahead, behind = sum(it > 0 for it in worst), sum(it < 0 for it in worst)
    p_value = sign_test(ahead, behind) if ahead > behind else 1.0
    low, high = paired_interval(worst)[0], paired_interval(best)[1]
    return Difference(first, second, fmean(worst), fmean(best), low, high, p_value)
