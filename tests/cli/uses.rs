//! Consumers say what became of a release: that it arrived, and which run used it; and both ends are
//! found from each other.

use std::fs;

use serde_json::{Value, json};

use crate::cli::{
    releases::{Released, codes},
    support::{DONE, REFUSED, Run, USAGE},
};

impl Released {
    fn received(&self) -> Run {
        let folder = self.scene.at("release");
        self.scene.run("lab", &["release", "received", &folder, "--yes"])
    }

    fn states(&self, run: &str, model: &str, more: &[&str]) -> Run {
        let results = self.scene.at("results.json");
        let named = ["--run", run, "--kind", "evaluation", "--model", model];
        let stated = ["use", "pilot", "1.0", "--results", &results, "--yes"];
        self.scene.run("lab", &[&stated[..], &named, more].concat())
    }
}

#[test]
fn a_release_is_received_only_if_it_verifies() {
    let released = Released::taken_along();
    let before = released.scene.entries();
    let mail = format!("release/submissions/{}/request/request/mail.txt", released.ids[0]);
    let mail = released.scene.path(&mail);
    let whole = fs::read(&mail).unwrap();
    fs::write(&mail, "Another.\n").unwrap();
    let refused = released.received().exits(REFUSED).json();
    assert_eq!(refused["verified"], false, "{refused}");
    assert_eq!(released.scene.entries(), before, "nothing was signed");
    fs::write(&mail, whole).unwrap();
    // Nor if a harness would be given other pairs, or other hours.
    let tasks = released.scene.path("release/tasks.jsonl");
    let pairs = fs::read_to_string(&tasks).unwrap();
    let lines: Vec<&str> = pairs.lines().collect();
    let hours = pairs.replace("\"hours\":", "\"hours\":1");
    let swapped = format!("{}\n{}\n", lines[1], lines[0]);
    for other in ["mine\n".to_owned(), swapped, format!("{pairs}{}\n", lines[0]), hours] {
        fs::write(&tasks, other).unwrap();
        let refused = released.received().exits(REFUSED).json();
        assert_eq!(codes(&refused["report"]), ["file-changed"], "{refused}");
    }
    assert_eq!(released.scene.entries(), before, "nothing was signed");
    // It may be gone, and documents beside the evidence may be other ones.
    fs::remove_file(&tasks).unwrap();
    fs::write(released.scene.path("release/README.md"), "mine\n").unwrap();
    let said = released.received().exits(DONE).json();
    assert_eq!(
        (&said["kind"], &said["registered"]["appended"]),
        (&json!("release-received"), &json!(true))
    );
    let found = released.scene.run("eve", &["lineage", &released.ids[0]]).exits(DONE).json();
    let lab = released.scene.thumbprint("lab");
    assert_eq!(found["releases"][0]["arrivals"][0]["key"], lab, "{found}");
}

#[test]
fn pairs_are_read_directly() {
    let released = Released::taken_along();
    let tasks = fs::read_to_string(released.scene.path("release/tasks.jsonl")).unwrap();
    let tasks: Vec<Value> = tasks.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let ids: Vec<&str> = tasks.iter().map(|task| task["submission"].as_str().unwrap()).collect();
    assert_eq!(ids, released.ids);
    for task in &tasks {
        let occupation = task["occupation"].as_str().unwrap();
        assert!(!occupation.is_empty() && !occupation.contains(' '), "{task}");
        assert!(task["hours"].as_f64().unwrap() > 0.0, "{task}");
        let files = [&task["request"], &task["deliverable"]].map(|side| side.as_array().unwrap());
        assert_eq!(files[0].len(), 1, "{task}");
        for file in files.into_iter().flatten() {
            let path = released.scene.path("release").join(file.as_str().unwrap());
            assert!(path.is_file(), "{}", path.display());
        }
    }
}

#[test]
fn a_run_and_the_work_it_used_are_found_from_each_other() {
    let released = Released::taken_along();
    let scene = &released.scene;
    fs::write(scene.path("results.json"), "{\"score\": 0.5}\n").unwrap();
    let digest = attestry_proof::hash::Hash::of(b"{\"score\": 0.5}\n").to_hex();
    let first = released.states("eval 7/a", "Finch 2", &[]).exits(DONE).json();
    assert_eq!(first["kind"], "use");
    // The same again says where; something else under the same name is refused.
    let again = released.states("eval 7/a", "Finch 2", &[]).exits(DONE).json();
    assert_eq!(again["stated_before"]["index"], first["registered"]["index"], "{again}");
    released.states("eval 7/a", "Finch 3", &[]).exits(REFUSED);
    released.states("eval\u{1b}[2J", "Finch 2", &[]).exits(USAGE);
    released.states("8", "", &[]).exits(USAGE);

    let only = scene.at("only.txt");
    fs::write(&only, "not an id\n").unwrap();
    released.states("8", "Finch 2", &["--only", &only]).exits(USAGE);
    fs::write(&only, format!("{}\n\n", released.ids[1])).unwrap();
    released.states("8", "Finch 2", &["--only", &only]).exits(DONE);

    let drawn = scene.at("run.svg");
    let found = scene.run("lab", &["lineage", "--run", "eval 7/a", "--svg", &drawn]);
    let found = found.exits(DONE).json();
    let used = &found["uses"][0];
    assert_eq!((&used["submissions"], &used["results"]), (&json!(released.ids), &json!(digest)));
    let drawn = fs::read_to_string(drawn).unwrap();
    assert!(released.ids.iter().all(|id| drawn.contains(id.as_str())), "{drawn}");
    assert!(drawn.contains("eval 7/a") && drawn.contains("pilot 1.0"), "{drawn}");

    let runs = |id: &str| -> Vec<String> {
        let found = scene.run("eve", &["lineage", id]).exits(DONE).json();
        let uses = found["uses"].as_array().unwrap().iter();
        uses.map(|used| used["run"].as_str().unwrap().to_owned()).collect()
    };
    assert_eq!(runs(&released.ids[0]), ["eval 7/a"]);
    let drawn = scene.at("work.svg");
    scene.run("eve", &["lineage", &released.ids[1], "--svg", &drawn]).exits(DONE);
    let drawn = fs::read_to_string(drawn).unwrap();
    for place in [released.ids[1].as_str(), "pilot 1.0", ">8<", "eval 7/a"] {
        assert!(drawn.contains(place), "{place} is not in\n{drawn}");
    }
    assert!(!drawn.contains(released.ids[0].as_str()), "{drawn}");
    assert_eq!(runs(&released.ids[1]), ["8", "eval 7/a"]);
    assert_eq!(runs("--model=Finch 2"), ["8", "eval 7/a"]);
    scene.run("rosa", &["lineage", "--model", "Finch 2"]).exits(REFUSED);
    scene.run("lab", &["lineage", "--run", "9"]).exits(REFUSED);
    scene.run("rosa", &["lineage", "--run", "8"]).exits(REFUSED);
}

#[test]
fn a_use_for_another_purpose_is_signed_with_an_exception() {
    let released = Released::taken_along();
    let out = released.scene.at("signed");
    for (kind, has_exception) in [("evaluation", false), ("training", true)] {
        let report = [
            "use", "pilot", "1.0", "--run", kind, "--kind", kind, "--model", "m", "--out", &out,
            "--yes",
        ];
        let logged = released.scene.run("lab", &report).exits(DONE).json();
        let payload = fs::read_to_string(logged["payload_file"].as_str().unwrap()).unwrap();
        assert_eq!(payload.contains("but was used for"), has_exception, "{payload}");
    }
}

#[test]
fn purge_warns_when_a_reported_model_is_not_declared() {
    let released = Released::taken_along();
    let (scene, folder) = (&released.scene, released.scene.at("release"));
    let trained =
        ["use", "pilot", "1.0", "--run", "r1", "--kind", "training", "--model", "finch-2", "--yes"];
    scene.run("lab", &trained).exits(DONE);
    released.withdraw(&released.ids[0]);
    let purge =
        ["purge", &folder, "--copies", "none", "--backups", "none", "--derived", "none", "--yes"];
    scene.run("lab", &purge).exits(DONE).says("reported training finch-2");
}
