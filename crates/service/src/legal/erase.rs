//! Destroying what was ordered to be destroyed.
//!
//! An order is in the log before anything happens. Then, for many orders at once: fingerprints of the files are kept,
//! the orders enter the journal, the keys are destroyed, the objects, records and payloads are
//! deleted and overwritten, every key that wrapped a destroyed one is replaced, and the older
//! key-encryption keys are destroyed. Only then is it `erased`. Each step can be done again after a crash.

use std::{
    collections::{BTreeMap, HashSet},
    sync::Arc,
    time::Duration,
};

use attestry_log::{
    LogError,
    journal::{JournalRecord, require_orders},
};
use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::{
    ledger::Precondition,
    legal::{ConcernedSubmission, ErasureRecord},
    sets::try_in_sets,
};
use uuid::Uuid;

use super::{
    LegalService,
    erasure_statements::{state_erased, state_order},
};
use crate::{
    ServiceError, boxed,
    clearance::status::left_for_later,
    kernel::{
        own_ids::{REFUSED_FILES, is_own_id},
        parallel::in_parallel_sets,
        safeguards::Safeguard,
        setback,
    },
    upgrade,
};

/// Orders carried out together: they share one change of the key-encryption key.
const PAGE: u32 = 10_000;
/// Seconds after which an order that could not be carried out is tried again.
const RETRY_AFTER_S: i64 = 60;
/// Submissions whose payloads are overwritten in one transaction, which every append waits for.
const FORGOTTEN_AT_ONCE: usize = 128;
/// Days after which no backup of the keyring or of the key-encryption keys may exist any more; see
/// docs/operations/backup-and-restore.md.
pub const KEY_BACKUPS_KEPT_DAYS: i64 = 35;

/// An order that could not be carried out.
pub(super) struct StuckOrder {
    pub case: Uuid,
    pub submission: Uuid,
    retry_at: i64,
}

/// What a decision to erase rests on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Decision {
    /// The case.
    pub case: Uuid,
    /// Leaf hash of the decision.
    pub decision: Hash,
    /// Leaf hash of the other officer's agreement.
    pub approval: Hash,
}

/// What else the journal names under the orders about these persons.
pub(crate) fn ordered_with(
    journal: &[JournalRecord],
    persons: &[Uuid],
) -> Vec<ConcernedSubmission> {
    let is_person = |record: &&JournalRecord| persons.contains(&record.submission);
    // By leaf hash: after a restore, a lost order and a new one can have the same position.
    let orders: HashSet<Hash> = journal.iter().filter(is_person).map(|it| it.leaf).collect();
    let others = journal.iter().filter(|it| orders.contains(&it.leaf) && !is_person(it));
    others.map(|it| ConcernedSubmission { submission: it.submission, files: None }).collect()
}

impl LegalService {
    /// Orders what nothing stops any more. What a hold is on is left: it is found again once the
    /// hold is released.
    pub(super) async fn order_erasure(
        &self,
        decision: Decision,
        target: ConcernedSubmission,
    ) -> Result<(), ServiceError> {
        state_order(&self.kernel, decision, target).await
    }

    /// Carries out every order that is not carried out in full; answers with how many. One that cannot
    /// be, because an object of it cannot be deleted, keeps no other waiting.
    ///
    /// # Errors
    /// A failing journal, store, vault or log; what is left is found again.
    #[boxed]
    pub async fn erase_due(&self) -> Result<u64, ServiceError> {
        let _alone = self.erasing.lock().await;
        self.kernel.exclusive("erasure", self.erase_pending()).await
    }

    async fn erase_pending(&self) -> Result<u64, ServiceError> {
        let (mut done, mut after) = (0, None);
        loop {
            let orders = self.kernel.ledger.legal().erasures_pending(after, PAGE).await?;
            let Some(last) = orders.last() else { return Ok(done) };
            after = Some(last.ordered);
            let now = self.kernel.now();
            let (due, stuck): (Vec<_>, Vec<_>) = {
                let retries = self.stuck_orders.lock();
                let is_due = |it: &ErasureRecord| {
                    retries
                        .get(&it.ordered)
                        .is_none_or(|it| !(now + 1..=now + RETRY_AFTER_S).contains(&it.retry_at))
                };
                orders.into_iter().partition(is_due)
            };
            let mut due = self.kernel.destroyer().not_held(due).await?;
            if due.iter().any(|order| !order.journalled) {
                due = Box::pin(self.without_slow_reads(due)).await?;
                self.hold_matching_drafts().await?;
                due = self.kernel.destroyer().not_held(due).await?;
            }
            tracing::debug!(due = due.len(), stuck = stuck.len(), "erasure orders");
            let erased = if due.is_empty() { 0 } else { self.erase(&due).await? };
            if erased < due.len() as u64 || !stuck.is_empty() {
                setback::fail_run();
            }
            done += erased;
        }
    }

    /// Leaves for a later round the orders that depend on a slow read, so that no read is awaited under the lock.
    async fn without_slow_reads(
        &self,
        mut orders: Vec<ErasureRecord>,
    ) -> Result<Vec<ErasureRecord>, ServiceError> {
        let mut by_case: BTreeMap<Uuid, Vec<Uuid>> = BTreeMap::new();
        for order in orders.iter().filter(|it| !it.journalled && !is_own_id(it.target.submission)) {
            by_case.entry(order.case).or_default().push(order.target.submission);
        }
        for (case, submissions) in &by_case {
            if self.clearance.is_objection(*case).await? {
                self.retry_before_destruction(submissions).await?;
            }
        }
        if by_case.is_empty() {
            return Ok(orders);
        }
        // Cleared work may be a copy of what is erased, and must then lose its clearance first.
        let cleared = self.intake.cleared_and_unindexed().await?;
        let needed = by_case.into_values().flatten().chain(cleared.iter().copied());
        let slow = self.intake.index_unless_slow(needed.collect()).await?;
        let waits =
            |id: Uuid| !is_own_id(id) && (slow.contains(&id) || !slow.is_disjoint(&cleared));
        orders.retain(|it| it.journalled || !waits(it.target.submission));
        Ok(orders)
    }

    async fn erase(&self, orders: &[ErasureRecord]) -> Result<u64, ServiceError> {
        // Before the journal: a restart destroys whatever is in it, and could then no longer ban the files or find their copies.
        let prepared = Box::pin(self.prepare_erasures(orders)).await?;
        let prepared = BTreeMap::from_iter(orders.iter().map(|it| it.ordered).zip(prepared));
        let (readable, damaged): (Vec<_>, Vec<_>) =
            orders.iter().cloned().partition(|it| prepared[&it.ordered].is_some());
        Box::pin(self.order_copies_in_drafts(&readable)).await?;
        for order in damaged.chunks(1) {
            left_for_later(
                order[0].target.submission,
                Box::pin(self.order_copies_in_drafts(order)).await,
            );
        }
        let orders = Box::pin(self.journal_unless_held(orders)).await?;
        let (mut ready, mut counts, mut unreadable) = (Vec::new(), Vec::new(), Vec::new());
        for order in orders {
            let prepared = prepared[&order.ordered];
            counts.extend(prepared);
            if prepared.is_some() { &mut ready } else { &mut unreadable }.push(order);
        }
        self.note_stuck(&unreadable, &unreadable.iter().map(|it| it.target.submission).collect());
        let orders = &ready[..];
        if orders.is_empty() {
            return Ok(0);
        }
        let journal = self.kernel.log.journal().records()?;
        let targets: Vec<&ConcernedSubmission> = orders.iter().map(|order| &order.target).collect();
        let mut left = self.destroy(&journal, targets.clone()).await?;
        self.kernel.await_purge().await?;
        left.extend(self.still_readable(&targets).await?);
        let counted = orders.iter().zip(counts);
        let erased: Vec<_> =
            counted.filter(|(order, _)| !left.contains(&order.target.submission)).collect();
        if erased.is_empty() && self.are_stuck(orders) {
            // Nothing was destroyed that was not when it was tried before.
            self.note_stuck(orders, &left);
            return Ok(0);
        }
        let epoch = self.kernel.vault.rotate_keys().await?;
        self.note_stuck(orders, &left);
        self.note_carried_out(journal.len() as u64).await?;
        let stated = erased.iter().map(|&(order, counts)| {
            let (kernel, clearance) = (Arc::clone(&self.kernel), Arc::clone(&self.clearance));
            let order = order.clone();
            async move {
                state_erased(&kernel, &order, counts, epoch).await?;
                let submission = order.target.submission;
                left_for_later(submission, clearance.publish_status(submission).await);
                Ok::<_, ServiceError>(())
            }
        });
        in_parallel_sets(stated).await?.into_iter().collect::<Result<(), _>>()?;
        // Those statements blanked what the journal's records still needed: digests of single files.
        self.kernel.ledger.legal().settle().await?;
        tracing::info!(orders = erased.len(), %epoch, "erased");
        Ok(erased.len() as u64)
    }

    fn are_stuck(&self, orders: &[ErasureRecord]) -> bool {
        let stuck = self.stuck_orders.lock();
        orders.iter().all(|order| stuck.contains_key(&order.ordered))
    }

    /// What cannot be carried out now is tried again after a while.
    fn note_stuck(&self, orders: &[ErasureRecord], left: &HashSet<Uuid>) {
        let mut stuck = self.stuck_orders.lock();
        for order in orders {
            if left.contains(&order.target.submission) {
                stuck.insert(
                    order.ordered,
                    StuckOrder {
                        case: order.case,
                        submission: order.target.submission,
                        retry_at: self.kernel.now() + RETRY_AFTER_S,
                    },
                );
            } else {
                stuck.remove(&order.ordered);
            }
        }
    }

    /// Notes in the keyring that it is as new as the journal, unless something resists.
    async fn note_carried_out(&self, orders: u64) -> Result<(), ServiceError> {
        let is_stuck = !self.stuck_orders.lock().is_empty();
        if is_stuck {
            return Ok(());
        }
        Ok(self.kernel.vault.note_carried_out(orders).await?)
    }

    /// Journals the orders that no legal hold suspends, and returns them.
    async fn journal_unless_held(
        &self,
        orders: &[ErasureRecord],
    ) -> Result<Vec<ErasureRecord>, ServiceError> {
        if orders.iter().all(|order| order.journalled) {
            return Ok(orders.to_vec());
        }
        loop {
            // Matching drafts can be slow, so new holds do not wait for it. It is repeated for them instead.
            let matched = self.holds_that_match().await?;
            self.hold_matching_drafts().await?;
            let last_check = Box::pin(async {
                if !self.holds_that_match().await?.is_subset(&matched) {
                    return Ok(None);
                }
                let free = self.kernel.destroyer().not_held(orders.to_vec()).await?;
                self.journal(&free).await?;
                Ok(Some(free))
            });
            if let Some(free) = self.kernel.apart_from_holds(last_check).await? {
                return Ok(free);
            }
        }
    }

    /// The active holds that may cover drafts without naming them.
    async fn holds_that_match(&self) -> Result<HashSet<Uuid>, ServiceError> {
        Ok(self
            .kernel
            .ledger
            .coverage()
            .listing_holds()
            .await?
            .into_iter()
            .map(|hold| hold.id)
            .collect())
    }

    /// The journal has every order before anything is destroyed.
    async fn journal(&self, orders: &[ErasureRecord]) -> Result<(), ServiceError> {
        let (mut positions, mut records, mut released) =
            (Vec::<LeafIndex>::new(), Vec::new(), Vec::new());
        let new = Vec::from_iter(orders.iter().filter(|order| !order.journalled));
        let related = try_in_sets(new.iter().map(|order| self.records_about_keys(order))).await?;
        for (order, related) in new.into_iter().zip(related) {
            let files = match &order.target.files {
                Some(files) => Some(self.intake.file_fingerprints(files).await?),
                None => None,
            };
            let (ordered, submission) = (order.ordered, order.target.submission);
            if let Some(files) = &order.target.files {
                released.extend(
                    Box::pin(self.kernel.erasing_record(order.leaf, submission, files)).await?,
                );
            }
            records.push(JournalRecord { submission, ordered, leaf: order.leaf, files });
            records.extend(related);
            positions.push(ordered);
        }
        Safeguard::append_to(self.kernel.log.journal(), &released)?;
        self.kernel.log.journal().append(&records)?;
        Ok(self.kernel.ledger.legal().note_journalled(&positions).await?)
    }

    /// Refuses files that were erased from this submission while the rest of it stayed.
    ///
    /// # Errors
    /// As [`Self::refuse_erased`].
    #[boxed]
    pub async fn refuse_erased_here(
        &self,
        submission: Uuid,
        files: &[Hash],
    ) -> Result<(), ServiceError> {
        let fingerprints = self.intake.fingerprints(Some(submission), files).await?;
        self.refuse(&fingerprints, files).await
    }

    /// Asks the same again once files are recorded, and destroys those that are refused: they came while they were
    /// erased. Whoever asks too early for that has them destroyed by the order itself, which refuses them first.
    ///
    /// # Errors
    /// As [`Self::refuse_erased`].
    #[boxed]
    pub async fn take_back_erased(
        &self,
        submission: Uuid,
        files: &[Hash],
    ) -> Result<(), ServiceError> {
        let fingerprints = self.intake.fingerprints(Some(submission), files).await?;
        let back = self.kernel.destroyer().uploaded_again(submission, files, &fingerprints).await?;
        let Some(first) = back.first() else { return Ok(()) };
        self.kernel.ledger.legal().settle().await?;
        Err(ServiceError::FileErased { sha256: *first })
    }

    /// Refuses files whose bytes are banned, whatever their paths.
    ///
    /// # Errors
    /// [`ServiceError::FileErased`], or a failing store or vault.
    #[boxed]
    pub async fn refuse_erased(&self, files: &[Hash]) -> Result<(), ServiceError> {
        let fingerprints = self.intake.file_fingerprints(files).await?;
        self.refuse(&fingerprints, files).await
    }

    async fn refuse(&self, fingerprints: &[Hash], files: &[Hash]) -> Result<(), ServiceError> {
        let refused = self.kernel.ledger.legal().refused(fingerprints).await?;
        let known = fingerprints.iter().zip(files).find(|(it, _)| refused.contains(it));
        match known {
            Some((_, file)) => Err(ServiceError::FileErased { sha256: *file }),
            None => Ok(()),
        }
    }

    /// Destroys keys, objects, records and payloads, and leaves no copy of them in the live files.
    /// Answers with the submissions of which an object is left: no key opens it.
    async fn destroy(
        &self,
        journal: &[JournalRecord],
        targets: Vec<&ConcernedSubmission>,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let persons = targets.iter().map(|target| target.submission).filter(|id| is_own_id(*id));
        let persons: Vec<Uuid> = persons.collect();
        let about_keys = ordered_with(journal, &persons);
        let targets: Vec<&ConcernedSubmission> = targets.into_iter().chain(&about_keys).collect();
        for person in &persons {
            self.discard_mail_to(*person).await?;
            self.keep_passkeys(*person).await?;
        }
        let left = self.kernel.destroyer().ordered(journal, &targets).await?;
        for person in persons {
            self.forget_person(person).await?;
        }
        let whole = targets.iter().filter(|target| target.files.is_none());
        let whole: Vec<Uuid> = whole.map(|target| target.submission).collect();
        self.clearance.forget_documents();
        for (submission, error) in &left {
            tracing::error!(%submission, %error, "erasure is incomplete; fix the error so that it can finish");
        }
        // Without a key nothing is read that would make them findable again.
        self.intake.forget_terms(&whole).await?;
        let partly = targets.iter().filter(|target| target.files.is_some());
        let partly: Vec<Uuid> = partly.map(|target| target.submission).collect();
        self.intake.forget_texts(&partly).await?;
        Box::pin(self.index_items(Duration::ZERO)).await?;
        for some in whole.chunks(FORGOTTEN_AT_ONCE) {
            self.kernel.ledger.legal().forget_content(some).await?;
        }
        self.kernel.ledger.legal().settle().await?;
        Ok(left.into_iter().map(|(submission, _)| submission).collect())
    }

    /// Carries out again whatever the journal has and a restored backup brought back; before anything
    /// is served. Answers with how many submissions it found something of.
    ///
    /// What today's ledger has forgotten is not found by it: an old keyring and an old vault open each
    /// other's content. But an old keyring knows of fewer orders than the journal. Then every key and
    /// object without a record goes, too.
    ///
    /// # Errors
    /// [`attestry_log::journal::JournalError::OrderMissing`] if this is not the journal of the log; a failing store or vault.
    #[boxed]
    pub async fn replay_journal(&self) -> Result<u64, ServiceError> {
        // Made at the first start, so that every backup of the keyring has it: with another key nothing
        // that was erased would be recognised when it comes back.
        self.kernel.vault.submission_key(REFUSED_FILES).await?;
        let journal = self.kernel.log.journal();
        let records = journal.records()?;
        self.require_journal(&records).await?;
        Box::pin(upgrade::convert(&self.kernel.ledger, &self.kernel.vault)).await?;
        Box::pin(self.purge_outdated_index(&records)).await?;
        let targets = self.brought_back(&records).await?;
        let orders = records.len() as u64;
        let is_old = self.kernel.vault.orders_carried_out().await? < orders;
        if targets.is_empty() && !is_old && !journal.is_replaying() {
            return Ok(0);
        }
        // A crash from here on leaves the mark: what is destroyed then is not found again, but old keys
        // and objects without a record may be left.
        journal.note_replaying(true)?;
        Box::pin(self.count_before_replay(&targets)).await?;
        let left = self.destroy(&records, Vec::from_iter(&targets)).await?;
        self.kernel.destroyer().restored_keys(&records).await?;
        self.kernel.vault.rotate_keys().await?;
        let objects = self.kernel.vault.delete_unrecorded().await?;
        if left.is_empty() {
            self.kernel.vault.note_carried_out(orders).await?;
            journal.note_replaying(false)?;
        }
        tracing::warn!(
            targets = targets.len(),
            objects,
            "erased content reappeared after a restore or a crash and was erased again"
        );
        Ok(targets.len() as u64)
    }

    /// What these orders are about and is there nevertheless, as far as the ledger knows.
    pub(super) async fn brought_back(
        &self,
        records: &[JournalRecord],
    ) -> Result<Vec<ConcernedSubmission>, ServiceError> {
        let whole: Vec<Uuid> =
            records.iter().filter(|it| it.files.is_none()).map(|it| it.submission).collect();
        let mut back: HashSet<Uuid> =
            self.kernel.vault.not_destroyed(&whole).await?.into_iter().collect();
        let payloads = self.kernel.ledger.legal().payloads_under(&whole).await?;
        let left = whole.iter().zip(payloads).filter(|(_, payloads)| *payloads > 0);
        back.extend(left.map(|(submission, _)| *submission));
        let mut targets: Vec<ConcernedSubmission> = Vec::new();
        targets.extend(back.iter().map(|it| ConcernedSubmission { submission: *it, files: None }));
        for record in records.iter().filter(|record| !back.contains(&record.submission)) {
            let (Some(erased), submission) = (&record.files, record.submission) else { continue };
            let (stored, _) = self.kernel.vault.content_of(submission).await?;
            let fingerprints = self.intake.file_fingerprints(&stored).await?;
            let back = stored.into_iter().zip(fingerprints).filter(|(_, it)| erased.contains(it));
            let files: Vec<Hash> = back.map(|(file, _)| file).collect();
            if !files.is_empty() {
                targets.push(ConcernedSubmission { submission, files: Some(files) });
            }
        }
        Ok(targets)
    }

    /// Every order that the database knows to be in the journal has to be there.
    async fn require_journal(&self, records: &[JournalRecord]) -> Result<(), ServiceError> {
        let (mut orders, mut after) = (Vec::new(), -1);
        loop {
            let page = self.kernel.ledger.legal().journalled_after(after, PAGE).await?;
            let Some((last, _)) = page.last() else { break };
            after = i64::try_from(last.0).unwrap_or(i64::MAX);
            orders.extend(page);
        }
        Ok(require_orders(self.kernel.log.journal().path(), records, &orders)?)
    }
}

/// Whether an order was refused because something stops it.
pub(crate) fn is_stopped(error: &ServiceError) -> bool {
    matches!(
        error,
        ServiceError::Log(LogError::Stale(
            Precondition::NotHeld { .. } | Precondition::NotOrdered { .. }
        ))
    )
}
