//! Compares two copies of a database, table by table.

use std::{collections::BTreeMap, path::Path};

use attestry_proof::hash::Hash;
use futures_util::TryStreamExt as _;
use sqlx::{AssertSqlSafe, Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};

use crate::ledger::StoreError;

/// The tables whose rows differ. It leaves out the position in the chain, and the root key, which each copy wraps differently.
///
/// # Errors
/// A file cannot be read.
pub async fn differing_tables(one: &Path, other: &Path) -> Result<Vec<String>, StoreError> {
    let (one, other) = tokio::try_join!(digests(one), digests(other))?;
    let only_in_other = other.keys().filter(|name| !one.contains_key(*name));
    let differing = one.keys().filter(|name| one.get(*name) != other.get(*name));
    Ok(differing.chain(only_in_other).cloned().collect())
}

/// For each table, the sum of its rows' hashes, which does not depend on their order.
async fn digests(file: &Path) -> Result<BTreeMap<String, u128>, sqlx::Error> {
    const TABLES: &str = "SELECT own.name, group_concat(format('typeof(\"%w\"), hex(\"%w\")', c.name, c.name))
        FROM sqlite_schema own, pragma_table_info(own.name) c
        WHERE own.type = 'table' AND own.name NOT IN ('_sqlx_migrations', 'replica_state', 'replica_queue')
        GROUP BY own.name UNION ALL SELECT 'pragma_user_version', 'user_version'";
    let options = SqliteConnectOptions::new().filename(file).pragma("query_only", "on");
    let mut connection = SqliteConnection::connect_with(&options).await?;
    let mut transaction = connection.begin().await?;
    let tables: Vec<(String, String)> = sqlx::query_as(TABLES).fetch_all(&mut *transaction).await?;
    let mut digests = BTreeMap::new();
    for (table, columns) in tables {
        let filter = if table == "key_nodes" { "WHERE level < 2" } else { "" };
        let sql = format!("SELECT concat_ws(' ', {columns}) FROM \"{table}\" {filter}");
        let rows = sqlx::query_scalar(AssertSqlSafe(sql)).fetch(&mut *transaction);
        let sum = rows.try_fold(0_u128, async |sum, row: String| {
            let half = Hash::of(row.as_bytes()).0.first_chunk().copied().unwrap_or_default();
            Ok(sum.wrapping_add(u128::from_be_bytes(half)))
        });
        digests.insert(table, sum.await?);
    }
    transaction.rollback().await?;
    connection.close().await?;
    Ok(digests)
}
