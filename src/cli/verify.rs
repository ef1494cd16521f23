//! `attestry verify`: the same offline verifier as the small `attestry-verify` program. Decisions in
//! packs are made again as well, which takes the engine that the small one does without.

use std::{path::Path, process::ExitCode};

use attestry_proof::log::trust::TrustPolicy;
use attestry_sdk::verify::verify;
use attestry_terminal::show_progress;
use attestry_verify::monitor::conflict::{CONFLICT_BYTES_MAX, Conflict};

use super::output::{Failure, Output};

/// What to verify, and how strictly.
#[derive(clap::Args)]
pub struct Command {
    #[command(flatten)]
    arguments: attestry_verify::Arguments,
    /// For releases: also fail on links, desktop litter and the files of git, and check redundant
    /// signatures.
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    age: attestry_verify::AgeLimit,
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    if let [path] = command.arguments.paths.as_slice()
        && let Some(conflict) = read_conflict(path)
    {
        return report_conflict(&conflict, &command.arguments.trust, output);
    }
    report(&command.arguments, command.strict, command.age.max_age, output)
}

/// The evidence that `attestry monitor` wrote, if this file is that.
fn read_conflict(path: &Path) -> Option<Conflict> {
    let is_small =
        std::fs::metadata(path).is_ok_and(|it| it.is_file() && it.len() <= CONFLICT_BYTES_MAX);
    Conflict::parse(&is_small.then(|| std::fs::read(path))?.ok()?)
}

/// Exits with 1 if the evidence shows that the log failed, and with 2 if it shows nothing.
fn report_conflict(
    conflict: &Conflict,
    trust: &Path,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let policy = attestry_platform::settings::bytes(trust).map_err(Failure::usage)?;
    let policy = TrustPolicy::parse_saved(&policy);
    let policy = policy.map_err(|error| Failure::usage(format!("{}: {error}", trust.display())))?;
    let shown = conflict.check(&policy).map_err(Failure::usage)?;
    output.line(format_args!(
        "The log's signatures on both checkpoints are valid.\n{shown}.\n\nLOG NOT VERIFIED"
    ));
    output.json(
        &serde_json::json!({ "verified": false, "evidence": shown, "detail": shown.to_string() }),
    );
    Ok(ExitCode::from(attestry_verify::EXIT_NOT_VERIFIED))
}

/// Verifies, and prints the report.
pub(super) fn report(
    arguments: &attestry_verify::Arguments,
    is_strict: bool,
    max_age: Option<std::time::Duration>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let mut report = verify(arguments, is_strict, &show_progress(output))?;
    report.check_age(std::time::SystemTime::now(), max_age);
    arguments.write_junit(&report).map_err(Failure::usage)?;
    output.line(report.to_text(output.has_color()).trim_end());
    output.json(&report);
    Ok(ExitCode::from(report.exit_code()))
}
