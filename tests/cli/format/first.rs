//! A log of format version 1, whose statuses cannot recall and whose decisions have no flags.

use std::{fs, process::Command};

use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use super::{
    await_state, fails_with,
    frozen::{pack_faults, rejected},
    on_host, payloads,
};
use crate::cli::{
    export::{export, files},
    review::{accept, reviewed_program_with},
    scene::{Scene, answers},
    support::{DONE, REFUSED, attestry},
    takedown::{reaches, step, until},
};

fn cleared(scene: &Scene) -> String {
    let id = scene.submission_of("cara");
    fs::remove_dir_all(scene.path("cara")).unwrap();
    accept(scene, "rosa", &id);
    await_state(scene, &id, "cleared");
    id
}

/// Waits until the log alone says that these are recalled and suspended.
fn await_sync(scene: &Scene, recalled: &[&str], suspended: &[&str]) {
    let sorted = |ids: &[&str]| json!(std::collections::BTreeSet::from_iter(ids));
    until("the statuses", || {
        let sync = ["sync", "--state", &scene.at("log.state"), "--purpose", "evaluation"];
        let synced = scene.run("lab", &sync).exits(DONE).json();
        (synced["recalled"] == sorted(recalled) && synced["suspended"] == sorted(suspended))
            .then_some(())
    });
}

/// What the offline verifier says to do with each member of the release.
fn dispositions(scene: &Scene, status: &str) -> Value {
    let (release, status) = (scene.at("release"), scene.at(status));
    let verify = ["--json", "verify", &release, "--trust", &scene.trust(), "--status", &status];
    dispositions_in(&attestry(&verify).exits(REFUSED).json())
}

fn dispositions_in(report: &Value) -> Value {
    let findings = report["releases"][0]["findings"].as_array().unwrap().iter();
    findings.map(|it| (it["submission"].as_str().unwrap(), it["disposition"].clone())).collect()
}

fn purge(scene: &Scene) -> Value {
    scene.run("lab", &["purge", &scene.at("release")]).exits(DONE).json()["removed"].clone()
}

#[test]
fn a_recall_is_carried_out_and_held_work_is_kept_although_a_status_can_say_neither() {
    let scene = reviewed_program_with(&["--format-version", "1"]);
    for (role, name) in [("admin", "eve"), ("legal", "lena"), ("consumer", "lab")] {
        scene.join("pilot", role, name);
    }
    let [narrowed, held] = [cleared(&scene), cleared(&scene)];
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "1"];
    scene.run("eve", &create).exits(DONE);
    scene.run("lab", &["release", "export", "pilot", "1", &scene.at("release")]).exits(DONE);

    let matter = ["--matter", "A v. B", "--authority", "A letter.", "--yes"];
    let place = ["hold", "place", "--program", "pilot", "--submission", &held];
    let placed = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();
    scene.run("cara", &["withdraw", &held, "--yes"]).exits(DONE);
    scene.run("cara", &["withdraw", &narrowed, "--purpose", "evaluation", "--yes"]).exits(DONE);
    await_sync(&scene, &[&narrowed], &[&held]);
    scene.run("lab", &["sync", "--export", &scene.at("log.entries")]).exits(DONE);
    for status in ["log.state", "log.entries"] {
        assert_eq!(
            dispositions(&scene, status),
            json!({ &narrowed: "recalled", &held: "suspended" })
        );
    }
    let exported = scene
        .run("lab", &["release", "export", "pilot", "1", &scene.at("release")])
        .exits(REFUSED)
        .json();
    assert_eq!(dispositions_in(&exported["report"]), dispositions(&scene, "log.state"));
    let check = ["check", &scene.at("work/large.bin"), "--in", &scene.at("release")];
    let checked = scene.run("lab", &check).exits(REFUSED).json();
    for found in checked["files"][0]["matches"].as_array().unwrap() {
        assert_eq!(
            found["status"],
            if found["submission"] == *held { "suspended" } else { "recalled" }
        );
    }
    assert_eq!(checked["files"][0]["status"], "recalled");
    assert_eq!(purge(&scene), json!([narrowed]));
    assert!(scene.path("release/submissions").join(&held).exists());
    assert_eq!(pack_faults(&export(&scene, &held, "held.zip", &["--natives"])), "");

    let custody = scene.run("lena", &["custody", &held, "--purpose", "legal"]).exits(DONE).json();
    assert!(custody["records"].to_string().contains(r#"["Status","withdrawn"]"#));

    let scene = scene.restarted_after(|data| {
        assert_eq!(rejected(&payloads(data), 1), [""; 0]);
        on_host(data, &["fsck"]).exits(DONE);
        on_host(data, &["format", "--raise", "2", "--yes"]).exits(DONE);
    });
    // At once, and without what an earlier sync has learned.
    let synced = scene.run("lab", &["sync", "--state", &scene.at("new.state")]).exits(DONE).json();
    assert_eq!((&synced["recalled"], &synced["suspended"]), (&json!([narrowed]), &json!([held])));
    assert_eq!(synced["recalled_only_from"][&narrowed][0]["purpose"], "evaluation");
    assert_eq!(purge(&scene), json!([]));
    let hold = placed["hold"].as_str().unwrap();
    scene.run("lena", &["hold", "release", hold, "--reason", "Settled.", "--yes"]).exits(DONE);
    assert_eq!(purge(&scene), json!([held]));
    await_sync(&scene, &[&narrowed, &held], &[]);
    // A hold suspends the recall of work that is still cleared for other purposes.
    let preserve =
        ["hold", "place", "--program", "pilot", "--submission", &narrowed, "--preserve-only"];
    scene.run("lena", &[&preserve[..], &matter].concat()).exits(DONE);
    let synced = scene.run("lab", &["sync", "--state", &scene.at("new.state")]).exits(DONE).json();
    assert_eq!((&synced["recalled"], &synced["suspended"]), (&json!([held]), &json!([narrowed])));
    let (directory, _) = scene.killed();
    let data = directory.path().join("log");
    let written = payloads(&data);
    assert_eq!((rejected(&written, 2).len(), rejected(&written, 1)[0]), (0, "status"));
    on_host(&data, &["fsck"]).exits(DONE);
}

#[test]
fn a_flag_blocks_clearance_and_cannot_be_waived_until_a_restore_raises_the_version() {
    let scene = reviewed_program_with(&["--format-version", "1"]);
    scene.join("pilot", "legal", "lena");
    let id = cleared(&scene);
    let adverse = answers().replace("mnpi = \"none\"", "mnpi = { present = \"A merger.\" }");
    fs::write(scene.path("said.toml"), adverse).unwrap();
    scene.amend("cara", &id, "flagged").exits(DONE);
    accept(&scene, "rosa", &id);
    scene.run("rosa", &["clear", &id]).exits(REFUSED);
    for member in ["cara", "lena"] {
        let replayed = scene.run(member, &["policy", "replay", &id]).exits(DONE).json();
        let last = replayed["decisions"].as_array().unwrap().last().unwrap();
        assert_eq!(
            (&last["deciding"], &last["outcome"]),
            (&json!(["no-adverse-answer"]), &json!("agrees"))
        );
        let custody = scene.run(member, &["custody", &id, "--purpose", "legal"]).exits(DONE).json();
        assert_eq!(custody["records"].as_array().unwrap().last().unwrap()["index"], last["index"]);
    }
    // Its only decisions are in typed records.
    let refused = scene.submission_of("cara");
    accept(&scene, "rosa", &refused);
    scene.run("rosa", &["clear", &refused]).exits(REFUSED);
    let pack = export(&scene, &refused, "refused.zip", &[]);
    let verified = attestry(&["--json", "verify", &pack, "--trust", &scene.trust()]).exits(DONE);
    fs::write(scene.path("report.pdf"), &files(&pack)["report.pdf"]).unwrap();
    let report = Command::new("pdftotext").args(["-raw", &scene.at("report.pdf"), "-"]).output();
    assert!(
        String::from_utf8_lossy(&report.unwrap().stdout).contains("Not cleared for evaluation on")
    );
    assert_eq!(verified.json()["packs"][0]["replay"], "agrees");
    let waive = ["waive", &id, "--flag", "inside-information=It is public now.", "--yes"];
    fails_with(&scene.run("lena", &waive), "attestry format --raise 2");

    let (directory, _) = scene.killed();
    let data = directory.path().join("log");
    assert_eq!(rejected(&payloads(&data), 1), [""; 0]);
    let guard = attestry::config::Storage::new(data.clone(), None).guard;
    fs::remove_dir_all(guard).unwrap();
    fails_with(&on_host(&data, &["restore"]), "raises the format version from 1 to 2");
    let restored = on_host(&data, &["restore", "--successor", "next.test", "--yes"]).exits(DONE);
    assert_eq!(restored.json()["applied"]["raised_format"], 2);
    assert_eq!(on_host(&data, &["format"]).exits(DONE).json()["format_version"], 2);
    on_host(&data, &["fsck"]).exits(DONE);
}

#[test]
fn a_version_with_an_erased_file_is_purged_after_the_work_is_cleared_again() {
    let scene = reviewed_program_with(&["--format-version", "1"]);
    for (role, name) in [("admin", "eve"), ("legal", "lena"), ("legal", "leo"), ("consumer", "lab")]
    {
        scene.join("pilot", role, name);
    }
    let id = cleared(&scene);
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "1"];
    scene.run("eve", &create).exits(DONE);
    for folder in ["release", "confirmed"] {
        scene.run("lab", &["release", "export", "pilot", "1", &scene.at(folder)]).exits(DONE);
    }
    let erased = Hash::of(&fs::read(scene.path("work/large.bin")).unwrap());
    fs::write(scene.path("work/large.bin"), vec![8; 200_000]).unwrap();
    scene.amend("cara", &id, "amended").exits(DONE);
    accept(&scene, "rosa", &id);

    fs::write(scene.path("letter.txt"), "Please erase that file.").unwrap();
    let open = ["case", "open", "--received", &scene.at("letter.txt"), "--ground", "gdpr-erasure"];
    let case = scene.run("lena", &open).exits(DONE).json()["case"].as_str().unwrap().to_owned();
    reaches(&scene, &case, "acknowledged");
    step(
        &scene,
        &case,
        "triaged",
        "content-identified",
        &["--concerns", &format!("{id}:{erased}")],
    );
    step(&scene, &case, "quarantined", "content-locked", &[]);
    step(&scene, &case, "reviewing", "review-begun", &[]);
    step(&scene, &case, "upheld", "erasure-due", &["--because", "It is about you."]);
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);
    step(&scene, &case, "remediating", "erasure-approved", &[]);
    let none = ["--copies", "none", "--backups", "none", "--derived", "none", "--yes"];
    until("the deletion request", || {
        let purged = scene.run("lab", &[&["purge", &scene.at("confirmed")], &none[..]].concat());
        (purged.exits(DONE).json()["removed"] == json!([id])).then_some(())
    });
    reaches(&scene, &case, "closed");
    await_sync(&scene, &[&id], &[]);
    assert_eq!(dispositions(&scene, "log.state"), json!({ &id: "recalled" }));
    let (url, key, state) = (scene.url(), scene.key("lab"), scene.at("new.state"));
    let told =
        attestry(&["sync", "--state", &state, "--server", &url, "--key", &key]).exits(DONE).stdout;
    assert!(told.contains("recalled (releases for evaluation up to entry "), "{told}");
    assert_eq!(purge(&scene), json!([id]));
}
