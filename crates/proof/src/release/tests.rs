//! Lists of members, their commitment and proofs about some of them.

use proptest::prelude::*;
use uuid::Uuid;

use super::*;
use crate::{
    hash::Hash,
    manifest::{
        batch::{self, BatchProofError, FILES},
        document::DocumentError,
    },
};

pub(super) fn member(number: u64) -> Member {
    let digest = |what: &str| Hash::of_parts(&[what.as_bytes(), &number.to_be_bytes()]);
    Member {
        submission: Uuid::from_u128(u128::from(number) << 64 | 7),
        request: digest("request"),
        deliverable: digest("deliverable"),
        clearance: digest("clearance"),
    }
}

fn list(count: u64) -> MemberList {
    let mut list = MemberList::default();
    (0..count).for_each(|number| list.push(&member(number)).unwrap());
    list
}

#[test]
fn a_member_has_one_spelling() {
    let member = member(3);
    let line = member.to_line();
    assert_eq!(line.len(), LINE_BYTES);
    assert!(
        line.starts_with(r#"{"submission":"00000000-0000-0003-0000-000000000007","request":""#)
    );
    assert!(serde_json::from_str::<serde_json::Value>(&line).is_ok());
    assert_eq!(Member::parse_line(line.as_bytes()), Ok(member));
    let refuse = |line: &str| Member::parse_line(line.as_bytes()).unwrap_err();
    let short = MemberError::Length { found: LINE_BYTES - 1, required: LINE_BYTES };
    assert_eq!(refuse(line.trim_end()), short);
    assert_eq!(
        refuse(&line.replace("\"submission\"", "\"Submission\"")),
        MemberError::Spelling { at: 0 }
    );
    for byte in 0..LINE_BYTES {
        let mut bent = line.clone().into_bytes();
        bent[byte] = if bent[byte] == b'0' { b'A' } else { bent[byte] ^ 0x20 };
        let read = Member::parse_line(&bent);
        assert!(read.is_err(), "byte {byte} does not matter");
    }
}

#[test]
fn every_field_of_a_member_is_in_its_leaf() {
    let base = member(1);
    let changes: [fn(&mut Member); 4] = [
        |it| it.submission = Uuid::nil(),
        |it| it.request.0[0] ^= 1,
        |it| it.deliverable.0[31] ^= 1,
        |it| it.clearance.0[7] ^= 1,
    ];
    for change in changes {
        let mut other = base;
        change(&mut other);
        assert_ne!(other.leaf(), base.leaf());
    }
    let swapped = Member { request: base.deliverable, deliverable: base.request, ..base };
    assert_ne!(swapped.leaf(), base.leaf());
}

#[test]
fn members_ascend_and_are_there_once() {
    let mut members = list(3);
    assert_eq!(members.push(&member(2)), Err(ListError::Order { line: 4 }));
    assert_eq!(members.push(&member(0)), Err(ListError::Order { line: 4 }));
    assert_eq!(members.push_line(member(3).to_line().as_bytes()), Ok(member(3)));
    assert_eq!(members.count(), 4);
    let torn = &member(4).to_line().into_bytes()[..100];
    let source = MemberError::Length { found: 100, required: LINE_BYTES };
    assert_eq!(members.push_line(torn), Err(ListError::Line { line: 5, source }));
    assert_eq!(members.commitment(), list(4).commitment());
    assert_eq!(MemberList::default().commitment(), Err(ListError::Empty));
}

#[test]
fn a_commitment_is_to_all_members_and_their_number() {
    let commitments: std::collections::HashSet<Hash> =
        (1..=9).map(|count| list(count).commitment().unwrap()).collect();
    assert_eq!(commitments.len(), 9);
    // Files and members cannot stand for each other.
    let leaf = member(0).leaf();
    assert_ne!(batch::commitment(&FILES, &[leaf]).unwrap(), list(1).commitment().unwrap());
}

#[test]
fn a_proof_shows_its_members_and_no_other() {
    let members = list(9);
    let commitment = members.commitment().unwrap();
    let proof = members.prove(&[7, 2, 7]).unwrap();
    assert_eq!(proof.indices(), [2, 7]);
    let shown = [member(2), member(7)];
    assert_eq!(proof.verify(&commitment, 9, &shown), Ok(()));
    assert_eq!(ReleaseProof::parse(&proof.to_json()), Ok(proof.clone()));
    assert!(proof.verify(&commitment, 8, &shown).is_err());
    assert!(proof.verify(&commitment, 9, &[member(7), member(2)]).is_err());
    let error = ReleaseProofError::Members { found: 1, required: 2 };
    assert_eq!(proof.verify(&commitment, 9, &shown[..1]), Err(error));
    let error = BatchProofError::IndexOutOfRange { found: 9, count: 9 };
    assert_eq!(members.prove(&[9]), Err(error.into()));
    // The proof of a manifest is another document.
    let text = String::from_utf8(proof.to_json()).unwrap().replace("release-", "manifest-");
    let required = "attestry/release-proof/v1";
    let error = DocumentError::Schema { required }.into();
    assert_eq!(ReleaseProof::parse(text.as_bytes()), Err(error));
}

/// A file of one of a million members is shown in less than 2 KiB, and a thousand together in at most 60 % of
/// what a thousand proofs take.
#[test]
#[ignore = "hashes a million members; tests/run --deep"]
fn proofs_of_a_large_release_are_small() {
    const MEMBERS: u64 = 1_000_000;
    let members = list(MEMBERS);
    let commitment = members.commitment().unwrap();
    let one = members.prove(&[654_321]).unwrap();
    assert_eq!(one.verify(&commitment, MEMBERS, &[member(654_321)]), Ok(()));
    let size = one.to_json().len();
    assert!(LINE_BYTES + size <= 2048, "{size} bytes");
    // Spread over the release without a pattern: multiples of a prime.
    let some: Vec<usize> = (1..=1000).map(|n| n * 7_368_787 % 1_000_000).collect();
    let many = members.prove(&some).unwrap();
    assert_eq!(many.indices().len(), 1000);
    let together = many.to_json().len();
    assert!(together * 10 <= size * 1000 * 6, "{together} bytes against {}", size * 1000);
}

proptest! {
    #[test]
    fn lines_and_proofs_are_parsed_without_panic(input: Vec<u8>) {
        prop_assert!(Member::parse_line(&input).is_err());
        prop_assert!(ReleaseProof::parse(&input).is_err());
    }
}
