//! `attestry bench`: benchmarks of the whole service and of offline verification.
//!
//! Absolute rates vary with the machine, so they are compared with strict signature verification in
//! the same run: a cost that no honest log can avoid.

#![forbid(unsafe_code)]

mod append;
mod child;
mod combined;
mod content;
mod corpus;
mod declaration;
mod drafts;
mod erase;
mod exports;
mod fill;
mod intake;
mod latency;
mod load;
mod machine;
mod matter;
mod members;
mod monitor;
mod office;
mod offline;
mod pack;
mod plain;
mod queue;
mod quotas;
mod receipts;
mod relay;
mod release;
mod replica;
mod search;
mod similar;
mod soak;
mod statements;
mod submissions;
mod summary;
mod synthetic;
mod takedown;
mod urgent;
mod verify;

use std::process::ExitCode;

use attestry_client::failure::Failure;
use attestry_terminal::Output;

/// What to measure. Add new benchmarks here, because other programs may match [`Command`] exhaustively.
#[derive(clap::Subcommand)]
#[non_exhaustive]
pub enum Benchmark {
    #[command(flatten)]
    Basic(Command),
    /// Search the log of fill-queue for a company, open the page of its case, and prove a status.
    Matter(matter::Arguments),
    /// Export a release into one directory from several processes at once, compared with one export.
    Exports(exports::Arguments),
    /// Register submissions with a replica and without, and restore from it.
    Replica(replica::Arguments),
    /// Draft the training-data summary of a model that used a large release.
    Summary(summary::Arguments),
}

impl Benchmark {
    /// Runs the benchmark.
    pub fn run(self, output: &Output) -> Result<ExitCode, Failure> {
        match self {
            Self::Basic(command) => run(command, output),
            Self::Matter(arguments) => matter::run(&arguments, output),
            Self::Exports(arguments) => exports::run(&arguments, output),
            Self::Replica(arguments) => replica::run(&arguments, output),
            Self::Summary(arguments) => summary::run(&arguments, output),
        }
    }
}

/// A fixed set of benchmarks. [`Benchmark`] has all of them.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Register statements over HTTP with a temporary service, and verify every receipt.
    Append(append::Arguments),
    /// Register whole submissions as the browser signs them, until they are searchable.
    Submissions(submissions::Arguments),
    /// Fill a new log with submissions that await review, for the page benchmark.
    FillQueue(queue::Arguments),
    /// Take whole submissions of Office files through upload, scan, indexing, review and clearance.
    Intake(intake::Arguments),
    /// Run a mixed load for a long time, then overload the service; fails on errors or growing memory.
    Soak(soak::Arguments),
    /// Run the monitor over a large log, and measure its rate and memory.
    Monitor(monitor::Arguments),
    /// Time one contractor's submissions while another is at every limit.
    Quotas(quotas::Arguments),
    /// Export an audit pack of a large submission, and verify it.
    Pack(pack::Arguments),
    /// Export one audit pack of many submissions, and verify it.
    CombinedPack(combined::Arguments),
    /// Import a collection as drafts, then import it again.
    Drafts(drafts::Arguments),
    /// Search a large log, as legal officers and reviewers do.
    Search(search::Arguments),
    /// Search the contents of many documents, and measure the size of the index.
    Content(content::Arguments),
    /// Find edited copies of documents by example, and count what is missed or wrongly matched.
    Similar(similar::Arguments),
    /// Query the chain of custody in a large log, and erase many submissions in one case.
    Takedown(takedown::Arguments),
    /// Erase one submission in a small log and in a large one, and compare the times.
    Erase(erase::Arguments),
    /// Verify a release on disk, compared with `sha256sum` on the same files.
    Release(release::Arguments),
    /// Verify transparent statements offline, on every core.
    Verify(verify::Arguments),
}

/// Runs a benchmark.
pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Append(arguments) => append::run(&arguments, output),
        Command::FillQueue(arguments) => queue::run(&arguments, output),
        Command::Submissions(arguments) => submissions::run(&arguments, output),
        Command::Intake(arguments) => intake::run(&arguments, output),
        Command::Soak(arguments) => soak::run(&arguments, output),
        Command::Monitor(arguments) => monitor::run(&arguments, output),
        Command::Quotas(arguments) => quotas::run(&arguments, output),
        Command::Pack(arguments) => pack::run(&arguments, output),
        Command::CombinedPack(arguments) => combined::run(&arguments, output),
        Command::Drafts(arguments) => drafts::run(&arguments, output),
        Command::Search(arguments) => search::run(&arguments, output),
        Command::Content(arguments) => content::run(&arguments, output),
        Command::Similar(arguments) => similar::run(&arguments, output),
        Command::Takedown(arguments) => takedown::run(&arguments, output),
        Command::Erase(arguments) => erase::run(&arguments, output),
        Command::Release(arguments) => release::run(&arguments, output),
        Command::Verify(arguments) => verify::run(&arguments, output),
    }
}
