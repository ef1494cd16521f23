//! Fuzz targets. `tests/run --deep fuzzing` runs them under libFuzzer, and the default tests mutate those in [`records`] blindly.

#![forbid(unsafe_code)]

mod documents;
mod evidence;
mod parts;
pub mod records;

use attestry_proof::{custody::CustodyRecord, payload::Payload};
use attestry_verify::monitor::{Monitor, conflict::Conflict};

/// The function that takes the inputs of a target. Document readers share one, because a file's content selects its reader.
#[must_use]
pub fn target(name: &str) -> fn(&[u8]) {
    match name {
        "cose" => cose,
        "pack" => pack,
        "release" => release,
        "state" => state,
        _ => documents::read,
    }
}

fn cose(input: &[u8]) {
    records::fuzz_cbor(input);
    records::fuzz_entry(input);
    records::fuzz_statement(input);
    records::fuzz_statement_sequence(input);
    records::fuzz_receipt(input);
    records::fuzz_transparent_statement(input);
    records::fuzz_cose_key(input);
    records::fuzz_cose_key_set(input);
    for is_sealed in [true, false] {
        let _summary = Payload::parse(input, is_sealed).map(|payload| payload.summary());
    }
}

fn pack(input: &[u8]) {
    if let Some(changes) = parts::split(input) {
        return evidence::verify_pack(changes);
    }
    records::fuzz_pack_index(input);
    let _gaps = serde_json::from_slice::<CustodyRecord>(input).map(|record| record.gaps().len());
}

fn release(input: &[u8]) {
    if let Some(changes) = parts::split(input) {
        return evidence::verify_release(changes);
    }
    records::fuzz_release_members(input);
    records::fuzz_membership_proof(input);
    records::fuzz_manifest_openings(input);
}

fn state(input: &[u8]) {
    records::fuzz_log_follower(input);
    records::fuzz_verified_cache(input);
    let _conflict = Conflict::parse(input);
    let _members = serde_json::from_slice::<(u64, Monitor)>(input).map(|it| it.1.summary().0);
}
