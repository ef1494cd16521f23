//! A command whose output cannot be written reports no success, and saves no state.

use std::fs::File;

use crate::cli::{
    scene::Scene,
    support::{DONE, USAGE, program},
};

fn into_a_full_disk(arguments: &[&str]) {
    let full = File::options().write(true).open("/dev/full").unwrap();
    let output = program(arguments).stdout(full).output().unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(USAGE)
            && said.contains("standard output could not be written"),
        "{arguments:?}: {output:?}"
    );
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
        into_a_full_disk(
            &[command, &["--state", &state, "--server", &url, "--key", &key]].concat(),
        );
        assert!(!scene.path("state").exists(), "{command:?}");
    }
    assert_eq!(scene.run("admin", &["sync", "--state", &state]).exits(DONE).json()["from"], 0);
    for command in [&["key", "show", &key][..], &["completions", "bash"], &["--help"]] {
        into_a_full_disk(command);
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
    into_a_full_disk(&["withdraw", &id, "--yes", "--server", &url, "--key", &key]);
    assert_eq!(scene.run("cara", &["status", &id]).exits(DONE).json()["state"], "attested");
}
