//! Rows about cosignatures.

use futures_util::FutureExt as _;

use super::SqlLedgerAudit;
use crate::{
    audit::{CosignaturesAudit, RawCosignature, Rows},
    db::{self, Columns, FromRow},
};

db::from_sqlite_row!(RawCosignature);

impl FromRow for RawCosignature {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            size: row.try_get("size")?,
            witness: row.try_get("witness")?,
            line: row.try_get("line")?,
            cosigned_at: row.try_get("cosigned_at")?,
        })
    }
}

impl CosignaturesAudit for SqlLedgerAudit {
    fn cosignatures<'a>(
        &'a self,
        (size, witness): (i64, &'a str),
        limit: u32,
    ) -> Rows<'a, RawCosignature> {
        const SQL: &str = "SELECT * FROM cosignatures WHERE (size, witness) > (?, ?)
             ORDER BY size, witness LIMIT ?";
        let query = db::query_as(SQL).bind(size).bind(witness).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }
}
