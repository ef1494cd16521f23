"""Keeps recalled and suspended tasks from the models while a run goes on."""

import logging
import time
from collections.abc import Collection
from contextvars import ContextVar
from pathlib import Path
from threading import Lock

import anyio
from anyio import to_thread
from inspect_ai.hooks import BeforeModelGenerate, Hooks, hooks
from inspect_ai.util import LimitExceededError

from .. import AttestryError, Client, ServiceError
from .dataset import unavailable

# No request goes to a model on an older reading of the log.
MAX_AGE_SECONDS = 20.0
RETRY_SECONDS = 5.0

logger = logging.getLogger(__name__)


class Watch:
    """Follows the log from the state in which the run's tasks were verified."""

    def __init__(self, client: Client, trust: Path, state: Path, judged_at: int, task_ids: Collection[str]) -> None:
        self._client, self._trust, self._state, self._judged_at, self._ids = client, trust, state, judged_at, task_ids
        self._since = unavailable(state, trust, judged_at, ()).size
        self._lock, self._read_at, self._is_paused = Lock(), 0.0, False
        self.stopped: set[str] = set()
        """A task stays here if it is cleared again, because its files may have changed."""
        self.failure: AttestryError | None = None
        """Why the log cannot be read at all, as with a revoked key."""

    async def allows(self, task_id: str) -> bool:
        """Waits for as long as the log cannot be reached."""
        while not await to_thread.run_sync(self._refresh):
            await anyio.sleep(RETRY_SECONDS)
        return self.failure is None and task_id not in self.stopped

    def _refresh(self) -> bool:
        with self._lock:
            # Unlike the monotonic clock, this one goes on while the machine sleeps.
            now = time.time()
            if self.failure or 0 <= now - self._read_at < MAX_AGE_SECONDS:
                return True
            try:
                self._client.sync(self._state)
                self.stopped.update(
                    unavailable(self._state, self._trust, self._judged_at, self._ids, self._since).tasks
                )
            except (ServiceError, OSError) as error:
                if not self._is_paused:
                    logger.warning("Paused until the log can be read again: %s", error)
                self._is_paused = True
                return False
            except AttestryError as error:
                self.failure = error
            self._read_at, self._is_paused = now, False
            return True


watched: ContextVar[tuple[Watch, str] | None] = ContextVar("watched", default=None)
"""The task whose content the current requests carry."""


@hooks(name="recalls", description="Keeps recalled and suspended Attestry tasks from models")
class RecallGuard(Hooks):
    """Covers every solver and the judge. A limit is the only exception that Inspect lets a hook raise."""

    def enabled(self) -> bool:
        return watched.get() is not None

    async def on_before_model_generate(self, data: BeforeModelGenerate) -> None:
        if (current := watched.get()) and not await current[0].allows(current[1]):
            raise LimitExceededError("custom", value=0, limit=0, message="The task is no longer known to be cleared.")
