//! The vault and the guard in S3, and the root key in Transit. The ignored tests need `minio` and `vault` on the PATH.

mod bucket;
mod journeys;
mod key;
mod signing;

use std::{fs, io, net::TcpListener};

use attestry_api::problem::Problem;
use attestry_log::journal::JournalError;
use attestry_service::ServiceError;
use attestry_vault::{KekError, UploadError, VaultError};
use axum::response::IntoResponse as _;

use crate::cli::{
    scene::Scene,
    support::{DONE, Run, SERVICE, USAGE, finish, names, program, text},
};

type Variables = Vec<(&'static str, String)>;

/// Runs the program to its end, with these variables.
fn run(arguments: &[&str], variables: &[(&str, String)]) -> Run {
    let mut command = program(arguments);
    command.envs(variables.iter().cloned());
    finish(command)
}

#[test]
fn an_unreachable_store_is_503_and_a_failing_disk_is_not() {
    let kek = |kind: io::ErrorKind| {
        VaultError::Keys(KekError::Io { path: "kek".into(), source: kind.into() }.into())
    };
    let down = io::ErrorKind::NotConnected;
    let journal = JournalError::Io { path: "guard".into(), source: down.into() };
    let listing =
        VaultError::Listing(attestry_remote::RemoteError::Unreachable(String::new()).into());
    for (problem, names) in [
        (Problem::from(kek(down)), "key service"),
        (Problem::from(listing), "object store"),
        (Problem::from(UploadError::Vault(kek(down))), "key service"),
        (Problem::from(ServiceError::from(journal)), "guard"),
    ] {
        assert!(problem.detail().contains(&format!("cannot reach its {names}")), "{problem:?}");
        let response = problem.into_response();
        assert_eq!(
            (response.status().as_u16(), response.headers().contains_key("retry-after")),
            (503, true)
        );
    }
    assert_eq!(Problem::from(kek(io::ErrorKind::PermissionDenied)).status().as_u16(), 500);
}

#[test]
fn wrong_options_are_refused_before_anything_is_written() {
    let directory = tempfile::tempdir().unwrap();
    // It accepts no request, but keeps the port from other tests.
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", silent.local_addr().unwrap());
    let key = format!("{endpoint}/v1/transit/keys/attestry");
    let variables = [
        ("AWS_ENDPOINT_URL", endpoint),
        ("AWS_ACCESS_KEY_ID", "attestry".to_owned()),
        ("AWS_SECRET_ACCESS_KEY", "hunter2".to_owned()),
    ];
    let (data, absent) = (directory.path().join("data"), directory.path().join("absent"));
    let serve = ["serve", "--listen", "127.0.0.1:0", "--data", text(&data)];
    let cases: [(&[&str], &str); 8] = [
        (&["--vault", "/srv/files"], "s3://BUCKET/PREFIX"),
        (&["--guard", "s3:/bucket/guard"], "s3://BUCKET/PREFIX"),
        (&["--guard", "s3://attestry:hunter2@bucket"], "s3://BUCKET/PREFIX"),
        (&["--vault", "s3://bucket", "--guard", "s3://bucket/guard"], "overlap"),
        (&["--kek", &key], "--kek-token-file"),
        (&["--kek", &key, "--kek-token-file", text(&absent)], "cannot be read"),
        (&["--kek", &key, "--kek-trim-delay", "36"], "35"),
        (&["--kek-trim-delay", "7"], "need a Transit key"),
    ];
    for (options, says) in cases {
        let refused = run(&[&serve[..], options].concat(), &variables).exits(USAGE).says(says);
        assert!(!refused.stderr.contains("hunter2"), "{refused:?}");
    }
    run(&["migrate", "--data", text(&data)], &variables).exits(USAGE).says("specify a target");
    run(&["migrate", "--data", text(&data), "--vault", "s3://bucket"], &variables)
        .exits(USAGE)
        .says("no log");
    assert_eq!(names(directory.path()), [""; 0]);

    // A URL in the file is not a path that starts at the file's directory.
    let file = directory.path().join("attestry.toml");
    fs::write(&file, "vault = \"s3://bucket/a\"\nguard = \"s3://bucket/a/b\"\n").unwrap();
    run(&["fsck", "--config", text(&file)], &variables)
        .exits(USAGE)
        .says("--guard s3://bucket/a/b overlap");
}

#[test]
fn the_root_key_moves_to_another_directory_and_is_then_required() {
    let scene = Scene::new();
    let submission = scene.submission_of("me");
    let (data, kek) = (scene.at("log"), scene.at("shared"));
    let (directory, settings) = scene.killed();
    let fsck = ["fsck", "--files", "--data", &data];
    run(&[&fsck[..], &["--kek", &kek]].concat(), &[]).exits(USAGE).says("attestry migrate");

    // A directory cannot be created below a file, so this attempt fails after it has begun.
    let impossible = format!("{data}/lock/kek");
    run(&["migrate", "--data", &data, "--kek", &impossible], &[]).exits(SERVICE);
    run(&fsck, &[]).exits(DONE);

    let migrate = ["--json", "migrate", "--data", &data, "--kek", &kek];
    for has_moved in [true, false] {
        assert_eq!(run(&migrate, &[]).exits(DONE).json()["root_key_moved"], has_moved);
    }
    assert!(!directory.path().join("log/kek").exists());
    run(&fsck, &[]).exits(USAGE).says("specify it with --kek");
    run(&[&fsck[..], &["--kek", &kek]].concat(), &[]).exits(DONE);
    let scene = Scene::resumed(directory, [settings, vec!["--kek".to_owned(), kek]].concat());
    scene.amend("me", &submission, "amended").exits(DONE);
}
