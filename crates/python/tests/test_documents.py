"""What docs/concepts/releases.md shows is run as it stands there, where somebody has a release and a trust policy."""

import re
from pathlib import Path

import pytest

from conftest import REPOSITORY


def test_the_examples_run(held: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = (REPOSITORY / "docs/concepts/releases.md").read_text()
    examples = re.findall(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    assert examples
    names: dict[str, object] = {}
    for example in examples:
        exec(compile(example, "docs/concepts/releases.md", "exec"), names)
    printed = capsys.readouterr().out
    for submission in held.glob("release/submissions/*"):
        assert submission.name in printed
