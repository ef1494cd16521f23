//! Reviewers: from the list to a submission, its files, and the signed word about it.

use std::fs;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use super::{ENTER, Site, office::sign};
use crate::cli::{scene::Scene, support::DONE};
use crate::support::wait;

/// What would run if a file or its name became markup.
const HOSTILE: &str = "<img src=x onerror=\"document.title='owned'\">'&";
/// One pixel.
const PICTURE: &str = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

/// Sample work: a report of three pages, a workbook, and a document.
const SAMPLES: [(&str, &str); 3] = [
    ("report.pdf", "docs/samples/04-inspection-report/deliverable/FB-017 principal inspection.pdf"),
    ("budget.xlsx", "docs/samples/02-budget-model/deliverable/Eastgate budget model.xlsx"),
    ("memo.docx", "crates/scrub/tests/files/ooxml/plain.docx"),
];

/// A program with a reviewer and a submission that the service has searched.
fn searched() -> (Scene, String) {
    let scene = Scene::scanning(&[]);
    scene.open("pilot", "reviewed");
    scene.join("pilot", "contractor", "cara");
    scene.join("pilot", "reviewer", "rosa");
    fs::write(
        scene.path(&format!("request/{HOSTILE}.txt")),
        format!("Please write the memo.\n{HOSTILE}\n"),
    )
    .unwrap();
    fs::write(scene.path("request/dot.png"), STANDARD.decode(PICTURE).unwrap()).unwrap();
    let id = scene.submission_of("cara");
    let found = wait::attempts("the service").any(|()| {
        let custody = scene.run("cara", &["custody", &id]).exits(DONE).json();
        custody["events"].as_array().unwrap().iter().any(|event| event["kind"] == "scan")
    });
    assert!(found, "the service does not search");
    (scene, id)
}

fn state(scene: &Scene, id: &str) -> String {
    let custody = scene.run("cara", &["custody", id]).exits(DONE).json();
    custody["submission"]["state"].as_str().unwrap().to_owned()
}

#[test]
fn a_reviewer_reads_both_sides_sends_back_and_then_accepts() {
    let (scene, id) = searched();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in("/review", &scene.key("rosa"));
    site.shows("Review queue");
    site.is_sound("review-list");
    site.press(&format!("a[href='/review/{id}']"), "Review");
    site.is_sound("review");
    browser.click("#says summary");
    let words = site.words();
    for word in ["Task request", "Deliverable", HOSTILE, "src/main.rs", "Own-work attestation"] {
        assert!(words.contains(word), "{word}: {words}");
    }
    // Where the lists go on, nothing is said of what stands before, and nobody accepts without having it at hand.
    site.go(&format!("/review/{id}?from=200"));
    assert!(!site.words().contains("The scan found nothing"), "{}", site.words());
    assert_eq!(browser.run("return document.getElementById('accept')"), json!(null));
    site.go(&format!("/review/{id}"));
    two_files_are_compared(&site);

    // Text is text, and a picture is its pixels.
    open(&site, &format!("{HOSTILE}.txt"));
    let shown = browser.text("return document.getElementById('text').textContent");
    assert_eq!(shown, format!("Please write the memo.\n{HOSTILE}\n"));
    site.is_sound("review-text");
    site.press(".back a", "Review");
    open(&site, "dot.png");
    browser.wait("return document.querySelector('img.picture').naturalWidth === 1");
    site.is_sound("review-picture");
    site.press(".back a", "Review");
    open(&site, "large.bin");
    assert!(site.words().contains("No preview is available"), "{}", site.words());

    site.press(".back a", "Review");
    browser.click("#back summary");
    browser.write("#text-0", HOSTILE);
    browser.click("#send-back [value=send-back]");
    site.is_sound("review-sign");
    sign(&site, "Review queue");
    assert_eq!(state(&scene, &id), "sent-back");
    // Whoever handed it in reads why, as it was written.
    let owner = Site::of(&scene);
    owner.sign_in(&format!("/submissions/{id}"), &scene.key("cara"));
    owner.shows("Your submission");
    let words = owner.words();
    assert!(words.contains(HOSTILE) && words.contains("Next steps"), "{words}");
    owner.is_sound("submission-sent-back");
    site.press("a[href='/review?show=sent-back']", "Review queue");
    site.press(&format!("a[href='/review/{id}']"), "Review");
    browser.click("#accept [value=accept]");
    sign(&site, "Review queue");
    assert_eq!(state(&scene, &id), "cleared");
    assert_ne!(browser.text("return document.title"), "owned");
}

#[test]
fn a_review_is_of_what_was_read_and_by_somebody_else() {
    let (scene, id) = crate::cli::review::handed_in();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(&format!("/review/{id}"), &scene.key("rosa"));
    site.shows("Review");
    assert!(site.words().contains("These files have not been scanned"), "{}", site.words());
    // The contractor states everything anew while the page is open.
    scene.amend("cara", &id, "anew").exits(DONE);
    browser.click("#accept button");
    browser.wait("return document.querySelector('.summary') !== null");
    site.refused(409, &format!("/review/{id}"));
    super::view::is_shown(&site);
    site.is_sound("review-overtaken");
    assert_eq!(state(&scene, &id), "attested");
    site.keys("#accept [value=accept]", ENTER);
    sign(&site, "Review queue");
    assert_eq!(state(&scene, &id), "cleared");

    what_changed_is_told_file_by_file(&scene, &site, &id);

    site.press(".top form[action='/sign-out'] button", "Verifiable provenance for AI work samples");
    site.sign_in(&format!("/review/{id}"), &scene.key("cara"));
    site.shows("Review");
    assert!(site.words().contains("You have read-only access"), "{}", site.words());
    assert_eq!(browser.run("return document.querySelector('main form[method=post]')"), json!(null));
}

/// A file of each side stands beside the other, with what changed.
fn two_files_are_compared(site: &Site) {
    let browser = &site.browser;
    for (side, name) in [("request", "mail.txt"), ("deliverable", "src/main.rs")] {
        let select = format!("const select = document.getElementById('both-{side}')");
        let chosen = format!("[...select.options].find(it => it.text.includes('{name}')).value");
        browser.run(&format!("{select}; select.value = {chosen}"));
    }
    browser.click("#both summary");
    site.press("form[action$='/both'] button", "Side by side");
    for (place, text) in [("first", "Please write the memo.\n"), ("second", "fn main() {}\n")] {
        let shown = format!("return document.getElementById('{place}-text').textContent");
        assert_eq!(browser.text(&shown), text);
    }
    let words = site.words();
    for line in ["− Please write the memo.", "+ fn main() {}"] {
        assert!(words.contains(line), "{line}: {words}");
    }
    site.is_sound("review-both");
    site.press(".back a", "Review");
}

/// The contractor hands in other files after a review, and the reviewer reads what is new in them.
fn what_changed_is_told_file_by_file(scene: &Scene, site: &Site, id: &str) {
    fs::rename(scene.path("request/mail.txt"), scene.path("request/letter.txt")).unwrap();
    fs::create_dir(scene.path("request/src")).unwrap();
    fs::write(scene.path("request/src/main.rs"), "fn main() { wait(); }\n").unwrap();
    fs::write(scene.path("work/src/main.rs"), "fn main() {\n    run();\n}\n").unwrap();
    scene.amend("cara", id, "later").exits(DONE);
    site.go(&format!("/review/{id}"));
    site.shows("Review");
    // Whoever asks for the record is in it, too.
    let accesses = || {
        let read = scene.run("rosa", &["custody", id, "--purpose", "review"]).exits(DONE).json();
        let events = read["events"].as_array().unwrap().iter();
        events.filter(|event| event["kind"] == "access").count()
    };
    let before = accesses();
    site.press(".inset a[href$='/changes']", "Changes by file");
    assert_eq!(accesses(), before + 2);
    let rows = site.browser.run(
        "const said = (cell) => cell.textContent.replace(/\\s+/g, ' ').trim();\
         return [...document.querySelectorAll('tbody tr')].map(row => [...row.cells].map(said))",
    );
    let expected = [
        // Since the review, on each side.
        ["request/letter.txt Previously request/mail.txt", "Renamed", "–"],
        ["request/src/main.rs", "Added", "+1 −0"],
        ["work/src/main.rs", "Changed", "+3 −1"],
        // From one side to the other.
        ["work/src/main.rs", "Changed", "+3 −1"],
        ["work/large.bin", "Added", "–"],
        ["request/letter.txt", "Removed", "+0 −1"],
    ];
    assert_eq!(rows, json!(expected));
    site.is_sound("review-changes");

    // What is no file of the submission any more can still be read.
    site.press("a[href*='/both?']", "Side by side");
    let words = site.words();
    for text in ["Earlier version", "− fn main() {}", "+     run();"] {
        assert!(words.contains(text), "{text}: {words}");
    }
    site.is_sound("review-versions");
}

/// Goes from a submission to a file of it.
fn open(site: &Site, name: &str) {
    let links = "[...document.querySelectorAll('.sides a')]";
    let is_it = format!("it => it.textContent.includes({})", json!(name));
    site.browser.run(&format!("{links}.find({is_it}).click()"));
    site.shows(name);
}

/// From a file to all that is known of the submission, which is opened for a purpose.
fn leads_to_the_record(site: &Site, id: &str) {
    site.press(".back a", "Review");
    site.press(&format!("main a[href='/submissions/{id}']"), "State your purpose of access");
}

/// Whoever asks for this picture is refused it.
#[track_caller]
fn is_refused(site: &Site, status: u16, picture: &str) {
    assert_eq!(asked(site, picture), json!(status));
    site.refused(status, picture.strip_prefix(&site.url).unwrap());
}

/// How the service answers somebody who asks for a picture.
fn asked(site: &Site, picture: &str) -> Value {
    site.browser.run(&format!("return fetch({}).then(it => it.status)", json!(picture)))
}

/// A program with samples to hand in, whose service can show pages of documents.
fn with_samples() -> Scene {
    let (directory, mut settings) = crate::cli::review::reviewed_program().killed();
    settings.extend(["--office-program", "/usr/bin/soffice"].map(str::to_owned));
    let scene = Scene::resumed(directory, settings);
    for (name, sample) in SAMPLES {
        let sample = format!("{}/{sample}", env!("CARGO_MANIFEST_DIR"));
        fs::copy(sample, scene.path(&format!("request/{name}"))).unwrap();
    }
    scene
}

/// Pages of a document are drawn for whoever asks, with its text below.
fn a_document_is_drawn(site: &Site) {
    open(site, "memo.docx");
    let wanted =
        site.browser.text("return document.querySelector(\"a[href$='?pages=true']\").href");
    // LibreOffice may take longer than a page waits for it; what it made is there the next time.
    let is_made = (0..10).any(|_| {
        site.go(wanted.strip_prefix(&site.url).unwrap());
        site.browser.run("return document.getElementById('page-1') !== null") == json!(true)
    });
    assert!(is_made, "{}", site.words());
    site.browser.wait("return document.getElementById('page-1').naturalWidth === 1100");
    assert!(site.words().contains("in a plain document"), "{}", site.words());
    site.is_sound("review-document");
}

#[test]
fn whoever_looks_is_logged_with_the_purpose_of_their_office() {
    let scene = with_samples();
    // More than a page lists at once.
    fs::create_dir(scene.path("request/small")).unwrap();
    for number in 0..=200 {
        fs::write(scene.path(&format!("request/small/{number:03}.txt")), "A note.\n").unwrap();
    }
    let id = scene.submission_of("cara");
    scene.join("pilot", "auditor", "ada");
    scene.join("pilot", "legal", "lena");
    scene.join("pilot", "contractor", "carl");
    let site = Site::of(&scene);
    site.sign_in(&format!("/review/{id}"), &scene.key("ada"));
    site.shows("Review");

    let listed = "return document.querySelector('.sides').innerText.includes('small/200.txt')";
    assert_eq!(site.browser.run(listed), json!(false));
    site.browser.click(".sides a[href*='from=']");
    site.browser.wait("return location.search !== ''");
    site.shows("Review");
    assert_eq!(site.browser.run(listed), json!(true));
    assert!(site.words().contains("src/main.rs"), "{}", site.words());
    site.press(".inset a", "Review");
    site.browser.wait("return location.search === ''");
    site.shows("Review");

    // Pages of a report are drawn: the first at once, others when somebody comes near them.
    open(&site, "report.pdf");
    for page in [1, 3] {
        let page = format!("const page = document.getElementById('page-{page}')");
        let drawn = "return page.naturalWidth === 1100 && page.naturalHeight === 1556";
        site.browser.wait(&format!("{page}; page.scrollIntoView(); {drawn}"));
    }
    assert!(site.words().contains("Can the bridge stay open?"), "{}", site.words());
    site.is_sound("review-pages");
    let picture = site.browser.text("return document.getElementById('page-2').src");
    assert_eq!(asked(&site, &picture), json!(200));
    is_refused(&site, 404, &picture.replace("2.png", "4.png"));

    // However many pages somebody turns, they looked at the file once.
    let sha256 = picture.rsplit('/').nth(2).unwrap();
    let seen = scene.run("lena", &["custody", &id, "--purpose", "legal"]).exits(DONE).json();
    let events = seen["events"].as_array().unwrap().iter();
    let accesses = events.filter(|event| event["kind"] == "access");
    let said: Vec<String> = accesses.map(|event| event["summary"].to_string()).collect();
    assert_eq!(said.iter().filter(|said| said.contains(sha256)).count(), 1, "{said:?}");
    assert!(said[0].contains(&scene.thumbprint("ada")), "{said:?}");
    assert!(said[0].contains(r#"["Purpose","audit"]"#), "{said:?}");

    site.press(".back a", "Review");
    open(&site, "budget.xlsx");
    assert!(site.words().contains("Running costs"), "{}", site.words());
    site.is_sound("review-sheets");
    site.press(".back a", "Review");
    a_document_is_drawn(&site);
    leads_to_the_record(&site, &id);

    // Others see nothing, and what is locked is gone for whoever looked at it a moment ago.
    let other = Site::of(&scene);
    other.sign_in("/submissions", &scene.key("carl"));
    other.shows("My submissions");
    is_refused(&other, 404, &picture);
    scene.run("cara", &["withdraw", &id, "--yes"]).exits(DONE);
    let is_locked = wait::attempts("the service").any(|()| state(&scene, &id) == "quarantined");
    assert!(is_locked, "{}", state(&scene, &id));
    is_refused(&site, 403, &picture);
}

/// A page elsewhere could lead here with a key of its own, and read what is handed in under it.
#[test]
fn a_key_in_a_link_signs_nobody_in() {
    let scene = Scene::new();
    let site = Site::of(&scene);
    let file = fs::read_to_string(scene.key("me")).unwrap();
    let key: String = file.lines().filter(|line| !line.starts_with('-')).collect();
    let key = key.trim_end_matches('=').replace('+', "-").replace('/', "_");
    site.go(&format!("/sign-in#key={key}"));
    site.shows("Sign in");
    site.browser.wait("return document.getElementById('sign-in').dataset.ready === 'yes'");
    // Where it is used, it leaves the address first.
    assert!(site.path().ends_with(&key), "{}", site.path());
    site.go("/submissions");
    site.shows("Sign in");
}
