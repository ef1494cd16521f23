"""Reads a workbook's values and formulas, which printed pages clip or hide. Runs in a bounded process."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from zipfile import ZipFile

from .text import Excerpt

# Of a formula that is filled down a column.
REPEATS_SHOWN = 3
RELATIVE_ROW = re.compile(r"(?<=[A-Z])\d+")


@dataclass
class Contents:
    sections: list[Excerpt] = field(default_factory=list)
    needs_calculation: bool = False
    """Whether Excel would calculate it on opening. Other results are kept, as LibreOffice lacks some functions."""
    uncalculated: int = 0


def _rows(sheet: Any) -> Iterator[list[Any]]:
    # Some writers declare a wrong size.
    sheet.reset_dimensions()
    for row in sheet.iter_rows():
        if filled := [cell for cell in row if cell.value is not None]:
            yield filled


def read(source: Path, calculated: Path, limit: int) -> Contents:
    """The formulas of `source`, with the values of `calculated`, which may be the same file."""
    from openpyxl import load_workbook

    written, results = load_workbook(source, read_only=True), load_workbook(calculated, read_only=True, data_only=True)
    found, has_formulas, has_results = Contents(), False, False
    for number, sheet in enumerate(written.worksheets):
        title = sheet.title if sheet.sheet_state == "visible" else f"{sheet.title} (hidden)"
        cells = (cell for row in _rows(sheet) for cell in row if cell.data_type == "f")
        formulas = {cell.coordinate: str(getattr(cell.value, "text", cell.value)) for cell in cells}
        values = Excerpt(f"Cells of the sheet {title}", limit)
        outcomes = {}
        for row in _rows(results[sheet.title] if sheet.title in results else results.worksheets[number]):
            shown = {cell.coordinate: f"{cell.value:.13g}" if type(cell.value) is float else cell.value for cell in row}
            for place in shown.keys() & formulas.keys():
                if shown[place] == "#NAME?" and "_xlfn." in formulas[place] and source != calculated:
                    shown[place] = "(not calculated)"
                    found.uncalculated += 1
                outcomes[place] = shown[place]
            values.add(" | ".join(f"{place}: {value}" for place, value in shown.items()))
        has_formulas |= bool(formulas)
        has_results |= any(value not in (0, "0", "") for value in outcomes.values())
        found.sections += [values, _list_formulas(Excerpt(f"Formulas of the sheet {title}", limit), formulas, outcomes)]
    with ZipFile(source) as package:
        settings = b"".join(package.read(name) for name in package.namelist() if name.endswith("workbook.xml"))
    found.needs_calculation = has_formulas and (not has_results or bool(re.search(rb'fullCalcOnLoad="[1t]', settings)))
    return found


def _list_formulas(listing: Excerpt, formulas: dict[str, str], outcomes: dict[str, object]) -> Excerpt:
    seen: Counter[tuple[str, str]] = Counter()
    for place, formula in formulas.items():
        column = place.rstrip("0123456789")
        pattern = (column, _relative(formula, int(place[len(column) :])))
        seen[pattern] += 1
        if seen[pattern] <= REPEATS_SHOWN:
            listing.add(f"{place}: {formula} → {outcomes.get(place, '')}")
    if omitted := sum(max(0, count - REPEATS_SHOWN) for count in seen.values()):
        listing.add(f"{omitted} more cells repeat these formulas down their columns.")
    return listing


def _relative(formula: str, row: int) -> str:
    return RELATIVE_ROW.sub(lambda match: f"[{int(match[0]) - row}]", formula)
