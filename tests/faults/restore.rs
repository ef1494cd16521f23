//! No drill or restore harms the stores of a service that the operator did not mean to end.

use std::{fs, path::Path};

use super::{
    observer::Observer,
    site::{Engine, Site, Stores},
};
use crate::{
    cli::support::{DONE, REFUSED, Run, USAGE, finish, names},
    support::{directory::copy_tree, fake_s3::Refusal},
};

const SUCCESSOR: [&str; 3] = ["--successor", "log.test/second", "--yes"];
const OLD_DRILL: [&str; 3] = ["--successor", "drill.invalid", "--yes"];

fn back_up(site: &Site) {
    site.run(&["backup", "--to", &site.at("backups"), "--keys-to", &site.at("keys")]).exits(DONE);
}

/// Runs `restore` on that backup, with these options as variables.
fn restore(site: &Site, configured: &[(&str, String)], more: &[&str]) -> Run {
    let source = ["restore", "--from", &site.at("backups"), "--keys-from", &site.at("keys")];
    let mut command = site.bare_command(0, &[&source, more].concat());
    command.envs(
        configured.iter().map(|(name, value)| (format!("ATTESTRY_{}", name.to_uppercase()), value)),
    );
    finish(command)
}

#[track_caller]
fn refuses(run: Run, words: &str) {
    let error = run.exits(USAGE).json()["error"].as_str().unwrap().to_owned();
    assert!(error.contains(words), "{words}: {error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_uses_no_store_and_a_configured_guard_must_be_named_to_end_the_log() {
    let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
    back_up(&site);
    assert!(Observer::of(&site).withdraw(&site, site.cast.cleared[0]).await);
    site.kill_all();
    let (guard, guard_path, new) = (site.guard_bytes(), site.at("data.guard"), site.at("new"));
    let configured = [("guard", guard_path.clone()), ("data", site.at("data"))];
    let into_new = ["--data", &new];

    // Stores that could not even be opened make no difference.
    let unusable = [
        ("database", "postgres://127.0.0.1:1/x".to_owned()),
        ("kek", "https://127.0.0.1:1/v1/a/keys/b".to_owned()),
    ];
    for (configured, more) in [
        (&configured[..], vec!["--drill"]),
        (&unusable[..], vec!["--drill"]),
        (&configured[..], [&into_new[..], &OLD_DRILL].concat()),
        (&[], [&into_new[..], &OLD_DRILL, &["--guard", &guard_path]].concat()),
    ] {
        assert_eq!(restore(&site, configured, &more).exits(DONE).json()["whole"], true);
    }
    refuses(site.run(&[&["restore"], &OLD_DRILL[..]].concat()), "--drill");

    let succeed = [&into_new[..], &SUCCESSOR].concat();
    refuses(restore(&site, &configured, &succeed), &format!("--guard {guard_path}"));
    let file = site.at("attestry.toml");
    fs::write(&file, "guard = \"data.guard\"\n").unwrap();
    refuses(restore(&site, &[], &[&succeed[..], &["--config", &file]].concat()), "--guard");
    // The default guard of a configured data directory is not named either.
    fs::rename(site.data(0), site.at("old-disk")).unwrap();
    refuses(restore(&site, &configured[1..], &SUCCESSOR), "--guard");
    assert!(site.guard_bytes() == guard && !Path::new(&new).exists());

    let named = [&succeed[..], &["--guard", &guard_path]].concat();
    assert_eq!(restore(&site, &configured, &named).exits(DONE).json()["applied"]["withdrawals"], 1);

    let objects = site.home.path().join("backups/objects");
    fs::write(objects.join(&names(&objects)[0]), "decayed").unwrap();
    let drilled = restore(&site, &[], &["--drill"]).exits(REFUSED).json();
    assert!(
        drilled["whole"] == false && drilled["damage"].as_str().unwrap().contains("objects: 1"),
        "{drilled}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_leaves_the_buckets_and_the_key_of_a_running_service_alone() {
    let mut site = Site::start(Engine::Sqlite, Stores::Remote).await;
    let mut observer = Observer::of(&site);
    back_up(&site);
    // A restore would repeat this erasure, and trim the key.
    site.erase(site.cast.doomed[0]).await;
    let (versions, configured, new) =
        (site.remote().transit.state().versions, site.options(), site.at("new"));
    let flags: Vec<String> =
        configured.iter().map(|(name, value)| format!("--{name}={value}")).collect();
    let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    let succeed = [&["--data", &new], &SUCCESSOR[..]].concat();

    restore(&site, &configured, &[&["--data", &new], &OLD_DRILL[..]].concat())
        .exits(DONE)
        .says("--drill");
    refuses(restore(&site, &[], &[&succeed[..], &flags].concat()), "in use by a running service");
    assert!(observer.attest(&site).await);
    site.file(site.cast.cleared[0]).await.unwrap().status(200);

    site.kill_all();
    let unnamed = restore(&site, &configured, &[&succeed[..], &flags[1..2]].concat());
    refuses(
        unnamed,
        &format!("add: --vault s3://vault/log --kek {}", site.remote().transit.key_url),
    );
    assert_eq!(site.remote().transit.state().versions, versions);
    assert_eq!(
        restore(&site, &[], &[&succeed[..], &flags].concat()).exits(DONE).json()["applied"]["erasures"],
        1
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_of_a_running_service_s_guard_does_not_unlock_its_root_key() {
    let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
    back_up(&site);
    let (copy, kek, new) = (site.at("copied.guard"), site.at("data/kek"), site.at("new"));
    copy_tree(&site.home.path().join("data.guard"), Path::new(&copy));
    let more = [&["--data", &new, "--guard", &copy, "--kek", &kek], &SUCCESSOR[..]].concat();
    refuses(restore(&site, &[], &more), "is a copy of");
    site.kill_all();
    restore(&site, &[], &more).exits(DONE);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_bucket_has_its_own_credentials_and_locked_backups_do_not_keep_expired_keys() {
    let mut site = Site::start(Engine::Sqlite, Stores::Remote).await;
    site.kill_all();
    let s3 = &site.remote().s3;
    let backup = ["backup", "--to", "s3://backups/log", "--keys-to", "s3://secrets/log"];
    site.run(&backup).exits(DONE).says("one set of credentials opens both");

    let separately = |mut command: std::process::Command| {
        for role in ["VAULT", "GUARD", "BACKUP", "BACKUP_KEYS"] {
            command.env(format!("ATTESTRY_{role}_AWS_ACCESS_KEY_ID"), role);
            command.env(format!("ATTESTRY_{role}_AWS_SECRET_ACCESS_KEY"), "secret");
        }
        finish(command).exits(DONE)
    };
    s3.state().callers.clear();
    assert_eq!(separately(site.command(0, &backup)).stderr, "");
    let drill =
        ["restore", "--drill", "--from", "s3://backups/log", "--keys-from", "s3://secrets/log"];
    assert_eq!(separately(site.command(0, &drill)).json()["whole"], true);
    let callers: Vec<String> =
        s3.state().callers.iter().map(|(bucket, key)| format!("{bucket} {key}")).collect();
    assert_eq!(callers, ["backups BACKUP", "guard GUARD", "secrets BACKUP_KEYS", "vault VAULT"]);

    let expired = [
        "backups/log/backups/20200101T000000.000Z-0/manifest",
        "secrets/log/backups/20200101T000000.000Z-0/keys/note.pem",
    ];
    s3.state().objects.extend(expired.map(|name| (name.to_owned(), "old".into())));
    s3.state().refusals.insert("backups", Refusal::Deletions);
    separately(site.command(0, &backup)).says("expired files stay");
    assert_eq!(expired.map(|name| s3.state().objects.contains_key(name)), [true, false]);
}
