//! A site's database, which can return to an earlier state under the running service.

use std::path::{Path, PathBuf};

use attestry_proof::hash::Hash;
use sqlx::{
    AssertSqlSafe, ConnectOptions as _, Connection as _, PgConnection, SqliteConnection,
    sqlite::SqliteConnectOptions,
};

use crate::support::{
    TIMEOUT,
    postgres::{Cluster, Schema},
    postgres_proxy::Proxy,
};

const LEAVES: &str = "SELECT leaf_hash FROM entries ORDER BY leaf_index";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    Sqlite,
    /// A schema of the shared server, whose rows are put back.
    Postgres,
    /// A server of its own, which fails over to an asynchronous standby.
    PostgresWithStandby,
}

pub struct Database {
    ledger: PathBuf,
    postgres: Option<Postgres>,
}

pub struct Postgres {
    pub proxy: Proxy,
    pub schema: String,
    own: Option<Cluster>,
    has_standby: bool,
}

impl Postgres {
    pub fn cluster(&self) -> &Cluster {
        self.own.as_ref().unwrap_or_else(|| Cluster::shared())
    }

    pub fn primary_socket(&self) -> String {
        socket(self.cluster(), 5432)
    }

    pub fn standby_socket(&self) -> String {
        socket(self.cluster(), 1)
    }

    /// A connection to the primary, past the proxy.
    pub async fn connect(&self) -> PgConnection {
        let (home, schema) = (&self.cluster().home, &self.schema);
        let url = format!(
            "postgres://postgres@localhost:5432/postgres?host={home}&options=-csearch_path%3D{schema}"
        );
        PgConnection::connect(&url).await.unwrap()
    }

    /// Runs `statement` for each table, whose name is `%1$I`, on one snapshot. Like a standby's, the copy has no members.
    async fn for_each_table(&self, statement: &str) {
        let sql = format!(
            "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET LOCAL session_replication_role = replica;
             DO $$ DECLARE name text; BEGIN
             FOR name IN SELECT relname FROM pg_class WHERE relnamespace = current_schema()::regnamespace
                 AND relkind = 'r' AND relpersistence = 'p' LOOP EXECUTE format('{statement}', name);
             END LOOP; END $$"
        );
        sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut self.connect().await).await.unwrap();
    }
}

fn socket(cluster: &Cluster, port: u16) -> String {
    format!("{}/.s.PGSQL.{port}", cluster.home)
}

fn hashes(rows: Vec<Vec<u8>>) -> Vec<Hash> {
    rows.iter().map(|row| Hash::from_slice(row).unwrap()).collect()
}

impl Database {
    pub(super) fn start(engine: Engine, home: &Path) -> Self {
        let postgres = (engine != Engine::Sqlite).then(|| {
            let own = (engine == Engine::PostgresWithStandby).then(|| Cluster::start(None));
            let schema = if own.is_some() { "public".to_owned() } else { Schema::create().0 };
            let proxy =
                Proxy::start(socket(own.as_ref().unwrap_or_else(|| Cluster::shared()), 5432));
            Postgres { proxy, schema, own, has_standby: false }
        });
        Self { ledger: home.join("data/ledger.db"), postgres }
    }

    pub const fn postgres(&self) -> Option<&Postgres> {
        self.postgres.as_ref()
    }

    pub fn url(&self) -> Option<String> {
        let Postgres { proxy, schema, .. } = self.postgres()?;
        let (port, options) =
            (proxy.port, format!("application_name={schema}&options=-csearch_path%3D{schema}"));
        Some(format!("postgres://postgres@127.0.0.1:{port}/postgres?sslmode=disable&{options}"))
    }

    async fn sqlite(&self) -> SqliteConnection {
        let options = SqliteConnectOptions::new().filename(&self.ledger).foreign_keys(false);
        options.busy_timeout(TIMEOUT).connect().await.unwrap()
    }

    /// The leaf hash of every entry.
    pub async fn leaves(&self) -> Vec<Hash> {
        hashes(match self.postgres() {
            Some(postgres) => {
                sqlx::query_scalar(LEAVES).fetch_all(&mut postgres.connect().await).await.unwrap()
            }
            None => sqlx::query_scalar(LEAVES).fetch_all(&mut self.sqlite().await).await.unwrap(),
        })
    }

    /// The same in another data directory.
    pub async fn leaves_in(data: &Path) -> Vec<Hash> {
        Self { ledger: data.join("ledger.db"), postgres: None }.leaves().await
    }

    /// Keeps the present state for [`Database::roll_back`]. A standby keeps the first one.
    pub async fn save(&mut self) {
        match &mut self.postgres {
            None => {
                let saved = self.ledger.with_file_name("../saved.db");
                let _absent = std::fs::remove_file(&saved);
                let copy = sqlx::query("VACUUM INTO ?").bind(saved.to_str().unwrap());
                copy.execute(&mut self.sqlite().await).await.unwrap();
            }
            Some(Postgres { own: Some(cluster), has_standby, .. }) => {
                if !std::mem::replace(has_standby, true) {
                    cluster.run("replica");
                    cluster.run("detach");
                }
            }
            Some(postgres) => {
                let saved = format!("{}_saved", postgres.schema);
                postgres.cluster().run(&format!("SET client_min_messages = error; DROP SCHEMA IF EXISTS {saved} CASCADE; CREATE SCHEMA {saved}"));
                postgres
                    .for_each_table(&format!("CREATE UNLOGGED TABLE {saved}.%1$I AS TABLE %1$I"))
                    .await;
            }
        }
    }

    /// Returns to the saved state, and returns the leaves from before.
    pub async fn roll_back(&mut self) -> Vec<Hash> {
        let Some(postgres) = self.postgres() else { return self.roll_back_sqlite().await };
        postgres.proxy.point_at(String::new());
        postgres.proxy.cut();
        let schema = &postgres.schema;
        // A commit that was on its way ends first.
        postgres.cluster().run(&format!(
            "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = '{schema}'"
        ));
        let leaves = self.leaves().await;
        if postgres.own.is_some() {
            postgres.cluster().run("promote");
        } else {
            let restore = format!(
                "DELETE FROM %1$I; INSERT INTO %1$I OVERRIDING SYSTEM VALUE TABLE {schema}_saved.%1$I"
            );
            postgres.for_each_table(&restore).await;
        }
        postgres.proxy.point_at(postgres.primary_socket());
        self.postgres.as_mut().unwrap().has_standby = false;
        leaves
    }

    /// In place and in one transaction, as the shell's `.restore` does.
    async fn roll_back_sqlite(&self) -> Vec<Hash> {
        let mut connection = self.sqlite().await;
        let saved = self.ledger.with_file_name("../saved.db");
        sqlx::query("ATTACH ? AS saved")
            .bind(saved.to_str().unwrap())
            .execute(&mut connection)
            .await
            .unwrap();
        let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await.unwrap();
        let leaves = sqlx::query_scalar(LEAVES).fetch_all(&mut *transaction).await.unwrap();
        let schema = "SELECT type, name, sql FROM main.sqlite_schema WHERE type IN ('table', 'trigger') AND name NOT LIKE 'sqlite%'";
        let objects: Vec<(String, String, String)> =
            sqlx::query_as(schema).fetch_all(&mut *transaction).await.unwrap();
        let (mut before, mut copy, mut after) = (String::new(), String::new(), String::new());
        for (kind, name, definition) in objects {
            if kind == "trigger" {
                before += &format!("DROP TRIGGER main.{name};");
                after += &format!("{definition};");
            } else {
                copy += &format!(
                    "DELETE FROM main.{name}; INSERT INTO main.{name} SELECT * FROM saved.{name};"
                );
            }
        }
        sqlx::raw_sql(AssertSqlSafe(before + &copy + &after))
            .execute(&mut *transaction)
            .await
            .unwrap();
        transaction.commit().await.unwrap();
        hashes(leaves)
    }
}

impl Drop for Postgres {
    /// Hundreds of schedules would fill the shared server's disk.
    fn drop(&mut self) {
        if self.own.is_none() && !std::thread::panicking() {
            let schema = &self.schema;
            self.cluster().run(&format!("SET client_min_messages = error; DROP SCHEMA IF EXISTS {schema}, {schema}_saved CASCADE"));
        }
    }
}
