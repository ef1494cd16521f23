//! Which legal officers may see a case, and the submissions that it concerns.

use std::borrow::Cow;

use attestry_proof::hash::Hash;
use attestry_store::{
    ledger::{KeyRecord, Role, Roles, SubmissionRecord},
    legal::CaseRecord,
};
use uuid::Uuid;

use super::{
    Kernel,
    authorize::{Action, Thing},
    own_ids::own_id,
};
use crate::ServiceError;

/// The program whose administrators run the service and open the others.
pub const OPERATIONS: &str = "operations";

impl Kernel {
    pub(crate) fn handles_cases_of(&self, key: &KeyRecord, program: &str) -> bool {
        self.authorize(Some(key), Action::HandleCases, Thing::Program(program)).is_ok()
    }

    /// Whether this is a legal officer of `operations`, whose searches and holds span all programs.
    pub(crate) fn handles_all_programs(&self, key: &KeyRecord) -> bool {
        key.program == OPERATIONS && self.handles_cases_of(key, OPERATIONS)
    }

    /// Whether an active hold of `operations` covers a submission.
    async fn is_held_by_operations(&self, submission: Uuid) -> Result<bool, ServiceError> {
        Ok(self.ledger.coverage().is_held_by(OPERATIONS, submission).await?)
    }

    /// A key as the rules see it for one submission. A legal officer of `operations` counts as a legal officer of
    /// the submission's program if a case of `operations` has concerned it, an open one names it or found it, or an
    /// active hold of `operations` covers it.
    pub(crate) async fn as_case_officer<'a>(
        &self,
        key: &'a KeyRecord,
        submission: &SubmissionRecord,
    ) -> Result<Cow<'a, KeyRecord>, ServiceError> {
        let is_visiting = key.program == OPERATIONS && submission.program != OPERATIONS;
        if !is_visiting
            || !key.roles.contains(Role::Legal)
            || !self.handles_cases_of(key, OPERATIONS)
            || !self.is_open_to_operations(submission.id).await?
        {
            return Ok(Cow::Borrowed(key));
        }
        let (program, roles) = (submission.program.clone(), Roles::new(vec![Role::Legal]));
        Ok(Cow::Owned(KeyRecord { program, roles, ..key.clone() }))
    }

    async fn is_open_to_operations(&self, id: Uuid) -> Result<bool, ServiceError> {
        Ok(self.is_in_case_of_operations(id).await? || self.is_held_by_operations(id).await?)
    }

    /// The same rule for a portal draft, which a hold can cover before it is a submission.
    pub(crate) async fn is_draft_open_to_operations(
        &self,
        draft: Uuid,
    ) -> Result<bool, ServiceError> {
        for hold in self.ledger.coverage().listing_holds().await? {
            if hold.program == OPERATIONS
                && self.ledger.inventory().drafts_under(hold.id).await?.contains(&draft)
            {
                return Ok(true);
            }
        }
        self.is_open_to_operations(draft).await
    }

    async fn is_in_case_of_operations(&self, submission: Uuid) -> Result<bool, ServiceError> {
        for span in self.ledger.parties().cases_until(submission, self.log.head().size).await? {
            if self.case_record(span.case).await?.program == OPERATIONS {
                return Ok(true);
            }
        }
        for lead in self.leads_of([submission]).await? {
            if self.ledger.notices().is_lead(lead).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub(crate) async fn case_record(&self, case: Uuid) -> Result<CaseRecord, ServiceError> {
        self.ledger.legal().case(case).await?.ok_or_else(|| no_case(case))
    }
}

pub(crate) fn no_case(case: Uuid) -> ServiceError {
    ServiceError::NotFound { what: "case", id: case.to_string() }
}

impl Kernel {
    /// Fingerprints of submissions that a case may turn out to concern.
    pub(crate) async fn leads_of(
        &self,
        submissions: impl IntoIterator<Item = Uuid>,
    ) -> Result<Vec<Hash>, ServiceError> {
        let key = self.vault.submission_key(NOTICES).await?;
        let lead = |id: Uuid| key.fingerprint("attestry/case-lead/v1", &id.to_string());
        Ok(submissions.into_iter().map(lead).collect())
    }
}

/// Whose key the fingerprints are made with: that of an id nobody has.
pub(crate) const NOTICES: Uuid = own_id(*b"attestry-notices");
