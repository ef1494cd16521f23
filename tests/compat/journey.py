"""journey.py RELEASED CURRENT VERSION: do the tools of a released program work against the current service?

The released program creates a log of this format version, and the current one takes it over. Members with either
program then work side by side. The journey is repeated on logs that the current program creates, up to that version.
"""

import json
import os
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
import zipfile
from contextlib import chdir, contextmanager
from pathlib import Path

OLD, NEW = (str(Path(name).resolve()) for name in sys.argv[1:3])
VERSION = int(sys.argv[3])
ANSWERS = (Path(__file__).resolve().parents[2] / "docs/samples/01-board-memo/answers.toml").read_text()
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
    run(OLD, "verify", f"{name}.out", "--trust", "admin.pem.log")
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


def begin(program, announced):
    enroll(program, "admin", announced["admin_link"])
    by(program, "admin", "program", "open", "pilot", "--clearance", "reviewed")
    for role, member in zip("contractor reviewer admin legal consumer".split(), "cara rosa eve lena lab".split()):
        join(program, role, member)
    submission = submit(program, "cara", "bridge")
    await_status(submission, "cleared")
    return submission


def work_side_by_side(first, version):
    with urllib.request.urlopen(f"{URL}/api/v1/log", timeout=PATIENCE_S) as answer:
        assert json.load(answer)["format_version"] == version
    join(NEW, "contractor", "carl")
    join(OLD, "contractor", "cleo")
    rotate(NEW, "rosa")
    rotate(OLD, "lena")
    by(NEW, "eve", "service-account", "create", "acme", "--token-file", "token")
    submit(OLD, "cara", "viaduct", "--amend", first)
    anonymized = submit(NEW, "carl", "tunnel", anonymize=True)
    withdrawn = submit(OLD, "cleo", "harbor")
    # A refusal is logged only if it changes a decision.
    flagged = submit(NEW, "carl", "canal")
    await_status(flagged, "cleared")
    commissioned = ANSWERS.replace('on_the_job = "yes"', 'on_the_job = "no"')
    submit(NEW, "carl", "lock", "--amend", flagged, answers=commissioned)
    by(OLD, "rosa", "clear", flagged, code=1)
    for submission in (first, anonymized, withdrawn):
        await_status(submission, "cleared")

    by(OLD, "eve", "release", "create", "pilot", "--purpose", "evaluation", "--version", "1")
    for program, folder in ((OLD, "release"), (NEW, "release-by-new")):
        assert by(program, "lab", "release", "export", "pilot", "1", folder)["submissions"] == 3
        run(OLD, "verify", folder, "--trust", "admin.pem.log")
    by(OLD, "cleo", "withdraw", withdrawn, "--reason", "changed-mind", "--yes")
    await_status(withdrawn, "withdrawn")
    for folder in ("release", "release-by-new"):
        assert by(OLD, "lab", "purge", folder, "--state", "log.state")["removed"] == [withdrawn]
        run(OLD, "verify", folder, "--trust", "admin.pem.log", "--status", "log.state")

    matter = ("--matter", "A v. B", "--authority", "A letter.", "--preserve-only", "--yes")
    by(NEW, "lena", "hold", "place", "--program", "pilot", "--submission", first, *matter)
    subjects = [[first], [anonymized], [withdrawn], [flagged], ["--release", "1"], [first, flagged]]
    for number, subject in enumerate(subjects):
        for program in (OLD, NEW):
            pack = f"{number}-{program == OLD}.zip"
            by(program, "lena", "export", *subject, "--natives", "--out", pack)
            by(OLD, "lab", "sync", "--state", "log.state")
            run(OLD, "verify", pack, "--trust", "admin.pem.log", "--status", "log.state")
    with zipfile.ZipFile("3-True.zip") as pack:
        assert any(name.startswith("records/") for name in pack.namelist()) == (version < 3)
    for submission in (first, flagged):
        by(OLD, "lena", "policy", "replay", submission)


def pass_over_a_typed_record():
    """Raising the version logs a record, which must disturb none of the tools."""
    raised = run(NEW, "format", "--data", "data", "--raise", "3", "--yes")
    assert raised["entry"] is not None
    with serving(NEW):
        by(OLD, "lab", "sync", "--state", "log.state")
        by(OLD, "lab", "purge", "release", "--state", "log.state")
        run(OLD, "verify", "release", "--trust", "admin.pem.log", "--status", "log.state")
        if VERSION >= 3:
            by(OLD, "lab", "monitor", "--once", "--state", "monitor.state")


def journey(creator, version):
    with tempfile.TemporaryDirectory() as home, chdir(home):
        os.environ.update({f"XDG_{kind}_HOME": home for kind in ("CONFIG", "DATA", "STATE", "CACHE")})
        with serving(creator, *(("--format-version", str(version)) if creator == NEW else ())) as announced:
            first = begin(OLD, announced)
        with serving(NEW):
            work_side_by_side(first, version)
        if version < 3:
            pass_over_a_typed_record()
        run(NEW, "fsck", "--data", "data")
    age = "current" if creator == NEW else "released"
    print(f"passed on a log of version {version} that the {age} program created")


journey(OLD, VERSION)
for version in range(2, VERSION + 1):
    journey(NEW, version)
