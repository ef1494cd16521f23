"""The experts' sheet. It has no column for notes, because `purge` could not remove them."""

import csv
import io
import unicodedata
from collections.abc import Collection, Iterator
from pathlib import Path
from zipfile import BadZipFile

from openpyxl import Workbook, load_workbook
from openpyxl.worksheet.datavalidation import DataValidation

from .. import UnusableInput
from .records import CHOICES, Choice
from .text import decode


def write_sheet(path: Path, pairs: list[str]) -> None:
    book = Workbook()
    sheet = book.worksheets[0]
    sheet.title, sheet.freeze_panes = "Verdicts", "A2"
    sheet.column_dimensions["A"].width = 52
    sheet.append(["pair", "verdict"])
    for pair in pairs:
        sheet.append([pair])
    choices = DataValidation(type="list", formula1='"A,B,tie"', allow_blank=True, showErrorMessage=True)
    choices.add(f"B2:B{len(pairs) + 1}")
    sheet.add_data_validation(choices)
    book.save(path)


def read_sheet(path: Path, known: Collection[str]) -> dict[str, Choice]:
    """The verdicts in a workbook or CSV file, by pair. Rows without a verdict are skipped."""
    verdicts: dict[str, Choice] = {}
    try:
        entries = [entry for table in _tables(path.read_bytes()) for entry in _entries(table)]
    except (BadZipFile, KeyError, SyntaxError, ValueError, csv.Error):
        raise UnusableInput(f"{path} cannot be read. Save it as .xlsx or CSV") from None
    for number, pair, verdict in entries:
        place = f"{path}, row {number}"
        if pair not in known:
            raise UnusableInput(f"{place}: {pair!r} is not a pair of this run. Use the sheet that it exported")
        if verdict not in CHOICES:
            raise UnusableInput(f"{place}: {verdict!r} is not a verdict. Enter A, B or tie")
        if verdicts.setdefault(pair, CHOICES[verdict]) != CHOICES[verdict]:
            raise UnusableInput(f"{place}: an earlier row has another verdict for this pair. Delete one of them")
    if not verdicts:
        raise UnusableInput(f"{path} has no verdicts. It must be .xlsx or CSV, with the columns pair and verdict")
    return verdicts


def _tables(content: bytes) -> Iterator[list[list[str]]]:
    if content.startswith(b"PK"):
        for sheet in load_workbook(io.BytesIO(content), data_only=True).worksheets:
            yield [list(map(_normalize, row)) for row in sheet.iter_rows(values_only=True)]
        return
    # Only the right delimiter yields the header.
    for delimiter in ",;\t|":
        rows = csv.reader(io.StringIO(decode(content), newline=""), delimiter=delimiter, skipinitialspace=True)
        yield [list(map(_normalize, row)) for row in rows]


def _normalize(cell: object) -> str:
    return "" if cell is None else unicodedata.normalize("NFKC", str(cell)).strip().casefold()


def _entries(table: list[list[str]]) -> Iterator[tuple[int, str, str]]:
    header: list[str] = []
    for number, row in enumerate(table, 1):
        if "pair" in row and "verdict" in row:
            header = row
            continue
        cells = list(zip(header, row, strict=False))
        for column, value in cells:
            if column == "verdict" and value:
                yield number, dict(cells).get("pair", ""), value
