//! Deletes old backups. Their keys decrypt content erased since, so they must go within 35 days.
//!
//! A clock can jump in either direction. A wrong clock must neither delete good backups nor keep keys for too long.

use std::{collections::BTreeSet, path::Path};

use attestry_client::failure::Failure;
use attestry_service::legal::erase::KEY_BACKUPS_KEPT_DAYS;
use chrono::{DateTime, NaiveDateTime, TimeDelta, Utc};

use super::{
    catalog::Catalog,
    fetch_list,
    manifest::{BACKUPS, MANIFEST, complete, in_backup, split},
    place::Place,
    pool::{Part, read_list},
};

/// Leaves five days for a missed run.
pub(crate) const KEPT: TimeDelta = TimeDelta::days(30);
const DEADLINE: TimeDelta = TimeDelta::days(KEY_BACKUPS_KEPT_DAYS);
/// After this time, a backup without a manifest is no longer being written.
const UNFINISHED_KEPT: TimeDelta = TimeDelta::days(1);
/// The time that begins an ID.
pub(super) const ID_TIME: &str = "%Y%m%dT%H%M%S%.3fZ";

fn begun_at(id: &str) -> Option<DateTime<Utc>> {
    Some(NaiveDateTime::parse_from_str(id.split_once('-')?.0, ID_TIME).ok()?.and_utc())
}

/// An earlier backup.
#[derive(Clone, Copy)]
struct Dated {
    at: DateTime<Utc>,
    is_sound: bool,
}

/// What a run does with the earlier backups.
pub(super) struct Plan {
    expired: BTreeSet<String>,
    /// The backups that the catalog could read, and the new one.
    known: BTreeSet<String>,
    now: DateTime<Utc>,
    /// Says that the clock disagrees with the earlier backups.
    pub warning: Option<String>,
}

impl Plan {
    /// `earlier` does not have the new backup.
    pub fn new(earlier: &Catalog, (id, is_sound): (&str, bool), now: DateTime<Utc>) -> Self {
        let mut written = Vec::from_iter(&earlier.backups);
        written.sort_by_key(|it| it.sequence);
        let dated = written.iter().map(|it| Dated {
            at: DateTime::from_timestamp(it.created_at.unix_seconds(), 0).unwrap_or(now),
            is_sound: it.sound != Some(false),
        });
        let (expired, warning) = decide(&Vec::from_iter(dated), is_sound, now);
        let ids = written.iter().map(|it| it.id.clone());
        Self {
            expired: expired.into_iter().map(|at| written[at].id.clone()).collect(),
            known: ids.chain([id.to_owned()]).collect(),
            now,
            warning,
        }
    }

    pub fn is_expired(&self, id: &str, has_manifest: bool) -> bool {
        if self.known.contains(id) {
            return self.expired.contains(id);
        }
        let kept = if has_manifest { KEPT } else { UNFINISHED_KEPT };
        begun_at(id).is_some_and(|at| (self.now - at).abs() > kept)
    }
}

/// The positions of the expired backups among `earlier`, which are in the order of writing, and a warning about the clock.
fn decide(earlier: &[Dated], is_sound: bool, now: DateTime<Utc>) -> (Vec<usize>, Option<String>) {
    let times = corrected(&Vec::from_iter(earlier.iter().map(|it| it.at)), now);
    let Some(previous) = earlier.last().map(|it| it.at) else { return (Vec::new(), None) };
    let days = (now - previous).num_days();
    // After such a gap, either the deadline has already passed or the clock is wrong. The next run tells which.
    let latest = times.iter().copied().filter(|it| *it <= now).max();
    let (reference, warning) = match latest {
        Some(latest) if now - latest > DEADLINE => (
            latest,
            Some(format!(
                "by this machine's clock, the previous backup is {} days old, so the backups that have expired since were kept. \
             If the clock is right, their keys are overdue: run backup again to delete them",
                (now - latest).num_days()
            )),
        ),
        _ if days < 0 => (
            now,
            Some(format!(
                "the previous backup is dated {} days in the future; check this machine's clock",
                -days
            )),
        ),
        _ => (now, None),
    };
    let last_sound = earlier.iter().rposition(|it| it.is_sound).filter(|_| !is_sound);
    let is_expired = |at: &usize| {
        // The last sound backup stays for as long as a daily run can still meet the deadline.
        let kept = if last_sound == Some(*at) { DEADLINE - TimeDelta::days(2) } else { KEPT };
        reference - times[*at] > kept
    };
    ((0..earlier.len()).filter(is_expired).collect(), warning)
}

/// Corrects the times of backups, which are in the order of writing. The longest sequence of past times that never goes
/// backwards is taken as true. Any other backup gets the true time before it, which is the earliest that it can have, or
/// else the one after it.
fn corrected(times: &[DateTime<Utc>], now: DateTime<Utc>) -> Vec<DateTime<Utc>> {
    // For each backup, the length of the longest sequence that ends with it, and the backup before it there.
    let mut longest: Vec<(usize, Option<usize>)> = Vec::new();
    for (at, time) in times.iter().enumerate() {
        let before = (0..at).filter(|it| times[*it] <= *time).max_by_key(|it| longest[*it].0);
        let length = before.map_or(0, |it| longest[it].0) + 1;
        longest.push((if *time <= now { length } else { 0 }, before));
    }
    let past = (0..times.len()).filter(|it| times[*it] <= now);
    let last = past.max_by_key(|it| (longest[*it].0, times[*it]));
    let trusted = BTreeSet::from_iter(std::iter::successors(last, |it| longest[*it].1));
    let time = |at: usize| {
        let nearest = trusted.range(..=at).next_back().or(trusted.first());
        nearest.map_or(now, |it| times[*it])
    };
    (0..times.len()).map(time).collect()
}

/// Deletes expired backups from both places, then the spare objects that no remaining backup lists.
/// Returns the IDs, and the first failure to delete from `data`. Object Lock can cause one, which
/// must not block key deletion.
pub(super) async fn expire(
    (data, keys): (&Place, &Place),
    mut spare: BTreeSet<Part>,
    plan: &Plan,
    scratch: &Path,
) -> Result<(Vec<String>, Option<Failure>), Failure> {
    let (data_names, key_names) = (data.names(BACKUPS).await?, keys.names(BACKUPS).await?);
    let whole = complete(&data_names);
    let is_expired = |id: &str| plan.is_expired(id, whole.contains(&id));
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

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: i64) -> DateTime<Utc> {
        DateTime::UNIX_EPOCH + TimeDelta::days(20_000 + number)
    }

    /// Runs a backup on each day, with the clock off by `error(day)` days. Returns the days of the backups left after each run.
    fn simulate(
        days: impl IntoIterator<Item = i64>,
        error: impl Fn(i64) -> i64,
        is_sound: impl Fn(i64) -> bool,
    ) -> Vec<(i64, Vec<i64>)> {
        let (mut kept, mut runs) = (Vec::<(i64, Dated)>::new(), Vec::new());
        for today in days {
            let new = Dated { at: day(today + error(today)), is_sound: is_sound(today) };
            let (expired, _) =
                decide(&Vec::from_iter(kept.iter().map(|it| it.1)), new.is_sound, new.at);
            for at in expired.into_iter().rev() {
                kept.remove(at);
            }
            kept.push((today, new));
            runs.push((today, kept.iter().map(|it| it.0).collect()));
        }
        runs
    }

    #[test]
    fn a_backup_is_kept_for_thirty_days() {
        let runs = simulate(0..=50, |_| 0, |_| true);
        assert_eq!(runs[50].1, Vec::from_iter(20..=50));
        let monthly = simulate([0, 31, 62], |_| 0, |_| true);
        assert_eq!(monthly[2].1, [62]);
    }

    #[test]
    fn one_run_with_a_wrong_clock_keeps_no_keys_too_long() {
        for error in [-20_000, -365, -40, -10, 3, 20, 33, 40, 365] {
            for wrong in [0, 1, 5, 45] {
                for (today, kept) in
                    simulate(0..100, |it| if it == wrong { error } else { 0 }, |_| true)
                {
                    assert!(
                        today - kept[0] < KEY_BACKUPS_KEPT_DAYS,
                        "{error} on {wrong}: {today} {kept:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_large_jump_deletes_no_recent_backup() {
        for error in [-20_000, -365, -40, 40, 365] {
            let runs = simulate(0..100, |it| if it == 45 { error } else { 0 }, |_| true);
            for (today, kept) in &runs[45..] {
                assert!(
                    (today - 28..=*today).all(|it| kept.contains(&it)),
                    "{error}: {today} {kept:?}"
                );
            }
        }
    }

    #[test]
    fn after_a_long_pause_the_second_run_deletes() {
        let runs = simulate([0, 1, 100, 100], |_| 0, |_| true);
        assert_eq!((&runs[2].1, &runs[3].1), (&vec![0, 1, 100], &vec![100, 100]));
        let earlier = [Dated { at: day(0), is_sound: true }];
        assert!(decide(&earlier, true, day(100)).1.unwrap().contains("100 days old"));
    }

    #[test]
    fn the_last_sound_backup_is_kept_until_shortly_before_the_deadline() {
        let runs = simulate(0..50, |_| 0, |it| it <= 10);
        assert_eq!((runs[43].1[0], runs[44].1[0]), (10, 14));
    }
}
