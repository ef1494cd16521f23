//! What contractors stated about members: each signed it with a key that was theirs to use, it is in
//! the log, and it is about the files that were released.

use std::io;
use std::path::Path;

use attestry_proof::cose::Subject;
use attestry_proof::manifest::Role;
use attestry_proof::payload::envelope::ManifestCommitment;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::release::{JointVerifier, Member};
use uuid::Uuid;

use super::facts::{self, Basis};
use super::finding::ReleaseFault;
use super::lines::Statements;
use super::tally::Tally;
use crate::settle::KnownKeys;
use crate::verdict::{Event, Finding, StatementVerdict, Unwitnessed, Verdict};
use crate::verifier::Verifier;

/// What the subject of a statement about a submission begins with, in its signed header.
const SUBJECT: &[u8] = b"urn:uuid:";
/// Most statements about one submission; a service hands over a handful.
const STATEMENTS_MAX: usize = 32;
/// Characters of a submission's id.
const ID_CHARACTERS: usize = 36;

/// Statements in a row, taken by the submission that they are about.
pub(super) struct Attested {
    statements: Statements,
    next: Option<(Option<Uuid>, Vec<u8>)>,
}

impl Attested {
    pub(super) fn open(path: &Path) -> io::Result<Self> {
        let mut attested = Self { statements: Statements::open(path)?, next: None };
        attested.advance()?;
        Ok(attested)
    }

    fn advance(&mut self) -> io::Result<()> {
        let next = self.statements.next().transpose()?;
        self.next = next.map(|statement| (about(&statement), statement));
        Ok(())
    }

    /// The statements about a submission that come next; those before it are nobody's.
    pub(super) fn take(&mut self, submission: Uuid, tally: &Tally) -> io::Result<Vec<Vec<u8>>> {
        let (mut taken, mut left) = (Vec::new(), 0);
        while self.next.as_ref().is_some_and(|(about, _)| *about <= Some(submission)) {
            let Some((about, statement)) = self.next.take() else { break };
            match about {
                Some(about) if about == submission && taken.len() < STATEMENTS_MAX => {
                    taken.push(statement);
                }
                Some(about) if about == submission => left += 1,
                about => {
                    let submission = about.unwrap_or_default();
                    tally.fault(ReleaseFault::NoMember { submission });
                }
            }
            self.advance()?;
        }
        if left > 0 {
            tally.fault(ReleaseFault::AttestationCount { submission, limit: STATEMENTS_MAX });
        }
        Ok(taken)
    }

    /// The offset in the file of the next statement.
    pub(super) fn offset(&self) -> u64 {
        self.statements.offset() - self.next.as_ref().map_or(0, |(_, it)| it.len() as u64)
    }

    pub(super) const fn is_over(&self) -> bool {
        self.next.is_none()
    }

    /// Whatever is left is about no member.
    pub(super) fn finish(mut self, tally: &Tally) -> io::Result<()> {
        while let Some((about, _)) = self.next.take() {
            tally.fault(ReleaseFault::NoMember { submission: about.unwrap_or_default() });
            self.advance()?;
        }
        Ok(())
    }
}

/// What a statement says that it is about. Only whoever verifies it knows whether that is so.
pub(super) fn about(statement: &[u8]) -> Option<Uuid> {
    let at = statement.windows(SUBJECT.len()).position(|bytes| bytes == SUBJECT)? + SUBJECT.len();
    Uuid::try_parse_ascii(statement.get(at..at + ID_CHARACTERS)?).ok()
}

/// Judges statements about members.
pub(super) struct Judge<'v> {
    pub(super) verifier: &'v Verifier,
    pub(super) keys: &'v KnownKeys,
    /// What the release is for.
    pub(super) purpose: Purpose,
}

impl Judge<'_> {
    /// Requires that all are verified, and that the lists of both sides and consent to the purpose are among them;
    /// answers with their number.
    pub(super) fn judge(
        &self,
        member: &Member,
        statements: &[facts::Attested<'_>],
        is_strict: bool,
        tally: &Tally,
    ) -> u64 {
        let submission = member.submission;
        let (verdicts, weakest) = self.verdicts(statements, is_strict);
        for _ in verdicts.len()..statements.len() {
            let (found, code) = (Verdict::Failed, "facts-invalid");
            tally.fault(ReleaseFault::Attestation { submission, found, code });
        }
        if let Some(basis) = weakest {
            tally.bases.add(basis);
        }
        let mut verified = 0;
        for verdict in &verdicts {
            let subject = verdict.described.as_ref().map(|described| described.header.subject);
            let is_about_it = subject == Some(Subject::Submission(submission));
            if verdict.verdict() == Verdict::Verified && is_about_it && verdict.standing.entitled {
                verified += 1;
                continue;
            }
            tally.fault(match &verdict.finding {
                Finding::Unwitnessed(Unwitnessed::Quorum { lacks, .. }) => {
                    let (submission, lacks) = (Some(submission), lacks.clone());
                    ReleaseFault::QuorumNotMet { submission, lacks }
                }
                finding => {
                    let (code, found) = (finding.code(), verdict.verdict());
                    ReleaseFault::Attestation { submission, found, code }
                }
            });
        }
        for (role, commitment) in
            [(Role::Request, member.request), (Role::Deliverable, member.deliverable)]
        {
            let is_stated = verdicts.iter().any(|verdict| match &verdict.event {
                Some(Event::Manifest(said)) => said.role == role && said.commitment.0 == commitment,
                _ => false,
            });
            if !is_stated {
                tally.fault(ReleaseFault::NotStated { submission, role });
            }
        }
        if !grants(&verdicts, member, self.purpose) {
            tally.fault(ReleaseFault::NoConsent { submission, purpose: self.purpose });
        }
        verified
    }

    /// The verdicts on the statements whose facts verify, and the weakest basis among them.
    fn verdicts(
        &self,
        statements: &[facts::Attested<'_>],
        is_strict: bool,
    ) -> (Vec<StatementVerdict>, Option<Basis>) {
        let mut joint_verifier = JointVerifier::default();
        let (mut verdicts, mut weakest) = (Vec::with_capacity(statements.len()), None);
        for statement in statements {
            if let Some((verdict, basis)) =
                facts::verify_with_facts(self.verifier, statement, is_strict, &mut joint_verifier)
            {
                weakest = weakest.max(Some(basis));
                verdicts.push(verdict);
            }
        }
        self.verifier.settle_by(&mut verdicts, self.keys);
        // Only a logged signature has a proven time, which matters once its key is revoked or rotated.
        let has_ended = |verdict: &StatementVerdict| verdict.standing.key_ended.is_some();
        if !is_strict && joint_verifier.has_verified() && verdicts.iter().any(has_ended) {
            return self.verdicts(statements, true);
        }
        (verdicts, weakest)
    }
}

/// Whether the consent that stands last in the log, of those for the files of the member, is to this purpose.
fn grants(verdicts: &[StatementVerdict], member: &Member, purpose: Purpose) -> bool {
    let is_released = |list: &ManifestCommitment| {
        [member.request, member.deliverable].contains(&list.commitment.0)
    };
    let consents = verdicts.iter().filter_map(|verdict| match &verdict.event {
        Some(Event::Consented(consent, lists)) if lists.iter().all(is_released) => {
            Some((verdict.finding.position().map(|position| position.index), consent))
        }
        _ => None,
    });
    let last = consents.max_by_key(|(index, _)| *index);
    last.is_some_and(|(_, consent)| consent.granted().any(|granted| granted == purpose))
}
