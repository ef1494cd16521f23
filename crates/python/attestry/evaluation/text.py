"""Decodes and shortens text. The bounded processes import this, so it needs only the standard library."""

import codecs
import re
from collections import deque

NOT_SHOWN = "(embedded data, not shown)"
GAP = "\n[…]\n"
WITH_IMAGES = {".html", ".htm", ".md", ".markdown", ".svg"}
EMBEDDED_IMAGE = re.compile(r"data:image/(?:png|jpe?g|gif|webp);base64,([A-Za-z0-9+/=\s]+)")
BASE64 = re.compile(r"(?<=;base64,)[A-Za-z0-9+/=\r\n]{200,}")


def decode(content: bytes) -> str:
    """Decodes text as editors and spreadsheets save it. It may end within a character."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return content.decode("utf-16", errors="replace")
    try:
        return codecs.getincrementaldecoder("utf-8-sig")().decode(content)
    except UnicodeDecodeError:
        return content.decode("cp1252", errors="replace")


def shorten(text: str, limit: int) -> str:
    """Drops the middle, because totals and conclusions come last."""
    if len(text) <= limit or limit < 4 * len(GAP):
        return text[:limit]
    tail = limit // 4
    return text[: limit - tail - len(GAP)] + GAP + text[-tail:]


def shares(sizes: list[int], budget: int) -> list[int]:
    """Max-min fair shares, so that one long item does not hide the others."""
    found = [0] * len(sizes)
    for served, index in enumerate(sorted(range(len(sizes)), key=sizes.__getitem__)):
        found[index] = min(sizes[index], budget // (len(sizes) - served))
        budget -= found[index]
    return found


class Excerpt:
    """Collects the beginning and the end of a text, in bounded memory."""

    def __init__(self, title: str, limit: int) -> None:
        self.title, self.limit, self.total = title, limit, 0
        self._head: list[str] = []
        self._tail: deque[str] = deque()
        self._tail_length = 0

    def add(self, line: str) -> None:
        line = BASE64.sub(NOT_SHOWN, line) + "\n"
        if self.title and not self.total:
            line = f"{self.title}:\n{line}"
        if self.total < self.limit:
            self._head.append(line)
        else:
            self._tail.append(line)
            self._tail_length += len(line)
            while self._tail_length - len(self._tail[0]) > self.limit:
                self._tail_length -= len(self._tail.popleft())
        self.total += len(line)

    def __str__(self) -> str:
        return shorten("".join([*self._head, *self._tail]), self.limit).encode(errors="replace").decode()
