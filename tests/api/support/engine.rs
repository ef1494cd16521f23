//! Which engine a test's service uses: SQLite, or PostgreSQL if `TEST_ENGINE=postgres`. With `node`, it also
//! runs as one node of several.

use std::{cell::Cell, fs, path::Path};

use attestry::{
    app::database::{connect, migrate},
    config::Storage,
    store::postgres::Database,
};

use crate::api::postgres::Schema;

/// Beside the data directory of a service on PostgreSQL: the name of its schema.
const SCHEMA_FILE: &str = "schema";

thread_local! {
    static NEEDS_SQLITE: Cell<bool> = const { Cell::new(false) };
    static NEEDS_POSTGRES: Cell<bool> = const { Cell::new(false) };
}

/// For a test that reads, copies or damages the SQLite files. Call it first.
pub fn stay_on_sqlite() {
    NEEDS_SQLITE.set(true);
}

/// For a test that needs PostgreSQL whatever the engine is. Call it first.
pub fn run_on_postgres() {
    NEEDS_POSTGRES.set(true);
}

/// Gives a test's directory a schema of its own, if tests run on PostgreSQL, and migrates any log in it.
pub async fn assign(directory: &Path) {
    match std::env::var("TEST_ENGINE").as_deref() {
        _ if NEEDS_POSTGRES.get() => {}
        Ok("postgres" | "node") if !NEEDS_SQLITE.get() => {}
        Ok("postgres" | "node" | "sqlite") | Err(_) => return,
        Ok(other) => panic!("TEST_ENGINE={other} is not sqlite, postgres or node"),
    }
    let (schema, storage) = (Schema::create(), Storage::new(directory.join("data"), None));
    fs::write(directory.join(SCHEMA_FILE), &schema.0).unwrap();
    if storage.ledger().exists() {
        let migrated = migrate(&storage, &schema.address(), &|_, _| {}).await.unwrap();
        fs::remove_dir_all(migrated.set_aside).unwrap();
    }
}

/// The schema of a directory's service, if that is on PostgreSQL.
pub fn schema_of(storage: &Storage) -> Option<Schema> {
    fs::read_to_string(storage.data.with_file_name(SCHEMA_FILE)).ok().map(Schema)
}

/// The PostgreSQL database of a directory, if it has one.
pub async fn database(storage: &Storage) -> Option<Database> {
    let address = schema_of(storage).map(|schema| schema.address());
    if let Some(address) = &address
        && std::env::var("TEST_ENGINE").is_ok_and(|engine| engine == "node")
    {
        return Some(Database::join(address).await.unwrap());
    }
    connect(storage, address.as_ref()).await.unwrap()
}

/// Gives a copy of a running service's directory a copy of its database.
pub async fn copy_database(storage: &Storage) {
    let Some(Schema(original)) = schema_of(storage) else { return };
    let copy = Schema::create();
    let database = Database::claim(&copy.address()).await.unwrap();
    database.open(&storage.data).await.unwrap().close().await;
    copy.execute(&format!(
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET session_replication_role = replica;
         DO $$ DECLARE name text; BEGIN
         FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = current_schema() LOOP
             EXECUTE format('DELETE FROM %1$I; INSERT INTO %1$I OVERRIDING SYSTEM VALUE SELECT * FROM {original}.%1$I', name);
         END LOOP; END $$"
    ));
    fs::write(storage.data.with_file_name(SCHEMA_FILE), &copy.0).unwrap();
}
