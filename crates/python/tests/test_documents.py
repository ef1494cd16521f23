"""The examples of docs/command-line/loading-tasks.md run as they stand, given a release and a trust policy."""

import re
from pathlib import Path

import pytest

from conftest import REPOSITORY


def test_the_examples_run(held: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = (REPOSITORY / "docs/command-line/loading-tasks.md").read_text()
    examples = re.findall(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    assert examples
    names: dict[str, object] = {}
    for example in examples:
        exec(compile(example, "docs/command-line/loading-tasks.md", "exec"), names)
    printed = capsys.readouterr().out
    for submission in held.glob("release/submissions/*"):
        assert submission.name in printed
