//! What the parties of a case said, and what it concerned when, told again from its statements.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{
    hash::Hash,
    payload::case::{AnswerSays, CaseAnswer, CaseExtension, CaseState, CaseStep},
};
use attestry_store::audit::RawCase;
use uuid::Uuid;

use super::{
    Check, Facts,
    matters::{Case, different},
};
use crate::legal::cases::{DUPLICATE, ids_in, read_list};

/// What the statements of a case say about its parties.
#[derive(Debug, Default)]
pub(super) struct Parties {
    /// Each answer, as [`RawCase::answers`] has it.
    answers: Vec<String>,
    /// Each time that was made longer, as [`RawCase::extensions`] has it.
    extensions: Vec<String>,
    /// Position of the last answer to a question.
    answered: Option<i64>,
    /// Numbers that the last rejection as a duplicate names.
    same_as: Option<Vec<Uuid>>,
    /// Digest of each list, and the position of the statement that names it.
    pub lists: Vec<(i64, Hash)>,
}

impl Parties {
    pub fn take_step(&mut self, step: &CaseStep) {
        if step.reason.as_str() == DUPLICATE {
            let statement = step.statement.as_ref().map_or("", |text| text.as_str());
            self.same_as = Some(ids_in(statement).collect());
        }
    }

    pub fn take_extension(&mut self, index: i64, extension: &CaseExtension) {
        self.extensions.push(format!("{index} {}", extension.deadline));
    }

    pub fn take_answer(&mut self, index: i64, answer: &CaseAnswer) {
        let (says, at) = (answer.says, answer.received_at.unix_seconds());
        self.answers.push(format!("{index} {says} {} {at}", answer.answer_sha256));
        if says == AnswerSays::Answer {
            self.answered = Some(index);
        }
    }
}

/// From which statement to which a case had a submission in its list.
type Span = (i64, Option<i64>);

impl Check<'_> {
    /// How what is recorded about the parties of a case differs from what was said.
    pub(super) async fn party_problems(
        &self,
        (id, case): (Uuid, &Case),
        row: &RawCase,
        facts: &Facts,
    ) -> Vec<String> {
        let counters = facts.counter_notices.get(&id).map_or(&[][..], Vec::as_slice);
        let same_as = match (&case.parties.same_as, &row.same_as) {
            (None, None) => true,
            (Some(named), Some(row)) => named.iter().any(|id| id.as_bytes()[..] == row[..]),
            _ => false,
        };
        let counted = counters.last().and_then(|told| told.split(' ').next()?.parse().ok());
        let waits = match case.state {
            CaseState::NeedsInfo => case.parties.answered,
            CaseState::Countered => None,
            _ => counted,
        };
        let pending = waits.filter(|index: &i64| *index > case.step.0);
        let spans = match &row.spans {
            Some(found) => self.spans_of(id, case).await.is_none_or(|spans| spans == *found),
            None => true,
        };
        different(&[
            ("case_answers", case.parties.answers.join(",") == row.answers),
            ("counter_notices", counters.join(",") == row.counter_notices),
            ("case_extensions", case.parties.extensions.join(",") == row.extensions),
            ("case_duplicates", same_as),
            ("pending_index", pending == row.pending),
            ("case_spans", spans),
        ])
    }

    /// What the lists of a case come to, as [`RawCase::spans`] has it; `None` if one cannot be read,
    /// which is told elsewhere.
    async fn spans_of(&self, id: Uuid, case: &Case) -> Option<String> {
        let vault = self.subject.vault?;
        let mut spans: BTreeMap<Uuid, Vec<Span>> = BTreeMap::new();
        for (index, sha256) in &case.parties.lists {
            let file = vault.open_file(id, *sha256, None).await.ok()?;
            let list = read_list(&file.into_bytes().await.ok()?)?;
            let named: BTreeSet<Uuid> = list.iter().map(|it| it.submission).collect();
            for (submission, spans) in &mut spans {
                if let Some((_, until @ None)) = spans.last_mut()
                    && !named.contains(submission)
                {
                    *until = Some(*index);
                }
            }
            for it in &list {
                let known = spans.entry(it.submission).or_default();
                if known.last().is_none_or(|(_, until)| until.is_some()) {
                    known.push((*index, None));
                }
            }
        }
        let rows = spans.iter().flat_map(|(id, spans)| {
            spans.iter().map(move |(from, until)| {
                let until = until.map(|until| until.to_string()).unwrap_or_default();
                format!("{} {from} {until}", id.simple())
            })
        });
        Some(rows.collect::<Vec<_>>().join(","))
    }
}
