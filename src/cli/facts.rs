//! What consumers get of a contractor's attestations: shown before signing, and signed with each of them.

use attestry_platform::keys::Signer;
use attestry_proof::{
    cose::{Attachments, SignedStatement},
    payload::Payload,
    release::{Facts, SignedFacts},
};

use super::output::Failure;

const HEADING: &str = "what consumers receive";
const EXPLANATION: &str = "\
If this work is cleared and released, consumers receive both sets of files with their names, your public key with the
times at which you signed, what the work is cleared for, and the facts below. You sign these facts too. Consumers do
not receive your name, your e-mail address or any other answer, including everything that you typed above.";

/// The section that follows what is to be signed; empty if consumers get nothing of these payloads.
pub(super) fn section<'a>(
    payloads: impl Iterator<Item = &'a Payload>,
    heading: impl Fn(&str) -> String,
) -> String {
    let lines = payloads.filter_map(Facts::of).flat_map(|facts| facts.summary());
    let lines: String = lines.map(|(label, value)| format!("  {label:<28}  {value}\n")).collect();
    match lines.is_empty() {
        true => lines,
        false => format!("\n{}\n\n{EXPLANATION}\n\n{lines}", heading(HEADING)),
    }
}

/// A statement as it is sent for registration: with its payload, and with its facts signed by the same key.
pub(super) fn for_registration(
    signer: &dyn Signer,
    statement: &SignedStatement,
    payload: &Payload,
) -> Result<Vec<u8>, Failure> {
    let attachments = Attachments { payload: Some(payload.to_bytes()), ..Attachments::default() };
    let bytes = attachments.encode(statement).map_err(Failure::usage)?;
    let Some(facts) = Facts::of(payload) else { return Ok(bytes) };
    let signature =
        signer.sign(&facts.to_be_signed(statement.leaf_hash())).map_err(Failure::usage)?;
    let signed = SignedFacts { facts, by_contractor: Some(signature), by_service: None };
    signed.attach_to(&bytes).map_err(Failure::usage)
}
