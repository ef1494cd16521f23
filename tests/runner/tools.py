"""Finds the programs and packages that the checks need, and installs those that it can."""

import hashlib
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path

from .paths import ROOT, TOOLS, VENV
from .steps import Context, Failure, Step


def _succeeds(*command: str, printing: str = "") -> bool:
    try:
        done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, cwd=ROOT)
    except OSError:
        return False
    return done.returncode == 0 and (not printing or printing in done.stdout.split())


@dataclass(frozen=True)
class Tool:
    name: str
    # The Debian packages that provide it, or the conda-forge package if `is_conda`.
    packages: str
    # By default, a tool is present if its name is on the path.
    probe: Callable[[], object] | None = None
    is_conda: bool = False
    is_optional: bool = False

    def is_present(self) -> bool:
        return bool(self.probe() if self.probe else shutil.which(self.name))


def _has_postgres() -> bool:
    # Debian keeps the server's programs off the path.
    return bool(shutil.which("initdb")) or any(Path("/usr/lib/postgresql").glob("*/bin/initdb"))


def _has_office() -> bool:
    """Debian packages each component separately, so `soffice` alone may open no spreadsheet."""
    program = shutil.which("soffice")
    if program is None:
        return False
    components = {file.stem for file in Path(program).resolve().parents[1].glob("share/registry/*.xcd")}
    return not components or components >= {"writer", "calc", "impress", "draw"}


COMPILER = Tool("cc", "gcc libc6-dev")
BASIC = [
    COMPILER,
    Tool("git", "git"),
    Tool("kill", "procps"),
    Tool("openssl", "openssl"),
    Tool("Python's venv module", "python3-venv", lambda: find_spec("ensurepip")),
    Tool("node", "nodejs"),
    Tool("npm", "npm"),
    Tool("chromedriver", "chromium chromium-driver"),
    # Without it, the browser tests use the full browser, which is slower.
    Tool("chromium-headless-shell", "chromium-headless-shell", is_optional=True),
    Tool(
        "tesseract", "tesseract-ocr tesseract-ocr-eng", lambda: _succeeds("tesseract", "--list-langs", printing="eng")
    ),
    Tool("exiftool", "libimage-exiftool-perl"),
    Tool(
        "LibreOffice", " ".join(f"libreoffice-{it}-nogui" for it in ("writer", "calc", "impress", "draw")), _has_office
    ),
    Tool("pdftotext", "poppler-utils"),
    Tool("qpdf", "qpdf"),
    Tool("PostgreSQL", "postgresql", _has_postgres),
    Tool("pgbouncer", "pgbouncer"),
    Tool("pgbackrest", "pgbackrest"),
]
LLAMA = Tool("llama-server", "llama.cpp", is_conda=True)
BROWSERS = [
    Tool("Firefox", "firefox-esr", lambda: shutil.which("firefox-esr") or shutil.which("firefox")),
    Tool("geckodriver", "geckodriver", is_conda=True),
    Tool("WebKitWebDriver", "webkit2gtk-driver"),
    Tool("xvfb-run", "xvfb xauth"),
]
RELEASE_TOOLS = [
    Tool("actionlint", "actionlint", is_conda=True),
    Tool("shellcheck", "shellcheck"),
    Tool("debootstrap", "debootstrap"),
]
SERVERS = [
    Tool("nginx", "nginx-light"),
    Tool("curl", "curl"),
    Tool("minio", "minio-server", is_conda=True),
    Tool("vault", "vault", is_conda=True),
]


def extend_path() -> None:
    # Debian installs pgbouncer and nginx in /usr/sbin.
    optional = (*SERVERS, *BROWSERS, *RELEASE_TOOLS, LLAMA)
    folders = ["/usr/sbin", *(str(TOOLS / tool.name / "bin") for tool in optional if tool.is_conda)]
    os.environ["PATH"] = os.pathsep.join([os.environ["PATH"], *folders])


def _can_install(tool: Tool) -> bool:
    if tool.is_conda:
        return shutil.which("micromamba") is not None
    return os.geteuid() == 0 and shutil.which("apt-get") is not None


def advice(missing: Sequence[Tool]) -> list[str]:
    """Names these tools, and says how to install them."""
    lines = []
    if system := [tool for tool in missing if not tool.is_conda]:
        lines.append(f"missing: {', '.join(tool.name for tool in system)}. On Debian, install with:")
        lines.append(f"    sudo apt-get install {' '.join(tool.packages for tool in system)}")
    for tool in missing:
        if tool.is_conda:
            remedy = f"Put it on the path, or install micromamba, which fetches {tool.packages} from conda-forge."
            lines.append(f"missing: {tool.name}. {remedy}")
    return lines


def obstacles(tools: Sequence[Tool]) -> list[str]:
    """What the user has to install before a run can start. Empty if the runner can do the rest."""
    lines = []
    if not _succeeds("cargo", "--version"):
        lines.append("missing: cargo. Install Rust 1.95 or newer: https://rustup.rs")
    else:
        for component, program in (("rustfmt", "rustfmt"), ("clippy", "clippy-driver")):
            if not _succeeds(program, "--version"):
                lines.append(f"missing: {component}. Install it with: rustup component add {component}")
    missing = [tool for tool in tools if not tool.is_present() and not _can_install(tool)]
    return lines + advice(missing) if any(not tool.is_optional for tool in missing) else lines


def install(name: str, tools: Sequence[Tool], after: Sequence[Step] = ()) -> Step:
    def action(context: Context) -> None:
        missing = [tool for tool in tools if not tool.is_present()]
        required = [tool for tool in missing if not tool.is_optional]
        # Separately, because a distribution may lack an optional package.
        for group in (required, [tool for tool in missing if tool.is_optional and _can_install(tool)]):
            try:
                _install(context, group)
            except Failure as error:
                context.log(str(error))
        if missing := [tool for tool in required if not tool.is_present()]:
            raise Failure("\n".join(advice(missing)))

    return Step(name, action, after, slots=0, is_required=True)


def _install(context: Context, missing: Sequence[Tool]) -> None:
    if packages := [package for tool in missing if not tool.is_conda for package in tool.packages.split()]:
        context.download("apt-get", "update", "-qq")
        context.download("apt-get", "install", "-y", "-qq", *packages, env={"DEBIAN_FRONTEND": "noninteractive"})
    for tool in missing:
        if tool.is_conda:
            source = ("--override-channels", "--channel", "conda-forge", tool.packages)
            context.download("micromamba", "create", "--yes", "--quiet", "--prefix", TOOLS / tool.name, *source)


def _once(stamp: Path, source: Path, action: Callable[[], None]) -> None:
    """Does `action` unless it has succeeded for the present content of `source`."""
    wanted = hashlib.sha256(source.read_bytes()).hexdigest()
    if not stamp.is_file() or stamp.read_text() != wanted:
        action()
        stamp.write_text(wanted)


def python_packages(context: Context) -> None:
    def create() -> None:
        context.run(sys.executable, "-m", "venv", "--clear", VENV.parent)
        _pip_install(context, "tests/requirements.txt")

    _once(VENV.parent / "installed", ROOT / "tests/requirements.txt", create)


def deep_packages(context: Context) -> None:
    """Dataset loaders, the client generators and Schemathesis."""
    source = "tests/requirements-deep.txt"
    _once(VENV.parent / "installed-deep", ROOT / source, lambda: _pip_install(context, source))
    _npm_install(context, ROOT / "tests/clients")


def _pip_install(context: Context, requirements: str) -> None:
    # Tests import a small part of these packages, and Python compiles that part on first use.
    options = ("--quiet", "--disable-pip-version-check", "--no-compile")
    context.download(VENV / "pip", "install", *options, "-r", requirements)


def npm_packages(context: Context) -> None:
    """The identity provider for the API tests, the accessibility checker, ESLint and TypeScript."""
    for folder in ("oidc", "axe", "lint"):
        _npm_install(context, ROOT / "tests" / folder)


def _npm_install(context: Context, folder: Path) -> None:
    options = ("--ignore-scripts", "--no-audit", "--no-fund", "--loglevel", "error")
    stamp, lock = folder / "node_modules/installed", folder / "package-lock.json"
    _once(stamp, lock, lambda: context.download("npm", "ci", "--prefix", folder, *options))


def cargo_tool(context: Context, name: str, version: str) -> str:
    """A program from crates.io in exactly this version. It is built without optimization, which is quicker overall."""
    built = str(TOOLS / "bin" / name)
    for candidate in (built, name):
        if _succeeds(candidate, "--version", printing=version):
            return candidate
    options = ("--version", f"={version}", "--locked", "--force", "--quiet", "--debug", "--root", TOOLS)
    settings = {"CARGO_PROFILE_DEV_DEBUG": "false", "CARGO_TARGET_DIR": str(TOOLS / "target")}
    context.download("cargo", "install", name, *options, env=settings)
    shutil.rmtree(TOOLS / "target")
    return built
