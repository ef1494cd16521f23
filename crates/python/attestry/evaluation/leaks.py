"""Finds the human's deliverable in what the agent was given, and in what it delivered."""

import re
from pathlib import Path

from .folder import TaskFolder
from .names import count_sources
from .records import Document, Flag, Rendering
from .render import FULL_TEXT

WORDS_PER_SEQUENCE = 6
MIN_SEQUENCES = 20
CONTAINED = 0.8


def _sequences(text: str) -> set[int]:
    words = re.findall(r"\w+", text.casefold())
    return {hash(tuple(words[at : at + WORDS_PER_SEQUENCE])) for at in range(len(words) - WORDS_PER_SEQUENCE + 1)}


def _among(wanted: set[int], rendered: Path) -> set[int]:
    """Those of the sequences that are in a rendering's full text."""
    found: set[int] = set()
    with (rendered / FULL_TEXT).open(encoding="utf-8") as file:
        while piece := file.read(1 << 20):
            found |= wanted & _sequences(piece)
    return found


def _is_contained(own: set[int], other: set[int]) -> bool:
    return len(own) >= MIN_SEQUENCES and len(own & other) >= CONTAINED * len(own)


def _is_copy(document: Document, among: Rendering) -> bool:
    return bool(document.sha256) and any(it.sha256 == document.sha256 for it in among.documents)


def find(files: TaskFolder, prompt: str, reference: Rendering, human: Rendering, agent: Rendering | None) -> list[Flag]:
    wanted = set().union(*(_sequences(it.text) for it in human.documents))
    given = _sequences(prompt) | _among(wanted, files.reference)
    new = [it for it in human.documents if not _is_copy(it, reference)]
    if count_sources([it.name for it in human.documents]):
        # Work on a repository leaves most of it as it was.
        is_given = not new
    else:
        is_given = len(new) < len(human.documents) or any(_is_contained(_sequences(it.text), given) for it in new)
    if agent is None:
        return ["answer-given"] if is_given else []
    delivered = _among(wanted, files.agent)
    # Two authors may write the same license or small file, so most of the work must agree.
    copied = [it for it in new if _is_copy(it, agent) or _is_contained(_sequences(it.text) - given, delivered)]
    is_copied = 2 * sum(len(it.text) + 1 for it in copied) >= sum(len(it.text) + 1 for it in new) > 0
    flags: dict[Flag, bool] = {"answer-given": is_given, "answer-copied": is_copied}
    return [flag for flag, applies in flags.items() if applies]
