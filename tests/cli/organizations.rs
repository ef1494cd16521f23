//! `attestry organization`, and the end client in an answers file.

use std::fs;

use serde_json::{Value, json};

use crate::cli::{
    restore::{SECOND, after_loss, backup, office, on},
    scene::Scene,
    support::{DONE, REFUSED},
};

/// Makes the scene's answers those of a consultant who advised Halvorsen.
pub fn advise_halvorsen(scene: &Scene) {
    let answers = fs::read_to_string(scene.path("said.toml")).unwrap();
    let advised = "done_for = [{ employer = \"Corvane\" }]\nend_client = { named = \"Halvorsen Freight Ltd\" }";
    let parties = answers.lines().find(|line| line.starts_with("done_for")).unwrap();
    fs::write(scene.path("said.toml"), answers.replace(parties, advised)).unwrap();
}

fn submitted(scene: &Scene, out: &str) -> Value {
    scene.submit_as("cara", &scene.url(), out, &["--yes", "--json"]).exits(DONE).json()["submission"].take()
}

#[test]
fn an_imported_exclusion_stops_the_contractor_and_survives_a_restore() {
    let (scene, _) = office();
    advise_halvorsen(&scene);
    let id = submitted(&scene, "first");
    let names =
        scene.run("lena", &["search", "Halverson Frieght"]).exits(DONE).json()["names"].take();
    assert_eq!(names["suggestions"], json!(["Halvorsen Freight Ltd"]));
    scene.run("lena", &["organization", "exclude", "Apex"]).exits(DONE);
    backup(&scene, &[]);

    fs::write(
        scene.path("list.csv"),
        "Company;Subsidiaries\r\nNordhav ASA;Halvorsen Freight Limited\r\n",
    )
    .unwrap();
    let import = ["organization", "import", &scene.at("list.csv"), "--exclude"];
    scene.run("rosa", &import).exits(REFUSED);
    assert_eq!(scene.run("lena", &import).exits(DONE).json()["matches"][0]["submission"], id);
    scene.run("lena", &["organization", "allow", "Apex Inc."]).exits(DONE);
    let listed = scene.run("lena", &["organization", "list"]).exits(DONE).json();

    let (scene, _) = after_loss(scene, &[], &SECOND);
    assert_eq!(scene.run("lena", &["organization", "list"]).exits(DONE).json(), listed);
    assert_eq!(
        scene.run("lena", &["search", "Nordhav"]).exits(DONE).json()["found"][0]["submission"],
        id
    );
    scene
        .submit_as("cara", &scene.url(), "second", &["--yes"])
        .exits(REFUSED)
        .says("does not accept work for \"Halvorsen Freight Ltd\"");
    assert!(!scene.path("second/signed").exists());
    scene.run("lena", &["organization", "allow", "Nordhav"]).exits(DONE);
    submitted(&scene, "second");
    let (directory, _) = scene.killed();
    on(directory.path(), "fsck", &[]).exits(DONE);
}

#[test]
fn an_end_client_is_corrected_by_an_amendment_even_if_it_is_excluded() {
    let (scene, _) = office();
    advise_halvorsen(&scene);
    let id = submitted(&scene, "first");
    assert_eq!(submitted(&scene, "first"), id);
    let answers = fs::read_to_string(scene.path("said.toml")).unwrap();
    fs::write(scene.path("said.toml"), answers.replace("Halvorsen Freight", "Ebbwater")).unwrap();
    scene.submit_as("cara", &scene.url(), "first", &["--yes"]).says("end_client differs");
    let matches = || {
        scene.run("lena", &["organization", "exclude", "Ebbwater"]).exits(DONE).json()["matches"]
            .take()
    };
    assert_eq!(matches(), json!([]));
    scene
        .submit_as("cara", &scene.url(), "second", &["--yes", "--amend", id.as_str().unwrap()])
        .exits(DONE);
    assert!(matches().as_array().unwrap().iter().any(|it| it["submission"] == id));
}
