"""Verifies what an Attestry log says, offline: releases, audit packs, and receipts.

`scan` finds sensitive information in files, and `Client` talks to a service. Nothing else opens a socket, and nobody but the log's key in your trust policy is believed. A call either
returns what was verified or raises:

* `NotVerified`: something is wrong, or not enough is there; `findings` say what.
* `UnusableInput`: nothing can be said, such as about a file that is not there.

Long work runs outside the interpreter's lock, on all cores, and Ctrl-C ends it.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Iterator
from typing import Any, Optional, Union, cast

from . import _native
from ._client import Client, Refused, ServiceError, scan
from ._findings import AttestryError, Finding, MembersUnavailable, NotProven, NotVerified, UnusableInput, refusal
from ._results import Download, Invitation, Purge, Scan, SubmissionStatus, Submitted, Sync, Use
from ._types import Effort, File, Occupation, Pack, Pair, Release, ReleaseStatement, Statement

__all__ = [
    "AttestryError",
    "Client",
    "Download",
    "Effort",
    "File",
    "Finding",
    "Invitation",
    "MembersUnavailable",
    "NotProven",
    "NotVerified",
    "Occupation",
    "Pack",
    "Pair",
    "Pairs",
    "Purge",
    "Refused",
    "Release",
    "ReleaseStatement",
    "Scan",
    "ServiceError",
    "Statement",
    "SubmissionStatus",
    "Submitted",
    "Sync",
    "UnusableInput",
    "Use",
    "pairs",
    "scan",
    "verify_dir",
    "verify_pack",
    "verify_receipt",
]

_Path = Union[str, "os.PathLike[str]"]


def verify_dir(
    path: _Path,
    trust: _Path,
    as_of: Optional[int] = None,
    sample: Optional[int] = None,
    jobs: Optional[int] = None,
    cache: Optional[_Path] = None,
    status: Optional[_Path] = None,
    strict: bool = False,
) -> Release:
    """Verifies a release on disk: every file, every list, the log's signatures, and known withdrawals.

    `trust` is the trust policy that `attestry trust` wrote. `as_of` demands that members were usable as of
    that size of the log; `sample` reads so many members only, chosen at random; `jobs` is the number of
    threads, by default one for each core. `cache` names a file that remembers what was verified, so that
    files which look unchanged are not read again; `["cache"]["files"]` of the answer says how many.
    `status` names the file that `attestry sync --state` keeps: a member that was suspended or recalled by then is
    a finding, whose `disposition` says which. Without it, only what the directory itself tells is known.
    Desktop litter is listed in `["ignored"]`; with `strict`, it is a finding.
    """
    report = _verify([path], trust, status=(status, as_of, strict), sample=sample, jobs=jobs, cache=cache)
    release = _only(report, "releases", path, "no release")
    facts = _only(report, "release_facts", path, "no release")
    release["facts"] = {name: facts[name] for name in ("signed_by_contractor", "vouched_by_service")}
    release["ignored"] = report["ignored"]
    return cast(Release, release)


def verify_pack(path: _Path, trust: _Path, jobs: Optional[int] = None) -> Pack:
    """Verifies an audit pack: its index, everything in it, and that the log has it.

    Whether its clearance decisions can be made again is looked at by `attestry verify` alone.
    """
    return cast(Pack, _only(_verify([path], trust, jobs=jobs), "packs", path, "no audit pack"))


def verify_receipt(path: _Path, trust: _Path, beside: Iterable[_Path] = ()) -> Statement:
    """Verifies that a signed statement is in the log, by the receipt and proof that are attached to it.

    `beside` names more evidence, where it is not attached: a proof, the payload, the log's genesis statement.
    """
    report = _verify([path, *beside], trust)
    own = [it for it in report["statements"] if it["file"] == os.fspath(path)]
    return cast(Statement, _only({"own": own}, "own", path, "no statement"))


def pairs(
    path: _Path, trust: _Path, jobs: Optional[int] = None, status: Optional[_Path] = None, strict: bool = False
) -> Pairs:
    """Requests and the work that answered them, of a release on disk, each verified before you get it.

    Raises `NotVerified` if the release itself does not verify, and in the middle if its lists break off.
    What is wrong with single submissions keeps only these from you: see `Pairs.findings`. `status` is as for
    `verify_dir`: what the log took back by then does not come.
    """
    try:
        opened = _native.open_pairs(path, trust, status=status, jobs=jobs, strict=strict)
    except ValueError as error:
        raise UnusableInput(str(error)) from None
    if isinstance(opened, str):
        raise refusal(json.loads(opened))
    return Pairs(opened, os.fspath(path))


class Pairs(Iterator[Pair]):
    """Verified submissions as plain dicts, in the order of their ids. Made by `pairs`."""

    release: ReleaseStatement
    """What the service stated about the release."""
    findings: list[Finding]
    """What is wrong with submissions that were left out, as far as the iteration has come."""

    def __init__(self, native: _native.Pairs, root: str) -> None:
        self.release = json.loads(native.release())
        self.findings = []
        self._native = native
        self._root = root
        self._ready: Iterator[Pair] = iter(())
        self._is_cut_short = False

    @property
    def ignored(self) -> list[str]:
        """Desktop litter that was seen so far. It is never yielded."""
        return self._native.ignored()

    def __iter__(self) -> Pairs:
        return self

    def __next__(self) -> Pair:
        while True:
            pair = next(self._ready, None)
            if pair is not None:
                return pair
            if self._is_cut_short:
                raise NotVerified(self.findings, {"verdict": "failed"})
            read = self._native.read()
            if read is None:
                raise StopIteration
            members, tasks = json.loads(read)
            self.findings += [Finding.of_release(it) for it in members["findings"]]
            self._is_cut_short = members["is_cut_short"]
            self._ready = map(self._placed, members["pairs"], tasks)

    def _placed(self, pair: Pair, task: dict[str, Any]) -> Pair:
        """The pair with its task's columns, and with paths that can be opened."""
        verified = {file["path"] for file in pair["request"] + pair["deliverable"]}
        for column in ("prompt_files", "reference_files", "deliverable_files", "rubric_files"):
            task[column] = [os.path.join(self._root, path) for path in task[column] if path in verified]
        for file in pair["request"] + pair["deliverable"]:
            file["path"] = os.path.join(self._root, file["path"])
        return cast(Pair, {**task, **pair})


def _verify(
    paths: list[_Path],
    trust: _Path,
    status: tuple[Optional[_Path], Optional[int], bool] = (None, None, False),
    **options: Any,
) -> dict[str, Any]:
    try:
        report: dict[str, Any] = json.loads(_native.verify(paths, trust, status=status, **options))
    except ValueError as error:
        raise UnusableInput(str(error)) from None
    if report["verdict"] != "verified":
        raise refusal(report)
    return report


def _only(report: dict[str, Any], kind: str, path: _Path, none: str) -> Any:
    """The one thing of its kind: whoever asked about it takes its files for verified."""
    found = report[kind]
    if len(found) != 1:
        raise UnusableInput(f"{os.fspath(path)}: {none} found")
    return found[0]
