//! Where recipients want to be called.

use attestry_proof::{hash::Hash, key::Thumbprint};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use crate::{
    db,
    ledger::StoreError,
    notifications::webhooks::{WebhookRecord, Webhooks},
    sql::{ledger::SqlLedger, read::corrupt},
};

impl Webhooks for SqlLedger {
    fn webhook(
        &self,
        recipient: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<WebhookRecord>, StoreError>> {
        async move {
            let row: Option<(Vec<u8>, Vec<u8>, i64)> = db::query_as(
                "SELECT under, sealed, registered_at FROM webhooks WHERE recipient = ?",
            )
            .bind(recipient.0.0.to_vec())
            .fetch_optional(&self.readers)
            .await?;
            let record = |(under, sealed, registered_at): (Vec<u8>, Vec<u8>, i64)| {
                let under = Uuid::from_slice(&under).map_err(|_| corrupt("webhook", 0))?;
                Ok(WebhookRecord { recipient, under, sealed, registered_at })
            };
            row.map(record).transpose()
        }
        .boxed()
    }

    fn keep_webhook<'a>(
        &'a self,
        webhook: &'a WebhookRecord,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let Hash(recipient) = webhook.recipient.0;
            db::query(
                "INSERT INTO webhooks (recipient, under, sealed, registered_at)
                 VALUES (?, ?, ?, ?) ON CONFLICT (recipient) DO UPDATE SET
                 under = excluded.under, sealed = excluded.sealed, registered_at = excluded.registered_at",
            )
            .bind(recipient.as_slice())
            .bind(webhook.under.as_bytes().as_slice())
            .bind(webhook.sealed.as_slice())
            .bind(webhook.registered_at)
            .execute(&self.writer)
            .await?;
            Ok(())
        }
        .boxed()
    }

    fn drop_webhook(&self, recipient: Thumbprint) -> BoxFuture<'_, Result<bool, StoreError>> {
        async move {
            let query = db::query("DELETE FROM webhooks WHERE recipient = ?");
            let dropped = query.bind(recipient.0.0.to_vec()).execute(&self.writer).await?;
            Ok(dropped.rows_affected() > 0)
        }
        .boxed()
    }
}
