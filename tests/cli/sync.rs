//! `attestry sync`: what was withdrawn is learnt from the log itself, and a log that changed its past is
//! found out. `attestry search`: what an officer looks for.

use std::{fs, path::Path};

use crate::cli::{
    releases::{Released, copied},
    review::{accept, handed_in, reviewed_program_with},
    scene::Scene,
    support::{DONE, REFUSED, Run, Service, USAGE, attestry, finish, names, program},
};
use crate::support::wait;

const DAY_S: i64 = 24 * 60 * 60;

fn sync(scene: &Scene, member: &str, state: &str) -> Run {
    scene.run(member, &["sync", "--state", state])
}

/// What moves the clock of a program that is started with it.
pub fn moved_clock(scene: &Scene) -> String {
    crate::cli::support::preloadable("clock", &scene.path("")).to_string_lossy().into_owned()
}

/// Follows the log until it has published such a word; answers with what was new then.
pub fn published(scene: &Scene, state: &str, wanted: &str) -> serde_json::Value {
    wait::until(wanted, || {
        let synced = sync(scene, "cara", state).exits(DONE).json();
        let changed = synced["changed"].as_object().unwrap();
        changed.values().any(|word| word["status"] == wanted).then_some(synced)
    })
}

#[test]
fn a_withdrawal_is_learnt_and_another_history_refused() {
    let (scene, id) = handed_in();
    let state = scene.at("log.state");
    accept(&scene, "rosa", &id);
    let first = published(&scene, &state, "cleared");
    assert_eq!(first["not_usable"], 0, "{first}");
    assert_eq!(first["witnessed_at"], serde_json::Value::Null, "nobody witnesses this log");
    let purposes = ["training", "evaluation", "redistribution"];
    let cleared = first["changed"][&id]["purposes"].as_array().unwrap();
    for purpose in purposes {
        let counted = ["sync", "--state", &state, "--purpose", purpose];
        let counted = scene.run("cara", &counted).exits(DONE).json();
        let is_cleared = cleared.iter().any(|it| it == purpose);
        assert_eq!(counted["not_usable"], u64::from(!is_cleared), "{purpose}: {counted}");
    }
    scene.run("cara", &["sync", "--state", &state, "--purpose", "resale"]).exits(USAGE);
    let again = sync(&scene, "cara", &state).exits(DONE).json();
    assert!(again["changed"].as_object().unwrap().is_empty(), "{again}");
    scene.run("cara", &["withdraw", &id, "--yes"]).exits(DONE);
    let later = published(&scene, &state, "withdrawn");
    assert_eq!(
        (&later["changed"][&id]["status"], &later["not_usable"]),
        (&"withdrawn".into(), &1.into())
    );

    // The same name and another past: what is known of one log does not go on in the other.
    let other = reviewed_program_with(&[]);
    let refused = sync(&other, "cara", &state).exits(REFUSED).json();
    let error = refused["error"].as_str().unwrap();
    assert!(error.contains("truncated") || error.contains("two histories"), "{error}");
    let kept = fs::read(&state).unwrap();
    fs::write(&state, &kept[..kept.len() - 9]).unwrap();
    sync(&scene, "cara", &state).exits(USAGE);
    // As an earlier version kept it, which did not look for the ends of keys.
    let kept = String::from_utf8(kept).unwrap();
    let (rest, _) = kept.rsplit_once(",\"key_ends\":").unwrap();
    fs::write(&state, format!("{rest}}}")).unwrap();
    sync(&scene, "cara", &state).exits(DONE);
    assert!(fs::read_to_string(&state).unwrap().contains("\"key_ends\":["));
}

#[test]
fn a_log_that_was_cut_short_is_refused() {
    let scene = Scene::new();
    let kept = scene.path("kept");
    let scene = scene.restarted_after(|data| {
        copied(data, &kept.join("log"));
        copied(&data.with_file_name("log.guard"), &kept.join("log.guard"));
    });
    for member in ["one", "two", "three"] {
        scene.enroll(member, &scene.invite(&["contractor"]));
    }
    let (state, entries) = (scene.at("log.state"), scene.entries());
    wait::until("the next checkpoint", || {
        let size = sync(&scene, "me", &state).exits(DONE).json()["size"].as_u64().unwrap();
        (size >= entries).then_some(())
    });
    let known = fs::read(&state).unwrap();
    let old = Service::start_with(&kept.join("log"), &["--no-scan"]);
    let key = scene.key("me");
    let from_old = ["--json", "sync", "--state", &state, "--server", old.url(), "--key", &key];
    let refused = attestry(&from_old).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("truncated"), "{refused}");
    assert_eq!(fs::read(&state).unwrap(), known);
}

#[test]
fn a_release_is_judged_by_what_was_followed_since() {
    let released = Released::new();
    let made = released.create("1.0");
    released.scene.trust();
    assert_eq!(released.export("1.0", "release").0, DONE);
    let (scene, state) = (&released.scene, released.scene.at("log.state"));
    let directory = scene.path("release");
    // The next checkpoint comes within a second.
    let size = wait::until("a checkpoint with the release", || {
        let size = sync(scene, "lab", &state).exits(DONE).json()["size"].as_u64().unwrap();
        (size > made["index"].as_u64().unwrap()).then_some(size)
    });
    let as_of = size.to_string();
    let (code, report) = released.verify(&directory, &["--as-of", &as_of]);
    assert_eq!((code, &report["releases"][0]["verdict"]), (REFUSED, &"not-proven".into()));
    let status = ["--as-of", &as_of, "--status", &state];
    let (code, report) = released.verify(&directory, &status);
    assert_eq!((code, &report["releases"][0]["status"]["as_of"]), (DONE, &size.into()), "{report}");
    require_no_clock(&released, &status, &report);
    let later = (size + 1000).to_string();
    let (code, refused) = released.verify(&directory, &["--as-of", &later, "--status", &state]);
    assert_eq!(code, USAGE);
    assert!(refused["error"].as_str().unwrap().contains("attestry sync"), "{refused}");

    // Nothing in the directory says so: the log does.
    let withdraw = ["withdraw", &released.ids[0], "--yes"];
    assert!(["cara", "carl"].iter().any(|member| scene.run(member, &withdraw).code == DONE));
    published(scene, &state, "withdrawn");
    assert_eq!(released.verify(&directory, &[]).0, DONE);
    let (code, report) = released.verify(&directory, &status);
    let findings = &report["releases"][0]["finding_counts"];
    assert_eq!((code, findings), (REFUSED, &serde_json::json!({ "withdrawn": 1 })), "{report}");
    require_nothing_removed(scene);
}

/// Runs a command with a clock that is so far ahead.
pub fn with_clock(clock: &str, ahead_s: i64, arguments: &[&str]) -> Run {
    let mut command = program(arguments);
    command.env("LD_PRELOAD", clock).env("CLOCK_AHEAD_S", ahead_s.to_string());
    finish(command)
}

/// With a clock that is a day off, nothing leaves a release although something in it was withdrawn.
fn require_nothing_removed(scene: &Scene) {
    let (clock, directory) = (moved_clock(scene), scene.at("release"));
    let (url, key, before) = (scene.url(), scene.key("lab"), names(&scene.path("release")));
    for ahead in [-DAY_S, DAY_S] {
        let purge = ["--json", "purge", &directory, "--server", &url, "--key", &key];
        let refused = with_clock(&clock, ahead, &purge).exits(REFUSED).json();
        assert!(refused["error"].as_str().unwrap().contains("check the clock"), "{refused}");
        assert_eq!(names(&scene.path("release")), before);
    }
    scene.run("lab", &["purge", &directory]).exits(DONE);
    assert_ne!(names(&scene.path("release")), before, "there was something to remove");
}

/// With a clock that is a day off, a release is judged as before, and whoever follows the log is told why not.
fn require_no_clock(released: &Released, status: &[&str], report: &serde_json::Value) {
    let (scene, clock) = (&released.scene, moved_clock(&released.scene));
    let (directory, trust, fresh) =
        (scene.at("release"), scene.at("trust.policy"), scene.at("fresh.state"));
    let (url, key) = (scene.url(), scene.key("lab"));
    for ahead in [-DAY_S, DAY_S] {
        let run = |arguments: &[&str]| with_clock(&clock, ahead, arguments);
        let verify = ["--json", "verify", &directory, "--trust", &trust];
        let verified = run(&[&verify, status].concat()).exits(DONE).json();
        assert_eq!(verified["releases"], report["releases"]);
        let sync = ["--json", "sync", "--state", &fresh, "--server", &url, "--key", &key];
        let refused = run(&sync).exits(REFUSED).json();
        assert!(refused["error"].as_str().unwrap().contains("check the clock"), "{refused}");
        assert!(!Path::new(&fresh).exists());
    }
}

#[test]
fn an_officer_finds_work_by_its_files() {
    let (scene, id) = handed_in();
    scene.join("pilot", "legal", "lena");
    let found = |more: &[&str]| {
        wait::until(&format!("a match for {more:?}"), || {
            let found = scene.run("lena", &[&["search"], more].concat()).exits(DONE).json();
            found["found"].get(0).map(|first| first["submission"].clone())
        })
    };
    let copy = scene.at("work/src/main.rs");
    assert_eq!(found(&["--file", &copy]), id.as_str());
    assert_eq!(found(&["--like", &copy]), id.as_str());
    assert_eq!(found(&["large"]), id.as_str());
    assert_eq!(found(&["please", "write", "memo"]), id.as_str());
    assert_eq!(found(&["--excerpt", "please write the memo"]), id.as_str());
    assert_eq!(found(&["--state", "attested", "--from", "2026-01-01"]), id.as_str());
    scene.run("cara", &["search", "large"]).exits(REFUSED);
}
