//! `attestry purge`: deletes from a release on disk what was recalled since, and signs that it is gone. What is
//! only suspended stays.
//!
//! What was taken back is read from the log itself, under the trust policy: the service alone can neither
//! have something removed nor keep it here. What is taken out is moved beside the directory first, and
//! deleted only when what remains verifies. The same command goes on wherever it was interrupted. No clock
//! decides anything.

mod confirm;
mod folder;
mod spoken;
mod staging;

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
    time::Duration,
};

use attestry_client::{Client, write};
use attestry_proof::{
    cose::{SignedStatement, Subject, statement::MAX_STATEMENT_BYTES},
    log::{
        tree::verify_consistency,
        trust::{TrustError, TrustedCheckpoint},
    },
};
use attestry_verify::{
    Arguments as Verification,
    follow::Follower,
    release::{SUBMISSIONS, read_whole, taken_along_at},
};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::Value;
use uuid::Uuid;

use self::{
    folder::Folder,
    spoken::{Spoken, TakenBack, ids},
    staging::Staging,
};
use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
    release::documents,
    sync,
    verify::judge_showing,
};

pub(super) use self::confirm::Confirmation;

/// Statements fetched at once.
const REQUESTS_AT_ONCE: usize = 8;
/// How often, and after which pause, a log is asked again whose checkpoint is older than that of the release.
const LOOKS_AGAIN: usize = 10;
const LOOK_PAUSE: Duration = Duration::from_millis(500);

/// Which release.
#[derive(clap::Args)]
pub struct Arguments {
    /// Directory that `attestry release export` wrote the release to.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// State file from `attestry sync`, which is updated. Without it, the whole log is read.
    #[arg(long, value_name = "FILE")]
    state: Option<PathBuf>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { directory, state, caller, confirmation } = arguments;
    let purged = block_on(async {
        let client = caller.connect().await?;
        purge(&client, (directory, state.as_deref()), confirmation, output).await
    })?;
    output.json(&purged);
    Ok(ExitCode::SUCCESS)
}

/// Removes what was taken back, and signs that it is gone once somebody says what is left elsewhere.
///
/// # Errors
/// A [`Failure`] if the directory is no release of this log, or what remains does not verify.
pub(super) async fn purge(
    client: &Client,
    (directory, state): (&Path, Option<&Path>),
    confirmation: &Confirmation,
    output: &Output,
) -> Result<Value, Failure> {
    let folder = Folder::open(directory)?;
    let staging = Staging::beside(folder.path())?;
    let known = follow(client, &folder, state).await?;
    let mut spoken = folder.taken_back(&known, client.origin())?;
    let still_asked = spoken.heed_cases(client, folder.release().0).await?;
    spoken.heed_holds(client, &staging).await?;
    spoken.require_none_staged(&staging)?;
    let Spoken { taken_back, suspended, cleared_anew, held, .. } = &spoken;
    keep_words(client, &folder, &[&taken_back[..], suspended, held].concat()).await?;
    let removed = take_out(&folder, &staging, taken_back)?;
    if taken_back.len() + suspended.len() + held.len() > 0 {
        documents::write(folder.path()).map_err(|error| folder.unusable(&error))?;
    }
    require_verified(client, &folder, (&staging, &spoken), output)?;
    if !removed.is_empty() {
        warn_of_copies(&folder, &staging, output);
    }
    staging.delete()?;
    output.good(format_args!(
        "{} of {} members are recalled as of entry {}; {} removed now",
        taken_back.len(),
        folder.members().len(),
        known.size(),
        removed.len()
    ));
    spoken.show(output);
    output.line("  the rest of the release verifies");
    let taken_back = ids(taken_back);
    staging.require_none_beside(&taken_back)?;
    let gone = (&taken_back[..], !removed.is_empty() || staging.is_unsigned());
    let confirmed = confirmation.state(client, folder.release(), gone, output).await?;
    if !confirmed.is_empty() {
        staging.signed()?;
    }
    if let Some(submission) = still_asked {
        return Err(Failure::refused(format!(
            "a case asks you to delete {submission}, which has been cleared again: export the \
             release again to check whether your files are the cleared ones, then rerun this \
             command"
        )));
    }
    Ok(serde_json::json!({
        "directory": folder.path(),
        "size": known.size().0,
        "taken_back": taken_back,
        "suspended": ids(suspended),
        "cleared_anew": ids(cleared_anew),
        "held": ids(held),
        "removed": removed,
        "confirmed": confirmed,
    }))
}

/// Names the copies that deleting cannot reach, before the consumer declares what remains.
fn warn_of_copies(folder: &Folder, staging: &Staging, output: &Output) {
    let links = staging.count_links();
    if links > 0 {
        output.caution(format_args!(
            "{links} removed files were links, so their content still exists elsewhere"
        ));
    }
    if let Some(repository) = folder.path().ancestors().find(|it| it.join(".git").exists()) {
        output.caution(format_args!(
            "the git history in {} may still contain the removed files",
            repository.display()
        ));
    }
}

/// What remains has to be what the log says, or nothing is deleted.
fn require_verified(
    client: &Client,
    folder: &Folder,
    (staging, spoken): (&Staging, &Spoken),
    output: &Output,
) -> Result<(), Failure> {
    let trust = client.pin()?.path().to_owned();
    let mut report = judge_showing(&Verification::of(vec![folder.path().into()], trust), output)?;
    spoken.leave_out(&mut report);
    staging.leave_out(&mut report);
    if report.verified {
        return Ok(());
    }
    output.line(report.to_text(output.has_color()).trim_end());
    let aside = match staging.exists() {
        true => format!(": the removed files are in {}", staging.path().display()),
        false => String::new(),
    };
    Err(Failure::refused(format!(
        "the rest of {} does not verify, so nothing was deleted{aside}; repair it, then rerun \
         this command",
        folder.path().display()
    )))
}

async fn follow(
    client: &Client,
    folder: &Folder,
    state: Option<&Path>,
) -> Result<Follower, Failure> {
    let before = match state {
        Some(path) => sync::read(path, client)?,
        None => Follower::new(client.pin()?.origin()).without_subjects(),
    };
    let (mut known, mut trusted) = sync::follow(client, before).await?;
    // A download has its checkpoint at once, everybody else within a second.
    for _ in 0..LOOKS_AGAIN {
        if known.size() >= taken_along_at(folder.path()) {
            break;
        }
        tokio::time::sleep(LOOK_PAUSE).await;
        (known, trusted) = sync::follow(client, known).await?;
    }
    require_same_past(client, folder, &trusted).await?;
    if let Some(path) = state {
        sync::keep(path, &known)?;
    }
    Ok(known)
}

/// The log goes on from what the release came with: one with another past decides about nothing here.
async fn require_same_past(
    client: &Client,
    folder: &Folder,
    now: &TrustedCheckpoint,
) -> Result<(), Failure> {
    let refused = |reason: &dyn std::fmt::Display| {
        Failure::refused(format!(
            "the log is inconsistent with the one that {} came from, so nothing was changed: \
             {reason}",
            folder.path().display()
        ))
    };
    let then = client.pin()?.policy().evaluate(&folder.checkpoint()?);
    let then = then.map_err(|error| match error {
        TrustError::QuorumNotMet { .. } => Failure::refused(format!(
            "{} was downloaded before the witnesses cosigned, so nothing was changed: {error}; \
             export the release again, then rerun this command",
            folder.path().display()
        )),
        error => refused(&error),
    })?;
    let (then, now) = (then.checkpoint(), now.checkpoint());
    if client.pin()?.policy().lineage().is_lost(then.origin(), then.size().0.saturating_sub(1)) {
        return Err(refused(
            &"its download is among the entries that a restore lost; export the release into a \
              new directory, delete this one, then rerun this command there",
        ));
    }
    if now.size() < then.size() {
        let (found, required) = (now.size(), then.size());
        return Err(refused(&format_args!("it has {found} entries, but had {required}")));
    }
    let path = match now.size() == then.size() {
        true => Vec::new(),
        false => client.consistency(then.size().0, now.size().0).await?,
    };
    verify_consistency(then.size(), &then.root(), now.size(), &now.root(), &path)
        .map_err(|error| refused(&error))
}

/// Puts the published words among the statements: they say why a member is not here.
async fn keep_words(
    client: &Client,
    folder: &Folder,
    taken_back: &[TakenBack],
) -> Result<(), Failure> {
    let missing = taken_back.iter().filter_map(|it| {
        let path = folder.word_at(it.by);
        // An earlier attempt may have written a part of it.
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
    fetched.try_for_each(|(word, path)| async move { write(&path, &word) }).await
}

/// Moves what was taken back out of the directory; answers with what was still there.
fn take_out(
    folder: &Folder,
    staging: &Staging,
    taken_back: &[TakenBack],
) -> Result<Vec<Uuid>, Failure> {
    let listed = folder.listed()?;
    let is_here = |id: &Uuid| listed.contains(id) || folder.has(*id);
    let ids = ids(taken_back);
    let here: Vec<Uuid> = ids.iter().copied().filter(is_here).collect();
    if here.is_empty() && !staging.exists() {
        return Ok(here);
    }
    folder.require_folders(&here)?;
    staging.begin()?;
    for id in &here {
        staging.take(&folder.path().join(SUBMISSIONS), *id)?;
    }
    // An earlier attempt may have come to an end between any two of these.
    folder.unlist(&ids, staging)?;
    Ok(here)
}

/// The published word by which a member was taken back, with its payload and what proves it.
async fn status_statement(client: &Client, it: TakenBack) -> Result<Vec<u8>, Failure> {
    let other = || Failure::refused(format!("entry {} is no longer the same status entry", it.by));
    let bytes = client.transparent_statement(it.by).await?;
    let (statement, mut attachments) = SignedStatement::parse(&bytes).map_err(|_| other())?;
    if statement.header().subject != Subject::Submission(it.submission) {
        return Err(other());
    }
    attachments.payload = Some(client.public_payload(statement.payload_digest()).await?);
    attachments.encode(&statement).map_err(|_| other())
}
