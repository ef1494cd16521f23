"""Runs a Rust test binary, and reads its results."""

import json
import shutil
from collections.abc import Mapping, Sequence

from .build import TestBinary
from .paths import CORES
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


def _test_event(line: str) -> dict | None:
    """A child process of a test can write to the same line, so the event need not start it."""
    start = line.find('{ "type": "test"')
    return json.JSONDecoder().raw_decode(line, start)[0] if start >= 0 else None


def _record(context: Context, name: str, event: dict) -> None:
    passed = event["event"] == "ok"
    context.tests.append(TestResult(name, passed, event.get("exec_time", 0.0)))
    if not passed:
        context.log(f"---- {name} ----\n{event.get('stdout', '')}{event.get('message', '')}")
