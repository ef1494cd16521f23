"""Finds the human's deliverable in what the agent was given, and in what it delivered."""

from pathlib import Path

from .. import _native
from .folder import TaskFolder
from .names import count_sources
from .records import Document, Flag, Rendering
from .render import FULL_TEXT


def _full_text(rendered: Path) -> str:
    return (rendered / FULL_TEXT).read_text(encoding="utf-8")


def _is_copy(document: Document, among: Rendering) -> bool:
    return bool(document.sha256) and any(it.sha256 == document.sha256 for it in among.documents)


def find(files: TaskFolder, prompt: str, reference: Rendering, human: Rendering, agent: Rendering | None) -> list[Flag]:
    new = [it for it in human.documents if not _is_copy(it, reference)]
    given = f"{prompt}\n{_full_text(files.reference)}"
    found = _native.find_leaks([it.text for it in new], given, "" if agent is None else _full_text(files.agent))
    if count_sources([it.name for it in human.documents]):
        # Work on a repository leaves most of it as it was.
        is_given = not new
    else:
        is_given = len(new) < len(human.documents) or any(is_leaked for is_leaked, _ in found)
    if agent is None:
        return ["answer-given"] if is_given else []
    # Two authors may write the same license or small file, so most of the work must agree.
    copied = [it for it, (_, is_repeated) in zip(new, found, strict=True) if is_repeated or _is_copy(it, agent)]
    is_copied = 2 * sum(len(it.text) + 1 for it in copied) >= sum(len(it.text) + 1 for it in new) > 0
    flags: dict[Flag, bool] = {"answer-given": is_given, "answer-copied": is_copied}
    return [flag for flag, applies in flags.items() if applies]
