"""The Inspect scorers and metrics. They report what `grading` saved in the run folder."""

import math
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any
from weakref import WeakKeyDictionary

from click import get_current_context
from inspect_ai.model import get_model, model_roles
from inspect_ai.scorer import Metric, SampleScore, Score, Scorer, Target, Value, metric, scorer, stderr
from inspect_ai.solver import TaskState

from .. import Client, _native
from . import judge
from .folder import RunFolder
from .grading import Materials as Materials
from .outputs import collect
from .records import Comparison, RubricGrades
from .results import POINTS, Results, outcome_of
from .stats import Estimate, estimate
from .summary import summarize

if TYPE_CHECKING:
    from .regrade import Regrading

# The first scorer grades a sample for both. None stands for a task that is no longer cleared.
_graded: WeakKeyDictionary[TaskState, RunFolder | None] = WeakKeyDictionary()
_regradings: dict[tuple[str, str], "Regrading"] = {}


def _rate(scores: list[SampleScore], name: str) -> Estimate | None:
    """Inspect gives a metric only the samples that have a score, so a finished run's rate comes from its results."""
    folder = (scores[0].score.metadata or {}).get("run_folder") if scores else None
    if folder and (results := Results.find(RunFolder(folder).results)):
        rate: Estimate | None = getattr(summarize(results.rows), name)
        return rate
    return estimate((str(it.sample_id), it.score.as_float()) for it in scores)


@metric
def win_rate() -> Metric:
    """The share of wins, with a tie as half, and its 95% Wilson interval. Ungraded attempts count as losses."""

    def compute(scores: list[SampleScore]) -> Value:
        rate = _rate(scores, "win_rate")
        values = (rate.value, rate.low, rate.high) if rate else (math.nan,) * 3
        highest = {"highest_possible": rate.upper} if rate and rate.ungraded else {}
        return {**dict(zip(("win_rate", "ci_low", "ci_high"), values, strict=True)), **highest}

    return compute


@metric
def mean(side: str) -> Metric:
    """The mean rubric score. Ungraded attempts count as 0."""

    def compute(scores: list[SampleScore]) -> Value:
        rate = _rate(scores, f"rubric_{side}")
        return rate.value if rate else math.nan

    return compute


METRICS: dict[str, Any] = {
    "pairwise": [win_rate()],
    "rubric": {"agent": [mean("agent"), stderr()], "human": [mean("human"), stderr()]},
}


@scorer(metrics=METRICS["pairwise"])
def pairwise(folder: str) -> Scorer:
    """Blind comparison with the human deliverable in both orders: 1 for a win, 0.5 for a tie, 0 for a loss."""

    async def score(state: TaskState, target: Target) -> Score:
        run = await _grade_once(folder, state)
        comparison = run and Comparison.find(run.task(str(state.sample_id), state.epoch).comparison)
        if not run or not comparison:
            return Score.unscored(reason="not-completed" if run else "not-cleared")
        outcome, explanation = outcome_of(comparison.status, comparison.choices), "\n\n".join(comparison.explanations)
        if outcome is None or run.read_manifest().settings.judge is None:
            unscored = Score.unscored(reason=comparison.status, explanation=explanation)
            return unscored.model_copy(update={"metadata": {**(unscored.metadata or {}), "run_folder": str(run.path)}})
        metadata = {**comparison.model_dump(include={"status", "choices", "flags"}), "run_folder": str(run.path)}
        return Score(value=POINTS[outcome], answer=outcome, explanation=explanation, metadata=metadata)

    return score


@scorer(metrics=METRICS["rubric"])
def rubric(folder: str) -> Scorer:
    """The share of the rubric's points that the agent and the human earn, each graded alone."""

    async def score(state: TaskState, target: Target) -> Score:
        run = await _grade_once(folder, state)
        grades = run and RubricGrades.find(run.task(str(state.sample_id), state.epoch).grades)
        if not run or not grades:
            return Score.unscored(reason="not-completed" if run else "not-cleared")
        if grades.agent_score is None or grades.human_score is None:
            unscored = Score.unscored(reason="judge-error" if grades.error else "not-judged", explanation=grades.error)
            return unscored.model_copy(update={"metadata": {**(unscored.metadata or {}), "run_folder": str(run.path)}})
        marks = {**grades.model_dump(include={"agent", "human"}), "run_folder": str(run.path)}
        return Score(value={"agent": grades.agent_score, "human": grades.human_score}, metadata=marks)

    return score


async def _grade_once(folder: str, state: TaskState) -> RunFolder | None:
    # Inspect imports this module even where the extra is not installed.
    from .session import current

    if state not in _graded:
        task_id, session = str(state.sample_id), current.get()
        if session is None:
            _graded[state] = await _grade_again(folder, task_id, state.epoch)
        elif await session.watch.allows(task_id):
            await collect(session.run.task(task_id, state.epoch))
            await session.grade(task_id, state.epoch)
            _graded[state] = None if task_id in session.watch.stopped else session.run
        else:
            _graded[state] = None
    return _graded[state]


async def _grade_again(folder: str, task_id: str, epoch: int) -> RunFolder | None:
    """For `inspect score`, which announces neither its start nor its end: the last attempt signs the results."""
    from .regrade import Regrading

    command = get_current_context(silent=True)
    for name in ("log_file", "output_file"):
        if command and (path := command.params.get(name)):
            _native.remember_run(Path(path).absolute())
    source = RunFolder(folder)
    if not source.task(task_id, epoch).output.exists():
        return source
    manifest = source.read_manifest()
    model = get_model(role=judge.ROLE) if manifest.settings.judge or judge.ROLE in model_roles() else None
    key = (folder, str(model))
    if key not in _regradings:
        client = Client(trust=manifest.trust, passphrase_file=manifest.passphrase_file)
        _regradings[key] = Regrading(source, model, client)
    regrading = _regradings[key]
    await regrading.grade(task_id, epoch)
    if not regrading.waiting and _regradings.get(key) is regrading:
        del _regradings[key]
        print(regrading.session.outcome(await regrading.finish()))
    is_cleared = task_id in regrading.session.data.tasks and task_id not in regrading.session.watch.stopped
    return regrading.run if is_cleared else None


def _register_unqualified(name: str, create: Callable[[str], Scorer]) -> None:
    """Inspect logs a scorer's name without its package, and `inspect score` then looks for exactly that name."""

    def alias(folder: str = "", **others: Any) -> Scorer:
        if others or not folder:
            # This makes Inspect look for another scorer of that name in the log's task file.
            raise ValueError(f"this {name} scorer needs a run folder")
        return create(folder)

    # A function of no module gets no prefix.
    alias.__module__ = ""
    scorer(metrics=METRICS[name], name=name)(alias)


if (_command := get_current_context(silent=True)) and _command.command.name == "score":
    _register_unqualified("pairwise", pairwise)
    _register_unqualified("rubric", rubric)
