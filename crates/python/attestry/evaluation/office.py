"""Converts Office files with LibreOffice."""

import shutil
import tempfile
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
# The format in which the cells, comments and notes of each other format are read.
MODERN = {
    ".doc": "docx",
    ".odt": "docx",
    ".rtf": "docx",
    ".ppt": "pptx",
    ".odp": "pptx",
    ".xls": "xlsx",
    ".ods": "xlsx",
}
# Mode 0 is "always".
RECALCULATE = """<item oor:path="/org.openoffice.Office.Calc/Formula/Load">
<prop oor:name="OOXMLRecalcMode"><value>0</value></prop>
<prop oor:name="ODFRecalcMode"><value>0</value></prop>
</item>
"""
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
    return convert(source, scratch, "pdf")


def convert(source: Path, scratch: Path, kind: str, recalculate: bool = False) -> Path | None:
    profile, out = scratch / "profile", scratch / (f"calculated-{kind}" if recalculate else kind)
    (profile / "user").mkdir(parents=True, exist_ok=True)
    settings = SETTINGS.replace("</oor:items>", f"{RECALCULATE}</oor:items>") if recalculate else SETTINGS
    (profile / "user" / "registrymodifications.xcu").write_text(settings)
    options = [f"-env:UserInstallation={profile.as_uri()}", "--headless", f"--infilter={FILTERS[source.suffix]}"]
    # A formula or a page header can print the file's path, which would say whose it is.
    with tempfile.TemporaryDirectory() as neutral:
        copy = Path(neutral, source.name)
        try:
            # A link leaves no content behind after a crash.
            copy.symlink_to(source.absolute())
        except OSError:
            shutil.copyfile(source, copy)
        done = run_bounded([find_soffice(), *options, "--convert-to", kind, "--outdir", str(out), str(copy)], scratch)
    converted = out / f"{source.stem}.{kind}"
    return converted if done and converted.exists() else None
