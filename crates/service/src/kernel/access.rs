//! Access to what is sealed: by others than the owner only for a purpose, which becomes a statement
//! before anything is shown.

use attestry_proof::{
    cose::Subject,
    payload::{
        Payload, Record, StatementKind,
        access::{Access, AccessAct, AccessObject, AccessPurpose, SessionMethod},
        fields::{KeyId, Salt, SubmissionId},
        text::Line,
    },
    size::LeafIndex,
};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::Uuid;

use super::{
    Kernel,
    authorize::{Action, Thing},
    genesis::timestamp,
};
use crate::{ServiceError, boxed};

/// Why somebody opens what is sealed, in their words.
#[derive(Clone, Debug)]
pub struct Stated {
    /// The purpose; needed by everybody but the owner.
    pub purpose: Option<AccessPurpose>,
    /// More about it.
    pub note: Option<Line>,
    /// How the service knows them.
    pub session: SessionMethod,
}

/// How the service's part of an export's note ends if the pack has no native files. The exporter's own words follow a colon.
pub(crate) const WITHOUT_FILES: &str = "without files";

/// Whether an access was the export of a pack without native files.
pub(crate) fn is_export_of_records(access: &Access) -> bool {
    let own_part = access.note.as_ref().and_then(|note| note.as_str().split(':').next());
    access.act == AccessAct::Export && own_part.is_some_and(|it| it.ends_with(WITHOUT_FILES))
}

impl Kernel {
    /// Whether the rules let the caller see who read what: those whom it is about do not.
    pub(crate) fn may_read_accesses(&self, caller: &KeyRecord, record: &SubmissionRecord) -> bool {
        let program = Thing::Program(&record.program);
        self.authorize(Some(caller), Action::ReadAccessRecord, program).is_ok()
    }

    /// The payload of an entry about a submission, opened by the caller; `None` once erased.
    ///
    /// # Errors
    /// Those of [`Self::open_sealed`]; [`ServiceError::Forbidden`] for a record of who read what, and
    /// for what somebody else says against a case.
    #[boxed]
    pub async fn open_payload(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        index: LeafIndex,
        stated: &Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        let opened = (AccessAct::View, AccessObject::Statement(index.0));
        let record =
            self.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        let Some((bytes, sealed)) = self.payload_of(submission, index).await? else {
            return Ok(None);
        };
        let is_kept_from_reviewers = match Payload::parse(&bytes, sealed)?.kind() {
            StatementKind::Access => true,
            // Names, addresses and telephone numbers.
            StatementKind::CounterNotice => !self.is_theirs(caller, &record).await?,
            _ => false,
        };
        if is_kept_from_reviewers {
            let program = Thing::Program(&record.program);
            self.authorize(Some(caller), Action::ReadAccessRecord, program)?;
        }
        Ok(Some(bytes))
    }

    /// Lets the caller open something sealed. For others than the owner an `access` statement is
    /// logged first.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`], [`ServiceError::PurposeMissing`], or a failing log.
    #[boxed]
    pub async fn open_sealed(
        &self,
        caller: &KeyRecord,
        action: Action,
        submission: Uuid,
        (act, object): (AccessAct, AccessObject),
        stated: &Stated,
    ) -> Result<SubmissionRecord, ServiceError> {
        let (record, _) = self.submission_for(caller, action, submission).await?;
        if self.is_theirs(caller, &record).await? {
            return Ok(record);
        }
        self.note_access(caller, submission, (act, object), stated).await?;
        Ok(record)
    }

    /// Whether the caller submitted it, or lost the key that did.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], or a failing store.
    #[boxed]
    pub async fn is_theirs(
        &self,
        caller: &KeyRecord,
        record: &SubmissionRecord,
    ) -> Result<bool, ServiceError> {
        let heir = self.as_heir_of(caller, record.owner).await?;
        Ok(caller.key.thumbprint() == record.owner || heir.replaces == Some(record.owner))
    }

    /// Logs that the caller is shown something sealed.
    ///
    /// # Errors
    /// [`ServiceError::PurposeMissing`], or a failing log.
    pub(crate) async fn note_access(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        (act, object): (AccessAct, AccessObject),
        stated: &Stated,
    ) -> Result<(), ServiceError> {
        let by = caller.key.thumbprint();
        let purpose = stated.purpose.ok_or(ServiceError::PurposeMissing)?;
        let body = Access {
            subject: SubmissionId(submission),
            by: KeyId(by),
            act,
            object,
            purpose,
            note: stated.note.clone(),
            accessed_at: timestamp(self.clock.now())?,
            session: stated.session,
        };
        let payload = Payload::from(Record::new(Salt(self.random()), body)?);
        let about = Subject::Submission(submission);
        self.state_sealed(about, &payload, (vec![], vec![])).await.map(drop)
    }
}
