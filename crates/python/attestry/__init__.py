"""Verifies what an Attestry log says, offline: releases, audit packs, and receipts.

`scan` finds sensitive information in files, and `Client` talks to a service. Nothing else opens a socket, and nobody but the log's key in your trust policy is believed. A call either
returns what was verified or raises:

* `NotVerified`: something is wrong, or not enough is there; `findings` say what.
* `UnusableInput`: nothing can be said, such as about a file that is not there.

`pairs` and `Dataset` read the tasks of a release, and warn about damaged ones.

Long work runs outside the interpreter's lock, on all cores, and Ctrl-C ends it.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from typing import Any, Optional, Union, cast

from . import _native
from ._client import Client, Refused, ServiceError, scan
from ._dataset import Dataset
from ._findings import (
    AttestryError,
    DamageWarning,
    Finding,
    MembersUnavailable,
    NotProven,
    NotVerified,
    UnusableInput,
    refusal,
)
from ._pairs import Pairs, pairs
from ._paths import expand, expand_each, expand_optional
from ._results import Download, Invitation, Purge, Scan, SubmissionStatus, Submitted, Sync, Use
from ._types import Effort, File, Occupation, Pack, Pair, Release, ReleaseStatement, Statement

__all__ = [
    "AttestryError",
    "Client",
    "DamageWarning",
    "Dataset",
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
    state = (expand_optional(status), as_of, strict)
    report = _verify([path], trust, status=state, sample=sample, jobs=jobs, cache=expand_optional(cache))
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
    own = [it for it in report["statements"] if it["file"] == expand(path)]
    return cast(Statement, _only({"own": own}, "own", path, "no statement"))


def _verify(
    paths: list[_Path],
    trust: _Path,
    status: tuple[Optional[_Path], Optional[int], bool] = (None, None, False),
    **options: Any,
) -> dict[str, Any]:
    try:
        report: dict[str, Any] = json.loads(_native.verify(expand_each(paths), expand(trust), status=status, **options))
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
