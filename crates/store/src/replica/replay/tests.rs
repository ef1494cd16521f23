use sqlx::{
    SqlSafeStr as _,
    migrate::{Migration, MigrationType},
};

use super::*;
use crate::{
    db::Pool,
    replica::{capture::Capture, differing_tables, state},
    snapshot::copy_sqlite,
};

/// The keyring's migrations, and one of a later release that renames a table.
fn upgraded() -> Migrator {
    let mut steps = Database::Keyring.migrations().migrations.into_owned();
    let sql = "ALTER TABLE pending_steps RENAME TO steps".into_sql_str();
    steps.push(Migration::new(9000, "later".into(), MigrationType::Simple, sql, false));
    Migrator::with_migrations(steps)
}

/// A pair of databases with a replica, and a backup of them.
struct Scene {
    _directory: tempfile::TempDir,
    live: Files,
    copy: Files,
    keys: KeyPair,
}

impl Scene {
    async fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let [live, copy] = ["live", "copy"]
            .map(|name| [0, 1].map(|at| directory.path().join(format!("{name}{at}.db"))));
        for database in Database::BOTH {
            let pool = pool::open(&live[database as usize], PoolRole::Writer).await.unwrap();
            database.migrations().run(&pool).await.unwrap();
            pool.close().await;
        }
        state::write(&live, Some(&state::Position::start(Uuid::max()))).await.unwrap();
        let keys = KeyPair::generate().unwrap();
        state::hand_over(&live, &keys).await.unwrap();
        for (from, to) in live.iter().zip(&copy) {
            copy_sqlite(from, to).await.unwrap();
        }
        Self { _directory: directory, live, copy, keys }
    }

    async fn keyring(&self, migrations: Migrator) -> Pool {
        let pool = pool::open(&self.live[1], PoolRole::Keyring).await.unwrap();
        migrations.run(&pool).await.unwrap();
        let capture = Capture::of(Database::Keyring, &pool).await.unwrap();
        Pool::Sqlite(pool, Some(capture), None)
    }

    async fn replay(&self, keys: &KeyPair) -> Replay {
        Replay::open(&self.copy, Uuid::max(), [0; 2], keys).await.unwrap()
    }
}

async fn queued(pool: &Pool) -> Vec<Queued> {
    let query = db::query_as::<(i64, Vec<u8>)>("SELECT * FROM replica_queue ORDER BY sequence");
    let rows = query.fetch_all(pool).await.unwrap().into_iter();
    let database = Database::Keyring;
    rows.map(|(at, record)| Queued { database, sequence: at.cast_unsigned(), record }).collect()
}

async fn insert(pool: &Pool, name: &str) {
    db::query("INSERT INTO pending_steps VALUES (?)").bind(name).execute(pool).await.unwrap();
}

#[tokio::test]
async fn a_replay_follows_new_keys_and_an_upgrade_and_skips_what_was_undone() {
    let scene = Scene::new().await;
    let before = scene.keyring(Database::Keyring.migrations()).await;
    insert(&before, "é\0").await;
    let mut kept = before.begin().await.unwrap();
    let add = |name| db::query("INSERT INTO pending_steps VALUES (?)").bind(name);
    assert!(add("é\0").execute(&mut *kept).await.is_err());
    add("kept").execute(&mut *kept).await.unwrap();
    kept.commit().await.unwrap();
    add("undone").execute(&mut *before.begin().await.unwrap()).await.unwrap();
    add("alone").execute(&mut *before.acquire().await.unwrap()).await.unwrap();
    db::query("PRAGMA user_version = 7").execute(&before).await.unwrap();
    before.close().await;
    let later_keys = KeyPair::generate().unwrap();
    state::hand_over(&scene.live, &later_keys).await.unwrap();
    let after = scene.keyring(upgraded()).await;
    let delete = db::query("DELETE FROM steps WHERE name = 'kept' RETURNING name");
    delete.fetch_one(&after).await.unwrap();
    let records = queued(&after).await;
    assert_eq!(records.len(), 6);

    let mut replay = scene.replay(&later_keys).await;
    let refused = replay.apply(&records[0]).await;
    assert!(matches!(refused, Err(ReplayError::Broken(_))), "a later backup reads nothing earlier");
    replay.finish().await.unwrap();

    let mut replay = scene.replay(&scene.keys).await;
    for record in &records[..5] {
        replay.apply(record).await.unwrap();
    }
    assert!(matches!(replay.apply(&records[5]).await, Err(ReplayError::Newer)));
    replay.targets[1].migrations = upgraded();
    replay.apply(&records[5]).await.unwrap();
    replay.commit().await.unwrap();
    let replayed = replay.finish().await.unwrap();
    assert_eq!(replayed.sequences, [0, 6]);
    assert_eq!(replayed.recipients[1].as_deref(), Some(later_keys.public()));
    assert_eq!(differing_tables(&scene.live[1], &scene.copy[1]).await.unwrap(), [""; 0]);
}

#[tokio::test]
async fn a_gap_or_an_uncaptured_write_ends_the_replay_at_the_last_commit() {
    let scene = Scene::new().await;
    let live = scene.keyring(Database::Keyring.migrations()).await;
    insert(&live, "first").await;
    insert(&live, "second").await;
    let uncaptured = sqlx::query("INSERT INTO pending_steps VALUES ('hidden')");
    uncaptured.execute(live.sqlite().unwrap()).await.unwrap();
    db::query("DELETE FROM pending_steps").execute(&live).await.unwrap();
    let records = queued(&live).await;

    let mut replay = scene.replay(&scene.keys).await;
    assert!(replay.apply(&records[1]).await.unwrap_err().to_string().contains("missing"));
    replay.apply(&records[0]).await.unwrap();
    replay.commit().await.unwrap();
    replay.apply(&records[1]).await.unwrap();
    assert!(replay.apply(&records[2]).await.unwrap_err().to_string().contains("does not fit"));
    assert_eq!(replay.finish().await.unwrap().sequences, [0, 1]);
    assert_eq!(differing_tables(&scene.live[1], &scene.copy[1]).await.unwrap(), ["pending_steps"]);
}

#[tokio::test]
async fn a_backup_with_a_transaction_that_the_chain_replaced_is_not_continued() {
    let scene = Scene::new().await;
    let live = scene.keyring(Database::Keyring.migrations()).await;
    insert(&live, "never shipped").await;
    let own = queued(&live).await.remove(0);
    live.close().await;
    let mut replay = Replay::open(&scene.live, Uuid::max(), [0, 1], &scene.keys).await.unwrap();
    replay.apply(&own).await.unwrap();
    let refused = replay.apply(&Queued { record: b"another".to_vec(), ..own }).await;
    assert!(matches!(refused, Err(ReplayError::Foreign)));
}
