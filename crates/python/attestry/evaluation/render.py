"""Turns files into text and page images, the same way for the agent and the human."""

import codecs
import json
import re
import shutil
import tempfile
from collections.abc import Iterable
from pathlib import Path

from . import office
from .processes import run_script
from .records import Document, Rendering

# For each deliverable, and for the reference files.
MAX_CHARACTERS = 80_000
MAX_PAGES = 12
MAX_CONVERSIONS = 20
INDEX = "rendering.json"
PAGED = {".pdf", ".png", ".jpg", ".jpeg", ".gif", ".webp", ".bmp", ".tif", ".tiff", *office.FILTERS}


def neutral_names(files: Iterable[Path]) -> dict[str, Path]:
    return {f"file-{number}{_suffix(path)}": path for number, path in enumerate(files, 1)}


def _suffix(path: Path) -> str:
    return path.suffix.lower() if re.fullmatch(r"\.[A-Za-z0-9]{1,8}", path.suffix) else ""


def render(files: dict[str, Path], target: Path) -> Rendering:
    """Renders files under the given names into the folder `target`, unless it has them."""
    if saved := Rendering.find(target / INDEX):
        return saved
    target.mkdir(parents=True, exist_ok=True)
    documents, conversions = [], 0
    with tempfile.TemporaryDirectory(dir=target) as scratch:
        for name, (neutral, path) in zip(files, neutral_names(files.values()).items(), strict=True):
            if _suffix(path) not in PAGED:
                documents.append(_read_text(name, path))
            elif (conversions := conversions + 1) > MAX_CONVERSIONS:
                documents.append(Document(name=name, notes=["Not shown: there are too many files."]))
            else:
                # A page header can print the file's name.
                documents.append(_convert(name, shutil.copyfile(path, Path(scratch, neutral)), target))
    _truncate(documents, target)
    rendering = Rendering(documents=documents)
    rendering.write(target / INDEX)
    return rendering


def decode(content: bytes) -> str:
    """Decodes text as editors and spreadsheets save it. It may end within a character."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return content.decode("utf-16", errors="replace")
    try:
        return codecs.getincrementaldecoder("utf-8-sig")().decode(content)
    except UnicodeDecodeError:
        return content.decode("cp1252", errors="replace")


def _read_text(name: str, path: Path) -> Document:
    with path.open("rb") as file:
        text = decode(file.read(4 * (MAX_CHARACTERS + 2)))
    if "\0" in text:
        return Document(name=name, notes=[f"Not shown: an unsupported format, {path.stat().st_size} bytes."])
    return Document(name=name, text=text)


def _convert(name: str, source: Path, target: Path) -> Document:
    scratch, document = source.parent, Document(name=name)
    printed = office.to_pdf(source, scratch) if source.suffix in office.FILTERS else source
    result = scratch / "extracted.json"
    for part in [printed, source] if source.suffix in (".xlsx", ".xlsm") else [printed]:
        if part and run_script("extract.py", scratch, part, result, target / source.stem, MAX_PAGES, MAX_CHARACTERS):
            text, pages, total = json.loads(result.read_bytes())
            document.text += text
            document.pages += pages
            if total > len(pages):
                document.notes.append(f"The file has {total} pages; only the first are shown.")
        else:
            document.notes.append("The file could not be opened, or not completely.")
    return document


def _truncate(documents: list[Document], target: Path) -> None:
    characters = _shares([len(it.text) for it in documents], MAX_CHARACTERS)
    pages = _shares([len(it.pages) for it in documents], MAX_PAGES)
    for document, text_share, page_share in zip(documents, characters, pages, strict=True):
        if len(document.text) > text_share:
            document.notes.append("The text is truncated.")
        if len(document.pages) > page_share:
            document.notes.append(f"Pages shown: {page_share}.")
        for page in document.pages[page_share:]:
            (target / page).unlink()
            (target / page).with_suffix(".webp").unlink()
        document.text, document.pages = document.text[:text_share], document.pages[:page_share]


def _shares(sizes: list[int], budget: int) -> list[int]:
    """Max-min fair shares, so that one long file does not hide the others."""
    shares = [0] * len(sizes)
    for served, index in enumerate(sorted(range(len(sizes)), key=sizes.__getitem__)):
        shares[index] = min(sizes[index], budget // (len(sizes) - served))
        budget -= shares[index]
    return shares
