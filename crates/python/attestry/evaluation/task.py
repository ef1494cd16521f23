"""The Inspect task `attestry/release`. Inspect imports this module through the package's entry point."""

import os
from pathlib import Path

from inspect_ai import Task, task
from inspect_ai.dataset import MemoryDataset, Sample
from inspect_ai.model import ChatMessageSystem
from inspect_ai.solver import Generate, Solver, TaskState, solver
from inspect_ai.util import sandbox

from .. import Client, UnusableInput
from . import require_extra
from .agent import TOOL_SECONDS as TOOL_SECONDS
from .agent import default_agent, default_sandbox
from .dataset import default_trust
from .folder import RunFolder
from .other_scorers import RUN_FOLDER
from .records import Budget, TaskInfo
from .scorers import pairwise, rubric

INSTRUCTIONS = "The task's files are in reference/. Write your deliverable into output/. Only files there are graded."
MESSAGE_LIMIT = 100


@task
def release(
    release: str,
    run: str | None = None,
    out: str | None = None,
    trust: str | None = None,
    judge: bool = True,
    passphrase_file: str | None = None,
    judge_characters: int | None = None,
    judge_images: int | None = None,
    results_format: int = 2,
) -> Task:
    """Compares an agent's work on a release with the human deliverables, and logs the use.

    Args:
        release: The release's directory.
        run: The run's name. Default: the program, version and model.
        out: Where the run's folder is created. Default: INSPECT_LOG_DIR, or `logs`.
        trust: The log's trust policy. Default: the one next to your key.
        judge: False leaves all grading to experts.
        passphrase_file: A file with your key's passphrase.
        judge_characters: The most characters that the judge gets of each deliverable.
        judge_images: The most images that the judge gets of each deliverable.
        results_format: 1 writes results that the first release of `attestry-eval` can check.
    """
    require_extra()
    from .lifecycle import Lifecycle

    budget = Budget.of(judge_characters, judge_images)
    if results_format not in (1, 2):
        raise UnusableInput("results_format must be 1 or 2")
    policy = Path(trust).expanduser() if trust else default_trust()
    client = Client(trust=policy, passphrase_file=passphrase_file)
    logs = os.environ.get("INSPECT_LOG_DIR", "logs")
    # Inspect parses `-T run=7` as a number.
    parent = Path(str(out or ("logs" if "://" in logs else logs))).expanduser()
    directory = Path(str(release)).expanduser()
    lifecycle = Lifecycle(client, directory, policy, parent, None if run is None else str(run), judge)
    lifecycle.budget, lifecycle.results_format = budget, 1 if results_format == 1 else 2
    lifecycle.passphrase_file = Path(passphrase_file).expanduser().absolute() if passphrase_file else None
    folder, stated = str(lifecycle.run.path), lifecycle.dataset.release
    samples = [_sample(info) for info in lifecycle.dataset.tasks.values()]
    return Task(
        dataset=MemoryDataset(samples, name=f"{stated['program']} {stated['version']}"),
        setup=prepare(folder),
        solver=default_agent(),
        scorer=[pairwise(folder), rubric(folder)],
        sandbox=default_sandbox(),
        message_limit=MESSAGE_LIMIT,
        # This also keeps a sample's error, which may quote the task, out of the log's header.
        continue_on_fail=True,
        early_stopping=lifecycle,
        # `purge` reads the release from a log.
        metadata={"run_folder": folder, "release": stated["release"]},
    )


def _sample(info: TaskInfo) -> Sample:
    """A solver can read all of a sample, so it has neither the deliverable nor the rubric."""
    files = {f"reference/{name}": str(path) for name, path in info.reference_files.items()}
    metadata = {"occupation_title": info.occupation_title, "hours": info.hours}
    return Sample(id=info.task_id, input=info.prompt, files=files, metadata=metadata)


@solver
def prepare(folder: str) -> Solver:
    """Tells any solver where the files go, or skips it if the run already has its output."""

    async def solve(state: TaskState, generate: Generate) -> TaskState:
        state.store.set(RUN_FOLDER, folder)
        if RunFolder(folder).task(str(state.sample_id), state.epoch).output.exists():
            state.completed = True
        else:
            await sandbox().exec(["mkdir", "-p", "reference", "output"])
            state.messages.insert(0, ChatMessageSystem(content=INSTRUCTIONS))
        return state

    return solve
