//! `attestry reread`: another attempt at the files on which the service's reader failed.

use std::process::ExitCode;

use attestry_terminal::plain;
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

#[derive(clap::Args)]
pub struct Arguments {
    /// ID of the submission. Legal officers can also name a draft, or a case with attachments.
    id: Uuid,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let id = arguments.id;
    let reread = block_on(async { arguments.caller.connect().await?.reread(id).await })?;
    for file in &reread.files {
        output.line(format_args!(
            "  file with SHA-256 {}: last time, {}",
            file.sha256,
            plain(&file.reason)
        ));
    }
    if reread.is_queued {
        output.good("queued to be read again");
    } else {
        output.line("it has no stored file on which the reader failed, so nothing is read again");
    }
    output.json(&reread);
    Ok(ExitCode::SUCCESS)
}

/// Follows a refusal for residual risk, which does not say what the risk is.
pub(super) fn suggest(id: Uuid, output: &Output) {
    output.line(format_args!(
        "  The submission's page lists the findings. A file that was not read counts as high risk; \
         if the reader failed on it, run: attestry reread {id}"
    ));
}
