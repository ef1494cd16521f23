"""The verified tasks of a release, and which of a run's tasks are still cleared."""

import json
import os
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from .. import Client, Pair, ReleaseStatement, UnusableInput, _native, pairs
from .folder import RunFolder
from .records import TaskInfo
from .results import Result, read_results

REFRESH = "Once a suspension has ended, run `attestry release export` again to check that your files are still cleared"


def default_trust() -> Path:
    """The trust policy that enrolling wrote next to the key."""
    if (key := os.environ.get("ATTESTRY_KEY")) and "ATTESTRY_LOGIN" not in os.environ:
        return Path(f"{key}.log").expanduser()
    if login := _native.saved_login():
        return Path(f"{login[1]}.log")
    raise UnusableInput("set ATTESTRY_SERVER and ATTESTRY_KEY, or run: attestry login")


@dataclass(frozen=True)
class Dataset:
    release: ReleaseStatement
    tasks: dict[str, TaskInfo]
    suspended: set[str]


def load(release: Path, trust: Path, state: Path) -> Dataset:
    """Skips suspended and recalled tasks. A damaged one raises `NotVerified`."""
    members = pairs(release.expanduser().absolute(), trust, status=state, on_damage="raise")
    if (purpose := members.release["purpose"]) != "evaluation":
        raise UnusableInput(f"{release} is released for {purpose}, not for evaluation")
    tasks = {pair["task_id"]: _task(pair) for pair in members}
    unavailable = [finding for finding in members.findings if finding.is_unavailable]
    suspended = {it.submission for it in unavailable if it.submission and it.disposition != "recalled"}
    return Dataset(members.release, tasks, suspended)


def _task(pair: Pair) -> TaskInfo:
    names = {file["path"]: file["name"] for file in pair["request"]}
    references: dict[str, Path] = {}
    for path in pair["reference_files"]:
        # `pairs` omits a git index that has changed.
        if path not in names:
            continue
        # Inspect takes what precedes a colon for the name of a sandbox.
        name = names[path].removeprefix("reference/").replace(":", "_")
        while name in references:
            name = f"_{name}"
        references[name] = Path(path)
    return TaskInfo(
        task_id=pair["task_id"],
        prompt=pair["prompt"],
        reference_files=references,
        deliverable_files=[Path(file["path"]) for file in pair["deliverable"] if ".git" not in file["name"].split("/")],
        rubric_pretty=pair["rubric_pretty"],
        rubric_json=pair["rubric_json"],
        occupation_title=pair["occupation_title"],
        hours=pair["hours"],
    )


@dataclass(frozen=True)
class Cleared:
    """The part of a run that may still be used."""

    rows: list[Result]
    tasks: dict[str, TaskInfo]
    suspended: list[str]
    recalled: list[str]
    release_size: int | None = None


@dataclass(frozen=True)
class Unavailable:
    size: int
    """How much of the log the state file covers."""
    tasks: dict[str, str]
    """`recalled` or `suspended`, by task."""
    ended_keys: dict[str, int]
    """The entry that revoked or replaced each key."""
    is_proven: bool = False
    """Whether all of this comes from a log export. A state file is not signed."""


def unavailable(state: Path, trust: Path, judged_at: int, ids: Iterable[str], since: int | None = None) -> Unavailable:
    """Asks a state file about tasks of the release that was made at `judged_at`, without reading the release.

    With `since`, a task that lost its clearance from that entry on is suspended even if it has been cleared again.
    """
    try:
        return Unavailable(*json.loads(_native.unavailable(state, trust, judged_at, list(ids), since)))
    except ValueError as error:
        raise UnusableInput(str(error)) from None


def of_run(run: RunFolder, trust: Path, release: Path | None) -> Dataset:
    """A run's release, as the run last read the log."""
    manifest = run.read_manifest()
    release = release or manifest.release_path
    if not release.is_dir():
        raise UnusableInput(f"the release is not at {release}. Name its directory with --release")
    dataset = load(release, trust, run.state)
    if dataset.release["release"] != manifest.settings.release:
        raise UnusableInput(f"{release} is not the release of the run {manifest.settings.run}. Name it with --release")
    return dataset


def still_cleared(run: RunFolder, client: Client | None, trust: Path, release: Path | None = None) -> Cleared:
    """Reads the log; without a client, relies on what the run last read."""
    results = read_results(run)
    held = client.sync(run.state, purpose="evaluation")["suspended"] if client else []
    # A recall can apply to some releases only, so the log's list alone does not decide.
    dataset = of_run(run, trust, release)
    excluded = results.task_ids - dataset.tasks.keys()
    suspended = excluded & dataset.suspended.union(held)
    rows = [row for row in results.rows if row.task_id not in excluded]
    return Cleared(rows, dataset.tasks, sorted(suspended), sorted(excluded - suspended), dataset.release["count"])
