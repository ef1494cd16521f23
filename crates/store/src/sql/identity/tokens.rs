//! Request tokens that were used, on a connection of their own: a batch never waits for a token, and what strangers
//! send never reaches the ledger's writer.

use crate::{
    db::{self, Pool},
    ledger::StoreError,
};

/// Spent token ids.
pub(crate) struct SpentTokens {
    pub(crate) writer: Pool,
}

impl SpentTokens {
    pub(in crate::sql) async fn close(&self) {
        self.writer.close().await;
    }

    /// Remembers the id until `expires_at`; `false` if it was seen before.
    pub(in crate::sql) async fn spend(
        &self,
        token_id: &str,
        expires_at: i64,
        now: i64,
    ) -> Result<bool, StoreError> {
        let mut transaction = self.writer.begin().await?;
        db::query("DELETE FROM token_ids WHERE expires_at < ?")
            .bind(now)
            .execute(&mut *transaction)
            .await?;
        let inserted = db::query(
            "INSERT INTO token_ids (token_id, expires_at) VALUES (?, ?) ON CONFLICT DO NOTHING",
        )
        .bind(token_id.as_bytes())
        .bind(expires_at)
        .execute(&mut *transaction)
        .await?
        .rows_affected();
        // Durable before the request is served: a token is not good again after a crash.
        transaction.commit().await?;
        Ok(inserted == 1)
    }
}
