"""Compares the libraries' public interfaces with the last release's, using cargo-semver-checks."""

import shutil
from pathlib import Path

from . import released, tools
from .paths import ROOT
from .steps import Context

TOOL_VERSION = "0.51.0"
BASELINE = "3922034"
# One target directory for all crates. The tool would build the dependencies again for each.
TARGET = released.BUILDS / "rustdoc"
RUSTDOC = {
    "RUSTC_BOOTSTRAP": "1",
    "RUSTDOCFLAGS": "-Z unstable-options --output-format json --document-private-items --document-hidden-items"
    " --cap-lints allow",
}


def describe(context: Context, source: Path, into: Path) -> Path:
    """Writes rustdoc's JSON for each library of a workspace."""
    shutil.rmtree(TARGET / "doc", ignore_errors=True)
    options = ("--workspace", "--lib", "--no-deps", "--locked", "--quiet", "--target-dir", TARGET)
    context.run("cargo", "doc", *options, "--config", "build.incremental=false", env=RUSTDOC, cwd=source)
    shutil.rmtree(into, ignore_errors=True)
    into.parent.mkdir(parents=True, exist_ok=True)
    return Path(shutil.move(TARGET / "doc", into))


def baseline(context: Context) -> Path:
    kept = released.kept(BASELINE) / "rustdoc"
    return kept if kept.exists() else describe(context, released.check_out(context, BASELINE), kept)
