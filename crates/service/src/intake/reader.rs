//! How the service has documents read. It never parses one itself: every read is a job for a worker.

use std::{io, sync::Arc};

use attestry_proof::hash::Hash;
use attestry_scrub::{Limits, Sheet, SheetsError, ocr::Ocr};
use attestry_store::legal::search::Term;
use attestry_vault::{Vault, VaultError};
use attestry_worker::{Error, Failure, Files, InMemory, Job, Lane, Model, Rules, Workers};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::{IntakeService, terms::short};
use crate::{ServiceError, kernel::policies::Policies};

/// A file is not tried again after this many runs of the service have ended while it was being read.
const RUNS_MAX: u32 = 3;

/// How many submissions are scanned at once, and how many are indexed. One more than the cores, so that a long one
/// leaves room for the others.
pub(super) fn at_once() -> usize {
    (std::thread::available_parallelism().map_or(1, usize::from) + 1).clamp(3, 8)
}

/// What was read, or why the reader failed.
pub(crate) type Attempted<T> = Result<T, Failure>;

/// The means for reading files.
#[derive(Clone)]
pub(crate) struct Reader {
    pub(crate) policies: Arc<Policies>,
    /// Whether it has all scanner rules, or only those that read.
    scans: bool,
    rules_digest: [u8; 32],
    pub(crate) lane: Lane,
    pub(crate) limits: Limits,
    pub(crate) phrase: Option<String>,
    pub(crate) ocr: Option<Arc<dyn Ocr>>,
    pub(crate) model: Option<Arc<dyn Model>>,
}

impl Reader {
    fn new(policies: Arc<Policies>, scans: bool, rules_digest: [u8; 32], lane: Lane) -> Self {
        Self {
            policies,
            scans,
            rules_digest,
            lane,
            limits: Limits::default(),
            phrase: None,
            ocr: None,
            model: None,
        }
    }

    pub(crate) fn with_limits(self, limits: Limits) -> Self {
        Self { limits, ..self }
    }

    pub(crate) fn with_ocr(self, ocr: Option<Arc<dyn Ocr>>) -> Self {
        Self { ocr, ..self }
    }

    pub(crate) fn with_model(self, model: Arc<dyn Model>) -> Self {
        Self { model: Some(model), ..self }
    }

    pub(crate) const fn rules_digest(&self) -> [u8; 32] {
        self.rules_digest
    }

    /// A job for files of these names.
    pub(crate) fn job<'a>(
        &'a self,
        names: impl IntoIterator<Item = impl Into<String>>,
        files: &'a dyn Files,
    ) -> Job<'a> {
        let rule_files =
            if self.scans { self.policies.scan_files() } else { self.policies.reading_files() };
        Job {
            lane: self.lane,
            rules: Rules { digest: self.rules_digest, files: rule_files },
            limits: self.limits,
            phrase: self.phrase.as_deref(),
            ocr: self.ocr.clone(),
            model: self.model.clone(),
            names: names.into_iter().map(Into::into).collect(),
            files,
        }
    }
}

/// Files in the vault, which are decrypted piece by piece as a worker asks for them.
pub(crate) struct Stored<'a> {
    pub(crate) vault: &'a Vault,
    pub(crate) owner: Uuid,
    pub(crate) files: Vec<Hash>,
}

impl Files for Stored<'_> {
    fn piece(
        &self,
        file: usize,
        offset: u64,
        most: u64,
    ) -> BoxFuture<'_, io::Result<(u64, Bytes)>> {
        let read = async move {
            let open = |range| self.vault.open_file(self.owner, self.files[file], range);
            let mut opened = open(None).await?;
            let size = opened.size;
            if size > most {
                opened = open(Some(offset..size.min(offset + most))).await?;
            }
            let bytes = Bytes::from(opened.into_bytes().await?);
            Ok::<_, VaultError>((
                size,
                if size > most { bytes } else { bytes.slice(offset as usize..) },
            ))
        };
        Box::pin(async { read.await.map_err(io::Error::other) })
    }
}

/// Separates a failure of the reader, which is the file's own, from errors that say nothing about the file.
pub(crate) fn attempted<T>(result: Result<T, Error>) -> Result<Attempted<T>, ServiceError> {
    match result {
        Ok(read) => Ok(Ok(read)),
        Err(Error::Failed(failure)) => Ok(Err(failure)),
        Err(error @ Error::Unavailable(_)) => {
            tracing::error!(%error, "no document can be read");
            Err(ServiceError::Busy)
        }
        Err(Error::Source(error)) => Err(error
            .downcast::<VaultError>()
            .map_or_else(|error| malformed(&error), ServiceError::from)),
    }
}

/// The same for a caller who has no use for a partial result.
pub(crate) fn required<T>(result: Result<T, Error>) -> Result<T, ServiceError> {
    attempted(result)?.map_err(|failure| ServiceError::Malformed {
        what: "file",
        reason: format!("it could not be read, because {failure}; try a smaller or simpler one"),
    })
}

pub(crate) fn malformed(error: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "scan", reason: error.to_string() }
}

impl IntakeService {
    pub fn workers(&self) -> &Workers {
        self.workers.get_or_init(|| Workers::new(attestry_worker::Settings::default()))
    }

    /// A reader that looks for nothing.
    pub(crate) fn text_reader(&self, lane: Lane) -> Result<Reader, ServiceError> {
        let policies = self.kernel.policies();
        let digest = policies.reading_rules().map_err(|error| malformed(&error))?.digest();
        Ok(Reader::new(policies, false, digest, lane))
    }

    /// A reader with the scanner rules in force.
    pub(crate) async fn scan_reader(&self, lane: Lane) -> Result<Reader, ServiceError> {
        let policies = self.kernel.policies();
        // The first call parses the rules, and may test every example.
        let load = move || {
            Ok(Reader::new(
                Arc::clone(&policies),
                true,
                policies.scan_rules().map_err(|error| malformed(&error))?.digest(),
                lane,
            ))
        };
        tokio::task::spawn_blocking(load).await.map_err(|error| malformed(&error))?
    }

    pub(crate) fn stored(&self, owner: Uuid, files: impl IntoIterator<Item = Hash>) -> Stored<'_> {
        Stored { vault: &self.kernel.vault, owner, files: files.into_iter().collect() }
    }

    /// The cells of an uploaded list.
    pub(crate) async fn sheets_of(
        &self,
        bytes: Vec<u8>,
        limits: Limits,
        bytes_max: usize,
    ) -> Result<Result<Vec<Sheet>, SheetsError>, ServiceError> {
        let (reader, files) =
            (self.text_reader(Lane::Request)?.with_limits(limits), InMemory(vec![bytes.into()]));
        Ok(attempted(self.workers().sheets(&reader.job(["list"], &files), bytes_max).await)?
            .unwrap_or_else(|failure| {
                Err(if failure == Failure::Crashed {
                    SheetsError::Unreadable
                } else {
                    SheetsError::TooLarge
                })
            }))
    }

    /// What the record of attempts calls a file. It means nothing once the owner's key is destroyed.
    pub(super) async fn attempt_term(&self, owner: Uuid, file: Hash) -> Result<Term, ServiceError> {
        let key = self.kernel.vault.existing_key(owner).await?;
        Ok(short(key.fingerprint("attestry/read-attempt/v1", &file.to_hex())))
    }

    /// Runs `read` on a stored file, unless the reader has failed on it before. The attempt is recorded first.
    pub(super) async fn recorded<T>(
        &self,
        (owner, file): (Uuid, Hash),
        read: BoxFuture<'_, Result<T, Error>>,
    ) -> Result<Attempted<T>, ServiceError> {
        let attempts = self.kernel.ledger.attempts();
        let file = (owner, self.attempt_term(owner, file).await?);
        let attempt = attempts.begin(file, self.run).await?;
        if let Some(code) = attempt.failure {
            return Ok(Err(Failure::from_code(&code)));
        }
        let outcome =
            if attempt.runs > RUNS_MAX { Ok(Err(Failure::Crashed)) } else { attempted(read.await) };
        let failure = outcome.as_ref().ok().and_then(|read| read.as_ref().err().copied());
        if let Some(failure) = failure {
            tracing::warn!(%owner, %failure, "a file was not read");
        }
        attempts.end(file, failure.map(Failure::code)).await?;
        outcome
    }

    /// Drops everything that reading has left of these submissions, drafts or cases.
    pub(crate) async fn forget_reads(&self, owners: &[Uuid]) -> Result<(), ServiceError> {
        if owners.is_empty() {
            return Ok(());
        }
        self.images.forget(owners);
        self.shared_reads.forget(owners);
        self.workers().retire_all();
        Ok(self.kernel.ledger.attempts().reset(owners).await?)
    }
}
