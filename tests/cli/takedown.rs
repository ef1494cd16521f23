//! `attestry notice`, `case` and `hold`: from an objection to the end of it.

use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use crate::cli::{
    prepared::Prepared,
    review::{accept, reviewed_program},
    scene::Scene,
    support::{DONE, REFUSED, SERVICE, USAGE, attestry},
};
pub use crate::support::wait::until;

/// A reviewed program with two legal officers.
pub fn office() -> Scene {
    static MADE: Prepared<()> = Prepared::new();
    let made = MADE.copy(|| {
        let scene = reviewed_program();
        scene.join("pilot", "legal", "lena");
        scene.join("pilot", "legal", "leo");
        (scene, ())
    });
    made.0
}

/// The same with a submission of cara.
pub fn office_with_work() -> (Scene, String) {
    static MADE: Prepared<String> = Prepared::new();
    MADE.copy(|| {
        let scene = office();
        let id = scene.submission_of("cara");
        (scene, id)
    })
}

fn shown(scene: &Scene, case: &str) -> Value {
    scene.run("lena", &["case", "show", case]).exits(DONE).json()
}

pub fn reaches(scene: &Scene, case: &str, state: &str) -> Value {
    until(state, || Some(shown(scene, case)).filter(|shown| shown["case"]["state"] == state))
}

/// The case that a withdrawal opened.
pub fn case_of(scene: &Scene, submission: &str) -> String {
    until("a case", || {
        let listed = scene.run("lena", &["case", "list"]).exits(DONE).json();
        let cases = listed["cases"].as_array().unwrap().clone();
        let mut ids = cases.iter().map(|case| case["id"].as_str().unwrap().to_owned());
        ids.find(|id| {
            let shown = shown(scene, id);
            shown["concerned"] == json!([submission]) && shown["case"]["state"] == "acknowledged"
        })
    })
}

pub fn step(scene: &Scene, case: &str, to: &str, reason: &str, more: &[&str]) {
    let command = ["case", "step", case, to, "--reason", reason, "--yes"];
    scene.run("lena", &[&command[..], more].concat()).exits(DONE);
}

pub fn upheld(scene: &Scene, case: &str) {
    step(scene, case, "triaged", "content-identified", &[]);
    step(scene, case, "quarantined", "content-locked", &[]);
    step(scene, case, "reviewing", "review-begun", &[]);
    let because = ["--because", "You may ask for it at any time, and you did."];
    step(scene, case, "upheld", "consent-withdrawn", &because);
}

#[test]
fn what_was_withdrawn_is_destroyed_by_two_officers_and_stays_so_after_kill_9() {
    let (scene, id) = office_with_work();
    accept(&scene, "rosa", &id);
    let out = scene.at("cara");
    let trust = scene.trust();
    let verifies = || attestry(&["verify", &out, "--trust", &trust]).exits(DONE);
    verifies();
    let packs = ["before.zip", "after.zip"].map(|name| scene.at(name));
    scene.run("lena", &["export", &id, "--natives", "--out", &packs[0]]).exits(DONE);
    scene.run("cara", &["withdraw", &id, "--erase", "--yes"]).exits(DONE);
    let case = case_of(&scene, &id);
    upheld(&scene, &case);

    let destroy = ["case", "step", &case, "remediating", "--reason", "erasure-approved", "--yes"];
    let alone = scene.run("lena", &destroy).exits(REFUSED).json();
    assert!(alone["error"].as_str().unwrap().contains("second-officer"), "{alone}");
    let own = scene.run("lena", &["case", "approve", &case, "--yes"]).exits(REFUSED).json();
    assert!(own["error"].as_str().unwrap().contains("cannot also approve"), "{own}");
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);

    let matter = ["--matter", "Example v. Example", "--authority", "A letter of 2 February."];
    let place = ["hold", "place", "--program", "pilot", "--submission", &id, "--yes"];
    let placed = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();
    let hold = placed["hold"].as_str().unwrap().to_owned();
    let held = scene.run("lena", &destroy).exits(REFUSED).json();
    assert!(held["error"].as_str().unwrap().contains("hold"), "{held}");
    let listed = scene.run("leo", &["hold", "list"]).exits(DONE).json();
    assert_eq!(listed["holds"][0]["released_index"], json!(null), "{listed}");
    let release = ["hold", "release", &hold, "--reason", "The matter is settled.", "--yes"];
    scene.run("lena", &release).exits(DONE);
    let told = scene.run("leo", &["hold", "show", &hold]).exits(DONE).json();
    assert_eq!(told["submissions"], json!([id]), "{told}");
    assert!(told["released_index"].is_u64(), "{told}");

    scene.run("lena", &destroy).exits(DONE);
    let scene = scene.restarted();
    let closed = reaches(&scene, &case, "closed");
    assert_eq!((&closed["ordered"], &closed["erased"]), (&json!(1), &json!(1)), "{closed}");
    let custody = scene.run("cara", &["custody", &id]).exits(DONE).json();
    assert_eq!(custody["submission"]["state"], "erased", "{custody}");
    // What the contractor kept proves what it proved, and so does what was handed over before.
    verifies();
    scene.run("lena", &["export", &id, "--natives", "--out", &packs[1]]).exits(DONE);
    // In a browser as well.
    let said = crate::cli::page::judged(&packs[1], &trust);
    said.shows("erased: no longer readable");
    said.shows("it was withheld from this reader or erased");
    let packs = packs.map(|pack| {
        let verify = ["--json", "verify", &pack, "--trust", &trust];
        attestry(&verify).exits(DONE).json()["packs"][0].clone()
    });
    assert_eq!(packs[0]["erased"], 0, "{}", packs[0]);
    assert!(packs[1]["erased"].as_u64().unwrap() > 0, "{}", packs[1]);
    assert!(packs[1]["readable"].as_u64().unwrap() > 0, "{}", packs[1]);
}

#[test]
fn a_succession_applies_nothing_that_an_outage_of_the_replica_refused() {
    let (scene, id) = office_with_work();
    let [data, replica, away, to, keys_to] =
        ["log", "replica", "owner", "backups", "backup-keys"].map(|name| scene.at(name));
    let (directory, mut settings) = scene.killed();
    settings.extend(["--replica".to_owned(), replica.clone()]);
    let scene = Scene::resumed(directory, settings);
    let matter = ["--matter", "Example v. Example", "--authority", "A letter of 2 February."];
    let place = ["hold", "place", "--program", "pilot", "--submission", &id, "--yes"];
    let placed = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();

    // A replica is written only once it has a backup.
    attestry(&[
        "backup",
        "--data",
        &data,
        "--replica",
        &replica,
        "--to",
        &to,
        "--keys-to",
        &keys_to,
    ])
    .exits(DONE);
    std::fs::rename(scene.path("replica/owner"), &away).unwrap();
    scene.run("admin", &["invite", "--role", "auditor"]).exits(SERVICE);
    let release =
        ["hold", "release", placed["hold"].as_str().unwrap(), "--reason", "Done.", "--yes"];
    scene.run("lena", &release).exits(SERVICE);
    scene.run("cara", &["withdraw", &id, "--reason", "changed-mind", "--yes"]).exits(SERVICE);
    std::fs::rename(&away, scene.path("replica/owner")).unwrap();
    until("the outage is over", || (scene.get_json("/health")["status"] == "ok").then_some(()));

    let (_directory, _) = scene.killed();
    let restore = ["--json", "restore", "--data", &data, "--replica", &replica];
    let successor = ["--successor", "log.example/second", "--new-keys", "--yes"];
    let restored = attestry(&[&restore[..], &successor].concat()).exits(DONE).json();
    for kind in ["hold_releases", "withdrawals"] {
        assert_eq!(restored["applied"][kind], 0, "{restored}");
    }
}

#[test]
fn an_officer_opens_a_case_for_somebody_who_wrote() {
    let (scene, id) = office_with_work();
    let letter = scene.at("letter.txt");
    std::fs::write(&letter, "Please erase what you have about me.\u{1b}[2J\n").unwrap();
    let open = ["case", "open", "--received", &letter, "--ground"];
    let wrong = scene.run("lena", &[&open[..], &["whim"]].concat()).exits(REFUSED).json();
    assert!(wrong["error"].as_str().unwrap().contains("gdpr-erasure"), "{wrong}");
    scene.run("cara", &[&open[..], &["gdpr-erasure"]].concat()).exits(REFUSED);
    let opened = scene.run("lena", &[&open[..], &["gdpr-erasure"]].concat()).exits(DONE).json();
    let case = opened["case"].as_str().unwrap();
    let shown = reaches(&scene, case, "acknowledged");
    assert_eq!(shown["case"]["channel"], "officer");
    let file = Hash::of(&std::fs::read(scene.path("work/src/main.rs")).unwrap());
    let concerns = format!("{id}:{file}");
    step(&scene, case, "triaged", "content-identified", &["--concerns", &concerns]);
    let text =
        attestry(&["case", "show", case, "--server", &scene.url(), "--key", &scene.key("leo")]);
    let text = text.exits(DONE).stdout;
    for words in [&format!("affects {id}"), "Please erase", "next: ", "deadline "] {
        assert!(text.contains(words), "{words}: {text}");
    }
    assert!(!text.contains('\u{1b}'), "{text:?}");
    let other = ["case", "step", case, "closed", "--reason", "whim", "--yes"];
    scene.run("lena", &other).exits(REFUSED);
    scene.run("lena", &["case", "step", case, "gone", "--reason", "whim", "--yes"]).exits(USAGE);
    the_file_goes_and_packs_of_the_rest_say_so(&scene, (case, id.as_str()), file);
}

fn the_file_goes_and_packs_of_the_rest_say_so(scene: &Scene, (case, id): (&str, &str), file: Hash) {
    step(scene, case, "quarantined", "content-locked", &[]);
    step(scene, case, "reviewing", "review-begun", &[]);
    step(scene, case, "upheld", "erasure-due", &["--because", "It is about you."]);
    scene.run("leo", &["case", "approve", case, "--yes"]).exits(DONE);
    step(scene, case, "remediating", "erasure-approved", &[]);
    reaches(scene, case, "closed");
    let (pack, trust) = (scene.at("rest.zip"), scene.trust());
    scene.run("lena", &["export", id, "--natives", "--out", &pack]).exits(DONE);
    let found = attestry(&["--json", "verify", &pack, "--trust", &trust]).exits(DONE).json();
    assert_eq!(found["verdict"], "verified", "{found}");
    let inside = crate::cli::export::files(&pack);
    let index: Value = serde_json::from_slice(&inside["pack.json"]).unwrap();
    assert_eq!(index["erased_files"], json!([file.to_hex()]), "{index}");
    assert!(inside.contains_key("files/request/request/mail.txt"), "{index}");
    assert!(!inside.values().any(|bytes| Hash::of(bytes) == file), "{index}");
    crate::cli::page::judged(&pack, &trust).shows("1 file was erased. All others are in the pack");
    let report = scene.at("report.pdf");
    std::fs::write(&report, &inside["report.pdf"]).unwrap();
    let text = std::process::Command::new("pdftotext").args([&report, "-"]).output().unwrap();
    let text = String::from_utf8(text.stdout).unwrap();
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("except those that were erased (1)"), "{text}");
}

#[test]
fn a_notice_needs_no_key_and_its_link_follows_the_case() {
    let scene = office();
    let url = scene.url();
    let send = ["--json", "notice", "send", "--server", &url, "--ground"];
    let wrong = attestry(&[&send[..], &["whim"]].concat()).exits(REFUSED).json();
    assert!(wrong["error"].as_str().unwrap().contains("dsa-notice"), "{wrong}");
    let missing = attestry(&[&send[..], &["gdpr-erasure"]].concat()).exits(REFUSED).json();
    let missing = missing["error"].as_str().unwrap().to_owned();
    let (_, names) = missing.split_once("missing: ").unwrap_or_else(|| panic!("{missing}"));
    let value = |name: &str| match name {
        "contact-email" => "me@example.org",
        "erasure-ground" => "d",
        _ => "Me",
    };
    let fields: Vec<String> =
        names.split(", ").map(|name| format!("--field={name}={}", value(name))).collect();
    let fields: Vec<&str> = fields.iter().map(String::as_str).collect();
    let ground = ["gdpr-erasure"];
    let copy = scene.at("request/mail.txt");
    let copies = ["--copy", &copy];
    let sent = attestry(&[&send[..], &ground, &fields, &copies].concat()).exits(DONE).json();
    let link = sent["link"].as_str().unwrap();
    let followed = until("acknowledged", || {
        let followed = attestry(&["--json", "notice", "follow", link]).exits(DONE).json();
        (followed["state"] == "acknowledged").then_some(followed)
    });
    assert_eq!(followed["id"], sent["case"]);
    let answer = ["--json", "notice", "answer", link];
    attestry(&[&answer[..], &["--text", "Hello?"]].concat()).exits(REFUSED);
    let back = attestry(&[&answer[..], &["--withdraw"]].concat()).exits(DONE).json();
    assert_eq!(back["said"][0]["says"], "objection-withdrawn", "{back}");
    attestry(&[&answer[..], &["--withdraw", "--action-filed"]].concat()).exits(USAGE);
    let other = format!("{}0", &link[..link.len() - 1]);
    let other = if other == link { format!("{}1", &link[..link.len() - 1]) } else { other };
    attestry(&["notice", "follow", &other]).exits(REFUSED);
    attestry(&["notice", "follow", "link"]).exits(USAGE);
    let twice = ["--field", "name=A", "--field", "name=B"];
    attestry(&[&send[..], &ground, &twice].concat()).exits(USAGE);
}

#[test]
fn whoever_submitted_sees_the_case_and_objects_in_a_statement() {
    let (scene, id) = office_with_work();
    let letter = scene.at("letter.txt");
    std::fs::write(&letter, "That report is ours.\n").unwrap();
    let open = ["case", "open", "--received", &letter, "--ground", "dmca-notice"];
    let opened = scene.run("lena", &open).exits(DONE).json();
    let case = opened["case"].as_str().unwrap();
    reaches(&scene, case, "acknowledged");
    let about = ["case", "about", &id];
    assert_eq!(scene.run("cara", &about).exits(DONE).json()["cases"], json!([]));
    step(&scene, case, "triaged", "content-identified", &["--concerns", &id]);
    step(&scene, case, "quarantined", "content-locked", &[]);
    // The form is open from the quarantine on, so only its fields are asked for.
    let object = ["case", "object", case, "--submission", &id, "--yes"];
    let empty = scene.run("cara", &object).exits(REFUSED).json();
    let error = empty["error"].as_str().unwrap();
    assert!(error.contains("missing") && error.contains("jurisdiction"), "{error}");
    step(&scene, case, "reviewing", "review-begun", &[]);
    let because = ["--because", "It was licensed to one client alone."];
    step(&scene, case, "upheld", "infringement-shown", &because);

    let told = scene.run("cara", &about).exits(DONE).json();
    let form = &told["cases"][0]["form"];
    assert_eq!(form["id"], "dmca-counter-notice", "{told}");
    assert!(!told.to_string().contains("That report is ours"), "{told}");
    let text =
        attestry(&["case", "about", &id, "--server", &scene.url(), "--key", &scene.key("cara")]);
    let text = text.exits(DONE).stdout;
    for words in
        ["licensed to one client", "your submission is quarantined", "jurisdiction (agreement"]
    {
        assert!(text.contains(words), "{words}: {text}");
    }
    let fields = form["fields"].as_array().unwrap().iter().filter(|it| it["required"] == true);
    let fields: Vec<String> = fields
        .map(|field| {
            let value = if field["kind"] == "agreement" { "yes" } else { "Cara" };
            format!("--field={}={value}", field["name"].as_str().unwrap())
        })
        .collect();
    let fields: Vec<&str> = fields.iter().map(String::as_str).collect();
    let lacking = scene.run("cara", &[&object[..], &fields[1..]].concat()).exits(REFUSED).json();
    assert!(lacking["error"].as_str().unwrap().contains("missing"), "{lacking}");
    scene.run("cara", &[&object[..], &fields].concat()).exits(DONE);
    let shown = reaches(&scene, case, "countered");
    assert_eq!(shown["counter_notices"][0]["submission"], json!(id), "{shown}");
    let early =
        ["case", "step", case, "restored", "--reason", "counter-notice-unanswered", "--yes"];
    let early = scene.run("lena", &early).exits(REFUSED).json();
    assert!(early["error"].as_str().unwrap().contains("waiting-time-over"), "{early}");
    // The record with it is exported, and checks.
    let pack = scene.at("countered.zip");
    scene.run("lena", &["export", &id, "--out", &pack]).exits(DONE);
    let trust = scene.trust();
    let found = attestry(&["--json", "verify", &pack, "--trust", &trust]).exits(DONE).json();
    assert_eq!(found["verdict"], "verified", "{found}");
    crate::cli::page::judged(&pack, &trust).shows("counter-notice");
}

#[test]
fn a_hold_by_search_keeps_a_later_arrival_from_being_erased() {
    let (scene, _) = office_with_work();
    let place = ["hold", "place", "--program", "pilot", "--found-by", "mail.txt", "--yes"];
    let matter = ["--matter", "A v. B", "--authority", "A letter."];
    let placed = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();
    scene.join("pilot", "contractor", "cleo");
    let later = scene.submission_of("cleo");
    scene.run("cleo", &["withdraw", &later, "--erase", "--yes"]).exits(DONE);
    let case = case_of(&scene, &later);
    upheld(&scene, &case);
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);
    let erase = ["case", "step", &case, "remediating", "--reason", "erasure-approved", "--yes"];
    let held = scene.run("lena", &erase).exits(REFUSED).json();
    assert!(held["error"].as_str().unwrap().contains("no-hold"), "{held}");
    let hold = placed["hold"].as_str().unwrap();
    scene.run("lena", &["hold", "release", hold, "--reason", "Settled.", "--yes"]).exits(DONE);
    scene.run("lena", &erase).exits(DONE);
}
