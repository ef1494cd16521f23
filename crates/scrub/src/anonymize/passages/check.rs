//! Reads finished copies, and confirms each accepted decision there. One that did not take effect becomes a suggestion
//! again, and so does another occurrence of a replaced passage.

use std::collections::{BTreeMap, HashSet};
use std::ops::Range;

use super::around;
use super::quotes::{occurrences, one_line, remainder, remaining_all};
use crate::anonymize::forms::REDACTED;
use crate::anonymize::{Action, EntityKind, Group, Plan, PlanError, Replacer, Row};
use crate::fold::folded;
use crate::scan::Scanner;

/// Most suggestions that one decision adds for one copy. Any others follow once these are decided.
const PLACES_MAX: usize = 20;
const REPEATED: &str = "the same words were replaced in another place";

/// Checks the copies that were made with one plan.
#[derive(Debug)]
pub struct DecisionCheck {
    /// The plan as it was carried out.
    applied: Replacer,
    /// Each row that was added for a repeated passage, after the row of that passage.
    repeats: Vec<(usize, usize)>,
}

impl Scanner {
    /// Starts the check, which counts the plan's passages again.
    ///
    /// # Errors
    /// [`PlanError::TooLarge`].
    #[doc(hidden)]
    pub fn decision_check(&self, plan: &mut Plan) -> Result<DecisionCheck, PlanError> {
        plan.rows.iter_mut().filter(|row| row.is_passage()).for_each(|row| row.count = 0);
        Ok(DecisionCheck { applied: Replacer::new(plan.rows.clone(), self)?, repeats: Vec::new() })
    }
}

/// One copy while it is checked.
struct Copy<'c> {
    original: &'c str,
    text: &'c str,
    /// What a passage of the plan stands for.
    covered: Vec<Range<usize>>,
}

impl Copy<'_> {
    /// Where most of a quote is left, if its words were edited.
    fn remainder_of(&self, quote: &str) -> Vec<Range<usize>> {
        let rest = remaining_all(&[quote], self.text).pop().flatten();
        let rest = rest.as_deref().and_then(remainder);
        rest.and_then(|it| occurrences(&[it], self.text).pop()).unwrap_or_default()
    }

    /// Where the longest run of an accepted quote's words still stands at its place, as it does after a stand-in in the quote
    /// has changed. The words of its wording do not count.
    fn words_left(&self, row: &Row, wordings: &[Range<usize>]) -> Vec<Range<usize>> {
        const WORDS_MAX: usize = 48;
        const LETTERS_MIN: usize = 4;
        let (words, place) = (crate::fold::words(&row.value), row.place());
        let words = &words[..words.len().min(WORDS_MAX)];
        let runs = (1..=words.len()).rev().flat_map(|count| words.windows(count));
        let runs = runs.map(|run| &row.value[run[0].start..run[run.len() - 1].end]);
        let runs = Vec::from_iter(runs.filter(|run| folded(run).len() >= LETTERS_MIN));
        let is_left = |it: &Range<usize>| {
            place.is_near(self.text, it)
                && !wordings.iter().any(|own| own.start < it.end && it.start < own.end)
        };
        Vec::from_iter(occurrences(&runs, self.text).into_iter().flatten().find(is_left))
    }

    /// Adds a suggestion for each place that has no row yet, and returns the positions of the new rows.
    fn suggest(&mut self, plan: &mut Plan, like: &Row, places: Vec<Range<usize>>) -> Range<usize> {
        let first = plan.rows.len();
        for place in places {
            if plan.rows.len() - first == PLACES_MAX {
                break;
            } else if self.covered.iter().any(|it| it.start <= place.start && place.end <= it.end) {
                continue;
            }
            let quote = one_line(&self.text[place.clone()]);
            let new = Row::passage(&quote, self.original, &around(self.text, &place));
            if new.check().is_ok()
                && plan.rows.iter().all(|row| row.place != new.place || row.id() != new.id())
            {
                plan.rows
                    .push(Row { stand_in: like.stand_in.clone(), ..new }.suggested(&like.reason));
            }
        }
        first..plan.rows.len()
    }
}

impl DecisionCheck {
    /// Checks the copy of one original by its received text. `replaced` is what its copier counted, by row.
    pub fn add(
        &mut self,
        plan: &mut Plan,
        original: &str,
        text: &str,
        replaced: &BTreeMap<usize, u64>,
    ) {
        let mut copy = Copy { original, text, covered: Vec::new() };
        let rows = &self.applied.rows;
        let passages = Vec::from_iter((0..rows.len()).filter(|at| rows[*at].is_passage()));
        let quotes = Vec::from_iter(passages.iter().map(|at| rows[*at].value.as_str()));
        let found = self.applied.quotes_in(&quotes, text);
        let mut missed: BTreeMap<usize, Vec<Range<usize>>> = BTreeMap::new();
        for (at, found) in passages.iter().zip(&found) {
            let (given, place) = (&rows[*at], rows[*at].place());
            if !place.is_in(original) {
                continue;
            }
            let (row, done) = (&mut plan.rows[*at], replaced.get(at).copied().unwrap_or(0));
            let mut wordings = Vec::new();
            if done == 0 && given.action != Action::Keep {
                let wording =
                    if given.action == Action::Redact { REDACTED } else { &given.stand_in };
                wordings = occurrences(&[wording], text).pop().unwrap_or_default();
            }
            // The original may be an earlier copy, in which it is replaced already.
            let done =
                done.max(wordings.iter().any(|it| matches!(place.fit(text, it), (1.., 0))).into());
            let mut left = found.clone();
            if done > 0 {
                let is_in_wording = folded(&given.stand_in).contains(&folded(&given.value));
                left.retain(|it| !is_in_wording && place.fit(text, it).1 == 0);
            } else if left.is_empty() {
                left = place.choose(text, copy.remainder_of(&given.value));
                if left.is_empty() && given.action != Action::Keep {
                    left = copy.words_left(given, &wordings);
                }
                row.stand_in.retain(|_| {
                    left.is_empty() || given.action != Action::Keep && given.place.is_empty()
                });
            } else {
                left = place.choose(text, left);
            }
            row.count += done;
            let Some(first) = left.first() else { continue };
            if given.action != Action::Keep && given.place.is_empty() {
                missed.insert(*at, left);
                continue;
            }
            if given.action != Action::Keep {
                *row = row.clone().listed_in(Group::Unapplied);
            }
            if folded(&text[first.clone()]) != folded(&row.value) {
                row.value = one_line(&text[first.clone()]);
            }
            row.count += left.len() as u64;
            copy.covered.extend(left);
        }
        for (range, at) in self.applied.leftovers(crate::received::shown_part(text)) {
            missed.entry(at).or_default().push(range);
        }
        for (at, places) in missed {
            copy.suggest(plan, &rows[at].clone().listed_in(Group::Unapplied), places);
        }
        let is_listed = |row: &&Row| !row.is_passage() && row.count > 0 && !row.stays_by_default();
        let listed = std::cell::LazyCell::new(|| {
            HashSet::<String>::from_iter(
                rows.iter().filter(is_listed).map(|row| folded(&row.value)),
            )
        });
        for (at, found) in passages.into_iter().zip(found) {
            let (row, key) = (&rows[at], folded(&rows[at].value));
            if row.action != Action::Keep
                && !found.is_empty()
                && !listed.contains(&key)
                && !folded(&row.stand_in).contains(&key)
            {
                let mut like =
                    row.clone().suggested(&format!("{}: {REPEATED}", Group::Other.reason()));
                // A wording for a word or two fits only its own sentence.
                like.stand_in.retain(|_| super::is_long(&row.value));
                self.repeats.extend(copy.suggest(plan, &like, found).map(|new| (at, new)));
            }
        }
    }

    /// A passage that was replaced nowhere and is in another copy, as after its file was renamed, did not take effect either.
    pub fn finish(self, plan: &mut Plan) {
        for (source, repeat) in self.repeats {
            if plan.rows[source].count == 0 {
                Group::Unapplied.reason().clone_into(&mut plan.rows[repeat].reason);
            }
        }
    }
}

impl Row {
    pub(crate) fn is_passage(&self) -> bool {
        self.kind == EntityKind::Passage
    }
}
