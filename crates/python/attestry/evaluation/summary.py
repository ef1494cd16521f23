"""A run's score, computed from its results alone."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from .records import Outcome, Status
from .results import POINTS, Result
from .stats import Estimate, PositionBias, estimate, position_bias, win_rate

NOT_COUNTED: dict[Status, str] = {
    "judge-error": "the judge failed",
    "not-completed": "the attempt did not complete",
    "unreadable": "the judge cannot read the human deliverable",
    "not-judged": "experts grade this run",
}


@dataclass(frozen=True)
class Summary:
    win_rate: Estimate | None
    wins_only: Estimate | None
    wins_or_ties: Estimate | None
    outcomes: dict[Outcome, int]
    statuses: dict[Status, int]
    rubric_agent: Estimate | None
    rubric_human: Estimate | None
    position_bias: PositionBias
    warnings: list[str]

    def __str__(self) -> str:
        lines = [f"Win rate: {self.win_rate or 'no result from a judge'}"]
        if self.rubric_agent and self.rubric_human:
            lines.append(f"Rubric score: agent {self.rubric_agent.value:.1%}, human {self.rubric_human.value:.1%}")
        return "\n".join(lines + self.warnings)


def summarize(rows: Sequence[Result]) -> Summary:
    statuses = Counter(row.status for row in rows)
    bias = position_bias([row.choices for row in rows if row.choices])
    warnings = [
        f"Not counted, because {reason}: {statuses[status]} of {len(rows)}."
        for status, reason in NOT_COUNTED.items()
        if statuses[status] and status != "not-judged"
    ]
    if failed := sum(row.rubric_error for row in rows):
        warnings.append(f"No rubric score, because the judge failed: {failed} of {len(rows)}.")
    if bias.flagged:
        position = "first" if bias.first > bias.second else "second"
        warnings.append(f"Position bias: the judge favors the {position} deliverable. This pulls the rate toward 50%.")
    # Without a judge, only the losses by missing output would count.
    judged = [] if statuses["not-judged"] else rows
    return Summary(
        win_rate=win_rate(judged),
        wins_only=win_rate(judged, tie=0),
        wins_or_ties=win_rate(judged, tie=1),
        outcomes={outcome: sum(row.outcome == outcome for row in judged) for outcome in POINTS},
        statuses=dict(statuses),
        rubric_agent=estimate((row.task_id, row.rubric_agent) for row in rows),
        rubric_human=estimate((row.task_id, row.rubric_human) for row in rows),
        position_bias=bias,
        warnings=warnings,
    )
