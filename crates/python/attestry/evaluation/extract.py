"""Writes the text and page images of a PDF, image, notebook or Office file. Runs as a script, in a bounded process.

Usage: extract.py SOURCE RESULT_JSON PAGE_PREFIX MAX_PAGES MAX_CHARACTERS [CALCULATED_WORKBOOK]
"""

import base64
import ctypes
import html
import io
import json
import re
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from PIL import Image, ImageOps, ImageSequence

from attestry.evaluation import remarks, revisions, workbook
from attestry.evaluation.text import EMBEDDED_IMAGE, WITH_IMAGES, Excerpt, decode

IMAGE_FORMATS = ("PNG", "JPEG", "GIF", "WEBP", "BMP", "TIFF")
PAGE_PIXELS = 1400
THUMBNAIL_PIXELS = 360


def save_page(image: Image.Image, stem: str) -> str:
    image = image.convert("RGBA")
    image.thumbnail((PAGE_PIXELS, PAGE_PIXELS))
    # A new image has no metadata.
    page = Image.new("RGB", image.size, "white")
    page.paste(image, mask=image)
    page.save(f"{stem}.jpg", quality=80)
    page.thumbnail((THUMBNAIL_PIXELS, THUMBNAIL_PIXELS))
    page.save(f"{stem}.webp", quality=50)
    return f"{Path(stem).name}.jpg"


@dataclass
class Extraction:
    prefix: str
    max_pages: int
    max_characters: int
    sections: list[Excerpt] = field(default_factory=list)
    pages: list[str] = field(default_factory=list)
    total_pages: int = 0
    notes: list[str] = field(default_factory=list)
    needs_calculation: bool = False

    def read(self, source: Path, calculated: Path | None = None) -> None:
        if source.suffix in (".xlsx", ".xlsm"):
            contents = workbook.read(source, calculated or source, self.max_characters)
            self.sections, self.needs_calculation = contents.sections, contents.needs_calculation
            if contents.uncalculated:
                self.notes.append(
                    "The viewer lacks some of Excel's functions. The #NAME? that it shows is not a fault."
                )
        if source.suffix in (".xlsx", ".xlsm", ".docx", ".pptx"):
            self.sections += remarks.read(source, self.max_characters)
        elif source.suffix == ".pdf":
            self._pdf(source)
        elif source.suffix == ".ipynb":
            self._notebook(source)
        elif source.suffix in WITH_IMAGES:
            self._section("").add(EMBEDDED_IMAGE.sub(self._embedded, decode(source.read_bytes())))
        else:
            self._picture(source.read_bytes())

    def _section(self, title: str) -> Excerpt:
        self.sections.append(Excerpt(title, self.max_characters))
        return self.sections[-1]

    def _picture(self, content: bytes) -> None:
        image = Image.open(io.BytesIO(content), formats=IMAGE_FORMATS)
        for frame in ImageSequence.Iterator(image) if image.format == "TIFF" else [image]:
            self.total_pages += 1
            if len(self.pages) < self.max_pages:
                self.pages.append(save_page(ImageOps.exif_transpose(frame), f"{self.prefix}-{self.total_pages}"))

    def _embedded(self, match: re.Match[str]) -> str:
        try:
            self._picture(base64.b64decode(match[1]))
        except (OSError, ValueError):
            return "(a damaged picture)"
        return f"(picture {self.total_pages})"

    def _pdf(self, source: Path) -> None:
        import pypdfium2  # type: ignore[import-untyped]

        pdf = pypdfium2.PdfDocument(source)
        pdf.init_forms()
        self.total_pages = len(pdf)
        # Each sheet or chapter gets a page before any gets a second.
        marked = {place.get_index() for it in pdf.get_toc() if it.level == 0 and (place := it.get_dest())}
        start, depths = 0, []
        for index in range(len(pdf)):
            start = index if index in marked else start
            depths.append(min(index - start, 1) if index == len(pdf) - 1 else index - start)
        for index in sorted(range(len(pdf)), key=depths.__getitem__)[: self.max_pages]:
            bitmap = pdf[index].render(scale=PAGE_PIXELS / max(pdf[index].get_size()))
            self.pages.append(save_page(bitmap.to_pil(), f"{self.prefix}-{index + 1}"))
        text, comments = self._section(""), self._section("Comments")
        for number, page in enumerate(pdf, 1):
            text.add(page.get_textpage().get_text_bounded().replace("\r\n", "\n"))
            for comment in _annotations(pypdfium2.raw, page):
                comments.add(f"Page {number}: {comment}")
            page.close()

    def _notebook(self, source: Path) -> None:
        for number, cell in enumerate(json.loads(source.read_bytes())["cells"], 1):
            text = self._section(f"Cell {number} ({cell['cell_type']})")
            text.add("".join(cell.get("source", "")))
            for output in [*cell.get("outputs", []), *({"data": it} for it in cell.get("attachments", {}).values())]:
                data = output.get("data", {})
                if picture := data.get("image/png") or data.get("image/jpeg"):
                    self._picture(base64.b64decode("".join(picture)))
                    text.add(f"Output: picture {self.total_pages}")
                elif "ename" in output:
                    text.add(f"Error: {output['ename']}: {output.get('evalue', '')}")
                else:
                    rich = data.get("text/markdown") or data.get("text/latex") or _text_of(data.get("text/html", ""))
                    # Beside a format that is not read, the plain text is only the name of an object.
                    shown = output.get("text") or rich or (len(data) == 1 and data.get("text/plain"))
                    text.add(f"Output: {''.join(shown or '(in a format that cannot be shown)')}")


def _text_of(markup: str | list[str]) -> str:
    text = " ".join(re.sub(r"(?is)<(script|style)\b.*?</\1>", "", "".join(markup)).split())
    text = re.sub(r"(?i)</(tr|p|li|div|h\d)>|<br\W*>", "\n", re.sub(r"(?i)</t[dh]>", " | ", text))
    return html.unescape(re.sub(r"<[^<>]*>", "", text)).strip()


def _annotations(pdfium: Any, page: Any) -> Iterator[str]:
    for index in range(pdfium.FPDFPage_GetAnnotCount(page)):
        annotation = pdfium.FPDFPage_GetAnnot(page, index)
        size = pdfium.FPDFAnnot_GetStringValue(annotation, b"Contents", None, 0)
        is_comment = pdfium.FPDFAnnot_GetSubtype(annotation) not in (pdfium.FPDF_ANNOT_LINK, pdfium.FPDF_ANNOT_POPUP)
        if size > 2 and is_comment:
            buffer = (ctypes.c_ushort * (size // 2))()
            pdfium.FPDFAnnot_GetStringValue(annotation, b"Contents", buffer, size)
            yield bytes(buffer)[:-2].decode("utf-16-le", errors="replace")
        pdfium.FPDFPage_CloseAnnot(annotation)


def cells(source: Path) -> Iterator[str]:
    """A workbook's saved values and formulas, line by line."""
    for section in workbook.read(source, source, sys.maxsize).sections:
        yield from str(section).splitlines()


def join_up_to(parts: Iterable[str], limit: int) -> str:
    text = ""
    for part in parts:
        text += f"{part}\n"
        if len(text) > limit:
            break
    return text[: limit + 1]


def extract(source: Path, prefix: str, max_pages: int, max_characters: int) -> tuple[str, list[str], int]:
    """The text, the saved pages, and the number of all pages."""
    found = Extraction(prefix, max_pages, max_characters)
    found.read(source)
    return join_up_to(filter(None, map(str, found.sections)), max_characters), found.pages, found.total_pages


if __name__ == "__main__":
    extraction = Extraction(sys.argv[3], int(sys.argv[4]), int(sys.argv[5]))
    extraction.read(Path(sys.argv[1]), *map(Path, sys.argv[6:]))
    if (word := Path(sys.argv[1])).suffix == ".docx":
        revisions.label(word, Path(sys.argv[2]).with_name("labeled") / word.name)
    sections = [(it.title, str(it), it.total) for it in extraction.sections if it.total]
    Path(sys.argv[2]).write_text(json.dumps({**vars(extraction), "sections": sections}))
