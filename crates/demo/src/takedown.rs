//! The demo's takedown: a claimant requests erasure, two officers approve, and no backup brings the
//! content back.

use std::{collections::BTreeMap, path::Path, time::Duration};

use attestry_api::legal::notices::{NoticeAnswer, NoticeRequest};
use attestry_app::config::Storage;
use attestry_client::{Client, failure::Failure};
use attestry_platform::keys::file::create_private_directory;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Official, OfficialBody, Payload, case::CaseState, consumer::Leftover, text::Passage,
    },
};
use attestry_sdk::{
    Progress,
    purge::{Leftovers, Purge, purge},
    signing::{SigningOptions, preview::catalogue, receipts::register},
    statements::{StepDecision, case_approval, next_step},
};
use attestry_terminal::Output;
use uuid::Uuid;
use walkdir::WalkDir;

use super::{
    Installation, RunningService,
    release::CONSUMER,
    steps::{SubmittedSample, client},
};

/// The legal officers of the program that handles external notices.
pub const OFFICERS: [&str; 2] = ["lena", "otto"];
/// The officers' program.
pub const LEGAL_PROGRAM: &str = "operations";

/// Data directory entries in a backup of keys and content.
const BACKED_UP: [&str; 4] = ["keyring.db", "keyring.db-wal", "kek", "vault"];
/// Timeout for automatic case transitions, in 100 ms polls.
const POLLS_MAX: u32 = 300;

/// The takedown's outcome.
#[derive(serde::Serialize)]
pub struct TakedownOutcome {
    /// The case.
    pub case: Uuid,
    /// Path of the claimant's case status page.
    pub followed_at: String,
    /// The erased submission.
    pub submission: Uuid,
    /// The error for a download after the erasure.
    pub refusal: String,
}

/// The result of a purge.
#[derive(serde::Serialize)]
pub struct PurgeOutcome {
    /// The deleted submissions.
    pub submissions: Vec<Uuid>,
    /// Log index of the deletion confirmation.
    pub confirmed: u64,
}

/// The submission to erase, as its owner sees it.
struct Target<'a> {
    submitted: &'a SubmittedSample,
    /// One of its files.
    file: Hash,
}

/// Copies keys and content, as an operator's backup would, while the service is off.
pub fn back_up(installation: &Installation) -> Result<tempfile::TempDir, Failure> {
    let backup = tempfile::tempdir().map_err(Failure::usage)?;
    copy_parts(&installation.storage.data, backup.path())?;
    Ok(backup)
}

/// Clones the installation with the backup's keys and content, but the current log and guard.
pub fn restored(
    backup: &Path,
    installation: &Installation,
) -> Result<(tempfile::TempDir, Installation), Failure> {
    let place = tempfile::tempdir().map_err(Failure::usage)?;
    let storage = Storage::new(place.path().join("data"), None);
    copy_tree(&installation.storage.data, &storage.data)?;
    copy_tree(&installation.storage.guard, &storage.guard)?;
    for part in BACKED_UP.map(|name| storage.data.join(name)) {
        let removed =
            if part.is_dir() { std::fs::remove_dir_all(&part) } else { remove_file(&part) };
        removed.map_err(Failure::usage)?;
    }
    copy_parts(backup, &storage.data)?;
    Ok((place, Installation { storage, listen: installation.listen }))
}

fn remove_file(path: &Path) -> std::io::Result<()> {
    if path.exists() { std::fs::remove_file(path) } else { Ok(()) }
}

fn copy_parts(from: &Path, to: &Path) -> Result<(), Failure> {
    let parts = BACKED_UP.iter().filter(|name| from.join(name).exists());
    parts.into_iter().try_for_each(|name| copy_tree(&from.join(name), &to.join(name)))
}

/// Copies a file or a directory tree. Directories are owner-only, since they may hold keys.
fn copy_tree(from: &Path, to: &Path) -> Result<(), Failure> {
    for entry in WalkDir::new(from) {
        let entry = entry.map_err(Failure::usage)?;
        let name = entry.path().strip_prefix(from).map_err(Failure::usage)?;
        let target = if name.as_os_str().is_empty() { to.to_path_buf() } else { to.join(name) };
        let copied = if entry.file_type().is_dir() {
            create_private_directory(&target)
        } else {
            std::fs::copy(entry.path(), &target).map(drop)
        };
        copied.map_err(|error| Failure::usage(format!("{}: {error}", target.display())))?;
    }
    Ok(())
}

/// From the notice to the erasure.
pub async fn take_down(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<TakedownOutcome, Failure> {
    let submitted = submissions.last();
    let submitted = submitted.ok_or_else(|| Failure::usage("this build has no samples"))?;
    let [first, second] = OFFICERS;
    let NoticeAnswer { case, link } = request_erasure(running, output).await?;
    let handler = CaseHandler { running, out_dir, case };
    let target = handler.target(submitted).await?;
    handler.wait_for_state(OFFICERS[0], CaseState::Acknowledged).await?;

    handler.step(first, CaseState::Triaged, "content-identified", None, Some(submitted.id)).await?;
    handler.step(first, CaseState::Quarantined, "content-locked", None, None).await?;
    let refused = target.refused(running, out_dir).await?;
    output.good(format_args!(
        "{first} finds {} and quarantines it: {} immediately loses access",
        submitted.sample, submitted.owner
    ));
    output.line(format_args!("  {refused}"));

    handler.step(first, CaseState::Reviewing, "review-begun", None, None).await?;
    let because = "The plan names a person who did not consent.";
    handler.step(first, CaseState::Upheld, "erasure-due", Some(because), None).await?;
    output.good(format_args!("{first} upholds the request and gives the reason: {because}"));
    let alone = handler.step(first, CaseState::Remediating, "erasure-approved", None, None).await;
    let Err(alone) = alone else {
        return Err(Failure::refused("one officer alone could erase content"));
    };
    output.good(format_args!("{first} cannot erase it alone:"));
    output.line(format_args!("  {alone}"));
    handler.approve(second).await?;
    handler.step(first, CaseState::Remediating, "erasure-approved", None, None).await?;
    handler.wait_for_state(OFFICERS[0], CaseState::Propagating).await?;
    output.good(format_args!("{second} approves; the keys and the files are erased"));
    let refusal = target.refused(running, out_dir).await?;
    output.line(format_args!("  {} requests the file: {refusal}", submitted.owner));
    // The service's port may change on each start.
    let secret = link.rsplit('/').next().unwrap_or_default();
    let followed_at = format!("/notices/{secret}");
    Ok(TakedownOutcome { case, followed_at, submission: submitted.id, refusal })
}

/// The consumer deletes the recalled submission and confirms it; only then does the case close.
pub async fn purge_copy(
    running: &RunningService,
    out_dir: &Path,
    taken: &TakedownOutcome,
    output: &Output,
) -> Result<PurgeOutcome, Failure> {
    let handler = CaseHandler { running, out_dir, case: taken.case };
    let state = handler.client(OFFICERS[0]).await?.case(taken.case).await?.case.state;
    if state != CaseState::Propagating.as_str() {
        return Err(Failure::refused(format!("a copy remains, but the case is {state}")));
    }
    let consumer = client(running, out_dir, CONSUMER).await?;
    let asked = consumer.removals().await?;
    let asked = asked.iter().find(|asked| asked.case == taken.case);
    let asked =
        asked.ok_or_else(|| Failure::refused("no deletion request was sent to the recipient"))?;
    output.good(format_args!(
        "the case stays open: {CONSUMER} is asked to delete {} submission from release {}",
        asked.submissions.len(),
        asked.asked.version
    ));
    let own = out_dir.with_file_name(CONSUMER);
    let mut request = Purge::new(own.join("release"));
    request.leftovers = Some(Leftovers {
        copies: Leftover::Gone,
        backups: Leftover::None,
        derived: Leftover::None,
    });
    request.signing.out = Some(own);
    let purged = purge(&consumer, &request, &Progress::default()).await?;
    let confirmed = purged.confirmed.first().map(|logged| logged.registered.index);
    let confirmed = confirmed.ok_or_else(|| Failure::refused("there was nothing to delete"))?;
    output.good(format_args!(
        "{CONSUMER} reads the recall from the log, deletes the submission, and signs a \
         confirmation: entry {confirmed}"
    ));
    output.line("  the rest of the release still verifies");
    handler.wait_for_state(OFFICERS[0], CaseState::Closed).await?;
    Ok(PurgeOutcome { submissions: asked.submissions.clone(), confirmed })
}

/// The erasure survives the restore.
pub async fn check_still_erased(
    running: &RunningService,
    out_dir: &Path,
    (submissions, taken): (&[SubmittedSample], &TakedownOutcome),
    output: &Output,
) -> Result<(), Failure> {
    for submitted in submissions {
        let owner = client(running, out_dir, &submitted.owner).await?;
        let state = owner.submission(submitted.id).await?;
        let file = state.manifests.first().and_then(|it| Hash::from_hex(&it.openings));
        match (file, submitted.id == taken.submission) {
            (None, true) => {}
            (Some(file), false) => drop(owner.file(submitted.id, file).await?),
            (Some(_), true) => {
                return Err(Failure::refused("a backup brought erased content back"));
            }
            (None, false) => {
                return Err(Failure::refused("content outside the case is missing too"));
            }
        }
    }
    output.good("the work was erased again before the service started serving");
    Ok(())
}

async fn request_erasure(
    running: &RunningService,
    output: &Output,
) -> Result<NoticeAnswer, Failure> {
    let fields = [
        ("claimant", "Ingrid Strand"),
        ("contact-email", "ingrid@example.org"),
        ("relation", "It contains my name and home address."),
        ("material", "The ground floor plan of our family's bakery"),
        ("erasure-ground", "d"),
    ];
    let fields: BTreeMap<String, String> =
        fields.into_iter().map(|(name, text)| (name.to_owned(), text.to_owned())).collect();
    let notice = NoticeRequest { ground: "gdpr-erasure".into(), fields, files: Vec::new() };
    let sent = Client::new(&running.url)?.send_notice(&notice).await?;
    output.good(format_args!(
        "a claimant without an account requests erasure of their data: case {}",
        sent.case
    ));
    output.line("  they receive a private link for following the case");
    Ok(sent)
}

/// The officers and their case.
pub struct CaseHandler<'a> {
    pub running: &'a RunningService,
    pub out_dir: &'a Path,
    pub case: Uuid,
}

impl CaseHandler<'_> {
    async fn client(&self, officer: &str) -> Result<Client, Failure> {
        Ok(client(self.running, self.out_dir, officer).await?.for_purpose("case"))
    }

    async fn target<'p>(&self, submitted: &'p SubmittedSample) -> Result<Target<'p>, Failure> {
        let owner = client(self.running, self.out_dir, &submitted.owner).await?;
        let manifests = owner.submission(submitted.id).await?.manifests;
        let file = manifests.first().and_then(|manifest| Hash::from_hex(&manifest.openings));
        let file = file.ok_or_else(|| Failure::service("the submission has no files"))?;
        owner.file(submitted.id, file).await?;
        Ok(Target { submitted, file })
    }

    pub async fn step(
        &self,
        officer: &str,
        to: CaseState,
        reason: &str,
        because: Option<&str>,
        concerns: Option<Uuid>,
    ) -> Result<(), Failure> {
        let client = self.client(officer).await?;
        let next = StepDecision {
            to,
            reason: reason.parse().map_err(Failure::usage)?,
            statement: because.map(Passage::new).transpose().map_err(Failure::usage)?,
            lines: concerns.iter().map(Uuid::to_string).collect(),
            evidence: Vec::new(),
            ground: None,
        };
        let body = next_step(&client, self.case, next).await?;
        self.sign_and_register(&client, body).await
    }

    pub async fn approve(&self, officer: &str) -> Result<(), Failure> {
        let client = self.client(officer).await?;
        let body = case_approval(&client.case(self.case).await?, None)?;
        self.sign_and_register(&client, body).await
    }

    async fn sign_and_register<B: OfficialBody>(
        &self,
        client: &Client,
        body: B,
    ) -> Result<(), Failure>
    where
        Payload: From<Official<B>>,
    {
        // Case statements are for officers, so they are kept apart from the owner's files.
        let kept = self.out_dir.join("case");
        let catalogue = catalogue(client).await?;
        let payload = SigningOptions::default().draft(&catalogue, body)?;
        // Keep rejected statements out of the evidence folder.
        let scratch = tempfile::tempdir().map_err(Failure::usage)?;
        let _registered =
            register(client, Subject::Submission(self.case), &payload, scratch.path()).await?;
        copy_tree(scratch.path(), &kept)
    }

    pub async fn wait_for_state(&self, officer: &str, state: CaseState) -> Result<(), Failure> {
        let client = self.client(officer).await?;
        for _ in 0..POLLS_MAX {
            if client.case(self.case).await?.case.state == state.as_str() {
                return Ok(());
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        Err(Failure::service(format!("the case did not reach the state {state} in time")))
    }
}

impl Target<'_> {
    /// The error for the owner's download attempt.
    async fn refused(&self, running: &RunningService, out_dir: &Path) -> Result<String, Failure> {
        let owner = client(running, out_dir, &self.submitted.owner).await?;
        match owner.file(self.submitted.id, self.file).await {
            Ok(_) => Err(Failure::refused("the owner can still download the file")),
            Err(refused) => Ok(refused.to_string()),
        }
    }
}
