//! Deletes old backups. Their keys decrypt content erased since, so they must go within 35 days.

use std::{collections::BTreeSet, path::Path};

use attestry_client::failure::Failure;
use chrono::{DateTime, NaiveDateTime, TimeDelta, Utc};

use super::{
    fetch_list,
    manifest::{BACKUPS, MANIFEST, complete, in_backup, split},
    place::Place,
    pool::{Part, read_list},
};

/// Leaves five days for a missed run.
const KEPT: TimeDelta = TimeDelta::days(30);
/// After this time, a backup without a manifest is no longer being written.
const UNFINISHED_KEPT: TimeDelta = TimeDelta::days(1);
/// The ID prefix, which sorts by time.
pub(super) const ID_TIME: &str = "%Y%m%dT%H%M%S%.3fZ";

fn begun_at(id: &str) -> Option<DateTime<Utc>> {
    Some(NaiveDateTime::parse_from_str(id.split_once('-')?.0, ID_TIME).ok()?.and_utc())
}

/// Deletes expired backups from both places, then the spare objects that no remaining backup lists.
/// Returns the IDs, and the first failure to delete from `data`. Object Lock can cause one, which
/// must not block key deletion.
pub(super) async fn expire(
    (data, keys): (&Place, &Place),
    mut spare: BTreeSet<Part>,
    now: DateTime<Utc>,
    scratch: &Path,
) -> Result<(Vec<String>, Option<Failure>), Failure> {
    let (data_names, key_names) = (data.names(BACKUPS).await?, keys.names(BACKUPS).await?);
    let whole = complete(&data_names);
    let is_expired = |id: &str| {
        let kept = if whole.contains(&id) { KEPT } else { UNFINISHED_KEPT };
        begun_at(id).is_some_and(|at| now - at > kept)
    };
    let (mut expired, mut undeleted) = (BTreeSet::new(), None);
    let mut delete_data = async |name: &str| {
        let deleted = data.delete(name).await;
        let is_deleted = deleted.is_ok();
        undeleted = undeleted.take().or(deleted.err());
        is_deleted
    };
    // Manifests first, so that a half-deleted backup does not look complete.
    for id in whole.iter().filter(|id| is_expired(id)) {
        delete_data(&in_backup(id, MANIFEST)).await;
    }
    let expired_id =
        |name: &str| split(name).map(|(id, _)| id.to_owned()).filter(|id| is_expired(id));
    for name in &key_names {
        if let Some(id) = expired_id(name) {
            keys.delete(name).await?;
            expired.insert(id);
        }
    }
    for name in &data_names {
        if let Some(id) = expired_id(name)
            && delete_data(name).await
        {
            expired.insert(id);
        }
    }
    for id in whole.iter().filter(|id| !is_expired(id)) {
        if spare.is_empty() {
            break;
        }
        // A backup whose list is damaged cannot be restored, and needs nothing.
        let Some(list) = fetch_list(data, id, scratch).await? else { continue };
        for line in read_list(&list)? {
            spare.remove(&line?.0);
        }
    }
    for part in spare {
        delete_data(&part.name()).await;
    }
    Ok((Vec::from_iter(expired), undeleted))
}
