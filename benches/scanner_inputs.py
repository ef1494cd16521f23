"""Generates the documents of the scanner benchmark: `python benches/scanner_inputs.py FOLDER`.

The content depends only on the seed, so that releases can be compared. It needs nothing but the standard library.
"""

import random
import sys
import zipfile
import zlib
from pathlib import Path

WORDS = (
    "the of and to in for is that with on as by we this be are from at or an will our has not which was their each "
    "budget forecast revenue margin supplier contract delivery quarter review schedule invoice payment customer growth "
    "risk estimate approval process policy market cost price volume capacity warehouse shipment audit control report "
    "increase reduce compare expect recommend confirm require include remain improve annual monthly regional current"
)
DETAILS = ["Maria Keller", "Halvorsen Freight Ltd", "m.keller@example.org", "12 March 2026", "EUR 14,250.00", "4.5%"]
OFFICE = "http://schemas.openxmlformats.org"
MEDIA = "application/vnd.openxmlformats-officedocument"


def sentence(rng: random.Random, length: int) -> str:
    words = rng.choices(WORDS.split(), k=length)
    if rng.random() < 0.05:
        words.append(rng.choice(DETAILS))
    return " ".join([words[0].capitalize(), *words[1:]]) + "."


def relationship(kind: str, target: str) -> str:
    link = f'<Relationship Id="r1" Type="{OFFICE}/officeDocument/2006/relationships/{kind}" Target="{target}"/>'
    return f'<Relationships xmlns="{OFFICE}/package/2006/relationships">{link}</Relationships>'


def write_office(path: Path, kind: str, parts: dict[str, str]) -> None:
    """The first part is the main one."""
    main = next(iter(parts))
    override = f'<Override PartName="/{main}" ContentType="{MEDIA}.{kind}.main+xml"/>'
    types = f'<Types xmlns="{OFFICE}/package/2006/content-types">{override}</Types>'
    package = {"[Content_Types].xml": types, "_rels/.rels": relationship("officeDocument", main), **parts}
    with zipfile.ZipFile(path, "w") as archive:
        for name, text in package.items():
            archive.writestr(zipfile.ZipInfo(name), text, zipfile.ZIP_DEFLATED)


def write_document(path: Path, rng: random.Random) -> None:
    def run() -> str:
        return f'<w:r><w:rPr><w:sz w:val="22"/></w:rPr><w:t xml:space="preserve">{sentence(rng, 16)} </w:t></w:r>'

    body = "".join(f"<w:p>{run()}{run()}{run()}</w:p>" for _ in range(1500))
    document = f'<w:document xmlns:w="{OFFICE}/wordprocessingml/2006/main"><w:body>{body}</w:body></w:document>'
    write_office(path, "wordprocessingml.document", {"word/document.xml": document})


def write_workbook(path: Path, rng: random.Random) -> None:
    def row(at: int) -> str:
        label = f'<c r="A{at}" t="inlineStr"><is><t>{sentence(rng, 4)}</t></is></c>'
        values = {column: rng.randrange(100_000) / 100 for column in "BCDEFG"}
        cells = "".join(f'<c r="{column}{at}"><v>{value}</v></c>' for column, value in values.items())
        total = f'<c r="H{at}"><f>SUM(B{at}:G{at})</f><v>{sum(values.values()):.2f}</v></c>'
        return f'<row r="{at}">{label}{cells}{total}</row>'

    names = f'xmlns="{OFFICE}/spreadsheetml/2006/main" xmlns:r="{OFFICE}/officeDocument/2006/relationships"'
    rows = "".join(map(row, range(1, 5001)))
    parts = {
        "xl/workbook.xml": f'<workbook {names}><sheets><sheet name="Data" sheetId="1" r:id="r1"/></sheets></workbook>',
        "xl/_rels/workbook.xml.rels": relationship("worksheet", "worksheets/sheet1.xml"),
        "xl/worksheets/sheet1.xml": f"<worksheet {names}><sheetData>{rows}</sheetData></worksheet>",
    }
    write_office(path, "spreadsheetml.sheet", parts)


def write_pdf(path: Path, rng: random.Random, pages: int = 100) -> None:
    kids = b" ".join(b"%d 0 R" % (4 + 2 * page) for page in range(pages))
    objects = [
        b"<</Type/Catalog/Pages 2 0 R>>",
        b"<</Type/Pages/Count %d/Kids[%s]/MediaBox[0 0 595 842]>>" % (pages, kids),
        b"<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding/WinAnsiEncoding>>",
    ]
    for page in range(pages):
        lines = "".join(f"({sentence(rng, 11)}) Tj T*\n" for _ in range(50))
        stream = zlib.compress(f"BT /F1 9 Tf 14 TL 50 780 Td\n{lines}ET".encode())
        objects.append(b"<</Type/Page/Parent 2 0 R/Resources<</Font<</F1 3 0 R>>>>/Contents %d 0 R>>" % (5 + 2 * page))
        objects.append(b"<</Filter/FlateDecode/Length %d>>\nstream\n%s\nendstream" % (len(stream), stream))
    body, table = b"%PDF-1.4\n", b"xref\n0 %d\n0000000000 65535 f \n" % (len(objects) + 1)
    for number, content in enumerate(objects, 1):
        table += b"%010d 00000 n \n" % len(body)
        body += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    trailer = b"trailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n" % (len(objects) + 1, len(body))
    path.write_bytes(body + table + trailer)


def main(folder: Path) -> None:
    rng = random.Random(1)
    for kind, write in [("docx", write_document), ("xlsx", write_workbook), ("pdf", write_pdf)]:
        (folder / kind).mkdir(parents=True, exist_ok=True)
        for number in range(20):
            write(folder / kind / f"{number}.{kind}", rng)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
