//! `attestry bench exports`: several exports into one directory at once, compared with a single one and with a plain file server.

use std::{fs, process::ExitCode, thread, time::Instant};

use attestry_client::failure::Failure;
use attestry_terminal::{Output, block_on};
use serde::Serialize;
use tempfile::TempDir;

use super::{
    child::run_program,
    corpus::{Corpus, CorpusOptions},
    machine::{Machine, median},
    urgent,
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
    /// Also time the same files from a plain file server, with curl, tar and sha256sum.
    #[arg(long)]
    plain: bool,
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
    plain_seconds: Option<f64>,
    /// The service's, during one export; 0 if it does not count them.
    sql_statements_per_submission: f64,
    service_memory_peak_bytes: Option<u64>,
    /// During one more export, with `--urgent`.
    slowest_urgent_seconds: Option<f64>,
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
    let caller = block_on(corpus.settle_and_enroll_lab())?;
    let (mut one, mut together, mut files, mut files_received) = (Vec::new(), Vec::new(), 0, 0);
    let (mut plain, mut statements) = (Vec::new(), Vec::new());
    for _ in 0..arguments.rounds {
        let before = block_on(corpus.service.sql_statements())?;
        let (seconds, received, folder) = export(&corpus, &caller, 1)?;
        statements.push(
            (block_on(corpus.service.sql_statements())? - before)
                / f64::from(arguments.submissions),
        );
        one.push(seconds);
        files = received;
        if arguments.plain {
            plain.push(super::plain::seconds_for(&folder.path().join("release"), folder.path())?);
        }
        drop(folder);
        let (seconds, received, _) = export(&corpus, &caller, arguments.at_once)?;
        together.push(seconds);
        files_received = files_received.max(received);
    }
    let slowest_urgent_seconds =
        if arguments.corpus.urgent { slowest_urgent(&corpus, &caller)? } else { None };
    let (one_seconds, together_seconds) = (median(one), median(together));
    let report = Report {
        submissions: arguments.submissions,
        at_once: arguments.at_once,
        one_seconds,
        together_seconds,
        ratio: together_seconds / one_seconds,
        plain_seconds: arguments.plain.then(|| median(plain)),
        sql_statements_per_submission: median(statements),
        slowest_urgent_seconds,
        service_memory_peak_bytes: corpus.service.memory_peak_bytes(),
        files,
        files_received,
        machine: Machine::this(),
    };
    output.heading(format_args!("{} submissions, {files} files", report.submissions));
    output.row("one export, s", one_seconds, 2);
    output.row("SQL statements for each submission", report.sql_statements_per_submission, 1);
    if let Some(seconds) = report.plain_seconds {
        output.row("plain file server, s", seconds, 2);
        output.row("one export, as a multiple of that", one_seconds / seconds, 2);
    }
    output.row(&format!("{} exports at once, s", report.at_once), together_seconds, 2);
    output.row("ratio", report.ratio, 2);
    output.row("files that they received together", files_received, 0);
    if let Some(seconds) = slowest_urgent_seconds {
        output.row("slowest hold and withdrawal meanwhile, s", seconds, 2);
    }
    if let Some(bytes) = report.service_memory_peak_bytes {
        output.row("service peak memory, MiB", bytes >> 20, 0);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

/// The seconds of the slowest hold and withdrawal during an export.
fn slowest_urgent(corpus: &Corpus, caller: &[String]) -> Result<Option<f64>, Failure> {
    thread::scope(|scope| {
        block_on(async {
            let (enroller, admin) = corpus.admin().await?;
            let officer = enroller.member(&admin, "legal", "lars").await?.for_purpose("legal");
            let exporting = async {
                let (result, ended) = tokio::sync::oneshot::channel();
                scope.spawn(move || drop(result.send(export(corpus, caller, 1))));
                ended.await.map_err(Failure::service)?
            };
            Ok(urgent::during(true, corpus, &officer, exporting).await?.1)
        })
    })
}

/// Runs `count` exports into one new directory. Returns the seconds until the last has ended, the files received, and the
/// folder that has the directory as `release`.
fn export(corpus: &Corpus, caller: &[String], count: u32) -> Result<(f64, u64, TempDir), Failure> {
    let folder = tempfile::tempdir_in(corpus.directory.path()).map_err(Failure::service)?;

    let export = ["release", "export", "main", &corpus.contents.release, "../release"];
    let caller = Vec::from_iter(caller.iter().map(String::as_str));
    let run = |rank: u32| {
        let own = folder.path().join(rank.to_string());
        fs::create_dir(&own).map_err(Failure::service)?;
        let result =
            run_program(corpus.client.as_deref(), &own, &[&export[..], &caller].concat())?.result;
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
    Ok((started.elapsed().as_secs_f64(), received, folder))
}
