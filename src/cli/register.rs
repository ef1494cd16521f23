//! Shows what will be signed, asks for consent, and reports the logged statement.

use std::{
    io::{BufRead as _, IsTerminal as _, Write as _},
    path::Path,
};

use attestry_sdk::signing::{Logged, SigningOptions, preview::Preview};

use super::output::{Failure, Output};

/// Prints statements and clause texts. In JSON mode they go to standard error, unless they are `saved` in files that the
/// result names.
pub(super) fn show_preview(preview: &Preview<'_>, saved: bool, output: &Output) {
    let task = preview.task.map(super::submit::task::render).unwrap_or_default();
    if !output.is_json() {
        output.line(preview.render(|title| output.paint(title, 1)) + &task);
    } else if !saved {
        let _shown =
            std::io::stderr().lock().write_all((preview.render(str::to_owned) + &task).as_bytes());
    }
    if let Some(warning) = preview.warning() {
        output.caution(warning);
    }
}

/// Asks whether to sign what was shown.
///
/// # Errors
/// A [`Failure`] if it could not be shown, the answer is no, or nobody is there to ask.
pub fn confirm(yes: bool) -> Result<(), Failure> {
    if Output::was_lost() {
        return Err(Failure::usage(
            "standard output could not be written, so the statement was not shown; nothing was signed or sent",
        ));
    }
    if yes {
        return Ok(());
    }
    let question = "These are the exact statements that your key will sign, and the clause texts they refer to. Sign them?";
    match ask(question) {
        Some(true) => Ok(()),
        Some(false) => Err(Failure::refused("nothing was signed or sent")),
        None => Err(Failure::usage(
            "cannot prompt without a terminal: read the clause texts and statements above, then \
             run again with --yes",
        )),
    }
}

/// Asks a question whose default answer is no. Returns `None` if there is no terminal to ask at.
pub(super) fn ask(question: &str) -> Option<bool> {
    let stdin = std::io::stdin();
    if !stdin.is_terminal() {
        return None;
    }
    let mut stderr = std::io::stderr().lock();
    let _shown = write!(stderr, "\n{question} [y/N] ");
    let _flushed = stderr.flush();
    let mut answer = String::new();
    let _read = stdin.lock().read_line(&mut answer);
    Some(matches!(answer.trim(), "y" | "Y" | "yes"))
}

/// Options that show each statement and, without `yes`, ask before signing it.
pub(super) fn prompting(out: Option<&Path>, yes: bool, output: &Output) -> SigningOptions {
    prompting_with_note(out, yes, None, output)
}

/// As [`prompting`], with a line between the statement and the question.
pub(super) fn prompting_with_note(
    out: Option<&Path>,
    yes: bool,
    note: Option<&'static str>,
    output: &Output,
) -> SigningOptions {
    let (mut options, saved, output) = (SigningOptions::default(), yes && out.is_some(), *output);
    options.out = out.map(Path::to_owned);
    options.approver = Some(Box::new(move |preview| {
        show_preview(preview, saved, &output);
        if let Some(note) = note {
            output.line(note);
        }
        confirm(yes)
    }));
    options
}

/// Says where a statement was saved, and returns the command's JSON result.
pub(super) fn report_saved(logged: &Logged, output: &Output) -> serde_json::Value {
    if let Some(saved) = &logged.saved {
        let out = saved.out.display();
        output.line(format_args!("  verified and saved with its receipt and proof in {out}"));
    }
    serde_json::json!(logged)
}
