"""Opens, resumes and finishes a run."""

import hashlib
import json
import secrets
import tempfile
from pathlib import Path
from typing import Literal
from weakref import WeakValueDictionary

from anyio import to_thread
from inspect_ai.dataset import Sample
from inspect_ai.hooks import Hooks, TaskEnd, hooks
from inspect_ai.log import EvalSpec
from inspect_ai.model import get_model
from inspect_ai.scorer import SampleScore
from inspect_ai.util import EarlyStop
from pydantic import JsonValue

from .. import Client, UnusableInput, _native
from . import dataset, session
from .folder import RunFolder
from .judge import ROLE
from .office import find_soffice
from .records import Budget, Manifest, Settings, write_atomically
from .results import Results
from .session import MAX_NAME_LENGTH as MAX_NAME_LENGTH
from .session import RENAME as RENAME
from .watch import watched

LIMITS = {"message_limit", "token_limit", "turn_limit", "time_limit", "working_limit", "cost_limit"}
SAMPLING = {"system_message", "max_tokens", "temperature", "top_p", "top_k", "reasoning_effort", "reasoning_tokens"}

# Inspect creates the task once for each model before it starts any.
_unstarted: WeakValueDictionary[Path, "Lifecycle"] = WeakValueDictionary()


@hooks(name="log_locations", description="Lets `attestry purge` find the logs of Attestry tasks")
class LogLocations(Hooks):
    async def on_task_end(self, data: TaskEnd) -> None:
        if "run_folder" in (data.log.eval.metadata or {}) and Path(data.log.location).is_file():
            _native.remember_run(Path(data.log.location).absolute())


def _active_model() -> str | None:
    try:
        return str(get_model())
    except ValueError:
        return None


class Lifecycle:
    """Implements Inspect's `EarlyStopping`, and skips the tasks that are no longer cleared.

    Unlike a hook, that protocol applies to one task only, and its exceptions fail the evaluation.
    """

    def __init__(self, client: Client, release: Path, trust: Path, out: Path, name: str | None, judge: bool) -> None:
        self.client, self.release, self.trust, self.has_judge = client, release.absolute(), trust.absolute(), judge
        self.budget = Budget()
        self.results_format: Literal[1, 2] = 2
        self.passphrase_file: Path | None = None
        if name is not None:
            session.check_name(name)
        find_soffice()
        with tempfile.TemporaryDirectory() as scratch:
            state = Path(scratch, "log.state")
            client.sync(state)
            self.dataset = dataset.load(release, trust, state)
            self.state = state.read_bytes()
        if not self.dataset.tasks:
            raise UnusableInput(f"no task of {release} is cleared now")
        stated, self._model = self.dataset.release, _active_model()
        self.name = name or session.slug(f"{stated['program']}-{stated['version']}-{get_model()}")
        other, own = _unstarted.get(RunFolder(out / self.name).path), f"{self.name}-{session.slug(self._model or '')}"
        if (other and other._model != self._model) or RunFolder(out / own).manifest.exists():
            self.name = own
        self.run = RunFolder(out / self.name)
        session.require_free(client, self.run)
        _unstarted[self.run.path] = self

    async def start_task(self, task: EvalSpec, samples: list[Sample], epochs: int) -> str:
        stated = self.dataset.release
        settings = Settings(
            run=self.name,
            release=stated["release"],
            program=stated["program"],
            version=stated["version"],
            model=task.model,
            judge=str(get_model(role=ROLE)) if self.has_judge else None,
            epochs=epochs,
        )
        selected = {str(sample.id) for sample in samples}
        _unstarted.pop(self.run.path, None)
        self.lock = session.lock(self.run)
        try:
            self._claim(settings, _options_digest(task), selected, task.sandbox.type if task.sandbox else "none")
            judge = get_model(role=ROLE) if self.has_judge else None
            self.session = await to_thread.run_sync(
                session.Session, self.client, self.run, self.dataset, selected, judge
            )
        except BaseException:
            self.lock.release()
            raise
        return "attestry"

    async def schedule_sample(self, id: str | int, epoch: int) -> EarlyStop | None:
        """Inspect calls this when the sample's turn has come, in the context that its solver and scorers inherit."""
        if not await self.session.watch.allows(str(id)):
            return EarlyStop(id=id, epoch=epoch, reason="The task is no longer known to be cleared.")
        session.current.set(self.session)
        watched.set((self.session.watch, str(id)))
        return None

    async def complete_sample(self, id: str | int, epoch: int, scores: dict[str, SampleScore]) -> None:
        pass

    async def complete_task(self) -> dict[str, JsonValue]:
        try:
            proof = await self.session.finish()
            print(self.session.outcome(proof))
            return {"report": str(self.run.report), "proof": str(proof)}
        finally:
            self.lock.release(force=True)

    def _claim(self, settings: Settings, options: str, selected: set[str], sandbox: str) -> None:
        earlier = Manifest.find(self.run.manifest)
        if earlier:
            changed = [name for name, value in settings if value != getattr(earlier.settings, name)]
            if changed or options != earlier.options or earlier.origin:
                what = ", ".join(changed) or "solver, sampling or limits"
                raise UnusableInput(f"the run {self.name} was started with other settings ({what}). {RENAME}")
        results = Results.find(self.run.results)
        if results and selected <= results.task_ids - {row.task_id for row in results.rows if row.needs_retry}:
            if any(row.needs_retry and row.task_id not in self.dataset.tasks for row in results.rows):
                raise UnusableInput(
                    f"the tasks that {self.name} could retry are recalled or suspended. {dataset.REFRESH}"
                )
            raise UnusableInput(f"the run {self.name} has already finished. {RENAME}")
        Manifest(
            settings=settings,
            options=options,
            release_path=self.release,
            trust=self.trust,
            task_ids=sorted(selected.union(earlier.task_ids if earlier else ())),
            blinding_key=earlier.blinding_key if earlier else secrets.token_hex(),
            sandboxes=sorted({sandbox, *(earlier.sandboxes if earlier else ())}),
            budget=self.budget,
            results_format=self.results_format,
            passphrase_file=self.passphrase_file,
        ).write(self.run.manifest)
        write_atomically(self.run.state, self.state)


def _options_digest(task: EvalSpec) -> str:
    limits = task.config.model_dump(include=LIMITS)
    sampling = task.model_generate_config.model_dump(include=SAMPLING)
    options = json.dumps([task.solver, task.solver_args or {}, limits, sampling], sort_keys=True, default=str)
    return hashlib.sha256(options.encode()).hexdigest()
