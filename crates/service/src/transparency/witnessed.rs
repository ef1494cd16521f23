//! The checkpoint for tlog-tiles clients that require a quorum of recent cosignatures.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
    sync::{Mutex, PoisonError},
};

use attestry_proof::{hash::Hash, size::TreeSize};
use attestry_store::transparency::cosignatures::CosignatureRecord;

use super::{
    TransparencyService,
    witnesses::{CHECKPOINTS_COMPARED, RENEW_AFTER_S, with_lines},
};
use crate::{ServiceError, boxed};

/// Seconds for which a cosignature counts as recent: one renewal may fail.
const RECENT_S: i64 = 3 * RENEW_AFTER_S;
/// Seconds for which other nodes can read a renewal.
const SHARED_S: i64 = 24 * 3600;

/// The latest cosignature of each witness. The ledger keeps the first one for a size, which is the evidence of
/// when entries existed; later ones only show that the checkpoint is current, and a restart asks for them again.
#[derive(Default)]
pub(super) struct Renewals(Mutex<HashMap<String, CosignatureRecord>>);

impl Renewals {
    fn note(&self, record: CosignatureRecord) {
        let mut latest = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        latest.insert(record.witness.clone(), record);
    }

    /// The latest cosignature by the same witness on the same checkpoint.
    pub(super) fn latest(&self, stored: CosignatureRecord) -> CosignatureRecord {
        let latest = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        latest.get(&stored.witness).filter(|it| it.size == stored.size).cloned().unwrap_or(stored)
    }
}

impl TransparencyService {
    /// Keeps a witness's latest cosignature, for every node.
    pub(super) async fn note_renewal(&self, record: CosignatureRecord) -> Result<(), ServiceError> {
        if let Some(nodes) = self.kernel.ledger.nodes() {
            let value = serde_json::json!([
                record.size.0,
                record.line,
                record.cosigned_at,
                record.stored_at
            ])
            .to_string();
            nodes.put(renewal_name(&record.witness), value.as_bytes(), SHARED_S).await?;
        }
        self.renewals.note(record);
        Ok(())
    }

    /// Learns of the cosignatures that the node which asks the witnesses has received.
    async fn follow_renewals(&self, stored: &[CosignatureRecord]) -> Result<(), ServiceError> {
        let Some(nodes) = self.kernel.ledger.nodes() else { return Ok(()) };
        let witnesses: BTreeSet<String> = stored.iter().map(|it| it.witness.clone()).collect();
        for witness in witnesses {
            let value = nodes.get(renewal_name(&witness)).await?.unwrap_or_default();
            if let Ok((size, line, cosigned_at, stored_at)) = serde_json::from_slice(&value) {
                let size = TreeSize(size);
                self.renewals.note(CosignatureRecord {
                    size,
                    witness,
                    line,
                    cosigned_at,
                    stored_at,
                });
            }
        }
        Ok(())
    }

    /// A cosigned checkpoint with the latest line of each witness; `None` if none was cosigned.
    ///
    /// # Errors
    /// A failing store or signer.
    #[boxed]
    pub async fn witnessed_checkpoint(&self) -> Result<Option<Vec<u8>>, ServiceError> {
        let newest = TreeSize(u64::MAX);
        let found = self.kernel.ledger.cosignatures().before(newest, CHECKPOINTS_COMPARED).await?;
        self.follow_renewals(&found).await?;
        let found: Vec<_> = found.into_iter().map(|it| self.renewals.latest(it)).collect();
        let Some(cosignatures @ [first, ..]) = best(&found, self.kernel.now()) else {
            return Ok(None);
        };
        let snapshot = self.kernel.log.snapshot(first.size).await?;
        Ok(snapshot.map(|snapshot| with_lines(&snapshot.note, cosignatures)))
    }
}

fn renewal_name(witness: &str) -> Hash {
    Hash::of_parts(&[b"attestry/renewal/v1", witness.as_bytes()])
}

/// Of cosignatures in descending order of size, those of the checkpoint with the most recent ones, then with the
/// most, then of the newest. So a round under way is not served, and a witness that is gone holds nothing back for long.
fn best(found: &[CosignatureRecord], now: i64) -> Option<&[CosignatureRecord]> {
    found.chunk_by(|one, next| one.size == next.size).min_by_key(|of_size| {
        let recent = of_size.iter().filter(|it| now - it.stored_at <= RECENT_S);
        Reverse((recent.count(), of_size.len()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_cosignatures_count_first_then_all_then_the_size() {
        let chosen = |found: &[(u64, i64)]| {
            let record = |&(size, age_s): &(u64, i64)| CosignatureRecord {
                size: TreeSize(size),
                witness: String::new(),
                line: String::new(),
                cosigned_at: -age_s,
                stored_at: -age_s,
            };
            let found: Vec<_> = found.iter().map(record).collect();
            best(&found, 0).map(|of_size| of_size[0].size.0)
        };
        assert_eq!(chosen(&[]), None);
        assert_eq!(chosen(&[(9, 0), (9, 0), (5, 60), (5, 60)]), Some(9));
        assert_eq!(chosen(&[(9, 0), (5, 900), (5, 900)]), Some(5));
        assert_eq!(chosen(&[(9, 0), (5, 901), (5, 901)]), Some(9));
        assert_eq!(chosen(&[(9, 901), (5, 901), (5, 901)]), Some(5));
    }
}
