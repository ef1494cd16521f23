//! A case erases a contractor's name and address only if it is upheld with the reason `contractor-request`.
//!
//! The same grounds serve third parties who appear in a contractor's work, and their notices often name the contractor.
//! So nothing that a notice says can erase anyone: it only tells which of several contractors made the request.

use std::{
    collections::{BTreeMap, HashSet},
    sync::atomic::Ordering,
};

use attestry_policy::takedown::Field;
use attestry_proof::{
    key::Thumbprint,
    payload::case::{CaseChannel, CaseState},
    size::LeafIndex,
};
use attestry_store::legal::{CaseRecord, ConcernedSubmission};
use uuid::Uuid;

use super::{marks::normal, rules_of};
use crate::{ServiceError, boxed, identity::profile::PersonProfile, legal::LegalService};

/// Public class of the grounds on which people ask for their data to be erased.
const PERSONAL_DATA: &str = "personal-data";
/// The reason by which a decision says that the contractor made the request.
const OWN_REQUEST: &str = "contractor-request";
/// Submissions in one question.
const PAGE: u32 = 200;

/// What a case does to a contractor's name and address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum Identity {
    /// It is their request, and carrying it out erases them.
    Erased,
    /// It is their request, but they have other work, another open case or a key in another program.
    Needed,
    /// No officer has decided that it is their request.
    Kept,
}

impl Identity {
    #[doc(hidden)]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Erased => "erased-with-case",
            Self::Needed => "still-needed",
            Self::Kept => "kept",
        }
    }
}

/// A known contractor whose work a case about personal data concerns.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct Contractor {
    pub key: Thumbprint,
    person: Uuid,
    pub identity: Identity,
}

/// What a request says about its sender.
enum Sender {
    Form { name: String, email: String },
    Text(String),
}

impl Sender {
    fn is(&self, profile: &PersonProfile) -> bool {
        let (own_name, own_email) = (normal(&profile.name), profile.email.trim().to_lowercase());
        // A single word is too common to stand for someone.
        let is_full = own_name.contains(' ');
        match self {
            Self::Form { name, email } => {
                email.trim().to_lowercase() == own_email || (is_full && normal(name) == own_name)
            }
            Self::Text(text) => {
                let is_gap = |it: char| it.is_whitespace() || "<>()[]\",;:".contains(it);
                let mut words =
                    text.split(is_gap).map(|word| word.trim_matches(['.', '\'', '!', '?']));
                words.any(|word| word.to_lowercase() == own_email)
                    || (is_full && format!(" {} ", normal(text)).contains(&format!(" {own_name} ")))
            }
        }
    }
}

impl LegalService {
    /// The contractors of a case about personal data who are not erased; none on other grounds.
    #[boxed]
    pub async fn contractors_in(
        &self,
        record: &CaseRecord,
    ) -> Result<Vec<Contractor>, ServiceError> {
        let policies = self.kernel.policies();
        let ground = policies.takedown().and_then(|rules| rules.ground(&record.ground));
        if ground.is_none_or(|ground| ground.public_class.as_str() != PERSONAL_DATA) {
            return Ok(Vec::new());
        }
        let concerned = self.concerned_by(record.id).await?;
        let ids: Vec<Uuid> = concerned.iter().map(|it| it.submission).collect();
        let (mut owners, mut has_unknown) = (BTreeMap::new(), false);
        for page in ids.chunks(PAGE as usize) {
            for submission in self.kernel.ledger.people().submissions_among(page).await? {
                let person = self.kernel.key(submission.owner).await?.person;
                has_unknown |= person.is_none();
                owners.extend(person.map(|person| (person, submission.owner)));
            }
        }
        let (sender, mut known) = (self.sender(record).await?, Vec::new());
        for (person, key) in owners {
            let profile = self.identity.profile(person).await?;
            known.extend(profile.map(|profile| (person, key, sender.is(&profile))));
        }
        // A contractor who was erased by this case still counts as one of several.
        let is_alone = known.len() == 1 && !has_unknown;
        let is_one_named = known.iter().filter(|(.., is_named)| *is_named).count() == 1;
        let (is_decided, mut contractors) = (self.is_own_request(record).await?, Vec::new());
        for (person, key, is_named) in known {
            let identity = match is_decided && (is_alone || (is_named && is_one_named)) {
                false => Identity::Kept,
                // A request to the operator concerns the whole person, so erasing one record would not fulfill it.
                true if record.program == crate::kernel::case_access::OPERATIONS
                    && !self.other_records(key).await?.is_empty() =>
                {
                    Identity::Needed
                }
                true if self.is_needed(person, record.id, &concerned).await? => Identity::Needed,
                true => Identity::Erased,
            };
            contractors.push(Contractor { key, person, identity });
        }
        Ok(contractors)
    }

    async fn is_own_request(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        let policies = self.kernel.policies();
        let steps = self.steps_told(record.id, rules_of(&policies)?).await?;
        let decision =
            steps.iter().rfind(|it| matches!(it.to, CaseState::Upheld | CaseState::PartlyUpheld));
        Ok(decision.is_some_and(|it| it.reason == OWN_REQUEST))
    }

    async fn sender(&self, record: &CaseRecord) -> Result<Sender, ServiceError> {
        if let Some(mut notice) = self.notice_now(record).await? {
            let mut field = |field: Field| notice.fields.remove(field.as_str()).unwrap_or_default();
            return Ok(Sender::Form {
                name: field(Field::Claimant),
                email: field(Field::ContactEmail),
            });
        }
        let received = self.notice_of(record).await?.unwrap_or_default();
        Ok(Sender::Text(String::from_utf8_lossy(&received).into_owned()))
    }

    /// Whether a person has work that the case leaves, is a member of several programs, or is a party to another
    /// open case than their own withdrawals.
    async fn is_needed(
        &self,
        person: Uuid,
        case: Uuid,
        concerned: &[ConcernedSubmission],
    ) -> Result<bool, ServiceError> {
        let is_other = |it: &CaseRecord| it.id != case && it.channel != CaseChannel::Withdrawal;
        if self.cases_of(person).await?.iter().any(is_other)
            || !self.cases_about_copies(person).await?.is_empty()
        {
            return Ok(true);
        }
        let whole = concerned.iter().filter(|it| it.files.is_none());
        let whole: HashSet<Uuid> = whole.map(|it| it.submission).collect();
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        if keys.windows(2).any(|pair| pair[0].program != pair[1].program) {
            return Ok(true);
        }
        for key in keys {
            let mut before = LeafIndex(u64::MAX);
            loop {
                let page =
                    self.kernel.ledger.submissions_of(key.key.thumbprint(), before, PAGE).await?;
                let Some(last) = page.last() else { break };
                before = last.opened;
                if page.iter().any(|it| it.lifecycle().has_content() && !whole.contains(&it.id)) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Contractors who asked for the erasure that a case has just carried out, and are still known.
    async fn requesters(&self, record: &CaseRecord) -> Result<Vec<Contractor>, ServiceError> {
        let history = self.kernel.ledger.legal().case_history(record.id).await?;
        // This runs every second while a case waits for recipients, so the submissions are read last.
        if !matches!(history[..], [.., (CaseState::Remediating, _), (CaseState::Propagating, _)])
            || self.kernel.policies().takedown().is_none()
            || !self.is_own_request(record).await?
        {
            return Ok(Vec::new());
        }
        let mut contractors = self.contractors_in(record).await?;
        contractors.retain(|it| it.identity != Identity::Kept);
        Ok(contractors)
    }

    /// Erases the contractors who asked for it; `true` once nothing of them is left. They are told first, if there is
    /// a mail server to tell them by.
    pub(super) async fn erase_requesters(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        let mut is_done = true;
        for Contractor { person, identity, .. } in self.requesters(record).await? {
            let is_told = !self.notifications.has_mail_server.load(Ordering::Relaxed)
                || self
                    .notifications
                    .unsent_to(person)
                    .await?
                    .iter()
                    .all(|it| it.about != record.id);
            if identity == Identity::Erased && is_told {
                self.order_person_erasure(self.decision(record).await?, person).await?;
                self.erase_due().await?;
            }
            is_done &= self.kernel.ledger.people().person(person).await?.is_none();
        }
        Ok(is_done && !self.is_pending(|order| order.case == record.id).await?)
    }

    /// An officer does not close a case that has yet to erase a contractor.
    pub(super) async fn require_requesters_erased(
        &self,
        record: &CaseRecord,
        to: CaseState,
    ) -> Result<(), ServiceError> {
        if to != CaseState::Closed
            || self.requesters(record).await?.iter().all(|it| it.identity != Identity::Erased)
        {
            return Ok(());
        }
        let reason = "the contractor's name and address are not erased yet: that waits for a legal hold to be \
                      released, or for the last e-mail to them to be sent";
        Err(ServiceError::CaseStep { case: record.id, state: record.state, reason: reason.into() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_letter_is_someones_if_it_has_their_address_or_full_name() {
        let is_from = |name: &str, text: &str| {
            let profile = PersonProfile { name: name.into(), email: "Ann@example.org".into() };
            Sender::Text(text.into()).is(&profile)
        };
        for text in ["From: A. <ann@Example.org>", "Write to ann@example.org.", "Yours,\nANN  LEE"]
        {
            assert!(is_from("Ann Lee", text), "{text}");
        }
        for text in ["joann@example.org", "jo.ann@example.org", "ann@example.org.uk", "Joann Leeds"]
        {
            assert!(!is_from("Ann Lee", text), "{text}");
        }
        assert!(!is_from("Ann", "Ann wrote about me."));
    }
}
