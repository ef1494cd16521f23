"""The JSON files of a run folder, except the results."""

from pathlib import Path
from typing import Literal, Self

from pydantic import BaseModel, ConfigDict, ValidationError

from .. import UnusableInput

Choice = Literal["A", "B", "tie"]
Outcome = Literal["win", "tie", "loss"]
Status = Literal["graded", "no-output", "judge-error", "unreadable", "not-judged", "not-completed"]
CHOICES: dict[str, Choice] = {"a": "A", "b": "B", "tie": "tie"}


def write_atomically(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(f"{path.name}.partial")
    partial.write_bytes(content)
    partial.replace(path)


class Record(BaseModel):
    model_config = ConfigDict(extra="forbid", allow_inf_nan=False)

    @classmethod
    def read(cls, path: Path) -> Self:
        try:
            return cls.model_validate_json(path.read_bytes())
        except ValidationError as error:
            first = error.errors()[0]
            raise UnusableInput(f"{path} is invalid: {first['msg']} at {list(first['loc'])}") from None

    @classmethod
    def find(cls, path: Path) -> Self | None:
        return cls.read(path) if path.exists() else None

    def write(self, path: Path) -> None:
        write_atomically(path, self.model_dump_json().encode())


class Settings(Record):
    """What identifies a run, and must not change when it resumes."""

    run: str
    release: str
    program: str
    version: str
    model: str
    judge: str | None
    epochs: int


class Manifest(Record):
    settings: Settings
    options: str
    """Digest of the solver, generation settings and limits."""
    release_path: Path
    trust: Path
    task_ids: list[str]
    blinding_key: str
    """Decides which side is the agent's in the experts' pairs."""


class TaskInfo(Record):
    """A task's columns in `tasks.jsonl`, with absolute paths."""

    task_id: str
    prompt: str
    reference_files: dict[str, Path]
    """By the name that the agent sees."""
    deliverable_files: list[Path]
    rubric_pretty: str | None
    rubric_json: str | None
    occupation_title: str | None
    hours: float | None


class Output(Record):
    """What the agent delivered, and what that took."""

    files: dict[str, str]
    """The path in the sandbox, by stored name."""
    skipped: int
    seconds: float
    tokens: int
    cost: float | None


class Document(Record):
    """A file as the judge sees it."""

    name: str
    text: str = ""
    pages: list[str] = []
    notes: list[str] = []


class Rendering(Record):
    documents: list[Document]

    @property
    def is_readable(self) -> bool:
        return any(document.text.strip() or document.pages for document in self.documents)


class Comparison(Record):
    status: Status
    choices: tuple[Choice, Choice] | None = None
    """With the agent as A, then as B."""
    explanations: list[str] = []


class Mark(Record):
    criterion: str
    points: float
    met: bool
    reason: str


class RubricGrades(Record):
    agent: list[Mark] = []
    human: list[Mark] = []
    agent_score: float | None = None
    human_score: float | None = None
    error: str | None = None


class ExpertVerdicts(Record):
    graders: dict[str, dict[str, Outcome]] = {}
    """The agent's outcome, by grader and pair."""
