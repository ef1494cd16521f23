"""Converts Office files to PDF with LibreOffice."""

import shutil
from pathlib import Path

from .. import UnusableInput
from .processes import run_bounded

# A fixed import filter keeps LibreOffice from opening, say, HTML that is named .docx.
FILTERS = {
    ".doc": "MS Word 97",
    ".docx": "MS Word 2007 XML",
    ".odp": "impress8",
    ".ods": "calc8",
    ".odt": "writer8",
    ".ppt": "MS PowerPoint 97",
    ".pptx": "Impress MS PowerPoint 2007 XML",
    ".rtf": "Rich Text Format",
    ".xls": "MS Excel 97",
    ".xlsm": "Calc MS Excel 2007 VBA XML",
    ".xlsx": "Calc MS Excel 2007 XML",
}
SETTINGS = """<?xml version="1.0" encoding="UTF-8"?>
<oor:items xmlns:oor="http://openoffice.org/2001/registry">
<item oor:path="/org.openoffice.Office.Common/Security/Scripting">
<prop oor:name="DisableMacrosExecution"><value>true</value></prop>
<prop oor:name="BlockUntrustedRefererLinks"><value>true</value></prop>
</item>
</oor:items>
"""


def find_soffice() -> str:
    program = shutil.which("soffice") or shutil.which("/Applications/LibreOffice.app/Contents/MacOS/soffice")
    if program is None:
        raise UnusableInput("rendering Office files needs LibreOffice. Install it, and put `soffice` on the PATH")
    return program


def to_pdf(source: Path, scratch: Path) -> Path | None:
    profile, out = scratch / "profile", scratch / "pdf"
    (profile / "user").mkdir(parents=True, exist_ok=True)
    (profile / "user" / "registrymodifications.xcu").write_text(SETTINGS)
    options = [f"-env:UserInstallation={profile.as_uri()}", "--headless", f"--infilter={FILTERS[source.suffix]}"]
    done = run_bounded([find_soffice(), *options, "--convert-to", "pdf", "--outdir", str(out), str(source)], scratch)
    pdf = out / f"{source.stem}.pdf"
    return pdf if done and pdf.exists() else None
