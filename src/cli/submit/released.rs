//! The released interface of `attestry::cli::submit`, on top of the client library.

use std::path::{Path, PathBuf};

use attestry_client::Client;
use attestry_drafting::interview::earlier::Newest;
use attestry_sdk::{
    answers::Answers,
    signing::preview::Preview,
    submit as library,
    submit::{Preparation, Prepared},
};
use attestry_terminal::show_progress;

use super::{Submitted, scan_notes::ScanNotes, show_findings};
use crate::cli::{
    output::{Failure, Output},
    register::show_preview,
};

/// What a submission needs besides a client.
#[derive(Debug)]
pub struct Submission<'a> {
    /// What was asked for.
    pub request: &'a [PathBuf],
    /// What answered it.
    pub deliverable: &'a [PathBuf],
    /// Answers.
    pub answers: &'a Answers,
    /// Output directory.
    pub out: &'a Path,
    /// What is stated anew about a submission of one's own; `None` for a new one.
    pub amends: Option<&'a Newest>,
    /// How the files are searched before anything is signed.
    pub search: SearchOptions<'a>,
    /// Whether what is in the way is counted only, and not shown.
    pub quiet: bool,
}

/// How to search, besides the rules.
#[derive(Clone, Copy, Debug, Default)]
pub struct SearchOptions<'a> {
    /// A file of words that must not occur.
    pub deny_list: Option<&'a Path>,
    /// A file of findings that are left in place, as the page writes it.
    pub accept: Option<&'a Path>,
    /// Why everything that could not be read is left in place.
    pub unread: Option<&'a str>,
}

/// Statements that are about to be signed, with their clause texts.
pub struct Reading<'a>(&'a Preview<'a>);

impl Reading<'_> {
    /// Prints them. In JSON mode they go to standard error, unless they are `kept` in files.
    pub fn show(&self, kept: bool, output: &Output) {
        show_preview(self.0, kept, output);
    }

    /// Writes the clause texts below `out`.
    pub fn keep_texts(&self, out: &Path) -> Result<(), Failure> {
        self.0.keep_texts(out)
    }
}

/// Scans, hashes and signs, or resumes what an earlier run signed.
pub async fn prepare(
    client: &Client,
    submission: &Submission<'_>,
    output: &Output,
    confirm: impl FnOnce(&Reading<'_>) -> Result<(), Failure>,
) -> Result<Prepared, Failure> {
    let Submission { request, deliverable, answers, out, amends, search, quiet } = *submission;
    let mut inputs = library::Submission::new(request, deliverable, out);
    inputs.deny_list = search.deny_list.map(Path::to_owned);
    inputs.accept = search.accept.map(Path::to_owned);
    inputs.unread_because = search.unread.map(str::to_owned);
    let notes = ScanNotes::new(output);
    notes.release();
    let progress = notes.progress();
    let mut preparation = Preparation::begin(client, &inputs, Some(answers), &progress).await?;
    preparation.amends = amends.cloned();
    let signed = preparation.sign_answers(|preview| confirm(&Reading(preview))).await;
    signed.map_err(|error| show_findings(error, &Output::new(quiet)))
}

/// Sends files and statements, saves their receipts, and verifies them.
pub async fn finish(
    client: &Client,
    submission: &Submission<'_>,
    prepared: &Prepared,
    output: &Output,
) -> Result<Vec<Submitted>, Failure> {
    Ok(library::send(client, submission.out, prepared, &show_progress(output)).await?.statements)
}
