//! The last public word on a submission. A log has one for each, so it is small in memory.

use std::collections::BTreeMap;

use attestry_proof::payload::status::SubmissionStatus;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::size::{LeafIndex, TreeSize};
use serde::{Deserialize, Serialize};

/// How many purposes there are. Their places in arrays are those of the declaration.
const PURPOSES: usize = Purpose::ALL.len();
/// The position of a word that nobody said.
const NEVER: u64 = u64::MAX;

/// The last public word on a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Kept", into = "Kept")]
pub struct Word {
    /// Where it stands.
    pub status: SubmissionStatus,
    /// Position of the statement that says so.
    pub index: u64,
    allowed: [bool; PURPOSES],
    /// For each purpose the position of the last word that left it out.
    not_for: [u64; PURPOSES],
}

/// The same as it is kept.
#[derive(Serialize, Deserialize)]
struct Kept {
    status: SubmissionStatus,
    purposes: Vec<Purpose>,
    index: u64,
    not_for: BTreeMap<Purpose, u64>,
}

impl From<Kept> for Word {
    fn from(Kept { status, purposes, index, not_for }: Kept) -> Self {
        let (allowed, never) = ([false; PURPOSES], [NEVER; PURPOSES]);
        let mut word = Self { status, index, allowed, not_for: never };
        purposes.iter().for_each(|purpose| word.allowed[*purpose as usize] = true);
        not_for.iter().for_each(|(purpose, at)| word.not_for[*purpose as usize] = *at);
        word
    }
}

impl From<Word> for Kept {
    fn from(word: Word) -> Self {
        let not_for = Purpose::ALL.iter().filter_map(|purpose| {
            let last = word.taken_back(*purpose, LeafIndex(0))?;
            Some((*purpose, last.0))
        });
        let not_for = not_for.collect();
        let Word { status, index, .. } = word;
        Self { status, purposes: word.purposes().collect(), index, not_for }
    }
}

impl Word {
    /// What it may be used for; nothing if it may not be used.
    pub fn purposes(&self) -> impl Iterator<Item = Purpose> {
        Purpose::ALL.iter().copied().filter(move |purpose| self.allows(Some(*purpose)))
    }

    /// Whether it may be used for this, or without a purpose for anything at all.
    #[must_use]
    pub fn allows(&self, purpose: Option<Purpose>) -> bool {
        match purpose {
            Some(purpose) => self.allowed[purpose as usize],
            None => self.allowed.contains(&true),
        }
    }

    /// The last word from a position on that did not allow the purpose. What was allowed again since may be
    /// other files than before.
    #[must_use]
    pub fn taken_back(&self, purpose: Purpose, from: LeafIndex) -> Option<LeafIndex> {
        let last = self.not_for[purpose as usize];
        (last != NEVER && last >= from.0).then_some(LeafIndex(last))
    }

    /// Whether it may be used for the purpose, and no word took that back since the log had this size. The
    /// service hands over no other files than the released ones, so what came then may be used.
    #[must_use]
    pub fn is_cleared_before(&self, purpose: Purpose, size: TreeSize) -> bool {
        self.allows(Some(purpose)) && self.taken_back(purpose, LeafIndex(size.0)).is_none()
    }

    /// The same without the purposes that are not allowed.
    pub(super) fn narrowed(mut self, is_allowed: impl Fn(Purpose) -> bool) -> Self {
        for purpose in Purpose::ALL {
            self.allowed[*purpose as usize] &= is_allowed(*purpose);
        }
        if self.status == SubmissionStatus::Cleared && !self.allows(None) {
            self.status = SubmissionStatus::Uncleared;
        }
        self
    }

    pub(super) fn after(
        before: Option<Self>,
        status: SubmissionStatus,
        purposes: &[Purpose],
        index: LeafIndex,
    ) -> Self {
        let not_for = before.map_or([NEVER; PURPOSES], |word| word.not_for);
        let allowed = [false; PURPOSES];
        let mut word = Self { status, index: index.0, allowed, not_for };
        for purpose in Purpose::ALL {
            match purposes.contains(purpose) {
                true => word.allowed[*purpose as usize] = true,
                false => word.not_for[*purpose as usize] = index.0,
            }
        }
        word
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_taken_back_and_given_again_is_known() {
        use Purpose::{Evaluation, Training};
        let mut word = None;
        for (index, purposes) in
            [(3, &[Evaluation][..]), (5, &[]), (8, &[Evaluation, Training]), (9, &[Training])]
        {
            word = Some(Word::after(word, SubmissionStatus::Cleared, purposes, LeafIndex(index)));
            let word = word.as_ref().unwrap();
            let taken = |purpose, from| word.taken_back(purpose, LeafIndex(from)).map(|it| it.0);
            match index {
                3 => assert_eq!((taken(Evaluation, 0), taken(Training, 0)), (None, Some(3))),
                5 => assert_eq!((taken(Evaluation, 5), taken(Evaluation, 6)), (Some(5), None)),
                8 => assert_eq!((taken(Evaluation, 4), taken(Training, 4)), (Some(5), Some(5))),
                _ => assert_eq!((taken(Evaluation, 0), taken(Training, 0)), (Some(9), Some(5))),
            }
        }
    }

    #[test]
    fn a_word_about_another_purpose_changes_nothing_about_this_one() {
        use Purpose::{Evaluation, Training};
        let words = [(3, &[Training][..]), (5, &[Evaluation]), (8, &[Evaluation, Training])];
        let word = words.iter().fold(None, |before, (index, purposes)| {
            Some(Word::after(before, SubmissionStatus::Cleared, purposes, LeafIndex(*index)))
        });
        let word = word.unwrap();
        let cleared = |size| word.is_cleared_before(Evaluation, TreeSize(size));
        assert_eq!((cleared(3), cleared(4), cleared(6), cleared(9)), (false, true, true, true));
    }

    #[test]
    fn it_is_small_and_written_as_ever() {
        assert!(size_of::<Word>() <= 40, "{}", size_of::<Word>());
        let kept = concat!(
            r#"{"status":"cleared","purposes":["training","redistribution"],"index":9,"#,
            r#""not_for":{"training":3,"evaluation":9}}"#
        );
        let word: Word = serde_json::from_str(kept).unwrap();
        assert_eq!(serde_json::to_string(&word).unwrap(), kept);
        assert!(word.allows(None) && word.allows(Some(Purpose::Training)));
        assert!(!word.allows(Some(Purpose::Evaluation)));
    }
}
