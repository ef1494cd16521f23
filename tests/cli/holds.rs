//! `attestry hold` for those whom a hold names, and `attestry program retention`.

use serde_json::{Value, json};

use crate::cli::{
    mail::MailServer,
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry, text},
};

#[test]
fn whoever_a_hold_names_is_written_to_and_answers() {
    let directory = tempfile::tempdir().unwrap();
    let settings = directory.path().join("mail.toml");
    let mut post = MailServer::start(&settings);
    let scene = Scene::with(&["--mail", text(&settings)]);
    scene.join("main", "legal", "lena");
    scene.join("main", "contractor", "cara");
    let matter = ["--matter", "Example v. Example", "--authority", "A letter of 2 February."];
    let place = ["hold", "place", "--program", "main", "--yes"];
    let release = [&place[..], &["--release", "spring-2026"], &matter].concat();
    let refused = scene.run("lena", &release).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("spring-2026"), "{refused}");
    let (cara, me) = (scene.thumbprint("cara"), scene.thumbprint("me"));
    let names = ["--contractor", cara.as_str(), "--custodian", me.as_str()];
    let placed = scene.run("lena", &[&place[..], &names, &matter].concat()).exits(DONE).json();
    let hold = placed["hold"].as_str().unwrap();

    let is_invitation = |mail: &Value| mail["body"].as_str().unwrap().contains("/enroll#");
    let mut letters = std::iter::repeat_with(|| post.message()).filter(|it| !is_invitation(it));
    let letter = letters.next().unwrap();
    assert_eq!(letter["to"], json!(["cara@example.org"]), "{letter}");
    let body = letter["body"].as_str().unwrap();
    let link = format!("{}/holds/{hold}", scene.url());
    assert!(body.contains(&link) && body.contains("Example v. Example"), "{body}");

    let listed = scene.run("cara", &["hold", "list"]).exits(DONE).json();
    assert_eq!(listed["holds"][0]["id"], hold, "{listed}");
    assert_eq!(listed["holds"][0]["custodians"].as_array().unwrap().len(), 1, "{listed}");
    let answer = ["hold", "acknowledge", hold, "--note", "Two drafts, on a laptop.", "--yes"];
    let answered = scene.run("cara", &answer).exits(DONE).json();
    let index = answered["registered"]["index"].as_u64().unwrap();
    scene.run("cara", &answer).exits(REFUSED);
    scene.run("cara", &[&answer[..], &["--role", "chief"]].concat()).exits(USAGE);
    scene.run("admin", &answer).exits(REFUSED);

    let show = ["hold", "show", hold, "--server", &scene.url(), "--key", &scene.key("lena")];
    let told = attestry(&show).exits(DONE).stdout;
    for words in [format!("entry {index}"), "no e-mail address is known".into(), cara, me] {
        assert!(told.contains(&words), "{words}: {told}");
    }
    let end = ["hold", "release", hold, "--reason", "It is settled.", "--yes"];
    scene.run("lena", &end).exits(DONE);
    the_chain_of_a_hold_is_told(&scene, hold);
    let letter = letters.next().unwrap();
    assert!(
        letter["headers"]["subject"].as_str().unwrap().contains("Legal hold released"),
        "{letter}"
    );
}

#[test]
fn a_contractor_can_withdraw_consent_during_a_hold() {
    let scene = Scene::new();
    scene.join("main", "legal", "lena");
    let id = scene.submission_of("me");
    let matter = ["--matter", "A v. B", "--authority", "A letter.", "--yes"];
    let place = ["hold", "place", "--program", "main", "--submission", &id];
    scene.run("lena", &[&place[..], &matter].concat()).exits(DONE);
    scene.run("me", &["withdraw", &id, "--yes"]).exits(DONE);
    assert_eq!(scene.custody(&id)["submission"]["withdrawn"], true);
}

/// In every form, to its officers.
fn the_chain_of_a_hold_is_told(scene: &Scene, hold: &str) {
    let (html, csv) = (scene.at("hold.html"), scene.at("hold.csv"));
    let told = ["custody", hold, "--html", &html, "--csv", &csv];
    let told = scene.run("lena", &told).exits(DONE).json();
    let kinds: Vec<&str> =
        told["events"].as_array().unwrap().iter().map(|it| it["kind"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["hold", "hold-acknowledged", "hold-release"]);
    assert_eq!((&told["hold"], &told["gaps"]), (&json!(hold), &json!([])));
    for file in [html, csv] {
        let text = std::fs::read_to_string(&file).unwrap();
        assert!(text.contains(hold) && text.contains("hold-release"), "{file}: {text}");
    }
    scene.run("cara", &["custody", hold]).exits(REFUSED);
}

#[test]
fn a_program_says_how_long_it_keeps_content() {
    let scene = Scene::new();
    scene.join("main", "legal", "lena");
    let submitted = scene.submitted("out");
    let retention = |by: &str, more: &[&str]| {
        scene.run(by, &[&["program", "retention", "main"], more].concat())
    };
    assert_eq!(retention("lena", &[]).exits(DONE).json()["days"], json!(null));
    retention("lena", &["--days", "30"]).exits(REFUSED);
    retention("admin", &["--days", "0"]).exits(REFUSED);
    retention("admin", &["--days", "30", "--no-time"]).exits(USAGE);
    assert_eq!(retention("admin", &["--days", "30"]).exits(DONE).json()["days"], 30);
    let told = retention("lena", &[]).exits(DONE).json();
    assert_eq!(told["due"][0]["submission"], submitted["submission"], "{told}");
    assert_eq!(told["due"][0]["case"], json!(null), "{told}");
    scene.join("main", "admin", "ada");
    for member in ["ada", "me"] {
        let period = retention(member, &[]).exits(DONE).json();
        assert_eq!(period, json!({ "program": "main", "days": 30 }), "{member}");
    }
    scene.run("me", &["program", "retention", "operations"]).exits(REFUSED);
    assert_eq!(retention("admin", &["--no-time"]).exits(DONE).json()["days"], json!(null));
    what_a_search_finds_is_held(&scene, &submitted["submission"]);
}

/// With the words that found it.
fn what_a_search_finds_is_held(scene: &Scene, submission: &Value) {
    let place = ["hold", "place", "--program", "main", "--matter", "A v. B", "--yes"];
    let by = |words: &str, more: &[&str]| {
        let what = ["--authority", "A letter.", "--found-by", words];
        scene.run("lena", &[&place[..], &what, more].concat())
    };
    by("large", &["--everything"]).exits(USAGE);
    // What was just handed in is found, too.
    let hold = by("large", &[]).exits(DONE).json()["hold"].as_str().unwrap().to_owned();
    let shown = scene.run("lena", &["hold", "show", &hold]).exits(DONE).json();
    assert_eq!(shown["submissions"], json!([submission]), "{shown}");
    assert!(shown["scope"].as_str().unwrap().ends_with("found by: large"), "{shown}");
    let me = scene.thumbprint("me");
    let kept = ["--authority", "A letter.", "--kept-by", &me];
    let placed = scene.run("lena", &[&place[..], &kept].concat()).exits(DONE).json();
    let shown = scene.run("lena", &["hold", "show", placed["hold"].as_str().unwrap()]);
    let shown = shown.exits(DONE).json();
    assert_eq!(shown["submissions"], json!([submission]), "{shown}");
    assert!(shown["scope"].as_str().unwrap().contains(&me), "{shown}");
    by("large", &["--kept-by", &me]).exits(USAGE);
    let early = by("zeppelin", &[]).exits(DONE);
    assert!(early.stderr.contains("nothing is in the scope of this legal hold now"), "{early:?}");
}
