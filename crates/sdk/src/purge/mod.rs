//! Deleting recalled submissions from a downloaded release, and confirming the deletion. Suspended ones are preserved.
//!
//! Recalls are read from the log under the trust policy, so the service alone can neither force nor prevent a deletion. Damage
//! elsewhere in the release does not prevent one either. No decision depends on a clock.

mod confirm;
mod folder;
mod history;
mod inventory;
mod other_runs;
mod plan;
mod recover;
mod run_logs;
mod runs;
mod staging;
mod strays;

use std::{
    collections::HashSet,
    io,
    path::{Path, PathBuf},
};

use attestry_client::{Client, failure::Failure};
use attestry_platform::keys::file::create_private_directory;
use attestry_proof::cose::{Subject, statement::MAX_STATEMENT_BYTES};
use attestry_verify::{
    Arguments as Verification,
    follow::Follower,
    release::{STATEMENTS, SUBMISSIONS, read_whole},
};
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
    directory::{Writer, identity::parse_public, lists::Lists, remove_all},
    download::{
        evidence::write_statement,
        publish,
        reinstated::{later_status_file_name, status_file_name},
        resume::{PARTIAL_OPENINGS, partial_openings},
    },
    signing::{Logged, SigningOptions},
    sync::keep_evidence,
    verify::{is_intact, verify_as_writer},
};

pub use self::{
    confirm::{Leftovers, parse_leftover},
    plan::Affected,
};

#[doc(hidden)]
pub use self::other_runs::remember_run;
pub(crate) use self::recover::public_statements;

/// Which release to purge, and whether to confirm the deletion.
#[derive(Default)]
#[non_exhaustive]
pub struct Purge {
    /// The downloaded release.
    pub directory: PathBuf,
    /// The state file of [`crate::sync::sync`], which is updated. Without it, the whole log is read, and a recall that a
    /// restore lost is unknown.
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
    /// Whether the rest of the release verifies, apart from the members that must be preserved.
    pub intact: bool,
    /// Files in or beside the release that may still have recalled work.
    pub copies: Vec<PathBuf>,
    /// Where this call has moved the user's own and edited files that were in its way.
    pub saved: Vec<PathBuf>,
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

/// Deletes the recalled members of a release, and confirms that if [`Purge::leftovers`] is set. It first waits for any
/// download or other purge of that directory. If the rest of the release is damaged, it warns, and [`Purged::intact`] is false.
///
/// # Errors
/// [`Error::LegalHold`], or a directory that is no release of this log. Nothing is deleted in these cases. If the log has
/// entries that this version cannot read, or that no checkpoint covers yet, the error comes after the other recalls are
/// carried out.
pub async fn purge(client: &Client, request: &Purge, progress: &Progress) -> Result<Purged, Error> {
    progress.cancellable(delete_and_confirm(client, request, progress)).await
}

async fn delete_and_confirm(
    client: &Client,
    request: &Purge,
    progress: &Progress,
) -> Result<Purged, Error> {
    let directory = ReleaseFolder::locate(&request.directory)?;
    request.runs.iter().try_for_each(|path| runs::require_folder(path))?;
    let writer = Writer::acquire(&directory, "purge", progress).await?;
    let unusable = |error: io::Error| writer.unusable(&error);
    let mut folder = ReleaseFolder::open(client, &writer).await?;
    let staging = Staging::beside(folder.path())?;
    let logged = client.about().await?.size;
    let (known, loss) = history::follow(client, &folder, request.state.as_deref()).await?;
    if let Some(state) = &request.state {
        keep_evidence(client, state, &known, progress).await;
    }
    let is_lost = loss.is_some_and(|it| it.has_release);
    folder.authenticate(client, &known, &writer).await?;
    crate::directory::lists::join_unpacked(&writer).map_err(unusable)?;
    writer.leave_as_found().map_err(unusable)?;
    let lists = folder.lists()?;
    let mut plan = folder.plan(&known, &lists, client.format_version(), loss);
    plan.decide_versions(client, folder.name(), |id| is_final(&known, id)).await?;
    let still_requested = plan.apply_cases(client, folder.release().0).await?;
    plan.apply_holds(client, folder.release().0, &staging).await?;
    plan.require_none_staged(&staging)?;
    let [replaced, mut later] = plan.replaced(client, &folder, &known).await?;
    let mut affected =
        [&plan.recalled[..], &plan.suspended, &plan.held, &plan.restated, &replaced].concat();
    // The documents follow the statements in the directory, which cannot show a lost status of a member that stays.
    let is_overstated = known
        .lost_statuses()
        .any(|(id, _)| folder.has(id) && !plan.recalled.iter().any(|it| it.submission == id));
    let has_changes =
        is_lost || is_overstated || !affected.is_empty() || !later.is_empty() || staging.exists();
    affected.retain(|it| !folder.is_overridden(&known, it.submission));
    // The rest of the release would not verify with a status that this version cannot read.
    affected.retain(|it| !is_lost && !known.unread().contains(&it.status_entry.0));
    later.retain(|it| !is_lost && !known.unread().contains(&it.status_entry.0));
    let statuses = missing_statuses(client, &folder, &affected).await?;
    let later = missing_statuses(client, &folder, &later).await?;
    progress.check()?;
    let links = Vec::from_iter(plan.recalled.iter().filter_map(|it| folder.link_of(it.submission)));
    plan.recalled.retain(|it| folder.link_of(it.submission).is_none());
    let deleted = ids(&plan.recalled);
    let write_documents = || {
        // Without documents, loaders find no task at all, which is better than a recalled one.
        if is_lost
            || is_overstated
            || publish::write_for(client.format_version(), &writer, &deleted).is_err()
        {
            publish::remove(&writer).map_err(unusable)?;
        }
        Ok::<_, Failure>(())
    };
    let (mut removed, mut staged) = (Vec::new(), Vec::new());
    if has_changes {
        writer.begin().map_err(unusable)?;
        save_statuses(&writer, &statuses, status_file_name).map_err(unusable)?;
        save_statuses(&writer, &later, later_status_file_name).map_err(unusable)?;
        removed = stage_recalled(&writer, &folder, &staging, lists, &deleted, progress)?;
        staged = staging.files();
        if let Err(error) = strays::separate(&writer, &staging, &staged) {
            write_documents()?;
            return Err(unusable(error).into());
        }
    }
    if is_overstated && !is_lost {
        progress.warn(&Warning::TasksRemoved);
    }
    if !removed.is_empty() {
        warn_of_copies(&folder, &staging, progress);
    }
    let stray_copies = staging.delete_during(|| {
        if has_changes {
            write_documents()?;
        }
        if deleted.is_empty() {
            return Ok(Vec::new());
        }
        let preserved = plan.suspended.iter().chain(&plan.held).map(|it| it.submission).collect();
        strays::find_copies(&writer, &deleted, &preserved, &staged, staging.path())
            .map_err(unusable)
    })?;
    writer.leave_as_found().map_err(unusable)?;
    let run_files = runs::purge(&request.runs, &recalls(&folder, &known, &deleted), progress)?;
    // Only the state file explains why a member is gone whose recall was lost.
    let status = request.state.as_deref().filter(|_| known.lost_statuses().next().is_some());
    let intact = !is_lost && verify_remainder(client, &writer, status, progress)?;
    let saved = writer.report_saved();
    if !stray_copies.is_empty() {
        progress.warn(&Warning::StrayCopies(stray_copies.clone()));
    }
    let PurgePlan { recalled, suspended, cleared_again, held, .. } = plan;
    let mut purged = Purged {
        directory: folder.path().to_owned(),
        size: known.size().0,
        members: folder.member_count(),
        recalled,
        suspended,
        cleared_again,
        held,
        removed,
        run_files,
        intact,
        copies: stray_copies,
        saved,
        confirmed: Vec::new(),
        is_lost,
        is_download_lost: loss.is_some() && !is_lost,
        is_unconfirmed: false,
    };
    progress.emit(Event::Purged(&purged));
    if let Some(link) = links.first() {
        return Err(Failure::usage(format!(
            "{} is recalled, but is a link, so it was not deleted and nothing was signed; delete the link and what it \
             points to, then rerun this command",
            link.display()
        ))
        .into());
    }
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
        staging.require_none_beside(&deleted)?;
        leftovers.require_strays_declared(&purged.copies)?;
        leftovers.require_declared(&copies)?;
        staging.require_removable_marker()?;
        leftovers.warn_of_models(client, folder.release().0, &deleted, progress).await;
        let bodies = leftovers.confirmations(client, &folder, &deleted, is_unsigned).await?;
        let note = |logged| {
            progress.emit(Event::Logged(&logged));
            purged.confirmed.push(logged);
        };
        request.signing.sign_all(client, bodies, note).await?;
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

/// Whether the log has a submission as withdrawn or erased. If that status is lost, only the service knows of a hold.
fn is_final(known: &Follower, id: Uuid) -> bool {
    known.words().get(&id).is_some_and(|it| it.status.is_final())
}

fn recalls(folder: &ReleaseFolder, known: &Follower, recalled: &[Uuid]) -> Recalls {
    let is_from_all = |id: &Uuid| known.status_in_force(*id).is_some_and(|it| it.status.is_final());
    Recalls {
        is_dry_run: false,
        release: folder.release().0,
        from_release: Recalled(recalled.iter().copied().collect()),
        from_all: Recalled(recalled.iter().copied().filter(is_from_all).collect()),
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

/// Whether the rest of the release verifies. If it does, an earlier interruption has left no trace.
fn verify_remainder(
    client: &Client,
    writer: &Writer,
    status: Option<&Path>,
    progress: &Progress,
) -> Result<bool, Error> {
    let directory = writer.directory().to_owned();
    let mut verification =
        Verification::of(vec![directory.clone()], client.pin()?.path().to_owned());
    verification.status = status.map(Path::to_owned);
    let is_verified = verify_as_writer(&verification, progress).is_ok_and(|it| is_intact(&it));
    progress.check()?;
    if is_verified {
        writer.finish().map_err(|error| writer.unusable(&error))?;
    } else {
        progress.warn(&Warning::ReleaseDamaged(directory));
    }
    Ok(is_verified)
}

/// Fetches the status statements that explain why members are unavailable, unless the release has them intact.
async fn missing_statuses(
    client: &Client,
    folder: &ReleaseFolder,
    affected: &[Affected],
) -> Result<Vec<(Affected, Vec<u8>)>, Failure> {
    let is_about = |it: &Affected, bytes: &[u8]| {
        parse_public(bytes).is_some_and(|(statement, _)| {
            statement.header().subject == Subject::Submission(it.submission)
        })
    };
    let is_missing = |it: &Affected| {
        !read_whole(&folder.status_path(it.status_entry), MAX_STATEMENT_BYTES)
            .is_ok_and(|bytes| is_about(it, &bytes))
    };
    let missing = Vec::from_iter(affected.iter().copied().filter(is_missing));
    let indices = Vec::from_iter(missing.iter().map(|it| it.status_entry));
    let fetched = recover::public_statements(client, &indices).await?;
    let statuses = Vec::from_iter(missing.into_iter().zip(fetched));
    match statuses.iter().find(|(it, bytes)| !is_about(it, bytes)) {
        Some((it, _)) => Err(Failure::refused(format!(
            "entry {} is no longer the same status entry",
            it.status_entry
        ))),
        None => Ok(statuses),
    }
}

fn save_statuses(
    writer: &Writer,
    statuses: &[(Affected, Vec<u8>)],
    name: fn(attestry_proof::size::LeafIndex) -> String,
) -> io::Result<()> {
    create_private_directory(&writer.directory().join(STATEMENTS))?;
    statuses
        .iter()
        .try_for_each(|(it, bytes)| write_statement(writer, &name(it.status_entry), bytes))
}

/// Moves recalled members to staging, and takes them out of the lists. Returns those that are now staged, including
/// any that an interrupted purge left there.
fn stage_recalled(
    writer: &Writer,
    folder: &ReleaseFolder,
    staging: &Staging,
    mut lists: Lists,
    recalled: &[Uuid],
    progress: &Progress,
) -> Result<Vec<Uuid>, Failure> {
    let unusable = |error: io::Error| writer.unusable(&error);
    let wanted = HashSet::<_>::from_iter(recalled);
    let summed = publish::checksums_of(folder.path(), |id| wanted.contains(&id));
    let is_here = |id: &Uuid| {
        lists.has(*id) || folder.has(*id) || summed.contains_key(id) && !staging.has(*id)
    };
    let here = Vec::from_iter(recalled.iter().copied().filter(is_here));
    let partial = partial_openings(folder.path()).map_err(unusable)?;
    let partial = partial.filter(|(member, _)| recalled.contains(&member.submission));
    if !here.is_empty() {
        let files = inventory::of(folder.path(), &lists, &here, progress).map_err(unusable)?;
        here.iter().for_each(|id| lists.remove(*id));
        staging.begin()?;
        staging.add_files(&files).map_err(unusable)?;
        writer.require_lock().map_err(unusable)?;
        for id in &here {
            staging.take(&folder.path().join(SUBMISSIONS), *id)?;
        }
    }
    if partial.is_some() {
        remove_all(&folder.path().join(PARTIAL_OPENINGS)).map_err(unusable)?;
    }
    lists.write(writer, None).map_err(unusable)?;
    let here = HashSet::<_>::from_iter(here);
    let is_staged = |id: &Uuid| here.contains(id) || staging.has(*id);
    let staged = Vec::from_iter(recalled.iter().copied().filter(is_staged));
    if staged.len() < recalled.len() && !publish::has_checksums(folder.path()) {
        progress.warn(&Warning::HashesLost(recalled.len() - staged.len()));
    }
    Ok(staged)
}
