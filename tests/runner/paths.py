"""Where the runner finds and keeps things."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Installed tools. Tests refer to this folder too.
TOOLS = ROOT / "tests/.tools"
VENV = TOOLS / "venv/bin"
TARGET = (ROOT / os.environ.get("CARGO_TARGET_DIR", "target")).resolve()
PROGRAM = TARGET / "debug/attestry"
# The whole output of each step of the last run.
LOGS = TARGET / "test-logs"

# The two workspaces beside the main one.
NAMES_MANIFEST = "crates/names/Cargo.toml"
BINDGEN_MANIFEST = "crates/wasm/bindgen/Cargo.toml"

CORES = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
