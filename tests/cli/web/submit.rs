//! Handing in work wholly in the browser: files, a search, the interview, signatures, and receipts.

use std::{
    fs, thread,
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use super::{ENTER, PATIENCE, START, Site};
use crate::{
    browser::Browser,
    review::{accept, is_stated_anew, reviewed_program},
    scene::Scene,
    support::{DONE, attestry},
};

pub const NEW: &str = "/submissions/new";
const SHA256: &str = include_str!("../../../crates/web/src/intake/submit/sha256.js");
const LISTING: &str = include_str!("../../../crates/web/src/intake/submit/listing.js");
const SIGNED_OUT: &str = "You signed out in another tab";
pub const HOSTILE: &str = "<img src=x onerror=alert(1)>\"'&";
pub const SECRET: &str = "-----BEGIN PRIVATE KEY-----\n\
    MC4CAQAwBQYDK2VwBCIEIJ1hsZ3v/VpguoRK9JLsLMREScVpezJpGXA7rAMcrn9g\n\
    -----END PRIVATE KEY-----\n";

pub const FILES_ARE_READ: &str = "
    const isRead = (side) => !side.querySelector('.chosen').hidden && side.querySelector('progress').hidden;
    return [...document.querySelectorAll('[data-role]')].every(isRead)";
/// Drops a folder with another one in it, as browsers hand them to a page: they tell a part at a time.
const DROP_FOLDER: &str = "
    const file = (path, text) => (
        { isFile: true, fullPath: path, file: (take) => take(new File([text], path.split('/').pop())) });
    const folder = (...parts) => (
        { isFile: false, createReader: () => ({ readEntries: (take) => take(parts.splice(0, 1)) }) });
    const inner = folder(file('/plan/in/two.txt', 'Two.'));
    const whole = folder(file('/plan/one.txt', 'One.'), inner);
    const dataTransfer = { items: [{ webkitGetAsEntry: () => whole }] };
    const drop = Object.assign(new Event('drop', { bubbles: true, cancelable: true }), { dataTransfer });
    return document.querySelector('[data-role=deliverable]').dispatchEvent(drop)";

type Answers = &'static [(&'static str, &'static str)];

/// Each topic with the title of the next one, and what is answered. Clauses are answered yes.
pub const TOPICS: [(&str, &str, Answers); 13] = [
    (
        "you",
        "About the files",
        &[
            ("signer/capacity", "contractor"),
            ("signer/jurisdiction", "us-ca"),
            ("signer/governing_law", "DE"),
            ("work-period/start", "2025-05-01"),
            ("work-period/end", "2025-05-31"),
            ("knowledge", "personal-knowledge"),
            ("duty-to-update", "agreed"),
            ("electronic-signature/ueta_intent", "agreed"),
        ],
    ),
    ("list", "Who made it?", &[]),
    (
        "authors",
        "Who owns it?",
        &[("own-work/role", HOSTILE), ("own-work/authorship_percent", "100")],
    ),
    (
        "owner",
        "What comes from others?",
        &[
            ("own-work/ownership/owner", "client"),
            ("own-work/ownership/name", HOSTILE),
            ("own-work/work_for_hire", "no"),
        ],
    ),
    (
        "others",
        "What may it be used for?",
        &[
            ("own-work/ai_assistance", "used"),
            ("own-work/ai_assistance/used/tools", "One, Another"),
            ("own-work/ai_assistance/used/extent", HOSTILE),
        ],
    ),
    (
        "use",
        "What have you agreed to?",
        &[
            ("own-work/consent/training", "granted"),
            ("own-work/consent/evaluation", "granted"),
            ("own-work/consent/redistribution", "refused"),
            ("own-work/moral_rights", "retained"),
        ],
    ),
    (
        "agreements",
        "May you show it?",
        &[
            ("nda-check/done_for/0", "client"),
            ("nda-check/done_for/0/client", HOSTILE),
            ("nda-check/agreements/nda", "reviewed"),
            ("nda-check/agreements/nda/reviewed/document", "not-held"),
            ("nda-check/agreements/nda/reviewed/survival", "until"),
            ("nda-check/agreements/nda/reviewed/survival/until", "2027-01-31"),
            ("nda-check/agreements/nda/reviewed/restricts", "no"),
            ("nda-check/agreements/employment", "none"),
            ("nda-check/agreements/ip-assignment", "none"),
            ("nda-check/agreements/contractor", "not-reviewed"),
            ("nda-check/agreements/policy", "none"),
            ("nda-check/agreements/protective-order", "none"),
            ("nda-check/agreements/government-export", "none"),
        ],
    ),
    ("duties", "Special kinds of information", &[("nda-check/permission", "not-needed")]),
    (
        "inside",
        "Hidden places",
        &[
            ("nda-check/mnpi", "none"),
            ("nda-check/regulated_sectors/3", "legal"),
            ("nda-check/counsel", "not-consulted"),
        ],
    ),
    (
        "hidden",
        "What did you remove?",
        &[
            ("redaction-check/hidden_channels/tracked-changes", "clean"),
            ("redaction-check/hidden_channels/comments", "clean"),
            ("redaction-check/hidden_channels/hidden-content", "clean"),
            ("redaction-check/hidden_channels/speaker-notes", "not-applicable"),
            ("redaction-check/hidden_channels/document-properties", "clean"),
            ("redaction-check/hidden_channels/embedded", "clean"),
            ("redaction-check/hidden_channels/external-links", "clean"),
            ("redaction-check/hidden_channels/image-metadata", "not-applicable"),
            ("redaction-check/hidden_channels/pdf-revisions", "not-applicable"),
            ("redaction-check/hidden_channels/covered-text", "clean"),
            ("redaction-check/hidden_channels/repository-history", "not-applicable"),
            ("redaction-check/hidden_channels/notebook-outputs", "not-checked"),
        ],
    ),
    (
        "removed",
        "Who asked for it?",
        &[
            ("redaction-check/residual_risk", "low"),
            ("redaction-check/residual_risk_note", HOSTILE),
            ("redaction-check/substance", "not-secret"),
        ],
    ),
    (
        "request",
        "How long did it take?",
        &[
            ("task-authority/requester", "client"),
            ("task-authority/requester_role", HOSTILE),
            ("task-authority/channel", "email"),
            ("task-authority/wording", "verbatim"),
            ("task-authority/ownership/owner", "signer"),
            ("task-authority/right_to_share", "author"),
            ("task-authority/personal_data", "none"),
        ],
    ),
    (
        "time",
        "Review and sign",
        &[
            ("effort/minutes", "6.25"),
            ("effort/basis", "calendar"),
            ("effort/period/start", "2025-05-05"),
            ("effort/period/end", "2025-05-09"),
            ("effort/on_the_job", "yes"),
            ("effort/occupation/title", HOSTILE),
            ("effort/occupation/scheme", "isco-08"),
            ("effort/occupation/code", "2413"),
            ("effort/seniority", "senior"),
        ],
    ),
];

/// Answers one question, as a click or somebody who types does.
pub fn answer(browser: &Browser, (name, value): (&str, &str)) {
    let script = format!(
        "const all = [...document.getElementsByName({})].filter(it => !it.matches(':disabled'));\
         const one = all.find(it => it.type !== 'radio' && it.type !== 'checkbox') ?? all.find(it => it.value === {value});\
         if (one === undefined) return false;\
         if (one.type === 'radio' || one.type === 'checkbox') one.click();\
         else {{ one.value = {value}; one.dispatchEvent(new Event('input', {{ bubbles: true }})); }}\
         return one.checkVisibility()",
        json!(format!("answers/{name}")),
        value = json!(value)
    );
    assert_eq!(browser.run(&script), json!(true), "{name} = {value}");
}

pub fn agree_to_clauses(browser: &Browser, topic: &str) {
    browser.run(&format!(
        "document.querySelectorAll('#{topic} .clause-asked > .tick > [value=yes]').forEach(it => it.click())"
    ));
}

/// The same by the keyboard, one clause after the other.
fn agree_by_keys(site: &Site, topic: &str) {
    let clauses = format!(
        "const agreed = document.querySelectorAll('#{topic} .clause-asked > .tick > [value=yes]');\
         return [...agreed].map(it => it.name)"
    );
    for clause in site.browser.run(&clauses).as_array().unwrap() {
        site.fill_in(clause.as_str().unwrap(), "yes");
    }
}

/// Chooses a file on each side, the second of which is this one.
pub fn choose_files(site: &Site, scene: &Scene, (name, content): (&str, &str)) {
    let work = scene.path(name);
    fs::write(&work, content).unwrap();
    // A browser adds to what was chosen before.
    site.browser
        .run("document.querySelectorAll('[data-role] [multiple]').forEach(it => it.value = '')");
    site.browser.choose("#request-files", &scene.path("request/mail.txt"));
    site.browser.choose("#deliverable-files", &work);
    site.browser.wait(FILES_ARE_READ);
}

/// Waits until the page for files is there, with its scripts.
pub fn begins(site: &Site) {
    site.shows("Choose your files");
    site.browser.wait("return document.querySelector('form').dataset.ready === 'yes'");
}

pub fn says(site: &Site, text: &str) {
    site.browser.wait(&format!("return document.body.innerText.includes({})", json!(text)));
}

#[test]
fn work_is_handed_in_without_leaving_the_browser() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in("/submissions", &scene.key("cara"));
    site.shows("My submissions");
    browser.click("a[href='/submissions/new']");
    begins(&site);

    // Without files it does not go on.
    browser.click("#files > a.button");
    assert!(site.words().contains("Choose at least one file"), "{}", site.words());
    // Too large to be sent together with others.
    let memo = format!("A memo.\n\n{SECRET}{}", "The sums are right.\n".repeat(3_500));
    choose_files(&site, &scene, ("memo.txt", &memo));
    site.is_sound("submit-files");
    site.press("#files > a.button", "Scan for sensitive information");
    browser.click("#search > a.button");
    assert!(site.words().contains("Scan your files first"), "{}", site.words());

    // What was found stays in the way until there is a reason for it.
    browser.click("#consent");
    browser.click("#search-here");
    browser.wait("return !document.getElementById('found').hidden");
    site.is_sound("submit-found");
    browser.click("#search > a.button");
    assert!(site.words().contains("Give a reason for keeping this content"), "{}", site.words());
    let open = "return document.querySelectorAll('#found textarea').length";
    for number in 0..browser.run(open).as_u64().unwrap() {
        site.keys(&format!("#reason-{number}"), HOSTILE);
    }
    site.enter("#search > a.button", "About you");

    // From here to the end the keyboard is enough.
    for (topic, next, answers) in TOPICS {
        for (name, value) in answers {
            site.fill_in(&format!("answers/{name}"), value);
        }
        agree_by_keys(&site, topic);
        if topic == "time" {
            site.sign_out_beside();
            says(&site, SIGNED_OUT);
            // They type on, and the page has no key any more.
            answer(browser, answers[0]);
            browser.wait("return !document.getElementById('key-needed').hidden");
        }
        site.is_sound(&format!("submit-{topic}"));
        site.enter(&format!("#{topic} > a.button"), next);
    }
    goes_on_in_a_new_session(&site, &scene);
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    says(&site, "An agreement that may apply was not read");
    site.is_sound("submit-read");
    sign_on_a_bad_line(&site);
    site.is_sound("submit-done");
    site.enter("#next", "Your submission");
    assert!(site.words().contains("Attested"), "{}", site.words());

    let path = site.path();
    let id = path.rsplit('/').next().unwrap();
    let custody = scene.run("cara", &["custody", id]).exits(DONE).json();
    assert_eq!(custody["submission"]["state"], "attested", "{custody}");
    let events = custody["events"].as_array().unwrap();
    assert_eq!(events.len(), 7, "{custody}");
    let says = |text: &str| events.iter().any(|event| event["summary"].to_string().contains(text));
    for text in ["US-CA", "375", "attestry-web", "One", "credential", "legal"] {
        assert!(says(text), "{text}: {custody}");
    }
    is_corrected(&site, &scene, id);
}

/// Whoever signed out in another tab, and signs in anew there, goes on in this one, and what they typed is kept again.
fn goes_on_in_a_new_session(site: &Site, scene: &Scene) {
    let browser = &site.browser;
    says(site, "Your session has expired");
    browser.beside(|| {
        site.sign_in("/submissions", &scene.key("cara"));
        site.shows("My submissions");
    });
    site.enter("#read > .back a", "How long did it take?");
    site.enter("#time > a.button", "Review and sign");
    browser.wait("return document.querySelectorAll('#ask .statement').length === 7 && !document.getElementById('ask').hidden");
    browser.wait("return !document.getElementById('kept').hidden");
    assert!(!site.words().contains(SIGNED_OUT), "{}", site.words());
    let asked = ["/api/v1/sessions/current ", "/submissions/new/statements "];
    let is_over = |complaint: &String| {
        asked.iter().any(|path| complaint.contains(path)) && complaint.contains("a status of 40")
    };
    site.complaints().retain(|complaint| !is_over(complaint));
}

/// Of the next large file only half arrives before the line is cut, and the page does not hear how much.
const CUT: &str = "
    const whole = window.fetch;
    window.cut = { path: null, offsets: [] };
    window.fetch = async (path, request) => {
        if (request?.method !== 'PATCH') return whole(path, request);
        window.cut.offsets.push(request.headers['upload-offset']);
        if (window.cut.path !== null) return whole(path, request);
        window.cut.path = path;
        const headers = { ...request.headers, 'upload-complete': '?0' };
        const body = request.body.slice(0, request.body.size / 2);
        await whole(path, { ...request, headers, body });
        throw new TypeError('cut');
    }";

/// The line is cut before anything is sent and in the middle of a file, and slow. It goes on by itself.
fn sign_on_a_bad_line(site: &Site) {
    let browser = &site.browser;
    browser.run(CUT);
    let line = |offline: bool, latency_ms: u32, bytes_per_s: i32| {
        let conditions = json!({
            "offline": offline, "latency": latency_ms,
            "downloadThroughput": bytes_per_s, "uploadThroughput": bytes_per_s,
        });
        browser.devtools("Network.emulateNetworkConditions", conditions);
    };
    let is_cut = |complaint: &String| complaint.contains("ERR_INTERNET_DISCONNECTED");
    line(true, 0, -1);
    site.keys("#sign", ENTER);
    let end = Instant::now() + PATIENCE;
    while !site.complaints().iter().any(is_cut) {
        assert!(Instant::now() < end, "nothing was sent");
        thread::sleep(Duration::from_millis(40));
    }
    line(false, 100, 100_000);
    browser.wait("return !document.getElementById('done').hidden");
    line(false, 0, -1);
    site.complaints().retain(|complaint| !is_cut(complaint));
    // At first nothing of the file was there; after the cut only the rest was sent.
    site.refused(404, &browser.text("return window.cut.path"));
    let half = "const { offsets: [first, rest, ...more] } = window.cut; return first === 0 && rest > 30000 && more.length === 0";
    assert_eq!(browser.run(half), json!(true));
}

/// A reviewer sends it back; its contractor corrects it in the browser, and then it is accepted.
fn is_corrected(site: &Site, scene: &Scene, id: &str) {
    let browser = &site.browser;
    let reason = "redaction-check:not-redacted:The key has to go.";
    scene.run("rosa", &["review", id, "--send-back", reason, "--yes"]).exits(DONE);
    site.go(&format!("/submissions/{id}"));
    site.shows("Your submission");
    browser.click(&format!("a[href='/submissions/{id}/amend']"));
    begins(site);
    says(site, "The key has to go.");
    says(site, "Choose again: memo.txt");
    says(site, "Reviewers and auditors can still read the earlier version");
    let take_back = format!("#files a[href='/submissions/{id}/withdraw']");
    browser.wait(&format!("return document.querySelector(\"{take_back}\") !== null"));
    site.is_sound("submit-again");
    choose_files(site, scene, ("memo.txt", "A memo.\n"));
    says(site, "Changed: memo.txt");
    site.press("#files > a.button", "Scan for sensitive information");
    browser.click("#consent");
    browser.click("#search-here");
    browser.wait("return document.getElementById('consent').validity.valid");

    // Everything is answered but what is decided each time.
    site.press("#to-open", "About you");
    answer(browser, ("electronic-signature/ueta_intent", "agreed"));
    site.press("#to-open", "What may it be used for?");
    let (topic, _, answers) = TOPICS[5];
    answers.iter().for_each(|one| answer(browser, *one));
    agree_to_clauses(browser, topic);
    site.press("#to-open", "Review and sign");
    browser.wait("return document.querySelectorAll('#ask .statement').length === 7 && !document.getElementById('ask').hidden");
    let released = browser.text("return document.getElementById('for-consumers').innerText");
    assert!(released.contains("Minutes spent") && !released.contains(HOSTILE), "{released}");
    browser.click("#sign");
    browser.wait("return !document.getElementById('done').hidden");
    site.press("#next", "Your submission");
    says(site, "Attested");
    is_stated_anew(scene, id);
    accept(scene, "rosa", id);
    site.go(&format!("/submissions/{id}"));
    says(site, "Reviewed");
    scene.join("pilot", "legal", "lena");
    let (unread, unlicensed) = ("agreement-not-read=I read it.", "no-license=The client agreed.");
    scene.run("lena", &["waive", id, "--flag", unread, "--flag", unlicensed, "--yes"]).exits(DONE);
    site.go(&format!("/submissions/{id}"));
    says(site, "Cleared");
    facts_are_signed(scene);
}

/// The page signed the facts that consumers get.
fn facts_are_signed(scene: &Scene) {
    scene.join("pilot", "admin", "eve");
    scene.join("pilot", "consumer", "lab");
    scene
        .run("eve", &["release", "create", "pilot", "--purpose", "evaluation", "--version", "1"])
        .exits(DONE);
    let exported = scene
        .run("lab", &["release", "export", "pilot", "1", &scene.at("release")])
        .exits(DONE)
        .json();
    assert_eq!(exported["report"]["release_facts"][0]["signed_by_contractor"], 1, "{exported}");
}

#[test]
fn nobody_says_that_nothing_is_where_something_was_found() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    let cell = json!({ "cell_type": "code", "source": "6 * 7", "outputs": [{ "text": "42" }] });
    let notebook = json!({ "cells": [cell], "nbformat": 4 }).to_string();
    choose_files(&site, &scene, ("sums.ipynb", &notebook));
    site.press("#files > a.button", "Scan for sensitive information");
    browser.click("#consent");
    browser.click("#search-here");
    browser.wait("return document.getElementById('consent').validity.valid");

    browser.run("location.hash = '#hidden'; return true");
    site.shows("Hidden places");
    let marked = "return [...document.querySelectorAll('[data-channels] > .inset:not([hidden])')].map(it => it.id)";
    let outputs = "redaction-check/hidden_channels/notebook-outputs";
    assert_eq!(browser.run(marked), json!([format!("answers/{outputs}-found")]));
    let chosen = "return document.querySelectorAll('#hidden [data-channels] :checked').length";
    assert_eq!(browser.run(chosen), json!(0), "nothing is answered for anybody");
    site.is_sound("submit-hidden-found");
    let denied = "Confirm that it can remain";
    answer(browser, (outputs, "clean"));
    browser.click("#hidden > a.button");
    assert!(site.words().contains(denied), "{}", site.words());
    answer(browser, (outputs, "accepted"));
    browser.click("#hidden > a.button");
    assert!(!site.words().contains(denied), "{}", site.words());
    outlives_the_page(&site, &scene, &notebook);
}

/// The page is loaded anew: only the files are asked for again, and held against those before.
fn outlives_the_page(site: &Site, scene: &Scene, notebook: &str) {
    let browser = &site.browser;
    browser.wait(
        "return new Promise(resolve => {\
             const opening = indexedDB.open('attestry');\
             opening.onsuccess = () => {\
                 const { result } = opening;\
                 const drafts = result.transaction('drafts').objectStore('drafts').getAll();\
                 drafts.onsuccess = () => {\
                     result.close();\
                     resolve(JSON.stringify(drafts.result).includes('accepted'));\
                 };\
             };\
         })",
    );
    site.go(NEW);
    begins(site);
    says(site, "Your answers have been restored");
    says(site, "Choose again: sums.ipynb");
    site.is_sound("submit-restored");
    choose_files(site, scene, ("sums.ipynb", "{}"));
    says(site, "Changed: sums.ipynb");
    assert_eq!(
        browser.run("return document.getElementById('consent').validity.valid"),
        json!(false)
    );
    choose_files(site, scene, ("sums.ipynb", notebook));
    // The same files need no second search.
    browser.wait("return document.getElementById('consent').validity.valid");
    assert!(!site.words().contains("Changed:"), "{}", site.words());
    let chosen = "return document.querySelector('[name$=\"/notebook-outputs\"]:checked').value";
    assert_eq!(browser.run(chosen), json!("accepted"));

    // Signing out leaves nothing for whoever comes next.
    site.go("/submissions");
    site.press(".top form[action='/sign-out'] button", START);
    site.sign_in(NEW, &scene.key("cara"));
    begins(site);
    assert!(!site.words().contains("Your answers have been restored"), "{}", site.words());
    a_folder_is_dropped_and_searched_by_the_program(site, scene);
}

/// The program searches the same files on the device, and the page takes its report about them and no other.
fn a_folder_is_dropped_and_searched_by_the_program(site: &Site, scene: &Scene) {
    let browser = &site.browser;
    fs::create_dir_all(scene.path("dropped/plan/in")).unwrap();
    fs::write(scene.path("dropped/plan/one.txt"), "One.").unwrap();
    fs::write(scene.path("dropped/plan/in/two.txt"), "Two.").unwrap();
    browser.choose("#request-files", &scene.path("request/mail.txt"));
    browser.run(DROP_FOLDER);
    says(site, "plan/in/two.txt");
    browser.wait(FILES_ARE_READ);
    site.press("#files > a.button", "Scan for sensitive information");
    browser.click("#by-tool summary");

    let (mail, plan) = (scene.at("request/mail.txt"), scene.at("dropped/plan"));
    attestry(&["scrub", &plan, "--report", &scene.at("part.json")]).exits(DONE);
    browser.choose("#report", &scene.path("part.json"));
    says(site, "This report does not match the files that you selected");
    attestry(&["scrub", &mail, &plan, "--report", &scene.at("whole.json")]).exits(DONE);
    browser.choose("#report", &scene.path("whole.json"));
    browser.wait("return document.getElementById('consent').validity.valid");
}

#[test]
fn only_contractors_hand_in_work_and_correct_their_own() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    site.sign_in(NEW, &scene.key("rosa"));
    site.shows("You do not have access");
    site.refused(403, NEW);
    let amend = format!("/submissions/{}/amend", scene.submission_of("cara"));
    site.keeps_out(403, &amend);
    scene.join("pilot", "contractor", "carl");
    site.press(".top form[action='/sign-out'] button", START);
    site.sign_in(&amend, &scene.key("carl"));
    site.shows("Page not found");
    site.refused(404, &amend);
}

#[test]
fn digests_taken_in_pieces_are_those_of_the_standard() {
    let browser = Browser::start();
    // FIPS 180-4, example of one block; then lengths around the ends of blocks, in pieces below and above a block.
    let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    assert_eq!(Hash::of(b"abc").to_hex(), abc);
    let lengths = [0, 1, 3, 55, 56, 63, 64, 65, 119, 120, 128, 1000];
    let script = format!(
        "{SHA256}\nreturn [37, 150].flatMap(piece => {}.map(length => {{\
         const running = new Sha256(); const bytes = Uint8Array.from({{ length }}, (_, at) => 97 + at % 26);\
         for (let at = 0; at < length; at += piece) running.update(bytes.subarray(at, at + piece));\
         return Array.from(running.finish(), byte => byte.toString(16).padStart(2, '0')).join('') }}))",
        json!(lengths)
    );
    let letters = |length| (b'a'..=b'z').cycle().take(length).collect::<Vec<u8>>();
    let digests = lengths.map(|length| json!(Hash::of(&letters(length)).to_hex()));
    let expected = [digests.clone(), digests].concat();
    assert_eq!(browser.run(&script), Value::Array(expected));

    // On a device with so little memory, a file of three million bytes is a large one.
    let script = format!(
        "const navigator = {{ deviceMemory: 0.1 }};\n{SHA256}\n{LISTING}\n\
         const file = new Blob([Uint8Array.from({{ length: 3e6 }}, (_, at) => 97 + at % 26)]);\
         return digestOf(file, () => {{}}).then(digest => [...digest])"
    );
    assert_eq!(browser.run(&script), json!(Hash::of(&letters(3_000_000)).0));
}
