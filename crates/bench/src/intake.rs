//! `attestry bench intake`: whole submissions, from upload to clearance.

use std::{
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_assets as assets;
use attestry_client::{Client, failure::Failure, write};
use attestry_sdk::{
    Progress, answers,
    signing::{SigningOptions, preview::catalogue},
    statements::{ReviewDecision, draft_review},
    submit::{Prepared, Submission, deliver},
};
use attestry_terminal::{Output, block_on};
use futures_util::{StreamExt as _, TryStreamExt as _, future::try_join3, stream};
use serde::Serialize;
use tokio::sync::mpsc;
use uuid::Uuid;

use super::{
    child::{ServiceOptions, ServiceProcess},
    content::Prng,
    machine::Machine,
    members::{Enroller, sign_and_register},
    office::reworded,
    pack::{ANSWERS, REQUEST},
};

/// Concurrent reviews, and contractors, who each send one submission at a time.
const CONCURRENCY: usize = 8;
const POLL: Duration = Duration::from_millis(100);
/// Longest wait for one scan or decision.
const TIMEOUT: Duration = Duration::from_secs(300);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions, each with a workbook and a presentation.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u32).range(1..))]
    submissions: u32,
    /// Every Nth submission also has a Word memo with an image, which takes OCR; 0 for none.
    #[arg(long, value_name = "N", default_value_t = 4)]
    memo_every: u32,
    #[command(flatten)]
    subject: ServiceOptions,
}

#[derive(Debug, Serialize)]
struct Report {
    submissions: usize,
    /// The others were refused, for example as duplicates.
    cleared: usize,
    bytes_per_submission: u64,
    /// Until the last statement of a contractor is logged.
    submit_seconds: f64,
    /// Until the last submission is decided.
    seconds: f64,
    submissions_per_second: f64,
    /// Without the workers and the OCR engine.
    service_processor_ms_per_submission: Option<f64>,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start, refuses, or does not decide about a submission.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = arguments.subject.start(&directory.path().join("data"))?;
    let report = block_on(measure(arguments, &service, directory.path()))?;
    service.stop()?;
    let kilobytes = report.bytes_per_submission / 1000;
    output.heading(format_args!("{} submissions of {kilobytes} kB", report.submissions));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("submissions per second", report.submissions_per_second, 1);
    output.row("all submitted, s", report.submit_seconds, 1);
    output.row("all decided, s", report.seconds, 1);
    output.row("cleared", report.cleared, 0);
    if let Some(milliseconds) = report.service_processor_ms_per_submission {
        output.row("service CPU time without workers, ms each", milliseconds, 0);
    }
    if let Some(bytes) = report.memory_peak_bytes {
        output.row("service peak memory, MiB", bytes >> 20, 0);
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
    let reviewer = enroller.member(&admin, "reviewer", "rosa").await?.for_purpose("review");
    let mut contractors = Vec::new();
    for number in 0..CONCURRENCY {
        contractors.push(enroller.member(&admin, "contractor", &format!("cara{number}")).await?);
    }
    // Contractors scan, hash and sign on their own machines, so that is done before the clock starts.
    let mut all = Vec::new();
    for (number, client) in (0..arguments.submissions).zip(contractors.iter().cycle()) {
        let has_memo = number.checked_rem(arguments.memo_every) == Some(0);
        let folder = directory.join(number.to_string());
        all.push((client, prepare(client, (number, has_memo), &folder).await?));
    }
    let (catalogue, quiet) = (catalogue(&reviewer).await?, Progress::default());
    let signing = SigningOptions::default();

    let (started, processor) = (Instant::now(), service.processor_seconds());
    let (submitted, mut to_scan) = mpsc::unbounded_channel();
    let submitting = async {
        let submitted = submitted;
        let sent = stream::iter(&all).map(async |(client, prepared)| {
            deliver(client, prepared, &quiet).await?;
            submitted.send((*client, prepared.id)).map_err(Failure::service)
        });
        sent.buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
        Ok::<_, Failure>(started.elapsed().as_secs_f64())
    };
    let has = async |(owner, id): (&Client, Uuid), kind: &str| -> Result<(), Failure> {
        let begun = Instant::now();
        while !owner.custody(id).await?.iter().any(|event| event.kind.as_deref() == Some(kind)) {
            if begun.elapsed() > TIMEOUT {
                return Err(Failure::service(format!("submission {id} got no {kind}")));
            }
            tokio::time::sleep(POLL).await;
        }
        Ok(())
    };
    // Only the oldest submission is polled, to keep the CPU cost low.
    let (scanned, mut to_review) = mpsc::unbounded_channel();
    let scanning = async {
        let scanned = scanned;
        while let Some(work) = to_scan.recv().await {
            has(work, "scan").await?;
            scanned.send(work).map_err(Failure::service)?;
        }
        Ok(())
    };
    let review = async |work @ (_, id): (&Client, Uuid)| {
        let verdict = ReviewDecision { reasons: Vec::new(), findings: Vec::new() };
        sign_and_register(
            &reviewer,
            id,
            &draft_review(&reviewer, &catalogue, id, &signing, verdict).await?,
        )
        .await?;
        has(work, "clearance").await
    };
    let reviews = stream::poll_fn(|context| to_review.poll_recv(context)).map(review);
    let reviewing = reviews.buffer_unordered(CONCURRENCY).try_collect();
    let (submit_seconds, (), ()) = try_join3(submitting, scanning, reviewing).await?;
    let seconds = started.elapsed().as_secs_f64();

    let processor =
        service.processor_seconds().zip(processor).map(|(after, before)| after - before);
    let mut cleared = 0;
    for (owner, prepared) in &all {
        cleared += usize::from(!owner.submission(prepared.id).await?.cleared_for.is_empty());
    }
    let bytes: u64 = all.iter().flat_map(|(_, it)| &it.sources).map(|(_, _, size)| size).sum();
    Ok(Report {
        submissions: all.len(),
        cleared,
        bytes_per_submission: bytes / all.len() as u64,
        submit_seconds,
        seconds,
        submissions_per_second: all.len() as f64 / seconds,
        service_processor_ms_per_submission: processor.map(|it| it * 1000.0 / all.len() as f64),
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}

/// Writes the files of one submission into `folder`, and signs its statements.
pub(super) async fn prepare(
    client: &Client,
    (number, has_memo): (u32, bool),
    folder: &Path,
) -> Result<Prepared, Failure> {
    let (request, work) = ([folder.join("request.txt")], [folder.join("work")]);
    write(&request[0], REQUEST)?;
    let (samples, mut prng) = (assets::samples(), Prng(number.into()));
    let sample = |end: &str| {
        let found = samples.iter().find(|(path, _)| path.ends_with(end));
        found.map(|(_, bytes)| bytes).ok_or_else(|| Failure::usage("a sample is missing"))
    };
    for kind in [".xlsx", ".pptx"].into_iter().chain(has_memo.then_some(".docx")) {
        let file = reworded(sample(kind)?, &mut prng).map_err(Failure::service)?;
        write(&work[0].join(format!("work{kind}")), &file)?;
    }
    let mut answers = String::from_utf8_lossy(sample(ANSWERS)?).into_owned();
    // The presentation has notes, and charts with their data.
    for (channel, answer) in
        [("speaker-notes", "not-applicable"), ("embedded", "clean"), ("external-links", "clean")]
    {
        answers = answers
            .replace(&format!("{channel} = {answer:?}"), &format!("{channel} = \"accepted\""));
    }
    let answers = answers::parse(&answers).map_err(Failure::usage)?;
    let mut submission = Submission::new(request, work, folder.join("out"));
    submission.unread_because = Some("The image of a sample.".to_owned());
    Ok(attestry_sdk::submit::prepare(client, &submission, &answers, &Progress::default(), |_| {
        Ok(())
    })
    .await?)
}
