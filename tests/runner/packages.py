"""Checks of what users get besides the program: the Python package, and compatibility with released versions."""

import shutil
import subprocess
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from .paths import PROGRAM, ROOT, TARGET, TOOLS, VENV
from .steps import Context, Failure

PYTHON_PACKAGE = ROOT / "crates/python"
DISTRIBUTIONS = TOOLS / "wheels"
# The only release that had no PostgreSQL.
FIRST_RELEASE = "3f05c2b"
# The format version of each release.
FORMAT_VERSIONS = {FIRST_RELEASE: 1, "0cb4d98": 2, "3922034": 3, "b1bc309": 3}


def install_python_files(context: Context) -> None:
    """Puts the package's files where a wheel would, with the library of the tests' build."""
    [site] = map(Path, context.lines(VENV / "python", "-c", "import sysconfig; print(sysconfig.get_path('platlib'))"))
    for earlier in [site / "attestry", *site.glob("attestry_ledger-*.dist-info")]:
        shutil.rmtree(earlier, ignore_errors=True)
    shutil.copytree(PYTHON_PACKAGE / "attestry", site / "attestry")
    [library] = [it for it in (TARGET / "debug/examples").glob("libtested.*") if it.suffix in (".so", ".dylib")]
    shutil.copy(library, site / "attestry/_native.abi3.so")
    context.run(VENV / "python", PYTHON_PACKAGE / "tests/install_metadata.py", site)


def _require_license(package: Path, texts: list[bytes]) -> None:
    if (ROOT / "LICENSE").read_bytes() not in texts:
        raise Failure(f"{package.name} lacks the license text. Check license-files in crates/python/pyproject.toml.")


def build_python_sdist(context: Context) -> None:
    shutil.rmtree(DISTRIBUTIONS, ignore_errors=True)
    context.run(VENV / "maturin", "sdist", "--manifest-path", PYTHON_PACKAGE / "Cargo.toml", "--out", DISTRIBUTIONS)


def install_python_wheel(context: Context) -> None:
    """Builds the wheel from the source distribution, outside the checkout, so that a missing file fails the build."""
    [sdist] = DISTRIBUTIONS.glob("*.tar.gz")
    with TemporaryDirectory() as folder:
        source = Path(folder)
        # With the archive's fixed modification times, Cargo would reuse crates that it built from other sources.
        context.run("tar", "-xzmf", sdist, "-C", source, "--strip-components", "1")
        _require_license(sdist, [path.read_bytes() for path in source.glob("LICENSE")])
        # Not --locked: the lock file is that of the whole workspace, and Cargo has to drop the unused packages from it.
        build = ("--quiet", "--profile", "demo", "--auditwheel", "skip", "--interpreter", VENV / "python")
        context.run(VENV / "maturin", "build", *build, "--target-dir", TARGET, "--out", DISTRIBUTIONS, cwd=source)
    [wheel] = DISTRIBUTIONS.glob("*.whl")
    with zipfile.ZipFile(wheel) as archive:
        names = [name for name in archive.namelist() if name.endswith(".dist-info/licenses/LICENSE")]
        _require_license(wheel, [archive.read(name) for name in names])
    options = ("--quiet", "--disable-pip-version-check", "--no-deps", "--force-reinstall")
    context.run(VENV / "pip", "install", *options, wheel)


def python_types(context: Context) -> None:
    example = ROOT / "docs/examples/inspect_eval.py"
    context.run(VENV / "mypy", "--cache-dir", TOOLS / "mypy-package", "attestry", example, cwd=PYTHON_PACKAGE)


def python_tests(context: Context, markers: str) -> None:
    """Tests the installed package on the files that the tests of `cli::releases` leave."""
    context.run(VENV / "pytest", "--quiet", "--durations=10", "-m", markers, cwd=PYTHON_PACKAGE)


@contextmanager
def _database(name: str) -> Iterator[str]:
    """The URL of an empty database on a throwaway server."""
    script = ["bash", ROOT / "tests/support/postgres.sh"]
    with subprocess.Popen(script, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdin is not None and server.stdout is not None
        home = server.stdout.readline().strip()
        if home:
            print(f"CREATE DATABASE {name}", file=server.stdin, flush=True)
        if not server.stdout.readline():
            raise Failure("PostgreSQL did not start")
        yield f"postgres://postgres@localhost:5432/{name}?host={home}"


def releases() -> list[Path]:
    return sorted(check.parent for check in (ROOT / "tests/compat").glob("*/check"))


def released_version(context: Context, release: Path) -> None:
    """Checks the data, flags and routes of a released version against the program."""
    if release.name == FIRST_RELEASE:
        return context.run(release / "check", PROGRAM)
    with _database(f"released_{release.name}") as url:
        context.run(release / "check", PROGRAM, url)
        [version] = context.lines("psql", "-XAtc", "SELECT version FROM log_format", url)
    if int(version) != FORMAT_VERSIONS[release.name]:
        raise Failure(f"The upgrade on PostgreSQL gave the log format version {version}.")
