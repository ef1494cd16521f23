"""Grades one saved attempt. Each verdict is saved in the run folder, and only those that failed are repeated."""

import os
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from anyio import to_thread
from inspect_ai.model import Content, Model
from inspect_ai.util import concurrency

from . import criteria, judge, leaks, names
from .budget import fit, is_whole
from .folder import TaskFolder
from .records import RETRIED, Budget, Comparison, Flag, Mark, Rendering, RubricGrades, TaskFlags, TaskInfo
from .render import render
from .text import shorten

# Below this, a verdict would say little about the work.
MIN_CHARACTERS = 1000

T = TypeVar("T")


@dataclass(frozen=True)
class Materials:
    """What the judge is sent."""

    info: TaskInfo
    task: list[Content]
    agent: list[Content]
    """Empty without output."""
    human: list[Content]


@dataclass(frozen=True)
class Attempt:
    files: TaskFolder
    info: TaskInfo
    reference: Rendering
    agent: Rendering
    human: Rendering

    def present(self, budget: Budget) -> Materials:
        task = judge.section("TASK", shorten(self.info.prompt, budget.characters))
        if self.reference.documents:
            task += judge.section("REFERENCE FILES", judge.present(fit(self.reference, budget), self.files.reference))
        labels = names.for_pair(self.agent.names, self.human.names)
        sides = []
        for side, own, folder in zip(
            (self.agent, self.human), labels, (self.files.agent, self.files.human), strict=True
        ):
            shown = fit(side, budget)
            if side.is_readable and not shown.is_readable:
                raise judge.JudgeError("The judge accepts too few images, and a deliverable has no text.")
            for document, label in zip(shown.documents, own, strict=False):
                document.name = label
            sides.append(judge.present(shown, folder))
        return Materials(self.info, task, *sides)

    async def within_limits(self, budget: Budget, ask: Callable[[Materials], Awaitable[T]]) -> tuple[T, Budget]:
        """Halves the budget, which is the same for both sides, until the judge accepts it."""
        sides = (self.reference, self.agent, self.human)
        longest = max(len(self.info.prompt), *(sum(len(it.text) for it in side.documents) for side in sides))
        while True:
            try:
                return await ask(self.present(budget)), budget
            except judge.TooLarge as error:
                pages = min(budget.pages, max(len(side.pages) for side in sides))
                characters = min(budget.characters, longest) // 2
                if error.is_about_images and pages:
                    budget = Budget(characters=budget.characters, pages=pages // 2)
                elif characters >= max(MIN_CHARACTERS, pages * MIN_CHARACTERS * 2):
                    budget = Budget(characters=characters, pages=budget.pages)
                elif pages:
                    budget = Budget(characters=budget.characters, pages=pages // 2)
                else:
                    raise

    def obstacle(self) -> Comparison | None:
        """Why no judge could grade it fairly. A damaged file is its author's fault, and is no obstacle."""
        sides = {"a reference file": self.reference, "the agent's file": self.agent, "the human's file": self.human}
        if failed := [f"Could not convert {whose} {name}." for whose, side in sides.items() for name in side.failed]:
            return Comparison(status="conversion-error", explanations=failed)
        is_unsupported = not self.agent.is_readable and any(it.problem == "unsupported" for it in self.agent.documents)
        return Comparison(status="unreadable") if is_unsupported or not self.human.is_readable else None


async def grade_attempt(files: TaskFolder, model: Model | None, budget: Budget) -> None:
    comparison, grades = Comparison.find(files.comparison), RubricGrades.find(files.grades)
    needs_comparison = comparison is None or comparison.status in RETRIED
    needs_grades = grades is None or grades.error is not None
    if not needs_comparison and not needs_grades:
        return
    attempt = await _load(files)
    if comparison is None or needs_comparison:
        comparison = await _compare(model, attempt, budget)
        sides = (attempt.reference, attempt.human, attempt.agent)
        comparison.flags += await to_thread.run_sync(leaks.find, files, attempt.info.prompt, *sides)
        comparison.write(files.comparison)
    if needs_grades:
        (await _grade(model, attempt, comparison.budget or budget)).write(files.grades)


async def flag_incomplete(files: TaskFolder) -> None:
    """A task gives its answer away whether or not the agent completed it."""
    if not files.comparison.exists() and not files.flags.exists() and files.info.exists():
        info, reference, human = await _load_task(files)
        flags = await to_thread.run_sync(leaks.find, files, info.prompt, reference, human, None)
        TaskFlags(flags=flags).write(files.flags)


async def _load(files: TaskFolder) -> Attempt:
    info, reference, human = await _load_task(files)
    return Attempt(files, info, reference, await _render(files.agent_files(), files.agent), human)


async def _load_task(files: TaskFolder) -> tuple[TaskInfo, Rendering, Rendering]:
    info = TaskInfo.read(files.info)
    # A task's epochs share these renderings.
    async with concurrency(f"attestry-{info.task_id}", 1, visible=False):
        given = {name: path for name, path in info.reference_files.items() if not names.is_litter(name)}
        reference = await _render(given, files.reference)
        human = await _render(files.human_files(info), files.human)
    return info, reference, human


async def _render(files: dict[str, Path], target: Path) -> Rendering:
    async with concurrency("rendering", os.cpu_count() or 1):
        return await to_thread.run_sync(render, files, target)


async def _compare(model: Model | None, attempt: Attempt, budget: Budget) -> Comparison:
    if not (attempt.agent.is_readable or attempt.agent.omitted or any(it.problem for it in attempt.agent.documents)):
        return Comparison(status="no-output", explanations=["The agent left no usable file in output/."])
    if model is None:
        return Comparison(status="not-judged")
    if obstacle := attempt.obstacle():
        return obstacle

    async def ask(given: Materials) -> Comparison:
        first, first_reason = await judge.compare(model, given.task, given.agent, given.human)
        second, second_reason = await judge.compare(model, given.task, given.human, given.agent)
        explanations = [f"Agent as A: {first_reason}", f"Agent as B: {second_reason}"]
        return Comparison(status="graded", choices=(first, second), explanations=explanations)

    try:
        comparison, budget = await attempt.within_limits(budget, ask)
    except judge.JudgeError as error:
        return Comparison(status="judge-error", explanations=[str(error)])
    is_complete = all(is_whole(fit(side, budget)) for side in (attempt.agent, attempt.human))
    flags: list[Flag] = [] if is_complete else ["shortened"]
    return comparison.model_copy(update={"budget": budget, "flags": flags})


async def _grade(model: Model | None, attempt: Attempt, budget: Budget) -> RubricGrades:
    rubric = criteria.read(attempt.info.rubric_json, attempt.info.rubric_pretty)
    if model is None:
        return RubricGrades()
    if not rubric.criteria:
        return RubricGrades(unread=rubric.unread)
    if obstacle := attempt.obstacle():
        return RubricGrades(unread=rubric.unread, error=" ".join(obstacle.explanations) or None)

    async def ask(given: Materials) -> RubricGrades:
        # The text around a list item may be needed to understand it.
        text = shorten(given.info.rubric_pretty or "", budget.characters)
        task = given.task + (judge.section("RUBRIC", text) if text else [])
        human = await judge.grade(model, task, given.human, rubric.criteria)
        agent = [Mark(criterion=it.criterion, points=it.points, met=False, reason="No usable output.") for it in human]
        earned = 0.0
        if attempt.agent.is_readable:
            agent = await judge.grade(model, task, given.agent, rubric.criteria)
            earned = criteria.total(agent)
        return RubricGrades(
            agent=agent, human=human, agent_score=earned, human_score=criteria.total(human), unread=rubric.unread
        )

    try:
        return (await attempt.within_limits(budget, ask))[0]
    except judge.JudgeError as error:
        return RubricGrades(unread=rubric.unread, error=str(error))
