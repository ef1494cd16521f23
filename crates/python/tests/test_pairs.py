"""Pairs of a release: only what is verified is handed over."""

import hashlib
from pathlib import Path

import attestry
import pytest


def test_pairs_are_plain_dicts_whose_files_can_be_opened(held: Path) -> None:
    pairs = attestry.pairs("release", "log.policy")
    assert (pairs.release["program"], pairs.release["count"]) == ("pilot", 2)
    found = list(pairs)
    assert [pair["submission"] for pair in found] == sorted(path.name for path in held.glob("release/submissions/*"))
    assert pairs.findings == []
    for pair in found:
        assert pair["occupation"] is not None and pair["occupation"]["scheme"] in ("onet-soc", "isco-08")
        assert pair["effort"] is not None and pair["effort"]["minutes"] > 0
        assert [file["name"] for file in pair["request"]] == ["request/mail.txt"]
        assert len(pair["deliverable"]) > 2
        for file in pair["request"] + pair["deliverable"]:
            content = Path(file["path"]).read_bytes()
            assert (len(content), hashlib.sha256(content).hexdigest()) == (file["size"], file["sha256"])


def test_a_submission_with_anything_wrong_is_left_out_and_said(held: Path, mail: Path) -> None:
    submission = mail.parts[-4]
    mail.write_text(mail.read_text().swapcase())
    (held / "release/notes.txt").touch()
    (held / "release/submissions/other").mkdir()
    pairs = attestry.pairs("release", "log.policy", jobs=1)
    with pytest.warns(attestry.DamageWarning, match=submission):
        assert submission not in [pair["submission"] for pair in pairs]
    found = {(finding.code, finding.submission) for finding in pairs.findings}
    assert found == {("file-changed", submission), ("file-extra", None)}
    assert len(pairs.findings) == 3


def test_what_the_log_took_back_since_does_not_come(held: Path) -> None:
    every = [pair["submission"] for pair in attestry.pairs("release", "log.policy")]
    pairs = attestry.pairs("release", "log.policy", status=held / "log.state")
    usable = [pair["submission"] for pair in pairs]
    (finding,) = pairs.findings
    assert finding.code == "withdrawn" and finding.submission is not None
    assert sorted([*usable, finding.submission]) == every
    with pytest.raises(attestry.UnusableInput, match="log.policy"):
        attestry.pairs("release", "log.policy", status="log.policy")


def test_a_folder_that_leads_elsewhere_is_not_handed_over(held: Path, mail: Path) -> None:
    folder = mail.parents[2]
    folder.rename(held / "elsewhere")
    folder.symlink_to(held / "elsewhere")
    pairs = attestry.pairs("release", "log.policy")
    with pytest.warns(attestry.DamageWarning, match="symbolic link"):
        assert len(list(pairs)) == 1
    assert [finding.code for finding in pairs.findings] == ["symbolic-link"]


@pytest.mark.parametrize("name", ["members.jsonl", "statements/00000000-genesis.cose", "checkpoint"])
def test_nothing_is_handed_over_of_a_release_that_is_not_verified(held: Path, name: str) -> None:
    content = bytearray((held / "release" / name).read_bytes())
    content[-5] ^= 1
    (held / "release" / name).write_bytes(content)
    with pytest.raises(attestry.NotVerified) as caught:
        attestry.pairs("release", "log.policy")
    assert caught.value.findings


def test_there_is_nothing_to_hand_over_without_a_release(held: Path) -> None:
    with pytest.raises(attestry.UnusableInput, match="no release"):
        attestry.pairs("release/submissions", "log.policy")


def test_nobody_takes_a_part_for_the_whole(held: Path) -> None:
    statements = held / "release/attestations.cose"
    statements.write_bytes(statements.read_bytes()[:-7])
    pairs = attestry.pairs("release", "log.policy")
    next(pairs)
    with pytest.raises(attestry.NotVerified, match="unreadable"):
        next(pairs)


@pytest.mark.parametrize("name", ["openings.jsonl", "attestations.cose"])
def test_lists_that_end_early_are_no_short_release(held: Path, name: str) -> None:
    (held / "release" / name).write_bytes(b"")
    with pytest.raises(attestry.NotVerified, match="-missing"):
        list(attestry.pairs("release", "log.policy"))
