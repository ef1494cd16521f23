"""The Inspect scorers. They save each verdict in the run folder, and on resuming repeat only those that failed."""

import math
import os
from dataclasses import dataclass
from pathlib import Path

from anyio import to_thread
from inspect_ai.model import Content, Model, get_model
from inspect_ai.scorer import Metric, SampleScore, Score, Scorer, Target, Value, mean, metric, scorer, stderr
from inspect_ai.solver import TaskState
from inspect_ai.util import concurrency

from .. import UnusableInput
from . import criteria, judge
from .folder import RunFolder, TaskFolder
from .outputs import collect
from .records import Comparison, Mark, Rendering, RubricGrades, TaskInfo
from .render import neutral_names, render
from .results import POINTS, outcome_of
from .stats import estimate


@metric
def win_rate() -> Metric:
    """The share of wins, with a tie as half, and its 95% Wilson interval."""

    def compute(scores: list[SampleScore]) -> Value:
        rate = estimate((str(it.sample_id), it.score.as_float()) for it in scores)
        values = (rate.value, rate.low, rate.high) if rate else (math.nan,) * 3
        return dict(zip(("win_rate", "ci_low", "ci_high"), values, strict=True))

    return compute


@scorer(metrics=[win_rate()])
def pairwise(folder: str) -> Scorer:
    """Blind comparison with the human deliverable in both orders: 1 for a win, 0.5 for a tie, 0 for a loss."""

    async def score(state: TaskState, target: Target) -> Score:
        files, model = _open(folder, state)
        comparison = Comparison.find(files.comparison)
        if comparison is None or comparison.status == "judge-error":
            comparison = await _compare(model, await _materials(files))
            comparison.write(files.comparison)
        outcome, explanation = outcome_of(comparison.status, comparison.choices), "\n\n".join(comparison.explanations)
        if outcome is None or model is None:
            return Score.unscored(reason=comparison.status, explanation=explanation)
        metadata = {"status": comparison.status, "choices": comparison.choices}
        return Score(value=POINTS[outcome], answer=outcome, explanation=explanation, metadata=metadata)

    return score


@scorer(metrics={"agent": [mean(), stderr()], "human": [mean(), stderr()]})
def rubric(folder: str) -> Scorer:
    """The share of the rubric's points that the agent and the human earn, each graded alone."""

    async def score(state: TaskState, target: Target) -> Score:
        files, model = _open(folder, state)
        grades = RubricGrades.find(files.grades)
        if grades is None or grades.error:
            grades = await _grade(model, await _materials(files))
            grades.write(files.grades)
        if grades.agent_score is None or grades.human_score is None:
            return Score.unscored(reason="judge-error" if grades.error else "not-judged", explanation=grades.error)
        marks = grades.model_dump(include={"agent", "human"})
        return Score(value={"agent": grades.agent_score, "human": grades.human_score}, metadata=marks)

    return score


def _open(folder: str, state: TaskState) -> tuple[TaskFolder, Model | None]:
    run = RunFolder(folder)
    expected = run.read_manifest().settings.judge
    model = get_model(role=judge.ROLE) if expected else None
    if model and str(model) != expected:
        raise UnusableInput(f"this run is judged by {expected}. Start a new run to use {model}")
    return run.task(str(state.sample_id), state.epoch), model


@dataclass(frozen=True)
class Materials:
    info: TaskInfo
    task: list[Content]
    agent: list[Content]
    """Empty without output."""
    human: list[Content]
    """Empty if none of it is readable."""


async def _materials(files: TaskFolder) -> Materials:
    info, output = TaskInfo.read(files.info), await collect(files)
    # A task's epochs share these renderings.
    async with concurrency(f"attestry-{info.task_id}", 1, visible=False):
        reference = await _render(info.reference_files, files.reference)
        human = await _render(neutral_names(info.deliverable_files), files.human)
    agent = await _render(neutral_names(files.files / name for name in output.files), files.agent)
    task = judge.section("TASK", info.prompt)
    if reference.documents:
        task += judge.section("REFERENCE FILES", judge.present(reference, files.reference))
    baseline = judge.present(human, files.human) if human.is_readable else []
    return Materials(info, task, judge.present(agent, files.agent), baseline)


async def _render(files: dict[str, Path], target: Path) -> Rendering:
    async with concurrency("rendering", os.cpu_count() or 1):
        return await to_thread.run_sync(render, files, target)


async def _compare(model: Model | None, given: Materials) -> Comparison:
    if not given.agent:
        return Comparison(status="no-output", explanations=["The agent left no usable file in output/."])
    if model is None:
        return Comparison(status="not-judged")
    if not given.human:
        return Comparison(status="unreadable")
    try:
        first, first_reason = await judge.compare(model, given.task, given.agent, given.human)
        second, second_reason = await judge.compare(model, given.task, given.human, given.agent)
    except judge.JudgeError as error:
        return Comparison(status="judge-error", explanations=[str(error)])
    explanations = [f"Agent as A: {first_reason}", f"Agent as B: {second_reason}"]
    return Comparison(status="graded", choices=(first, second), explanations=explanations)


async def _grade(model: Model | None, given: Materials) -> RubricGrades:
    items = criteria.parse(given.info.rubric_json, given.info.rubric_pretty)
    if model is None or not items or not given.human:
        return RubricGrades()
    # The text around a list item may be needed to understand it.
    task = given.task + (judge.section("RUBRIC", given.info.rubric_pretty) if given.info.rubric_pretty else [])
    agent = [Mark(criterion=it.criterion, points=it.score, met=False, reason="No output.") for it in items]
    try:
        human = await judge.grade(model, task, given.human, items)
        if given.agent:
            agent = await judge.grade(model, task, given.agent, items)
    except judge.JudgeError as error:
        return RubricGrades(error=str(error))
    earned = criteria.total(agent) if given.agent else 0.0
    return RubricGrades(agent=agent, human=human, agent_score=earned, human_score=criteria.total(human))
