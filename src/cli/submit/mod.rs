//! `attestry submit`: attest to a piece of work, and submit it.

mod ask;
mod released;
mod scan_notes;
pub(super) mod task;

use std::{path::PathBuf, process::ExitCode};

use attestry_sdk::{Error, signing::preview::Preview, submit as library, submit::Preparation};
use attestry_terminal::{block_on, shell_word};
use uuid::Uuid;

use self::scan_notes::ScanNotes;
use super::{
    output::{Failure, Output},
    pin::Caller,
    register::{confirm, show_preview},
    scrub::show,
    selection::SelectionFlags,
};

pub use self::released::{SearchOptions, Submission, finish, prepare};
pub use attestry_sdk::{
    signing::{receipts::write_context, sign},
    submit::{CheckedScan as Searched, LoggedAttestation as Submitted, Prepared},
};

/// What to submit.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    caller: Caller,
    /// The task request: a file or directory; may be repeated. You are shown which file is taken as the prompt.
    #[arg(long, value_name = "PATH", required_unless_present = "prompt")]
    request: Vec<PathBuf>,
    /// The instructions, as a text, Word, PDF, spreadsheet or e-mail file; may be repeated. The other files of --request
    /// are then reference files.
    #[arg(long, value_name = "FILE")]
    prompt: Vec<PathBuf>,
    /// Material that came with the task request: a file or directory; may be repeated.
    #[arg(long, value_name = "PATH")]
    reference: Vec<PathBuf>,
    /// How a result is graded: a file or directory; may be repeated.
    #[arg(long, value_name = "PATH")]
    rubric: Vec<PathBuf>,
    /// The deliverable: a file, directory or git repository; may be repeated.
    #[arg(long, value_name = "PATH", required = true, num_args = 1..)]
    deliverable: Vec<PathBuf>,
    #[command(flatten)]
    selection: SelectionFlags,
    /// File with your attestation answers; see docs/samples/answers.example.toml. Without it, you are
    /// asked, and your earlier answers about yourself and each employer are reused.
    #[arg(long, value_name = "FILE")]
    answers: Option<PathBuf>,
    /// Amend this submission of yours, for example after it was sent back. Each new statement
    /// supersedes the earlier one.
    #[arg(long, value_name = "SUBMISSION")]
    amend: Option<Uuid>,
    /// Directory for statements, payloads, clause texts and openings. Rerun the same command to
    /// resume after an interruption; use a new directory if files or answers changed.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// File of terms that must not appear in any file, in any spelling, separated by line breaks or
    /// commas; `#` starts a comment line. It is not uploaded.
    #[arg(long, value_name = "FILE")]
    deny_list: Option<PathBuf>,
    /// File of findings to keep, each with a reason, as saved from the HTML scan report.
    #[arg(long, value_name = "FILE")]
    accept: Option<PathBuf>,
    /// Keep all content that could not be scanned, giving this reason.
    #[arg(long, value_name = "TEXT")]
    unread_because: Option<String>,
    /// Sign without prompting. Statements and clause texts are still printed; with --json, the
    /// output gives their file paths under --out instead.
    #[arg(long)]
    yes: bool,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let answers = arguments.answers.as_deref().map(attestry_sdk::answers::read).transpose()?;
    let mut submission =
        library::Submission::new(arguments.request, arguments.deliverable, arguments.out);
    submission.prompt = arguments.prompt;
    submission.reference = arguments.reference;
    submission.rubric = arguments.rubric;
    submission.selection = arguments.selection.to_selection();
    submission.amend = arguments.amend;
    submission.deny_list = arguments.deny_list;
    submission.accept = arguments.accept;
    submission.unread_because = arguments.unread_because;
    let (yes, notes) = (arguments.yes, ScanNotes::new(output));
    let progress = notes.progress();
    let sent = block_on(async {
        let client = arguments.caller.connect().await?;
        let mut preparation =
            Preparation::begin(&client, &submission, answers.as_ref(), &progress).await?;
        let signed = if answers.is_some() {
            let approve = |preview: &Preview<'_>| {
                show_preview(preview, yes, output);
                notes.release();
                confirm(yes)
            };
            preparation.sign_answers(approve).await
        } else {
            notes.release();
            ask::interview_and_sign(&client, &mut preparation, yes, output).await
        };
        let prepared = signed.map_err(|error| show_findings(error, output))?;
        notes.release();
        let mut submitted = library::send(&client, &submission.out, &prepared, &progress).await?;
        submitted.left_out = preparation.left_out;
        Ok((submitted, client.pin()?.path().to_owned()))
    });
    notes.release();
    let (submitted, policy) = sent?;
    let (count, out) = (submitted.statements.len(), submitted.out.display());
    output.good(format_args!("submission {} is in the log", submitted.submission));
    output.line(format_args!(
        "  {count} statements verified and saved with their receipts and proofs in {out}"
    ));
    output.line(format_args!(
        "  verify them offline with: attestry verify {} --trust {}",
        shell_word(&submitted.out),
        shell_word(policy)
    ));
    output.json(&submitted);
    Ok(ExitCode::SUCCESS)
}

/// Lists the findings that block a submission, if those are the error.
fn show_findings(error: Error, output: &Output) -> Failure {
    if let Error::Findings(open) = &error {
        show::page(&open.blocking(), output);
        if let Some(summary) = scan_notes::summarize(&open.report) {
            output.line(summary);
        }
    }
    error.into()
}
