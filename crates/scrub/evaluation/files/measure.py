"""Anonymizes public Office and PDF files, and checks the copies without the scanner's readers.

Usage: measure.py PROGRAM WORK_DIR FOLDER... [--term] [--model] [--every N] [--sample N]

The folders hold the `test-data` of apache/poi and py-pdf/sample-files. Needs LibreOffice, qpdf and Poppler. Prints
each problem and a summary, and writes the blocking findings of originals and copies to WORK_DIR/blocking.csv.
"""

from __future__ import annotations

import argparse
import csv
import hashlib
import html
import io
import json
import math
import os
import re
import subprocess
import sys
import xml.etree.ElementTree as ET
import zipfile
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import unquote

# The sample: for each group, the first files in the order of the SHA-256 of their names.
QUOTAS = {"xlsx with formulas": 30, "xlsx": 20, "docx": 35, "pptx": 15, "pdf": 20}
BYTES_MAX = 150_000
NOT_ORDINARY = re.compile(
    r"fuzz|crash|poc-|xxe|bomb|corrupt|duplicate-f|54764|truncat|malformed|entit|cve|password|unreadable"
    r"|stress|compliance",
    re.I,
)

# Where a planned word is no mention: namespaces, types, fonts and the names of spreadsheet functions.
STRUCTURE = re.compile(
    r'\b(xmlns(:\w+)?|Type|ContentType|uri|typeface)="[^"]*"|<(w:rFonts|w:font|w:altName|name|rFont) [^>]*>'
    r"|\b[A-Z][A-Z0-9.]+\((?=[^<]*</f>)"
)
VOLATILE = re.compile(r"\b(RAND|RANDBETWEEN|NOW|TODAY|CELL|INFO)\(")
NOTES_ON_RESULTS = {"numbers-replaced", "text-functions", "approximate-lookups", "cells-redacted"}
RECALCULATE = """<oor:items xmlns:oor="http://openoffice.org/2001/registry">
<item oor:path="/org.openoffice.Office.Calc/Formula/Load"><prop oor:name="OOXMLRecalcMode"><value>0</value></prop>
</item></oor:items>"""
FORMATS = {".xlsx": "fods", ".docx": "odt", ".pptx": "odp"}

Numbers = dict[tuple[int, int, int], str]


@dataclass
class Case:
    original: Path
    copy: Path | None = None
    planned: list[str] = field(default_factory=list)
    notes: list[Any] = field(default_factory=list)
    before: list[Any] = field(default_factory=list)
    after: list[Any] = field(default_factory=list)


def run(*command: str | Path) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run([str(word) for word in command], capture_output=True, check=False, timeout=600)


def parts(name: str, content: bytes) -> Iterator[tuple[str, bytes]]:
    """A file, or every part of it, however deeply nested."""
    if not content.startswith(b"PK\x03\x04"):
        yield name, content
        return
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        for entry in archive.namelist():
            yield from parts(f"{name}/{entry}", archive.read(entry))


def group(path: Path) -> str | None:
    kind = path.suffix[1:]
    if kind not in QUOTAS or NOT_ORDINARY.search(str(path)) or path.stat().st_size > BYTES_MAX:
        return None
    if kind == "pdf":
        return kind
    try:
        content = dict(parts("", path.read_bytes()))
    except zipfile.BadZipFile:
        return None
    if "/[Content_Types].xml" not in content:
        return None
    sheets = [part for name, part in content.items() if "/worksheets/" in name]
    return "xlsx with formulas" if kind == "xlsx" and any(b"</f>" in sheet for sheet in sheets) else kind


def sample(folders: list[Path], number: int) -> list[Path]:
    """The Nth of a series of samples that share no file."""
    files = {path.name: path for folder in folders for path in sorted(folder.rglob("*")) if path.is_file()}
    seen, chosen = dict.fromkeys(QUOTAS, 0), []
    for name in sorted(files, key=lambda name: hashlib.sha256(name.encode()).digest()):
        kind = group(files[name])
        if not kind:
            continue
        if seen[kind] // QUOTAS[kind] == number - 1:
            chosen.append(files[name])
        seen[kind] += 1
    return chosen


def texts(path: Path) -> Iterator[tuple[str, str]]:
    """Each part of a file in every way in which it can be read."""
    if path.suffix == ".pdf":
        yield "pages", run("pdftotext", path, "-").stdout.decode(errors="replace")
        yield "objects", run("qpdf", "--json", "--json-key=qpdf", path).stdout.decode(errors="replace")
        return
    for name, content in parts("", path.read_bytes()):
        yield name, name
        if name.endswith((".xml", ".rels", ".vml")):
            text = STRUCTURE.sub("", content.decode(errors="replace"))
            yield name, unquote(html.unescape(text))
            yield name, html.unescape(re.sub(r"<[^>]*>", "", re.sub(r"</(\w+:)?(p|si|c|v|f)>", "\n", text)))
        else:
            for start, encoding in ((0, "latin-1"), (0, "utf-16-le"), (1, "utf-16-le")):
                yield name, content[start:].decode(encoding, errors="replace")


def commonest_word(path: Path) -> str:
    """A word to treat as a client's name, so that a file without names has something to replace too."""
    if path.suffix == ".pdf":
        text, markup = next(texts(path))[1], ""
    else:
        content = "".join(f"<{name}>{part.decode(errors='replace')}" for name, part in parts("", path.read_bytes()))
        text = " ".join(re.findall(r"<(?:\w+:)?t(?: [^>]*)?>([^<]*)", content))
        markup = "".join(set(re.findall(r"<[^>]*>", content))).lower()
    words = Counter(re.findall(r"\b[A-Z][a-z]{5,}\b", text))
    # No client is called `Footer`.
    return next((word for word, _ in words.most_common() if word.lower() not in markup), "")


def blocking(report: Any) -> list[Any]:
    return [finding for finding in report["findings"] if finding["severity"] in ("high", "critical")]


def anonymize(program: Path, original: Path, folder: Path, with_term: bool, with_model: bool) -> Case:
    folder.mkdir(parents=True)
    scrub: list[str | Path] = [program, "scrub", original, "--no-model", "--json"]
    case = Case(original, before=blocking(json.loads(run(*scrub).stdout)["report"]))
    options: list[str | Path] = ["--anonymize", "--out", folder / "out", "--plan", folder / "plan.csv"]
    if with_term and (word := commonest_word(original)):
        case.planned.append(word)
        (folder / "deny.txt").write_text(word)
        options += ["--deny-list", folder / "deny.txt"]
    if with_model:
        scrub.remove("--no-model")
    result = json.loads(run(*scrub, *options).stdout)
    if "error" in result:
        case.notes = [{"code": "error", "message": result["error"]}]
        return case
    case.notes, case.after = result["fixed"]["notes"], blocking(result["report"])
    case.copy = next((path for path in (folder / "out").rglob("*") if path.is_file()), None)
    with (folder / "plan.csv").open(encoding="utf-8-sig", newline="") as plan:
        # A suggestion changes nothing until someone accepts it.
        rows = [row for row in csv.DictReader(plan) if row["action"] not in ("keep", "suggest")]
    case.planned += [row["value"].removeprefix("'") for row in rows]
    return case


def survivors(case: Case, copy: Path) -> set[str]:
    """A single word counts in its own case and in capitals, since in lower case it may be an ordinary word."""
    if not case.planned:
        return set()
    spellings = []
    for value in case.planned:
        pattern = r"\s+".join(map(re.escape, value.split()))
        spellings.append(f"{pattern}|{re.escape(value.upper())}" if value.isalpha() else f"(?i:{pattern})")
    search = re.compile(rf"(?<![^\W_])(?:{'|'.join(spellings)})(?![^\W_])")
    return {f"{found[0]!r} in {part}" for part, text in texts(copy) for found in search.finditer(text)}


def local(name: str) -> str:
    return name.rpartition("}")[2]


def attributes(element: ET.Element) -> dict[str, str]:
    return {local(name): value for name, value in element.attrib.items()}


def visible_formulas(path: Path) -> int:
    content = dict(parts("", path.read_bytes()))
    targets = {it.get("Id"): it.get("Target", "") for it in ET.fromstring(content["/xl/_rels/workbook.xml.rels"])}
    count = 0
    for entry in ET.fromstring(content["/xl/workbook.xml"]).iterfind(".//{*}sheet"):
        if entry.get("state", "visible") != "visible" or not attributes(entry)["id"]:
            continue
        target = targets[attributes(entry)["id"]]
        sheet = ET.fromstring(content[target if target.startswith("/") else f"/xl/{target}"])
        columns = [it for it in sheet.iterfind(".//{*}col") if it.get("hidden") in ("1", "true")]
        hidden = {at for it in columns for at in range(int(it.attrib["min"]), int(it.attrib["max"]) + 1)}
        for row in sheet.iterfind(".//{*}row"):
            for cell in row.iterfind("{*}c[{*}f]") if row.get("hidden") not in ("1", "true") else ():
                letters = cell.get("r", "").rstrip("0123456789")
                count += sum(26**at * (ord(it) - 64) for at, it in enumerate(reversed(letters))) not in hidden
    return count


def visible_numbers(flat: Path) -> Numbers:
    """The numbers and dates of a flat OpenDocument spreadsheet, by visible sheet, row and column."""
    root = ET.parse(flat).getroot()
    hidden_styles = {
        attributes(style)["name"]
        for style in root.iterfind(".//{*}style")
        if any(attributes(it).get("display") == "false" for it in style)
    }
    sheets = root.iterfind("{*}body/{*}spreadsheet/{*}table")
    numbers: Numbers = {}
    for index, sheet in enumerate(it for it in sheets if attributes(it).get("style-name") not in hidden_styles):
        for frame in list(sheet.iterfind(".//{*}frame")):
            frame.clear()
        shown: list[bool] = []
        for given in map(attributes, sheet.iterfind(".//{*}table-column")):
            shown += ["visibility" not in given] * int(given.get("number-columns-repeated", 1))
        row_number = 0
        for row in sheet.iterfind(".//{*}table-row"):
            column = 0
            for given in map(attributes, row if "visibility" not in attributes(row) else ()):
                value, repeats = given.get("value", given.get("date-value")), given.get("number-columns-repeated", 1)
                if value and given.get("value-type") != "error":
                    span = range(column, column + int(repeats))
                    numbers.update({(index, row_number, at): value for at in span if all(shown[at : at + 1])})
                column += int(repeats)
            row_number += int(attributes(row).get("number-rows-repeated", 1))
    return numbers


def is_equal(one: str, other: str | None) -> bool:
    try:
        return one == other or math.isclose(float(one), float(other or "nan"), rel_tol=1e-12)
    except ValueError:
        return False


def convert(work: Path, name: str, files: dict[int, Path]) -> dict[int, Path]:
    """Opens files in LibreOffice, recalculating workbooks, and returns what it saved."""
    folder = work / name
    (folder / "profile/user").mkdir(parents=True)
    (folder / "profile/user/registrymodifications.xcu").write_text(RECALCULATE)
    saved = {}
    for suffix, to in FORMATS.items():
        batch = {at: folder / f"{at}{suffix}" for at, path in files.items() if path.suffix == suffix}
        for at, path in batch.items():
            path.write_bytes(files[at].read_bytes())
        if batch:
            profile = f"-env:UserInstallation={(folder / 'profile').resolve().as_uri()}"
            run("soffice", profile, "--headless", "--convert-to", to, "--outdir", folder, *batch.values())
        saved.update({at: path.with_suffix(f".{to}") for at, path in batch.items()})
    return {at: path for at, path in saved.items() if path.exists()}


def check_workbook(case: Case, copy: Path, flat: tuple[Path, Path], totals: Counter[str]) -> Iterator[str]:
    before = visible_formulas(case.original)
    lost = before - visible_formulas(copy)
    losses = [note["message"] for note in case.notes if note["code"] in ("formulas-lost", "cells-redacted")]
    told = sum(int(re.findall(r"\d+", message)[0]) for message in losses)
    totals.update({"formulas": before, "formulas lost and told": min(lost, told)})
    totals["formulas lost silently"] += max(lost - told, 0)
    if lost > told:
        yield f"{lost} formulas lost, {told} told"
    if VOLATILE.search(flat[0].read_text()):
        totals["workbooks with volatile functions, numbers not compared"] += 1
        return
    original, copied = map(visible_numbers, flat)
    planned = {re.sub(r"\D", "", value).lstrip("0") for value in case.planned}
    different = [at for at, value in original.items() if not is_equal(value, copied.get(at))]
    changed = [at for at in different if re.sub(r"\D", "", original[at]) not in planned - {""}]
    is_told = any(note["code"] in NOTES_ON_RESULTS for note in case.notes)
    totals.update({"numbers compared": len(original), "numbers that are planned values": len(different) - len(changed)})
    totals["numbers changed and told" if is_told else "numbers changed silently"] += len(changed)
    if changed:
        at = changed[0]
        yield f"{len(changed)} numbers differ{' (told)' if is_told else ''}: {at} {original[at]} -> {copied.get(at)}"


def check(work: Path, cases: list[Case]) -> Counter[str]:
    copies = {at: case.copy for at, case in enumerate(cases) if case.copy}
    books = {at: cases[at].original for at, copy in copies.items() if copy.suffix == ".xlsx"}
    with ThreadPoolExecutor(2) as pool:
        opened, originals = pool.map(convert, [work] * 2, ["copies", "originals"], [copies, books])
    totals: Counter[str] = Counter()
    for at, case in enumerate(cases):
        totals.update({"files": 1, "planned values": len(set(case.planned))})
        totals.update({"files blocked before": int(bool(case.before)), "files blocked after": int(bool(case.after))})
        problems = []
        if not case.copy:
            totals["refused"] += 1
            problems.append(f"refused: {[note['message'] for note in case.notes]}")
        else:
            is_pdf = case.copy.suffix == ".pdf"
            opens = run("qpdf", "--check", case.copy).returncode in (0, 3) if is_pdf else at in opened
            found = sorted(survivors(case, case.copy))
            totals.update({"copies that do not open": int(not opens), "copies with a planned value": int(bool(found))})
            problems += ["does not open"] * (not opens) + [f"survives: {it}" for it in found[:5]]
            if at in opened and at in originals:
                problems += check_workbook(case, case.copy, (originals[at], opened[at]), totals)
        for problem in problems:
            print(f"{at} {case.original.name}: {problem}")
    return totals


def write_blocking(path: Path, cases: list[Case]) -> None:
    with path.open("w", newline="") as file:
        rows = csv.writer(file)
        rows.writerow(["file", "stage", "rule", "excerpt", "location"])
        for case in cases:
            for stage, findings in (("before", case.before), ("after", case.after)):
                for it in findings:
                    rows.writerow([case.original.name, stage, it["rule"], it["excerpt"], json.dumps(it["location"])])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("work", type=Path, help="a folder that does not exist yet")
    parser.add_argument("folders", type=Path, nargs="+")
    parser.add_argument("--term", action="store_true", help="also put each file's commonest word on a deny-list")
    parser.add_argument("--model", action="store_true", help="use the installed name model, not the rules alone")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="take only every Nth file of the sample")
    parser.add_argument("--sample", type=int, default=1, metavar="N", help="take the Nth sample; 1 is for tuning")
    arguments = parser.parse_args()
    work: Path = arguments.work
    work.mkdir(parents=True)
    os.environ["XDG_STATE_HOME"] = str(work.resolve() / "state")
    files = sample(arguments.folders, arguments.sample)[:: arguments.every]

    def one(at: int) -> Case:
        return anonymize(arguments.program, files[at], work / "files" / str(at), arguments.term, arguments.model)

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        cases = list(pool.map(one, range(len(files))))
    write_blocking(work / "blocking.csv", cases)
    totals = check(work, cases)
    for name, count in totals.items():
        print(f"{count:8} {name}")
    failures = ("copies that do not open", "copies with a planned value", "formulas lost silently")
    return int(any(totals[name] for name in (*failures, "numbers changed silently")))


if __name__ == "__main__":
    sys.exit(main())
