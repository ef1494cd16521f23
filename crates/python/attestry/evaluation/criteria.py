"""Reads a rubric's criteria, and adds up their points."""

import re
from collections.abc import Sequence

from pydantic import AliasChoices, BaseModel, Field, FiniteFloat, TypeAdapter, ValidationError

from .records import Mark

LIST_ITEM = re.compile(r"^[ \t]*(?:[-*•]|\d+[.)])[ \t]+(\S.*)", re.MULTILINE)


class Criterion(BaseModel):
    criterion: str = Field(min_length=1)
    score: FiniteFloat = Field(default=1, validation_alias=AliasChoices("score", "points", "weight"))


def parse(rubric_json: str | None, rubric_pretty: str | None) -> list[Criterion]:
    """GDPval's list if there is one. Otherwise each list item of the text, or the whole text, is worth a point."""
    try:
        criteria = TypeAdapter(list[Criterion]).validate_json(rubric_json or "[]")
    except ValidationError:
        text = rubric_pretty or rubric_json or ""
    else:
        if criteria:
            return criteria if any(it.score for it in criteria) else []
        text = rubric_pretty or ""
    return [Criterion(criterion=item.strip()) for item in LIST_ITEM.findall(text) or [text] if item.strip()]


def total(marks: Sequence[Mark]) -> float:
    """Points earned over points available, at least 0. A rubric with only penalties starts at 1."""
    scale = max(abs(mark.points) for mark in marks)
    earned = sum(mark.points / scale for mark in marks if mark.met)
    if available := sum(mark.points / scale for mark in marks if mark.points > 0):
        return round(max(0.0, earned / available), 6)
    return round(1 - earned / sum(mark.points / scale for mark in marks), 6)
