"""What the members of `journey.py` do, each with a released program or the current one."""

import json
import os
import runpy
import socket
import subprocess
import sys
import time
import urllib.request
from contextlib import contextmanager
from pathlib import Path

RELEASED = Path(sys.argv[1]).resolve()
OLD, NEW = str(RELEASED / "attestry"), str(Path(sys.argv[2]).resolve())
VERSION = int(sys.argv[3])
ROOT = Path(__file__).resolve().parents[2]
ANSWERS = (ROOT / "docs/samples/01-board-memo/answers.toml").read_text()
PATIENCE_S = 120
with socket.socket() as probe:
    probe.bind(("127.0.0.1", 0))
    ADDRESS = f"127.0.0.1:{probe.getsockname()[1]}"
URL = f"http://{ADDRESS}"


def run(program, *words, code=0):
    command = [program, "--json", *words]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_S)
    assert done.returncode == code, f"{command} ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr}"
    return json.loads(done.stdout)


def by(program, member, *words, code=0):
    return run(program, *words, "--server", URL, "--key", f"{member}.pem", code=code)


def call(path, headers=(), body=None):
    request = urllib.request.Request(URL + path, body, dict(headers))
    with urllib.request.urlopen(request, timeout=PATIENCE_S) as answer:
        return answer.headers, answer.read()


def fetch(path, headers=()):
    return call(path, headers)[1]


def sign_in(member):
    """The headers of a browser in which this member has signed in."""
    signer = runpy.run_path(str(ROOT / "tests/clients/tokens.py"))["signer"]
    asked = json.dumps({"thumbprint": run(NEW, "key", "show", f"{member}.pem")["thumbprint"]}).encode()
    nonce = json.loads(call("/api/v1/sessions/challenges", {"Content-Type": "application/json"}, asked)[1])["nonce"]
    sign = signer(f"{member}.pem", json.loads(fetch("/api/v1/log"))["origin"])
    headers, _ = call(
        "/api/v1/sessions", {"Authorization": sign("POST", f"{URL}/api/v1/sessions", b"", nonce=nonce)}, b""
    )
    return {"Cookie": headers["Set-Cookie"].partition(";")[0]}


def in_python(code):
    """Runs this with the released Python package, and returns its `result`."""
    imported = f"import attestry, json\nassert attestry.__file__.startswith({str(RELEASED)!r})"
    code = f"{imported}\n{code}\nprint(json.dumps(result))"
    environment = {**os.environ, "PYTHONPATH": str(RELEASED / "python")}
    done = subprocess.run(
        [sys.executable, "-Bc", code], env=environment, capture_output=True, text=True, timeout=PATIENCE_S
    )
    assert done.returncode == 0, f"{code}\n{done.stderr}"
    return json.loads(done.stdout.splitlines()[-1])


def until(what, condition):
    end = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < end, f"timed out waiting for {what}"
        time.sleep(0.2)


@contextmanager
def serving(program, *options):
    """Yields what the service announces."""
    command = [program, "--json", "serve", "--data", "data", "--listen", ADDRESS, *options]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as service:
        try:
            announced = json.loads("".join(iter(lambda: service.stdout.readline() or "}\n", "}\n")) + "}")
            assert "error" not in announced, announced
            yield announced
        finally:
            service.terminate()
            service.communicate(timeout=PATIENCE_S)


def verify(*words, code=0):
    return run(OLD, "verify", *words, "--trust", "admin.pem.log", code=code)


def enroll(program, member, link):
    run(program, "key", "new", "--out", f"{member}.pem")
    run(program, "enroll", link, "--key", f"{member}.pem")


def join(program, role, member):
    person = ("--program", "pilot", "--role", role, "--name", member, "--email", f"{member}@example.org")
    enroll(program, member, by(program, "admin", "invite", *person)["link"])


def rotate(program, member):
    run(program, "key", "new", "--out", "next.pem")
    by(program, member, "key", "rotate", "--to", "next.pem")
    for suffix in ("", ".log"):
        Path(f"next.pem{suffix}").replace(f"{member}.pem{suffix}")


def submit(program, member, name, *more, answers=ANSWERS, anonymize=False):
    Path(name).mkdir()
    Path(name, "request.txt").write_text(f"Please write a note about the {name}.\n")
    Path(name, "note.txt").write_text(f"The {name} is sound.\n")
    Path("answers.toml").write_text(answers)
    folder = f"{name}-copies" if anonymize else name
    if anonymize:
        run(program, "scrub", f"{name}/request.txt", f"{name}/note.txt", "--anonymize", "--no-model", "--out", folder)
    files = ("--request", f"{folder}/request.txt", "--deliverable", f"{folder}/note.txt")
    options = ("--answers", "answers.toml", "--out", f"{name}.out", "--yes", *more)
    submission = by(program, member, "submit", *files, *options)["submission"]
    verify(f"{name}.out")
    until("the scan", lambda: has_current_scan(member, submission))
    by(program, "rosa", "review", submission, "--accept", "--yes")
    return submission


def has_current_scan(member, submission):
    kinds = [event["kind"] for event in by(OLD, member, "custody", submission)["events"]]
    return "scan" in kinds[len(kinds) - kinds[::-1].index("effort") :]


def await_status(submission, status):
    def is_published():
        by(OLD, "lab", "sync", "--state", "log.state")
        return json.loads(Path("log.state").read_text())["words"].get(submission, {}).get("status") == status

    until(f"the status {status}", is_published)
