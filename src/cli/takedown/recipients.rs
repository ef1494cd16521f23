//! `attestry removals`: what whoever took releases along has to remove. `attestry case escalate`: what an
//! officer does about somebody who does not confirm.

use std::process::ExitCode;

use attestry_api::legal::recipients::{RecipientInfo, RemovalInfo};
use attestry_proof::key::Thumbprint;
use uuid::Uuid;

use super::super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// What to do about releases that this key took along.
#[derive(clap::Subcommand)]
pub enum Command {
    /// List your deletion requests.
    List(Caller),
    /// Acknowledge a deletion request that you have not completed yet.
    Acknowledge(AcknowledgeArguments),
}

/// Which case.
#[derive(clap::Args)]
pub struct AcknowledgeArguments {
    /// ID of the case that requests the deletion.
    case: Uuid,
    #[command(flatten)]
    caller: Caller,
}

/// Whom somebody else deals with.
#[derive(clap::Args)]
pub struct EscalateArguments {
    /// Case ID.
    case: Uuid,
    /// The recipient's key ID, from `attestry case show`.
    #[arg(long, value_name = "THUMBPRINT", allow_hyphen_values = true)]
    recipient: String,
    /// The reason, and what has been done.
    #[arg(long, value_name = "TEXT")]
    because: String,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    let removals = block_on(async {
        match command {
            Command::List(caller) => caller.connect().await?.removals().await,
            Command::Acknowledge(arguments) => {
                arguments.caller.connect().await?.acknowledge_removal(arguments.case).await
            }
        }
    })?;
    if removals.is_empty() {
        output.line("no deletion requests");
    }
    for RemovalInfo { case, asked, submissions } in &removals {
        let (program, version, state) =
            (&asked.program, &asked.version, super::names::recipient(&asked.state));
        output
            .line(format_args!("{program} {version}  {state} since {}  case {case}", asked.since));
        for submission in submissions {
            output.line(format_args!("  {submission}"));
        }
    }
    if removals.iter().any(|it| it.asked.confirmed_index.is_none()) {
        output.line("to delete it, run: attestry purge DIR");
        output.line("to confirm the deletion, add: --copies, --backups and --derived");
    }
    output.json(&serde_json::json!({ "removals": removals }));
    Ok(ExitCode::SUCCESS)
}

pub fn escalate(arguments: &EscalateArguments, output: &Output) -> Result<ExitCode, Failure> {
    let recipient = Thumbprint::from_base64url(&arguments.recipient);
    let recipient = recipient.ok_or_else(|| {
        Failure::usage("--recipient must be a key ID: 43 characters of base64url")
    })?;
    let told = block_on(async {
        let client = arguments.caller.connect().await?;
        client.escalate(arguments.case, recipient, &arguments.because).await
    })?;
    told.iter().for_each(|it| output.line(line(it)));
    output.line("  once no other recipient is pending, close the case and describe what was done:");
    output.line(format_args!(
        "  attestry case step {} closed --reason recipients-escalated --because TEXT",
        arguments.case
    ));
    output.json(&serde_json::json!({ "recipients": told }));
    Ok(ExitCode::SUCCESS)
}

/// Somebody with a copy, in a line.
pub(super) fn line(recipient: &RecipientInfo) -> String {
    let RecipientInfo { key, asked, problem, remains, escalation } = recipient;
    let (program, version, state) =
        (&asked.program, &asked.version, super::names::recipient(&asked.state));
    let mut line = format!("  {key}  {program} {version}  {state} since {}", asked.since);
    if let Some(index) = asked.confirmed_index {
        line.push_str(&format!(", entry {index}"));
    }
    for why in problem.iter().chain(remains).chain(escalation.as_ref().map(|it| &it.reason)) {
        line.push_str(&format!(": {}", attestry_terminal::plain(why)));
    }
    line
}
