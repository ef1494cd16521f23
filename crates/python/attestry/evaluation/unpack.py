"""Unpacks an archive or an e-mail into numbered files. Runs as a script, in a bounded process.

Usage: unpack.py SOURCE FOLDER. FOLDER/index.json gets the files' paths, and the number of those that were left out.
"""

import email
import email.policy
import io
import json
import sys
import tarfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from attestry.evaluation.names import is_litter

SUFFIXES = (".zip", ".tar", ".tgz", ".tar.gz", ".tar.bz2", ".tar.xz", ".eml")
MAX_FILES = 200
MAX_BYTES = 100 << 20


def _in_mail(source: Path) -> Iterator[tuple[str, IO[bytes]]]:
    mail = email.message_from_bytes(source.read_bytes().removeprefix(b"\xef\xbb\xbf"), policy=email.policy.default)
    body = mail.get_body(("plain", "html"))
    text = f"Subject: {mail.get('subject', '')}\n\n{body.get_content() if body else ''}"
    yield "message.txt", io.BytesIO(text.encode(errors="replace"))
    for part in mail.walk():
        if (name := part.get_filename()) and isinstance(content := part.get_payload(decode=True), bytes):
            yield name, io.BytesIO(content)


def members(source: Path) -> Iterator[tuple[str, IO[bytes]]]:
    if source.suffix == ".eml":
        yield from _in_mail(source)
    elif source.suffix == ".zip":
        with zipfile.ZipFile(source) as archive:
            yield from ((it.filename, archive.open(it)) for it in archive.infolist() if not it.is_dir())
    else:
        with tarfile.open(source) as tar:
            yield from ((it.name, file) for it in tar if it.isfile() and (file := tar.extractfile(it)))


def unpack(source: Path, folder: Path) -> None:
    names: list[str] = []
    room, omitted = MAX_BYTES, 0
    for name, file in members(source):
        if is_litter(name):
            continue
        if len(names) == MAX_FILES or len(content := file.read(room + 1)) > room:
            omitted += 1
        elif content:
            room -= len(content)
            (folder / str(len(names))).write_bytes(content)
            names.append(name.encode(errors="replace").decode())
    (folder / "index.json").write_text(json.dumps([names, omitted]))


if __name__ == "__main__":
    unpack(Path(sys.argv[1]), Path(sys.argv[2]))
