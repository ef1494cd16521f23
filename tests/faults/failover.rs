//! A database that loses entries, turns into a standby, or is behind a pooler.

use attestry::store::postgres::{Address, Database};

use super::{
    observer::{Observer, require_stopped},
    site::{Engine, Site, Stores},
};
use crate::{
    cli::support::{DONE, REFUSED, USAGE, attestry, text},
    support::{daemon::Daemon, postgres::Cluster, wait::eventually},
};

/// The database returns to a state from before a withdrawal, under the running service.
async fn a_rollback_stops_the_service_and_a_successor_keeps_the_withdrawal(
    engine: Engine,
    stores: Stores,
) {
    let mut site = Site::start(engine, stores).await;
    let (mut observer, item) = (Observer::of(&site), site.cast.cleared[0]);
    assert!(observer.check_release(&site, "0").await);
    site.database.save().await;
    assert!(observer.withdraw(&site, item).await);
    let acknowledged = site.database.roll_back().await;
    let restored = site.database.leaves().await;

    // Enough to outgrow what was lost, if they were accepted.
    for _ in restored.len()..=acknowledged.len() {
        assert!(!observer.attest(&site).await);
    }
    require_stopped(&site).await;
    assert!(observer.is_on(&acknowledged));
    assert_eq!(site.database.leaves().await, restored, "nothing was added to the old state");
    assert!(site.node(0).operators_log().contains("rollback: "));
    site.kill_all();
    assert!(site.run(&["fsck"]).exits(REFUSED).stdout.contains("rollback"));

    let done = site.run(&["restore", "--successor", "log.test/second", "--yes"]).exits(DONE).json();
    assert_eq!(done["applied"]["withdrawals"], 1, "{done}");
    site.run(&["fsck"]).exits(DONE);
}

#[tokio::test(flavor = "multi_thread")]
async fn sqlite_is_restored_under_the_service() {
    a_rollback_stops_the_service_and_a_successor_keeps_the_withdrawal(
        Engine::Sqlite,
        Stores::Local,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn postgresql_fails_over_to_an_asynchronous_standby() {
    a_rollback_stops_the_service_and_a_successor_keeps_the_withdrawal(
        Engine::PostgresWithStandby,
        Stores::Local,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_never_saw_the_lost_entries_learns_of_them_from_the_guard() {
    let mut site = Site::start(Engine::Postgres, Stores::Remote).await;
    let (mut observer, item) = (Observer::of(&site), site.cast.cleared[0]);
    site.node(1).signal("STOP");
    site.database.save().await;
    eventually("the withdrawal", async || observer.withdraw(&site, item).await.then_some(())).await;
    site.kill(0);
    site.database.roll_back().await;
    let guard = site.guard_bytes();
    site.node(1).signal("CONT");
    site.ask(1);
    observer.check_reads(&site).await;
    eventually("the stop", async || (site.get("/health/live").await.status == 503).then_some(()))
        .await;
    require_stopped(&site).await;
    assert_eq!(site.guard_bytes(), guard);
}

/// A restart makes the commits visible that were waiting for the standby.
#[tokio::test(flavor = "multi_thread")]
async fn a_commit_that_the_synchronous_standby_lacks_is_not_acknowledged_after_a_restart() {
    const WAITING: &str =
        "SELECT EXISTS (SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep')";
    let site = Site::start(Engine::PostgresWithStandby, Stores::Local).await;
    let (mut observer, postgres) = (Observer::of(&site), site.database.postgres().unwrap());
    let require_standby = |names: &str| {
        postgres.cluster().run(&format!("ALTER SYSTEM SET synchronous_standby_names = '{names}'"));
        postgres.cluster().run("SELECT pg_reload_conf()");
    };
    let is_waiting = async || {
        let is_waiting: bool =
            sqlx::query_scalar(WAITING).fetch_one(&mut postgres.connect().await).await.unwrap();
        is_waiting.then_some(())
    };
    let (guard, before) = (site.guard_bytes(), site.database.leaves().await.len());

    // The standby goes missing while the entry is being written, so no other write can be the one that waits.
    postgres.cluster().run(
"CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NULL; END';
             CREATE TRIGGER pause AFTER INSERT ON entries FOR EACH STATEMENT EXECUTE FUNCTION pause()");
    let mut lock = postgres.connect().await;
    sqlx::query("SELECT pg_advisory_lock(7)").execute(&mut lock).await.unwrap();
    let restart = async {
        let is_paused = async || {
            let paused = sqlx::query("SELECT 1 FROM pg_locks WHERE objid = 7 AND NOT granted");
            paused.fetch_optional(&mut postgres.connect().await).await.unwrap()
        };
        eventually("the entry to be written", is_paused).await;
        require_standby("missing");
        eventually("the setting to apply", async || {
            let mut probe = postgres.connect().await;
            let names: String = sqlx::query_scalar("SHOW synchronous_standby_names")
                .fetch_one(&mut probe)
                .await
                .unwrap();
            (names == "missing").then_some(())
        })
        .await;
        drop(lock);
        eventually("the commit to wait", is_waiting).await;
        postgres.cluster().run("stop");
        postgres.cluster().run("start");
        assert!(site.database.leaves().await.len() > before);
        eventually("the service to wait again", is_waiting).await;
        assert_eq!(site.guard_bytes(), guard);
        require_standby("");
    };
    let (is_acknowledged, ()) = tokio::join!(observer.attest(&site), restart);
    assert!(is_acknowledged && site.guard_bytes() != guard);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_service_leaves_a_read_only_server_and_finds_the_primary_without_a_restart() {
    let site = Site::start(Engine::PostgresWithStandby, Stores::Local).await;
    let (mut observer, postgres) = (Observer::of(&site), site.database.postgres().unwrap());
    let is_refused = async || (site.get("/health/ready").await.status == 503).then_some(());
    let mut recovers = async || {
        eventually("an acknowledgment", async || observer.attest(&site).await.then_some(())).await;
        site.health_becomes(200).await;
    };

    // The old primary comes back as a standby before the address moves, and its connections stay open afterwards.
    postgres.cluster().run("replica");
    postgres.proxy.point_at(postgres.standby_socket());
    postgres.proxy.cut();
    eventually("the standby to be refused", async || {
        site.node(0).operators_log().contains("read-only").then_some(())
    })
    .await;
    assert_eq!(site.health_becomes(503).await["reason"], "the database does not answer");
    assert_eq!(site.get("/health/live").await.status, 200);
    postgres.proxy.point_at(postgres.primary_socket());
    recovers().await;

    // A primary is made read-only under open connections.
    for value in ["on", "off"] {
        postgres
            .cluster()
            .run(&format!("ALTER SYSTEM SET default_transaction_read_only = {value}"));
        postgres.cluster().run("SELECT pg_reload_conf()");
        if value == "on" {
            eventually("readiness to fail", is_refused).await;
        }
    }
    recovers().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn pgbouncer_is_refused_in_transaction_mode_before_any_lock_and_works_in_session_mode() {
    let (cluster, name) = (Cluster::shared(), format!("pooled_{}", uuid::Uuid::new_v4().simple()));
    cluster.run(&format!("CREATE DATABASE {name}"));
    let (pooler, directory) = (Daemon::prepare(), tempfile::tempdir().unwrap());
    let (home, port) = (&cluster.home, pooler.port);
    let databases = ["transaction", "statement", "session"].map(|mode| {
        format!("{mode} = host={home} port=5432 user=postgres dbname={name} pool_mode={mode}\n")
    });
    let settings = format!(
        "[databases]\n{}[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\nauth_type = any\n",
        databases.concat()
    );
    std::fs::write(pooler.path("pgbouncer.ini"), settings).unwrap();
    // It refuses to run as root, and reads its settings before it changes the user.
    let user: &[&str] =
        if rustix::process::geteuid().is_root() { &["--user", "nobody"] } else { &[] };
    pooler.run(&[&["pgbouncer", "pgbouncer.ini"], user].concat(), &[]);
    pooler.wait_until(|| std::net::TcpStream::connect(("127.0.0.1", port)).is_ok());
    let url = |mode: &str| format!("postgres://postgres@127.0.0.1:{port}/{mode}?sslmode=disable");

    let data = directory.path().join("data");
    for mode in ["transaction", "transaction", "statement"] {
        let serve =
            ["serve", "--listen", "127.0.0.1:0", "--data", text(&data), "--database", &url(mode)];
        attestry(&serve).exits(USAGE).says("pool_mode = session");
    }
    assert!(!data.exists());
    // No lock stayed behind on the pooler's open connections.
    let database = Database::claim(&Address::parse(&url("session"), None).unwrap()).await.unwrap();
    let stores = database.open(directory.path()).await.unwrap();
    assert_eq!(stores.ledger().head().await.unwrap(), None);
    stores.close().await;
}

/// As after a failover or a lost route: the open connections say nothing more, and new ones work.
async fn writes_resume_after_a_silence(commit_arrives: bool) {
    let site = Site::start(Engine::Postgres, Stores::Local).await;
    let (mut observer, cleared) = (Observer::of(&site), &site.cast.cleared);
    let proxy = &site.database.postgres().unwrap().proxy;
    proxy.silence_at_next_commit(commit_arrives);
    let started = std::time::Instant::now();
    while proxy.will_lose_commit() {
        observer.attest(&site).await;
    }
    eventually("a withdrawal", async || observer.withdraw(&site, cleared[0]).await.then_some(()))
        .await;
    println!("writes resumed after {:.0?}", started.elapsed());
    assert!(observer.hold(&site, cleared[1]).await);
    site.health_becomes(200).await;
    observer.check_reads(&site).await;
    assert!(observer.is_on(&site.database.leaves().await));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_database_goes_silent_before_or_after_a_commit() {
    tokio::join!(writes_resume_after_a_silence(true), writes_resume_after_a_silence(false));
}
