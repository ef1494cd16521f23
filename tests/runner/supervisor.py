"""Ends every process that a run started, however the run ends.

There are three processes. The one that the user started only waits. The supervisor has a session of its own, so it
survives any signal to the first, and it adopts orphans such as PostgreSQL, which detaches itself. The worker runs the
checks. When the first process or the worker ends, the supervisor stops all of its descendants.
"""

import contextlib
import ctypes
import os
import select
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn

INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
PR_SET_CHILD_SUBREAPER = 36
# How long servers get to shut down before they are killed.
GRACE_SECONDS = 5
# How long to wait for killed processes, which can hang in the kernel.
KILL_SECONDS = 30
POLL_SECONDS = 0.1
MEMORY_FOLDER = Path("/dev/shm")
MEMORY_FOLDER_BYTES_MIN = 8 << 30


def supervise(work: Callable[[], int]) -> int:
    """Runs `work` with a temporary folder of its own, and returns its exit status once nothing of it is left."""
    alive_read, alive_write = os.pipe()
    supervisor = os.fork()
    if supervisor == 0:
        os.close(alive_write)
        _exit_with(lambda: _watch(work, alive_read))
    os.close(alive_read)
    received: list[int] = []

    def interrupt(number: int, _frame: object) -> None:
        received.append(number)
        with contextlib.suppress(BrokenPipeError):
            os.write(alive_write, b"!")

    for number in INTERRUPTS:
        signal.signal(number, interrupt)
    status = os.waitstatus_to_exitcode(os.waitpid(supervisor, 0)[1])
    if not received:
        return status
    with contextlib.suppress(OSError):
        print("\nInterrupted. Every process of this run has been stopped.", flush=True)
    return 128 + received[0]


def _exit_with(function: Callable[[], int]) -> NoReturn:
    status = 1
    try:
        status = function()
        sys.stdout.flush()
    except BrokenPipeError:
        pass
    except BaseException:
        traceback.print_exc()
    finally:
        os._exit(status)


def _watch(work: Callable[[], int], alive: int) -> int:
    os.setsid()
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    temporary = _temporary_folder()
    worker = os.fork()
    if worker == 0:
        os.setpgid(0, 0)
        os.environ["TMPDIR"] = tempfile.tempdir = temporary
        _exit_with(work)
    # `pkill` by name reaches this process too. The worker then ends, which starts the clean-up.
    for number in INTERRUPTS:
        signal.signal(number, signal.SIG_IGN)
    status = None
    while status is None and not select.select([alive], [], [], POLL_SECONDS)[0]:
        status = _reap().get(worker)
    _stop_descendants(worker)
    shutil.rmtree(temporary, ignore_errors=True)
    return 1 if status is None or status < 0 else status


def _temporary_folder() -> str:
    """In memory where there is room, because tests otherwise spend half of their time waiting for the disk.

    Tests kill processes, not machines, so they lose nothing that a disk would keep.
    """
    has_room = os.access(MEMORY_FOLDER, os.W_OK) and shutil.disk_usage(MEMORY_FOLDER).free >= MEMORY_FOLDER_BYTES_MIN
    # Docker mounts the folder without permission to execute, and tests run scripts from it.
    is_usable = has_room and not os.statvfs(MEMORY_FOLDER).f_flag & getattr(os, "ST_NOEXEC", 0)
    return tempfile.mkdtemp(prefix="attestry-tests.", dir=MEMORY_FOLDER if is_usable else None)


def _reap() -> dict[int, int]:
    """Collects the children that have ended, and returns their exit statuses."""
    ended = {}
    with contextlib.suppress(ChildProcessError):
        while (child := os.waitpid(-1, os.WNOHANG))[0]:
            ended[child[0]] = os.waitstatus_to_exitcode(child[1])
    return ended


def _descendants() -> list[int]:
    """Empty on a system without `/proc`, where only the worker's process group can be stopped."""
    children = defaultdict(list)
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, IndexError):
            parent = stat.read_bytes().rpartition(b")")[2].split()[1]
            children[int(parent)].append(int(stat.parent.name))
    found = list(children[os.getpid()])
    for process in found:
        found.extend(children[process])
    return found


def _stop_descendants(worker: int) -> None:
    def send(number: int) -> None:
        for process in _descendants() or [-worker]:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.kill(process, number)

    send(signal.SIGTERM)
    deadline = time.monotonic() + GRACE_SECONDS
    while _descendants() and time.monotonic() < deadline + KILL_SECONDS:
        if time.monotonic() > deadline:
            send(signal.SIGKILL)
        time.sleep(POLL_SECONDS)
        _reap()
