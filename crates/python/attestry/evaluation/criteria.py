"""Reads a rubric's criteria, and adds up their points."""

import csv
import io
import re
from collections.abc import Iterator, Sequence

from pydantic import AliasChoices, BaseModel, Field, FiniteFloat

from .. import _native
from .records import Mark

LIST_ITEM = re.compile(r"^[ \t]*(?:[-*•]|\d+[.)])[ \t]+(\S.*)", re.MULTILINE)
"""Kept for programs that import it. `read` decides what a criterion is."""


class Criterion(BaseModel):
    criterion: str = Field(min_length=1)
    score: FiniteFloat = Field(default=1, validation_alias=AliasChoices("score", "points", "weight"))


class Rubric(BaseModel):
    criteria: list[Criterion]
    unread: list[str]
    has_points: bool


def read(rubric_json: str | None, rubric_pretty: str | None) -> Rubric:
    """Calls the parser that showed the contractor the criteria."""
    for table in _as_tables(rubric_pretty or ""):
        rubric = Rubric.model_validate_json(_native.rubric(rubric_json, table))
        if rubric.has_points:
            return rubric
    return Rubric.model_validate_json(_native.rubric(rubric_json, rubric_pretty))


def parse(rubric_json: str | None, rubric_pretty: str | None) -> list[Criterion]:
    return read(rubric_json, rubric_pretty).criteria


def _as_tables(text: str) -> Iterator[str]:
    """A release has a CSV rubric as it was saved, whereas the parser takes `|` between cells."""
    for delimiter in ";,":
        try:
            rows = [row for row in csv.reader(io.StringIO(text, newline=""), delimiter=delimiter) if row]
        except csv.Error:
            continue
        # In prose, a space follows the delimiter.
        if any(len(row) > 1 for row in rows[:3]) and not any(cell.startswith(" ") for row in rows for cell in row):
            yield "\n".join(" | ".join(" ".join(cell.replace("|", "¦").split()) for cell in row) for row in rows)


def total(marks: Sequence[Mark]) -> float:
    """Points earned over points available, at least 0. A rubric with only penalties starts at 1."""
    scale = max(abs(mark.points) for mark in marks)
    earned = sum(mark.points / scale for mark in marks if mark.met)
    if available := sum(mark.points / scale for mark in marks if mark.points > 0):
        return round(max(0.0, earned / available), 6)
    return round(1 - earned / sum(mark.points / scale for mark in marks), 6)
