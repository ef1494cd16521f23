//! Deletes old backups. Their keys open content that was erased since, so they must go within 35 days.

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
/// The beginning of an ID, which sorts by time.
pub(super) const ID_TIME: &str = "%Y%m%dT%H%M%S%.3fZ";

fn begun_at(id: &str) -> Option<DateTime<Utc>> {
    Some(NaiveDateTime::parse_from_str(id.split_once('-')?.0, ID_TIME).ok()?.and_utc())
}

/// Deletes expired backups from both places, then the spare objects that no remaining backup lists. Returns the IDs.
pub(super) async fn expire(
    (data, keys): (&Place, &Place),
    mut spare: BTreeSet<Part>,
    now: DateTime<Utc>,
    scratch: &Path,
) -> Result<Vec<String>, Failure> {
    let (data_names, key_names) = (data.names(BACKUPS).await?, keys.names(BACKUPS).await?);
    let whole = complete(&data_names);
    let is_expired = |id: &str| {
        let kept = if whole.contains(&id) { KEPT } else { UNFINISHED_KEPT };
        begun_at(id).is_some_and(|at| now - at > kept)
    };
    let mut expired = BTreeSet::new();
    // First, so that a backup that is half deleted is not taken for a complete one.
    for id in whole.iter().filter(|id| is_expired(id)) {
        data.delete(&in_backup(id, MANIFEST)).await?;
    }
    for (place, names) in [(keys, &key_names), (data, &data_names)] {
        for name in names {
            if let Some((id, _)) = split(name).filter(|(id, _)| is_expired(id)) {
                place.delete(name).await?;
                expired.insert(id.to_owned());
            }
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
        data.delete(&part.name()).await?;
    }
    Ok(Vec::from_iter(expired))
}
