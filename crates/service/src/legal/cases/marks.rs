//! What notices name, as keyed fingerprints: cases that may be about the same are found, and nobody
//! who has the database alone can read or test what somebody objects to.

use std::collections::BTreeMap;

use attestry_policy::takedown::Field;
use attestry_proof::{hash::Hash, payload::case::Entered};
use attestry_store::legal::{
    CaseRecord, ConcernedSubmission,
    parties::{Mark, MarkKind},
};
use attestry_vault::SubmissionKey;
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

use super::notice::Notice;
use crate::{ServiceError, kernel::case_access::NOTICES, legal::LegalService};

/// Equal notices that are taken while they are handled, or within a day: an answer may get lost.
pub const SAME_NOTICES_MAX: u32 = 3;
/// Notices a day that are acknowledged by mail to one address, which may be somebody else's.
const LETTERS_TO_ADDRESS_MAX: u32 = 20;
/// Seconds of a day.
const DAY_S: i64 = 86_400;
/// Submissions of a case by which others are looked for, and others that are shown.
const ALIKE_MAX: usize = 50;

/// Another case that may be about the same.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlikeCase {
    /// Which case.
    pub case: Uuid,
    /// What both name: `notice`, `file`, `submission` or `text`.
    pub by: Vec<&'static str>,
}

impl LegalService {
    /// What a notice can be found by.
    pub(super) async fn marks_of(&self, notice: &Notice) -> Result<Vec<Mark>, ServiceError> {
        let key = self.kernel.vault.submission_key(NOTICES).await?;
        let field = |field: Field| notice.fields.get(field.as_str()).map(|text| normal(text));
        let mark = |kind: MarkKind, text: &str| mark(&key, kind, text);
        let whole = serde_json::to_string(&notice).unwrap_or_default();
        let mut marks = vec![mark(MarkKind::Notice, &whole)];
        marks.extend(notice.files.iter().map(|file| mark(MarkKind::File, file)));
        let named = notice.fields.get(Field::Submission.as_str());
        let named = named.and_then(|text| text.trim().parse::<Uuid>().ok());
        marks.extend(named.map(|id| mark(MarkKind::Submission, &id.to_string())));
        let claimant = field(Field::Claimant).unwrap_or_default();
        for said in [Field::Excerpt, Field::WorkTitle] {
            if let Some(text) = field(said).filter(|text| !text.is_empty()) {
                marks.push(mark(MarkKind::Text, &format!("{claimant}\n{text}")));
            }
        }
        if let Some(address) = notice.fields.get(Field::ContactEmail.as_str()) {
            marks.push(mark(MarkKind::Address, &address.trim().to_lowercase()));
        }
        Ok(marks)
    }

    /// The secret in the link of what an officer enters. It follows from the form, of which there is one
    /// with this id: sent twice it is the same, and with other words another.
    pub(super) async fn secret_of(
        &self,
        form: Uuid,
        entered: &Entered,
        notice: &Notice,
    ) -> Result<String, ServiceError> {
        let key = self.kernel.vault.submission_key(NOTICES).await?;
        let said = serde_json::to_string(notice).unwrap_or_default();
        let text = format!("{form}\n{entered}\n{said}");
        Ok(key.fingerprint("attestry/entered-notice/v1", &text).to_hex())
    }

    /// Refuses a notice that is handled already, word for word.
    pub(super) async fn refuse_repeated(&self, marks: &[Mark]) -> Result<(), ServiceError> {
        let Some(whole) = marks.iter().find(|mark| mark.kind == MarkKind::Notice) else {
            return Ok(());
        };
        let since = self.kernel.now() - DAY_S;
        let parties = self.kernel.ledger.parties();
        let same = parties.marked(whole.fingerprint, since, SAME_NOTICES_MAX).await?;
        match same.first() {
            Some(case) if same.len() >= SAME_NOTICES_MAX as usize => {
                Err(ServiceError::NoticeRepeated { case: *case })
            }
            _ => Ok(()),
        }
    }

    /// Whether so many notices named this address that somebody may be flooding it by way of us.
    pub(super) async fn is_flooded(&self, address: &str) -> Result<bool, ServiceError> {
        let key = self.kernel.vault.submission_key(NOTICES).await?;
        let wanted = mark(&key, MarkKind::Address, &address.trim().to_lowercase()).fingerprint;
        Ok(self.kernel.ledger.parties().came_since(wanted, self.kernel.now() - DAY_S).await?
            > LETTERS_TO_ADDRESS_MAX)
    }

    /// Other cases that name what this one names, or concern what it concerns.
    pub(super) async fn alike(
        &self,
        caller: &attestry_store::ledger::KeyRecord,
        record: &CaseRecord,
        concerned: &[ConcernedSubmission],
        notice: Option<&Notice>,
    ) -> Result<Vec<AlikeCase>, ServiceError> {
        let parties = self.kernel.ledger.parties();
        let limit = u32::try_from(ALIKE_MAX).unwrap_or(u32::MAX);
        let mut found: BTreeMap<Uuid, Vec<&'static str>> = BTreeMap::new();
        let mut add = |case: Uuid, kind: MarkKind| {
            let by = found.entry(case).or_default();
            if case != record.id && !by.contains(&kind.as_str()) {
                by.push(kind.as_str());
            }
        };
        for (case, kind) in parties.alike(record.id, limit).await? {
            add(case, kind);
        }
        let named = notice.and_then(|it| it.fields.get(Field::Submission.as_str()));
        let named = named.and_then(|text| text.trim().parse::<Uuid>().ok());
        let submissions = concerned.iter().map(|it| it.submission).chain(named).take(ALIKE_MAX);
        let key = self.kernel.vault.submission_key(NOTICES).await?;
        let size = self.kernel.log.head().size;
        for submission in submissions {
            for span in parties.cases_until(submission, size).await? {
                add(span.case, MarkKind::Submission);
            }
            let (copies, originals) = (
                self.intake.flagged_for(submission).await?,
                self.intake.flagged(submission).await?,
            );
            let others = copies
                .iter()
                .map(|it| it.submission)
                .chain(originals.iter().filter_map(|it| it.other));
            for other in std::collections::BTreeSet::from_iter(others).into_iter().take(ALIKE_MAX) {
                for span in parties.cases_until(other, size).await? {
                    add(span.case, MarkKind::File);
                }
            }
            let mark = mark(&key, MarkKind::Submission, &submission.to_string());
            for case in parties.marked(mark.fingerprint, 0, limit).await? {
                add(case, MarkKind::Submission);
            }
        }
        found.remove(&record.id);
        let mut alike = Vec::new();
        for (case, by) in found {
            if alike.len() == ALIKE_MAX {
                break;
            }
            match self.case_for(caller, case).await {
                Ok(_) => alike.push(AlikeCase { case, by }),
                Err(ServiceError::NotFound { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(alike)
    }
}

fn mark(key: &SubmissionKey, kind: MarkKind, text: &str) -> Mark {
    let domain = format!("attestry/notice-{}/v1", kind.as_str());
    let fingerprint: Hash = key.fingerprint(&domain, text);
    Mark { kind, fingerprint }
}

/// Letters and digits in words, however they were written.
pub(super) fn normal(text: &str) -> String {
    let text: String = text.nfkc().flat_map(char::to_lowercase).collect();
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_the_same_however_they_are_written() {
        let expected = "quarterly plan zoë 2026";
        for text in ["Quarterly plan — Zoë, 2026", " quarterly  PLAN (Zoe\u{308})\n2026. "] {
            assert_eq!(normal(text), expected, "{text:?}");
        }
        assert_ne!(normal("Quarterly plans, Zoë 2026"), expected);
        assert_eq!(normal(" …!"), "");
    }
}
