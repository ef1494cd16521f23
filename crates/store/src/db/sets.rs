//! Runs the same work for many items, and merges their reads and their commits.
//!
//! The work is written for one item. Its reads wait until the other members of its set have asked too, and those with the
//! same SQL then run as one statement. Nothing is cached: every read runs after it was asked for. Writes of one statement each
//! share a transaction, and return when it is committed.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use futures_util::{
    FutureExt as _, StreamExt as _,
    future::{BoxFuture, join_all},
    stream::{self, FuturesUnordered},
};
use sqlx::Error;
use tokio::sync::{Notify, oneshot};

use super::{
    Pool, merge,
    query::{Outcome, Statement, Wanted},
};

/// Items whose reads are merged.
pub const SET_SIZE: usize = u64::BITS as usize;
/// Sets in progress, so that one computes while another waits for the database.
const SETS_AT_ONCE: usize = 4;
/// How long reads wait for a member that is busy otherwise. It may need a lock that one of them holds.
const LINGER: Duration = Duration::from_millis(10);

tokio::task_local! {
    static MEMBER: Option<Member>;
}

#[derive(Clone)]
pub(super) struct Member {
    set: Arc<Set>,
    bit: u64,
}

#[derive(Default)]
struct Set {
    state: Mutex<State>,
    changed: Notify,
}

#[derive(Default)]
struct State {
    groups: Vec<Group>,
    regrouping: Vec<oneshot::Sender<()>>,
    /// Bit sets: the members that wait for a read, those that wait in [`regroup`], and those that are expected to ask next.
    reading: u64,
    ahead: u64,
    expected: u64,
}

/// Statements that differ only in their parameters.
struct Group {
    pool: Pool,
    wanted: Wanted,
    statements: Vec<Statement>,
    replies: Vec<oneshot::Sender<Result<Outcome, Error>>>,
}

/// Like `join_all`, for any number of futures that read from the stores. At most 256 are in progress at a time.
pub fn in_sets<'a, T, F, I>(work: I) -> BoxFuture<'a, Vec<T>>
where
    T: Send + 'a,
    F: Future<Output = T> + Send + 'a,
    I: IntoIterator<Item = F, IntoIter: Send + 'a>,
{
    run(Box::new(work.into_iter().map(|it| it.boxed())))
}

/// As [`in_sets`], but returns the first error once all have ended.
pub fn try_in_sets<'a, T, E, F, I>(work: I) -> BoxFuture<'a, Result<Vec<T>, E>>
where
    T: Send + 'a,
    E: Send + 'a,
    F: Future<Output = Result<T, E>> + Send + 'a,
    I: IntoIterator<Item = F, IntoIter: Send + 'a>,
{
    in_sets(work).map(Result::from_iter).boxed()
}

/// Runs work whose reads do not wait for the other members of a set, because those wait for a lock that it holds.
pub async fn apart<T>(work: impl Future<Output = T>) -> T {
    MEMBER.scope(None, work).await
}

/// Lets the other members of a set catch up, after a step that takes some of them more reads than others.
pub async fn regroup() {
    let Some(member) = Member::current() else { return };
    let (release, released) = oneshot::channel();
    member.update(|state| {
        state.ahead |= member.bit;
        state.regrouping.push(release);
    });
    let _dropped = released.await;
}

fn run<'a, T: Send + 'a>(
    mut work: Box<dyn Iterator<Item = BoxFuture<'a, T>> + Send + 'a>,
) -> BoxFuture<'a, Vec<T>> {
    let sets = std::iter::from_fn(move || {
        let members = Vec::from_iter(work.by_ref().take(SET_SIZE));
        (!members.is_empty()).then(|| run_set(members))
    });
    stream::iter(sets).buffered(SETS_AT_ONCE).concat().boxed()
}

fn run_set<'a, T: Send + 'a>(work: Vec<BoxFuture<'a, T>>) -> BoxFuture<'a, Vec<T>> {
    if work.len() == 1 || Member::current().is_some() {
        return join_all(work).boxed();
    }
    let set = Arc::new(Set::default());
    set.state().expected = u64::MAX >> (SET_SIZE - work.len());
    let members = join_all(work.into_iter().enumerate().map(|(number, work)| {
        let member = Member { set: Arc::clone(&set), bit: 1 << number };
        MEMBER.scope(Some(member.clone()), work).inspect(move |_| member.update(|_| {})).boxed()
    }))
    .boxed();
    Box::pin(async move {
        tokio::select! {
            biased;
            results = members => results,
            never = set.dispatch() => match never {},
        }
    })
}

impl Member {
    pub(super) fn current() -> Option<Self> {
        MEMBER.try_with(Option::clone).ok().flatten()
    }

    /// `None` if the merged statement failed. The caller then runs its own, so that an error reaches only whom it concerns.
    pub(super) async fn run(
        &self,
        pool: &Pool,
        statement: Statement,
        wanted: Wanted,
    ) -> Option<Result<Outcome, Error>> {
        let (reply, outcome) = oneshot::channel();
        self.update(|state| {
            state.reading |= self.bit;
            let fits = |it: &&mut Group| {
                it.wanted == wanted
                    && it.statements.len() < SET_SIZE
                    && it.pool.is(pool)
                    && it.statements[0].sql.as_str() == statement.sql.as_str()
            };
            match state.groups.iter_mut().find(fits) {
                Some(group) => {
                    group.statements.push(statement);
                    group.replies.push(reply);
                }
                None => state.groups.push(Group {
                    pool: pool.clone(),
                    wanted,
                    statements: vec![statement],
                    replies: vec![reply],
                }),
            }
        });
        outcome.await.ok()
    }

    fn update(&self, change: impl FnOnce(&mut State)) {
        let mut state = self.set.state();
        change(&mut state);
        state.expected &= !self.bit;
        drop(state);
        self.set.changed.notify_one();
    }
}

impl Set {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn dispatch(&self) -> std::convert::Infallible {
        let (mut running, mut is_late) = (FuturesUnordered::new(), false);
        loop {
            let is_waited_for = {
                let mut state = self.state();
                if std::mem::take(&mut is_late) || state.expected == 0 {
                    if state.groups.is_empty() {
                        state.expected = std::mem::take(&mut state.ahead);
                        state.regrouping.clear();
                    } else {
                        state.expected = std::mem::take(&mut state.reading);
                        running.extend(state.groups.drain(..).map(Group::run));
                    }
                }
                state.reading | state.ahead != 0
            };
            // A member whose read is running will be back, unless that needs a connection which another member holds.
            let linger = if running.is_empty() { LINGER } else { 20 * LINGER };
            tokio::select! {
                biased;
                Some(()) = running.next() => {}
                () = self.changed.notified() => {}
                () = tokio::time::sleep(linger), if is_waited_for => is_late = true,
            }
        }
    }
}

impl Group {
    async fn run(self) {
        let outcomes = match self.wanted {
            Wanted::Nothing => merge::update(&self.pool, &self.statements).await.map(|()| {
                self.replies.iter().map(|_| Ok(Outcome { affected: 0, rows: Vec::new() })).collect()
            }),
            Wanted::Count => merge::write(&self.pool, self.statements).await,
            wanted => merge::fetch(&self.pool, self.statements, wanted).await.map(|results| {
                results.into_iter().map(|rows| Ok(Outcome { affected: 0, rows })).collect()
            }),
        };
        match outcomes {
            Ok(outcomes) => {
                for (reply, outcome) in self.replies.into_iter().zip(outcomes) {
                    let _cancelled = reply.send(outcome);
                }
            }
            Err(Error::Database(_) | Error::Protocol(_)) => {
                metrics::counter!("attestry_sql_merges_failed_total").increment(1)
            }
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;
    use crate::{
        db::{self, DirectReads, Row},
        sqlite::pool::{PoolRole, open},
    };

    async fn pool(directory: &TempDir) -> Pool {
        let path = directory.path().join("any.db");
        let pool = open(&path, PoolRole::Writer).await.unwrap();
        let rows = "CREATE TABLE t (k INTEGER, n INTEGER, s TEXT, b BLOB);
            INSERT INTO t VALUES (1, -5, 'a' || char(0) || 'é:', x'00ff3a'), (1, 7, '', x''), (1, 2, NULL, NULL), (2, 9, 'i1:', x'80')";
        sqlx::raw_sql(rows).execute(&pool).await.unwrap();
        Pool::Sqlite(pool, None, Some(DirectReads::of(&path)))
    }

    #[tokio::test]
    async fn merged_reads_return_what_single_reads_do() {
        let directory = tempfile::tempdir().unwrap();
        let pool = pool(&directory).await;
        let driver = Pool::from(pool.sqlite().unwrap().clone());
        let values = |rows: &[Row]| -> Vec<(i64, Option<String>, Option<Vec<u8>>)> {
            rows.iter()
                .map(|it| {
                    (it.try_get("n").unwrap(), it.try_get(1).unwrap(), it.try_get(2).unwrap())
                })
                .collect()
        };
        for sql in [
            "SELECT n, s, b FROM t WHERE k = ? AND ? > 0 ORDER BY n DESC -- why?",
            "SELECT t.n, s, b FROM t WHERE k = ?1 ORDER BY n LIMIT ?2",
            "SELECT count(*) + ?2 AS n, '?', NULL FROM t WHERE k IN (?1, -?1)",
            "WITH own AS (SELECT * FROM t WHERE k = ?) SELECT n, s, b FROM own UNION SELECT n * ?, s, b FROM own ORDER BY 1",
            "WITH RECURSIVE up (n) AS (SELECT ? UNION SELECT n + 1 FROM up WHERE n < ?) SELECT n, NULL, NULL FROM up",
        ] {
            for wanted in [Wanted::AllRows, Wanted::FirstRow] {
                let statements =
                    [2, 0, 1, 2, 3, 4, 5].map(|key| db::query(sql).bind(key).bind(2).statement);
                let merged = merge::fetch(&pool, statements.to_vec(), wanted).await.unwrap();
                for (statement, merged) in statements.into_iter().zip(merged) {
                    assert_eq!(
                        values(&merged),
                        values(&statement.alone(&driver, wanted).await.unwrap().rows),
                        "{sql}"
                    );
                }
            }
        }
    }

    #[tokio::test]
    async fn a_set_sees_the_last_commit_also_after_a_failure() {
        let directory = tempfile::tempdir().unwrap();
        let pool = &pool(&directory).await;
        let read = |key: i64| {
            db::query_scalar::<i64>("SELECT count(*) FROM t WHERE k = abs(?)")
                .bind(key)
                .fetch_one(pool)
        };
        for added in 0..3 {
            assert_eq!(try_in_sets([1, 3].map(read)).await.unwrap(), [3, added]);
            assert!(try_in_sets([1, i64::MIN].map(read)).await.is_err());
            db::query("INSERT INTO t (k) VALUES (3)").execute(pool).await.unwrap();
        }
    }

    #[tokio::test]
    async fn each_write_of_a_set_happens_once_and_reports_its_own_outcome() {
        let directory = tempfile::tempdir().unwrap();
        let pool = &pool(&directory).await;
        for failing in [-1, 2] {
            let write = |key: i64| async move {
                let sql = "UPDATE t SET n = n + abs(?) WHERE k = ?";
                let step = if key == failing { i64::MIN } else { 100 };
                db::query(sql).bind(step).bind(key).execute(pool).await.ok().map(|it| it.affected)
            };
            let second = (failing != 2).then_some(1);
            assert_eq!(in_sets((0..4).map(write)).await, [Some(0), Some(3), second, Some(0)]);
        }
        let values = db::query_scalar::<i64>("SELECT n FROM t ORDER BY n").fetch_all(pool).await;
        assert_eq!(values.unwrap(), [109, 195, 202, 207]);
    }

    #[tokio::test]
    async fn merged_updates_change_what_single_ones_do() {
        let directory = tempfile::tempdir().unwrap();
        let pool = &pool(&directory).await;
        let update = |(key, old): (i64, i64)| {
            let sql = "UPDATE t SET n = ? WHERE k = ? AND n = ? AND (SELECT count(*) FROM t WHERE k = 1) = ?";
            db::query(sql).bind(old * 10).bind(key).bind(old).bind(3).update(pool)
        };
        try_in_sets([(1, 7), (2, 9), (2, 2), (3, -5)].map(update)).await.unwrap();
        let values = db::query_scalar::<i64>("SELECT n FROM t ORDER BY n").fetch_all(pool).await;
        assert_eq!(values.unwrap(), [-5, 2, 70, 90]);
    }

    #[tokio::test]
    async fn an_error_or_a_lock_affects_only_its_member() {
        let directory = tempfile::tempdir().unwrap();
        let (pool, lock) = (&pool(&directory).await, &tokio::sync::Mutex::new(()));
        let read = |number: i64| async move {
            let _held = if number % 50 == 0 { Some(lock.lock().await) } else { None };
            regroup().await;
            db::query_scalar::<i64>("SELECT abs(?)")
                .bind(if number == 3 { i64::MIN } else { -number })
                .fetch_one(pool)
                .await
                .ok()
        };
        assert_eq!(
            in_sets((0..300).map(read)).await,
            Vec::from_iter((0..300).map(|it| (it != 3).then_some(it)))
        );
    }
}
