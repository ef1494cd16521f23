//! No drill or restore harms the stores of a service that the operator did not mean to end, or brings back access that
//! a member had ended.

use std::{fs, path::Path, sync::Arc};

use attestry_proof::hash::Hash;
use attestry_store::{
    full::FullLedger, identity::accounts::LinkRecord, sqlite::ledger::SqliteLedger,
};
use serde_json::json;

use super::{
    observer::Observer,
    site::{Engine, Site, Stores},
};
use crate::{
    api::support::Member,
    cli::support::{DONE, REFUSED, Run, USAGE, finish, names},
    support::{directory::copy_tree, fake_s3::Refusal},
};

const SUCCESSOR: [&str; 3] = ["--successor", "log.test/second", "--yes"];
const WEBHOOK: &str = "/api/v1/webhooks";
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

#[tokio::test(flavor = "multi_thread")]
async fn removed_passkeys_passphrases_and_webhooks_do_not_come_back_with_a_backup() {
    const WRAPPED: &str = "/api/v1/wrapped-keys";
    for loses_entries in [false, true] {
        let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
        let cast = site.cast;
        let add = async |site: &Site, by: &Member, ciphertext: &str, secret: Option<u8>| {
            let secret = secret.map(|byte| Hash([byte; 32]).to_hex());
            let wrapped = json!({ "ciphertext": ciphertext, "passkey_secret": secret });
            site.client.post(WRAPPED).json(&wrapped).by(by).send().await.status(201).json()
        };
        let register = async |site: &Site| {
            let body = json!({ "url": "https://lab.example.com/hook" });
            site.client.post(WEBHOOK).json(&body).by(&cast.consumer).send().await.status(201);
        };
        let lost = add(&site, &cast.owner, "bG9zdA==", Some(1)).await;
        add(&site, &cast.owner, "a2VwdA==", Some(2)).await;
        add(&site, &cast.owner, "bGVha2Vk", None).await;
        // A change that the backup has costs nothing.
        add(&site, &cast.officer, "b2xk", None).await;
        add(&site, &cast.officer, "bmV3", None).await;
        register(&site).await;
        let open = async |site: &Site| {
            Arc::new(SqliteLedger::open(&site.data(0).join("ledger.db")).await.unwrap())
        };
        let ledger = open(&site).await;
        let link = LinkRecord {
            code_digest: Hash([3; 32]),
            thumbprint: cast.admin.thumbprint(),
            person: uuid::Uuid::nil(),
            by_email: true,
            created_at: 0,
            expires_at: i64::MAX,
        };
        assert!(FullLedger::new(ledger.clone()).accounts().add_link(link, 1).await.unwrap());
        ledger.close().await;
        back_up(&site);

        let path = format!("{WRAPPED}/{}", lost["id"].as_str().unwrap());
        site.client.delete(path).by(&cast.owner).send().await.status(204);
        add(&site, &cast.owner, "Y2hhbmdlZA==", None).await;
        register(&site).await;
        assert!(!loses_entries || Observer::of(&site).attest(&site).await);
        site.kill_all();
        fs::remove_dir_all(site.data(0)).unwrap();
        let restored = site.restore(&SUCCESSOR).exits(DONE).json();
        assert_eq!(restored["succession"].is_object(), loses_entries);

        let ledger = open(&site).await;
        let full = FullLedger::new(ledger.clone());
        let kinds = async |member: &Member| {
            let wrapped = full.accounts().wrapped_keys_of(member.thumbprint()).await.unwrap();
            assert!(wrapped.iter().all(|it| lost["id"] != it.id.to_hex()));
            Vec::from_iter(wrapped.iter().map(|it| it.is_passkey))
        };
        assert_eq!(
            (kinds(&cast.owner).await, kinds(&cast.officer).await),
            (vec![true], vec![false])
        );
        assert!(full.accounts().open_link(Hash([3; 32]), 0).await.unwrap().is_none());
        assert_eq!(full.webhooks().webhook(cast.consumer.thumbprint()).await.unwrap(), None);
        ledger.close().await;
    }
}
