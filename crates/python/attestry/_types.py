"""Shapes of the plain dicts that the package returns."""

from __future__ import annotations

from typing import Any, Literal, Optional, TypedDict


class File(TypedDict):
    """A file of a request or deliverable."""

    path: str
    """Where to open it."""
    name: str
    """Its path within the request or deliverable."""
    media_type: str
    size: int
    sha256: str


class Occupation(TypedDict):
    """An occupation in a public classification, as the contractor stated it."""

    scheme: Literal["onet-soc", "isco-08"]
    code: str
    title: str
    """The classification's title. The title that the contractor typed is not released."""


class Effort(TypedDict):
    """What a piece of work took, as the contractor stated it."""

    minutes: int
    basis: Literal["timesheet", "calendar", "file-history", "estimate"]
    seniority: Literal["entry", "intermediate", "senior", "lead", "executive"]
    on_the_job: bool


class Pair(TypedDict):
    """What was asked for, and the work that answered it. From `task_id` on, the keys are columns of tasks.jsonl."""

    submission: str
    request: list[File]
    deliverable: list[File]
    occupation: Optional[Occupation]
    effort: Optional[Effort]
    task_id: str
    prompt: str
    prompt_files: list[str]
    reference_files: list[str]
    """What an agent may see besides the prompt. `request` also has the rubric."""
    deliverable_files: list[str]
    rubric_pretty: Optional[str]
    rubric_json: Optional[str]
    rubric_files: list[str]
    hours: Optional[float]
    sector: Optional[str]
    occupation_title: Optional[str]
    occupation_scheme: Optional[str]
    permitted_purposes: list[Literal["training", "evaluation", "redistribution"]]


class ReleaseStatement(TypedDict):
    """What the service stated about a release."""

    release: str
    program: str
    name: str
    version: str
    purpose: Literal["training", "evaluation", "redistribution"]
    previous: Optional[str]
    count: int
    commitment: str
    judged_at: int
    created_at: str


class Cache(TypedDict):
    """What was taken from a cache."""

    files: int
    """Files whose content was not read again."""
    state: Literal["new", "used", "other-release", "damaged"]


class Status(TypedDict):
    """What is known about whether members may still be used."""

    judged_at: int
    as_of: int
    proven: bool
    taken_back: int


class Facts(TypedDict):
    """Members by whose signature their consent, occupation and effort rest on."""

    signed_by_contractor: int
    vouched_by_service: int


class Release(TypedDict):
    """A release on disk that was verified."""

    directory: str
    verdict: Literal["verified"]
    id: str
    leaf: str
    """Leaf hash of the statement that made it."""
    program: str
    name: str
    version: str
    purpose: Literal["training", "evaluation", "redistribution"]
    index: int
    members: int
    members_read: int
    members_left_out: int
    sampled: bool
    files: int
    bytes: int
    cache: Optional[Cache]
    attestations: Optional[int]
    facts: Facts
    status: Status
    ignored: list[str]
    """Desktop litter and other files that were not checked."""
    finding_counts: dict[str, int]
    findings: list[dict[str, Any]]
    """Empty: it is verified."""


class Pack(TypedDict):
    """An audit pack that was verified."""

    file: str
    verdict: Literal["verified"]
    subject: str
    """The submission."""
    size: int
    """Size of the log that it is of."""
    reader: Optional[str]
    readable: int
    withheld: int
    erased: int
    code: None
    fault: None
    replay: str
    time: Optional[dict[str, Any]]


class Statement(TypedDict):
    """A statement that is in the log."""

    file: str
    verdict: Literal["verified"]
    code: str
    index: int
    size: int
    issuer: str
    subject: str
    audience: str
    content_type: str
    issued_at: str
    kind: Optional[str]
    reasons: list[str]
    facts: dict[str, Any]
