//! The log's format version, and the client versions that members use.

use attestry_proof::format::FormatVersion;
use futures_util::FutureExt as _;

use crate::{
    confidential::Answer,
    db,
    format::Formats,
    sql::{ledger::SqlLedger, read::corrupt},
};

impl Formats for SqlLedger {
    fn format_version(&self) -> Answer<'_, FormatVersion> {
        async move {
            let query = db::query_scalar("SELECT version FROM log_format");
            let version: Option<i64> = query.fetch_optional(&self.readers).await?;
            let version = version.and_then(|it| u32::try_from(it).ok());
            version.map(FormatVersion).ok_or_else(|| corrupt("format version", 0))
        }
        .boxed()
    }

    fn set_format_version(&self, version: FormatVersion) -> Answer<'_, ()> {
        const SET: &str = "UPDATE log_format SET version = ?1 WHERE version < ?1 OR NOT EXISTS (SELECT 1 FROM entries)";
        // A later version may be able to publish a status more exactly.
        const RECHECK: &str = "INSERT INTO status_checks (submission) SELECT submission FROM uncleared_members
            UNION SELECT submission FROM erasures WHERE submission IN (SELECT submission FROM release_members)
            UNION SELECT submission FROM case_submissions WHERE submission IN (SELECT submission FROM release_members)";
        async move {
            let mut transaction = self.writer.begin().await?;
            db::query(SET).bind(i64::from(version.0)).execute(&mut *transaction).await?;
            db::query(RECHECK).execute(&mut *transaction).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn note_client<'a>(&'a self, client: &'a str, at: i64, forget_before: i64) -> Answer<'a, ()> {
        const FORGET: &str = "DELETE FROM client_versions WHERE last_seen < ?";
        const NOTE: &str = "INSERT INTO client_versions (client, last_seen) VALUES (?, ?)
            ON CONFLICT (client) DO UPDATE SET last_seen = excluded.last_seen";
        async move {
            let mut transaction = self.writer.begin().await?;
            db::query(FORGET).bind(forget_before).execute(&mut *transaction).await?;
            db::query(NOTE).bind(client).bind(at).execute(&mut *transaction).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn clients_since(&self, since: i64) -> Answer<'_, Vec<(String, i64)>> {
        const SEEN: &str = "SELECT client, last_seen FROM client_versions WHERE last_seen >= ? ORDER BY last_seen DESC, client";
        async move { Ok(db::query_as(SEEN).bind(since).fetch_all(&self.readers).await?) }.boxed()
    }
}
