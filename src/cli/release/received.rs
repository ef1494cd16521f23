//! `attestry release received`: verify a release where it was put, and state that it arrived.

use std::{path::PathBuf, process::ExitCode};

use attestry_proof::payload::consumer::ReleaseReceived;
use attestry_verify::{Arguments as Verification, Report};

use super::{
    super::{
        block_on,
        office::Signing,
        output::{Failure, Output},
        pin::Caller,
        submit,
        takedown::{read, state},
        verify::judge_showing,
    },
    export::unusable,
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
        let report = judge_showing(&Verification::of(vec![directory.clone()], trust), output)?;
        output.line(report.to_text(output.has_color()).trim_end());
        if !report.verified {
            output.line("nothing was signed: the release does not verify");
            output.json(&serde_json::json!({ "verified": false, "report": report }));
            return Ok(ExitCode::from(report.exit_code()));
        }
        let body = received(&report).map_err(|reason| unusable(directory, &reason))?;
        let object = state(&client, (body.release.0, body), signing, output).await?;
        output.json(&object);
        Ok(ExitCode::SUCCESS)
    })
}

/// What is stated of a release that verified.
pub(in crate::cli) fn received(report: &Report) -> Result<ReleaseReceived, Failure> {
    let [release] = &report.releases[..] else {
        let found = report.releases.len();
        return Err(Failure::usage(format!("found {found} releases; pass the folder of one")));
    };
    let (Some(id), Some(leaf)) = (&release.id, &release.leaf) else {
        return Err(Failure::usage("no release statement was found"));
    };
    if release.members_read == 0 {
        return Err(Failure::usage("none of its submissions remain"));
    }
    Ok(ReleaseReceived {
        release: read("the release", id)?,
        stated: read("the release", leaf)?,
        members: release.members_read,
        files: release.files,
        as_of: release.status.as_of,
        verifier: submit::tool()?,
    })
}
