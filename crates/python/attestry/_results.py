"""Shapes of the plain dicts that the client and the scanner return."""

from __future__ import annotations

from typing import Any, Literal, TypedDict


class ScanFinding(TypedDict):
    """Something sensitive in a file."""

    id: str
    rule: str
    category: str
    severity: Literal["low", "medium", "high", "critical"]
    location: dict[str, Any]
    """`path` and `channel`, and where they apply `page`, `sheet`, `cell`, `line` and others."""
    excerpt: str
    """Masked."""
    count: int
    why: str
    what: str
    """What to do about it."""


class Scan(TypedDict):
    """The result of a scan."""

    clean: bool
    """Whether no finding reaches the threshold and all content was read."""
    findings: list[ScanFinding]
    not_read: list[dict[str, Any]]
    """What could not be scanned, each with `path` and `reason`."""
    report: dict[str, Any]
    """The whole report, as docs/scrub-report.schema.json describes it."""


class Invitation(TypedDict):
    """A single-use invitation."""

    id: str
    code: str
    link: str
    expires_at: int
    """Unix seconds."""
    emailed: bool


class Logged(TypedDict):
    """A statement that is in the log."""

    kind: str
    index: int
    payload: str
    """The SHA-256 of its payload."""
    payload_file: str
    file: str
    """The statement with its receipt."""


class Submitted(TypedDict):
    """A submission whose receipts were verified."""

    submission: str
    statements: list[Logged]
    out: str


class SubmissionStatus(TypedDict):
    """Where a submission stands."""

    id: str
    program: str
    state: Literal["received", "attested", "reviewed", "sent-back", "cleared", "withdrawn", "quarantined", "erased"]
    cleared_for: list[str]
    missing: list[str]
    """The kinds of statement that clearance still needs."""
    withdrawn: bool


class Download(TypedDict):
    """A release on disk that verified."""

    directory: str
    submissions: int
    files: int
    bytes: int
    unavailable: list[str]
    """The first thousand members that are on disk but must not be used."""
    files_received: int
    """The number of files that the service sent to this call."""
    repaired: list[str]
    """The members that were damaged or missing."""
    saved: list[str]
    """Where this call moved the edited, damaged and extra files that it found in the release."""


class LostStatus(TypedDict):
    """A recall or suspension that you verified, and that a restore of the service then lost."""

    submission: str
    disposition: Literal["suspended", "recalled"]
    origin: str
    entry: int
    evidence: str | None
    """The file to send to the operator."""


class Sync(TypedDict):
    """What the log says now."""

    size: int
    suspended: list[str]
    """Submissions to stop using and to preserve."""
    recalled: list[str]
    """Submissions to delete."""
    not_usable: int
    witnessed_at: str | None
    unread: list[int]
    """The positions of entries that need a later version of Attestry. They may suspend or recall more."""
    lost: list[LostStatus]
    """What the log has lost. It stays in force, and `suspended` and `recalled` include it."""


class Purge(TypedDict):
    """What a purge did."""

    directory: str
    removed: list[str]
    """The submissions that this call deleted."""
    taken_back: list[str]
    """All recalled submissions of the release."""
    suspended: list[str]
    held: list[str]
    """Those that were kept because of a legal hold."""
    run_files: list[str]
    """The files and folders of evaluation runs that this call deleted or rewrote."""
    intact: bool
    """Whether the rest of the release verifies."""
    copies: list[str]
    """Files in or beside the release that may still have recalled work."""
    saved: list[str]
    """Where this call moved your own and your edited files that were in its way."""
    confirmed: list[dict[str, Any]]
    """The confirmations that were signed."""


class Use(TypedDict):
    """A record that a run used a release."""

    index: int
    """Its position in the log."""
    is_new: bool
