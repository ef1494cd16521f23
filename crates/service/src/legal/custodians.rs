//! Custodians: whoever a hold names is told by letter, reminded until they answer, and told when it
//! ends. What they see of a hold is what they have to keep.

use std::collections::BTreeSet;

use attestry_export::people::custodian_keys;
use attestry_policy::letters::{Blank, Occasion};
use attestry_proof::{
    key::Thumbprint,
    payload::{
        Payload,
        hold::{Hold, HoldAcknowledged, HoldScope},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::{
        HoldRecord,
        custodians::{CustodianChange, CustodianRecord, NewCustodian, Reminded},
    },
    notifications::outbox::{MessageState, NewMessage, OutboxChange},
};
use uuid::Uuid;

pub use super::custodian_status::{CustodianTold, Reached};
use super::{
    LegalService,
    holds::{HoldTold, keywords_of},
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
        judgement::Judgement,
        setback,
    },
    notifications::{members::link_in, outbox::Recipient},
};

/// Custodians, or holds, in one question.
const PAGE: u32 = 100;
/// Copies of a custodian that are read at once.
const COPIES_PAGE: u32 = 1_000;
/// Most messages about one hold that are looked at.
const MESSAGES_MAX: u32 = 10_000;
const DAY_S: i64 = 24 * 3_600;
/// What a mail program shows apart from what stands around it.
const INDENT: &str = "    ";

impl LegalService {
    /// Whom a hold names: those in its list, and the contractor whose work it covers. Each has a key
    /// of a program whose holds the officer places, or of `operations`: whoever runs the service has
    /// copies too.
    pub(super) async fn custodians_of(
        &self,
        officer: Option<&KeyRecord>,
        said: &Hold,
    ) -> Result<BTreeSet<Thumbprint>, ServiceError> {
        let mut named = BTreeSet::new();
        for custodian in custodian_keys(said) {
            let record = match self.identity.latest_key(custodian.0).await {
                Ok(record) => record,
                // Earlier versions did not look.
                Err(ServiceError::UnknownKey { .. }) if officer.is_none() => continue,
                Err(ServiceError::UnknownKey { thumbprint }) => {
                    let reason = format!("the key {thumbprint} is not enrolled here");
                    return Err(ServiceError::Malformed { what: "custodian", reason });
                }
                Err(error) => return Err(error),
            };
            if let Some(officer) = officer.filter(|_| record.program != OPERATIONS)
                && said.program.as_str() != OPERATIONS
            {
                let program = Thing::Program(&record.program);
                self.kernel.authorize(Some(officer), Action::PlaceHold, program)?;
            }
            named.insert(record.key.thumbprint());
        }
        // Keys are per program, so the contractor is a custodian in each one that the hold spans.
        if let (HoldScope::Contractor(key), OPERATIONS) = (&said.scope, said.program.as_str()) {
            for person in self.in_other_programs(key.0).await? {
                let Some(key) = person.keys.last() else { continue };
                let record = self.identity.latest_key(*key).await?;
                named.extend(record.revoked.is_none().then(|| record.key.thumbprint()));
            }
        }
        Ok(named)
    }

    /// What a hold brings with it: a letter to everybody whom it names.
    pub(super) async fn tell_custodians(
        &self,
        said: &Hold,
        named: BTreeSet<Thumbprint>,
    ) -> Result<Vec<NewCustodian>, ServiceError> {
        let mut told = Vec::with_capacity(named.len());
        for key in named {
            let (address_known, letter) =
                self.letter_to(key, said.hold.0, Occasion::HoldPlaced, Some(said)).await?;
            let next_reminder = self.after_reminders(0).map(|days| self.kernel.now() + days);
            told.push(NewCustodian {
                hold: said.hold.0,
                named: key,
                address_known,
                next_reminder,
                letter,
            });
        }
        Ok(told)
    }

    /// A letter to the holder of a key about a hold, and whether it is known where to write to.
    async fn letter_to(
        &self,
        key: Thumbprint,
        hold: Uuid,
        occasion: Occasion,
        said: Option<&Hold>,
    ) -> Result<(bool, Option<Box<NewMessage>>), ServiceError> {
        let key = self.kernel.key(key).await?;
        let Some(person) = key.person else { return Ok((false, None)) };
        let Some(profile) = self.identity.profile(person).await? else { return Ok((false, None)) };
        let to = Recipient::person(person, profile);
        let statement = match said {
            Some(said) => what_to_keep(said, self.is_hold_on(&key, said).await?),
            None => String::new(),
        };
        let value = |blank| match blank {
            Blank::Number => hold.to_string(),
            Blank::Statement => statement.clone(),
            Blank::Log => self.kernel.log.origin().to_owned(),
            Blank::Link => link_in(&key.program, &format!("/holds/{hold}")),
            Blank::Ground | Blank::Source | Blank::Submissions | Blank::Due => String::new(),
        };
        Ok((true, self.notifications.message(hold, occasion, to, value).await?.map(Box::new)))
    }

    /// Seconds from a letter, with so many reminders before or with it, to what is next.
    fn after_reminders(&self, reminders: usize) -> Option<i64> {
        let policies = self.kernel.policies();
        let rules = policies.letters()?.hold_reminders()?;
        Some(i64::from(rules.days_after(reminders)) * DAY_S)
    }

    /// What the end of a hold brings with it: a letter to everybody who was written to.
    pub(super) async fn tell_of_release(
        &self,
        hold: &HoldRecord,
    ) -> Result<Vec<Effect>, ServiceError> {
        let (said, hold) = (self.said_of(hold).await?, hold.id);
        let mut effects = Vec::new();
        for record in self.kernel.ledger.custodians().custodians(hold).await? {
            if record.letters.is_empty() {
                continue;
            }
            let letter =
                self.letter_to(record.holder, hold, Occasion::HoldReleased, said.as_ref()).await?.1;
            effects.extend(letter.map(|letter| Effect::Outbox(OutboxChange::Queue(letter))));
        }
        Ok(effects)
    }

    pub(crate) async fn judge_hold_acknowledged(
        &self,
        key: &KeyRecord,
        said: &HoldAcknowledged,
    ) -> Result<Judgement, ServiceError> {
        let (hold, holder) = (said.hold.0, key.key.thumbprint());
        let record = self.hold_naming(key, hold).await?;
        let malformed =
            |reason: &str| ServiceError::Malformed { what: "hold", reason: reason.into() };
        if self.kernel.entry(record.placed).await?.leaf_hash != said.placed.0 {
            return Err(malformed(
                "it was placed by a different statement; reload the legal hold and try again",
            ));
        }
        if record.released.is_some() {
            return Err(malformed("it has been released, so there is nothing to acknowledge"));
        }
        let custodians = self.kernel.ledger.custodians().custodians(hold).await?;
        let mut own = custodians.iter().filter(|it| it.holder == holder);
        if own.all(|it| it.acknowledged.is_some()) {
            return Err(malformed("you have already acknowledged it"));
        }
        let change = CustodianChange::Acknowledge { hold, holder, at: self.kernel.now() };
        Ok((vec![Precondition::HoldInPlace { hold }], vec![Effect::Custodian(change)]))
    }

    /// A hold that names the caller's key.
    pub(super) async fn hold_naming(
        &self,
        caller: &KeyRecord,
        hold: Uuid,
    ) -> Result<HoldRecord, ServiceError> {
        let not_found = || ServiceError::NotFound { what: "hold", id: hold.to_string() };
        let custodians = self.kernel.ledger.custodians().custodians(hold).await?;
        let own = custodians.iter().find(|it| it.holder == caller.key.thumbprint());
        let holder = self.kernel.key(own.ok_or_else(not_found)?.holder).await?;
        self.kernel
            .authorize(Some(caller), Action::AnswerHold, Thing::Key(&holder))
            .map_err(|_| not_found())?;
        self.kernel.ledger.legal().hold(hold).await?.ok_or_else(not_found)
    }

    /// Whether a hold is on the holder of this key, who may have another in the program that it names.
    #[boxed]
    pub async fn is_hold_on(&self, key: &KeyRecord, said: &Hold) -> Result<bool, ServiceError> {
        let (HoldScope::Contractor(named), Some(person)) = (&said.scope, key.person) else {
            return Ok(false);
        };
        let Some(held) = self.kernel.ledger.key(named.0).await? else { return Ok(false) };
        if held.program == key.program || said.program.as_str() != OPERATIONS {
            return Ok(held.person == Some(person));
        }
        Ok(self.in_other_programs(named.0).await?.iter().any(|it| it.id == person))
    }

    /// Whether an active hold that names the caller covers a submission.
    #[boxed]
    pub async fn must_preserve(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<bool, ServiceError> {
        let (ledger, holder) = (&self.kernel.ledger, caller.key.thumbprint());
        let mut naming =
            ledger.custodians().holds_naming(holder, LeafIndex(u64::MAX), u32::MAX).await?;
        naming.retain(|hold| hold.released.is_none());
        if naming.is_empty() {
            return Ok(false);
        }
        let covering = ledger.legal().holds_about(submission).await?;
        Ok(naming.iter().any(|hold| covering.contains(&hold.id)))
    }

    /// The submissions under a hold, in ascending order: all, or those that a custodian submitted or downloaded.
    #[boxed]
    pub async fn held_copies(
        &self,
        custodian: Option<&KeyRecord>,
        hold: &HoldTold,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let (ledger, mut copies) = (&self.kernel.ledger, Vec::new());
        let mut covered =
            BTreeSet::from_iter(ledger.coverage().covered(hold.record.id, u32::MAX).await?);
        let Some(custodian) = custodian else { return Ok(Vec::from_iter(covered)) };
        // Both lists are in order of ID, so each page starts at the next submission under the hold.
        while let Some(first) = covered.first() {
            let previous = first.as_u128().checked_sub(1).map(Uuid::from_u128);
            let page = ledger
                .custodians()
                .kept_by(custodian.key.thumbprint(), previous, COPIES_PAGE)
                .await?;
            let Some(last) = page.last() else { break };
            copies.extend(page.iter().filter(|id| covered.remove(*id)));
            covered = covered.split_off(last);
        }
        Ok(copies)
    }

    /// Those whom a hold names, and how far each was reached.
    pub(super) async fn told_custodians(
        &self,
        hold: Uuid,
    ) -> Result<Vec<CustodianTold>, ServiceError> {
        let records = self.kernel.ledger.custodians().custodians(hold).await?;
        if records.is_empty() {
            return Ok(Vec::new());
        }
        let messages = self.kernel.ledger.outbox().about(hold, MESSAGES_MAX).await?;
        let messages = messages.into_iter().map(|message| (message.id, message)).collect();
        Ok(records.iter().map(|record| CustodianTold::of(record, &messages)).collect())
    }

    /// Writes to those who did not answer and whose time has come, and notes whom holds from before
    /// name; the service calls this every second.
    ///
    /// # Errors
    /// A failing store. What cannot be done about one hold keeps no other waiting.
    #[boxed]
    pub async fn remind_custodians(&self) -> Result<(), ServiceError> {
        for record in self.kernel.ledger.custodians().holds_untold(PAGE).await? {
            noted(record.id, self.tell_late(&record).await);
        }
        if self.kernel.clock.has_jumped() {
            return Ok(());
        }
        for due in self.kernel.ledger.custodians().reminders_due(self.kernel.now(), PAGE).await? {
            noted(due.hold, self.remind(&due).await);
        }
        Ok(())
    }

    /// Nobody was told when the hold was placed, by an earlier version.
    async fn tell_late(&self, record: &HoldRecord) -> Result<(), ServiceError> {
        let mut named = Vec::new();
        if let Some(said) = self.said_of(record).await? {
            let keys = self.custodians_of(None, &said).await?;
            named = self.tell_custodians(&said, keys).await?;
        }
        if record.released.is_some() {
            for custodian in &mut named {
                (custodian.letter, custodian.next_reminder) = (None, None);
            }
        }
        Ok(self.kernel.ledger.custodians().note_named(record.id, &named).await?)
    }

    async fn remind(&self, due: &CustodianRecord) -> Result<(), ServiceError> {
        let messages = self.kernel.ledger.outbox().about(due.hold, MESSAGES_MAX).await?;
        let messages = messages.into_iter().map(|message| (message.id, message)).collect();
        let told = CustodianTold::of(due, &messages);
        let waits = |id: &Uuid| messages.get(id).is_some_and(|it| it.state == MessageState::Due);
        let reminded = self.reminded(due, told.told_at.is_some(), due.letters.iter().any(waits));
        Ok(self.kernel.ledger.custodians().note_reminded(due, &reminded.await?).await?)
    }

    /// What is done for somebody of whom a reminder is due.
    async fn reminded(
        &self,
        due: &CustodianRecord,
        was_told: bool,
        waits: bool,
    ) -> Result<Reminded, ServiceError> {
        let now = self.kernel.now();
        let unchanged = Reminded {
            address_known: due.address_known,
            reminders: due.reminders,
            next_reminder: None,
            unanswered_at: None,
            letter: None,
        };
        if waits {
            // Two letters at once tell no more than one.
            return Ok(Reminded { next_reminder: Some(now + DAY_S), ..unchanged });
        }
        let policies = self.kernel.policies();
        let rules = policies.letters().and_then(|letters| letters.hold_reminders());
        let are_left = rules.is_some_and(|rules| (due.reminders as usize) < rules.count());
        if !are_left {
            return Ok(Reminded { unanswered_at: Some(now), ..unchanged });
        }
        let Some(record) = self.kernel.ledger.legal().hold(due.hold).await? else {
            return Ok(unchanged);
        };
        let Some(said) = self.said_of(&record).await? else { return Ok(unchanged) };
        let occasion = if was_told { Occasion::HoldReminder } else { Occasion::HoldPlaced };
        let (address_known, letter) =
            self.letter_to(due.holder, due.hold, occasion, Some(&said)).await?;
        let reminders = due.reminders + 1;
        let next = self.after_reminders(reminders as usize).map(|seconds| now + seconds);
        Ok(Reminded { address_known, reminders, next_reminder: next, letter, ..unchanged })
    }

    /// What was said when a hold was placed; `None` if that was erased.
    pub(crate) async fn said_of(&self, record: &HoldRecord) -> Result<Option<Hold>, ServiceError> {
        let payload = self.kernel.payload_of(record.id, record.placed).await?;
        let Some((bytes, sealed)) = payload else { return Ok(None) };
        Ok(match Payload::parse(&bytes, sealed)? {
            Payload::Hold(said) => Some(said.body().clone()),
            _ => None,
        })
    }
}

/// What stands in letters: the officer's words, and no content.
fn what_to_keep(said: &Hold, is_on_reader: bool) -> String {
    let program = &said.program;
    let listed = || {
        let count = said.scope.submissions().len();
        format!("{count} in the program {program}, listed on the linked page")
    };
    let covers = match &said.scope {
        HoldScope::Submissions(_) => format!("Submissions: {}", listed()),
        HoldScope::Query(found) => {
            let later = if keywords_of(&said.scope).is_some() { ", now or later" } else { "" };
            format!("Submissions matching{later}: {}\n{INDENT}Matches: {}", found.query, listed())
        }
        HoldScope::Contractor(_) if is_on_reader => {
            let reach = if program.as_str() == OPERATIONS { ", in every program" } else { "" };
            format!("All your current and future submissions and drafts{reach}")
        }
        HoldScope::Contractor(key) => {
            format!(
                "All current and future submissions and drafts of the holder of the key {key}\n\
                 {INDENT}The linked page lists those that you submitted or downloaded."
            )
        }
        HoldScope::Program if program.as_str() == OPERATIONS => {
            "All current and future submissions in every program".to_owned()
        }
        HoldScope::Program => {
            format!("All current and future submissions in the program {program}")
        }
        HoldScope::Release(name) => format!("All submissions in the release {name}"),
    };
    format!("{INDENT}{}\n{INDENT}{covers}", said.matter)
}

fn noted(hold: Uuid, done: Result<(), ServiceError>) {
    if let Err(error) = done {
        setback::note(format_args!("the custodians of {hold} could not be notified"), &error);
    }
}
