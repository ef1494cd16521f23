//! The set-up page when things go wrong, and one sign-in for several programs.

use std::{fs, net::TcpListener};

use serde_json::json;

use super::{
    Site,
    passkeys::{PASSPHRASE, ask_for_link, link_for},
    submit::says,
};
use crate::cli::{mail::MailServer, scene::Scene, support::text};

pub(super) const TITLE: &str = "Finance tasks <2027>";
const OPERATIONS: &str = "Service administration";

/// A service that no one has enrolled in, with a mail server.
pub(super) fn new_service() -> (Scene, MailServer) {
    let directory = tempfile::tempdir().unwrap();
    let settings = directory.path().join("mail.toml");
    let post = MailServer::start(&settings);
    (Scene::resumed(directory, vec!["--mail".to_owned(), text(&settings).to_owned()]), post)
}

pub(super) fn open_first_link(site: &Site, scene: &Scene) {
    site.browser.open(scene.service.announced()["admin_link"].as_str().unwrap());
    site.is_ready("first-run");
    site.browser.requests();
}

pub(super) fn introduce(site: &Site) {
    let answers = [
        ("#name", "Ada Okafor"),
        ("#email", "ada@example.org"),
        ("#organization", "Northwind Research"),
        ("#title", TITLE),
    ];
    for (field, answer) in answers {
        site.browser.write(field, answer);
    }
}

/// Fills a row of the team, counted from 1.
pub(super) fn add_colleague(site: &Site, row: usize, name: &str, email: &str) {
    site.browser.write(&format!("#colleagues li:nth-child({row}) [type=text]"), name);
    site.browser.write(&format!("#colleagues li:nth-child({row}) [type=email]"), email);
}

fn is_in(site: &Site, program: &str) {
    let shown = "document.querySelector('.switcher bdi')?.textContent";
    site.browser.wait(&format!(
        "return document.readyState === 'complete' && {shown} === {}",
        json!(program)
    ));
}

/// Opens the switcher, and returns the names of the programs that it offers.
fn other_programs(site: &Site) -> String {
    site.press(".switcher", "Your programs");
    site.is_ready("programs");
    site.browser.text("return [...document.querySelectorAll('[data-program]')].map(it => it.dataset.program).sort().join()")
}

fn switch_to(site: &Site, name: &str, title: &str) {
    other_programs(site);
    site.browser.click(&format!("[data-program={name}]"));
    is_in(site, title);
}

#[test]
fn mistakes_lose_no_answer_and_one_passkey_opens_every_program() {
    let directory = tempfile::tempdir().unwrap();
    let settings = directory.path().join("mail.toml");
    // It hangs up on every connection.
    let broken = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = broken.local_addr().unwrap().port();
    std::thread::spawn(move || broken.incoming().for_each(drop));
    fs::write(
        &settings,
        format!(
            "server = '127.0.0.1'\nport = {port}\nsecurity = 'plain'\nfrom = 'desk@example.com'\n"
        ),
    )
    .unwrap();
    let scene = Scene::resumed(directory, vec!["--mail".to_owned(), text(&settings).to_owned()]);
    let site = Site::with_passkeys(&scene);
    let browser = &site.browser;
    open_first_link(&site, &scene);
    introduce(&site);
    add_colleague(&site, 3, "Rosa Lindqvist", "rosa@example");
    browser.click("#create-passkey");
    says(&site, "Enter one e-mail address");
    assert_eq!(browser.text("return document.activeElement.value"), "rosa@example");
    browser.write("[aria-invalid]", ".org");

    site.open_link(&format!("{}/enroll#outdated", site.url));
    site.reports("enroll-problem", "prints a new one each time it starts");
    site.refused(403, "/enroll");
    open_first_link(&site, &scene);
    browser.click("#create-passkey");
    site.reports("setup-problem", "The test e-mail failed");
    site.reports("mail-problem", "Check the server, port");
    assert_eq!(browser.run("return document.getElementById('dual-control').checked"), json!(false));
    site.is_sound("first-run-failed");
    site.press("#create-passkey", "1 invitation created");
    for part in ["Ada Okafor", TITLE, "rosa@example.org · Reviewer", "/enroll#"] {
        assert!(site.words().contains(part), "{part}: {}", site.words());
    }
    browser.run("location.reload()");
    site.shows("Dashboard");
    says(&site, "The mail server cannot be reached");
    site.go("/notices/new");
    says(&site, "No legal officer is appointed");

    site.go("/");
    switch_to(&site, "operations", OPERATIONS);
    site.go("/program/invite");
    assert_eq!(browser.text("return document.getElementById('program').value"), "main");
    site.go("/program/new");
    browser.write("#name", "law");
    browser.write("#title", "Legal tasks");
    site.press("main form button", "Invite a member");
    browser.click("form[action='/program/join'] button");
    site.is_ready("enroll");
    browser.click("#existing-passkey");
    is_in(&site, "Legal tasks");

    site.on_another_device();
    browser.click("#use-passkey");
    is_in(&site, "Legal tasks");
    assert_eq!(other_programs(&site), "main,operations");
    site.is_sound("program-switcher");
    browser.click("[data-program=main]");
    is_in(&site, TITLE);
    site.press(".top a[href='/program']", "Members");
    assert!(
        site.words().contains("Rosa Lindqvist") && !site.words().contains("Name unknown"),
        "{}",
        site.words()
    );

    browser.write("#title", " and 2028");
    browser.beside(|| {
        site.go("/program/approvals?program=law");
        is_in(&site, "Legal tasks");
        site.shows("Approvals");
    });
    browser.click("form[action='/program/title'] button");
    says(&site, "Not sent: you switched program");
    assert!(browser.text("return document.getElementById('title').value").contains("2028"));
}

#[test]
fn one_passphrase_and_one_link_open_every_program() {
    let (scene, mut post) = new_service();
    let site = Site::with_passkeys(&scene);
    open_first_link(&site, &scene);
    introduce(&site);
    site.browser.click("#no-passkey");
    site.choose_passphrase(PASSPHRASE, PASSPHRASE, "#make-key");
    site.shows("Dashboard");
    ask_for_link(&site, "ada");
    site.browser.open(&link_for(&mut post, "ada", "#code="));
    site.enter_passphrase(PASSPHRASE);
    site.shows("Dashboard");
    assert!(["main", "operations"].contains(&other_programs(&site).as_str()));
}
