//! `attestry doctor`.

use std::{collections::BTreeMap, fs, net::TcpListener, path::Path};

use attestry_proof::hash::Hash;
use serde_json::Value;

use crate::{
    cli::{
        model::install_script,
        restore::{erase, office},
        scene::Scene,
        support::{DONE, REFUSED, Service, attestry, finish, names, program, text},
    },
    support::{language_model::LanguageModel, postgres::Schema, wait::until},
};

/// Each check's status and detail, by name.
type Report = BTreeMap<String, String>;

pub fn doctor_in(data: &Path, options: &[&str], variables: &[(&str, &str)]) -> Report {
    let mut command = program(
        &[&["--json", "doctor", "--no-browser-module", "--data", text(data)], options].concat(),
    );
    command.env("ATTESTRY_LISTEN", "127.0.0.1:0").envs(variables.iter().copied());
    let run = finish(command);
    let report = run.json();
    run.exits(if report["failed"] == 0 { DONE } else { REFUSED });
    let row = |check: &Value| {
        let [name, status, detail] =
            ["name", "status", "detail"].map(|it| check[it].as_str().unwrap());
        assert_eq!(check["next_step"].is_null(), status == "ok", "{check}");
        (name.to_owned(), format!("{status}: {detail}"))
    };
    report["checks"].as_array().unwrap().iter().map(row).collect()
}

/// Asks again if a busy machine made a check miss the deadline.
pub fn doctor(data: &Path, options: &[&str]) -> Report {
    until("every check answers", || {
        Some(doctor_in(data, options, &[]))
            .filter(|it| !it.values().any(|it| it.contains("no answer")))
    })
}

fn failed(report: &Report) -> Vec<&str> {
    report
        .iter()
        .filter(|(_, it)| it.starts_with("failed"))
        .map(|(name, _)| name.as_str())
        .collect()
}

fn contents(folder: &Path) -> Vec<(Hash, String)> {
    names(folder)
        .into_iter()
        .map(|name| (Hash::of(&fs::read(folder.join(&name)).unwrap()), name))
        .collect()
}

#[test]
fn it_agrees_with_the_running_service_and_changes_nothing() {
    let scene = Scene::new();
    let data = scene.path("log");
    let reader = LanguageModel::quoting(&[]);
    let report =
        doctor(&data, &["--second-reader", &reader.url, "--second-reader-provider", "Lab"]);
    assert!(failed(&report).is_empty(), "{report:#?}");
    assert!(report["second-reader"].starts_with("ok") && report["backups"].starts_with("warning"));
    assert_eq!(report["database"], format!("ok: SQLite, {} entries", scene.entries()));
    let gaps = ["browser-module", "name-model", "tesseract", "mail"]
        .into_iter()
        .filter(|it| !report[*it].starts_with("ok"));
    assert_eq!(scene.get_json("/health")["gaps"], Value::from_iter(gaps));
    attestry(&[
        "backup",
        "--data",
        text(&data),
        "--to",
        &scene.at("b"),
        "--keys-to",
        &scene.at("k"),
    ])
    .exits(DONE);

    let Scene { directory, service, .. } = scene;
    service.stop();
    let before = contents(directory.path());
    assert!(doctor(&data, &[])["backups"].starts_with("ok"));
    let mistyped = directory.path().join("lgo");
    assert!(doctor(&mistyped, &[])["disk"].contains("holds no log"));
    assert!(
        doctor(&mistyped, &["--guard", text(&directory.path().join("log.guard"))])["guard"]
            .ends_with("holds none")
    );
    assert!(!mistyped.exists() && contents(directory.path()) == before);
}

#[test]
fn it_names_the_store_that_is_missing() {
    let (directory, _) = Scene::new().killed();
    let at = |name: &str| directory.path().join(name);
    let crashed = contents(directory.path());
    assert!(failed(&doctor(&at("log"), &[])).is_empty());
    assert!(at("log/ledger.db-shm").exists() && contents(directory.path()) == crashed);
    for (missing, checks) in [
        ("log.guard", &["guard"][..]),
        ("log/vault", &["vault"]),
        ("log/kek", &["key-service"]),
        ("log/keys", &["disk"]),
        ("log/keyring.db", &["database"]),
        ("log/ledger.db", &["database", "guard"]),
    ] {
        fs::rename(at(missing), at("aside")).unwrap();
        assert_eq!(failed(&doctor(&at("log"), &[])), checks, "{missing}");
        fs::rename(at("aside"), at(missing)).unwrap();
    }
    assert_eq!(
        failed(&doctor(&at("log"), &["--listen", "0.0.0.0:1", "--office-program", "/bin/false"])),
        ["libreoffice", "settings"]
    );
}

#[test]
fn it_notices_the_lost_and_damaged_files_that_a_start_refuses() {
    let (scene, [_, erased]) = office();
    erase(&scene, &erased);
    assert!(failed(&doctor(&scene.path("log"), &[])).is_empty());
    let Scene { directory, service, .. } = scene;
    service.stop();
    let at = |name: &str| directory.path().join(name);
    let data = at("log");
    for (missing, check, words) in [
        ("log.guard/erased", "guard", "lacks the erasure order"),
        ("log/vault/objects", "vault", "the database lists stored files"),
        ("log/vault", "vault", "the database lists stored files"),
        ("log/keyring.db", "database", "is missing or empty"),
    ] {
        fs::rename(at(missing), at("aside")).unwrap();
        let start = attestry(&["serve", "--listen", "127.0.0.1:0", "--data", text(&data)]);
        assert_ne!(start.says(words).code, DONE);
        assert_eq!(failed(&doctor(&data, &[])), [check], "{missing}");
        assert!(!at(missing).exists());
        fs::rename(at("aside"), at(missing)).unwrap();
    }

    let root_keys = contents(&at("log/kek"));
    for (file, bytes, words) in [
        ("log/keyring.db", &[][..], "is missing or empty"),
        ("log/search.db", &[7; 9000], "search.db is damaged"),
        ("log/tokens.db", &[7; 9000], "tokens.db is damaged"),
    ] {
        fs::rename(at(file), at("aside")).unwrap();
        fs::write(at(file), bytes).unwrap();
        let start = attestry(&["serve", "--listen", "127.0.0.1:0", "--data", text(&data)]);
        assert_ne!(start.says(words).code, DONE);
        assert!(doctor(&data, &[])["database"].contains(words), "{file}");
        for suffix in ["-wal", "-shm"] {
            let _absent = fs::remove_file(at(&format!("{file}{suffix}")));
        }
        fs::rename(at("aside"), at(file)).unwrap();
    }
    assert!(contents(&at("log/kek")) == root_keys);

    // An operator who accepts the loss can start, but the check still fails.
    fs::remove_dir_all(at("log/vault/objects")).unwrap();
    fs::create_dir(at("log/vault/objects")).unwrap();
    let scene = Scene::resumed(directory, Vec::new());
    assert!(doctor(&scene.path("log"), &[])["vault"].contains("sampled files"));
}

#[test]
fn a_wrong_keyring_is_refused_without_harm_to_the_right_one() {
    let Scene { directory, service, .. } = Scene::new();
    service.stop();
    let data = directory.path().join("log");
    let (keyring, wal) = (data.join("keyring.db"), data.join("keyring.db-wal"));
    let older = fs::read(&keyring).unwrap();
    let scene = Scene::resumed(directory, Vec::new());
    let submission = scene.submission_of("me");
    let (directory, _) = scene.killed();
    let refused = |words: &str| {
        assert!(doctor(&data, &[])["database"].contains(words), "{words}");
        let start = attestry(&["serve", "--listen", "127.0.0.1:0", "--data", text(&data)]);
        assert_ne!(start.says(words).code, DONE);
    };

    let crashed = [&keyring, &wal].map(|file| fs::read(file).unwrap());
    fs::write(&keyring, []).unwrap();
    refused("is missing or empty");
    assert!(fs::read(&wal).unwrap() == crashed[1]);
    fs::write(&keyring, &crashed[0]).unwrap();
    Service::start(&data).stop();
    attestry(&["fsck", "--files", "--data", text(&data)]).exits(DONE);

    fs::write(&keyring, older).unwrap();
    refused("is an older copy");
    fs::write(data.join(format!("keyring-lacks-{submission}")), []).unwrap();
    assert_eq!(Scene::resumed(directory, Vec::new()).get_json("/health")["status"], "ok");
}

#[test]
fn it_reads_a_postgres_database_that_a_service_has_claimed() {
    let (folder, schema) = (tempfile::tempdir().unwrap(), Schema::create());
    let data = folder.path().join("log");
    let options = ["--database", &schema.url()];
    assert!(doctor(&data, &options)["database"].ends_with(", 0 entries"));
    let _service = Service::start_with(&data, &options);
    let report = doctor(&data, &options);
    assert!(failed(&report).is_empty(), "{report:#?}");
    assert!(doctor(&data, &[])["database"].contains("specify it with --database"));
}

#[test]
fn it_ends_although_every_dependency_is_silent() {
    let folder = tempfile::tempdir().unwrap();
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = silent.local_addr().unwrap().port();
    let url = format!("http://127.0.0.1:{port}");
    let settings = format!(
        "mail = 'mail.toml'\ndatabase = 'postgres://a@127.0.0.1:{port}/a'\nvault = 's3://a/v'\nguard = 's3://a/g'\n\
         kek = '{url}/v1/transit/keys/a'\nsecond_reader = '{url}'\nsecond_reader_provider = 'Lab'\n"
    );
    let config = folder.path().join("attestry.toml");
    fs::write(&config, settings).unwrap();
    fs::write(
        folder.path().join("mail.toml"),
        format!("server = '127.0.0.1'\nport = {port}\nsecurity = 'plain'\nfrom = 'a@example.org'"),
    )
    .unwrap();
    install_script(folder.path(), "#!/bin/sh\n[ \"$1\" = verify ] || read -r never\n");
    let variables = [
        ("AWS_ENDPOINT_URL", url.as_str()),
        ("AWS_ACCESS_KEY_ID", "a"),
        ("AWS_SECRET_ACCESS_KEY", "a"),
        ("ATTESTRY_KEK_TOKEN", "a"),
        ("ATTESTRY_MODEL_DIR", text(folder.path())),
    ];
    let report = doctor_in(&folder.path().join("log"), &["--config", text(&config)], &variables);
    for name in ["mail", "second-reader", "name-model"] {
        assert_eq!(report[name], "failed: no answer within 8 seconds");
    }
    for name in ["database", "guard", "vault", "key-service"] {
        assert!(failed(&report).contains(&name), "{report:#?}");
    }
}

#[test]
fn it_notices_parts_of_another_log_and_prints_no_password() {
    let folder = tempfile::tempdir().unwrap();
    let at = |name: &str| folder.path().join(name);
    for name in ["own", "other"] {
        Service::start(&at(name)).stop();
    }
    for (part, check) in [(".guard", "guard"), ("/keys", "database"), ("/kek", "key-service")] {
        let [own, other] = ["own", "other"].map(|name| at(&format!("{name}{part}")));
        fs::rename(&own, at("aside")).unwrap();
        fs::rename(&other, &own).unwrap();
        assert_eq!(failed(&doctor(&at("own"), &[])), [check]);
        fs::rename(&own, &other).unwrap();
        fs::rename(at("aside"), &own).unwrap();
    }
    fs::write(at("mail.toml"), "server = 'localhost'\npassword = 'hunter2'\n").unwrap();
    for data in ["own", "new"] {
        let report = doctor(
            &at(data),
            &["--origin", "my log", "--public-url", "foo", "--mail", text(&at("mail.toml"))],
        );
        assert_eq!(failed(&report), ["database", "mail", "settings"]);
        assert!(report["mail"].contains("line 2") && !report["mail"].contains("hunter2"));
    }
}

#[test]
fn it_tells_the_service_from_another_program_on_its_address() {
    let (scene, other) = (Scene::new(), LanguageModel::quoting(&[]));
    for (url, expected) in
        [(scene.url(), "an Attestry service is running"), (other.url.clone(), "is not Attestry")]
    {
        let report = doctor(&scene.path("log"), &["--listen", url.split('/').nth(2).unwrap()]);
        assert!(report["settings"].contains(expected), "{report:#?}");
    }
}

#[test]
fn a_secret_in_place_of_its_file_name_is_not_printed() {
    let folder = tempfile::tempdir().unwrap();
    let (mail, data) = (folder.path().join("mail.toml"), folder.path().join("log"));
    fs::write(&mail, "server = 'localhost'\nsecurity = 'starttls'\nfrom = 'a@example.org'\nusername = 'a'\npassword_file = 'hunter2/x'").unwrap();
    let report = doctor(
        &data,
        &[
            "--mail",
            text(&mail),
            "--database",
            "postgres://127.0.0.1:1/a",
            "--database-password-file",
            "hunter2",
        ],
    );
    assert!(report["mail"].contains("the file with the password cannot be read"), "{report:#?}");
    assert!(
        report["database"].contains("cannot be read") && !format!("{report:?}").contains("hunter2")
    );
}
