"""The client and the scanner. They call the same library as the `attestry` program."""

from __future__ import annotations

import getpass
import json
import os
import sys
import warnings
from collections.abc import Callable, Iterable
from typing import Any, Literal, Union, cast

from . import _native
from ._findings import AttestryError, UnusableInput, refusal
from ._paths import expand, expand_each, expand_optional
from ._results import Download, Invitation, Purge, Scan, SubmissionStatus, Submitted, Sync, Use

_Path = Union[str, "os.PathLike[str]"]
_Paths = Union[_Path, Iterable[_Path]]
_REFUSED, _USAGE = 1, 2


class Refused(AttestryError):
    """The service or the scanner refused. The message says why; repeating the call will not help."""


class ServiceError(AttestryError):
    """The service failed or could not be reached. Repeat the call: it resumes, and nothing is signed twice."""


def scan(
    paths: _Paths,
    *,
    deny_list: _Path | None = None,
    threshold: Literal["low", "medium", "high", "critical"] = "high",
) -> Scan:
    """Scans files and folders for sensitive information, offline. Findings do not raise: check `["clean"]`."""
    result = _call(lambda: _native.scan(expand_each(paths), expand_optional(deny_list), threshold))
    report = result["report"]
    return {"clean": result["clean"], "findings": report["findings"], "not_read": report["notRead"], "report": report}


class Client:
    """A member of an Attestry log, who signs with a key file.

    `server` and `key` default to ATTESTRY_SERVER and ATTESTRY_KEY, then to the login that ATTESTRY_LOGIN names,
    and then to the default one that `attestry login` saved.
    `trust` defaults to the trust policy that enrolling wrote next to the key. A client keeps no state, so threads may
    share one. Calls raise `Refused`, `ServiceError` or `UnusableInput`.
    """

    def __init__(
        self,
        server: str | None = None,
        key: _Path | None = None,
        *,
        trust: _Path | None = None,
        passphrase_file: _Path | None = None,
    ) -> None:
        self._server = server
        self._key, self._trust, self._passphrase_file = (
            None if path is None else os.path.abspath(expand(path)) for path in (key, trust, passphrase_file)
        )

    @classmethod
    def enroll(
        cls, link: str, key: _Path, *, trust: _Path | None = None, passphrase_file: _Path | None = None
    ) -> Client:
        """Accepts an invitation with the key file `key`, which is created if it does not exist."""
        server = link.partition("/enroll#")[0]
        cls(server, key, trust=trust, passphrase_file=passphrase_file)._run(lambda member: member.enroll(link))
        return cls(server, key, passphrase_file=passphrase_file)

    def invite(self, name: str, email: str, *, role: str = "contractor", program: str = "main") -> Invitation:
        """Invites a person (administrators). Send them `["link"]` yourself unless `["emailed"]`."""
        invitation = self._run(lambda member: member.invite(name, email, _each(role), program))
        if invitation.get("awaits_approval"):
            warnings.warn("under dual control, two officers must sign it; see: attestry approval list", stacklevel=2)
        return cast(Invitation, invitation)

    def submit(
        self,
        request: _Paths,
        deliverable: _Paths,
        *,
        answers: _Path,
        out: _Path,
        sign: Literal[True],
        prompt: _Paths = (),
        reference: _Paths = (),
        rubric: _Paths = (),
        amend: str | None = None,
        deny_list: _Path | None = None,
        accept: _Path | None = None,
        unread_because: str | None = None,
    ) -> Submitted:
        """Scans the files, signs the attestations in the TOML file `answers`, and submits the work (contractors).

        `sign=True` says that the key's holder agrees to the answers and clauses. `out` receives the statements and
        receipts; the same call with the same `out` resumes. `accept` names a file of findings to keep, and
        `unread_because` keeps content that could not be scanned. `prompt` names the file with the instructions;
        without it, a warning says which of several files of `request` was taken.
        """
        _require_signature(sign)
        work = {
            "request": expand_each(request),
            "deliverable": expand_each(deliverable),
            "prompt": expand_each(prompt),
            "reference": expand_each(reference),
            "rubric": expand_each(rubric),
            "answers": expand(answers),
            "out": expand(out),
            "amend": amend,
            "deny_list": expand_optional(deny_list),
            "accept": expand_optional(accept),
            "unread_because": unread_because,
        }
        return cast(Submitted, self._run(lambda member: member.submit(work)))

    def status(self, submission: str) -> SubmissionStatus:
        """Where a submission stands."""
        return cast(SubmissionStatus, self._run(lambda member: member.status(submission)))

    def download(self, program: str, version: str, directory: _Path, *, skip_unavailable: bool = False) -> Download:
        """Downloads a release and verifies it (consumers). Raises `NotVerified` if it fails.

        The same call resumes, updates and repairs. Any number of processes may call it for one directory at once.

        If the release is intact but holds suspended or recalled members, that exception is `MembersUnavailable`.
        With `skip_unavailable`, they are listed in `["unavailable"]` instead; `pairs` and tasks.jsonl leave them out.
        """
        result = self._run(lambda member: member.download(program, version, expand(directory)))
        if result["not_sent"] and result["report"]["verified"]:
            # An earlier suspension explains the gap to the verifier, so its report names no member.
            missing = ", ".join(result["not_sent"])
            raise ServiceError(f"the service did not send {missing}; ask its operator to run attestry fsck")
        if not result["intact" if skip_unavailable else "verified"]:
            raise refusal(result["report"])
        result["unavailable"] = [it["submission"] for it in result["report"]["releases"][0]["findings"]]
        return cast(Download, result)

    def sync(self, state: _Path, *, purpose: Literal["training", "evaluation", "redistribution"] | None = None) -> Sync:
        """Reads what is new in the log into the file `state`, which `pairs` and `verify_dir` take as `status`.

        If this version cannot read some entries, it warns and lists them in `["unread"]`. The statuses in the result
        are verified all the same, but `pairs` and `verify_dir` refuse the file until you have updated Attestry.

        If a restore of the service lost a recall or suspension that `state` has, it stays in force. `sync` then warns,
        and lists it in `["lost"]` with the file to send to the operator.
        """
        result = self._run(lambda member: member.sync(expand(state), purpose))
        result.setdefault("lost", [])
        if result.setdefault("unread", []):
            first = result["unread"][0]
            message = f"this version cannot read entry {first} of the log, which may recall work; update Attestry"
            warnings.warn(message, stacklevel=2)
        return cast(Sync, result)

    def purge(
        self,
        directory: _Path,
        *,
        state: _Path | None = None,
        runs: _Paths = (),
        copies: str | None = None,
        backups: str | None = None,
        derived: str | None = None,
    ) -> Purge:
        """Deletes recalled submissions from a downloaded release, and keeps suspended ones (consumers).

        With `copies`, `backups` and `derived`, it also signs a confirmation of the deletion. Each says what is left
        elsewhere: `"none"`, `"gone"` or `"WHAT: WHY"`. `runs` names folders of evaluation runs to purge too.
        """
        leftovers, folders = [copies, backups, derived], expand_each(runs)
        release, state_file = expand(directory), expand_optional(state)
        return cast(Purge, self._run(lambda member: member.purge(release, state_file, leftovers, folders)))

    def uses(self, run: str) -> list[dict[str, Any]]:
        """The recorded uses that have this run name (consumers)."""
        return list(self._run(lambda member: member.uses(run))["uses"])

    def record_use(
        self,
        program: str,
        version: str,
        *,
        run: str,
        model: str,
        kind: Literal["evaluation", "training"] | None = None,
        submissions: Iterable[str] | None = None,
        results: _Path | None = None,
        out: _Path | None = None,
        at: str | None = None,
        included_recalled: bool = False,
    ) -> Use:
        """Signs that a run used a release, or only `submissions` of it (consumers). Repeating it records nothing new.

        `kind` defaults to what the release is for, and `at`, such as "2026-01-31T09:30:00Z", to now. Pass
        `included_recalled` if the run included work that was already suspended or recalled; the record also says so if
        `submissions` has any.

        Only the hash of the file `results` is sent. `out` receives the statement, its payload and its receipt.
        Keep the payload: repeating the call restores only the other two.
        """
        only = None if submissions is None else _each(submissions)
        paths = {"results": expand_optional(results), "out": expand_optional(out)}
        details = {"kind": kind, "submissions": only, "at": at, "included_recalled": included_recalled}
        usage = {"run": run, "model": model, **details, **paths}
        return cast(Use, self._run(lambda member: member.record_use(program, version, usage)))

    def _run(self, work: Callable[[_native.Member], str]) -> dict[str, Any]:
        """Runs a workflow. At a terminal, it asks for the key's passphrase if that is needed."""
        try:
            return _call(lambda: work(self._member(None)))
        except UnusableInput as error:
            if error.cause != {"code": "passphrase-required"} or not (sys.stderr and sys.stderr.isatty()):
                raise
        return _call(lambda: work(self._member(getpass.getpass("Passphrase for your key: "))))

    def _member(self, typed_passphrase: str | None) -> _native.Member:
        server = os.environ.get("ATTESTRY_SERVER") if self._server is None else self._server
        key: _Path | None = self._key or os.environ.get("ATTESTRY_KEY")
        if server is None or key is None or (self._key is None and "ATTESTRY_LOGIN" in os.environ):
            login = _native.saved_login()
            if login is None:
                raise UnusableInput("pass server and key, set ATTESTRY_SERVER and ATTESTRY_KEY, or run: attestry login")
            server, key = login[0] if server is None else server, login[1] if key is None else key
        return _native.Member(server, expand(key), self._trust, self._passphrase_file, typed_passphrase)


def _require_signature(sign: bool) -> None:
    if sign is not True:
        raise UnusableInput(
            "nothing was signed: pass sign=True once the key's holder agrees to the statements"
        )


def _each(paths: _Paths) -> list[str]:
    if isinstance(paths, (str, os.PathLike)):
        return [os.fspath(paths)]
    return [os.fspath(path) for path in paths]


def _call(work: Callable[[], str]) -> dict[str, Any]:
    """Returns the result of a native call, or raises the exception for its failure."""
    if not hasattr(_native, "Member"):
        raise AttestryError("this package was built without the client; install it with its default features")
    try:
        return cast("dict[str, Any]", json.loads(work()))
    except _native.Rejected as rejected:
        failure = json.loads(rejected.args[0])
    error = {_REFUSED: Refused, _USAGE: UnusableInput}.get(failure["exit_code"], ServiceError)(failure["message"])
    error.problem, error.cause = failure["problem"], failure["cause"]
    raise error
