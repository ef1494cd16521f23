//! The end of the demonstration: somebody objects, two officers decide, content is destroyed, and no
//! backup brings it back.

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
    Running, Stage,
    release::CONSUMER,
    steps::{Piece, client},
};

/// Who decides in the demonstration: officers of the program that handles notices from outside.
pub const OFFICERS: [&str; 2] = ["lena", "otto"];
/// Where they are officers.
pub const OFFICE: &str = "operations";

/// Parts of a data directory that a backup of keys and content has.
const BACKED_UP: [&str; 4] = ["keyring.db", "keyring.db-wal", "kek", "vault"];
/// Longest wait for what the service does by itself, in tenths of a second.
const TENTHS_MAX: u32 = 300;

/// What became of the objection.
#[derive(serde::Serialize)]
pub struct TakenDown {
    /// The case.
    pub case: Uuid,
    /// Path of the page on which whoever objected follows it.
    pub followed_at: String,
    /// What it concerned.
    pub submission: Uuid,
    /// What somebody who asks for the content is told afterwards.
    pub refusal: String,
}

/// What became of a copy.
#[derive(serde::Serialize)]
pub struct Purged {
    /// What was removed from it.
    pub submissions: Vec<Uuid>,
    /// Position of the statement that says so.
    pub confirmed: u64,
}

/// What is there of somebody's work, as whoever has it sees it.
struct Target<'a> {
    piece: &'a Piece,
    /// A stored file of it.
    file: Hash,
}

/// Copies keys and content, as an operator's backup would, while the service is off.
pub fn back_up(stage: &Stage) -> Result<tempfile::TempDir, Failure> {
    let backup = tempfile::tempdir().map_err(Failure::usage)?;
    copy_parts(&stage.storage.data, backup.path())?;
    Ok(backup)
}

/// A second copy of the whole, in which keys and content are those of the backup; what the log and its
/// guard know is newer.
pub fn restored(backup: &Path, stage: &Stage) -> Result<(tempfile::TempDir, Stage), Failure> {
    let place = tempfile::tempdir().map_err(Failure::usage)?;
    let storage = Storage::new(place.path().join("data"), None);
    copy_tree(&stage.storage.data, &storage.data)?;
    copy_tree(&stage.storage.guard, &storage.guard)?;
    for part in BACKED_UP.map(|name| storage.data.join(name)) {
        let removed =
            if part.is_dir() { std::fs::remove_dir_all(&part) } else { remove_file(&part) };
        removed.map_err(Failure::usage)?;
    }
    copy_parts(backup, &storage.data)?;
    Ok((place, Stage { storage, listen: stage.listen }))
}

fn remove_file(path: &Path) -> std::io::Result<()> {
    if path.exists() { std::fs::remove_file(path) } else { Ok(()) }
}

fn copy_parts(from: &Path, to: &Path) -> Result<(), Failure> {
    let parts = BACKED_UP.iter().filter(|name| from.join(name).exists());
    parts.into_iter().try_for_each(|name| copy_tree(&from.join(name), &to.join(name)))
}

/// Copies a file, or a folder with everything in it; folders for keys stay closed to others.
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
    running: &Running,
    made: &Path,
    pieces: &[Piece],
    output: &Output,
) -> Result<TakenDown, Failure> {
    let piece = pieces.last();
    let piece = piece.ok_or_else(|| Failure::usage("this build has no samples"))?;
    let [first, second] = OFFICERS;
    let NoticeAnswer { case, link } = object(running, piece, output).await?;
    let office = Office { running, made, case };
    let target = office.target(piece).await?;
    office.reaches(CaseState::Acknowledged).await?;

    office.step(first, CaseState::Triaged, "content-identified", None, Some(piece.id)).await?;
    office.step(first, CaseState::Quarantined, "content-locked", None, None).await?;
    let refused = target.refused(running, made).await?;
    output.good(format_args!(
        "{first} finds {} and quarantines it: {} immediately loses access",
        piece.sample, piece.owner
    ));
    output.line(format_args!("  {refused}"));

    office.step(first, CaseState::Reviewing, "review-begun", None, None).await?;
    let because = "The plan names a person who did not consent.";
    office.step(first, CaseState::Upheld, "erasure-due", Some(because), None).await?;
    output.good(format_args!("{first} upholds the request and gives the reason: {because}"));
    let alone = office.step(first, CaseState::Remediating, "erasure-approved", None, None).await;
    let Err(alone) = alone else {
        return Err(Failure::refused("one officer alone could erase content"));
    };
    output.good(format_args!("{first} cannot erase it alone:"));
    output.line(format_args!("  {alone}"));
    office.agree(second).await?;
    office.step(first, CaseState::Remediating, "erasure-approved", None, None).await?;
    office.reaches(CaseState::Propagating).await?;
    output.good(format_args!("{second} approves; the keys and the files are erased"));
    let refusal = target.refused(running, made).await?;
    output.line(format_args!("  {} requests the file: {refusal}", piece.owner));
    // The service has another address each time it starts.
    let secret = link.rsplit('/').next().unwrap_or_default();
    let followed_at = format!("/notices/{secret}");
    Ok(TakenDown { case, followed_at, submission: piece.id, refusal })
}

/// The consumer removes what was taken back from the release, and says so; only then the case is closed.
pub async fn purge_copy(
    running: &Running,
    made: &Path,
    taken: &TakenDown,
    output: &Output,
) -> Result<Purged, Failure> {
    let office = Office { running, made, case: taken.case };
    let state = office.client(OFFICERS[0]).await?.case(taken.case).await?.case.state;
    if state != CaseState::Propagating.as_str() {
        return Err(Failure::refused(format!("a copy remains, but the case is {state}")));
    }
    let consumer = client(running, made, CONSUMER).await?;
    let asked = consumer.removals().await?;
    let asked = asked.iter().find(|asked| asked.case == taken.case);
    let asked =
        asked.ok_or_else(|| Failure::refused("no deletion request was sent to the recipient"))?;
    output.good(format_args!(
        "the case stays open: {CONSUMER} is asked to delete {} submission from release {}",
        asked.submissions.len(),
        asked.asked.version
    ));
    let own = made.with_file_name(CONSUMER);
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
    office.reaches(CaseState::Closed).await?;
    output.good("every recipient has confirmed deletion, and the case is closed");
    Ok(Purged { submissions: asked.submissions.clone(), confirmed })
}

/// After the restore: still refused.
pub async fn still_gone(
    running: &Running,
    made: &Path,
    (pieces, taken): (&[Piece], &TakenDown),
    output: &Output,
) -> Result<(), Failure> {
    for piece in pieces {
        let owner = client(running, made, piece.owner).await?;
        let state = owner.submission(piece.id).await?;
        let file = state.manifests.first().and_then(|it| Hash::from_hex(&it.openings));
        match (file, piece.id == taken.submission) {
            (None, true) => {}
            (Some(file), false) => drop(owner.file(piece.id, file).await?),
            (Some(_), true) => {
                return Err(Failure::refused("a backup brought erased content back"));
            }
            (None, false) => {
                return Err(Failure::refused("content outside the case is missing too"));
            }
        }
    }
    output.good(
        "the erased content was erased again before the service started serving; everything \
             else is intact",
    );
    Ok(())
}

async fn object(
    running: &Running,
    piece: &Piece,
    output: &Output,
) -> Result<NoticeAnswer, Failure> {
    let fields = [
        ("claimant", "Ingrid Exempel"),
        ("contact-email", "ingrid@example.org"),
        ("relation", "It contains my name and home address."),
        ("material", piece.sample.as_str()),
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
struct Office<'a> {
    running: &'a Running,
    made: &'a Path,
    case: Uuid,
}

impl Office<'_> {
    async fn client(&self, officer: &str) -> Result<Client, Failure> {
        Ok(client(self.running, self.made, officer).await?.for_purpose("case"))
    }

    async fn target<'p>(&self, piece: &'p Piece) -> Result<Target<'p>, Failure> {
        let owner = client(self.running, self.made, piece.owner).await?;
        let manifests = owner.submission(piece.id).await?.manifests;
        let file = manifests.first().and_then(|manifest| Hash::from_hex(&manifest.openings));
        let file = file.ok_or_else(|| Failure::service("the submission has no files"))?;
        owner.file(piece.id, file).await?;
        Ok(Target { piece, file })
    }

    async fn step(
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
        self.say(&client, body).await
    }

    async fn agree(&self, officer: &str) -> Result<(), Failure> {
        let client = self.client(officer).await?;
        let body = case_approval(&client.case(self.case).await?, None)?;
        self.say(&client, body).await
    }

    async fn say<B: OfficialBody>(&self, client: &Client, body: B) -> Result<(), Failure>
    where
        Payload: From<Official<B>>,
    {
        // What is said in the case is for officers: it is not among what the owner holds.
        let kept = self.made.join("case");
        let catalogue = catalogue(client).await?;
        let payload = SigningOptions::default().draft(&catalogue, body)?;
        // What is refused is no evidence, and has no place among what is.
        let passing = tempfile::tempdir().map_err(Failure::usage)?;
        let _registered =
            register(client, Subject::Submission(self.case), &payload, passing.path()).await?;
        copy_tree(passing.path(), &kept)
    }

    async fn reaches(&self, state: CaseState) -> Result<(), Failure> {
        let client = self.client(OFFICERS[0]).await?;
        for _ in 0..TENTHS_MAX {
            if client.case(self.case).await?.case.state == state.as_str() {
                return Ok(());
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        Err(Failure::service(format!("the case did not reach the state {state} in time")))
    }
}

impl Target<'_> {
    /// What the owner is told who asks for a file.
    async fn refused(&self, running: &Running, made: &Path) -> Result<String, Failure> {
        let owner = client(running, made, self.piece.owner).await?;
        match owner.file(self.piece.id, self.file).await {
            Ok(_) => Err(Failure::refused("the owner can still download the file")),
            Err(refused) => Ok(refused.to_string()),
        }
    }
}
