"""Tests `.ci/install` on small bundles of scripts. The deep group `archive` installs the real one."""

import fcntl
import hashlib
import shutil
import subprocess
from pathlib import Path

import pytest

INSTALLER = Path(__file__).parents[2] / ".ci/install"


def bundle(parent, version, model_status=0):
    folder = parent / f"bundle {version}"
    script = f'#!/bin/sh\n[ "$1" != model ] || exit {model_status}\necho attestry {version}\n'
    sums = ""
    for name in ("attestry", "attestry-verify", "models/names/attestry-names", "browser/a module"):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(script)
        (folder / name).chmod(0o700)
        sums += f"{hashlib.sha256(script.encode()).hexdigest()}  ./{name}\n"
    (folder / "SHA256SUMS").write_text(sums)
    (folder / "attestry-names").symlink_to("models/names/attestry-names")
    shutil.copy(INSTALLER, folder)
    return folder


def install(folder, prefix):
    return subprocess.run([folder / "install", f"--prefix={prefix}"], capture_output=True, text=True, timeout=300)


def versions(prefix):
    return {subprocess.check_output([it, "--version"], text=True).split()[1] for it in (prefix / "bin").iterdir()}


@pytest.fixture
def prefix(tmp_path):
    prefix = tmp_path / "my prefix"
    assert install(bundle(tmp_path, 1), prefix).returncode == 0
    return prefix


@pytest.mark.parametrize("fault", ["damaged", "missing", "model", "build", "locked"])
def test_a_failed_installation_leaves_the_previous_one_working(tmp_path, prefix, fault):
    new = bundle(tmp_path, 2, model_status=int(fault == "model"))
    before = sorted(prefix.rglob("*"))
    with (prefix / "lib/attestry/.lock").open() as lock:
        if fault == "damaged":
            (new / "browser/a module").write_text("cut")
        elif fault == "missing":
            (new / "attestry-verify").unlink()
        elif fault == "build":
            (new / "bundle").symlink_to(shutil.which("false"))
        elif fault == "locked":
            fcntl.flock(lock, fcntl.LOCK_EX)
        failed = install(new, prefix)
    assert failed.returncode != 0 and "Installed" not in failed.stdout
    assert versions(prefix) == {"1"} and sorted(prefix.rglob("*")) == before


def test_upgrades_keep_one_earlier_version_and_neither_copy_nor_delete_users_files(tmp_path, prefix):
    home = prefix / "lib/attestry"
    own = (home / "current/ledger.db").resolve()
    own.write_text("mine")
    (home / ".staging/left by a kill").mkdir(parents=True)
    for version in (2, 3):
        new = bundle(tmp_path, version)
        (new / "admin.pem").write_text("secret")
        assert install(new, prefix).returncode == 0
        assert versions(prefix) == {str(version)}
    assert list(own.parent.iterdir()) == [own]
    assert "attestry 2" in (home / "previous/attestry").read_text()
    assert not list(prefix.rglob("admin.pem"))
    assert (home / "current/attestry").stat().st_mode & 0o777 == 0o755


def test_installing_again_repairs_damage_and_otherwise_copies_nothing(tmp_path, prefix):
    current = prefix / "lib/attestry/current"
    first = current.resolve()
    assert "intact" in install(tmp_path / "bundle 1", prefix).stdout and current.resolve() == first
    (current / "browser/a module").unlink()
    assert install(tmp_path / "bundle 1", prefix).returncode == 0
    assert (current / "browser/a module").is_file()
