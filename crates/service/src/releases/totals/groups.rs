//! Counts that reveal no contractor's answers.
//!
//! A lab chooses which submissions its summary is about, so exact totals would tell it any answer by subtraction. Each
//! submission is therefore counted once, in a group that never changes, and every total is derived from the groups' counts.
//! All summaries together thus reveal no more than those counts do. Answers that are amended later are never counted, because
//! two groups with mostly the same work could be subtracted too.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_proof::{
    hash::Hash,
    payload::fields::Timestamp,
    totals::{Bounds, topic},
};
use attestry_store::releases::counts::StoredCounts;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::ServiceError;

/// With fewer contractors, a group says nothing about their confidential answers.
const CONTRACTORS_MIN: usize = 5;

/// What is counted about one submission.
#[derive(Clone, Debug)]
pub(super) struct Answers {
    pub(super) submission: Uuid,
    /// The same for all keys of one person.
    pub(super) contractor: Hash,
    /// Whether an earlier version of it has been counted.
    pub(super) is_amended: bool,
    pub(super) allows_training: bool,
    pub(super) signed_at: Timestamp,
    /// The topics that apply to it.
    pub(super) topics: Vec<&'static str>,
    /// The kinds of its files.
    pub(super) kinds: Vec<&'static str>,
    pub(super) files: u64,
    pub(super) bytes: u64,
}

/// Submissions that were counted together. Exact counts of confidential answers are stored only where they may be shown.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Group {
    #[serde(skip)]
    pub(super) members: Vec<Uuid>,
    /// The position of the release in which they were counted.
    pub(super) release: u64,
    /// Whether they were amended after their first count. Such a group stands in for the first, in its own release only.
    pub(super) is_amended: bool,
    size: u64,
    pub(super) counts: BTreeMap<String, Bounds>,
    pub(super) files: u64,
    pub(super) bytes: u64,
    pub(super) collected: (Timestamp, Timestamp),
}

/// How many submissions each contractor has.
fn shares(answers: &[Answers]) -> Vec<u64> {
    let mut shares = HashMap::new();
    answers.iter().for_each(|it| *shares.entry(it.contractor).or_default() += 1);
    shares.into_values().collect()
}

/// The narrowest bounds on a count under which any one contractor may have answered yes throughout, and also no throughout.
fn concealed(count: u64, size: u64, shares: &[u64]) -> Bounds {
    let largest = shares.iter().copied().max().unwrap_or(size);
    let (at_least, at_most) = if shares.len() < CONTRACTORS_MIN || 2 * largest >= size {
        (0, size)
    } else if count <= largest {
        (0, largest)
    } else if count >= size - largest {
        (size - largest, size)
    } else {
        (count, count)
    };
    Bounds { at_least, at_most }
}

/// Groups new submissions. Those that allow training are kept apart if both groups are large enough, so that a later release for
/// training has whole groups.
pub(super) fn groups_of(answers: Vec<Answers>, release: u64) -> Vec<Group> {
    let (amended, mut answers): (Vec<_>, Vec<_>) =
        answers.into_iter().partition(|it| it.is_amended);
    answers.sort_by_key(|it| it.allows_training);
    let (others, training) = answers.split_at(answers.partition_point(|it| !it.allows_training));
    let are_large = [others, training].iter().all(|it| shares(it).len() >= CONTRACTORS_MIN);
    let parts = if are_large { vec![others, training] } else { vec![&answers[..]] };
    parts.into_iter().chain([&amended[..]]).filter_map(|it| Group::of(it, release)).collect()
}

impl Group {
    fn of(answers: &[Answers], release: u64) -> Option<Self> {
        let (size, is_amended) = (answers.len() as u64, answers.first()?.is_amended);
        let shares = if is_amended { vec![size] } else { shares(answers) };
        let count = |applies: &dyn Fn(&Answers) -> bool| {
            answers.iter().filter(|it| applies(it)).count() as u64
        };
        let exact = |count| Bounds { at_least: count, at_most: count };
        let mut counts = BTreeMap::new();
        for topic in topic::CONFIDENTIAL {
            counts.insert(
                topic.to_owned(),
                concealed(count(&|it| it.topics.contains(&topic)), size, &shares),
            );
        }
        counts.insert(
            topic::ON_THE_JOB.to_owned(),
            exact(count(&|it| it.topics.contains(&topic::ON_THE_JOB))),
        );
        for kind in BTreeSet::from_iter(answers.iter().flat_map(|it| &it.kinds)) {
            counts.insert(
                format!("{}{kind}", topic::FILE),
                exact(count(&|it| it.kinds.contains(kind))),
            );
        }
        let times = || answers.iter().map(|it| it.signed_at);
        Some(Self {
            members: answers.iter().map(|it| it.submission).collect(),
            release,
            is_amended,
            size,
            counts,
            files: answers.iter().map(|it| it.files).sum(),
            bytes: answers.iter().map(|it| it.bytes).sum(),
            collected: times().min().zip(times().max())?,
        })
    }

    /// What one of its counts implies about `used` of its submissions, whichever those are.
    pub(super) fn among(&self, used: u64, count: Bounds) -> Bounds {
        let at_least = count.at_least.saturating_sub(self.size.saturating_sub(used));
        Bounds { at_least, at_most: count.at_most.min(used) }
    }

    /// The same for its files or its bytes.
    pub(super) const fn share_of(&self, used: u64, total: u64) -> Bounds {
        Bounds { at_least: if used == self.size { total } else { 0 }, at_most: total }
    }
}

fn damaged(reason: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "the stored counts of answers", reason: reason.to_string() }
}

pub(super) fn encode(groups: &[Group]) -> Result<StoredCounts, ServiceError> {
    let members = groups.iter().flat_map(|it| &it.members).flat_map(|id| id.into_bytes()).collect();
    Ok(StoredCounts {
        members,
        counts: serde_json::to_vec(groups).map_err(|error| damaged(&error))?,
    })
}

pub(super) fn decode(stored: &StoredCounts) -> Result<Vec<Group>, ServiceError> {
    let mut groups: Vec<Group> =
        serde_json::from_slice(&stored.counts).map_err(|error| damaged(&error))?;
    let mut ids =
        stored.members.chunks(size_of::<Uuid>()).filter_map(|id| Uuid::from_slice(id).ok());
    for group in &mut groups {
        group.members =
            ids.by_ref().take(usize::try_from(group.size).unwrap_or(usize::MAX)).collect();
        if group.members.len() as u64 != group.size {
            return Err(damaged(&"a group lacks members"));
        }
    }
    Ok(groups)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every count that gives the same bounds is a world that the reader cannot rule out.
    #[test]
    fn bounds_are_true_and_leave_each_contractors_answers_open() {
        for shares in [
            &[1][..],
            &[1; 4],
            &[1; 5],
            &[1; 12],
            &[4, 1, 2, 1, 1, 3],
            &[9, 1, 1, 1, 1],
            &[4, 1, 1, 1, 1],
        ] {
            let size = shares.iter().sum();
            for count in 0..=size {
                let bounds = concealed(count, size, shares);
                assert!((bounds.at_least..=bounds.at_most).contains(&count));
                let worlds =
                    Vec::from_iter((0..=size).filter(|it| concealed(*it, size, shares) == bounds));
                for own in shares {
                    assert!(
                        worlds.iter().any(|it| it >= own),
                        "yes throughout: {shares:?}, {count}"
                    );
                    assert!(
                        worlds.iter().any(|it| *it <= size - own),
                        "no throughout: {shares:?}, {count}"
                    );
                }
            }
        }
        assert_eq!(concealed(6, 12, &[1; 12]), Bounds { at_least: 6, at_most: 6 });
        assert_eq!(concealed(2, 4, &[1; 4]), Bounds { at_least: 0, at_most: 4 });
    }
}
