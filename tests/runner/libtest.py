"""Runs a Rust test binary, and reads its results."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from functools import cache

from .build import TestBinary
from .paths import CORES, ROOT
from .steps import Context, Failure, TestResult


def run_tests(
    context: Context,
    binary: TestBinary,
    arguments: Sequence[str] = (),
    *,
    env: Mapping[str, str] | None = None,
    threads: int = CORES,
    may_be_empty: bool = False,
) -> None:
    """Adds the results to the step, and logs the output of each test that fails."""
    # The harness reports times only as an unstable option, which RUSTC_BOOTSTRAP allows. Nothing is compiled with it.
    settings = {"RUSTC_BOOTSTRAP": "1", "CARGO_MANIFEST_DIR": str(binary.folder), "CARGO": shutil.which("cargo") or ""}
    if binary.is_unit:
        settings |= _library_path()
    options = ("-Zunstable-options", "--format=json", "--report-time", f"--test-threads={threads}")
    label = f" [{env['TEST_ENGINE']}]" if env and "TEST_ENGINE" in env else ""
    running: set[str] = set()
    count = len(context.tests)
    try:
        for line in context.lines(
            binary.path, *options, *arguments, env={**settings, **(env or {})}, cwd=binary.folder
        ):
            event = _test_event(line)
            if event is None:
                if not line.startswith('{ "type": "suite"'):
                    context.log(line)
            elif event["event"] == "started":
                running.add(event["name"])
            elif event["event"] != "timeout":
                running.discard(event["name"])
                if event["event"] != "ignored":
                    _record(context, f"{binary.name}: {event['name']}{label}", event)
    except Failure:
        if running:
            context.log(f"These tests were running when the binary ended: {', '.join(sorted(running))}")
        raise
    if len(context.tests) == count and not may_be_empty:
        raise Failure(f"No test of {binary.name} matches: {' '.join(arguments)}")


def list_tests(context: Context, binary: TestBinary, arguments: Sequence[str] = ()) -> list[str]:
    listed = context.lines(binary.path, "--list", "--format=terse", *arguments, cwd=binary.folder)
    return [line.removesuffix(": test") for line in listed]


@cache
def _library_path() -> dict[str, str]:
    """The unit tests of a procedural macro load Rust's standard library dynamically."""
    variable = "DYLD_FALLBACK_LIBRARY_PATH" if sys.platform == "darwin" else "LD_LIBRARY_PATH"
    folder = subprocess.check_output(["rustc", "--print", "target-libdir"], cwd=ROOT, text=True).strip()
    return {variable: os.pathsep.join(filter(None, [folder, os.environ.get(variable)]))}


def _test_event(line: str) -> dict | None:
    """A child process of a test can write to the same line, so the event need not start it."""
    start = line.find('{ "type": "test"')
    return json.JSONDecoder().raw_decode(line, start)[0] if start >= 0 else None


def _record(context: Context, name: str, event: dict) -> None:
    passed = event["event"] == "ok"
    context.tests.append(TestResult(name, passed, event.get("exec_time", 0.0)))
    if not passed:
        context.log(f"---- {name} ----\n{event.get('stdout', '')}{event.get('message', '')}")
