"""payloads.json: what consumers of releases sign, byte for byte, and what must be refused."""

import copy
import hashlib
import json
import uuid

SOURCE = "docs/reference/formats.md, Payloads"
RELEASE = "7a2e9c14-58d0-8b31-a6f7-0c94be1d5f23"
CASE = "5f0d7e9a-33c1-8a44-9b12-77a0c4f0e1d2"
PROGRAM = "0c1d7e9a-33c1-8a44-9b12-77a0c4f0e1d2"


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()


def clauses(name):
    return {"set": name, "version": "1.0", "locale": "en", "text_sha256": digest(name)}


def ids(count):
    return [str(uuid.UUID(int=(n << 96) | 0x4000_8000_0000_0000_0000)) for n in range(count)]


def payload(kind, body, about=None):
    about = about or {"release": RELEASE, "stated": digest("release")}
    return {
        "schema": 1, "type": kind, "salt": "Q0" * 21 + "Q",
        "envelope": {
            "stated_at": "2026-05-02T16:30:00Z", "capacity": "consumer", "clauses": clauses(kind),
            "answers": [{"clause": "one", "answer": "yes", "text": None},
                        {"clause": "two", "answer": "exception", "text": "Not all of it: ¾."}],
            "electronic_signature": {"esign": {"shown": clauses("e-sign")},
                                     "ueta_intent": "agreed", "eidas_level": "advanced"},
            "tool": {"name": "attestry", "version": "0.1.0"},
        },
        "body": about | body,
    }


RECEIVED = payload("release-received", {
    "members": 61, "files": 162, "as_of": 1063,
    "verifier": {"name": "attestry-verify", "version": "0.1.0"},
})
PURGED = payload("purge-confirmed", {
    "case": CASE, "removed": {"submissions": ids(2)}, "copies": "gone",
    "backups": {"remains": {"what": "Nightly backups", "why": "They expire by themselves.",
                            "until": "2026-06-01"}},
    "derived": "none", "purged_at": "2026-05-02T16:00:00Z",
})
USED = payload("use", {
    "run": "eval/2026-04-30 #7", "kind": "evaluation", "model": "Finch 2 (preview)",
    "used_at": "2026-04-30T22:15:00Z", "results": digest("results"),
    "members": {"only": ids(3)},
})

ACCEPTED = payload("agreement-accepted", {"version": 2, "text": digest("the second text")},
                   {"subject": PROGRAM, "program": "pilot"})


def changed(whole, path, value):
    """A copy in which the member at a path is another."""
    whole = copy.deepcopy(whole)
    *folders, last = path.split("/")
    place = whole
    for name in folders:
        place = place[name]
    place[last] = value
    return whole


def valid():
    listed = {"list": {"count": 5000, "sha256": digest("list")}}
    for description, made in [
        ("a release that arrived", RECEIVED),
        ("one file for each member", changed(RECEIVED, "body/files", 61)),
        ("two submissions removed for a case", PURGED),
        ("a list of them, for no case", changed(changed(PURGED, "body/case", None),
                                                "body/removed", listed)),
        ("a run with some members", USED),
        ("a training with all, without results", changed(changed(changed(
            USED, "body/members", "all"), "body/kind", "training"), "body/results", None)),
        ("as many members as a run can name", changed(USED, "body/members", {"only": ids(1000)})),
        ("the agreement of a program", ACCEPTED),
    ]:
        text = json.dumps(made, separators=(",", ":"), ensure_ascii=False)
        yield {"description": description, "source": SOURCE, "payload": text,
               "sha256": digest(text),
               "subject": f"urn:uuid:{made['body'].get('release', PROGRAM)}"}


def refused():
    a, b = ids(2)
    remains = PURGED["body"]["backups"]
    for description, error, made in [
        ("said by a reviewer", "contradiction", changed(USED, "envelope/capacity", "reviewer")),
        ("nobody arrived", "range", changed(RECEIVED, "body/members", 0)),
        ("fewer files than members", "contradiction", changed(RECEIVED, "body/files", 60)),
        ("nothing removed", "count", changed(PURGED, "body/removed", {"submissions": []})),
        ("an empty list", "missing", changed(
            PURGED, "body/removed", {"list": {"count": 0, "sha256": digest("")}})),
        ("removed twice", "order", changed(PURGED, "body/removed", {"submissions": [a, a]})),
        ("something left for no reason", "malformed", changed(
            PURGED, "body/backups", changed(remains, "remains/why", ""))),
        ("members out of order", "order", changed(USED, "body/members", {"only": [b, a]})),
        ("more members than a run can name", "count", changed(
            USED, "body/members", {"only": ids(1001)})),
        ("all members, spelled as an object", "malformed", changed(
            USED, "body/members", {"all": None})),
        ("a run named in two lines", "malformed", changed(USED, "body/run", "one\ntwo")),
        ("a model that clears the screen", "malformed", changed(USED, "body/model", "a\x1b[2J")),
        ("a kind of run that is none", "malformed", changed(USED, "body/kind", "resale")),
        ("one more member of the object", "malformed", changed(USED, "body/note", "x")),
        ("an agreement before the first", "range", changed(ACCEPTED, "body/version", 0)),
        ("an agreement without a text", "malformed", changed(ACCEPTED, "body/text", None)),
    ]:
        yield {"description": description, "source": SOURCE, "error": error,
               "payload": json.dumps(made, separators=(",", ":"), ensure_ascii=False)}


def build():
    return {
        "about": "Sealed payloads: their statements commit to the SHA-256 of exactly these bytes.",
        "valid": list(valid()),
        "refused": list(refused()),
    }
