//! Successions among the evidence. They are found first, because they decide which checkpoints are trusted.

use attestry_proof::cose::{ContentType, SignedStatement};
use attestry_proof::payload::Payload;
use attestry_proof::payload::succession::{Lineage, Succession};

use crate::evidence::Evidence;
use crate::settle::place_of;
use crate::verdict::StatementVerdict;

/// A cheap test for a genesis statement. Others may contain these bytes too, in a payload for one.
pub(crate) fn mentions_genesis(statement: &[u8]) -> bool {
    let mark = ContentType::Genesis.as_str().as_bytes();
    statement.windows(mark.len()).any(|bytes| bytes == mark)
}

/// The successions in these statements' payloads. Each is signed by the key that it names, whoever that is.
pub(crate) fn among(evidence: &[Evidence<'_>]) -> Vec<Succession> {
    let of = |evidence: &Evidence<'_>| {
        let (statement, attachments) = SignedStatement::parse(evidence.statement).ok()?;
        let stored = || evidence.payloads?.get(&statement.payload_digest());
        let bytes = attachments.payload.as_deref().or_else(stored)?;
        Payload::read(bytes, false).ok()?.succession().cloned()
    };
    let found = evidence.iter().filter(|it| mentions_genesis(it.statement)).filter_map(of);
    found.collect()
}

/// Whether a statement's only proof is for an entry that a restore lost.
pub(crate) fn is_lost(verdict: &StatementVerdict, lineage: &Lineage) -> bool {
    place_of(verdict).is_some_and(|(origin, index)| lineage.is_lost(origin, index.0))
}
