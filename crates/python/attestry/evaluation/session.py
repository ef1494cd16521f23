"""A run while its tasks go to models: signs the use and the recipients first, and the results last."""

import re
from contextlib import suppress
from contextvars import ContextVar
from pathlib import Path
from urllib.parse import urlsplit

import anyio
from anyio import to_thread
from filelock import FileLock, Timeout
from inspect_ai.model import Model
from inspect_ai.util import LimitExceededError

from .. import AttestryError, Client, ServiceError, UnusableInput, _native
from . import dataset, statements, watch
from .folder import RunFolder
from .grading import flag_incomplete, grade_attempt
from .report import write_report
from .results import gather, read_results
from .summary import describe

MAX_NAME_LENGTH = 100
RENAME = "Choose another name with --run NAME, or -T run=NAME in Inspect"

current: ContextVar["Session | None"] = ContextVar("session", default=None)
"""The session of the sample that Inspect is running."""


def slug(text: str) -> str:
    return re.sub(r"[^\w.]+", "-", text).strip("-.")


def check_name(name: str) -> None:
    if not (re.fullmatch(r"\w([\w .+=@-]*\w)?", name) and len(name) <= MAX_NAME_LENGTH):
        raise UnusableInput(f"a run's name has up to {MAX_NAME_LENGTH} letters, digits and inner . - _. {RENAME}")


def require_free(client: Client, run: RunFolder) -> None:
    """Refuses a new run whose name or folder is in use."""
    if run.manifest.exists():
        return
    if statements.is_recorded(client, run.path.name):
        raise UnusableInput(f"the log already has a run named {run.path.name}. {RENAME}")
    if not run.lock.exists() and any(it.suffix != ".eval" for it in run.path.glob("*")):
        raise UnusableInput(f"{run.path} is not a run folder, and not empty. {RENAME}")


def lock(run: RunFolder) -> FileLock:
    """One lock per process: Inspect does not finish a task after a cancellation, and may retry it."""
    run.path.mkdir(parents=True, exist_ok=True)
    held = FileLock(run.lock, thread_local=False, is_singleton=True)
    try:
        held.acquire(timeout=0)
    except Timeout:
        raise UnusableInput(f"the run {run.path.name} is in progress in another process. {RENAME}") from None
    return held


def _recipient(judge: Model) -> str:
    """The model with its host, if that is not the provider's default. A full URL could contain a password."""
    host = urlsplit(judge.api.base_url or "").hostname
    return f"{judge} at {host}" if host else str(judge)


class Session:
    """Needs the folder's lock, its manifest, and the state of the log in which `data` was verified."""

    def __init__(self, client: Client, run: RunFolder, data: dataset.Dataset, selected: set[str], judge: Model | None):
        self.client, self.run, self.data, self.judge = client, run, data, judge
        self.manifest = run.read_manifest()
        settings = self.manifest.settings
        _native.remember_run(run.path)
        statements.record_start(client, settings, selected)
        if judge:
            statements.record_recipient(client, settings, "judge", _recipient(judge), selected)
        for task_id in selected:
            data.tasks[task_id].write(run.task(task_id).info)
        self.watch = watch.Watch(client, self.manifest.trust, run.state, data.release["judged_at"], selected)

    async def grade(self, task_id: str, epoch: int) -> None:
        """Does nothing more once the task is recalled or suspended."""
        token = watch.watched.set((self.watch, task_id))
        try:
            if await self.watch.allows(task_id):
                await grade_attempt(self.run.task(task_id, epoch), self.judge, self.manifest.budget)
        except LimitExceededError:
            if await self.watch.allows(task_id):
                raise
        finally:
            watch.watched.reset(token)

    async def finish(self) -> Path:
        """Signs the results, writes the report, and returns the proof. Waits while the log cannot be reached."""
        for task_id in (self.data.tasks.keys() & self.manifest.task_ids) - self.watch.stopped:
            for epoch in range(1, self.manifest.settings.epochs + 1):
                # A purge may have deleted the task's files meanwhile.
                with suppress(FileNotFoundError):
                    await flag_incomplete(self.run.task(task_id, epoch))
        is_paused = False
        while True:
            try:
                return await to_thread.run_sync(self._finish)
            except ServiceError as error:
                if not is_paused:
                    watch.logger.warning("Waiting to sign the results: %s", error)
                is_paused = True
                await anyio.sleep(watch.RETRY_SECONDS)

    def _finish(self) -> Path:
        if self.watch.failure:
            raise self.watch.failure
        run, manifest = self.run, self.manifest
        kept = (self.data.tasks.keys() & manifest.task_ids) - self.watch.stopped
        if not kept:
            raise AttestryError(f"every task of the run {manifest.settings.run} was recalled or suspended")
        results = gather(run, manifest.settings, kept)
        proof = statements.record_results(self.client, run, results)
        statements.check(proof, manifest.trust)
        write_report(run, dataset.still_cleared(run, self.client, manifest.trust))
        return proof

    def outcome(self, proof: Path) -> str:
        results = read_results(self.run)
        lines = [describe(results, self.data.release["count"]), f"Report: {self.run.report}"]
        lines.append(f"Proof to publish: {proof}")
        if any(row.needs_retry for row in results.rows):
            lines.append("Repeat the command to retry what failed.")
        return "\n".join(lines)
