//! `attestry case messages`: what was written about a case, and whether it went out.

use std::process::ExitCode;

use attestry_api::notifications::messages::MessageInfo;
use uuid::Uuid;

use super::super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// Which case.
#[derive(clap::Args)]
pub struct Arguments {
    /// Case ID.
    case: Uuid,
    /// Send failed e-mails again. They are kept for 30 days.
    #[arg(long)]
    resend: bool,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let messages = block_on(async {
        let client = arguments.caller.connect().await?;
        match arguments.resend {
            true => client.resend_case_messages(arguments.case).await,
            false => client.case_messages(arguments.case).await,
        }
    })?;
    if messages.is_empty() {
        output.line("no messages");
    }
    for message in &messages {
        let MessageInfo { queued_at, occasion, state, attempts, .. } = message;
        output.line(format_args!("{queued_at}  {state:<6}  {occasion}, attempts: {attempts}"));
        if let Some(problem) = &message.problem {
            output.line(format_args!("  {problem}"));
        }
        if let Some(next) = &message.next_try {
            output.line(format_args!("  next attempt: {next}"));
        }
    }
    output.json(&serde_json::json!({ "messages": messages }));
    Ok(ExitCode::SUCCESS)
}
