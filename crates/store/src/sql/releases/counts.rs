//! The counts behind training-data summaries.

use futures_util::FutureExt as _;
use uuid::Uuid;

use super::{RELEASE_COLUMNS, lost::IS_LOGGED, release_of};
use crate::{
    confidential::Answer,
    db,
    releases::{
        ReleaseRecord,
        counts::{AnswerCounts, StoredCounts},
    },
    sql::ledger::SqlLedger,
};

impl AnswerCounts for SqlLedger {
    fn uncounted_release<'a>(
        &'a self,
        program: Option<&'a str>,
    ) -> Answer<'a, Option<ReleaseRecord>> {
        let sql = format!(
            "SELECT {RELEASE_COLUMNS} FROM releases
             WHERE leaf_index IS NOT NULL AND (?1 = '' OR program = ?1) AND {IS_LOGGED}
                 AND NOT EXISTS (SELECT 1 FROM answer_counts WHERE answer_counts.release = releases.id)
             ORDER BY leaf_index LIMIT 1"
        );
        let query = db::query(sqlx::AssertSqlSafe(sql)).bind(program.unwrap_or_default());
        async move { query.fetch_optional(&self.readers).await?.as_ref().map(release_of).transpose() }.boxed()
    }

    fn counts<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<StoredCounts>> {
        const SQL: &str = "SELECT answer_counts.members, answer_counts.counts FROM releases
            CROSS JOIN answer_counts ON answer_counts.release = releases.id WHERE program = ? ORDER BY leaf_index";
        async move {
            let rows: Vec<(Vec<u8>, Vec<u8>)> =
                db::query_as(SQL).bind(program).fetch_all(&self.readers).await?;
            Ok(rows.into_iter().map(|(members, counts)| StoredCounts { members, counts }).collect())
        }
        .boxed()
    }

    fn keep_counts<'a>(&'a self, release: Uuid, counts: &'a StoredCounts) -> Answer<'a, ()> {
        const SQL: &str = "INSERT INTO answer_counts (release, members, counts) VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
        async move {
            let query = db::query(SQL).bind(release.as_bytes().to_vec());
            query
                .bind(counts.members.as_slice())
                .bind(counts.counts.as_slice())
                .execute(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }
}
