//! `attestry demo`: the main job from end to end; what it leaves is what it says.

use std::{fs, path::Path};

use serde_json::Value;

use crate::cli::{
    browser::Browser,
    support::{DONE, Service, USAGE, attestry, finish_within, names, program, text},
    transcript::Terminal,
};
use crate::support::TIMEOUT;

/// Where each link leads, in their order, and what is on that page because somebody worked there.
const BEHIND_DOORS: [(&str, &str); 11] = [
    ("/submissions", ".cards a"),
    ("/review", "tbody a"),
    ("/cases", "tbody a"),
    ("/search", "#words"),
    ("/releases", "tbody a"),
    ("/program", "tbody a"),
    ("/rules", ".cards"),
    ("/verify", "#pack-file"),
    ("/notices/new", "a"),
    ("/log", "tbody a"),
    ("/notices/", ".tag.closed"),
];

/// What the story has to mention, besides the command to try.
const TOLD: [&str; 19] = [
    "1.",
    "2.",
    "3.",
    "4.",
    "5.",
    "6.",
    "7.",
    "8.",
    "9.",
    "10.",
    "11.",
    "12.",
    "cannot erase it alone",
    "the earlier audit pack still verifies",
    "was erased again before the service started serving",
    "every recipient has confirmed deletion",
    "offline",
    "one bit",
    "All steps passed.",
];

/// What the demo prints. It does the work of many commands, so it gets the time of several.
fn whole_demo(arguments: &[&str]) -> String {
    finish_within(program(arguments), TIMEOUT * 4).exits(DONE).stdout
}

#[test]
fn the_demonstration_holds_is_told_and_does_not_run_twice_in_one_place() {
    let mut terminal = Terminal::new();
    let data = terminal.path("playground");
    let told = terminal.enter("target/debug/attestry demo --data playground").exits(DONE).stdout;
    for words in TOLD {
        assert!(told.contains(words), "{words} is not in\n{told}");
    }
    assert!(!told.contains('\u{1b}'), "no colours where there is no terminal");
    assert!(told.lines().count() <= 60, "{told}");
    assert!(told.lines().last().unwrap().contains(" demo --keep --data playground"), "{told}");
    let tried = told.lines().find_map(|line| line.split_once("try it yourself: "));
    let (_, command) = tried.expect("a command to try");
    let verdict = terminal.enter(command).exits(DONE).stdout;
    let (verdict, _age) = verdict.lines().last().unwrap().rsplit_once("; ").unwrap();
    assert!(verdict.starts_with("VERIFIED: complete") && told.contains(verdict), "{verdict}");

    // It takes a minute: whoever wants to look around afterwards is shown the same one.
    let service = Service::of(&["--json", "demo", "--keep", "--data", text(&data)], &data);
    what_it_left_is_what_it_says(service, &terminal.path(""));

    let again = attestry(&["demo", "--data", text(&data)]).exits(USAGE);
    again.says("is not empty");
    let again = attestry(&["--json", "demo", "--data", text(&data)]).exits(USAGE);
    assert_eq!(again.json()["exit_code"], USAGE);
    super::readme::follow_the_short_path(terminal, &told);
}

#[test]
fn the_demo_refuses_other_addresses_before_it_writes_anything() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("demo");
    let run = attestry(&["demo", "--keep", "--listen", "0.0.0.0:0", "--data", text(&data)]);
    run.exits(USAGE).says("--listen 127.0.0.1:0");
    assert!(!data.exists());
}

#[test]
#[ignore = "runs the whole demo a second time"]
fn verbose_adds_details_and_a_kept_demo_is_populated_once() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("demo");
    let told = whole_demo(&["demo", "--verbose", "--data", text(&data)]);
    for words in TOLD.into_iter().chain(["enrolled at entry", "nothing was rewritten"]) {
        assert!(told.contains(words), "{words} is not in\n{told}");
    }
    for _ in 0..2 {
        let service = Service::of(&["--json", "demo", "--keep", "--data", text(&data)], &data);
        work_is_in_every_state(service.url(), &data);
        assert_eq!(service.stop(), (DONE, String::new()));
    }
}

fn work_is_in_every_state(url: &str, data: &Path) {
    let (key, trust) = (data.join("demo/keys/mara.pem"), data.join("demo/trust.policy"));
    let caller = ["--server", url, "--key", text(&key), "--trust", text(&trust)];
    let listed =
        attestry(&[&["--json", "program", "work", "demo", "--show", "all"], &caller[..]].concat());
    let listed = listed.exits(DONE).json();
    let submissions = listed["submissions"].as_array().unwrap();
    assert!(submissions.iter().any(|it| it["withdrawn"] == true), "{listed}");
    assert_eq!(submissions.len(), 18, "{listed}");
    let is_withdrawn = |it: &&serde_json::Value| it["withdrawn"] == true && it["state"] != "erased";
    assert!(
        submissions.iter().filter(is_withdrawn).all(|it| it["status"] == "withdrawn"),
        "{listed}"
    );
    assert!(submissions.iter().all(|it| it["status"].as_str().is_some_and(|it| !it.is_empty())));
    for state in "received attested sent-back reviewed cleared quarantined erased".split(' ') {
        assert!(submissions.iter().any(|it| it["state"] == state), "{state}: {listed}");
    }
}

fn each_door_opens_into_a_filled_site(doors: &Value) {
    let (browser, doors) = (Browser::start(), doors.as_array().unwrap());
    assert_eq!(doors.len(), BEHIND_DOORS.len(), "{doors:?}");
    for (door, (place, filled)) in doors.iter().zip(BEHIND_DOORS) {
        browser.open(door[1].as_str().unwrap());
        browser.wait(&format!(
            "return location.pathname.startsWith('{place}') && document.querySelector('main {filled}') !== null"
        ));
    }
    assert_eq!(browser.log("browser"), Vec::<Value>::new());
}

fn what_it_left_is_what_it_says(service: Service, directory: &Path) {
    let data = directory.join("playground");
    let facts = service.announced()["demo"].clone();
    let policy = directory.join("log.policy");
    let pin = ["trust", service.url(), "--out", text(&policy)];
    // It answers, and this is refused only because nobody compared the fingerprint.
    attestry(&pin).exits(USAGE).says("fingerprint");
    each_door_opens_into_a_filled_site(&service.announced()["doors"]);
    assert_eq!(service.announced()["page"], format!("{}/demo", service.url()));
    work_is_in_every_state(service.url(), &data);
    super::web::demo::explore(service.url(), directory);
    assert_eq!(service.stop(), (DONE, String::new()));
    assert!(facts["submissions"].as_u64().unwrap() >= 5, "{facts}");
    assert!(facts["refusal"].as_str().unwrap().len() > 10, "{facts}");
    let (taken_down, purged) = (&facts["taken_down"], &facts["purged"]);
    assert_eq!(purged["submissions"], serde_json::json!([taken_down["submission"]]), "{facts}");
    let left = names(&data.join("lab/release/submissions"));
    let gone = taken_down["submission"].as_str().unwrap();
    assert!(!left.is_empty() && !left.iter().any(|name| name.contains(gone)), "{left:?}");

    let made = data.join("demo");
    let trust = made.join("trust.policy");
    assert!(made.join("keys.cbor").is_file());
    let payloads = names(&made.join("payloads"));
    for name in &payloads {
        let digest =
            attestry_proof::hash::Hash::of(&fs::read(made.join("payloads").join(name)).unwrap());
        assert_eq!(*name, format!("{digest}.json"));
    }
    let statements = names(&made.join("statements"));
    assert!(statements.iter().all(|name| name.ends_with(".cose")), "{statements:?}");
    assert!(statements.len() >= 40, "{statements:?}");
    for name in &statements {
        let bytes = fs::read(made.join("statements").join(name)).unwrap();
        let whole = attestry_proof::cose::TransparentStatement::parse(&bytes).unwrap();
        assert!(whole.log_proof.is_some(), "{name}");
    }
    // What it tells the reader to try works.
    let folders = [made.join("statements"), made.join("payloads")];
    let arguments = ["verify", text(&folders[0]), text(&folders[1]), "--trust", text(&trust)];
    attestry(&arguments).exits(DONE);
    attestry(&["fsck", "--data", text(&data), "--files"]).exits(DONE);
}
