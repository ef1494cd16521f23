//! Restores from a backup and a replica alone, and compares the result with the original, table by table.

use std::{
    fs,
    path::{Path, PathBuf},
};

use attestry_remote::{Bucket, S3Settings};
use futures_util::TryStreamExt as _;
use object_store::ObjectStoreExt as _;
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, sqlite::SqliteConnectOptions};
use tempfile::TempDir;

use crate::cli::support::{DONE, attestry, names, text};

/// Where a replica is.
#[derive(Clone)]
pub struct Place {
    /// A directory or a bucket's URL.
    pub location: String,
    /// What reaches that bucket.
    pub variables: Vec<(&'static str, String)>,
}

impl Place {
    pub fn directory(path: &Path) -> Self {
        Self { location: text(path).to_owned(), variables: Vec::new() }
    }

    /// A restore takes its replica over, so a rehearsal needs a copy.
    async fn copy_to(&self, target: &Path) {
        if !self.location.contains("://") {
            // The head first, so that it is not ahead of the segments. A write in progress has a `#` in its name.
            let source = Path::new(&self.location);
            fs::create_dir_all(target).unwrap();
            fs::copy(source.join("head"), target.join("head")).unwrap();
            for name in names(source).into_iter().filter(|it| it != "head" && !it.contains('#')) {
                fs::create_dir_all(target.join(&name).parent().unwrap()).unwrap();
                fs::copy(source.join(&name), target.join(&name)).unwrap();
            }
            return;
        }
        let variable =
            |name: &str| self.variables.iter().find(|it| it.0 == name).map(|it| it.1.clone());
        let settings = S3Settings::from_variables(&variable, false).unwrap();
        let store = Bucket::new("the replica", &self.location, &settings).unwrap().objects();
        let copy = async |name: object_store::path::Path| {
            let path = target.join(name.as_ref());
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, store.get(&name).await.unwrap().bytes().await.unwrap()).unwrap();
        };
        copy("head".into()).await;
        copy("owner".into()).await;
        for file in store.list(None).try_collect::<Vec<_>>().await.unwrap() {
            if file.location.as_ref() != "head" {
                copy(file.location).await;
            }
        }
    }
}

/// A restore onto an empty machine.
pub struct Rehearsal {
    home: TempDir,
}

impl Rehearsal {
    /// Requires that nothing is lost, that the log keeps its name, and that every file decrypts.
    pub async fn of(replica: &Place, backups: &Path, keys: &Path) -> Self {
        let home = tempfile::tempdir().unwrap();
        let [data, copy] = ["data", "replica"].map(|name| home.path().join(name));
        replica.copy_to(&copy).await;
        let source = ["--from", text(backups), "--keys-from", text(keys), "--replica", text(&copy)];
        let restore = [&["--json", "restore", "--data", text(&data)], &source[..]].concat();
        let report = attestry(&restore).exits(DONE).json();
        let is_whole = ["succession", "damage"].iter().all(|it| report[it].is_null());
        assert!(
            is_whole && report["replica"].is_object() && report["replica"]["gap"].is_null(),
            "{report}"
        );
        Self { home }
    }

    pub fn data(&self) -> PathBuf {
        self.home.path().join("data")
    }

    /// The tables that differ from those in this data directory.
    pub async fn differences(&self, original: &Path) -> Vec<String> {
        let mut differences = Vec::new();
        for file in ["ledger.db", "keyring.db"] {
            differences
                .extend(differing_tables(&self.data().join(file), &original.join(file)).await);
        }
        differences
    }
}

async fn differing_tables(restored: &Path, original: &Path) -> Vec<String> {
    const TABLES: &str = "SELECT name FROM original.sqlite_schema WHERE type = 'table'
        AND name NOT IN ('_sqlx_migrations', 'replica_state', 'replica_queue')";
    let mut connection = SqliteConnectOptions::new().filename(restored).connect().await.unwrap();
    sqlx::query("ATTACH ? AS original")
        .bind(text(original))
        .execute(&mut connection)
        .await
        .unwrap();
    let tables: Vec<String> = sqlx::query_scalar(TABLES).fetch_all(&mut connection).await.unwrap();
    assert!(tables.len() >= 5, "{tables:?}");
    let mut differences = Vec::new();
    for table in tables {
        // Each machine wraps the root key under its own key.
        let rows = if table == "key_nodes" { "WHERE level < 2" } else { "" };
        let [ours, theirs] =
            ["main", "original"].map(|it| format!("SELECT * FROM {it}.{table} {rows}"));
        let differs = format!(
            "SELECT EXISTS ({ours} EXCEPT {theirs}) OR EXISTS ({theirs} EXCEPT {ours})
             OR (SELECT count(*) FROM ({ours})) <> (SELECT count(*) FROM ({theirs}))"
        );
        if sqlx::query_scalar(AssertSqlSafe(differs)).fetch_one(&mut connection).await.unwrap() {
            differences.push(table);
        }
    }
    let mut versions: Vec<i64> = Vec::new();
    for pragma in ["PRAGMA main.user_version", "PRAGMA original.user_version"] {
        versions.push(sqlx::query_scalar(pragma).fetch_one(&mut connection).await.unwrap());
    }
    differences.extend((versions[0] != versions[1]).then(|| "user_version".to_owned()));
    connection.close().await.unwrap();
    differences
}
