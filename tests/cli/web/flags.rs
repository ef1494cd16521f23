//! A legal officer waives a flag in the browser, and the offline page verifies a pack with the waiver in it.

use std::fs;

use super::{Site, office::sign};
use crate::cli::{
    page::judged,
    scene::{Scene, answers},
    support::DONE,
};

#[test]
fn an_officer_waives_a_flag_and_the_pack_verifies_in_a_browser() {
    let scene = Scene::new();
    scene.open("pilot", "reviewed");
    for (role, name) in [("contractor", "cara"), ("reviewer", "rosa"), ("legal", "lena")] {
        scene.join("pilot", role, name);
    }
    let breach = answers().replace(r#"restricts = "covered""#, r#"restricts = "yes""#);
    fs::write(scene.path("said.toml"), breach).unwrap();
    let id = scene.submission_of("cara");
    scene.run("rosa", &["review", &id, "--accept", "--yes"]).exits(DONE);

    let site = Site::of(&scene);
    site.sign_in(&format!("/review/{id}"), &scene.key("lena"));
    site.shows("Review");
    assert!(site.words().contains("Reviewed"), "{}", site.words());
    site.browser.write("#waive-agreement-restricts", "The employer consented.");
    site.browser.click("#waive button");
    sign(&site, "Review");
    for words in ["Waived", "The employer consented.", "Cleared"] {
        assert!(site.words().contains(words), "{words}: {}", site.words());
    }

    scene.run("lena", &["export", &id, "--out", &scene.at("pack.zip")]).exits(DONE);
    judged(&scene.at("pack.zip"), &scene.trust()).verified();
}
