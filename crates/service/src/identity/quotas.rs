//! Applies quotas to people and service accounts. Rotating a key or joining a second program gives no new quota.

use std::sync::PoisonError;

use attestry_proof::payload::Payload;
use attestry_store::{ledger::KeyRecord, portal::AccountRecord};

use super::IdentityService;
use crate::{
    Service, ServiceError, boxed,
    kernel::quotas::{Holder, InFlight, Quotas},
};

/// Most rotations that are followed back for a key without a named holder.
const ROTATIONS_MAX: usize = 1_000;

impl Service {
    /// Sets what one person or service account may take.
    #[doc(hidden)]
    pub fn set_quotas(&self, quotas: Quotas) {
        self.kernel.set_quotas(quotas);
    }

    /// Sets the storage that the attachments of all notices share until an officer takes them up.
    #[doc(hidden)]
    pub fn set_attachment_bytes_max(&self, bytes: u64) {
        self.legal.attachment_bytes_max.store(bytes, std::sync::atomic::Ordering::Relaxed);
    }
}

pub(crate) fn holder_of_account(account: &AccountRecord) -> Holder {
    Holder::new("account", account.id.as_bytes())
}

impl IdentityService {
    #[boxed]
    pub async fn quota_holder(&self, key: &KeyRecord) -> Result<Holder, ServiceError> {
        let holders = || self.kernel.meters.holders.lock().unwrap_or_else(PoisonError::into_inner);
        let id = key.key.thumbprint();
        if let Some(holder) = holders().get(&id) {
            return Ok(*holder);
        }
        // A key service that is down must not stop requests that need no content.
        let holder = match self.kernel.mailbox_of(key).await {
            Ok(Some(mailbox)) => Holder::new("mailbox", mailbox.as_bytes()),
            Ok(None) => self.first_key_of(key).await?,
            Err(_) => return self.first_key_of(key).await,
        };
        holders().put(id, holder);
        Ok(holder)
    }

    async fn first_key_of(&self, key: &KeyRecord) -> Result<Holder, ServiceError> {
        let mut enrolled = key.enrolled;
        for _ in 0..ROTATIONS_MAX {
            let Some(Payload::KeyRotated(rotation)) =
                self.kernel.public_payload_at(enrolled).await?
            else {
                break;
            };
            enrolled = self.kernel.key(rotation.body().previous.0).await?.enrolled;
        }
        Ok(Holder::new("enrollment", &enrolled.0.to_be_bytes()))
    }

    fn limits_requests(&self) -> bool {
        self.kernel.quotas().requests_per_second.is_some()
    }

    /// Counts a member's request. Keep the result until it is answered.
    #[boxed]
    pub async fn admit_member(
        &self,
        key: &KeyRecord,
        is_read: bool,
    ) -> Result<Option<InFlight>, ServiceError> {
        if !self.limits_requests() {
            return Ok(None);
        }
        self.kernel.admit_request(self.quota_holder(key).await?, is_read).await.map(Some)
    }

    /// The same for a service account.
    #[boxed]
    pub async fn admit_account(
        &self,
        account: &AccountRecord,
        is_read: bool,
    ) -> Result<Option<InFlight>, ServiceError> {
        if !self.limits_requests() {
            return Ok(None);
        }
        self.kernel.admit_request(holder_of_account(account), is_read).await.map(Some)
    }

    /// Counts a statement whose signature was verified.
    pub(crate) async fn admit_statement(&self, key: &KeyRecord) -> Result<(), ServiceError> {
        if !self.limits_requests() {
            return Ok(());
        }
        self.kernel.count_request(self.quota_holder(key).await?).await
    }

    /// Refuses files that would take the key's holder past the limit in its program.
    #[boxed]
    pub async fn admit_bytes(&self, key: &KeyRecord, bytes: u64) -> Result<(), ServiceError> {
        if self.kernel.quotas().stored_bytes.is_none() {
            return Ok(());
        }
        let holder = Holder::new(&key.program, self.quota_holder(key).await?.0.as_bytes());
        let usage = self.kernel.ledger.usage();
        let stored = async { Ok(usage.bytes_of_holder(key.key.thumbprint()).await?) };
        self.kernel.count_storage(holder, bytes, stored).await
    }
}
