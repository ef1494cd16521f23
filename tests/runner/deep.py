"""The groups of `--deep`: checks that take too long for every run, or need more tools."""

import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from . import fuzz_seeds, fuzzing, packages, released, semver, tools
from .checks import Checks, skipping
from .paths import CORES, NAMES_MANIFEST, PROGRAM, ROOT, TARGET, VENV
from .steps import Context, Step, command

CARGO_DENY_VERSION = "0.20.2"
CARGO_MACHETE_VERSION = "0.9.2"
SMALL_MODEL = TARGET / "small-model.gguf"
SWEEP_SIZES = {"ATTESTRY_DEEP": "1", "ATTESTRY_FUZZ_ITERATIONS": "300000", "PROPTEST_CASES": "1024"}

# The ignored tests of the suite, by the group that runs them. The group `journeys` runs all that are not named here.
FAULT_SCHEDULES = ["faults::schedules::"]
NEED_SERVERS = ["cli::nginx::", "cli::nodes::", "cli::remote::", "cli::restore::", "faults::guards::"]
NEED_CLIENTS = ["cli::clients::", "cli::evaluation::"]
NEED_MODULE = ["cli::web::device::"]
NEED_BROWSERS = ["cli::web::engines::"]
NEED_ARCHIVE = ["cli::web::archive::"]
NEED_MODEL = ["cli::model::"]
NEED_SECOND_READER = ["cli::second_reader::"]

# Journeys that anonymize, which run again with the browser module.
ON_THE_MODULE = [f"cli::web::{module}::" for module in ("view", "submit", "parties", "mishaps", "task")]
ON_A_NODE = [f"api::{module}::" for module in ("sessions", "oidc", "witnesses", "scans", "takedown::holds")]


@dataclass(frozen=True)
class Group:
    summary: str
    steps: Callable[[Checks], list[Step]]
    programs: Sequence[tools.Tool] = ()


def _sweep_sizes() -> dict[str, str]:
    return {name: os.environ.get(name, size) for name, size in SWEEP_SIZES.items()}


def _sweeps(checks: Checks) -> list[Step]:
    options = {"arguments": ["--include-ignored"], "env": _sweep_sizes()}
    return [
        checks.crate_tests("long sweeps in the tests of the crates", is_unit=False, **options),
        checks.crate_tests("long sweeps in unit tests", is_unit=True, **options),
        checks.tests("long fuzzing of the program", "suite", ["fuzz::"], _sweep_sizes()),
        checks.tests("damage and crash sweeps", "suite", ["faults::detection::", "faults::kill::"], _sweep_sizes()),
    ]


def _fuzzing(checks: Checks) -> list[Step]:
    built = Step("building the fuzzer", fuzzing.build, checks.setup, slots=CORES)
    return [built, *(Step(f"fuzzing {it}", partial(fuzzing.check, target=it), [built]) for it in fuzz_seeds.TARGETS)]


def _journeys(checks: Checks) -> list[Step]:
    elsewhere = [*FAULT_SCHEDULES, *NEED_SERVERS, *NEED_CLIENTS, *NEED_MODULE, *NEED_MODEL, *NEED_SECOND_READER]
    elsewhere += [*NEED_BROWSERS, *NEED_ARCHIVE]
    return [
        checks.tests("long browser tests", "suite", ["--ignored", "cli::web::", *skipping(elsewhere)]),
        checks.tests("other long tests", "suite", ["--ignored", *skipping([*elsewhere, "cli::web::"])]),
    ]


def _faults(checks: Checks) -> list[Step]:
    installed = tools.install("nginx, MinIO and Vault", tools.SERVERS, [checks.programs])
    arguments = ["--ignored", *FAULT_SCHEDULES]
    return [installed, checks.tests("1,000 fault schedules", "suite", arguments, after=[installed])]


def _postgres(checks: Checks) -> list[Step]:
    return [
        checks.tests("all API tests on PostgreSQL", "suite", ["api::"], {"TEST_ENGINE": "postgres"}),
        checks.tests("more API tests on a node", "suite", ON_A_NODE, {"TEST_ENGINE": "node"}),
    ]


def _servers(checks: Checks) -> list[Step]:
    installed = tools.install("nginx, MinIO and Vault", tools.SERVERS, [checks.programs])
    return [
        installed,
        checks.tests("tests with real servers", "suite", ["--ignored", *NEED_SERVERS], after=[installed]),
    ]


def _clients(checks: Checks) -> list[Step]:
    installed = Step("client generators and dataset loaders", tools.deep_packages, [checks.python, checks.npm], slots=0)
    release = checks.tests("a release for the Python tests", "suite", ["cli::releases::"])
    sdist = Step("Python source distribution", packages.build_python_sdist, [installed])
    wheel = Step("Python wheel", packages.install_python_wheel, [sdist, checks.compiled])
    return [
        installed,
        release,
        sdist,
        wheel,
        Step("all tests of the Python wheel", lambda context: packages.python_tests(context, ""), [wheel, release]),
        checks.tests("generated clients and loaders", "suite", ["--ignored", *NEED_CLIENTS], after=[wheel]),
    ]


def _browser_module(checks: Checks) -> list[Step]:
    built = command("browser module", ".ci/browser-module", after=checks.setup)
    module = {"TEST_BROWSER_MODULE": str(TARGET / "browser")}
    return [
        built,
        checks.tests("journeys on the browser module", "suite", ON_THE_MODULE, module, [built]),
        checks.tests("tests of the browser module", "suite", ["--ignored", *NEED_MODULE], after=[built]),
    ]


def _browsers(checks: Checks) -> list[Step]:
    installed = tools.install("Firefox and WebKitGTK", tools.BROWSERS, [checks.programs])
    built = command("browser module", ".ci/browser-module", after=checks.setup)
    arguments = ["--ignored", *NEED_BROWSERS]
    return [installed, built, checks.tests("the journey in each browser", "suite", arguments, after=[installed, built])]


def _archive(checks: Checks) -> list[Step]:
    linters = tools.install("actionlint, ShellCheck and debootstrap", tools.RELEASE_TOOLS, [checks.programs])
    # Unoptimized: this checks what is shipped, not how fast it is.
    folder = TARGET / "test-archive"
    built = command("release archive", ".ci/release-archive", folder, "--profile", "dev", after=checks.setup)
    return [
        linters,
        command("lints of the workflows", "actionlint", after=[linters]),
        command("lints of the release scripts", "shellcheck", *sorted((ROOT / ".ci").iterdir()), after=[linters]),
        built,
        checks.tests("the journey from the archive", "suite", ["--ignored", *NEED_ARCHIVE], after=[built]),
        command("the demo in a minimal Debian system", "tests/bare-root", folder, after=[built, linters]),
    ]


def _name_model(checks: Checks) -> list[Step]:
    scope = ("--locked", "--release", "--manifest-path", NAMES_MANIFEST, "--target-dir", TARGET)
    arguments = ("cargo", "test", *scope, "--no-fail-fast", "--", "--include-ignored")
    built = command("tests of attestry-names", *arguments, after=checks.setup)
    return [built, checks.tests("scanning with the name model", "suite", ["--ignored", *NEED_MODEL], after=[built])]


def _second_reader(checks: Checks) -> list[Step]:
    server = tools.install("llama-server", [tools.LLAMA], [checks.programs])
    installed = Step("the model converter", tools.deep_packages, [checks.python, checks.npm], slots=0)
    converter = (VENV / "python", "tests/small_model.py", SMALL_MODEL)
    converted = command("a small language model", *converter, after=[installed])
    arguments, model = ["--ignored", *NEED_SECOND_READER], {"TEST_LANGUAGE_MODEL": str(SMALL_MODEL)}
    tested = checks.tests("the second reader on llama-server", "suite", arguments, model, [converted, server])
    return [server, installed, converted, tested]


def _audit(context: Context) -> None:
    deny = (tools.cargo_tool(context, "cargo-deny", CARGO_DENY_VERSION), "--log-level", "error")
    manifests = ("Cargo.toml", NAMES_MANIFEST)
    for manifest in manifests:
        context.run(*deny, "--manifest-path", manifest, "check", "bans", "licenses", "sources")
    context.run(tools.cargo_tool(context, "cargo-machete", CARGO_MACHETE_VERSION), "--with-metadata", ".")
    # Fetching needs GitHub, so an existing copy of the database is used as it is.
    database = Path(os.environ.get("CARGO_HOME", Path.home() / ".cargo")) / "advisory-dbs"
    if not any(database.glob("*/crates")):
        context.download(*deny, "fetch", "db")
    for manifest in manifests:
        context.run(*deny, "--manifest-path", manifest, "--offline", "check", "advisories")


def _dependencies(checks: Checks) -> list[Step]:
    everything = ("cargo", "clippy", "--locked", "--quiet", "--workspace", "--all-targets", "--", "-D", "warnings")
    return [
        Step("licenses, sources, unused dependencies and advisories", _audit, [checks.compiler]),
        command("lints of all targets, with benchmarks", *everything, after=checks.setup),
    ]


def _install(checks: Checks) -> list[Step]:
    package = command("installing from a package", "tests/install", "package", after=checks.setup)
    return [package, command("installing from git", "tests/install", "git", after=[package])]


def _released_tools(checks: Checks) -> list[Step]:
    installed = Step("request token libraries", tools.deep_packages, [checks.python, checks.npm], slots=0)
    steps, after = [installed], [*checks.setup, installed]
    for commit in packages.FORMAT_VERSIONS:
        # One build at a time.
        built = Step(f"building {commit}", partial(released.build, commit=commit), after)
        after = [built]
        steps += [built, Step(f"the tools of {commit}", partial(released.journey, commit=commit), after)]
    return steps


def _semver(checks: Checks) -> list[Step]:
    return [Step("cargo-semver-checks", semver.check, checks.setup, slots=CORES)]


def _soak(checks: Checks) -> list[Step]:
    # The overload opens 3,000 connections.
    script = 'ulimit -n 8192 && exec "$0" bench soak'
    return [command("twenty minutes of load, then an overload", "bash", "-c", script, PROGRAM, after=checks.setup)]


GROUPS = {
    "sweeps": Group("longer fuzzing, property tests and damage sweeps", _sweeps),
    "fuzzing": Group("ten minutes of coverage-guided fuzzing for each of 16 parsers", _fuzzing),
    "journeys": Group("long journeys and 40 more seeds of the model test", _journeys),
    "faults": Group("500 fault schedules, and 500 with a replica", _faults, tools.SERVERS),
    "postgres": Group("all API tests on PostgreSQL, and more of them on a node", _postgres),
    "servers": Group("three nodes with nginx, MinIO and Vault", _servers, tools.SERVERS),
    "clients": Group("the Python packages, generated clients, Schemathesis and dataset loaders", _clients),
    "browser-module": Group("builds the browser module, and repeats the journeys on it", _browser_module),
    "browsers": Group("the contractor's journey with the module in Firefox and WebKitGTK", _browsers, tools.BROWSERS),
    "archive": Group("builds the release archive, installs it and submits work", _archive, tools.RELEASE_TOOLS),
    "name-model": Group("builds the name model's program, and downloads the models", _name_model),
    "second-reader": Group("the second reader against llama-server with a small model", _second_reader, [tools.LLAMA]),
    "dependencies": Group("cargo-deny, cargo-machete, and Clippy on the benchmarks", _dependencies),
    "install": Group("installs from a package and from git", _install),
    "released-tools": Group("builds released commits, and runs them against this service", _released_tools),
    "semver": Group("compares the libraries' interfaces with those of the releases", _semver),
    "soak": Group("twenty minutes of load, then an overload", _soak),
}
