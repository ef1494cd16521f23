"""Opens, resumes and finishes a run."""

import hashlib
import json
import re
import secrets
import tempfile
from pathlib import Path

from anyio import to_thread
from filelock import FileLock, Timeout
from inspect_ai.dataset import Sample
from inspect_ai.log import EvalSpec
from inspect_ai.model import get_model
from inspect_ai.scorer import SampleScore
from pydantic import JsonValue

from .. import Client, UnusableInput
from . import dataset, statements
from .folder import RunFolder
from .judge import ROLE
from .office import find_soffice
from .records import Manifest, Settings, write_atomically
from .report import write_report
from .results import Results, gather
from .summary import summarize

MAX_NAME_LENGTH = 100
LIMITS = {"message_limit", "token_limit", "turn_limit", "time_limit", "working_limit", "cost_limit"}
SAMPLING = {"system_message", "max_tokens", "temperature", "top_p", "top_k", "reasoning_effort", "reasoning_tokens"}
RENAME = "Choose another name with -T run=NAME (--run in the example)"


class Lifecycle:
    """Implements Inspect's `EarlyStopping`, but stops nothing.

    Unlike a hook, that protocol applies to one task only, and its exceptions fail the evaluation.
    """

    def __init__(self, client: Client, release: Path, trust: Path, out: Path, name: str | None, judge: bool) -> None:
        self.client, self.release, self.trust, self.has_judge = client, release.absolute(), trust.absolute(), judge
        if name is not None and not (re.fullmatch(r"\w([\w .+=@-]*\w)?", name) and len(name) <= MAX_NAME_LENGTH):
            raise UnusableInput(f"a run's name has up to {MAX_NAME_LENGTH} letters, digits and inner . - _. {RENAME}")
        find_soffice()
        with tempfile.TemporaryDirectory() as scratch:
            state = Path(scratch, "log.state")
            client.sync(state)
            self.dataset = dataset.load(release, trust, state)
            self.state = state.read_bytes()
        if not self.dataset.tasks:
            raise UnusableInput(f"no task of {release} is cleared now")
        stated = self.dataset.release
        self.name = name or re.sub(r"[^\w.]+", "-", f"{stated['program']}-{stated['version']}-{get_model()}")
        self.run = RunFolder(out / self.name)
        lock = self.run.path / "run.lock"
        if not self.run.manifest.exists():
            if statements.is_recorded(client, self.name):
                raise UnusableInput(f"the log already has a run named {self.name}. {RENAME}")
            if not lock.exists() and any(it.suffix != ".eval" for it in self.run.path.glob("*")):
                raise UnusableInput(f"{self.run.path} is not a run folder, and not empty. {RENAME}")
        # One lock per process: Inspect does not call `complete_task` after a cancellation, and may retry.
        self.lock = FileLock(lock, thread_local=False, is_singleton=True)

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
        self.run.path.mkdir(parents=True, exist_ok=True)
        try:
            self.lock.acquire(timeout=0)
        except Timeout:
            raise UnusableInput(f"the run {self.name} is in progress in another process. {RENAME}") from None
        try:
            self._claim(settings, _options_digest(task), selected)
            await to_thread.run_sync(statements.record_start, self.client, settings, selected)
        except BaseException:
            self.lock.release()
            raise
        for task_id in selected:
            self.dataset.tasks[task_id].write(self.run.task(task_id).info)
        return "attestry"

    async def schedule_sample(self, id: str | int, epoch: int) -> None:
        pass

    async def complete_sample(self, id: str | int, epoch: int, scores: dict[str, SampleScore]) -> None:
        pass

    async def complete_task(self) -> dict[str, JsonValue]:
        try:
            return await to_thread.run_sync(self._finish)
        finally:
            self.lock.release(force=True)

    def _claim(self, settings: Settings, options: str, selected: set[str]) -> None:
        earlier = Manifest.find(self.run.manifest)
        if earlier:
            changed = [name for name, value in settings if value != getattr(earlier.settings, name)]
            if changed or options != earlier.options:
                what = ", ".join(changed) or "solver, sampling or limits"
                raise UnusableInput(f"the run {self.name} was started with other settings ({what}). {RENAME}")
        results = Results.find(self.run.results)
        if results and selected <= results.task_ids - {row.task_id for row in results.rows if row.needs_retry}:
            raise UnusableInput(f"the run {self.name} has already finished. {RENAME}")
        Manifest(
            settings=settings,
            options=options,
            release_path=self.release,
            trust=self.trust,
            task_ids=sorted(selected.union(earlier.task_ids if earlier else ())),
            blinding_key=earlier.blinding_key if earlier else secrets.token_hex(),
        ).write(self.run.manifest)
        write_atomically(self.run.state, self.state)

    def _finish(self) -> dict[str, JsonValue]:
        manifest = self.run.read_manifest()
        results = gather(self.run, manifest.settings, self.dataset.tasks.keys() & manifest.task_ids)
        proof = statements.record_results(self.client, self.run, results)
        statements.check(proof, self.trust)
        cleared = dataset.still_cleared(self.run, self.client, self.trust)
        write_report(self.run, cleared)
        print(f"{summarize(cleared.rows)}\nReport: {self.run.report}\nProof to publish: {proof}")
        if any(row.needs_retry for row in cleared.rows):
            print("Repeat the command to retry what failed.")
        return {"report": str(self.run.report), "proof": str(proof)}


def _options_digest(task: EvalSpec) -> str:
    limits = task.config.model_dump(include=LIMITS)
    sampling = task.model_generate_config.model_dump(include=SAMPLING)
    options = json.dumps([task.solver, task.solver_args or {}, limits, sampling], sort_keys=True, default=str)
    return hashlib.sha256(options.encode()).hexdigest()
