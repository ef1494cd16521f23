//! `attestry bench takedown --whole`: a case from listing to certificate, each step with the background work that it causes.

use std::{
    fs::File,
    path::Path,
    time::{Duration, Instant},
};

use attestry_api::legal::{
    matters::CLAIMANT,
    packs::{CombinedPackRequest, PackSubject},
};
use attestry_client::failure::Failure;
use attestry_proof::payload::case::CaseState;
use attestry_terminal::Output;
use serde::Serialize;
use uuid::Uuid;

use super::Officers;
use crate::{child::run_program, corpus::Corpus, machine::Machine, urgent};

const SAMPLE: Duration = Duration::from_millis(100);
/// Processor time in one sample that counts as work.
const BUSY_SECONDS: f64 = 0.025;
/// These last longer than the pause between two rounds of a background job.
const QUIET_SAMPLES: usize = 15;
/// Most processor time in those samples of a service that only looks for work, which grows with a case in some versions.
const IDLE_SECONDS: f64 = 0.6;

#[derive(Debug, Serialize)]
struct Step {
    name: &'static str,
    seconds: f64,
    sql_statements_per_submission: f64,
}

#[derive(Debug, Serialize)]
pub(super) struct Report {
    erased: u64,
    steps: Vec<Step>,
    /// The sum of the steps from listing to certificate.
    takedown_seconds: f64,
    /// 0 if the service has no compact form.
    compact_package_bytes: u64,
    slowest_urgent_seconds: Option<f64>,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

struct Steps<'a> {
    corpus: &'a Corpus,
    done: Vec<Step>,
}

impl Steps<'_> {
    /// Times `work` until the service has nothing more to do.
    async fn time<T>(
        &mut self,
        name: &'static str,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let service = &self.corpus.service;
        let (before, started) = (service.sql_statements().await?, Instant::now());
        let result = work.await?;
        let sample = || (Instant::now(), service.processor_seconds().unwrap_or_default());
        let mut samples = vec![sample()];
        let last_busy = loop {
            tokio::time::sleep(SAMPLE).await;
            samples.push(sample());
            let Some(first) = samples.len().checked_sub(QUIET_SAMPLES + 1) else { continue };
            if samples[first + QUIET_SAMPLES].1 - samples[first].1 < IDLE_SECONDS {
                let busy =
                    samples[first..].windows(2).take_while(|it| it[1].1 - it[0].1 >= BUSY_SECONDS);
                break samples[first + busy.count()].0;
            }
        };
        let statements = service.sql_statements().await? - before;
        self.done.push(Step {
            name,
            seconds: (last_busy - started).as_secs_f64(),
            sql_statements_per_submission: statements
                / self.corpus.contents.submissions.len() as f64,
        });
        Ok(result)
    }
}

pub(super) async fn measure(corpus: &Corpus, is_urgent: bool) -> Result<Report, Failure> {
    let ((enroller, admin), folder) = (corpus.admin().await?, corpus.directory.path());
    let officers = Officers::join(&enroller, &admin, folder).await?;
    let caller = corpus.enroll_lab().await?;
    let lab = |command: &[&str]| {
        let arguments = command.iter().copied().chain(caller.iter().map(String::as_str));
        run_program(corpus.client.as_deref(), folder, &Vec::from_iter(arguments))
    };
    lab(&["release", "export", "main", &corpus.contents.release, "release"])?;
    lab(&["sync", "--state", "log.state"])?;
    corpus.settle(&officers.first).await?;

    let mut steps = Steps { corpus, done: Vec::new() };
    let takedown = take_down(&officers, &mut steps);
    let (case, slowest_urgent_seconds) =
        urgent::during(is_urgent, corpus, &officers.second, takedown).await?;
    let takedown_seconds = steps.done.iter().map(|it| it.seconds).sum();
    steps.time("the lab's sync", async { lab(&["sync", "--state", "log.state"]) }).await?;
    let answers = ["--copies", "gone", "--backups", "none", "--derived", "none", "--yes"];
    let purge = [&["purge", "release", "--state", "log.state"][..], &answers].concat();
    steps.time("the lab's purge", async { lab(&purge) }).await?;
    let package = compact_package(&officers, case, folder);
    let compact_package_bytes = steps.time("compact package", package).await?;
    Ok(Report {
        erased: officers.first.case(case).await?.erased,
        steps: steps.done,
        takedown_seconds,
        compact_package_bytes,
        slowest_urgent_seconds,
        memory_peak_bytes: corpus.service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}

async fn take_down(officers: &Officers, steps: &mut Steps<'_>) -> Result<Uuid, Failure> {
    let case = officers.open().await?;
    let lines = steps.corpus.contents.submissions.iter().map(Uuid::to_string).collect();
    let get = async |what: &str| {
        let path = format!("/api/v1/cases/{case}/{what}?purpose=case");
        officers.first.get_signed_bytes(&path).await
    };
    let listing = officers.step(case, (CaseState::Triaged, "content-identified"), lines);
    steps.time("listing", listing).await?;
    let quarantine = officers.step(case, (CaseState::Quarantined, "content-locked"), vec![]);
    steps.time("quarantine", quarantine).await?;
    steps.time("exposure", get("exposure")).await?;
    steps.time("decision and approval", officers.uphold(case)).await?;
    steps.time("erasure", officers.order(case)).await?;
    steps.time("certificate", get("certificate")).await?;
    Ok(case)
}

async fn compact_package(officers: &Officers, case: Uuid, folder: &Path) -> Result<u64, Failure> {
    let (client, path) = (&officers.first, folder.join("package.zip"));
    let (of, reader) = (PackSubject::Case(case), CLAIMANT.to_owned());
    let request = CombinedPackRequest { of, reader, natives: false, at: None };
    let file = File::create(&path).map_err(Failure::service)?;
    let format = client.format_version();
    let bytes = client.combined_pack_with((true, true), format, &request, &file, |_, _| {}).await?;
    let archive = File::open(path).map_err(Failure::service)?;
    let archive = zip::ZipArchive::new(archive).map_err(Failure::service)?;
    Ok(archive.index_for_name(attestry_proof::pack::LOAD_FILE).map_or(bytes, |_| 0))
}

impl Report {
    pub(super) fn print(&self, output: &Output) {
        output.heading(format_args!("{} submissions erased", self.erased));
        output.line(format_args!("  {}, client and service together", self.machine));
        for Step { name, seconds, sql_statements_per_submission } in &self.steps {
            output.row(&format!("{name}, s"), seconds, 2);
            output.row("  SQL statements for each submission", sql_statements_per_submission, 1);
        }
        output.row("from listing to certificate, s", self.takedown_seconds, 1);
        output.row("compact package, MB", self.compact_package_bytes as f64 / 1e6, 1);
        if let Some(seconds) = self.slowest_urgent_seconds {
            output.row("slowest hold and withdrawal meanwhile, s", seconds, 2);
        }
        if let Some(bytes) = self.memory_peak_bytes {
            output.row("service peak memory, MiB", bytes as f64 / f64::from(1 << 20), 1);
        }
        output.json(self);
    }
}
