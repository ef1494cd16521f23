//! `attestry release export`: downloads and verifies a release.

use std::{path::PathBuf, process::ExitCode};

use attestry_sdk::download::{Downloaded, download};
use attestry_terminal::{block_on, show_progress};

use crate::cli::{
    output::{Failure, Output},
    pin::Caller,
};

/// Which release, and where to.
#[derive(clap::Args)]
pub struct Arguments {
    /// Program name.
    program: String,
    /// Release version.
    #[arg(id = "release-version", value_name = "VERSION")]
    version: String,
    /// Destination: a new directory, or a copy of this release to resume, update or repair.
    #[arg(value_name = "DIR", value_parser = crate::cli::home::expanded())]
    directory: PathBuf,
    /// Succeed if the release is intact, even though members are suspended or recalled. tasks.jsonl leaves them out.
    #[arg(long)]
    skip_unavailable: bool,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { program, version, directory, skip_unavailable, caller } = arguments;
    let downloaded = block_on(async {
        let client = caller.connect().await?;
        Ok(download(&client, program, version, directory, &show_progress(output)).await?)
    })?;
    Ok(report_download(&downloaded, *skip_unavailable, output))
}

/// Prints the verifier's report on a download.
pub(super) fn report_download(
    downloaded: &Downloaded,
    skip_unavailable: bool,
    output: &Output,
) -> ExitCode {
    if downloaded.report.verified && !downloaded.not_sent.is_empty() {
        output.line(
            "INCOMPLETE: the members that arrived are verified, but cleared ones are missing",
        );
    } else if skip_unavailable && downloaded.intact && !downloaded.verified {
        // The verifier's last line would contradict the exit code.
        let report = downloaded.report.to_text(output.has_color());
        let details = report.trim_end().rsplit_once('\n').map_or("", |(details, _)| details);
        output.line(format_args!(
            "{details}\nPARTLY USABLE: this copy has suspended or recalled members"
        ));
    } else {
        output.line(downloaded.report.to_text(output.has_color()).trim_end());
    }
    if !downloaded.repaired.is_empty() && downloaded.intact {
        output.line(format_args!(
            "Damaged or missing members that were downloaded again: {}.",
            downloaded.repaired.len()
        ));
    }
    for id in &downloaded.not_sent {
        output.caution(format_args!(
            "the service did not send {id}, whose stored data may be damaged; ask the operator to run attestry fsck"
        ));
    }
    if downloaded.intact && !downloaded.verified {
        output.line("These members must not be used, and were not checked. The others are intact, and tasks.jsonl has only those.");
    }
    if !downloaded.usable_again.is_empty() {
        output.line(format_args!(
            "{} of the members missing here are cleared again; to download them, export into a \
             new directory",
            downloaded.usable_again.len()
        ));
    }
    output.json(downloaded);
    if !downloaded.not_sent.is_empty() {
        ExitCode::from(crate::cli::output::REFUSED)
    } else if skip_unavailable && downloaded.intact {
        ExitCode::SUCCESS
    } else {
        ExitCode::from(downloaded.report.exit_code())
    }
}
