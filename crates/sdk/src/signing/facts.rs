//! What consumers get of a contractor's attestations: shown before signing, and signed with each of them.

use attestry_client::failure::Failure;
use attestry_platform::keys::Signer;
use attestry_proof::{
    cose::{Attachments, SignedStatement},
    payload::Payload,
    release::{Facts, FactsAttachments, JointSignature},
};

const HEADING: &str = "what consumers receive";
const EXPLANATION: &str = "\
If this work is cleared and released, consumers receive every file of the request and the deliverable under its name,
including the prompt, the rubric and any text extracted from them. They also receive your public key, the times at
which you signed, what the work is cleared for, and the facts below. You sign these facts too. Consumers do not receive
your name, your e-mail address, the title or your other answers, unless these appear in the files or their names.
They can get totals over at least five contractors, which do not reveal your answers: on ownership, personal data,
third-party content, AI use, redaction and review.";

/// The section that follows what is to be signed; empty if consumers get nothing of these payloads.
pub(super) fn facts_section<'a>(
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

/// Encodes a submission's statements for registration: each with its payload, and with one signature over all their facts.
pub fn for_registration(
    signer: &dyn Signer,
    statements: &[(SignedStatement, Payload)],
) -> Result<Vec<Vec<u8>>, Failure> {
    let facts: Vec<_> = statements
        .iter()
        .filter_map(|(statement, payload)| Some((statement.leaf_hash(), Facts::of(payload)?)))
        .collect();
    let joint = JointSignature::sign(&facts, |message| signer.sign(message).ok());
    if joint.is_none() && !facts.is_empty() {
        return Err(Failure::usage("the facts for consumers cannot be signed"));
    }
    let signature = FactsAttachments { facts: None, joint };
    let encode = |(statement, payload): &(SignedStatement, Payload)| {
        let attachments =
            Attachments { payload: Some(payload.to_bytes()), ..Attachments::default() };
        let bytes = attachments.encode(statement).map_err(Failure::usage)?;
        if Facts::of(payload).is_some() {
            signature.attach_to(&bytes).map_err(Failure::usage)
        } else {
            Ok(bytes)
        }
    };
    statements.iter().map(encode).collect()
}
