//! The demo's compliance steps: a denial that names its rule, a review, and clearance.

use std::path::Path;

use attestry_client::{Client, failure::Failure, write};
use attestry_proof::{
    cose::Subject,
    payload::{
        review::{ReviewTopic, SendBackCode, SendBackReason},
        text::Passage,
    },
    size::LeafIndex,
};
use attestry_sdk::{
    signing::{SigningOptions, preview::catalogue, receipts::register},
    statements::{ReviewDecision, draft_review},
};
use attestry_terminal::{Output, print_decision};
use uuid::Uuid;

use super::{
    RunningService,
    steps::{SubmittedSample, client},
};

/// The demo's reviewer.
pub const REVIEWER: &str = "rosa";

/// The review results.
#[derive(serde::Serialize)]
pub struct ReviewOutcome {
    /// The denial of a contractor's self-review.
    pub refusal: String,
    /// What the first submission was cleared for.
    pub cleared: Vec<String>,
}

pub async fn review(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<ReviewOutcome, Failure> {
    let [accepted, sent_back, .., to_erase] = submissions else {
        return Err(Failure::usage("this build has too few samples"));
    };
    let refusal = attempt_self_review(running, out_dir, accepted, output).await?;
    let reviewer = client(running, out_dir, REVIEWER).await?.for_purpose("review");

    output.line(format_args!(
        "  before any review, {REVIEWER} requests clearance for {}:",
        accepted.sample
    ));
    for decision in reviewer.clear(accepted.id, &[]).await? {
        print_decision(&decision, output);
    }
    submit_review(&reviewer, out_dir, accepted.id, Vec::new()).await?;
    let state = reviewer.submission(accepted.id).await?;
    if state.cleared_for.is_empty() {
        return Err(Failure::refused("the submission was accepted, but not cleared"));
    }
    output.good(format_args!(
        "{REVIEWER} accepts {}: it is {} for {}",
        accepted.sample,
        state.state,
        state.cleared_for.join(", ")
    ));
    let text = "The second page still names the client. Please redact the name.";
    let reason = SendBackReason {
        about: ReviewTopic::RedactionCheck,
        code: SendBackCode::NotRedacted,
        text: Passage::new(text).map_err(Failure::usage)?,
    };
    submit_review(&reviewer, out_dir, sent_back.id, vec![reason]).await?;
    let state_of_other = reviewer.submission(sent_back.id).await?.state;
    output.good(format_args!(
        "{REVIEWER} sends {} back: its status is {state_of_other}",
        sent_back.sample
    ));
    // This one will be erased after its release.
    submit_review(&reviewer, out_dir, to_erase.id, Vec::new()).await?;
    output.good(format_args!("{REVIEWER} also accepts {}", to_erase.sample));
    for submitted in [accepted, sent_back, to_erase] {
        save_statements(running, out_dir, submitted).await?;
    }
    Ok(ReviewOutcome { refusal, cleared: state.cleared_for })
}

/// Self-review is denied, and the denial names the rule.
async fn attempt_self_review(
    running: &RunningService,
    out_dir: &Path,
    submitted: &SubmittedSample,
    output: &Output,
) -> Result<String, Failure> {
    let owner = client(running, out_dir, &submitted.owner).await?;
    // Keep rejected statements out of the evidence folder.
    let scratch = tempfile::tempdir().map_err(Failure::usage)?;
    match submit_review(&owner, scratch.path(), submitted.id, Vec::new()).await {
        Ok(()) => Err(Failure::refused("a contractor could review their own work")),
        Err(refused) => {
            output.good(format_args!(
                "{} tries to review their own work and is denied:",
                submitted.owner
            ));
            output.line(format_args!("  {refused}"));
            Ok(refused.to_string())
        }
    }
}

pub async fn submit_review(
    client: &Client,
    out_dir: &Path,
    id: Uuid,
    reasons: Vec<SendBackReason>,
) -> Result<(), Failure> {
    let catalogue = catalogue(client).await?;
    let signing = SigningOptions::default();
    let verdict = ReviewDecision { reasons, findings: Vec::new() };
    let payload = draft_review(client, &catalogue, id, &signing, verdict).await?;
    register(client, Subject::Submission(id), &payload, out_dir).await?;
    Ok(())
}

/// Saves every statement about the submission that its owner may read, with its payload.
async fn save_statements(
    running: &RunningService,
    out_dir: &Path,
    submitted: &SubmittedSample,
) -> Result<(), Failure> {
    let owner = client(running, out_dir, &submitted.owner).await?;
    // Only officers and auditors read access records.
    let events = owner.custody(submitted.id).await?;
    for event in events.into_iter().filter(|event| event.summary.is_some()) {
        let (index, kind) = (LeafIndex(event.index), event.kind.as_deref().unwrap_or("erased"));
        let name = format!("{:08}-{kind}.cose", event.index);
        let statement = owner.transparent_statement(index).await?;
        write(&out_dir.join("statements").join(name), &statement)?;
        let payload = format!("{}.json", event.payload_sha256);
        write(&out_dir.join("payloads").join(payload), &owner.payload(index).await?)?;
    }
    Ok(())
}
