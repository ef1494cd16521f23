"""Makes the first inputs and the dictionary of each fuzz target from the project's samples and source."""

import json
import re
import subprocess
import tarfile
import zipfile
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path

from .paths import ROOT

SEED_BYTES_MAX = 256 << 10
READERS = ROOT / "crates/readers/src"
CORPUS = ROOT / "tests/fuzz/corpus"

# For each document reader: the extensions of its samples, and its source.
DOCUMENTS = {
    "pdf": ("pdf", "read/pdf"),
    "ooxml": ("docx docm xlsx pptx", "read/ooxml"),
    "odf": ("odt ods odp fodt fods fodp", "read/odf"),
    "ole": ("doc xls ppt msg", "read/ole"),
    "rtf": ("rtf", "read/rtf"),
    "picture": ("png jpg gif tif webp avif heic bmp svg", "read/picture"),
    "archive": ("gz 7z zst xz bz2 tar odt", "read/zip*"),
    "git": ("bundle pack tar", "read/git"),
    "mail": ("eml", "read/eml*"),
    "html": ("html", "read/html"),
    "text": ("csv tsv xml jsonl", "read/notebook*"),
    "sqlite": ("sqlite", "read/sqlite*"),
}
RECORDS = ("cose", "pack", "release", "state")
TARGETS = (*DOCUMENTS, *RECORDS)

# The samples have neither of these formats.
NOTEBOOK = {
    "nbformat": 4,
    "metadata": {"authors": [{"name": "Anna Berg"}]},
    "cells": [{"cell_type": "code", "source": ["x = '\\u0041%41'"], "outputs": [{"data": {"image/png": "iVBORw0K"}}]}],
}
METAFILE = bytes.fromhex("010009000003140000000000080000000000080000002105040041 6e6e6101000100030000000000")
WRITTEN_HERE = {"text": [json.dumps(NOTEBOOK).encode()], "picture": [METAFILE]}


def parts(files: Iterable[tuple[str, bytes]]) -> bytes:
    """Several files in the form that `crates/fuzz/src/parts.rs` reads."""
    return b"".join(b"\n@@part %s\n%s" % (name.encode(), content) for name, content in files)


def _unzipped(path: Path) -> list[tuple[str, bytes]]:
    with zipfile.ZipFile(path) as archive:
        return [(name, archive.read(name)) for name in archive.namelist()]


def _repository(path: Path) -> Iterator[tuple[str, bytes]]:
    with tarfile.open(path) as archive:
        for member in archive:
            if member.isfile() and (file := archive.extractfile(member)):
                is_loose = re.search(r"objects/../", member.name)
                yield member.name, zlib.decompress(file.read()) if is_loose else file.read()


def _uncompressed(target: str, path: Path) -> bytes:
    """A sample in the form in which mutations reach its reader."""
    if target == "pdf":
        options = ("--stream-data=uncompress", "--object-streams=disable")
        return subprocess.run(("qpdf", *options, path, "-"), capture_output=True).stdout
    if target == "git" and path.suffix == ".tar":
        return parts(_repository(path))
    if target in ("ooxml", "odf") and zipfile.is_zipfile(path):
        return parts(_unzipped(path))
    return b""


def _documents(target: str) -> Iterator[bytes]:
    patterns = [f"*.{extension}" for extension in DOCUMENTS[target][0].split()]
    listed = subprocess.run(("git", "ls-files", "-z", *patterns), cwd=ROOT, capture_output=True, text=True, check=True)
    for name in filter(None, listed.stdout.split("\0")):
        uncompressed = _uncompressed(target, ROOT / name)
        yield uncompressed
        if not uncompressed or target == "pdf":
            yield (ROOT / name).read_bytes()
    yield from WRITTEN_HERE.get(target, [])


def _contents(folder: Path, *patterns: str) -> list[bytes]:
    return [path.read_bytes() for pattern in patterns for path in sorted(folder.glob(pattern)) if path.is_file()]


def _records(target: str, samples: Path) -> list[bytes]:
    pack, release = _unzipped(samples / "pack.zip"), samples / "release"
    if target == "cose":
        statements = [content for name, content in pack if name.endswith(".cose")]
        return statements + _contents(release, "**/*.cose") + _contents(CORPUS, "payload/*")
    if target == "pack":
        # One file of each folder, and those at the top that the verifier parses.
        chosen = {name.split("/")[0]: (name, content) for name, content in pack if len(content) < 64 << 10}
        return [parts([file]) for file in chosen.values()] + _contents(CORPUS, "pack/*", "custody/*")
    if target == "release":
        files = [path for path in (*release.glob("*"), *release.glob("statements/*")) if path.is_file()]
        changes = [parts([(str(path.relative_to(release)), path.read_bytes())]) for path in files]
        return changes + _contents(samples, "release/members.jsonl", "proof/*.cbor")
    monitor = (samples / "monitor.state").read_bytes().split(b"\n")[1]
    return [monitor, *_contents(samples, "log.state"), *_contents(CORPUS, "follower/*", "verified-cache/*")]


def seeds(target: str, samples: Path) -> list[bytes]:
    found = _records(target, samples) if target in RECORDS else _documents(target)
    return [seed for seed in found if 0 < len(seed) <= SEED_BYTES_MAX]


def dictionary(target: str) -> str:
    """The short string literals in a reader's source, in libFuzzer's format."""
    source = DOCUMENTS[target][1] if target in DOCUMENTS else "none"
    files = [path for it in (source, f"{source}/**/*.rs") for path in READERS.glob(it) if path.is_file()]
    words = {word for path in files for word in re.findall(r'"([\w:/<>=.#*-]{2,40})"', path.read_text(), re.ASCII)}
    return "".join(f'"{word}"\n' for word in sorted(words | {"18446744073709551615", "4294967295", "2147483647", "-1"}))
