//! Enrolled keys, read through a cache.

use std::sync::{Arc, atomic::Ordering};

use attestry_proof::key::Thumbprint;
use attestry_store::ledger::KeyRecord;

use super::Kernel;
use crate::{boxed, error::ServiceError};

impl Kernel {
    /// The record of a key, from the cache or the ledger.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`] or a failing store.
    #[boxed]
    pub async fn key(&self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError> {
        if let Some(record) = self.keys.lock().get(&thumbprint) {
            return Ok(Arc::clone(record));
        }
        let forgotten = self.keys_forgotten.load(Ordering::Acquire);
        let record =
            self.ledger.key(thumbprint).await?.ok_or(ServiceError::UnknownKey { thumbprint })?;
        let record = Arc::new(record);
        let mut keys = self.keys.lock();
        // What was read before somebody forgot a key may be what they forgot.
        if self.keys_forgotten.load(Ordering::Acquire) == forgotten {
            keys.put(thumbprint, Arc::clone(&record));
        }
        Ok(record)
    }

    /// As [`Self::key`], but refuses a revoked one.
    ///
    /// # Errors
    /// [`ServiceError::RevokedKey`] and those of [`Self::key`].
    #[boxed]
    pub async fn valid_key(&self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError> {
        let record = self.key(thumbprint).await?;
        match record.revoked {
            Some(at) => Err(ServiceError::RevokedKey { thumbprint, at }),
            None => Ok(record),
        }
    }

    pub(super) fn forget_all_keys(&self) {
        let mut keys = self.keys.lock();
        self.keys_forgotten.fetch_add(1, Ordering::AcqRel);
        keys.clear();
    }

    pub(crate) fn forget_key(&self, thumbprint: Thumbprint) {
        let mut keys = self.keys.lock();
        self.keys_forgotten.fetch_add(1, Ordering::AcqRel);
        keys.pop(&thumbprint);
    }
}
