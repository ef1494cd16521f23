//! What a restore says and does about the things that it loses: keys, restrictions, work and journal records.

use std::{collections::BTreeSet, fs, path::Path};

use attestry_proof::{hash::Hash, payload::StatementKind, record::Content};
use attestry_service::recovery::inventory::KINDS;
use serde_json::{Value, json};

use crate::cli::{
    mail::with_mail,
    restore::{SECOND, THIRD, after_loss, backup, close_check, erase, fails, office, on},
    scene::Scene,
    support::{DONE, REFUSED, attestry},
};

fn confirm_fingerprint(scene: &Scene, members: &[&str]) {
    for member in members {
        let (url, pin) = (scene.url(), format!("{}.log", scene.key(member)));
        attestry(&["trust", &url, "--fingerprint", &scene.service.fingerprint(), "--out", &pin])
            .exits(DONE);
    }
}

/// Rewrites the journal as earlier releases wrote it, in the framing of docs/reference/formats.md.
fn forget_key_changes(guard: &Path) {
    let (old, mut new) = (fs::read(guard.join("safeguards")).unwrap(), Vec::new());
    let mut rest = old.as_slice();
    while let Some((length, after)) = rest.split_first_chunk::<4>() {
        let (record, after) = after.split_at(u32::from_be_bytes(*length) as usize);
        let mut record: Value = serde_json::from_slice(record).unwrap();
        record.as_object_mut().unwrap().remove("key_changes");
        let record = serde_json::to_vec(&record).unwrap();
        let framed = [&(record.len() as u32).to_be_bytes()[..], &record[..]].concat();
        new.extend_from_slice(&framed);
        new.extend_from_slice(&Hash::of(&framed).0);
        rest = &after[32..];
    }
    fs::write(guard.join("safeguards"), new).unwrap();
    fs::remove_file(guard.join("end-of-safeguards")).unwrap();
}

#[test]
fn a_backup_with_retired_keys_continues_only_with_new_ones() {
    for is_old_journal in [false, true] {
        let (scene, _) = office();
        backup(&scene, &[]);
        let scene = scene.restarted_after(|data| {
            let command = [&SECOND[..], &["--new-keys"]].concat();
            on(data.parent().unwrap(), "restore in place", &command).exits(DONE);
        });
        confirm_fingerprint(&scene, &["lab", "eve"]);
        scene.run("lab", &["release", "export", "pilot", "1.0", &scene.at("again")]).exits(DONE);
        let revoke = ["key", "revoke", &scene.thumbprint("carl"), "--reason", "compromised"];
        scene.run("eve", &revoke).exits(DONE);
        let (directory, settings) = scene.killed();
        let home = directory.path();
        fs::remove_dir_all(home.join("log")).unwrap();
        if is_old_journal {
            forget_key_changes(&home.join("log.guard"));
        }

        fails(on(home, "restore", &THIRD), REFUSED, "--new-keys");
        assert!(!home.join("log").exists());
        let restored = on(home, "restore", &[&THIRD[..], &["--new-keys"]].concat());
        let restored = restored.exits(DONE).json();
        // An old journal lacks the key that signed the revocation, so all work is suspended instead.
        let counts =
            ["revocations", "suspended"].map(|it| restored["applied"][it].as_u64().unwrap());
        assert_eq!(counts, if is_old_journal { [0, 2] } else { [1, 0] }, "{restored}");
        on(home, "fsck", &[]).exits(DONE);
        let scene = Scene::resumed(directory, settings);
        confirm_fingerprint(&scene, &["lena"]);
        scene.run("lena", &["monitor", "--once", "--state", &scene.at("state")]).exits(DONE);
    }
}

#[test]
fn retired_keys_are_refused_though_the_new_ones_signed_nothing_and_a_lost_guard_gives_a_warning() {
    let (directory, _) = Scene::new().killed();
    let home = directory.path();
    on(home, "backup", &[]).exits(DONE);
    on(home, "restore in place", &[&SECOND[..], &["--new-keys"]].concat()).exits(DONE);
    fs::remove_dir_all(home.join("log")).unwrap();
    fails(on(home, "restore", &THIRD), REFUSED, "a thief may have the old ones");
    fs::remove_dir_all(home.join("log.guard")).unwrap();
    on(home, "restore", &THIRD).exits(DONE).says("--new-keys");
}

#[test]
fn a_lost_agreement_pauses_releases_and_contractors_and_monitors_are_told() {
    let (scene, _) = office();
    backup(&scene, &[]);
    let (terms, state) = (scene.at("terms.txt"), scene.at("monitor.state"));
    fs::write(&terms, "Use it well.\n").unwrap();
    let agreement = ["program", "agreement", "pilot", &terms];
    scene.run("eve", &agreement).exits(DONE);
    let monitor = ["monitor", "--once", "--state", &state];
    scene.run("lena", &monitor).exits(DONE);
    let (scene, restored) = after_loss(scene, &[], &SECOND);
    assert!(restored["may_be_lost"].to_string().contains("Data use agreements"), "{restored}");

    let copy = scene.at("again");
    let export = ["release", "export", "pilot", "1.0", &copy];
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "2.0"];
    let case = restored["applied"]["checks"]["pilot"].as_str().unwrap();
    fails(scene.run("lab", &export), REFUSED, case);
    fails(scene.run("eve", &create), REFUSED, case);
    let shown = scene.run("lena", &["case", "show", case]).exits(DONE).stdout;
    assert!(shown.contains("Data use agreements"), "{shown}");
    scene.run("eve", &agreement).exits(DONE);
    close_check(&scene, &restored);
    fails(scene.run("lab", &export), REFUSED, "attestry release accept");
    scene.run("lab", &["release", "accept", "pilot", "--yes"]).exits(DONE);
    scene.run("lab", &export).exits(DONE);
    scene.run("eve", &create).exits(DONE);

    let report = scene.run("lena", &monitor).exits(REFUSED).says("signed succession").json();
    assert_eq!(report["conflict"], "rollback", "{report}");
    assert_eq!(report["succession"], restored["succession"]);
    let (_scene, mut post) = with_mail(scene);
    post.body_to("cara@example.org", "may have lost what you did");
}

#[test]
fn a_restore_that_loses_no_entry_keeps_settings_ends_requests_and_pauses_nothing() {
    let (scene, _post) = with_mail(office().0);
    scene.run("eve", &["program", "dual-control", "--yes"]).exits(DONE);
    let requests = |scene: &Scene| {
        scene.run("lena", &["approval", "list"]).exits(DONE).json()["requests"].clone()
    };
    assert_ne!(requests(&scene), json!([]));
    let scene = scene.restarted_after(|data| {
        on(data.parent().unwrap(), "backup", &[]).exits(DONE);
    });
    scene.run("eve", &["program", "originals", "pilot", "--forbid"]).exits(DONE);
    scene.run("eve", &["program", "decisions", "pilot", "--require"]).exits(DONE);
    scene.run("eve", &["program", "approval", "pilot", "--require"]).exits(DONE);

    // It needs no successor, unless a background job has logged something since the backup.
    let (scene, restored) = after_loss(scene, &[], &SECOND);
    let setting = |name: &str| scene.run("eve", &["program", name, "pilot"]).exits(DONE).json();
    assert_eq!(setting("originals")["allowed"], false);
    assert_eq!(setting("decisions")["required"], true);
    assert_eq!(setting("approval")["required"], true);
    assert_eq!(requests(&scene), json!([]));
    let lost = restored["may_be_lost"].to_string();
    assert!(lost.contains("passkeys"), "{lost}");
    if restored["succession"].is_null() {
        assert!(!lost.contains("Data use agreements"), "{lost}");
        scene.run("lab", &["release", "export", "pilot", "1.0", &scene.at("again")]).exits(DONE);
    }
}

#[test]
fn a_ban_that_was_lifted_after_the_backup_stays_lifted() {
    let (scene, ids) = office();
    let files = ids
        .each_ref()
        .map(|id| scene.at(&format!("release/submissions/{id}/deliverable/work/large.bin")));
    let erase_file = |at: usize| {
        erase(&scene, &format!("{}:{}", ids[at], Hash::of(&fs::read(&files[at]).unwrap())));
    };
    let lift = |scene: &Scene, file: &str| {
        scene.run("lena", &["ban", "lift", file, "--reason", "It is public."])
    };
    // The backup has the first ban. The restore repeats the second erasure, and with it the ban.
    erase_file(0);
    backup(&scene, &[]);
    erase_file(1);
    for file in &files {
        lift(&scene, file).exits(DONE);
    }
    let (scene, _) = after_loss(scene, &[], &SECOND);
    for file in &files {
        fails(lift(&scene, file), REFUSED, "ban on the file");
    }
}

#[test]
fn fsck_and_the_service_report_a_journal_that_is_cut_off() {
    let (directory, settings) = Scene::new().killed();
    let home = directory.path();
    on(home, "fsck", &[]).exits(DONE);
    let journal = home.join("log.guard/safeguards");
    let whole = fs::read(&journal).unwrap();
    fs::write(&journal, &whole[..whole.len() / 2]).unwrap();
    assert!(on(home, "fsck", &[]).exits(REFUSED).stdout.contains("cut off"));

    let scene = Scene::resumed(directory, settings);
    assert!(scene.service.operators_log().contains("has lost records"));
    let (directory, _) = scene.killed();
    assert!(on(directory.path(), "fsck", &[]).exits(DONE).stdout.contains("once lost records"));
}

/// If this fails, add what is new to crates/service/src/recovery/inventory.rs.
#[tokio::test]
async fn the_inventory_has_every_table_program_setting_and_type_of_entry() {
    const TABLES: &str = "SELECT name FROM sqlite_schema WHERE type = 'table'
            AND name NOT LIKE 'sqlite%' AND name <> '_sqlx_migrations'
        UNION SELECT 'programs.' || name FROM pragma_table_info('programs')";
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("ledger.db");
    let _ledger = attestry_store::sqlite::ledger::SqliteLedger::open(&path).await.unwrap();
    let url = format!("sqlite:{}?mode=ro", path.display());
    let mut database = <sqlx::SqliteConnection as sqlx::Connection>::connect(&url).await.unwrap();
    let tables = sqlx::query_scalar::<_, String>(TABLES).fetch_all(&mut database).await.unwrap();
    let stored: BTreeSet<&str> = tables.iter().map(String::as_str).collect();
    let listed: BTreeSet<&str> = KINDS.iter().flat_map(|it| it.tables.split_whitespace()).collect();
    assert_eq!(stored.symmetric_difference(&listed).next(), None);

    // Serde's error lists the types of typed records, each in backticks.
    let error = serde_json::from_str::<Content>(r#""none""#).unwrap_err().to_string();
    let records = error.split('`').skip(3).step_by(2);
    let mut logged: BTreeSet<&str> = records.collect();
    for kind in StatementKind::ALL {
        logged.insert(kind.as_str());
    }
    let listed: BTreeSet<&str> =
        KINDS.iter().flat_map(|it| it.entries.split_whitespace()).collect();
    assert_eq!(logged.symmetric_difference(&listed).next(), None);
}
