//! Format versions: what a log writes below the latest, and raising it.

mod first;
mod frozen;
mod later;

use std::{fs, path::Path, process::Command};

use attestry::{
    app::Application,
    config::{Identity, Storage},
};
use attestry_proof::size::LeafIndex;
use attestry_service::Service;
use serde_json::{Value, json};
use sqlx::{Connection as _, SqliteConnection};
use uuid::Uuid;

use self::frozen::{pack_faults, rejected, release_faults};
use crate::cli::{
    export::{export, files},
    review::{accept, reviewed_program_with},
    scene::{Scene, answers},
    support::{DONE, REFUSED, Run, attestry, text},
    takedown::until,
};

const COMPAT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compat");
const RAISE: &str = "attestry format --raise 3";

/// Runs `work` on a stopped service's data.
fn opened<T>(data: &Path, work: impl AsyncFnOnce(&Service) -> T) -> T {
    let entries = attestry_http::EntriesAccess::Members;
    let identity =
        Identity { origin: None, entries, policies: None, scan: false, office_program: None };
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let application =
            Application::open(&Storage::new(data.to_owned(), None), identity).await.unwrap();
        let result = work(application.service()).await;
        application.close().await;
        result
    })
}

/// Every payload of the log.
fn payloads(data: &Path) -> Vec<Value> {
    opened(data, async |service| {
        let mut payloads = Vec::new();
        for entry in service.ledger().entries(LeafIndex(0), 1000).await.unwrap() {
            let subject = Uuid::from_slice(&entry.subject).unwrap_or_default();
            let (bytes, _) = service.payload_of(subject, entry.index).await.unwrap().unwrap();
            payloads.push(serde_json::from_slice(&bytes).unwrap());
        }
        payloads
    })
}

fn on_host(data: &Path, command: &[&str]) -> Run {
    attestry(&[&["--json"], command, &["--data", text(data)]].concat())
}

#[track_caller]
fn fails_with(run: &Run, words: &str) {
    assert!(run.code != DONE && run.json()["error"].as_str().unwrap().contains(words), "{run:?}");
}

fn await_state(scene: &Scene, id: &str, state: &str) {
    until(state, || (scene.run("cara", &["status", id]).json()["state"] == state).then_some(()));
}

fn rotate(scene: &Scene, member: &str) {
    let next = scene.key(&format!("{member}-2"));
    attestry(&["key", "new", "--out", &next]).exits(DONE);
    scene.run(member, &["key", "rotate", "--to", &next]).exits(DONE);
}

fn load_file_columns(pack: &str) -> usize {
    String::from_utf8_lossy(&files(pack)["loadfile.dat"])
        .lines()
        .next()
        .unwrap()
        .split('\u{14}')
        .count()
}

#[test]
fn a_log_writes_only_what_its_version_defines_until_the_operator_raises_it() {
    let scene = reviewed_program_with(&["--format-version", "2"]);
    assert_eq!(scene.get_json("/api/v1/log")["format_version"], 2);
    for (role, name) in [("admin", "eve"), ("legal", "lena"), ("consumer", "lab")] {
        scene.join("pilot", role, name);
    }
    rotate(&scene, "me");
    let token = scene.at("token");
    scene.run("eve", &["service-account", "create", "acme", "--token-file", &token]).exits(DONE);
    let id = scene.submission_of("cara");
    fs::write(scene.path("work/large.bin"), vec![8; 200_000]).unwrap();
    scene.amend("cara", &id, "amended").exits(DONE);
    accept(&scene, "rosa", &id);
    await_state(&scene, &id, "cleared");
    scene
        .run("eve", &["release", "create", "pilot", "--purpose", "evaluation", "--version", "1"])
        .exits(DONE);
    scene.run("lab", &["release", "export", "pilot", "1", &scene.at("release")]).exits(DONE);

    let plain = export(&scene, &id, "plain.zip", &["--natives"]);
    let asked = export(&scene, &id, "asked.zip", &["--natives", "--format-version", "3"]);
    let has_earlier_version = |pack: &str| files(pack).contains_key("openings/deliverable-v1.json");
    assert_eq!((load_file_columns(&plain), has_earlier_version(&plain)), (13, false));
    assert_eq!((load_file_columns(&asked), has_earlier_version(&asked)), (23, true));
    let combined = scene.at("combined.zip");
    scene.run("lena", &["export", "--release", "1", "--natives", "--out", &combined]).exits(DONE);
    assert_eq!(load_file_columns(&combined), 13);
    let says_so = |pack: &String| {
        String::from_utf8_lossy(&files(pack)["README.txt"]).contains("only the current version")
    };
    assert_eq!([&plain, &asked, &combined].map(says_so), [true, false, true]);
    assert_eq!([&plain, &asked, &combined].map(|pack| pack_faults(pack)), [""; 3]);
    assert_eq!(release_faults(&scene.path("release")), "");

    // The flag still blocks, by a decision that is in a typed record.
    fs::write(
        scene.path("said.toml"),
        answers().replace("on_the_job = \"yes\"", "on_the_job = \"no\""),
    )
    .unwrap();
    scene.amend("cara", &id, "flagged").exits(DONE);
    accept(&scene, "rosa", &id);
    scene.run("rosa", &["clear", &id]).exits(REFUSED);
    let pack = files(&export(&scene, &id, "flagged.zip", &[]));
    let (_, record) = pack.iter().find(|(path, _)| path.starts_with("records/")).unwrap();
    fs::write(scene.path("record.cose"), record).unwrap();
    attestry(&["verify", &scene.at("record.cose"), "--trust", &scene.trust()]).exits(DONE);
    let own = files(&export(&scene, &id, "own.zip", &["--for", "contractor"]));
    assert!(!own.keys().any(|path| path.starts_with("records/")));

    let waive = ["waive", &id, "--flag", "not-on-the-job=It was commissioned.", "--yes"];
    let hold =
        ["hold", "place", "--program", "pilot", "--found-by", "zeppelin", "--matter", "A v. B"];
    let hold = [&hold[..], &["--authority", "A letter.", "--preserve-only", "--yes"]].concat();
    let entries = scene.entries();
    fails_with(&scene.run("eve", &["program", "dual-control", "--yes"]), RAISE);
    assert_eq!(scene.entries(), entries);
    fails_with(&scene.run("lena", &waive), RAISE);
    fails_with(&scene.run("lena", &hold), RAISE);
    fs::write(scene.path("list.csv"), "Name,Email,Role\nAda,ada@example.org,Admin\n").unwrap();
    let list = scene.at("list.csv");
    let invite = ["invite", "--from", &list, "--dry-run"];
    assert_eq!(
        scene.run("eve", &invite).exits(DONE).says(RAISE).json()["rows"][0]["roles"],
        json!(["contractor"])
    );
    fails_with(
        &on_host(&scene.path("log"), &["format", "--raise", "3", "--yes"]),
        "stop the service",
    );

    let scene = scene.restarted_after(|data| {
        let written = payloads(data);
        assert_eq!(rejected(&written, 2), [""; 0]);
        assert!(written.iter().filter(|it| it["type"] == "record").count() >= 2);
        on_host(data, &["fsck"]).exits(DONE);
        fails_with(&on_host(data, &["recover-admin", "--yes"]), RAISE);
        fails_with(
            &on_host(data, &["restore", "--new-keys", "--successor", "next.test", "--yes"]),
            RAISE,
        );
        let client = concat!("attestry ", env!("CARGO_PKG_VERSION"));
        fails_with(&on_host(data, &["format", "--raise", "3"]), client);
        assert_eq!(on_host(data, &["format"]).exits(DONE).json()["format_version"], 2);
        let raised = on_host(data, &["format", "--raise", "3", "--yes"]).exits(DONE).json();
        let entry = usize::try_from(raised["entry"].as_u64().unwrap()).unwrap();
        assert_eq!(
            payloads(data)[entry]["body"],
            json!({ "format-raised": { "from": 2, "to": 3 } })
        );
        fails_with(&on_host(data, &["format", "--raise", "2", "--yes"]), "cannot be lowered");
    });
    assert_eq!(scene.get_json("/api/v1/log")["format_version"], 3);
    assert_eq!(scene.run("eve", &invite).exits(DONE).json()["rows"][0]["roles"], json!(["admin"]));
    scene.run("lena", &waive).exits(DONE);
    await_state(&scene, &id, "cleared");
    scene.run("lena", &hold).exits(DONE);
    scene.join("pilot", "auditor", "aldo");
    rotate(&scene, "aldo");
    scene.run("lab", &["monitor", "--once", "--state", &scene.at("monitor.state")]).exits(DONE);
    let (directory, _) = scene.killed();
    let data = directory.path().join("log");
    let written = payloads(&data);
    assert_eq!(rejected(&written, 3), [""; 0]);
    assert_eq!(rejected(&written, 2), ["key-enrolled", "key-rotated"]);
    on_host(&data, &["fsck"]).exits(DONE);
}

#[test]
fn an_upgrade_keeps_the_version_of_the_release_that_last_served_the_log() {
    for (release, version) in [("3f05c2b", 1), ("0cb4d98", 2), ("3922034", 3)] {
        let directory = tempfile::tempdir().unwrap();
        let archive = format!("{COMPAT}/{release}/data.tar.gz");
        let mut unpack = Command::new("tar");
        assert!(
            unpack
                .args(["--no-same-owner", "-xzf", &archive])
                .current_dir(&directory)
                .status()
                .unwrap()
                .success()
        );
        let guard = directory.path().join("guard");
        // The second run finds the schema already upgraded.
        for _ in 0..2 {
            let shown =
                on_host(&directory.path().join("data"), &["format", "--guard", text(&guard)]);
            assert_eq!(shown.exits(DONE).json()["format_version"], version, "{release}");
        }
    }
}

#[test]
fn data_of_a_later_release_is_refused_and_left_unchanged() {
    const LATER_STEP: &str = "INSERT INTO _sqlx_migrations SELECT 9999, description, installed_on, success, checksum, 0 FROM _sqlx_migrations LIMIT 1";
    for change in ["UPDATE log_format SET version = 4", LATER_STEP] {
        let (directory, _) = Scene::new().killed();
        let data = directory.path().join("log");
        let ledger = data.join("ledger.db");
        tokio::runtime::Runtime::new().unwrap().block_on(async {
            let mut connection = SqliteConnection::connect(text(&ledger)).await.unwrap();
            sqlx::query(change).execute(&mut connection).await.unwrap();
            connection.close().await.unwrap();
        });
        let before = fs::read(&ledger).unwrap();
        fails_with(
            &on_host(&data, &["serve", "--listen", "127.0.0.1:0"]),
            "a newer version of Attestry",
        );
        assert!(fs::read(&ledger).unwrap() == before, "{change}");
    }
}
