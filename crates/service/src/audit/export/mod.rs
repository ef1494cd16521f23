//! Audit packs: everything about one submission, gathered as of one position of the log.

mod combined;
mod gather;
mod members;
mod natives;
mod other;
mod own;
mod package;
mod people;
mod progress;
mod read_ahead;
mod scope;
mod statuses;
mod stream;
mod writer;

use attestry_export::Dossier;
use attestry_export::shows_file_lists;
use attestry_proof::{
    cose::{ContentType, Header, Subject, UnsignedStatement, statement::Algorithm},
    format::FormatVersion,
    hash::Hash,
    pack::Reader,
    payload::{
        access::{AccessAct, AccessObject},
        fields::SubmissionId,
        text::Line,
    },
    size::TreeSize,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

pub(super) use self::progress::Exports;
pub use self::{combined::CombinedPack, scope::PackScope};
#[doc(hidden)]
pub use self::{package::PackageRequest, progress::ExportProgress};
use super::AuditService;
use crate::{
    ServiceError, boxed,
    intake::manifests::ListsTurn,
    kernel::{access::Stated, authorize::Action},
};

/// What is asked for.
#[derive(Clone, Copy, Debug)]
pub struct PackRequest {
    /// For whom payloads are left out.
    pub reader: Reader,
    /// Whether the files of the submission go along.
    pub natives: bool,
    /// As of which size of the log; `None` for everything logged until now.
    pub at: Option<TreeSize>,
}

impl PackRequest {
    /// Whether the pack has files.
    const fn has_files(&self) -> bool {
        self.natives && shows_file_lists(self.reader)
    }

    /// A pack must not take files to a reader from whom the service would keep them.
    fn require_deliverable(
        &self,
        record: &attestry_store::ledger::SubmissionRecord,
        size: TreeSize,
    ) -> Result<(), ServiceError> {
        if !self.has_files() || !record.lifecycle().has_content() || record.opened.0 >= size.0 {
            return Ok(());
        }
        let obstacle = match self.reader {
            Reader::Legal => return Ok(()),
            _ if record.lifecycle().files_locked() => "is quarantined or on legal hold",
            Reader::Consumer if record.state() != attestry_policy::words::State::Cleared => {
                "is not cleared"
            }
            Reader::Consumer if record.last_attested.is_some_and(|it| it.0 >= size.0) => {
                "was amended after that log size"
            }
            _ => return Ok(()),
        };
        Err(self.files_refused(&format!("submission {} {obstacle}", record.id)))
    }

    fn files_refused(&self, reason: &str) -> ServiceError {
        let reader = self.reader.as_str();
        scope::refused(format!(
            "{reason}, so a pack for {reader} may not have its files; export without files, or select other submissions"
        ))
    }

    /// What is logged of it: for whom, whether the files go along, and what whoever asked says.
    fn note(&self, pack: &str, said: Option<&Line>) -> Result<Line, ServiceError> {
        let files =
            if self.has_files() { "with files" } else { crate::kernel::access::WITHOUT_FILES };
        let mut note = format!("{pack} for {}, {files}", self.reader.as_str());
        if let Some(said) = said {
            note.push_str(": ");
            note.push_str(said.as_str());
        }
        Line::new(&note)
            .map_err(|e| ServiceError::Malformed { what: "note", reason: e.to_string() })
    }
}

/// What a pack is made of. Its lists of files count against the budget for them until this is dropped.
pub struct PackContent {
    dossier: Dossier,
    /// Typed records about the submission: path and transparent statement.
    records: Vec<(String, Vec<u8>)>,
    policies: gather::PolicyFiles,
    is_production: bool,
    turn: ListsTurn,
}

impl PackContent {
    /// All of it.
    #[must_use]
    pub const fn dossier(&self) -> &Dossier {
        &self.dossier
    }
}

impl AuditService {
    /// Gathers a pack. What others than the owner take along is logged before it is returned.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`], [`ServiceError::NoSuchPosition`], [`ServiceError::Busy`], or a failing store.
    #[boxed]
    pub async fn audit_pack(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        request: PackRequest,
        stated: &Stated,
    ) -> Result<PackContent, ServiceError> {
        self.audit_pack_in(None, caller, submission, request, stated).await
    }

    /// As [`Self::audit_pack`], in a format version that the caller names. The default is the log's.
    #[boxed]
    pub async fn audit_pack_in(
        &self,
        format: Option<FormatVersion>,
        caller: &KeyRecord,
        submission: Uuid,
        request: PackRequest,
        stated: &Stated,
    ) -> Result<PackContent, ServiceError> {
        let (record, _) =
            self.kernel.submission_for(caller, Action::ExportContent, submission).await?;

        // The position first: that somebody exported is no part of what they export.
        let snapshot = self.kernel.position(request.at).await?;
        request.require_deliverable(&record, snapshot.head.size)?;
        let opened = (AccessAct::Export, AccessObject::Record);
        let stated =
            Stated { note: Some(request.note("pack", stated.note.as_ref())?), ..stated.clone() };
        let gathering = self.begin_gathering(request, format, snapshot).await?;
        let gathered = self.gather_readable(submission, &gathering).await?;
        self.kernel.open_sealed(caller, Action::ExportContent, submission, opened, &stated).await?;
        Ok(gathered)
    }

    /// Finds damage while a request can still be answered with an error: in the evidence, and in the first files.
    async fn gather_readable(
        &self,
        submission: Uuid,
        gathering: &gather::Gathering,
    ) -> Result<PackContent, ServiceError> {
        let mut gathered = self.gather(submission, gathering).await?;
        gathered.dossier.check().map_err(|fault| ServiceError::PackIncomplete { fault })?;
        read_ahead::probe(&self.kernel.vault, submission, gathered.dossier.natives()).await?;
        self.require_sendable(&gathered.dossier).await?;
        Ok(gathered)
    }

    /// Signs the digest of a pack's index, for its log and subject.
    ///
    /// # Errors
    /// [`ServiceError::Sign`].
    pub(super) async fn sign_digest(
        &self,
        (origin, subject, digest): (&str, SubmissionId, Hash),
        issued_at: i64,
    ) -> Result<Vec<u8>, ServiceError> {
        let service = &*self.kernel.log.signers().service;
        let header = Header {
            algorithm: Algorithm::EdDsa,
            issuer: service.public_key().thumbprint(),
            subject: Subject::Submission(subject.0),
            audience: origin.to_owned(),
            issued_at,
            content_type: ContentType::Pack,
        };
        let unsigned = UnsignedStatement::new(header, digest)?;
        let signature = service.sign_async(&unsigned.to_be_signed()).await?;
        Ok(unsigned.attach(signature).entry_bytes())
    }
}
