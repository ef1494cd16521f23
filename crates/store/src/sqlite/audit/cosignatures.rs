//! Rows about cosignatures.

use futures_util::FutureExt as _;
use sqlx::{FromRow, Row as _, sqlite::SqliteRow};

use super::SqliteLedgerAudit;
use crate::audit::{CosignaturesAudit, RawCosignature, Rows};

impl FromRow<'_, SqliteRow> for RawCosignature {
    fn from_row(row: &SqliteRow) -> Result<Self, sqlx::Error> {
        Ok(Self {
            size: row.try_get("size")?,
            witness: row.try_get("witness")?,
            line: row.try_get("line")?,
            cosigned_at: row.try_get("cosigned_at")?,
        })
    }
}

impl CosignaturesAudit for SqliteLedgerAudit {
    fn cosignatures<'a>(
        &'a self,
        (size, witness): (i64, &'a str),
        limit: u32,
    ) -> Rows<'a, RawCosignature> {
        const SQL: &str = "SELECT * FROM cosignatures WHERE (size, witness) > (?, ?)
             ORDER BY size, witness LIMIT ?";
        let query = sqlx::query_as(SQL).bind(size).bind(witness).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }
}
