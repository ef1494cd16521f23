//! `attestry withdraw`: take consent back, for everything or for some purposes.

use std::{path::PathBuf, process::ExitCode};

use attestry_proof::{
    cose::Subject,
    payload::{
        text::Passage,
        withdrawal::{Purpose, Scope, WithdrawalReason},
    },
};
use attestry_sdk::{signing::preview::catalogue, statements::draft_withdrawal};
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
    register::{prompting_with_note, report_saved},
};

/// What to withdraw.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// Withdraw consent for this purpose only: training, evaluation or redistribution; may be
    /// repeated. An amendment can grant it again. Default: withdraw the whole submission, permanently.
    #[arg(long = "purpose", value_name = "PURPOSE")]
    purposes: Vec<String>,
    /// changed-mind, third-party-claim, confidential-content, personal-data, wrong-statement or
    /// other.
    #[arg(long, default_value = "changed-mind")]
    reason: String,
    /// Also request erasure of the files.
    #[arg(long)]
    erase: bool,
    /// Optional comment.
    #[arg(long)]
    note: Option<String>,
    /// Directory to save the statement in, with its payload, clause text and proofs. You can use
    /// the submission's directory.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Sign without prompting. The statement and its clause text are still printed; with --json and
    /// --out, the output gives their file paths instead.
    #[arg(long)]
    yes: bool,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let purposes: Option<Vec<Purpose>> =
        arguments.purposes.iter().map(|word| Purpose::parse(word)).collect();
    let purposes = purposes.ok_or_else(|| {
        Failure::usage("the purpose must be one of: training, evaluation, redistribution")
    })?;
    let effect = purposes.is_empty().then_some(
        "This withdraws the whole submission, permanently. To withdraw single purposes, use --purpose.",
    );
    let scope = if purposes.is_empty() { Scope::Everything } else { Scope::Purposes(purposes) };
    let reason = WithdrawalReason::parse(&arguments.reason).ok_or_else(|| {
        let words: Vec<&str> = WithdrawalReason::ALL.iter().map(|reason| reason.as_str()).collect();
        Failure::usage(format!("the reason must be one of: {}", words.join(", ")))
    })?;
    let note = arguments.note.as_deref().map(Passage::new).transpose();
    let note = note.map_err(|error| Failure::usage(format!("--note: {error}")))?;
    let out = arguments.out.as_deref();
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let catalogue = catalogue(&client).await?;
        if !arguments.erase
            && client.submission(arguments.subject).await.is_ok_and(|it| it.withdrawn)
        {
            output.caution("this submission is already withdrawn; another withdrawal changes nothing, unless you add --erase");
        }
        let details = (reason, arguments.erase);
        let payload =
            draft_withdrawal(&client, &catalogue, arguments.subject, scope, details, note).await?;
        let about = Subject::Submission(arguments.subject);
        let said = prompting_with_note(out, arguments.yes, effect, output)
            .sign_payload(&client, about, &payload, &catalogue)
            .await?;
        output.good(format_args!("withdrawn: entry {}", said.registered.index));
        Ok(report_saved(&said, output))
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}
