//! `attestry status`: where a submission stands.

use std::process::ExitCode;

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
    let found = block_on(async {
        arguments.caller.connect().await?.submission(arguments.submission).await
    })?;
    output.line(format_args!("submission {}: {}", found.id, found.state));
    for (label, values) in [("cleared for", &found.cleared_for), ("missing", &found.missing)] {
        if !values.is_empty() {
            output.line(format_args!("  {label}: {}", values.join(", ")));
        }
    }
    if found.state == "reviewed" {
        output
            .line("  accepted, but not cleared for any purpose; its page in the browser says why");
    }
    output.json(&found);
    Ok(ExitCode::SUCCESS)
}
