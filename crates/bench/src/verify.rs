//! `attestry bench verify`: offline verification against bare signature verification.

use std::{
    process::ExitCode,
    sync::atomic::{AtomicUsize, Ordering},
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;
use attestry_terminal::Output;
use attestry_verify::{Evidence, PayloadStore, Verdict, Verifier};
use serde::Serialize;

use super::{
    machine::{Machine, StrictVerification, median},
    offline::{self, Fixture},
};

/// Statements that a thread takes at a time.
const SHARE: usize = 64;
/// Rounds, interleaved with strict-verification baselines so that noise affects both alike. Medians
/// are reported.
const ROUNDS: usize = 10;
/// Duration of each baseline.
const STRICT_TIME: Duration = Duration::from_millis(200);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of transparent statements to generate.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u32).range(1..))]
    entries: u32,
    /// Number of threads. Default: one per core.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    jobs: Option<u16>,
}

/// The results.
#[derive(Debug, Serialize)]
struct Report {
    statements: usize,
    jobs: usize,
    statement_bytes: usize,
    statements_per_second: f64,
    strict_verify_per_second_per_core: f64,
    /// On `jobs` threads: cores share caches, thermal limits and sometimes ALUs.
    strict_verify_per_second_all_jobs: f64,
    ratio_to_strict_times_cores: f64,
    ratio_to_strict_all_jobs: f64,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A statement that does not verify.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let machine = Machine::this();
    let jobs = arguments.jobs.map_or(machine.cores, usize::from);
    let fixture = offline::generate(arguments.entries as usize)?;
    let strict = StrictVerification::of(fixture.signed_bytes)?;
    let verifier = verifier(&fixture)?;
    let mut rounds = Rounds::default();
    for part in fixture.statements.chunks(fixture.statements.len().div_ceil(ROUNDS)) {
        rounds.strict_one.push(strict.per_second(1, STRICT_TIME)?);
        let strict_all = strict.per_second(jobs, STRICT_TIME)?;
        let started = Instant::now();
        verify_all(&verifier, part, jobs)?;
        let rate = part.len() as f64 / started.elapsed().as_secs_f64();
        rounds.strict_all.push(strict_all);
        rounds.statements.push(rate);
        rounds.ratios.push(rate / strict_all);
    }
    let [rate, strict, strict_all, ratio] =
        [rounds.statements, rounds.strict_one, rounds.strict_all, rounds.ratios].map(median);
    let report = Report {
        statements: fixture.statements.len(),
        jobs,
        statement_bytes: fixture.statements.iter().map(Vec::len).max().unwrap_or_default(),
        statements_per_second: rate,
        strict_verify_per_second_per_core: strict,
        strict_verify_per_second_all_jobs: strict_all,
        ratio_to_strict_times_cores: rate / (strict * machine.cores as f64),
        ratio_to_strict_all_jobs: ratio,
        machine,
    };
    print(&report, output);
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

/// Rates per second, round by round.
#[derive(Default)]
struct Rounds {
    statements: Vec<f64>,
    strict_one: Vec<f64>,
    strict_all: Vec<f64>,
    ratios: Vec<f64>,
}

fn verifier(fixture: &Fixture) -> Result<Verifier, Failure> {
    let mut verifier = Verifier::new(fixture.policy.clone());
    let mut payloads = PayloadStore::default();
    payloads.insert(fixture.genesis.1.clone(), None);
    let statement = fixture.genesis.0.as_slice();
    let evidence = Evidence { statement, payloads: Some(&payloads), ..Evidence::default() };
    let adopted = verifier.adopt_genesis(&evidence).map(|_| ());
    adopted
        .map_err(|verdict| Failure::refused(format!("genesis: {}", verdict.verdict().as_str())))?;
    Ok(verifier)
}

/// Every statement and its receipt must verify.
fn verify_all(verifier: &Verifier, statements: &[Vec<u8>], jobs: usize) -> Result<(), Failure> {
    let next = AtomicUsize::new(0);
    let work = || -> Result<(), Failure> {
        loop {
            let from = next.fetch_add(SHARE, Ordering::Relaxed);
            let to = (from + SHARE).min(statements.len());
            let Some(share) = statements.get(from..to).filter(|share| !share.is_empty()) else {
                return Ok(());
            };
            for statement in share {
                let verdict = verifier.verify_statement(statement);
                if verdict.verdict() != Verdict::Verified || verdict.receipts_verified != 1 {
                    let found = verdict.verdict().as_str();
                    return Err(Failure::refused(format!("a statement came out as {found}")));
                }
            }
        }
    };
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..jobs).map(|_| scope.spawn(work)).collect();
        workers.into_iter().try_for_each(|worker| {
            worker.join().map_err(|_| Failure::service("a verifying thread panicked"))?
        })
    })
}

fn print(report: &Report, output: &Output) {
    output.heading(format_args!(
        "{} transparent statements of {} bytes, {} threads",
        report.statements, report.statement_bytes, report.jobs
    ));
    output.line(format_args!("  {}", report.machine));
    output.row("statements verified per second", report.statements_per_second, 0);
    let strict = report.strict_verify_per_second_per_core;
    output.row("strict verifications per second per core", strict, 0);
    output.row("share of strict verification × cores", report.ratio_to_strict_times_cores, 2);
    let strict = report.strict_verify_per_second_all_jobs;
    output.row("strict verifications per second, all threads", strict, 0);
    output.row("share of them", report.ratio_to_strict_all_jobs, 2);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everything_is_verified_by_any_number_of_threads_and_damage_is_noticed() {
        let mut fixture = offline::generate(130).unwrap();
        let verifier = verifier(&fixture).unwrap();
        for jobs in [1, 3] {
            verify_all(&verifier, &fixture.statements, jobs).unwrap();
        }
        let last = fixture.statements.last_mut().unwrap();
        let end = last.len() - 1;
        last[end] ^= 1;
        assert!(verify_all(&verifier, &fixture.statements, 2).is_err());
    }
}
