//! Which of a request's files is its prompt or its rubric. Callers must show the result to the contractor.

use std::cmp::Reverse;

use crate::{
    paths::{extension, file_name},
    rubric,
};

const DOCUMENTS: [&str; 13] = [
    "eml", "msg", "docx", "doc", "odt", "rtf", "pdf", "html", "htm", "md", "markdown", "txt",
    "text",
];
const TABLES_AND_SLIDES: [&str; 8] = ["xlsx", "xlsm", "xls", "ods", "csv", "tsv", "pptx", "odp"];
#[rustfmt::skip]
const PROMPT_NAMES: [&str; 13] = [
    "prompt", "request", "task", "brief", "instruction", "assignment", "scope", "work order", "statement of work",
    "terms of reference", "sow ", "auftrag", "aufgabe",
];
#[rustfmt::skip]
const RUBRIC_NAMES: [&str; 15] = [
    "rubric", "grading", "mark scheme", "marking", "scoring guide", "scoring criteria", "scoring sheet", "evaluation criteria",
    "answer key", "model answer", "model solution", "bewertungsbogen", "bewertungsraster", "bewertungskriterien", "musterlösung",
];
#[rustfmt::skip]
const IMPERATIVES: [&str; 24] = [
    "please", "analyse", "analyze", "assess", "build", "calculate", "compare", "create", "deliver", "design", "draft",
    "draw", "estimate", "make", "prepare", "produce", "review", "summarise", "summarize", "update", "use", "write",
    "bitte", "erstellen",
];
/// Most files whose text is compared, and sentences of each.
const COMPARED_MAX: usize = 12;
const SENTENCES_MAX: usize = 40;

/// Whether text can be extracted from a file of this name.
#[must_use]
pub fn may_have_text(path: &str) -> bool {
    let kind = extension(path);
    kind.is_empty() || DOCUMENTS.iter().chain(&TABLES_AND_SLIDES).any(|it| *it == kind)
}

/// Whether a word of the name starts with one of the terms.
fn is_named(name: &str, terms: &[&str]) -> bool {
    let (mut words, mut follows_lower_case) = (String::from(" "), false);
    for letter in name.chars().map(|it| if it.is_alphabetic() { it } else { ' ' }) {
        if follows_lower_case && letter.is_uppercase() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
        follows_lower_case = letter.is_lowercase();
    }
    terms.iter().any(|term| words.contains(&format!(" {term}")))
}

/// Whether a file's name, or a folder that it is in, says that it is a rubric.
#[must_use]
pub fn is_named_as_rubric(path: &str) -> bool {
    let is_readable = may_have_text(path) || extension(path) == "json";
    is_readable && is_named(file_name(path), &RUBRIC_NAMES) || is_in_folder(path, "rubric")
}

pub(crate) fn names_rubric(title: &str) -> bool {
    is_named(title, &RUBRIC_NAMES)
}

/// Whether a text has a rubric's heading, or criteria with points.
#[must_use]
pub fn contains_rubric(text: &str) -> bool {
    let is_heading = |line: &str| {
        line.split_whitespace().count() <= 4 && !line.ends_with('.') && names_rubric(line)
    };
    text.lines().any(is_heading) || rubric::has_scored_lines(text) || rubric::is_scored_table(text)
}

/// Whether a text is nothing but a list of criteria with points.
#[must_use]
pub fn is_rubric(text: &str) -> bool {
    // Any other line may be an instruction to the agent.
    rubric::has_scored_lines(text) && rubric::read(text).unread.is_empty()
}

fn is_in_folder(path: &str, name: &str) -> bool {
    path.rsplit('/').skip(1).any(|folder| folder.eq_ignore_ascii_case(name))
}

/// The file that most likely has the instructions: by its name, then by its imperative sentences, then by its format.
pub fn prompt_among(
    files: &[(usize, &str)],
    text_of: impl Fn(usize) -> Option<String>,
) -> Option<usize> {
    let rank = |&(at, path): &(usize, &str)| {
        let kind = extension(path);
        let is_likely =
            ["eml", "msg"].contains(&kind.as_str()) || is_named(file_name(path), &PROMPT_NAMES);
        let format = DOCUMENTS.iter().position(|it| *it == kind);
        let is_candidate =
            may_have_text(path) && (is_likely || format.is_some() || files.len() == 1);
        let tier = (!is_in_folder(path, "prompt"), !is_likely || format.is_none());
        is_candidate.then(|| (tier, path.matches('/').count(), format.unwrap_or(usize::MAX), at))
    };
    let mut ranked = Vec::from_iter(files.iter().filter_map(rank));
    ranked.sort_unstable();
    let best = ranked.first()?.0;
    ranked.retain(|it| it.0 == best);
    let imperatives = |at: usize| {
        if ranked.len() > 1 { text_of(at).map_or(0, |it| count_imperatives(&it)) } else { 0 }
    };
    ranked.iter().take(COMPARED_MAX).map(|it| it.3).min_by_key(|at| Reverse(imperatives(*at)))
}

fn count_imperatives(text: &str) -> usize {
    let sentences = text.split(['.', ':', '!', '?', '\n']);
    let openers = sentences.filter_map(|it| {
        it.split(|letter: char| !letter.is_alphabetic()).find(|word| !word.is_empty())
    });
    openers
        .take(SENTENCES_MAX)
        .filter(|word| IMPERATIVES.iter().any(|it| it.eq_ignore_ascii_case(word)))
        .count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_prompt_is_found_by_name_then_by_wording() {
        for (paths, texts) in [
            (["notes.txt", "ScopeOfWork_v2.docx"], ["Please note.", ""]),
            (["a.docx", "b.txt"], ["Twelve nurses work here.", "Hi Jo.\n1. Draft a rota."]),
            (["multitasking.txt", "letter.pdf"], ["", ""]),
            (["tasks.csv", "cover.txt"], ["1,2", "Do it."]),
        ] {
            let files = Vec::from_iter(paths.into_iter().enumerate());
            assert_eq!(prompt_among(&files, |at| Some(texts[at].to_owned())), Some(1), "{paths:?}");
        }
        assert_eq!(prompt_among(&[(0, "a.png"), (1, "b.csv")], |_| None), None);
    }

    #[test]
    fn a_rubric_is_found_in_a_text() {
        assert!(
            is_rubric("[+2] Short\n[+1] Right") && !is_rubric("[1] Smith 2019\n[2] Jones 2020")
        );
        assert!(
            contains_rubric("Write a memo.\n# Grading rubric\nShort?")
                && !contains_rubric("Oslo: -3\nRome: +9")
        );
    }

    #[test]
    fn a_rubric_is_found_by_whole_words() {
        assert!(
            ["in/grading rubric.txt", "Answer_Key.xlsx", "in/Rubric/a.png"]
                .into_iter()
                .all(is_named_as_rubric)
        );
        assert!(
            !["upgrading.md", "benchmarking.xlsx", "src/grading.py"]
                .into_iter()
                .any(is_named_as_rubric)
        );
    }
}
