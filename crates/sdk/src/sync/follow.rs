//! Reads log entries up to a trusted checkpoint, and keeps the state file.

use std::{fs::File, io, path::Path};

use attestry_client::{Client, failure::Failure};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    keys::file::create_private_directory,
};
use attestry_proof::{
    format::Feature,
    log::{tile::parse_bundle, trust::TrustedCheckpoint},
};
use attestry_verify::follow::{FollowError, Follower, Published};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tempfile::NamedTempFile;

use crate::directory::lock::Lock;

/// Limit on concurrent requests.
pub const REQUESTS_AT_ONCE: usize = 8;
/// Retries while the checkpoint lags the log.
pub const CHECKPOINT_RETRIES: usize = 12;
pub const CHECKPOINT_RETRY_DELAY: std::time::Duration = std::time::Duration::from_millis(250);

/// Saves the state atomically: a truncated file would mean starting over. If another process has meanwhile saved a
/// later state of the same log, that one stays, so that no reader forgets a recall.
pub fn save_state(path: &Path, known: &Follower) -> Result<(), Failure> {
    save_state_after(path, known, || Ok(()))
}

/// The same, but the new state counts only if `then` succeeds, which runs once it is written.
pub(super) fn save_state_after(
    path: &Path,
    known: &Follower,
    then: impl FnOnce() -> Result<(), Failure>,
) -> Result<(), Failure> {
    let fresh = write_beside(path, |file| known.write(file))?;
    then()?;
    // Without a lock, as on a full disk, the comparison only leaves a shorter race.
    let _lock = Lock::of_file(path).ok();
    let saved = File::open(path).ok().and_then(|file| Follower::read(file).ok());
    let merged = match saved {
        Some(saved) if saved.origin() == known.origin() => {
            return if saved.size() > known.size() { Ok(()) } else { persist(fresh, path) };
        }
        // Across a succession, the earlier state may have a recall that the later one never saw.
        Some(saved) if saved.admits(known.origin()) => saved.with_statuses_of(known.clone()),
        Some(saved) if known.admits(saved.origin()) => known.clone().with_statuses_of(saved),
        _ => return persist(fresh, path),
    };
    replace_file(path, |file| merged.write(file))
}

/// Replaces a file atomically.
pub fn replace_file(
    path: &Path,
    write: impl FnOnce(&File) -> io::Result<()>,
) -> Result<(), Failure> {
    persist(write_beside(path, write)?, path)
}

fn persist(fresh: NamedTempFile, path: &Path) -> Result<(), Failure> {
    fresh
        .persist(path)
        .map(drop)
        .map_err(|error| Failure::usage(format!("{}: {}", path.display(), error.error)))
}

fn write_beside(
    path: &Path,
    write: impl FnOnce(&File) -> io::Result<()>,
) -> Result<NamedTempFile, Failure> {
    let unusable = |error: io::Error| Failure::usage(format!("{}: {error}", path.display()));
    let folder = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    folder.map_or(Ok(()), create_private_directory).map_err(unusable)?;
    // In the same folder, with a unique name and owner-only permissions.
    let folder = folder.unwrap_or_else(|| Path::new("."));
    let fresh = tempfile::Builder::new().prefix(".attestry-").suffix(".state").tempfile_in(folder);
    let fresh = fresh.map_err(unusable)?;
    write(fresh.as_file()).map_err(unusable)?;
    fresh.as_file().sync_all().map_err(unusable)?;
    Ok(fresh)
}

/// Loads the state, which is empty on the first run.
pub fn read_state(path: &Path, client: &Client) -> Result<Follower, Failure> {
    let unusable =
        |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
    match File::open(path) {
        Ok(file) => {
            let known = Follower::read(file).map_err(|error| unusable(&error))?;
            Ok(known.continued_in(client.pin()?.policy().lineage()))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            Ok(Follower::new(client.pin()?.origin()))
        }
        Err(error) => Err(unusable(&error)),
    }
}

/// Whether the log's recalls are in typed records, which a follower finds through its list of subjects.
pub(crate) fn has_recorded_recalls(client: &Client) -> bool {
    !client.format_version().supports(Feature::Recall)
}

/// The smallest state that can learn every status of the log.
pub(crate) fn empty_state(client: &Client) -> Result<Follower, Failure> {
    let pin = client.pin()?;
    let empty = Follower::new(pin.origin()).continued_in(pin.policy().lineage());
    Ok(if has_recorded_recalls(client) { empty } else { empty.without_subjects() })
}

/// Reads the new entries, and briefly waits for a checkpoint of all that are acknowledged.
pub async fn follow_log(
    client: &Client,
    known: Follower,
) -> Result<(Follower, TrustedCheckpoint), Failure> {
    follow_until(client, known, |known| known.key_ends().is_some()).await
}

/// As [`follow_log`]. A state from an earlier version that lacks something is rebuilt from entry 0.
pub(super) async fn follow_until(
    client: &Client,
    known: Follower,
    is_full: fn(&Follower) -> bool,
) -> Result<(Follower, TrustedCheckpoint), Failure> {
    let asked_at = SystemClock.now().timestamp();
    let logged = client.about().await?.size;
    let (mut known, mut trusted) = follow_once(client, known, is_full).await?;
    // The checkpoint follows the log by up to a second. Witnesses take longer, and are not waited for.
    for _ in 0..CHECKPOINT_RETRIES {
        if known.size().0 >= logged || client.pin()?.policy().asks_for_witnesses() {
            break;
        }
        tokio::time::sleep(CHECKPOINT_RETRY_DELAY).await;
        (known, trusted) = follow_once(client, known, is_full).await?;
    }
    // A cosigned checkpoint that lags the log is only as recent as its cosignatures.
    let cosigned_at =
        trusted.cosigners().iter().filter_map(|it| i64::try_from(it.timestamp).ok()).min();
    if let Some(at) = (known.size().0 >= logged).then_some(asked_at).or(cosigned_at) {
        known.set_current_at(at);
    }
    Ok((known, trusted))
}

async fn follow_once(
    client: &Client,
    known: Follower,
    is_full: fn(&Follower) -> bool,
) -> Result<(Follower, TrustedCheckpoint), Failure> {
    let lineage = client.pin()?.policy().lineage();
    let known = known.continued_in(lineage);
    let (note, trusted) = trusted_checkpoint(client, &known).await?;
    // This version may read what the one that wrote the state could not.
    let had_unread = !known.unread().is_empty();
    let mut known = read_to(client, known, (&note, &trusted), |_| Ok(())).await?;
    if had_unread || !is_full(&known) || has_recorded_recalls(client) && !known.lists_subjects() {
        known = read_to(client, known.restarted(), (&note, &trusted), |_| Ok(())).await?;
    }
    Ok((known, trusted))
}

/// The newest checkpoint that meets the trust policy, with its signed note.
pub async fn trusted_checkpoint(
    client: &Client,
    known: &Follower,
) -> Result<(Vec<u8>, TrustedCheckpoint), Failure> {
    let policy = client.pin()?.policy();
    let note = client.checkpoint_for(policy, known.size()).await?;
    let trusted = policy.evaluate(&note);
    let trusted = trusted.map_err(|error| Failure::refused(format!("the checkpoint: {error}")))?;
    Ok((note, trusted))
}

/// Reads the new entries up to a checkpoint, and verifies them against it. `copy` gets each bundle, payload and
/// record in order.
pub(super) async fn read_to(
    client: &Client,
    mut known: Follower,
    (note, trusted): (&[u8], &TrustedCheckpoint),
    mut copy: impl FnMut(&[u8]) -> Result<(), Failure>,
) -> Result<Follower, Failure> {
    let refused = |error: FollowError| Failure::refused(error.to_string());
    let bundles = known.bundles_to(trusted).map_err(refused)?;
    let mut bundles = stream::iter(bundles)
        .map(|id| async move { Ok::<_, Failure>((id, client.entry_bundle(id).await?)) })
        .buffered(REQUESTS_AT_ONCE);
    while let Some((id, bytes)) = bundles.try_next().await? {
        copy(&bytes)?;
        let entries = parse_bundle(&bytes, id.width).map_err(Failure::refused)?;
        let published = known.take(id, &entries).map_err(refused)?;
        let digests = Vec::from_iter(published.iter().map(Published::payload_digest));
        let payloads = client.public_payloads(&digests).await?;
        for (said, payload) in published.iter().zip(&payloads) {
            known.hear(said, payload).map_err(refused)?;
            copy(payload)?;
        }
    }
    known.settle(note, client.pin()?.policy()).map_err(refused)?;
    if has_recorded_recalls(client) {
        let mut records = stream::iter(known.unread_records())
            .map(|index| client.transparent_statement(index))
            .buffered(REQUESTS_AT_ONCE);
        while let Some(record) = records.try_next().await? {
            if known.apply_record(&record) {
                copy(&record)?;
            }
        }
    }
    Ok(known)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn saving_state_touches_no_other_file() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        fs::write(at("log.new"), "mine").unwrap();
        for name in ["log.a", "log.b", "log.a"] {
            save_state(&at(name), &Follower::new(name)).unwrap();
        }
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 3);
        assert_eq!(fs::read(at("log.new")).unwrap(), b"mine");
        for name in ["log.a", "log.b"] {
            let kept = Follower::read(File::open(at(name)).unwrap()).unwrap();
            assert_eq!(kept.origin(), name);
        }
    }
}
