//! `releases.json`: members of releases, commitments and proofs for several members.

use attestry_proof::cose::SignedStatement;
use attestry_proof::hash::Hash;
use attestry_proof::release::{
    FactsAttachments, JointVerifier, ListError, Member, MemberList, ReleaseProof, SignedFacts,
};

use crate::case::{Case, Disagreements, File};

fn lines(case: Case<'_>) -> Vec<String> {
    let lines = case.list("lines").iter();
    lines.map(|line| line.as_str().expect("a line").to_owned()).collect()
}

fn read(lines: &[String]) -> Result<(MemberList, Vec<Member>), ListError> {
    let mut list = MemberList::default();
    let members =
        lines.iter().map(|line| list.push_line(line.as_bytes())).collect::<Result<_, _>>();
    members.map(|members| (list, members))
}

#[test]
fn members_and_commitments_agree() {
    for case in File::load("releases").cases("releases") {
        let (list, members) = read(&lines(case)).expect("members");
        let leaves: Vec<Hash> = members.iter().map(Member::leaf).collect();
        assert_eq!(leaves, case.hashes("leaves"), "{}", case.about());
        assert_eq!(list.count(), case.number("count"), "{}", case.about());
        assert_eq!(list.commitment(), Ok(case.hash("commitment")), "{}", case.about());
        let written: Vec<String> = members.iter().map(Member::to_line).collect();
        assert_eq!(written, lines(case), "{}", case.about());
    }
}

#[test]
fn proofs_are_made_and_accepted() {
    for case in File::load("releases").cases("releases") {
        let (list, members) = read(&lines(case)).expect("members");
        let commitment = case.hash("commitment");
        for expected in case.objects("proofs") {
            let indices: Vec<usize> =
                serde_json::from_value(expected.get("indices").clone()).expect("indices");
            let proof = list.prove(&indices).expect("positions of the release");
            assert_eq!(proof.lemmas(), expected.hashes("lemmas"), "{} {indices:?}", case.about());
            let mut shown: Vec<Member> = indices.iter().map(|at| members[*at]).collect();
            assert_eq!(proof.verify(&commitment, list.count(), &shown), Ok(()));
            assert!(proof.verify(&commitment, list.count() + 1, &shown).is_err());
            assert_eq!(ReleaseProof::parse(&proof.to_json()).as_ref(), Ok(&proof));
            shown[0].clearance.0[0] ^= 1;
            assert!(proof.verify(&commitment, list.count(), &shown).is_err());
        }
    }
}

#[test]
fn lines_and_lists_are_judged_as_the_vectors_say() {
    let mut wrong = Disagreements::default();
    let file = File::load("releases");
    for case in file.cases("lines") {
        let verdict = Member::parse_line(case.text("line").as_bytes());
        wrong.check(case, verdict.is_ok() == case.yes("accepted"), verdict);
    }
    for case in file.cases("lists") {
        let verdict = read(&lines(case)).and_then(|(list, _)| list.commitment());
        wrong.check(case, verdict.is_ok() == case.yes("accepted"), verdict);
    }
    wrong.none();
}

#[test]
fn facts_are_read_verified_and_attached_as_the_vectors_say() {
    for case in File::load("releases").cases("facts") {
        let (bytes, without) = (case.bytes("bytes"), case.bytes("without"));
        assert_eq!(SignedFacts::attached_to(&without), Ok(None));
        let read = SignedFacts::attached_to(&bytes);
        assert_eq!(read.is_ok(), case.yes("accepted"), "{}", case.about());
        let Ok(signed) = read else { continue };
        let signed = signed.expect("facts");
        let (statement, attachments) = SignedStatement::parse(&bytes).expect("a statement");
        let message = signed.facts.to_be_signed(statement.leaf_hash());
        let (key, signature) =
            (attachments.issuer_key.expect("a key"), signed.by_contractor.expect("a signature"));
        assert!(key.verify(&message, &signature).is_ok(), "{}", case.about());
        assert_eq!(signed.attach_to(&without), Ok(bytes), "{}", case.about());
    }
}

#[test]
fn joint_signatures_verify_as_the_vectors_say() {
    for case in File::load("releases").cases("joint_signatures") {
        let bytes = case.bytes("bytes");
        let (statement, attachments) = SignedStatement::parse(&bytes).expect("a statement");
        let key = attachments.issuer_key.expect("a key");
        let verifies = FactsAttachments::of(&bytes).is_ok_and(|attached| {
            assert_eq!(attached.attach_to(&bytes).as_ref(), Ok(&bytes));
            let (joint, signed) = attached.joint.zip(attached.facts).expect("both attachments");
            JointVerifier::default().verifies(&joint, &key, statement.leaf_hash(), &signed.facts)
        });
        assert_eq!(verifies, case.yes("accepted"), "{}", case.about());
    }
}
