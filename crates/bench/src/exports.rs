//! `attestry bench exports`: several exports into one directory at once, compared with a single one.

use std::{fs, path::Path, process::ExitCode, thread, time::Instant};

use attestry_client::failure::Failure;
use attestry_platform::{entropy::OsEntropy, keys::file};
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::run_command,
    corpus::{Corpus, CorpusOptions},
    machine::{Machine, median},
};

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions in the release.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..))]
    submissions: u32,
    /// Number of exports at once.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=64))]
    at_once: u32,
    /// Number of interleaved rounds. The median is reported.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    #[command(flatten)]
    corpus: CorpusOptions,
}

#[derive(Debug, Serialize)]
struct Report {
    submissions: u32,
    at_once: u32,
    one_seconds: f64,
    together_seconds: f64,
    ratio: f64,
    files: u64,
    /// The most that the exports of one round received together.
    files_received: u64,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or an export that fails.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let corpus = arguments.corpus.open(arguments.submissions)?;
    let key = corpus.directory.path().join("lab.pem");
    block_on(async {
        let (enroller, admin) = corpus.admin().await?;
        let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
        corpus.settle(&officer).await?;
        let lab = enroller.member(&admin, "consumer", "lab").await?;
        file::write(&key, lab.signer()?, None, &OsEntropy).map_err(Failure::service)
    })?;
    let (mut one, mut together, mut files, mut files_received) = (Vec::new(), Vec::new(), 0, 0);
    for _ in 0..arguments.rounds {
        let (seconds, received) = export(&corpus, &key, 1)?;
        one.push(seconds);
        files = received;
        let (seconds, received) = export(&corpus, &key, arguments.at_once)?;
        together.push(seconds);
        files_received = files_received.max(received);
    }
    let (one_seconds, together_seconds) = (median(one), median(together));
    let report = Report {
        submissions: arguments.submissions,
        at_once: arguments.at_once,
        one_seconds,
        together_seconds,
        ratio: together_seconds / one_seconds,
        files,
        files_received,
        machine: Machine::this(),
    };
    output.heading(format_args!("{} submissions, {files} files", report.submissions));
    output.row("one export, s", one_seconds, 2);
    output.row(&format!("{} exports at once, s", report.at_once), together_seconds, 2);
    output.row("ratio", report.ratio, 2);
    output.row("files that they received together", files_received, 0);
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

/// Runs `count` exports into one new directory. Returns the seconds until the last has ended, and the files received.
fn export(corpus: &Corpus, key: &Path, count: u32) -> Result<(f64, u64), Failure> {
    let folder = tempfile::tempdir_in(corpus.directory.path()).map_err(Failure::service)?;
    let (key, trust) = (key.to_string_lossy(), corpus.trust.to_string_lossy());
    let export = ["release", "export", "main", &corpus.contents.release, "../release"];
    let caller = ["--server", corpus.service.url(), "--key", &key, "--trust", &trust];
    let run = |rank: u32| {
        let own = folder.path().join(rank.to_string());
        fs::create_dir(&own).map_err(Failure::service)?;
        let result = run_command(&own, &[&export[..], &caller].concat())?.result;
        Ok::<_, Failure>(result["files_received"].as_u64().unwrap_or_default())
    };
    let started = Instant::now();
    let received = thread::scope(|scope| {
        let ranks = Vec::from_iter((0..count).map(|rank| scope.spawn(move || run(rank))));
        let ended = ranks
            .into_iter()
            .map(|rank| rank.join().map_err(|_| Failure::service("an export panicked"))?);
        ended.sum::<Result<u64, Failure>>()
    })?;
    Ok((started.elapsed().as_secs_f64(), received))
}
