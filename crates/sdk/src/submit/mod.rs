//! Submitting work: select, scan and hash the files, sign the attestations, upload, and verify the receipts.
//!
//! Everything signed is saved in the output directory before it is sent. The same call with the same directory resumes:
//! nothing is signed twice, and no stored file is sent again. A call that differs from what was signed there is refused.
//!
//! [`submit`] does all of it. To show the statements before they are signed, call [`prepare`] and then [`send`].

mod bans;
mod decisions;
mod draft;
mod end_client;
mod files;
mod findings;
mod history;
mod leaks;
mod parties;
mod preparation;
mod request;
mod resume;
mod unchanged;
mod upload;

use std::path::{Path, PathBuf};

use attestry_client::{Client, failure::Failure};
use attestry_proof::size::LeafIndex;
use serde::Serialize;
use uuid::Uuid;

use crate::{
    Error, Progress,
    answers::Answers,
    selection::{LeftOut, Selection},
    signing::{
        facts::for_registration,
        preview::{KeptText, Preview, kept_texts},
        receipts::{Saved, payload_path, require_verified, save},
    },
};

#[doc(hidden)]
pub use self::{
    draft::Draft, files::LocalFile, findings::CheckedScan, history::newest_about,
    preparation::Preparation,
};
pub use self::{draft::Prepared, findings::OpenFindings};
pub use attestry_scrub::task::Task;

/// A piece of work to submit. Each path is a file, a folder or a git repository.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Submission {
    /// The task request. Its prompt and rubric are found by their names, with a warning.
    pub request: Vec<PathBuf>,
    /// The instructions. With these, the files of `request` are reference files.
    pub prompt: Vec<PathBuf>,
    /// Material that came with the task request.
    pub reference: Vec<PathBuf>,
    /// How a result is graded.
    pub rubric: Vec<PathBuf>,
    /// The deliverable.
    pub deliverable: Vec<PathBuf>,
    /// Which files to leave out.
    pub selection: Selection,
    /// The directory for statements, payloads, clause texts and receipts.
    pub out: PathBuf,
    /// The caller's submission that this one amends.
    pub amend: Option<Uuid>,
    /// A file of terms that must not appear. It is not uploaded.
    pub deny_list: Option<PathBuf>,
    /// A file of findings to keep, as saved from the HTML scan report.
    pub accept: Option<PathBuf>,
    /// The reason for keeping all content that could not be scanned.
    pub unread_because: Option<String>,
}

impl Submission {
    /// A new submission with default options.
    pub fn new(
        request: impl IntoIterator<Item: Into<PathBuf>>,
        deliverable: impl IntoIterator<Item: Into<PathBuf>>,
        out: impl Into<PathBuf>,
    ) -> Self {
        Self {
            request: request.into_iter().map(Into::into).collect(),
            deliverable: deliverable.into_iter().map(Into::into).collect(),
            out: out.into(),
            ..Self::default()
        }
    }
}

/// A statement that is in the log.
#[derive(Clone, Debug, serde::Serialize)]
pub struct LoggedAttestation {
    /// Kind of statement.
    pub kind: String,
    /// Its log index.
    pub index: u64,
    /// SHA-256 of its payload, hex.
    pub payload: String,
    /// The payload.
    pub payload_file: PathBuf,
    /// The transparent statement.
    pub file: PathBuf,
}

/// A submission that is in the log, with verified receipts.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Submitted {
    /// Its ID.
    pub submission: Uuid,
    /// Its attestations, in log order.
    pub statements: Vec<LoggedAttestation>,
    /// The clause texts that were signed.
    pub texts: Vec<KeptText>,
    /// The directory that holds all of these.
    pub out: PathBuf,
    /// The files that [`submit`] left out. [`prepare`] reports them only as an event.
    pub left_out: LeftOut,
}

/// Signs and submits a piece of work. Calling it means that the key's holder agrees to the answers and clauses.
///
/// # Errors
/// Those of [`prepare`] and [`send`].
pub async fn submit(
    client: &Client,
    submission: &Submission,
    answers: &Answers,
    progress: &Progress,
) -> Result<Submitted, Error> {
    progress
        .cancellable(async {
            let preparation =
                Preparation::begin(client, submission, Some(answers), progress).await?;
            let warn = |preview: &Preview<'_>| {
                preview.warning().inspect(|warning| progress.warn(warning));
                Ok(())
            };
            let prepared = preparation.sign_answers(warn).await?;
            let submitted = send(client, &submission.out, &prepared, progress).await?;
            Ok(Submitted { left_out: preparation.left_out, ..submitted })
        })
        .await
}

/// Scans and hashes the files, shows the statements to `approve`, and signs them. No file is uploaded.
///
/// # Errors
/// [`Error::Findings`], [`Error::Changed`], unusable files or answers, or the error of `approve`.
pub async fn prepare(
    client: &Client,
    submission: &Submission,
    answers: &Answers,
    progress: &Progress,
    approve: impl FnOnce(&Preview<'_>) -> Result<(), Failure>,
) -> Result<Prepared, Error> {
    progress
        .cancellable(async {
            Preparation::begin(client, submission, Some(answers), progress)
                .await?
                .sign_answers(approve)
                .await
        })
        .await
}

/// Uploads the files and logs the attestations atomically. It saves the receipts in `out`, and verifies them.
///
/// # Errors
/// A refusal, a service that cannot be reached, or a receipt that does not verify.
pub async fn send(
    client: &Client,
    out: &Path,
    prepared: &Prepared,
    progress: &Progress,
) -> Result<Submitted, Error> {
    progress
        .cancellable(async {
            end_client::send(client, out, prepared.id, progress).await?;
            let indices = deliver(client, prepared, progress).await?;
            let logged = || prepared.statements.iter().zip(indices.iter().copied());
            let own = Vec::from_iter(logged().map(|((statement, payload), index)| {
                (LeafIndex(index), payload.kind().as_str(), Some(statement))
            }));
            let Saved { own: files, context: mut evidence } = save(client, &own, out).await?;
            let mut statements = Vec::with_capacity(indices.len());
            for (((statement, payload), index), file) in logged().zip(files) {
                let kind = payload.kind().as_str().to_owned();
                let (payload_file, payload) =
                    (payload_path(out, payload), statement.payload_digest().to_hex());
                statements.push(LoggedAttestation { kind, index, payload, payload_file, file });
            }

            evidence.extend(
                statements.iter().flat_map(|it| [it.file.clone(), it.payload_file.clone()]),
            );
            evidence.extend(prepared.openings(out));
            require_verified(evidence, client.pin()?)?;
            let texts = kept_texts(prepared.statements.iter().map(|(_, payload)| payload), out);
            Ok(Submitted {
                submission: prepared.id,
                statements,
                texts,
                out: out.to_owned(),
                left_out: LeftOut::default(),
            })
        })
        .await
}

/// Sends files and statements; returns each statement's log index.
#[doc(hidden)]
pub async fn deliver(
    client: &Client,
    prepared: &Prepared,
    progress: &Progress,
) -> Result<Vec<u64>, Failure> {
    upload::send(client, prepared.id, &prepared.sources, progress).await?;
    for (commitment, openings) in &prepared.manifests {
        client.put_manifest(prepared.id, *commitment, *openings).await?;
    }
    decisions::send(client, prepared).await?;
    let statements = for_registration(client.signer()?, &prepared.statements)?;
    Ok(client.register_attestations(&statements).await?.iter().map(|it| it.index).collect())
}
