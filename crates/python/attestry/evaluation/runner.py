"""Runs the task from Python."""

from pathlib import Path
from typing import Any

import inspect_ai
from inspect_ai.log import EvalLog
from inspect_ai.model import Model

from .. import AttestryError
from . import task
from .judge import ROLE


def evaluate(
    release: str | Path,
    model: str | Model,
    run: str,
    *,
    out: str | Path = "logs",
    trust: str | Path | None = None,
    judge: str | Model | bool = True,
    **options: Any,
) -> EvalLog:
    """Runs or resumes `run` in the folder `out/run`, which also gets Inspect's log. Raises unless it succeeds.

    `judge` is a model, True for Inspect's `grader` role, or False for none. `options` go to `inspect_ai.eval`.
    """
    if not isinstance(judge, bool):
        options["model_roles"] = {**options.get("model_roles", {}), ROLE: judge}
    created = task.release(str(release), run, str(out), str(trust) if trust else None, judge is not False)
    logs = inspect_ai.eval(created, model=model, **{"log_dir": str(Path(out, run)), **options})
    if not logs:
        raise AttestryError(f"the run {run} was interrupted. Repeat it to resume")
    (log,) = logs
    if log.status != "success":
        reason = log.error.message if log.error else "not all tasks completed. Repeat it to resume"
        raise AttestryError(f"the run {run} failed: {reason}. See {log.location}")
    return log
