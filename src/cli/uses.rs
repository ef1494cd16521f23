//! `attestry use`: state which run used a release, so that whoever objects can be told where work went.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_proof::payload::consumer::{RunKind, UsedMembers};
use attestry_sdk::uses::{RecordedUse, Run, kind_of_release, record_use};
use attestry_service::releases::uses::named_members;
use attestry_terminal::show_progress;

use super::{
    block_on,
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
    takedown::read,
};

/// Which run.
#[derive(clap::Args)]
pub struct Arguments {
    /// Program name.
    program: String,
    /// Release version.
    #[arg(id = "release-version", value_name = "VERSION")]
    version: String,
    /// Your name for the run, such as its ID in your tracker.
    #[arg(long, value_name = "ID")]
    run: String,
    /// evaluation or training [default: what the release is for].
    #[arg(long, value_parser = kind)]
    kind: Option<RunKind>,
    /// The model that was evaluated or trained.
    #[arg(long, value_name = "NAME")]
    model: String,
    /// Results file. Only its SHA-256 hash is recorded; the file is not uploaded.
    #[arg(long, value_name = "FILE")]
    results: Option<PathBuf>,
    /// File that lists the submissions used, one ID per line. Default: the whole release.
    #[arg(long, value_name = "FILE")]
    only: Option<PathBuf>,
    /// When the release was used, such as 2026-01-31T09:30:00Z [default: now].
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// State that the run included submissions that were already suspended, recalled or superseded.
    #[arg(long)]
    included_recalled: bool,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

fn kind(text: &str) -> Result<RunKind, String> {
    RunKind::parse(text).ok_or_else(|| "the kind must be evaluation or training".to_owned())
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { program, version, caller, signing, .. } = arguments;
    let members = arguments.only.as_deref().map_or(Ok(UsedMembers::All), only)?;
    let used_at = arguments.at.as_deref().map(|at| read("--at", at)).transpose()?;
    let (signing, progress) = (signing.options(output)?, show_progress(output));
    match block_on(async {
        let client = caller.connect().await?;
        let kind = match arguments.kind {
            Some(kind) => kind,
            None => kind_of_release(&client, program, version).await?,
        };
        let mut run = Run::new(&arguments.run, kind, &arguments.model);
        run.results = arguments.results.as_deref();
        run.members = members;
        run.used_at = used_at;
        run.included_recalled = arguments.included_recalled;
        Ok(record_use(&client, program, version, run, &signing, &progress).await?)
    })? {
        RecordedUse::New(logged) => output.json(&logged),
        RecordedUse::Existing(before) => {
            output.good(format_args!(
                "already recorded: entry {}, as used at {}",
                before.index,
                attestry_terminal::plain(&before.used_at)
            ));
            output.json(&serde_json::json!({ "kind": "use", "stated_before": before }));
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Reads ids, a line each.
fn only(file: &Path) -> Result<UsedMembers, Failure> {
    let unusable =
        |reason: &dyn std::fmt::Display| Failure::usage(format!("{}: {reason}", file.display()));
    let text = super::release::read_ids(file)?;
    named_members(&text).map_err(|error| unusable(&error))
}
