"""Tests the check of `.ci/portable.sh` on small programs. The deep group `archive` runs it on the real ones."""

import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[2] / ".ci/portable.sh"
OLD = "int puts(const char *); int f(void) { return puts(0); }"
# A function of glibc 2.30.
NEW = "int gettid(void); int f(void) { return gettid(); }"


def check(file):
    command = ["bash", "-c", '. "$0" && check_portable "$1"', SCRIPT, file]
    return subprocess.run(command, capture_output=True, text=True, timeout=300)


@pytest.mark.parametrize(
    ("source", "options", "fault"),
    [
        (OLD, [], None),
        (NEW, [], "needs glibc 2.30"),
        (OLD, ["-Wl,-rpath,/opt/build"], "depends on /opt/build"),
        (OLD, ["-Wl,--no-as-needed", "-lresolv"], "depends on libresolv.so.2"),
    ],
)
def test_only_a_program_that_starts_on_old_systems_passes(tmp_path, source, options, fault):
    built = tmp_path / "built"
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", built, *options], input=source, text=True, check=True)
    done = check(built)
    assert done.returncode == (1 if fault else 0), done.stderr
    assert (fault or "") in done.stderr


def test_a_file_that_is_no_program_fails():
    assert check(SCRIPT).returncode != 0
