"""Grades a finished run's saved output again. Another judge makes a run of its own, beside the first."""

import secrets
import shutil
from pathlib import Path

import anyio
from inspect_ai.model import Model

from .. import Client, UnusableInput
from . import dataset, session, statements
from .folder import RunFolder
from .office import find_soffice
from .records import Budget, Manifest, Origin
from .results import read_results

ATTEMPTS_AT_ONCE = 8


class Regrading:
    def __init__(
        self,
        source: RunFolder,
        judge: Model | None,
        client: Client,
        *,
        name: str | None = None,
        release: Path | None = None,
        trust: Path | None = None,
        budget: Budget | None = None,
    ) -> None:
        """Without a name, the run's own judge only repeats what failed."""
        manifest, results = source.read_manifest(), read_results(source)
        manifest.trust = (trust or manifest.trust).absolute()
        manifest.release_path = (release or manifest.release_path).absolute()
        statements.check(source.path, manifest.trust)
        find_soffice()
        client.sync(source.state)
        data = dataset.of_run(source, manifest.trust, manifest.release_path)
        selected = results.task_ids & data.tasks.keys()
        if not selected:
            raise UnusableInput(f"no task of the run {manifest.settings.run} is cleared now")
        self.run = source
        if name is not None:
            session.check_name(name)
        if name or (judge and str(judge) != manifest.settings.judge):
            name = name or f"{manifest.settings.run}+{session.slug(str(judge))}"
            self.run = RunFolder(source.path.parent / name)
            session.require_free(client, self.run)
            outcomes = {
                f"{row.task_id}/{row.epoch}": row.outcome for row in results.rows if row.choices and row.outcome
            }
            manifest.origin = Origin(run=manifest.settings.run, judge=manifest.settings.judge, outcomes=outcomes)
            manifest.settings = manifest.settings.model_copy(update={"run": name, "judge": str(judge)})
            earlier = Manifest.find(self.run.manifest)
            if earlier and (earlier.settings, earlier.origin and earlier.origin.run) != (
                manifest.settings,
                manifest.origin.run,
            ):
                raise UnusableInput(f"{self.run.path} is another run. {session.RENAME}")
            manifest.blinding_key = earlier.blinding_key if earlier else secrets.token_hex()
            manifest.budget = earlier.budget if earlier else Budget()
        manifest.budget = budget or manifest.budget
        attempts = ((row.task_id, row.epoch) for row in results.rows if row.task_id in selected)
        self.waiting = {it for it in attempts if source.task(*it).output.exists()}
        self._lock = session.lock(self.run)
        try:
            manifest.write(self.run.manifest)
            if self.run is not source:
                shutil.copyfile(source.state, self.run.state)
            self.session = session.Session(client, self.run, data, selected, judge)
            for attempt in self.waiting:
                self._copy(source, *attempt)
        except BaseException:
            self._lock.release()
            raise

    def _copy(self, source: RunFolder, task_id: str, epoch: int) -> None:
        old, new = source.task(task_id, epoch), self.run.task(task_id, epoch)
        if not new.output.exists():
            for part in ("reference", "human", "agent", "files"):
                if getattr(old, part).exists():
                    shutil.copytree(getattr(old, part), getattr(new, part), dirs_exist_ok=True)
            new.output.parent.mkdir(exist_ok=True)
            shutil.copyfile(old.output, new.output)

    async def grade(self, task_id: str, epoch: int) -> None:
        if (task_id, epoch) in self.waiting:
            await self.session.grade(task_id, epoch)
            self.waiting.discard((task_id, epoch))

    async def grade_all(self) -> None:
        queue = iter(sorted(self.waiting))

        async def work() -> None:
            for attempt in queue:
                await self.grade(*attempt)

        async with anyio.create_task_group() as group:
            for _ in range(ATTEMPTS_AT_ONCE):
                group.start_soon(work)

    async def finish(self) -> Path:
        try:
            return await self.session.finish()
        finally:
            self._lock.release(force=True)
