//! Deleting recalled submissions from a downloaded release, and confirming the deletion. Suspended ones are preserved.
//!
//! Recalls are read from the log under the trust policy, so the service alone can neither force nor prevent a deletion. Files
//! are first moved to a staging folder, and deleted only if the rest of the release verifies. No step depends on a clock.

mod confirm;
mod folder;
mod history;
mod other_runs;
mod plan;
mod run_logs;
mod runs;
mod staging;

use std::path::PathBuf;

use attestry_client::{Client, failure::Failure, write};
use attestry_proof::{
    cose::{SignedStatement, Subject, statement::MAX_STATEMENT_BYTES},
    payload::status::SubmissionStatus,
};
use attestry_verify::{
    Arguments as Verification,
    follow::Follower,
    release::{SUBMISSIONS, read_whole},
};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;
use uuid::Uuid;

use self::{
    folder::ReleaseFolder,
    plan::{PurgePlan, ids},
    runs::{Recalled, Recalls},
    staging::Staging,
};
use crate::{
    Error, Event, Progress, Warning,
    download::documents,
    signing::{Logged, SigningOptions},
    verify::verify,
};

pub use self::{
    confirm::{Leftovers, parse_leftover},
    plan::Affected,
};

#[doc(hidden)]
pub use self::other_runs::remember_run;

/// Statements fetched at once.
const REQUESTS_AT_ONCE: usize = 8;

/// Which release to purge, and whether to confirm the deletion.
#[derive(Default)]
#[non_exhaustive]
pub struct Purge {
    /// The downloaded release.
    pub directory: PathBuf,
    /// The state file of [`crate::sync::sync`], which is updated. Without it, the whole log is read.
    pub state: Option<PathBuf>,
    /// Folders of evaluation runs, from which the content of recalled tasks is removed too.
    pub runs: Vec<PathBuf>,
    /// What is left elsewhere. A deletion confirmation is signed only if this is set.
    pub leftovers: Option<Leftovers>,
    /// How the confirmation is signed.
    pub signing: SigningOptions,
}

impl Purge {
    /// A purge that signs nothing.
    pub fn new(directory: impl Into<PathBuf>) -> Self {
        Self { directory: directory.into(), ..Self::default() }
    }
}

/// What a purge did.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Purged {
    /// The release's directory.
    pub directory: PathBuf,
    /// The log size up to which recalls were read.
    pub size: u64,
    /// The number of members of the release.
    #[serde(skip)]
    pub members: usize,
    /// All recalled members, which are no longer on disk.
    #[serde(rename = "taken_back")]
    pub recalled: Vec<Affected>,
    /// Suspended members, which were preserved and must not be used.
    pub suspended: Vec<Affected>,
    /// Members that were cleared again, possibly with other files. They were not deleted.
    #[serde(rename = "cleared_anew")]
    pub cleared_again: Vec<Affected>,
    /// Members that were preserved because a legal hold covers them, or may do so.
    pub held: Vec<Affected>,
    /// The members that this call deleted.
    pub removed: Vec<Uuid>,
    /// The files and folders of evaluation runs that this call deleted or rewrote.
    pub run_files: Vec<PathBuf>,
    /// The confirmations that this call signed.
    pub confirmed: Vec<Logged>,
    /// Whether a restore lost the release, which recalls all of it.
    #[serde(rename = "lost", skip_serializing_if = "std::ops::Not::not")]
    pub is_lost: bool,
    /// Whether a restore lost only the part of the log in which it was downloaded.
    #[serde(skip)]
    #[doc(hidden)]
    pub is_download_lost: bool,
    /// Whether a deletion still needs a confirmation.
    #[serde(skip)]
    #[doc(hidden)]
    pub is_unconfirmed: bool,
}

/// Deletes the recalled members of a release, and confirms that if [`Purge::leftovers`] is set.
///
/// # Errors
/// [`Error::LegalHold`], [`Error::NotVerified`] if the rest of the release is damaged, or a directory that is no release of this
/// log. Nothing is deleted in these cases. If the log has entries that this version cannot read, or that no checkpoint covers
/// yet, the error comes after the other recalls are carried out.
pub async fn purge(client: &Client, request: &Purge, progress: &Progress) -> Result<Purged, Error> {
    progress.cancellable(delete_and_confirm(client, request, progress)).await
}

async fn delete_and_confirm(
    client: &Client,
    request: &Purge,
    progress: &Progress,
) -> Result<Purged, Error> {
    let folder = ReleaseFolder::open(&request.directory)?;
    request.runs.iter().try_for_each(|path| runs::require_folder(path))?;
    let staging = Staging::beside(folder.path())?;
    let logged = client.about().await?.size;
    let (known, loss) = history::follow(client, &folder, request.state.as_deref()).await?;
    let is_lost = loss.is_some_and(|it| it.has_release);
    let mut plan = folder.plan(&known, client.origin(), (client.format_version(), loss))?;
    plan.decide_versions(client, folder.name(), |id| is_final(&known, id)).await?;
    let still_requested = plan.apply_cases(client, folder.release().0).await?;
    plan.apply_holds(client, folder.release().0, &staging).await?;
    plan.require_none_staged(&staging)?;
    let replaced = plan.replaced(client, &folder, &known).await?;
    let mut affected =
        [&plan.recalled[..], &plan.suspended, &plan.held, &plan.restated, &replaced].concat();
    // The rest of the release would not verify with a status that this version cannot read.
    affected.retain(|it| !is_lost && !known.unread().contains(&it.status_entry.0));
    save_status_entries(client, &folder, &affected).await?;
    progress.check()?;
    let removed = stage_recalled(&folder, &staging, &plan.recalled)?;
    if !affected.is_empty() {
        documents::write_for(client.format_version(), folder.path())
            .map_err(|error| folder.unusable(&error))?;
    }
    match is_lost {
        true => documents::remove(folder.path()).map_err(|error| folder.unusable(&error))?,
        false => verify_remainder(client, &folder, &staging, &plan, progress)?,
    }
    if !removed.is_empty() {
        warn_of_copies(&folder, &staging, progress);
    }
    let run_files =
        runs::purge(&request.runs, &recalls(&folder, &known, &ids(&plan.recalled)), progress)?;
    staging.delete()?;
    let PurgePlan { recalled, suspended, cleared_again, held, .. } = plan;
    let mut purged = Purged {
        directory: folder.path().to_owned(),
        size: known.size().0,
        members: folder.members().len(),
        recalled,
        suspended,
        cleared_again,
        held,
        removed,
        run_files,
        confirmed: Vec::new(),
        is_lost,
        is_download_lost: loss.is_some() && !is_lost,
        is_unconfirmed: false,
    };
    progress.emit(Event::Purged(&purged));
    let deleted = ids(&purged.recalled);
    staging.require_none_beside(&deleted)?;
    let is_unsigned = !purged.removed.is_empty() || staging.is_unsigned();
    // Without its journal, the service has no record of a lost release, and can take no confirmation.
    let is_confirmable =
        !deleted.is_empty() && (!is_lost || confirm::is_known(client, &folder).await?);
    let mut copies = Vec::new();
    if !deleted.is_empty() {
        copies =
            other_runs::find(client, &request.runs, recalls(&folder, &known, &deleted), progress)
                .await?;
    }
    if request.leftovers.is_none() && is_confirmable {
        purged.is_unconfirmed =
            is_unsigned || !confirm::waiting_cases(client, folder.release().0).await?.is_empty();
    }
    if let Some(leftovers) = request.leftovers.as_ref().filter(|_| is_confirmable) {
        progress.check()?;
        leftovers.require_declared(&copies)?;
        staging.require_removable_marker()?;
        leftovers.warn_of_models(client, folder.release().0, &deleted, progress).await;
        for body in leftovers.confirmations(client, &folder, &deleted, is_unsigned).await? {
            let logged = request.signing.sign(client, body).await?;
            progress.emit(Event::Logged(&logged));
            purged.confirmed.push(logged);
        }
    }
    if !purged.confirmed.is_empty() {
        staging.signed()?;
    }
    known.require_all_read().map_err(Failure::refused)?;
    // Witnesses always lag the log, and the consumer chose to wait for them.
    if purged.size < logged && !client.pin()?.policy().asks_for_witnesses() {
        return Err(Failure::refused(format!(
            "the log has {logged} entries, but its checkpoint covers only {}; the others may recall more, so run this \
             command again",
            purged.size
        ))
        .into());
    }
    if let Some(submission) = still_requested {
        return Err(Failure::refused(format!(
            "a case asks you to delete {submission}, which has been cleared again: export the \
             release again to check whether your files are the cleared ones, then rerun this \
             command"
        ))
        .into());
    }
    Ok(purged)
}

/// Whether a submission is withdrawn or erased.
fn is_final(known: &Follower, id: Uuid) -> bool {
    known.words().get(&id).is_some_and(|it| {
        matches!(it.status, SubmissionStatus::Withdrawn | SubmissionStatus::Erased)
    })
}

fn recalls(folder: &ReleaseFolder, known: &Follower, recalled: &[Uuid]) -> Recalls {
    Recalls {
        is_dry_run: false,
        release: folder.release().0,
        from_release: Recalled(recalled.iter().copied().collect()),
        from_all: Recalled(recalled.iter().copied().filter(|id| is_final(known, *id)).collect()),
    }
}

/// Warns of copies that deleting cannot reach, before the consumer declares what is left.
fn warn_of_copies(folder: &ReleaseFolder, staging: &Staging, progress: &Progress) {
    let links = staging.count_links();
    if links > 0 {
        progress.warn(&Warning::LinksRemoved(links));
    }
    if let Some(repository) = folder.path().ancestors().find(|it| it.join(".git").exists()) {
        progress.warn(&Warning::InRepository(repository.to_owned()));
    }
}

/// Requires that the release verifies without the staged members.
fn verify_remainder(
    client: &Client,
    folder: &ReleaseFolder,
    staging: &Staging,
    plan: &PurgePlan,
    progress: &Progress,
) -> Result<(), Error> {
    let trust = client.pin()?.path().to_owned();
    let mut report = verify(&Verification::of(vec![folder.path().into()], trust), false, progress)?;
    plan.drop_expected_findings(&mut report);
    staging.drop_expected_findings(&mut report);
    if report.verified {
        return Ok(());
    }
    let staged = staging
        .exists()
        .then(|| format!(": the removed files are in {}", staging.path().display()));
    let message = format!(
        "the rest of {} does not verify, so nothing was deleted{}; repair it, then rerun this \
         command",
        folder.path().display(),
        staged.unwrap_or_default()
    );
    Err(Error::NotVerified { report: Box::new(report), message })
}

/// Saves the status statements that explain why members are unavailable.
async fn save_status_entries(
    client: &Client,
    folder: &ReleaseFolder,
    recalled: &[Affected],
) -> Result<(), Failure> {
    let missing = recalled.iter().filter_map(|it| {
        let path = folder.status_path(it.status_entry);
        // An earlier attempt may have left a partial file.
        let is_whole = read_whole(&path, MAX_STATEMENT_BYTES)
            .is_ok_and(|bytes| SignedStatement::parse(&bytes).is_ok());
        (!is_whole).then_some((*it, path))
    });
    let fetched =
        stream::iter(missing.collect::<Vec<_>>())
            .map(|(it, path)| async move {
                Ok::<_, Failure>((status_statement(client, it).await?, path))
            })
            .buffered(REQUESTS_AT_ONCE);
    fetched.try_for_each(|(status, path)| async move { write(&path, &status) }).await
}

/// Moves recalled members to staging. Returns those that were still present.
fn stage_recalled(
    folder: &ReleaseFolder,
    staging: &Staging,
    recalled: &[Affected],
) -> Result<Vec<Uuid>, Failure> {
    let listed = folder.listed()?;
    let is_here = |id: &Uuid| listed.contains(id) || folder.has(*id);
    let ids = ids(recalled);
    let here: Vec<Uuid> = ids.iter().copied().filter(is_here).collect();
    if here.is_empty() && !staging.exists() {
        return Ok(here);
    }
    folder.require_folders(&here)?;
    staging.begin()?;
    for id in &here {
        staging.take(&folder.path().join(SUBMISSIONS), *id)?;
    }
    // An earlier attempt may have stopped between any two steps.
    folder.unlist(&ids, staging)?;
    Ok(here)
}

/// Fetches a member's status statement with its payload and receipt.
async fn status_statement(client: &Client, it: Affected) -> Result<Vec<u8>, Failure> {
    let other = || {
        Failure::refused(format!("entry {} is no longer the same status entry", it.status_entry))
    };
    let bytes = client.transparent_statement(it.status_entry).await?;
    let (statement, mut attachments) = SignedStatement::parse(&bytes).map_err(|_| other())?;
    if statement.header().subject != Subject::Submission(it.submission) {
        return Err(other());
    }
    attachments.payload = Some(client.public_payload(statement.payload_digest()).await?);
    attachments.encode(&statement).map_err(|_| other())
}
