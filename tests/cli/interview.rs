//! `attestry submit` without `--answers`, and what becomes of statements of schema 2.

use std::{fs, process::Command};

use serde_json::Value;

use crate::cli::{
    scene::{Scene, answers},
    support::{DONE, REFUSED, Run, USAGE, attestry, finish, names, program},
};

/// Answers, one for each prompt. The country is wrong at first, and the occupation is searched for.
const PROFILE: &str = "ZZ|Germany|account|1|Senior|yes";
const EMPLOYER: &str = "None of these|2|1|2|1";
/// No circumstance, consent to evaluation only, no disputed clause, and the signature.
const WORK: &str = "9|1|2|2||yes";

/// Submits a memo as `member`, typing `typed`: lines separated by `|`.
fn typing(scene: &Scene, member: &str, out: &str, typed: &str) -> Run {
    for (name, text) in [("memo.txt", "A memo for Quillmere.\n"), ("rubric.txt", "Is it short?\n")]
    {
        fs::write(scene.path(name), text).unwrap();
    }
    fs::write(scene.path("typed"), typed.replace('|', "\n") + "\n").unwrap();
    let (url, key, out) = (scene.url(), scene.key(member), scene.at(out));
    let [request, rubric, memo] =
        ["request/mail.txt", "rubric.txt", "memo.txt"].map(|it| scene.at(it));
    let mut command =
        program(&["--json", "submit", "--server", &url, "--key", &key, "--out", &out]);
    command.args(["--request", &request, "--rubric", &rubric, "--deliverable", &memo]);
    command.stdin(fs::File::open(scene.path("typed")).unwrap());
    finish(command)
}

/// Submits for the client Zentrava, and returns the submission's ID.
pub fn titled(scene: &Scene, member: &str, title: &str, is_first: bool) -> String {
    let earlier = if is_first { format!("{PROFILE}|{EMPLOYER}") } else { "yes|yes".to_owned() };
    let run = typing(scene, member, title, &format!("{title}|1,5|2|Zentrava|{earlier}|{WORK}"));
    run.exits(DONE).json()["submission"].as_str().unwrap().to_owned()
}

fn payload(scene: &Scene, out: &str, kind: &str) -> Value {
    let folder = scene.path(out).join("payloads");
    let read =
        |name: String| serde_json::from_slice(&fs::read(folder.join(name)).unwrap()).unwrap();
    names(&folder).into_iter().map(read).find(|it: &Value| it["type"] == kind).unwrap()
}

#[test]
fn the_profile_is_asked_once_and_nothing_else_is_recorded() {
    let scene = Scene::new();
    let first = titled(&scene, "me", "Memo", true);
    let effort = payload(&scene, "Memo", "effort");
    assert_eq!(effort["body"]["occupation"]["code"], "13-2011.00");
    assert_eq!(effort["body"]["minutes"], 90);
    assert_eq!(effort["envelope"]["signer"], serde_json::json!({ "jurisdiction": "DE" }));
    let openings = fs::read_to_string(scene.path("Memo/openings/request.json")).unwrap();
    assert!(openings.contains("prompt/mail.txt") && openings.contains("rubric/rubric.txt"));

    let again = typing(&scene, "me", "again", &format!("Next|2|2|zentrava|yes|yes|{WORK}"));
    let again = again.exits(DONE).says("Accountants and Auditors");
    assert!(!again.stderr.contains("Which of these apply"), "{again:?}");
    let other = format!("Third|2|1|Halvorix|yes|{EMPLOYER}|{WORK}");
    typing(&scene, "me", "other", &other).exits(DONE).says("Which of these apply");
    // Resuming asks nothing, and signs nothing.
    let entries = scene.entries();
    typing(&scene, "me", "other", "").exits(DONE);
    assert_eq!(scene.entries(), entries);

    let out = scene.at("withdrawn");
    scene.run("me", &["withdraw", &first, "--yes", "--out", &out]).exits(DONE);
    let envelope = payload(&scene, "withdrawn", "withdrawal")["envelope"].clone();
    assert_eq!(envelope["signer"], effort["envelope"]["signer"]);
    assert!(envelope.get("knowledge").is_none(), "{envelope}");

    scene.join("main", "legal", "lena");
    let pack = scene.at("pack.zip");
    scene.run("lena", &["export", &first, "--out", &pack, "--purpose", "legal"]).exits(DONE);
    attestry(&["verify", &pack, "--trust", &scene.trust()]).exits(DONE);
    let report = scene.at("report.pdf");
    fs::write(&report, &crate::cli::export::files(&pack)["report.pdf"]).unwrap();
    let text = Command::new("pdftotext").args(["-raw", &report, "-"]).output().unwrap().stdout;
    let text = String::from_utf8(text).unwrap().split_whitespace().collect::<Vec<_>>().join(" ");
    for words in [
        "English wording of the submission form",
        "Country where you live Germany",
        "Not selected: NDA; Employment agreement",
        "I make this declaration about the files and answers shown with it",
    ] {
        assert!(text.contains(words), "{words} is not in {text}");
    }
    // Nothing appears as an answer to a question that was not asked.
    assert!(!text.contains("In what capacity do you sign?"), "{text}");
}

#[test]
fn nothing_is_signed_with_the_client_s_name_a_missing_answer_or_an_unknown_code() {
    let scene = Scene::new();
    let entries = scene.entries();
    let named = typing(&scene, "me", "out", "Memo|1|2|Quillmere").exits(REFUSED);
    assert!(named.json()["error"].as_str().unwrap().contains("--anonymize"), "{named:?}");
    let cut = typing(&scene, "me", "out", "Memo|1|3|DE").exits(USAGE);
    assert!(cut.json()["error"].as_str().unwrap().contains("--answers"), "{cut:?}");
    let declined = format!("Memo|1|3|{PROFILE}|{EMPLOYER}|9|1|2|2||no");
    typing(&scene, "me", "out", &declined).exits(REFUSED).says("Check your answers");

    for (member, unknown, says) in
        [("jurisdiction", "ZZ", "ISO 3166"), ("code", "99-9999.00", "O*NET")]
    {
        let start = format!("{member} = ");
        let line = |line: &str| {
            if line.starts_with(&start) {
                format!("{start}\"{unknown}\"\n")
            } else {
                format!("{line}\n")
            }
        };
        fs::write(scene.path("said.toml"), answers().lines().map(line).collect::<String>())
            .unwrap();
        scene.submit(&scene.url(), "out", &["--yes"]).exits(USAGE).says(says);
    }
    assert_eq!(scene.entries(), entries);
}

#[test]
fn a_resumed_interview_refuses_other_reasons() {
    let scene = Scene::new();
    fs::write(
        scene.path("typed"),
        format!("Memo|1|2|Zentrava|{PROFILE}|{EMPLOYER}|{WORK}|").replace('|', "\n"),
    )
    .unwrap();
    let [request, work, out] = ["request", "work", "out"].map(|it| scene.at(it));
    let submit = |reason: &str| {
        let mut command = program(&[
            "submit",
            "--server",
            &scene.url(),
            "--key",
            &scene.key("me"),
            "--out",
            &out,
        ]);
        command.args(["--request", &request, "--deliverable", &work, "--unread-because", reason]);
        command.stdin(fs::File::open(scene.path("typed")).unwrap());
        finish(command)
    };
    submit("It is noise.").exits(DONE);
    submit("It is a drawing.").exits(USAGE).says("the acceptance of finding");
    submit("It is noise.").exits(DONE);
}
