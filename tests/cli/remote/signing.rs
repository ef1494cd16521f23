//! The log's signing keys in Vault, with tokens that have only the manual's policies.

use std::{fs, path::Path};

use serde_json::json;

use crate::cli::{
    doctor::doctor,
    releases::Released,
    scene::Scene,
    support::{DONE, SERVICE, Service, USAGE, attestry, text},
    takedown::until,
    transit::Transit,
};

const MANUAL: &str = include_str!("../../../docs/operations/signing-keys.md");
/// How the text of every private key file begins. The label alone is also in the scanner's rules.
const PEM_START: &[u8] = b"MC4CAQAwBQYDK2VwBCIE";
const NAMES: [&str; 3] = ["note", "receipt", "service"];

/// Gives the token the service's policy, and perhaps that for an import.
fn grant(server: &Transit, may_import: bool) {
    let lines = MANUAL.lines().map(str::trim).filter(|line| line.starts_with("path \""));
    let policy = Vec::from_iter(lines.take(if may_import { usize::MAX } else { 3 })).join("\n");
    server.post("sys/policies/acl/attestry", &json!({ "policy": policy }));
}

fn options(server: &Transit) -> Vec<String> {
    let (url, token, ca) =
        (server.url("transit/keys/attestry-log"), server.token_file(), server.ca_file());
    [
        "--signing-keys",
        &url,
        "--signing-keys-token-file",
        text(&token),
        "--signing-keys-ca-file",
        text(&ca),
    ]
    .map(str::to_owned)
    .into()
}

fn words(options: &[String]) -> Vec<&str> {
    options.iter().map(String::as_str).collect()
}

/// The files below a folder that have any of these byte strings.
fn files_with(folder: &Path, secrets: &[Vec<u8>]) -> Vec<String> {
    let files =
        walkdir::WalkDir::new(folder).into_iter().flatten().filter(|it| it.file_type().is_file());
    let has_any = |path: &Path| {
        let bytes = fs::read(path).unwrap_or_default();
        secrets.iter().any(|secret| memchr::memmem::find(&bytes, secret).is_some())
    };
    files.filter(|it| has_any(it.path())).map(|it| text(it.path()).to_owned()).collect()
}

#[test]
#[ignore = "needs Vault"]
fn an_existing_log_imports_its_keys_survives_an_outage_and_is_backed_up_without_them() {
    let (server, Released { scene, ids }) = (Transit::start(), Released::taken_along());
    let (options, fingerprint) = (options(&server), scene.service.fingerprint());
    let (data, place) = (scene.at("log"), |name: &str| scene.at(name));
    let [to, keys_to, restored, guard] =
        ["backups", "backup-keys", "restored", "new.guard"].map(place);
    let mut secrets = vec![PEM_START.to_vec()];
    for name in NAMES {
        let key = attestry_platform::keys::file::read(&scene.path(&format!("log/keys/{name}.pem")));
        secrets.push(key.unwrap().secret().as_bytes().to_vec());
    }
    let with_keys = |command: &[&str]| attestry(&[command, &words(&options)].concat());
    let (migrate, serve) =
        (["migrate", "--data", &data], ["serve", "--data", &data, "--listen", "127.0.0.1:0"]);
    grant(&server, true);
    with_keys(&migrate).exits(USAGE);
    let (directory, settings) = scene.killed();
    with_keys(&serve).exits(USAGE).says("attestry migrate");
    let backup = ["backup", "--data", &data, "--to", &to, "--keys-to", &keys_to];
    with_keys(&backup).exits(USAGE).says("attestry migrate");
    grant(&server, false);
    with_keys(&migrate).exits(USAGE).says("check the token");
    assert_eq!(files_with(Path::new(&data), &secrets).len(), 3);
    grant(&server, true);
    for _ in 0..2 {
        with_keys(&migrate).exits(DONE).prints("only their public keys");
    }
    grant(&server, false);
    attestry(&serve).exits(USAGE).says("specify --signing-keys");
    with_keys(&["serve", "--data", &restored, "--listen", "127.0.0.1:0"])
        .exits(USAGE)
        .says("another log");
    fs::remove_dir_all(&restored).unwrap();

    let scene = Scene::resumed(directory, [settings, options.clone()].concat());
    assert_eq!(scene.service.fingerprint(), fingerprint);
    assert!(doctor(Path::new(&data), &words(&options))["signing-keys"].starts_with("ok"));
    let released = Released { scene, ids };
    assert_eq!(released.export("1.0", "again").0, DONE);
    let scene = &released.scene;
    scene.join("pilot", "legal", "lena");
    scene.run("lena", &["export", &released.ids[0], "--out", &scene.at("pack.zip")]).exits(DONE);
    let both = ["export", "--release", "1.0", "--out", &scene.at("both.zip")];
    scene.run("lena", &both).exits(DONE);

    server.stop();
    let revoke = ["key", "revoke", &scene.thumbprint("lena"), "--reason", "misuse"];
    let refused = scene.run("admin", &revoke).exits(SERVICE).json();
    assert!(refused["error"].as_str().unwrap().contains("key service"), "{refused}");
    assert_eq!(released.export("1.0", "during").0, SERVICE);
    until("the outage is reported", || scene.get("/health").contains("key service").then_some(()));
    server.restart();
    until("downloads work again", || (released.export("1.0", "during").0 == DONE).then_some(()));
    released.withdraw(&released.ids[0]);

    attestry(&backup).exits(USAGE).says("specify --signing-keys");
    with_keys(&backup).exits(DONE);
    for folder in [&data, &to, &keys_to] {
        assert_eq!(files_with(Path::new(folder), &secrets), [""; 0]);
    }
    let (_directory, _) = released.scene.killed();
    server.stop();
    let source = ["--from", &to, "--keys-from", &keys_to];
    attestry(&[&["restore", "--drill"], &source[..]].concat()).exits(DONE);
    attestry(&["fsck", "--data", &data]).exits(DONE);
    server.restart();
    let successor = [
        "restore",
        "--data",
        &restored,
        "--guard",
        &guard,
        "--successor",
        "log.example/second",
        "--yes",
    ];
    with_keys(&[&successor[..], &source].concat()).exits(DONE);
    let service = Service::start_with(
        Path::new(&restored),
        &[&["--guard", &guard], &words(&options)[..]].concat(),
    );
    assert_eq!(service.announced()["origin"], "log.example/second");
}

#[test]
#[ignore = "needs Vault"]
fn a_new_log_never_has_its_keys_and_an_outage_refuses_a_hold_without_logging_it() {
    let server = Transit::start();
    let options = options(&server);
    grant(&server, false);
    let empty = tempfile::tempdir().unwrap();
    let serve = ["serve", "--data", text(empty.path()), "--listen", "127.0.0.1:0"];
    attestry(&[&serve[..], &words(&options)].concat()).exits(USAGE).says("create the key");
    let create_keys = |server: &Transit| {
        for name in NAMES {
            server
                .post(&format!("transit/keys/attestry-log-{name}"), &json!({ "type": "ed25519" }));
        }
    };
    create_keys(&server);
    assert!(doctor(empty.path(), &words(&options))["signing-keys"].starts_with("ok"));
    refuses_writes_in_an_outage(&server, &words(&options), Transit::freeze);

    attestry(&[&serve[..], &words(&options)].concat())
        .exits(USAGE)
        .says("another log already signs");
    assert!(doctor(empty.path(), &words(&options))["signing-keys"].starts_with("failed"));

    let (server, replica) = (Transit::start(), tempfile::tempdir().unwrap());
    grant(&server, false);
    create_keys(&server);
    let options =
        [self::options(&server), vec!["--replica".to_owned(), text(replica.path()).to_owned()]]
            .concat();
    refuses_writes_in_an_outage(&server, &words(&options), Transit::stop);
}

fn refuses_writes_in_an_outage(server: &Transit, options: &[&str], fail: fn(&Transit)) {
    let scene = Scene::with(options);
    scene.open("pilot", "reviewed");
    scene.join("pilot", "contractor", "cara");
    let id = scene.submission_of("cara");
    assert_eq!(files_with(&scene.path("log"), &[PEM_START.to_vec()]), [""; 0]);

    scene.join("pilot", "legal", "lena");
    fail(server);
    // Longer than the log relies on its last signature.
    std::thread::sleep(std::time::Duration::from_millis(300));
    let hold = ["hold", "place", "--program", "pilot", "--submission", &id, "--matter", "m"];
    let hold = [&hold[..], &["--authority", "letter", "--yes", "--out"]].concat();
    let place = |out: &str| scene.run("lena", &[&hold[..], &[&scene.at(out)]].concat());
    let refused = place("refused").exits(SERVICE).json()["error"].to_string();
    assert!(refused.contains("key service") && !refused.contains("replica"), "{refused}");
    let open = ["program", "open", "second"];
    scene.run("admin", &open).exits(SERVICE);
    server.restart();
    until("the service has recovered", || {
        (scene.get_json("/health")["status"] == "ok").then_some(())
    });
    place("placed").exits(DONE);
    scene.run("admin", &open).exits(DONE);
    let holds = scene.run("lena", &["hold", "list"]).exits(DONE).json();
    assert_eq!(holds["holds"].as_array().unwrap().len(), 1, "{holds}");
}
