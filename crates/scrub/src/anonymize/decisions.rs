//! What a plan decided about the text that a finished copy still has. Reviewers see it, so it holds only text of the copy.

use std::collections::{BTreeSet, HashMap};

use aho_corasick::AhoCorasick;
use serde::{Deserialize, Serialize};

use super::group::Group;
use super::named::NameCheck;
use super::plan::{Action, Plan, Row};
use crate::fold::{self, folded};
use crate::transcript::Transcript;

/// The decisions about one copy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Decisions {
    /// Listed items that stay without a decision, the most telling first.
    pub undecided: Vec<String>,
    /// Further undecided items: images, forms of the names on the deny list, and those beyond [`Self::ITEMS_MAX`].
    pub undecided_others: usize,
    /// Listed items that the contractor chose to keep.
    pub kept: Vec<String>,
    /// The stand-ins, as the copy writes them.
    pub stand_ins: Vec<String>,
}

impl Decisions {
    /// Most entries of each list, and most bytes of an entry.
    pub const ITEMS_MAX: usize = 200;
    /// See [`Self::ITEMS_MAX`].
    pub const ITEM_BYTES_MAX: usize = 240;

    /// Whether a passage of the second reader was put to the contractor, whole or as its longest part without a stand-in. The
    /// remainder of an edited passage counts too, since the edit may have been the decision.
    #[must_use]
    pub fn covers(&self, quote: &str) -> bool {
        let key = folded(quote);
        let is_part = |item: &String| {
            folded(item) == key || item.contains(' ') && key.contains(&folded(item))
        };
        super::passages::quotes::remainder(quote).is_some()
            || quote.len() > Self::ITEM_BYTES_MAX
            || self.undecided.iter().chain(&self.kept).any(is_part)
    }

    /// How many items wait for a decision.
    #[must_use]
    pub const fn undecided_count(&self) -> usize {
        self.undecided.len().saturating_add(self.undecided_others)
    }
}

/// What one copy has of a plan.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Remains {
    /// The IDs of the rows that stay in it, the most telling first.
    pub values: Vec<String>,
    /// The same for values that would tell what is on the deny list.
    pub named: Vec<String>,
    /// See [`Decisions::stand_ins`].
    pub stand_ins: Vec<String>,
}

/// Finds the rows that stay in finished copies.
#[derive(Debug)]
pub struct RemainsSearch<'p> {
    automaton: Option<AhoCorasick>,
    /// Each row with whether it is a form of a name on the deny list.
    rows: Vec<(&'p Row, bool)>,
    by_id: HashMap<String, &'p Row>,
}

impl<'p> RemainsSearch<'p> {
    /// Amounts, dates, parties and what stays by default were never put to the contractor as items.
    #[must_use]
    pub fn new(plan: &'p Plan, listed: &NameCheck) -> Self {
        let is_item = |row: &&Row| {
            let is_kept = row.group().is_none() && row.party.is_empty() && !row.stays_by_default();
            let is_absent = row.kind.is_graphic() || row.is_passage() && row.count == 0;
            row.action == Action::Keep && !is_absent && (row.is_open() || is_kept)
        };
        let mut rows = Vec::from_iter(plan.rows.iter().filter(is_item));
        // A kept passage must not fall off the end of its list, or it would count as undecided.
        let kept_as = |row: &Row| {
            if row.is_passage() || row.value.contains(' ') { Group::Passage } else { Group::Other }
        };
        rows.sort_by_cached_key(|row| row.group().unwrap_or_else(|| kept_as(row)));
        let keys = Vec::from_iter(rows.iter().map(|row| folded(&row.value)));
        // A plan may be used again without its deny list.
        let is_named = |row: &Row| {
            listed.is_named_in(&row.value) || row.reason.starts_with(Group::Named.reason())
        };
        Self {
            automaton: fold::automaton(keys.iter().map(String::as_str)),
            by_id: rows.iter().map(|row| (row.id().into_owned(), *row)).collect(),
            rows: rows.into_iter().map(|row| (row, is_named(row))).collect(),
        }
    }

    /// `copy` is the received text of the copy of `original`, and `inserted` is what replaced values in it.
    #[must_use]
    pub fn in_copy(
        &self,
        original: &str,
        copy: &Transcript,
        inserted: &BTreeSet<String>,
    ) -> Remains {
        let (texts, mut found) = ([&copy.body, &copy.rest], BTreeSet::new());
        for (automaton, text) in self.automaton.iter().flat_map(|it| texts.map(|text| (it, text))) {
            fold::search(automaton, text, |at, range| {
                let is_cut = |outer: Option<char>, inner: Option<char>| {
                    outer
                        .zip(inner)
                        .is_some_and(|(outer, inner)| outer.is_lowercase() && inner.is_lowercase())
                };
                let matched = &text[range.clone()];
                if !is_cut(text[..range.start].chars().next_back(), matched.chars().next())
                    && !is_cut(text[range.end..].chars().next(), matched.chars().next_back())
                {
                    found.insert(at);
                }
            });
        }
        let of = |is_named: bool| {
            let rows = found.iter().map(|at| self.rows[*at]).filter(|row| row.1 == is_named);
            rows.filter(|(row, _)| row.place().is_in(original))
                .map(|(row, _)| row.id().into_owned())
                .collect()
        };
        let is_there = |stand_in: &&String| {
            stand_in.len() <= Decisions::ITEM_BYTES_MAX
                && texts.iter().any(|it| it.contains(*stand_in))
        };
        let stand_ins = inserted.iter().filter(is_there).take(Decisions::ITEMS_MAX);
        Remains { values: of(false), named: of(true), stand_ins: stand_ins.cloned().collect() }
    }

    /// Whether a copy may still have a name of the deny list, and the contractor has not decided about it.
    #[must_use]
    pub fn has_open_name(&self, original: &str, copy: &Transcript) -> bool {
        self.in_copy(original, copy, &BTreeSet::new())
            .named
            .iter()
            .any(|it| self.by_id[it.as_str()].is_open())
    }

    /// The decisions that the plan has about those rows.
    #[must_use]
    pub fn decisions(&self, remains: Remains) -> Decisions {
        let is_open = |value: &String| self.by_id[value.as_str()].is_open();
        let (open, kept): (Vec<String>, Vec<String>) =
            remains.values.into_iter().partition(is_open);
        let count = open.len() + remains.named.iter().filter(|it| is_open(it)).count();
        let shown = |ids: Vec<String>| {
            let short = ids
                .iter()
                .map(|id| self.by_id[id].value.clone())
                .filter(|it| it.len() <= Decisions::ITEM_BYTES_MAX);
            Vec::from_iter(short.take(Decisions::ITEMS_MAX))
        };
        let undecided = shown(open);
        Decisions {
            undecided_others: count - undecided.len(),
            undecided,
            kept: shown(kept),
            stand_ins: remains.stand_ins,
        }
    }
}
