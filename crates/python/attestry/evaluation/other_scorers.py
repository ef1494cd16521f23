"""Applies a run's rules when another package's scorer sends a finished log's samples to a model."""

from threading import Lock

from anyio import to_thread
from inspect_ai.event import SampleInitEvent, ScoreEvent
from inspect_ai.hooks import BeforeModelGenerate, Hooks, hooks
from inspect_ai.log import transcript
from inspect_ai.util import LimitExceededError, store

from .. import Client, UnusableInput
from . import dataset, statements
from .folder import RunFolder
from .watch import Watch, watched

RUN_FOLDER = "attestry:run_folder"
"""The key that marks a sample's store."""

_watches: dict[tuple[str, str], Watch] = {}
_lock = Lock()


def _run_folder() -> str | None:
    """Logs of the first release have no mark, and name the folder only as their scorers' argument."""
    if folder := store().get(RUN_FOLDER):
        return str(folder)
    for event in transcript().events:
        if isinstance(event, ScoreEvent) and event.scorer == "pairwise" and set(event.scorer_args or ()) == {"folder"}:
            return str((event.scorer_args or {})["folder"])
    return None


def _start(folder: str, model: str) -> Watch:
    """Signs the model as a recipient of the run's cleared tasks, once."""
    with _lock:
        if (folder, model) not in _watches:
            run = RunFolder(folder)
            manifest = run.read_manifest()
            client = Client(trust=manifest.trust, passphrase_file=manifest.passphrase_file)
            client.sync(run.state)
            data = dataset.of_run(run, manifest.trust, None)
            cleared = data.tasks.keys() & manifest.task_ids
            if cleared:
                statements.record_recipient(client, manifest.settings, "judge", model, cleared)
            watch = Watch(client, manifest.trust, run.state, data.release["judged_at"], cleared)
            watch.stopped.update(set(manifest.task_ids) - cleared)
            _watches[folder, model] = watch
        return _watches[folder, model]


@hooks(name="other_scorers", description="Logs the models that grade a finished Attestry run, and applies recalls")
class OtherScorers(Hooks):
    def enabled(self) -> bool:
        return watched.get() is None and bool(transcript().events)

    async def on_before_model_generate(self, data: BeforeModelGenerate) -> None:
        # A request has a sample ID only while an evaluation is running.
        if data.sample_id is not None or not (folder := _run_folder()):
            return
        try:
            task_id = next(str(it.sample.id) for it in transcript().events if isinstance(it, SampleInitEvent))
            watch = await to_thread.run_sync(_start, folder, data.model_name)
            if not await watch.allows(task_id):
                raise watch.failure or UnusableInput(
                    f"task {task_id} is recalled or suspended. `attestry-eval regrade` grades the others"
                )
        except Exception as error:
            # Inspect ignores any other exception of a hook, and would send the request.
            message = f"Not sent to {data.model_name}: {error}"
            raise LimitExceededError("custom", value=0, limit=0, message=message) from error
