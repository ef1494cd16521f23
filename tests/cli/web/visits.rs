//! Pages for everybody: each is open to all, in both languages, and says what it should.

use serde_json::json;

use super::Site;
use crate::cli::scene::Scene;

#[test]
fn every_public_page_is_open_to_all() {
    let scene = Scene::new();
    let site = Site::of(&scene);
    for (path, name, title) in [
        ("/", "start", "Verifiable provenance for AI work samples"),
        ("/log", "log", "Transparency log"),
        ("/log/0", "entry", "Entry 0"),
        ("/register", "register", "Takedown register"),
        ("/verify", "verify", "Verify a proof"),
        ("/notices/new", "grounds", "Request a takedown or erasure"),
        ("/sign-in", "sign-in", "Sign in"),
        ("/enroll", "enroll", "Set up your account"),
        ("/styleguide", "styleguide", "Style guide"),
    ] {
        site.go(path);
        site.shows(title);
        site.is_sound(name);
    }
    every_ground_has_a_form_that_explains_itself(&site);
    the_tree_leads_to_its_entries(&site);
    site.keeps_out(404, "/nowhere");
    site.is_sound("missing");
    entries_are_proven(&site);
    languages_change(&site);
}

/// The root that people read is the one that was signed.
const SHOWS_THE_ROOT: &str = "
    return fetch('/checkpoint').then(it => it.text()).then(it => {
        const root = [...atob(it.split('\\n')[2])].map(byte => byte.charCodeAt(0).toString(16).padStart(2, '0'));
        return document.querySelector('main .facts').textContent.includes(root.join(''));
    })";

/// From the log down to an entry, whose digest the tree has.
fn the_tree_leads_to_its_entries(site: &Site) {
    let digest = "return document.querySelector('tbody code').textContent";
    site.go("/log");
    assert_eq!(site.browser.run(SHOWS_THE_ROOT), json!(true));
    site.browser.write("#before", "1");
    site.browser.click("main form.jump button");
    site.browser.wait("return document.querySelector('tbody').rows.length === 1");
    site.go("/log");
    site.press("main a[href^='/log/tiles/']", "Merkle tree tile");
    site.is_sound("tile");
    let leaf = site.browser.text(digest);
    site.press("tbody a[href='/log/0']", "Entry 0");
    let own = site.browser.text("return document.getElementById('path').dataset.leaf");
    assert_eq!((own.len(), own), (64, leaf));
    site.browser.wait("return document.querySelector('.status')?.dataset.holds === 'yes'");
    site.keeps_out(404, "/log/tiles/0/9");
}

/// The browser follows the path of an entry to the signed root, and draws it.
fn entries_are_proven(site: &Site) {
    site.go("/log");
    site.proves("tbody tr:first-child a");
    let drawn = "return document.querySelectorAll('#path svg .root').length";
    assert_eq!(site.browser.run(drawn), json!(1));
    site.is_sound("entry-proven");
    // A path with another hash, a checkpoint that somebody else signed, and no answer.
    for (answer, holds) in [
        ("text.replace(/(index \\d+\\n).{8}/, '$1AAAAAAAA')", "no"),
        ("text.replace(/.{8}(.{40}\\n)$/, 'AAAAAAAA$1')", "no"),
        ("await Promise.reject(new TypeError('cut'))", "unknown"),
    ] {
        let source = format!(
            "{{ const asIs = fetch;\
             fetch = async (path) => {{ const text = await (await asIs(path)).text(); return new Response({answer}) }} }}"
        );
        let added = site
            .browser
            .devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }));
        site.go("/log/1");
        site.browser
            .wait(&format!("return document.querySelector('.status').dataset.holds === '{holds}'"));
        site.browser.devtools("Page.removeScriptToEvaluateOnNewDocument", added);
    }
}

/// Each ground asks questions of its own, and says with each what is meant.
fn every_ground_has_a_form_that_explains_itself(site: &Site) {
    site.go("/notices/new");
    let grounds = "return [...document.querySelectorAll('.tasks a')].map(it => it.pathname)";
    let grounds = site.browser.run(grounds);
    let grounds = grounds.as_array().unwrap();
    assert!(grounds.len() >= 4, "{grounds:?}");
    for ground in grounds.iter().map(|it| it.as_str().unwrap()) {
        site.go(ground);
        let explained = "const fields = [...document.querySelectorAll('.questions .field')];\
             const says = (field) => field.querySelector('.hint, .tick label').textContent.trim() !== '';\
             return fields.length > 4 && fields.every(says)";
        assert_eq!(site.browser.run(explained), json!(true), "{ground}");
        site.is_quiet(ground);
    }
}

fn languages_change(site: &Site) {
    site.go("/register");
    site.press("button[value=de]", "Melderegister");
    assert_eq!(site.browser.run("return document.documentElement.lang"), json!("de"));
    assert_eq!(site.path(), "/register");
    for (path, title) in [
        ("/", "Nachprüfbare Herkunft von Arbeitsproben für KI"),
        ("/verify", "Nachweis prüfen"),
        ("/notices/new/gdpr-erasure", "Welcher Inhalt ist betroffen?"),
    ] {
        site.go(path);
        site.shows(title);
        site.is_sound(&format!("de{}", path.replace('/', "-")));
    }
    site.go("/log");
    site.press("button[value=en]", "Transparency log");
}
