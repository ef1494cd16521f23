//! `attestry release`: what is cleared goes to consumers, who take it along and check it.

mod compare;
mod export;
mod link;
pub(super) mod prove;
mod received;

use std::{collections::BTreeSet, process::ExitCode};

use attestry_api::releases::ReleaseRequest;
use uuid::Uuid;

use super::{
    agreement, block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// What to do with releases.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Create a release of the submissions that are cleared for a purpose (administrators).
    // Its version is that of the release.
    #[command(disable_version_flag = true)]
    Create(CreateArguments),
    /// List the releases of a program.
    List(ListArguments),
    /// Read and accept a program's data use agreement (consumers).
    Accept(agreement::AcceptArguments),
    /// Download and verify a release (consumers).
    Export(export::Arguments),
    /// Create a short-lived link for downloading a release without a key (consumers).
    Link(link::LinkArguments),
    /// Download a release from a link, and verify it.
    Fetch(link::FetchArguments),
    /// Verify a downloaded release, and sign a receipt for it (consumers).
    Received(received::Arguments),
    /// Prove that specific files are in a release, without revealing the others.
    Prove(prove::Arguments),
    /// Show which members were added, removed or changed between two versions.
    Diff(compare::Arguments),
}

/// What to release.
#[derive(clap::Args)]
pub struct CreateArguments {
    /// Program name.
    program: String,
    /// Purpose of the release: training, evaluation or redistribution.
    #[arg(long)]
    purpose: String,
    /// Release version, unique within the program: a-z, 0-9, dots and hyphens.
    #[arg(id = "release-version", long = "version", value_name = "VERSION")]
    version: String,
    /// Release name, visible to everyone who reads the log [default: the program's name].
    #[arg(long)]
    name: Option<String>,
    /// Include only submissions that match all of these filters, such as "occupation:13-20,2411
    /// file:pdf hours:8..40 attested:2026-01-01.. has:prompt,rubric ids:FILE".
    #[arg(long, value_name = "QUERY")]
    select: Option<String>,
    #[command(flatten)]
    caller: Caller,
}

/// Whose releases.
#[derive(clap::Args)]
pub struct ListArguments {
    /// Program name.
    program: String,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Create(arguments) => create(arguments, output),
        Command::List(arguments) => list(&arguments, output),
        Command::Accept(arguments) => agreement::accept(&arguments, output),
        Command::Export(arguments) => export::run(&arguments, output),
        Command::Link(arguments) => link::link(&arguments, output),
        Command::Fetch(arguments) => link::fetch(&arguments, output),
        Command::Received(arguments) => received::run(&arguments, output),
        Command::Prove(arguments) => prove::run(arguments, output),
        Command::Diff(arguments) => compare::run(&arguments, output),
    }
}

fn create(arguments: CreateArguments, output: &Output) -> Result<ExitCode, Failure> {
    let CreateArguments { program, purpose, version, name, select, caller } = arguments;
    let (select, submissions) = select.as_deref().map(asked_for).transpose()?.unwrap_or_default();
    let request = ReleaseRequest { version, purpose, name, select, submissions };
    let release =
        block_on(async { caller.connect().await?.create_release(&program, &request).await })?;
    let (count, index) = (members(release.count), release.index);
    output.good(format_args!("{program} {}: {count}, at entry {index}", release.version));
    output.line(format_args!("  commitment {}", release.commitment));
    output.json(&release);
    Ok(ExitCode::SUCCESS)
}

/// Conditions for the service, and the ids that a file lists, one a line.
type AskedFor = (Option<String>, Option<BTreeSet<Uuid>>);

fn asked_for(query: &str) -> Result<AskedFor, Failure> {
    let (mut conditions, mut submissions) = (Vec::new(), None);
    for condition in query.split_whitespace() {
        let Some(file) = condition.strip_prefix("ids:") else {
            conditions.push(condition);
            continue;
        };
        let unusable = |reason: &dyn std::fmt::Display| Failure::usage(format!("{file}: {reason}"));
        let ids = read_ids(file.as_ref())?;
        let ids = ids.split_whitespace().map(|id| {
            Uuid::try_parse(id)
                .map_err(|_| unusable(&format_args!("{id:?} is not a submission ID")))
        });
        submissions = Some(ids.collect::<Result<_, _>>()?);
    }
    Ok((Some(conditions.join(" ")), submissions))
}

/// The text of a file or pipe with submission IDs.
pub(super) fn read_ids(path: &std::path::Path) -> Result<String, Failure> {
    /// Far more IDs than one request takes.
    const BYTES_MAX: usize = 64 << 20;
    attestry_sdk::answers::read_text(path, BYTES_MAX)
}

fn list(arguments: &ListArguments, output: &Output) -> Result<ExitCode, Failure> {
    let program = &arguments.program;
    let releases = block_on(async { arguments.caller.connect().await?.releases(program).await })?;
    if releases.is_empty() {
        output.line("no releases yet");
    }
    for release in &releases {
        output.line(format_args!(
            "{:<16} {:<14} {:>16}  {}  {}",
            release.version,
            release.purpose,
            members(release.count),
            release.created_at,
            release.name
        ));
    }
    output.json(&serde_json::json!({ "program": program, "releases": releases }));
    Ok(ExitCode::SUCCESS)
}

fn members(count: u64) -> String {
    if count == 1 { "1 submission".to_owned() } else { format!("{count} submissions") }
}
