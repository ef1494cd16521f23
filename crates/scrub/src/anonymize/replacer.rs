//! Finds every form of a plan's values in a text, and says what replaces each.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;

use aho_corasick::{AhoCorasick, AhoCorasickKind};

use super::area::PlannedArea;
use super::edit::Edit;
use super::evidence::is_month_of_date;
use super::forms::{self, Form, Pattern};
use super::guard::{Around, Guard, crosses_cells};
use super::passages::Spots;
use super::plan::{Action, EntityKind, Plan, PlanError, ROWS_MAX, Row};
use super::vocabulary::{Vocabulary, cased};
use crate::detect::deny_list::is_across_words;
use crate::fold::{self, Spelling, folded};
use crate::scan::Scanner;

/// Most bytes between two words of a name.
const GAP_BYTES_MAX: usize = 24;

/// A plan, ready to be matched.
#[derive(Debug)]
pub(crate) struct Replacer {
    pub(crate) rows: Vec<Row>,
    /// Each form with its row. Of two that match the same text, the earlier one counts.
    forms: Vec<(usize, Form)>,
    folded: AhoCorasick,
    keys: Vec<Key>,
    exact: AhoCorasick,
    /// The form of each exact pattern.
    exact_forms: Vec<usize>,
    /// The row of each picture.
    pictures: HashMap<String, usize>,
    /// Each box with its row.
    areas: Vec<(usize, PlannedArea)>,
    allowance: Option<std::sync::Arc<super::Allowance>>,
    /// Set to replace these passages, and nothing else.
    spots: Option<Spots>,
}

/// One spelling of a form.
#[derive(Debug)]
struct Key {
    form: usize,
    spelling: Spelling,
    /// Where in the folded text each word but the first starts.
    breaks: Vec<usize>,
}

/// A form in a text.
pub(super) struct Match {
    pub(super) range: Range<usize>,
    pub(super) row: usize,
    pub(super) guard: Guard,
    form: usize,
    /// The bytes of each word.
    words: Vec<Range<usize>>,
}

impl Replacer {
    /// Checks a plan, so that carrying it out leaves none of its values.
    pub(crate) fn checked(plan: &Plan, scanner: &Scanner) -> Result<Self, PlanError> {
        let refuse =
            |at: usize, problem: &str| PlanError::Row { row: at + 2, problem: problem.into() };
        let mut actions = BTreeMap::new();
        for (at, row) in plan.rows.iter().enumerate() {
            row.check().map_err(|problem| refuse(at, problem))?;
            if row.action == Action::Replace
                && row.stand_in.trim().is_empty()
                && !row.kind.is_graphic()
            {
                return Err(refuse(at, "the stand-in is empty"));
            }
            let (first, action) = *actions.entry(row.id()).or_insert((at, row.action));
            if action != row.action {
                let problem = format!("row {} has the same value with another action", first + 2);
                return Err(refuse(at, &problem));
            }
        }
        let replacer = Self::new(plan.rows.clone(), scanner)?;
        for (at, row) in plan
            .rows
            .iter()
            .enumerate()
            .filter(|(_, row)| row.action == Action::Replace && !row.is_passage())
        {
            if let Some(other) = replacer.first_in(&row.stand_in) {
                let problem =
                    format!("the stand-in contains the value of row {}; choose another", other + 2);
                return Err(refuse(at, &problem));
            }
        }
        Ok(replacer)
    }

    pub(crate) fn new(rows: Vec<Row>, scanner: &Scanner) -> Result<Self, PlanError> {
        if rows.len() > ROWS_MAX {
            return Err(PlanError::TooLarge);
        }
        let vocabulary = Vocabulary(scanner.rules.detector.lexicon());
        let mut forms: Vec<(usize, Form)> = Vec::new();
        for (at, row) in rows.iter().enumerate() {
            let is_listed = scanner.deny_list.as_ref().is_some_and(|it| it.contains(&row.value));
            let is_listed = is_listed && row.action != Action::Keep;
            forms.extend(forms::of(row, is_listed, vocabulary).into_iter().map(|form| (at, form)));
        }
        forms.sort_by_key(|(_, form)| (!form.is_whole, form.guard.is_weak()));
        let (mut texts, mut keys) = (Vec::new(), Vec::new());
        let (mut exact, mut exact_forms) = (Vec::new(), Vec::new());
        // A given name that many people share is searched for once.
        let mut known = HashSet::new();
        for (at, (_, form)) in forms.iter().enumerate() {
            if let Pattern::Exact(text, _) = &form.pattern {
                exact.push(text.as_str());
                exact_forms.push(at);
                continue;
            }
            let mut spelled: Vec<String> = Vec::new();
            for spelling in Spelling::ALL {
                let (text, breaks) = form.pattern.key(spelling);
                if text.is_empty() || spelled.contains(&text) {
                    continue;
                }
                spelled.push(text.clone());
                if known.insert((text.clone(), breaks.clone(), form.guard, spelling)) {
                    texts.push(text);
                    keys.push(Key { form: at, spelling, breaks });
                }
            }
        }
        let folded =
            fold::automaton(texts.iter().map(String::as_str)).ok_or(PlanError::TooLarge)?;
        let builder = &mut AhoCorasick::builder();
        builder.ascii_case_insensitive(true).kind(Some(AhoCorasickKind::ContiguousNFA));
        let exact = builder.build(exact).map_err(|_| PlanError::TooLarge)?;
        let pictures = rows.iter().enumerate().filter(|(_, row)| row.kind == EntityKind::Image);
        let areas = rows.iter().enumerate();
        let areas =
            areas.filter(|(_, row)| row.kind == EntityKind::Area && row.action != Action::Keep);
        Ok(Self {
            areas: areas
                .filter_map(|(at, row)| Some((at, PlannedArea::parse(&row.value)?)))
                .collect(),
            pictures: pictures.map(|(at, row)| (row.value.clone(), at)).collect(),
            rows,
            forms,
            folded,
            keys,
            exact,
            exact_forms,
            allowance: scanner.allowance.clone(),
            spots: None,
        })
    }

    /// A replacer of some passages of this plan.
    pub(crate) fn rewording(&self, spots: Spots, scanner: &Scanner) -> Result<Self, PlanError> {
        Ok(Self { rows: self.rows.clone(), spots: Some(spots), ..Self::new(Vec::new(), scanner)? })
    }

    /// The passages that are to go in the copy of an original.
    pub(crate) fn passages_in(&self, original: &str) -> Vec<usize> {
        let goes = |row: &Row| {
            row.is_passage() && row.action != Action::Keep && row.place().is_in(original)
        };
        (0..self.rows.len()).filter(|at| goes(&self.rows[*at])).collect()
    }

    /// Where a copy's text still has a term or an accepted suggestion, with its row.
    pub(super) fn leftovers(&self, text: &str) -> Vec<(Range<usize>, usize)> {
        let is_decision = |row: &Row| {
            !row.is_passage()
                && (row.is_accepted() || row.kind == EntityKind::Term && row.action != Action::Keep)
        };
        if !self.rows.iter().any(is_decision) {
            return Vec::new();
        }
        let mut found = self.matches(text);
        // Words that meet only at the edges of two cells or paragraphs are no name.
        found.retain(|it| {
            let (row, matched) = (&self.rows[it.row], &text[it.range.clone()]);
            is_decision(row)
                && self.forms[it.form].1.is_whole
                && !matched.contains('\t')
                && (!matched.contains('\n') || row.kind == EntityKind::Term && row.party.is_empty())
        });
        found.into_iter().map(|it| (it.range, it.row)).collect()
    }

    /// Whether a number may have to be replaced by how its cell displays it.
    pub(crate) fn has_displayed_numbers(&self) -> bool {
        let is_figure =
            |row: &Row| row.kind == EntityKind::Term && row.value.contains(char::is_numeric);
        self.spots.is_some()
            || self.rows.iter().any(|row| row.action != Action::Keep && is_figure(row))
    }

    /// The row of the first value in a text that must not stay.
    pub(super) fn first_in(&self, text: &str) -> Option<usize> {
        let must_go = |it: &Match| self.rows[it.row].action != Action::Keep && !it.guard.is_weak();
        self.matches(text).into_iter().find(must_go).map(|found| found.row)
    }

    /// The parts of a text around the values that must not stay, without punctuation at their ends.
    pub(super) fn rest_of<'t>(&self, text: &'t str) -> Vec<&'t str> {
        let (mut parts, mut start) = (Vec::new(), 0);
        for found in self.matches(text).iter().filter(|it| self.rows[it.row].action != Action::Keep)
        {
            parts.push(&text[start..found.range.start]);
            start = found.range.end;
        }
        parts.push(&text[start..]);
        let is_gap = |c: char| c.is_whitespace() || ".,;:()-'’\"“”".contains(c);
        parts
            .into_iter()
            .map(|part| part.trim_matches(is_gap))
            .filter(|part| !part.is_empty())
            .collect()
    }

    /// The matches in a text, kept values among them, in order. Of overlapping ones the longest counts.
    pub(super) fn matches(&self, text: &str) -> Vec<Match> {
        self.matches_among(text, |_| true)
    }

    /// As [`Self::matches`]. A match that is no candidate does not hide the shorter ones inside it.
    pub(super) fn matches_among(
        &self,
        text: &str,
        is_candidate: impl Fn(&Match) -> bool,
    ) -> Vec<Match> {
        let mut all = Vec::new();
        let allowance = self.allowance.as_deref();
        let is_exceeded = || allowance.is_some_and(super::Allowance::is_exceeded);
        if is_exceeded() {
            return all;
        }
        let mut add = |form: usize, range: Range<usize>, words| {
            let (row, Form { guard, .. }) = &self.forms[form];
            let Row { kind, value, party, .. } = &self.rows[*row];
            // The row for `Acmes` must leave `Acme's` to that for `Acme`.
            let is_possessive = *kind == EntityKind::Term
                && !party.is_empty()
                && party != value
                && !value.contains(['\'', '’'])
                && ["'s", "’s"].iter().any(|it| text[range.clone()].ends_with(it));
            // A person's given name and surname may have a column each.
            let is_coincidence = *kind == EntityKind::Organization
                && crosses_cells(&text[range.clone()], value)
                || (kind.is_name() || *kind == EntityKind::Term)
                    && Around::of(text, range.clone()).is_in_amount()
                    && !value.contains(['$', '€', '£', '¥'])
                    && self.rows[*row].quoted_as().is_none()
                || kind.is_name() && *guard != Guard::Term && is_month_of_date(text, &range);
            if !is_coincidence
                && !is_possessive
                && guard.allows(text, range.clone())
                && allowance.is_none_or(|it| it.allows_match(all.len()))
            {
                all.push(Match { range, row: *row, guard: *guard, form, words });
            }
        };
        for hit in self.exact.find_overlapping_iter(text).take_while(|_| !is_exceeded()) {
            add(self.exact_forms[hit.pattern().as_usize()], hit.range(), Vec::new());
        }
        fold::search(&self.folded, text, |key, range| {
            let key = &self.keys[key];
            if !is_exceeded()
                && key.spelling.allows(&text[range.clone()])
                && !is_across_words(text, range.clone(), key.breaks.len() + 1)
                && let Some(words) = words_in(text, range.clone(), key, &self.forms[key.form].1)
            {
                add(key.form, range, words);
            }
        });
        all.retain(is_candidate);
        self.drop_shields(&mut all);
        self.drop_joined(text, &mut all);
        let is_spelled_otherwise = |it: &Match| match &self.forms[it.form].1.pattern {
            Pattern::Exact(value, _) => *value != text[it.range.clone()],
            _ => true,
        };
        all.sort_by_key(|it| (Reverse(it.range.len()), is_spelled_otherwise(it), it.form));
        let mut chosen: BTreeMap<usize, Match> = BTreeMap::new();
        for found in all {
            let before = chosen.range(..found.range.end).next_back();
            if before.is_none_or(|(_, other)| other.range.end <= found.range.start) {
                chosen.insert(found.range.start, found);
            }
        }
        chosen.into_values().collect()
    }

    /// A name that an address joins to another word, as in `acmeproject`, leaves `Acme Project` to the name's own row.
    fn drop_joined(&self, text: &str, all: &mut Vec<Match>) {
        let is_joined = |it: &Match| {
            let Row { kind, party, value, .. } = &self.rows[it.row];
            *kind == EntityKind::Term
                && !party.is_empty()
                && !value.contains(' ')
                && text[it.range.clone()].contains(' ')
        };
        if all.iter().any(is_joined) {
            let others =
                all.iter().filter(|it| !is_joined(it) && self.rows[it.row].action != Action::Keep);
            let edges = std::collections::HashSet::<usize>::from_iter(
                others.flat_map(|it| [it.range.start, it.range.end]),
            );
            all.retain(|it| {
                !is_joined(it) || !edges.contains(&it.range.start) && !edges.contains(&it.range.end)
            });
        }
    }

    /// A kept value protects the text inside it only if someone decided so, and never a value that reaches beyond it.
    fn drop_shields(&self, all: &mut Vec<Match>) {
        let is_kept = |it: &Match| self.rows[it.row].action == Action::Keep;
        let going = all.iter().filter(|it| !is_kept(it));
        let mut going: Vec<(Range<usize>, bool)> =
            going.map(|it| (it.range.clone(), it.guard.is_weak())).collect();
        going.sort_unstable_by_key(|(range, _)| range.start);
        let longest = going.iter().map(|(range, _)| range.len()).max().unwrap_or(0);
        all.retain(|kept| {
            let Range { start, end } = kept.range;
            let near = &going[..going.partition_point(|(other, _)| other.start < end)];
            let near = near.iter().rev().take_while(|(other, _)| other.start + longest > start);
            let mut overlapping = near.filter(|(other, _)| other.end > start);
            !is_kept(kept)
                || !overlapping.any(|(other, is_weak)| {
                    let reaches_beyond = other.start < start || other.end > end;
                    reaches_beyond && !is_weak || self.rows[kept.row].yields()
                })
        });
    }

    /// The bytes and the row of each value in a text, kept ones too.
    pub(crate) fn occurrences(
        &self,
        text: &str,
        is_candidate: impl Fn(&Range<usize>) -> bool,
    ) -> Vec<(Range<usize>, usize)> {
        let matches = self.matches_among(text, |it| is_candidate(&it.range));
        matches.into_iter().map(|it| (it.range, it.row)).collect()
    }

    /// The boxes on a PDF or image file, each with the position and the value of its row.
    pub(crate) fn areas_on(&self, file: &[u8]) -> Vec<(usize, &str, &PlannedArea)> {
        let id = std::cell::LazyCell::new(|| super::pictures::id(&[file]));
        let own = self.areas.iter().filter(|(_, area)| area.file == *id);
        own.map(|(at, area)| (*at, self.rows[*at].value.as_str(), area)).collect()
    }

    /// The row of a picture, and whether the picture stays.
    pub(crate) fn picture(&self, id: &str) -> Option<(usize, bool)> {
        self.pictures.get(id).map(|at| (*at, self.rows[*at].action == Action::Keep))
    }

    /// The party of the first value in a text that must not stay.
    pub(crate) fn party_in(&self, text: &str) -> Option<&str> {
        self.first_in(text).map(|at| self.rows[at].party.as_str())
    }

    /// The edits for a text, in order and disjoint.
    pub(crate) fn find(&self, text: &str) -> Vec<Edit> {
        if let Some(spots) = &self.spots {
            return spots.find(text);
        }
        let edits = self.edits(text, self.matches(text));
        let Some(view) = crate::read::escapes::address_view(text) else { return edits };
        let decoded = self.edits(&view.text, self.matches(&view.text));
        // These come first, because they know that the `2F` before a name is a slash.
        let decoded = decoded.into_iter().map(|edit| edit.placed(&view, text));
        Edit::disjoint(decoded.chain(edits).collect())
    }

    /// The same for source code. Outside of strings and comments, a name changes only in ways that do not depend on its
    /// surroundings, so that all uses of an identifier stay alike.
    pub(crate) fn find_in_code(&self, text: &str) -> Vec<Edit> {
        if self.spots.is_some() {
            return self.find(text);
        }
        let literals = super::code::literals(text);
        let is_literal = |at: usize| {
            literals
                .get(literals.partition_point(|it| it.end <= at))
                .is_some_and(|it| it.start <= at)
        };
        let is_safe = |it: &Match| {
            !it.guard.is_weak() || it.guard != Guard::InIdentifier && is_literal(it.range.start)
        };
        self.edits(text, self.matches_among(text, is_safe))
    }

    /// The same for the name of a font. Many fonts are named like people, so only organizations count.
    pub(crate) fn find_in_font(&self, name: &str) -> Vec<Edit> {
        let is_own = |it: &Match| {
            matches!(self.rows[it.row].kind, EntityKind::Organization | EntityKind::Term)
                && matches!(it.guard, Guard::Term | Guard::Rare | Guard::Acronym)
        };
        self.edits(name, self.matches_among(name, is_own))
    }

    fn edits(&self, text: &str, matches: Vec<Match>) -> Vec<Edit> {
        let mut edits: Vec<Edit> = Vec::new();
        for found in matches {
            let Row { action, value, .. } = &self.rows[found.row];
            if *action == Action::Keep {
                continue;
            }
            let first = edits.len();
            for (range, with) in self.replacements(text, &found) {
                let growth = with.len().saturating_sub(range.len());
                if self.allowance.as_ref().is_some_and(|it| !it.allows_growth(growth)) {
                    return Vec::new();
                }
                let mut with = Some(with);
                for piece in pieces(text, range, value) {
                    let with = with.take().unwrap_or_default();
                    let is_continuation = edits.len() > first;
                    match edits[first..].last_mut() {
                        Some(last) if matches!(&text[last.range.end..piece.start], "" | " ") => {
                            last.with.push_str(&text[last.range.end..piece.start]);
                            last.with.push_str(&with);
                            last.range.end = piece.end;
                        }
                        _ => {
                            let (row, is_redaction) = (found.row, *action == Action::Redact);
                            edits.push(Edit {
                                range: piece,
                                with,
                                is_redaction,
                                is_continuation,
                                row,
                            });
                        }
                    }
                }
            }
        }
        edits
    }

    fn replacements(&self, text: &str, found: &Match) -> Vec<(Range<usize>, String)> {
        let source = &text[found.range.clone()];
        let is_redaction = self.rows[found.row].action == Action::Redact;
        let is_in_identifier = Around::of(text, found.range.clone()).is_in_identifier();
        let with = match &self.forms[found.form].1.pattern {
            Pattern::Words(pairs) => {
                let replace = |(word, (value, with)): (&Range<usize>, &(String, String))| {
                    let source = &text[word.clone()];
                    let with =
                        if value == with { source.to_owned() } else { cased(source, value, with) };
                    (word.clone(), with)
                };
                return found.words.iter().zip(pairs).map(replace).collect();
            }
            Pattern::Phrase(_, with) if is_redaction && is_in_identifier => {
                with.replace(['[', ']'], "")
            }
            Pattern::Phrase(words, with) if !is_redaction => {
                let is_joined =
                    is_in_identifier || words.len() > 1 && !source.contains(char::is_whitespace);
                let with = cased(source, &words.join(" "), with);
                if is_joined { with.replace(|c: char| !c.is_alphanumeric(), "") } else { with }
            }
            Pattern::Number(value, with)
                if !is_redaction && folded(value).len() == folded(with).len() =>
            {
                let mut digits = with.chars().filter(|c| c.is_alphanumeric());
                let lines = pieces(text, found.range.clone(), value).into_iter();
                let mut next =
                    |c: char| if c.is_alphanumeric() { digits.next().unwrap_or(c) } else { c };
                return lines
                    .map(|line| (line.clone(), text[line].chars().map(&mut next).collect()))
                    .collect();
            }
            Pattern::Phrase(_, with) | Pattern::Number(_, with) | Pattern::Exact(_, with) => {
                with.clone()
            }
        };
        vec![(found.range.clone(), with)]
    }
}

impl Pattern {
    /// The folded text, and where in it each word but the first starts.
    pub(super) fn key(&self, spelling: Spelling) -> (String, Vec<usize>) {
        let words: Vec<&String> = match self {
            Self::Words(pairs) => pairs.iter().map(|(word, _)| word).collect(),
            Self::Phrase(words, _) => words.iter().collect(),
            Self::Number(text, _) | Self::Exact(text, _) => vec![text],
        };
        let (mut key, mut breaks) = (String::new(), Vec::new());
        for word in words {
            if !key.is_empty() {
                breaks.push(key.len());
            }
            key.push_str(&spelling.fold(word));
        }
        (key, breaks)
    }

    /// Whether this may stand between two letters of one word.
    fn allows_inside(&self, gap: &str) -> bool {
        let has_apostrophe = |word: &String| word.contains(['\'', '’']);
        match self {
            Self::Number(value, _) | Self::Exact(value, _) => {
                let is_separator = |c: char| " \u{a0}-()\r\n".contains(c) || value.contains(c);
                gap.chars().count() <= 2 && gap.chars().all(is_separator)
            }
            _ if matches!(gap, "-\n" | "-\r\n") => true,
            _ if !matches!(gap, "'" | "’") => false,
            Self::Words(pairs) => pairs.iter().any(|(word, _)| has_apostrophe(word)),
            Self::Phrase(words, _) => words.iter().any(has_apostrophe),
        }
    }
}

/// The bytes of each word of a match; `None` if its letters are separated otherwise than a name's.
fn words_in(text: &str, range: Range<usize>, key: &Key, form: &Form) -> Option<Vec<Range<usize>>> {
    let mut breaks = key.breaks.iter().peekable();
    let (mut words, mut word, mut offset) = (Vec::new(), range.start..range.start, 0);
    for (at, c) in text[range.clone()].char_indices() {
        let (at, width) = (range.start + at, fold::fold(c).map(char::len_utf8).sum::<usize>());
        if width == 0 {
            if word.end == at && fold::is_inside_word(c) {
                word.end += c.len_utf8();
            }
            continue;
        }
        let gap = &text[word.end..at];
        let is_allowed = if breaks.next_if(|next| **next <= offset).is_some() {
            words.push(std::mem::replace(&mut word, at..at));
            gap.len() <= GAP_BYTES_MAX && gap.chars().filter(|c| !c.is_whitespace()).count() <= 3
        } else {
            gap.is_empty() || form.pattern.allows_inside(gap)
        };
        if !is_allowed && form.guard != Guard::Term {
            return None;
        }
        (offset, word.end) = (offset + width, at + c.len_utf8());
    }
    words.push(word);
    Some(words)
}

/// A range without the line breaks, tabs, delimiters and Markdown's marks in it, which structure the file and have to stay.
fn pieces(text: &str, range: Range<usize>, value: &str) -> Vec<Range<usize>> {
    let is_structure =
        |c: char| c.is_control() || "\"<>|;,:=[]{}*`".contains(c) && !value.contains(c);
    let mut pieces = Vec::new();
    let mut start = range.start;
    for (at, separator) in text[range.clone()].match_indices(is_structure) {
        pieces.push(start..range.start + at);
        start = range.start + at + separator.len();
    }
    pieces.push(start..range.end);
    let is_split = pieces.len() > 1;
    pieces.retain(|piece| !is_split || text[piece.clone()].contains(char::is_alphanumeric));
    pieces
}
