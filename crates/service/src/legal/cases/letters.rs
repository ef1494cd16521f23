//! What whoever sent a notice is written about its case.
//!
//! Content never goes by mail: a letter has the number, the ground, the case link, and what an
//! officer wrote for whoever is told.

use attestry_policy::{
    letters::{Blank, Occasion},
    takedown::Field,
};
use attestry_proof::{
    hash::Hash,
    payload::case::{CaseChannel, CaseState},
};
use attestry_store::{
    ledger::{Effect, KeyRecord},
    legal::CaseRecord,
    notifications::outbox::OutboxChange,
};
use uuid::Uuid;

use super::{rules_of, submitter::Outcome};
use crate::{
    ServiceError, boxed,
    legal::LegalService,
    notifications::outbox::{Addressee, Recipient, open_beside},
};

/// What stands for the link once it is not kept any more.
const YOUR_LINK: &str = "(the link in the first e-mail about this case)";

/// What a letter says besides where the case stands.
#[derive(Clone, Copy)]
pub(super) struct Told<'a> {
    /// What the officer wrote.
    pub statement: &'a str,
    /// Before which something happens that takes longer.
    pub due: &'a str,
}

/// Why something is written when a case comes to a state.
fn occasion(from: CaseState, to: CaseState) -> Option<Occasion> {
    match to {
        // Once: an answer brings the case back to the same state.
        CaseState::Acknowledged if from == CaseState::Received => Some(Occasion::Acknowledged),
        CaseState::NeedsInfo => Some(Occasion::NeedsInfo),
        CaseState::Upheld => Some(Occasion::Upheld),
        CaseState::PartlyUpheld => Some(Occasion::PartlyUpheld),
        CaseState::Rejected => Some(Occasion::Rejected),
        CaseState::Countered => Some(Occasion::Countered),
        CaseState::Restored => Some(Occasion::Restored),
        CaseState::Closed => Some(Occasion::Closed),
        CaseState::Received
        | CaseState::Acknowledged
        | CaseState::Triaged
        | CaseState::Quarantined
        | CaseState::Reviewing
        | CaseState::Remediating
        | CaseState::Propagating
        | CaseState::Reopened => None,
    }
}

impl LegalService {
    /// What a step brings with it for those who have a part in the case.
    pub(super) async fn letters_of(
        &self,
        record: &CaseRecord,
        outcome: &Outcome<'_>,
    ) -> Result<Vec<Effect>, ServiceError> {
        let mut effects = self.letters(record, outcome.to, outcome.statement).await?;
        effects.extend(self.letters_to_submitters(record, outcome).await?);
        Ok(effects)
    }

    /// What a step brings with it: a letter to whoever sent the notice, and with the last of them the
    /// end of the link that letters repeat. `statement` is what the officer wrote for them.
    pub(super) async fn letters(
        &self,
        record: &CaseRecord,
        to: CaseState,
        statement: Option<&str>,
    ) -> Result<Vec<Effect>, ServiceError> {
        let mut effects = Vec::new();
        if let Some(occasion) = occasion(record.state, to) {
            let told = Told { statement: statement.unwrap_or_default(), due: "" };
            effects.extend(self.letter_to_claimant(record, occasion, told).await?);
        }
        if (record.state, to) == (CaseState::Remediating, CaseState::Propagating) {
            effects.extend(self.letter_of_erasure(record).await?);
        }
        if to == CaseState::Closed {
            effects.push(Effect::Outbox(OutboxChange::ForgetLink(record.id)));
        }
        Ok(effects)
    }

    /// Tells the claimant of the erasure. The text is built in, so that older policy folders send it too.
    async fn letter_of_erasure(&self, record: &CaseRecord) -> Result<Option<Effect>, ServiceError> {
        if !self.certifies_erasure(record).await? || self.kernel.policies().letters().is_none() {
            return Ok(None);
        }
        let Some(addressee) = self.claimant(record).await? else { return Ok(None) };
        let (case, ground) = (record.id, self.ground_of_case(record));
        let link = self.kept_link(case).await?.unwrap_or_else(|| YOUR_LINK.to_owned());
        let subject = format!("Content has been erased: {case}");
        let body = format!(
            "Content in case {case} ({ground}) has been erased. Download the certificate of erasure, \
             which says what was destroyed and what remains:\n\n{link}\n"
        );
        let to = Recipient::outsider(addressee);
        let message = self.notifications.message_of(case, "erased", to, (subject, body)).await?;
        Ok(Some(Effect::Outbox(OutboxChange::Queue(Box::new(message)))))
    }

    /// A letter to whoever sent the notice; `None` if they gave no address, or get too many.
    pub(super) async fn letter_to_claimant(
        &self,
        record: &CaseRecord,
        occasion: Occasion,
        told: Told<'_>,
    ) -> Result<Option<Effect>, ServiceError> {
        let Some(addressee) = self.claimant(record).await? else { return Ok(None) };
        if occasion == Occasion::Acknowledged && self.is_flooded(&addressee.address).await? {
            return Ok(None);
        }
        let policies = self.kernel.policies();
        let ground = rules_of(&policies)?.ground(&record.ground);
        let ground = ground.map_or(record.ground.as_str(), |ground| &ground.title);
        let link = self.kept_link(record.id).await?;
        let value = |blank| match blank {
            Blank::Number => record.id.to_string(),
            Blank::Ground => ground.to_owned(),
            Blank::Link => link.clone().unwrap_or_else(|| YOUR_LINK.to_owned()),
            Blank::Submissions | Blank::Source => String::new(),
            Blank::Statement => told.statement.to_owned(),
            Blank::Due => told.due.to_owned(),
            Blank::Log => self.kernel.log.origin().to_owned(),
        };
        let to = Recipient::outsider(addressee);
        if occasion == Occasion::Upheld
            && !self.is_about_content(record)
            && policies.letters().is_some()
        {
            // The policy's text is about removing content.
            let (case, link) = (record.id, value(Blank::Link));
            let body = format!(
                "Case {case} ({ground}): your request has been granted.\n\n{}\n\nSee the status of your case:\n\n{link}\n",
                told.statement
            );
            let text = (format!("Decision on your request: {case}"), body);
            let message = self.notifications.message_of(case, occasion.as_str(), to, text).await?;
            return Ok(Some(Effect::Outbox(OutboxChange::Queue(Box::new(message)))));
        }
        self.notifications.letter(record.id, occasion, to, value).await
    }

    /// Whoever sent the notice, if they gave an address.
    pub(super) async fn claimant(
        &self,
        record: &CaseRecord,
    ) -> Result<Option<Addressee>, ServiceError> {
        if !matches!(record.channel, CaseChannel::Notice | CaseChannel::Officer) {
            return Ok(None);
        }
        let Some(mut notice) = self.notice_now(record).await? else { return Ok(None) };
        let mut field = |field: Field| notice.fields.remove(field.as_str());
        let name = field(Field::Claimant);
        let address = field(Field::ContactEmail).filter(|text| !text.trim().is_empty());
        Ok(address.map(|address| Addressee { address: address.trim().to_owned(), name }))
    }

    /// What keeps the case link for letters.
    pub(super) async fn keep_link(&self, case: Uuid, link: &str) -> Result<Effect, ServiceError> {
        let sealed = self.notifications.seal_beside(case, &link_bound(case), &link).await?;
        Ok(Effect::Outbox(OutboxChange::KeepLink { case, sealed }))
    }

    /// The case link, for the officer who entered the notice and passes it on. Nobody else is told, so the
    /// record names whoever could have used it besides the one whom it is for. `None` once the case is
    /// closed.
    ///
    /// # Errors
    /// As [`crate::Service::case`].
    #[boxed]
    pub async fn link_to_pass_on(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Option<String>, ServiceError> {
        let record = self.case_for_outsider(caller, case).await?;
        let entered = self.opening(&record).await?.and_then(|said| said.entered);
        let Some(entered) = entered else { return Ok(None) };
        let officer = self.identity.latest_key(entered.by.0).await?;
        match officer.key.thumbprint() == caller.key.thumbprint() {
            true => self.kept_link(case).await,
            false => Ok(None),
        }
    }

    pub(super) async fn kept_link(&self, case: Uuid) -> Result<Option<String>, ServiceError> {
        let Some(sealed) = self.kernel.ledger.outbox().case_link(case).await? else {
            return Ok(None);
        };
        let key = self.kernel.vault.existing_key(case).await?;
        open_beside(&key, case, &link_bound(case), &sealed).map(Some)
    }
}

fn link_bound(case: Uuid) -> Hash {
    Hash::of_parts(&[b"attestry/case-link-kept/v1", case.as_bytes()])
}
