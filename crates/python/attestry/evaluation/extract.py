"""Writes the text and page images of a PDF, image or workbook. Runs as a script, in a bounded process.

Usage: extract.py SOURCE RESULT_JSON PAGE_PREFIX MAX_PAGES MAX_CHARACTERS
"""

import json
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

from PIL import Image, ImageOps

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


def cells(source: Path) -> Iterator[str]:
    """Printed pages clip long cells and hide formulas."""
    import openpyxl

    for sheet in openpyxl.load_workbook(source, read_only=True).worksheets:
        yield f"Cells of the sheet {sheet.title}:"
        for row in sheet.iter_rows():
            filled = [cell for cell in row if cell.value is not None]
            if filled:
                yield " | ".join(f"{cell.coordinate}: {getattr(cell.value, 'text', cell.value)}" for cell in filled)


def join_up_to(parts: Iterable[str], limit: int) -> str:
    text = ""
    for part in parts:
        text += f"{part}\n"
        if len(text) > limit:
            break
    return text[: limit + 1]


def extract(source: Path, prefix: str, max_pages: int, max_characters: int) -> tuple[str, list[str], int]:
    """The text, the saved pages, and the number of all pages."""
    if source.suffix in (".xlsx", ".xlsm"):
        return join_up_to(cells(source), max_characters), [], 0
    if source.suffix != ".pdf":
        image = ImageOps.exif_transpose(Image.open(source, formats=("PNG", "JPEG", "GIF", "WEBP", "BMP", "TIFF")))
        return "", [save_page(image, f"{prefix}-1")], 1
    import pypdfium2  # type: ignore[import-untyped]

    pdf, pages = pypdfium2.PdfDocument(source), []
    pdf.init_forms()
    for index in range(min(len(pdf), max_pages)):
        bitmap = pdf[index].render(scale=PAGE_PIXELS / max(pdf[index].get_size()))
        pages.append(save_page(bitmap.to_pil(), f"{prefix}-{index + 1}"))
    return join_up_to((page.get_textpage().get_text_bounded() for page in pdf), max_characters), pages, len(pdf)


if __name__ == "__main__":
    extracted = extract(Path(sys.argv[1]), sys.argv[3], int(sys.argv[4]), int(sys.argv[5]))
    Path(sys.argv[2]).write_text(json.dumps(extracted))
