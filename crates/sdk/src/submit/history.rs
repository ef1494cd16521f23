//! A submission's newest attestations, as the service reports them.

use attestry_api::intake::submissions::CustodyInfo;
use attestry_client::{Client, failure::Failure};
use attestry_drafting::interview::earlier::Newest;
use attestry_proof::{
    hash::Hash,
    manifest::Role,
    payload::{StatementKind, redaction_check::Originals},
};
use uuid::Uuid;

/// Label of the summary line that gives a manifest's side.
const SIDE: &str = "Side of the submission";

/// Reads a submission's chain of custody.
///
/// # Errors
/// A [`Failure`] if this key has no access, or there is no attestation.
pub async fn newest_about(client: &Client, submission: Uuid) -> Result<Newest, Failure> {
    let mut newest = Newest::about(submission);
    for event in &client.custody(submission).await? {
        let Some(kind) = event.kind.as_deref().and_then(StatementKind::parse) else { continue };
        let leaf = Hash::from_hex(&event.leaf_hash)
            .ok_or_else(|| Failure::service("the service returned a malformed leaf hash"))?;
        newest.add(kind, side_of(event, kind), leaf);
        if kind == StatementKind::RedactionCheck {
            newest.set_originals(originals_of(event));
        }
    }
    match newest.leaves().is_empty() {
        true => Err(Failure::refused("this submission has no attestation, or it was erased")),
        false => Ok(newest),
    }
}

/// What a `redaction-check` says about the original files.
fn originals_of(event: &CustodyInfo) -> Option<Originals> {
    let (_, value) = event.summary.iter().flatten().find(|(label, _)| label == Originals::LABEL)?;
    Originals::ALL.iter().copied().find(|originals| originals.meaning() == value.as_str())
}

/// Which side a manifest lists.
fn side_of(event: &CustodyInfo, kind: StatementKind) -> Option<Role> {
    let mut lines = event.summary.iter().flatten();
    let (_, side) = lines.find(|(label, _)| kind == StatementKind::Manifest && label == SIDE)?;
    [Role::Request, Role::Deliverable].into_iter().find(|role| role.as_str() == side)
}
