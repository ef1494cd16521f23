//! Using releases: from the agreement to a verified copy, to what was done with it, to removing a part of it.

use std::{
    fs,
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use serde_json::json;

use super::{ENTER, Site, office::change_to};
use crate::cli::{releases::Released, support::DONE};
use crate::support::TIMEOUT;
use crate::support::wait;

/// What would run if anything typed became markup.
const HOSTILE: &str = "<img src=x onerror=\"document.title='owned'\">\"'&{{7*7}}";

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
    accept(&site);
    site.press("a[href='/releases/1.0']", "Release 1.0");
    let words = site.words();
    for word in ["2 submissions, for model evaluation", "There are no recalls or suspensions."] {
        assert!(words.contains(word), "{word}: {words}");
    }
    site.is_sound("release");
    verify(&released, &take_along(&site, released.scene.directory.path()));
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
    let none = "return document.body.innerText.includes('There is no run with this name')";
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
    site.keys("main form button", ENTER);
    sign(site, "agreement-sign", "Releases");
    assert!(site.words().contains("You accepted version 1."), "{}", site.words());
    site.browser.back();
    site.browser.wait("return document.querySelector('header.top') !== null");
    site.go("/releases");
}

/// Downloads the archive as people do, and unpacks it by the commands that stand there.
fn take_along(site: &Site, folder: &Path) -> std::path::PathBuf {
    let browser = &site.browser;
    let saved = json!({ "behavior": "allow", "downloadPath": folder });
    browser.devtools("Browser.setDownloadBehavior", saved);
    browser.click("#content");
    let (archive, end) = (folder.join("pilot-1.0.tar"), Instant::now() + TIMEOUT);
    while !archive.exists() {
        assert!(Instant::now() < end, "nothing was downloaded");
        std::thread::sleep(Duration::from_millis(50));
    }
    let commands = browser.text("return document.getElementById('unpack').textContent");
    let unpacked = Command::new("sh").args(["-euc", &commands]).current_dir(folder).output();
    let unpacked = unpacked.unwrap();
    assert!(unpacked.status.success(), "{unpacked:?}");
    folder.join("pilot-1.0")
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
    let command = site.browser.text("return document.querySelector('main pre code').textContent");
    site.press("main form button", "Deletion requests");
    site.browser.wait("return document.querySelector('main form') === null");
    assert!(site.words().contains("Acknowledged"), "{}", site.words());
    until(&site, "/releases/1.0", gone);
    let tag = "return document.querySelector('main .tag').textContent";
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
    site.keeps_out(404, "/releases/2.0");
}
