"""What is wrong, as exceptions and the findings that they carry."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Literal, Optional

_UNAVAILABLE = {"not-cleared", "quarantined", "withdrawn", "erased", "cleared-anew"}


@dataclass(frozen=True)
class Finding:
    """One thing that keeps something from being verified."""

    code: str
    """Which kind; stable. For releases the ones that docs/command-line/verifying-a-release.md lists."""
    reason: str
    """A sentence for people."""
    verdict: Literal["failed", "not-proven", "logged-unwitnessed"] = "failed"
    """`failed` if something is wrong; else not enough is there."""
    submission: Optional[str] = None
    """The submission that it is about, if it is about one."""
    path: Optional[str] = None
    """The file that it is about, if it is about one; in a release, its path in the directory."""
    disposition: Optional[Literal["suspended", "recalled"]] = None
    """For a member that may not be used: `suspended` means preserve your copies, `recalled` means delete them."""
    next_step: Optional[str] = None
    """For a finding about a release, what to do about it."""

    @property
    def is_unavailable(self) -> bool:
        """Whether it is about a member that was suspended or recalled, and not about damage."""
        return self.code in _UNAVAILABLE and self.submission is not None

    @classmethod
    def of_release(cls, found: dict[str, Any]) -> Finding:
        """One of those that reports on releases have."""
        about = {name: found[name] for name in ("submission", "path", "disposition")}
        verdict: Literal["failed", "not-proven"] = "not-proven" if found["code"] == "interrupted" else "failed"
        return cls(found["code"], found["reason"], verdict, next_step=found.get("next_step"), **about)


class DamageWarning(UserWarning):
    """A task was left out, because its files or its records are damaged."""


class AttestryError(Exception):
    """Everything that this package raises."""

    problem: Optional[str] = None
    """The service's problem type, such as `revoked-key`."""
    cause: Optional[dict[str, Any]] = None
    """A stable `code` with its parameters, such as `{"code": "on-hold", "submission": ...}`."""


class UnusableInput(AttestryError, ValueError):
    """Nothing can be said about the input."""


class NotVerified(AttestryError):
    """Something is not verified, so do not use it."""

    findings: tuple[Finding, ...]
    """What was found; the first thousand things of a release."""
    report: dict[str, Any]
    """All that the verifier says, as `attestry-verify --json` prints it."""

    def __init__(self, findings: Iterable[Finding], report: dict[str, Any]) -> None:
        self.findings = tuple(findings)
        self.report = report
        super().__init__(self.findings, report)

    def __str__(self) -> str:
        first = "; ".join(f"{it.code}: {it.reason}" for it in self.findings[:3])
        more = len(self.findings) - 3
        text = f"{first}; and {more} more" if more > 0 else first
        next_step = self.findings[0].next_step if self.findings else None
        return f"{text}. Next step: {next_step}" if next_step else text


class NotProven(NotVerified):
    """Nothing is wrong, but what is there does not show all that was asked."""


class MembersUnavailable(NotVerified):
    """The release is intact, but holds members that were suspended or recalled. The others may be used."""


def refusal(report: dict[str, Any]) -> NotVerified:
    """The exception for a report that is not `verified`."""
    findings = tuple(_findings(report))
    is_intact = all(it["status"]["proven"] and set(it["finding_counts"]) <= _UNAVAILABLE for it in report["releases"])
    if findings and is_intact and all(it.is_unavailable for it in findings):
        return MembersUnavailable(findings, report)
    is_wrong = any(it.verdict == "failed" for it in findings)
    return (NotVerified if is_wrong else NotProven)(findings, report)


def _findings(report: dict[str, Any]) -> Iterator[Finding]:
    for release in report["releases"]:
        yield from map(Finding.of_release, release["findings"])
        if release["verdict"] == "not-proven" and "interrupted" not in release["finding_counts"]:
            reason = f"members are not shown to be usable as of size {release['status']['as_of']}"
            yield Finding("not-proven", reason, "not-proven", path=release["directory"])
    for pack in report["packs"]:
        if pack["verdict"] != "verified":
            yield Finding(pack["code"], pack["fault"], pack["verdict"], pack["subject"] or None, pack["file"])
    for pack in report.get("combined_packs", []):
        if pack["verdict"] != "verified":
            yield Finding(pack["code"], pack["fault"], pack["verdict"], path=pack["file"])
    for statement in report["statements"]:
        if statement["verdict"] != "verified":
            reason = "; ".join(statement["reasons"])
            yield Finding(statement["code"], reason, statement["verdict"], path=statement["file"])
    for checkpoint in report["checkpoints"]:
        if not checkpoint["trusted"]:
            yield Finding("checkpoint-not-trusted", checkpoint["reason"], path=checkpoint["file"])
    for kind in ("openings", "files"):
        for found in report[kind]:
            if found["verdict"] != "verified":
                name = found.get("file") or found["directory"]
                yield Finding(f"{kind}-{found['verdict']}", "not as stated", found["verdict"], path=name)
    for found in report["unmatched"]:
        yield Finding("unmatched", f"{found['kind']}: belongs to nothing here", path=found["file"])
    for fork in report["forks"] + report["forked_entries"]:
        yield Finding("fork", f"the log {fork['origin']} shows two histories")
