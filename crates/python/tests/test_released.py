"""A program written against the package as released at commit 0cb4d98. It must keep working unchanged."""

import inspect
import json
import subprocess
from collections.abc import Iterator
from functools import reduce
from pathlib import Path

import attestry
import pytest
from conftest import HELD, REPOSITORY

RELEASED = REPOSITORY / "tests/compat/0cb4d98"
API = json.loads((RELEASED / "python.json").read_text())
PROGRAM = HELD.parents[1] / "debug" / "attestry"


@pytest.fixture
def ids(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """The submissions of the released data by name. That data is in the current directory."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    subprocess.run(["tar", "--no-same-owner", "-xzf", RELEASED / "data.tar.gz"], check=True)
    return json.loads(Path("expected.json").read_text())["submissions"]


@pytest.fixture
def url(ids: dict[str, str]) -> Iterator[str]:
    """A service on the released data."""
    serve = [PROGRAM, "serve", "--json", "--config", "attestry.toml", "--listen", "127.0.0.1:0"]
    with subprocess.Popen(serve, stdout=subprocess.PIPE, text=True) as service:
        try:
            assert service.stdout is not None
            lines = []
            for line in service.stdout:
                lines.append(line)
                if line == "}\n":
                    break
            yield json.loads("".join(lines))["url"]
        finally:
            service.kill()


@pytest.mark.parametrize("name", API["functions"])
def test_a_function_keeps_its_parameters_and_new_ones_are_optional(name: str) -> None:
    signature = inspect.signature(reduce(getattr, name.split("."), attestry))
    now = {
        it.name if it.default is it.empty else f"{it.name}={it.default!r}": it
        for it in signature.parameters.values()
        if it.name != "self"
    }
    positional, keyword = API["functions"][name]["positional"], API["functions"][name]["keyword"]
    # That default signed training runs as evaluations. The kind now follows from the release.
    keyword = ["kind=None" if it == "kind='evaluation'" else it for it in keyword]
    assert [shown for shown, it in now.items() if it.kind is it.POSITIONAL_OR_KEYWORD][: len(positional)] == positional
    assert set(keyword) <= now.keys()
    assert all("=" in shown for shown in now.keys() - {*positional, *keyword})


@pytest.mark.parametrize("name", API["classes"])
def test_a_class_keeps_its_fields(name: str) -> None:
    assert name in attestry.__all__
    assert set(API["classes"][name]) <= getattr(getattr(attestry, name), "__annotations__", {}).keys()


def test_released_evidence_verifies_and_shows_a_recall(ids: dict[str, str]) -> None:
    attestry.verify_dir("release", "log.policy", status="log.state", strict=True)
    assert attestry.verify_pack("pack.zip", "log.policy")["verdict"] == "verified"
    assert ids["graded"] in [pair["submission"] for pair in attestry.pairs("release", "log.policy")]
    with pytest.raises(attestry.NotVerified) as refused:
        attestry.verify_dir("release-before-recall", "log.policy", status="log.state")
    dispositions = {finding.submission: finding.disposition for finding in refused.value.findings}
    assert (dispositions[ids["withdrawn"]], dispositions[ids["held"]]) == ("recalled", "suspended")


def test_the_client_works_on_the_released_data(ids: dict[str, str], url: str) -> None:
    assert attestry.Client(url, "keys/cara.pem").status(ids["cleared"])["state"] == "cleared"
    lab = attestry.Client(url, "keys/lab.pem")
    assert ids["withdrawn"] in lab.sync("log.state")["recalled"]
    assert lab.download("pilot", "1.0", "again")["submissions"] > 0
    assert lab.record_use("pilot", "1.0", run="compat", model="any", submissions=[ids["graded"]])["is_new"]
    assert ids["withdrawn"] in lab.purge("release-before-recall", state="log.state")["removed"]
    with pytest.raises(attestry.Refused):
        lab.invite("Nora", "nora@example.org")
    assert not attestry.scan("original", deny_list="clients.txt", threshold="low")["clean"]
