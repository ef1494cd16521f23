"""Shares the judge's budget among files, and within a file among its sheets, notes and comments."""

from .records import Budget, Document, Rendering, Section
from .text import shares, shorten

# A file's name and notes take about this many characters, so a small budget allows fewer files.
CHARACTERS_PER_FILE = 250
MAX_CUTS_NAMED = 8
TRUNCATED = "The text is truncated."


def fit(rendering: Rendering, budget: Budget) -> Rendering:
    documents = rendering.documents[: max(1, budget.characters // CHARACTERS_PER_FILE)]
    characters = shares([len(it.text) for it in documents], budget.characters)
    pages = shares([len(it.pages) for it in documents], budget.pages)
    omitted = rendering.omitted + len(rendering.documents) - len(documents)
    return rendering.model_copy(update={"documents": list(map(_cut, documents, characters, pages)), "omitted": omitted})


def _cut(document: Document, characters: int, pages: int) -> Document:
    whole = document.sections or [Section(title="", length=len(document.text), total=len(document.text))]
    text, sections, start = "", [], 0
    for section, share in zip(whole, shares([it.length for it in whole], characters), strict=True):
        text += shorten(document.text[start : start + section.length], share)
        sections.append(section.model_copy(update={"length": share}))
        start += section.length
    notes = [it for it in document.notes if it != TRUNCATED]
    notes += [TRUNCATED] if any(it.length < it.total for it in sections) else []
    changes = {"text": text, "sections": sections, "notes": notes, "pages": document.pages[:pages]}
    return document.model_copy(update=changes)


def cuts(document: Document) -> list[str]:
    """What is not shown of a file."""
    cut = [it for it in document.sections if it.length < it.total]
    lines = [f"{it.title or 'Text'}: {it.length:,} of {it.total:,} characters are shown." for it in cut]
    if len(lines) > MAX_CUTS_NAMED:
        lines[MAX_CUTS_NAMED:] = [f"{len(lines) - MAX_CUTS_NAMED} more parts are shortened."]
    if len(document.pages) < document.total_pages:
        shown = ", ".join(map(str, document.pages_by_number)) or "none"
        lines.append(f"Of {document.total_pages} pages or pictures, these are shown as images: {shown}.")
    return lines


def is_whole(rendering: Rendering) -> bool:
    return not rendering.omitted and not any(cuts(it) or it.problem == "unsupported" for it in rendering.documents)
