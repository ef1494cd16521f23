//! Reads a contractor's earlier answers, and the titles of submissions. Both come from signed statements, so they are encrypted
//! and erased with their submissions.

use std::collections::BTreeMap;

use attestry_platform::cause::Cause;
use attestry_proof::{hash::Hash, payload::Payload, size::LeafIndex};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{questions::Interview, recall::replies_of};
use crate::{
    Rejection, ServiceError, boxed,
    kernel::{authorize::Action, read::no_submission, statements::StatementsAbout},
    registration::{RegistrationService, envelopes::DEFAULT_LOCALE},
};

pub use attestry_drafting::interview::remembered::Remembered;

/// How many of a contractor's newest submissions are read.
const SUBMISSIONS_READ: u32 = 200;

impl RegistrationService {
    /// The questions of the caller's program.
    pub fn interview(&self, caller: &KeyRecord) -> Result<Interview, ServiceError> {
        let policies = self.kernel.policies();
        let further = policies.questions().of(&caller.program);
        let format = self.kernel.known_format();
        Interview::for_format(policies.clauses(), DEFAULT_LOCALE, &further, format).map_err(
            |error| ServiceError::Malformed {
                what: "the policy bundle",
                reason: error.to_string(),
            },
        )
    }

    /// The caller's answers in earlier submissions that they may read and have not withdrawn.
    #[boxed]
    pub async fn remembered(&self, caller: &KeyRecord) -> Result<Remembered, ServiceError> {
        let interview = self.interview(caller)?;
        let mut records =
            self.kernel.own_submissions(caller, LeafIndex(u64::MAX), SUBMISSIONS_READ).await?;
        records
            .retain(|record| !record.lifecycle().is_withdrawn() && record.last_attested.is_some());
        records.sort_by_key(|record| std::cmp::Reverse(record.last_attested));
        let mut remembered = Remembered::default();
        for record in records {
            let Some(about) = self.readable(caller, record.id).await? else { continue };
            let replies = replies_of(about.newest().into_iter().map(|(_, _, payload)| payload));
            // One that was interrupted while it was signed has only some of the answers.
            if !replies.get("hours").is_empty() {
                remembered.add(&interview, &replies);
            }
        }
        Ok(remembered)
    }

    /// The titles of those submissions that have one and whose content the caller may read. A title is a label for lists, so
    /// reading it is not logged as an access.
    #[boxed]
    pub async fn submission_titles(
        &self,
        caller: &KeyRecord,
        submissions: &[Uuid],
    ) -> Result<BTreeMap<Uuid, String>, ServiceError> {
        let mut titles = BTreeMap::new();
        for &submission in submissions {
            match self.kernel.attestations_for(caller, submission).await {
                Ok(record) if record.lifecycle().has_content() => {}
                Ok(_) | Err(ServiceError::Forbidden(_) | ServiceError::NotFound { .. }) => continue,
                Err(error) => return Err(error),
            }
            let about = self.kernel.statements_about(submission).await?;
            let title = about.newest().into_iter().find_map(|(_, _, said)| Payload::title(said));
            titles.extend(title.map(|title| (submission, title.to_owned())));
        }
        Ok(titles)
    }

    /// The caller's newest attestations about a submission of their own, with position and leaf hash, in the order of the log.
    #[boxed]
    pub async fn own_attestations(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<(u64, Hash, Payload)>, ServiceError> {
        let record = self.kernel.attestations_for(caller, submission).await?;
        if !self.kernel.is_theirs(caller, &record).await? {
            return Err(no_submission(submission));
        }
        let about = self.kernel.statements_about(submission).await?;
        let newest = about.newest().into_iter();
        Ok(newest.map(|(index, leaf, payload)| (index.0, leaf, payload.clone())).collect())
    }

    async fn readable(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Option<StatementsAbout>, ServiceError> {
        match self.kernel.submission_for(caller, Action::ReadContent, submission).await {
            Ok((record, _)) if !record.lifecycle().has_content() => Ok(None),
            Ok(_) => self.kernel.statements_about(submission).await.map(Some),
            Err(ServiceError::Forbidden(_) | ServiceError::NotFound { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Refuses an attestation with a code that does not exist, or without an answer that the program asks for.
    pub(in crate::registration) fn check_answers(
        &self,
        key: &KeyRecord,
        payload: &Payload,
    ) -> Result<(), Rejection> {
        let refused = |reason| ServiceError::Malformed { what: "the attestation", reason };
        payload
            .require_known_codes()
            .map_err(|error| refused(error.to_string()).because(Cause::InvalidPayload))?;
        if matches!(payload, Payload::Withdrawal(_)) || payload.unanswered().next().is_none() {
            return Ok(());
        }
        let asked = self.kernel.policies().questions().of(&key.program);
        let mut fields = asked.into_iter().flat_map(|further| further.fields());
        match fields.find(|field| !payload.is_answered(field)) {
            Some(field) => Err(refused(format!("this program requires an answer for `{field}`"))
                .because(Cause::AnswerRequired { field: (*field).to_owned() })),
            None => Ok(()),
        }
    }
}
