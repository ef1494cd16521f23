//! Objecting, from the start page to the page of the case.

use std::path::Path;

use serde_json::json;

use super::Site;
use crate::cli::{review::reviewed_program, scene::Scene, support::DONE, takedown::until};

const TAB: char = '\u{e004}';
const ENTER: char = '\u{e007}';
const SPACE: char = '\u{e00d}';
/// What would run if anything typed became markup.
const HOSTILE: &str = "\"><img src=x onerror=\"document.title='owned'\"><script>document.title='owned'</script>{{7*7}}'";

const WHAT: &str = "Which content is affected?";
const WHY: &str = "Why should it be removed?";
const FIND: &str = "Help us find the content";
const WHO: &str = "Your details";
const CONTACT: &str = "How can we contact you?";
const SIGN: &str = "Declarations";

/// Goes on to the next question.
fn go_on(site: &Site, question: &str, next: &str) {
    site.press(&format!("#{question} > a.button"), next);
}

/// From the start page to the answers, all of them hostile.
fn fill_in(site: &Site) {
    let browser = &site.browser;
    site.go("/");
    site.press("main a[href='/notices/new']", "Request a takedown or erasure");
    site.press("a[href='/notices/new/dsa-notice']", WHAT);
    browser.write("#material", HOSTILE);
    go_on(site, "what", WHY);
    browser.write("#explanation", HOSTILE);
    go_on(site, "why", FIND);
    // A file that is gone before it was read is spoken of, and stops nothing.
    browser.run("File.prototype.arrayBuffer = () => Promise.reject(new Error('gone'))");
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    browser.choose("#find input[type=file]", &file);
    browser.wait("return document.querySelector('#find p.fault[role=alert]').textContent !== ''");
    assert!(!site.words().contains("Computing hashes …"), "{}", site.words());
    browser.run("delete File.prototype.arrayBuffer");
    for field in ["employer", "work-title", "excerpt", "submission", "attachment"] {
        browser.write(&format!("#{field}"), HOSTILE);
    }
    go_on(site, "find", WHO);
    browser.write("#claimant", HOSTILE);
    go_on(site, "who", CONTACT);
    browser.write("#contact-email", "ann@example.org");
    go_on(site, "contact", SIGN);
    browser.click("#good-faith");
}

/// The case page of a notice that is filled in.
fn send(site: &Site) -> String {
    site.press("button[value=check]", "Check your answers");
    site.press("button[value=send]", "Your notice has been received");
    let link = site.browser.text("return document.getElementById('link').href");
    site.press("main a.button", "Your case");
    link
}

#[test]
fn whoever_objects_is_led_to_the_page_of_their_case() {
    let scene = Scene::new();
    let site = Site::of(&scene);
    let browser = &site.browser;
    fill_in(&site);
    site.is_sound("notice-sign");
    site.press("button[value=check]", "Check your answers");
    let answers = browser.text("return document.querySelector('.answers').innerText");
    assert_eq!(answers.matches(HOSTILE).count(), 8, "{answers}");
    site.is_sound("notice-check");

    // Back and forth, and nothing is lost.
    site.press("a[href='#claimant']", WHO);
    browser.back();
    site.shows("Check your answers");
    site.press("a[href='#claimant']", WHO);
    assert_eq!(browser.run("return document.activeElement.id"), json!("claimant"));
    assert_eq!(browser.text("return document.getElementById('claimant').value"), HOSTILE);
    browser.run("document.getElementById('claimant').value = 'Ann Example'");
    go_on(&site, "who", CONTACT);
    go_on(&site, "contact", SIGN);
    let link = send(&site);
    // The service confirms it within a second or two, and nothing changes by itself from then on.
    until("a confirmation", || {
        browser.open(&link);
        site.shows("Your case");
        site.words().contains("Acknowledged").then_some(())
    });
    site.is_sound("case");
    assert!(link.starts_with(&format!("{}/notices/", scene.url())), "{link}");
    let followed =
        crate::cli::support::attestry(&["--json", "notice", "follow", &link]).exits(DONE).json();
    assert_eq!(followed["class"], "illegal-content", "{followed}");
    assert_ne!(browser.text("return document.title"), "owned");

    // The same again is refused, and what was typed stays.
    site.go("/register");
    site.shows("Takedown register");
    assert!(site.words().contains("Illegal content"), "{}", site.words());
    assert!(!site.words().contains("Ann Example"));
    site.is_sound("register-cases");
    site.proves("main .cards a[href^='/log/']");

    browser.open(&link);
    site.shows("Your case");
    browser.run("document.querySelector('details:last-of-type').open = true");
    site.press("button.warn", "Your case");
    browser.wait("return document.getElementById('said') !== null");
    assert!(site.words().contains("You withdrew your notice"), "{}", site.words());
    site.is_sound("case-withdrawn");
}

#[test]
fn a_question_is_left_only_when_it_is_answered_and_the_service_says_so_too() {
    let scene = Scene::new();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.go("/notices/new/dmca-notice");
    site.shows(WHAT);
    browser.click("#what > a.button");
    browser.wait("return document.activeElement.matches('.summary')");
    site.shows(WHAT);
    assert!(site.words().contains("Complete this field: The copyrighted work"), "{}", site.words());
    site.is_sound("notice-missing");

    // Without scripts the answers are judged when they are sent.
    browser.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true }));
    site.go("/notices/new/dmca-notice");
    site.shows(WHAT);
    browser.write("#work", "A song.");
    go_on(&site, "what", FIND);
    go_on(&site, "find", WHO);
    go_on(&site, "who", CONTACT);
    browser.write("#contact-email", "nobody");
    go_on(&site, "contact", SIGN);
    site.press("button[value=check]", "Some answers need your attention");
    site.refused(422, "/notices/new/dmca-notice");
    let faults = "return [...document.querySelectorAll('.summary a')].map(it => it.hash)";
    let expected = json!([
        "#material",
        "#claimant",
        "#contact-email",
        "#good-faith",
        "#accuracy",
        "#signature"
    ]);
    assert_eq!(browser.run(faults), expected);
    site.press("a[href='#material']", WHAT);
    assert_eq!(browser.run("return document.activeElement.id"), json!("material"));
    assert_eq!(browser.text("return document.getElementById('work').value"), "A song.");
    browser.write("#material", "It is in what was handed in.");
    browser.run("return document.getElementById('contact-email').value = 'ann@example.org'");
    go_on(&site, "what", FIND);
    go_on(&site, "find", WHO);
    browser.write("#claimant", "Ann Example");
    go_on(&site, "who", CONTACT);
    go_on(&site, "contact", SIGN);
    browser.click("#good-faith");
    browser.click("#accuracy");
    browser.write("#signature", "Ann Example");
    send(&site);
    assert!(site.words().contains("Copyright"), "{}", site.words());
}

#[test]
fn the_keyboard_is_enough() {
    let scene = Scene::new();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.go("/notices/new/dsa-notice");
    site.shows(WHAT);
    let until = |id: &str| {
        let script = "return document.activeElement.id || document.activeElement.value || ''";
        for _ in 0..30 {
            if browser.text(script) == id {
                return;
            }
            browser.press(&TAB.to_string());
        }
        panic!("{id} is not reached: {}", site.words());
    };
    let go_on = |next: &str| {
        let script = "return document.activeElement.matches('.question > a.button')";
        while browser.run(script) != json!(true) {
            browser.press(&TAB.to_string());
        }
        browser.press(&ENTER.to_string());
        site.shows(next);
    };
    until("material");
    browser.press("A letter.");
    go_on(WHY);
    until("explanation");
    browser.press("It is mine.");
    go_on(FIND);
    go_on(WHO);
    until("claimant");
    // Enter in a line goes on.
    browser.press(&format!("Ann{ENTER}"));
    site.shows(CONTACT);
    until("contact-email");
    browser.press(&format!("ann@example.org{ENTER}"));
    site.shows(SIGN);
    until("good-faith");
    browser.press(&SPACE.to_string());
    until("check");
    browser.press(&ENTER.to_string());
    site.shows("Check your answers");
    until("send");
    browser.press(&ENTER.to_string());
    site.shows("Your notice has been received");
    site.is_sound("notice-received");
}

#[test]
fn an_officer_asks_and_is_answered_on_the_page() {
    let scene = reviewed_program();
    scene.join("operations", "legal", "olga");
    let site = Site::of(&scene);
    fill_in(&site);
    let link = send(&site);
    let case = site.browser.text("return document.querySelector('.caption code').textContent");
    until("an acknowledgement", || {
        let shown = scene.run("olga", &["case", "show", &case]).exits(DONE).json();
        (shown["case"]["state"] == "acknowledged").then_some(())
    });
    let asked = "Which <b>letter</b> do you mean?";
    let command =
        ["case", "step", &case, "needs-info", "--reason", "form-incomplete", "--yes", "--because"];
    let said = scene.run("olga", &[&command[..], &[asked]].concat());
    said.exits(DONE);
    site.browser.open(&link);
    site.shows("Your case");
    assert!(site.words().contains(asked), "{}", site.words());
    site.is_sound("case-asked");
    site.press(".ask button", "Your case");
    site.browser.wait("return document.querySelector('.summary') !== null");
    site.refused(400, link.strip_prefix(&scene.url()).unwrap());
    site.browser.write("#text", HOSTILE);
    site.press(".ask button", "Your case");
    site.browser.wait("return document.getElementById('said') !== null");
    assert!(site.words().contains("You answered"), "{}", site.words());
    site.is_quiet("case-answered");
    std::fs::write(scene.path("letter.html"), HOSTILE).unwrap();
    site.browser.click("summary");
    site.browser.choose("#file", &scene.path("letter.html"));
    site.is_sound("case-attach");
    site.press("form[enctype] button", "Your case");
    site.browser.wait("return document.body.innerText.includes('You uploaded a file')");
    officers_read_it(&scene, &site, &case);
    what_was_told_by_telephone_is_entered(&site);
}

/// All of it is on the officers' board, as text.
fn officers_read_it(scene: &Scene, site: &Site, case: &str) {
    site.sign_in("/cases", &scene.key("olga"));
    site.shows("Cases");
    site.is_sound("cases");
    let title = "Illegal content: notice under the Digital Services Act";
    site.press(&format!("a[href='/cases/{case}']"), title);
    assert_eq!(site.words().matches(HOSTILE).count(), 11, "{}", site.words());
    site.is_sound("office-case");
    let saved = "return fetch(document.querySelector('a[download]').href).then(async it =>\
                 [it.status, it.headers.get('content-disposition'), await it.text()])";
    let expected = json!([200, "attachment; filename=\"letter.html\"", HOSTILE]);
    assert_eq!(site.browser.run(saved), expected);
    assert_eq!(site.browser.text("return document.title"), format!("{title} – Attestry"));
}

/// Somebody called: the officer who is signed in writes down what they said, and has the link for them.
fn what_was_told_by_telephone_is_entered(site: &Site) {
    let browser = &site.browser;
    site.go("/cases");
    site.shows("Cases");
    site.press("a[href='/cases/new']", "Record a notice received by other means");
    site.is_sound("enter-grounds");
    site.press("a[href='/cases/new/gdpr-erasure']", "Personal data: erasure under the GDPR");
    browser.write("#claimant", HOSTILE);
    browser.write("#contact-email", "nobody");
    browser.click("main form button");
    browser.wait("return document.querySelector('.summary a')?.hash === '#contact-email'");
    site.refused(422, "/cases/new/gdpr-erasure");
    site.is_sound("enter-faulty");
    browser.run("document.getElementById('contact-email').value = ''");
    browser.click("main form button");
    browser.wait("return document.body.innerText.includes('Select how the notice was received')");
    site.refused(422, "/cases/new/gdpr-erasure");
    assert_eq!(browser.text("return document.getElementById('claimant').value"), HOSTILE);
    browser.click("#came-telephone");
    browser.run("document.getElementById('arrived').value = '2026-01-02'");
    site.is_sound("enter");
    browser.click("main form button");
    browser.wait("return document.getElementById('link') !== null");
    let words = site.words();
    for said in ["By telephone", "2026-01-02", "olga", HOSTILE, "Ground for erasure"] {
        assert!(words.contains(said), "{said}: {words}");
    }
    site.is_sound("office-case-entered");
    browser.open(&browser.text("return document.getElementById('link').textContent"));
    site.shows("Your case");
    assert_ne!(browser.text("return document.title"), "owned");
}
