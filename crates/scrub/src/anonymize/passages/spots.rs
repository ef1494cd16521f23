//! Turns accepted passages into edits. A writer sees one paragraph or cell at a time, so each line of a passage is
//! recognized by its own letters and by the rest of its line.

use std::ops::Range;

use aho_corasick::AhoCorasick;

use super::quotes::{is_whole, occurrences, with_signs};
use super::{is_long, near};
use crate::anonymize::forms::REDACTED;
use crate::anonymize::{Action, Edit, Replacer};
use crate::fold::{self, folded};
use crate::kind::Kind;
use crate::received::{CLOSE, OPEN, is_in_name};

/// Letters of a line that are compared on each side.
const LETTERS_MAX: usize = 16;
const BREAKS: [char; 3] = ['\n', '\r', '\t'];

/// One line of a passage.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Spot {
    row: usize,
    text: String,
    with: String,
    is_redaction: bool,
    is_continuation: bool,
    /// The letters before and after it in its line; `None` if it is replaced wherever it stands.
    around: Option<[String; 2]>,
}

/// The edits that some passages ask for.
#[derive(Clone, Debug, Default)]
pub(crate) struct Spots {
    all: Vec<Spot>,
    automaton: Option<AhoCorasick>,
}

/// The letters that are nearest on each side.
fn letters([before, after]: [&str; 2]) -> [String; 2] {
    let (before, after) = (folded(before), folded(after));
    let from = before.ceil_char_boundary(before.len().saturating_sub(LETTERS_MAX));
    [&before[from..], &after[..after.floor_char_boundary(LETTERS_MAX)]].map(str::to_owned)
}

fn letters_in_line(text: &str, range: &Range<usize>) -> [String; 2] {
    let [before, after] = near(text, range);
    letters(
        [before.rsplit(BREAKS).next(), after.split(BREAKS).next()].map(Option::unwrap_or_default),
    )
}

/// A received text in which the folders and the extension of a file's name are apart from it, as a writer has them.
fn with_names_split(text: &str) -> String {
    let split = |line: &str| {
        let Some(name) = line.strip_prefix(OPEN) else { return line.to_owned() };
        let name = name.trim_end().trim_end_matches(CLOSE);
        let mut line = line.replace('/', "\t");
        if let Some(dot) = Kind::promised_by(name).and_then(|_| line.rfind('.')) {
            let end = OPEN.len_utf8() + name.len();
            line.replace_range(dot..end, &"\t".repeat(end - dot));
        }
        line
    };
    text.split_inclusive('\n').map(split).collect()
}

/// The signs that structure the file in which an offset of a received text lies, and that an edit must leave.
fn structure_at(text: &str, at: usize) -> &'static str {
    let name = text[..at].rsplit(OPEN).next().and_then(|it| it.split_once(CLOSE));
    let extension = name.and_then(|(name, _)| name.rsplit_once('.')).unwrap_or_default().1;
    match extension.to_ascii_lowercase().as_str() {
        "csv" | "tsv" => ",;|\"",
        "json" | "jsonl" | "ipynb" => "\"",
        _ => "",
    }
}

impl Spot {
    fn fits(&self, text: &str, range: &Range<usize>) -> bool {
        let Some(wanted) = &self.around else { return true };
        let (in_line, across) = (letters_in_line(text, range), letters(near(text, range)));
        // A writer may break a line where the reader does not, as at a footnote.
        (0..2).all(|side| {
            wanted[side] == in_line[side]
                || !wanted[side].is_empty() && wanted[side] == across[side]
        })
    }
}

impl Spots {
    fn new(all: Vec<Spot>) -> Self {
        let keys = Vec::from_iter(all.iter().map(|spot| folded(&spot.text)));
        Self { automaton: fold::automaton(keys.iter().map(String::as_str)), all }
    }

    /// The edits for those of the `waiting` rows that can be carried out in a copy with this received text. These rows are
    /// taken from the list.
    pub(crate) fn of(plan: &Replacer, waiting: &mut Vec<usize>, text: &str) -> Self {
        let quotes = Vec::from_iter(waiting.iter().map(|at| plan.rows[*at].value.as_str()));
        let mut found = plan.quotes_in(&quotes, text).into_iter();
        let (lines, mut all, mut taken) =
            (with_names_split(text), Vec::new(), Vec::<Range<usize>>::new());
        waiting.retain(|at| {
            let places = plan.rows[*at].place().choose(text, found.next().unwrap_or_default());
            let overlaps = |one: &Range<usize>| {
                taken.iter().any(|it| it.start < one.end && one.start < it.end)
            };
            if places.is_empty() || places.iter().any(overlaps) {
                return true;
            }
            let own = places.iter().flat_map(|it| Self::lines_of(plan, *at, (text, &lines), it));
            let own = Vec::from_iter(own);
            // A short cell or line may recur elsewhere, and a writer cannot tell which one is meant.
            let changed = Self::new(own.clone()).find(&lines).len();
            let is_markup = |it: &Range<usize>| text[it.clone()].contains("</");
            if !own.is_empty()
                && !places.iter().any(is_markup)
                && (changed <= own.len() || own.iter().all(|spot| is_long(&spot.text)))
            {
                all.extend(own);
                taken.extend(places);
            }
            false
        });
        Self::new(all)
    }

    /// The first line gets the wording, and the others are emptied.
    fn lines_of(
        plan: &Replacer,
        row: usize,
        (text, lines): (&str, &str),
        place: &Range<usize>,
    ) -> Vec<Spot> {
        let is_redaction = plan.rows[row].action == Action::Redact;
        let wording = if is_redaction { REDACTED } else { &plan.rows[row].stand_in };
        let mut wording = Edit::apply(wording, &plan.find(wording)).into_owned();
        if is_in_name(text, place.start) && Kind::promised_by(&wording).is_some() {
            wording.truncate(wording.rfind('.').unwrap_or(wording.len()));
        }
        let structure = structure_at(text, place.start);
        let pieces = lines[place.clone()].split(|c: char| {
            BREAKS.contains(&c) || [OPEN, CLOSE].contains(&c) || structure.contains(c)
        });
        let spot = |(number, piece): (usize, &str)| {
            let start = piece.as_ptr().addr() - lines.as_ptr().addr();
            Spot {
                row,
                text: piece.to_owned(),
                with: if number == 0 { wording.clone() } else { String::new() },
                is_redaction,
                is_continuation: number > 0,
                around: Some(letters_in_line(lines, &(start..start + piece.len()))),
            }
        };
        pieces.map(str::trim).filter(|it| !folded(it).is_empty()).enumerate().map(spot).collect()
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Adds edits for a file's earlier versions, in which a long passage may have other words around it.
    pub(crate) fn extend_for_history(&mut self, more: &Self) {
        let loose = |spot: &Spot| Spot {
            around: spot.around.clone().filter(|_| !is_long(&spot.text)),
            ..spot.clone()
        };
        *self = Self::new(self.all.iter().cloned().chain(more.all.iter().map(loose)).collect());
    }

    /// The edits for a text, in order and disjoint.
    pub(crate) fn find(&self, text: &str) -> Vec<Edit> {
        let mut edits = Vec::new();
        if let Some(automaton) = &self.automaton {
            fold::search(automaton, text, |at, range| {
                let spot = &self.all[at];
                if is_whole(text, &range)
                    && !text[range.clone()].contains(BREAKS)
                    && spot.fits(text, &range)
                {
                    let Spot { row, is_redaction, is_continuation, .. } = *spot;
                    let (range, with) = (with_signs(text, range, &spot.text), spot.with.clone());
                    edits.push(Edit { range, with, is_redaction, is_continuation, row });
                }
            });
        }
        Edit::disjoint(edits)
    }
}

impl Replacer {
    /// Where each quote is in a copy's text. A word of it may have been replaced since it was quoted.
    pub(super) fn quotes_in(&self, quotes: &[&str], text: &str) -> Vec<Vec<Range<usize>>> {
        let edited = Vec::from_iter(quotes.iter().map(|it| Edit::apply(it, &self.find(it))));
        let both = Vec::from_iter(quotes.iter().copied().chain(edited.iter().map(|it| &**it)));
        let mut found = occurrences(&both, text);
        let edited = found.split_off(quotes.len());
        found.into_iter().zip(edited).map(|(it, or)| if it.is_empty() { or } else { it }).collect()
    }
}
