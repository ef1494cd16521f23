//! What a proof of membership shows, what it cannot be made to show, and how large it is.

use std::collections::BTreeMap;

use super::*;
use crate::release::tests::member;

/// A member with five files on each side.
fn opened(index: usize) -> (Member, MemberOpenings) {
    let list = |role: Role| {
        let file = |number: u8| {
            let (path, media_type) = (format!("memo-{number}.pdf"), "application/pdf".to_owned());
            let sha256 = Hash::of(format!("{index} {role:?} {number}").as_bytes());
            FileRecord { path, size: 4096, media_type, sha256, salt: [number; 32] }
        };
        Manifest::new(role, (0..5).map(file).collect()).unwrap()
    };
    let (request, deliverable) = (list(Role::Request), list(Role::Deliverable));
    let member = Member {
        request: request.commitment(),
        deliverable: deliverable.commitment(),
        ..member(index as u64)
    };
    (member, MemberOpenings { submission: member.submission, request, deliverable })
}

fn release(count: usize, with_files: &[usize]) -> MemberList {
    let opened: BTreeMap<usize, Member> =
        with_files.iter().map(|at| (*at, opened(*at).0)).collect();
    let mut all = MemberList::default();
    for index in 0..count {
        all.push(&opened.get(&index).copied().unwrap_or_else(|| member(index as u64))).unwrap();
    }
    all
}

/// For one file of the deliverable of each.
fn proof(all: &MemberList, indices: &[usize]) -> MembershipProof {
    let show = |index: &usize| {
        let (member, openings) = opened(*index);
        let is_shown = |role, path: &str| role == Role::Deliverable && path == "memo-2.pdf";
        ShownMember::new(*index, member, &openings, is_shown).unwrap()
    };
    MembershipProof::new(all, indices.iter().map(show).collect()).unwrap()
}

fn holds(bytes: &[u8], all: &MemberList) -> Result<usize, MembershipError> {
    Ok(MembershipProof::parse(bytes)?.verify(&all.commitment().unwrap(), all.count())?.len())
}

#[test]
fn it_shows_the_chosen_files_and_no_others() {
    let all = release(7, &[1, 4]);
    let read = MembershipProof::parse(&proof(&all, &[4, 1]).to_bytes().unwrap()).unwrap();
    let openings = [opened(1).1, opened(4).1];
    let chosen = openings.each_ref().map(|it| ReleasedFile {
        submission: it.submission,
        role: Role::Deliverable,
        record: &it.deliverable.files()[2],
    });
    assert_eq!(read.verify(&all.commitment().unwrap(), 7).unwrap(), chosen);
    let other = release(7, &[1, 2, 4]).commitment().unwrap();
    assert!(matches!(read.verify(&other, 7), Err(MembershipError::Members(_))));
}

#[test]
fn every_bit_counts() {
    let all = release(7, &[1, 4]);
    let bytes = proof(&all, &[1, 4]).to_bytes().unwrap();
    assert_eq!(holds(&bytes, &all), Ok(2));
    for bit in 0..8 * bytes.len() {
        let mut changed = bytes.clone();
        changed[bit / 8] ^= 1 << (bit % 8);
        assert!(holds(&changed, &all).is_err(), "bit {bit}");
    }
}

#[test]
fn nothing_moves_to_another_side_or_member() {
    let all = release(7, &[1, 4]);
    let refusal = |change: fn(&mut Vec<ShownMember>)| {
        let mut proof = proof(&all, &[1, 4]);
        change(&mut proof.members);
        holds(&proof.to_bytes().unwrap(), &all).unwrap_err()
    };
    let to_the_request = refusal(|shown| shown[0].request = shown[0].deliverable.take());
    assert!(matches!(to_the_request, MembershipError::Files { .. }));
    let to_another = refusal(|shown| shown[0].deliverable = shown[1].deliverable.take());
    assert!(matches!(to_another, MembershipError::Files { .. }));
    assert!(matches!(refusal(Vec::clear), MembershipError::Members(_)));
    assert_eq!(refusal(|shown| shown.reverse()), MembershipError::Shape);
    assert_eq!(holds(&vec![0; MAX_MEMBERSHIP_BYTES + 1], &all), Err(MembershipError::TooLarge));
}

#[test]
fn proofs_for_files_among_a_million_are_small() {
    const MEMBERS: usize = 100_000;
    // Each of another member, and spread evenly, which leaves them least to share: multiples of a prime.
    let some: Vec<usize> = (1..=1000).map(|n| n * 7_368_787 % MEMBERS).collect();
    let all = release(MEMBERS, &some);
    let [one, together] = [&some[..1], &some].map(|it| proof(&all, it).to_bytes().unwrap());
    assert_eq!((holds(&one, &all), holds(&together, &all)), (Ok(1), Ok(1000)));
    let (one, together) = (one.len(), together.len());
    assert!(one <= 2048 && together * 10 <= one * 1000 * 6, "{one} and {together} bytes");
}
