"""make.py OUT [NAME...]: writes files at and past the scanner's limits. Standard library only."""

# ruff: noqa: E501
import gzip
import io
import os
import random
import struct
import sys
import zipfile
import zlib

BASE = "http://schemas.openxmlformats.org"
R = BASE + "/officeDocument/2006/relationships"
C = "application/vnd.openxmlformats-officedocument."


def pack(parts):
    b = io.BytesIO()
    with zipfile.ZipFile(b, "w", zipfile.ZIP_DEFLATED) as z:
        for n, d in parts.items():
            z.writestr(n, d, zipfile.ZIP_STORED if n == "mimetype" else None)
    return b.getvalue()


def rels(*r):
    return (
        f'<Relationships xmlns="{BASE}/package/2006/relationships">'
        + "".join(f'<Relationship Id="r{i}" Type="{R}/{k}" Target="{t}"/>' for i, (k, t) in enumerate(r))
        + "</Relationships>"
    )


def types(*t):
    return (
        f'<Types xmlns="{BASE}/package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
        + "".join(f'<Override PartName="/{p}" ContentType="{C}{k}+xml"/>' for p, k in t)
        + "</Types>"
    )


def docx(body):
    return pack(
        {
            "[Content_Types].xml": types(("word/document.xml", "wordprocessingml.document.main")),
            "_rels/.rels": rels(("officeDocument", "word/document.xml")),
            "word/document.xml": f'<w:document xmlns:w="{BASE}/wordprocessingml/2006/main"><w:body>{body}</w:body></w:document>',
        }
    )


def xlsx(rows, after="", strings=("shelf",), before=""):
    ns = f'xmlns="{BASE}/spreadsheetml/2006/main"'
    return pack(
        {
            "[Content_Types].xml": types(
                ("xl/workbook.xml", "spreadsheetml.sheet.main"),
                ("xl/worksheets/sheet1.xml", "spreadsheetml.worksheet"),
                ("xl/sharedStrings.xml", "spreadsheetml.sharedStrings"),
            ),
            "_rels/.rels": rels(("officeDocument", "xl/workbook.xml")),
            "xl/workbook.xml": f'<workbook {ns} xmlns:r="{R}"><sheets><sheet name="S" sheetId="1" r:id="r0"/></sheets></workbook>',
            "xl/_rels/workbook.xml.rels": rels(
                ("worksheet", "worksheets/sheet1.xml"), ("sharedStrings", "sharedStrings.xml")
            ),
            "xl/sharedStrings.xml": f"<sst {ns}>" + "".join(f"<si><t>{s}</t></si>" for s in strings) + "</sst>",
            "xl/worksheets/sheet1.xml": f"<worksheet {ns}>{before}<sheetData>{rows}</sheetData>{after}</worksheet>",
        }
    )


def odf(kind, body):
    ns = " ".join(f'xmlns:{n}="urn:oasis:names:tc:opendocument:xmlns:{n}:1.0"' for n in ("office", "table", "text"))
    return pack(
        {
            "mimetype": "application/vnd.oasis.opendocument." + kind,
            "META-INF/manifest.xml": '<manifest:manifest xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0"/>',
            "content.xml": f"<office:document-content {ns}><office:body><office:{kind}>{body}</office:{kind}></office:body></office:document-content>",
        }
    )


def stream(d, more=b""):
    z = zlib.compress(d)
    return b"<</Filter/FlateDecode/Length %d%s>>\nstream\n%s\nendstream" % (len(z), more, z)


TEXT = b"BT /F 12 Tf 50 700 Td (plain words) Tj ET\n"


def pdf(content=TEXT, box=b"612 792", more=(), res=b"", pages=1):
    first = 5 + len(more)
    objs = [
        b"<</Type/Catalog/Pages 2 0 R>>",
        b"<</Type/Pages/Count %d/Kids[%s]>>" % (pages, b" ".join(b"%d 0 R" % (first + i) for i in range(pages))),
        stream(content),
        b"<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>",
        *more,
    ]
    objs += [
        b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 %s]/Contents 3 0 R/Resources<</Font<</F 4 0 R>>%s>>>>" % (box, res)
    ] * pages
    out, at = bytearray(b"%PDF-1.7\n"), []
    for i, o in enumerate(objs, 1):
        at.append(len(out))
        out += b"%d 0 obj\n%s\nendobj\n" % (i, o)
    return bytes(
        out
    ) + b"xref\n0 %d\n0000000000 65535 f \n%strailer<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n" % (
        len(at) + 1,
        b"".join(b"%010d 00000 n \n" % a for a in at),
        len(at) + 1,
        len(out),
    )


def png(w, h, rows=None, depth=8, colour=0):
    def chunk(k, d):
        return struct.pack(">I", len(d)) + k + d + struct.pack(">I", zlib.crc32(k + d))

    n = w * {0: 1, 2: 3, 6: 4}[colour] * depth // 8
    z = zlib.compressobj(3)
    d = (
        b"".join(z.compress(b"\0" + (b"\xff" if y % 500 else b"\x10") * n) for y in range(h if rows is None else rows))
        + z.flush()
    )
    return (
        b"\x89PNG\r\n\x1a\n"
        + chunk(b"IHDR", struct.pack(">IIBBBBB", w, h, depth, colour, 0, 0, 0))
        + chunk(b"IDAT", d)
        + chunk(b"IEND", b"")
    )


def again(f, n, d=b"plain words\n"):
    for _ in range(n):
        d = f(d)
    return d


def words(n):
    r = random.Random(1)
    return " ".join(r.choices("shelf room door light box paper floor wall plan cost".split(), k=n // 4))[:n]


P = "<w:p><w:r><w:t>plain words</w:t></w:r></w:p>"
N = 20_000
HEAD = "From: a@example.org\r\nTo: b@example.org\r\nSubject: notes\r\nDate: Mon, 2 Mar 2026 09:30:00 +0000\r\nMIME-Version: 1.0\r\n"


def cell(c, r):
    return f'<row r="{r}"><c r="{c}{r}" t="s"><v>0</v></c></row>'


def forms(levels, fan):
    return [
        stream(
            b"/X Do\n" * fan if i < levels else TEXT,
            b"/Subtype/Form/BBox[0 0 612 792]/Resources<</Font<</F 4 0 R>>/XObject<</X %d 0 R>>>>" % (6 + i),
        )
        for i in range(levels + 1)
    ]


X = b"/XObject<</X 5 0 R>>"
CASES = {
    "deep.eml": lambda: HEAD + "Content-Type: message/rfc822\r\n\r\n" * 100_000 + "Subject: x\r\n\r\nplain words\r\n",
    "deep-20.eml": lambda: HEAD + "Content-Type: message/rfc822\r\n\r\n" * 20 + "Subject: x\r\n\r\nplain words\r\n",
    "deep-multipart.eml": lambda: (
        HEAD
        + "".join(f"Content-Type: multipart/mixed; boundary=b{i}x\r\n\r\n--b{i}x\r\n" for i in range(N))
        + "\r\nplain words\r\n"
    ),
    "headers.eml": lambda: HEAD + "".join(f"X-H{i:06}: a\r\n" for i in range(200_000)) + "\r\nplain words\r\n",
    "deep-8.zip": lambda: again(lambda d: pack({"a.zip": d}), 7),
    "deep-200.zip": lambda: again(lambda d: pack({"a.zip": d}), 200),
    "deep.gz": lambda: again(gzip.compress, 200),
    "deep.json": lambda: "[" * 200_000 + "]" * 200_000,
    "deep.ipynb": lambda: '{"nbformat":4,"cells":' + "[" * N + "]" * N + "}",
    "deep.html": lambda: "<html><body>" + "<div>" * 100_000 + "plain words",
    "deep.md": lambda: ">" * 100_000 + " plain words\n",
    "deep.svg": lambda: (
        '<svg xmlns="http://www.w3.org/2000/svg">' + "<g>" * N + "<text>plain</text>" + "</g>" * N + "</svg>"
    ),
    "deep.rtf": lambda: "{\\rtf1 " + "{" * 200_000 + "plain words" + "}" * 200_001,
    "deep.docx": lambda: docx("<w:tbl><w:tr><w:tc>" * N + P + "</w:tc></w:tr></w:tbl>" * N),
    "deep-box.docx": lambda: docx(
        "<w:p><w:r><w:pict><w:txbxContent>" * N + P + "</w:txbxContent></w:pict></w:r></w:p>" * N
    ),
    "span.docx": lambda: docx(
        f'<w:tbl><w:tr><w:tc><w:tcPr><w:gridSpan w:val="2000000000"/></w:tcPr>{P}</w:tc><w:tc>{P}</w:tc></w:tr></w:tbl>'
    ),
    "deep.odt": lambda: odf("text", "<text:p>" + "<text:span>" * N + "plain" + "</text:span>" * N + "</text:p>"),
    "spaces.odt": lambda: odf("text", '<text:p>a<text:s text:c="4000000000"/>b</text:p>'),
    "sparse.xlsx": lambda: xlsx(cell("A", 1) + cell("XFD", 1048576)),
    "past.xlsx": lambda: xlsx(cell("A", 1) + cell("ZZZZZZ", 4000000000)),
    "far-column.xlsx": lambda: xlsx("".join(cell("XFD", r) for r in range(1, 20001))),
    "merged.xlsx": lambda: xlsx(
        cell("A", 1),
        '<mergeCells><mergeCell ref="A1:XFD1048576"/></mergeCells>',
        before='<cols><col min="2" max="4000000000" hidden="1"/></cols>',
    ),
    "formula.xlsx": lambda: xlsx(
        '<row r="1"><c r="A1"><f>' + "(" * N + "SUM(B1:XFD1048576)" + ")" * N + "</f><v>1</v></c></row>"
    ),
    "filled-down.xlsx": lambda: xlsx("".join(cell("A", r) for r in range(1, 100_001)), strings=[words(32_000)]),
    "repeated.ods": lambda: odf(
        "spreadsheet",
        '<table:table table:name="S"><table:table-row table:number-rows-repeated="1048576"><table:table-cell table:number-columns-repeated="16384" office:value-type="string"><text:p>shelf</text:p></table:table-cell></table:table-row></table:table>',
    ),
    "wide.csv": lambda: "a," * 400_000 + "\n" + "b\n" * 20_000,
    "huge-page.pdf": lambda: pdf(box=b"2000000000 2000000000"),
    "thin-page.pdf": lambda: pdf(box=b"0.001 14400"),
    "pages.pdf": lambda: pdf(pages=10_000),
    "deep.pdf": lambda: pdf(more=[b"[" * 100_000 + b"]" * 100_000]),
    "deep-content.pdf": lambda: pdf(b"q " * 200_000 + TEXT + b"[" * 100_000),
    "forms.pdf": lambda: pdf(b"/X Do", more=forms(10, 10), res=X),
    "forms-pages.pdf": lambda: pdf(b"/X Do", more=forms(10, 10), res=X, pages=500),
    "huge-image.pdf": lambda: pdf(
        b"600 0 0 700 0 0 cm /X Do",
        more=[
            stream(b"\0" * 999, b"/Subtype/Image/Width 100000/Height 100000/BitsPerComponent 8/ColorSpace/DeviceRGB")
        ],
        res=X,
    ),
    "claimed.png": lambda: png(100_000, 100_000, 2),
    "poster.png": lambda: png(15152, 21000, depth=1),
    "thin.png": lambda: png(20_000_000, 2),
    "large.png": lambda: png(7000, 7000, colour=6),
    "claimed.gif": lambda: (
        b"GIF89a\xff\xff\xff\xff\x80\0\0\0\0\0\xff\xff\xff" + b",\0\0\0\0\1\0\1\0\0\2\2D\1\0" * 50 + b";"
    ),
    "frames.gif": lambda: (
        b"GIF89a"
        + struct.pack("<HH", 6000, 6000)
        + b"\x80\0\0\0\0\0\xff\xff\xff"
        + b",\0\0\0\0\1\0\1\0\0\2\2D\1\0" * 50
        + b";"
    ),
}
if __name__ == "__main__":
    os.makedirs(sys.argv[1], exist_ok=True)
    for name in sys.argv[2:] or CASES:
        d = CASES[name]()
        open(os.path.join(sys.argv[1], name), "wb").write(d.encode() if isinstance(d, str) else d)
