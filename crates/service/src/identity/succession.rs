//! Following a key through its rotations and replacements.

use std::sync::Arc;

use attestry_proof::{key::Thumbprint, payload::Payload};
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

    /// The key that this one was rotated to.
    async fn successor(&self, key: &KeyRecord) -> Result<Option<Thumbprint>, ServiceError> {
        let Some(end) = key.revoked else { return Ok(None) };
        let Some((_, StoredPayload::Public(payload))) = self.kernel.ledger.payload(end).await?
        else {
            return Ok(None);
        };
        Ok(match Payload::parse(&payload, false) {
            Ok(Payload::KeyRotated(event)) => Some(event.body().key.thumbprint.0),
            _ => None,
        })
    }
}
