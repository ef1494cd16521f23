//! Following a key through its rotations and replacements.

use std::sync::Arc;

use attestry_proof::{key::Thumbprint, payload::Payload, size::LeafIndex};
use attestry_store::ledger::{KeyRecord, StoredPayload};

use super::IdentityService;
use crate::ServiceError;

impl IdentityService {
    /// The key that has what this one had: an old statement names a key that was rotated since.
    pub(crate) async fn latest_key(&self, key: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError> {
        let mut record = self.kernel.key(key).await?;
        while let Some(next) = self.successor(&record).await? {
            record = self.kernel.key(next).await?;
        }
        Ok(record)
    }

    /// Refuses to replace a key whose work has moved on to a later key: the replacement would get none of it. If that
    /// key is still valid, its holder has not lost it, which the enrollment refuses.
    pub(crate) async fn require_latest(&self, lost: Thumbprint) -> Result<(), ServiceError> {
        let latest = self.latest_key(lost).await?;
        let key = latest.key.thumbprint();
        if key == lost || latest.revoked.is_none() {
            return Ok(());
        }
        let reason = format!(
            "{lost} was rotated or replaced earlier, and the key {key} took over its work; replace that key instead"
        );
        Err(ServiceError::Malformed { what: "the replacement", reason })
    }

    /// The key that this one was rotated to, or that took over from it after a loss.
    async fn successor(&self, key: &KeyRecord) -> Result<Option<Thumbprint>, ServiceError> {
        let Some(end) = key.revoked else { return Ok(None) };
        let Some((_, StoredPayload::Public(payload))) = self.kernel.ledger.payload(end).await?
        else {
            return Ok(None);
        };
        if let Ok(Payload::KeyRotated(event)) = Payload::parse(&payload, false) {
            return Ok(Some(event.body().key.thumbprint.0));
        }
        self.heir(key.key.thumbprint()).await
    }

    /// The first replacement of a lost key, unless the lost key still owns submissions.
    async fn heir(&self, lost: Thumbprint) -> Result<Option<Thumbprint>, ServiceError> {
        let ledger = &self.kernel.ledger;
        let mut heirs: Vec<KeyRecord> = Vec::new();
        for approval in ledger.people().approvals(lost).await? {
            let key = ledger.key(approval.replacement).await?;
            heirs.extend(key.filter(|key| key.replaces == Some(lost)));
        }
        let Some(first) = heirs.into_iter().min_by_key(|key| key.enrolled) else { return Ok(None) };
        let owned = ledger.submissions_of(lost, LeafIndex(u64::MAX), 1).await?;
        Ok(owned.is_empty().then(|| first.key.thumbprint()))
    }
}
