//! Checks a database that a service may be using, without claiming or changing it.

use super::{Address, Contents, PostgresError, schema};
use crate::inspect::Inspector;

#[doc(hidden)]
impl Address {
    /// Checks the server's settings as a start does, and returns what the database holds, with a connection for reading.
    ///
    /// # Errors
    /// See [`PostgresError`].
    pub async fn inspect(&self) -> Result<(Contents, Inspector), PostgresError> {
        let unsuitable = |reason: &str| PostgresError::Unsuitable {
            database: self.to_string(),
            reason: reason.to_owned(),
        };
        let mut connection = self.connect().await?;
        self.require_sessions(&mut connection).await?;
        schema::check_server(&mut connection).await?.map_err(unsuitable)?;
        let contents = schema::contents(&mut connection).await?.map_err(unsuitable)?;
        Ok((contents, Inspector::Postgres(connection)))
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
