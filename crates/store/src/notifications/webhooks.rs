//! The port for webhooks: where recipients want to be called.

use attestry_proof::key::Thumbprint;
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::error::StoreError;

/// Where somebody wants to be called.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookRecord {
    /// Their key.
    pub recipient: Thumbprint,
    /// Under whose key the address is sealed.
    pub under: Uuid,
    /// Address and secret, sealed.
    pub sealed: Vec<u8>,
    /// When it was registered, Unix seconds.
    pub registered_at: i64,
}

/// What the database must do for webhooks.
pub trait Webhooks: Send + Sync {
    /// The webhook of a key.
    fn webhook(
        &self,
        recipient: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<WebhookRecord>, StoreError>>;

    /// Keeps one in the place of the one before it.
    fn keep_webhook<'a>(
        &'a self,
        webhook: &'a WebhookRecord,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Forgets it; `false` if there is none.
    fn drop_webhook(&self, recipient: Thumbprint) -> BoxFuture<'_, Result<bool, StoreError>>;
}
