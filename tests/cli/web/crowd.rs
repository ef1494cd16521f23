//! A program with more people than a page lists.

use serde_json::json;

use super::{
    Site,
    office::{change_to, sign},
    submit::says,
};
use crate::cli::takedown::office;

/// One more than a page has.
const PEOPLE: usize = 101;

#[test]
#[ignore = "takes over a minute"]
fn whoever_came_last_is_listed_held_and_named() {
    let scene = office();
    scene.join("pilot", "admin", "eve");
    let names: Vec<String> = (1..=PEOPLE).map(|number| format!("person-{number}")).collect();
    let links: Vec<String> =
        names.iter().map(|name| scene.invite_person("pilot", "contractor", name)).collect();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in("/program", &scene.key("eve"));
    let invited = "document.querySelectorAll('[aria-labelledby=invited] li').length";
    browser.wait(&format!("return document.readyState === 'complete' && {invited} === 100"));
    browser.click("a[href^='/program?invited=']");
    browser.wait(&format!("return document.readyState === 'complete' && {invited} === 1"));

    names.iter().zip(&links).for_each(|(name, link)| scene.enroll(name, link));
    site.go("/program");
    assert_eq!(browser.run(&format!("return {invited}")), json!(0));
    browser.click("a[rel=next]");
    says(&site, "person-101@example.org");

    change_to(&site, &scene, "lena", "/holds/new");
    site.shows("Place a legal hold");
    site.is_sound("hold-new-crowded");
    browser.write("#matter", "A v. B");
    browser.write("#authority", "A letter.");
    browser.click("#covers-contractor");
    browser.write("#contractor", "Person-101");
    browser.write("#custodian", "person-100@example.org\ncara");
    browser.click("main form button");
    sign(&site, "Legal hold");
    for name in ["person-101", "person-100", "cara"] {
        says(&site, name);
    }
}
