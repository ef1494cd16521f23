//! The manual's recipe for a standby and an archive, run on real servers, and what `attestry doctor` says about both.

use std::{
    fs::File,
    path::Path,
    time::{Duration, SystemTime},
};

use crate::{
    cli::{
        cluster::Cluster,
        doctor::doctor,
        scene::Scene,
        support::{DONE, attestry},
    },
    support::wait::until,
};

/// The database as an ordinary user reaches it.
fn url(cluster: &Cluster) -> String {
    format!("postgres://attestry@localhost:5432/ledger?host={}", cluster.home)
}

/// Waits until a check has this status and says these words.
fn await_finding(data: &Path, url: &str, check: &str, status: &str, words: &str) {
    until(&format!("{check} is {status}: {words}"), || {
        let report = doctor(data, &["--database", url]);
        (report[check].starts_with(status) && report[check].contains(words)).then_some(())
    });
}

fn single_server() -> Cluster {
    let cluster = Cluster::start(None);
    cluster.run("CREATE ROLE attestry LOGIN");
    cluster.run("CREATE DATABASE ledger OWNER attestry");
    cluster
}

#[test]
fn doctor_says_when_a_failover_could_lose_commits() {
    let (cluster, folder) = (single_server(), tempfile::tempdir().unwrap());
    let (data, url) = (folder.path().join("log"), url(&cluster));
    let finds = |status: &str, words: &str| await_finding(&data, &url, "failover", status, words);
    assert!(!doctor(&data, &[]).contains_key("failover"));
    finds("warning", "no synchronous standby is configured");

    cluster.run("replica");
    cluster.run("GRANT pg_read_all_stats TO attestry");
    finds("warning", "promoting an asynchronous standby");
    cluster.run("ALTER SYSTEM SET synchronous_standby_names = '*'");
    cluster.run("SELECT pg_reload_conf()");
    finds("ok", "each commit waits for");

    cluster.run("ALTER ROLE attestry SET synchronous_commit = local");
    finds("warning", "synchronous_commit is local");
    // The service turns this one on for its sessions.
    cluster.run("ALTER ROLE attestry SET synchronous_commit = off");
    finds("ok", "each commit waits for");

    cluster.run("REVOKE pg_read_all_stats FROM attestry");
    finds("warning", "may not see");
    cluster.run("detach");
    finds("failed", "too few synchronous standbys");
    cluster.run("stop");
    finds("warning", "not checked");
}

#[test]
fn doctor_says_when_archiving_is_off_or_failing() {
    let (cluster, folder) = (single_server(), tempfile::tempdir().unwrap());
    let data = folder.path().join("log");
    // A grant on a function applies to one database, and the script runs SQL in this one.
    cluster.run("ALTER DATABASE postgres OWNER TO attestry");
    let url = url(&cluster).replace("/ledger?", "/postgres?");
    let finds =
        |status: &str, words: &str| await_finding(&data, &url, "wal-archive", status, words);
    let set = |setting: &str| {
        cluster.run(&format!("ALTER SYSTEM SET {setting}"));
        cluster.run("SELECT pg_reload_conf()");
    };
    finds("off", "archive_mode is off");

    set("archive_mode = on");
    cluster.run("stop");
    cluster.run("start");
    finds("failed", "without a command");
    cluster.run("SELECT pg_switch_wal()");
    set("archive_command = 'false'");
    finds("failed", "the last attempt");

    set("archive_command = 'true'");
    // A new file wakes the archiver, which otherwise pauses for a minute after three failures.
    cluster.run("GRANT EXECUTE ON FUNCTION pg_ls_archive_statusdir() TO attestry");
    cluster.run("SELECT pg_switch_wal()");
    finds("warning", "archive_timeout is 0");
    set("archive_timeout = '1h'");
    finds("ok", "the last archived file");

    // A command that hangs leaves only an old marker in the queue. The archiver ignores one with this name.
    let marker = File::create(format!("{}/data/pg_wal/archive_status/old.ready", cluster.home));
    marker.unwrap().set_modified(SystemTime::now() - Duration::from_secs(600)).unwrap();
    finds("failed", "minutes to be archived");
    cluster.run("REVOKE EXECUTE ON FUNCTION pg_ls_archive_statusdir() FROM attestry");
    finds("warning", "may not see");
}

#[test]
fn the_log_continues_with_every_entry_on_the_promoted_standby() {
    let hosts = Cluster::of_recipe();
    let url = url(&hosts);
    let scene = Scene::with(&["--database", &url]);
    hosts.run("db1 # On the primary: let doctor see the standbys and the archive's queue");
    hosts.run("db1 # On the primary: create the replication user");
    hosts.run("db2 # On the standby: copy the primary into an empty PGDATA");
    hosts.run("db1 # On the primary: make commits wait for the standby");
    await_finding(&scene.path("log"), &url, "failover", "ok", "waits for \"standby\"");

    let submission = scene.submission_of("me");
    let events = scene.custody(&submission)["events"].clone();
    let entries = scene.entries();
    hosts.run("db1 lose");
    hosts.run("db2 # On the standby: promote it");
    hosts.run("db2 # On the primary: stop waiting for a standby");
    hosts.run("db2 serve");

    let custody = until("the service answers again", || {
        Some(scene.run("me", &["custody", &submission])).filter(|run| run.code == DONE)
    });
    assert!(events.is_array() && custody.json()["events"] == events, "{custody:?}");
    scene.amend("me", &submission, "amended").exits(DONE);
    assert!(scene.entries() > entries);

    hosts.run("db1 # On the standby: copy the primary into an empty PGDATA");
    hosts.run("db2 # On the primary: make commits wait for the standby");
    await_finding(&scene.path("log"), &url, "failover", "ok", "waits for \"standby\"");
    let data = scene.at("log");
    let (_directory, _) = scene.killed();
    attestry(&["fsck", "--files", "--data", &data, "--database", &url]).exits(DONE);
}

#[test]
fn the_log_continues_from_the_archive_and_needs_a_successor_from_an_earlier_time() {
    let hosts = Cluster::of_recipe();
    let url = url(&hosts);
    let recover = |restore: &str| {
        hosts.run("db1 archive");
        hosts.run("db1 lose");
        hosts.run(restore);
        hosts.run("db1 # On the primary: replay the archive");
        hosts.run("db1 # On the primary: stop waiting for a standby");
    };
    hosts.run("db1 # On the primary: let doctor see the standbys and the archive's queue");
    hosts.run("db1 # On each server: turn on archiving");
    hosts.run("db1 # On the primary: create the repository");
    hosts.run("db1 # On the primary: take a backup, now and every week");

    // The whole log is newer than the backup, so it can come only from the archived write-ahead log.
    let scene = Scene::with(&["--database", &url]);
    let data = scene.at("log");
    await_finding(&scene.path("log"), &url, "wal-archive", "ok", "the last archived file");
    let submission = scene.submission_of("me");
    let events = scene.custody(&submission)["events"].clone();
    let origin = scene.service.announced()["origin"].clone();
    let (directory, settings) = scene.killed();
    recover("db1 # On the primary: restore everything in the archive");
    let scene = Scene::resumed(directory, settings);
    assert!(events.is_array() && scene.custody(&submission)["events"] == events);
    assert_eq!(scene.service.announced()["origin"], origin);

    hosts.run("db1 mark");
    scene.run("me", &["withdraw", &submission, "--yes"]).exits(DONE);
    let (directory, settings) = scene.killed();
    recover("db1 # On the primary: restore to a point in time");
    let stores = ["--data", data.as_str(), "--database", url.as_str()];
    let start = attestry(&[&["serve", "--listen", "127.0.0.1:0"], &stores[..]].concat());
    assert_ne!(start.says("rollback").code, DONE);
    let guard = format!("{data}.guard");
    let successor = "log.example.com/work-2";
    let restore = ["restore", "--guard", guard.as_str(), "--successor", successor, "--yes"];
    attestry(&[&restore[..], &stores[..]].concat()).exits(DONE);
    let scene = Scene::resumed(directory, settings);
    assert_eq!(scene.service.announced()["origin"], successor);
    assert_eq!(scene.custody(&submission)["submission"]["withdrawn"], true);
}
