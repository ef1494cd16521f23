//! Keeps the signed statement of each recall beside the state file, and reports the statuses that a restore lost.
//!
//! The service cannot prove an entry once it has lost it, so the statement is fetched as soon as the recall is known.

use std::{
    fmt,
    io::Write as _,
    path::{Path, PathBuf},
};

use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    cose::SignedStatement, hash::Hash, log::proof_file::LogProof, payload::recall::Disposition,
    size::LeafIndex,
};
use attestry_verify::follow::Follower;
use futures_util::future::try_join_all;
use serde::Serialize;
use uuid::Uuid;

use super::follow::{REQUESTS_AT_ONCE, replace_file};
use crate::{Progress, Warning, purge::public_statement, selection::printable};

/// A recall or suspension that you verified, and that a restore of the service then lost. It stays in force.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LostStatus {
    /// The submission.
    pub submission: Uuid,
    /// What it demands for the earliest releases.
    pub disposition: Disposition,
    /// The origin under which it was logged.
    pub origin: String,
    /// Its position under that origin.
    pub entry: u64,
    /// The file to send to the operator, if the signed statement was saved before the restore.
    pub evidence: Option<PathBuf>,
}

/// Saves the evidence of new recalls, and warns of the lost statuses, which it returns. A failure to save is only a
/// warning, because it must not keep the caller from acting on a recall. The next call tries again.
pub async fn keep_evidence(
    client: &Client,
    state: &Path,
    known: &Follower,
    progress: &Progress,
) -> Vec<LostStatus> {
    if let Err(failure) = save_recalls(client, state, known).await {
        progress.warn(&Warning::EvidenceNotSaved(failure.to_string()));
    }
    let lost = Vec::from_iter(known.lost_statuses().map(|(submission, lost)| {
        let evidence = evidence_path(state, submission, &lost.origin, lost.status.index);
        LostStatus {
            submission,
            disposition: lost.disposition(),
            origin: lost.origin.clone(),
            entry: lost.status.index,
            evidence: evidence.is_file().then_some(evidence),
        }
    }));
    if !lost.is_empty() {
        progress.warn(&Warning::StatusesLost(lost.clone()));
    }
    lost
}

/// The name depends on the origin, because a successor uses the lost positions again.
fn evidence_path(state: &Path, submission: Uuid, origin: &str, index: u64) -> PathBuf {
    let mut folder = state.as_os_str().to_owned();
    folder.push(".recalls");
    let origin = Hash::of(origin.as_bytes()).to_hex();
    PathBuf::from(folder).join(format!("{submission}-{index}-{origin:.8}.cose"))
}

async fn save_recalls(client: &Client, state: &Path, known: &Follower) -> Result<(), Failure> {
    let mut missing = Vec::new();
    for (submission, index) in known.logged_recalls() {
        let origin = known.lineage().origin_at(known.origin(), index.saturating_add(1));
        let path = evidence_path(state, submission, origin, index);
        if !path.is_file() {
            missing.push((LeafIndex(index), path));
        }
    }
    if missing.is_empty() {
        return Ok(());
    }
    // It shows that the key behind each status is the service's.
    let genesis = proven_statement(client, LeafIndex(0)).await?;
    for batch in missing.chunks(REQUESTS_AT_ONCE) {
        let fetches = Vec::from_iter(batch.iter().map(|it| proven_statement(client, it.0)));
        let statuses = try_join_all(fetches).await?;
        for ((_, path), status) in batch.iter().zip(statuses) {
            let bytes = [genesis.as_slice(), status.as_slice()].concat();
            replace_file(path, |mut file| file.write_all(&bytes))?;
        }
    }
    Ok(())
}

/// A public entry with its payload, and with a proof that meets the trust policy.
async fn proven_statement(client: &Client, index: LeafIndex) -> Result<Vec<u8>, Failure> {
    let bytes = public_statement(client, index).await?;
    let policy = client.pin()?.policy();
    let proven_at = SignedStatement::parse(&bytes).ok().and_then(|(statement, attachments)| {
        let proof = LogProof::parse(&attachments.log_proof?).ok()?;
        Some(proof.verify(&statement.leaf_hash(), policy).ok()?.index)
    });
    if proven_at != Some(index) {
        return Err(Failure::refused(format!(
            "the service's proof of entry {index} does not meet your trust policy"
        )));
    }
    Ok(bytes)
}

/// The text of [`Warning::StatusesLost`].
pub(crate) fn describe(lost: &[LostStatus], f: &mut fmt::Formatter<'_>) -> fmt::Result {
    const SHOWN: usize = 20;
    writeln!(
        f,
        "a restore of the service lost recalls or suspensions that you had verified. They stay in force, so keep \
         your state file, and pass it to `purge` with --state:"
    )?;
    for LostStatus { submission, disposition, origin, entry, evidence } in lost.iter().take(SHOWN) {
        let what = evidence.as_ref().map_or_else(
            || "this line, as no signed statement was saved".to_owned(),
            |path| printable(&path.display().to_string()),
        );
        writeln!(
            f,
            "  {submission}  {disposition} by entry {entry} of {origin}; send the operator {what}"
        )?;
    }
    if lost.len() > SHOWN {
        writeln!(f, "  and {} more, which `attestry sync --json` lists", lost.len() - SHOWN)?;
    }
    f.write_str(
        "The operator checks each file with `attestry verify FILE --trust POLICY --json`. A legal officer then \
         quarantines the work in a case (`attestry case open`), and has the withdrawal, takedown or hold repeated.",
    )
}
