//! The demo's scans: unredacted work is not signed, and the service rescans every submission.

use std::{path::Path, time::Duration};

use attestry_api::intake::submissions::CustodyInfo;
use attestry_client::{Client, failure::Failure, write};
use attestry_sdk::{
    Error, Progress,
    submit::{Submission, prepare},
};
use attestry_terminal::Output;
use uuid::Uuid;

use super::{
    RunningService,
    samples::Sample,
    steps::{SubmittedSample, client},
};

/// Poll interval for the service's scan.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Maximum polls.
const POLLS_MAX: u32 = 600;
/// The reason given for unscanned images if no OCR engine is installed.
pub const UNREAD: &str = "Checked visually: drawings and photographs with no text to redact.";
/// An unredacted draft. The key and the IBAN are fictitious but well-formed.
const DRAFT: &str = "Deploy with AWS_ACCESS_KEY_ID=AKIAQ3EGRLMZ7TPDW2XN until Friday.\n\
    Refund to DE89 3704 0044 0532 0130 00, then write to j.larsen@haldenbrook-logistics.com.\n";

/// A draft with a key and an account number in it is not signed.
pub async fn unredacted(
    running: &RunningService,
    out_dir: &Path,
    (owner, sample): (&str, &Sample),
    output: &Output,
) -> Result<String, Failure> {
    let client = client(running, out_dir, owner).await?;
    let folder = out_dir.join("unredacted");
    let draft = folder.join("handover.txt");
    write(&draft, DRAFT.as_bytes())?;
    let mut submission = Submission::new([&sample.request], [draft], folder.join("out"));
    submission.unread_because = Some(UNREAD.to_owned());
    match prepare(&client, &submission, &sample.answers, &Progress::default(), |_| Ok(())).await {
        Ok(_) => Err(Failure::refused("a draft containing an access key was signed")),
        Err(refused @ Error::Findings(_)) => {
            output
                .good(format_args!("{owner} tries to submit an unredacted draft and is stopped:"));
            output.line(format_args!("  {refused}"));
            Ok(refused.to_string())
        }
        Err(other) => Err(other.into()),
    }
}

/// Waits for the service's scan of each submission, and prints the result.
pub async fn wait_for_scans(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<(), Failure> {
    for submitted in submissions {
        let owner = client(running, out_dir, &submitted.owner).await?;
        let scan = wait_for_scan(&owner, submitted.id).await?;
        let field = |label: &str| {
            let lines = scan.summary.iter().flatten();
            let values = lines.filter(|(name, _)| name == label).map(|(_, value)| value.as_str());
            values.collect::<Vec<_>>().join(", ")
        };
        let (report, found, risk) =
            (field("Contractor's report"), field("Found"), field("Residual risk"));
        output.good(format_args!(
            "entry {}: the service scanned {}: {found}; contractor's report: {report}; residual \
             risk: {risk}",
            scan.index, submitted.sample
        ));
        if report != "same" {
            return Err(Failure::refused("the service's scan differs from the contractor's"));
        }
    }
    Ok(())
}

/// Waits for the custody event of the service's scan.
pub async fn wait_for_scan(owner: &Client, id: Uuid) -> Result<CustodyInfo, Failure> {
    for _ in 0..POLLS_MAX {
        let mut events = owner.custody(id).await?.into_iter();
        if let Some(scan) = events.find(|event| event.kind.as_deref() == Some("scan")) {
            return Ok(scan);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Err(Failure::service("the service did not scan the submission"))
}
