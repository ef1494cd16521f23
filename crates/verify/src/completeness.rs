//! Whether an audit pack omits entries, judged by a state that was built from the whole log.

mod matters;

use std::collections::{BTreeMap, HashSet};

use attestry_proof::cose::Subject;
use attestry_proof::pack::{Evidence, PackIndex};
use attestry_proof::payload::withdrawal::Purpose;

use serde::Serialize;
use uuid::Uuid;

use crate::follow::{Follower, Listed};
use crate::packs::PackReport;
use crate::verdict::Verdict;
use crate::verifier::Verifier;

/// How far a verified pack is known to be complete.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Completeness {
    pub(crate) file: String,
    /// No entry about the submission is missing up to this one; `None` if that was not checked.
    pub(crate) complete_up_to: Option<u64>,
    /// Legal holds and cases in the pack. No entry about them is missing either, except for `ended_cases`.
    matters: usize,
    /// Cases that the pack includes only up to a step that may have removed the submission from them.
    ended_cases: Vec<Uuid>,
    /// Entries about the submission that are newer than the pack.
    later_entries: usize,
    /// The submission's status, if it was published after the pack.
    later_status: Option<&'static str>,
    /// All of this in words.
    pub(crate) summary: String,
}

/// Why a pack does not pass.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Problem {
    #[error("the pack is incomplete: it omits entry {0} of the log")]
    Omitted(u64),
    #[error("the pack is incomplete: it omits entry {0}, which sets the status to {1}")]
    StatusOmitted(u64, &'static str),
    #[error("the pack is incomplete: it omits entry {0}, which revokes or rotates a signer's key")]
    KeyEndOmitted(u64),
    #[error("the pack is incomplete: it omits the {what} {id}, which entry {by} names")]
    MatterOmitted { what: &'static str, id: Uuid, by: u64 },
    #[error("the pack is incomplete: it omits a {what} that entry {by} shows to have existed")]
    UnnamedMatterOmitted { what: &'static str, by: u64 },
    #[error("the pack and the state file have different entries at {0}: there are two histories")]
    OtherHistory(u64),
    #[error("the state file is for the log {0:?}, so the pack's completeness cannot be checked")]
    OtherLog(String),
}

/// Checks a pack that verified otherwise. If the state contradicts it, its verdict changes instead.
pub(crate) fn judge(
    pack: &mut PackReport,
    state: Option<&Follower>,
    verifier: &Verifier,
) -> Option<Completeness> {
    let given = std::sync::Arc::clone(&pack.given);
    let (index, evidence) = (given.index()?, given.evidence()?);
    if pack.verdict != Verdict::Verified {
        return None;
    }
    let mut found = Completeness {
        file: pack.file.clone(),
        complete_up_to: None,
        matters: 0,
        ended_cases: Vec::new(),
        later_entries: 0,
        later_status: None,
        summary: "completeness was not checked; use --status".to_owned(),
    };
    let Some(state) = state else { return Some(found) };
    match check(index, evidence, (state, verifier), &mut found) {
        Ok(shared) => {
            found.describe(index, state, shared);
            Some(found)
        }
        Err(problem) => {
            let (verdict, code) = match problem {
                Problem::OtherLog(_) => (Verdict::NotProven, "pack-other-log"),
                Problem::OtherHistory(_) => (Verdict::Failed, "pack-history"),
                _ => (Verdict::Failed, "pack-incomplete"),
            };
            pack.refuse(verdict, code, problem.to_string());
            None
        }
    }
}

/// Compares the entries that both cover, and returns how many those are.
fn check(
    index: &PackIndex,
    evidence: &Evidence,
    (state, verifier): (&Follower, &Verifier),
    found: &mut Completeness,
) -> Result<u64, Problem> {
    let shared = shared_size((&index.origin, index.size), state, verifier)?;
    let is_omitted = |at: u64| at < shared && !evidence.statements.contains_key(&at);
    let own = index.subject.0;
    let mut packed: BTreeMap<Uuid, Vec<Listed>> = BTreeMap::from([(own, Vec::new())]);
    for (at, statement) in evidence.statements.range(..shared) {
        if let Subject::Submission(id) = statement.header().subject {
            packed.entry(id).or_default().push(Listed::new(*at, statement.leaf_hash()));
        }
    }
    let service = &|key| state.service_key_with(key).is_some();
    for (id, packed) in &packed {
        let Some(logged) = state.entries_about(*id) else { break };
        let mut logged = &logged[..logged.partition_point(|entry| entry.index < shared)];
        let may_end = || *id != own && matters::may_end(evidence, packed, (own, service));
        if logged.len() > packed.len() && may_end() {
            logged = &logged[..packed.len()];
            found.ended_cases.push(*id);
        }
        compare(packed, logged)?;
    }
    found.matters = packed.len() - 1;
    if let Some(word) = state.words().get(&own).filter(|word| is_omitted(word.index)) {
        return Err(Problem::StatusOmitted(word.index, word.status.as_str()));
    }
    // Other readers get no clearance decisions, and no cases on a silent ground.
    if index.reader.is_shown_all() {
        matters::check_references(evidence, own)?;
    }
    let signers = evidence.statements.values().map(|statement| statement.header().issuer);
    let signers: HashSet<_> = signers.filter(|key| !service(*key)).collect();
    let mut ends = state.key_ends().unwrap_or_default().iter();
    match ends.find(|(key, at)| signers.contains(&key.0) && is_omitted(*at)) {
        Some((_, at)) => Err(Problem::KeyEndOmitted(*at)),
        None => Ok(shared),
    }
}

/// The number of entries that the pack's log and the state have in common. A restore between them lowers it.
pub(crate) fn shared_size(
    (packed, size): (&str, u64),
    state: &Follower,
    verifier: &Verifier,
) -> Result<u64, Problem> {
    let (lineages, synced) = ([verifier.lineage(), state.lineage()], state.origin());
    if !lineages.iter().any(|lineage| lineage.current(packed) == lineage.current(synced)) {
        return Err(Problem::OtherLog(synced.to_owned()));
    }
    let mut shared = size.min(state.size().0);
    for lineage in lineages {
        for size in lineage.successions().iter().map(|succession| succession.size) {
            if lineage.keeper(packed, size) != lineage.keeper(synced, size) {
                shared = shared.min(size);
            }
        }
    }
    Ok(shared)
}

fn compare(packed: &[Listed], logged: &[Listed]) -> Result<(), Problem> {
    let same = packed.iter().zip(logged).take_while(|(one, other)| one == other).count();
    match (packed.get(same), logged.get(same)) {
        (None, None) => Ok(()),
        (Some(entry), Some(required)) if required.index < entry.index => {
            Err(Problem::Omitted(required.index))
        }
        (None, Some(required)) => Err(Problem::Omitted(required.index)),
        (Some(entry), _) => Err(Problem::OtherHistory(entry.index)),
    }
}

impl Completeness {
    /// Which holds and cases concern a submission is encrypted, so the log cannot show that the pack has all of them.
    fn extent(&self) -> String {
        let mut extent = match self.matters {
            0 => " for the submission".to_owned(),
            count => {
                format!(" for the submission and the legal holds and cases in the pack ({count})")
            }
        };
        for case in &self.ended_cases {
            extent += &format!(
                "; case {case} is included only up to a step that may have removed the submission \
                 from it"
            );
        }
        extent + "; the log cannot rule out other holds or cases"
    }

    fn describe(&mut self, index: &PackIndex, state: &Follower, shared: u64) {
        let logged = state.entries_about(index.subject.0);
        self.complete_up_to = logged.and(shared.checked_sub(1));
        self.later_entries =
            logged.unwrap_or_default().iter().filter(|entry| entry.index >= shared).count();
        let later = state.words().get(&index.subject.0).filter(|word| word.index >= shared);
        self.later_status = later.map(|word| word.status.as_str());
        self.summary = match self.complete_up_to {
            Some(last) => format!("complete up to entry {last}{}", self.extent()),
            None => "completeness was not checked; run `attestry sync` to update the state file"
                .to_owned(),
        };
        if self.complete_up_to.is_some() && shared < index.size {
            self.summary += "; the state file does not cover the rest of the pack";
        }
        if self.later_entries > 0 {
            let count = self.later_entries;
            self.summary += &format!("; later entries about the submission: {count}");
        }
        if let Some(word) = later {
            let allowed = Purpose::ALL.iter().filter(|it| word.allows(Some(**it)));
            let only = match Vec::from_iter(allowed.map(|it| it.as_str())).join(", ") {
                purposes if purposes.is_empty() => purposes,
                purposes => format!(" for {purposes}"),
            };
            self.summary +=
                &format!("; its status is {}{only} since entry {}", word.status, word.index);
        }
        for lost in state.lost_statuses_of(index.subject.0) {
            self.summary += &format!("; {lost}");
            self.later_status = state.status_in_force(index.subject.0).map(|it| it.status.as_str());
        }
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::hash::Hash;

    use super::*;

    #[test]
    fn the_first_difference_is_an_omission_or_another_history() {
        let entries = |all: &[(u64, &str)]| -> Vec<Listed> {
            all.iter().map(|(at, text)| Listed::new(*at, Hash::of(text.as_bytes()))).collect()
        };
        let logged = entries(&[(3, "a"), (5, "b"), (8, "c")]);
        let outcome = |packed: &[(u64, &str)]| compare(&entries(packed), &logged);
        assert!(outcome(&[(3, "a"), (5, "b"), (8, "c")]).is_ok());
        assert!(matches!(outcome(&[(3, "a"), (8, "c")]), Err(Problem::Omitted(5))));
        assert!(matches!(outcome(&[(3, "a"), (5, "b")]), Err(Problem::Omitted(8))));
        assert!(matches!(outcome(&[(3, "a"), (5, "x")]), Err(Problem::OtherHistory(5))));
        assert!(matches!(outcome(&[(3, "a"), (4, "b")]), Err(Problem::OtherHistory(4))));
    }
}
