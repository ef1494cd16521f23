//! Releases cleared work to a consumer for an evaluation, and records its lineage.

use std::path::Path;

use attestry_api::releases::{ReleaseRequest, uses::LineageInfo};
use attestry_client::{Client, failure::Failure, write};
use attestry_proof::payload::consumer::RunKind;
use attestry_sdk::{
    Progress,
    download::download,
    signing::SigningOptions,
    statements::{agreement_acceptance, release_receipt},
    uses::{Run, record_use},
};
use attestry_terminal::{Output, print_lineage};
use serde_json::{Value, json};

use super::{
    RunningService,
    steps::{SubmittedSample, client},
};

/// The admin who creates the release.
pub const KEEPER: &str = "dora";
/// The dataset consumer.
pub const CONSUMER: &str = "lab";
/// The program that collects the work.
pub const PROGRAM: &str = "demo";
const RUN: &str = "baseline-1";
/// The data use agreement.
const TERMS: &str = "This dataset may be used only to evaluate models, by staff who need it for that purpose. \
     Content must be deleted when it is recalled.\n";

/// Creates, downloads and verifies a release, and records its use.
pub async fn release(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<LineageInfo, Failure> {
    let submitted = submissions.first();
    let submitted = submitted.ok_or_else(|| Failure::usage("this build has no samples"))?;
    let release_admin = client(running, out_dir, KEEPER).await?;
    let release = release_admin.create_release(PROGRAM, &request("1.0")).await?;
    output.good(format_args!(
        "{KEEPER} creates a release for {}: {} cleared submissions, entry {}",
        release.purpose, release.count, release.index
    ));

    let consumer = client(running, out_dir, CONSUMER).await?;
    // A separate folder: one command verifies the contractors' files, another a release.
    let own = out_dir.with_file_name(CONSUMER);
    let mut signing = SigningOptions::default();
    signing.out = Some(own.join("statements"));
    accept_agreement(&release_admin, &consumer, &signing, output).await?;
    let folder = own.join("release");
    let progress = Progress::default();
    let report = download(&consumer, PROGRAM, &release.version, &folder, &progress).await?.report;
    if !report.verified {
        return Err(Failure::refused(format!("the release: {}", report.to_text(false))));
    }
    let arrived = release_receipt(&report)?;
    let (files, members) = (arrived.files, arrived.members);
    let index = signing.sign(&consumer, arrived).await?.registered.index;
    output.good(format_args!(
        "{CONSUMER} downloads it, verifies {members} submissions with {files} files, and signs a \
         receipt: entry {index}"
    ));

    let results = own.join("results.json");
    write(&results, &evaluate(&folder)?)?;
    let mut run = Run::new(RUN, RunKind::Evaluation, "Human baseline");
    run.results = Some(&results);
    let index =
        record_use(&consumer, PROGRAM, &release.version, run, &signing, &progress).await?.index();
    output.good(format_args!(
        "{CONSUMER} runs an evaluation on it, and signs a usage record: entry {index}"
    ));
    let found = consumer.lineage_details(submitted.id).await?;
    print_lineage(&found, output);
    let found = LineageInfo::from(found);
    match found.uses.iter().any(|used| used.run == RUN) {
        true => Ok(found),
        false => Err(Failure::refused(
            "the run was recorded, but is missing from the submission's lineage",
        )),
    }
}

/// A release of everything that is cleared for evaluation.
pub fn request(version: &str) -> ReleaseRequest {
    ReleaseRequest {
        version: version.into(),
        purpose: "evaluation".into(),
        name: Some("Professional Work Benchmark".into()),
        select: None,
        submissions: None,
    }
}

/// The consumer must accept the agreement before downloading.
async fn accept_agreement(
    admin: &Client,
    consumer: &Client,
    signing: &SigningOptions,
    output: &Output,
) -> Result<(), Failure> {
    admin.set_agreement(PROGRAM, None, Some(TERMS.to_owned())).await?;
    let agreement = consumer.agreement(PROGRAM, None).await?;
    if !agreement.due {
        return Err(Failure::refused(
            "the release could be downloaded without accepting the agreement",
        ));
    }
    let index = signing.sign(consumer, agreement_acceptance(&agreement)?).await?.registered.index;
    output.good(format_args!(
        "{CONSUMER} first accepts the data use agreement that {KEEPER} set: entry {index}"
    ));
    Ok(())
}

/// The human baseline: total hours for the tasks, read as any harness would.
fn evaluate(folder: &Path) -> Result<Vec<u8>, Failure> {
    let unusable = |error: &dyn std::fmt::Display| Failure::usage(format!("tasks.jsonl: {error}"));
    let tasks = std::fs::read_to_string(folder.join("tasks.jsonl"));
    let tasks = tasks.map_err(|error| unusable(&error))?;
    let tasks = tasks.lines().map(serde_json::from_str::<Value>).collect::<Result<Vec<_>, _>>();
    let tasks = tasks.map_err(|error| unusable(&error))?;
    let hours: f64 = tasks.iter().filter_map(|task| task["hours"].as_f64()).sum();
    let results = json!({ "run": RUN, "pairs": tasks.len(), "hours": hours });
    serde_json::to_vec_pretty(&results).map_err(Failure::usage)
}
