//! What only PostgreSQL has: its own schema, the claim on a database, and the import from SQLite.

use std::collections::BTreeSet;

use attestry::store::{
    ledger::Ledger,
    postgres::{Contents, Database},
    sqlite::{keyring::SqliteKeyring, ledger::SqliteLedger},
};
use sqlx::{Connection as _, PgConnection, SqliteConnection};
use uuid::Uuid;

use crate::store::{
    cluster::Schema,
    engine::{Engine as _, Postgres},
};

async fn refusal(schema: &Schema) -> String {
    Database::claim(&schema.address()).await.err().unwrap().to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn both_engines_have_the_same_columns_indexes_and_triggers() {
    const SQLITE: &str = "SELECT name FROM sqlite_schema WHERE type IN ('index', 'trigger') AND sql IS NOT NULL
        UNION SELECT own.name || '.' || part.name || ' ' || part.type
        FROM sqlite_schema AS own, pragma_table_info(own.name) AS part
        WHERE own.type = 'table' AND own.name NOT LIKE 'replica%' AND own.name NOT IN ('_sqlx_migrations', 'sqlite_sequence', 'pending_steps')";
    const POSTGRES: &str = "SELECT indexname::text FROM pg_indexes WHERE schemaname = current_schema()
            AND indexname NOT IN (SELECT conname FROM pg_constraint)
        UNION SELECT trigger_name::text FROM information_schema.triggers WHERE trigger_schema = current_schema()
        UNION SELECT table_name || '.' || column_name || ' ' ||
            CASE data_type WHEN 'bigint' THEN 'INTEGER' WHEN 'bytea' THEN 'BLOB' ELSE upper(data_type) END
        FROM information_schema.columns WHERE table_schema = current_schema() AND column_name <> 'rowid'
            AND table_name NOT IN ('attestry_migrations', 'keyring_state', 'pending_import', 'uncleared_members')";
    let directory = tempfile::tempdir().unwrap();
    SqliteLedger::open(&directory.path().join("ledger.db")).await.unwrap().close().await;
    SqliteKeyring::open(&directory.path().join("keyring.db")).await.unwrap().close().await;
    let mut sqlite = BTreeSet::<String>::new();
    for file in ["ledger.db", "keyring.db", "tokens.db"] {
        let path = directory.path().join(file);
        let mut connection = SqliteConnection::connect(path.to_str().unwrap()).await.unwrap();
        sqlite.extend(
            sqlx::query_scalar::<_, String>(SQLITE).fetch_all(&mut connection).await.unwrap(),
        );
    }
    let engine = Postgres::fresh().await;
    engine.open().await;
    let mut connection = PgConnection::connect(&engine.schema.url()).await.unwrap();
    let postgres: Vec<String> =
        sqlx::query_scalar(POSTGRES).fetch_all(&mut connection).await.unwrap();
    let mut postgres = BTreeSet::from_iter(postgres);
    // Only PostgreSQL serves several nodes.
    postgres.retain(|name| !name.starts_with("cluster_"));
    assert!(sqlite.len() > 300, "{sqlite:?}");
    assert_eq!(Vec::from_iter(sqlite.symmetric_difference(&postgres)), Vec::<&String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_index_and_a_disabled_trigger_are_found() {
    let engine = Postgres::fresh().await;
    engine.open().await;
    assert_eq!(engine.audit().await.integrity(10).await.unwrap(), [""; 0]);
    engine.schema.execute("DROP INDEX entries_by_statement; ALTER TABLE files DISABLE TRIGGER flags_end_with_their_file");
    let expected = ["entries_by_statement", "flags_end_with_their_file"];
    let expected = expected.map(|name| format!("{name} is missing, invalid or disabled"));
    assert_eq!(engine.audit().await.integrity(10).await.unwrap(), expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_database_in_use_or_of_another_program_or_version_is_refused() {
    let (schema, directory) = (Schema::create(), tempfile::tempdir().unwrap());
    schema.execute("CREATE TABLE invoices (id int)");
    assert!(refusal(&schema).await.contains("another program's tables"));
    schema.execute("DROP TABLE invoices");

    let database = Database::claim(&schema.address()).await.unwrap();
    let stores = database.open(directory.path()).await.unwrap();
    stores.ledger().ping().await.unwrap();
    // As after a restart of the server: only a pool is connected.
    drop(database);
    assert!(refusal(&schema).await.contains("another Attestry process"));
    stores.close().await;

    schema.execute("INSERT INTO attestry_migrations SELECT 9999, description, installed_on, success, checksum, 0 FROM attestry_migrations LIMIT 1");
    assert!(refusal(&schema).await.contains("newer version"));
    assert!(refusal(&Schema("absent".to_owned())).await.contains("cannot create tables"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_process_that_lost_its_sessions_stays_out_while_another_has_the_database() {
    let case = async |was_node: bool, is_rival_node: bool| {
        let (schema, directory) = (Schema::create(), tempfile::tempdir().unwrap());
        let enter = async |is_node: bool| match is_node {
            true => Database::join(&schema.address()).await.unwrap(),
            false => Database::claim(&schema.address()).await.unwrap(),
        };
        let first = enter(was_node).await;
        let audit = first.audit();
        first.open(directory.path()).await.unwrap().close().await;
        drop(first);

        let rival = enter(is_rival_node).await;
        let mut read = std::pin::pin!(audit.keys.orders_carried_out());
        let early = tokio::time::timeout(std::time::Duration::from_secs(2), &mut read).await;
        assert!(early.is_err(), "{was_node}, {is_rival_node}");
        drop(rival);
        read.await.unwrap();
    };
    tokio::join!(case(false, false), case(false, true), case(true, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_with_a_nul_is_not_found() {
    let engine = Postgres::fresh().await;
    let ledger = engine.open().await;
    assert!(ledger.people().program("main").await.unwrap().is_some());
    assert!(ledger.people().program("main\0").await.unwrap().is_none());
}

/// Appends entries, each about a submission of its own.
async fn grow(directory: &std::path::Path, entries: std::ops::Range<u64>) {
    let ledger = SqliteLedger::open(&directory.join("ledger.db")).await.unwrap();
    let candidates: Vec<_> = entries.map(crate::store::candidates::candidate).collect();
    ledger.append_batch(Uuid::new_v4(), 1, &candidates).await.unwrap();
    ledger.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_resumes_and_follows_a_source_that_has_changed() {
    let (schema, directory) = (Schema::create(), tempfile::tempdir().unwrap());
    let (ledger, keyring) =
        (directory.path().join("ledger.db"), directory.path().join("keyring.db"));
    let claim = async || Database::claim(&schema.address()).await.unwrap();
    grow(directory.path(), 0..700).await;
    let first = claim().await.import(&ledger, &keyring, &|_, _| {}).await.unwrap();
    assert_eq!(first.head.size.0, 700);
    assert_eq!(claim().await.contents(), Contents::Import);

    // The copy lacks the end of one table and has a wrong row in another, and the service ran again meanwhile.
    schema.execute(
        "DELETE FROM entries WHERE leaf_index >= 600; UPDATE payloads SET body = 'wrong' WHERE leaf_index = 300;
         CREATE FUNCTION kept() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''copied twice''; END';
         CREATE TRIGGER kept BEFORE DELETE ON entries FOR EACH ROW WHEN (OLD.leaf_index < 512) EXECUTE FUNCTION kept()",
    );
    grow(directory.path(), 700..800).await;

    let other = tempfile::tempdir().unwrap();
    grow(other.path(), 1..5).await;
    let (other_ledger, other_keyring) =
        (other.path().join("ledger.db"), other.path().join("keyring.db"));
    let refused = claim().await.import(&other_ledger, &other_keyring, &|_, _| {}).await;
    assert!(refused.unwrap_err().to_string().contains("part of another log"));

    let database = claim().await;
    let second = database.import(&ledger, &keyring, &|_, _| {}).await.unwrap();
    database.finish_import().await.unwrap();
    let source = SqliteLedger::open(&ledger).await.unwrap();
    let stores = database.open(directory.path()).await.unwrap();
    assert_eq!((second.head.size.0, Some(second.head)), (800, source.head().await.unwrap()));
    let all: Vec<_> = (0..800).map(attestry_proof::size::LeafIndex).collect();
    assert_eq!(
        stores.ledger().entries(all[0], 800).await.unwrap(),
        source.entries(all[0], 800).await.unwrap()
    );
    assert_eq!(stores.ledger().payloads(&all).await.unwrap(), source.payloads(&all).await.unwrap());
    stores.close().await;
    drop(database);
    assert_eq!(claim().await.contents(), Contents::Log);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_differs_is_not_accepted() {
    let (engine, directory) = (Postgres::fresh().await, tempfile::tempdir().unwrap());
    engine.open().await;
    engine.schema.execute(
        "CREATE FUNCTION spoil() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.issued_at = NEW.issued_at + 1; RETURN NEW; END';
         CREATE TRIGGER spoil BEFORE INSERT ON entries FOR EACH ROW WHEN (NEW.leaf_index = 3) EXECUTE FUNCTION spoil()",
    );
    grow(directory.path(), 0..5).await;
    let (ledger, keyring) =
        (directory.path().join("ledger.db"), directory.path().join("keyring.db"));
    let refused = engine.database.import(&ledger, &keyring, &|_, _| {}).await.unwrap_err();
    assert!(refused.to_string().contains("table entries differs"), "{refused}");
}
