//! Status proofs: the service's claim, checked against every entry that is among the inputs.

use attestry_proof::cose::SignedStatement;
use attestry_proof::hash::Hash;
use attestry_proof::payload::fields::{SubmissionId, Timestamp};
use attestry_proof::payload::status::SubmissionStatus;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::size::TreeSize;
use attestry_proof::status_proof::{Refutation, StatusClaim};
use serde::Serialize;

use crate::follow::Follower;
use crate::input::Item;
use crate::packs::{PackReport, check_signature};
use crate::verdict::{Event, Finding, StatementVerdict, Verdict};
use crate::verifier::Verifier;

/// The code of a proof that the log refutes.
pub const FALSE_PROOF: &str = "status-proof-false";
/// A statement's content type is within its first bytes.
const HEADER_BYTES: usize = 1024;

/// A claim as it was given.
pub(crate) struct GivenClaim {
    file: String,
    claim: StatusClaim,
    digest: Hash,
    signature: SignedStatement,
}

/// What was found about a status proof.
#[derive(Clone, Debug, Serialize)]
pub struct StatusProofReport {
    /// The file.
    pub file: String,
    /// Whether the service signed it, and nothing among the inputs refutes it.
    pub verdict: Verdict,
    /// The submission.
    pub submission: SubmissionId,
    /// The date of the claim.
    pub as_of: Timestamp,
    /// `None` if no status was ever published, or the proof is not verified.
    pub status: Option<SubmissionStatus>,
    /// What it is cleared for.
    pub purposes: Vec<Purpose>,
    /// A status that the log published after the proof.
    pub later_status: Option<SubmissionStatus>,
    /// Which fault it is; stable.
    pub code: Option<&'static str>,
    /// Why it is not verified.
    pub fault: Option<String>,
    /// What was signed.
    pub claim: StatusClaim,
}

/// Whether a statement may have the content type of the service's signed claims. Parsing each of a large pack's statements
/// twice would be slow.
pub(crate) fn may_be_claim(item: &Item) -> bool {
    const TYPE: &[u8] = b".pack+json";
    let head = &item.bytes[..item.bytes.len().min(HEADER_BYTES)];
    head.split(|byte| *byte == TYPE[0]).any(|it| it.starts_with(&TYPE[1..]))
}

/// Removes the claims from the statements: they are in no log.
pub(crate) fn take_claims(statements: &mut Vec<Item>) -> Vec<GivenClaim> {
    let mut claims = Vec::new();
    statements.retain(|item| {
        let Some((claim, payload, signature)) =
            may_be_claim(item).then(|| StatusClaim::in_statement(&item.bytes)).flatten()
        else {
            return true;
        };
        claims.push(GivenClaim {
            file: item.name.clone(),
            claim,
            digest: Hash::of(&payload),
            signature,
        });
        false
    });
    claims
}

impl GivenClaim {
    pub(crate) fn judge(
        self,
        verifier: &Verifier,
        verdicts: &[StatementVerdict],
    ) -> StatusProofReport {
        let Self { file, claim, digest, signature } = self;
        let mut report = StatusProofReport {
            file,
            verdict: Verdict::Verified,
            submission: claim.subject,
            as_of: claim.as_of,
            status: None,
            purposes: Vec::new(),
            later_status: None,
            code: None,
            fault: None,
            claim: claim.clone(),
        };
        if let Err(problem) = check_signature(
            Some(&signature.entry_bytes()),
            (&claim.origin, claim.subject, digest),
            verifier,
        ) {
            report.refuse(
                problem.verdict(),
                "status-proof-signature",
                "it is not proven that the trusted log's service signed this claim",
            );
        } else if verifier
            .checkpoints
            .trusted(&claim.origin, TreeSize(claim.size), claim.root.0)
            .is_none()
        {
            report.refuse(
                Verdict::NotProven,
                "status-proof-checkpoint",
                "its checkpoint does not meet the trust policy",
            );
        }
        let mut newest = claim.status_entry;
        for verdict in verdicts {
            let (Finding::Proven(anchor), Some(described)) = (&verdict.finding, &verdict.described)
            else {
                continue;
            };
            let (index, lineage) = (anchor.index.0, verifier.lineage());
            // After a restore, two logs can have different entries at one position.
            if report.verdict != Verdict::Verified
                || lineage.keeper(anchor.checkpoint.checkpoint().origin(), index)
                    != lineage.keeper(&claim.origin, index)
            {
                continue;
            }
            if let Some(refutation) = claim.refuted_by(index, &described.header) {
                report.refute(refutation);
            } else if let Some(Event::Status(status, _)) = &verdict.event
                && status.subject == claim.subject
            {
                if Some(index) == claim.status_entry {
                    report.status = Some(status.status);
                    report.purposes.clone_from(&status.purposes);
                } else if Some(index) > newest {
                    newest = Some(index);
                    report.later_status = Some(status.status);
                }
            }
        }
        if report.verdict == Verdict::Verified
            && claim.status_entry.is_some()
            && report.status.is_none()
        {
            report.refuse(
                Verdict::NotProven,
                "status-proof-incomplete",
                "the status entry that it names is missing or not proven",
            );
        }
        report
    }
}

impl StatusProofReport {
    fn refuse(&mut self, verdict: Verdict, code: &'static str, fault: &str) {
        self.verdict = verdict;
        self.code = Some(code);
        self.fault = Some(fault.to_owned());
        self.status = None;
        self.purposes.clear();
    }

    fn refute(&mut self, refutation: Refutation) {
        self.refuse(
            Verdict::Failed,
            FALSE_PROOF,
            &format!("the service signed a false status proof: {refutation}"),
        );
    }

    /// Compares a verified proof with a state that was built from the whole log.
    pub(crate) fn compare_with_log(&mut self, log: &Follower) {
        if self.verdict != Verdict::Verified {
            return;
        }
        let claim = &self.claim;
        if !log.admits(&claim.origin) {
            return self.refuse(
                Verdict::NotProven,
                "status-proof-other-log",
                "the state file is for another log, or from before a restore",
            );
        }
        let is_shared =
            |index: &u64| *index < log.size().0 && !log.lineage().is_lost(&claim.origin, *index);
        let wrong = log.positions_about(claim.subject.0).and_then(|logged| {
            let mut all = logged.iter().chain(&claim.entries).copied().filter(is_shared);
            all.find_map(|index| claim.check_listing(index, logged.binary_search(&index).is_ok()))
        });
        let newer =
            log.words().get(&claim.subject.0).filter(|it| Some(it.index) > claim.status_entry);
        let outdated = newer.filter(|it| it.index < claim.size && is_shared(&it.index));
        let lost = log.lost_statuses_of(claim.subject.0).next();
        let later = lost.and(log.status_in_force(claim.subject.0)).or(newer.copied());
        match outdated.map(|it| Refutation::Outdated(it.index)).or(wrong) {
            Some(refutation) => self.refute(refutation),
            None => self.later_status = later.map(|it| it.status).or(self.later_status),
        }
    }

    /// Whether it is about the submission of a pack.
    pub(crate) fn covers(&self, pack: &PackReport) -> bool {
        let is_same = pack
            .given
            .index()
            .is_some_and(|it| it.subject == self.submission && it.origin == self.claim.origin);
        is_same && self.verdict == Verdict::Verified
    }

    /// Fails a pack that lacks a listed entry.
    pub(crate) fn check_pack(&self, pack: &mut PackReport) {
        let Some(evidence) = pack
            .given
            .evidence()
            .filter(|_| self.covers(pack) && pack.verdict == Verdict::Verified)
        else {
            return;
        };
        let is_omitted =
            |index: &&u64| **index < pack.size && !evidence.statements.contains_key(index);
        if let Some(index) = self.claim.entries.iter().find(is_omitted) {
            pack.refuse(
                Verdict::Failed,
                "pack-incomplete",
                format!(
                    "the pack is incomplete: it omits entry {index}, which the status proof lists"
                ),
            );
        }
    }

    /// The status or the fault, for people.
    #[must_use]
    pub fn description(&self) -> String {
        let Self { submission, as_of, .. } = self;
        if let Some(fault) = &self.fault {
            return format!("submission {submission}: {fault}");
        }
        let purposes = Vec::from_iter(self.purposes.iter().map(|it| it.as_str())).join(", ");
        let status = match self.status {
            None => "had never been cleared or released (the log does not publish whether such work is in quarantine)".to_owned(),
Some(SubmissionStatus::Uncleared) => "was not cleared for any use (this status does not say why, or whether its files are still stored)".to_owned(),
            Some(SubmissionStatus::Cleared) => format!("was cleared for {purposes}"),
            Some(status) => format!("was {status}"),
        };
        let later = self
            .later_status
            .map(|it| match it {
                SubmissionStatus::Cleared => {
                    ", but that is outdated: its newest status may clear it for other purposes or files".to_owned()
                }
                _ => format!(", but its status has since been set to {it}"),
            })
            .unwrap_or_default();
        format!("as of {as_of}, submission {submission} {status}{later}")
    }
}
