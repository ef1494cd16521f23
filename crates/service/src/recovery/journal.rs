//! Reads the safeguards journal for a restore, and sorts its records by kind.

use attestry_log::journal::Journal;
use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::ledger::{Ledger, StoreError};

use super::bans::BanChange;
use crate::{
    ServiceError,
    kernel::safeguards::{Safeguard, record},
};

/// Records by kind, oldest first, without those of entries that the log refused.
#[derive(Default)]
pub(super) struct Sorted<'a> {
    pub starts: Vec<&'a record::Started>,
    /// Each with its index among the records.
    pub restores: Vec<(usize, &'a record::Restored)>,
    pub statements: Vec<&'a record::Statement>,
    pub quarantines: Vec<&'a record::Quarantine>,
    pub releases: Vec<&'a record::Released>,
    pub withdrawals: Vec<&'a record::Withdrawn>,
    pub ban_changes: Vec<BanChange<'a>>,
    pub erasing: Vec<&'a record::Erasing>,
    pub organizations: Vec<&'a record::Organizations>,
    pub access_changes: Vec<&'a record::Access>,
    pub settings: Vec<&'a record::Setting>,
    pub retirements: Vec<&'a record::Retired>,
}

impl<'a> Sorted<'a> {
    fn new(records: &'a [Safeguard]) -> Self {
        let mut sorted = Self::default();
        for (index, record) in records.iter().enumerate() {
            // No wildcard: every kind needs a list, and `Service::recover` must use every list.
            match record {
                Safeguard::Started(it) => sorted.starts.push(it),
                Safeguard::Restored(it) => sorted.restores.push((index, it)),
                Safeguard::Statement(it) => sorted.statements.push(it),
                Safeguard::Quarantine(it) => sorted.quarantines.push(it),
                Safeguard::Released(it) => sorted.releases.push(it),
                Safeguard::Withdrawn(it) => sorted.withdrawals.push(it),
                Safeguard::Banned(it) => sorted.ban_changes.push(BanChange::Banned(it)),
                Safeguard::Lifted(it) => sorted.ban_changes.push(BanChange::Lifted(it)),
                Safeguard::Erasing(it) => sorted.erasing.push(it),
                Safeguard::Organizations(it) => sorted.organizations.push(it),
                Safeguard::Access(it) => sorted.access_changes.push(it),
                Safeguard::Setting(it) => sorted.settings.push(it),
                Safeguard::Retired(it) => sorted.retirements.push(it),
                // `Safeguard::in_force` has dropped its records.
                Safeguard::Cancelled(_) => {}
                // Cancels every kind that `Kernel::append` writes for an entry.
                Safeguard::Refused(refused) => {
                    sorted.statements.retain(|it| it.leaf != refused.leaf);
                    sorted.quarantines.retain(|it| it.leaf != refused.leaf);
                    sorted.withdrawals.retain(|it| it.leaf != refused.leaf);
                }
            }
        }
        sorted
    }
}

/// The journal's records.
#[derive(Debug, Default)]
pub struct Safeguards {
    records: Vec<Safeguard>,
    /// The index of the first record after the last gap.
    complete_from: usize,
}

impl Safeguards {
    /// Reads the whole journal.
    ///
    /// # Errors
    /// The journal fails, or has a record that this version does not know.
    pub fn read(journal: &dyn Journal) -> Result<Self, ServiceError> {
        let mut read = Self::default();
        for record in Safeguard::in_force(journal.safeguards()?) {
            match record? {
                Some(record) => read.records.push(record),
                None => read.complete_from = read.records.len(),
            }
        }
        Ok(read)
    }

    /// Whether it belongs to another log than the one whose entry 0 has this leaf hash.
    #[must_use]
    pub fn is_foreign(&self, own: Hash) -> bool {
        self.all().starts.iter().any(|start| start.first.0 != own)
    }

    /// The origins that earlier restores began, oldest first.
    #[must_use]
    pub fn successors(&self) -> Vec<String> {
        let restores = self.all().restores;
        let mut origins = Vec::from_iter(restores.iter().map(|(_, it)| it.origin.clone()));
        origins.dedup();
        origins
    }

    /// Whether it has no gap since a head that the ledger contains. If not, a restore suspends all work. A journal that
    /// keeps no safeguards has no record of a start, so it never qualifies.
    ///
    /// # Errors
    /// A failing store.
    pub async fn reaches_back_to(&self, ledger: &dyn Ledger) -> Result<bool, StoreError> {
        for start in self.since_gap().starts {
            if had_head(ledger, start.size, start.root.0).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub(super) fn all(&self) -> Sorted<'_> {
        Sorted::new(&self.records)
    }

    /// The records after the last gap.
    pub(super) fn since_gap(&self) -> Sorted<'_> {
        Sorted::new(&self.records[self.complete_from..])
    }

    /// The records after the last restore that the ledger contains.
    pub(super) async fn since_restore(
        &self,
        ledger: &dyn Ledger,
    ) -> Result<Sorted<'_>, StoreError> {
        let all = self.all();
        for &(index, restore) in all.restores.iter().rev() {
            if had_head(ledger, restore.size, restore.root.0).await? {
                return Ok(Sorted::new(&self.records[index + 1..]));
            }
        }
        Ok(all)
    }
}

async fn had_head(ledger: &dyn Ledger, size: u64, root: Hash) -> Result<bool, StoreError> {
    let batch = ledger.batch_of(LeafIndex(size.saturating_sub(1))).await?;
    Ok(batch.is_some_and(|batch| batch.size.0 == size && batch.root == root))
}

#[cfg(test)]
mod tests {
    use attestry_proof::payload::fields::{Digest, SubmissionId};

    use super::*;

    #[test]
    fn a_refusal_cancels_only_earlier_records_of_its_entry() {
        let withdrawn = |byte| {
            let submission = SubmissionId(uuid::Uuid::nil());
            Safeguard::Withdrawn(record::Withdrawn { leaf: Digest(Hash([byte; 32])), submission })
        };
        let refused = Safeguard::Refused(record::Refused { leaf: Digest(Hash([1; 32])) });
        let records = [withdrawn(1), withdrawn(2), refused, withdrawn(1)];
        let kept = Sorted::new(&records).withdrawals;
        assert_eq!(Vec::from_iter(kept.iter().map(|it| it.leaf.0.0[0])), [2, 1]);
    }
}
