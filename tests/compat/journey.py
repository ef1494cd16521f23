"""journey.py RELEASED CURRENT VERSION: do the tools of a release work against the current service?

RELEASED is a directory with the release's program and Python package. That program creates a log of this format
version, and the current one takes it over. Members with either program then work side by side. The journey is repeated
on a log that the current program creates.
"""

import json
import os
import re
import shutil
import tempfile
import zipfile
from contextlib import chdir
from pathlib import Path

from tools import (
    ANSWERS,
    NEW,
    OLD,
    RELEASED,
    URL,
    VERSION,
    await_status,
    by,
    enroll,
    fetch,
    in_python,
    join,
    rotate,
    run,
    serving,
    sign_in,
    submit,
    until,
    verify,
)

MATTER = ("--matter", "A v. B", "--authority", "A letter.", "--yes")
STATE = ("--state", "log.state")
# The first release verifies consent from the contractors' answers, which releases no longer disclose.
READS_FACTS = VERSION > 1
SINCE_0_1_3 = RELEASED.name not in ("3f05c2b", "0cb4d98", "3922034")


def create_release(version):
    by(OLD, "eve", "release", "create", "pilot", "--purpose", "evaluation", "--version", version)


def verify_release(folder, *more):
    verify(folder, *more, *(() if READS_FACTS else ("--no-attestations",)))


def download(version, folder):
    """Downloads a release of the current service with the released program, and returns its number of members."""
    exported = by(OLD, "lab", "release", "export", "pilot", version, folder, code=0 if READS_FACTS else 1)
    [release] = exported["report"]["releases"]
    assert set(release["finding_counts"]) <= {"attestation", "attestation-missing"}, release
    verify_release(folder)
    return exported["submissions"]


def begin(creator, announced):
    enroll(OLD, "admin", announced["admin_link"])
    by(OLD, "admin", "program", "open", "pilot", "--clearance", "reviewed")
    members = zip("contractor reviewer admin legal legal consumer".split(), "cara rosa eve lena leo lab".split())
    for role, member in members:
        join(OLD, role, member)
    earlier = [submit(OLD, "cara", name) for name in ("bridge", "ferry")]
    for submission in earlier:
        await_status(submission, "cleared")
    create_release("0")
    if creator == OLD:
        by(OLD, "lab", "release", "export", "pilot", "0", "earlier")
    return earlier


def requests_served():
    counts = re.findall(r"^attestry_requests_total\{(.*)\} (\d+)$", fetch("/metrics").decode(), re.MULTILINE)
    return sum(int(count) for labels, count in counts if "/metrics" not in labels)


def compare_round_trips():
    """The current client learns the format version without a further request."""
    Path("trip.txt").write_text("One line.\n")
    Path("answers.toml").write_text(ANSWERS)
    requests = []
    for program in (OLD, NEW):
        before = requests_served()
        options = ("--answers", "answers.toml", "--out", f"trip-{program == OLD}", "--yes")
        by(program, "cara", "submit", "--request", "trip.txt", "--deliverable", "trip.txt", *options)
        requests.append(requests_served() - before)
    print(f"a submission takes {requests[0]} requests with the released client, and {requests[1]} with this one")
    assert 0 < requests[1] <= requests[0]


def submit_side_by_side(first):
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
    return anonymized, withdrawn, flagged


def recall_from_a_new_release(withdrawn):
    create_release("1")
    assert download("1", "release") == 4
    by(NEW, "lab", "release", "export", "pilot", "1", "release-by-new")
    if READS_FACTS:
        verify("release-by-new")
        client = f"attestry.Client({URL!r}, 'lab.pem')"
        in_python(f"result = {client}.download('pilot', '1', 'release-by-python')")
        assert in_python("result = len(list(attestry.pairs('release-by-new', 'admin.pem.log')))") == 4
    by(OLD, "cleo", "withdraw", withdrawn, "--reason", "changed-mind", "--yes")
    await_status(withdrawn, "withdrawn")
    if not READS_FACTS:
        assert by(NEW, "lab", "purge", "release")["removed"] == [withdrawn]
        return
    for folder in ("release", "release-by-new"):
        assert by(OLD, "lab", "purge", folder, *STATE)["removed"] == [withdrawn]
        verify(folder, "--status", "log.state")
    assert withdrawn in in_python(f"result = {client}.sync('python.state')")["recalled"]
    assert in_python(f"result = {client}.purge('release-by-python')")["removed"] == [withdrawn]


def recall_from_the_earlier_release(submission, amended):
    """A release that was downloaded before the upgrade goes on working with the released tools."""
    shutil.copytree("earlier", "earlier-by-new")
    by(OLD, "cara", "withdraw", submission, "--purpose", "evaluation", "--yes")

    def is_recalled():
        by(OLD, "lab", "purge", "earlier", *STATE)
        return not Path("earlier/submissions", submission).exists()

    until("the recall", is_recalled)
    if SINCE_0_1_3:
        delete_replaced_version(OLD, "earlier", amended)
    verify("earlier")
    assert in_python("result = attestry.verify_dir('earlier', 'admin.pem.log')")

    purged = by(NEW, "lab", "purge", "earlier-by-new")
    assert (purged["removed"], purged["cleared_anew"]) == ([submission], [amended]), purged
    delete_replaced_version(NEW, "earlier-by-new", amended)


def delete_replaced_version(program, folder, amended):
    """From 0.1.3 on, `purge` also takes a replaced version out of use, and deletes it after the next export."""
    [release] = verify(folder, code=1)["releases"]
    # Only the current `purge` also saves the status that cleared the amendment.
    code = "cleared-anew" if program == NEW else "not-cleared"
    # The first release's verifier expects a suspended member to stay in the list of tasks.
    expected = {(code, amended), *([] if READS_FACTS else [("file-changed", "tasks.jsonl")])}
    assert {(it["code"], it["submission"] or it["path"]) for it in release["findings"]} == expected, release
    by(program, "lab", "release", "export", "pilot", "0", folder, code=1)
    assert by(program, "lab", "purge", folder)["removed"] == [amended]
    verify(folder)


def erase(submission, owner):
    """Erases withdrawn work by a case, with a legal hold in between, and returns the case."""
    by(OLD, owner, "withdraw", submission, "--erase", "--yes")

    def its_case():
        shown = (by(OLD, "lena", "case", "show", it["id"]) for it in by(OLD, "lena", "case", "list")["cases"])
        cases = [it["case"] for it in shown if it["concerned"] == [submission]]
        return next(iter(cases), {})

    until("the case", lambda: its_case().get("state") == "acknowledged")
    case = its_case()["id"]
    hold = by(OLD, "lena", "hold", "place", "--program", "pilot", "--submission", submission, *MATTER)["hold"]
    await_status(submission, "withdrawn" if VERSION > 1 else "uncleared")
    by(OLD, "lena", "hold", "release", hold, "--reason", "Settled.", "--yes")
    steps = {"triaged": "content-identified", "quarantined": "content-locked", "reviewing": "review-begun"}
    for to, reason in steps.items():
        by(OLD, "lena", "case", "step", case, to, "--reason", reason, "--yes")
    upheld = ("upheld", "--reason", "consent-withdrawn", "--because", "It was asked for.")
    by(OLD, "lena", "case", "step", case, *upheld, "--yes")
    by(OLD, "leo", "case", "approve", case, "--yes")
    by(OLD, "lena", "case", "step", case, "remediating", "--reason", "erasure-approved", "--yes")
    await_status(submission, "erased")
    return case


def verify_certificate(case):
    Path("erasure.pdf").write_bytes(fetch(f"/cases/{case}/erasure.pdf", sign_in("lena")))
    verify("erasure.pdf")


def answer_the_claimant(case, erased):
    """The certificate, response package and status proof, each written by both programs."""
    for number, program in enumerate((OLD, NEW)):
        by(program, "lena", "case", "certificate", case, "--out", f"{number}.pdf")
        by(program, "lena", "export", "--case", case, "--for", "claimant", "--out", f"response-{number}.zip")
        by(program, "lena", "status", erased, "--proof", f"status-{number}.cose")
        verify(f"{number}.pdf")
        verify(f"response-{number}.zip")
        assert [it["status"] for it in verify(f"status-{number}.cose")["status_proofs"]] == ["erased"]
    released, current = (by(program, "lena", "case", "exposure", case)["exposure"] for program in (OLD, NEW))
    # The current program may add fields to a row.
    assert released and all(old.items() <= new.items() for old, new in zip(released, current, strict=True)), current


def share_a_login():
    for saving, using in ((OLD, NEW), (NEW, OLD)):
        by(saving, "lena", "login")
        assert run(using, "case", "list")["cases"]
        run(saving, "logout")


def export_packs(submissions, flagged):
    combined = [["--release", "1"], submissions[:2]] if VERSION > 1 else []
    for number, subject in enumerate([[flagged], *([it] for it in submissions), *combined]):
        for program in (OLD, NEW):
            pack = f"{number}-{program == OLD}.zip"
            by(program, "lena", "export", *subject, "--natives", "--out", pack)
            by(OLD, "lab", "sync", *STATE)
            verify(pack, "--status", "log.state")
    with zipfile.ZipFile("0-True.zip") as pack:
        assert any(name.startswith("records/") for name in pack.namelist()) == (VERSION < 3)
    assert in_python("result = attestry.verify_pack('0-False.zip', 'admin.pem.log')")
    for submission in (submissions[0], flagged):
        by(OLD, "lena", "policy", "replay", submission)


def approve_unread_work():
    """Released tools know of no approvals, and must still accept approved work."""
    by(NEW, "admin", "program", "approval", "pilot", "--require")
    approved = submit(OLD, "cara", "weir")
    by(NEW, "lena", "approve", approved, "--yes")
    await_status(approved, "cleared")
    by(NEW, "admin", "program", "approval", "pilot", "--optional")
    by(OLD, "lena", "export", approved, "--out", "approved.zip")
    with zipfile.ZipFile("approved.zip") as pack:
        assert any(name.startswith("approvals/") for name in pack.namelist())
    verify("approved.zip")
    by(OLD, "lena", "policy", "replay", approved)


def work_side_by_side(creator, first, second):
    assert json.loads(fetch("/api/v1/log"))["format_version"] == VERSION
    anonymized, withdrawn, flagged = submit_side_by_side(first)
    recall_from_a_new_release(withdrawn)
    if creator == OLD:
        recall_from_the_earlier_release(second, first)
    case = erase(anonymized, "carl")
    if VERSION > 1:
        verify_certificate(case)
    if SINCE_0_1_3:
        answer_the_claimant(case, anonymized)
        share_a_login()
    by(NEW, "lena", "hold", "place", "--program", "pilot", "--submission", first, "--preserve-only", *MATTER)
    export_packs([first, second, anonymized, withdrawn], flagged)
    approve_unread_work()
    compare_round_trips()


def pass_over_typed_records():
    """A log at version 2 has typed records. After a raise, they must disturb none of the tools of version 3."""
    with serving(NEW, "--format-version", "2") as announced:
        first, _ = begin(NEW, announced)
        *_, withdrawn, flagged = submit_side_by_side(first)
        recall_from_a_new_release(withdrawn)
    assert run(NEW, "format", "--data", "data", "--raise", "3", "--yes")["entry"] is not None
    with serving(NEW):
        by(OLD, "lab", "sync", *STATE)
        by(OLD, "lab", "purge", "release", *STATE)
        verify("release", "--status", "log.state")
        by(OLD, "lena", "export", flagged, "--out", "records.zip")
        by(OLD, "lab", "monitor", "--once", "--state", "monitor.state")
    with zipfile.ZipFile("records.zip") as pack:
        assert any(name.startswith("records/") for name in pack.namelist())


def take_over(creator):
    with serving(creator, *(("--format-version", str(VERSION)) if creator == NEW else ())) as announced:
        earlier = begin(creator, announced)
    with serving(NEW):
        work_side_by_side(creator, *earlier)


journeys = {
    "a log that the released program created": lambda: take_over(OLD),
    "a new log": lambda: take_over(NEW),
    **({"a log with typed records": pass_over_typed_records} if VERSION >= 3 else {}),
}
for name, journey in journeys.items():
    with tempfile.TemporaryDirectory() as home, chdir(home):
        os.environ.update({f"XDG_{kind}_HOME": home for kind in ("CONFIG", "DATA", "STATE", "CACHE")})
        journey()
        run(NEW, "fsck", "--data", "data")
    print(f"format version {VERSION}: passed on {name}", flush=True)
