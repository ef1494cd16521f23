//! Why a store failed.

/// The database failed, or contains an invalid value.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// The engine reported an error.
    #[error("database: {0}")]
    Engine(#[from] sqlx::Error),
    /// The schema could not be brought up to date.
    #[error("database schema: {0}")]
    Migration(#[from] sqlx::migrate::MigrateError),
    /// Content was deleted, but copies may still be in the database's files: others kept reading.
    #[error("the write-ahead log could not be emptied: another process or a long read is using it")]
    NotSettled,
    /// A stored value is impossible.
    #[error("the database contains an invalid {what} at {place}")]
    Corrupt {
        /// Which kind of row.
        what: &'static str,
        /// Its key.
        place: u64,
    },
}

impl StoreError {
    /// The database did not answer in the time that the caller allows.
    #[doc(hidden)]
    #[must_use]
    pub const fn timed_out() -> Self {
        Self::Engine(sqlx::Error::PoolTimedOut)
    }

    /// The database must not be used, for this reason.
    #[doc(hidden)]
    #[must_use]
    pub const fn unusable(reason: String) -> Self {
        Self::Engine(sqlx::Error::InvalidArgument(reason))
    }

    /// Whether SQLite reports a file that is corrupt or is not a database.
    #[doc(hidden)]
    #[must_use]
    pub fn is_damaged_file(&self) -> bool {
        let Self::Engine(sqlx::Error::Database(cause)) = self else { return false };
        cause.code().is_some_and(|code| ["11", "26"].contains(&&*code))
    }

    /// Whether the database is out of reach for now.
    #[must_use]
    pub fn is_unavailable(&self) -> bool {
        matches!(self, Self::Engine(error) if crate::db::is_unavailable(error))
    }
}

/// An operation needs a store that the ledger lacks.
#[derive(Debug, thiserror::Error)]
#[error("it has no store for {0}")]
pub struct MissingStore(pub(crate) &'static str);

impl MissingStore {
    /// The missing store that caused an error, if one did.
    #[must_use]
    pub fn behind(error: &StoreError) -> Option<&Self> {
        let StoreError::Engine(sqlx::Error::Configuration(cause)) = error else { return None };
        cause.downcast_ref()
    }
}

/// `StoreError` is exhaustive and released, so it cannot get a variant for this.
impl From<MissingStore> for StoreError {
    fn from(missing: MissingStore) -> Self {
        Self::Engine(sqlx::Error::Configuration(Box::new(missing)))
    }
}
