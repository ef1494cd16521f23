"""Runs parsers of untrusted files in processes with bounded time and memory."""

import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path

MAX_SECONDS = 120
# No core dumps, files of 256 MiB, and 2 GiB of memory.
BOUNDED = f'ulimit -c 0; ulimit -f 524288; ulimit -d 2097152; ulimit -t {MAX_SECONDS}; exec "$@"'
# A parser gets no API keys.
INHERITED = ("PATH", "HOME", "LANG", "LC_ALL", "PYTHONPATH", "LD_LIBRARY_PATH", "SYSTEMROOT")


def run_bounded(command: list[str], scratch: Path) -> bool:
    """Whether the command succeeded."""
    environment = {name: os.environ[name] for name in INHERITED if name in os.environ}
    # The scripts import this copy of the package, however it was found.
    if command[0] == sys.executable:
        environment["PYTHONPATH"] = os.pathsep.join(filter(os.path.isabs, sys.path))
    with subprocess.Popen(
        command if sys.platform == "win32" else ["sh", "-c", BOUNDED, "sh", *command],
        # openpyxl imports NumPy, whose thread pool would exhaust the memory limit on a large machine.
        env={**environment, "TMPDIR": str(scratch), "OPENBLAS_NUM_THREADS": "1"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    ) as process:
        try:
            return process.wait(MAX_SECONDS) == 0
        except subprocess.TimeoutExpired:
            if sys.platform == "win32":
                process.kill()
            else:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
            return False


def run_script(name: str, scratch: Path, *arguments: str | int | Path) -> bool:
    """Runs a script of this package."""
    return run_bounded([sys.executable, "-P", str(Path(__file__).with_name(name)), *map(str, arguments)], scratch)
