"""Compares the libraries' public interfaces with those of releases, using cargo-semver-checks."""

import re
import shutil
import subprocess
from pathlib import Path

from . import released, tools
from .paths import ROOT
from .steps import Context, Failure

TOOL_VERSION = "0.51.0"
# Programs in tests/compat check the interfaces of the first two releases.
BASELINES = ("3922034", "b1bc309")
REVIEWED = ROOT / "tests/compat/semver-reviewed.txt"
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


def baseline(context: Context, commit: str) -> Path:
    kept = released.kept(commit) / "rustdoc"
    return kept if kept.exists() else describe(context, released.check_out(context, commit), kept)


def reviewed_findings(commit: str) -> set[str]:
    """The lines under `[commit]`. A finding that is harmless for one release may break another."""
    section = REVIEWED.read_text().partition(f"\n[{commit}]\n")[2].partition("\n[")[0]
    return {line for line in section.splitlines() if line and not line.startswith("#")}


def findings(context: Context, tool: str, released_json: Path, current_json: Path) -> list[str]:
    """What the tool reports about one library, without the places in the source."""
    files = ("--baseline-rustdoc", released_json, "--current-rustdoc", current_json)
    command = (tool, "semver-checks", *files, "--release-type", "minor", "--color", "never")
    done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    context.log(f"{current_json.stem}\n{done.stdout}{done.stderr}")
    lists = re.findall(r"^Failed in:\n((?:  .*\n)+)", done.stdout, re.MULTILINE)
    found = [re.sub(r",? (previously )?in (file )?\S+$", "", line.strip()) for line in "".join(lists).splitlines()]
    if done.returncode != 0 and not found:
        raise Failure(f"cargo-semver-checks could not compare {current_json.stem}")
    return found


def check(context: Context) -> None:
    tool = tools.cargo_tool(context, "cargo-semver-checks", TOOL_VERSION)
    baselines = {commit: baseline(context, commit) for commit in BASELINES}
    current, problems = describe(context, ROOT, TARGET / "current"), []
    for commit, earlier in baselines.items():
        libraries = earlier.glob("*.json")
        found = {line for json in libraries for line in findings(context, tool, json, current / json.name)}
        reviewed = reviewed_findings(commit)
        problems += [f"breaks {commit}: {line}" for line in sorted(found - reviewed)]
        problems += [f"no longer reported, so remove it from {REVIEWED.name}: {it}" for it in sorted(reviewed - found)]
    if problems:
        raise Failure("\n".join(problems))
