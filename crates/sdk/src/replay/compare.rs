//! Checks that a logged decision follows from its rules and facts, and that the facts match the statements.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::OnceLock,
};

use attestry_drafting::flags::policy_flags;
use attestry_policy::{
    clearance::{ClearanceDecision, Flags, RecordedFacts},
    engine::PolicyEngine,
};
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    manifest::Role as Side,
    payload::{
        Payload, StatementKind,
        clearance::Clearance,
        clearance_facts::{AttestationFact, Recorded, ReviewFact, ScanFact},
        envelope::Answer,
        redaction_check::ResidualRisk,
        scan::Scan,
        withdrawal::{Purpose, Scope},
    },
};
use serde::Serialize;

use super::flags;

/// A statement about the submission, verified, with its payload.
#[derive(Debug)]
pub struct VerifiedStatement {
    pub leaf: Hash,
    pub issuer: Thumbprint,
    pub payload: Payload,
}

/// A submission's statements and decisions, by log index.
#[derive(Debug, Default)]
pub struct History {
    /// Readable statements.
    pub statements: BTreeMap<u64, VerifiedStatement>,
    /// Statements by people whose payload was erased.
    pub erased: BTreeSet<u64>,
    /// Statements by the service whose payload was erased.
    pub erased_by_service: BTreeSet<u64>,
}

impl History {
    /// Readable statements before a log index.
    pub(super) fn before(
        &self,
        at: u64,
    ) -> impl DoubleEndedIterator<Item = (u64, &VerifiedStatement)> {
        self.statements.range(..at).map(|(index, entry)| (*index, entry))
    }

    /// Log indices of cited statements that have been erased.
    pub fn erased_facts(&self, clearance: &Clearance) -> Vec<u64> {
        let attestations = match &clearance.facts.attestations {
            Recorded::Known(facts) => facts
                .by_kind()
                .into_iter()
                .filter_map(|(_, fact)| fact)
                .map(|fact| fact.position)
                .collect(),
            Recorded::Redacted => Vec::new(),
        };
        let review = match &clearance.facts.review {
            Recorded::Known(Some(fact)) => Some(fact.position),
            _ => None,
        };
        let scan = match &clearance.facts.scan {
            Recorded::Known(Some(fact)) => Some(fact.position),
            _ => None,
        };
        let scan = scan.filter(|position| self.erased_by_service.contains(position));
        let mut positions: Vec<u64> = attestations.into_iter().chain(review).collect();
        positions.retain(|position| self.erased.contains(position));
        positions.extend(scan);
        positions.sort_unstable();
        positions
    }
}

/// The rules that a decision names.
pub enum Rules {
    /// The files, which match the cited digest.
    Archived(Bundle),
    /// The logged files do not hash to the logged bundle digest.
    Contradicted,
    /// Unavailable, with the reason.
    Missing(String),
}

/// The files of a policy bundle, and its engine once a decision needs it.
pub struct Bundle {
    pub(super) files: Vec<(String, Vec<u8>)>,
    engine: OnceLock<Result<Box<PolicyEngine>, String>>,
}

impl From<Vec<(String, Vec<u8>)>> for Bundle {
    fn from(files: Vec<(String, Vec<u8>)>) -> Self {
        Self { files, engine: OnceLock::new() }
    }
}

impl Bundle {
    fn engine(&self) -> Result<&PolicyEngine, String> {
        let load = || {
            let named: Vec<(&str, &[u8])> =
                self.files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
            PolicyEngine::load(&named).map(Box::new).map_err(|error| {
                format!("its rules are rejected by this version's policy engine: {error}")
            })
        };
        self.engine.get_or_init(load).as_deref().map_err(String::clone)
    }
}

/// A mismatch between the log and the replay.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Difference {
    /// What differs.
    pub what: String,
    /// As logged.
    pub logged: String,
    /// As found.
    pub found: String,
}

/// The result of one replay.
#[derive(Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The rules give the same decision, and the facts match the statements.
    Agrees,
    /// The replay differs from the log.
    Differs(Vec<Difference>),
    /// No verdict, with the reason.
    NotReplayed(String),
}

/// Checks one decision against the rules and statements that it cites.
pub fn judge(decision: (u64, &Clearance), rules: &Rules, record: &History) -> Outcome {
    let mut differences = check_facts(decision, record);
    differences.extend(flags::check(decision.0, rules, record));
    let logged = flags::logged(decision.0, record).map(policy_flags).unwrap_or_default();
    match reevaluate(decision.1, &logged, rules) {
        Ok(found) => differences.extend(found),
        // Report known differences even if the rules cannot be evaluated.
        Err(reason) if differences.is_empty() => return Outcome::NotReplayed(reason),
        Err(_) => {}
    }
    if differences.is_empty() { Outcome::Agrees } else { Outcome::Differs(differences) }
}

pub(super) fn difference(what: &str, logged: impl ToString, found: impl ToString) -> Difference {
    let (logged, found) = (logged.to_string(), found.to_string());
    Difference { what: what.to_owned(), logged, found }
}

/// Evaluates the rules again; returns the differences, or why it cannot.
fn reevaluate(
    clearance: &Clearance,
    flags: &Flags,
    rules: &Rules,
) -> Result<Vec<Difference>, String> {
    let bundle = match rules {
        Rules::Archived(bundle) => bundle,
        Rules::Missing(reason) => return Err(reason.clone()),
        Rules::Contradicted => {
            let found = "the files that the log names make another bundle";
            return Ok(vec![difference("policy bundle", clearance.policy_sha256, found)]);
        }
    };
    let facts =
        engine_facts(clearance).map_err(|error| format!("its facts are not readable: {error}"))?;
    let engine = bundle.engine()?;
    match facts.restore() {
        Ok(facts) => Ok(compare(clearance, &engine.clear_flagged(&facts, flags))),
        Err(gone) => {
            let gone: Vec<&str> = gone.iter().map(|fact| fact.as_str()).collect();
            Err(format!("facts are redacted: {}", gone.join(", ")))
        }
    }
}

/// Converts the facts to the engine's type, via JSON.
fn engine_facts(clearance: &Clearance) -> Result<RecordedFacts, serde_json::Error> {
    serde_json::from_value(serde_json::to_value(&clearance.facts)?)
}

fn compare(clearance: &Clearance, decision: &ClearanceDecision) -> Vec<Difference> {
    let logged_rules: Vec<&str> = clearance.deciding.iter().map(|rule| rule.as_str()).collect();
    let rules: Vec<&str> = decision.deciding.iter().map(|rule| rule.as_str()).collect();
    // The engine orders these codes differently.
    let logged_missing: BTreeSet<&str> =
        clearance.missing.iter().map(|word| word.as_str()).collect();
    let missing: BTreeSet<&str> = decision.missing.iter().map(|word| word.as_str()).collect();
    let word = |granted| if granted { "granted" } else { "not granted" };
    let mut differences = Vec::new();
    if clearance.granted != decision.cleared {
        let (logged, found) = (word(clearance.granted), word(decision.cleared));
        differences.push(difference("decision", logged, found));
    }
    if logged_rules != rules {
        differences.push(difference("deciding rules", logged_rules.join(", "), rules.join(", ")));
    }
    if logged_missing != missing {
        let list = |words: BTreeSet<&str>| words.into_iter().collect::<Vec<_>>().join(", ");
        differences.push(difference("missing", list(logged_missing), list(missing)));
    }
    differences
}

/// Checks the facts against the statements, except those that only the service knows: whether two keys belong to
/// different people, whether texts are current, legal holds and cases.
fn check_facts((at, clearance): (u64, &Clearance), record: &History) -> Vec<Difference> {
    let facts = &clearance.facts;
    let mut differences = Vec::new();
    // Some checks are inconclusive once a statement is erased.
    let whole = record.erased.range(..at).next().is_none();
    if let Recorded::Known(logged) = facts.withdrawn {
        let withdrawn = record.before(at).any(|(_, entry)| {
            matches!(&entry.payload, Payload::Withdrawal(said) if said.body().scope == Scope::Everything)
        });
        if logged != withdrawn && (withdrawn || whole) {
            differences.push(difference("facts, withdrawn", logged, withdrawn));
        }
    }
    if let Recorded::Known(attestations) = &facts.attestations {
        for (kind, fact) in attestations.by_kind() {
            let newest = record
                .before(at)
                .rfind(|(_, entry)| attestation_name(&entry.payload) == Some(kind));
            let (logged, found) = (fact.map(|fact| fact.position), newest.map(|(index, _)| index));
            differences.extend(check_newest(kind, logged, found, record));
            if let (Some(fact), Some(newest)) = (fact, newest)
                && logged == found
            {
                differences.extend(check_answers(kind, fact, newest.1));
                differences.extend(check_consent(fact, newest, record, at));
            }
        }
    }
    if let Recorded::Known(fact) = &facts.scan {
        differences.extend(check_scan(fact.as_ref(), record, at, whole));
    }
    if let Recorded::Known(fact) = &facts.review {
        let is_review = |entry: &VerifiedStatement| {
            entry.payload.kind() == StatementKind::Review && entry.payload.waiver().is_none()
        };
        let newest = record.before(at).rfind(|(_, entry)| is_review(entry));
        let (logged, found) =
            (fact.as_ref().map(|fact| fact.position), newest.map(|(index, _)| index));
        differences.extend(check_newest("review", logged, found, record));
        if let (Some(fact), Some(newest)) = (fact, newest)
            && logged == found
        {
            differences.extend(check_review(fact, newest, record, at, whole));
        }
    }
    differences
}

/// The name of an attestation's kind in the facts.
pub(super) fn attestation_name(payload: &Payload) -> Option<&'static str> {
    match payload {
        Payload::Manifest(said) => Some(match said.body().role {
            Side::Request => "request-manifest",
            Side::Deliverable => "deliverable-manifest",
        }),
        Payload::Withdrawal(_) => None,
        other => other.kind().is_contractor().then(|| other.kind().as_str()),
    }
}

/// Checks that the facts cite the newest statement of a kind, which may have been erased since.
fn check_newest(
    kind: &str,
    logged: Option<u64>,
    found: Option<u64>,
    record: &History,
) -> Option<Difference> {
    let erased = logged.is_some_and(|logged| {
        record.erased.contains(&logged) && found.is_none_or(|found| found < logged)
    });
    if logged == found || erased {
        return None;
    }
    let entry = |position: Option<u64>| {
        position.map_or_else(|| "none".to_owned(), |position| format!("entry {position}"))
    };
    Some(difference(&format!("facts, newest {kind}"), entry(logged), entry(found)))
}

/// Clauses that were answered no, and the risk that the contractor declared.
fn check_answers(kind: &str, fact: &AttestationFact, entry: &VerifiedStatement) -> Vec<Difference> {
    let answers = entry.payload.envelope().map_or(&[][..], |envelope| &envelope.answers);
    let refusals = answers.iter().filter(|said| said.answer == Answer::No).count();
    let declared = match &entry.payload {
        Payload::RedactionCheck(said) => Some(said.body().residual_risk),
        _ => None,
    };
    let mut differences = Vec::new();
    if fact.refusals as usize != refusals {
        let what = format!("facts, clauses of {kind} answered no");
        differences.push(difference(&what, fact.refusals, refusals));
    }
    if fact.declared_risk != declared {
        let word = |risk: Option<ResidualRisk>| risk.map_or("none", ResidualRisk::as_str);
        let (logged, found) = (word(fact.declared_risk), word(declared));
        differences.push(difference("facts, risk declared", logged, found));
    }
    differences
}

/// Checks the purposes against the `own-work` consent, less later withdrawals.
fn check_consent(
    fact: &AttestationFact,
    (index, entry): (u64, &VerifiedStatement),
    record: &History,
    at: u64,
) -> Option<Difference> {
    let Payload::OwnWork(said) = &entry.payload else { return None };
    let mut purposes: Vec<Purpose> = said.body().consent.granted().collect();
    for (_, entry) in record.before(at).filter(|(later, _)| *later > index) {
        let Payload::Withdrawal(said) = &entry.payload else { continue };
        if let Scope::Purposes(back) = &said.body().scope {
            purposes.retain(|purpose| !back.contains(purpose));
        }
    }
    // The facts reflect erased withdrawals; `purposes` does not.
    let erased = record.erased.range(index..at).next().is_some();
    let fits = if erased {
        fact.purposes.iter().all(|purpose| purposes.contains(purpose))
    } else {
        fact.purposes == purposes
    };
    let list = |purposes: &[Purpose]| {
        purposes.iter().map(|purpose| purpose.as_str()).collect::<Vec<_>>().join(", ")
    };
    (!fits).then(|| difference("facts, consent", list(&fact.purposes), list(&purposes)))
}

/// Checks the facts against the newest scan. A scan of other files does not count, so the facts may cite none although
/// the log has one.
fn check_scan(fact: Option<&ScanFact>, record: &History, at: u64, whole: bool) -> Vec<Difference> {
    let newest = record.before(at).rfind(|(_, entry)| entry.payload.kind() == StatementKind::Scan);
    let found = newest.and_then(|(index, entry)| match &entry.payload {
        Payload::Scan(said) => Some((index, said.body())),
        _ => None,
    });
    // An erased statement may have been a newer scan.
    if record.erased_by_service.range(..at).next().is_some() {
        return Vec::new();
    }
    let Some(fact) = fact else {
        let current = found.filter(|(_, said)| whole && is_scan_current(said, record, at));
        let entry = |(index, _)| difference("facts, newest scan", "none", format!("entry {index}"));
        return current.map(entry).into_iter().collect();
    };
    let mut differences = Vec::new();
    let position = found.map(|(index, _)| index);
    differences.extend(check_newest("scan", Some(fact.position), position, record));
    if let Some((index, said)) = found.filter(|(index, _)| *index == fact.position) {
        if fact.residual_risk != said.residual_risk {
            let (logged, found) = (fact.residual_risk, said.residual_risk);
            differences.push(difference("facts, risk that the scan found", logged, found));
        }
        if whole && !is_scan_current(said, record, index) {
            differences.push(difference("facts, scan of the current files", true, false));
        }
    }
    differences
}

/// Whether a scan was compared with the newest `redaction-check` before `at`.
fn is_scan_current(said: &Scan, record: &History, at: u64) -> bool {
    let kind = StatementKind::RedactionCheck;
    let newest = record.before(at).rfind(|(_, entry)| entry.payload.kind() == kind);
    newest.is_some_and(|(_, entry)| entry.leaf == said.compared_with.0)
}

fn check_review(
    fact: &ReviewFact,
    (index, entry): (u64, &VerifiedStatement),
    record: &History,
    at: u64,
    whole: bool,
) -> Vec<Difference> {
    let Payload::Review(said) = &entry.payload else { return Vec::new() };
    let mut differences = Vec::new();
    if fact.verdict != said.body().verdict {
        differences.push(difference("facts, verdict", fact.verdict, said.body().verdict));
    }
    if fact.reviewer.0 != entry.issuer {
        differences.push(difference("facts, reviewer", fact.reviewer, entry.issuer));
    }
    let newest: BTreeMap<&str, (u64, &VerifiedStatement)> = record
        .before(at)
        .filter_map(|(index, entry)| Some((attestation_name(&entry.payload)?, (index, entry))))
        .collect();
    let read =
        |entry: &VerifiedStatement| said.body().rests_on.iter().any(|leaf| leaf.0 == entry.leaf);
    let current = newest.values().all(|(attested, entry)| *attested < index && read(entry));
    if fact.current && !current && whole {
        differences.push(difference("facts, review current", true, false));
    }
    if !fact.same_person && newest.values().any(|(_, own)| own.issuer == entry.issuer) {
        differences.push(difference("facts, reviewer is the contractor", false, true));
    }
    differences
}

#[cfg(test)]
mod tests;
