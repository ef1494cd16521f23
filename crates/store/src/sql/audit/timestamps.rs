//! Rows about time stamps.

use futures_util::FutureExt as _;

use super::SqlLedgerAudit;
use crate::{
    audit::{RawTimestamp, Rows, TimestampsAudit},
    db::{self, Columns, FromRow},
};

db::from_sqlite_row!(RawTimestamp);

impl FromRow for RawTimestamp {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            size: row.try_get("size")?,
            checkpoint: row.try_get("checkpoint")?,
            token: row.try_get("token")?,
            existed_by: row.try_get("existed_by")?,
            authority: row.try_get("authority")?,
        })
    }
}

impl TimestampsAudit for SqlLedgerAudit {
    fn timestamps(&self, size: i64, limit: u32) -> Rows<'_, RawTimestamp> {
        const SQL: &str = "SELECT * FROM timestamps WHERE size > ? ORDER BY size LIMIT ?";
        self.all(SQL, [size, limit.into()]).boxed()
    }
}
