"""What `Pairs` and `Dataset` share: opening a release, the paths in its tasks, and reporting damage."""

from __future__ import annotations

import json
import os
import warnings
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any, Literal, TypeVar, cast

from ._findings import DamageWarning, Finding, NotProven, NotVerified, UnusableInput, refusal
from ._paths import PathLike, expand
from ._types import Pair

OnDamage = Literal["warn", "raise"]
_Opened = TypeVar("_Opened")


@dataclass(frozen=True)
class Source:
    """A release and how to read it. The paths are absolute, so that any process can open it again."""

    path: str
    trust: str
    status: str | None
    jobs: int | None
    strict: bool
    on_damage: OnDamage
    given_path: str

    @classmethod
    def of(
        cls,
        path: PathLike,
        trust: PathLike,
        status: PathLike | None,
        jobs: int | None,
        strict: bool,
        on_damage: OnDamage,
    ) -> Source:
        if on_damage not in ("warn", "raise"):
            raise UnusableInput(f"on_damage must be 'warn' or 'raise', not {on_damage!r}")
        state = None if status is None else _absolute(status)
        return cls(_absolute(path), _absolute(trust), state, jobs, strict, on_damage, expand(path))

    @property
    def root(self) -> str:
        """The release's path as it was given, unless that no longer leads there from the current directory."""
        return self.given_path if _absolute(self.given_path) == self.path else self.path

    def open(self, native: Callable[[Source], _Opened | str]) -> _Opened:
        try:
            opened = native(self)
        except ValueError as error:
            raise UnusableInput(str(error)) from None
        if isinstance(opened, str):
            raise refusal(json.loads(opened))
        return opened

    def place(self, pair: Pair, task: dict[str, Any]) -> Pair:
        """The pair with its task's columns, and with paths that can be opened."""
        root, files = self.root, pair["request"] + pair["deliverable"]
        verified = {file["path"] for file in files}
        for column in ("prompt_files", "reference_files", "deliverable_files", "rubric_files"):
            task[column] = [os.path.join(root, path) for path in task[column] if path in verified]
        for file in files:
            file["path"] = os.path.join(root, file["path"])
        return cast(Pair, {**task, **pair})

    def report(self, findings: Iterable[Finding], stacklevel: int) -> None:
        """Warns about each task that these findings of damage leave out, or raises."""
        by_task: dict[str, list[Finding]] = {}
        for finding in findings:
            is_harmless = finding.code == "no-member" or (finding.code == "file-extra" and not self.strict)
            if finding.submission and not is_harmless and not finding.is_unavailable:
                by_task.setdefault(finding.submission, []).append(finding)
        if by_task and self.on_damage == "raise":
            raise not_verified(finding for found in by_task.values() for finding in found)
        for submission, (first, *_) in by_task.items():
            message = f"task {submission} is left out: {first.reason}. Next step: {first.next_step}"
            warnings.warn(DamageWarning(message), stacklevel=stacklevel + 1)


def not_verified(findings: Iterable[Finding]) -> NotVerified:
    """The exception for damage. It is `NotProven` if an interrupted export or purge explains all of it."""
    found = sorted(findings, key=lambda it: it.is_unavailable or it.code == "file-extra")
    if found and found[0].verdict == "not-proven":
        return NotProven(found, {"verdict": "not-proven"})
    return NotVerified(found, {"verdict": "failed"})


def _absolute(path: PathLike) -> str:
    # Unlike `abspath`, this keeps a `..` that follows a symbolic link.
    return os.path.join(os.getcwd(), expand(path))
