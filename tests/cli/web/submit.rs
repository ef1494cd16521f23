//! Submitting in the browser, from a new service to a release, within the budget of pages, inputs and words.

use std::{
    collections::BTreeMap,
    fs,
    io::{Cursor, Read as _, Write as _},
    path::Path,
    process::Command,
};

use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use super::{ENTER, START, Site};
use crate::cli::{
    browser::Browser,
    review::{accept, reviewed_program},
    scene::Scene,
    support::{DONE, names},
    takedown::until,
};

pub const NEW: &str = "/submissions/new";
const SHA256: &str = include_str!("../../../crates/export/src/verifier/sha256.js");
const LISTING: &str = include_str!("../../../crates/web/src/intake/submit/listing.js");
pub const HOSTILE: &str = "<img src=x onerror=alert(1)>\"'&";
pub const SECRET: &str = "-----BEGIN PRIVATE KEY-----\n\
    MC4CAQAwBQYDK2VwBCIEIJ1hsZ3v/VpguoRK9JLsLMREScVpezJpGXA7rAMcrn9g\n\
    -----END PRIVATE KEY-----\n";

/// Writes a memo with a comment, tracked changes and properties, and a workbook with a comment.
const DOCUMENTS: &str = r#"
import openpyxl, sys, zipfile
from openpyxl.comments import Comment
memo, budget, client = sys.argv[1:]
OFFICE = "http://schemas.openxmlformats.org/"
W = f'xmlns:w="{OFFICE}wordprocessingml/2006/main"'
BY = 'w:author="Odalys Brennecke" w:date="2025-05-06T09:00:00Z"'
TYPE = "application/vnd.openxmlformats-officedocument.wordprocessingml"
def run(text, tag="t"):
    return f'<w:r><w:{tag} xml:space="preserve">{text}</w:{tag}></w:r>'
def link(kind, target):
    return (f'<Relationships xmlns="{OFFICE}package/2006/relationships"><Relationship Id="rId1" '
        f'Type="{OFFICE}officeDocument/2006/relationships/{kind}" Target="{target}"/></Relationships>')
with zipfile.ZipFile(memo, "w") as file:
    file.writestr("[Content_Types].xml", f'<Types xmlns="{OFFICE}package/2006/content-types">'
        '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
        f'<Override PartName="/word/document.xml" ContentType="{TYPE}.document.main+xml"/>'
        f'<Override PartName="/word/comments.xml" ContentType="{TYPE}.comments+xml"/></Types>')
    file.writestr("_rels/.rels", link("officeDocument", "word/document.xml"))
    file.writestr("word/_rels/document.xml.rels", link("comments", "comments.xml"))
    file.writestr("word/comments.xml", f'<w:comments {W}><w:comment w:id="0" {BY}>'
        f'<w:p>{run(f"{client} will haggle over this.")}</w:p></w:comment></w:comments>')
    file.writestr("word/document.xml", f'<w:document {W}><w:body><w:p>{run("We advise " + client[:4])}'
        f'{run(client[4:] + " to renew the lease")}<w:del w:id="1" {BY}>{run(" at a steep rebate", "delText")}</w:del>'
        f'<w:ins w:id="2" {BY}>{run(" for three years")}</w:ins><w:r><w:commentReference w:id="0"/></w:r></w:p>'
        f'<w:p>{run("Prepared by Halvorix for Ms Odalys Brennecke.")}</w:p></w:body></w:document>')
book = openpyxl.Workbook()
book.properties.creator = "Odalys Brennecke"
sheet = book.active
sheet.title = "Costs"
for row in [["Item", "Note", "Amount"], ["Rent", "monthly", 1200], ["Power", "monthly", 300], ["Fee", f"billed to {client}", 900]]:
    sheet.append(row)
sheet["C4"].comment = Comment(f"{client} will haggle over this.", "Odalys Brennecke")
book.save(budget)
"#;

/// What the documents hold and the release must not.
const CONFIDENTIAL: [&str; 7] =
    ["quillmere", "zentrava", "halvorix", "odalys", "brennecke", "haggle", "rebate"];

/// Answers that are typed on the page or in the invitation, and that the page says consumers do not receive.
const PRIVATE: [&str; 6] =
    ["lease memo", "cara mendes", "cara@example.org", "dana roe", "managing partner", "2025-06-02"];

const RUBRIC: &str = "Gives a reason (2 points)";
/// What the optional rubric adds to the budget: its table, and the names of its two files.
const RUBRIC_WORDS: u64 = 16;

/// A signed submission, and what its page said that consumers receive.
struct Signed {
    id: String,
    /// Each path, and whether it is marked as containing typed text.
    files: BTreeMap<String, bool>,
}

/// Counts the steps that are opened, the controls that are used, and the words that are visible at any time. Findings and the
/// declaration are left out. Consenting to the upload is an input too.
const COUNT: &str = "
    const [steps, inputs, texts] = [new Set(['#describe']), new Set(), new Map()];
    addEventListener('hashchange', () => steps.add(location.hash));
    addEventListener('input', ({ target }) => {
        if (!target.closest('[data-findings]')) inputs.add(target.type === 'checkbox' ? target.id : target.name);
    });
    document.getElementById('anonymize-go').addEventListener('click', () => inputs.add('consent'));
    window.count = () => {
        const walker = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
        while (walker.nextNode()) {
            const { parentElement: parent } = walker.currentNode;
            if (parent.closest('[data-findings], #declaration') || !parent.checkVisibility()) continue;
            const own = [...parent.childNodes].map(node => node.data ?? '').join(' ');
            const words = own.split(/\\s+/).filter(word => /[\\p{L}\\p{N}]/u.test(word)).length;
            texts.set(parent, Math.max(texts.get(parent) ?? 0, words));
        }
        return [steps.size, inputs.size, [...texts.values()].reduce((sum, words) => sum + words)];
    }";

/// Waits until the first step is there, with its scripts.
pub fn begins(site: &Site) {
    site.shows("Describe the work");
    is_loaded(site);
    // An amendment downloads its earlier files first.
    site.browser.wait("return ![...document.querySelectorAll('[type=file]')].some(it => it.validationMessage.includes('still being read'))");
}

pub fn is_loaded(site: &Site) {
    site.browser.wait("return document.querySelector('form.questions')?.dataset.ready === 'yes'");
}

pub fn says(site: &Site, text: &str) {
    site.browser.wait(&format!("return document.body.innerText.includes({})", json!(text)));
}

/// Waits until the files to submit are ready, and agrees to a second pass.
pub fn is_anonymized(site: &Site) {
    site.browser.wait(
        "const check = document.getElementById('check-go');
         if (check.checkVisibility()) { window.count?.(); check.click(); }
         return !document.getElementById('anonymized').hidden",
    );
}

/// Goes on as soon as the files are anonymized. The view may still be loading, which moves the link under a pointer.
pub fn continues_when_anonymized(site: &Site) {
    is_anonymized(site);
    site.browser.run("document.getElementById('anonymized').click()");
}

/// Waits until the statements can be signed.
pub fn is_drafted(site: &Site) {
    site.browser.wait(
        "return document.getElementById('sign').matches(':enabled') && document.getElementById('summary').checkVisibility()",
    );
}

/// Leaves a step by keyboard, after counting its words.
fn leave(site: &Site, step: &str, next: &str) {
    site.browser.run("return count()");
    site.enter(&format!("#{step} > a.button"), next);
}

/// Fills in the first step up to the employer.
fn describe(site: &Site, scene: &Scene, client: &str, rubric: Option<&str>) {
    let (memo, budget) = (scene.path(&format!("{client} memo.docx")), scene.path("budget.xlsx"));
    let python = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/.tools/venv/bin/python");
    let made =
        Command::new(python).args(["-c", DOCUMENTS]).args([&memo, &budget]).arg(client).status();
    assert!(made.unwrap().success());
    site.go(NEW);
    begins(site);
    site.browser.run(COUNT);
    site.fill_in("title", &format!("Lease memo for {client}"));
    site.fill_in("request", &format!("Please advise {client} on the lease."));
    if let Some(rubric) = rubric {
        site.keys("#extras > summary", ENTER);
        site.fill_in("criteria", rubric);
        site.browser.click("#extras > summary");
    }
    site.browser.write("#deliverable-files", &format!("{}\n{}", memo.display(), budget.display()));
    says(site, "budget.xlsx");
    site.fill_in("hours", "6,5");
}

fn anonymize(site: &Site, client: &str) {
    leave(site, "describe", "Anonymize");
    site.fill_in("names", client);
    site.browser.run("return count()");
    site.keys("#anonymize-go", ENTER);
    is_anonymized(site);
    super::view::is_shown(site);
    super::view::choose_party(site, client);
    for shown in ["budget.xlsx: Sheet Costs, B4", "Comments", "Tracked changes", "Halvorix"] {
        says(site, shown);
    }
    says(site, &format!("We advise {client} to renew"));
    assert!(!site.words().contains(".xml"), "{}", site.words());
}

fn consent(site: &Site) {
    let chosen = "return document.querySelectorAll('#work :checked').length";
    assert_eq!(site.browser.run(chosen), json!(0), "nothing is answered in advance");
    site.keys("#q-circumstances-none", " ");
    site.fill_in("consent-evaluation", "granted");
    site.fill_in("consent-training", "granted");
    site.fill_in("consent-redistribution", "refused");
    leave(site, "work", "Check and sign");
    is_drafted(site);
    for shown in ["Cara Mendes", "budget.xlsx", "prompt/request.txt", "Germany", "Dana Roe"] {
        says(site, shown);
    }
    says(site, "Accountants and Auditors");
    says(site, "I breach no agreement");
    site.browser.run("return count()");
}

/// Signs, and checks the counts against their limits.
fn sign(site: &Site, limits: [u64; 3]) -> Signed {
    let listed = site.browser.run(
        "return Object.fromEntries([...document.querySelectorAll('#released-files li')]
             .map(it => [it.querySelector('bdi').textContent, it.textContent.includes('you typed')]))",
    );
    site.keys("#sign", ENTER);
    site.shows("Submitted");
    let counts: [u64; 3] = serde_json::from_value(site.browser.run("return count()")).unwrap();
    let line = format!("pages, inputs and words: {counts:?}\n");
    std::io::stderr().write_all(line.as_bytes()).unwrap();
    assert!(counts.iter().zip(limits).all(|(count, limit)| *count <= limit), "{counts:?}");
    let pdf = "return fetch(document.getElementById('signed-copy').href).then(it => it.headers.get('content-type'))";
    assert_eq!(site.browser.text(pdf), "application/pdf");
    let id = site.browser.text("return document.getElementById('next').pathname.split('/').pop()");
    Signed { id, files: serde_json::from_value(listed).unwrap() }
}

fn first_submission(site: &Site, scene: &Scene) -> Signed {
    describe(site, scene, "Quillmere", Some(RUBRIC));
    site.fill_in("party", "employer");
    site.fill_in("party-name", "Halvorix");
    site.fill_in("end-client", "undisclosed");
    site.is_sound("submit-describe");
    anonymize(site, "Quillmere");
    site.is_sound("submit-anonymize");
    leave(site, "anonymize", "About you");

    site.keys("#q-country", "Germany");
    site.keys("#q-occupation", "accountant");
    says(site, "Accountants and Auditors");
    site.browser.run("return count()");
    site.is_sound("submit-profile");
    site.keys("#occupations button", ENTER);
    site.fill_in("seniority", "senior");
    site.fill_in("report-errors", "agreed");
    leave(site, "profile", "About this job");

    site.keys("#q-agreements-nda", " ");
    for (name, value) in [
        ("agreement-nda", "covered"),
        ("permission", "obtained"),
        ("permission-by", "Dana Roe"),
        ("permission-position", "Managing partner"),
        ("permission-date", "2025-06-02"),
        ("permission-document", "held-undisclosed"),
        ("exclusion", "permission"),
        ("owner", "party"),
        ("hire", "yes"),
        ("license", "permission"),
        ("request-right", "permission"),
    ] {
        site.fill_in(name, value);
    }
    site.is_sound("submit-employer");
    leave(site, "employer", "About this work");
    consent(site);
    site.browser.click("#for-consumers > summary");
    site.is_sound("submit-check");
    site.browser.click("#for-consumers > summary");
    let signed = sign(site, [6, 30 + 1, 1000 + RUBRIC_WORDS]);
    site.is_sound("submit-done");
    signed
}

fn next_submission(site: &Site, scene: &Scene) -> Signed {
    describe(site, scene, "Zentrava", None);
    says(site, "Halvorix");
    site.fill_in("party", "0");
    site.fill_in("end-client", "none");
    anonymize(site, "Zentrava");
    leave(site, "anonymize", "About this work");
    consent(site);
    sign(site, [4, 12, 450])
}

/// Signs a draft that a portal prepared from the files of the last submission, and returns to the portal.
/// A legal hold keeps its originals. Returns its ID.
fn prepared_submission(site: &Site, scene: &Scene) -> String {
    fs::write(scene.path("request.txt"), "Please advise Zentrava on the lease.").unwrap();
    let portal = format!("{}/log?job=7", site.url);
    let list = format!(
        "External ID,Email,Title,Request,Deliverable,Return URL\n\
         7,cara@example.org,Lease memo,request.txt,Zentrava memo.docx;budget.xlsx,{portal}\n"
    );
    let imported = crate::cli::portal::import(scene, &list).exits(DONE).json();
    site.go("/submissions");
    says(site, "Waiting for your signature");
    site.is_sound("submissions-prepared");
    site.press("#prepared a", "Describe the work");
    let link = imported["rows"][0]["signing_url"].as_str().unwrap();
    assert_eq!(link, format!("{}{}", scene.url(), site.browser.text("return location.pathname")));
    is_loaded(site);
    site.browser.run(COUNT);
    says(site, "budget.xlsx");
    site.browser.wait("return document.getElementById('request').value.includes('the lease')");
    site.fill_in("hours", "2");
    site.fill_in("party", "0");
    site.fill_in("end-client", "none");
    anonymize(site, "Zentrava");
    leave(site, "anonymize", "About this work");
    consent(site);
    scene.join("pilot", "legal", "lena");
    let place = ["hold", "place", "--program", "pilot", "--everything", "--preserve-only", "--yes"];
    let matter = ["--matter", "A v. B", "--authority", "A letter of 2 February."];
    scene.run("lena", &[&place[..], &matter].concat()).exits(DONE);
    site.keys("#sign", ENTER);
    site.browser.wait(&format!("return location.href === {}", json!(portal)));
    assert_eq!(crate::cli::portal::import(scene, &list).json()["rows"][0]["status"], "submitted");
    imported["rows"][0]["draft"].as_str().unwrap().to_owned()
}

/// The name and content of a file, and of everything in it if it is a ZIP archive, in lower case.
fn text_of(name: &str, bytes: &[u8]) -> String {
    let mut text = format!("{name}\n{}\n", String::from_utf8_lossy(bytes)).to_lowercase();
    if let Ok(mut archive) = zip::ZipArchive::new(Cursor::new(bytes)) {
        for index in 0..archive.len() {
            let mut content = Vec::new();
            archive.by_index(index).unwrap().read_to_end(&mut content).unwrap();
            text += &text_of("", &content);
        }
    }
    text
}

#[test]
fn two_submissions_with_client_names_are_cleared_and_released_without_them() {
    let scene = Scene::scanning(&[]);
    scene.open("pilot", "reviewed");
    for (role, name) in [("reviewer", "rosa"), ("admin", "eve"), ("consumer", "lab")] {
        scene.join("pilot", role, name);
    }
    let person = ["--name", "Cara Mendes", "--email", "cara@example.org"];
    let invite = [&["invite", "--program", "pilot", "--role", "contractor"], &person[..]].concat();
    let invited = scene.run("admin", &invite).exits(DONE).json();
    let site = Site::with_passkeys(&scene);
    site.enroll(invited["link"].as_str().unwrap());

    let signed = [first_submission(&site, &scene), next_submission(&site, &scene)];
    for Signed { id, .. } in &signed {
        let custody =
            || scene.run("rosa", &["custody", id, "--purpose", "review"]).exits(DONE).json();
        let summary = |kind: &str| {
            let events = custody()["events"].as_array().unwrap().clone();
            events.iter().find(|it| it["kind"] == kind).map(|it| it["summary"].to_string())
        };
        let scan = until("the service's scan", || summary("scan"));
        assert!(scan.contains("\"same\""), "the service compares the signed report: {scan}");
        let check = summary("redaction-check").unwrap();
        for fact in ["comments: removed", "tracked-changes: removed", "organisation-name"] {
            assert!(check.contains(fact), "{fact}: {check}");
        }
        accept(&scene, "rosa", id);
        until("cleared", || (custody()["submission"]["state"] == "cleared").then_some(()));
    }

    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "1"];
    scene.run("eve", &create).exits(DONE);
    let export = ["release", "export", "pilot", "1", &scene.at("release")];
    let exported = scene.run("lab", &export).exits(DONE).json();
    assert_eq!(exported["report"]["release_facts"][0]["signed_by_contractor"], 2, "{exported}");
    let folder = scene.path("release");
    let read = |name: &String| text_of(name, &fs::read(folder.join(name)).unwrap());
    let release: String = names(&folder).iter().map(read).collect();
    assert!(release.matches("for three years").count() >= 2, "the memos are in the release");
    let log = scene.service.operators_log().to_lowercase();
    for word in CONFIDENTIAL {
        assert!(!release.contains(word) && !log.contains(word), "{word} has leaked");
    }
    // The memos have a client's name in two runs.
    assert!(!release.contains("we advise quil") && !release.contains("we advise zent"));

    for Signed { id, files } in &signed {
        let released = names(&folder.join("submissions").join(id));
        assert_eq!(Vec::from_iter(files.keys().cloned()), released);
        for (path, is_marked) in files {
            let text = read(&format!("submissions/{id}/{path}"));
            let is_typed = text.contains("please advise") || text.contains("gives a reason");
            assert_eq!(*is_marked, is_typed, "{path}");
        }
    }
    for path in ["request/prompt/request.txt", "request/rubric/criteria.txt"] {
        assert_eq!(signed[0].files.get(path), Some(&true), "{path}");
    }
    for answer in PRIVATE {
        assert!(!release.contains(answer), "{answer} is in the release");
    }

    let prepared = prepared_submission(&site, &scene);
    for (id, omits) in [(&signed[0].id, false), (&prepared, true)] {
        let export = ["export", id, "--natives", "--out", &scene.at(&format!("{id}.zip"))];
        assert_eq!(scene.run("lena", &export).exits(DONE).json()["omits_originals"], omits);
    }
}

#[test]
fn only_contractors_submit_work_and_amend_their_own() {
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
