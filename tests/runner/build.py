"""The one build that lints our code and compiles the program and all tests."""

import json
import os
import tempfile
from dataclasses import dataclass
from pathlib import Path

import tomllib

from .paths import ROOT, TARGET
from .steps import Context, Failure

WRAPPER = str(ROOT / "tests/lint/rustc-wrapper")


@dataclass(frozen=True)
class TestBinary:
    name: str
    path: Path
    # The folder of its package, where Cargo would run it.
    folder: Path
    # Whether it holds the tests inside a crate's source, rather than those of a `tests` folder.
    is_unit: bool


class Build:
    def __init__(self) -> None:
        self.binaries: list[TestBinary] = []
        self._warnings: list[str] = []
        self._cc_library = ""
        self._with_doctests: set[str] = set()

    def compile(self, context: Context) -> None:
        if unlinted := self._cargo(context):
            # A plain `cargo test` built these, without Clippy. The program does not depend on them, so it stays built.
            for path in unlinted:
                path.unlink()
            self._cargo(context)

    def require_shared(self, context: Context) -> None:
        """Fails if the README's `cargo run` would have to compile anything after this build."""
        try:
            context.run(
                "cargo", "build", "--locked", "--quiet", env={"RUSTC_WRAPPER": WRAPPER, "REFUSE_TO_COMPILE": "1"}
            )
        except Failure:
            raise Failure(
                "The program and the tests do not share their build. See docs/development/testing.md."
            ) from None

    def require_no_warnings(self, context: Context) -> None:
        self._lint_build_script(context)
        if self._warnings:
            context.log("".join(dict.fromkeys(self._warnings)))
            raise Failure("Warnings count as failures.")

    def _lint_build_script(self, context: Context) -> None:
        """It has no unit tests, and building it again with Clippy would rebuild the program."""
        lints = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["lints"]["clippy"]
        levels = [f"--{level}=clippy::{lint}" for lint, level in lints.items()]
        libraries = (f"--extern=cc={self._cc_library}", f"-Ldependency={TARGET / 'debug/deps'}")
        with tempfile.TemporaryDirectory() as folder:
            options = ("--crate-name=build_script_build", "--edition=2024", "--emit=metadata", f"--out-dir={folder}")
            context.run("clippy-driver", "src/build.rs", *options, *libraries, *levels, "--deny=warnings")

    def run_doctests(self, context: Context) -> None:
        # Naming the program too keeps the features, and so the build, the same.
        packages = [f"--package={package}" for package in ("attestry", *sorted(self._with_doctests))]
        context.run("cargo", "test", "--locked", "--doc", *packages)

    def named(self, name: str) -> TestBinary:
        return next(binary for binary in self.binaries if binary.name == name)

    def _cargo(self, context: Context) -> list[Path]:
        """Returns the files that are up to date but have not been linted."""
        self.binaries, self._warnings, unlinted = [], [], []
        settings = {
            "RUSTC_WRAPPER": WRAPPER,
            "USER_RUSTC_WRAPPER": os.environ.get("RUSTC_WRAPPER", ""),
            "CLIPPY_INCREMENTAL_DIR": str(TARGET / "debug/incremental/clippy"),
        }
        arguments = ("--locked", "--workspace", "--no-run", "--quiet", "--timings", "--message-format=json")
        for line in context.lines("cargo", "test", *arguments, env=settings):
            message = json.loads(line) if line.startswith("{") else {"reason": None}
            if message["reason"] == "compiler-message":
                is_warning = message["message"]["level"] == "warning"
                (self._warnings.append if is_warning else context.log)(message["message"]["rendered"])
            elif message["reason"] == "compiler-artifact":
                target, is_test = message["target"], message["profile"]["test"]
                if target["name"] == "cc":
                    self._cc_library = message["filenames"][0]
                if is_test and target["doctest"]:
                    self._with_doctests.add(message["package_id"])
                if is_test:
                    self.binaries.append(_test_binary(message))
                if is_test or target["kind"] == ["example"] or target["name"] == "attestry_native":
                    unlinted += _unlinted(Path(message["filenames"][0]), is_fresh=message["fresh"])
        return unlinted


def _test_binary(artifact: dict) -> TestBinary:
    folder, target = Path(artifact["manifest_path"]).parent, artifact["target"]
    is_unit = target["kind"] != ["test"]
    crate = "attestry" if folder == ROOT else folder.name
    name = f"{crate} {'main' if target['kind'] == ['bin'] else 'unit'}" if is_unit else target["name"]
    return TestBinary(name, Path(artifact["executable"]), folder, is_unit)


def _unlinted(output: Path, *, is_fresh: bool) -> list[Path]:
    """Records an output that Clippy has just built. Returns the files of an output that has no such record."""
    stamp, built = TARGET / "debug/linted" / output.name, str(output.stat().st_mtime_ns)
    if not is_fresh:
        stamp.parent.mkdir(exist_ok=True)
        stamp.write_text(built)
    if stamp.is_file() and stamp.read_text() == built:
        return []
    # Cargo reports some files under a second, linked name, and checks only the first.
    folders = {output.parent, TARGET / "debug/deps"}
    return [path for folder in folders for path in folder.glob(f"{output.stem}*") if path.samefile(output)]
