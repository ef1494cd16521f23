//! A new administrator, from the checklist to invited contractors; and a reviewer who works through the queue.

use std::fs;

use serde_json::json;

use super::{ENTER, Site};
use crate::cli::{
    invite::write_workbook,
    scene::Scene,
    support::{DONE, attestry},
};

#[test]
fn a_spreadsheet_is_previewed_invited_and_searched() {
    let scene = Scene::new();
    scene.join("main", "admin", "eve");
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in("/dashboard", &scene.key("eve"));
    site.shows("Dashboard");
    let backup = "return document.querySelector('#setup-backup .tag').textContent";
    assert_eq!(browser.text(backup), "To do");
    site.press("main a[href^='/program/import']", "Invite from a spreadsheet");

    let file = scene.path("list.xlsx");
    write_workbook(&file);
    browser.choose("#file", &file);
    browser.click("main form button");
    browser
        .wait("return document.querySelector('.summary')?.innerText.includes('Current, Former')");
    site.refused(400, "/program/import");
    site.is_sound("import");
    browser.write("#sheet", "Current");
    browser.choose("#file", &file);
    site.keys("main form button", ENTER);
    site.shows("Check the invitations");
    let words = site.words();
    for part in ["María José Núñez", "0007", "Enter one e-mail address", "no mail server"] {
        assert!(words.contains(part), "{part}: {words}");
    }
    site.is_sound("import-preview");
    site.press("main form button", "2 invitations created");
    site.is_sound("invited-many");
    scene
        .enroll("maria", &browser.text("return document.querySelector('#links code').textContent"));

    let (data, to, keys) = (scene.at("log"), scene.at("backups"), scene.at("backup-keys"));
    attestry(&["backup", "--data", &data, "--to", &to, "--keys-to", &keys]).exits(DONE);
    site.press("main a[href^='/dashboard']", "Dashboard");
    assert_eq!(browser.text(backup), "Done");
    site.is_sound("dashboard");

    site.press(".top a[href='/program']", "Members");
    site.keys("#query", &format!("BERG{ENTER}"));
    site.shows("Find a person");
    site.is_sound("people");
    site.press("#people button", "1 invitation created");
    scene.enroll("anna", &browser.text("return document.querySelector('#links code').textContent"));
}

#[test]
fn accept_and_next_takes_one_confirmation_for_each_submission() {
    let scene = crate::cli::review::reviewed_program();
    let first = scene.submission_of("cara");
    fs::remove_dir_all(scene.path("cara")).unwrap();
    let second = scene.submission_of("cara");
    let site = Site::of(&scene);
    site.sign_in("/review", &scene.key("rosa"));
    site.shows("Review queue");
    site.press("a[href='/review/next']", "Review");
    for (id, next) in [(&first, "Review"), (&second, "Review queue")] {
        assert_eq!(site.path(), format!("/review/{id}"));
        super::view::shows_text(&site, "Please write the memo.");
        site.keys("#accept [value=accept-next]", ENTER);
        site.browser.wait(&format!("return location.pathname !== '/review/{id}'"));
        site.shows(next);
        assert!(site.words().contains("Your review was signed"), "{}", site.words());
        let custody = scene.run("rosa", &["custody", id, "--purpose", "review"]).exits(DONE).json();
        assert_eq!(custody["submission"]["state"], json!("cleared"));
    }
}
