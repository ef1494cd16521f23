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
    /// Destination: a new directory, or one with an interrupted download of this release.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { program, version, directory, caller } = arguments;
    let downloaded = block_on(async {
        let client = caller.connect().await?;
        Ok(download(&client, program, version, directory, &show_progress(output)).await?)
    })?;
    Ok(report_download(&downloaded, output))
}

/// Prints the verifier's report on a download.
pub(super) fn report_download(downloaded: &Downloaded, output: &Output) -> ExitCode {
    output.line(downloaded.report.to_text(output.has_color()).trim_end());
    if !downloaded.usable_again.is_empty() {
        output.line(format_args!(
            "{} of the members missing here are cleared again; to download them, export into a \
             new directory",
            downloaded.usable_again.len()
        ));
    }
    output.json(downloaded);
    ExitCode::from(downloaded.report.exit_code())
}
