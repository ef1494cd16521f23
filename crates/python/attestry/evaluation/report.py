"""Writes the HTML report, holding one task's content in memory at a time."""

import base64
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from math import inf
from pathlib import Path
from statistics import median
from typing import Any

from . import experts
from .budget import cuts, fit
from .dataset import Cleared
from .folder import RunFolder
from .pages import template
from .records import Budget, Comparison, Output, Rendering, RubricGrades
from .render import INDEX
from .results import Result, read_results
from .stats import Estimate, bounded, points
from .summary import FLAGS, LEAKS, NOT_COUNTED, conditions, summarize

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
        scores = [(row.task_id, points(row)) for row in rows]
    elif by_experts and by_experts.win_rate:
        scores = list(map(experts.score_or_none, rows, verdicts))
    occupations = {task: info.occupation_title or UNKNOWN for task, info in cleared.tasks.items()}
    lengths = {task: _length(info.hours) for task, info in cleared.tasks.items()}
    by_length = {label: [row for row in rows if lengths[row.task_id] == label] for label in [*LENGTHS, UNKNOWN]}
    stream = template("report.html.jinja").stream(
        settings=results.settings,
        cleared=cleared,
        signed=summarize(results.rows),
        summary=summarize(rows),
        overall=bounded(scores),
        experts=by_experts,
        occupations=sorted(_rates(scores, occupations).items(), key=lambda item: (-item[1].value, item[0])),
        lengths=sorted(_rates(scores, lengths).items(), key=lambda item: list(by_length).index(item[0])),
        efforts={label: _effort(own, cleared) for label, own in {"All tasks": rows, **by_length}.items() if own},
        conditions=conditions(results, rows, cleared.release_size),
        flags=FLAGS,
        leaks=LEAKS,
        cuts=cuts,
        not_counted=NOT_COUNTED,
        attempts=({**_attempt(run, row), "verdicts": own} for row, own in zip(rows, verdicts, strict=True)),
    )
    # Written in place: `purge` would not find a temporary file that a crash left.
    stream.dump(str(run.report), encoding="utf-8")


def _length(hours: float | None) -> str:
    return UNKNOWN if hours is None else next(label for label, limit in LENGTHS.items() if hours < limit)


def _rates(scores: list[tuple[str, float | None]], labels: dict[str, str]) -> dict[str, Estimate]:
    groups = defaultdict(list)
    for task, score in scores:
        groups[labels[task]].append((task, score))
    return {label: rate for label, own in groups.items() if (rate := bounded(own))}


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


def _attempt(run: RunFolder, row: Result) -> dict[str, Any]:
    files = run.task(row.task_id, row.epoch)
    comparison = Comparison.find(files.comparison)
    budget = comparison.budget if comparison else None
    return {
        "row": row,
        "output": Output.find(files.output),
        "comparison": comparison,
        "grades": RubricGrades.find(files.grades),
        "sides": {"Agent": _side(run, files.agent, budget), "Human": _side(run, files.human, budget)},
    }


def _side(run: RunFolder, folder: Path, budget: Budget | None) -> dict[str, Any]:
    rendering = Rendering.find(folder / INDEX)
    rendering = fit(rendering, budget) if rendering and budget else rendering
    documents = rendering.documents if rendering else []
    pages = [folder / page for document in documents for page in document.pages_by_number.values()]
    return {
        "documents": documents,
        "omitted": rendering.omitted if rendering else 0,
        "excerpt": max(EXCERPT_CHARACTERS // max(len(documents), 1), 100),
        "links": [page.relative_to(run.path).as_posix() for page in pages],
        "thumbnails": [base64.b64encode(it.with_suffix(".webp").read_bytes()).decode() for it in pages[:THUMBNAILS]],
    }
