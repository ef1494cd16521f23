//! Tasks reach the lab whole: prompts and rubrics from documents and e-mail, and from a portal's list.

use std::fs;

use serde_json::{Value, json};

use crate::cli::{
    portal::import,
    releases::{Released, codes},
    review::{accept, reviewed_program},
    scene::Scene,
    support::{DONE, REFUSED, Run},
};

pub const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/task_files");
pub const ROTA: &str = "Draft a rota for the ward for four weeks. Nobody may work more than three nights in a row. Use the attached staff list.";

/// `files` are options and paths below `folder`, separated by `|`.
fn submit(scene: &Scene, folder: &str, files: &str, out: &str) -> Run {
    let placed =
        |it: &str| if it.starts_with("--") { it.to_owned() } else { format!("{folder}/{it}") };
    let (files, answers, out) = (
        Vec::from_iter(files.split('|').map(placed)),
        format!("{FILES}/answers-redistribution.toml"),
        scene.at(out),
    );
    let mut command = vec![
        "submit",
        "--yes",
        "--answers",
        &answers,
        "--out",
        &out,
        "--unread-because",
        "A thumbnail.",
    ];
    command.extend(files.iter().map(String::as_str));
    scene.run("cara", &command)
}

fn cleared(scene: &Scene, run: Run) -> String {
    let id = run.exits(DONE).json()["submission"].as_str().unwrap().to_owned();
    accept(scene, "rosa", &id);
    id
}

fn names(paths: &Value) -> Vec<&str> {
    paths
        .as_array()
        .unwrap()
        .iter()
        .map(|path| path.as_str().unwrap().rsplit('/').next().unwrap())
        .collect()
}

#[test]
fn submit_warns_of_an_answer_that_is_quoted_in_the_request() {
    let released = Released::new();
    let scene = &released.scene;
    let answer = "Move the paint store to the east annex, because its floor is sealed.";
    let folder = scene.at("quoted");
    fs::create_dir_all(&folder).unwrap();
    let notes = format!("Notes of the last visit.\n\n> {}\n", answer.to_lowercase());
    for (name, text) in [
        ("task.txt", "Recommend where to move the paint store."),
        ("notes.txt", notes.as_str()),
        ("memo.txt", answer),
    ] {
        fs::write(format!("{folder}/{name}"), text).unwrap();
    }
    submit(scene, &folder, "--prompt|task.txt|--reference|notes.txt|--deliverable|memo.txt", "out")
        .says("notes.txt contains a file of the deliverable, or most of its text")
        .exits(DONE);
}

#[test]
fn prompts_and_rubrics_come_from_documents_and_no_guess_is_silent() {
    let released = Released::new();
    let scene = &released.scene;
    let ids = [
        ("wrong-prompt", "--request|in", "Scope of work.docx is taken as the prompt"),
        ("subject-lost", "--request|request.eml", ""),
        ("rubric-leak", "--request|in", "grading rubric.txt is taken as the rubric"),
        (
            "word-pdf-prompt/t2",
            "--request|Task brief.docx|--reference|../t2|--rubric|Grading.docx",
            "",
        ),
        (
            "word-pdf-prompt/t3",
            "--request|work order.pdf|--request|rainfall notes.txt|--rubric|rubric.xlsx",
            "order.pdf is taken",
        ),
        (
            "rubric-leak",
            "--request|in|--prompt|in/interview transcript.txt",
            "is taken as the rubric",
        ),
    ]
    .map(|(folder, files, warning)| {
        let out = format!("out{}", scene.entries());
        cleared(
            scene,
            submit(
                scene,
                &format!("{FILES}/{folder}"),
                &format!("{files}|--deliverable|out"),
                &out,
            )
            .says(warning),
        )
    });
    released.create("1.0");
    assert_eq!(released.export("1.0", "release").0, DONE);
    let task = |id: &String| released.tasks().into_iter().find(|it| it["task_id"] == **id).unwrap();
    let [rota, mail, leak, word, pdf, corrected] = ids.each_ref().map(task);
    let criteria = |task: &Value| {
        let items: Vec<Value> =
            serde_json::from_str(task["rubric_json"].as_str().unwrap()).unwrap();
        Value::from_iter(items.iter().map(|it| json!([it["score"], it["criterion"]])))
    };
    assert_eq!([&rota["prompt"], &word["prompt"]], [ROTA; 2]);
    assert_eq!(names(&rota["reference_files"]), ["Scope of work.docx", "staffing notes.txt"]);
    assert_eq!(
        mail["prompt"],
        "Subject: Forecast hose sales for April to June, as a one-page table\n\nSee subject. Thanks!"
    );
    assert_eq!(names(&leak["reference_files"]), ["Instructions.docx", "interview transcript.txt"]);
    assert_eq!(criteria(&leak), json!([[2, "The right answer: do not hire."]]));
    assert_eq!(
        word["rubric_pretty"],
        "[+2] No more than three nights in a row.\n\n[+1] Covers 28 days."
    );
    assert_eq!(
        pdf["prompt"],
        "Work order: size the gutter for the attached roof.\nUse the rainfall notes. Deliver a calculation sheet."
    );
    assert_eq!(names(&word["reference_files"]), ["Task brief.docx", "staff.csv"]);
    assert_eq!(criteria(&pdf), json!([[3, "Flow is 2.9 l/s"]]));
    assert!(corrected["prompt"].as_str().unwrap().starts_with("Q: Why"), "{corrected}");
    assert_eq!(names(&corrected["reference_files"]), ["Instructions.docx"]);

    let create = [
        "release",
        "create",
        "pilot",
        "--purpose",
        "evaluation",
        "--version",
        "1.1",
        "--select",
        "has:rubric,prompt",
    ];
    assert_eq!(scene.run("eve", &create).exits(DONE).json()["count"], 4);
    let checked = scene
        .run("lab", &["check", &format!("{FILES}/wrong-prompt"), "--in", &scene.at("release")])
        .exits(DONE)
        .json();
    assert_eq!(checked["files"].as_array().unwrap().len(), 3);

    scene.run("cara", &["withdraw", &ids[0], "--purpose", "redistribution", "--yes"]).exits(DONE);
    let (state, directory) = (scene.at("log.state"), scene.path("release"));
    scene.trust();
    scene.run("lab", &["sync", "--state", &state]).exits(DONE);
    let (code, report) = released.verify(&directory, &["--status", &state]);
    assert_eq!((code, codes(&report)), (REFUSED, vec!["purposes-narrowed"]));
    released.purged();
    assert_eq!(task(&ids[0])["permitted_purposes"], json!(["training", "evaluation"]));
    assert!(
        fs::read_to_string(directory.join("README.md")).unwrap().contains("| redistribution | 5 |")
    );
    assert_eq!(released.verify(&directory, &["--status", &state]).0, DONE);
}

#[test]
fn the_first_rows_show_the_type_of_every_column() {
    let released = Released::new();
    let scene = &released.scene;
    fs::write(scene.path("long.txt"), "Add up the sums.\n".repeat(2_500)).unwrap();
    fs::write(scene.path("rubric.txt"), "[+1] The sums are right.").unwrap();
    let (folder, files) = (scene.at("."), "--request|long.txt|--deliverable|rubric.txt");
    let mut ids = ["a", "b"].map(|out| cleared(scene, submit(scene, &folder, files, out)));
    ids.sort();
    cleared(
        scene,
        submit(scene, &folder, &format!("{files}|--rubric|rubric.txt|--amend={}", ids[1]), "c"),
    );
    released.create("1.0");
    assert_eq!(released.export("1.0", "release").0, DONE);
    let tasks = released.tasks();
    assert_eq!((tasks.len(), &tasks[1]["task_id"]), (4, &json!(ids[1])));
    assert!(tasks[1]["rubric_json"].is_string());

    let (path, _) = (scene.path("release/tasks.jsonl"), scene.trust());
    let text = fs::read_to_string(&path).unwrap();
    fs::write(path, format!("{}\n{text}", text.lines().nth(1).unwrap())).unwrap();
    assert_eq!(codes(&released.verify(&scene.path("release"), &[]).1), ["file-changed"]);
}

#[test]
fn an_import_reads_every_column_or_names_it() {
    let scene = reviewed_program();
    for name in ["request.txt", "ref.txt", "a/memo.txt", "b/memo.txt"] {
        attestry_client::write(&scene.path(name), name.as_bytes()).unwrap();
    }
    for (list, expected) in [
        ("other-headers", "prompt request.txt 11, reference ref.txt 7, rubric memo.txt 10"),
        ("two-refs", "prompt request.txt 11, reference memo.txt 10, reference ref.txt 7"),
        ("prompt-text", "prompt request.txt 41"),
    ] {
        import(&scene, &fs::read_to_string(format!("{FILES}/import-columns/{list}.csv")).unwrap())
            .exits(DONE);
        let listed = scene.run("cara", &["draft", "list"]).exits(DONE).json();
        let files = listed["drafts"][0]["files"].as_array().unwrap().iter();
        let files =
            Vec::from_iter(files.map(|it| {
                format!("{} {} {}", it["part"], it["path"], it["size"]).replace('"', "")
            }));
        assert_eq!(files.join(", "), format!("{expected}, deliverable a/memo.txt 10"));
    }
    let list = "External ID,Email,Prompt,Deliverable,Vorlage\n2,cara@example.org,,a,ref.txt\n\
        3,cara@example.org,Scope of the work.docx,a,\n4,rosa@example.org,request.txt,a,\n";
    let report = import(&scene, list)
        .exits(REFUSED)
        .says("ignored: Vorlage")
        .says("row 2 (2): it has no task request")
        .json();
    for (row, cause) in [(1, "Scope of the work.docx"), (2, "not a contractor")] {
        assert!(report["rows"][row]["problem"].as_str().unwrap().contains(cause), "{report}");
    }
}
