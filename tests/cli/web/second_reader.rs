//! The second reader on the submit page, and what the reviewer then sees.

use serde_json::json;

use super::{
    Site,
    mishaps::{answer, answer_all, consent_again, describe, finish, go_to, reload_page},
    submit::{NEW, begins, is_anonymized, says},
    view::{choose_party, decide, entry, open_file, shows_text},
};
use crate::cli::{
    review::reviewed_program_with,
    support::{DONE, attestry},
};
use crate::support::language_model::{GUESS, LanguageModel};

const MEMO: &str = "Brinewell is the third-largest yogurt maker in the country.\nIt cures the milk for nine hours.\n\
    It buys from Zorvatrix, and sells in Qualtrough.\n";
const PASSAGES: &[(&str, &str)] =
    &[("the third-largest yogurt maker", "a food company"), ("cures the milk for nine hours", "")];

#[test]
fn passages_become_suggestions_and_those_that_stay_reach_the_reviewer() {
    let model = LanguageModel::quoting(PASSAGES);
    let scene = reviewed_program_with(&[
        "--second-reader",
        &model.url,
        "--second-reader-provider",
        "Lumen AI",
    ]);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    describe(&site, &scene, ("memo.txt", MEMO));
    answer(&site, "names=Brinewell");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    says(&site, "This sends the text of your copies to Lumen AI");
    assert_eq!(model.texts().len(), 0);

    browser.click("#reader-go");
    says(&site, &format!("It takes the client to be {GUESS}"));
    says(&site, "It could still name your client");
    says(&site, "→ a food company");
    is_anonymized(&site);
    site.is_sound("submit-second-reader");
    assert!(model.texts().iter().all(|it| !it.contains("Brinewell")));
    assert_eq!(browser.run("return document.getElementById('substance').hidden"), json!(true));
    decide(&site, "the third-largest yogurt maker", "replace");
    says(&site, "changed since it was read");
    browser.click("#view-copy");
    shows_text(&site, "is a food company in the country");
    let sent = model.texts().len();
    is_anonymized(&site);
    browser.click("#reader-go");
    browser.wait("return document.getElementById('reader-offer').hidden");
    assert_eq!(model.texts().len(), sent + 1);
    is_anonymized(&site);
    decide(&site, "Zorvatrix", "keep");
    reload_page(&site);
    says(&site, "cures the milk for nine hours");
    assert!(!site.words().contains(GUESS));
    answer_all(&site);
    go_to(&site, "check");
    says(&site, "The second reader could still name your client");
    says(&site, "Undecided items in the copies: 2");
    let id = finish(&site);
    says(&site, "given to Lumen AI");
    assert!(scene.run("cara", &["custody", &id]).exits(DONE).stdout.contains("Lumen AI"));

    let reviewer = Site::of(&scene);
    reviewer.sign_in(&format!("/review/{id}"), &scene.key("rosa"));
    for words in [
        "could still name a client",
        "second reader quoted: 1",
        "cures the milk for nine hours",
        "Qualtrough",
        "chose to keep: 1",
    ] {
        says(&reviewer, words);
    }
    assert!(!["yogurt", "Brinewell", GUESS].iter().any(|it| reviewer.words().contains(it)));
    reviewer.is_sound("review-decisions");

    // An amendment asks about the passage again.
    scene.run("admin", &["program", "decisions", "pilot", "--require"]).exits(DONE);
    site.go(&format!("/submissions/{id}/amend"));
    begins(&site);
    says(&site, "memo.txt");
    go_to(&site, "anonymize");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    assert!(!site.words().contains("does not have that plan"));
    decide(&site, "cures the milk for nine hours", "keep");
    decide(&site, "Qualtrough", "keep");
    is_anonymized(&site);
    // The verdict on an unchanged file still stands.
    consent_again(&site);
    says(&site, "The second reader could still name your client");
    go_to(&site, "anonymize");
    decide(&site, "Qualtrough", "redact");
    browser.click("#view-copy");
    shows_text(&site, "sells in [REDACTED]");
    is_anonymized(&site);
    consent_again(&site);
    finish(&site);
    let (url, key) = (scene.url(), scene.key("rosa"));
    let told = attestry(&["review", &id, "--accept", "--yes", "--server", &url, "--key", &key])
        .exits(DONE)
        .stdout;
    for words in [
        "quoted “cures the milk for nine hours”",
        "chose to keep  cures the milk",
        "changed since the second reader read it",
    ] {
        assert!(told.contains(words), "{words}: {told}");
    }
}

#[test]
fn a_passage_that_two_files_share_is_decided_and_highlighted_in_each_by_itself() {
    let model = LanguageModel::quoting(&PASSAGES[..1]);
    let scene = reviewed_program_with(&[
        "--second-reader",
        &model.url,
        "--second-reader-provider",
        "Lumen AI",
    ]);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    std::fs::write(scene.path("request/mail.txt"), format!("Please check this.\n{MEMO}")).unwrap();
    describe(&site, &scene, ("memo.txt", MEMO));
    browser.click("#anonymize-go");
    is_anonymized(&site);
    browser.click("#reader-go");
    for name in ["mail.txt", "memo.txt"] {
        says(&site, &format!("→ a food company ({name})"));
    }
    is_anonymized(&site);
    browser.run(
        "[...document.querySelectorAll('.view-item')].find(it => it.textContent.includes('(mail.txt)')).lastChild.click()",
    );
    is_anonymized(&site);
    for (name, style) in [("memo.txt", "suggest"), ("mail.txt", "replace")] {
        open_file(&site, name);
        let marks = "[...document.querySelectorAll('#view-pane mark')].filter(it => it.textContent.includes('yogurt'))";
        assert_eq!(
            browser.text(&format!("return {marks}.map(it => it.dataset.style).join()")),
            style,
            "{name}"
        );
    }
}

#[test]
fn a_program_that_requires_decisions_leads_to_each_and_a_kept_item_goes_once_it_is_named() {
    let scene = reviewed_program_with(&[]);
    scene.run("admin", &["program", "decisions", "pilot", "--require"]).exits(DONE);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    describe(&site, &scene, ("memo.txt", MEMO));
    browser.click("#anonymize-go");
    super::submit::continues_when_anonymized(&site);
    says(&site, "Decide about this item before you continue");
    let keep_all = "const keep = document.querySelector('[id^=keep-list-]'); keep?.click(); return keep === null";
    browser.wait(keep_all);

    answer(&site, "names=Zorvatrix");
    go_to(&site, "anonymize");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    choose_party(&site, "Zorvatrix");
    assert!(browser.text(&format!("return {}.textContent", entry("Zorvatrix"))).contains('→'));
    browser.wait(keep_all);
    answer_all(&site);
    go_to(&site, "check");
    says(&site, "No one has checked whether facts");
    let id = finish(&site);
    let accepted = scene.run("rosa", &["review", &id, "--accept", "--yes"]).exits(DONE).json();
    let kept = accepted["decisions"].to_string();
    assert!(kept.contains("Qualtrough") && !kept.contains("Zorvatrix"), "{kept}");
}
