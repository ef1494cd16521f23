//! `attestry sync`: follow a log, and learn which submissions may not be used any more.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_proof::payload::recall::{Disposition, Recall};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_sdk::sync::{Synced, export_log, sync_and_report};
use attestry_terminal::{block_on, show_progress};

use super::{
    output::{Failure, Output, REFUSED},
    pin::Caller,
};

/// Which log, and what is known of it.
#[derive(clap::Args)]
pub struct Arguments {
    /// State file. It is created on the first run and updated on later ones.
    #[arg(long, value_name = "FILE", required_unless_present = "export", value_parser = crate::cli::home::expanded())]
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
        let report = |synced: &Synced| {
            print(synced, arguments, output);
            output.require_written()
        };
        Ok(sync_and_report(&client, state, arguments.purpose, &show_progress(output), report)
            .await?)
    })?;
    Ok(if synced.unread.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(REFUSED) })
}

fn print(synced: &Synced, arguments: &Arguments, output: &Output) {
    let Synced { from, size, changed, not_usable, suspended, recalled, .. } = synced;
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
        let only = match status.purposes().count() {
            0 => purposes,
            count => {
                format!(" for {purposes}{}", if count < Purpose::ALL.len() { " only" } else { "" })
            }
        };
        output.line(format_args!("  {id}  {}{only}  since entry {}", status.status, status.index));
        for (disposition, purposes) in &change.dispositions {
            let scope = scope(*disposition, purposes, &change.recalls);
            let is_partial = *disposition == Disposition::Recalled && !change.recalls.is_empty();
            let how = if is_partial {
                " with `attestry purge`, which keeps any that must be preserved"
            } else {
                ""
            };
            output
                .line(format_args!("    {disposition}{scope}: {}{how}", disposition.instruction()));
        }
    }
    let what = arguments.purpose.map(|purpose| format!(" for {purpose}")).unwrap_or_default();
    output.line(format_args!("  {not_usable} submissions are currently not cleared{what}"));
    output.line(format_args!("  {} suspended, {} recalled", suspended.len(), recalled.len()));
    match &synced.witnessed_at {
        Some(at) => output.line(format_args!("  a witness last cosigned this checkpoint at {at}")),
        None => output
            .line("  no witness in your trust policy cosigned this checkpoint, so there is no proof that it is recent"),
    }
    output.json(synced);
}

/// The releases to which a disposition applies; nothing if it applies to all.
fn scope(disposition: Disposition, purposes: &[Purpose], recalls: &[Recall]) -> String {
    if recalls.is_empty() && purposes.len() == Purpose::ALL.len() {
        return String::new();
    }
    let with_limit =
        |purpose: &Purpose| match (recalls.iter().find(|it| it.purpose == *purpose), disposition) {
            (Some(recall), Disposition::Recalled) => {
                format!("{purpose} up to entry {}", recall.before.saturating_sub(1))
            }
            (Some(recall), Disposition::Suspended) => {
                format!("{purpose} after entry {}", recall.before.saturating_sub(1))
            }
            (None, _) => purpose.to_string(),
        };
    format!(" (releases for {})", Vec::from_iter(purposes.iter().map(with_limit)).join(", "))
}

fn listed(purposes: impl Iterator<Item = Purpose>) -> String {
    purposes.map(Purpose::as_str).collect::<Vec<_>>().join(", ")
}
