"""The per-task results that a `use` statement commits to. They contain no task content."""

import json
from typing import Literal, Self

from pydantic import Field, model_validator

from .. import UnusableInput
from . import criteria
from .folder import RunFolder
from .records import (
    RETRIED,
    Choice,
    Comparison,
    Flag,
    Manifest,
    Origin,
    Outcome,
    Output,
    Record,
    RubricGrades,
    Settings,
    Status,
    TaskFlags,
    TaskInfo,
)

POINTS: dict[Outcome, float] = {"win": 1.0, "tie": 0.5, "loss": 0.0}


def outcome_of(status: Status, choices: tuple[Choice, Choice] | None) -> Outcome | None:
    """The agent's outcome over both orders. Opposite verdicts cancel out."""
    if choices is None:
        return "loss" if status == "no-output" else None
    lead = {"A": 1, "tie": 0, "B": -1}
    margin = lead[choices[0]] - lead[choices[1]]
    return "win" if margin > 0 else "loss" if margin < 0 else "tie"


class Result(Record):
    task_id: str = Field(pattern=r"^[0-9a-f-]{36}$")
    epoch: int = Field(ge=1)
    status: Status
    choices: tuple[Choice, Choice] | None = None
    rubric_agent: float | None = Field(default=None, ge=0, le=1)
    rubric_human: float | None = Field(default=None, ge=0, le=1)
    rubric_error: bool = False
    seconds: float | None = None
    tokens: int | None = None
    cost: float | None = None
    has_rubric: bool | None = None
    """Format 1 does not say."""
    flags: list[Flag] = []

    @property
    def counts_for_rubric(self) -> bool:
        """Whether it has a rubric score, or may lack one only because of a failure."""
        if self.rubric_agent is not None or self.rubric_error:
            return True
        return self.status == "not-completed" if self.has_rubric is None else self.has_rubric

    @property
    def outcome(self) -> Outcome | None:
        return outcome_of(self.status, self.choices)

    @property
    def needs_retry(self) -> bool:
        return self.rubric_error or self.status in RETRIED


class Conditions(Record):
    sandboxes: list[str]
    skipped: list[str]
    """Tasks that were selected, and recalled or suspended before the run ended."""
    origin: Origin | None


class Results(Record):
    format: Literal["attestry-results/1", "attestry-results/2"] = "attestry-results/1"
    settings: Settings
    rows: list[Result]
    conditions: Conditions | None = None
    """From format 2 on."""

    @property
    def task_ids(self) -> set[str]:
        return {row.task_id for row in self.rows}

    @model_validator(mode="after")
    def _is_consistent(self) -> Self:
        epochs = self.settings.epochs
        distinct = {(row.task_id, row.epoch) for row in self.rows if row.epoch <= epochs}
        if not len(self.rows) == len(distinct) == len(self.task_ids) * epochs:
            raise ValueError("each task needs exactly one row per epoch")
        if any((row.status == "graded") != (row.choices is not None) for row in self.rows):
            raise ValueError("graded rows, and no others, need choices")
        return self

    def canonical(self) -> bytes:
        value = self.model_dump()
        if self.format == "attestry-results/1":
            del value["conditions"]
            for row in value["rows"]:
                del row["has_rubric"], row["flags"]
                row["status"] = row["status"].replace("conversion-error", "not-completed")
        value["rows"].sort(key=lambda row: (row["task_id"], row["epoch"]))
        return json.dumps(value, sort_keys=True, separators=(",", ":")).encode() + b"\n"


def read_results(run: RunFolder) -> Results:
    if not run.results.exists():
        name = run.read_manifest().settings.run
        raise UnusableInput(f"the run {name} has not finished. Repeat its command to resume it")
    return Results.read(run.results)


def gather(run: RunFolder, settings: Settings, task_ids: set[str]) -> Results:
    epochs = range(1, settings.epochs + 1)
    results = Results(settings=settings, rows=[_row(run, task, epoch) for task in sorted(task_ids) for epoch in epochs])
    for row in results.rows:
        info = TaskInfo.find(run.task(row.task_id).info)
        row.has_rubric = bool(settings.judge and info and criteria.parse(info.rubric_json, info.rubric_pretty))
    manifest = Manifest.find(run.manifest)
    if manifest and manifest.results_format == 2:
        skipped = sorted(set(manifest.task_ids) - task_ids)
        results.format = "attestry-results/2"
        results.conditions = Conditions(sandboxes=manifest.sandboxes, skipped=skipped, origin=manifest.origin)
    return results


def _row(run: RunFolder, task_id: str, epoch: int) -> Result:
    folder = run.task(task_id, epoch)
    comparison, grades = Comparison.find(folder.comparison), RubricGrades.find(folder.grades)
    if comparison is None or grades is None:
        known = comparison or TaskFlags.find(folder.flags)
        return Result(task_id=task_id, epoch=epoch, status="not-completed", flags=known.flags if known else [])
    output = Output.read(folder.output)
    return Result(
        task_id=task_id,
        epoch=epoch,
        status=comparison.status,
        choices=comparison.choices,
        rubric_agent=grades.agent_score,
        rubric_human=grades.human_score,
        rubric_error=grades.error is not None,
        seconds=output.seconds,
        tokens=output.tokens,
        cost=output.cost,
        flags=[*comparison.flags, "rubric-unread"] if grades.unread else comparison.flags,
    )
