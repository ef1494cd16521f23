"""Reads the text of an Office file that is not printed or in cells, without its authors. Runs in a bounded process."""

import posixpath
from collections.abc import Iterator
from pathlib import Path
from xml.etree.ElementTree import Element, fromstring
from zipfile import ZipFile

from .text import Excerpt

RELATIONSHIP_ID = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
COMMENT_TAGS = ("comment", "threadedComment", "cm")


def _tag(element: Element) -> str:
    return element.tag.rpartition("}")[2]


def _text(element: Element) -> str:
    pieces = (" " if _tag(it) in ("p", "br") else it.text if _tag(it) in ("t", "text") else "" for it in element.iter())
    return " ".join("".join(filter(None, pieces)).split())


def _relationships(package: ZipFile, part: str) -> list[Element]:
    folder, name = posixpath.split(part)
    listing = posixpath.join(folder, "_rels", f"{name}.rels")
    return list(fromstring(package.read(listing))) if listing in package.NameToInfo else []


def _related(package: ZipFile, part: str) -> dict[str, tuple[str, str]]:
    """The type and the target of each of a part's relationships, by ID."""
    folder, found = posixpath.dirname(part), {}
    for it in _relationships(package, part):
        target = posixpath.normpath(posixpath.join(folder, it.get("Target", ""))).lstrip("/")
        if target in package.NameToInfo:
            found[it.get("Id", "")] = (it.get("Type", "").rpartition("/")[2], target)
    return found


def _places(package: ZipFile) -> Iterator[tuple[str, str]]:
    """The main part, and each slide or sheet in order, with its label."""
    for kind, main in _related(package, "").values():
        if kind == "officeDocument":
            yield "", main
            targets = _related(package, main)
            listed = [it for it in fromstring(package.read(main)).iter() if _tag(it) in ("sldId", "sheet")]
            for number, it in enumerate(listed, 1):
                if target := targets.get(it.get(RELATIONSHIP_ID, "")):
                    yield it.get("name") or f"Slide {number}", target[1]


def read(source: Path, limit: int) -> list[Excerpt]:
    notes, comments = Excerpt("Speaker notes", limit), Excerpt("Comments", limit)
    hidden, boxes = Excerpt("Hidden slides", limit), Excerpt("Text boxes", limit)
    unprinted, links = Excerpt("Hidden text", limit), Excerpt("Targets of links", limit)
    with ZipFile(source) as package:
        for label, part in _places(package):
            if source.suffix == ".pptx" and (slide := fromstring(package.read(part))).get("show") in ("0", "false"):
                hidden.add(f"{label}: {_text(slide)}")
            for run in fromstring(package.read(part)).iterfind(".//{*}r") if source.suffix == ".docx" else ():
                if any({"0", "false"}.isdisjoint(it.attrib.values()) for it in run.iterfind("{*}rPr/{*}vanish")):
                    unprinted.add(_text(run))
            for link in _relationships(package, part):
                # The path of a linked file could say whose work this is.
                if link.get("Type", "").endswith("/hyperlink") and link.get("Target", "").startswith("http"):
                    links.add(f"{label} {link.get('Target')}".strip())
            for kind, target in _related(package, part).values():
                if kind == "notesSlide":
                    shapes = fromstring(package.read(target)).iterfind(".//{*}sp")
                    if text := " ".join(map(_text, filter(_is_note, shapes))).strip():
                        notes.add(f"{label}: {text}")
                elif kind == "drawing" and (text := _text(fromstring(package.read(target)))):
                    boxes.add(f"{label}: {text}")
                elif kind in ("comments", "threadedComment"):
                    for line in _comments(fromstring(package.read(target)), label):
                        comments.add(line)
    return [boxes, hidden, unprinted, notes, comments, links]


def _is_note(shape: Element) -> bool:
    return all(placeholder.get("type", "body") == "body" for placeholder in shape.iterfind(".//{*}ph"))


def _comments(root: Element, label: str) -> Iterator[str]:
    authors = [it.text for it in root.iterfind(".//{*}author")]
    for comment in (it for it in root.iter() if _tag(it) in COMMENT_TAGS):
        text = _text(comment)
        # Excel starts a note with its author's name, and repeats each threaded comment as a note.
        for author in authors:
            text = text.removeprefix(f"{author}:").strip()
        if text and not text.startswith("[Threaded comment]"):
            place = f"{label} {comment.get('ref', '')}".strip()
            yield f"{place}: {text}" if place else text
