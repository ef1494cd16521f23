//! A release is an evaluation set: its tasks, and the tools that load them.

use std::{fs, path::Path, process::Command};

use serde_json::{Value, json};

use crate::cli::{
    purge::published,
    releases::{Released, codes, python},
    support::{DONE, REFUSED},
};

const PROMPT: &str = "Please write the memo.";

impl Released {
    pub fn tasks(&self) -> Vec<Value> {
        let tasks = fs::read_to_string(self.scene.path("release/tasks.jsonl")).unwrap();
        tasks.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }

    pub fn purged(&self) {
        self.scene.run("lab", &["purge", &self.scene.at("release")]).exits(DONE);
    }

    fn harness(&self, tool: &str) -> Value {
        let (root, scene) = (Path::new(env!("CARGO_MANIFEST_DIR")), &self.scene);
        let run = Command::new(root.join("tests/.tools/venv/bin/python"))
            .arg(root.join("tests/cli/harness.py"))
            .arg(tool)
            .arg(scene.directory.path())
            .envs([("HF_HOME", scene.at("hf").as_str()), ("HF_HUB_OFFLINE", "1")])
            .output()
            .unwrap();
        assert!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
        serde_json::from_slice(&run.stdout).unwrap()
    }
}

#[test]
fn tasks_have_prompts_and_purposes_that_cannot_be_edited() {
    let released = Released::taken_along();
    let (directory, id) = (released.scene.path("release"), &released.ids[0]);
    let mut task = released.tasks().remove(0);
    let deliverable = task["deliverable"].take();
    assert_eq!(task["deliverable_files"].take(), deliverable);
    let mail = format!("submissions/{id}/request/request/mail.txt");
    let expected = json!({
        "submission": id, "task_id": id, "request": [mail], "deliverable": null, "deliverable_files": null,
        "occupation": "11-3071.00", "occupation_scheme": "onet-soc", "sector": "Management",
        "occupation_title": "Transportation, Storage, and Distribution Managers", "hours": task["hours"],
        "permitted_purposes": ["training", "evaluation"], "prompt": PROMPT, "prompt_files": [mail],
        "reference_files": [], "rubric_pretty": null, "rubric_json": null, "rubric_files": [],
    });
    assert_eq!(task, expected);
    for (name, from, to) in [
        ("tasks.jsonl", PROMPT, "Please write a poem."),
        ("tasks.jsonl", "\"evaluation\"]", "\"evaluation\",\"redistribution\"]"),
        ("README.md", "path: tasks.jsonl", "path: members.jsonl"),
    ] {
        let text = fs::read_to_string(directory.join(name)).unwrap();
        fs::write(directory.join(name), text.replacen(from, to, 1)).unwrap();
        let (code, report) = released.verify(&directory, &["--sample", "1"]);
        assert_eq!((code, codes(&report)), (REFUSED, vec!["file-changed"]), "{to}");
        fs::write(directory.join(name), text).unwrap();
    }
}

#[test]
fn tasks_and_metadata_follow_withdrawals() {
    let released = Released::taken_along();
    let (scene, [kept, gone]) = (&released.scene, &released.ids);
    let withdraw = ["withdraw", kept, "--purpose", "training", "--yes"];
    assert!(["cara", "carl"].iter().any(|member| scene.run(member, &withdraw).code == DONE));
    for folder in ["release", "second"] {
        assert_eq!(released.export("1.0", folder).0, DONE);
    }
    let purposes: Vec<Value> =
        released.tasks().iter().map(|task| task["permitted_purposes"].clone()).collect();
    assert_eq!(purposes, [json!(["evaluation"]), json!(["training", "evaluation"])]);
    let read = |name: &str| fs::read_to_string(scene.path(name)).unwrap();
    assert_eq!(read("release/tasks.jsonl"), read("second/tasks.jsonl"));

    released.withdraw(gone);
    published(&released.scene, 1);
    assert_eq!(released.export("1.0", "release").0, REFUSED);
    let skipping =
        ["release", "export", "pilot", "1.0", &scene.at("release"), "--skip-unavailable"];
    assert_eq!(scene.run("lab", &skipping).exits(DONE).json()["intact"], true);
    assert_eq!(released.tasks().len(), 1, "loaders skip it before it is purged");
    released.purged();
    let card = read("release/README.md");
    for row in ["| evaluation | 1 |", "| training | 0 |", &format!("| {gone} | withdrawn |")] {
        assert!(card.contains(row), "{row} is not in\n{card}");
    }
    fs::write(scene.path(&format!("release/submissions/{kept}/request/.DS_Store")), "").unwrap();
    let metadata = python("croissant.py", &[&scene.path("release/croissant.json")]);
    let metadata: Value = serde_json::from_str(&metadata).unwrap();
    assert_eq!(metadata["errors"], json!([]));
    let statuses = metadata["records"].as_array().unwrap().iter().map(|it| &it["members/status"]);
    assert_eq!(statuses.collect::<Vec<_>>(), [&Value::Null, &json!("withdrawn")]);
    assert_eq!(metadata["prompts"], json!({ kept.as_str(): PROMPT }));
    let task = released.tasks().remove(0);
    let paths = [&task["request"], &task["deliverable"]].map(|side| side.as_array().unwrap());
    let digest = |path: &Value| {
        let path = path.as_str().unwrap();
        let bytes = fs::read(scene.path("release").join(path)).unwrap();
        (path.to_owned(), json!(attestry_proof::hash::Hash::of(&bytes).to_hex()))
    };
    assert_eq!(metadata["files"], Value::Object(paths.into_iter().flatten().map(digest).collect()));
}

#[test]
#[ignore = "needs the packages of tests/requirements-deep.txt"]
fn datasets_loads_what_is_still_cleared() {
    let released = Released::taken_along();
    let [_, gone] = &released.ids;
    assert_eq!(released.harness("datasets"), json!(released.tasks()));
    released.withdraw(gone);
    published(&released.scene, 1);
    released.purged();
    assert_eq!(released.harness("datasets"), json!(released.tasks()));
    assert_eq!(released.tasks().len(), 1);
}
