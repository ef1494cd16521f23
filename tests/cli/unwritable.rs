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
