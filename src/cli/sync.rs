//! `attestry sync`: follow a log, and learn which submissions may not be used any more.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_proof::payload::withdrawal::Purpose;
use attestry_sdk::sync::{Synced, export_log, sync};
use attestry_terminal::{block_on, show_progress};

use super::{
    output::{Failure, Output, REFUSED},
    pin::Caller,
};

/// Which log, and what is known of it.
#[derive(clap::Args)]
pub struct Arguments {
    /// State file. It is created on the first run and updated on later ones.
    #[arg(long, value_name = "FILE", required_unless_present = "export")]
    state: Option<PathBuf>,
    /// Write all of the log's entries to a new file, for an outside party's `verify --status`. It
    /// has hashes, key IDs, times and public statuses, but no content or names.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["state", "purpose"])]
    export: Option<PathBuf>,
    /// Count submissions that are not cleared for this purpose: training, evaluation or
    /// redistribution. Default: those not cleared for any purpose.
    #[arg(long, value_parser = purpose)]
    purpose: Option<Purpose>,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    match (&arguments.state, &arguments.export) {
        (Some(state), _) => update(state, arguments, output),
        (None, Some(out)) => export_entries(out, &arguments.caller, output),
        (None, None) => Err(Failure::usage("give --state or --export")),
    }
}

fn purpose(word: &str) -> Result<Purpose, String> {
    let known = Purpose::ALL.iter().map(|purpose| purpose.as_str());
    Purpose::parse(word)
        .ok_or_else(|| format!("it belongs to {}", known.collect::<Vec<_>>().join(", ")))
}

fn export_entries(out: &Path, caller: &Caller, output: &Output) -> Result<ExitCode, Failure> {
    let size = block_on(async {
        Ok(export_log(&caller.connect().await?, out, &show_progress(output)).await?)
    })?;
    output.good(format_args!("{}: {size} entries and their checkpoint", out.display()));
    output.line("  check an audit pack with: attestry verify PACK --trust FILE --status FILE");
    output.json(&serde_json::json!({ "export": out, "size": size }));
    Ok(ExitCode::SUCCESS)
}

fn update(state: &Path, arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let synced = block_on(async {
        let client = arguments.caller.connect().await?;
        Ok(sync(&client, state, arguments.purpose, &show_progress(output)).await?)
    })?;
    let Synced { from, size, changed, not_usable, suspended, recalled, .. } = &synced;
    match synced.unread.first() {
        None => output.good(format_args!("read entries {from} to {size}, with none missing")),
        Some(first) => output.caution(format_args!(
            "this version cannot read {} of the log's entries, the first of which is entry {first}; update Attestry. \
             The statuses below are verified, but there may be more",
            synced.unread.len()
        )),
    }
    for (id, change) in changed {
        let (status, purposes) = (&change.status, listed(change.status.purposes()));
        let only = if purposes.is_empty() { purposes } else { format!(" for {purposes} only") };
        output.line(format_args!("  {id}  {}{only}  since entry {}", status.status, status.index));
        for (disposition, purposes) in &change.dispositions {
            let scope = if purposes.len() == Purpose::ALL.len() {
                String::new()
            } else {
                format!(" (releases for {})", listed(purposes.iter().copied()))
            };
            output.line(format_args!("    {disposition}{scope}: {}", disposition.instruction()));
        }
    }
    let what = arguments.purpose.map(|purpose| format!(" for {purpose}")).unwrap_or_default();
    output.line(format_args!("  {not_usable} submissions are currently not cleared{what}"));
    output.line(format_args!("  {} suspended, {} recalled", suspended.len(), recalled.len()));
    match &synced.witnessed_at {
        Some(at) => output.line(format_args!("  a witness last cosigned this checkpoint at {at}")),
        None => output
            .line("  no witness cosigned this checkpoint, so there is no proof that it is recent"),
    }
    output.json(&synced);
    Ok(if synced.unread.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(REFUSED) })
}

fn listed(purposes: impl Iterator<Item = Purpose>) -> String {
    purposes.map(Purpose::as_str).collect::<Vec<_>>().join(", ")
}
