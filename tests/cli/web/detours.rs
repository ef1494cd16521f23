//! Officers who look something up in the middle of a form, or come back after their session, by the keyboard alone.

use serde_json::json;

use super::{ENTER, Site, members::KEYS_KEPT, submit::says};
use crate::cli::{
    support::DONE,
    takedown::{office_with_work, until},
};

#[test]
fn what_is_written_outlives_a_search() {
    let (scene, id) = office_with_work();
    let letter = scene.at("letter.txt");
    std::fs::write(&letter, "That memo is ours.\n").unwrap();
    let opened =
        scene.run("lena", &["case", "open", "--received", &letter, "--ground", "dmca-notice"]);
    let case = opened.exits(DONE).json()["case"].as_str().unwrap().to_owned();
    let comes_to = |state: &str| {
        let shown = || scene.run("lena", &["case", "show", &case]).exits(DONE).json();
        until(state, || Some(shown()).filter(|shown| shown["case"]["state"] == state))
    };
    comes_to("acknowledged");
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(&format!("/cases/{case}/steps/triaged"), &scene.key("lena"));
    site.shows("Start triage");
    site.fill_in("reason", "content-identified");
    site.fill_in("text", "It is their memo.");
    site.keys("#supporting > summary", ENTER);
    site.fill_in("evidence", "none");

    // The session is over meanwhile, and the key goes with it.
    site.end_session();
    site.enter("main a[href$='#search']", "Sign in");
    until("no key is left", || (browser.run(KEYS_KEPT) == json!([])).then_some(()));
    browser.wait("return document.getElementById('sign-in').dataset.ready === 'yes'");
    browser.choose("#key-file", scene.key("lena").as_ref());
    site.shows("Copyright: notice under the DMCA");
    site.keys("#words", &format!("mail.txt{ENTER}"));
    says(&site, &id);
    site.fill_in("concerned", &id);
    site.is_sound("search-in-case");
    site.keys("#words", &format!("nowhere{ENTER}"));
    says(&site, "No submissions found");
    site.enter("button[value=triaged]", "Start triage");
    let typed = "return ['#text', '#choice [name=concerned]:checked'].map(it => document.querySelector(it).value)";
    assert_eq!(browser.run(typed), json!(["It is their memo.", id]));

    // What cannot be used is one key away.
    site.keys("main form button", ENTER);
    says(&site, "Enter one SHA-256 hash per line");
    site.refused(400, &format!("/cases/{case}/steps/triaged"));
    site.is_sound("office-step-faulty");
    site.keys("#mend", ENTER);
    browser.wait("return document.activeElement.id === 'evidence'");
    browser.run("document.activeElement.value = ''");
    site.enter("main form button", "Review and sign");
    browser.wait("return !document.getElementById('sign').disabled");
    // Whoever finds the page open after the session signs nothing without the key file.
    site.end_session();
    site.keys("#sign", ENTER);
    browser.wait("return !document.getElementById('key-needed').hidden");
    browser.choose("#key-file", scene.key("lena").as_ref());
    browser.wait("return !document.getElementById('sign').disabled");
    site.keys("#sign", ENTER);
    assert!(comes_to("triaged").to_string().contains(&id));
}
