//! Whoever submitted content that a case concerns: what they see of the case, and what they are written.
//!
//! They are told that there is a case, its ground, where it stands and what officers wrote for both
//! sides; never who objects or what they wrote, unless an officer had to say so.

use std::{collections::BTreeMap, fmt::Write as _};

use attestry_policy::{
    letters::{Blank, Occasion},
    takedown::FieldText,
};
use attestry_proof::{
    payload::case::{CaseChannel, CaseState},
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord},
    legal::{CaseRecord, ConcernedSubmission, parties::CaseSpan},
};
use uuid::Uuid;

use super::{claimant::fields_of, rules_of, said::StepTold, tell::CaseClock, unruled};
use crate::{
    ServiceError, boxed,
    kernel::authorize::Action,
    legal::LegalService,
    notifications::{members::link_in, outbox::Recipient},
};

/// Most submissions that one letter names.
const NAMED_MAX: usize = 50;
/// Submissions in one question.
const SUBMISSIONS_AT_ONCE: usize = 200;

/// A form that whoever submitted the content can object by.
#[derive(Clone, Debug)]
pub struct CounterForm {
    /// Its name.
    pub id: String,
    /// What it is called.
    pub title: String,
    /// Law that asks for its fields.
    pub source: String,
    /// Its fields, and whether they are required.
    pub fields: Vec<(FieldText, bool)>,
}

/// A case about a submission, for whoever submitted it.
#[derive(Clone, Debug)]
pub struct OwnCase {
    /// The case.
    pub id: Uuid,
    /// Class of its ground.
    pub class: String,
    /// What the ground is called.
    pub ground: String,
    /// Law or agreement that it rests on.
    pub source: String,
    /// Where it is.
    pub state: CaseState,
    /// The states it came to, with Unix seconds.
    pub history: Vec<(CaseState, i64)>,
    /// Whether it still concerns the submission.
    pub is_concerned: bool,
    /// Whether it locks it.
    pub is_locked: bool,
    /// What officers wrote for both sides.
    pub reasons: Vec<StepTold>,
    /// Times for and after an objection of theirs.
    pub clocks: Vec<CaseClock>,
    /// When they objected, in Unix seconds.
    pub objected: Vec<i64>,
    /// What they can object by now.
    pub form: Option<CounterForm>,
}

/// What a step does to what is concerned.
pub(super) struct Outcome<'a> {
    pub to: CaseState,
    pub statement: Option<&'a str>,
    pub concerned: &'a [ConcernedSubmission],
    /// Whether it is locked from now on; `None` leaves that.
    pub lock: Option<bool>,
}

impl LegalService {
    /// Takedown cases that concern a submission of the caller, or did, in the order in which they began.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn cases_about(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<OwnCase>, ServiceError> {
        self.kernel.submission_for(caller, Action::FollowCases, submission).await?;
        let size = self.kernel.log.head().size;
        let mut cases = Vec::new();
        for span in self.kernel.ledger.parties().cases_until(submission, size).await? {
            let record = self.kernel.case_record(span.case).await?;
            cases.extend(self.own_case(&record, submission, span).await?.map(|it| (record, it)));
        }
        cases.sort_by_key(|(record, _)| record.opened);
        Ok(cases.into_iter().map(|(_, case)| case).collect())
    }

    /// The paths of the files that a case lists in one of the caller's submissions; `None` if it lists the whole submission.
    #[boxed]
    pub async fn own_files_in_case(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        case: &OwnCase,
    ) -> Result<Option<Vec<String>>, ServiceError> {
        let listed =
            self.concerned_by(case.id).await?.into_iter().find(|it| it.submission == submission);
        let Some(files) = listed.and_then(|it| it.files) else { return Ok(None) };
        let stored = match self.kernel.attestations_for(caller, submission).await {
            Ok(record) if record.lifecycle().has_content() => {
                self.intake.listed_files(submission).await?
            }
            Ok(_) | Err(ServiceError::Forbidden(_)) => Vec::new(),
            Err(error) => return Err(error),
        };
        Ok(Some(
            stored.into_iter().filter(|it| files.contains(&it.sha256)).map(|it| it.path).collect(),
        ))
    }

    async fn own_case(
        &self,
        record: &CaseRecord,
        submission: Uuid,
        span: CaseSpan,
    ) -> Result<Option<OwnCase>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        if ground.is_silent {
            return Ok(None);
        }
        let until = span.until.unwrap_or(LeafIndex(u64::MAX));
        let is_theirs =
            |step: &StepTold| step.is_for_both() && (span.from..=until).contains(&step.index);
        let counters = self.kernel.ledger.parties().counters(record.id).await?;
        let own = counters.iter().filter(|it| it.submission == submission);
        let form = match span.until.is_none() && self.may_counter(record, submission).await? {
            true => rules.counter_form(ground).map(|form| CounterForm {
                id: form.as_str().to_owned(),
                title: form.title.to_string(),
                source: form.source.to_string(),
                fields: fields_of(rules, form),
            }),
            false => None,
        };
        let theirs = |clock: &CaseClock| {
            let mut all = ground.deadlines().iter();
            let deadline = all.find(|deadline| *deadline.name == *clock.name);
            record.channel == CaseChannel::Withdrawal
                || deadline.is_some_and(|deadline| deadline.concerns_submitter())
        };
        let mut reasons = self.steps_told(record.id, rules).await?;
        reasons.retain(is_theirs);
        let mut clocks = self.clocks_of(record).await?;
        clocks.retain(theirs);
        Ok(Some(OwnCase {
            id: record.id,
            class: ground.public_class.as_str().to_owned(),
            ground: ground.title.to_string(),
            source: ground.source.to_string(),
            state: record.state,
            history: Box::pin(self.told_history(record)).await?.1,
            is_concerned: span.until.is_none(),
            is_locked: self
                .kernel
                .ledger
                .parties()
                .locked_by(record.id)
                .await?
                .contains(&submission),
            reasons,
            clocks,
            objected: own.map(|it| it.at).collect(),
            form,
        }))
    }

    /// Submissions that a case concerns whose contractor has no known e-mail address: an officer has to tell them.
    #[boxed]
    pub async fn without_address(
        &self,
        concerned: &[ConcernedSubmission],
    ) -> Result<Vec<Uuid>, ServiceError> {
        let ids: Vec<Uuid> = concerned.iter().map(|it| it.submission).collect();
        let mut found = Vec::new();
        for page in ids.chunks(SUBMISSIONS_AT_ONCE) {
            for record in self.kernel.ledger.people().submissions_among(page).await? {
                if record.lifecycle().has_content()
                    && self.kernel.key(record.owner).await?.person.is_none()
                {
                    found.push(record.id);
                }
            }
        }
        Ok(found)
    }

    /// Letters to those who submitted what a step locks, decides about, returns or destroys.
    pub(super) async fn letters_to_submitters(
        &self,
        record: &CaseRecord,
        outcome: &Outcome<'_>,
    ) -> Result<Vec<Effect>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        if ground.is_silent {
            return Ok(Vec::new());
        }
        let locked = self.kernel.ledger.parties().locked_by(record.id).await?;
        let mut told: BTreeMap<(Uuid, String, &str), (Occasion, Vec<Uuid>)> = BTreeMap::new();
        let occasions = Vec::from_iter(occasions(record.state, outcome, &locked));
        let records = attestry_store::sets::try_in_sets(
            occasions.iter().map(|(id, _)| self.kernel.ledger.submission(*id)),
        )
        .await?;
        for ((submission, occasion), found) in occasions.into_iter().zip(records) {
            let Some(found) = found else { continue };
            // Nobody knows who holds the key, or they were forgotten.
            let Some(person) = self.kernel.key(found.owner).await?.person else { continue };
            let letter = told.entry((person, found.program, occasion.as_str()));
            letter.or_insert((occasion, Vec::new())).1.push(submission);
        }
        let mut letters = Vec::new();
        for ((person, program, _), (occasion, submissions)) in told {
            let Some(profile) = self.identity.profile(person).await? else { continue };
            let named = named(&submissions, outcome.concerned);
            let value = |blank| match blank {
                Blank::Number => record.id.to_string(),
                Blank::Ground => ground.title.to_string(),
                Blank::Source => ground.source.to_string(),
                Blank::Submissions => named.clone(),
                Blank::Link => match submissions[..] {
                    [submission] => link_in(&program, &format!("/submissions/{submission}")),
                    _ => link_in(&program, "/submissions"),
                },
                Blank::Statement => outcome.statement.unwrap_or_default().to_owned(),
                Blank::Due => String::new(),
                Blank::Log => self.kernel.log.origin().to_owned(),
            };
            let to = Recipient::person(person, profile);
            letters.extend(self.notifications.letter(record.id, occasion, to, value).await?);
        }
        Ok(letters)
    }
}

/// What each submission's owner is told. `locked` is what the case locked before.
fn occasions(from: CaseState, outcome: &Outcome<'_>, locked: &[Uuid]) -> Vec<(Uuid, Occasion)> {
    let Outcome { to, concerned, lock, .. } = outcome;
    let stays_locked = lock.unwrap_or(!locked.is_empty());
    let was_locked = |id: &Uuid| locked.binary_search(id).is_ok();
    let decided = match (from, to) {
        (_, CaseState::Upheld | CaseState::PartlyUpheld) => Some(Occasion::SubmitterUpheld),
        (_, CaseState::Rejected) => Some(Occasion::SubmitterRejected),
        (CaseState::Countered, CaseState::Propagating) => Some(Occasion::SubmitterRefused),
        (CaseState::Remediating, CaseState::Propagating) => Some(Occasion::SubmitterErased),
        _ => None,
    };
    let mut all = Vec::new();
    for id in concerned.iter().map(|it| it.submission) {
        let occasion = match decided {
            // Who was never told of the objection need not know that nothing came of it.
            Some(Occasion::SubmitterRejected) if !was_locked(&id) => None,
            Some(decided) => Some(decided),
            None if stays_locked && !was_locked(&id) => Some(Occasion::SubmitterLocked),
            None if !stays_locked && was_locked(&id) => Some(Occasion::SubmitterRestored),
            None => None,
        };
        all.extend(occasion.map(|occasion| (id, occasion)));
    }
    let let_go = locked.iter().filter(|id| !concerned.iter().any(|it| it.submission == **id));
    all.extend(let_go.map(|id| (*id, Occasion::SubmitterRestored)));
    all
}

fn named(submissions: &[Uuid], concerned: &[ConcernedSubmission]) -> String {
    let mut text = String::new();
    for id in submissions.iter().take(NAMED_MAX) {
        let is_partial = concerned.iter().any(|it| it.submission == *id && it.files.is_some());
        let part =
            if is_partial { " (only some of its files, not the whole submission)" } else { "" };
        // Writing into a string does not fail.
        let _written = writeln!(text, "  {id}{part}");
    }
    if let Some(more) = submissions.len().checked_sub(NAMED_MAX).filter(|more| *more > 0) {
        let _written = writeln!(text, "  and {more} more");
    }
    text.trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(from: CaseState, to: CaseState, lock: Option<bool>, locked: &[u128]) -> Vec<String> {
        let locked: Vec<Uuid> = locked.iter().map(|id| Uuid::from_u128(*id)).collect();
        let concerned =
            [1, 2].map(|id| ConcernedSubmission { submission: Uuid::from_u128(id), files: None });
        let outcome = Outcome { to, statement: None, concerned: &concerned, lock };
        let all = occasions(from, &outcome, &locked);
        all.iter().map(|(id, occasion)| format!("{} {occasion}", id.as_u128())).collect()
    }

    #[test]
    fn everybody_is_told_what_happens_to_theirs() {
        use CaseState as S;
        let none: [&str; 0] = [];
        let locks = told(S::Triaged, S::Quarantined, Some(true), &[1]);
        assert_eq!(locks, ["2 submitter-locked"]);
        assert_eq!(told(S::Quarantined, S::Reviewing, None, &[1, 2]), none);
        let decided = told(S::Reviewing, S::Upheld, Some(true), &[]);
        assert_eq!(decided, ["1 submitter-upheld", "2 submitter-upheld"]);
        // One that the decision lets go is back.
        let part = told(S::Reviewing, S::PartlyUpheld, Some(true), &[1, 2, 3]);
        assert_eq!(part[2], "3 submitter-restored");
        assert_eq!(told(S::Reviewing, S::Rejected, None, &[1]), ["1 submitter-rejected"]);
        assert_eq!(told(S::Rejected, S::Closed, Some(false), &[]), none);
        let back = told(S::Countered, S::Restored, Some(false), &[1, 2]);
        assert_eq!(back, ["1 submitter-restored", "2 submitter-restored"]);
        let refused = told(S::Countered, S::Propagating, Some(true), &[1, 2]);
        assert_eq!(refused, ["1 submitter-refused", "2 submitter-refused"]);
        let gone = told(S::Remediating, S::Propagating, None, &[1, 2]);
        assert_eq!(gone, ["1 submitter-erased", "2 submitter-erased"]);
    }

    #[test]
    fn a_letter_names_some_and_counts_the_rest() {
        let ids: Vec<Uuid> = (0..52).map(Uuid::from_u128).collect();
        assert_eq!(named(&ids[..2], &[]).lines().count(), 2);
        assert!(named(&ids, &[]).ends_with("\n  and 2 more"));
        assert_eq!(named(&ids[..50], &[]).lines().count(), 50);
    }
}
