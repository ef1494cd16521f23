//! Replays the clearance decisions about a submission with the logged rules and facts, and checks those facts against the
//! statements that they cite.

mod compare;
mod evidence;
mod flags;
mod pack;

use attestry_api::intake::submissions::CustodyInfo;
use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    key::Thumbprint,
    payload::{Payload, StatementKind, clearance::Clearance},
};
use serde::Serialize;
use uuid::Uuid;

use self::{
    compare::{History, Outcome, judge},
    evidence::{Archive, Evidence},
};
use crate::{Error, Progress};

pub use self::compare::Difference;
pub(crate) use self::pack::Replayer;

/// The result of a replay, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReplayResult {
    /// The submission has no decision.
    NothingDecided,
    /// The rules give the logged decision, and the facts match the statements.
    Agrees,
    /// The payload was erased, a fact is redacted, or the rules are not archived.
    NotReplayed,
    /// Something differs from the log.
    Differs,
}

/// The replay report.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Replay {
    pub submission: Uuid,
    /// The worst result of all decisions.
    pub outcome: ReplayResult,
    pub engine: String,
    pub decisions: Vec<Decision>,
}

/// One decision.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Decision {
    pub index: u64,
    /// Absent where the payload was erased.
    #[serde(flatten)]
    pub logged: Option<LoggedDecision>,
    /// The result of replaying it.
    pub outcome: ReplayResult,
    /// What differs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub differences: Vec<Difference>,
    /// Log indices of erased statements, whose facts could not be checked.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub erased_facts: Vec<u64>,
    /// Why it is not replayed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// The decision as logged.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct LoggedDecision {
    pub purpose: &'static str,
    pub granted: bool,
    pub deciding: Vec<String>,
    pub policy_sha256: String,
    pub engine: String,
}

impl LoggedDecision {
    fn new(clearance: &Clearance) -> Self {
        Self {
            purpose: clearance.purpose.as_str(),
            granted: clearance.granted,
            deciding: clearance.deciding.iter().map(|rule| rule.as_str().to_owned()).collect(),
            policy_sha256: clearance.policy_sha256.0.to_hex(),
            engine: clearance.engine.to_string(),
        }
    }
}

/// Replays every decision about a submission. Reading another member's payloads is logged, and needs
/// [`Client::for_purpose`].
///
/// # Errors
/// A refusal, or statements that do not verify.
pub async fn replay(
    client: &Client,
    submission: Uuid,
    progress: &Progress,
) -> Result<Replay, Error> {
    progress.cancellable(async { Ok(replay_all(client, submission).await?) }).await
}

async fn replay_all(client: &Client, submission: Uuid) -> Result<Replay, Failure> {
    let events = client.custody(submission).await?;
    let mut evidence = Evidence::new(client)?;
    let mut service = vec![evidence.genesis().await?.service_key.thumbprint.0];
    service.extend(
        client.pin()?.policy().lineage().new_keys().map(|keys| keys.service[1].thumbprint()),
    );
    let service = service.as_slice();
    let mut record = History::default();
    for typed in client.typed_records(submission).await? {
        let decision = evidence.recorded_decision(submission, &typed).await?;
        record.statements.extend(decision.map(|it| (typed.index, it)));
    }
    // Payload reads are logged, so read only what is needed.
    if !record.statements.is_empty()
        || events.iter().any(|event| kind(event) == Some(StatementKind::Clearance))
    {
        for event in events.iter().filter(|event| kind(event).is_some_and(is_needed_for_replay)) {
            record
                .statements
                .insert(event.index, evidence.verified_statement(submission, event.index).await?);
        }
    }
    for event in events.iter().filter(|event| event.kind.is_none()) {
        let by_service = is_by(event, service);
        let erased = if by_service { &mut record.erased_by_service } else { &mut record.erased };
        erased.insert(event.index);
    }
    evidence.add_keys(&record).await?;
    let mut archive = Archive::open(&mut evidence).await?;
    evidence.verify()?;
    archive.require_by(service)?;

    let mut decisions: Vec<Decision> =
        events.iter().filter(|event| erased_decision(event, service)).map(erased).collect();
    for (index, entry) in &record.statements {
        if matches!(entry.payload, Payload::Scan(_)) && !service.contains(&entry.issuer) {
            let reason = format!("the scan at entry {index} is not signed by the service");
            return Err(Failure::refused(reason));
        }
        let Payload::Clearance(said) = &entry.payload else { continue };
        if !service.contains(&entry.issuer) {
            let reason = format!("the decision at entry {index} is not signed by the service");
            return Err(Failure::refused(reason));
        }
        let clearance = said.body();
        let in_force = archive.in_force_at(*index);
        let rules = archive.rules(client, clearance.policy_sha256.0).await?;
        let outcome = judge((*index, clearance), rules, &record);
        let erased_facts = record.erased_facts(clearance);
        let decision = Decision::new((*index, clearance), outcome, in_force);
        decisions.push(Decision { erased_facts, ..decision });
    }
    decisions.sort_by_key(|decision| decision.index);
    let worst = decisions.iter().map(|decision| decision.outcome).max();
    let engine = attestry_policy::engine::engine_version();
    Ok(Replay {
        submission,
        outcome: worst.unwrap_or(ReplayResult::NothingDecided),
        engine,
        decisions,
    })
}

fn kind(event: &CustodyInfo) -> Option<StatementKind> {
    event.kind.as_deref().and_then(StatementKind::parse)
}

/// Whether this kind is a decision or an input to one.
fn is_needed_for_replay(kind: StatementKind) -> bool {
    let of_others = [StatementKind::Review, StatementKind::Scan, StatementKind::Clearance];
    kind.is_contractor() || of_others.contains(&kind)
}

/// Whether this is an erased service statement, and so possibly a decision.
fn erased_decision(event: &CustodyInfo, service: &[Thumbprint]) -> bool {
    event.kind.is_none() && is_by(event, service)
}

fn is_by(event: &CustodyInfo, keys: &[Thumbprint]) -> bool {
    keys.iter().any(|key| event.issuer == key.to_string())
}

fn erased(event: &CustodyInfo) -> Decision {
    let reason = "its payload was erased; it may have been a decision or a record of access";
    Decision {
        index: event.index,
        logged: None,
        outcome: ReplayResult::NotReplayed,
        differences: Vec::new(),
        erased_facts: Vec::new(),
        reason: Some(reason.to_owned()),
    }
}

impl Decision {
    fn new(
        (index, clearance): (u64, &Clearance),
        outcome: Outcome,
        in_force: Option<attestry_proof::hash::Hash>,
    ) -> Self {
        let (mut differences, reason) = match outcome {
            Outcome::Agrees => (Vec::new(), None),
            Outcome::Differs(differences) => (differences, None),
            Outcome::NotReplayed(reason) => (Vec::new(), Some(reason)),
        };
        let named = clearance.policy_sha256.0;
        if in_force.is_some_and(|in_force| in_force != named) {
            differences.push(Difference {
                what: "policy bundle in force".to_owned(),
                logged: named.to_hex(),
                found: in_force.map_or_else(String::new, |digest| digest.to_hex()),
            });
        }
        let outcome = match (differences.is_empty(), &reason) {
            (false, _) => ReplayResult::Differs,
            (true, Some(_)) => ReplayResult::NotReplayed,
            (true, None) => ReplayResult::Agrees,
        };
        let (logged, erased_facts) = (Some(LoggedDecision::new(clearance)), Vec::new());
        Self { index, logged, outcome, differences, erased_facts, reason }
    }
}
