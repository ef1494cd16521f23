//! Recipients of releases read an agreement and accept it, and are told so where they did not.

use std::fs;

use serde_json::json;

use crate::cli::{
    releases::Released,
    support::{DONE, REFUSED, USAGE},
};

#[test]
fn a_recipient_is_told_to_accept_and_then_takes_it_along() {
    let released = Released::new();
    released.create("1.0");
    released.scene.trust();
    let scene = &released.scene;
    let accept = ["release", "accept", "pilot"];
    scene.run("lab", &accept).exits(REFUSED);
    let (file, kept) = (scene.at("terms.txt"), scene.at("lab-said"));
    scene.run("eve", &["program", "agreement", "pilot", &file]).exits(USAGE);
    fs::write(&file, "Use it well.\n").unwrap();
    scene.run("lab", &["program", "agreement", "pilot", &file]).exits(REFUSED);
    let set = scene.run("eve", &["program", "agreement", "pilot", &file]).exits(DONE).json();
    assert_eq!(set["version"], 1, "{set}");

    let (code, refused) = released.export("1.0", "release");
    let error = refused["error"].as_str().unwrap();
    assert_eq!(code, REFUSED);
    assert!(error.contains("attestry release accept pilot"), "{error}");
    // Nobody is there to ask, and what would be signed was shown.
    let asked = scene.run("lab", &accept).exits(USAGE);
    let digest = set["sha256"].as_str().unwrap();
    assert!(asked.stderr.contains("Use it well.") && asked.stderr.contains(digest), "{asked:?}");
    let partly = ["--yes", "--except", "accepted=Some of it."];
    scene.run("lab", &[&accept[..], &partly].concat()).exits(REFUSED);

    let said = scene.run("lab", &[&accept[..], &["--yes", "--out", &kept]].concat());
    let said = said.exits(DONE).json();
    assert_eq!(said["kind"], "agreement-accepted", "{said}");
    assert_eq!(fs::read_to_string(said["agreement"].as_str().unwrap()).unwrap(), "Use it well.\n");
    let again = scene.run("lab", &accept).exits(DONE).json();
    assert_eq!(again["accepted_before"], said["registered"]["index"], "{again}");
    let (code, exported) = released.export("1.0", "release");
    assert_eq!((code, &exported["verified"]), (DONE, &json!(true)), "{exported}");

    let none = ["program", "agreement", "pilot", "--none"];
    assert_eq!(scene.run("eve", &none).exits(DONE).json()["version"], 2);
    scene.run("eve", &["program", "agreement", "pilot"]).exits(REFUSED);

    let lab = scene.thumbprint("lab");
    let theirs = ["program", "agreement", "pilot", "--recipient", &lab];
    scene.run("eve", &[&theirs[..], &[&file]].concat()).exits(DONE);
    assert_eq!(released.export("1.0", "release").0, REFUSED);
    assert_eq!(scene.run("eve", &theirs).exits(DONE).json()["due"], true);
    scene.run("lab", &[&accept[..], &["--yes"]].concat()).exits(DONE);
    assert_eq!(scene.run("eve", &theirs).exits(DONE).json()["due"], false);
}
