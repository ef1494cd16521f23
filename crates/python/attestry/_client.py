"""The client and the scanner. Each call runs the same code as the command of the `attestry` program."""

from __future__ import annotations

import json
import os
import tempfile
import warnings
from collections.abc import Iterable, Mapping
from typing import Any, Literal, Union, cast

from . import _native
from ._findings import AttestryError, UnusableInput, refusal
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
    code, result = _call(["scrub"], {"deny-list": deny_list, "threshold": threshold}, _each(paths))
    report = result["report"]
    return {"clean": code == 0, "findings": report["findings"], "not_read": report["notRead"], "report": report}


class Client:
    """A member of an Attestry log, who signs with a key file.

    `server` and `key` default to ATTESTRY_SERVER and ATTESTRY_KEY, then to the login that `attestry login` saved.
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
        files = {"key": key, "trust": trust, "passphrase-file": passphrase_file}
        self._options: dict[str, str | None] = {"server": server}
        self._options.update({name: os.path.abspath(path) for name, path in files.items() if path is not None})

    @classmethod
    def enroll(
        cls, link: str, key: _Path, *, trust: _Path | None = None, passphrase_file: _Path | None = None
    ) -> Client:
        """Accepts an invitation with the key file `key`, which is created if it does not exist."""
        if not os.path.exists(key):
            _call(["key", "new"], {"out": key, "new-passphrase-file": passphrase_file})
        _call(["enroll"], {"key": key, "trust": trust, "passphrase-file": passphrase_file}, [link])
        return cls(link.partition("/enroll#")[0], key, passphrase_file=passphrase_file)

    def invite(self, name: str, email: str, *, role: str = "contractor", program: str = "main") -> Invitation:
        """Invites a person (administrators). Send them `["link"]` yourself unless `["emailed"]`."""
        return cast(Invitation, self._run(["invite"], {"name": name, "email": email, "role": role, "program": program}))

    def submit(
        self,
        request: _Paths,
        deliverable: _Paths,
        *,
        answers: _Path,
        out: _Path,
        sign: Literal[True],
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
        `unread_because` keeps content that could not be scanned.
        """
        _require_signature(sign)
        options = {
            "request": _each(request),
            "deliverable": _each(deliverable),
            "reference": _each(reference),
            "rubric": _each(rubric),
            "answers": answers,
            "out": out,
            "amend": amend,
            "deny-list": deny_list,
            "accept": accept,
            "unread-because": unread_because,
        }
        return cast(Submitted, self._run(["submit", "--yes"], options))

    def status(self, submission: str) -> SubmissionStatus:
        """Where a submission stands."""
        return cast(SubmissionStatus, self._run(["status"], {}, [submission]))

    def download(self, program: str, version: str, directory: _Path) -> Download:
        """Downloads a release and verifies it (consumers). The same call resumes. Raises `NotVerified` if it fails."""
        result = self._run(["release", "export"], {}, [program, version, directory])
        if not result["verified"]:
            raise refusal(result["report"])
        return cast(Download, result)

    def sync(self, state: _Path, *, purpose: Literal["training", "evaluation", "redistribution"] | None = None) -> Sync:
        """Reads what is new in the log into the file `state`, which `pairs` and `verify_dir` take as `status`."""
        return cast(Sync, self._run(["sync"], {"state": state, "purpose": purpose}))

    def purge(
        self,
        directory: _Path,
        *,
        state: _Path | None = None,
        copies: str | None = None,
        backups: str | None = None,
        derived: str | None = None,
    ) -> Purge:
        """Deletes recalled submissions from a downloaded release, and keeps suspended ones (consumers).

        With `copies`, `backups` and `derived`, it also signs a confirmation of the deletion. Each says what is left
        elsewhere: `"none"`, `"gone"` or `"WHAT: WHY"`.
        """
        options = {"state": state, "copies": copies, "backups": backups, "derived": derived}
        return cast(Purge, self._run(["purge", "--yes"], options, [directory]))

    def record_use(
        self,
        program: str,
        version: str,
        *,
        run: str,
        model: str,
        kind: Literal["evaluation", "training"] = "evaluation",
        submissions: Iterable[str] | None = None,
        results: _Path | None = None,
    ) -> Use:
        """Signs that a run used a release, or only `submissions` of it (consumers). Repeating it records nothing new.

        Only the hash of the file `results` is sent.
        """
        with tempfile.TemporaryDirectory() as folder:
            only = None
            if submissions is not None:
                only = os.path.join(folder, "submissions")
                with open(only, "w", encoding="utf-8") as file:
                    file.writelines(f"{submission}\n" for submission in _each(submissions))
            options = {"run": run, "model": model, "kind": kind, "only": only, "results": results}
            result = self._run(["use", "--yes"], options, [program, version])
        before = result.get("stated_before")
        return {"index": (before or result["registered"])["index"], "is_new": before is None}

    def _run(self, command: list[str], options: Mapping[str, Any], operands: Iterable[_Path] = ()) -> dict[str, Any]:
        return _call(command, {**self._options, **options}, operands)[1]


def _require_signature(sign: bool) -> None:
    if sign is not True:
        raise UnusableInput(
            "nothing was signed: pass sign=True once the key's holder agrees to the statements"
        )


def _each(paths: _Paths) -> list[str]:
    if isinstance(paths, (str, os.PathLike)):
        return [os.fspath(paths)]
    return [os.fspath(path) for path in paths]


def _call(command: list[str], options: Mapping[str, Any], operands: Iterable[_Path] = ()) -> tuple[int, dict[str, Any]]:
    """Runs a command and returns its exit code and result. No value can be mistaken for an option."""
    if not hasattr(_native, "call"):
        raise AttestryError("this package was built without the client; install it with its default features")
    arguments = list(command)
    for name, value in options.items():
        if value is not None:
            arguments += [f"--{name}={each}" for each in _each(value)]
    outcome = json.loads(_native.call([*arguments, "--", *_each(operands)]))
    for warning in outcome["warnings"]:
        warnings.warn(warning, stacklevel=4)
    if outcome["error"] is not None:
        kind = {_REFUSED: Refused, _USAGE: UnusableInput}.get(outcome["exit_code"], ServiceError)
        raise kind(outcome["error"])
    return outcome["exit_code"], outcome["result"]
