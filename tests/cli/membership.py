"""Follows a proof of membership to its commitment as docs/reference/formats.md says, with none of our code.

Usage: membership.py PROOF COUNT. Prints the commitment of the release.
"""

import hashlib
import sys
from pathlib import Path

import cbor2


def sha256(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def u64(number):
    return number.to_bytes(8, "big")


def leaf(tag, *fields):
    return sha256(b"\0", tag, *(u64(len(field)) + field for field in fields))


def commitment(tag, count, leaves, lemmas):
    lemmas = [lemmas[at : at + 32] for at in range(0, len(lemmas), 32)]
    nodes = {count - 1 + index: digest for index, digest in leaves.items()}
    while last := max(nodes):
        parent = (last - 1) // 2
        children = [nodes.pop(2 * parent + side, None) or lemmas.pop(0) for side in (1, 2)]
        nodes[parent] = sha256(b"\1", *children)
    assert not lemmas
    return sha256(tag, u64(count), nodes[0])


def listed(count, lemmas, files):
    leaves = {
        index: leaf(b"attestry/file/v1", path.encode(), u64(size), kind.encode(), digest, salt)
        for index, path, size, kind, digest, salt in files
    }
    return commitment(b"attestry/manifest/v1", count, leaves, lemmas)


schema, lemmas, members = cbor2.loads(Path(sys.argv[1]).read_bytes())
assert schema == "attestry/membership/v1"
leaves = {}
for index, submission, request, deliverable, clearance, *sides in members:
    for required, side in zip((request, deliverable), sides, strict=True):
        assert side is None or listed(*side) == required
    leaves[index] = leaf(b"attestry/member/v1", submission, request, deliverable, clearance)
print(commitment(b"attestry/release/v1", int(sys.argv[2]), leaves, lemmas).hex())
