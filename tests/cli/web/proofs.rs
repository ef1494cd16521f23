//! The page that checks proofs: packs, and statements alone.

use std::{fs, path::Path};

use super::Site;
use crate::cli::{
    export::{cleared, export},
    scene::Scene,
    support::names,
};

pub fn judged(site: &Site, file: &Path, verdict: &str) -> String {
    let browser = &site.browser;
    browser.run("delete document.getElementById('verdict').dataset.verdict");
    browser.choose("#pack-file", file);
    browser.wait(&format!(
        "const said = document.getElementById('verdict').dataset.verdict;\
         if (said !== undefined && said !== 'running' && said !== '{verdict}') throw document.body.innerText;\
         return said === '{verdict}'"
    ));
    site.words()
}

#[test]
fn packs_and_statements_are_checked_in_the_page() {
    let (scene, id) = cleared();
    let site = Site::of(&scene);
    let browser = &site.browser;
    let pack = export(&scene, &id, "pack.zip", &[]);
    let folder = scene.path("cara/statements");
    let mut statements = names(&folder).into_iter();
    let statement = folder.join(statements.find(|it| it.ends_with("-own-work.cose")).unwrap());

    site.go("/verify");
    site.browser.wait("return document.documentElement.dataset.ready === 'yes'");
    judged(&site, &statement, "unconfirmed");
    browser.click("#own-key");
    browser.wait("return document.getElementById('verdict').dataset.verdict === 'verified'");
    site.is_sound("verify-statement");

    // One byte of it changed.
    let mut bytes = fs::read(&statement).unwrap();
    // Within what was signed, which comes first.
    bytes[60] ^= 1;
    let changed = scene.path("changed.cose");
    fs::write(&changed, bytes).unwrap();
    judged(&site, &changed, "failed");

    let proof = scene.path("other.tlog-proof");
    fs::write(&proof, scene.get("/api/v1/entries/0/proof")).unwrap();
    judged(&site, &statement, "verified");
    let said = judged(&site, &proof, "failed");
    assert!(said.contains("the proof is for another statement"), "{said}");

    let said = judged(&site, Path::new(&pack), "verified");
    assert!(said.contains("The index is signed by the log’s service"), "{said}");
    for (file, said) in [
        (scene.path("request/mail.txt"), "is identical to request/request/mail.txt"),
        (changed, "does not match any of these files"),
    ] {
        browser.choose("#own-file", &file);
        let compared = "document.getElementById('compared').textContent";
        browser.wait(&format!("return {compared}.includes('{said}')"));
    }
    site.is_sound("verify-pack");
    a_file_is_held_against_its_opening(&site, &scene, &statement);

    site.press("button[value=de]", "Nachweis prüfen");
    browser.wait("return document.documentElement.dataset.ready === 'yes'");
    let said = judged(&site, Path::new(&pack), "unconfirmed");
    for words in ["Stimmig, Log nicht bestätigt", "Die Beweiskette ist lückenlos", " Einträge\n"]
    {
        assert!(said.contains(words), "{words}: {said}");
    }
    assert!(!said.contains("undefined") && !said.contains("{ $"), "{said}");
    site.is_sound("de-verify-pack");
}

/// A contractor asks whether the log has exactly this file, with what they kept of handing it in.
fn a_file_is_held_against_its_opening(site: &Site, scene: &Scene, statement: &Path) {
    site.go("/verify");
    site.browser.wait("return document.documentElement.dataset.ready === 'yes'");
    site.browser.click("#own-key");
    judged(site, &scene.path("request/mail.txt"), "unconfirmed");
    judged(site, &scene.path("cara/openings/request.json"), "unconfirmed");
    let said = judged(site, statement, "unconfirmed");
    let (_, wanted) = said.split_once("payload, payloads/").unwrap();
    let (payload, _) = wanted.split_once(".json").unwrap();
    judged(site, &scene.path(&format!("cara/payloads/{payload}.json")), "verified");
    site.is_sound("verify-file");
    let changed = scene.path("changed.txt");
    fs::write(&changed, "Another text.\n\n— Ann\n").unwrap();
    judged(site, &changed, "failed");
}
