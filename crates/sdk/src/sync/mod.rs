//! Following a log, to learn which submissions are suspended or recalled.
//!
//! Every new entry is checked against a trusted checkpoint. A service can therefore neither hide a withdrawal that it logged
//! nor rewrite its history.

mod deferred;
#[doc(hidden)]
pub mod follow;
mod lost;

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, BufWriter, Write as _},
    path::Path,
};

use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    log::trust::TrustedCheckpoint,
    payload::{
        fields::Timestamp,
        recall::{Disposition, Recall},
        withdrawal::Purpose,
    },
};
use attestry_verify::follow::{Follower, Word, export};
use serde::Serialize;
use uuid::Uuid;

use self::follow::{
    empty_state, follow_until, read_state, read_to, save_state_after, trusted_checkpoint,
};
pub use self::lost::LostStatus;
pub(crate) use self::lost::describe as describe_lost;
#[doc(hidden)]
pub use self::lost::keep_evidence;
use crate::{Error, Progress};

/// The result of a sync.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Synced {
    /// The log size that was known before.
    pub from: u64,
    /// The log size that is known now.
    pub size: u64,
    /// The submissions whose status changed in between.
    pub changed: BTreeMap<Uuid, StatusChange>,
    /// How many submissions are not cleared for the purpose.
    pub not_usable: usize,
    /// Submissions to stop using and to preserve.
    pub suspended: Vec<Uuid>,
    /// Submissions to delete.
    pub recalled: Vec<Uuid>,
    /// Those of them that are recalled only from some releases: the ones for a purpose that were made before a log size.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub recalled_only_from: BTreeMap<Uuid, Vec<Recall>>,
    /// When a witness last cosigned the checkpoint. Without one, nothing proves that it is recent.
    pub witnessed_at: Option<Timestamp>,
    /// Public entries that this version cannot read. If there are any, the lists above may be incomplete: update Attestry.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unread: Vec<u64>,
    /// Verified recalls and suspensions that a restore lost. They stay in force, and the fields above include them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lost: Vec<LostStatus>,
}

/// A submission's new status.
#[derive(Debug, Serialize)]
#[serde(transparent)]
#[non_exhaustive]
pub struct StatusChange {
    /// The status and its log index.
    pub status: Word,
    /// What to do with copies, and the purposes of the releases to which that applies.
    #[serde(skip)]
    pub dispositions: BTreeMap<Disposition, Vec<Purpose>>,
    /// The last release that is recalled, for each purpose. Empty if the status recalls from all releases or from none.
    #[serde(skip)]
    pub recalls: Vec<Recall>,
}

/// Reads the new entries into the file `state`, which is created on the first call. The result counts submissions that are
/// not cleared for `purpose`, or without one, for any purpose. The signed statement of each recall is saved in a folder
/// whose name is that of `state` with `.recalls` added.
///
/// # Errors
/// An unusable state file, or a log that does not extend it. The file is then unchanged.
pub async fn sync(
    client: &Client,
    state: &Path,
    purpose: Option<Purpose>,
    progress: &Progress,
) -> Result<Synced, Error> {
    sync_and_report(client, state, purpose, progress, |_| Ok(())).await
}

/// As [`sync`], but the state moves on only after `report` has delivered the result.
///
/// # Errors
/// Those of [`sync`] and of `report`.
#[doc(hidden)]
pub async fn sync_and_report(
    client: &Client,
    state: &Path,
    purpose: Option<Purpose>,
    progress: &Progress,
    report: impl FnOnce(&Synced) -> Result<(), Failure>,
) -> Result<Synced, Error> {
    let before = read_state(state, client)?;
    let from = before.size().0;
    let (known, trusted) = progress.cancellable(catch_up(client, before)).await?;
    let deferred = progress
        .cancellable(async { Ok(deferred::deferred_recalls(client, &known).await?) })
        .await?;
    let lost = progress
        .cancellable(async { Ok(keep_evidence(client, state, &known, progress).await) })
        .await?;
    let exact = |id: &Uuid, it: Disposition| {
        if deferred.contains(id) { Disposition::Suspended } else { it }
    };
    let dispositions = |id: &Uuid| {
        BTreeSet::from_iter(dispositions(&known, *id, purpose).into_iter().map(|it| exact(id, it)))
    };
    let recalls = |id: &Uuid| {
        if deferred.contains(id) { Vec::new() } else { known.recalls_in_force(*id) }
    };
    let statuses = known.statuses_in_force();
    // The position of a lost status is not one of this log.
    let is_new = |id: &Uuid| known.words().get(id).map_or(0, |status| status.index) >= from;
    let change = |(id, status): (&Uuid, &Word)| {
        let with_purposes = |disposition| {
            let applies = |purpose: &Purpose| {
                in_releases_for(&known, *id, *purpose).any(|it| exact(id, it) == disposition)
            };
            (disposition, Purpose::ALL.iter().copied().filter(applies).collect())
        };
        let dispositions = dispositions(id).into_iter().map(with_purposes).collect();
        (*id, StatusChange { status: *status, dispositions, recalls: recalls(id) })
    };
    let having = |disposition| {
        statuses.keys().copied().filter(|id| dispositions(id).contains(&disposition)).collect()
    };
    let synced = Synced {
        from,
        size: known.size().0,
        changed: statuses.iter().filter(|(id, _)| is_new(id)).map(change).collect(),
        not_usable: statuses.values().filter(|status| !status.allows(purpose)).count(),
        suspended: having(Disposition::Suspended),
        recalled: having(Disposition::Recalled),
        recalled_only_from: statuses
            .keys()
            .filter_map(|id| {
                let mut recalls = recalls(id);
                recalls.retain(|it| purpose.is_none_or(|asked| asked == it.purpose));
                (!recalls.is_empty()).then_some((*id, recalls))
            })
            .collect(),
        witnessed_at: witnessed_at(&trusted),
        unread: known.unread().iter().copied().collect(),
        lost,
    };
    save_state_after(state, &known, || report(&synced))?;
    Ok(synced)
}

async fn catch_up(
    client: &Client,
    before: Follower,
) -> Result<(Follower, TrustedCheckpoint), Error> {
    let is_full = |known: &Follower| known.key_ends().is_some() && known.lists_subjects();
    Ok(follow_until(client, before, is_full).await?)
}

/// Writes all entries and their checkpoint to the new file `out`, for an outside party's verifier. Returns the log size.
///
/// # Errors
/// A file that exists or cannot be written, or a log that does not verify.
pub async fn export_log(client: &Client, out: &Path, progress: &Progress) -> Result<u64, Error> {
    let unusable = |error: io::Error| Failure::usage(format!("{}: {error}", out.display()));
    if out.exists() {
        return Err(
            unusable(io::Error::other("it already exists and will not be overwritten")).into()
        );
    }
    let folder = out.parent().filter(|parent| !parent.as_os_str().is_empty());
    let folder = folder.unwrap_or_else(|| Path::new("."));
    let fresh = tempfile::Builder::new().prefix(".attestry-").tempfile_in(folder);
    let fresh = fresh.map_err(unusable)?;
    let size = progress
        .cancellable(async {
            let (pin, mut file) = (client.pin()?, BufWriter::new(fresh.as_file()));
            let lineage = pin.policy().lineage();
            let nothing = empty_state(client)?;
            let (note, trusted) = trusted_checkpoint(client, &nothing).await?;
            export::write_start(&mut file, lineage, &note).map_err(unusable)?;
            let copy = |bytes: &[u8]| export::write_frame(&mut file, bytes).map_err(unusable);
            let known = read_to(client, nothing, (&note, &trusted), copy).await?;
            file.flush().map_err(unusable)?;
            Ok(known.size().0)
        })
        .await?;
    fresh.as_file().sync_all().map_err(unusable)?;
    fresh.persist_noclobber(out).map_err(|error| unusable(error.error))?;
    Ok(size)
}

/// The dispositions for copies of a submission, for one purpose or for any. A purpose that is merely not cleared counts as
/// suspended only if it was requested, if none is cleared, or if the status explicitly recalls nothing, as under a legal hold.
fn dispositions(known: &Follower, id: Uuid, purpose: Option<Purpose>) -> BTreeSet<Disposition> {
    let is_usable = known.status_in_force(id).is_some_and(|word| word.allows(purpose));
    let suspends = !is_usable || known.recalls(id).is_some_and(<[_]>::is_empty);
    let purposes = Purpose::ALL.iter().filter(|it| purpose.is_none_or(|asked| asked == **it));
    let found = purposes.flat_map(|purpose| in_releases_for(known, id, *purpose));
    found.filter(|it| *it == Disposition::Recalled || suspends).collect()
}

/// The dispositions in the earliest and in the latest release that the log may have for a purpose.
fn in_releases_for(
    known: &Follower,
    id: Uuid,
    purpose: Purpose,
) -> impl Iterator<Item = Disposition> {
    let latest = known.words().get(&id).and_then(|status| known.last_release_before(status.index));
    [0, latest.unwrap_or(0)]
        .into_iter()
        .filter_map(move |judged_at| known.disposition(id, purpose, judged_at))
}

/// Time of the newest cosignature, which exposes a service that keeps serving a stale checkpoint.
fn witnessed_at(trusted: &TrustedCheckpoint) -> Option<Timestamp> {
    let newest = trusted.cosigners().iter().map(|cosigner| cosigner.timestamp).max()?;
    i64::try_from(newest).ok().and_then(Timestamp::from_unix_seconds)
}
