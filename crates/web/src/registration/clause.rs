//! A clause text on a page that does not load the signing script.

use askama::Template;
use attestry_policy::clauses::{ClauseText, display_markdown};

#[derive(Template)]
#[template(path = "clause.html")]
pub(crate) struct ClauseView {
    /// Of the exact file, in hex.
    pub sha256: String,
    /// Paragraphs, each with whether it is a heading.
    blocks: Vec<(String, bool)>,
}

impl ClauseView {
    pub(crate) fn of(text: &ClauseText) -> Self {
        let block =
            |it: &str| (it.trim_start_matches(['#', ' ']).replace("**", ""), it.starts_with('#'));
        Self {
            sha256: attestry_proof::hash::Hash::of(text.content().as_bytes()).to_hex(),
            blocks: display_markdown(text.content())
                .split("\n\n")
                .map(str::trim)
                .map(block)
                .collect(),
        }
    }
}
