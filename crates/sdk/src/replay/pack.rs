//! Replays the decisions in a verified audit pack, using only its contents.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
};

use attestry_policy::bundle::bundle_digest;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    pack::{Evidence, PackIndex},
    payload::{Payload, clearance::Clearance},
};
use attestry_verify::{GivenPack, ReplayOutcome};

use super::compare::{History, Outcome, Rules, VerifiedStatement, judge};

/// Replays the decisions of packs, and loads each policy bundle once.
#[derive(Default)]
pub struct Replayer {
    /// Bundles by verified digest.
    bundles: Mutex<HashMap<Hash, Arc<Rules>>>,
}

impl Replayer {
    /// Replays every decision in a pack. Its statements must be verified.
    pub fn replay(&self, pack: &GivenPack) -> ReplayOutcome {
        replay_pack(pack, self)
    }

    fn rules(&self, bundle: Hash, pack: &GivenPack) -> Arc<Rules> {
        let mut bundles = self.bundles.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = bundles.get(&bundle) {
            return Arc::clone(known);
        }
        let rules = Arc::new(rules_of(bundle, pack));
        if matches!(*rules, Rules::Archived(_)) {
            bundles.insert(bundle, Arc::clone(&rules));
        }
        rules
    }
}

fn replay_pack(pack: &GivenPack, replayer: &Replayer) -> ReplayOutcome {
    let (Some(index), Some(evidence)) = (pack.index(), pack.evidence()) else {
        return ReplayOutcome::Unreadable;
    };
    let mut record = history_of(index, evidence);
    for (at, statement, typed) in pack.records() {
        let (leaf, issuer) = (statement.leaf_hash(), statement.header().issuer);
        let decision = typed.decision_about(index.subject.0);
        record
            .statements
            .extend(decision.map(|payload| (*at, VerifiedStatement { leaf, issuer, payload })));
    }
    let mut worst = ReplayOutcome::NothingDecided;
    for (at, entry) in &record.statements {
        let Payload::Clearance(said) = &entry.payload else { continue };
        let all_facts_checked = record.erased_facts(said.body()).is_empty();
        let outcome = match in_force_at(*at, evidence) == Some(said.body().policy_sha256.0) {
            true => decide(
                *at,
                said.body(),
                &replayer.rules(said.body().policy_sha256.0, pack),
                &record,
            ),
            false => ReplayOutcome::Differs,
        };
        let outcome = match outcome {
            ReplayOutcome::Agrees if !all_facts_checked => ReplayOutcome::Unreadable,
            outcome => outcome,
        };
        worst = worse(worst, outcome);
    }
    match (worst, record.erased_by_service.is_empty()) {
        (ReplayOutcome::NothingDecided, false) => ReplayOutcome::Unreadable,
        (worst, _) => worst,
    }
}

fn decide(at: u64, clearance: &Clearance, rules: &Rules, record: &History) -> ReplayOutcome {
    match judge((at, clearance), rules, record) {
        Outcome::Agrees => ReplayOutcome::Agrees,
        Outcome::Differs(_) => ReplayOutcome::Differs,
        Outcome::NotReplayed(_) => ReplayOutcome::Unreadable,
    }
}

const fn worse(one: ReplayOutcome, other: ReplayOutcome) -> ReplayOutcome {
    use ReplayOutcome as R;
    match (one, other) {
        (R::Differs, _) | (_, R::Differs) => R::Differs,
        (R::Unreadable, _) | (_, R::Unreadable) => R::Unreadable,
        (R::NothingDecided, other) | (other, R::NothingDecided) => other,
        (one, _) => one,
    }
}

fn history_of(index: &PackIndex, evidence: &Evidence) -> History {
    let mut record = History::default();
    let service_key = |payload: &Payload| match payload {
        Payload::Genesis(said) => Some(said.body().service_key.thumbprint.0),
        _ => None,
    };
    let service: Vec<_> = evidence.payloads.values().filter_map(service_key).collect();
    let about = Subject::Submission(index.subject.0);
    for (at, statement) in &evidence.statements {
        let header = statement.header();
        if header.subject != about {
            continue;
        }
        match evidence.payloads.get(at) {
            Some(payload) => {
                let (leaf, issuer) = (statement.leaf_hash(), header.issuer);
                record
                    .statements
                    .insert(*at, VerifiedStatement { leaf, issuer, payload: payload.clone() });
            }
            None if service.contains(&header.issuer) => drop(record.erased_by_service.insert(*at)),
            None => drop(record.erased.insert(*at)),
        }
    }
    record
}

/// Digest of the bundle in force at a log index, according to the pack.
fn in_force_at(at: u64, evidence: &Evidence) -> Option<Hash> {
    let earlier = evidence.payloads.range(..at).rev();
    let mut stated = earlier.filter_map(|(_, payload)| match payload {
        Payload::Policy(said) => Some(said.body().bundle_sha256.0),
        _ => None,
    });
    stated.next()
}

fn rules_of(bundle: Hash, pack: &GivenPack) -> Rules {
    let folder = format!("{bundle}/");
    let files: Vec<(String, Vec<u8>)> = pack
        .policies()
        .iter()
        .filter_map(|(path, bytes)| Some((path.strip_prefix(&folder)?.to_owned(), bytes.clone())))
        .collect();
    if files.is_empty() {
        return Rules::Missing(format!("the audit pack has no bundle {bundle}"));
    }
    let named: Vec<(&str, &[u8])> =
        files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
    match bundle_digest(&named) {
        Ok(found) if Hash(found) == bundle => Rules::Archived(files.into()),
        _ => Rules::Contradicted,
    }
}
