//! What a contractor is not asked again, and the titles of submissions. Both are read from signed statements, so they are encrypted
//! and erased with their submissions.

use std::collections::BTreeMap;

use attestry_proof::{hash::Hash, payload::Payload, size::LeafIndex};
use attestry_store::ledger::KeyRecord;
use serde::Serialize;
use uuid::Uuid;

use super::{
    questions::{Interview, Section},
    recall::replies_of,
    replies::Replies,
};
use crate::{
    ServiceError,
    kernel::{authorize::Action, read::no_submission, statements::StatementsAbout},
    registration::{RegistrationService, envelopes::DEFAULT_LOCALE},
};

/// How many of a contractor's newest submissions are read.
const SUBMISSIONS_READ: u32 = 200;

/// A contractor's earlier answers. They may be incomplete, for example after counsel added a question.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Remembered {
    /// The answers of [`Section::Profile`].
    pub profile: Replies,
    /// For each employer or client, the latest first: `party`, `party-name` and the answers of [`Section::Employer`].
    pub employers: Vec<Replies>,
}

impl Remembered {
    /// The answers about the employer or client that `replies` name.
    #[must_use]
    pub fn employer(&self, replies: &Replies) -> Option<&Replies> {
        let party =
            |it: &Replies| (it.get("party").to_owned(), it.get("party-name").to_lowercase());
        self.employers.iter().find(|known| party(known) == party(replies))
    }

    /// Adds the answers of a submission that is older than those added before.
    fn add(&mut self, interview: &Interview, replies: &Replies) {
        if self.profile.is_empty() {
            self.profile = interview.section_of(replies, Section::Profile);
        }
        if !replies.get("party").is_empty() && self.employer(replies).is_none() {
            let mut employer = interview.section_of(replies, Section::Employer);
            for id in ["party", "party-name"] {
                employer.set(id, replies.all(id));
            }
            self.employers.push(employer);
        }
    }
}

impl RegistrationService {
    /// The questions of the caller's program.
    pub(in crate::registration) fn interview(
        &self,
        caller: &KeyRecord,
    ) -> Result<Interview, ServiceError> {
        let policies = self.kernel.policies();
        let further = policies.questions().of(&caller.program);
        Interview::new(policies.clauses(), DEFAULT_LOCALE, &further).map_err(|error| {
            ServiceError::Malformed { what: "the policy bundle", reason: error.to_string() }
        })
    }

    /// The caller's answers in earlier submissions that they may read and have not withdrawn.
    pub(in crate::registration) async fn remembered(
        &self,
        caller: &KeyRecord,
    ) -> Result<Remembered, ServiceError> {
        let interview = self.interview(caller)?;
        let mut records =
            self.kernel.own_submissions(caller, LeafIndex(u64::MAX), SUBMISSIONS_READ).await?;
        records.retain(|record| !record.withdrawn && record.last_attested.is_some());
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
    pub(in crate::registration) async fn submission_titles(
        &self,
        caller: &KeyRecord,
        submissions: &[Uuid],
    ) -> Result<BTreeMap<Uuid, String>, ServiceError> {
        let mut titles = BTreeMap::new();
        for &submission in submissions {
            let Some(about) = self.readable(caller, submission).await? else { continue };
            let title = about.newest().into_iter().find_map(|(_, _, said)| Payload::title(said));
            titles.extend(title.map(|title| (submission, title.to_owned())));
        }
        Ok(titles)
    }

    /// The caller's newest attestations about a submission of their own, with position and leaf hash, in the order of the log.
    pub(in crate::registration) async fn own_attestations(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<(u64, Hash, Payload)>, ServiceError> {
        let (record, _) =
            self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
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
            Ok((record, _)) if record.erased || record.ordered => Ok(None),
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
    ) -> Result<(), ServiceError> {
        let refused = |reason| ServiceError::Malformed { what: "the attestation", reason };
        payload.require_known_codes().map_err(|error| refused(error.to_string()))?;
        if matches!(payload, Payload::Withdrawal(_)) || payload.unanswered().next().is_none() {
            return Ok(());
        }
        let asked = self.kernel.policies().questions().of(&key.program);
        let mut fields = asked.into_iter().flat_map(|further| further.fields());
        match fields.find(|field| !payload.is_answered(field)) {
            Some(field) => Err(refused(format!("this program requires an answer for `{field}`"))),
            None => Ok(()),
        }
    }
}
