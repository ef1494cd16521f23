"""The tools of released commits, built from the git history and run against the current service."""

import shutil
from pathlib import Path

from .packages import FORMAT_VERSIONS
from .paths import PROGRAM, ROOT, TARGET, TOOLS, VENV
from .steps import Context

BUILDS = TARGET / "released"


def kept(commit: str) -> Path:
    """The directory that keeps a release's program, and its Python package in `python/`."""
    return TOOLS / "released" / commit


def check_out(context: Context, commit: str) -> Path:
    source = BUILDS / commit
    shutil.rmtree(source, ignore_errors=True)
    source.mkdir(parents=True)
    context.run("git", "archive", "--output", source / "source.tar", commit)
    # The releases share a target directory. With the commit's times, Cargo would keep another release's crates.
    context.run("tar", "-xmf", "source.tar", cwd=source)
    return source


def build(context: Context, commit: str) -> None:
    if (kept(commit) / "attestry").exists():
        return
    source, target = check_out(context, commit), BUILDS / "target"
    packages = ("--package", "attestry", "--package", "attestry-python", "--lib", "--bins")
    options = ("--locked", "--quiet", "--target-dir", target, "--config", "build.incremental=false")
    context.run("cargo", "build", *packages, *options, cwd=source)
    package = kept(commit) / "python/attestry"
    shutil.copytree(source / "crates/python/attestry", package, dirs_exist_ok=True)
    [library] = [it for it in (target / "debug").glob("libattestry_native.*") if it.suffix in (".so", ".dylib")]
    shutil.copy(library, package / "_native.abi3.so")
    shutil.copy(target / "debug/attestry", kept(commit))
    shutil.rmtree(source)


def journey(context: Context, commit: str) -> None:
    script = ROOT / "tests/compat/journey.py"
    context.run(VENV / "python", "-B", script, kept(commit), PROGRAM, str(FORMAT_VERSIONS[commit]))
