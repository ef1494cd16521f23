"""Copies a document without the properties that name its author or tool. Runs as a script, in a bounded process.

Usage: strip_metadata.py SOURCE TARGET
"""

import re
import sys
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

SUFFIXES = (".docx", ".xlsx", ".xlsm", ".pptx", ".pdf")
SCHEMAS = "http://schemas.openxmlformats.org"
AUTHOR = re.compile(rb'( w\d*:(?:author|initials|userId)=")[^"]*|(<author>)[^<]*')
EMPTY_PARTS = {
    "docProps/core.xml": f'<cp:coreProperties xmlns:cp="{SCHEMAS}/package/2006/metadata/core-properties"/>',
    "docProps/app.xml": f'<Properties xmlns="{SCHEMAS}/officeDocument/2006/extended-properties"/>',
    "docProps/custom.xml": f'<Properties xmlns="{SCHEMAS}/officeDocument/2006/custom-properties"/>',
}


def strip(source: Path, target: Path) -> None:
    if target.suffix.lower() == ".pdf":
        import pypdfium2  # type: ignore[import-untyped]

        pdf = pypdfium2.PdfDocument.new()
        pdf.import_pages(pypdfium2.PdfDocument(source))
        pdf.save(target)
        return
    with ZipFile(source) as original, ZipFile(target, "w") as copy:
        for name in original.namelist():
            content = AUTHOR.sub(rb"\1\2", original.read(name)) if name.endswith(".xml") else original.read(name)
            copy.writestr(ZipInfo(name), EMPTY_PARTS.get(name) or content, ZIP_DEFLATED)


if __name__ == "__main__":
    strip(Path(sys.argv[1]), Path(sys.argv[2]))
