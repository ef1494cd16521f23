"""Runs steps side by side, keeps their output, and counts the results."""

import os
import re
import shlex
import shutil
import subprocess
import threading
import time
import traceback
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from .paths import LOGS, ROOT

SLOWEST_SHOWN = 10
# How much of a failed step's output is printed. Its log has the rest.
FAILURE_LINES_MAX = 300

Argument = str | Path


class Failure(Exception):
    """A check failed. The message says why."""


@dataclass(frozen=True)
class TestResult:
    name: str
    passed: bool
    seconds: float


class Context:
    """What one running step writes to: its log, and the results of its tests."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.path = LOGS / (re.sub(r"\W+", "-", name).strip("-") + ".log")
        self.path.write_text("")
        self.tests: list[TestResult] = []

    def log(self, text: str) -> None:
        with self.path.open("a") as file:
            print(text, file=file)

    def lines(self, *command: Argument, env: Mapping[str, str] | None = None, cwd: Path = ROOT) -> Iterator[str]:
        """Yields a command's standard output, and logs its standard error. Fails if the command does."""
        shown = shlex.join(map(str, command))
        self.log(f"$ {shown}")
        with (
            self.path.open("a") as errors,
            subprocess.Popen(
                command,
                cwd=cwd,
                env={**os.environ, **(env or {})},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=errors,
                text=True,
                errors="replace",
            ) as process,
        ):
            assert process.stdout is not None
            for line in process.stdout:
                yield line.rstrip("\n")
        if process.returncode != 0:
            raise Failure(f"{Path(command[0]).name} ended with status {process.returncode}")

    def run(self, *command: Argument, env: Mapping[str, str] | None = None, cwd: Path = ROOT) -> None:
        for line in self.lines(*command, env=env, cwd=cwd):
            self.log(line)

    def download(self, *command: Argument, env: Mapping[str, str] | None = None) -> None:
        """Runs a command that needs a network, up to three times."""
        for pause in (5, 15):
            try:
                return self.run(*command, env=env)
            except Failure:
                time.sleep(pause)
        self.run(*command, env=env)


@dataclass(eq=False)
class Step:
    name: str
    action: Callable[[Context], object]
    # Steps that must have passed before this one starts.
    after: Sequence["Step"] = ()
    # How many of the run's slots it occupies. A step that mostly waits for the network takes none.
    slots: int = 1
    # Whether its failure ends the run at once.
    is_required: bool = False
    passed: bool | None = field(default=None, init=False)


def command(name: str, *arguments: Argument, after: Sequence[Step] = (), slots: int = 1) -> Step:
    return Step(name, lambda context: context.run(*arguments), after, slots)


class Run:
    """Steps start in the order given, as soon as their prerequisites have passed and enough slots are free."""

    def __init__(self, slots: int) -> None:
        shutil.rmtree(LOGS, ignore_errors=True)
        LOGS.mkdir(parents=True)
        self.slots = slots
        self.passed = 0
        self.failed: list[str] = []
        self.is_abandoned = False
        self._tests: list[TestResult] = []
        self._started = time.monotonic()
        self._changed = threading.Condition()

    def perform(self, steps: Sequence[Step]) -> None:
        waiting = [step for step in dict.fromkeys(steps) if step.passed is None]
        running: list[Step] = []
        with self._changed:
            while not self.is_abandoned:
                running = [step for step in running if step.passed is None]
                free = self.slots - sum(step.slots for step in running)
                ready = (step for step in waiting if all(it.passed is not None for it in step.after))
                step = next((it for it in ready if min(it.slots, self.slots) <= max(free, 0)), None)
                if step is None and not running:
                    assert not waiting, f"a prerequisite of {waiting[0].name} is not in the run"
                    return
                if step is None:
                    self._changed.wait()
                    continue
                waiting.remove(step)
                if blockers := [it.name for it in step.after if not it.passed]:
                    step.passed = False
                    self.failed.append(f"{step.name} (not run)")
                    self.say(f"NOT RUN: {step.name}, because it needs: {', '.join(blockers)}")
                else:
                    running.append(step)
                    threading.Thread(target=self._perform, args=[step], daemon=True).start()

    def _perform(self, step: Step) -> None:
        context, started, passed = Context(step.name), time.monotonic(), False
        try:
            step.action(context)
            passed = True
        except (Failure, OSError) as error:
            context.log(str(error))
        except Exception:
            context.log(traceback.format_exc())
        with self._changed:
            try:
                self._record(step, context, passed, time.monotonic() - started)
            except BrokenPipeError:
                self.is_abandoned = True
            finally:
                self._changed.notify()

    def _record(self, step: Step, context: Context, passed: bool, seconds: float) -> None:
        failed_tests = [test.name for test in context.tests if not test.passed]
        step.passed = passed and not failed_tests
        self._tests += context.tests
        self.passed += len(context.tests) - len(failed_tests) if context.tests else step.passed
        if step.passed:
            count = f"{len(context.tests)} tests, " if context.tests else ""
            return self.say(f"ok: {step.name} ({count}{seconds:.0f} s)")
        self.failed += failed_tests or [step.name]
        self.is_abandoned |= step.is_required
        self.say(f"FAILED: {step.name} (whole output: {os.path.relpath(context.path, ROOT)})")
        print(*context.path.read_text(errors="replace").splitlines()[-FAILURE_LINES_MAX:], sep="\n", flush=True)

    def say(self, text: str) -> None:
        minutes, seconds = divmod(int(time.monotonic() - self._started), 60)
        print(f"[{minutes:3}:{seconds:02}] {text}", flush=True)

    def finish(self) -> int:
        """Prints the summary, and returns the exit status."""
        timed = [f"{it.seconds:7.1f} s  {it.name}" for it in sorted(self._tests, key=lambda it: -it.seconds)]
        (LOGS / "times.txt").write_text("".join(f"{line}\n" for line in timed))
        if timed:
            print("\nSlowest tests:", *timed[:SLOWEST_SHOWN], sep="\n")
        if self.failed:
            print("\nFailed:", *self.failed, sep="\n  ")
        print(f"\n{self.passed} passed, {len(self.failed)} failed", flush=True)
        return 1 if self.failed else 0
