//! The contractor's journey with the browser module, in other browsers than Chromium.

use super::{
    Site,
    device::{MODULE, has, has_file, unpacked},
    mishaps::{answer, answer_all, choose, describe, finish},
    submit::{NEW, begins, is_anonymized},
    view::{decide, is_shown, open_file, shows_text, test_file},
};
use crate::cli::{
    browser::Browser, proxy::Proxy, review::reviewed_program_with, scene::Scene, support::DONE,
};

/// Anonymizes, signs and submits as `cara`, and checks that only copies reached the service.
pub fn submit_from_the_device(browser: Browser, scene: &Scene, proxy: &Proxy) {
    scene.run("admin", &["program", "originals", "pilot", "--forbid"]).exits(DONE);
    let site = Site::in_browser(browser, scene.url());
    let browser = &site.browser;
    proxy.record();
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    let originals = ["qr.docx", "font.xlsx", "logo-signature.pdf"]
        .map(|name| test_file(&format!("cases/parties/{name}")));
    originals.iter().for_each(|file| choose(&site, "deliverable", file));
    describe(&site, scene, ("memo.txt", "Quillmere has the lowest price.\n"));
    answer(&site, "names=Brinewell\nQuillmere");
    browser.click("#anonymize-go");
    is_shown(&site);
    open_file(&site, ".pdf");
    browser.wait("return document.querySelector('[data-painted]') !== null");
    is_anonymized(&site);
    decide(&site, "Quillmere", "redact");
    open_file(&site, "memo.txt");
    browser.click("#view-copy");
    shows_text(&site, "[REDACTED] has the lowest price.");
    is_anonymized(&site);
    answer_all(&site);
    let id = finish(&site);
    assert!(scene.run("cara", &["status", &id]).exits(DONE).stdout.contains("attested"));

    let sent = unpacked(&proxy.recorded());
    assert!(has(&sent, b"lowest price") && has(&sent, b"<w:body>"), "the copies were recorded");
    assert!(!has(&sent, b"Brinewell") && !has(&sent, b"Quillmere"));
    assert!(originals.iter().all(|file| !has_file(&sent, file)));
}

fn journey(browser: fn() -> Browser) {
    let proxy = Proxy::lay();
    let scene =
        reviewed_program_with(&[&proxy.settings()[..], &["--browser-module", MODULE]].concat());
    submit_from_the_device(browser(), &scene, &proxy);
}

#[test]
#[ignore = "tests/run --deep browsers"]
fn a_contractor_submits_in_firefox() {
    journey(Browser::firefox);
}

#[test]
#[ignore = "tests/run --deep browsers"]
fn a_contractor_submits_in_webkit() {
    journey(Browser::webkit);
}
