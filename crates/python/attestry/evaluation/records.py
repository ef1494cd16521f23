"""The JSON files of a run folder, except the results."""

from pathlib import Path
from typing import Literal, Self

from pydantic import BaseModel, ConfigDict, Field, ValidationError

from .. import UnusableInput

Choice = Literal["A", "B", "tie"]
Outcome = Literal["win", "tie", "loss"]
Status = Literal["graded", "no-output", "judge-error", "conversion-error", "unreadable", "not-judged", "not-completed"]
Flag = Literal["answer-given", "answer-copied", "shortened", "rubric-unread"]
RETRIED: set[Status] = {"judge-error", "conversion-error", "not-completed"}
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


class Budget(Record):
    """The most that the judge gets of each deliverable, and of the reference files."""

    characters: int = Field(default=80_000, ge=1000, le=80_000)
    pages: int = Field(default=12, ge=0, le=12)

    @classmethod
    def of(cls, characters: int | None, pages: int | None) -> Self:
        given = {name: value for name, value in (("characters", characters), ("pages", pages)) if value is not None}
        try:
            return cls(**given)
        except ValidationError:
            raise UnusableInput("the judge can get 1000 to 80000 characters, and 0 to 12 images") from None


class Origin(Record):
    """The run whose output another judge grades."""

    run: str
    judge: str | None
    outcomes: dict[str, Outcome]
    """By TASK/EPOCH."""


class Manifest(Record):
    settings: Settings
    options: str
    """Digest of the solver, generation settings and limits."""
    release_path: Path
    trust: Path
    task_ids: list[str]
    blinding_key: str
    """Decides which side is the agent's in the experts' pairs."""
    sandboxes: list[str] = ["unknown"]
    """Each kind of sandbox that the run was started or resumed in."""
    budget: Budget = Budget()
    results_format: Literal[1, 2] = 2
    passphrase_file: Path | None = None
    origin: Origin | None = None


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


class Section(Record):
    """A part of a document's text that gets its own share, such as a sheet."""

    title: str
    length: int
    total: int
    """Its length before it was shortened."""


class Document(Record):
    """A file as the judge sees it."""

    name: str
    text: str = ""
    pages: list[str] = []
    """Image files, the most important first."""
    notes: list[str] = []
    sections: list[Section] = []
    total_pages: int = 0
    sha256: str = ""
    problem: Literal["damaged", "unsupported", "failed"] | None = None
    """`failed` is a converter's failure."""

    @property
    def pages_by_number(self) -> dict[int, str]:
        return dict(sorted((int(Path(page).stem.rpartition("-")[2]), page) for page in self.pages))


class Rendering(Record):
    documents: list[Document]
    omitted: int = 0
    """Files beyond the limits."""
    version: int = 1

    @property
    def names(self) -> list[str]:
        return [document.name for document in self.documents]

    @property
    def pages(self) -> list[str]:
        return [page for document in self.documents for page in document.pages]

    @property
    def failed(self) -> list[str]:
        return [document.name for document in self.documents if document.problem == "failed"]

    @property
    def is_readable(self) -> bool:
        return any(document.text.strip() or document.pages for document in self.documents)


class Comparison(Record):
    status: Status
    choices: tuple[Choice, Choice] | None = None
    """With the agent as A, then as B."""
    explanations: list[str] = []
    flags: list[Flag] = []
    budget: Budget | None = None
    """What the judge accepted."""


class TaskFlags(Record):
    """What applies to an attempt that was not completed."""

    flags: list[Flag]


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
    unread: list[str] = []
    """The rubric's lines that are not among the criteria."""


class ExpertVerdicts(Record):
    graders: dict[str, dict[str, Outcome]] = {}
    """The agent's outcome, by grader and pair."""


class Unsigned(Record):
    """Experts who were given tasks while the log was not in reach."""

    experts: dict[str, list[str]] = {}
    """Task IDs, by expert."""
