"""Labels a Word file's tracked changes, whose old and new text would run together. Runs in a bounded process."""

import re
from pathlib import Path
from zipfile import ZipFile

CHANGE = re.compile(rb"<w:(ins|del|moveTo|moveFrom)\b[^>]*(?<!/)>")
LABELS = {b"ins": b"inserted", b"moveTo": b"inserted", b"del": b"deleted", b"moveFrom": b"deleted"}
RUN = b'<w:r><w:t xml:space="preserve">%s</w:t></w:r>'


def _labeled(xml: bytes) -> bytes:
    opened = CHANGE.sub(lambda match: RUN % (b"[%s: " % LABELS[match[1]]) + match[0], xml)
    return re.sub(rb"</w:(ins|del|moveTo|moveFrom)>", lambda match: match[0] + RUN % b"]", opened)


def label(source: Path, target: Path) -> None:
    """Writes `target` only if there are tracked changes."""
    with ZipFile(source) as original:
        changed = {it for it in original.namelist() if it.endswith(".xml") and CHANGE.search(original.read(it))}
        if changed:
            target.parent.mkdir(exist_ok=True)
            with ZipFile(target, "w") as copy:
                for name in original.namelist():
                    copy.writestr(name, _labeled(original.read(name)) if name in changed else original.read(name))
