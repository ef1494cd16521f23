//! Importing a collection as drafts.

use std::fs;

use serde_json::{Value, json};

use crate::cli::{
    review::reviewed_program,
    scene::Scene,
    support::{DONE, REFUSED, Run, attestry},
};

/// Imports `drafts.csv` with a service account of "pilot".
pub fn import(scene: &Scene, list: &str) -> Run {
    let (file, token) = (scene.at("drafts.csv"), scene.at("token"));
    fs::write(&file, list).unwrap();
    let create =
        ["service-account", "create", "acme", "--program", "pilot", "--token-file", &token];
    scene.run("admin", &create).exits(DONE);
    attestry(&[
        "--json",
        "draft",
        "import",
        &file,
        "--token-file",
        &token,
        "--server",
        &scene.url(),
    ])
}

fn column<'a>(report: &'a Value, name: &str) -> Vec<&'a str> {
    report["rows"].as_array().unwrap().iter().map(|row| row[name].as_str().unwrap_or("")).collect()
}

#[test]
fn an_import_reports_errors_by_row_and_a_second_run_adds_only_what_was_corrected() {
    let scene = reviewed_program();
    fs::create_dir_all(scene.path("jobs/7/out")).unwrap();
    for (name, size) in
        [("ask.txt", 9), ("out/Übersicht.bin", 99_000), ("out/.DS_Store", 4), ("empty", 0)]
    {
        fs::write(scene.path("jobs/7").join(name), vec![b'a'; size]).unwrap();
    }
    let list = "\u{feff}External ID;E-mail;Title;Request;Deliverable\r\n\
        007;Cara <CARA@example.org>;Memo;\"jobs/7/ask.txt; jobs/7/empty\";jobs\\7\\out\r\n\
        8;cara@example.org;;;jobs/8.txt\r\n\
        \r\n\
        9;nobody@example.org;;;jobs/7/out\r\n\
        007;cara@example.org;Other;;jobs/7/out\r\n\
        1,23457E+11;cara@example.org;;;jobs/7/out\r\n\
        8;cara@example.org;;;jobs/8.txt\r\n";
    let first = import(&scene, list).exits(REFUSED).json();
    let outcomes = ["created", "error", "error", "error", "error", "duplicate"];
    assert_eq!(column(&first, "outcome"), outcomes, "{first}");
    let causes = ["", "8.txt", "invite them", "row 2 has the same", "rounded", ""];
    for (problem, cause) in column(&first, "problem").into_iter().zip(causes) {
        assert!(problem.contains(cause), "{cause}: {first}");
    }
    assert_eq!(first["rows"][2]["row"], 5);

    fs::write(scene.path("jobs/8.txt"), "Found.").unwrap();
    let second = import(&scene, list).exits(REFUSED).json();
    assert_eq!(column(&second, "outcome")[..2], ["unchanged", "created"], "{second}");
    assert_eq!(column(&second, "signing_url")[0], column(&first, "signing_url")[0]);

    scene.run("cara", &["draft", "erase", column(&second, "draft")[1]]).exits(DONE);
    scene.join("pilot", "legal", "lou");
    let erased = column(&second, "draft")[1];
    for command in [&["custody", erased][..], &["custody", erased, "--originals"]] {
        let chain = scene.run("lou", command).exits(DONE).json();
        assert!(chain["draft"] == erased && chain["events"] != json!([]), "{chain}");
        assert_eq!(chain["originals"], json!({ "held": false, "stored": false }));
    }
    let waiting = scene.run("lou", &["custody", column(&second, "draft")[0]]).exits(DONE).json();
    assert_eq!(waiting["originals"], json!({ "held": false, "stored": true }));
    let third = import(&scene, list).json();
    assert_eq!(column(&third, "status")[..2], ["waiting", "erased"], "{third}");
    let listed = scene.run("cara", &["draft", "list"]).exits(DONE).json();
    let [draft] = listed["drafts"].as_array().unwrap().as_slice() else { panic!("{listed}") };
    let paths: Vec<&Value> =
        draft["files"].as_array().unwrap().iter().map(|it| &it["path"]).collect();
    assert_eq!(json!(paths), json!(["ask.txt", "empty", "out/Übersicht.bin"]));
    assert_eq!((&draft["external_id"], &draft["missing"]), (&json!("007"), &json!([])));
}
