//! The real program with a replica: lost machines, outages, damage, and operators' mistakes.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::atomic::Ordering,
};

use attestry_log::guard::DirectoryLock;
use attestry_store::replica::{Database, KeyPair, Queued, Replay};
use serde_json::{Value, json};
use sqlx::{ConnectOptions as _, sqlite::SqliteConnectOptions};

use super::{
    observer::Observer,
    site::{Engine, ReplicaKind, Site, Stores},
};
use crate::{
    api::support::AUDIENCE,
    cli::support::{DONE, REFUSED, Run, SERVICE, USAGE, attestry, finish, names},
    support::{
        directory::copy_tree,
        fake_s3::Refusal,
        wait::{eventually, until},
    },
};

const SERVE: [&str; 3] = ["serve", "--listen", "127.0.0.1:0"];

const NEW_KEYS: [&str; 4] = ["--successor", "log.test/second", "--new-keys", "--yes"];

async fn replicated(kind: ReplicaKind) -> (Site, Observer) {
    let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
    site.replicate(kind);
    let observer = Observer::of(&site);
    (site, observer)
}

#[track_caller]
fn fails(run: Run, code: i32, words: &str) {
    let error = run.exits(code).json()["error"].as_str().unwrap().to_owned();
    assert!(error.contains(words), "{words}: {error}");
}

fn segments(site: &Site) -> Vec<PathBuf> {
    let chains = site.home.path().join("replica/chains");
    names(&chains).into_iter().map(|name| chains.join(name)).collect()
}

fn drill(site: &Site) -> Run {
    site.run(&[
        "restore",
        "--drill",
        "--from",
        &site.at("backups"),
        "--keys-from",
        &site.at("keys"),
    ])
}

async fn health(site: &Site) -> Value {
    site.get("/health").await.json()
}

fn doctor(site: &Site) -> String {
    let report = site.run(&["doctor", "--listen", "127.0.0.1:0"]).json();
    report["checks"]
        .as_array()
        .unwrap()
        .iter()
        .find(|it| it["name"] == "replica")
        .unwrap()
        .to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_service_says_when_it_is_protected_and_a_forgotten_option_is_refused() {
    let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
    assert_eq!(health(&site).await["replica"], "none");
    assert!(doctor(&site).contains("there is none"));
    site.start_replica(ReplicaKind::Directory);
    assert!(Observer::of(&site).attest(&site).await);
    assert_eq!(health(&site).await["replica"], "unprotected");
    assert_eq!(site.metric("attestry_replica_state{state=\"unprotected\"}").await, Some(1.0));
    assert!(doctor(&site).contains("until the next backup"));
    assert_eq!(site.back_up()["replica"], site.at("replica"));
    assert_eq!(health(&site).await["replica"], "ok");
    assert!(doctor(&site).contains("same disk"));
    assert!(Observer::of(&site).attest(&site).await);

    let (data, new, replica) = (site.at("data"), site.at("new"), site.at("replica"));
    let bare = |site: &Site, command: &[&str], more: &[&str]| {
        finish(site.bare_command(0, &[command, more].concat()))
    };
    let (from, keys) = (site.at("backups"), site.at("keys"));
    let restore = ["restore", "--from", &from, "--keys-from", &keys, "--data", &new];
    fails(bare(&site, &restore, &["--replica", &replica]), USAGE, "in use");
    site.kill_all();
    fails(bare(&site, &restore, &[]), USAGE, "Name it with --replica");
    fails(bare(&site, &restore, &["--replica", &site.at("typo")]), USAGE, "does not exist");
    fails(bare(&site, &SERVE, &["--data", &data]), USAGE, "--replica none");
    fs::write(site.at("a.toml"), "replica = \"typo\"\n").unwrap();
    fails(bare(&site, &restore, &["--config", &site.at("a.toml")]), USAGE, &site.at("typo"));
    fails(
        bare(&site, &SERVE, &["--data", &data, "--replica", &from]),
        USAGE,
        "other than a replica",
    );
    fails(
        bare(&site, &SERVE, &["--data", &data, "--replica", &site.at("data/r")]),
        USAGE,
        "overlaps",
    );
    fails(bare(&site, &SERVE, &["--data", &new, "--replica", &replica]), USAGE, "attestry restore");
    assert!(!Path::new(&new).exists() && !Path::new(&site.at("typo")).exists());
    fs::rename(&replica, site.at("away")).unwrap();
    fs::create_dir(&replica).unwrap();
    fails(site.run(&SERVE), SERVICE, "Mount its disk");
    fs::rename(site.at("away"), &replica).unwrap();

    // A replica that was ended must not pass for the whole history.
    let place = site.replica.take().unwrap();
    site.start_node_with(0, &["--replica", "none"]);
    site.ask(0);
    assert_eq!(health(&site).await["replica"], "none");
    site.kill_all();
    fails(bare(&site, &restore, &["--replica", &replica]), REFUSED, "it was ended");
    site.replica = Some(place);
    site.start_node(0);
    site.ask(0);
    assert_eq!(health(&site).await["replica"], "unprotected");
}

#[tokio::test(flavor = "multi_thread")]
async fn during_an_outage_writes_are_refused_with_the_cause_and_then_resume() {
    for kind in [ReplicaKind::Directory, ReplicaKind::Bucket] {
        let (mut site, mut observer) = replicated(kind).await;
        let item = site.cast.cleared[0];
        assert!(observer.attest(&site).await);
        let before = site.get("/health").await.json()["entries"].clone();
        site.break_replica(Some(Refusal::Acknowledgments));
        let invite =
            site.client.post("/api/v1/invitations").json(&json!({ "program": "pilot", "roles": ["contractor"], "person": { "name": "Nia", "email": "nia@example.org" } }));
        let refused = [
            site.register(&site.withdrawal(item), &site.cast.owner).await,
            site.upload().await,
            site.download("0").await,
            Some(invite.by(&site.cast.admin).send().await),
        ];
        for answer in refused {
            let problem = answer.unwrap().status(503).json();
            assert!(problem["detail"].as_str().unwrap().contains("its replica"), "{problem}");
        }
        let down = site.health_becomes(503).await;
        assert_eq!(
            (&down["reason"], &down["entries"]),
            (&json!("the replica is unavailable"), &before)
        );
        assert_eq!(site.metric("attestry_dependency_up{dependency=\"replica\"}").await, Some(0.0));
        site.status(site.cast.cleared[1]).await.unwrap().status(200);
        site.get("/checkpoint").await.status(200);

        site.break_replica(None);
        site.health_becomes(200).await;
        assert!(observer.withdraw(&site, site.cast.cleared[1]).await);
        site.require_replicated().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_fences_the_old_machine_and_keeps_what_was_never_logged() {
    let (mut site, mut observer) = replicated(ReplicaKind::Directory).await;
    assert!(observer.withdraw(&site, site.cast.cleared[0]).await);
    site.erase(site.cast.doomed[0]).await;
    let invite = site.client.post("/api/v1/invitations").json(&json!({ "program": "pilot", "roles": ["contractor"], "person": { "name": "Nia", "email": "nia@example.org" } }));
    let code = invite.by(&site.cast.admin).send().await.status(201).json()["code"].clone();
    site.kill_all();
    for name in ["data", "data.guard"] {
        copy_tree(&site.home.path().join(name), &site.home.path().join("old").join(name));
    }
    let restored = site.replace_machine();
    assert!(restored["replica"]["entries"].as_u64() > Some(2), "{restored}");
    assert_eq!(health(&site).await["replica"], "ok");
    site.client.enroll(&crate::api::support::Member::new(), code.as_str().unwrap()).await;
    let path = format!("/api/v1/submissions/{}", site.cast.cleared[1].id);
    site.client.clock_ahead.store(-20, Ordering::SeqCst);
    let replayed = site.client.get(path).by(&site.cast.owner).send().await.status(401).json();
    assert!(
        replayed["detail"].as_str().unwrap().contains("before the service was restored"),
        "{replayed}"
    );
    site.client.clock_ahead.store(0, Ordering::SeqCst);
    observer.check_reads(&site).await;
    assert!(
        site.is_erased(site.cast.doomed[0].0).await && observer.check_release(&site, "0").await
    );
    site.kill_all();

    for replica in [site.at("replica"), "none".to_owned(), site.at("elsewhere")] {
        let old = ["--data", &site.at("old/data"), "--replica", &replica];
        fails(finish(site.bare_command(0, &[&SERVE[..], &old].concat())), REFUSED, "another copy");
    }
    let (to, keys) = (site.at("backups"), site.at("keys"));
    let backup = ["backup", "--data", &site.at("old/data"), "--to", &to, "--keys-to", &keys];
    for more in [&[][..], &["--replica", "none"]] {
        fails(finish(site.bare_command(0, &[&backup, more].concat())), REFUSED, "another copy");
    }
    for more in [&[][..], &["--replica", "none"], &NEW_KEYS] {
        let restore = ["restore", "--data", &site.at("old/data")];
        fails(finish(site.bare_command(0, &[&restore, more].concat())), REFUSED, "another copy");
    }
    // The same backup reaches across the first restore, and across the new machine's keys.
    site.start_node(0);
    site.ask(0);
    site.erase(site.cast.doomed[1]).await;
    site.replace_machine();
    assert!(observer.attest(&site).await && observer.is_on(&site.database.leaves().await));
    site.require_replicated().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_replica_is_named_and_needs_a_successor_from_its_last_sound_point() {
    let (mut site, mut observer) = replicated(ReplicaKind::Directory).await;
    assert!(observer.withdraw(&site, site.cast.cleared[0]).await);
    let (sound, size) = (segments(&site).len(), site.database.leaves().await.len());
    assert!(observer.hold(&site, site.cast.cleared[1]).await && observer.attest(&site).await);
    site.kill_all();
    drill(&site).exits(DONE);
    fs::remove_dir_all(site.data(0)).unwrap();
    fs::rename(site.at("data.guard"), site.at("kept.guard")).unwrap();

    let all = segments(&site);
    let intact: Vec<Vec<u8>> = all.iter().map(|it| fs::read(it).unwrap()).collect();
    let damages: [(&dyn Fn(), &str); 4] = [
        (&|| all[sound..].iter().for_each(|it| fs::remove_file(it).unwrap()), "is missing"),
        (&|| fs::remove_file(&all[sound]).unwrap(), "is missing"),
        (&|| fs::write(&all[sound], &intact[sound - 1]).unwrap(), "is damaged"),
        (&|| fs::write(&all[sound], &intact[sound][1..]).unwrap(), "is damaged"),
    ];
    for (damage, words) in damages {
        all.iter().zip(&intact).for_each(|(path, bytes)| fs::write(path, bytes).unwrap());
        damage();
        let named = format!("{} {words}", all[sound].file_name().unwrap().to_str().unwrap());
        assert!(drill(&site).exits(REFUSED).json()["damage"].as_str().unwrap().contains(&named));
        fails(site.restore(&[]), REFUSED, &named);
    }

    fs::rename(site.at("kept.guard"), site.at("data.guard")).unwrap();
    let restored = site.restore(&["--successor", "log.test/second", "--yes"]).exits(DONE).json();
    assert!(restored["succession"]["size"].as_u64() >= Some(size as u64 - 2), "{restored}");
    assert_eq!(
        (&restored["applied"]["holds"], &restored["applied"]["withdrawals"]),
        (&json!(1), &json!(0))
    );
    site.start_node(0);
    site.ask(0);
    assert_eq!(health(&site).await["replica"], "unprotected");
    site.back_up();
    site.require_replicated().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_under_an_abandoned_successor_is_repeated_and_is_no_finding() {
    let (mut site, mut observer) = replicated(ReplicaKind::Directory).await;
    for _ in 0..40 {
        assert!(observer.attest(&site).await);
    }
    site.kill_all();
    let (second, away) = (segments(&site)[1].clone(), site.at("away"));
    fs::rename(&second, &away).unwrap();
    fs::remove_dir_all(site.data(0)).unwrap();
    site.restore(&["--successor", "log.test/second", "--yes"]).exits(DONE);
    site.start_node(0);
    site.ask(0);
    AUDIENCE.set("log.test/second");
    site.erase(site.cast.doomed[0]).await;
    site.kill_all();
    fs::rename(&away, &second).unwrap();
    fs::remove_dir_all(site.data(0)).unwrap();
    let restored = site.restore(&["--successor", "log.test/third", "--yes"]).exits(DONE).json();
    assert_eq!(restored["applied"]["erasures"], 1, "{restored}");
    site.run(&["fsck"]).exits(DONE);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_that_has_lost_a_segment_is_reported_until_the_next_backup() {
    let (site, mut observer) = replicated(ReplicaKind::Directory).await;
    for _ in 0..4 {
        assert!(observer.attest(&site).await);
    }
    fs::write(&segments(&site)[1], "decayed").unwrap();
    assert!(doctor(&site).contains("000000000002 is missing or damaged"));
    eventually("the report", async || (health(&site).await["replica"] == "broken").then_some(()))
        .await;
    site.back_up();
    assert_eq!(health(&site).await["replica"], "ok");
    site.rehearse().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_compares_the_replay_with_the_next_backup_and_decrypts_the_replica_s_files() {
    let (site, mut observer) = replicated(ReplicaKind::Directory).await;
    site.erase(site.cast.doomed[0]).await;
    let second = site.back_up();
    site.upload().await.unwrap().status(201);
    assert!(observer.attest(&site).await);
    let drilled = drill(&site).exits(DONE).json();
    assert!(
        drilled["compared"][1] == second["id"] && drilled["replica"]["entries"].as_u64() >= Some(1),
        "{drilled}"
    );

    let objects = site.home.path().join("replica/objects");
    let in_backup = names(&site.home.path().join("backups/objects"));
    let newest =
        objects.join(names(&objects).into_iter().find(|it| !in_backup.contains(it)).unwrap());
    let mut bytes = fs::read(&newest).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(&newest, bytes).unwrap();
    drill(&site).exits(REFUSED);

    let options = SqliteConnectOptions::new().filename(site.data(0).join("ledger.db"));
    let change = sqlx::query("UPDATE programs SET opened_at = opened_at + 1");
    change.execute(&mut options.connect().await.unwrap()).await.unwrap();
    site.back_up();
    let damage = drill(&site).exits(REFUSED).json()["damage"].to_string();
    assert!(damage.contains("These tables differ: programs."), "{damage}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_of_a_copy_of_the_data_deletes_no_file_and_is_passed_over() {
    let (mut site, mut observer) = replicated(ReplicaKind::Directory).await;
    assert!(observer.attest(&site).await);
    site.require_replicated().await;
    for name in ["data", "data.guard"] {
        copy_tree(&site.home.path().join(name), &site.home.path().join("copy").join(name));
    }
    // An upload that the replica has before any transaction records it.
    let arriving = site.home.path().join(format!("replica/objects/{}/0", uuid::Uuid::new_v4()));
    fs::create_dir_all(arriving.parent().unwrap()).unwrap();
    fs::write(&arriving, "arriving").unwrap();
    let (to, keys) = (site.at("backups"), site.at("keys"));
    let backup = ["backup", "--data", &site.at("copy/data"), "--to", &to, "--keys-to", &keys];
    let foreign = finish(site.bare_command(0, &backup)).exits(DONE).json();
    assert!(arriving.exists());

    site.start_node(0);
    site.ask(0);
    site.upload().await.unwrap().status(201);
    assert!(observer.attest(&site).await);
    assert_ne!(drill(&site).exits(DONE).json()["backup"], foreign["id"]);
    assert_ne!(site.replace_machine()["backup"], foreign["id"]);
    assert!(observer.is_on(&site.database.leaves().await));
    site.back_up();
    assert!(!arriving.exists());
    drill(&site).exits(DONE);
    fs::remove_file(site.at("copy/data/replica.txt")).unwrap();
    fails(finish(site.bare_command(0, &backup)), REFUSED, "outdated copy");
}

#[tokio::test(flavor = "multi_thread")]
async fn new_keys_need_an_idle_replica_and_end_its_chain_for_every_copy() {
    let (mut site, mut observer) = replicated(ReplicaKind::Directory).await;
    assert!(observer.attest(&site).await);
    site.require_replicated().await;
    for name in ["data", "data.guard"] {
        copy_tree(&site.home.path().join(name), &site.home.path().join("copy").join(name));
    }
    let (copy, replica) = (site.at("copy/data"), site.at("replica"));
    let busy = DirectoryLock::acquire(Path::new(&replica)).unwrap();
    fails(
        finish(site.bare_command(0, &[&["restore", "--data", &copy][..], &NEW_KEYS].concat())),
        USAGE,
        "in use",
    );
    drop(busy);

    site.run(&[&["restore"][..], &NEW_KEYS].concat()).exits(DONE);
    let old = ["--data", &copy, "--replica", &replica];
    fails(finish(site.bare_command(0, &[&SERVE[..], &old].concat())), SERVICE, "other keys");
    site.start_node(0);
    site.ask(0);
    assert_eq!(health(&site).await["replica"], "unprotected");
}

/// Reads a segment as the manual describes it.
fn records_in(segment: &[u8]) -> Vec<Queued> {
    let number = |bytes: &[u8]| u64::from_be_bytes(bytes[..8].try_into().unwrap());
    let body = segment.strip_prefix(b"attestry/replica-segment/v1\n").unwrap();
    let (mut rest, mut records) = (&body[16 + 8 + 32 + 1 + 16..body.len() - 64], Vec::new());
    while !rest.is_empty() {
        let (record, after) = rest[17..].split_at(number(&rest[9..]) as usize);
        let database = Database::BOTH[usize::from(rest[0])];
        records.push(Queued { database, sequence: number(&rest[1..]), record: record.to_vec() });
        rest = after;
    }
    records
}

/// The folders of a backup, with its data and with its keys.
fn folders(site: &Site, written: &Value) -> [PathBuf; 2] {
    ["backups", "keys"]
        .map(|it| site.home.path().join(it).join("backups").join(written["id"].as_str().unwrap()))
}

#[tokio::test(flavor = "multi_thread")]
async fn once_the_backups_before_an_erasure_have_expired_nothing_is_left_that_decrypts_it() {
    let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
    site.start_replica(ReplicaKind::Directory);
    let first = site.back_up();
    let [first_data, first_keys] = folders(&site, &first);
    let saved = site.home.path().join("first");
    copy_tree(&first_data, &saved);
    let first_key = fs::read(first_keys.join("replica.key")).unwrap();
    site.upload().await.unwrap().status(201);
    let (doomed, uploaded) =
        (site.cast.doomed[0], names(&site.home.path().join("replica/objects")));
    let second = site.back_up();
    site.erase(doomed).await;
    let before_erasure = segments(&site);
    let last = site.back_up();

    // Only the first backup's key opens what followed it. The service has kept no secret key.
    let start = |written: &Value| {
        let manifest = fs::read_to_string(folders(&site, written)[0].join("manifest")).unwrap();
        serde_json::from_str::<Value>(manifest.lines().next().unwrap()).unwrap()["replica"].clone()
    };
    let chain = start(&first)["chain"].as_str().unwrap().parse().unwrap();
    let records: Vec<_> =
        before_erasure.iter().flat_map(|it| records_in(&fs::read(it).unwrap())).collect();
    let last_key = fs::read(folders(&site, &last)[1].join("replica.key")).unwrap();
    let files = ["ledger.db", "keyring.db"].map(|name| saved.join(name));
    for record in &records {
        let before = [record.sequence - 1; 2];
        let mut replay =
            Replay::open(&files, chain, before, &KeyPair::from_bytes(&last_key).unwrap())
                .await
                .unwrap();
        assert!(replay.apply(record).await.unwrap_err().to_string().contains("do not decrypt"));
        replay.finish().await.unwrap();
    }
    assert!(records.len() > 5);
    for place in ["data", "replica", "backups"].map(|name| site.home.path().join(name)) {
        for bytes in names(&place).iter().filter_map(|name| fs::read(place.join(name)).ok()) {
            assert!(
                [&first_key, &last_key]
                    .iter()
                    .all(|key| memchr::memmem::find(&bytes, &key[..32]).is_none())
            );
        }
    }

    for (written, id) in [(&first, "20200101T000000.000Z-0"), (&second, "20200102T000000.000Z-0")] {
        crate::cli::backup::misdate_in(
            site.home.path(),
            ["backups", "keys", "data"],
            written,
            id,
            "2020-01-01T00:00:00Z",
        );
    }
    // The drill leaves out backups whose part of the chain may be pruned.
    assert!(drill(&site).exits(DONE).json()["compared"].is_null());
    assert_eq!(site.back_up()["expired"].as_array().unwrap().len(), 2);
    assert!(!before_erasure[0].exists() && !uploaded.is_empty());
    assert_eq!(names(&site.home.path().join("replica/objects")), [""; 0]);
    site.replace_machine();
    assert!(site.is_erased(doomed.0).await);
}

#[test]
fn a_witness_and_a_monitor_notice_only_the_outage() {
    let scene = crate::cli::scene::Scene::new();
    let (trust, home) = (scene.trust(), scene.directory.path().to_owned());
    let witness = crate::cli::witness_server::start(&home, Path::new(&trust));
    let line = format!(
        "witness lab {} {}\nquorum lab\n",
        witness.announced()["vkey"].as_str().unwrap(),
        witness.url()
    );
    let [witnesses, strict, replica] =
        ["witnesses.policy", "strict.policy", "replica"].map(|name| scene.at(name));
    fs::write(&witnesses, &line).unwrap();
    fs::write(
        &strict,
        format!("log {}\n{line}", scene.service.announced()["log_key"].as_str().unwrap()),
    )
    .unwrap();
    let (mut directory, mut settings) = scene.killed();
    settings.extend(
        ["--witnesses", &witnesses, "--witnesses-every", "1", "--replica", &replica]
            .map(String::from),
    );
    for round in ["before", "after"] {
        let scene = crate::cli::scene::Scene::resumed(directory, settings);
        if round == "before" {
            crate::cli::restore::backup(&scene, &[]);
        }
        scene.submitted(round);
        let entries = scene.entries();
        let sync = || {
            let run = scene
                .run("admin", &["sync", "--state", &scene.at("log.state"), "--trust", &strict]);
            (run.code == DONE && run.json()["size"].as_u64() >= Some(entries)).then_some(())
        };
        until("the witness's cosignature", sync);
        let monitor = scene
            .run("admin", &["monitor", "--state", &scene.at("monitor.state"), "--once"])
            .exits(DONE);
        assert!(!monitor.stdout.to_lowercase().contains("rollback"), "{monitor:?}");
        (directory, settings) = scene.killed();
        for name in ["log", "log.guard"] {
            fs::remove_dir_all(home.join(name)).unwrap();
        }
        let restored =
            crate::cli::restore::on(&home, "restore", &["--replica", &replica]).exits(DONE).json();
        assert!(
            restored["succession"].is_null() && restored["entries"].as_u64() >= Some(entries),
            "{restored}"
        );
    }
    attestry(&["fsck", "--data", home.join("log").to_str().unwrap()]).exits(DONE);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_is_refused_on_postgresql() {
    let mut site = Site::start(Engine::Postgres, Stores::Local).await;
    site.kill_all();
    let run = site.run(&[&SERVE[..], &["--replica", &site.at("replica")]].concat());
    fails(run, USAGE, "synchronous standby");
}
