//! `attestry release prove`: single files are shown to be in a release, to somebody who has nothing else of it.

use std::{fs, path::Path};

use serde_json::{Value, json};

use crate::cli::{
    releases::{Released, codes, python},
    support::{DONE, REFUSED, Run, USAGE, attestry, names},
    sync::published,
};

/// Paths of one side of the first member.
fn files(released: &Released, side: &str) -> Vec<String> {
    let tasks = fs::read_to_string(released.scene.path("release/tasks.jsonl")).unwrap();
    let mut task: Value = serde_json::from_str(tasks.lines().next().unwrap()).unwrap();
    serde_json::from_value(task[side].take()).unwrap()
}

fn prove(Released { scene, .. }: &Released, files: &[&str], out: &str) -> Run {
    let [release, out, trust] = ["release", out, "trust.policy"].map(|name| scene.at(name));
    let prove = ["--json", "release", "prove", &release, "--out", &out, "--trust", &trust];
    attestry(&[&prove, files].concat())
}

/// A proof in `proof` for the first member's request and two files of its deliverable; `copy` has the request.
fn proven() -> Released {
    let released = Released::taken_along();
    // Which leaves an earlier checkpoint among the statements.
    assert_eq!(released.export("1.0", "release").0, DONE);
    let request = released.scene.at(&format!("release/{}", files(&released, "request")[0]));
    let delivered = files(&released, "deliverable");
    prove(&released, &[&request, &delivered[3], &delivered[17]], "proof").exits(DONE);
    fs::copy(request, released.scene.path("copy")).unwrap();
    released
}

fn judged(released: &Released, more: &[&str]) -> (i32, Value) {
    let copy = released.scene.at("copy");
    released.verify(&released.scene.path("proof"), &[&["--released", &copy], more].concat())
}

#[test]
fn a_file_is_proven_without_the_release() {
    let released = proven();
    let (scene, path) = (&released.scene, files(&released, "request").remove(0));
    fs::remove_dir_all(scene.path("release")).unwrap();
    let (code, report) = judged(&released, &[]);
    let found = json!([{ "file": scene.at("copy"), "submission": released.ids[0], "path": path }]);
    assert_eq!((code, &report["releases"][0]["proven_files"]), (DONE, &found), "{report}");
    let statements = report["statements"].as_array().unwrap();
    let kinds: Vec<_> = statements.iter().map(|statement| &statement["kind"]).collect();
    assert_eq!(kinds, ["genesis", "release"]);
    assert_eq!(report["checkpoints"].as_array().unwrap().len(), 1, "{report}");

    let commitment =
        python("membership.py", &[&scene.path("proof/membership.cbor"), Path::new("2")]);
    let listed = scene.run("lab", &["release", "list", "pilot"]).exits(DONE).json();
    assert_eq!(listed["releases"][0]["commitment"], commitment.trim(), "{listed}");
}

#[test]
fn it_proves_no_other_file_and_is_not_taken_for_a_release() {
    let released = proven();
    let scene = &released.scene;
    assert_eq!(released.verify(&scene.path("proof"), &[]).0, USAGE);
    assert_eq!(
        released.verify(&scene.path("release"), &["--released", &scene.at("copy")]).0,
        USAGE
    );
    let (code, report) = judged(&released, &[&scene.at("trust.policy"), &scene.at("nowhere")]);
    assert_eq!((code, codes(&report)), (REFUSED, vec!["file-not-shown", "file-unreadable"]));

    fs::copy(scene.path("release/tasks.jsonl"), scene.path("proof/tasks.jsonl")).unwrap();
    assert_eq!(codes(&judged(&released, &[]).1), ["file-extra"]);
    fs::remove_file(scene.path("proof/tasks.jsonl")).unwrap();

    let path = scene.path("proof/membership.cbor");
    let mut proof = fs::read(&path).unwrap();
    *proof.last_mut().unwrap() ^= 1;
    fs::write(path, proof).unwrap();
    assert_eq!(codes(&judged(&released, &[]).1), ["membership-invalid"]);
}

#[test]
fn whoever_follows_the_log_sees_that_the_file_was_withdrawn() {
    let released = proven();
    let request = files(&released, "request").remove(0);
    released.withdraw(&released.ids[0]);
    let state = released.scene.at("log.state");
    published(&released.scene, &state, "withdrawn");
    let (code, report) = judged(&released, &["--status", &state]);
    assert_eq!((code, codes(&report)), (REFUSED, vec!["withdrawn"]));
    let (code, report) = judged(&released, &["--as-of", &released.scene.entries().to_string()]);
    assert_eq!((code, &report["releases"][0]["verdict"]), (REFUSED, &json!("not-proven")));

    // Once the release has that word, no proof is made of it any more.
    assert_eq!(released.export("1.0", "release").0, REFUSED);
    assert_eq!(codes(&prove(&released, &[&request], "late").exits(REFUSED).json()), ["withdrawn"]);
}

#[test]
fn what_cannot_be_proven_leaves_nothing_behind() {
    let released = proven();
    let (scene, request) = (&released.scene, files(&released, "request").remove(0));
    let there = || (names(&scene.path("proof")), names(&scene.path("release")));
    let before = there();
    prove(&released, &[&request], "proof").exits(USAGE);
    prove(&released, &[&request], "release/proof").exits(USAGE);
    let unlisted = prove(&released, &[&request, "README.md"], "other").exits(USAGE).json();
    assert!(unlisted["error"].as_str().unwrap().ends_with("README.md: not in the release"));
    fs::write(scene.path("release").join(&request), "Another request.\n").unwrap();
    let changed = prove(&released, &[&request], "other").exits(REFUSED).json();
    assert_eq!(codes(&changed), ["file-not-shown"]);
    assert_eq!((there(), scene.path("other").exists()), (before, false));
}
