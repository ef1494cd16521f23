"""The tools of released commits, built from the git history and run against the current service."""

import shutil
from pathlib import Path

from .packages import FORMAT_VERSIONS
from .paths import PROGRAM, ROOT, TARGET, TOOLS, VENV
from .steps import Context

BUILDS = TARGET / "released"
# In every release, the profiles are the last part of the workspace's manifest.
PROFILES = "[profile.dev]\n"


def kept(commit: str) -> Path:
    """The directory that keeps a release's program, and its Python package in `python/`."""
    return TOOLS / "released" / commit


def check_out(context: Context, commit: str) -> Path:
    """Unpacks a release, and gives it the current profiles, so that Cargo can reuse compiled dependencies."""
    source = BUILDS / commit
    shutil.rmtree(source, ignore_errors=True)
    source.mkdir(parents=True)
    context.run("git", "archive", "--output", source / "source.tar", commit)
    # The releases share a target directory. With the commit's times, Cargo would keep another release's crates.
    context.run("tar", "-xmf", "source.tar", cwd=source)
    released, _ = (source / "Cargo.toml").read_text().split(PROFILES)
    _, current = (ROOT / "Cargo.toml").read_text().split(PROFILES)
    (source / "Cargo.toml").write_text(released + PROFILES + current)
    return source


def build(context: Context, commit: str) -> None:
    if (kept(commit) / "attestry").exists():
        return
    source, target = check_out(context, commit), BUILDS / "target"
    # Cargo puts no hash in the name of a shared library, so this one would overwrite the current one.
    manifest = source / "crates/python/Cargo.toml"
    manifest.write_text(manifest.read_text().replace('"attestry_native"', '"released_native"'))
    packages = ("--package", "attestry", "--package", "attestry-python", "--lib", "--bins")
    settings = {
        # Dependencies come from the current build, and only the results go to `target`.
        "CARGO_BUILD_BUILD_DIR": str(TARGET),
        # This changes only the workspace's own crates. Their file names then differ from those of the current crates.
        "CARGO_PROFILE_DEV_OVERFLOW_CHECKS": "false",
        "CARGO_INCREMENTAL": "0",
    }
    context.run("cargo", "build", *packages, "--locked", "--quiet", "--target-dir", target, env=settings, cwd=source)
    package = kept(commit) / "python/attestry"
    shutil.copytree(source / "crates/python/attestry", package, dirs_exist_ok=True)
    [library] = [it for it in (target / "debug").glob("libreleased_native.*") if it.suffix in (".so", ".dylib")]
    shutil.copy(library, package / "_native.abi3.so")
    shutil.copy(target / "debug/attestry", kept(commit))
    shutil.rmtree(source)


def journey(context: Context, commit: str) -> None:
    script = ROOT / "tests/compat/journey.py"
    context.run(VENV / "python", script, kept(commit), PROGRAM, str(FORMAT_VERSIONS[commit]))
