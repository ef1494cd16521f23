"""Copies the agent's untrusted output out of the sandbox."""

import base64
import re
import shutil

from inspect_ai.util import OutputLimitExceededError, sample_limits, sandbox

from .folder import TaskFolder
from .names import LITTER
from .records import Output

MAX_FILES = 200
MAX_BYTES = 100 << 20
MAX_NAME_LENGTH = 80
LIST_SECONDS = 60
# `find` follows no links. Base64 carries names that are not UTF-8.
LIST = (
    rf"find output \( {' -o '.join(f'-name {name}' for name in sorted(LITTER))} \) -prune"
    " -o -type f -size +0 -print0 | head -c 1000000 | base64"
)


async def collect(folder: TaskFolder) -> Output:
    """Saves the output once. From then on, a resumed run does not repeat the attempt."""
    if saved := Output.find(folder.output):
        return saved
    # Inspect freezes these when the solver ends, so they exclude the judge.
    used = sample_limits()
    listing = await sandbox().exec(["sh", "-c", LIST], timeout=LIST_SECONDS)
    if not listing.success:
        raise RuntimeError(f"cannot list the sandbox's output folder: {listing.stderr}")
    paths = sorted(base64.b64decode(listing.stdout).decode(errors="replace").split("\0")[:-1])
    shutil.rmtree(folder.files, ignore_errors=True)
    folder.files.mkdir(parents=True)
    files: dict[str, str] = {}
    remaining = MAX_BYTES
    for path in paths[:MAX_FILES]:
        try:
            content = await sandbox().read_file(path, text=False)
        except (FileNotFoundError, PermissionError, IsADirectoryError, OutputLimitExceededError):
            continue
        if len(content) <= remaining:
            remaining -= len(content)
            name = _stored_name(len(files) + 1, path)
            (folder.files / name).write_bytes(content)
            files[name] = path
    output = Output(
        files=files,
        skipped=len(paths) - len(files),
        seconds=round(used.working.usage, 3),
        tokens=int(used.token.usage),
        cost=used.cost.usage or None,
    )
    output.write(folder.output)
    return output


def _stored_name(number: int, path: str) -> str:
    """A single path component, which no tool takes for an Inspect log."""
    name = re.sub(r"[^A-Za-z0-9.-]|\.(?=eval$)", "_", path.removeprefix("output/"))
    return f"{number:03}-{name[-MAX_NAME_LENGTH:]}"
