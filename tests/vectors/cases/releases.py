"""releases.json: members of releases, commitments to them and proofs for one or several."""

import json
import uuid
from collections.abc import Iterator

from cases import statements, transparent
from cases.manifests import index_sets
from model import cose, manifest
from model.tree import leaf_hash, sha256

SOURCE = "docs/reference/formats.md, Release"


def member(number):
    digest = lambda what: sha256(b"%s %d" % (what, number)).hex()  # noqa: E731
    return {
        "submission": str(uuid.UUID(int=(number << 96) | 0x4000_8000_0000_0000_0000)),
        "request": digest(b"request"), "deliverable": digest(b"deliverable"),
        "clearance": digest(b"clearance"),
    }


def line(m):
    return json.dumps(m, separators=(",", ":")) + "\n"


def cases():
    for count in [*range(1, 10), 16, 17, 33]:
        members = [member(n) for n in range(count)]
        leaves = [manifest.member_leaf(m) for m in members]
        yield {
            "description": f"{count} member{'s' if count > 1 else ''}", "source": SOURCE,
            "lines": [line(m) for m in members], "leaves": [x.hex() for x in leaves],
            "count": count,
            "commitment": manifest.commitment(leaves, b"attestry/release/v1").hex(),
            "proofs": [
                {"indices": s, "lemmas": [x.hex() for x in manifest.lemmas(leaves, s)]}
                for s in index_sets(count)
            ],
        }


def lines():
    good = line(member(1))
    other_order = {k: member(1)[k] for k in ("request", "submission", "deliverable", "clearance")}
    for description, text, accepted in [
        ("a member", good, True),
        ("no line feed", good[:-1], False),
        ("a carriage return", good[:-1] + "\r\n", False),
        ("a space", good.replace(":", ": ", 1), False),
        ("another order", line(other_order), False),
        ("capitals in a digest", good.replace(member(1)["request"], member(1)["request"].upper()),
         False),
        ("a submission without hyphens", good.replace("-", ""), False),
        ("one more member of the object", good.replace("}", ',"note":"x"}'), False),
        ("a torn line", good[:100], False),
        ("nothing", "", False),
    ]:
        yield {"description": description, "source": SOURCE, "line": text, "accepted": accepted}


def lists():
    a, b, c = (line(member(n)) for n in (1, 2, 3))
    for description, given, accepted in [
        ("three members in order", [a, b, c], True),
        ("one member twice", [a, a], False),
        ("members out of order", [a, c, b], False),
        ("nobody", [], False),
    ]:
        yield {"description": description, "source": SOURCE, "lines": given, "accepted": accepted}


def facts() -> Iterator[dict[str, object]]:
    """Statements with the attachment `attestry-facts`, signed by their issuer."""
    entry, key = statements.make(), statements.AUTHOR
    files = {"role": "request", "commitment": sha256(b"request").hex(), "count": 1}
    consent = {"training": "granted", "evaluation": "granted", "redistribution": "refused"}
    effort = {"occupation": "2411", "seniority": "senior", "minutes": 90, "basis": "estimate", "on_the_job": "no"}
    listed = {"role": "request", "count": 1, "total_size": 5, "commitment": files["commitment"]}
    around = {"attestry-key": cose.cose_key(key.public), "attestry-payload": b'{"type":"own-work"}'}
    for description, said, accepted in [
        ("a manifest", {"manifest": listed}, True),
        ("consent", {"own-work": {"consent": consent, "manifests": [files]}}, True),
        ("effort", {"effort": effort}, True),
        ("a title", {"effort": {**effort, "title": "Accountant"}}, False),
        ("another order", {"effort": dict(reversed(effort.items()))}, False),
    ]:
        text = line(said)[:-1].encode()
        signature = key.sign(b"attestry/facts/v1" + leaf_hash(entry) + text)
        yield {
            "description": description, "source": SOURCE, "accepted": accepted,
            "without": transparent.assemble(around).hex(),
            "bytes": transparent.assemble({**around, "attestry-facts": [text, signature, None]}).hex(),
        }


def joint_signatures() -> Iterator[dict[str, object]]:
    """Statements with the attachment `attestry-joint`."""
    entry, key = statements.make(), statements.AUTHOR
    effort = {"occupation": "2411", "seniority": "senior", "minutes": 90, "basis": "estimate", "on_the_job": "no"}
    text = line({"effort": effort})[:-1].encode()
    own, other = sha256(leaf_hash(entry) + text), sha256(b"other")
    for description, version, digests, accepted in [
        ("one digest", b"v2", own, True),
        ("the last of four", b"v2", other * 3 + own, True),
        ("five digests", b"v2", own + other * 4, False),
        ("no digest", b"v2", b"", False),
        ("other digests", b"v2", other, False),
        ("a digest across two", b"v2", other[:16] + own + other[:16], False),
        ("a trailing byte", b"v2", own + b"0", False),
        ("another domain", b"v1", own, False),
    ]:
        attached = {
            "attestry-key": cose.cose_key(key.public), "attestry-facts": [text, None, None],
            "attestry-joint": key.sign(b"attestry/facts/" + version + digests) + digests,
        }
        encoded = transparent.assemble(attached).hex()
        yield {"description": description, "source": SOURCE, "accepted": accepted, "bytes": encoded}


def build():
    return {
        "about": "Members ascend by submission; indices count members, not nodes.",
        "releases": list(cases()),
        "lines": list(lines()),
        "lists": list(lists()),
        "facts": list(facts()),
        "joint_signatures": list(joint_signatures()),
    }
