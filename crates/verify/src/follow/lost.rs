//! Statuses that were verified, and that a restore then lost.
//!
//! A succession excuses missing entries, but gives no consent back. What a lost status forbade therefore stays forbidden
//! until the successor has answered it. [`Follower::is_unanswered`] is the only place that decides this.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

use attestry_proof::payload::recall::{Disposition, Recall};
use attestry_proof::payload::status::SubmissionStatus;
use attestry_proof::payload::succession::Lineage;
use attestry_proof::payload::withdrawal::Purpose;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{Follower, Word};

/// A submission's last verified status in a part of the log that a restore lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct RetainedStatus {
    /// The origin under which it was logged.
    pub origin: String,
    /// The status, with its position under that origin.
    pub status: Word,
    recall: Option<Vec<Recall>>,
}

impl RetainedStatus {
    /// What it demands for the earliest releases.
    #[must_use]
    pub fn disposition(&self) -> Disposition {
        if is_recall(&self.status, self.recall.as_deref()) {
            Disposition::Recalled
        } else {
            Disposition::Suspended
        }
    }

    fn recall_for(&self, purpose: Purpose) -> Option<&Recall> {
        self.recall.iter().flatten().find(|it| it.purpose == purpose)
    }

    /// The number of entries that its history shares with the log; `None` if a later restore brought it back.
    fn shared_size(&self, lineage: &Lineage) -> Option<u64> {
        let is_lost = |at: u64| lineage.is_lost(lineage.origin_at(&self.origin, at + 1), at);
        // A loss begins at a succession.
        let sizes = lineage.successions().iter().map(|it| it.size);
        sizes.filter(|at| *at <= self.status.index && *at < u64::MAX && is_lost(*at)).min()
    }
}

impl fmt::Display for RetainedStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = match self.disposition() {
            Disposition::Recalled => "recall",
            Disposition::Suspended => "suspension",
        };
        write!(
            f,
            "a restore lost the {what} that you verified in entry {} of {}, and it stays in force",
            self.status.index, self.origin
        )
    }
}

/// Whether a status recalls a submission from any release.
fn is_recall(status: &Word, recall: Option<&[Recall]>) -> bool {
    recall.map_or(status.status.is_final(), |recall| !recall.is_empty())
}

impl Follower {
    /// Whether the successor has yet to answer what a lost status says about a purpose.
    fn is_unanswered(&self, submission: Uuid, lost: &RetainedStatus, purpose: Purpose) -> bool {
        let Some(shared) = lost.shared_size(&self.lineage) else { return false };
        let logged = self.words.get(&submission);
        if logged.is_some_and(|it| it.status.is_final()) {
            return false;
        }
        if lost.status.status.is_final() {
            return true;
        }
        if let Some(recall) = lost.recall_for(purpose) {
            // The successor cannot name a release that it has lost.
            let reach = self.last_release_before(shared).map_or(0, |index| index + 1);
            let required = recall.before.min(reach);
            let repeated = self.recalls(submission).unwrap_or_default();
            return !repeated.iter().any(|it| it.purpose == purpose && it.before >= required);
        }
        // Work without a status is in none of the successor's releases.
        let Some(logged) = logged else { return false };
        if lost.status.allows(Some(purpose)) {
            return false;
        }
        let is_held = lost.recall.as_ref().is_some_and(Vec::is_empty);
        if lost.status.status == SubmissionStatus::Cleared && !is_held {
            // This may be a withdrawal for a purpose that had no release, so it outlasts the restore's own suspension.
            return logged.status != SubmissionStatus::Cleared || logged.allows(Some(purpose));
        }
        logged.index < shared && logged.allows(Some(purpose))
    }

    /// The lost statuses of a submission that forbid more than the log does.
    #[doc(hidden)]
    pub fn lost_statuses_of(&self, submission: Uuid) -> impl Iterator<Item = &RetainedStatus> {
        self.lost.get(&submission).into_iter().flatten().filter(move |lost| {
            let logged = self.words.get(&submission);
            Purpose::ALL.iter().any(|purpose| {
                let adds = lost.status.status.is_final()
                    || lost.recall_for(*purpose).is_some()
                    || logged.is_some_and(|it| it.allows(Some(*purpose)));
                adds && self.is_unanswered(submission, lost, *purpose)
            })
        })
    }

    /// The same for all submissions, in ascending order.
    #[doc(hidden)]
    pub fn lost_statuses(&self) -> impl Iterator<Item = (Uuid, &RetainedStatus)> {
        self.lost.keys().flat_map(|id| self.lost_statuses_of(*id).map(move |lost| (*id, lost)))
    }

    /// The lost status that demands more than the log does for a release, and its demand.
    #[doc(hidden)]
    #[must_use]
    pub fn overriding_status(
        &self,
        submission: Uuid,
        purpose: Purpose,
        judged_at: u64,
    ) -> Option<(&RetainedStatus, Disposition)> {
        let demands = self.lost.get(&submission)?.iter().filter_map(|lost| {
            let shared = lost.shared_size(&self.lineage)?;
            // A recall's limit counts entries of the old history, so it cannot name the successor's own releases.
            let judged_at = if judged_at < shared { judged_at } else { u64::MAX };
            let said = (lost.status.status, lost.recall.as_deref());
            let demand = Disposition::of(said, false, (purpose, judged_at))?;
            self.is_unanswered(submission, lost, purpose).then_some((lost, demand))
        });
        let logged = self.logged_disposition(submission, purpose, judged_at);
        demands.max_by_key(|(_, demand)| *demand).filter(|(_, demand)| Some(*demand) > logged)
    }

    /// A submission's status in the log, without what its lost statuses forbid.
    #[must_use]
    pub fn status_in_force(&self, submission: Uuid) -> Option<Word> {
        let logged = self.words.get(&submission).copied();
        let mut status = logged;
        for lost in self.lost_statuses_of(submission) {
            if lost.status.status.is_final() {
                return Some(lost.status);
            }
            let is_allowed = |purpose: Purpose| {
                logged.is_some()
                    && (lost.status.allows(Some(purpose))
                        || !self.is_unanswered(submission, lost, purpose))
            };
            status = Some(status.unwrap_or(lost.status).narrowed(is_allowed));
        }
        status
    }

    /// [`Self::status_in_force`] for every submission that has one.
    #[doc(hidden)]
    #[must_use]
    pub fn statuses_in_force(&self) -> Cow<'_, BTreeMap<Uuid, Word>> {
        let mut statuses = Cow::Borrowed(&self.words);
        for id in self.lost.keys() {
            statuses.to_mut().extend(self.status_in_force(*id).map(|status| (*id, status)));
        }
        statuses
    }

    /// The limits of a submission's recalls, lost ones included. Empty if it is recalled from all releases or from none.
    #[doc(hidden)]
    #[must_use]
    pub fn recalls_in_force(&self, submission: Uuid) -> Vec<Recall> {
        let mut recalls = self.recalls(submission).unwrap_or_default().to_vec();
        for lost in self.lost_statuses_of(submission) {
            if lost.status.status.is_final() && lost.recall.is_none() {
                return Vec::new();
            }
            let shared = lost.shared_size(&self.lineage).unwrap_or(u64::MAX);
            for recall in lost.recall.iter().flatten() {
                let before = recall.before.min(shared);
                match recalls.iter_mut().find(|it| it.purpose == recall.purpose) {
                    Some(known) => known.before = known.before.max(before),
                    None => recalls.push(Recall { purpose: recall.purpose, before }),
                }
            }
        }
        recalls
    }

    /// The submissions that the log recalls from any release, with the positions of those statuses.
    #[doc(hidden)]
    pub fn logged_recalls(&self) -> impl Iterator<Item = (Uuid, u64)> {
        self.words
            .iter()
            .filter(|(id, status)| is_recall(status, self.recalls(**id)))
            .map(|(id, status)| (*id, status.index))
    }

    /// A state that reads the log again from entry 0, and still has the lost statuses.
    #[doc(hidden)]
    #[must_use]
    pub fn restarted(self) -> Self {
        let empty = Self::new(&self.origin);
        Self { lineage: self.lineage, lost: self.lost, ..empty }
    }

    /// Adds what a state of an earlier origin has verified and this one's log has lost.
    #[doc(hidden)]
    #[must_use]
    pub fn with_statuses_of(mut self, earlier: Self) -> Self {
        for (id, statuses) in earlier.continued_in(&self.lineage).lost {
            let retained = self.lost.entry(id).or_default();
            for status in statuses {
                if !retained.contains(&status) {
                    retained.push(status);
                }
            }
        }
        self.drop_answered_statuses();
        self
    }

    /// Retains the statuses that are missing from the log as it continues.
    pub(super) fn retain_lost_statuses(&mut self, lineage: &Lineage) {
        for (id, status) in &self.words {
            let origin = lineage.origin_at(&self.origin, status.index.saturating_add(1));
            if lineage.is_lost(origin, status.index) {
                let mut recall = self.recalls.get(id).cloned();
                // Whoever stole the old keys may have signed it, so it stops the use but deletes nothing.
                let has_new_keys = lineage.successions().iter().any(|it| {
                    it.size <= status.index
                        && it.new_keys().is_some()
                        && !self.lineage.successions().contains(it)
                });
                if has_new_keys && is_recall(status, recall.as_deref()) {
                    recall = Some(Vec::new());
                }
                let lost = RetainedStatus { origin: origin.to_owned(), status: *status, recall };
                self.lost.entry(*id).or_default().push(lost);
            }
        }
    }

    /// Leaves it to the log where the successor has answered. Call it only on a state that has reached a checkpoint.
    pub(super) fn drop_answered_statuses(&mut self) {
        let mut lost = std::mem::take(&mut self.lost);
        lost.retain(|id, statuses| {
            statuses.retain(|status| {
                Purpose::ALL.iter().any(|purpose| self.is_unanswered(*id, status, *purpose))
            });
            !statuses.is_empty()
        });
        self.lost = lost;
    }
}

#[cfg(test)]
mod tests {
    use Disposition::{Recalled, Suspended};
    use Purpose::{Evaluation, Training};
    use SubmissionStatus::{Cleared, Erased, Quarantined, Withdrawn};
    use attestry_proof::hash::Hash;
    use attestry_proof::key::PublicKey;
    use attestry_proof::log::note::{KeyKind, VerifierKey};
    use attestry_proof::payload::fields::Digest;
    use attestry_proof::payload::succession::Succession;
    use attestry_proof::size::LeafIndex;
    use ed25519_dalek::{Signer as _, SigningKey};

    use super::*;

    const ID: Uuid = Uuid::from_u128(1);
    const BOTH: &[Purpose] = &[Training, Evaluation];
    const RELEASE: u64 = 20;
    const RESTORED: u64 = 30;
    const RECALL: Recall = Recall { purpose: Training, before: RELEASE + 1 };

    fn log(
        known: &mut Follower,
        index: u64,
        status: SubmissionStatus,
        purposes: &[Purpose],
        recall: Option<Recall>,
    ) {
        let before = known.words.get(&ID).copied();
        known.words.insert(ID, Word::after(before, status, purposes, LeafIndex(index)));
        known.recalls = BTreeMap::from_iter(recall.map(|it| (ID, vec![it])));
        let count = usize::try_from(index + 1 - known.size().0).unwrap();
        known.edge = known.edge.grow(&vec![Hash::of(b"entry"); count]).into_edge();
        known.drop_answered_statuses();
    }

    /// Reads what every backup has: a clearance and a release.
    fn read_backup(mut known: Follower) -> Follower {
        known.releases.insert(RELEASE, Digest(Hash::of(b"release")));
        log(&mut known, 10, Cleared, BOTH, None);
        known
    }

    fn verified(
        status: SubmissionStatus,
        purposes: &[Purpose],
        recall: Option<Recall>,
    ) -> Follower {
        let mut known = read_backup(Follower::new("first"));
        log(&mut known, 40, status, purposes, recall);
        known
    }

    fn restored(known: Follower, successor: &str, size: u64) -> Follower {
        let key = SigningKey::from_bytes(&[7; 32]);
        let public = PublicKey::from_bytes(key.verifying_key().as_bytes()).unwrap();
        let vkey =
            |name: &str| VerifierKey::new(name, KeyKind::Ed25519, public).unwrap().to_string();
        let succession = Succession {
            predecessor: vkey(known.origin()),
            successor: vkey(successor),
            size,
            root: Digest(Hash::of(b"root")),
            last_head: None,
            abandoned: Vec::new(),
            journal_complete: false,
            signature: String::new(),
        };
        let signature = key.sign(&succession.to_be_signed()).to_bytes();
        let mut lineage = known.lineage().clone();
        assert!(lineage.add(succession.signed(&signature)));
        read_backup(known.continued_in(&lineage))
    }

    /// The restore suspends the work, and an officer ends that.
    fn suspend_and_clear(known: &mut Follower) {
        log(known, 35, Quarantined, &[], None);
        log(known, 45, Cleared, BOTH, None);
    }

    /// The dispositions in the restored release for training, and in one that the successor makes.
    fn dispositions(known: &Follower) -> [Option<Disposition>; 2] {
        [RELEASE, 50].map(|judged_at| known.disposition(ID, Training, judged_at))
    }

    #[test]
    fn a_withdrawal_outlasts_every_succession_until_the_log_has_it_again() {
        let mut known = restored(verified(Withdrawn, &[], None), "second", RESTORED);
        suspend_and_clear(&mut known);
        assert_eq!(dispositions(&known), [Some(Recalled); 2]);
        let mut known = restored(known, "third", RESTORED + 1);
        suspend_and_clear(&mut known);
        assert_eq!(dispositions(&known), [Some(Recalled); 2]);
        assert_eq!(known.statuses_in_force()[&ID].status, Withdrawn);
        log(&mut known, 60, Erased, &[], None);
        assert!(known.lost.is_empty());
    }

    #[test]
    fn a_suspension_lasts_until_the_successor_logs_a_status() {
        let mut known = restored(verified(Quarantined, &[], None), "second", RESTORED);
        assert_eq!(dispositions(&known), [Some(Suspended); 2]);
        assert!(!known.status_in_force(ID).unwrap().allows(None));
        log(&mut known, RESTORED + 1, Cleared, BOTH, None);
        assert_eq!(dispositions(&known), [None; 2]);
        assert!(known.lost.is_empty());
    }

    #[test]
    fn a_recall_for_one_purpose_lasts_until_it_is_repeated_even_if_other_files_were_cleared() {
        for purposes in [&[Evaluation][..], BOTH] {
            let mut known = restored(verified(Cleared, purposes, Some(RECALL)), "second", RESTORED);
            suspend_and_clear(&mut known);
            assert_eq!(dispositions(&known), [Some(Recalled), Some(Suspended)]);
            assert_eq!(known.disposition(ID, Evaluation, RELEASE), None);
            assert_eq!(known.recalls_in_force(ID), [RECALL]);
            log(&mut known, 46, Cleared, BOTH, Some(RECALL));
            assert_eq!(dispositions(&known), [Some(Recalled), None]);
        }
    }

    #[test]
    fn a_purpose_that_was_left_out_is_not_cleared_by_the_end_of_a_suspension() {
        let mut known = restored(verified(Cleared, &[Evaluation], None), "second", RESTORED);
        suspend_and_clear(&mut known);
        assert_eq!(dispositions(&known), [Some(Suspended); 2]);
        log(&mut known, 46, Cleared, &[Evaluation], None);
        assert!(known.lost.is_empty());
    }

    #[test]
    fn a_verified_reversal_leaves_nothing_in_force() {
        let mut known = verified(Quarantined, &[], None);
        log(&mut known, 41, Cleared, BOTH, None);
        let known = restored(known, "second", RESTORED);
        assert_eq!(dispositions(&known), [None; 2]);
        assert!(known.lost.is_empty());
    }

    #[test]
    fn a_state_takes_over_what_a_slower_sync_verified_before_the_restore() {
        let unaware = restored(verified(Cleared, BOTH, None), "second", RESTORED);
        assert_eq!(dispositions(&unaware), [None; 2]);
        let known = unaware.with_statuses_of(verified(Withdrawn, &[], None));
        assert_eq!(dispositions(&known), [Some(Recalled); 2]);
    }
}
