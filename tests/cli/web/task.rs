//! The contractor sees and corrects the task as an agent will get it, and the reviewer sees its gaps.

use std::{fs, path::Path};

use super::{
    Site,
    mishaps::{answer, answer_all, choose, finish, go_to},
    office::change_to,
    submit::{NEW, begins, is_anonymized, says},
};
use crate::cli::{
    review::reviewed_program,
    tasks::{FILES, ROTA},
};

fn shows(site: &Site, texts: &[&str]) {
    site.browser.run(
        "const go = document.getElementById('anonymize-go'); if (go.checkVisibility()) go.click()",
    );
    is_anonymized(site);
    for text in texts {
        site.browser
            .wait(&format!("return document.getElementById('task').innerText.includes({text:?})"));
    }
}

#[test]
fn a_task_is_shown_corrected_and_reviewed() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    let rota: String =
        (0..90).map(|day| format!("On day {day} nurse {} works.\n", day * 7 % 13)).collect();
    fs::write(scene.path("rota.txt"), &rota).unwrap();
    fs::write(scene.path("old.txt"), format!("An earlier draft follows.\n{rota}")).unwrap();
    for file in ["wrong-prompt/in/Scope of work.docx", "word-pdf-prompt/t3/rubric.xlsx"] {
        choose(&site, "prompt", &Path::new(FILES).join(file));
    }
    choose(&site, "prompt", &scene.path("old.txt"));
    choose(&site, "deliverable", &scene.path("rota.txt"));
    answer(&site, "title=A rota|hours=2|party=self|criteria=Suits Quillmere (2 points)");
    go_to(&site, "anonymize");
    answer(&site, "names=Quillmere");
    shows(
        &site,
        &[
            "We took Scope of work.docx as the instructions",
            "rubric.xlsx as the rubric",
            ROTA,
            "Flow is 2.9 l/s\t3",
        ],
    );
    site.browser.click("#task summary");
    site.is_sound("submit-task");

    site.browser.write("#task-prompt", " Quillmere keeps it in staff.xlsx.");
    // Going on applies it.
    site.browser.click("#anonymized");
    shows(&site, &["keeps it in staff.xlsx", "Files: Scope of work.docx, old.txt"]);
    let task = site.browser.text("return document.getElementById('task').innerText");
    assert!(
        !task.contains("Quillmere")
            && !task.contains("We took")
            && task.matches("Draft a rota").count() == 1,
        "{task}"
    );
    answer_all(&site);
    says(&site, "rubric/rubric (extracted from xlsx).txt");
    let id = finish(&site);

    site.go(&format!("/submissions/{id}/amend"));
    begins(&site);
    assert!(
        site.browser
            .text("return document.getElementById('criteria').value")
            .ends_with("(2 points)")
    );
    assert!(!site.words().contains("extracted from"));

    site.go("/submissions");
    change_to(&site, &scene, "rosa", &format!("/review/{id}"));
    for text in [
        "a file that is missing: staff.xlsx",
        "or part of it: reference/old.txt",
        "Criteria in the rubric: 2",
    ] {
        says(&site, text);
    }
    site.is_sound("review-task");
}
