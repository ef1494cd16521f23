//! The document view, for contractors and reviewers. With `TEST_BROWSER_MODULE`, the same journeys run on the module.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use attestry_proof::hash::Hash;
use serde_json::json;

use super::{
    ENTER, Site,
    mishaps::{answer, answer_all, choose, describe, finish, go_to, reload_page},
    office::change_to,
    submit::{HOSTILE, NEW, begins, is_anonymized, says},
};
use crate::cli::{
    review::reviewed_program,
    scene::Scene,
    support::{DONE, attestry, names},
    takedown::until,
};

const DOWN: &str = "\u{e015}";
const PANE: &str = "document.getElementById('view-pane')";
/// A script's promise of the files to submit, as the browser has saved them.
pub const PREPARED: &str = "new Promise(resolve => indexedDB.open('attestry').onsuccess = ({ target: { result } }) => {
    const all = result.transaction('chosen').objectStore('chosen').getAll();
    all.onsuccess = () => { result.close(); resolve(all.result.find(it => it.prepared)?.prepared) } })";

pub fn test_file(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("crates/scrub/tests/files").join(path)
}

pub fn is_shown(site: &Site) {
    site.browser.wait(&format!(
        "return {PANE}?.ariaBusy === 'false' && {PANE}.querySelector('.slot > *') !== null"
    ));
}

pub fn shows_text(site: &Site, text: &str) {
    site.browser.wait(&format!(
        "return {PANE}?.ariaBusy === 'false' && {PANE}.textContent.includes({})",
        json!(text)
    ));
}

pub fn open_file(site: &Site, name: &str) {
    site.browser.run(&format!(
        "const files = document.getElementById('view-file');
         [...files.options].find(it => it.text.includes({})).selected = true;
         files.dispatchEvent(new Event('change'))",
        json!(name)
    ));
    is_shown(site);
}

/// A script's expression for the side panel's entry that starts with this.
pub fn entry(name: &str) -> String {
    format!(
        "[...document.querySelectorAll('.view-entry')].find(it => it.textContent.startsWith({}))",
        json!(name)
    )
}

pub fn choose_party(site: &Site, name: &str) {
    site.browser.wait(&format!(
        "const entry = {}; entry?.click(); return entry !== undefined",
        entry(name)
    ));
}

pub fn decide(site: &Site, name: &str, action: &str) {
    choose_party(site, name);
    site.browser.run(&format!("document.getElementById('view-do-{action}').click()"));
}

/// Selects a part of one text node, as dragging over it does.
fn select(site: &Site, text: &str, whole_words: &str) {
    shows_text(site, text);
    site.browser.run(&format!(
        "const [text, walker] = [{}, document.createTreeWalker({PANE}, NodeFilter.SHOW_TEXT)];
         while (!walker.nextNode().data.includes(text));
         const [node, at] = [walker.currentNode, walker.currentNode.data.indexOf(text)];
         getSelection().setBaseAndExtent(node, at, node, at + text.length)",
        json!(text)
    ));
    site.browser.wait(&format!(
        "return document.getElementById('view-text').value === {}",
        json!(whole_words)
    ));
}

/// Drags a box over the first word of a page that has this text.
fn draw_box(site: &Site, text: &str) {
    site.browser.click(".draw");
    let corners = site.browser.run(&format!(
        "const word = [...{PANE}.querySelectorAll('[data-start]')].find(it => it.textContent.includes({}));
         word.scrollIntoView({{ block: 'center' }});
         const {{ left, top, right, bottom }} = word.getBoundingClientRect();
         return [[left - 2, top], [right, bottom]]",
        json!(text)
    ));
    for (kind, at) in [("mousePressed", 0), ("mouseMoved", 1), ("mouseReleased", 1)] {
        let event = json!({ "type": kind, "x": corners[at][0], "y": corners[at][1], "button": "left", "clickCount": 1 });
        site.browser.devtools("Input.dispatchMouseEvent", event);
    }
    says(site, "Boxes");
}

/// With the page's plan, `attestry scrub` writes the same bytes under the same names.
pub fn command_gives_the_same_copies(site: &Site, scene: &Scene, files: &[PathBuf], listed: &str) {
    reload_page(site);
    is_anonymized(site);
    fs::write(
        scene.path("plan.csv"),
        site.browser.text(&format!("return {PREPARED}.then(it => it.plan.text())")),
    )
    .unwrap();
    fs::write(scene.path("deny.txt"), listed).unwrap();
    let [plan, deny, out] = ["plan.csv", "deny.txt", "copies"].map(|name| scene.at(name));
    let mut arguments =
        vec!["scrub", "--anonymize", "--plan", &plan, "--deny-list", &deny, "--out", &out];
    arguments.extend(files.iter().map(|path| path.to_str().unwrap()));
    let run = attestry(&arguments);
    let line = |name: &String| {
        format!("{name} {}", Hash::of(&fs::read(Path::new(&out).join(name)).unwrap()))
    };
    let written: BTreeSet<String> = names(Path::new(&out)).iter().map(line).collect();
    let made = format!(
        "return {PREPARED}.then(it => it.files.filter(it => it.role === 'deliverable').map(it => `${{it.path}} ${{it.digest}}`))"
    );
    let made: BTreeSet<String> = serde_json::from_value(site.browser.run(&made)).unwrap();
    assert!(written.len() >= files.len(), "{run:?}");
    assert_eq!(Vec::from_iter(made.symmetric_difference(&written)), [""; 0], "{run:?}");
}

#[test]
fn a_contractor_edits_in_the_document_and_a_reviewer_marks_what_remains() {
    let scene = Scene::scanning(&[]);
    scene.open("pilot", "reviewed");
    scene.join("pilot", "contractor", "cara");
    scene.join("pilot", "reviewer", "rosa");
    let site = Site::of(&scene);
    let browser = &site.browser;
    browser.show(1024, false);
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    fs::write(scene.path("torn.docx"), &fs::read(test_file("ooxml/plain.docx")).unwrap()[..900])
        .unwrap();
    fs::File::create(scene.path("film.mp4")).unwrap().set_len(65 << 20).unwrap();
    fs::write(scene.path("costs.csv"), "rent,1,2,3\n".repeat(1_500) + "last row,Brinewell\n")
        .unwrap();
    let files = [
        test_file("cases/parties/logo-signature.pdf"),
        scene.path("costs.csv"),
        scene.path("memo.txt"),
    ];
    for file in [
        &files[0],
        &files[1],
        &test_file("pdf/password.pdf"),
        &scene.path("torn.docx"),
        &scene.path("film.mp4"),
    ] {
        choose(&site, "deliverable", file);
    }
    let memo = format!(
        "Brinewell pays a steep rebate.\n{HOSTILE}\nThe plant by the lighthouse closes.\nCall Dr. Anna Berg.\n"
    );
    describe(&site, &scene, ("memo.txt", &memo));
    answer(&site, "names=Brinewell");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    for problem in [
        "password.pdf\n\nThis file is encrypted. Save a copy without a password",
        "torn.docx\n\nThis file is damaged. Open it",
        "film.mp4\n\nThis file is too large for this page",
    ] {
        says(&site, problem);
    }
    answer(&site, "refused-0=omit|refused-1=omit|refused-2=omit");
    edit_the_page(&site);
    edit_the_text(&site);

    // Only what is near the visible rows is on the page.
    open_file(&site, "costs.csv");
    site.keys("#view-text", &format!("last row{ENTER}"));
    shows_text(&site, "last rowHarbor Works");
    assert!(
        browser.run(&format!("return {PANE}.querySelectorAll('tr').length")).as_u64() < Some(400)
    );
    site.is_sound("view-sheet");
    command_gives_the_same_copies(&site, &scene, &files, "Brinewell");
    answer_all(&site);
    let id = finish(&site);
    review(&site, &scene, &id);

    change_to(&site, &scene, "cara", &format!("/submissions/{id}/amend"));
    begins(&site);
    says(&site, "by the lighthouse");
    says(&site, "costs.csv");
    go_to(&site, "anonymize");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    choose_party(&site, "by the lighthouse");
    says(&site, "Marked by the reviewer");
    browser
        .wait("return document.querySelector('mark.current')?.textContent === 'by the lighthouse'");
}

fn edit_the_page(site: &Site) {
    let browser = &site.browser;
    browser.wait(
        "return document.querySelector('[data-painted] .region[data-style=redact]') !== null",
    );
    site.keys("#view-next", ENTER);
    browser.wait("return document.querySelector('.slot .current') !== null");
    let word = browser.text("return [...document.querySelectorAll('.view-page [data-start]:not(:has(mark))')].map(it => it.textContent.trim()).sort((a, b) => b.length - a.length)[0]");
    draw_box(site, &word);
    is_anonymized(site);
    site.keys(".draw", ENTER);
    browser.press(&format!("{DOWN}{DOWN}{ENTER}"));
    browser.wait("return document.querySelectorAll('.surface > .box').length === 2");
    browser.click("#view-undo");
    browser.wait("return document.querySelectorAll('.surface > .box').length === 1");
    is_anonymized(site);
    site.is_sound("view-page");
    browser.click("#view-copy");
    is_shown(site);
    let copy = browser.text(&format!("return {PANE}.textContent"));
    assert!(!copy.contains(&word) && !copy.contains("Brinewell"), "{word}: {copy}");
    browser.click("#view-original");
}

fn edit_the_text(site: &Site) {
    let browser = &site.browser;
    open_file(site, "memo.txt");
    shows_text(site, HOSTILE);
    select(site, "eep reb", "steep rebate");
    browser.click("#view-redact");
    decide(site, "Anna Berg", "keep");
    is_anonymized(site);
    is_shown(site);
    browser.click("#view-pane mark[data-style=replace]");
    for (stand_in, outcome) in
        [("<b>", "a stand-in cannot contain"), ("Harbor Works", "→ Harbor Works")]
    {
        browser.run("document.getElementById('view-stand-in').select()");
        site.keys("#view-stand-in", &format!("{stand_in}{ENTER}"));
        says(site, outcome);
    }
    browser.click("#view-copy");
    shows_text(site, "Harbor Works pays a [REDACTED].");
    is_anonymized(site);
    // A passage of the copy may contain a stand-in, which the original does not.
    browser.write("#view-text", "Harbor Works pays");
    browser.click("#view-redact");
    shows_text(site, "[REDACTED] a [REDACTED].");
    is_anonymized(site);
}

/// The file with a finding opens first, at the finding. A marked passage is sent back without its text.
fn review(site: &Site, scene: &Scene, id: &str) {
    let browser = &site.browser;
    let events = |kind: &str| {
        let custody = scene.run("cara", &["custody", id]).exits(DONE).json();
        let events = custody["events"].as_array().unwrap().iter().filter(|it| it["kind"] == kind);
        Some(events.map(ToString::to_string).collect::<String>()).filter(|it| !it.is_empty())
    };
    until("scanned", || events("scan"));
    change_to(site, scene, "rosa", &format!("/review/{id}"));
    let has_module = std::env::var_os("TEST_BROWSER_MODULE").is_some();
    says(site, if has_module { "The originals stayed on" } else { "The originals were uploaded" });
    browser.wait(
        "return document.querySelector('mark.current')?.textContent.includes('Anna Berg') === true",
    );
    says(site, "Files that you have not opened: 3");
    select(site, "by the lighthouse", "by the lighthouse");
    browser.click("#view-mark");
    site.is_sound("review-view");
    open_file(site, ".pdf");
    browser.wait("return document.querySelector('.view-page [data-painted]') !== null");
    says(site, "Files that you have not opened: 2");
    says(site, "Stand-in");
    site.press("#send-back [value=send-back]", "Review and sign");
    browser.wait("return !document.getElementById('sign').disabled");
    browser.click("#sign");
    let review = until("reviewed", || events("review"));
    assert!(
        review.contains("[deliverable/memo.txt #") && !review.contains("lighthouse"),
        "{review}"
    );
    site.go("/review");
}

#[test]
fn what_remains_is_listed_in_groups_and_a_listed_name_needs_a_decision() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    let vendors = ["Quorvanta", "Helbrix", "Zandovia", "Myrrelton", "Oskarix", "Tevrano"];
    let memo = format!(
        "Target missed its target by $611 million, says Sky Walker.\nWe buy from {}.\n",
        vendors.join(", from ")
    );
    describe(&site, &scene, ("memo.txt", &memo));
    answer(&site, "title=Advice on Plinthora|names=Target Corporation");
    browser.write("#names-people", "Sky Walker, Odile Tarrow");
    browser.click("#anonymize-go");
    says(&site, "Listed names that remain");
    says(&site, "Not found in any file’s text: Odile Tarrow. Check the spelling");
    browser.wait("return !document.getElementById('anonymized').hidden");
    let names_in = |group: &str| {
        let script = format!(
            "return [...document.querySelectorAll('[id^=entry-{group}-] bdi')].map(it => it.textContent).sort().join()"
        );
        browser.text(&script)
    };
    assert_eq!(
        names_in("list-name"),
        "Helbrix,Myrrelton,Oskarix,Plinthora,Quorvanta,Tevrano,Zandovia"
    );
    assert_eq!([names_in("person"), names_in("facts")], ["Sky Walker", "$611 million"]);
    says(&site, "The substance was not judged");
    site.is_sound("view-remaining");

    browser.click("#anonymized");
    says(&site, "Decide about this item before you continue");
    browser.click("#view-do-keep");
    browser.run("document.querySelector('[aria-label=\"Replace: Helbrix\"]').click()");
    browser.click("#keep-list-name");
    says(&site, "Next suggestion (0)");
    is_anonymized(&site);
    browser.click("#view-copy");
    shows_text(&site, "missed its target by $611 million");
    let copy = browser.text(&format!("return {PANE}.textContent"));
    assert!(
        ["Target", "Walker", "Helbrix"].iter().all(|it| !copy.contains(it))
            && copy.contains("Oskarix"),
        "{copy}"
    );

    // A decision shows at once, with the stand-in that the next copy then has.
    choose_party(&site, "Oskarix");
    let pending = browser.text(
        "document.getElementById('view-do-replace').click();
         return new Promise(next => setTimeout(() => next(document.querySelector('#view-pane [data-pending]')?.dataset.pending ?? '')))",
    );
    assert!(pending.len() > 4, "{pending:?}");
    shows_text(&site, &format!("from {pending}, from Tevrano"));
    browser.wait("return document.querySelector('#view-pane [data-pending]') === null");
}

#[test]
fn the_page_and_the_command_give_identical_copies() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    let cases = test_file("cases/parties");
    describe(&site, &scene, ("memo.txt", "A memo.\n"));
    go_to(&site, "describe");
    site.browser.choose("#deliverable-folder", &cases);
    says(&site, "parties/");
    go_to(&site, "anonymize");
    let listed = "Brinewell\nCoastal Offshore Wind Operators Association";
    answer(&site, &format!("names={listed}"));
    site.browser.click("#anonymize-go");
    is_anonymized(&site);
    command_gives_the_same_copies(&site, &scene, &[cases, scene.path("memo.txt")], listed);
}
