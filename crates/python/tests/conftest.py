"""What a consumer holds, as `cargo test -p attestry --test suite cli::releases::` leaves it: all of it is real."""

import os
import shutil
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).parents[3]
HELD = Path(os.environ.get("CARGO_TARGET_DIR", REPOSITORY / "target")) / "tmp" / "consumer"


@pytest.fixture
def held(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A directory of one's own with `log.policy`, `release/`, `pack.zip` and `receipt.cose`; the current one.

    `log.state` is what `attestry sync` kept after one of the two members was withdrawn.
    """
    assert HELD.is_dir(), f"{HELD} is not there: run `cargo test -p attestry --test suite cli::releases::` first"
    shutil.copytree(HELD, tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def mail(held: Path) -> Path:
    """A released file: what was asked for in the first submission."""
    found = sorted(held.glob("release/submissions/*/request/request/mail.txt"))
    assert len(found) == 2
    return found[0]
