//! Work that the second reader recognized or did not read: a program's rule for it, and an officer's approval.

use std::process::ExitCode;

use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output, REFUSED},
    pin::Caller,
};

/// A program, and its new rule for recognized or unread work.
#[derive(clap::Args)]
pub struct RuleArguments {
    /// Program name.
    name: String,
    /// Clear work only after a legal officer's approval if the second reader recognized its client or did not read every file
    /// in full. Work that is already cleared is not affected.
    #[arg(long, conflicts_with = "optional")]
    require: bool,
    /// Only show the second reader's verdict to the reviewer, as a new program does. Waiting work is then cleared.
    #[arg(long)]
    optional: bool,
    /// List the accepted submissions that wait for approval (legal officers).
    #[arg(long, conflicts_with_all = ["require", "optional"])]
    waiting: bool,
    #[command(flatten)]
    caller: Caller,
}

pub(super) fn rule(arguments: &RuleArguments, output: &Output) -> Result<ExitCode, Failure> {
    let RuleArguments { name, require, optional, waiting, caller } = arguments;
    if *waiting {
        let list = block_on(async { caller.connect().await?.awaiting_approval(name).await })?;
        list.submissions.iter().for_each(|id| output.line(id));
        if list.submissions.is_empty() {
            output.line("no accepted work waits for approval");
        }
        output.json(&list);
        return Ok(ExitCode::SUCCESS);
    }
    let new = (*require || *optional).then_some(*require);
    let setting = block_on(async { caller.connect().await?.approval_setting(name, new).await })?;
    let rule = if setting.required { "needs" } else { "does not need" };
    output.line(format_args!(
        "{name}: work that the second reader recognized or did not read in full {rule} a legal officer's approval"
    ));
    output.json(&setting);
    Ok(ExitCode::SUCCESS)
}

/// A submission that waits for approval.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    /// Record the approval. Without this, only what the second reader found is shown.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    caller: Caller,
}

pub(super) fn approve(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { subject, yes, caller } = arguments;
    let info = block_on(async {
        let client = caller.connect().await?.for_purpose("legal");
        let info = client.approval(*subject).await?;
        super::decisions::tell(&client.decisions(*subject).await?, output);
        if *yes { client.approve_work(*subject, info.version).await } else { Ok(info) }
    })?;
    output.line(format_args!(
        "files recognized: {}; not read in full: {}",
        info.recognized, info.unread
    ));
    match &info.approved_by {
        Some(key) => output.line(format_args!("this version is approved, by the key {key}")),
        None if info.is_waiting => {
            output.line("it waits for approval; read its files, then run this again with --yes")
        }
        None => output.line("it has no valid approval, and does not wait for one now"),
    }
    output.json(&info);
    Ok(if info.is_waiting { ExitCode::from(REFUSED) } else { ExitCode::SUCCESS })
}
