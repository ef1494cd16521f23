//! Downloading a release: the member list, then the files as a stream, then a verification of everything. An interrupted
//! download resumes where it stopped, and a damaged one is repaired. Any number of downloads may share a directory.

mod consistency;
#[doc(hidden)]
pub mod documents;
pub(crate) mod evidence;
mod fresh;
#[doc(hidden)]
pub mod preserved;
pub(crate) mod publish;
pub(crate) mod reinstated;
pub(crate) mod repair;
pub(crate) mod resume;
mod task_order;
mod transfer;
mod unpack;

use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
    sync::{Arc, atomic::Ordering},
};

use attestry_api::releases::links::DOWNLOADS;
use attestry_client::{Client, failure::Failure};
use attestry_export::card::Card;
use attestry_platform::keys::file::create_private_directory;
use attestry_proof::size::TreeSize;
use attestry_verify::{Arguments as Verification, Report, release};
use serde::Serialize;
use uuid::Uuid;

use self::{
    consistency::write_consistency_proofs,
    fresh::Fresh,
    transfer::{Access, Transfer},
};
use crate::{
    Error, Progress,
    directory::{Writer, identity::is_release, unusable},
    sync::follow::{empty_state, follow_log, has_recorded_recalls, save_state},
    verify::{is_intact, verify, verify_as_writer},
};

/// A release on disk, and the verifier's verdict on it.
#[derive(Debug, Serialize)]
#[non_exhaustive]
#[must_use = "check `verified` before using the files"]
pub struct Downloaded {
    /// Where it is.
    pub directory: PathBuf,
    /// Whether it verifies. It does not while it holds a member that was suspended or recalled since an earlier download.
    pub verified: bool,
    /// Whether such members are the only findings. `tasks.jsonl` then has the others, which may be used.
    pub intact: bool,
    /// The number of submissions on disk.
    pub submissions: u64,
    /// The number of their files.
    pub files: u64,
    /// The total size of those files.
    pub bytes: u64,
    /// Members that are missing here and have been cleared again. Only a service of an earlier version leaves any; a new
    /// directory would get them.
    pub usable_again: BTreeSet<Uuid>,
    /// The number of files that the service sent to this call, in whole or in part.
    pub files_received: u64,
    /// Members that were damaged or missing, and that this call asked for again.
    pub repaired: BTreeSet<Uuid>,
    /// Those of them that the service did not send although they are cleared.
    pub not_sent: BTreeSet<Uuid>,
    /// Where this call has moved the edited, damaged and extra files that it found in the release.
    pub saved: Vec<PathBuf>,
    /// The verifier's report.
    pub report: attestry_verify::Report,
}

/// Downloads a release into `directory`, or whatever is missing or damaged there, and verifies it. It first waits for any
/// other download or purge of that directory.
///
/// # Errors
/// A refusal, an interrupted transfer, or a directory that holds something else.
pub async fn download(
    client: &Client,
    program: &str,
    version: &str,
    directory: &Path,
    progress: &Progress,
) -> Result<Downloaded, Error> {
    let release = progress
        .cancellable(async {
            let release = client.release(program, version).await?;
            client.witnessed(TreeSize(client.about().await?.size)).await?;
            Ok(release)
        })
        .await?;
    let transfer = Transfer {
        client,
        access: Access::Key(&release),
        progress,
        files_received: Arc::default(),
    };
    download_and_repair(&transfer, directory, client.pin()?.path()).await
}

/// As [`download`], with a release link in place of a key, and with the trust policy `trust`.
///
/// # Errors
/// As [`download`], or a link that is malformed or has expired.
pub async fn download_link(
    link: &str,
    trust: &Path,
    directory: &Path,
    progress: &Progress,
) -> Result<Downloaded, Error> {
    let (base, secret) = link.trim().split_once(DOWNLOADS).ok_or_else(|| {
        Failure::usage("this is not a release link; create one with `attestry release link`")
    })?;
    let client = Client::new(base)?;
    // It tells the format version.
    progress.cancellable(async { Ok(client.about().await?) }).await?;
    let transfer = Transfer {
        client: &client,
        access: Access::Link(secret),
        progress,
        files_received: Arc::default(),
    };
    download_and_repair(&transfer, directory, trust).await
}

async fn download_and_repair(
    transfer: &Transfer<'_>,
    directory: &Path,
    trust: &Path,
) -> Result<Downloaded, Error> {
    let Transfer { client, progress, .. } = *transfer;
    let mut verification = Verification::of(vec![directory.to_owned()], trust.to_owned());
    let writer = begin(directory, progress).await?;
    let fresh = Fresh::of(&writer);
    let mut usable_again = transfer.update(&writer, fresh.as_ref()).await?;
    let mut card = finish(transfer, &writer, fresh).await?;
    let (mut saved, mut repaired, mut not_sent) =
        (writer.report_saved(), BTreeSet::new(), BTreeSet::new());
    // Verifying takes longest, and needs no lock.
    drop(writer);
    let mut report = verify(&verification, false, progress)?;
    if repair::is_needed(&report) || !usable_again.is_empty() {
        let writer = begin(directory, progress).await?;
        [repaired, not_sent, usable_again] =
            repair(transfer, &writer, &verification, &report).await?;
        card = finish(transfer, &writer, None).await?;
        saved.extend(writer.report_saved());
        report = verify_as_writer(&verification, progress)?;
    }
    if !report.verified && is_intact(&report) && has_recorded_recalls(client) {
        // The statuses that came with the release cannot tell a recall from a suspension.
        let folder = tempfile::tempdir().map_err(Failure::usage)?;
        let (known, _) = progress
            .cancellable(async { Ok(follow_log(client, empty_state(client)?).await?) })
            .await?;
        save_state(verification.status.insert(folder.path().join("log.state")), &known)?;
        report = verify(&verification, false, progress)?;
    }
    if let Access::Key(release) = transfer.access {
        let name = (release.program.as_str(), release.version.as_str());
        progress
            .cancellable(async { Ok(preserved::correct_report(client, name, &mut report).await?) })
            .await?;
    }
    Ok(Downloaded {
        directory: directory.to_owned(),
        // An earlier suspension can make the verifier accept that a member is missing.
        verified: report.verified && not_sent.is_empty(),
        intact: is_intact(&report) && not_sent.is_empty(),
        submissions: card.submissions,
        files: card.files,
        bytes: card.bytes,
        usable_again,
        files_received: transfer.files_received.load(Ordering::Relaxed),
        repaired,
        not_sent,
        saved,
        report,
    })
}

/// Creates and locks the directory. An existing one must be empty or hold a download.
async fn begin(directory: &Path, progress: &Progress) -> Result<Arc<Writer>, Error> {
    create_private_directory(directory).map_err(|error| unusable(directory, &error))?;
    let writer = Writer::acquire(directory, "export", progress).await?;
    let mut entries = fs::read_dir(directory).into_iter().flatten().flatten();
    if !is_release(directory) && entries.any(|entry| !release::is_litter(&entry.file_name())) {
        return Err(writer
            .unusable(&"not empty and not a release; nothing was overwritten")
            .into());
    }
    writer.begin().map_err(|error| writer.unusable(&error))?;
    Ok(Arc::new(writer))
}

/// Downloads the damaged and missing members again. Returns them, those of them that did not come, and the reinstated
/// members that are still absent.
async fn repair(
    transfer: &Transfer<'_>,
    writer: &Arc<Writer>,
    verification: &Verification,
    before: &Report,
) -> Result<[BTreeSet<Uuid>; 3], Error> {
    let (unusable, trust) = (|error: io::Error| writer.unusable(&error), &verification.trust);
    // Another writer may have come in between.
    let mut absent = transfer.update(writer, None).await?;
    if before.has_damaged_evidence() {
        write_proofs(transfer, writer).await?;
        let report = verify_as_writer(verification, transfer.progress)?;
        repair::save_bad_evidence(writer, &report).map_err(unusable)?;
    }
    write_proofs(transfer, writer).await?;
    let mut wanted = repair::save_damaged_files(writer, trust, None).map_err(unusable)?;
    wanted.extend(&absent);
    let mut not_sent = BTreeSet::new();
    if !wanted.is_empty() {
        absent = transfer.fetch_again(writer, &wanted).await?;
        write_proofs(transfer, writer).await?;
        // Only now is it known which files are extra in a member whose list was lost.
        not_sent = repair::save_damaged_files(writer, trust, Some(&wanted)).map_err(unusable)?;
        // A service that reports its format version sends a reinstated member on request, unless it cannot read it.
        if transfer.client.reported_format_version().is_some() {
            not_sent.append(&mut absent);
        }
        not_sent.retain(|id| !absent.contains(id));
    }
    Ok([wanted, not_sent, absent])
}

async fn write_proofs(transfer: &Transfer<'_>, writer: &Writer) -> Result<(), Error> {
    evidence::save_malformed(writer).map_err(|error| writer.unusable(&error))?;
    transfer
        .progress
        .cancellable(async { Ok(write_consistency_proofs(transfer.client, writer).await?) })
        .await
}

/// Adds consistency proofs and the generated documents, and lets readers continue.
async fn finish(
    transfer: &Transfer<'_>,
    writer: &Writer,
    fresh: Option<Fresh>,
) -> Result<Card, Error> {
    write_proofs(transfer, writer).await?;
    let kept = fresh.and_then(|fresh| fresh.keep_documents(writer).transpose());
    let card =
        kept.unwrap_or_else(|| publish::write_for(transfer.client.format_version(), writer, &[]));
    Ok(card
        .and_then(|card| writer.finish().map(|()| card))
        .map_err(|error| writer.unusable(&error))?)
}
