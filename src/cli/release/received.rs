//! `attestry release received`: verify a release where it was put, and state that it arrived.

use std::{path::PathBuf, process::ExitCode};

use attestry_sdk::statements::release_receipt;
use attestry_terminal::show_progress;
use attestry_verify::Arguments as Verification;

use super::super::{
    block_on,
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
    takedown::state,
};

/// Which directory.
#[derive(clap::Args)]
pub struct Arguments {
    /// Directory that `attestry release export` wrote the release to.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { directory, caller, signing } = arguments;
    // Connected once: whoever has a passphrase types it once.
    block_on(async {
        let client = caller.connect().await?;
        let trust = client.pin()?.path().to_owned();
        let report = attestry_sdk::verify::verify(
            &Verification::of(vec![directory.clone()], trust),
            false,
            &show_progress(output),
        )?;
        output.line(report.to_text(output.has_color()).trim_end());
        if !report.verified {
            output.line("nothing was signed: the release does not verify");
            output.json(&serde_json::json!({ "verified": false, "report": report }));
            return Ok(ExitCode::from(report.exit_code()));
        }
        let body = release_receipt(&report)
            .map_err(|reason| Failure::usage(format!("{}: {reason}", directory.display())))?;
        let object = state(&client, body, signing, output).await?;
        output.json(&object);
        Ok(ExitCode::SUCCESS)
    })
}
