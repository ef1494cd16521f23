//! `attestry bench takedown`: chain-of-custody queries in a large log, and bulk erasure in one
//! case.

mod whole;

use std::{
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_api::legal::cases::OpenCaseRequest;
use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    cose::Subject,
    payload::{
        Official, OfficialBody, Payload,
        case::{CaseState, CaseStep},
        text::Passage,
    },
};
use attestry_sdk::{
    signing::{SigningOptions, preview::catalogue, receipts::register},
    statements::{StepDecision, case_approval, next_step},
};
use attestry_terminal::{Output, block_on};
use serde::Serialize;
use uuid::Uuid;

use super::{
    append::contractors,
    corpus::{Corpus, CorpusOptions},
    fill::{fill, one_of},
    latency::Latencies,
    machine::Machine,
    members::Enroller,
    search::wait_for_index,
    urgent,
};

/// Bounds of the case poll interval, which is a fiftieth of the time waited so far.
const POLL_INTERVAL: [Duration; 2] = [Duration::from_millis(2), Duration::from_millis(100)];

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of further log entries, each about a different submission.
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u32).range(1..))]
    entries: u32,
    /// Number of released submissions to erase in one case.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..))]
    submissions: u32,
    /// Number of sequential chain-of-custody requests.
    #[arg(long, default_value_t = 5_000, value_parser = clap::value_parser!(u32).range(1..))]
    queries: u32,
    /// Instead, time each step of a case with its background work, after a lab has downloaded the submissions.
    #[arg(long, conflicts_with_all = ["entries", "queries"])]
    whole: bool,
    #[command(flatten)]
    corpus: CorpusOptions,
}

/// The results.
#[derive(Debug, Serialize)]
struct Report {
    entries: usize,
    custody_ms_p50: f64,
    custody_ms_p99: f64,
    custody_ms_max: f64,
    erased: u64,
    /// From the erasure order until the case is closed.
    erase_seconds: f64,
    slowest_urgent_seconds: Option<f64>,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let corpus = arguments.corpus.open(arguments.submissions)?;
    if arguments.whole {
        let report = block_on(whole::measure(&corpus, arguments.corpus.urgent))?;
        corpus.service.stop()?;
        report.print(output);
        return Ok(ExitCode::SUCCESS);
    }
    let report = block_on(measure(arguments, &corpus))?;
    corpus.service.stop()?;
    output.heading(format_args!("{} entries", report.entries));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("custody p50, ms", report.custody_ms_p50, 2);
    output.row("custody p99, ms", report.custody_ms_p99, 2);
    output.row("custody max, ms", report.custody_ms_max, 2);
    output.row("submissions erased in one case", report.erased, 0);
    output.row("erasure time, s", report.erase_seconds, 1);
    if let Some(seconds) = report.slowest_urgent_seconds {
        output.row("slowest hold and withdrawal meanwhile, s", seconds, 2);
    }
    if let Some(bytes) = report.memory_peak_bytes {
        output.row("service peak memory, MiB", bytes as f64 / f64::from(1 << 20), 1);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(arguments: &Arguments, corpus: &Corpus) -> Result<Report, Failure> {
    let ((enroller, admin), service) = (corpus.admin().await?, &corpus.service);
    let officers = Officers::join(&enroller, &admin, corpus.directory.path()).await?;
    let signers = contractors(&admin, service.url()).await?;
    let submissions = fill(arguments.entries as usize, &admin, &signers).await?;
    let mut owners = Vec::with_capacity(signers.len());
    for signer in signers {
        owners.push(Client::with_key(service.url(), signer).await?);
    }
    let mut latencies = Latencies::with_capacity(arguments.queries as usize);
    for number in 0..arguments.queries as usize {
        let (owner, id) = one_of(&submissions, number);
        let started = Instant::now();
        let custody = owners[owner].custody(id).await?;
        latencies.add(started.elapsed());
        if custody.is_empty() {
            return Err(Failure::refused(format!("nothing is known about {id}")));
        }
    }
    let case = officers.approve(&corpus.contents.submissions).await?;
    corpus.settle(&officers.first).await?;
    let (elapsed, slowest_urgent_seconds) =
        urgent::during(arguments.corpus.urgent, corpus, &officers.second, officers.order(case))
            .await?;
    let erased = officers.first.case(case).await?.erased;
    let [p50, p99, max] = latencies.percentiles_ms([500, 990, 1000]);
    Ok(Report {
        entries: submissions.len(),
        custody_ms_p50: p50,
        custody_ms_p99: p99,
        custody_ms_max: max,
        erased,
        erase_seconds: elapsed.as_secs_f64(),
        slowest_urgent_seconds,
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}

/// Two legal officers and their output folder.
pub(super) struct Officers {
    pub(super) first: Client,
    second: Client,
    scratch: std::path::PathBuf,
}

impl Officers {
    /// Enrolls both officers.
    pub(super) async fn join(
        enroller: &Enroller<'_>,
        admin: &Client,
        directory: &Path,
    ) -> Result<Self, Failure> {
        // A log that is measured again already has officers.
        let run = admin.about().await?.size;
        let first =
            enroller.member(admin, "legal", &format!("lena{run}")).await?.for_purpose("legal");
        let second =
            enroller.member(admin, "legal", &format!("otto{run}")).await?.for_purpose("legal");
        Ok(Self { first, second, scratch: directory.join("case") })
    }

    /// An erasure looks for copies of its files in the search index, and would wait for it to be complete.
    pub(super) async fn await_index(&self) -> Result<(), Failure> {
        wait_for_index(&self.first, Duration::MAX).await.map(drop)
    }

    /// Erases the submissions in one case; returns the duration and the number erased.
    pub(super) async fn erase(&self, submissions: &[Uuid]) -> Result<(Duration, u64), Failure> {
        let case = self.approve(submissions).await?;
        Ok((self.order(case).await?, self.first.case(case).await?.erased))
    }

    /// Takes a new case up to the second officer's approval.
    async fn approve(&self, submissions: &[Uuid]) -> Result<Uuid, Failure> {
        let (case, lines) = (self.open().await?, submissions.iter().map(Uuid::to_string).collect());
        self.step(case, (CaseState::Triaged, "content-identified"), lines).await?;
        self.step(case, (CaseState::Quarantined, "content-locked"), vec![]).await?;
        self.uphold(case).await.map(|()| case)
    }

    async fn open(&self) -> Result<Uuid, Failure> {
        let (ground, received) = ("gdpr-erasure".to_owned(), "A letter.".to_owned());
        let letter = OpenCaseRequest { ground, received, ..OpenCaseRequest::default() };
        let case = self.first.open_case(&letter).await?;
        self.wait_for_state(case, &[CaseState::Acknowledged]).await.map(|()| case)
    }

    /// Takes a quarantined case up to the second officer's approval.
    async fn uphold(&self, case: Uuid) -> Result<(), Failure> {
        self.step(case, (CaseState::Reviewing, "review-begun"), vec![]).await?;
        self.step(case, (CaseState::Upheld, "erasure-due"), vec![]).await?;
        let agreement = case_approval(&self.second.case(case).await?, None)?;
        self.sign_and_register(&self.second, case, agreement).await
    }

    /// The time from the erasure order until the case is closed, or waits for recipients.
    async fn order(&self, case: Uuid) -> Result<Duration, Failure> {
        let step =
            self.draft_step(case, (CaseState::Remediating, "erasure-approved"), vec![]).await?;
        let started = Instant::now();
        // The officer's client then waits for a checkpoint, which is not part of the erasure.
        let ordering = self.sign_and_register(&self.first, case, step);
        let closing = async {
            self.wait_for_state(case, &[CaseState::Propagating, CaseState::Closed])
                .await
                .map(|()| started.elapsed())
        };
        let ((), elapsed) = tokio::try_join!(ordering, closing)?;
        Ok(elapsed)
    }

    pub(super) async fn step(
        &self,
        case: Uuid,
        step: (CaseState, &str),
        lines: Vec<String>,
    ) -> Result<(), Failure> {
        self.sign_and_register(&self.first, case, self.draft_step(case, step, lines).await?).await
    }

    async fn draft_step(
        &self,
        case: Uuid,
        (to, reason): (CaseState, &str),
        lines: Vec<String>,
    ) -> Result<CaseStep, Failure> {
        let next = StepDecision {
            to,
            reason: reason.parse().map_err(Failure::usage)?,
            statement: Some(Passage::new("As asked.").map_err(Failure::usage)?),
            lines,
            evidence: Vec::new(),
            ground: None,
        };
        next_step(&self.first, case, next).await
    }

    async fn sign_and_register<B: OfficialBody>(
        &self,
        client: &Client,
        case: Uuid,
        body: B,
    ) -> Result<(), Failure>
    where
        Payload: From<Official<B>>,
    {
        let catalogue = catalogue(client).await?;
        let payload = SigningOptions::default().draft(&catalogue, body)?;
        register(client, Subject::Submission(case), &payload, &self.scratch).await.map(drop)
    }

    async fn wait_for_state(&self, case: Uuid, states: &[CaseState]) -> Result<(), Failure> {
        let started = Instant::now();
        loop {
            // Poll the list, because fetching one case also loads all its submissions.
            let cases = self.first.cases().await?;
            if cases
                .iter()
                .any(|it| it.id == case && states.iter().any(|state| it.state == state.as_str()))
            {
                return Ok(());
            }
            tokio::time::sleep((started.elapsed() / 50).clamp(POLL_INTERVAL[0], POLL_INTERVAL[1]))
                .await;
        }
    }
}
