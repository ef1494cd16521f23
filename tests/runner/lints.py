"""Checks that only read the source: format, lints and dependency rules."""

import re

from .paths import BINDGEN_MANIFEST, NAMES_MANIFEST, ROOT, TARGET
from .steps import Context, Failure

SCRIPT_FOLDERS = (".ci", "tests", "tests/lint", "tests/support")

# Packages, and the crates that they must not depend on.
FORBIDDEN_DEPENDENCIES = [
    # The offline verifier has nothing that could open a socket or a database.
    (["attestry-verify"], r"(tokio|sqlx|axum|hyper)([-_][a-z-]+)?"),
    # The client, its library and the Python package build without any part of the server.
    (["attestry-client"], r"attestry-(connectors|export|http|log|service|store|vault|web)|sqlx|axum"),
    (["attestry-sdk", "attestry-python"], r"attestry(-(app|http|log|service|store|terminal|vault|web))?|sqlx|axum"),
    (["attestry-store"], r"cedar-policy"),
]
# These must not be rebuilt after an edit to the service, even with the features of the whole workspace.
INDEPENDENT_OF_SERVICE = {"attestry-api", "attestry-client", "attestry-sdk", "attestry-terminal", "attestry-python"}


def rust_format(context: Context) -> None:
    for scope in (["--all"], ["--manifest-path", NAMES_MANIFEST], ["--manifest-path", BINDGEN_MANIFEST]):
        context.run("cargo", "fmt", *scope, "--check", "--", "--color", "never")


def shell_syntax(context: Context) -> None:
    context.run("bash", "-n", ROOT / "install")
    for folder in SCRIPT_FOLDERS:
        for file in sorted((ROOT / folder).iterdir()):
            if file.is_file() and file.read_bytes().startswith((b"#!/usr/bin/env bash", b"#!/bin/sh")):
                context.run("bash", "-n", file)


def other_workspaces(context: Context) -> None:
    """They share no build with the main workspace, and a folder of their own lets them compile beside it."""
    for manifest in (NAMES_MANIFEST, BINDGEN_MANIFEST):
        scope = ("--all-targets", "--manifest-path", manifest, "--target-dir", TARGET / "lints")
        context.run("cargo", "clippy", "--locked", "--quiet", *scope, "--", "-D", "warnings")


def _packages(context: Context, *arguments: str) -> set[str]:
    tree = context.lines("cargo", "tree", "--locked", "--prefix", "none", "--edges", "normal", *arguments)
    return {line.split()[0] for line in tree if line}


def dependency_rules(context: Context) -> None:
    faults = []
    for packages, forbidden in FORBIDDEN_DEPENDENCIES:
        used = _packages(context, *(f"--package={package}" for package in packages))
        faults += [f"{packages[0]} must not depend on {name}" for name in used if re.fullmatch(forbidden, name)]
    dependents = _packages(context, "--workspace", "--invert", "attestry-service")
    faults += [f"{name} must not depend on attestry-service" for name in dependents & INDEPENDENT_OF_SERVICE]
    if faults:
        raise Failure("\n".join(sorted(faults)))
