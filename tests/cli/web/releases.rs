//! Using releases: from the agreement to a verified copy, to what was done with it, to removing a part of it.

mod archives;

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::json;

use super::{ENTER, Site, office::change_to};
use crate::cli::{
    mail::with_mail,
    releases::Released,
    support::DONE,
    takedown::{case_of, reaches, step, upheld},
};
use crate::support::wait;

/// What would run if anything typed became markup.
const HOSTILE: &str = "<img src=x onerror=\"document.title='owned'\">\"'&{{7*7}}";

const OPEN_REQUEST: &str = "main a.button[href^='/removals/']";

/// Signs what the page shows with the key that the browser keeps, and goes on to the next page, by the keyboard
/// alone.
fn sign(site: &Site, name: &str, title: &str) {
    site.shows("Review and sign");
    let browser = &site.browser;
    browser.wait("return document.getElementById('to-sign').dataset.ready === 'yes'");
    site.is_sound(name);
    site.keys("#sign", ENTER);
    browser.wait(
        "const problem = document.getElementById('sign-problem').textContent;\
         if (problem !== '') throw problem;\
         return !document.getElementById('done').hidden",
    );
    site.keys("#done a.button", ENTER);
    site.shows(title);
}

/// Opens a page again until it has these words.
fn until(site: &Site, path: &str, words: &str) {
    wait::until(words, || {
        site.go(path);
        site.words().contains(words).then_some(())
    });
}

/// A program with two released submissions, and an agreement that nobody accepted yet.
fn released() -> (Released, Site) {
    let released = Released::new();
    let terms = released.scene.at("terms.txt");
    fs::write(&terms, format!("Use it well.\n{HOSTILE}\n")).unwrap();
    released.scene.run("eve", &["program", "agreement", "pilot", &terms]).exits(DONE);
    released.create("1.0");
    let site = Site::of(&released.scene);
    (released, site)
}

#[test]
fn a_release_is_taken_along_and_verified_and_its_use_is_stated() {
    let (released, site) = released();
    site.sign_in("/releases", &released.scene.key("lab"));
    site.shows("Releases");
    site.is_sound("releases");
    site.go("/releases/1.0/download");
    site.refused(403, "/releases/1.0/download");
    assert!(tasks(&site).contains("You must accept the data use agreement"));
    accept(&site);
    site.press("a[href='/releases/1.0']", "Release 1.0");
    let words = site.words();
    for word in ["2 submissions, for model evaluation", "There are no recalls or suspensions."] {
        assert!(words.contains(word), "{word}: {words}");
    }
    site.is_sound("release");
    let card = site.browser.text("return document.getElementById('card').innerText");
    assert!(card.contains("the 2 submissions") && card.contains("Model evaluation\t2"), "{card}");
    let archive = download(&site, "1.0", released.scene.directory.path());
    verify(&released, &archive);
    assert!(tasks(&site).contains("Release 1.0: sign the receipt"));
    verify_download(&site, &archive);
    site.is_sound("verify-release");
    sign_receipt(&site, "1.0");
    assert!(tasks(&site).contains("Nothing needs your attention."));
    site.go("/releases/1.0");
    state_use(&site);
    site.go(&format!("/lineage?of={}", released.ids[0]));
    site.shows("Lineage");
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    is_drawn(&site);
    site.is_sound("lineage");
    site.proves("main li a[href^='/log/']");
    // What a run is called stands in no address, where others could read it, and is not looked for there.
    site.go("/lineage?of=nothing");
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    site.go("/lineage");
    site.browser.write("#of", "nothing");
    site.browser.click("main .jump button");
    let none = "return document.body.innerText.includes('There is no run or model with this name')";
    site.browser.wait(none);
    assert_eq!(site.browser.text("return location.pathname + location.search"), "/lineage");
    assert_eq!(site.browser.text("return document.title"), "Lineage – Attestry");
    site.go("/lineage");
    site.browser.write("#of", HOSTILE);
    site.browser.click("main .jump button");
    site.browser.wait("return document.getElementById('drawn') !== null");
    is_drawn(&site);
    site.is_sound("lineage-run");
}

/// The way from submissions to runs is drawn, and what people typed is text in it.
fn is_drawn(site: &Site) {
    let browser = &site.browser;
    browser.wait("return document.querySelector('#drawn img').naturalWidth > 900");
    let drawing = "return fetch(document.querySelector('#drawn img').src).then(it => it.text())";
    let drawing = browser.text(drawing);
    assert!(drawing.contains("pilot 1.0") && drawing.contains("&lt;img src=x"), "{drawing}");
    assert!(!drawing.contains("<img"), "{drawing}");
}

/// Reads the agreement and signs that it is accepted. Whoever goes back then is not asked to send it again.
fn accept(site: &Site) {
    site.keys("main a.button[href='/agreement']", ENTER);
    site.shows("Data use agreement");
    let text = site.browser.text("return document.getElementById('text').textContent");
    assert_eq!(text, format!("Use it well.\n{HOSTILE}\n"));
    site.is_sound("agreement");
    accept_agreement(site);
    assert!(site.words().contains("You accepted version 1."), "{}", site.words());
    site.browser.back();
    site.browser.wait("return document.querySelector('header.top') !== null");
    site.go("/releases");
}

fn preview(site: &Site, version: &str) {
    site.go("/program/release");
    site.shows("Create a release");
    site.browser.write("#version", version);
    site.browser.click("#evaluation");
    site.press("main form > button", "Release preview");
}

/// An administrator previews and creates a release for evaluation.
pub(super) fn create_release(site: &Site, version: &str) {
    preview(site, version);
    site.press("#create", &format!("Release {version}"));
}

/// A consumer signs the data use agreement.
pub(super) fn accept_agreement(site: &Site) {
    site.go("/agreement");
    site.shows("Data use agreement");
    site.keys("main form button", ENTER);
    sign(site, "agreement-sign", "Releases");
}

/// Downloads a release into a new folder within `folder`, and returns the ZIP file.
pub(super) fn download(site: &Site, version: &str, folder: &Path) -> PathBuf {
    let folder = tempfile::tempdir_in(folder).unwrap().keep();
    site.go(&format!("/releases/{version}"));
    site.browser.devtools(
        "Browser.setDownloadBehavior",
        json!({ "behavior": "allow", "downloadPath": folder }),
    );
    site.browser.click("#content");
    wait::until("the download", || {
        let mut files = fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path());
        files.find(|path| path.to_string_lossy().ends_with(&format!("-{version}.zip")))
    })
}

fn open_verifier(site: &Site) {
    site.go("/verify");
    site.browser.wait("return document.documentElement.dataset.ready === 'yes'");
    site.browser.click("#own-key");
}

/// Chooses a file on the open verifier, and returns the verdict and the text of the result.
fn verdict_on(site: &Site, file: &Path) -> (String, String) {
    let (browser, verdict) = (&site.browser, "document.getElementById('verdict').dataset.verdict");
    browser.run(&format!("{verdict} = 'running'"));
    browser.choose("#pack-file", file);
    browser.wait(&format!("return {verdict} !== 'running'"));
    (
        browser.text(&format!("return {verdict}")),
        browser.text("return document.getElementById('result').innerText"),
    )
}

/// Verifies a download on `/verify`, with this log's key.
pub(super) fn verify_download(site: &Site, archive: &Path) {
    open_verifier(site);
    let (verdict, text) = verdict_on(site, archive);
    assert_eq!(verdict, "verified", "{text}");
    let (_, size) = text.split_once("trusted log at ").unwrap();
    assert!(size.starts_with(|it: char| it.is_ascii_digit()), "{text}");
}

/// Signs the receipt that [`verify_download`] offers.
pub(super) fn sign_receipt(site: &Site, version: &str) {
    site.browser.click("#receipt button");
    sign(site, "receipt-sign", &format!("Release {version}"));
    assert!(site.words().contains("Receipt signed"), "{}", site.words());
}

fn open_deletion_request(site: &Site) {
    until(site, "/releases", "to delete");
    site.press(OPEN_REQUEST, "Confirm deletion");
}

/// Waits for a deletion request, and confirms that nothing remains.
pub(super) fn confirm_deletion(site: &Site) {
    open_deletion_request(site);
    for control in ["#copies-gone", "#backups-none", "#derived-none", "main form > button"] {
        site.browser.click(control);
    }
    sign(site, "deletion-sign", "Deletion requests");
    assert!(site.words().contains("Deletion confirmed"), "{}", site.words());
}

/// The consumer's to-do list.
fn tasks(site: &Site) -> String {
    site.go("/releases");
    site.browser.text("return document.getElementById('tasks').innerText")
}

fn verify(released: &Released, directory: &Path) {
    released.scene.trust();
    let (code, report) = released.verify(directory, &[]);
    assert_eq!((code, &report["releases"][0]["members_read"]), (DONE, &json!(2)), "{report}");
}

/// States a run whose name is hostile, after a mistake, and is told when it is stated again.
fn state_use(site: &Site) {
    let (browser, title) = (&site.browser, "Record a use");
    let is_refused = || site.refused(422, "/releases/1.0/use");
    let fill_in = |results: &str| {
        site.press("a[href='/releases/1.0/use']", title);
        browser.write("#run", HOSTILE);
        browser.click("#evaluation");
        browser.write("#model", HOSTILE);
        browser.write("#results", results);
        browser.click("main form button");
    };
    fill_in("none");
    browser.wait("return document.querySelector('.summary') !== null");
    is_refused();
    site.shows(title);
    assert_eq!(browser.text("return document.getElementById('run').value"), HOSTILE);
    site.is_sound("use-faulty");
    browser.run("document.getElementById('results').value = ''");
    browser.write("#only", "00000000-0000-7000-8000-000000000001");
    browser.click("main form button");
    browser.wait("return document.querySelector('.summary a')?.hash === '#only'");
    is_refused();
    assert!(site.words().contains("not in this release"), "{}", site.words());
    browser.run("document.getElementById('only').value = ''");
    site.press("main form button", "Review and sign");
    sign(site, "use-sign", "Release 1.0");
    assert_eq!(site.words().matches(HOSTILE).count(), 2, "{}", site.words());
    fill_in("");
    browser.wait("return document.querySelector('.summary a')?.hash === '#run'");
    is_refused();
    assert!(site.words().contains("You have already recorded this run"), "{}", site.words());
}

#[test]
fn whoever_took_a_release_along_sees_what_to_remove_and_how() {
    let (released, site) = released();
    let scene = &released.scene;
    scene.run("lab", &["release", "accept", "pilot", "--yes"]).exits(DONE);
    assert_eq!(released.export("1.0", "pilot-1.0").0, DONE);
    site.sign_in("/removals", &scene.key("lab"));
    site.shows("Deletion requests");
    assert!(site.words().contains("You have no deletion requests"), "{}", site.words());
    let gone = &released.ids[1];
    is_told_as_it_happens(&site, gone, || released.withdraw(gone));
    until(&site, "/removals", gone);
    site.is_sound("removals");
    site.press("main form button", "Deletion requests");
    site.browser.wait("return document.querySelector('main form') === null");
    assert!(site.words().contains("Acknowledged"), "{}", site.words());
    site.press(OPEN_REQUEST, "Confirm deletion");
    let command = site.browser.text("return document.querySelector('main pre code').textContent");
    until(&site, "/releases/1.0", gone);
    let tag = "return document.querySelector('#back ~ .cards .tag').textContent";
    assert_eq!(site.browser.text(tag), "Recalled");
    site.is_sound("release-taken-back");

    let mut words: Vec<&str> = command.split(' ').collect();
    let server = words.iter().position(|word| *word == "--server").unwrap();
    words.truncate(server);
    let directory = scene.at(words[2]);
    words[2] = &directory;
    let case = an_officer_sees_to_it(&released, &site);
    // What is left elsewhere is for them to say: nothing stands there already.
    assert_eq!(words.len(), 3, "{command}");
    let left = ["--copies", "gone", "--backups", "none", "--derived", "none", "--yes"];
    scene.run("lab", &[&words[1..], &left].concat()).exits(DONE);
    site.go(&case);
    assert!(site.words().contains("Deletion confirmed"), "{}", site.words());
    assert_eq!(site.browser.run("return document.getElementById('wrote-to')"), json!(null));
    change_to(&site, scene, "lab", "/removals");
    site.shows("Deletion requests");
    assert!(site.words().contains("You confirmed that no copies remain"), "{}", site.words());
}

/// What is taken back appears on the open page, as it stands there when the page is loaded again.
fn is_told_as_it_happens(site: &Site, gone: &str, withdraw: impl FnOnce()) {
    let browser = &site.browser;
    site.go("/releases");
    site.press("main a[href='/withdrawals']", "Recalls and suspensions");
    assert!(site.words().contains("There are no recalls or suspensions."), "{}", site.words());
    browser.wait("return !document.getElementById('heard').hidden");
    withdraw();
    browser.wait(&format!(
        "return document.querySelector('#taken-back li:last-child code')?.textContent === '{gone}'"
    ));
    assert!(!site.words().contains("There are no recalls or suspensions."), "{}", site.words());
    site.is_sound("withdrawals");
    let row = "const row = document.querySelector('#taken-back li:last-child');\
               return [...row.querySelectorAll('p:not(.small), .proof')].map(it => it.innerText.trim()).join(' | ')";
    let told = browser.text(row);
    let proof = told.strip_prefix(&format!(
        "{gone} Recalled | Delete your copies. | Release 1.0 | Proof of entry "
    ));
    assert!(proof.is_some_and(|entry| entry.parse::<u64>().is_ok()), "{told}");
    site.go("/withdrawals");
    assert_eq!(browser.text(row), told);
    site.is_sound("withdrawals-again");
    browser.click("#taken-back li:last-child .proof");
    browser.wait("return document.querySelector('.status')?.dataset.holds === 'yes'");
}

/// An officer sees how far everybody with a copy is, and notes whom they wrote to. Answers with the page of
/// the case.
fn an_officer_sees_to_it(released: &Released, site: &Site) -> String {
    let (scene, browser) = (&released.scene, &site.browser);
    scene.join("pilot", "legal", "lena");
    let listed = scene.run("lena", &["case", "list"]).exits(DONE).json();
    let case = format!("/cases/{}", listed["cases"][0]["id"].as_str().unwrap());
    change_to(site, scene, "lena", &case);
    site.shows("Consent withdrawal by the contractor");
    let words = site.words();
    for word in ["Recipients", "lab@example.org", "pilot 1.0", "Acknowledged"] {
        assert!(words.contains(word), "{word}: {words}");
    }
    let note = "form[action$='/recipients'] button";
    browser.write("#wrote-to", HOSTILE);
    browser.run("document.getElementById('wrote-on').value = '2026-01-02'");
    browser.write("#reason", " ");
    browser.click(note);
    browser.wait("return document.querySelector('.summary') !== null");
    site.refused(400, &format!("{case}/recipients"));
    assert!(site.words().contains("describe what was done"), "{}", site.words());
    assert_eq!(browser.text("return document.getElementById('wrote-to').value"), HOSTILE);
    browser.write("#reason", HOSTILE);
    browser.click(note);
    browser.wait("return document.querySelector('blockquote') !== null");
    let words = site.words();
    assert_eq!(words.matches(HOSTILE).count(), 2, "{words}");
    assert!(words.contains("Escalated") && words.contains("2026-01-02"), "{words}");
    site.is_sound("office-case-copies");
    case
}

#[test]
fn releases_are_for_those_who_use_or_make_them() {
    let (released, site) = released();
    site.sign_in("/releases", &released.scene.key("cara"));
    site.shows("You do not have access");
    site.refused(403, "/releases");
    site.is_quiet("releases-refused");
    let offered = "return document.querySelector(\"nav a[href='/releases']\")";
    assert_eq!(site.browser.run(offered), json!(null));
    for path in ["/releases/1.0", "/releases/1.0/use", "/agreement", "/withdrawals", "/lineage"] {
        site.keeps_out(403, path);
    }
    site.press(".top form button", "Verifiable provenance for AI work samples");
    // Whoever makes them takes none along, and states no use.
    site.sign_in("/releases/1.0", &released.scene.key("eve"));
    site.shows("Release 1.0");
    assert_eq!(site.browser.run("return document.getElementById('content')"), json!(null));
    site.keeps_out(403, "/releases/1.0/use");
    site.keeps_out(403, "/releases/1.0/download");
    site.keeps_out(404, "/releases/2.0");
}

#[test]
fn a_release_has_the_members_of_its_preview_and_is_announced_once() {
    let Released { scene, ids } = Released::new();
    let (scene, mut post) = with_mail(scene);
    let released = Released { scene, ids };
    let (scene, site) = (&released.scene, Site::of(&released.scene));
    let text =
        |id: &str| site.browser.text(&format!("return document.getElementById('{id}').innerText"));
    let counts = || ["included", "left-out", "notified"].map(text);
    scene.join("pilot", "contractor", "cleo");
    scene.submission_of("cleo");
    site.sign_in("/releases", &scene.key("eve"));
    site.shows("Releases");
    preview(&site, "1.0");
    assert_eq!(counts(), ["2", "1", "1"]);
    assert!(text("occupations").contains("2\t1\tNot yet cleared: 1"), "{}", text("occupations"));

    released.withdraw(&released.ids[0]);
    site.browser.click("#create");
    site.refused(409, "/program/release");
    site.shows("Release preview");
    assert_eq!(counts(), ["1", "2", "1"]);
    assert!(text("reasons").contains("Withdrawn or erased"), "{}", text("reasons"));
    site.is_sound("release-preview");
    site.press("#create", "Release 1.0");
    site.is_sound("release-created");

    // Repeating a version creates nothing, and so announces nothing.
    assert_eq!(released.create("1.0")["count"], 1);
    released.create("1.1");
    create_release(&site, "1.2");
    let mut announced = Vec::new();
    while announced.len() < 3 {
        let mail = post.message();
        if let Some(version) =
            mail["headers"]["subject"].as_str().unwrap().strip_prefix("New release: pilot ")
        {
            assert_eq!(mail["to"], json!(["lab@example.org"]));
            let link = format!("{}/releases/{version}", scene.url());
            assert!(mail["body"].as_str().unwrap().contains(&link), "{mail}");
            announced.push(version.to_owned());
        }
    }
    announced.sort();
    assert_eq!(announced, ["1.0", "1.1", "1.2"]);
}

#[test]
fn a_deletion_is_confirmed_in_the_page_and_spares_what_is_held() {
    let released = Released::taken_along();
    let (scene, site) = (&released.scene, Site::of(&released.scene));
    let (browser, [kept, gone]) = (&site.browser, &released.ids);
    scene.join("pilot", "legal", "lena");
    let hold = |id: &str| {
        let place = [
            "hold",
            "place",
            "--program",
            "pilot",
            "--submission",
            id,
            "--matter",
            "A v. B",
            "--authority",
            "A letter.",
            "--yes",
        ];
        scene.run("lena", &place).exits(DONE).json()["hold"].as_str().unwrap().to_owned()
    };
    let withdraw = ["withdraw", gone, "--erase", "--yes"];
    assert!(["cara", "carl"].iter().any(|owner| scene.run(owner, &withdraw).code == DONE));
    site.sign_in("/releases", &scene.key("lab"));
    site.shows("Releases");
    until(&site, "/releases", "Release 1.0: 1 submission to delete");
    assert!(tasks(&site).contains("No deadline is running"), "{}", site.words());
    open_deletion_request(&site);
    assert!(site.words().contains("Delete the ZIP file and every folder"), "{}", site.words());
    assert_eq!(browser.run("return document.querySelector('main :checked')"), json!(null));

    let (form, pause) = (site.path(), hold(gone));
    site.go(&form);
    assert!(site.words().contains("That request is not open"), "{}", site.words());
    assert!(!tasks(&site).contains("to delete"));
    scene.run("lena", &["hold", "release", &pause, "--reason", "Settled.", "--yes"]).exits(DONE);
    let case = case_of(scene, gone);
    upheld(scene, &case);
    scene.join("pilot", "legal", "leo");
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);
    step(scene, &case, "remediating", "erasure-approved", &[]);
    until(&site, "/releases", "Deadline:");
    site.is_sound("releases-to-do");
    hold(kept);
    open_deletion_request(&site);
    let words = site.words();
    assert!(words.contains("Do not delete the whole release"), "{words}");
    assert!(words.contains(gone) && !words.contains(kept), "{words}");

    for answer in ["#copies-gone", "#backups-remains", "#derived-none"] {
        browser.click(answer);
    }
    browser.write("#backups-what", HOSTILE);
    browser.click("main form > button");
    site.refused(422, &form);
    site.shows("Confirm deletion");
    site.is_sound("deletion");
    browser.write("#backups-why", "It is overwritten in March.");
    browser.click("main form > button");
    sign(&site, "deletion-remains-sign", "Deletion requests");
    let recipient = &reaches(scene, &case, "propagating")["recipients"][0];
    assert_eq!(recipient["state"], "escalated", "{recipient}");
    assert!(recipient["remains"][0].as_str().unwrap().contains(HOSTILE), "{recipient}");

    confirm_deletion(&site);
    assert_eq!(reaches(scene, &case, "closed")["recipients"][0]["state"], "purge-confirmed");
    let left = tasks(&site);
    assert!(left.contains("suspended submissions") && !left.contains("to delete"), "{left}");
    change_to(&site, scene, "lena", "/releases");
    site.shows("Releases");
    let certificate = certificate_text(&site, &case);
    assert!(certificate.contains("Deletion confirmed"), "{certificate}");
}

fn certificate_text(site: &Site, case: &str) -> String {
    let bytes = site.browser.run(&format!("return fetch('/cases/{case}/erasure.pdf').then(it => it.arrayBuffer()).then(it => [...new Uint8Array(it)])"));
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, serde_json::from_value::<Vec<u8>>(bytes).unwrap()).unwrap();
    let read = Command::new("pdftotext").arg(file.path()).arg("-").output().unwrap();
    String::from_utf8(read.stdout).unwrap()
}

#[test]
#[ignore = "repeats the accessibility checks in German"]
fn the_pages_are_sound_in_german() {
    let released = Released::taken_along();
    let (scene, site) = (&released.scene, Site::of(&released.scene));
    let browser = &site.browser;
    released.withdraw(&released.ids[1]);
    site.sign_in("/releases", &scene.key("lab"));
    site.shows("Releases");
    open_deletion_request(&site);
    site.press("form[action='/language'] [value=de]", "Löschung bestätigen");
    site.is_sound("deletion-de");
    for (path, name) in [
        ("/releases", "releases-de"),
        ("/releases/1.0", "release-de"),
        ("/removals", "removals-de"),
    ] {
        site.go(path);
        site.is_sound(name);
    }
    let archive = download(&site, "1.0", scene.directory.path());
    open_verifier(&site);
    let (verdict, text) = verdict_on(&site, &archive);
    assert!(verdict == "verified" && text.contains("spätere Rückrufe"), "{text}");
    site.is_sound("verify-release-de");

    site.press("form[action='/language'] [value=en]", "Verify a proof");
    change_to(&site, scene, "eve", "/program/release");
    site.shows("Create a release");
    browser.click("form[action='/language'] [value=de]");
    browser.wait(
        "return document.documentElement.lang === 'de' && document.readyState === 'complete'",
    );
    browser.write("#version", "1.1");
    browser.click("#redistribution");
    site.press("main form > button", "Vorschau des Release");
    assert!(site.words().contains("Nur andere Zwecke: 1"), "{}", site.words());
    site.is_sound("release-preview-de");
}
