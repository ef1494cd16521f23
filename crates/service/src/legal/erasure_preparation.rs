//! What an erasure does while the content can still be read: it counts it, bans it, and flags its copies.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    sync::Arc,
};

use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::legal::{ConcernedSubmission, ErasureCounts, ErasureRecord};
use tokio::sync::OnceCell;
use uuid::Uuid;

use super::LegalService;
use crate::{
    ServiceError,
    clearance::{ClearanceService, duplicates::Consequences},
    kernel::{Kernel, own_ids::is_own_id, parallel::in_parallel_sets, safeguards::Safeguard},
};

/// Orders whose results are written together.
const PAGE: usize = 1024;

impl LegalService {
    /// The counts of each order; `None` if its content is damaged, so that the search for its copies is incomplete.
    pub(super) async fn prepare_erasures(
        &self,
        orders: &[ErasureRecord],
    ) -> Result<Vec<Option<ErasureCounts>>, ServiceError> {
        let (legal, mut objections) = (self.kernel.ledger.legal(), HashSet::new());
        for case in BTreeSet::from_iter(orders.iter().map(|order| order.case)) {
            if self.clearance.is_objection(case).await? {
                objections.insert(case);
            }
        }
        let mut refused = Vec::new();
        for ConcernedSubmission { submission, files } in orders.iter().map(|order| &order.target) {
            if let Some(files) = files {
                refused.extend(self.intake.fingerprints(Some(*submission), files).await?);
            }
        }
        legal.refuse_files(&refused).await?;

        let since = LeafIndex(self.kernel.log.head().size.0);
        let examiner = Arc::new(Examiner {
            kernel: Arc::clone(&self.kernel),
            clearance: Arc::clone(&self.clearance),
            objections,
            indexed: OnceCell::new(),
        });
        let (mut all, mut texts, mut affected, mut has_bans) =
            (Vec::new(), Vec::new(), BTreeSet::new(), false);
        for page in orders.chunks(PAGE) {
            let examine = |order: &ErasureRecord| Arc::clone(&examiner).examine(order.clone());
            let examined = in_parallel_sets(page.iter().map(examine)).await?;
            let (mut counted, mut flags, mut records) = (Vec::new(), Vec::new(), Vec::new());
            let mut bans: BTreeMap<Uuid, Vec<Hash>> = BTreeMap::new();
            for (order, examined) in page.iter().zip(examined) {
                match examined {
                    Ok((counts, found)) => {
                        // A restart destroys it even so, so what was found is written now.
                        let counts = Some(counts).filter(|_| !found.is_partial);
                        all.push(counts);
                        counted.extend(counts.map(|it| (order.ordered, it)));
                        bans.entry(order.case).or_default().extend(found.fingerprints);
                        texts.extend(found.texts);
                        flags.extend(found.flags);
                        records.extend(found.records);
                    }
                    Err(error) if error.is_damage() => {
                        tracing::error!(submission = %order.target.submission, %error, "not erased, because it cannot be read; run attestry fsck");
                        all.push(None);
                    }
                    Err(error) => return Err(error),
                }
            }
            // Counted once, so that the statement is right after a crash too.
            legal.note_counted(&counted).await?;
            bans.retain(|_, fingerprints| !fingerprints.is_empty());
            has_bans |= !bans.is_empty();
            for (case, fingerprints) in bans {
                self.kernel.ledger.duplicates().ban(case, &fingerprints).await?;
            }
            affected.extend(self.intake.flag(flags).await?);
            Safeguard::append_to(self.kernel.log.journal(), &records)?;
        }
        if has_bans {
            self.kernel.ledger.duplicates().ban_texts(&texts).await?;
            // This work came too late for the search, and too early for the bans.
            affected.extend(self.clearance.accepted_since(since).await?);
        }
        for (case, position) in Box::pin(self.other_claims_on(orders)).await? {
            match Box::pin(self.clearance.preserve_claim(case, &orders[position])).await {
                Err(error) if error.is_damage() => all[position] = None,
                flagged => affected.extend(flagged?),
            }
        }
        self.clearance.decide_again(Vec::from_iter(affected)).await;
        Ok(all)
    }

    /// Counts what a replay of the journal is about to destroy, where that has not happened yet.
    pub(super) async fn count_before_replay(
        &self,
        targets: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        let (legal, replayed) = (
            self.kernel.ledger.legal(),
            BTreeSet::from_iter(targets.iter().map(|it| it.submission)),
        );
        let mut counted = Vec::new();
        for order in legal.erasures_pending(None, u32::MAX).await? {
            if order.counted.is_none() && replayed.contains(&order.target.submission) {
                match count_content(&self.kernel, &order.target).await {
                    Err(error) if error.is_damage() => {}
                    counts => counted.push((order.ordered, counts?)),
                }
            }
        }
        Ok(legal.note_counted(&counted).await?)
    }
}

/// Reads what the orders of one round are about. It writes nothing but the index.
struct Examiner {
    kernel: Arc<Kernel>,
    clearance: Arc<ClearanceService>,
    /// The cases in which a third party objects.
    objections: HashSet<Uuid>,
    indexed: OnceCell<()>,
}

type Examined = Result<(ErasureCounts, Consequences), ServiceError>;

impl Examiner {
    async fn examine(self: Arc<Self>, order: ErasureRecord) -> Examined {
        let counts = match order.counted {
            Some(counts) => counts,
            None => count_content(&self.kernel, &order.target).await?,
        };
        // No one objected to the files of a draft or a person.
        if is_own_id(order.target.submission) {
            return Ok((counts, Consequences::default()));
        }
        let mut found = self
            .clearance
            .consequences_of(&order, self.objections.contains(&order.case), &self.indexed)
            .await?;
        if let Some(files) = order.target.files.as_ref().filter(|_| found.is_partial) {
            // Once a restart has destroyed them, waiting gains nothing.
            found.is_partial =
                !self.kernel.vault.stored(order.target.submission, files).await?.is_empty();
        }
        Ok((counts, found))
    }
}

async fn count_content(
    kernel: &Kernel,
    target: &ConcernedSubmission,
) -> Result<ErasureCounts, ServiceError> {
    let submission = target.submission;
    if let Some(files) = &target.files {
        let stored = kernel.vault.stored(submission, files).await?.len() as u64;
        return Ok(ErasureCounts { keys: stored, objects: stored, payloads: 0 });
    }
    let (files, objects) = kernel.vault.content_of(submission).await?;
    let payloads =
        kernel.ledger.legal().payloads_under(&[submission]).await?.pop().unwrap_or_default();
    // One key for each file, and the submission's own.
    Ok(ErasureCounts { keys: files.len() as u64 + 1, objects, payloads })
}
