//! Checks a database that a service may be using, without claiming or changing it.

use super::{Address, Contents, PostgresError, schema};
use crate::inspect::LOG_SIZE;

#[doc(hidden)]
impl Address {
    /// Checks the server's settings as a start does, and returns what the database holds, with the number of entries.
    ///
    /// # Errors
    /// See [`PostgresError`].
    pub async fn inspect(&self) -> Result<(Contents, u64), PostgresError> {
        let unsuitable = |reason: &str| PostgresError::Unsuitable {
            database: self.to_string(),
            reason: reason.to_owned(),
        };
        let mut connection = self.connect().await?;
        self.require_sessions(&mut connection).await?;
        schema::check_server(&mut connection).await?.map_err(unsuitable)?;
        let contents = schema::contents(&mut connection).await?.map_err(unsuitable)?;
        if contents != Contents::Log {
            return Ok((contents, 0));
        }
        let size: i64 = sqlx::query_scalar(LOG_SIZE).fetch_one(&mut connection).await?;
        Ok((contents, size.unsigned_abs()))
    }

    /// When the last backup was taken on any node, in Unix seconds.
    ///
    /// # Errors
    /// The database is unreachable, or has no tables yet.
    pub async fn last_backup(&self) -> Result<Option<i64>, PostgresError> {
        Ok(sqlx::query_scalar(super::nodes::LAST_BACKUP)
            .fetch_optional(&mut self.connect().await?)
            .await?)
    }
}
