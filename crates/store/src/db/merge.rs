//! Runs one query for many lists of parameters, as one statement.
//!
//! On PostgreSQL, the parameters that differ become a table, `set_members`, to which the query is joined laterally. SQLite has
//! no round trips to save, so there the query is [prepared once](super::direct) and runs for each list.

use sqlx::{AssertSqlSafe, Error, SqlSafeStr as _};

use super::{
    Pool, Row, Value, dialect,
    query::{Outcome, Statement, Wanted},
    sets::SET_SIZE,
};

/// With more, a merged statement is slow to prepare, and the query already works on a set.
const PARAMETERS_MAX: usize = 64;

/// Whether a statement is a read that is worth merging, or a plain write.
pub(super) fn is_mergeable(pool: &Pool, statement: &Statement, wanted: Wanted) -> bool {
    let sql = statement.sql.as_str().trim_start();
    if wanted == Wanted::Count {
        return ["INSERT", "UPDATE", "DELETE"].iter().any(|verb| sql.starts_with(verb));
    }
    is_short_read(statement, wanted) && !matches!(pool, Pool::Sqlite(_, _, None))
}

/// Whether a statement is a read with few parameters.
pub(super) fn is_short_read(statement: &Statement, wanted: Wanted) -> bool {
    let sql = statement.sql.as_str().trim_start();
    let is_read =
        sql.starts_with("SELECT") || sql.starts_with("WITH") && !sql.contains("RETURNING");
    is_read && wanted != Wanted::Count && statement.values.len() <= PARAMETERS_MAX
}

/// Runs writes in one transaction. After the outer error, none has happened. A failed commit is each one's own error, because
/// it may have happened.
pub(super) async fn write(
    pool: &Pool,
    statements: Vec<Statement>,
) -> Result<Vec<Result<Outcome, Error>>, Error> {
    let statements = match <[Statement; 1]>::try_from(statements) {
        Ok([only]) => return Ok(vec![only.alone(pool, Wanted::Count).await]),
        Err(statements) => statements,
    };
    let (mut session, mut outcomes) = (pool.begin().await?, Vec::new());
    for statement in statements {
        outcomes.push(statement.on(&mut session, Wanted::Count).await?);
    }
    let failure = session.commit().await.err().map(|error| error.to_string());
    let settled = |outcome| match &failure {
        None => Ok(outcome),
        Some(reason) => Err(Error::Io(std::io::Error::other(reason.clone()))),
    };
    Ok(outcomes.into_iter().map(settled).collect())
}

/// Runs updates as one statement. See [`super::Query::update`] for their form.
pub(super) async fn update(pool: &Pool, statements: &[Statement]) -> Result<(), Error> {
    let Merged { table, query, values } = Merged::new(statements, Wanted::Nothing);
    let joined = query.replacen("WHERE", "FROM set_members WHERE", 1);
    let sql = AssertSqlSafe(format!("{table} {joined} AND set_member < ?")).into_sql_str();
    Statement { sql, values, is_cached: true }.alone(pool, Wanted::Count).await.map(drop)
}

/// The rows of each statement. All have the same SQL, and there are at most [`SET_SIZE`].
pub(super) async fn fetch(
    pool: &Pool,
    statements: Vec<Statement>,
    wanted: Wanted,
) -> Result<Vec<Vec<Row>>, Error> {
    let (mut distinct, mut places) = (Vec::<Statement>::new(), Vec::new());
    for statement in statements {
        places.push(distinct.iter().position(|it| it.values == statement.values).unwrap_or_else(
            || {
                distinct.push(statement);
                distinct.len() - 1
            },
        ));
    }
    let results = match (<[Statement; 1]>::try_from(distinct), pool) {
        (Ok([only]), _) => vec![only.alone(pool, wanted).await?.rows],
        (Err(distinct), Pool::Sqlite(_, _, Some(direct))) => {
            direct.read_all(distinct, wanted).await?
        }
        (Err(distinct), _) => fetch_joined(pool, &distinct, wanted).await?,
    };
    Ok(places.into_iter().map(|place| results[place].clone()).collect())
}

async fn fetch_joined(
    pool: &Pool,
    statements: &[Statement],
    wanted: Wanted,
) -> Result<Vec<Vec<Row>>, Error> {
    let Merged { table, query, values } = Merged::new(statements, wanted);
    let sql = format!(
        "{table} SELECT set_rows.*, set_member FROM set_members, LATERAL ({query}) AS set_rows WHERE set_member < ?"
    );
    let joined = Statement { sql: AssertSqlSafe(sql).into_sql_str(), values, is_cached: true };
    let mut results = vec![Vec::new(); statements.len()];
    for row in joined.alone(pool, Wanted::AllRows).await?.rows {
        results[usize::from(row.try_get::<u8, _>("set_member")?)].push(row);
    }
    Ok(results)
}

/// The parts of a merged statement, in the order of their parameters. The last parameter is the number of members.
struct Merged {
    table: String,
    query: String,
    values: Vec<Value>,
}

impl Merged {
    fn new(statements: &[Statement], wanted: Wanted) -> Self {
        let first = &statements[0];
        let differs =
            |at: &usize| statements.iter().any(|it| it.values.get(*at) != first.values.get(*at));
        let varying = Vec::from_iter((0..first.values.len()).filter(differs));
        // Each size is prepared separately, so there are only two.
        let size = if statements.len() <= 8 { 8 } else { SET_SIZE };
        let (mut rows, mut values) = (Vec::with_capacity(size), Vec::new());
        for (member, statement) in statements.iter().cycle().take(size).enumerate() {
            rows.push(format!("({member}{})", ",?".repeat(varying.len())));
            values.extend(varying.iter().filter_map(|at| statement.values.get(*at).cloned()));
        }
        let columns = String::from_iter(varying.iter().map(|at| format!(", set_{at}")));
        let table =
            format!("WITH set_members (set_member{columns}) AS (VALUES {})", rows.join(","));
        let mut query = dialect::with_parameters(first.sql.as_str(), |number| {
            let at = number.saturating_sub(1);
            if varying.contains(&at) {
                return format!("set_{at}");
            }
            values.extend(first.values.get(at).cloned());
            "?".to_owned()
        });
        // A limit makes PostgreSQL run a subquery as it is written, in its own order.
        if wanted != Wanted::Nothing
            && !query.rsplit(')').next().is_some_and(|end| end.contains("LIMIT"))
        {
            query += &format!(" LIMIT {}", if wanted == Wanted::FirstRow { 1 } else { i64::MAX });
        } else if wanted == Wanted::FirstRow {
            query = format!("SELECT * FROM ({query}) AS set_first LIMIT 1");
        }
        values.push(Value::Integer(Some(statements.len() as i64)));
        Self { table, query, values }
    }
}
