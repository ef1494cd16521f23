"""One pass over a release, in order."""

from __future__ import annotations

import json
import os
from collections import deque
from collections.abc import Iterator
from typing import Any

from . import _native
from ._findings import AttestryError, Finding
from ._paths import PathLike
from ._source import OnDamage, Source, not_verified
from ._types import Pair, ReleaseStatement


def pairs(
    path: PathLike,
    trust: PathLike,
    jobs: int | None = None,
    status: PathLike | None = None,
    strict: bool = False,
    *,
    on_damage: OnDamage = "warn",
) -> Pairs:
    """The tasks of a release on disk, each verified before you get it.

    Raises `NotVerified` if the release itself does not verify, and in the middle if its lists break off. A damaged task
    is left out with a `DamageWarning`, or raises if `on_damage` is `"raise"`. A file that is not part of the release is
    never yielded, and costs no task unless `strict` is set. `status` is as for `verify_dir`: tasks that were suspended
    or recalled are left out without a warning, even if a `sync` learns of that during the iteration.
    `Pairs.findings` lists all of these.
    """
    return Pairs(Source.of(path, trust, status, jobs, strict, on_damage))


class Pairs(Iterator[Pair]):
    """Verified submissions as plain dicts, in the order of their IDs. Made by `pairs`.

    After a fork, a copy or pickling, each of the two continues by itself from the same task.
    """

    release: ReleaseStatement
    """What the service stated about the release."""
    findings: list[Finding]
    """Why submissions were left out, and the extra files, as far as the iteration has come."""

    def __init__(self, source: Source) -> None:
        self.findings = []
        self._source = source
        self._ready: deque[tuple[Pair, dict[str, Any]]] = deque()
        self._last: str | None = None
        self._ignored: set[str] = set()
        self._is_cut_short = False
        self._is_exhausted = False
        self._native: _native.Pairs | None = None
        self.release = json.loads(self._open(None).release())

    @property
    def ignored(self) -> list[str]:
        """Leftovers of desktops and tools that were seen so far. They are never yielded."""
        paths = self._ignored.union(self._native.ignored() if self._native else ())
        return sorted(os.path.join(self._source.root, os.path.relpath(it, self._source.path)) for it in paths)

    @property
    def extra(self) -> list[str]:
        """Other files that are not part of the release, as far as they were seen. They are never yielded."""
        return [os.path.join(self._source.root, it.path) for it in self.findings if it.code == "file-extra" and it.path]

    def __iter__(self) -> Pairs:
        return self

    def __next__(self) -> Pair:
        # The tasks that were read ahead may have been recalled or purged since.
        if self._ready and self._native and not self._native.is_current():
            self._ready.clear()
            self._is_cut_short = False
            self._open(self._last)
        while not self._ready:
            if self._is_cut_short:
                raise not_verified(self.findings)
            if self._is_exhausted:
                raise StopIteration
            self._read()
        pair = self._source.place(*self._ready.popleft())
        self._last = pair["submission"]
        return pair

    def __getstate__(self) -> dict[str, Any]:
        # The copy verifies the tasks that were read ahead again: they may be recalled by then.
        ignored = self._ignored.union(self._native.ignored() if self._native else ())
        state: dict[str, Any] = {"_native": None, "_ready": deque(), "_is_cut_short": False, "_ignored": ignored}
        return {**self.__dict__, **state, "findings": list(self.findings), "_version": self._permissions()}

    def _permissions(self) -> str:
        """Changes with each recall or withdrawn purpose, because `datasets` caches by a hash of the pickled state."""
        try:
            return str(json.loads(self._source.open(_native.open_index).summary())["permissions"])
        except AttestryError as error:
            # The copy raises this when it is read.
            return str(error)

    def _open(self, after: str | None) -> _native.Pairs:
        if self._native:
            self._ignored.update(self._native.ignored())
        self._native = None
        self._native = self._source.open(lambda source: _native.open_pairs(source, after))
        self._known = set(self.findings)
        return self._native

    def _read(self) -> None:
        text = (self._native or self._open(self._last)).read()
        if text is None:
            self._is_exhausted = True
            return
        read = json.loads(text)
        if isinstance(read, dict):
            self._open(read["reopen_after"])
            return
        members, tasks = read
        found = [it for it in map(Finding.of_release, members["findings"]) if it not in self._known]
        self.findings += found
        self._is_cut_short = members["is_cut_short"]
        self._ready.extend(zip(members["pairs"], tasks))
        self._source.report(found, stacklevel=3)
