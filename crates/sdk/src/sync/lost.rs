//! Keeps the signed statement of each recall beside the state file, and reports the statuses that a restore lost.
//!
//! The service cannot prove an entry once it has lost it, so the statement is fetched as soon as the recall is known.

use std::{
    fmt,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use attestry_client::{Client, failure::Failure};
use attestry_platform::{keys::file::create_private_directory, unsynced::Unsynced};
use attestry_proof::{
    cose::SignedStatement, hash::Hash, log::proof_file::LogProof, payload::recall::Disposition,
    size::LeafIndex,
};
use attestry_verify::follow::Follower;
use serde::Serialize;
use uuid::Uuid;

use crate::{Progress, Warning, purge::public_statements, selection::printable};

/// Recalls whose statements are fetched and saved together.
const RECALLS_AT_ONCE: usize = 1024;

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
    let genesis = proven_statements(client, &[LeafIndex(0)]).await?.concat();
    for batch in missing.chunks(RECALLS_AT_ONCE) {
        let indices = Vec::from_iter(batch.iter().map(|(index, _)| *index));
        let statuses = proven_statements(client, &indices).await?;
        let files = batch
            .iter()
            .zip(statuses)
            .map(|((_, path), status)| (path.as_path(), [&genesis[..], &status].concat()));
        let folder = batch[0].1.parent().unwrap_or(state);
        save_together(folder, files)
            .map_err(|error| Failure::usage(format!("{}: {error}", folder.display())))?;
    }
    Ok(())
}

/// Writes files into a folder with one sync. None has its name before it is on disk.
fn save_together<'a>(
    folder: &Path,
    files: impl Iterator<Item = (&'a Path, Vec<u8>)>,
) -> io::Result<()> {
    create_private_directory(folder)?;
    let (mut unsynced, mut written) = (Unsynced::default(), Vec::new());
    for (path, bytes) in files {
        let mut file = tempfile::Builder::new().prefix(".attestry-").tempfile_in(folder)?;
        file.write_all(&bytes)?;
        unsynced.add(file.path().to_owned(), bytes.len() as u64);
        written.push((file.into_temp_path(), path));
    }
    unsynced.sync(folder)?;
    written.into_iter().try_for_each(|(file, path)| Ok(file.persist(path)?))
}

/// Public entries with their payloads, and with proofs that meet the trust policy.
async fn proven_statements(
    client: &Client,
    indices: &[LeafIndex],
) -> Result<Vec<Vec<u8>>, Failure> {
    let (statements, policy) = (public_statements(client, indices).await?, client.pin()?.policy());
    for (index, bytes) in indices.iter().zip(&statements) {
        let proven_at = SignedStatement::parse(bytes).ok().and_then(|(statement, attachments)| {
            let proof = LogProof::parse(&attachments.log_proof?).ok()?;
            Some(proof.verify(&statement.leaf_hash(), policy).ok()?.index)
        });
        if proven_at != Some(*index) {
            return Err(Failure::refused(format!(
                "the service's proof of entry {index} does not meet your trust policy"
            )));
        }
    }
    Ok(statements)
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
