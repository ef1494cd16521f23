//! A program can make work wait for a legal officer's approval if the second reader recognized its client, or did not read
//! all of it. Released tools replay each logged decision and know of no approvals, so the work waits without a decision.

use attestry_api::intake::decisions::ApprovalInfo;
use attestry_proof::{
    payload::{
        access::{AccessAct, AccessObject},
        fields::KeyId,
    },
    record::{Approval, Content},
};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError, boxed,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        refusal::Refusal,
        statements::StatementsAbout,
    },
};

/// The ID and the description of the rule.
pub(super) const APPROVAL_RULE: &str = "approval-required";
pub(super) const APPROVAL_REASON: &str = "the second reader recognized the client or did not read every file in full, so this \
    program clears the work only after a legal officer has approved it";

/// Submissions that are read at once, and most that are listed.
const PAGE: u32 = 200;

impl ClearanceService {
    /// What is known of the current version; `None` until it has a redaction check.
    async fn approval_of(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
    ) -> Result<Option<ApprovalInfo>, ServiceError> {
        let Some(version) = about.redaction_position() else { return Ok(None) };
        let files = Box::pin(self.intake.current_decisions(record.id, about)).await?.files;
        let recognized = files.iter().filter(|it| it.recognized).count() as u64;
        let unread = files.iter().filter(|it| it.read != "all").count() as u64;
        let mut approved_by = None;
        for it in Box::pin(self.kernel.open_records(record.id)).await? {
            if let Some(approval) =
                it.record.approval().filter(|it| it.redaction_check == version.0)
                && self.kernel.key(approval.approved_by.0).await?.revoked.is_none()
            {
                approved_by = Some(approval.approved_by.to_string());
            }
        }
        let is_waiting = recognized + unread > 0
            && approved_by.is_none()
            && record.lifecycle().may_be_cleared()
            && about.consented().iter().any(|purpose| !about.was_cleared(purpose))
            && self.requires_approval(&record.program).await?;
        Ok(Some(ApprovalInfo { version: version.0, recognized, unread, approved_by, is_waiting }))
    }

    /// Whether the current version gets no new clearance until an officer approves it.
    pub(super) async fn awaits_approval(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
    ) -> Result<bool, ServiceError> {
        Ok(self.requires_approval(&record.program).await?
            && Box::pin(self.approval_of(record, about)).await?.is_some_and(|it| it.is_waiting))
    }

    pub(super) fn approval_refusal(&self) -> ServiceError {
        ServiceError::Forbidden(Box::new(Refusal {
            action: Action::Clear,
            bundle: self.kernel.policies().digest(),
            rules: vec![APPROVAL_RULE.to_owned()],
            says: APPROVAL_REASON.to_owned(),
        }))
    }

    /// Whether a submission waits for approval, for a caller whose access to its content is logged.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`].
    #[boxed]
    pub async fn approval(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Option<ApprovalInfo>, ServiceError> {
        let (record, _) =
            self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        self.approval_of(&record, &self.kernel.statements_about(submission).await?).await
    }

    /// As [`Self::approval`], and logs the access.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`], or a submission that is not signed yet.
    #[boxed]
    pub async fn open_approval(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<ApprovalInfo, ServiceError> {
        let info = self.approval(caller, submission).await?;
        let info = info.ok_or_else(|| refused("the submission has no redaction check yet"))?;
        let opened = (AccessAct::View, AccessObject::Record);
        self.kernel.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        Ok(info)
    }

    /// Logs an officer's approval of the version that they looked at, and decides about its clearance again.
    ///
    /// # Errors
    /// Those of [`Self::waivable`], or work that does not wait for approval in that version.
    #[boxed]
    pub async fn approve(
        &self,
        officer: &KeyRecord,
        submission: Uuid,
        version: u64,
    ) -> Result<ApprovalInfo, ServiceError> {
        let record = self.waivable(officer, submission).await?;
        let about = self.kernel.statements_about(submission).await?;
        let info = match self.approval_of(&record, &about).await? {
            Some(info) if info.version != version => {
                return Err(refused(
                    "the submission was amended since you looked at it; look at it again",
                ));
            }
            Some(info) if info.approved_by.is_some() => return Ok(info),
            Some(info) if info.is_waiting => info,
            _ if !record.lifecycle().may_be_cleared() => {
                return Err(refused(
                    "the submission is held, quarantined or withdrawn, so it cannot be approved now",
                ));
            }
            _ => return Err(refused("the submission does not wait for approval")),
        };
        let approved_by = KeyId(officer.key.thumbprint());
        let content = Content::Approval(Approval {
            approved_by,
            redaction_check: version,
            recognized_files: info.recognized,
            unread_files: info.unread,
        });
        // The decision is due first, so that a crash after the record cannot leave the work waiting.
        self.kernel.ledger.duplicates().decide_again(submission).await?;
        let entry = self.kernel.typed_record(Some(submission), content, (vec![], vec![])).await?;
        self.kernel.append(entry).await?;
        self.decide_again(vec![submission]).await;
        Ok(ApprovalInfo { approved_by: Some(approved_by.to_string()), is_waiting: false, ..info })
    }

    /// The first accepted submissions of a program that wait for approval.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] unless the caller is one of its legal officers.
    #[boxed]
    pub async fn awaiting_approval(
        &self,
        officer: &KeyRecord,
        program: &str,
    ) -> Result<Vec<Uuid>, ServiceError> {
        self.kernel.authorize(Some(officer), Action::HandleCases, Thing::Program(program))?;
        let mut waiting = Vec::new();
        if !self.requires_approval(program).await? {
            return Ok(waiting);
        }
        let accepted = self.kernel.ledger.file_notes().accepted_and_uncleared(program).await?;
        for page in accepted.chunks(PAGE as usize) {
            for record in self.kernel.records_of(page).await? {
                if record.lifecycle().may_be_cleared()
                    && record.current_review().is_some_and(|it| it.accepted)
                    && self
                        .awaits_approval(&record, &self.kernel.statements_about(record.id).await?)
                        .await?
                {
                    waiting.push(record.id);
                }
                if waiting.len() == PAGE as usize {
                    return Ok(waiting);
                }
            }
        }
        Ok(waiting)
    }

    /// Whether a program makes recognized or unread work wait for approval.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn requires_approval(&self, program: &str) -> Result<bool, ServiceError> {
        Ok(self.kernel.ledger.file_notes().requires_approval(program).await?)
    }

    /// Sets that. The same people may do so as for the rule on original files.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store.
    #[boxed]
    pub async fn set_requires_approval(
        &self,
        caller: &KeyRecord,
        program: &str,
        required: bool,
    ) -> Result<(), ServiceError> {
        self.identity.may_set_originals(caller, program)?;
        self.identity.require_program(program).await?;
        let setting = attestry_proof::record::Setting::RequiresApproval(required);
        let change = self.kernel.ledger.file_notes().set_requires_approval(program, required);
        self.kernel.change_setting(caller.key.thumbprint(), program, setting, change).await
    }
}

fn refused(reason: &str) -> ServiceError {
    ServiceError::Malformed { what: "the approval", reason: reason.to_owned() }
}
