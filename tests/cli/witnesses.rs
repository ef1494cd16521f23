//! Policies that demand witnesses, and what they signed: in packs, in the page that checks them, and for commands
//! that come between two cosignatures.

use std::fs;

use attestry_proof::log::note::VerifierKey;
use serde_json::json;

use crate::cli::{
    export::export,
    page,
    purge::{ALL_GONE, published},
    releases::codes,
    review::{accept, reviewed_program_with},
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry, text},
    takedown::until,
    witness::{Manner, Witness, quorum},
};
use crate::support::wait;

/// Waits until a witness signed a checkpoint of so many entries; answers with its size.
fn cosigned(scene: &Scene, entries: u64) -> u64 {
    wait::until("a cosignature", || {
        let newest = scene.get_json("/api/v1/cosignatures")[0]["size"].as_u64();
        newest.filter(|size| *size >= entries)
    })
}

/// Makes a release.
fn release(scene: &Scene, version: &str) {
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", version];
    scene.run("eve", &create).exits(DONE);
}

/// Takes a release along into a new folder; answers with that.
fn taken_along(scene: &Scene, version: &str) -> String {
    let folder = scene.at(&format!("release-{}", scene.entries()));
    scene.run("lab", &["release", "export", "pilot", version, &folder]).exits(DONE);
    folder
}

/// Whether a release is refused since witnesses are missing.
fn lacks_witnesses(folder: &str, trust: &str) -> bool {
    let verified = attestry(&["--json", "verify", folder, "--trust", trust]);
    let (code, report) = (verified.code, verified.json());
    let lacks = codes(&report).contains(&"quorum-not-met");
    assert_eq!(code, if lacks { REFUSED } else { DONE }, "{report}");
    lacks
}

/// A program whose service asks a witness each so many seconds, and the key of its log.
fn asking(witness: &Witness, every: &str) -> (Scene, VerifierKey) {
    let asked = tempfile::NamedTempFile::new().unwrap();
    fs::write(asked.path(), quorum(&[witness], 1)).unwrap();
    let scene =
        reviewed_program_with(&["--witnesses", text(asked.path()), "--witnesses-every", every]);
    let log = VerifierKey::parse(scene.service.announced()["log_key"].as_str().unwrap()).unwrap();
    (scene, log)
}

/// Writes a trust policy that demands a witness; answers with its path.
fn demanding(scene: &Scene, log: &VerifierKey, witness: &Witness) -> String {
    let path = scene.at(&format!("{}.policy", witness.name));
    fs::write(&path, format!("log {log}\n{}", quorum(&[witness], 1))).unwrap();
    path
}

#[test]
fn commands_wait_for_the_witnesses_that_their_pin_demands() {
    let witness = Witness::start("w.example", Manner::Honest);
    let (scene, log) = asking(&witness, "3");
    witness.know(&log);
    let trust = demanding(&scene, &log, &witness);
    for (role, name) in [("legal", "lena"), ("admin", "eve"), ("consumer", "lab")] {
        scene.join("pilot", role, name);
    }
    cosigned(&scene, 1);
    for name in ["cara", "rosa", "lena"] {
        fs::copy(&trust, format!("{}.log", scene.key(name))).unwrap();
    }
    let id = scene.submission_of("cara");
    attestry(&["verify", &scene.at("cara"), "--trust", &trust]).exits(DONE);
    accept(&scene, "rosa", &id);
    release(&scene, "1.0");
    attestry(&["verify", &export(&scene, &id, "pack.zip", &[]), "--trust", &trust]).exits(DONE);

    // A directory that came between two cosignatures is no sign of a fork.
    let folder = taken_along(&scene, "1.0");
    witness.turn(Manner::Rubbish);
    scene.run("cara", &["withdraw", &id, "--yes", "--trust", &scene.trust()]).exits(DONE);
    published(&scene, 1);
    let again = || scene.run("lab", &["release", "export", "pilot", "1.0", &folder]).exits(REFUSED);
    let purge =
        |more: &[&str]| scene.run("lab", &[&["purge", &folder, "--trust", &trust], more].concat());
    again();
    witness.turn(Manner::Honest);
    cosigned(&scene, scene.entries());
    let refused = purge(&[]).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("export the release again"), "{refused}");
    let purged = until("a purge under a checkpoint that has all words", || {
        again();
        Some(purge(&ALL_GONE)).filter(|run| run.code == DONE).map(|run| run.json())
    });
    assert_eq!(purged["removed"], json!([id]));
    assert_eq!(purged["confirmed"][0]["kind"], "purge-confirmed", "{purged}");
}

#[test]
fn what_witnesses_signed_meets_a_policy_that_demands_them() {
    let witness = Witness::start("w.example", Manner::Honest);
    let stranger = Witness::start("x.example", Manner::Honest);
    let (scene, log) = asking(&witness, "1");
    let (trust, other) = (demanding(&scene, &log, &witness), demanding(&scene, &log, &stranger));
    scene.join("pilot", "legal", "lena");
    let id = scene.submission_of("cara");

    // As with most packs, no witness saw the checkpoint under which the submission began.
    until("a checkpoint of all of it", || {
        (measured(&scene, "attestry_checkpoint_waiting_entries") == 0.0).then_some(())
    });
    witness.know(&log);
    let size = cosigned(&scene, scene.entries()).to_string();
    let made = export(&scene, &id, "pack.zip", &["--at", &size]);
    let report = attestry(&["--json", "verify", &made, "--trust", &trust]).exits(DONE).json();
    assert_eq!(report["packs"][0]["verdict"], "verified", "{report}");
    attestry(&["verify", &made, "--trust", &other]).exits(REFUSED);
    page::judged(&made, &trust).shows("cosigned by your required witnesses");
    let again = export(&scene, &id, "again.zip", &["--at", &size]);
    assert_eq!(fs::read(&again).unwrap(), fs::read(&made).unwrap());

    // A release comes under a checkpoint that they signed once there is one that has all of it.
    accept(&scene, "rosa", &id);
    scene.join("pilot", "admin", "eve");
    scene.join("pilot", "consumer", "lab");
    release(&scene, "1.0");
    let folder = until("a release that the witness has seen", || {
        let folder = taken_along(&scene, "1.0");
        (!lacks_witnesses(&folder, &trust)).then_some(folder)
    });
    assert!(lacks_witnesses(&folder, &other));

    // Nobody signs what comes now; what was signed before still serves.
    witness.turn(Manner::Rubbish);
    assert!(!lacks_witnesses(&taken_along(&scene, "1.0"), &trust));
    release(&scene, "1.1");
    let unseen = taken_along(&scene, "1.1");
    assert!(lacks_witnesses(&unseen, &trust));
    scene.join("pilot", "reviewer", "ruth");
    let state = scene.at("log.state");
    let sync = ["sync", "--state", &state, "--trust"];
    let synced = scene.run("cara", &[&sync[..], &[&trust]].concat()).exits(DONE).json();
    assert!(synced["size"].as_u64().unwrap() < scene.entries(), "{synced}");
    assert_ne!(synced["witnessed_at"], json!(null), "{synced}");
    let refused = scene.run("cara", &[&sync[..], &[&other]].concat()).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("x.example"), "{refused}");
    checkpoints_are_measured(&scene);

    // Once they sign again, the same command brings what is missing, and nothing twice.
    witness.turn(Manner::Honest);
    until("a release that the witness has seen by now", || {
        scene.run("lab", &["release", "export", "pilot", "1.1", &unseen]).exits(DONE);
        (!lacks_witnesses(&unseen, &trust)).then_some(())
    });
}

fn measured(scene: &Scene, name: &str) -> f64 {
    let metrics = scene.get("/metrics");
    let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    value.unwrap_or_else(|| panic!("{name} is not in\n{metrics}")).parse().unwrap()
}

/// There is a checkpoint a second at most, so entries that come sooner wait for the next one.
fn checkpoints_are_measured(scene: &Scene) {
    let waiting = || measured(scene, "attestry_checkpoint_waiting_entries");
    let signed_at = || measured(scene, "attestry_checkpoint_timestamp_seconds");
    let mut members = 0;
    let before = until("an entry that no checkpoint covers", || {
        members += 1;
        scene.join("pilot", "reviewer", &format!("reviewer-{members}"));
        let before = signed_at();
        (waiting() > 0.0).then_some(before)
    });
    until("a checkpoint that covers it", || (waiting() == 0.0).then_some(()));
    assert!(signed_at() > before, "{before}");
}

#[test]
fn witnesses_are_named_with_their_addresses() {
    let folder = tempfile::tempdir().unwrap();
    let (data, file) = (folder.path().join("log"), folder.path().join("witnesses.policy"));
    let serve = ["serve", "--data", text(&data), "--witnesses", text(&file)];
    attestry(&serve).exits(USAGE).says("witnesses.policy");
    fs::write(&file, "quorum none\n").unwrap();
    attestry(&serve).exits(USAGE).says("lists 0 witnesses");
    attestry(&[&serve[..], &["--witnesses-every", "0"]].concat()).exits(USAGE);
    assert!(!data.exists());
}
