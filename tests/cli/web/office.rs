//! Legal officers: from a case to the signed steps in it, searching, records, holds; and what whoever
//! submitted the content says against it.

use std::{path::Path, process::Command};

use attestry_proof::hash::Hash;
use serde_json::json;

use super::{ENTER, START, Site};
use crate::cli::{
    scene::Scene,
    support::{DONE, REFUSED},
    takedown::{office, office_with_work, until},
};

/// What would run if anything typed became markup.
const HOSTILE: &str = "<img src=x onerror=\"document.title='owned'\">\"'&{{7*7}}";
const WITHDRAWAL: &str = "Consent withdrawal by the contractor";

/// Reads what there is to sign, signs it with the key of the session, and goes on to `next`.
pub fn sign(site: &Site, next: &str) {
    site.shows("Review and sign");
    site.browser.wait("return document.getElementById('to-sign').dataset.ready === 'yes'");
    let is_in_dialog =
        site.browser.run("return document.querySelector('#action[open]') !== null") == json!(true);
    site.browser.click("#sign");
    if is_in_dialog {
        site.browser.wait("return !document.getElementById('action') && !document.getElementById('recorded').hidden");
        return site.shows(next);
    }
    site.browser.wait("return !document.getElementById('done').hidden");
    site.shows("Recorded in the log");
    site.press("#done a.button", next);
}

/// Whoever is signed in leaves, and somebody else opens a page.
pub fn change_to(site: &Site, scene: &Scene, member: &str, path: &str) {
    site.press(".top form[action='/sign-out'] button", START);
    site.sign_in(path, &scene.key(member));
}

/// The case that a withdrawal opens, once it is confirmed.
fn withdrawn(scene: &Scene, submission: &str) -> String {
    scene.run("cara", &["withdraw", submission, "--erase", "--yes"]).exits(DONE);
    until("a case", || {
        let listed = scene.run("lena", &["case", "list"]).exits(DONE).json();
        let found = &listed["cases"][0];
        (found["state"] == "acknowledged").then(|| found["id"].as_str().unwrap().to_owned())
    })
}

fn step(site: &Site, to: &str, title: &str) {
    let link = format!("main a[href$='/steps/{to}']");
    site.browser.run(&format!(
        "document.querySelector({}).closest('details')?.toggleAttribute('open', true)",
        json!(link)
    ));
    site.press(&link, title);
    site.browser.click("input[name=reason]");
}

/// Somebody wrote a letter about much: the officer who is signed in says why it takes longer.
fn more_time_is_taken_once(site: &Site, scene: &Scene) {
    const ERASURE: &str = "Personal data: erasure under the GDPR";
    let letter = scene.at("letter.txt");
    std::fs::write(&letter, "Erase everything about me.\n").unwrap();
    let open = ["case", "open", "--received", &letter, "--ground", "gdpr-erasure"];
    let opened = scene.run("lena", &open).exits(DONE).json();
    let case = opened["case"].as_str().unwrap();
    until("acknowledged", || {
        let shown = scene.run("lena", &["case", "show", case]).exits(DONE).json();
        (shown["case"]["state"] == "acknowledged").then_some(())
    });
    site.go(&format!("/cases/{case}"));
    site.shows(ERASURE);
    site.browser.click(".clocks details.more > summary"); // A letter without an address: nobody but the officer can tell them.
    assert!(site.words().contains("Notify them of your reason yourself"), "{}", site.words());
    site.browser.write("#longer-answer", HOSTILE);
    site.is_sound("office-longer");
    site.browser.click("form[action$='/extension'] button");
    sign(site, ERASURE);
    assert!(site.words().contains("Deadline extended"), "{}", site.words());
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    let again = ["case", "extend", case, "--because", "More.", "--yes"];
    scene.run("lena", &again).exits(REFUSED);
}

/// The session of whoever writes the reasons is over, then they sign out in another tab, and then they think again
/// before they sign.
fn nothing_typed_is_lost(site: &Site, scene: &Scene) {
    let browser = &site.browser;
    let is_there = || {
        site.shows("Uphold");
        let typed = "return [document.getElementById('text').value, document.querySelector('[name=reason]').checked]";
        assert_eq!(browser.run(typed), json!([HOSTILE, true]));
    };
    for leave in [Site::end_session, Site::sign_out_beside] {
        leave(site);
        browser.click("main form button");
        site.shows("Sign in");
        assert!(site.words().contains("Your entries have been saved"), "{}", site.words());
        browser.wait("return document.getElementById('sign-in').dataset.ready === 'yes'");
        browser.choose("#key-file", Path::new(&scene.key("lena")));
        is_there();
    }
    site.press("main form button", "Review and sign");
    assert!(site.words().contains(WITHDRAWAL), "{}", site.words());
    assert_eq!(
        browser.run("return document.querySelectorAll('.statement > .facts code').length"),
        0
    );
    site.press("#change", "Uphold");
    is_there();
    browser.click("main form button");
}

#[test]
fn two_officers_decide_a_case_and_nobody_alone() {
    let (scene, id) = office_with_work();
    let site = Site::of(&scene);
    let case = withdrawn(&scene, &id);
    site.sign_in("/cases", &scene.key("lena"));
    site.shows("Cases");
    more_time_is_taken_once(&site, &scene);
    site.go("/cases");
    site.shows("Cases");
    site.press(&format!("tbody a[href='/cases/{case}']"), WITHDRAWAL);
    site.is_sound("office-case");
    step(&site, "triaged", "Start triage");
    assert!(
        site.browser
            .text("return document.querySelector('[name=concerned]:checked').value")
            .contains(&id)
    );
    site.is_sound("office-step");
    site.press("main form button", "Review and sign");
    site.is_sound("office-sign");
    sign(&site, WITHDRAWAL);
    // Somebody else is faster: what was written is still there.
    step(&site, "quarantined", "Quarantine content");
    site.browser.write("#text", HOSTILE);
    let faster = ["case", "step", &case, "quarantined", "--reason", "content-locked", "--yes"];
    scene.run("leo", &faster).exits(DONE);
    site.browser.click("main form button");
    site.shows(WITHDRAWAL);
    site.refused(404, &format!("/cases/{case}/steps/quarantined"));
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    site.is_sound("office-overtaken");
    step(&site, "reviewing", "Start review");
    site.browser.click("main form button");
    sign(&site, WITHDRAWAL);
    step(&site, "upheld", "Uphold");
    site.browser.write("#text", HOSTILE);
    nothing_typed_is_lost(&site, &scene);
    sign(&site, WITHDRAWAL);
    site.browser.click("#history > summary");
    assert!(site.words().contains(HOSTILE), "{}", site.words());

    // Whoever decided cannot destroy alone, and what was typed stays.
    step(&site, "remediating", "Erase content");
    site.browser.write("#text", HOSTILE);
    site.browser.click("main form button");
    site.browser.wait("return document.querySelector('.summary') !== null");
    site.refused(409, &format!("/cases/{case}/steps/remediating"));
    assert!(site.words().contains("A second legal officer must approve"), "{}", site.words());
    assert_eq!(site.browser.text("return document.getElementById('text').value"), HOSTILE);
    site.is_sound("office-step-refused");
    site.go(&format!("/cases/{case}"));
    site.shows(WITHDRAWAL);
    assert!(!site.words().contains("Your approval is needed"), "{}", site.words());

    change_to(&site, &scene, "leo", &format!("/cases/{case}"));
    site.shows(WITHDRAWAL);
    assert!(site.words().contains("Your approval is needed"), "{}", site.words());
    site.browser.write("#note", HOSTILE);
    site.is_sound("office-approve");
    site.keys("form[action$='/approval'] button", ENTER);
    another_language_leads_back(&site);
    sign(&site, WITHDRAWAL);
    assert!(site.words().contains("You have approved erasure."), "{}", site.words());
    step(&site, "remediating", "Erase content");
    site.browser.click("main form button");
    sign(&site, WITHDRAWAL);
    until("erased", || {
        let shown = scene.run("lena", &["case", "show", &case]).exits(DONE).json();
        (shown["erased"] == 1).then_some(())
    });
    assert_ne!(site.browser.text("return document.title"), "owned");
    others_are_told_whose_it_is(&site, &scene, &case);
}

/// A confirmation that is closed signs nothing, and another language leads to the case.
fn another_language_leads_back(site: &Site) {
    site.shows("Review and sign");
    site.press("#action .close", WITHDRAWAL);
    for (language, title) in
        [("de", "Widerruf der Einwilligung durch den Auftragnehmer"), ("en", WITHDRAWAL)]
    {
        site.browser.click(&format!("button[value={language}]"));
        site.browser.wait(&format!("return document.documentElement.lang === '{language}'"));
        site.shows(title);
    }
    site.browser.write("#note", HOSTILE);
    site.browser.click("form[action$='/approval'] button");
}

/// Officers of the service see that there is a case, and nothing leads them where they are refused.
fn others_are_told_whose_it_is(site: &Site, scene: &Scene, case: &str) {
    scene.join("operations", "legal", "olga");
    change_to(site, scene, "olga", "/cases");
    site.shows("Cases");
    site.go("/cases?show=all");
    let words = site.words();
    assert!(words.contains(case) && words.contains("Program pilot"), "{words}");
    let links = format!("return document.querySelectorAll('a[href=\"/cases/{case}\"]').length");
    assert_eq!(site.browser.run(&links), json!(0));
}

#[test]
fn pages_of_officers_are_for_nobody_else() {
    let scene = office();
    let site = Site::of(&scene);
    site.go("/search");
    site.shows("Sign in");
    site.sign_in("/search", &scene.key("cara"));
    site.shows("You do not have access");
    site.refused(403, "/search");
    for path in ["/cases", "/holds/new", "/review"] {
        site.keeps_out(403, path);
    }
    let links = "return document.querySelectorAll('.top a[href=\"/cases\"], .top a[href=\"/review\"]').length";
    assert_eq!(site.browser.run(links), json!(0));
    change_to(&site, &scene, "rosa", "/review");
    site.shows("Review queue");
    site.keeps_out(403, "/search");
    // A form that another page sends does nothing.
    change_to(&site, &scene, "lena", "/search");
    site.shows("Search");
    let sent = "return fetch('/search', { method: 'POST', body: new URLSearchParams({ words: 'mail' }) })\
                .then(it => it.status)";
    assert_eq!(site.browser.run(sent), json!(403));
    site.refused(403, "/search");
    // Whoever comes back to what was found has their words again, and is not asked to send them twice.
    site.browser.write("#words", HOSTILE);
    site.browser.click("main form button");
    site.browser.wait("return document.getElementById('found') !== null");
    site.press("a[href='/holds']", "Legal holds");
    site.browser.back();
    site.shows("Search");
    assert_eq!(site.browser.text("return document.getElementById('words').value"), HOSTILE);
}

#[test]
fn whoever_submitted_it_objects_in_the_browser() {
    let (scene, id) = office_with_work();
    let site = Site::of(&scene);
    let letter = scene.at("letter.txt");
    std::fs::write(&letter, "That report is ours.\n").unwrap();
    let open = ["case", "open", "--received", &letter, "--ground", "dmca-notice"];
    let opened = scene.run("lena", &open).exits(DONE).json();
    let case = opened["case"].as_str().unwrap();
    until("acknowledged", || {
        let shown = scene.run("lena", &["case", "show", case]).exits(DONE).json();
        (shown["case"]["state"] == "acknowledged").then_some(())
    });
    let (concerns, because) = (format!("--concerns={id}"), format!("--because={HOSTILE}"));
    let steps: [(&str, &str, &[&str]); 4] = [
        ("triaged", "content-identified", &[&concerns]),
        ("quarantined", "content-locked", &[]),
        ("reviewing", "review-begun", &[]),
        ("upheld", "infringement-shown", &[&because]),
    ];
    for (to, reason, more) in steps {
        let step = ["case", "step", case, to, "--reason", reason, "--yes"];
        scene.run("lena", &[&step[..], more].concat()).exits(DONE);
    }

    site.sign_in(&format!("/submissions/{id}"), &scene.key("cara"));
    site.shows("Your submission");
    assert!(site.words().contains("Your files are restricted"), "{}", site.words());
    site.press("main a[href*='/cases/']", "File a counter-notice");
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    site.is_sound("object");
    site.browser.click("main form button");
    site.browser.wait("return document.querySelector('.summary') !== null");
    let place = format!("/submissions/{id}/cases/{case}");
    site.refused(422, &place);
    assert!(site.words().contains("Some answers need your attention"), "{}", site.words());
    site.is_sound("object-faulty");
    for field in ["signature", "material", "claimant", "contact-address", "contact-telephone"] {
        site.browser.write(&format!("#{field}"), HOSTILE);
    }
    for field in ["mistake", "jurisdiction"] {
        site.browser.click(&format!("#{field}"));
    }
    site.browser.click("main form button");
    sign(&site, "Your submission");
    until("countered", || {
        let shown = scene.run("lena", &["case", "show", case]).exits(DONE).json();
        (shown["case"]["state"] == "countered").then_some(())
    });
    // Heard once, nobody objects again.
    site.keeps_out(404, &place);
}

#[test]
fn a_hold_can_be_on_the_work_of_somebody_who_left() {
    let scene = office();
    let site = Site::of(&scene);
    let browser = &site.browser;
    let cara = scene.thumbprint("cara");
    scene.run("cara", &["key", "revoke", &cara, "--reason", "left-program"]).exits(DONE);
    site.sign_in("/holds/new", &scene.key("lena"));
    site.shows("Place a legal hold");
    let offered = format!(
        "const of = name => document.querySelectorAll(`${{name}}[value='{cara}']`).length;\
         return [of('#contractor option'), of('input')]"
    );
    assert_eq!(browser.run(&offered), json!([1, 0]));
    browser.write("#matter", "A v. B");
    browser.write("#authority", "A letter.");
    browser.click("#covers-contractor");
    // By name, as in a program that has too many members for a list.
    browser.run("document.getElementById('contractor').selectedOptions[0].value = 'Cara'");
    browser.click("main form button");
    sign(&site, "Legal hold");
    assert!(site.words().contains("cara"), "{}", site.words());
    // Their name is not erased until it ends.
    let forget = format!("/program/members/{cara}/forget");
    site.go(&forget);
    site.shows("Erase personal details");
    browser.click("#sure");
    browser.click("main form button");
    browser.wait("return document.querySelector('.summary') !== null");
    site.refused(409, &forget);
    assert!(site.words().contains("work is on legal hold"), "{}", site.words());

    // Whoever is in no office finds the holds that name them, too.
    change_to(&site, &scene, "rosa", "/review");
    site.shows("Review queue");
    site.press("a[href='/holds']", "Legal holds");
    assert!(site.words().contains("You are not a custodian of any legal hold"), "{}", site.words());
}

/// Where work stands, and the days on which it came, are enough to find it. Ends where it is found.
fn it_is_found_by_state_and_day(site: &Site, id: &str) {
    for (state, from, until, is_found) in [
        ("cleared", "2026-01-01", "", false),
        ("attested", "2999-01-01", "", false),
        ("attested", "", "2026-01-01", false),
        ("attested", "2026-01-01", "2999-01-01", true),
    ] {
        site.go("/search");
        let fill_in = format!(
            "const fields = {{ state: '{state}', from: '{from}', until: '{until}' }};\
             for (const name in fields) document.getElementById(name).value = fields[name]"
        );
        site.browser.run(&fill_in);
        site.browser.click("main form button");
        site.browser.wait("return document.getElementById('found') !== null");
        let words = site.words();
        assert_eq!(words.contains(id), is_found, "{state} {from} {until}: {words}");
        assert_eq!(words.contains("No submissions found"), !is_found, "{words}");
        assert!(words.contains("Programs other than pilot."), "{words}");
    }
    site.is_sound("search-found");
}

/// By a name, whatever its capitals; one that nobody has is spoken of.
fn it_is_found_by_person_file_and_number(site: &Site, id: &str) {
    let browser = &site.browser;
    site.go("/search");
    browser.write("#who", "nobody");
    browser.write("#file", HOSTILE);
    browser.click("main form button");
    browser.wait("return document.querySelector('.summary') !== null");
    site.refused(400, "/search");
    assert!(site.words().contains("No member of this program has this name"), "{}", site.words());
    let typed = "return ['who', 'file'].map(it => document.getElementById(it).value)";
    assert_eq!(browser.run(typed), json!(["nobody", HOSTILE]));
    // What was refused is there to be mended.
    site.go("/search");
    assert_eq!(browser.run(typed), json!(["nobody", HOSTILE]));
    browser.run("for (const it of ['who', 'file']) document.getElementById(it).value = ''");
    browser.write("#who", "Cara");
    browser.click("main form button");
    browser.wait("return document.getElementById('found') !== null");
    assert!(site.words().contains(id), "{}", site.words());

    // By a file, and by its number.
    site.go("/search");
    browser.write("#file", &Hash::of(b"Please write the memo.\n").to_hex());
    browser.click("main form button");
    browser.wait("return document.getElementById('found') !== null");
    assert!(site.words().contains(id), "{}", site.words());
    site.go("/search");
    browser.write("#words", id);
    site.press("main form button", "State your purpose of access");
}

/// By words in a file, and by an uploaded example.
fn it_is_found_by_content(site: &Site, scene: &Scene, id: &str) {
    let browser = &site.browser;
    site.go("/search");
    browser.write("#words", "please write memo");
    browser.click("main form button");
    browser.wait("return document.getElementById('found') !== null");
    assert!(site.words().contains("Please write the memo."), "{}", site.words());
    let example = scene.path("example.txt");
    std::fs::write(&example, "Please write the memo.\n").unwrap();
    site.go("/search");
    browser.choose("#like", &example);
    browser.click("main section form button");
    browser.wait("return document.getElementById('found') !== null");
    let words = site.words();
    assert!(words.contains(id) && words.contains("only exact copies"), "{words}");
}

/// From the record to the files and back, without a list that is for reviewers.
fn its_files_are_looked_at(site: &Site, id: &str) {
    site.press(&format!("main a[href='/review/{id}']"), "Review");
    assert!(site.words().contains("src/main.rs"), "{}", site.words());
    site.press(".back a", "Submission record");
}

/// Whoever needs the record elsewhere takes a pack along, and a certificate with what only they can say.
fn is_taken_along(site: &Site, scene: &Scene) {
    let browser = &site.browser;
    assert_eq!(browser.run("return document.forms.export.checkValidity()"), false);
    browser.click("#for-public");
    let redacted = "const form = document.forms.export;\
                    return fetch(`${form.action}?${new URLSearchParams(new FormData(form))}`)\
                    .then(it => it.text()).then(it => it.includes('\"reader\": \"public\"'))";
    assert_eq!(browser.run(redacted), true);
    let pack = "return fetch(document.querySelector('a[download][href*=\"/pack?\"]').href)\
                .then(it => [it.status, it.headers.get('content-type')])";
    site.press("main a[href$='/certificate']", "Certificate of records");
    assert_eq!(browser.run(pack), json!([200, "application/zip"]));
    let blanks =
        browser.run("return [...document.querySelectorAll('main [type=text]')].map(it => it.id)");
    let blanks = blanks.as_array().unwrap();
    for blank in blanks {
        browser.write(&format!("#{}", blank.as_str().unwrap()), HOSTILE);
    }
    browser.click("#said-3");
    site.is_sound("certificate");
    let made = browser.run(
        "const body = new URLSearchParams(new FormData(document.querySelector('main form')));\
         return fetch(location.href, { method: 'POST', body })\
         .then(it => it.arrayBuffer()).then(it => [...new Uint8Array(it)])",
    );
    let (file, made) = (scene.at("certificate.pdf"), serde_json::from_value::<Vec<u8>>(made));
    std::fs::write(&file, made.unwrap()).unwrap();
    let read = Command::new("pdftotext").args([file.as_str(), "-"]).output().unwrap();
    let text = String::from_utf8(read.stdout).unwrap();
    assert!(!blanks.is_empty() && text.matches("onerror").count() >= blanks.len(), "{text}");
    assert!(text.contains("\u{2611} I am a custodian"), "{text}");
}

fn hostile_words_find_nothing(site: &Site) {
    let browser = &site.browser;
    browser.write("#words", HOSTILE);
    browser.write("#excerpt", HOSTILE);
    browser.click("main form button");
    browser.wait("return document.getElementById('found') !== null");
    assert!(site.words().contains("No submissions found"), "{}", site.words());
    assert_eq!(browser.text("return document.getElementById('excerpt').value"), HOSTILE);
}

#[test]
#[ignore = "takes over a minute"]
fn what_is_found_is_opened_for_a_purpose_taken_along_and_held() {
    let (scene, id) = office_with_work();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in("/search", &scene.key("lena"));
    site.shows("Search");
    site.is_sound("search");
    hostile_words_find_nothing(&site);
    until("found", || {
        site.go("/search");
        browser.write("#words", "mail.txt");
        browser.click("main form:last-of-type button");
        browser.wait("return document.getElementById('found') !== null");
        site.words().contains(&id).then_some(())
    });
    it_is_found_by_content(&site, &scene, &id);
    it_is_found_by_person_file_and_number(&site, &id);
    it_is_found_by_state_and_day(&site, &id);
    site.press(&format!("a[href='/submissions/{id}']"), "State your purpose of access");
    site.is_sound("purpose");
    browser.write("#note", HOSTILE);
    site.press("main form button", "Submission record");
    site.is_sound("record");
    its_files_are_looked_at(&site, &id);
    is_taken_along(&site, &scene);
    let custody = scene.run("leo", &["custody", &id, "--purpose", "legal"]).exits(DONE).json();
    assert!(custody.to_string().contains("onerror"), "the note is no part of the record");

    site.go("/holds");
    site.shows("Legal holds");
    site.press("a[href='/holds/new']", "Place a legal hold");
    site.is_sound("hold-new");
    browser.write("#matter", HOSTILE);
    browser.write("#authority", HOSTILE);
    browser.write("#submissions", "no number");
    browser.click("main form button");
    browser.wait("return document.querySelector('.summary') !== null");
    site.refused(400, "/holds/new");
    an_empty_scope_gets_a_warning(&site);
    browser.write("#submissions", &id);
    browser.click(&format!("input[value='{}']", scene.thumbprint("cara")));
    browser.click("main form button");
    sign(&site, "Legal hold");
    site.is_sound("hold");
    let hold = site.path();
    assert!(site.words().contains(HOSTILE) && site.words().contains("cara"), "{}", site.words());

    change_to(&site, &scene, "cara", "/holds");
    site.shows("Legal holds");
    site.press("main .cards a", "Legal hold");
    site.is_sound("hold-named");
    browser.write("#note", HOSTILE);
    browser.click("button[value=acknowledge]");
    sign(&site, "Legal hold");
    assert!(site.words().contains("Acknowledged"), "{}", site.words());
    assert_eq!(browser.run("return document.getElementById('reason')"), json!(null));
    a_hold_takes_nobodys_right_away(&site, &id);
    change_to(&site, &scene, "lena", &hold);
    site.shows("Legal hold");
    browser.write("#reason", "It is settled.");
    browser.click("button[value=release]");
    sign(&site, "Legal hold");
    assert!(site.words().contains("Released"), "{}", site.words());
    let release = ["hold", "release", hold.rsplit('/').next().unwrap(), "--reason", "x", "--yes"];
    scene.run("lena", &release).exits(REFUSED);
    what_is_found_is_held(&site, &id);
}

/// What is on hold is kept, and whoever handed it in can take consent back all the same.
fn a_hold_takes_nobodys_right_away(site: &Site, id: &str) {
    site.go(&format!("/submissions/{id}/withdraw"));
    site.shows("Withdraw consent");
    site.browser.click("#everything");
    site.press("main form button", "Review and sign");
    // On sign-out, a signing page asks for the stored keys while the session is ending.
    site.press("#change", "Withdraw consent");
}

/// On the form for a hold, which then covers single submissions again.
fn an_empty_scope_gets_a_warning(site: &Site) {
    site.browser.click("#covers-found");
    site.browser.write("#words", HOSTILE);
    site.press("main form button", "Review and sign");
    site.reports("warning", "No submission is in the scope of this legal hold now");
    site.press("#change", "Place a legal hold");
    site.browser.click("#covers-submissions");
    site.browser.run("document.getElementById('submissions').value = ''");
}

fn what_is_found_is_held(site: &Site, id: &str) {
    site.go("/holds/new");
    site.browser.write("#matter", "A v. B");
    site.browser.write("#authority", "A letter.");
    site.browser.click("#covers-found");
    site.browser.write("#words", "mail.txt");
    site.browser.click("main form button");
    sign(site, "Legal hold");
    let words = site.words();
    assert!(words.contains(&id[..8]) && words.contains("mail.txt"), "{words}");
    assert_ne!(site.browser.text("return document.title"), "owned");
}
