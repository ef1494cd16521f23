//! `attestry bench search`: finding submissions in a large log, as legal officers and reviewers do.

use std::{
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_api::legal::searches::SearchRequest;
use attestry_client::{Client, failure::Failure};
use attestry_proof::hash::Hash;
use attestry_terminal::{Output, block_on};
use chrono::Utc;
use serde::Serialize;

use super::{
    append::contractors,
    child::ServiceProcess,
    fill::{fill, one_of},
    latency::Latencies,
    machine::Machine,
    members::Enroller,
    pack::{self, submit_all},
};

/// Submissions with files and all attestations; the rest have a single statement.
const COMPLETE: u32 = 16;
/// Time limit for one kind of search.
const KIND_TIME_MAX: Duration = Duration::from_secs(60);
/// Poll interval while waiting for the search index.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of log entries, each about a different submission.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1..))]
    entries: u32,
    /// Number of sequential searches of each kind.
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..))]
    queries: u32,
    /// Maximum time to wait for the search index. Any remaining indexing runs during the
    /// measurement.
    #[arg(long, value_name = "SECONDS", default_value_t = 120)]
    wait: u64,
}

/// The results.
#[derive(Debug, Serialize)]
struct Report {
    entries: usize,
    /// Entries not yet indexed when the measurement began.
    entries_unsearched: u64,
    fill_seconds: f64,
    searches: Vec<SearchLatency>,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// One kind of search.
#[derive(Debug, Serialize)]
pub(super) struct SearchLatency {
    pub by: &'static str,
    queries: usize,
    pub latency_ms_p50: f64,
    pub latency_ms_p99: f64,
    latency_ms_max: f64,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a search that finds nothing.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = ServiceProcess::start(&directory.path().join("data"))?;
    let report = block_on(measure(arguments, &service, directory.path()))?;
    service.stop()?;
    output.heading(format_args!("{} entries", report.entries));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.line(format_args!("  filled in {:.0} s", report.fill_seconds));
    if report.entries_unsearched > 0 {
        let left = report.entries_unsearched;
        output.line(format_args!("  {left} of them were still being indexed"));
    }
    output.line(format_args!("  {:<44}{:>10}{:>10}{:>10}", "ms", "p50", "p99", "max"));
    for SearchLatency { by, latency_ms_p50, latency_ms_p99, latency_ms_max, .. } in &report.searches
    {
        output.line(format_args!(
            "  {by:<44}{latency_ms_p50:>10.2}{latency_ms_p99:>10.2}{latency_ms_max:>10.2}"
        ));
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let trust = directory.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    let reviewer = enroller.member(&admin, "reviewer", "rosa").await?;
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let first_day = today();
    for number in 0..COMPLETE {
        submit_all((1, 1), &contractor, &directory.join(number.to_string())).await?;
    }
    let signers = contractors(&admin, service.url()).await?;
    let started = Instant::now();
    let submissions = fill(arguments.entries as usize, &admin, &signers).await?;
    let fill_seconds = started.elapsed().as_secs_f64();
    let entries_unsearched = wait_for_index(&officer, Duration::from_secs(arguments.wait)).await?;

    let queries = arguments.queries;
    let by_id = time("id", queries, async |number| {
        let (_, id) = one_of(&submissions, number);
        Ok(officer.custody(id).await?.len())
    });
    let mut searches = vec![by_id.await?];
    for (by, mut request) in requests(first_day) {
        // Pages through the results, then starts over.
        let page = time(by, queries, async |_| {
            let answer = officer.search(&request).await?;
            request.after = answer.next;
            Ok(answer.found.len())
        });
        searches.push(page.await?);
    }
    let waiting = time("submissions awaiting review", queries, async |_| {
        Ok(reviewer.work_list("main", "waiting").await?.len())
    });
    searches.push(waiting.await?);
    Ok(Report {
        entries: submissions.len(),
        entries_unsearched,
        fill_seconds,
        searches,
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}

/// Legal officers' queries, with their labels in the report.
fn requests(first_day: String) -> [(&'static str, SearchRequest); 6] {
    let words = |text: &str| SearchRequest { words: Some(text.into()), ..SearchRequest::default() };
    let state = |word: &str| SearchRequest { state: Some(word.into()), ..SearchRequest::default() };
    let file = Some(Hash::of(pack::REQUEST).to_hex());
    let (from, until) = (Some(first_day), Some(today()));
    [
        ("rare keywords: an employer", words(pack::EMPLOYER)),
        ("common keywords: an occupation", words("financial analyst")),
        ("days", SearchRequest { from, until, ..SearchRequest::default() }),
        ("a rare status: attested", state("attested")),
        ("a common status: received", state("received")),
        ("a file", SearchRequest { file, ..SearchRequest::default() }),
    ]
}

/// Today's UTC date, in search format.
fn today() -> String {
    Utc::now().date_naive().to_string()
}

/// Waits at most `within` for the search index to catch up; returns the number of unindexed
/// entries.
pub(super) async fn wait_for_index(officer: &Client, within: Duration) -> Result<u64, Failure> {
    let started = Instant::now();
    // A search with no results logs no record that would itself need indexing.
    let nobodys = Some(Hash::of(b"nobody has this file").to_hex());
    let request = SearchRequest { file: nobodys, ..SearchRequest::default() };
    loop {
        let left = officer.search(&request).await?.unsearched;
        if left == 0 || started.elapsed() >= within {
            return Ok(left);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Times sequential searches. Each returns its result count, which must not be zero.
pub(super) async fn time(
    by: &'static str,
    queries: u32,
    mut search: impl AsyncFnMut(usize) -> Result<usize, Failure>,
) -> Result<SearchLatency, Failure> {
    let mut latencies = Latencies::with_capacity(queries as usize);
    let begun = Instant::now();
    for number in 0..queries as usize {
        let started = Instant::now();
        let found = search(number).await?;
        latencies.add(started.elapsed());
        if found == 0 {
            return Err(Failure::refused(format!("nothing was found by {by}")));
        }
        if begun.elapsed() > KIND_TIME_MAX {
            break;
        }
    }
    let queries = latencies.count();
    let [latency_ms_p50, latency_ms_p99, latency_ms_max] =
        latencies.percentiles_ms([500, 990, 1000]);
    Ok(SearchLatency { by, queries, latency_ms_p50, latency_ms_p99, latency_ms_max })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_that_finds_nothing_is_no_measurement() {
        let searched = |found: usize| block_on(time("a word", 3, async |_| Ok(found)));
        assert_eq!(searched(1).unwrap().queries, 3);
        assert!(searched(0).is_err());
    }
}
