"""A release as a dataset for training code."""

from __future__ import annotations

import copy
import json
import operator
from collections.abc import Iterable, Iterator
from typing import Any, SupportsIndex, overload

from . import _native
from ._findings import Finding, UnusableInput
from ._paths import PathLike
from ._source import OnDamage, Source, not_verified
from ._types import Pair, ReleaseStatement


class _Snapshot:
    """The usable tasks of one shard, for one version of the directory and of the state file.

    Every process must derive the same order without talking to the others, and a recall in the middle of an epoch must
    not shift it. So each task stays at the index that it has in the whole shard, and the last ones fill the gaps.
    """

    def __init__(self, index: _native.Index, summary: dict[str, Any], shard: slice) -> None:
        self.index = index
        self.summary = summary
        self.slots = range(summary["release"]["count"])[shard]
        self.usable = {position for position in summary["positions"] if position in self.slots}
        fillers = [position for position in self.slots[len(self.usable) :] if position in self.usable]
        self.order = [it if it in self.usable else fillers.pop() for it in self.slots[: len(self.usable)]]

    def position(self, index: int) -> int | None:
        """The position in the release of the task at an index, which may be one from before a recall."""
        if index < len(self.order):
            return self.order[index]
        return self.slots[index] if self.slots[index] in self.usable else None


class Dataset:
    """The usable tasks of a release on disk, with a length, indexing and shards. Each is verified when you ask for it.

    The tasks are the dicts that `pairs` yields, and the arguments are those of `pairs`. Every access notices a new
    `sync` into `status`, and a download or purge of the directory. The object can be forked and pickled, so it works
    with PyTorch's `DataLoader` and with Hugging Face's `datasets`.
    """

    def __init__(
        self,
        path: PathLike,
        trust: PathLike,
        *,
        status: PathLike | None = None,
        strict: bool = False,
        on_damage: OnDamage = "warn",
    ) -> None:
        self._source = Source.of(path, trust, status, None, strict, on_damage)
        self._shard = slice(0, None, 1)
        self._snapshot: _Snapshot | None = None
        self._found: dict[Finding, None] = {}
        # The length that a sampler in this process, or in its parent, may be relying on.
        self._length = len(self._current().order)

    @property
    def release(self) -> ReleaseStatement:
        """What the service stated about the release."""
        release: ReleaseStatement = self._current().summary["release"]
        return release

    @property
    def findings(self) -> list[Finding]:
        """Why tasks are left out, and the extra files, as far as this process has read the current files."""
        self._current()
        return list(self._found)

    def shard(self, num_shards: int, index: int) -> Dataset:
        """One of `num_shards` disjoint parts, counted from 0. A recall moves no task to another shard."""
        if not 0 <= index < num_shards:
            raise UnusableInput(f"there is no shard {index} of {num_shards}; shards are counted from 0")
        current, part = self._current(), copy.copy(self)
        part._shard = slice(self._shard.start + index * self._shard.step, None, self._shard.step * num_shards)
        part._snapshot = _Snapshot(current.index, current.summary, part._shard)
        part._found, part._length = dict(self._found), len(part._snapshot.order)
        return part

    def __len__(self) -> int:
        self._length = len(self._current().order)
        return self._length

    def __iter__(self) -> Iterator[Pair]:
        """Yields each task once, except those that are damaged or that lose their clearance meanwhile."""
        for position in self._current().order:
            if pair := self._get_or_skip(position):
                yield pair

    @overload
    def __getitem__(self, index: SupportsIndex) -> Pair: ...
    @overload
    def __getitem__(self, index: slice) -> list[Pair]: ...
    def __getitem__(self, index: SupportsIndex | slice) -> Pair | list[Pair]:
        """Raises `NotVerified` for a damaged task. The index of a recalled task gives another task."""
        if isinstance(index, slice):
            return [self[it] for it in range(len(self._current().order))[index]]
        while True:
            current, at = self._current(), operator.index(index)
            length = len(current.order)
            if length == 0 or not -length <= at < max(length, self._length):
                raise IndexError(f"index {at} is out of range for {length} tasks")
            position = current.position(at)
            pair, findings = self._get(current.order[at % length] if position is None else position)
            if pair:
                return pair
            if findings:
                raise not_verified(findings)

    def __getitems__(self, indices: Iterable[SupportsIndex]) -> list[Pair]:
        """A batch for PyTorch's `DataLoader`. It is shorter if a task is damaged, or was recalled during the epoch."""
        current = self._current()
        positions = [current.position(operator.index(index)) for index in indices]
        return [pair for position in positions if position is not None and (pair := self._get_or_skip(position))]

    def __getstate__(self) -> dict[str, Any]:
        # `datasets` caches by a hash of the pickled state, which must change with each recall or withdrawn purpose.
        summary = self._current().summary
        version = [summary["release"]["release"], summary["permissions"]]
        return {**self.__dict__, "_snapshot": None, "_found": {}, "_version": version}

    def __repr__(self) -> str:
        return f"<attestry.Dataset of {len(self._current().order)} tasks in {self._source.root}>"

    def _current(self) -> _Snapshot:
        if self._snapshot is None or not self._snapshot.index.is_current():
            index = self._source.open(_native.open_index)
            summary = json.loads(index.summary())
            findings = [Finding.of_release(it) for it in summary.pop("findings")]
            # A writer that began meanwhile may be the cause.
            if findings and not index.is_current():
                return self._current()
            if summary["is_cut_short"]:
                raise not_verified(findings)
            self._source.report(findings, stacklevel=3)
            self._snapshot, self._found = _Snapshot(index, summary, self._shard), dict.fromkeys(findings)
        return self._snapshot

    def _get(self, position: int) -> tuple[Pair | None, list[Finding]]:
        """The task, or what is wrong with it. Neither is there for one that may no longer be used."""
        while position in (current := self._current()).usable:
            verified, found = json.loads(current.index.get(position))
            if found and not current.index.is_current():
                continue
            findings = [Finding.of_release(it) for it in found]
            self._found.update(dict.fromkeys(findings))
            return verified and self._source.place(*verified), findings
        return None, []

    def _get_or_skip(self, position: int) -> Pair | None:
        pair, findings = self._get(position)
        self._source.report(findings, stacklevel=3)
        return pair
