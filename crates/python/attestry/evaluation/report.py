"""Writes the HTML report, holding one task's content in memory at a time."""

import base64
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from math import inf
from pathlib import Path
from statistics import median
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from . import experts
from .dataset import Cleared
from .folder import RunFolder
from .records import Comparison, Output, Rendering, RubricGrades
from .render import INDEX
from .results import POINTS, Result, read_results
from .stats import Estimate, estimate
from .summary import NOT_COUNTED, summarize

# For each deliverable.
THUMBNAILS = 2
EXCERPT_CHARACTERS = 3000
LENGTHS = {"Under 2 hours": 2, "2 to 4 hours": 4, "4 to 8 hours": 8, "8 to 24 hours": 24, "24 hours or more": inf}
UNKNOWN = "Not stated"


@dataclass(frozen=True)
class Effort:
    """Medians per task."""

    human_seconds: float | None
    agent_seconds: float | None
    tokens: float | None
    cost: float | None


def write_report(run: RunFolder, cleared: Cleared) -> None:
    results, rows = read_results(run), cleared.rows
    verdicts, by_experts = experts.read_verdicts(run, rows), experts.summarize_experts(run, rows)
    scores = []
    if results.settings.judge:
        scores = [(row.task_id, POINTS[row.outcome]) for row in rows if row.outcome]
    elif by_experts and by_experts.win_rate:
        scores = [score for row, own in zip(rows, verdicts, strict=True) for score in experts.scores(row, own)]
    occupations = {task: info.occupation_title or UNKNOWN for task, info in cleared.tasks.items()}
    lengths = {task: _length(info.hours) for task, info in cleared.tasks.items()}
    by_length = {label: [row for row in rows if lengths[row.task_id] == label] for label in [*LENGTHS, UNKNOWN]}
    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    environment.filters.update(percent="{:.1%}".format, duration=_duration)
    stream = environment.get_template("report.html.jinja").stream(
        settings=results.settings,
        cleared=cleared,
        signed=summarize(results.rows),
        summary=summarize(rows),
        overall=estimate(scores),
        experts=by_experts,
        occupations=sorted(_rates(scores, occupations).items(), key=lambda item: (-item[1].value, item[0])),
        lengths=sorted(_rates(scores, lengths).items(), key=lambda item: list(by_length).index(item[0])),
        efforts={label: _effort(own, cleared) for label, own in {"All tasks": rows, **by_length}.items() if own},
        not_counted=NOT_COUNTED,
        attempts=({**_attempt(run, row), "verdicts": own} for row, own in zip(rows, verdicts, strict=True)),
    )
    # Written in place: `purge` would not find a temporary file that a crash left.
    stream.dump(str(run.report), encoding="utf-8")


def _length(hours: float | None) -> str:
    return UNKNOWN if hours is None else next(label for label, limit in LENGTHS.items() if hours < limit)


def _rates(scores: list[tuple[str, float]], labels: dict[str, str]) -> dict[str, Estimate]:
    groups = defaultdict(list)
    for task, score in scores:
        groups[labels[task]].append((task, score))
    return {label: rate for label, own in groups.items() if (rate := estimate(own))}


def _median(values: Iterable[float | None]) -> float | None:
    known = [value for value in values if value is not None]
    return median(known) if known else None


def _effort(rows: list[Result], cleared: Cleared) -> Effort:
    hours = _median(cleared.tasks[row.task_id].hours for row in rows)
    return Effort(
        human_seconds=None if hours is None else hours * 3600,
        agent_seconds=_median(row.seconds for row in rows),
        tokens=_median(row.tokens for row in rows),
        cost=_median(row.cost for row in rows),
    )


def _duration(seconds: float | None) -> str:
    if seconds is None:
        return "unknown"
    size, unit = (3600, "h") if seconds >= 3600 else (60, "min") if seconds >= 60 else (1, "s")
    return f"{seconds / size:.1f} {unit}"


def _attempt(run: RunFolder, row: Result) -> dict[str, Any]:
    files = run.task(row.task_id, row.epoch)
    return {
        "row": row,
        "output": Output.find(files.output),
        "comparison": Comparison.find(files.comparison),
        "grades": RubricGrades.find(files.grades),
        "sides": {"Agent": _side(run, files.agent), "Human": _side(run, files.human)},
    }


def _side(run: RunFolder, folder: Path) -> dict[str, Any]:
    rendering = Rendering.find(folder / INDEX)
    documents = rendering.documents if rendering else []
    pages = [folder / page for document in documents for page in document.pages]
    return {
        "documents": documents,
        "excerpt": max(EXCERPT_CHARACTERS // max(len(documents), 1), 100),
        "links": [page.relative_to(run.path).as_posix() for page in pages],
        "thumbnails": [base64.b64encode(it.with_suffix(".webp").read_bytes()).decode() for it in pages[:THUMBNAILS]],
    }
