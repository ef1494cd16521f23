//! Checks the flags of a logged decision against the attestations and waivers before it. Duplicate-content flags are
//! taken on trust.

use std::collections::{BTreeMap, BTreeSet};

use attestry_policy::load::SCHEMA_PATH;
use attestry_proof::payload::{
    Payload,
    clearance_facts::Recorded,
    flags::{COMMISSIONED_POLICY, Flag, FlagFacts},
};

use super::compare::{Difference, History, Rules, attestation_name, difference};

/// The flags of the decision at this log index.
pub(super) fn logged(at: u64, record: &History) -> Option<&FlagFacts> {
    match &record.statements.get(&at)?.payload {
        Payload::Clearance(said) => said.flags(),
        _ => None,
    }
}

pub(super) fn check(at: u64, rules: &Rules, record: &History) -> Vec<Difference> {
    if !record.statements.contains_key(&at) {
        return Vec::new();
    }
    let logged = logged(at, record);
    // Decisions of format version 1 name no flags, and an erased statement cannot be compared.
    if logged.is_none() && !requires_flags(rules) || record.erased.range(..at).next().is_some() {
        return Vec::new();
    }
    let none = FlagFacts::default();
    let logged = logged.unwrap_or(&none);
    let newest: BTreeMap<&str, (u64, &Payload)> = record
        .before(at)
        .filter_map(|(index, entry)| {
            Some((attestation_name(&entry.payload)?, (index, &entry.payload)))
        })
        .collect();
    let mut raised: BTreeMap<&str, u64> = BTreeMap::new();
    for (index, payload) in newest.into_values() {
        for flag in payload.flags().into_iter().filter(|flag| flag.needs_waiver()) {
            let since = raised.entry(flag.as_str()).or_default();
            *since = index.max(*since);
        }
    }
    let mut differences = Vec::new();
    let named: BTreeSet<&str> = logged.adverse_answers.iter().map(|flag| flag.as_str()).collect();
    if !named.contains(Flag::NotOnTheJob.as_str()) && !requires_on_the_job(at, rules, record) {
        raised.remove(Flag::NotOnTheJob.as_str());
    }
    if !named.iter().eq(raised.keys()) {
        let (named, raised) = (Vec::from_iter(named), Vec::from_iter(raised.keys().copied()));
        differences.push(difference("facts, adverse answers", named.join(", "), raised.join(", ")));
    }
    for flag in logged.waived.iter().map(|flag| flag.as_str()) {
        let since = raised.get(flag).copied().unwrap_or_default();
        let later = record.before(at).filter(|(index, _)| *index > since);
        let waivers = later.filter_map(|(_, entry)| entry.payload.waiver());
        if !waivers.flat_map(|it| &it.accepted_findings).any(|it| it.finding.as_str() == flag) {
            differences.push(difference("facts, waived", flag, "no waiver"));
        }
    }
    differences
}

/// The flag is required unless the program allows such work, or the rules are older than that choice.
fn requires_on_the_job(at: u64, rules: &Rules, record: &History) -> bool {
    let (Rules::Archived(bundle), Some(entry)) = (rules, record.statements.get(&at)) else {
        return false;
    };
    let Payload::Clearance(said) = &entry.payload else { return false };
    let Recorded::Known(policy) = &said.body().facts.clearance_policy else { return false };
    let mut texts = bundle.files.iter().filter(|(path, _)| path.ends_with(".cedar"));
    Flag::NotOnTheJob.applies_under(policy.as_str())
        && texts.any(|(_, text)| String::from_utf8_lossy(text).contains(COMMISSIONED_POLICY))
}

fn requires_flags(rules: &Rules) -> bool {
    let Rules::Archived(bundle) = rules else { return false };
    let schema = bundle.files.iter().find(|(path, _)| path == SCHEMA_PATH);
    schema.is_some_and(|(_, text)| String::from_utf8_lossy(text).contains("adverseAnswers"))
}
