"""Turns files into text and page images, the same way for the agent and the human."""

import hashlib
import json
import shutil
import tempfile
import zipfile
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from . import names, office, unpack
from .budget import fit
from .processes import run_script
from .records import Budget, Document, Rendering, Section
from .text import BASE64, EMBEDDED_IMAGE, NOT_SHOWN, WITH_IMAGES
from .text import decode as decode

# For each deliverable, and for the reference files.
MAX_CHARACTERS = Budget().characters
MAX_PAGES = Budget().pages
MAX_CONVERSIONS = 20
MAX_ARCHIVES = 10
MAX_TEXT_BYTES = 32 << 20
INDEX = "rendering.json"
# The text before it is shortened, in which leaks are looked for.
FULL_TEXT = "text.txt"
MAX_SECTION_CHARACTERS = 2_000_000
VERSION = 2
IMAGES = {".png", ".jpg", ".jpeg", ".gif", ".webp", ".bmp", ".tif", ".tiff"}
PAGED = {".pdf", ".ipynb", *IMAGES, *office.FILTERS}
PLAIN = {".txt", ".md", ".csv", ".tsv", ".json", ".html", ".xml"}
COMPOUND_FILE = b"\xd0\xcf\x11\xe0"
DAMAGED = "Not shown: the file is damaged, or is not in the format that its name says."


class ConversionError(Exception):
    """A converter failed on a file that may be intact."""


def neutral_names(files: Iterable[Path]) -> dict[str, Path]:
    paths = list(files)
    return dict(zip(names.numbered([path.name for path in paths]), paths, strict=True))


def render(files: dict[str, Path], target: Path) -> Rendering:
    """Renders files under the given names into the folder `target`, unless it has them."""
    saved = Rendering.find(target / INDEX)
    if saved and saved.version == VERSION and not saved.failed:
        return saved
    target.mkdir(parents=True, exist_ok=True)
    (target / FULL_TEXT).write_text("")
    rendering, conversions = Rendering(documents=[], version=VERSION), 0
    with tempfile.TemporaryDirectory(dir=target.absolute()) as scratch:
        for number, (name, path) in enumerate(unpacked(files, Path(scratch), rendering), 1):
            with path.open("rb") as file:
                document = Document(name=name, sha256=hashlib.file_digest(file, "sha256").hexdigest())
            suffix = names.suffix_of(name) or names.suffix_of(path)
            if _is_damaged(path, suffix):
                document.notes, document.problem = [DAMAGED], "damaged"
            elif suffix not in PAGED and not _has_images(path, suffix):
                _read_text(document, path, suffix)
            # Images are quick, and must not use up the conversions of documents.
            elif suffix not in IMAGES and (conversions := conversions + 1) > MAX_CONVERSIONS:
                document.notes, document.problem = ["Not shown: there are too many files."], "unsupported"
            else:
                # A page header can print the file's name.
                _convert(document, shutil.copyfile(path, Path(scratch, f"file-{number}{suffix}")), target)
            with (target / FULL_TEXT).open("a", encoding="utf-8") as full:
                full.write(f"{document.text[: max(0, MAX_TEXT_BYTES - full.tell())]}\n")
            rendering.documents += fit(Rendering(documents=[document]), Budget()).documents
    fitted = fit(rendering, Budget(characters=MAX_CHARACTERS, pages=MAX_PAGES))
    for page in set(rendering.pages) - set(fitted.pages):
        (target / page).unlink()
        (target / page).with_suffix(".webp").unlink()
    fitted.write(target / INDEX)
    return fitted


def unpacked(files: dict[str, Path], scratch: Path, rendering: Rendering) -> Iterator[tuple[str, Path]]:
    """The files, with the members of archives in their place. What is left out is noted in `rendering`."""
    waiting, archives, count = list(reversed(files.items())), 0, 0
    while waiting and count < unpack.MAX_FILES:
        name, path = waiting.pop()
        suffix = names.suffix_of(name)
        if not name.lower().endswith(unpack.SUFFIXES) or archives == MAX_ARCHIVES or _is_damaged(path, suffix):
            count += 1
            yield name, path
            continue
        archives += 1
        folder = Path(tempfile.mkdtemp(dir=scratch))
        if run_script("unpack.py", scratch, shutil.copyfile(path, folder / f"archive{suffix}"), folder):
            members, omitted = json.loads((folder / "index.json").read_bytes())
            waiting += sorted(((f"{name}/{it}", folder / str(at)) for at, it in enumerate(members)), reverse=True)
            rendering.omitted += omitted
        else:
            rendering.documents.append(Document(name=name, notes=["It could not be unpacked."], problem="failed"))
    rendering.omitted += len(waiting)


def _is_damaged(path: Path, suffix: str) -> bool:
    """Whether no program could open the file. Anything less certain may be a converter's fault."""
    with path.open("rb") as file:
        head = file.read(1024)
    if suffix in (".docx", ".xlsx", ".xlsm", ".pptx", ".odt", ".ods", ".odp", ".zip"):
        # An encrypted Office file is a compound file.
        return not head.startswith(COMPOUND_FILE) and not zipfile.is_zipfile(path)
    if suffix in IMAGES:
        return head.isascii() and b"\0" not in head
    if suffix == ".ipynb":
        return not decode(head).lstrip().startswith("{")
    return suffix == ".pdf" and b"%PDF-" not in head


def _has_images(path: Path, suffix: str) -> bool:
    with path.open("rb") as file:
        return suffix in WITH_IMAGES and bool(EMBEDDED_IMAGE.search(decode(file.read(MAX_TEXT_BYTES))))


def _read_text(document: Document, path: Path, suffix: str) -> None:
    with path.open("rb") as file:
        text = BASE64.sub(NOT_SHOWN, decode(file.read(MAX_TEXT_BYTES)))
    if "\0" not in text:
        _append(document, "", text, len(text) + max(0, path.stat().st_size - MAX_TEXT_BYTES))
    elif suffix in PLAIN:
        document.notes, document.problem = [DAMAGED], "damaged"
    else:
        document.notes = [f"Not shown: an unsupported format, {path.stat().st_size} bytes."]
        document.problem = "unsupported"


def _append(document: Document, title: str, text: str, total: int) -> None:
    document.text += text
    document.sections.append(Section(title=title, length=len(text), total=total))


def _convert(document: Document, source: Path, target: Path) -> None:
    try:
        for part in _parts(source, target):
            for section in part["sections"]:
                _append(document, *section)
            document.pages += part["pages"]
            document.total_pages += part["total_pages"]
            document.notes += part["notes"]
    except ConversionError:
        document.notes, document.problem = ["The file could not be converted."], "failed"


def _parts(source: Path, target: Path) -> list[dict[str, Any]]:
    scratch, result = source.parent, source.with_name("extracted.json")

    def extract(file: Path | None, *calculated: Path) -> dict[str, Any]:
        limits = (target / source.stem, MAX_PAGES, MAX_SECTION_CHARACTERS)
        if not (file and run_script("extract.py", scratch, file, result, *limits, *calculated)):
            raise ConversionError
        return dict(json.loads(result.read_bytes()))

    if source.suffix not in office.FILTERS:
        return [extract(source)]
    modern = office.MODERN.get(source.suffix)
    package = office.convert(source, scratch, modern) if modern else source
    unprinted = extract(package)
    recalculate = unprinted["needs_calculation"]
    if recalculate:
        if not (calculated := office.convert(source, scratch, "xlsx", recalculate)):
            raise ConversionError
        unprinted = extract(package, calculated)
    labeled = scratch / "labeled" / f"{source.stem}.docx"
    printed = extract(office.convert(labeled if labeled.exists() else source, scratch, "pdf", recalculate))
    if package and package.suffix in (".xlsx", ".xlsm"):
        # The printed text would repeat the cells.
        printed["sections"] = []
    return [printed, unprinted]
