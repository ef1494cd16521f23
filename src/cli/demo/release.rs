//! What was cleared goes to somebody who evaluates a model with it, and it stays known where it went.

use std::path::Path;

use attestry_api::releases::{ReleaseRequest, uses::LineageInfo};
use attestry_client::{Client, write};
use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Official, OfficialBody, Payload,
        consumer::{RunKind, UsedMembers},
        fields::Timestamp,
    },
};
use serde_json::{Value, json};

use super::{
    Running,
    steps::{Piece, client},
};
use crate::cli::{
    agreement::accepted,
    lineage,
    office::Signing,
    output::{Failure, Output},
    register::register,
    release::{export::take_along, received::received},
    submit,
    takedown::draft,
    uses::Run,
    verify::judge,
};

/// Who releases in the demonstration.
pub const KEEPER: &str = "dora";
/// Who uses what was released.
pub const CONSUMER: &str = "lab";
const PROGRAM: &str = "demo";
const RUN: &str = "baseline-1";
/// What recipients accept.
const TERMS: &str = "This dataset may be used only to evaluate models, by staff who need it for that purpose. \
     Content must be deleted when it is recalled.\n";

/// Makes a release, takes it along, verifies it, uses it, and says so.
pub async fn release(
    running: &Running,
    made: &Path,
    pieces: &[Piece],
    output: &Output,
) -> Result<LineageInfo, Failure> {
    let piece = pieces.first();
    let piece = piece.ok_or_else(|| Failure::usage("this build has no samples"))?;
    let new = ReleaseRequest {
        version: "1.0".into(),
        purpose: "evaluation".into(),
        name: None,
        select: None,
        submissions: None,
    };
    let made_by = client(running, made, KEEPER).await?;
    let release = made_by.create_release(PROGRAM, &new).await?;
    output.good(format_args!(
        "{KEEPER} creates a release for {}: {} cleared submissions, entry {}",
        release.purpose, release.count, release.index
    ));

    let consumer = client(running, made, CONSUMER).await?;
    // What consumers have lies apart: one command verifies all that contractors hold, another a release.
    let own = made.with_file_name(CONSUMER);
    agree(&made_by, &consumer, &own, output).await?;
    let folder = own.join("release");
    take_along(&consumer, (PROGRAM, &release.version), &folder, &Output::new(true)).await?;
    let arguments = attestry_verify::Arguments::of(vec![folder.clone()], made.join("trust.policy"));
    let report = judge(&arguments)?;
    if !report.verified {
        return Err(Failure::refused(format!("the release: {}", report.to_text(false))));
    }
    let arrived = received(&report)?;
    let (files, members) = (arrived.files, arrived.members);
    let index = say(&consumer, &own, arrived).await?;
    output.good(format_args!(
        "{CONSUMER} downloads it, verifies {members} submissions with {files} files, and signs a \
         receipt: entry {index}"
    ));

    let results = evaluate(&folder)?;
    write(&own.join("results.json"), &results)?;
    let used_at = Timestamp::new(SystemClock.now());
    let run = Run {
        run: RUN,
        kind: RunKind::Evaluation,
        model: "the people who did the work",
        results: Some(Hash::of(&results)),
        members: UsedMembers::All,
        used_at: used_at.ok_or_else(|| Failure::usage("the system clock is out of range"))?,
    };
    let index = say(&consumer, &own, run.with(&release)?).await?;
    output.good(format_args!(
        "{CONSUMER} runs an evaluation on it, and signs a usage record: entry {index}"
    ));
    let found = consumer.lineage(piece.id).await?;
    lineage::tell(&found, output);
    match found.uses.iter().any(|used| used.run == RUN) {
        true => Ok(found),
        false => Err(Failure::refused(
            "the run was recorded, but is missing from the submission's lineage",
        )),
    }
}

/// Whoever takes a release along accepts the agreement first.
async fn agree(
    keeper: &Client,
    consumer: &Client,
    own: &Path,
    output: &Output,
) -> Result<(), Failure> {
    keeper.set_agreement(PROGRAM, None, Some(TERMS.to_owned())).await?;
    let agreement = consumer.agreement(PROGRAM, None).await?;
    if !agreement.due {
        return Err(Failure::refused(
            "the release could be downloaded without accepting the agreement",
        ));
    }
    let index = say(consumer, own, accepted(&agreement)?).await?;
    output.good(format_args!(
        "{CONSUMER} first accepts the data use agreement that {KEEPER} set: entry {index}"
    ));
    Ok(())
}

/// The human baseline: what people took for each pair, as any harness would read it.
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

async fn say<B: OfficialBody>(client: &Client, own: &Path, body: B) -> Result<u64, Failure>
where
    Payload: From<Official<B>>,
{
    let kept = own.join("statements");
    let subject: Subject = body.subject();
    let catalogue = submit::catalogue(client).await?;
    let payload = draft(&catalogue, body, &Signing::unasked(kept.clone()))?;
    Ok(register(client, subject, &payload, &kept).await?.0.index)
}
