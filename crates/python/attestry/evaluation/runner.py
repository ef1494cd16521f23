"""Runs the task from Python."""

import re
from pathlib import Path
from typing import Any

import inspect_ai
from inspect_ai.log import EvalLog
from inspect_ai.model import Model

from .. import AttestryError
from . import task
from .folder import RunFolder
from .judge import ROLE
from .results import read_results


class AlreadyFinished(AttestryError):
    """The run has nothing left to do."""


def evaluate(
    release: str | Path,
    model: str | Model,
    run: str,
    *,
    out: str | Path = "logs",
    trust: str | Path | None = None,
    judge: str | Model | bool = True,
    require_graded: bool = False,
    **options: Any,
) -> EvalLog:
    """Runs or resumes `run` in the folder `out/run`, which also gets Inspect's log. Raises unless it succeeds.

    `judge` is a model, True for Inspect's `grader` role, or False for none. `options` go to `inspect_ai.eval`.
    With `require_graded`, it also raises if the judge or a conversion failed on any attempt.
    """
    if not isinstance(judge, bool):
        options["model_roles"] = {**options.get("model_roles", {}), ROLE: judge}
    arguments = {"release": str(release), "run": run, "out": str(out), "trust": str(trust) if trust else None}
    options["task_args"] = {**arguments, "judge": judge is not False, **options.get("task_args", {})}
    logs = inspect_ai.eval(task.release, model=model, **{"log_dir": str(Path(out, run).expanduser()), **options})
    if not logs:
        raise AttestryError(f"the run {run} was interrupted. Repeat it to resume")
    for log in logs:
        if log.status != "success":
            reason = log.error.message if log.error else "not all tasks completed. Repeat it to resume"
            reason = re.sub(r"^(?:UnusableInput|Refused|AttestryError)\((.)(.*)\1\)$", r"\2", reason)
            kind = AlreadyFinished if "has already finished" in reason else AttestryError
            raise kind(f"the run {folder_of(log).path.name} failed: {reason}. See {log.location}")
        if require_graded:
            check_graded(folder_of(log))
    return logs[0]


def folder_of(log: EvalLog) -> RunFolder:
    return RunFolder((log.eval.metadata or {})["run_folder"])


def check_graded(run: RunFolder) -> None:
    if failed := sum(row.needs_retry for row in read_results(run).rows):
        raise AttestryError(f"the run {run.path.name} has attempts that failed: {failed}. See {run.report}")
