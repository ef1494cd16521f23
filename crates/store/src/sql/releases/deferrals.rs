//! Which old versions a hold defers the deletion of, and which of them recipients know about.

use attestry_proof::size::LeafIndex;
use futures_util::FutureExt as _;

use crate::{
    confidential::Answer,
    db,
    ledger::StoreError,
    notifications::outbox::NewMessage,
    releases::deferrals::{Deferrals, OldVersion},
    sql::{
        ledger::SqlLedger,
        legal::{facts::is_held, submission_of},
        notifications::outbox,
    },
};

const HOLD_CHANGES: &str = "SELECT coalesce(max(coalesce(released_index, placed_index)), 0),
    (SELECT count(*) FROM holds CROSS JOIN held_submissions ON hold = holds.id
        WHERE released_index IS NULL AND stops_use = 0) FROM holds";

const ANY_PRESERVES: &str =
    "SELECT EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND stops_use = 0)";

fn held_versions() -> String {
    format!(
        "SELECT member.submission, member.release FROM releases
         CROSS JOIN release_members AS member ON member.release = releases.id
         CROSS JOIN clearances ON clearances.submission = member.submission AND clearances.purpose = releases.purpose
             AND (clearances.request <> member.request OR clearances.deliverable <> member.deliverable)
         WHERE releases.leaf_index IS NOT NULL AND EXISTS (SELECT 1 FROM submissions
             WHERE submissions.id = member.submission AND cleared & releases.purpose <> 0 AND {})",
        is_held()
    )
}

impl SqlLedger {
    async fn old_versions(&self, sql: String) -> Result<Vec<OldVersion>, StoreError> {
        let rows: Vec<(Vec<u8>, Vec<u8>)> =
            db::query_as(sqlx::AssertSqlSafe(sql)).fetch_all(&self.readers).await?;
        rows.iter().map(|(id, release)| Ok((submission_of(id)?, submission_of(release)?))).collect()
    }
}

impl Deferrals for SqlLedger {
    fn hold_changes(&self) -> Answer<'_, (i64, i64)> {
        async move { Ok(db::query_as(HOLD_CHANGES).fetch_one(&self.readers).await?) }.boxed()
    }

    fn is_spared(&self, (submission, release): OldVersion) -> Answer<'_, bool> {
        const SQL: &str = " SELECT EXISTS (SELECT 1 FROM removals) AND NOT EXISTS (SELECT 1 FROM removals
            WHERE NOT EXISTS (SELECT 1 FROM spared_releases AS spared
                WHERE spared.case_id = removals.case_id AND spared.submission = ?1 AND spared.release = ?2))";
        let query = db::query_scalar(sqlx::AssertSqlSafe([super::recalls::REMOVALS, SQL].concat()));
        let query = query.bind(submission.as_bytes().to_vec()).bind(release.as_bytes().to_vec());
        async move { Ok(query.fetch_one(&self.readers).await?) }.boxed()
    }

    fn held_versions(&self) -> Answer<'_, Vec<OldVersion>> {
        async move {
            match db::query_scalar(ANY_PRESERVES).fetch_one(&self.readers).await? {
                true => self.old_versions(held_versions()).await,
                false => Ok(Vec::new()),
            }
        }
        .boxed()
    }

    fn deferred(&self) -> Answer<'_, Vec<OldVersion>> {
        self.old_versions("SELECT submission, release FROM deferred_copies".into()).boxed()
    }

    fn note_deferred<'a>(
        &'a self,
        begun: &'a [OldVersion],
        ended: &'a [OldVersion],
        notices: &'a [NewMessage],
    ) -> Answer<'a, ()> {
        const BEGIN: &str = "INSERT INTO deferred_copies (submission, release) VALUES (?, ?) ON CONFLICT DO NOTHING";
        const END: &str = "DELETE FROM deferred_copies WHERE submission = ? AND release = ?";
        async move {
            let mut transaction = self.writer.begin().await?;
            for (sql, versions) in [(BEGIN, begun), (END, ended)] {
                for (submission, release) in versions {
                    let query = db::query(sql).bind(submission.as_bytes().to_vec());
                    query.bind(release.as_bytes().to_vec()).execute(&mut *transaction).await?;
                }
            }
            outbox::insert(&mut transaction, LeafIndex(0), notices).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }
}
