//! A statement with its parameters, and how it is run.

use std::sync::Arc;

use futures_util::{FutureExt as _, future::BoxFuture};
use sqlx::{AssertSqlSafe, Error, PgConnection, SqlSafeStr, SqlStr, SqliteConnection};

use super::{
    Connection, FromRow, Pool, Row, Value, dialect, merge, row::Column, sets::Member,
    value::Parameter,
};
use crate::replica::capture::{Recording, is_write};

/// A statement whose rows are read as `T`.
#[must_use]
pub(crate) struct Query<T = Row> {
    pub(super) statement: Statement,
    read: fn(Row) -> Result<T, Error>,
}

#[derive(Clone)]
pub(super) struct Statement {
    pub sql: SqlStr,
    pub values: Vec<Value>,
    pub is_cached: bool,
}

/// A statement that yields whole rows.
pub(crate) fn query(sql: impl SqlSafeStr) -> Query {
    Query::new(sql.into_sql_str(), Ok)
}

/// A statement whose rows are tuples or records.
pub(crate) fn query_as<T: FromRow>(sql: impl SqlSafeStr) -> Query<T> {
    Query::new(sql.into_sql_str(), |row| T::from_row(&*row))
}

/// A statement of which only the first column is read.
pub(crate) fn query_scalar<T>(sql: impl SqlSafeStr) -> Query<T>
where
    T: for<'r> Column<'r> + Send + 'static,
{
    Query::new(sql.into_sql_str(), |row| T::read(&*row, 0))
}

/// Where a statement runs.
pub(crate) enum Executor<'c> {
    Pool(&'c Pool),
    Connection(&'c mut Connection),
}

impl<'c> From<&'c Pool> for Executor<'c> {
    fn from(pool: &'c Pool) -> Self {
        Self::Pool(pool)
    }
}

impl<'c> From<&'c mut Connection> for Executor<'c> {
    fn from(connection: &'c mut Connection) -> Self {
        Self::Connection(connection)
    }
}

/// What a statement produced.
pub(crate) struct Outcome {
    pub(super) affected: u64,
    pub(super) rows: Vec<Row>,
}

impl Outcome {
    pub(crate) const fn rows_affected(&self) -> u64 {
        self.affected
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Wanted {
    Nothing,
    Count,
    FirstRow,
    AllRows,
}

type Answer<'c, T> = BoxFuture<'c, Result<T, Error>>;

impl<T: Send + 'static> Query<T> {
    fn new(sql: SqlStr, read: fn(Row) -> Result<T, Error>) -> Self {
        Self { statement: Statement { sql, values: Vec::new(), is_cached: true }, read }
    }

    /// Adds the next parameter.
    pub(crate) fn bind(self, value: impl Parameter) -> Self {
        self.bind_value(value.into_value())
    }

    pub(crate) fn bind_value(mut self, value: Value) -> Self {
        self.statement.values.push(value);
        self
    }

    /// Whether the connection keeps the prepared statement. It does by default.
    pub(crate) fn persistent(mut self, is_cached: bool) -> Self {
        self.statement.is_cached = is_cached;
        self
    }

    pub(crate) fn execute<'c>(self, on: impl Into<Executor<'c>>) -> Answer<'c, Outcome> {
        self.statement.run(on.into(), Wanted::Count)
    }

    /// Runs an `UPDATE` that may be repeated, and whose first `WHERE` is its own and has no `OR` outside parentheses. In a set,
    /// the members' updates become one statement.
    pub(crate) async fn update(self, pool: &Pool) -> Result<(), Error> {
        if let Some(member) = Member::current()
            && let Some(outcome) = member.run(pool, self.statement.clone(), Wanted::Nothing).await
        {
            return outcome.map(drop);
        }
        self.statement.alone(pool, Wanted::Count).await.map(drop)
    }

    /// Runs it on a driver's connection, and returns the number of changed rows.
    pub(crate) async fn execute_on_sqlite(self, on: &mut SqliteConnection) -> Result<u64, Error> {
        Ok(self.statement.on_sqlite(on, Wanted::Count).await?.affected)
    }

    pub(crate) fn fetch_all<'c>(self, on: impl Into<Executor<'c>>) -> Answer<'c, Vec<T>> {
        let (running, read) = (self.statement.run(on.into(), Wanted::AllRows), self.read);
        running.map(move |outcome| outcome?.rows.into_iter().map(read).collect()).boxed()
    }

    pub(crate) fn fetch_optional<'c>(self, on: impl Into<Executor<'c>>) -> Answer<'c, Option<T>> {
        let (running, read) = (self.statement.run(on.into(), Wanted::FirstRow), self.read);
        running.map(move |outcome| outcome?.rows.pop().map(read).transpose()).boxed()
    }

    pub(crate) fn fetch_one<'c>(self, on: impl Into<Executor<'c>>) -> Answer<'c, T> {
        self.fetch_optional(on).map(|row| row?.ok_or(Error::RowNotFound)).boxed()
    }
}

/// The same steps for each driver, whose types have no common bound that is short to write.
macro_rules! run_on {
    ($connection:ident, $sql:expr, $statement:ident, $wanted:ident, $text:expr) => {{
        metrics::counter!("attestry_sql_statements_total").increment(1);
        let mut query = sqlx::query($sql).persistent($statement.is_cached);
        for value in $statement.values {
            query = match value {
                Value::Integer(integer) => query.bind(integer),
                Value::Text(text) => query.bind(text.map($text)),
                Value::Bytes(bytes) => query.bind(bytes),
            };
        }
        let (affected, rows) = match $wanted {
            Wanted::Nothing | Wanted::Count => {
                (query.execute($connection).await?.rows_affected(), Vec::new())
            }
            Wanted::FirstRow => (0, Vec::from_iter(query.fetch_optional($connection).await?)),
            Wanted::AllRows => (0, query.fetch_all($connection).await?),
        };
        Ok(Outcome { affected, rows: rows.into_iter().map(|row| Row(Arc::new(row))).collect() })
    }};
}

impl Statement {
    fn run(self, on: Executor<'_>, wanted: Wanted) -> Answer<'_, Outcome> {
        let pool = match on {
            Executor::Pool(pool) => pool,
            Executor::Connection(connection) => return self.on(connection, wanted),
        };
        Box::pin(async move {
            if let Some(member) = Member::current()
                && merge::is_mergeable(pool, &self, wanted)
                && let Some(outcome) = member.run(pool, self.clone(), wanted).await
            {
                return outcome;
            }
            self.alone(pool, wanted).await
        })
    }

    /// Runs it on a connection of the pool, without merging it with others.
    pub(super) async fn alone(self, pool: &Pool, wanted: Wanted) -> Result<Outcome, Error> {
        if let Pool::Sqlite(_, _, Some(direct)) = pool
            && self.is_cached
            && merge::is_short_read(&self, wanted)
        {
            // A loop of such reads would otherwise never let another task run.
            tokio::task::coop::consume_budget().await;
            if let Some(rows) = direct.read(&self, wanted) {
                return Ok(Outcome { affected: 0, rows });
            }
        }
        let mut session = match pool {
            Pool::Postgres { write_lock: Some(_), .. } => pool.begin().await?,
            _ if pool.is_replicated() && is_write(self.sql.as_str()) => pool.begin().await?,
            _ => pool.connection().await?,
        };
        let outcome = self.on(&mut session, wanted).await?;
        session.commit().await?;
        Ok(outcome)
    }

    pub(super) fn on(self, connection: &mut Connection, wanted: Wanted) -> Answer<'_, Outcome> {
        match connection {
            Connection::Any(pool) => self.run(Executor::Pool(pool), wanted),
            Connection::Sqlite(it) => self.on_sqlite(it, wanted).boxed(),
            Connection::SqliteTransaction(it, recording) => {
                match recording.as_mut().filter(|_| is_write(self.sql.as_str())) {
                    Some(recording) => self.recorded(it, recording, wanted).boxed(),
                    None => self.on_sqlite(it, wanted).boxed(),
                }
            }
            Connection::Postgres(session) => async move {
                let sql = AssertSqlSafe(dialect::for_postgres(self.sql.as_str())).into_sql_str();
                let text = sql.clone();
                session.run(text.as_str(), |it| self.on_postgres(it, sql, wanted).boxed()).await
            }
            .boxed(),
        }
    }

    async fn recorded(
        self,
        connection: &mut SqliteConnection,
        recording: &mut Recording,
        wanted: Wanted,
    ) -> Result<Outcome, Error> {
        let sql = self.sql.as_str();
        let (is_pragma, is_returning) = (sql.starts_with("PRAGMA"), sql.contains("RETURNING"));
        recording.begin_statement(sql, &self.values);
        // All rows are read, so that they can be counted.
        let all = if wanted == Wanted::Count { wanted } else { Wanted::AllRows };
        let outcome = self.on_sqlite(connection, all).await;
        let mut outcome = outcome.inspect_err(|_| recording.discard_statement())?;
        recording.end_statement(match all {
            Wanted::Count => (!is_pragma).then_some(outcome.affected),
            _ => is_returning.then_some(outcome.rows.len() as u64),
        });
        if wanted == Wanted::FirstRow {
            outcome.rows.truncate(1);
        }
        Ok(outcome)
    }

    async fn on_sqlite(
        self,
        connection: &mut SqliteConnection,
        wanted: Wanted,
    ) -> Result<Outcome, Error> {
        run_on!(connection, dialect::for_sqlite(self.sql), self, wanted, std::convert::identity)
    }

    async fn on_postgres(
        self,
        connection: &mut PgConnection,
        sql: SqlStr,
        wanted: Wanted,
    ) -> Result<Outcome, Error> {
        // PostgreSQL refuses NUL in text. A name that contains one must be "not found", not an error.
        run_on!(connection, sql, self, wanted, |text| text.replace('\0', "\u{fffd}"))
    }
}
