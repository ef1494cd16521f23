"""The layout of a run folder.

`attestry purge --runs` deletes whatever is named after a recalled task, and reports that mention it. Task content,
temporary files included, must be nowhere else.
"""

from pathlib import Path
from urllib.parse import unquote

from .. import UnusableInput
from .names import is_litter
from .records import Manifest, Output, TaskInfo


class TaskFolder:
    """The files of one task in one epoch."""

    def __init__(self, path: Path, epoch: int) -> None:
        self.info = path / "task.json"
        self.human = path / "human"
        self.reference = path / "reference"
        self.flags = path / "flags.json"
        attempt = path / f"epoch-{epoch}"
        self.files = attempt / "output"
        self.output = attempt / "output.json"
        self.agent = attempt / "agent"
        self.comparison = attempt / "pairwise.json"
        self.grades = attempt / "rubric.json"

    def agent_files(self) -> dict[str, Path]:
        saved = Output.read(self.output).files.items()
        return _deliverable({path.removeprefix("output/"): self.files / name for name, path in saved})

    @staticmethod
    def human_files(info: TaskInfo) -> dict[str, Path]:
        folder = f"/{info.task_id}/deliverable/"
        return _deliverable(
            {unquote(it.as_posix().partition(folder)[2]) or it.name: it for it in info.deliverable_files}
        )


def _deliverable(files: dict[str, Path]) -> dict[str, Path]:
    """Both sides are filtered and ordered alike."""
    return {name: path for name, path in sorted(files.items()) if not is_litter(name) and path.stat().st_size}


class RunFolder:
    def __init__(self, path: str | Path) -> None:
        self.path = Path(path).absolute()
        self.manifest = self.path / "run.json"
        self.results = self.path / "results.json"
        self.proofs = self.path / "proofs"
        self.state = self.path / "log.state"
        self.verdicts = self.path / "experts.json"
        self.unsigned = self.path / "unsigned.json"
        self.lock = self.path / "run.lock"
        self.report = self.path / "report.html"

    def task(self, task_id: str, epoch: int = 1) -> TaskFolder:
        return TaskFolder(self.path / "tasks" / task_id, epoch)

    def read_manifest(self) -> Manifest:
        if not self.manifest.is_file():
            raise UnusableInput(f"{self.path} is not a run folder: it has no run.json")
        return Manifest.read(self.manifest)


def find_runs(path: Path) -> list[RunFolder]:
    """The run folders at or below `path`."""
    if not path.is_dir():
        raise UnusableInput(f"{path} is not a folder")
    run = RunFolder(path)
    if run.manifest.is_file():
        return [run]
    children = sorted(child for child in path.iterdir() if child.is_dir() and not child.is_symlink())
    return [found for child in children for found in find_runs(child)]
