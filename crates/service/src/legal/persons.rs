//! Erasing a person: name and e-mail address, what links their keys, and what officers noted about their identity.
//!
//! It is an erasure like that of a submission, with the person's ID as its subject: ordered in the log, written to the
//! journal, carried out by [`super::erase`], and carried out again when a restored backup brings something back.

use std::{collections::BTreeSet, sync::Arc};

use attestry_log::journal::JournalRecord;
use attestry_proof::{cose::Subject, key::Thumbprint, payload::case::CaseState, size::LeafIndex};
use attestry_store::{
    ledger::{KeyRecord, Role},
    legal::{CaseRecord, ConcernedSubmission, ErasureRecord, OpenCase, persons::Dispute},
    notifications::outbox::Attempt,
};
use uuid::Uuid;

use super::{LegalService, erase::Decision};
use attestry_proof::payload::governance::ApprovedAct;

use crate::{
    ServiceError, boxed,
    clearance::status::left_for_later,
    identity::{approvals::Requester, fingerprint::ADDRESS_BOOK},
    kernel::security::{Event, KeyChange},
    kernel::{
        authorize::{Action, Thing},
        own_ids::is_own_id,
        sealing::sealed_under,
    },
};

/// Pending orders in one question.
const PAGE: u32 = 10_000;
/// Most clearance decisions that are made before a person is erased.
const DECIDED_FIRST: u32 = 100;

impl LegalService {
    /// Erases a person at the request of an administrator or officer whom the rules allow to. There is no case:
    /// the order rests on the enrolment of the caller's key and on the policy in force.
    pub(crate) async fn erase_person(
        &self,
        caller: &KeyRecord,
        person: Uuid,
    ) -> Result<(), ServiceError> {
        let decision = self.decision_without_case(Some(caller)).await?;
        self.order_person_erasure(decision, person).await?;
        self.erase_due().await?;
        // A legal hold that came in between suspends the order.
        match self.is_pending(|order| order.target.submission == person).await? {
            true => Err(ServiceError::OwnerOnHold),
            false => Ok(()),
        }
    }

    /// The open cases that concern a person's work or downloads, or in which they acted as a legal officer.
    pub(super) async fn cases_of(&self, person: Uuid) -> Result<Vec<CaseRecord>, ServiceError> {
        let (legal, mut ids) = (self.kernel.ledger.legal(), BTreeSet::new());
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        let Some(first) = keys.first() else { return Ok(Vec::new()) };
        for dispute in self.kernel.ledger.persons().disputes_of(first.key.thumbprint()).await? {
            if let Dispute::Case(case) = dispute {
                ids.insert(case);
            }
        }
        ids.extend(self.cases_about_copies(person).await?);
        let is_own = |key: Thumbprint| keys.iter().any(|own| own.key.thumbprint() == key);
        let is_officer = keys.iter().any(|key| key.roles.contains(Role::Legal));
        for OpenCase { record, .. } in legal.open_cases(None).await? {
            // The service signs the opening of a case, and names the officer who entered it.
            let opening = if is_officer { self.opening(&record).await? } else { None };
            let has_entered =
                opening.and_then(|said| said.entered).is_some_and(|it| is_own(it.by.0));
            // Until triage, a case concerns what its notice names.
            let is_new = matches!(
                record.state,
                CaseState::Received | CaseState::Acknowledged | CaseState::NeedsInfo
            );
            let named = if is_new { self.submissions_meant(&record).await? } else { Vec::new() };
            if has_entered || named.iter().any(|it| is_own(it.owner)) {
                ids.insert(record.id);
            }
        }
        let mut cases = Vec::new();
        for id in ids {
            cases.push(self.kernel.case_record(id).await?);
        }
        Ok(cases)
    }

    /// The open cases about a release that a person downloaded, unless they have confirmed the deletion.
    pub(super) async fn cases_about_copies(
        &self,
        person: Uuid,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let (ledger, mut cases) = (&self.kernel.ledger, BTreeSet::new());
        for key in ledger.people().keys_of(person).await? {
            let key = key.key.thumbprint();
            let deliveries = ledger.overview().deliveries(key, PAGE).await?;
            if deliveries.is_empty() {
                continue;
            }
            for OpenCase { record, .. } in ledger.legal().open_cases(None).await? {
                let requests = ledger.recipients().asked_in((record.id, key)).await?;
                for release in deliveries.iter().map(|it| it.release.id) {
                    let has_copy = match requests.iter().find(|it| it.release.id == release) {
                        Some(request) => request.confirmed.is_none(),
                        None => !ledger
                            .recipients()
                            .concerned_in(record.id, release, 1)
                            .await?
                            .is_empty(),
                    };
                    if has_copy {
                        cases.insert(record.id);
                    }
                }
            }
        }
        Ok(cases)
    }

    /// A person's valid keys that own work which is not being erased.
    async fn keys_with_work(&self, person: Uuid) -> Result<Vec<Thumbprint>, ServiceError> {
        let mut found = Vec::new();
        for key in self.kernel.ledger.people().keys_of(person).await? {
            let id = key.key.thumbprint();
            if key.revoked.is_none()
                && !self
                    .kernel
                    .ledger
                    .persons()
                    .work_of(id, Some(&key.program), 1)
                    .await?
                    .is_empty()
            {
                found.push(id);
            }
        }
        Ok(found)
    }

    async fn require_way_to_withdraw(&self, person: Uuid) -> Result<(), ServiceError> {
        for key in self.keys_with_work(person).await? {
            if self.identity.needs_address(key).await? {
                let reason = "this contractor has submissions here and signs in by e-mail and \
                    passphrase, so without their address they could no longer withdraw consent; ask \
                    them to add a passkey first, or have their work erased"
                    .to_owned();
                return Err(ServiceError::Malformed { what: "the request", reason });
            }
        }
        Ok(())
    }

    /// A contractor whose work stays must still be able to sign in and withdraw it.
    pub(super) async fn keep_passkeys(&self, person: Uuid) -> Result<(), ServiceError> {
        for key in self.keys_with_work(person).await? {
            self.identity.detach_passkeys(key).await?;
        }
        Ok(())
    }

    /// What an order without a case rests on: the policy in force, and the enrollment of the caller's key. A service
    /// account has none, so the log's first entry takes its place.
    pub(super) async fn decision_without_case(
        &self,
        caller: Option<&KeyRecord>,
    ) -> Result<Decision, ServiceError> {
        let policy = self.kernel.ledger.people().policies(1).await?;
        let policy = policy.first().map_or(LeafIndex(0), |policy| policy.index);
        let enrolled = caller.map_or(LeafIndex(0), |key| key.enrolled);
        Ok(Decision {
            // Its key encrypts the order, and is in every backup that has the person.
            case: ADDRESS_BOOK,
            decision: self.kernel.entry(enrolled).await?.leaf_hash,
            approval: self.kernel.entry(policy).await?.leaf_hash,
        })
    }

    /// Orders the erasure unless an order is pending.
    pub(super) async fn order_person_erasure(
        &self,
        decision: Decision,
        person: Uuid,
    ) -> Result<(), ServiceError> {
        // A decision records that reviewer and contractor are two people, which only their names can show.
        for submission in self.kernel.ledger.people().submissions_undecided(DECIDED_FIRST).await? {
            left_for_later(submission, Box::pin(self.clearance.decide_due(submission)).await);
        }
        let _alone = self.erasing.lock().await;
        self.kernel.exclusive("erasure", self.order_unless_pending(decision, person)).await
    }

    async fn order_unless_pending(
        &self,
        decision: Decision,
        person: Uuid,
    ) -> Result<(), ServiceError> {
        if self.is_pending(|order| order.target.submission == person).await?
            || self.kernel.ledger.people().person(person).await?.is_none()
        {
            return Ok(());
        }
        self.order_erasure(decision, ConcernedSubmission { submission: person, files: None }).await
    }

    /// Whether such an order is not carried out yet.
    pub(crate) async fn is_pending(
        &self,
        is_such: impl Fn(&ErasureRecord) -> bool,
    ) -> Result<bool, ServiceError> {
        let mut after = None;
        loop {
            let page = self.kernel.ledger.legal().erasures_pending(after, PAGE).await?;
            let Some(last) = page.last() else { return Ok(false) };
            after = Some(last.ordered);
            if page.iter().any(&is_such) {
                return Ok(true);
            }
        }
    }

    /// Further journal records of an order about a person, one for each of their drafts and keys. The
    /// ledger forgets whose keys they are, so the journal has to name them.
    pub(super) async fn records_about_keys(
        &self,
        order: &ErasureRecord,
    ) -> Result<Vec<JournalRecord>, ServiceError> {
        let mut records = Vec::new();
        if !is_own_id(order.target.submission) {
            // A backup from before the signature still has the originals of its draft.
            if order.target.files.is_none()
                && let Some(draft) =
                    self.kernel.destroyer().portal_draft(order.target.submission).await?
            {
                let (submission, ordered, leaf) = (draft.vault_id, order.ordered, order.leaf);
                records.push(JournalRecord { submission, ordered, leaf, files: None });
            }
            return Ok(records);
        }
        for draft in self.kernel.destroyer().drafts_of(order.target.submission).await? {
            let (submission, ordered, leaf) = (draft.vault_id, order.ordered, order.leaf);
            records.push(JournalRecord { submission, ordered, leaf, files: None });
        }
        for key in self.kernel.ledger.people().keys_of(order.target.submission).await? {
            let submission = sealed_under(Subject::Key(key.key.thumbprint()));
            // An officer chooses the ID of a hold, and could have chosen this one before it was in use.
            if self.kernel.ledger.legal().hold(submission).await?.is_none() {
                let (ordered, leaf) = (order.ordered, order.leaf);
                records.push(JournalRecord { submission, ordered, leaf, files: None });
            }
        }
        Ok(records)
    }

    /// Deletes the unsent e-mails to a person, while their address can still be read.
    pub(super) async fn discard_mail_to(&self, person: Uuid) -> Result<(), ServiceError> {
        let erased = Attempt::Failed { problem: "not sent: its recipient was erased".into() };
        for message in self.notifications.unsent_to(person).await? {
            self.kernel.ledger.outbox().tried(message.id, self.kernel.now(), &erased).await?;
        }
        for message in self.notifications.failed_to(person).await? {
            self.kernel.ledger.outbox().discard_failed(message.id).await?;
        }
        Ok(())
    }

    /// Deletes what the ledger has of a person: address, invitations, provider identities and links to keys.
    pub(super) async fn forget_person(&self, person: Uuid) -> Result<(), ServiceError> {
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        Box::pin(self.identity.suspend_before_erasure(person, &keys)).await?;
        self.kernel.ledger.people().forget_person(person).await?;
        for key in keys.iter().map(|it| it.key.thumbprint()) {
            self.kernel.forget_key(key);
            self.kernel.report(Event::Key { key, change: KeyChange::IdentityErased }, None);
        }
        Ok(())
    }
}

impl LegalService {
    /// Erases the name and address of a key's holder, and what links their keys, in every program in which the caller may.
    /// The keys stay valid. A party to a hold or an open case stays known everywhere. The erasure is logged and journaled.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], [`ServiceError::Forbidden`], [`ServiceError::NotFound`],
    /// [`ServiceError::OwnerOnHold`], or a failing store or vault.
    #[boxed]
    pub async fn forget_member(
        &self,
        caller: &KeyRecord,
        key: Thumbprint,
    ) -> Result<(), ServiceError> {
        let mut records = vec![self.erasable_holder(caller, key).await?];
        for other in self.other_keys_within_reach(caller, key, Action::ForgetPerson).await? {
            let record = self.erasable_holder(caller, other.key.thumbprint()).await?;
            records.extend(Some(record).filter(|it| !records.contains(it)));
        }
        let (mut erased, mut waiting) = (BTreeSet::new(), BTreeSet::new());
        // The named record comes last, so that a repeated request still finds the others by its address.
        for person in records.into_iter().rev() {
            let keys = self.kernel.ledger.people().keys_of(person).await?;
            match self.request_if_controlled(caller, person, &keys).await? {
                Some(program) => drop(waiting.insert(program)),
                None => {
                    self.erase_person(caller, person).await?;
                    erased.extend(keys.into_iter().map(|key| key.program));
                }
            }
        }
        if waiting.is_empty() {
            return Ok(());
        }
        let [erased, waiting] =
            [erased, waiting].map(|programs| Vec::from_iter(programs).join(", "));
        let done = if erased.is_empty() {
            "nothing is erased yet".to_owned()
        } else {
            format!("erased only in {erased} so far")
        };
        let says = format!(
            "{done}: {waiting} is under dual control, so two of its officers must sign the request, on the Approvals page or \
             with `attestry approval sign`"
        );
        Err(self.identity.refused_by_dual_control(Action::ForgetPerson, says))
    }

    /// Asks two officers to erase a person if their program is under dual control, and returns that program.
    async fn request_if_controlled(
        &self,
        caller: &KeyRecord,
        person: Uuid,
        keys: &[KeyRecord],
    ) -> Result<Option<String>, ServiceError> {
        for key in keys.iter().rev() {
            if self.kernel.has_dual_control(&key.program).await? {
                let (by, subject) =
                    (Requester::Member(caller.key.thumbprint()), key.key.thumbprint().to_string());
                self.notifications
                    .ask_officers(
                        by,
                        &key.program,
                        ApprovedAct::EraseIdentity,
                        subject,
                        Some(person),
                    )
                    .await?;
                return Ok(Some(key.program.clone()));
            }
        }
        Ok(None)
    }

    /// The newest key of each other record of a key's holder, where the caller may take this action on it.
    pub(super) async fn other_keys_within_reach(
        &self,
        caller: &KeyRecord,
        key: Thumbprint,
        action: Action,
    ) -> Result<Vec<Arc<KeyRecord>>, ServiceError> {
        let mut keys = Vec::new();
        for other in self.other_records(key).await?.iter().filter_map(|it| it.keys.last()) {
            let other = self.kernel.key(*other).await?;
            keys.extend(
                self.kernel
                    .authorize(Some(caller), action, Thing::Key(&other))
                    .is_ok()
                    .then_some(other),
            );
        }
        Ok(keys)
    }

    /// The holder of a key, if the caller may erase them and nothing else prevents it.
    pub(crate) async fn erasable_holder(
        &self,
        caller: &KeyRecord,
        key: Thumbprint,
    ) -> Result<Uuid, ServiceError> {
        self.kernel.forget_key(key);
        let record = self.kernel.key(key).await?;
        self.kernel.authorize(Some(caller), Action::ForgetPerson, Thing::Key(&record))?;
        let unknown = || ServiceError::NotFound { what: "person for the key", id: key.to_string() };
        let person = self.identity.holder_of(&record).await?.ok_or_else(unknown)?;
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        for key in &keys {
            self.kernel.authorize(Some(caller), Action::ForgetPerson, Thing::Key(key))?;
            if key.revoked.is_none() {
                self.identity.require_two_officers_besides(key).await?;
            }
        }
        let (end, mut work) = (LeafIndex(self.kernel.log.head().size.0), Vec::new());
        for key in &keys {
            let records = self.kernel.ledger.submissions_of(key.key.thumbprint(), end, u32::MAX);
            work.extend(records.await?.into_iter().map(|record| record.id));
        }
        work.extend(self.kernel.destroyer().drafts_of(person).await?.iter().map(|draft| draft.id));
        Box::pin(self.hold_matches_among(&work, std::time::Duration::MAX)).await?;
        if self.kernel.destroyer().is_held(person).await?
            || !self.cases_of(person).await?.is_empty()
        {
            return Err(ServiceError::OwnerOnHold);
        }
        self.require_way_to_withdraw(person).await?;
        Ok(person)
    }
}
