"""Parses the command line, checks for missing tools, and runs the steps."""

import argparse
import os
import sys

from . import tools
from .checks import Checks
from .deep import GROUPS
from .paths import CORES, ROOT, TOOLS
from .steps import Run
from .supervisor import supervise


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="tests/run",
        description="Without an option, runs everything that CI runs. The last line reads `N passed, N failed`.",
        epilog="groups of --deep:\n" + "\n".join(f"  {name:16}{group.summary}" for name, group in GROUPS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument(
        "--quick", action="store_true", help="format, lints, generated files, unit tests and one journey for each role"
    )
    mode.add_argument(
        "--update",
        nargs="*",
        metavar="KIND",
        help="rewrite the generated files: `text` (digests, schemas, tables and vectors), `pictures`, or both",
    )
    mode.add_argument(
        "--deep", nargs="*", metavar="GROUP", help="run these groups, or without a name the default run and all groups"
    )
    arguments = parser.parse_args()
    for given, known in ((arguments.update, ["text", "pictures"]), (arguments.deep, list(GROUPS))):
        for name in given or []:
            if name not in known:
                parser.error(f"unknown name {name!r}. Choose from: {', '.join(known)}")
    return arguments


def isolate() -> None:
    """Keeps the user's name model, saved login and service out of the tests."""
    os.chdir(ROOT)
    tools.extend_path()
    os.environ.setdefault("CARGO_TERM_COLOR", "never")
    os.environ.update(ATTESTRY_MODEL_DIR=str(TOOLS / "no-model"), XDG_STATE_HOME=str(TOOLS / "state"))
    # Without a cache, each of the tests' Python processes would compile everything that it imports.
    os.environ["PYTHONPYCACHEPREFIX"] = str(TOOLS / "bytecode")
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    login = ("ATTESTRY_SERVER", "ATTESTRY_KEY", "ATTESTRY_LOGIN")
    for name in (*login, "TEST_BROWSER_MODULE", "TEST_ENGINE", "UPDATE_GENERATED"):
        os.environ.pop(name, None)


def perform(arguments: argparse.Namespace, groups: list[str]) -> int:
    TOOLS.mkdir(exist_ok=True)
    checks, run = Checks(), Run(slots=max(3, CORES // 2))
    run.say("Building. The first build takes several minutes.")
    if arguments.quick:
        run.perform(checks.quick())
    elif arguments.update is not None:
        run.perform(checks.update(arguments.update))
    elif not arguments.deep:
        run.perform(checks.default())
    for name in groups:
        if not run.is_abandoned:
            run.say(f"Group {name}: {GROUPS[name].summary}.")
            run.perform([*checks.setup, *GROUPS[name].steps(checks)])
    return run.finish()


def main() -> int:
    arguments = parse()
    groups = [] if arguments.deep is None else list(dict.fromkeys(arguments.deep or GROUPS))
    isolate()
    if obstacles := tools.obstacles([*tools.BASIC, *(tool for name in groups for tool in GROUPS[name].programs)]):
        print(*obstacles, "", "0 passed, 1 failed", sep="\n")
        return 1
    return supervise(lambda: perform(arguments, groups))


if __name__ == "__main__":
    sys.exit(main())
