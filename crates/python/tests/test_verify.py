"""Releases, packs and receipts: verified, and refused once something about them is changed."""

import pickle
from pathlib import Path
from typing import get_type_hints

import attestry
import pytest


def refused(*arguments: object, **options: object) -> attestry.NotVerified:
    with pytest.raises(attestry.NotVerified) as caught:
        attestry.verify_dir(*arguments, **options)  # type: ignore[arg-type]
    return caught.value


def test_a_release_is_verified(held: Path) -> None:
    release = attestry.verify_dir(held / "release", held / "log.policy")
    assert (release["program"], release["version"], release["purpose"]) == ("pilot", "1.0", "evaluation")
    assert (release["members"], release["members_read"], release["sampled"]) == (2, 2, False)
    sampled = attestry.verify_dir("release", "log.policy", sample=1, jobs=1)
    assert (sampled["members_read"], sampled["sampled"]) == (1, True)


def test_types_name_all_that_comes(held: Path) -> None:
    assert set(attestry.verify_dir("release", "log.policy")) == set(get_type_hints(attestry.Release))
    assert set(attestry.verify_pack("pack.zip", "log.policy")) == set(get_type_hints(attestry.Pack))
    assert set(attestry.verify_receipt("receipt.cose", "log.policy")) == set(get_type_hints(attestry.Statement))


def test_a_finding_says_which_file_of_which_submission(held: Path, mail: Path) -> None:
    mail.write_text(mail.read_text().swapcase())
    error = refused("release", "log.policy")
    (finding,) = error.findings
    path = str(mail.relative_to(held / "release"))
    assert (finding.code, finding.path, finding.verdict) == ("file-changed", path, "failed")
    assert finding.submission == mail.parts[-4]
    assert finding.code in str(error) and error.report["verdict"] == "not-verified"
    again = pickle.loads(pickle.dumps(error))
    assert (type(again), again.findings) == (attestry.NotVerified, error.findings)


def test_what_is_not_shown_is_told_from_what_is_wrong(held: Path) -> None:
    judged_at = attestry.verify_dir("release", "log.policy")["status"]["judged_at"]
    attestry.verify_dir("release", "log.policy", as_of=judged_at)
    error = refused("release", "log.policy", as_of=judged_at + 1000)
    assert type(error) is attestry.NotProven
    assert [finding.code for finding in error.findings] == ["not-proven"]


def test_what_the_log_took_back_since_is_a_finding(held: Path) -> None:
    before = attestry.verify_dir("release", "log.policy")["status"]
    error = refused("release", "log.policy", status="log.state")
    (finding,) = error.findings
    assert finding.disposition == "recalled"
    assert finding.code == "withdrawn" and (held / "release/submissions" / str(finding.submission)).is_dir()
    assert error.report["releases"][0]["status"]["as_of"] > before["as_of"]
    for unusable in ["gone", "log.policy"]:
        with pytest.raises(attestry.UnusableInput, match=unusable):
            attestry.verify_dir("release", "log.policy", status=unusable)


def test_what_looks_unchanged_is_read_again_unless_a_cache_is_asked_for(held: Path, mail: Path) -> None:
    def verified() -> tuple[str, int]:
        release = attestry.verify_dir("release", "log.policy", cache="verified.cache")
        assert release["cache"] is not None
        return release["cache"]["state"], release["cache"]["files"]

    files = attestry.verify_dir("release", "log.policy")["files"]
    assert verified() == ("new", 0)
    assert verified() == ("used", files)
    mail.write_text(mail.read_text())
    state, remembered = verified()
    assert state == "used" and 0 < remembered < files


def test_nothing_is_said_about_what_is_no_release(held: Path, tmp_path: Path) -> None:
    for path, trust in [("gone", "log.policy"), ("release", "gone"), ("receipt.cose", "log.policy")]:
        with pytest.raises(attestry.UnusableInput, match="gone|no release"):
            attestry.verify_dir(path, trust)
    with pytest.raises(ValueError, match="not a trust policy"):
        attestry.verify_dir("release", "release/members.jsonl")
    with pytest.raises((ValueError, OverflowError)):
        attestry.verify_dir("release", "log.policy", jobs=0)


def test_a_pack_is_verified_as_a_whole(held: Path) -> None:
    pack = attestry.verify_pack("pack.zip", "log.policy")
    assert pack["readable"] > 5 and pack["erased"] == 0
    with pytest.raises(attestry.UnusableInput, match="no audit pack"):
        attestry.verify_pack("receipt.cose", "log.policy")
    content = (held / "pack.zip").read_bytes()
    at = content.index(b'"origin"') + 12
    (held / "pack.zip").write_bytes(content[:at] + bytes([content[at] ^ 1]) + content[at + 1 :])
    with pytest.raises(attestry.AttestryError):
        attestry.verify_pack("pack.zip", "log.policy")


def test_a_receipt_shows_that_a_statement_is_in_the_log(held: Path) -> None:
    statement = attestry.verify_receipt("receipt.cose", "log.policy")
    assert statement["index"] > 0 and statement["subject"].startswith("urn:uuid:")
    beside = attestry.verify_receipt("receipt.cose", "log.policy", ["release/statements/00000000-genesis.cose"])
    assert beside["facts"]["receipts_verified"] == 1
    content = bytearray((held / "receipt.cose").read_bytes())
    content[content.index(b"urn:uuid:") + 12] ^= 1
    (held / "receipt.cose").write_bytes(content)
    with pytest.raises(attestry.NotVerified) as caught:
        attestry.verify_receipt("receipt.cose", "log.policy")
    assert caught.value.findings[0].path == "receipt.cose"


def test_litter_is_listed_and_never_yielded_unless_strict(mail: Path) -> None:
    (mail.parent / ".DS_Store").write_bytes(b"\0\0\0\1Bud1" + bytes(32))
    assert [Path(it).name for it in attestry.verify_dir("release", "log.policy")["ignored"]] == [".DS_Store"]
    found = attestry.pairs("release", "log.policy")
    files = [file["name"] for pair in found for file in pair["request"]]
    assert files == ["request/mail.txt"] * 2 and len(found.ignored) == 1
    with pytest.raises(attestry.NotVerified):
        attestry.verify_dir("release", "log.policy", strict=True)
    assert len(list(attestry.pairs("release", "log.policy", strict=True))) == 1
