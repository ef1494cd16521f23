//! `attestry bench summary`: the training-data summary of a model that used a whole release.

use std::process::ExitCode;

use attestry_client::failure::Failure;
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::run_program,
    corpus::CorpusOptions,
    machine::{Machine, median},
};

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions that the model used.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..))]
    submissions: u32,
    /// Number of rounds. The median is reported.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    #[command(flatten)]
    corpus: CorpusOptions,
}

#[derive(Debug, Serialize)]
struct Report {
    /// As the summary counts them.
    submissions: u64,
    seconds: f64,
    /// Including its count of the release's answers, if that had not been done.
    service_memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let corpus = arguments.corpus.open(arguments.submissions)?;
    let caller = block_on(corpus.settle_and_enroll_lab())?;
    let caller = caller.each_ref().map(String::as_str);
    let lab = |words: &[&str]| {
        run_program(corpus.client.as_deref(), corpus.directory.path(), &[words, &caller].concat())
    };
    let release = corpus.contents.release.as_str();
    lab(&[
        "use",
        "main",
        release,
        "--run",
        "run",
        "--model",
        "model",
        "--kind",
        "evaluation",
        "--yes",
    ])?;
    let (mut rounds, mut submissions) = (Vec::new(), 0);
    for round in 0..arguments.rounds {
        let run = lab(&["summary", "--model", "model", "--out", &format!("summary-{round}")])?;
        submissions =
            run.result["totals"]["datasets"][0]["submissions"].as_u64().unwrap_or_default();
        rounds.push(run.seconds);
    }
    let report = Report {
        submissions,
        seconds: median(rounds),
        service_memory_peak_bytes: corpus.service.memory_peak_bytes(),
        machine: Machine::this(),
    };
    output.heading(format_args!("a model that used {submissions} submissions"));
    output.row("one summary, s", report.seconds, 2);
    if let Some(bytes) = report.service_memory_peak_bytes {
        output.row("service peak memory, MiB", bytes >> 20, 0);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}
