//! `attestry purge`: deletes recalled submissions from a downloaded release, and confirms the deletion.

use std::{path::PathBuf, process::ExitCode};

use attestry_proof::payload::{consumer::Leftover, recall::Disposition};
use attestry_sdk::{
    Event, Progress,
    purge::{Affected, Leftovers, Purge, Purged, parse_leftover, purge},
};
use attestry_terminal::{block_on, show_event};

use super::{
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
};

/// Which release.
#[derive(clap::Args)]
pub struct Arguments {
    /// Directory that `attestry release export` wrote the release to.
    #[arg(value_name = "DIR", value_parser = crate::cli::home::expanded())]
    directory: PathBuf,
    /// State file from `attestry sync`, which is updated. Without it, the whole log is read.
    #[arg(long, value_name = "FILE", value_parser = crate::cli::home::expanded())]
    state: Option<PathBuf>,
    /// Folder of evaluation runs to remove the recalled tasks' content from; may be repeated. Scores stay.
    #[arg(long, value_name = "DIR")]
    runs: Vec<PathBuf>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// What is left elsewhere. With these three it is signed that the rest is gone; without them nothing is.
#[derive(clap::Args)]
pub struct Confirmation {
    /// Other copies of the files: none, gone, or what remains and why, such as 'a laptop: it is
    /// abroad'. Pass this with --backups and --derived to sign a deletion confirmation.
    #[arg(long, value_name = "LEFT", value_parser = parse_leftover, requires = "backups")]
    copies: Option<Leftover>,
    /// Backups that contain the files: none, gone, or what remains and why, such as 'a tape until
    /// 2027-01-31: it is overwritten then'.
    #[arg(long, value_name = "LEFT", value_parser = parse_leftover, requires = "derived")]
    backups: Option<Leftover>,
    /// Data derived from the files, such as indexes, features and models: none, gone, or what
    /// remains and why.
    #[arg(long, value_name = "LEFT", value_parser = parse_leftover, requires = "copies")]
    derived: Option<Leftover>,
    #[command(flatten)]
    signing: Signing,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Confirmation { copies, backups, derived, signing } = &arguments.confirmation;
    let mut request = Purge::new(&arguments.directory);
    request.state.clone_from(&arguments.state);
    request.runs.clone_from(&arguments.runs);
    request.signing = signing.options(output)?;
    if let (Some(copies), Some(backups), Some(derived)) =
        (copies.clone(), backups.clone(), derived.clone())
    {
        request.leftovers = Some(Leftovers { copies, backups, derived });
    }
    let remains = request.leftovers.as_ref().is_some_and(Leftovers::any_remains);
    let output = *output;
    let progress = Progress::new(move |event| match event {
        Event::Purged(purged) => print_purged(purged, &output),
        event => show_event(event, &output),
    });
    let purged = block_on(async {
        Ok(purge(&arguments.caller.connect().await?, &request, &progress).await?)
    })?;
    if purged.is_unconfirmed {
        output.line("  the deletion is not confirmed yet: to sign a confirmation, run the same command with");
        output.line("  --copies, --backups and --derived, each none, gone, or 'WHAT: WHY'");
    } else if !purged.recalled.is_empty() && purged.confirmed.is_empty() {
        output.line("  there is nothing new to confirm");
    } else if remains && purged.recalled.len() > purged.removed.len() {
        output.caution(
            "you declared a remaining copy of every recalled member listed above, which replaces \
             any earlier confirmation of their deletion; a legal officer decides what follows",
        );
    }
    output.json(&purged);
    Ok(ExitCode::SUCCESS)
}

fn print_purged(purged: &Purged, output: &Output) {
    output.good(format_args!(
        "{} of {} members are recalled as of entry {}; {} removed now",
        purged.recalled.len(),
        purged.members,
        purged.size,
        purged.removed.len()
    ));
    for Affected { submission, status_entry } in &purged.recalled {
        output.line(format_args!("  {submission}  recalled by entry {status_entry}"));
    }
    for Affected { submission, status_entry } in &purged.suspended {
        let instruction = Disposition::Suspended.instruction();
        let is_here = purged.directory.join("submissions").join(submission.to_string()).exists();
        let state = if is_here { "not deleted" } else { "not in this folder" };
        output.line(format_args!(
            "  {submission}  suspended by entry {status_entry}, {state}: {instruction}"
        ));
    }
    for Affected { submission, .. } in &purged.cleared_again {
        output.line(format_args!(
            "  {submission}  cleared again, possibly with different files, not deleted: export \
             the release again to check"
        ));
    }
    for Affected { submission, .. } in
        purged.held.iter().filter(|it| !purged.suspended.contains(it))
    {
        output.line(format_args!(
            "  {submission}  not deleted while you are a custodian of a legal hold: do not use it"
        ));
    }
    for path in &purged.run_files {
        output.line(format_args!("  purged from a run: {}", path.display()));
    }
    if purged.is_lost {
        return output.caution("a restore lost this release, so none of it may be used; ask the program for a new release");
    }
    if purged.intact {
        let is_whole = purged.suspended.is_empty() && purged.held.is_empty();
        let exception =
            if is_whole { "" } else { "; the work that you must preserve was not checked" };
        output.line(format_args!("  the rest of the release verifies{exception}"));
    }
    if purged.is_download_lost {
        output.caution("a restore lost the part of the log that this download came from; for updates, export the release into a new directory");
    }
}
