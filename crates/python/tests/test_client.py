"""The client and the examples of docs/reference/python-library.md, against a real service."""

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import attestry
import pytest
from conftest import HELD, REPOSITORY

PROGRAM = HELD.parents[1] / "debug" / "attestry"


@pytest.fixture
def admin(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[attestry.Client]:
    """The administrator of a new service. The current directory has her key and a piece of work."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    Path("request.txt").write_text("Please write the memo.\n")
    Path("work").mkdir()
    Path("work/memo.txt").write_text("The budget stays as it is.\n")
    shutil.copy(REPOSITORY / "docs/samples/01-board-memo/answers.toml", "answers.toml")
    serve = [str(PROGRAM), "serve", "--json", "--listen", "127.0.0.1:0", "--data", "data"]
    with subprocess.Popen(serve, stdout=subprocess.PIPE, text=True) as service:
        try:
            assert service.stdout is not None
            text = ""
            while not text.endswith("\n}\n"):
                line = service.stdout.readline()
                assert line, "the service stopped"
                text += line
            announced = json.loads(text)
            monkeypatch.setenv("ATTESTRY_SERVER", announced["url"])
            yield attestry.Client.enroll(announced["admin_link"], "admin.pem")
        finally:
            service.kill()


def command(*arguments: str) -> None:
    subprocess.run([str(PROGRAM), *arguments], check=True, timeout=60, stdout=subprocess.DEVNULL)


def example(name: str, *arguments: str) -> str:
    """Runs an example of the Rust library, which docs/reference/rust-library.md must show as it is."""
    source = (REPOSITORY / "crates/sdk/examples" / f"{name}.rs").read_text()
    assert source in (REPOSITORY / "docs/reference/rust-library.md").read_text() and len(source.splitlines()) <= 20
    program = [PROGRAM.parent / "examples" / name, os.environ["ATTESTRY_SERVER"], *arguments]
    return subprocess.run(program, check=True, timeout=60, stdout=subprocess.PIPE, text=True).stdout


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.2)


def test_a_variable_selects_a_named_login(admin: attestry.Client, monkeypatch: pytest.MonkeyPatch) -> None:
    command("login", "--key", "admin.pem")
    command("enroll", admin.invite("Ana", "ana@example.org")["link"], "--as", "ana")
    attestry.Client().invite("Bo", "bo@example.org")
    monkeypatch.setenv("ATTESTRY_LOGIN", "ana")
    with pytest.raises(attestry.Refused):
        attestry.Client().invite("Cy", "cy@example.org")
    monkeypatch.setenv("ATTESTRY_KEY", "admin.pem")
    with pytest.raises(attestry.UnusableInput, match="unset one"):
        attestry.Client().invite("Cy", "cy@example.org")
    monkeypatch.delenv("ATTESTRY_KEY")
    monkeypatch.setenv("ATTESTRY_LOGIN", "anna")
    with pytest.raises(attestry.UnusableInput, match="no login named anna"):
        attestry.Client().invite("Cy", "cy@example.org")


def test_the_examples_run_from_invitation_to_purge(admin: attestry.Client, capfd: pytest.CaptureFixture[str]) -> None:
    text = (REPOSITORY / "docs/reference/python-library.md").read_text()
    examples = re.findall(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    assert all(len(example.splitlines()) < 20 for example in examples)
    invite, scan, submit, download, purge = (compile(it, "docs/reference/python-library.md", "exec") for it in examples)
    exec(invite, {})
    exec(scan, {})
    names: dict = {}
    exec(submit, names)
    submission = names["sent"]["submission"]
    assert capfd.readouterr().out == "clean\nattested []\n"
    again = names["ana"].submit("request.txt", "work", answers="answers.toml", out="receipts", sign=True)
    assert again["statements"] == names["sent"]["statements"]
    assert example("submit", "ana.pem") == f"submitted {submission}\n"

    attestry.Client.enroll(admin.invite("Eve", "eve@example.org", role="admin")["link"], "eve.pem")
    lab = attestry.Client.enroll(admin.invite("Lab", "lab@example.org", role="consumer")["link"], "lab.pem")
    attestry.Client.enroll(admin.invite("Rosa", "rosa@example.org", role="reviewer")["link"], "rosa.pem")
    command("review", submission, "--accept", "--yes", "--key", "rosa.pem")
    wait_until(lambda: "evaluation" in names["ana"].status(submission)["cleared_for"])
    command("release", "create", "main", "--purpose", "evaluation", "--version", "1.0", "--key", "eve.pem")
    exec(download, names)
    assert names["used"] == [submission]
    pair, row = names["tasks"][0], json.loads(Path("release/tasks.jsonl").read_text())
    assert (pair["prompt"], pair["occupation"]["title"]) == ("Please write the memo.", row["occupation_title"])
    assert set(row) <= set(pair) and Path(pair["deliverable_files"][0]).is_file()
    assert example("verify_release", "lab.pem", "main", "1.0", "copy") == "verified: 1 submissions, 2 files\n"
    assert not lab.record_use("main", "1.0", run="eval-17", model="model-x", submissions=submission)["is_new"]
    assert lab.record_use("main", "1.0", run="--eval 18", model="-x")["is_new"]

    command("withdraw", submission, "--yes", "--key", "ana.pem")
    wait_until(lambda: lab.sync("log.state")["recalled"] == [submission])
    with pytest.raises(attestry.MembersUnavailable):
        lab.download("main", "1.0", "release")
    assert lab.download("main", "1.0", "release", skip_unavailable=True)["unavailable"] == [submission]
    Path("copy/extra.txt").write_text("Not released.")
    with pytest.raises(attestry.NotVerified) as damaged:
        lab.download("main", "1.0", "copy", skip_unavailable=True)
    assert not isinstance(damaged.value, attestry.MembersUnavailable)
    exec(purge, names)
    assert names["purged"]["removed"] == [submission] and len(names["purged"]["confirmed"]) == 1
    assert not Path("release/submissions", submission).exists()
    assert not Path("state").exists(), "a library saves no login"


def test_each_failure_has_its_exception(admin: attestry.Client) -> None:
    ana = attestry.Client.enroll(admin.invite("-Ana", "ana@example.org")["link"], Path("ana.pem"))
    with pytest.raises(attestry.Refused, match="not allowed") as denied:
        ana.invite("Bo", "bo@example.org")
    assert (denied.value.problem, denied.value.cause["code"]) == ("forbidden", "denied")
    with pytest.raises(attestry.UnusableInput, match="sign=True"):
        ana.submit("request.txt", "work", answers="answers.toml", out="out", sign=False)
    with pytest.raises(attestry.UnusableInput, match=r"missing\.txt"):
        attestry.scan("missing.txt")

    Path("-notes é.txt").write_text("Quillmere pays for it.\n")
    Path("deny.txt").write_text("Quillmere\n")
    found = attestry.scan(Path("-notes é.txt"), deny_list="deny.txt")
    assert not found["clean"] and found["findings"][0]["category"] == "deny-list"
    with pytest.raises(attestry.Refused) as blocked:
        ana.submit(
            "request.txt", ["work", "-notes é.txt"], answers="answers.toml", out="out", deny_list="deny.txt", sign=True
        )
    assert blocked.value.cause["findings"][0]["category"] == "deny-list"
    with pytest.raises(attestry.ServiceError, match="cannot be reached"):
        attestry.Client("http://127.0.0.1:1", "ana.pem", trust="ana.pem.log").sync("log.state")


@pytest.fixture
def interrupt() -> Iterator[Callable[[], None]]:
    """Presses Ctrl-C, and returns once the main thread has handled it."""
    handled = threading.Event()

    def handle(*_: object) -> None:
        handled.set()
        raise KeyboardInterrupt

    def press() -> None:
        os.kill(os.getpid(), signal.SIGINT)
        handled.wait(60)

    before = signal.signal(signal.SIGINT, handle)
    yield press
    signal.signal(signal.SIGINT, before)


def test_ctrl_c_stops_the_work(admin: attestry.Client, interrupt: Callable[[], None]) -> None:
    ana = attestry.Client.enroll(admin.invite("Ana", "ana@example.org")["link"], "ana.pem")
    os.mkfifo("deny")

    def interrupt_the_scan() -> None:
        with open("deny", "w") as pipe:
            interrupt()
            pipe.write("Quillmere\n")

    threading.Thread(target=interrupt_the_scan, daemon=True).start()
    with pytest.raises(KeyboardInterrupt):
        ana.submit("request.txt", "work", answers="answers.toml", out="stopped", deny_list="deny", sign=True)
    # Work that went on in the background would be ahead of this.
    assert len(ana.submit("request.txt", "work", answers="answers.toml", out="out", sign=True)["statements"]) == 7
    assert not Path("stopped").exists()

    with socket.create_server(("127.0.0.1", 0)) as silent:
        accepted = []
        threading.Thread(target=lambda: (accepted.append(silent.accept()[0]), interrupt()), daemon=True).start()
        with pytest.raises(KeyboardInterrupt):
            attestry.Client(f"http://127.0.0.1:{silent.getsockname()[1]}", "ana.pem").sync("log.state")
        with accepted[0] as connection:
            connection.settimeout(30)
            while connection.recv(4096):
                pass


def test_sync_warns_of_entries_that_need_a_later_version(
    admin: attestry.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    synced = admin.sync("log.state")
    assert synced["unread"] == []
    monkeypatch.setattr(admin, "_run", lambda _: {**synced, "unread": [7]})
    with pytest.warns(UserWarning, match="entry 7 .* update Attestry"):
        assert admin.sync("log.state")["unread"] == [7]


def test_a_cleared_member_that_is_not_sent_is_an_error_even_if_the_rest_verifies(monkeypatch):
    result = {"not_sent": ["0198-a", "0198-b"], "report": {"verified": True}, "verified": False, "intact": False}
    monkeypatch.setattr(attestry.Client, "_run", lambda self, work: result)
    with pytest.raises(attestry.ServiceError, match="did not send 0198-a, 0198-b; .* fsck"):
        attestry.Client.__new__(attestry.Client).download("main", "1.0", "release", skip_unavailable=True)
