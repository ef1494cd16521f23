//! Detects a connection pooler in transaction or statement mode, where session locks and prepared statements would stay
//! behind on connections that other clients get next.
//!
//! Only simple queries are sent, which leave nothing there.

use sqlx::{Connection as _, Executor as _, PgConnection, Row as _};

use super::{Address, PostgresError};

/// A busy pooler can hand out distinct and stable server connections by chance, but hardly this often in a row.
const ROUNDS: usize = 4;

const ADVICE: &str = "it is behind a connection pooler in transaction or statement mode, and Attestry \
    needs session locks and prepared statements. Connect to PostgreSQL directly, or set \
    pool_mode = session for this database in PgBouncer";

impl Address {
    /// Refuses the address unless each client connection has one server process to itself.
    pub(super) async fn require_sessions(
        &self,
        first: &mut PgConnection,
    ) -> Result<(), PostgresError> {
        let mut second = self.connect().await?;
        let own = backend(first).await?;
        let mut is_pooled = false;
        for _ in 0..ROUNDS {
            // A round-robin pooler fails the first test; one that reuses its last connection fails the second.
            is_pooled |= backend(first).await? != own || backend(&mut second).await? == own;
        }
        let _gone = second.close().await;
        if is_pooled {
            let (database, reason) = (self.to_string(), ADVICE.to_owned());
            return Err(PostgresError::Unsuitable { database, reason });
        }
        Ok(())
    }

    /// Names the pooler as the cause of a failed statement, if there is one.
    pub(super) async fn blame_pooler(&self, error: PostgresError) -> PostgresError {
        if !matches!(error, PostgresError::Store(_)) {
            return error;
        }
        let Ok(mut connection) = self.connect().await else { return error };
        match self.require_sessions(&mut connection).await {
            Err(pooled @ PostgresError::Unsuitable { .. }) => pooled,
            _ => error,
        }
    }
}

async fn backend(connection: &mut PgConnection) -> Result<String, sqlx::Error> {
    const BACKEND: &str = "SELECT concat(pg_backend_pid(), '/', pg_postmaster_start_time())";
    connection.fetch_one(sqlx::raw_sql(BACKEND)).await?.try_get(0)
}
