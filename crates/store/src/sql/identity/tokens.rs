//! Request tokens that were used, on a connection of their own: a batch never waits for a token, and what strangers
//! send never reaches the ledger's writer.

use std::sync::atomic::{AtomicI64, Ordering};

use crate::{
    db::{self, Pool},
    ledger::StoreError,
};

/// Spent token ids.
pub(crate) struct SpentTokens {
    pub(crate) writer: Pool,
    /// When expired IDs were last deleted, Unix seconds.
    swept_at: AtomicI64,
}

impl SpentTokens {
    pub(crate) const fn new(writer: Pool) -> Self {
        Self { writer, swept_at: AtomicI64::new(0) }
    }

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
        const SWEEP: &str = "DELETE FROM token_ids WHERE expires_at < ?";
        const SPEND: &str = "INSERT INTO token_ids (token_id, expires_at) VALUES (?, ?)
             ON CONFLICT (token_id) DO UPDATE SET expires_at = excluded.expires_at WHERE token_ids.expires_at < ?";
        if self.swept_at.swap(now, Ordering::Relaxed) != now {
            db::query(SWEEP).bind(now).execute(&self.writer).await?;
        }
        // Durable before the request is served: a token is not good again after a crash.
        let spend = db::query(SPEND).bind(token_id.as_bytes()).bind(expires_at).bind(now);
        Ok(spend.execute(&self.writer).await?.rows_affected() == 1)
    }
}
