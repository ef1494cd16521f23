//! Releases whose attestations come with facts in place of their payloads.

// Everything here is a test.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;

use attestry_proof::cose::SignedStatement;
use attestry_proof::cose::statement::split_statements;
use attestry_proof::hash::Hash;
use attestry_proof::payload::Payload;
use attestry_proof::payload::own_work::Consent;
use attestry_proof::release::{Facts, FactsAttachments, JointSignature, SignedFacts};
use attestry_verify::{Arguments, Report, run_strictly};
use ed25519_dalek::Signer as _;

use crate::releases::{Released, codes};
use crate::world::{ALICE, BOB, SERVICE, public, signing};

fn sign(seed: u8, facts: &Facts, leaf: Hash) -> Option<[u8; 64]> {
    Some(signing(seed).sign(&facts.to_be_signed(leaf)).to_bytes())
}

/// Verifies the release after each payload was replaced by its signed facts, and these were changed.
fn verified(change: impl Fn(&mut SignedFacts, (u8, Hash))) -> Report {
    let replace = |bytes: &[u8]| {
        let (statement, mut attachments) = SignedStatement::parse(bytes).unwrap();
        let payload = Payload::parse(&attachments.payload.take().unwrap(), true).unwrap();
        let (facts, leaf) = (Facts::of(&payload).unwrap(), statement.leaf_hash());
        let by = if statement.header().issuer == public(ALICE).thumbprint() { ALICE } else { BOB };
        let (by_contractor, by_service) = (sign(by, &facts, leaf), None);
        let mut signed = SignedFacts { facts, by_contractor, by_service };
        change(&mut signed, (by, leaf));
        signed.attach_to(&attachments.encode(&statement).unwrap()).unwrap()
    };
    Released::new().verified(|directory: &Path| {
        let path = directory.join("attestations.cose");
        let whole = fs::read(&path).unwrap();
        let replaced: Vec<u8> =
            split_statements(&whole, 9).unwrap().into_iter().flat_map(replace).collect();
        fs::write(path, replaced).unwrap();
    })
}

fn bases(report: &Report) -> (u64, u64) {
    assert!(report.verified, "{}", report.to_json());
    let facts = &report.release_facts[0];
    (facts.signed_by_contractor, facts.vouched_by_service)
}

#[test]
fn the_report_says_whose_word_the_facts_are() {
    assert_eq!(bases(&Released::new().verified(|_| {})), (2, 0), "with payloads");
    let signed = verified(|_, _| {});
    assert_eq!(bases(&signed), (2, 0));
    assert!(!signed.to_text(false).contains("the consent, occupation and effort of"));
    let mixed = verified(|signed, (by, leaf)| {
        if by == BOB {
            (signed.by_contractor, signed.by_service) = (None, sign(SERVICE, &signed.facts, leaf));
        }
    });
    assert_eq!(bases(&mixed), (1, 1));
    assert!(mixed.to_text(false).contains("the consent, occupation and effort of 1 member"));
}

#[test]
fn facts_that_were_changed_moved_or_signed_by_another_key_fail() {
    type Change = fn(&mut SignedFacts, (u8, Hash));
    fn widen(signed: &mut SignedFacts) {
        if let Facts::OwnWork { consent, .. } = &mut signed.facts {
            consent.redistribution = Consent::Granted;
        }
    }
    let changes: [Change; 6] = [
        |signed, _| widen(signed),
        |signed, (_, leaf)| {
            widen(signed);
            signed.by_service = sign(SERVICE, &signed.facts, leaf);
        },
        |signed, (by, _)| signed.by_contractor = sign(by, &signed.facts, Hash([1; 32])),
        |signed, (_, leaf)| signed.by_contractor = sign(SERVICE, &signed.facts, leaf),
        |signed, _| signed.by_service = signed.by_contractor.take(),
        |signed, _| signed.by_contractor = None,
    ];
    for (number, change) in changes.into_iter().enumerate() {
        assert_eq!(
            codes(&verified(change)),
            ["attestation", "attestation-missing"],
            "change {number}"
        );
    }
}

#[test]
fn facts_that_refuse_the_purpose_give_no_consent() {
    let report = verified(|signed, (by, leaf)| {
        if let Facts::OwnWork { consent, .. } = &mut signed.facts {
            consent.evaluation = Consent::Refused;
        }
        signed.by_contractor = sign(by, &signed.facts, leaf);
    });
    assert_eq!(codes(&report), ["attestation-missing"]);
}

/// The release with one joint signature for each member. `change` gets each statement's attachments, signer and leaf hash.
fn jointly_signed(change: impl Fn(&mut FactsAttachments, u8, Hash)) -> Report {
    Released::new().verified(sign_members(change))
}

fn sign_members(change: impl Fn(&mut FactsAttachments, u8, Hash)) -> impl Fn(&Path) {
    move |directory| {
        let path = directory.join("attestations.cose");
        let whole = fs::read(&path).unwrap();
        let parse = |bytes| {
            let (statement, mut attachments) = SignedStatement::parse(bytes).unwrap();
            let payload = Payload::parse(&attachments.payload.take().unwrap(), true).unwrap();
            (attachments.encode(&statement).unwrap(), statement, Facts::of(&payload).unwrap())
        };
        let all = Vec::from_iter(split_statements(&whole, 9).unwrap().into_iter().map(parse));
        let mut replaced = Vec::new();
        for member in all.chunk_by(|one, other| one.1.header().subject == other.1.header().subject)
        {
            let by =
                if member[0].1.header().issuer == public(ALICE).thumbprint() { ALICE } else { BOB };
            let listed = Vec::from_iter(
                member.iter().map(|(_, statement, facts)| (statement.leaf_hash(), facts.clone())),
            );
            for ((bytes, ..), (leaf, facts)) in member.iter().zip(listed.clone()) {
                let facts = SignedFacts {
                    by_service: sign(SERVICE, &facts, leaf),
                    by_contractor: None,
                    facts,
                };
                let mut attached =
                    FactsAttachments { facts: Some(facts), joint: sign_jointly(by, &listed) };
                change(&mut attached, by, leaf);
                replaced.extend(attached.attach_to(bytes).unwrap());
            }
        }
        fs::write(path, replaced).unwrap();
    }
}

fn sign_jointly(seed: u8, facts: &[(Hash, Facts)]) -> Option<JointSignature> {
    JointSignature::sign(facts, |message| Some(signing(seed).sign(message).to_bytes()))
}

#[test]
fn a_joint_signature_is_the_contractors_word_for_exactly_its_facts_and_entries() {
    type Change = fn(&mut FactsAttachments, u8, Hash);
    fn facts(attached: &FactsAttachments) -> Facts {
        attached.facts.clone().unwrap().facts
    }
    assert_eq!(bases(&jointly_signed(|_, _, _| {})), (2, 0));
    assert_eq!(
        bases(&jointly_signed(|it, _, _| it.joint = None)),
        (0, 2),
        "as earlier verifiers read it"
    );
    assert_eq!(
        bases(&jointly_signed(|it, by, leaf| it.joint = sign_jointly(by, &[(leaf, facts(it))]))),
        (2, 0),
        "amended in parts"
    );
    let changes: [Change; 4] = [
        |it, _, leaf| {
            let signed = it.facts.as_mut().unwrap();
            if let Facts::OwnWork { consent, .. } = &mut signed.facts {
                consent.redistribution = Consent::Granted;
            }
            signed.by_service = sign(SERVICE, &signed.facts, leaf);
        },
        |it, by, _| it.joint = sign_jointly(by, &[(Hash([1; 32]), facts(it))]),
        |it, _, leaf| it.joint = sign_jointly(SERVICE, &[(leaf, facts(it))]),
        // Only a later statement is forged, so the verifier has just accepted the same digests.
        |it, _, _| {
            let mut bytes = it.joint.take().unwrap().to_bytes();
            bytes[0] ^= u8::from(matches!(facts(it), Facts::OwnWork { .. }));
            it.joint = JointSignature::from_bytes(&bytes);
        },
    ];
    for (number, change) in changes.into_iter().enumerate() {
        assert_eq!(
            codes(&jointly_signed(change)),
            ["attestation", "attestation-missing"],
            "change {number}"
        );
    }
}

#[test]
fn redundant_signatures_are_checked_when_strict_or_once_the_key_has_ended() {
    let spoil = sign_members(|it, _, _| it.facts.as_mut().unwrap().by_service = Some([1; 64]));
    let mut released = Released::new();
    let lenient = released.verified(|directory| {
        spoil(directory);
        let arguments =
            Arguments::of(vec![directory.into()], directory.with_file_name("trust.policy"));
        let strict = run_strictly(&arguments, &Default::default(), &|_| {}).unwrap();
        assert_eq!(codes(&strict), ["attestation", "attestation-missing"]);
    });
    assert_eq!(bases(&lenient), (2, 0));
    released.revoke(ALICE);
    assert_eq!(bases(&released.verified(sign_members(|_, _, _| {}))), (2, 0));
    assert_eq!(codes(&released.verified(spoil)), ["attestation", "attestation-missing"]);
}
