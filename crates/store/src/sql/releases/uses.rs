//! Which runs used releases, and where releases arrived.

use std::collections::HashSet;

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{RELEASE_COLUMNS, release_of};
use crate::{
    db::{self, Connection, Row},
    ledger::{Candidate, Precondition, StoreError},
    releases::{
        ReleaseRecord,
        uses::{ConsumerChange, ConsumerRecord, RunMark, Uses, UsesOf},
    },
    sql::{
        append::{insert_rows, placeholders, row_groups},
        ledger::SqlLedger,
        legal::recipients::effects as recipients,
        read::{corrupt, index_of, number},
    },
};

/// Whether a use touched a submission of its release.
const TOUCHED: &str = "(whole = 1 OR EXISTS (SELECT 1 FROM used_members
     WHERE use_index = uses.leaf_index AND used_members.submission = release_members.submission))";
pub(in crate::sql) const CONTRADICTED: &str = "SELECT min(leaf_index) FROM uses
     WHERE program = ? AND run = ? AND holder = ? AND (release = ? OR terms <> ?)";

/// Uses before a position, of everybody where the holder is NULL: ?1 what they are of, ?2 the position,
/// ?3 the holder, ?4 how many, ?5 the run.
pub(in crate::sql) fn uses_of(of: UsesOf<'_>, by_holder: bool) -> String {
    let (from, matches) = match of {
        // Of one consumer, that is what narrows it most.
        UsesOf::Program(_) if by_holder => ("uses INDEXED BY uses_by_holder", "program = ?1"),
        UsesOf::Program(_) => ("uses INDEXED BY uses_by_program", "program = ?1"),
        UsesOf::Release(_) => ("uses INDEXED BY uses_by_release", "release = ?1"),
        UsesOf::Run(..) => ("uses INDEXED BY uses_by_run", "program = ?1 AND run = ?5"),
        UsesOf::Submission(_) => {
            ("release_members CROSS JOIN uses USING (release)", "release_members.submission = ?1")
        }
        UsesOf::Case(_) => (
            "case_submissions
             CROSS JOIN release_members ON release_members.submission = case_submissions.submission
             CROSS JOIN uses USING (release)",
            "case_id = ?1",
        ),
    };
    let touched = match of {
        UsesOf::Program(_) | UsesOf::Release(_) | UsesOf::Run(..) => "TRUE",
        UsesOf::Submission(_) | UsesOf::Case(_) => TOUCHED,
    };
    let held = if by_holder { "holder = ?3" } else { "?3 IS NULL" };
    format!(
        "SELECT DISTINCT uses.leaf_index, uses.release, holder FROM {from}
         WHERE {matches} AND uses.leaf_index < ?2 AND {held} AND {touched}
         ORDER BY uses.leaf_index DESC LIMIT ?4"
    )
}

/// Runs that a batch states, against those that were stated.
#[derive(Default)]
pub(in crate::sql) struct Facts {
    contradicted: HashSet<RunMark>,
    /// Those that the batch adds.
    added: Vec<RunMark>,
}

impl Facts {
    pub(in crate::sql) async fn load(
        connection: &mut Connection,
        candidates: &[Candidate],
    ) -> Result<Self, StoreError> {
        let mut facts = Self::default();
        for precondition in candidates.iter().flat_map(|candidate| &candidate.preconditions) {
            if let Precondition::RunFits(run) = precondition
                && contradicted(connection, run).await?.is_some()
            {
                facts.contradicted.insert(RunMark::clone(run));
            }
        }
        Ok(facts)
    }

    pub(in crate::sql) fn fits(&self, run: &RunMark) -> bool {
        !self.contradicted.contains(run) && !self.added.iter().any(|added| added.contradicts(run))
    }

    pub(in crate::sql) fn apply(&mut self, change: &ConsumerChange) {
        if let ConsumerChange::Used { run, .. } = change {
            self.added.push(run.clone());
        }
    }
}

async fn contradicted(
    connection: &mut Connection,
    run: &RunMark,
) -> Result<Option<LeafIndex>, StoreError> {
    let found: Option<i64> = db::query_scalar(CONTRADICTED)
        .bind(&run.program)
        .bind(run.run.as_bytes().as_slice())
        .bind(run.holder.0.as_bytes().as_slice())
        .bind(run.release.as_bytes().as_slice())
        .bind(run.terms.as_bytes().as_slice())
        .fetch_one(connection)
        .await?;
    found.map(index_of).transpose()
}

pub(in crate::sql) async fn apply(
    connection: &mut Connection,
    index: LeafIndex,
    change: &ConsumerChange,
) -> Result<(), StoreError> {
    match change {
        ConsumerChange::TookAlong { release, holder } => {
            recipients::note_downloads(connection, *release, &[(*holder, index)]).await?;
        }
        ConsumerChange::Purged { release, holder, submissions, is_all, at } => {
            let (of, at) = ((*release, *holder), (index, *at));
            match is_all {
                true => recipients::purge(connection, of, submissions, at).await?,
                false => recipients::leave_to_officers(connection, of, submissions, at).await?,
            }
        }
        ConsumerChange::Arrived { release, holder } => {
            db::query("INSERT INTO arrivals (leaf_index, release, holder) VALUES (?, ?, ?)")
                .bind(number(index.0))
                .bind(release.as_bytes().as_slice())
                .bind(holder.0.as_bytes().as_slice())
                .execute(connection)
                .await?;
        }
        ConsumerChange::Used { run, only } => {
            db::query(
                "INSERT INTO uses (leaf_index, release, program, holder, run, terms, whole)
                 VALUES (?, ?, ?, ?, ?, ?, ?)",
            )
            .bind(number(index.0))
            .bind(run.release.as_bytes().as_slice())
            .bind(&run.program)
            .bind(run.holder.0.as_bytes().as_slice())
            .bind(run.run.as_bytes().as_slice())
            .bind(run.terms.as_bytes().as_slice())
            .bind(only.is_none())
            .execute(&mut *connection)
            .await?;
            const INTO: &str = "INSERT INTO used_members (use_index, submission) VALUES ";
            let named = only.as_deref().unwrap_or_default();
            insert_rows(connection, INTO, 2, named, |query, id| {
                query.bind(number(index.0)).bind(id.as_bytes().as_slice())
            })
            .await?;
        }
    }
    Ok(())
}

fn record_of(row: &Row) -> Result<ConsumerRecord, StoreError> {
    let index = index_of(row.try_get(0)?)?;
    let bad = || corrupt("statement of a consumer", index.0);
    Ok(ConsumerRecord {
        index,
        release: Uuid::from_slice(row.try_get(1)?).map_err(|_| bad())?,
        holder: Hash::from_slice(row.try_get(2)?).map(Thumbprint).ok_or_else(bad)?,
    })
}

impl Uses for SqlLedger {
    fn uses<'a>(
        &'a self,
        of: UsesOf<'a>,
        holder: Option<Thumbprint>,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ConsumerRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(uses_of(of, holder.is_some())));
            let query = match of {
                UsesOf::Program(program) | UsesOf::Run(program, _) => query.bind(program),
                UsesOf::Release(id) | UsesOf::Submission(id) | UsesOf::Case(id) => {
                    query.bind(id.as_bytes().to_vec())
                }
            };
            let query = query.bind(number(before.0)).bind(holder.map(|key| key.0.0.to_vec()));
            let query = query.bind(limit);
            let query = match of {
                UsesOf::Run(_, run) => query.bind(run.0.to_vec()),
                _ => query,
            };
            query.fetch_all(&self.readers).await?.iter().map(record_of).collect()
        }
        .boxed()
    }

    fn contradicted<'a>(
        &'a self,
        run: &'a RunMark,
    ) -> BoxFuture<'a, Result<Option<LeafIndex>, StoreError>> {
        async move { contradicted(&mut *self.readers.acquire().await?, run).await }.boxed()
    }

    fn arrivals(
        &self,
        release: Uuid,
        holder: Option<Thumbprint>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ConsumerRecord>, StoreError>> {
        async move {
            let rows = db::query(
                "SELECT leaf_index, release, holder FROM arrivals
                 WHERE release = ?1 AND (?2 IS NULL OR holder = ?2) ORDER BY leaf_index LIMIT ?3",
            )
            .bind(release.as_bytes().to_vec())
            .bind(holder.map(|key| key.0.0.to_vec()))
            .bind(limit)
            .fetch_all(&self.readers)
            .await?;
            rows.iter().map(record_of).collect()
        }
        .boxed()
    }

    fn release_with(&self, id: Uuid) -> BoxFuture<'_, Result<Option<ReleaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {RELEASE_COLUMNS} FROM releases WHERE id = ? AND leaf_index IS NOT NULL"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(id.as_bytes().to_vec());
            query.fetch_optional(&self.readers).await?.as_ref().map(release_of).transpose()
        }
        .boxed()
    }

    fn releases_with(
        &self,
        submission: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ReleaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {RELEASE_COLUMNS} FROM release_members CROSS JOIN releases ON id = release
                 WHERE submission = ? AND leaf_index IS NOT NULL ORDER BY leaf_index DESC LIMIT ?"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql));
            let query = query.bind(submission.as_bytes().to_vec()).bind(limit);
            query.fetch_all(&self.readers).await?.iter().map(release_of).collect()
        }
        .boxed()
    }

    fn lists<'a>(
        &'a self,
        release: Uuid,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        async move {
            for group in row_groups(submissions) {
                let sql = format!(
                    "WITH asked (id) AS (VALUES {}) SELECT count(*) FROM asked
                     CROSS JOIN release_members ON submission = asked.id AND release = ?",
                    placeholders(1, group.len())
                );
                let query = db::query_scalar(sqlx::AssertSqlSafe(sql));
                let query =
                    group.iter().fold(query, |query, id| query.bind(id.as_bytes().to_vec()));
                let found: i64 =
                    query.bind(release.as_bytes().to_vec()).fetch_one(&self.readers).await?;
                if usize::try_from(found) != Ok(group.len()) {
                    return Ok(false);
                }
            }
            Ok(true)
        }
        .boxed()
    }
}
