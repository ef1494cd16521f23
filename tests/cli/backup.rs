//! `attestry backup` with damaged files, a wrong clock and unsuitable places.

use std::{
    fs,
    path::{Path, PathBuf},
};

use attestry::keys::LogSigners;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::Value;
use tempfile::TempDir;

use crate::cli::{
    restore::on,
    scene::Scene,
    support::{DONE, REFUSED, Service, attestry, finish, names, program, text},
};

const FUTURE: &str = "21260101T000000.000Z-0";

/// A stopped service with one submission, and the name of its largest and its smallest object.
fn stopped() -> (TempDir, [String; 2]) {
    let scene = Scene::new();
    scene.submitted("out");
    let (directory, _) = scene.killed();
    let vault = directory.path().join("log/vault");
    let mut objects = names(&vault);
    objects.retain(|name| name.starts_with("objects/"));
    objects.sort_by_key(|name| fs::metadata(vault.join(name)).unwrap().len());
    (directory, [objects.last().unwrap().clone(), objects[0].clone()])
}

fn copies(home: &Path, object: &str) -> [PathBuf; 2] {
    ["log/vault", "data"].map(|place| home.join(place).join(object))
}

fn truncated(bytes: &[u8]) -> Vec<u8> {
    bytes[..bytes.len() / 2].to_vec()
}

fn flipped(bytes: &[u8]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    *bytes.last_mut().unwrap() ^= 1;
    bytes
}

fn backup(home: &Path) -> Value {
    on(home, "backup", &[]).exits(DONE).json()
}

fn drill(home: &Path) -> Value {
    let [data, keys] = ["data", "keys"].map(|name| home.join(name));
    let arguments =
        ["--json", "restore", "--drill", "--from", text(&data), "--keys-from", text(&keys)];
    attestry(&arguments).exits(DONE).json()
}

#[test]
fn a_sound_copy_is_never_replaced_and_a_damaged_one_is_repaired() {
    let (directory, objects) = stopped();
    let home = directory.path();
    backup(home);
    for object in &objects {
        let [live, backed_up] = copies(home, object);
        let sound = fs::read(&live).unwrap();
        for damage in [truncated, flipped] {
            fs::write(&live, damage(&sound)).unwrap();
            let warnings = backup(home)["warnings"].to_string();
            assert_eq!(fs::read(&backed_up).unwrap(), sound);
            let says = format!("{object} is damaged or missing in the service's vault");
            assert_eq!(warnings.contains(&says), damage(&sound).len() != sound.len(), "{warnings}");

            fs::write(&live, &sound).unwrap();
            fs::write(&backed_up, damage(&sound)).unwrap();
            let warnings = backup(home)["warnings"].to_string();
            assert!(warnings.contains(&format!("{object} in --to was damaged")), "{warnings}");
            assert_eq!(fs::read(&backed_up).unwrap(), sound);
        }
    }
    fs::remove_file(&copies(home, &objects[0])[0]).unwrap();
    let warnings = backup(home)["warnings"].to_string();
    assert!(warnings.contains(&format!("{} is damaged or missing", objects[0])), "{warnings}");
    assert_eq!(drill(home)["whole"], true);
}

#[test]
fn a_file_that_was_damaged_before_its_first_backup_is_reported_until_it_is_put_back() {
    let (directory, [object, _]) = stopped();
    let home = directory.path();
    let [live, backed_up] = copies(home, &object);
    let sound = fs::read(&live).unwrap();
    fs::write(&live, flipped(&sound)).unwrap();
    let written = on(home, "backup", &[]).exits(REFUSED).json();
    assert!(written["damage"].as_str().unwrap().contains(&object), "{written}");

    fs::write(&live, &sound).unwrap();
    backup(home);
    assert_eq!(fs::read(backed_up).unwrap(), sound);
    assert_eq!(drill(home)["whole"], true);
}

/// Makes a backup look as if the clock had shown the time in `id`.
fn misdate(home: &Path, written: &Value, id: &str, created_at: &str) {
    misdate_in(home, ["data", "keys", "log"], written, id, created_at);
}

pub fn misdate_in(
    home: &Path,
    [to, keys_to, data]: [&str; 3],
    written: &Value,
    id: &str,
    created_at: &str,
) {
    for place in [to, keys_to] {
        let backups = home.join(place).join("backups");
        fs::rename(backups.join(written["id"].as_str().unwrap()), backups.join(id)).unwrap();
    }
    let path = home.join(to).join("backups").join(id).join("manifest");
    let mut manifest: Value =
        serde_json::from_str(fs::read_to_string(&path).unwrap().lines().next().unwrap()).unwrap();
    (manifest["id"], manifest["created_at"]) = (id.into(), created_at.into());
    let signers = LogSigners::read(&home.join(data).join("keys")).unwrap();
    let signature = signers.service.sign(format!("attestry/backup/v1\n{manifest}").as_bytes());
    fs::write(path, format!("{manifest}\n{}\n", STANDARD.encode(signature.unwrap()))).unwrap();
}

#[test]
fn a_backup_from_the_future_is_not_preferred_and_a_long_gap_deletes_only_on_the_second_run() {
    let scene = Scene::new();
    let home = scene.directory.path();
    let old = "20200101T000000.000Z-0";
    misdate(home, &backup(home), old, "2020-01-01T00:00:00Z");
    let after_gap = backup(home);
    assert!(after_gap["warnings"].to_string().contains("run backup again"), "{after_gap}");
    assert_eq!(after_gap["expired"], serde_json::json!([]));
    let ahead = backup(home);
    assert_eq!(ahead["expired"], serde_json::json!([old]));

    misdate(home, &ahead, FUTURE, "2126-01-01T00:00:00Z");
    assert_eq!(drill(home)["backup"], FUTURE);
    scene.submitted("out");
    let newest = backup(home);
    assert!(newest["warnings"].to_string().contains("in the future"), "{newest}");
    assert_eq!(drill(home)["backup"], newest["id"]);
}

#[test]
fn the_data_s_own_disk_and_a_missing_temporary_directory_are_named() {
    let scene = Scene::new();
    let home = scene.directory.path();
    let warnings = backup(home)["warnings"].to_string();
    assert!(warnings.contains("--to is on the same disk"), "{warnings}");

    let [log, data, keys] = ["log", "data", "keys"].map(|name| scene.at(name));
    let mut command = program(&["backup", "--data", &log, "--to", &data, "--keys-to", &keys]);
    command.env("TMPDIR", home.join("missing"));
    let failed = finish(command);
    assert!(failed.code != DONE && failed.stderr.contains("set TMPDIR"), "{}", failed.stderr);
}

#[test]
fn no_new_log_refuses_an_empty_directory_and_serves_an_existing_log() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("log");
    let refused =
        attestry(&["serve", "--listen", "127.0.0.1:0", "--no-new-log", "--data", text(&data)]);
    assert!(
        refused.code != DONE && refused.stderr.contains("there is no log here"),
        "{}",
        refused.stderr
    );
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);

    Service::start_with(&data, &[]).kill();
    Service::start_with(&data, &["--no-new-log"]).kill();
}
