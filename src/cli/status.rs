//! `attestry status`: where a submission stands.

use std::process::ExitCode;

use attestry_api::intake::submissions::SubmissionShown;
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// Which submission.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    submission: Uuid,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let shown: SubmissionShown = block_on(async {
        let path = format!("/api/v1/submissions/{}", arguments.submission);
        arguments.caller.connect().await?.get_signed(&path).await
    })?;
    let found = &shown.submission;
    // An earlier service sends no status.
    let status = if shown.status.is_empty() { &found.state } else { &shown.status };
    output.line(format_args!("submission {}: {status}", found.id));
    for (label, values) in [
        ("also", &shown.further_statuses),
        ("cleared for", &found.cleared_for),
        ("missing", &found.missing),
    ] {
        if !values.is_empty()
            && (label != "missing" || !["lost", "erased", "withdrawn"].contains(&status.as_str()))
        {
            output.line(format_args!("  {label}: {}", values.join(", ")));
        }
    }
    if status == "lost" {
        output.line("  the service was restored from a backup that does not have it; it is recalled, and can be submitted again unless it was taken down");
    }
    if status == "reviewed" {
        output
            .line("  accepted, but not cleared for any purpose; its page in the browser says why");
    }
    output.json(&shown);
    Ok(ExitCode::SUCCESS)
}
