//! "My submissions": titles and next steps, the PDF of what was signed, and withdrawing everything at once.

use std::{fs, process::Command};

use serde_json::json;

use super::Site;
use crate::cli::{
    interview::titled,
    scene::Scene,
    support::{DONE, attestry},
};

#[test]
fn a_contractor_keeps_a_copy_and_withdraws_everything_with_one_signature() {
    let scene = Scene::new();
    scene.join("main", "contractor", "maria");
    let first = titled(&scene, "maria", "Budget <b>memo", true);
    titled(&scene, "maria", "Forecast", false);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in("/submissions", &scene.key("maria"));
    site.shows("My submissions");
    site.is_sound("own-list");
    for words in ["Budget <b>memo", "Forecast", "A reviewer checks it next"] {
        assert!(site.words().contains(words), "{words} is not in {}", site.words());
    }

    let bytes = browser.run(&format!(
        "return fetch('/submissions/{first}/declaration.pdf').then(it => it.bytes()).then(it => [...it])"
    ));
    let (pdf, proof) = (scene.at("declaration.pdf"), scene.at("statements.cose"));
    fs::write(&pdf, serde_json::from_value::<Vec<u8>>(bytes).unwrap()).unwrap();
    if let Some(folder) = std::env::var_os("ATTESTRY_PICTURES") {
        fs::copy(&pdf, std::path::Path::new(&folder).join("declaration.pdf")).unwrap();
    }
    let text = Command::new("pdftotext").args(["-layout", &pdf, "-"]).output().unwrap().stdout;
    let text = String::from_utf8(text).unwrap();
    for words in ["maria", "Budget <b>memo", "memo.txt", "Germany", "I breach no agreement"] {
        assert!(text.contains(words), "{words} is not in {text}");
    }
    assert!(!text.contains("Governing law"), "{text}");
    let saved = Command::new("pdfdetach").args(["-save", "1", "-o", &proof, &pdf]).status();
    assert!(saved.unwrap().success());
    attestry(&["verify", &proof, "--trust", &scene.trust()]).exits(DONE);

    site.press("a[href='/submissions/withdraw']", "Withdraw consent for all my submissions");
    browser.click("#everything");
    site.press("main form button", "Review and sign");
    browser.wait("return document.getElementById('to-sign').dataset.ready === 'yes'");
    assert!(site.words().contains("Forecast"), "{}", site.words());
    site.is_sound("withdraw-all");
    browser.click("#sign");
    browser.wait("return !document.getElementById('done').hidden");
    site.press("#next", "My submissions");
    assert_eq!(browser.run("return document.querySelectorAll('.tag.withdrawn').length"), json!(2));
    assert!(!site.words().contains("Withdraw consent"), "{}", site.words());
}
