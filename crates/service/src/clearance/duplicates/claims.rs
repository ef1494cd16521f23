//! Copies of content that a third party objects to are blocked from its quarantine on, and released if the claim fails.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_proof::{hash::Hash, payload::flags::Flag, size::LeafIndex};
use attestry_store::{
    clearance::duplicates::FlaggedFile,
    legal::{ConcernedSubmission, scope::Claim},
};
use uuid::Uuid;

use super::{
    Contents,
    similar::{Examined, Reach},
};
use crate::{
    ServiceError,
    clearance::{ClearanceService, status::left_for_later},
    kernel::{
        parallel::in_parallel_sets,
        safeguards::{ErasedClaim, Safeguard},
    },
};

/// How long one round looks for copies. The rest of a large case follows in later rounds.
const ROUND: Duration = Duration::from_secs(2);
/// Claims that are searched for between two looks at the time.
const CLAIMS_AT_ONCE: usize = 512;
/// Every start searches for each claim again, and must not journal the old ones each time.
const JOURNALED_WITHIN_S: i64 = 24 * 3600;

/// What this process has done about claims. Losing it costs one more search for each.
#[derive(Default)]
pub(in crate::clearance) struct Followed {
    /// The claims whose copies are flagged; `None` until the existing flags are checked.
    claims: Option<HashSet<Claim>>,
    /// The case step after which nothing was left to do.
    until: Option<LeafIndex>,
}

impl ClearanceService {
    /// Flags the copies of newly claimed content, and checks the flagged ones again when a claim has ended.
    pub(crate) async fn follow_claims(self: &Arc<Self>) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.scope();
        let mut followed = self.followed_claims.lock().await;
        let step = store.last_case_step().await?;
        if step == followed.until {
            return Ok(());
        }
        let erased = Box::pin(self.follow_erased_claims()).await?;
        let mut claims: HashSet<Claim> = store.claims().await?.into_iter().collect();
        claims.extend(erased.open.keys());
        if erased.has_new_bans {
            followed.claims = None;
        }
        if followed.claims.as_ref().is_none_or(|known| !known.is_subset(&claims)) {
            if !self.compare_again(store.disputed().await?).await {
                return Ok(());
            }
            followed.claims.get_or_insert_default().retain(|it| claims.contains(it));
        }
        let known = followed.claims.get_or_insert_default();
        let new: Vec<Claim> = claims.difference(known).copied().collect();
        if !new.is_empty() {
            self.intake.complete_texts().await?;
        }
        let (started, mut done, mut records) = (Instant::now(), Vec::new(), Vec::new());
        for some in new.chunks(CLAIMS_AT_ONCE) {
            let search = |&claim: &Claim| {
                let (this, erased) = (Arc::clone(self), erased.open.get(&claim).cloned());
                async move { this.copies_of_claimed(claim, erased.as_deref()).await }
            };
            let found = in_parallel_sets(some.iter().map(search)).await?;
            for (claim, found) in some.iter().zip(found) {
                match found {
                    Ok((copies, own)) => {
                        records.extend(own);
                        done.extend(self.compare_again(copies).await.then_some(*claim));
                    }
                    Err(error) => left_for_later(claim.submission, Err(error)),
                }
            }
            if started.elapsed() >= ROUND {
                break;
            }
        }
        Safeguard::append_to(self.kernel.log.journal(), &records)?;
        known.extend(done);
        followed.until = step.filter(|_| known.len() == claims.len() && !erased.has_bans_due);
        Ok(())
    }

    async fn copies_of_claimed(
        &self,
        claim: Claim,
        erased: Option<&ErasedClaim>,
    ) -> Result<(BTreeSet<Uuid>, Vec<Safeguard>), ServiceError> {
        let mut records = Vec::new();
        if let Some(erased) = erased {
            return Ok((Box::pin(self.possible_copies(erased)).await?, records));
        }
        let Some(target) = self.target_of(claim.case, claim.submission).await? else {
            return Ok(Default::default());
        };
        let at =
            self.kernel.ledger.committed_at(&[claim.since]).await?.pop().flatten().unwrap_or(0)
                / 1000;
        let new =
            (self.kernel.now() - at < JOURNALED_WITHIN_S).then_some((claim.case, &mut records));
        match self.find_copies(&target, true, new).await {
            // Its erasure has flagged the copies.
            Err(_) if self.is_destroyed(claim.submission).await? => Ok(Default::default()),
            copies => Ok((copies?.into_iter().map(|(copy, _)| copy).collect(), records)),
        }
    }

    /// Brings flags and decisions up to date. Returns whether that is complete.
    pub(super) async fn compare_again(&self, submissions: impl IntoIterator<Item = Uuid>) -> bool {
        let mut is_complete = true;
        for submission in Vec::from_iter(submissions) {
            let compare = async {
                let record = self.kernel.ledger.submission(submission).await?;
                let Some(record) = record.filter(|it| it.lifecycle().has_content()) else {
                    return Ok(true);
                };
                let about = self.kernel.statements_about(submission).await?;
                let compared = self.compare_with_others(&record, &about).await?;
                if compared.damage.is_some() {
                    // Its decision stays due until it can be compared, so it need not hold up other claims.
                    self.decide_again(vec![submission]).await;
                    return Ok(true);
                }
                self.decide_due(submission).await?;
                Ok(!compared.is_partial)
            };
            let compared: Result<bool, ServiceError> = Box::pin(compare).await;
            is_complete &= matches!(compared, Ok(true));
            left_for_later(submission, compared.map(drop));
        }
        is_complete
    }

    /// What a case lists of a submission.
    pub(super) async fn target_of(
        &self,
        case: Uuid,
        submission: Uuid,
    ) -> Result<Option<ConcernedSubmission>, ServiceError> {
        let previous = submission.as_u128().checked_sub(1).map(Uuid::from_u128);
        let next = self.kernel.ledger.legal().concerned(case, previous, 1).await?.pop();
        Ok(next.filter(|it| it.submission == submission))
    }

    /// Makes a submission's `disputed-content` flags match the claims on other submissions.
    pub(super) async fn flag_disputed(
        &self,
        submission: Uuid,
        contents: &Contents,
        texts: &[&Examined],
        is_partial: bool,
    ) -> Result<(), ServiceError> {
        let mut disputed = self.disputed_files(submission, contents, texts).await?;
        disputed.extend(Box::pin(self.disputed_earlier(submission, contents, is_partial)).await?);
        let mut stale = self.intake.flagged(submission).await?;
        // A new claim ends the waiver of an earlier one, so its flag is written anew.
        stale.retain(|it| {
            let is_stale = |claim: &Claim| claim.since >= it.since;
            it.flag == Flag::DisputedContent
                && disputed.get(&it.sha256).map_or(!is_partial, is_stale)
        });
        self.intake.unflag(stale).await?;
        let (flag, size) = (Flag::DisputedContent, self.kernel.log.head().size.0);
        let flagged = |(sha256, claim): (Hash, Claim)| {
            let since = LeafIndex(size.max(claim.since.0 + 1));
            FlaggedFile { submission, sha256, flag, other: Some(claim.submission), since }
        };
        self.intake.flag(disputed.into_iter().map(flagged).collect()).await.map(drop)
    }

    /// The copies of claimed content that only an earlier version has. Their flags do not block the current version, but
    /// the copies are still stored, and labs may have received them.
    async fn disputed_earlier(
        &self,
        submission: Uuid,
        current: &Contents,
        is_partial: bool,
    ) -> Result<BTreeMap<Hash, Claim>, ServiceError> {
        let Some(all) = self.all_versions(submission).await? else { return Ok(BTreeMap::new()) };
        let has_erased_claims = !self.kernel.journal_facts().await?.erased_claims().is_empty();
        if !has_erased_claims && !self.kernel.ledger.scope().has_claims().await? {
            return Ok(BTreeMap::new());
        }
        let is_earlier = |file: &Hash| !current.paths.contains_key(file);
        let mut sizes = BTreeMap::from_iter(
            all.work.iter().chain(&all.request).map(|(file, size)| (*file, *size)),
        );
        sizes.retain(|file, _| !is_partial && is_earlier(file));
        let examined =
            self.examine((submission, &all), &Reach::REVIEW.largest(&sizes), Reach::REVIEW).await?;
        let mut disputed =
            self.disputed_files(submission, &all, &Vec::from_iter(&examined)).await?;
        disputed.retain(|file, _| is_earlier(file));
        Ok(disputed)
    }

    /// Whether any of these files is identical to a claimed or banned one.
    pub(crate) async fn is_any_claimed(&self, files: &[Hash]) -> Result<bool, ServiceError> {
        let paths = files.iter().map(|file| (*file, String::new())).collect();
        let contents = Contents { paths, ..Contents::default() };
        Ok(!self.banned_among(&contents).await?.is_empty()
            || !Box::pin(self.disputed_files(Uuid::nil(), &contents, &[])).await?.is_empty())
    }

    /// The files that are copies of claimed content, each with the newest such claim.
    pub(super) async fn disputed_files(
        &self,
        submission: Uuid,
        contents: &Contents,
        texts: &[&Examined],
    ) -> Result<BTreeMap<Hash, Claim>, ServiceError> {
        let mut disputed =
            Box::pin(self.copies_of_erased_claims(submission, contents, texts)).await?;
        if !self.kernel.ledger.scope().has_claims().await? {
            return Ok(disputed);
        }
        let mut holders =
            self.intake.listing_any(&Vec::from_iter(contents.paths.keys().copied())).await?;
        let mut similar: HashMap<Uuid, Vec<(Hash, u64)>> = HashMap::new();
        for text in texts {
            for (holder, id) in &text.copies {
                similar.entry(*holder).or_default().push((text.file, *id));
            }
        }
        holders.extend(similar.keys());
        let others = Vec::from_iter(holders.into_iter().filter(|it| *it != submission));
        let mut claims = self.kernel.ledger.scope().claims_on(&others).await?;
        claims.sort_unstable_by_key(|it| it.since);
        for claim in claims {
            let claimed = match self.claimed_files(claim, contents).await {
                Err(_) if self.is_destroyed(claim.submission).await? => continue,
                claimed => claimed?,
            };
            let ids: HashSet<u64> = self.intake.file_ids(&claimed).await?.into_iter().collect();
            let edited = similar.get(&claim.submission).into_iter().flatten();
            let edited = edited.filter(|(_, id)| ids.contains(id)).map(|(file, _)| *file);
            let exact = claimed.into_iter().filter(|file| contents.paths.contains_key(file));
            disputed.extend(exact.chain(edited).map(|file| (file, claim)));
        }
        Ok(disputed)
    }

    /// The files that an erasure would ban, and small ones that a case names or that make up a deliverable like `copy`.
    async fn claimed_files(
        &self,
        claim: Claim,
        copy: &Contents,
    ) -> Result<Vec<Hash>, ServiceError> {
        let Some(target) = self.target_of(claim.case, claim.submission).await? else {
            return Ok(Vec::new());
        };
        let mut files = match &target.files {
            Some(named) => named.clone(),
            None => {
                let shared = copy.shared_with(&self.contents_of(claim.submission).await?);
                [self.bannable(&target).await?, shared].concat()
            }
        };
        files.retain(|file| *file != Hash::of(b""));
        Ok(files)
    }
}
