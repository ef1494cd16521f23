"""A run's score, computed from its results alone."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from .records import Flag, Outcome, Status
from .results import POINTS, Result, Results
from .stats import Agreement, Estimate, PositionBias, agreement, bounded, position_bias, win_rate

NOT_COUNTED: dict[Status, str] = {
    "judge-error": "the judge failed",
    "not-completed": "the attempt did not complete",
    "unreadable": "a deliverable is in no format that the judge can be shown",
    "conversion-error": "a file could not be converted",
    "not-judged": "experts grade this run",
}
FLAGS: dict[Flag, str] = {
    "answer-given": "The prompt or a reference file contains a file of the human's deliverable, or most of its text",
    "answer-copied": "The agent's output copies the human's deliverable",
    "shortened": "The judge saw only part of a deliverable",
    "rubric-unread": "The rubric has lines that could not be read as criteria",
}
LEAKS: set[Flag] = {"answer-given", "answer-copied"}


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
            lines.append(f"Rubric score: agent {self.rubric_agent.range}, human {self.rubric_human.range}")
        return "\n".join(lines + self.warnings)


def summarize(rows: Sequence[Result]) -> Summary:
    statuses = Counter(row.status for row in rows)
    bias = position_bias([row.choices for row in rows if row.choices])
    warnings = [
        f"Ungraded, because {reason}: {statuses[status]} of {len(rows)}."
        for status, reason in NOT_COUNTED.items()
        if statuses[status] and status != "not-judged"
    ]
    if failed := sum(row.rubric_error for row in rows):
        warnings.append(f"No rubric score, because the judge or a conversion failed: {failed} of {len(rows)}.")
    if bias.flagged:
        position = "first" if bias.first > bias.second else "second"
        warnings.append(f"Position bias: the judge favors the {position} deliverable. This pulls the rate toward 50%.")
    # Without a judge, only the losses by missing output would count.
    judged = [] if statuses["not-judged"] else rows
    flags = Counter(flag for row in rows for flag in row.flags)
    warnings += [f"{text}: {flags[flag]} of {len(rows)}." for flag, text in FLAGS.items() if flags[flag]]
    if leaked := {row.task_id for row in judged if LEAKS.intersection(row.flags)}:
        rest = win_rate(row for row in judged if row.task_id not in leaked)
        warnings.append(f"Win rate without the tasks whose answer may have leaked: {rest or 'no task is left'}.")
    with_rubric = [row for row in judged if row.counts_for_rubric]
    return Summary(
        win_rate=win_rate(judged),
        wins_only=win_rate(judged, tie=0),
        wins_or_ties=win_rate(judged, tie=1),
        outcomes={outcome: sum(row.outcome == outcome for row in judged) for outcome in POINTS},
        statuses=dict(statuses),
        rubric_agent=bounded((row.task_id, row.rubric_agent) for row in with_rubric),
        rubric_human=bounded((row.task_id, row.rubric_human) for row in with_rubric),
        position_bias=bias,
        warnings=warnings,
    )


def judges_agreement(results: Results, rows: Sequence[Result]) -> Agreement | None:
    """With the judge of the run that this one grades again, on the attempts that both graded."""
    earlier = results.conditions.origin.outcomes if results.conditions and results.conditions.origin else {}
    pairs = ((earlier.get(f"{row.task_id}/{row.epoch}"), row.outcome) for row in rows if row.choices)
    return agreement([(first, second) for first, second in pairs if first and second])


def conditions(results: Results, rows: Sequence[Result], release_size: int | None) -> list[tuple[str, bool]]:
    """What a reader must know beside the score, each with whether it is a reason for caution."""
    settings, given, tasks = results.settings, results.conditions, len({row.task_id for row in rows})
    is_own_judge, sandboxes = settings.judge == settings.model, given.sandboxes if given else ["unknown"]
    judge = f"Judge: {settings.judge or 'none; experts grade this run'}"
    sandbox = f"Sandbox: {', '.join(sandboxes)}"
    is_open = not {"local", "none"}.isdisjoint(sandboxes)
    share = f"of the release's {release_size} ({tasks / release_size:.1%})" if release_size else "of an unknown number"
    lines = [
        (f"{judge}. The model judged its own work, and may favor it." if is_own_judge else judge, is_own_judge),
        (f"{sandbox}. The agent was not isolated, and could read the human's work." if is_open else sandbox, is_open),
        (f"Tasks: {tasks} {share}", tasks != release_size),
    ]
    if given and given.skipped:
        lines.append((f"Skipped, because they were recalled or suspended: {len(given.skipped)}", True))
    if given and given.origin:
        lines.append((f"This run grades the output of {given.origin.run} again.", False))
        if found := judges_agreement(results, rows):
            lines.append((f"Agreement with its judge, {given.origin.judge}: {found}", False))
    return lines


def describe(results: Results, release_size: int | None, rows: Sequence[Result] | None = None) -> str:
    rows = results.rows if rows is None else rows
    lines = [printable(line) for line, _ in conditions(results, rows, release_size)]
    return "\n".join([*lines, str(summarize(rows))])


def printable(text: str) -> str:
    """Names in a published proof are a stranger's text."""
    return "".join(it if it.isprintable() else "\ufffd" for it in text)
