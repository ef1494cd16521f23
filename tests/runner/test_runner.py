"""The runner reports every failure, names missing tools before it builds, and leaves no process behind."""

import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from . import steps
from .build import TestBinary as Binary
from .libtest import run_tests
from .paths import ROOT
from .steps import Run, Step, command

TIMEOUT_SECONDS = 180


@pytest.fixture
def run(tmp_path, monkeypatch):
    monkeypatch.setattr(steps, "LOGS", tmp_path / "logs")
    return Run(slots=2)


def test_a_failure_is_counted_and_stops_only_what_needs_it(run, capsys):
    failing = command("failing", "sh", "-c", "echo the cause; exit 3")
    run.perform([failing, command("dependent", "true", after=[failing]), command("independent", "true")])
    assert run.finish() == 1
    printed = capsys.readouterr().out
    assert "the cause" in printed and "NOT RUN: dependent" in printed
    assert printed.endswith("\n1 passed, 2 failed\n")


def test_a_missing_program_fails(run):
    run.perform([command("absent", "/nowhere/program")])
    assert (run.finish(), run.failed) == (1, ["absent"])


def test_steps_run_side_by_side(run, tmp_path):
    os.mkfifo(tmp_path / "pipe")
    ends = [("writer", 'echo >"$0"'), ("reader", 'read -r _ <"$0"')]
    run.perform(
        [command(name, "timeout", str(TIMEOUT_SECONDS), "sh", "-c", it, tmp_path / "pipe") for name, it in ends]
    )
    assert (run.finish(), run.passed) == (0, 2)


def event(name, kind, more=""):
    return f'{{ "type": "test", "name": "{name}", "event": "{kind}"{more} }}'


@pytest.mark.parametrize(
    ("lines", "status", "passed", "failed", "shown"),
    [
        (["noise" + event("a", "ok", ', "exec_time": 7.5'), event("b", "ignored")], 0, 1, [], "7.5 s  fake: a"),
        ([event("a", "ok"), event("b", "failed", ', "stdout": "why"')], 101, 1, ["fake: b"], "why"),
        ([event("a", "ok"), event("b", "started")], 134, 1, ["tests"], "running when the binary ended: b"),
        ([], 0, 0, ["tests"], "No test of fake matches"),
    ],
)
def test_results_crashes_and_empty_filters_are_reported(run, tmp_path, capsys, lines, status, passed, failed, shown):
    (tmp_path / "output").write_text("".join(f"{line}\n" for line in lines))
    script = tmp_path / "fake"
    script.write_text(f"#!/bin/sh\ncat output\nexit {status}\n")
    script.chmod(0o755)
    run.perform([Step("tests", lambda context: run_tests(context, Binary("fake", script, tmp_path, False)))])
    assert (run.finish(), run.passed, run.failed) == (1 if failed else 0, passed, failed)
    assert shown in capsys.readouterr().out


def test_missing_tools_are_named_together_before_anything_is_built(tmp_path):
    for name in ("bash", "dirname"):
        (tmp_path / name).symlink_to(shutil.which(name))
    (tmp_path / "python3").symlink_to(sys.executable)
    environment = {"PATH": str(tmp_path), "CARGO_TARGET_DIR": str(tmp_path / "target")}
    done = subprocess.run([ROOT / "tests/run"], env=environment, capture_output=True, text=True)
    assert done.returncode == 1, done
    [remedy] = [line for line in done.stdout.splitlines() if "sudo apt-get install" in line]
    assert {"gcc", "qpdf", "chromium-driver"} <= set(remedy.split())
    assert "missing: cargo" in done.stdout and not (tmp_path / "target").exists()


# Starts a server that detaches itself and ignores SIGTERM, prints its ID and the temporary folder, and waits for input.
WORK = """
import os, subprocess, sys
from runner import supervisor

supervisor.GRACE_SECONDS = 1

def work():
    script = "trap '' TERM; sleep 600 >/dev/null 2>&1 & echo $! $TMPDIR"
    subprocess.run(["sh", "-c", script], start_new_session=True)
    sys.stdin.readline()
    return 7

sys.exit(supervisor.supervise(work))
"""


@pytest.mark.parametrize(("interrupt", "status"), [(None, 7), (signal.SIGINT, 130), (signal.SIGKILL, -9)])
def test_no_server_outlives_a_run(interrupt, status):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(
        [sys.executable, "-B", "-c", WORK], cwd=ROOT / "tests", start_new_session=True, **pipes
    ) as it:
        server, folder = it.stdout.readline().split()
        left = [Path("/proc", server), Path(folder)]
        assert all(path.exists() for path in left)
        if interrupt:
            os.killpg(it.pid, interrupt)
        else:
            it.stdin.close()
        assert it.wait(TIMEOUT_SECONDS) == status
        deadline = time.monotonic() + (TIMEOUT_SECONDS if interrupt == signal.SIGKILL else 0)
        while any(path.exists() for path in left):
            assert time.monotonic() < deadline, left
            time.sleep(0.05)
