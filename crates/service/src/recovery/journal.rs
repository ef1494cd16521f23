//! What the journal of safeguards says about a restored ledger.

use std::collections::{BTreeMap, BTreeSet};

use attestry_log::journal::{GAP, Journal};
use attestry_proof::{
    cose::{ContentType, SignedStatement, Subject},
    hash::Hash,
    key::Thumbprint,
    size::LeafIndex,
};
use attestry_store::ledger::{Ledger, StoreError};
use uuid::Uuid;

use super::statements::decode;
use crate::{ServiceError, kernel::safeguards::Safeguard};

/// The journal's records, without those of entries that were refused.
#[derive(Debug, Default)]
pub struct Safeguards {
    records: Vec<Safeguard>,
    /// The size and root at each start of a service since the journal last lost records.
    starts: Vec<(u64, Hash)>,
}

impl Safeguards {
    /// Reads the whole journal.
    ///
    /// # Errors
    /// The journal fails, or has a record that this version does not know.
    pub fn read(journal: &dyn Journal) -> Result<Self, ServiceError> {
        let mut records: Vec<Safeguard> = Vec::new();
        let mut starts = Vec::new();
        for bytes in journal.safeguards()? {
            if bytes == GAP {
                starts.clear();
                continue;
            }
            let record = serde_json::from_slice(&bytes).map_err(|error| {
                let reason = format!("{error}; use the version of Attestry that wrote it");
                ServiceError::Malformed { what: "journal of safeguards", reason }
            })?;
            if let Safeguard::Started { size, root, .. } = &record {
                starts.push((*size, root.0));
            }
            match record {
                Safeguard::Refused { leaf } => records.retain(|it| it.leaf() != Some(leaf.0)),
                record => records.push(record),
            }
        }
        Ok(Self { records, starts })
    }

    /// Whether it belongs to another log than the one whose entry 0 has this leaf hash.
    #[must_use]
    pub fn is_foreign(&self, own: Hash) -> bool {
        let is_other =
            |it: &Safeguard| matches!(it, Safeguard::Started { first, .. } if first.0 != own);
        self.records.iter().any(is_other)
    }

    /// The origins that earlier restores began, oldest first.
    #[must_use]
    pub fn successors(&self) -> Vec<String> {
        let origins = self.records.iter().filter_map(|record| match record {
            Safeguard::Restored { origin, .. } => Some(origin.clone()),
            _ => None,
        });
        let mut origins: Vec<String> = origins.collect();
        origins.dedup();
        origins
    }

    /// The keys that submitted a banned file, given by its fingerprint.
    pub(crate) fn owners_of_banned(&self, fingerprint: Hash) -> Vec<Thumbprint> {
        let owner = |record: &Safeguard| match record {
            Safeguard::Banned { owner, files, .. }
                if files.iter().any(|file| file.0 == fingerprint) =>
            {
                owner.map(|key| key.0)
            }
            _ => None,
        };
        self.records.iter().filter_map(owner).collect()
    }

    /// Whether it records a revocation of this key, which a restore may have been unable to log again.
    pub(crate) fn has_revoked(&self, key: Thumbprint) -> Result<bool, ServiceError> {
        for record in &self.records {
            let Safeguard::Statement { entry, .. } = record else { continue };
            let statement = SignedStatement::parse_entry(&decode(entry)?)?;
            let header = statement.header();
            if header.content_type == ContentType::KeyRevoked && header.subject == Subject::Key(key)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether it has been written without a gap since the ledger ends, or longer.
    ///
    /// # Errors
    /// A failing store.
    pub async fn reaches_back_to(&self, ledger: &dyn Ledger) -> Result<bool, StoreError> {
        for &(size, root) in &self.starts {
            if had_head(ledger, size, root).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The records after the last restore that the ledger contains.
    pub(super) async fn since_restore(
        &self,
        ledger: &dyn Ledger,
    ) -> Result<&[Safeguard], StoreError> {
        for (place, record) in self.records.iter().enumerate().rev() {
            if let Safeguard::Restored { size, root, .. } = record
                && had_head(ledger, *size, root.0).await?
            {
                return Ok(&self.records[place + 1..]);
            }
        }
        Ok(&self.records)
    }
}

async fn had_head(ledger: &dyn Ledger, size: u64, root: Hash) -> Result<bool, StoreError> {
    let batch = ledger.batch_of(LeafIndex(size.saturating_sub(1))).await?;
    Ok(batch.is_some_and(|batch| batch.size.0 == size && batch.root == root))
}

/// An entry that changed what a case quarantines.
#[derive(Default)]
pub(super) struct Quarantine {
    pub issued_at: i64,
    pub leaf: Hash,
    pub submissions: BTreeSet<Uuid>,
}

/// The last such entry of each case. A long list spans several records.
pub(super) fn last_quarantines(records: &[Safeguard]) -> BTreeMap<Uuid, Quarantine> {
    let mut cases = BTreeMap::<Uuid, Quarantine>::new();
    for record in records {
        let Safeguard::Quarantine { leaf, issued_at, case, submissions } = record else { continue };
        let last = cases.entry(case.0).or_default();
        if last.leaf != leaf.0 {
            *last =
                Quarantine { issued_at: *issued_at, leaf: leaf.0, submissions: BTreeSet::new() };
        }
        last.submissions.extend(submissions.iter().map(|id| id.0));
    }
    cases
}
