//! From the first link to a consumer's confirmed deletion, with no command after `serve`. Each person has a browser.

use std::{collections::BTreeSet, fs};

use serde_json::json;

use super::{
    Site,
    first_run::{TITLE, add_colleague, introduce, new_service, open_first_link},
    matter::{COMPANY, GROUND, find, notice},
    mishaps::{answer_all, describe, finish},
    office::sign,
    releases::{confirm_deletion, create_release, download, sign_receipt, verify_download},
    submit::{begins, is_anonymized, says},
};
use crate::{
    cli::{mail::MailServer, scene::Scene},
    support::wait::until,
};

/// Counts, across pages, the pages that are shown and the controls that are used.
const COUNT: &str = "
    const add = (name) => sessionStorage.setItem(name, Number(sessionStorage.getItem(name)) + 1);
    const used = new Set();
    add('pages');
    for (const type of ['input', 'click']) addEventListener(type, ({ target }) => used.has(target) || (used.add(target), add('inputs')), true);";

/// Enrolls in a new browser, with the link in an invitation.
fn join(scene: &Scene, invitation: &str, lands_on: &str) -> Site {
    let opening =
        format!("Ada Okafor of Northwind Research has invited you to the program \"{TITLE}\"");
    assert!(invitation.contains(&opening) && invitation.contains("Have ready"), "{invitation}");
    let site = Site::with_passkeys(scene);
    site.enroll(invitation.split_whitespace().find(|word| word.contains("/enroll#")).unwrap());
    site.shows(lands_on);
    site
}

/// The administrator, who is also a legal officer, invites a contractor.
fn set_up(scene: &Scene, post: &mut MailServer) -> Site {
    let ada = Site::with_passkeys(scene);
    ada.browser.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": COUNT }));
    open_first_link(&ada, scene);
    introduce(&ada);
    ada.browser.click("#also-legal");
    add_colleague(&ada, 4, "Cara Mendes", "cara@example.org");
    ada.browser.click("#send-test");
    ada.reports("mail-status", "Sent.");
    post.body_to("ada@", "You can finish the setup");
    ada.is_sound("first-run");
    ada.press("#create-passkey", "1 invitation created");
    // One of the pages only forwards to the set-up.
    assert_eq!(
        ada.browser.run("return [sessionStorage.pages, sessionStorage.inputs]"),
        json!(["3", "9"])
    );
    ada
}

/// Invites the staff from one list, and returns their invitations in its order.
fn invite_staff(ada: &Site, scene: &Scene, post: &mut MailServer) -> [String; 3] {
    let list = "Name,Email,Role\nLeo Brandt,leo@example.org,Legal officer\n\
                Rosa Lindqvist,rosa@example.org,Reviewer\nLin Zhao,lin@example.org,Consumer\n";
    fs::write(scene.path("staff.csv"), list).unwrap();
    ada.go("/program/import");
    ada.browser.choose("#file", &scene.path("staff.csv"));
    ada.press("main form button", "Check the invitations");
    ada.press("main form button", "3 invitations created");
    let sent = [(); 3].map(|()| post.message());
    ["leo@", "rosa@", "lin@"].map(|to| {
        let own = sent.iter().find(|it| it["to"].to_string().contains(to)).unwrap();
        own["body"].as_str().unwrap().to_owned()
    })
}

fn reload_until(site: &Site, path: &str, words: &str) {
    until(words, || {
        site.go(path);
        site.words().contains(words).then_some(())
    });
}

fn submit_and_accept(scene: &Scene, cara: &Site, rosa: &Site) -> String {
    fs::create_dir(scene.path("request")).unwrap();
    fs::write(scene.path("request/mail.txt"), "Please write the memo.\n").unwrap();
    cara.browser.click("main a[href='/submissions/new']");
    begins(cara);
    describe(
        cara,
        scene,
        ("memo.txt", &format!("The costs of {} rose.\n", COMPANY.to_lowercase())),
    );
    cara.browser.click("#anonymize-go");
    is_anonymized(cara);
    answer_all(cara);
    let id = finish(cara);
    rosa.go("/");
    assert_eq!(
        rosa.browser.text("return document.querySelector('[aria-current] .count').textContent"),
        "1"
    );
    rosa.press("a[href='/review/next']", "Review");
    says(rosa, "I am not the contractor for this submission");
    rosa.press("#accept [value=accept-next]", "Review queue");
    reload_until(cara, &format!("/submissions/{id}"), "Cleared for");
    id
}

/// Upholds a public notice and erases the work. Returns the page of the case.
fn take_down(ada: &Site, leo: &Site, claimant: &Site, id: &str) -> String {
    let (_, case) = notice(claimant);
    let page = format!("/cases/{case}");
    reload_until(leo, "/", GROUND);
    assert_eq!(leo.browser.text("return document.querySelector('.stats strong').textContent"), "1");
    find(leo, &case, id);
    leo.press("button[value=upheld]", "Uphold");
    leo.browser.click("#why-erasure-due");
    leo.browser.write("#text", "The memo names the claimant.");
    leo.press("main form[method=post] button", "Review and sign");
    let confirmation = leo.browser.text("return document.getElementById('action').innerText");
    assert!(confirmation.contains("A memo") && !confirmation.contains(id), "{confirmation}");
    sign(leo, GROUND);
    ada.go(&page);
    ada.browser.click("form[action$='/approval'] button");
    sign(ada, GROUND);
    leo.go(&page);
    leo.press("main a[href$='/steps/remediating']", "Erase content");
    leo.browser.click("main form button");
    sign(leo, GROUND);
    page
}

/// Takes the journey. `look` gets everyone's browser once there is a release, and at the end.
fn journey(mut look: impl FnMut([&Site; 5])) {
    let (scene, mut post) = new_service();
    let ada = set_up(&scene, &mut post);
    let cara = join(&scene, &post.body_to("cara@", "NDA"), "My submissions");
    let [leo, rosa, lin] = invite_staff(&ada, &scene, &mut post);
    let (leo, rosa) = (join(&scene, &leo, "Cases"), join(&scene, &rosa, "Review queue"));
    let lin = join(&scene, &lin, "Releases");
    for (officer, result) in [(&ada, "You have signed"), (&leo, "is under dual control")] {
        officer.go("/");
        officer.press("main .banner a", "Approvals");
        officer.is_ready("approvals");
        officer.browser.click("button[data-request]");
        says(officer, result);
    }

    let id = submit_and_accept(&scene, &cara, &rosa);
    create_release(&ada, "1.0");
    post.body_to("lin@", "/releases/1.0?program=main");
    verify_download(&lin, &download(&lin, "1.0", scene.directory.path()));
    sign_receipt(&lin, "1.0");
    ada.go("/");
    ada.reports("intake-total", "1 submission in the last 30 days");
    look([&ada, &cara, &leo, &rosa, &lin]);

    let case = take_down(&ada, &leo, &Site::of(&scene), &id);
    post.body_to("lin@", "/removals?program=main");
    confirm_deletion(&lin);
    reload_until(&leo, &case, "Closed");
    assert!(leo.words().contains("Deletion confirmed"), "{}", leo.words());
    look([&ada, &cara, &leo, &rosa, &lin]);
}

fn speak(site: &Site, language: &str) {
    site.go("/");
    site.browser.click(&format!(".languages [value={language}]"));
    site.browser.wait(&format!("return document.readyState === 'complete' && document.documentElement.lang === '{language}'"));
}

#[test]
fn from_the_first_link_to_a_confirmed_deletion() {
    let mut has_looked = false;
    journey(|[ada, ..]| {
        if !std::mem::replace(&mut has_looked, true) {
            speak(ada, "de");
            ada.is_sound("dashboard-de");
            let fits = "const menu = document.querySelector('.top nav'); return menu.scrollWidth <= menu.clientWidth";
            assert_eq!(ada.browser.run(fits), json!(true));
            speak(ada, "en");
        }
    });
}

#[test]
#[ignore = "checks some sixty pages"]
fn every_linked_page_is_accessible_in_german() {
    const LINKS: &str = "return [...document.querySelectorAll('a[href^=\"/\"]:not([download])')]\
        .map(it => it.getAttribute('href')).filter(it => !/^.(api|docs|checkpoint|sign-in|review.next)|[.](pdf|zip|html)|download/.test(it))";
    let mut seen = BTreeSet::new();
    journey(|sites| {
        for site in sites {
            speak(site, "de");
            let (mut waiting, mut own) = (vec!["/".to_owned()], BTreeSet::new());
            while let Some(link) = waiting.pop() {
                let parts = link.split(['?', '#']).next().unwrap().split('/');
                let is_word =
                    |part: &str| part.len() < 20 && !part.contains(|c: char| c.is_ascii_digit());
                let kind = Vec::from_iter(
                    parts.map(|it| if is_word(it) && !link.contains("/texts/") { it } else { "x" }),
                )
                .join("-");
                if own.insert(kind.clone())
                    && (kind.matches('-').count() == 1 || !seen.contains(&kind))
                {
                    site.go(&link);
                    waiting.extend(
                        serde_json::from_value::<Vec<String>>(site.browser.run(LINKS)).unwrap(),
                    );
                    if seen.insert(kind.clone()) {
                        site.is_sound(&format!("de{kind}"));
                    }
                }
            }
            speak(site, "en");
        }
    });
    assert!(seen.len() > 40, "{seen:?}");
}
