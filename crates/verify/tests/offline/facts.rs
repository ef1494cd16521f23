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
use attestry_proof::release::{Facts, SignedFacts};
use attestry_verify::Report;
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
    assert!(!signed.to_text(false).contains("vouches"));
    let mixed = verified(|signed, (by, leaf)| {
        if by == BOB {
            (signed.by_contractor, signed.by_service) = (None, sign(SERVICE, &signed.facts, leaf));
        }
    });
    assert_eq!(bases(&mixed), (1, 1));
    assert!(mixed.to_text(false).contains("the service vouches for those of 1"));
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
