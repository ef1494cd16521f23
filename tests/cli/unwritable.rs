//! A command whose output cannot be written reports no success, and saves no state.

use std::{
    fs::File,
    os::{fd::OwnedFd, unix::net::UnixDatagram},
    process::Stdio,
};

use crate::cli::{
    scene::Scene,
    support::{DONE, USAGE, program},
};

/// Returns the standard error of a command that cannot print.
fn fails_into(stdout: impl Into<Stdio>, arguments: &[&str]) -> String {
    let output = program(arguments).stdout(stdout).output().unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(USAGE)
            && said.contains("standard output could not be written"),
        "{arguments:?}: {output:?}"
    );
    said.into_owned()
}

fn full_disk() -> File {
    File::options().write(true).open("/dev/full").unwrap()
}

/// Fails only when it is written to.
fn lost_connection() -> OwnedFd {
    UnixDatagram::unbound().unwrap().into()
}

/// A pipe whose reader is gone, as after a mistyped command.
fn closed_pipe() -> OwnedFd {
    let mut reader = std::process::Command::new("true").stdin(Stdio::piped()).spawn().unwrap();
    let pipe = OwnedFd::from(reader.stdin.take().unwrap());
    reader.wait().unwrap();
    pipe
}

#[test]
fn a_reader_that_stops_early_is_no_failure() {
    let mut head = std::process::Command::new("head");
    let mut head = head.arg("-n1").stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap();
    let pipe = head.stdin.take().unwrap();
    let output = program(&["completions", "bash"]).stdout(pipe).output().unwrap();
    head.wait().unwrap();
    assert_eq!(output.status.code(), Some(DONE), "{output:?}");
}

fn cannot_print(arguments: &[&str]) {
    fails_into(full_disk(), arguments);
    fails_into(lost_connection(), arguments);
}

#[test]
fn a_lost_result_is_a_failure_and_comes_again() {
    let scene = Scene::new();
    let (url, key, state) = (scene.url(), scene.key("admin"), scene.at("state"));
    for command in [
        &["monitor", "--once"][..],
        &["sync"],
        &["--json", "monitor", "--once"],
        &["--json", "sync"],
    ] {
        cannot_print(&[command, &["--state", &state, "--server", &url, "--key", &key]].concat());
        assert!(!scene.path("state").exists(), "{command:?}");
    }
    assert_eq!(scene.run("admin", &["sync", "--state", &state]).exits(DONE).json()["from"], 0);
    for command in [&["key", "show", &key][..], &["completions", "bash"], &["--help"]] {
        cannot_print(command);
    }
}

#[test]
fn a_token_that_cannot_be_saved_does_not_replace_the_working_one() {
    let scene = Scene::new();
    let create = |file: &str| {
        scene.run("admin", &["service-account", "create", "acme", "--token-file", &scene.at(file)])
    };
    create("token").exits(DONE);
    let token = std::fs::read_to_string(scene.path("token")).unwrap();
    for file in ["token/inside-a-file", "."] {
        create(file).exits(USAGE);
    }
    let drafts = reqwest::Client::builder()
        .no_proxy()
        .build()
        .unwrap()
        .get(format!("{}/api/v1/drafts", scene.url()));
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let answer = runtime.block_on(async { drafts.bearer_auth(token.trim()).send().await });
    assert_eq!(answer.unwrap().status(), 200);
}

#[test]
fn a_statement_that_could_not_be_shown_is_not_signed() {
    let (scene, id) = crate::cli::takedown::office_with_work();
    let (url, key) = (scene.url(), scene.key("cara"));
    cannot_print(&["withdraw", &id, "--yes", "--server", &url, "--key", &key]);
    assert_eq!(scene.run("cara", &["status", &id]).exits(DONE).json()["state"], "attested");
}

#[test]
fn nothing_is_issued_into_a_file_that_takes_no_bytes() {
    let scene = Scene::new();
    let (url, key) = (scene.url(), scene.key("admin"));
    std::fs::write(scene.path("read-only"), "").unwrap();
    let invite = ["invite", "--role", "contractor", "--name", "Ada", "--email", "ada@example.org"];
    for command in [&["service-account", "create", "acme"][..], &invite] {
        let arguments = [command, &["--server", &url, "--key", &key]].concat();
        let read_only = File::open(scene.path("read-only")).unwrap();
        for stdout in [full_disk().into(), read_only.into(), closed_pipe()] {
            assert!(fails_into(stdout, &arguments).contains("nothing was done"));
        }
    }
    let accounts = scene.run("admin", &["service-account", "list"]).exits(DONE).json();
    assert_eq!(accounts["service_accounts"], serde_json::json!([]));
    std::fs::write(scene.path("list.csv"), "Name,Email\nAda,ada@example.org\n").unwrap();
    let preview = scene.run("admin", &["invite", "--from", &scene.at("list.csv"), "--dry-run"]);
    assert_eq!(preview.exits(DONE).json()["totals"]["new"], 1);
}
