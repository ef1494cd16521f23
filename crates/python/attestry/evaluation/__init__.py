"""Scores an agent against the human deliverables of a release, with Inspect AI.

See docs/command-line/scoring-an-agent.md.
`task` has the Inspect task, `scorers` its scorers, and `runner.evaluate` runs it from Python.
"""

import sys
from importlib.util import find_spec

from .. import UnusableInput


def require_extra() -> None:
    """The entry points are installed even without the extra that they need."""
    if not all(map(find_spec, ("inspect_ai", "filelock", "jinja2", "markdown_it", "openpyxl", "PIL", "pypdfium2"))):
        raise UnusableInput("evaluation needs Python 3.11 or newer and: pip install 'attestry-ledger[inspect]'")


def main() -> int:
    """The `attestry-eval` command."""
    try:
        require_extra()
    except UnusableInput as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    from .cli import run

    return run(sys.argv[1:])
