//! What the view highlights in a text.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::ops::Range;

use aho_corasick::{AhoCorasick, MatchKind};
use serde::Serialize;

use crate::anonymize::passages::quotes::occurrences;
use crate::anonymize::{Action, EntityKind, Plan, PlanError, Replacer, Row};
use crate::block::Block;
use crate::browser::is_stand_in_rule;
use crate::finding::{Channel, Severity};
use crate::scan::Scanner;
use crate::search::What;

/// Who looks at which file.
#[derive(Clone, Copy)]
pub enum Highlights<'p> {
    /// The contractor, at an original: the plan's values, and findings that no plan covers.
    Original(&'p Plan),
    /// The contractor, at a copy: the same, with the stand-ins in the place of the values.
    Copy(&'p Plan),
    /// A reviewer: every finding, and the stand-ins that the anonymizer invents.
    Findings,
    /// The same, with the stand-ins that the contractor's anonymizer reported.
    FindingsAndStandIns(&'p [String]),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub(super) enum Subject {
    /// By its ID.
    Row {
        row: String,
    },
    Finding {
        finding: String,
        severity: Severity,
    },
    Hidden {
        hidden: Channel,
    },
    /// For a reviewer, who has no plan.
    StandIn {
        #[serde(rename = "isStandIn")]
        is_stand_in: bool,
    },
}

#[derive(Debug, Serialize)]
pub(super) struct Mark {
    #[serde(flatten)]
    subject: Subject,
    /// How many items have it.
    pub(super) count: u32,
}

/// Marked bytes of a text.
pub(super) struct Span {
    pub(super) range: Range<usize>,
    pub(super) mark: u32,
    /// Whether it matters even in styles and settings, where many words look like names.
    pub(super) is_certain: bool,
}

pub(super) struct Marker<'s> {
    scanner: &'s Scanner,
    plan: Option<(&'s Plan, Replacer)>,
    stand_ins: Option<AhoCorasick>,
    pub(super) marks: Vec<Mark>,
    positions: HashMap<Subject, u32>,
}

impl<'s> Marker<'s> {
    pub(super) fn new(scanner: &'s Scanner, highlights: Highlights<'s>) -> Result<Self, PlanError> {
        let in_copy = |row: &Row| match row.action {
            Action::Replace if !row.stand_in.is_empty() => {
                Row { value: row.stand_in.clone(), ..row.clone() }
            }
            _ => row.clone(),
        };
        let plan = match highlights {
            Highlights::Original(plan) => Some((plan, Replacer::new(plan.rows.clone(), scanner)?)),
            Highlights::Copy(plan) => {
                Some((plan, Replacer::new(plan.rows.iter().map(in_copy).collect(), scanner)?))
            }
            Highlights::Findings | Highlights::FindingsAndStandIns(_) => None,
        };
        let stand_ins = match highlights {
            Highlights::FindingsAndStandIns(all) => AhoCorasick::builder()
                .match_kind(MatchKind::LeftmostLongest)
                .build(all.iter().filter(|it| !it.is_empty()))
                .ok(),
            _ => None,
        };
        Ok(Self { scanner, plan, stand_ins, marks: Vec::new(), positions: HashMap::new() })
    }

    pub(super) fn mark(&mut self, subject: Subject) -> u32 {
        *self.positions.entry(subject).or_insert_with_key(|subject| {
            self.marks.push(Mark { subject: subject.clone(), count: 0 });
            self.marks.len() as u32 - 1
        })
    }

    /// The mark of an image, if the plan has a row for it.
    pub(super) fn image(&mut self, id: &str) -> Option<u32> {
        self.plan.as_ref()?.1.picture(id)?;
        Some(self.mark(Subject::Row { row: id.to_owned() }))
    }

    /// The marks of a text, in order and disjoint. `block` is given if the text is that block's.
    pub(super) fn spans(&mut self, text: &str, block: Option<&Block>) -> Vec<Span> {
        // Of overlapping candidates, the highest rank is shown: passages, other rows of the plan, findings by severity, then stand-ins.
        let mut candidates: Vec<(u8, Range<usize>, Subject, bool)> = Vec::new();
        if let Some((plan, replacer)) = &self.plan {
            let is_whole = |range: &Range<usize>| block.is_none_or(|it| it.is_in_one_piece(range));
            for (range, at) in replacer.occurrences(text, is_whole) {
                let Row { value, action, kind, .. } = &plan.rows[at];
                let is_certain = *action != Action::Keep && *kind != EntityKind::Person;
                candidates.push((
                    u8::MAX - 1,
                    range,
                    Subject::Row { row: value.clone() },
                    is_certain,
                ));
            }
            // In a copy, the replacer's rows have the wordings in place of the quotes.
            let passages = plan.rows.iter().zip(&replacer.rows).filter(|(row, _)| row.is_passage());
            let (rows, quotes): (Vec<&Row>, Vec<&str>) =
                passages.map(|(row, shown)| (row, shown.value.as_str())).unzip();
            let found = (!rows.is_empty()).then(|| occurrences(&quotes, text));
            for (row, found) in rows.into_iter().zip(found.unwrap_or_default()) {
                let subject = Subject::Row { row: row.id().into_owned() };
                let places = row.place().choose(text, found);
                candidates.extend(
                    places.into_iter().map(|range| (u8::MAX, range, subject.clone(), true)),
                );
            }
        }
        let mut hits = self.scanner.hits(text);
        match block {
            Some(block) => crate::detect::columns::add_to(self.scanner, block, &mut hits),
            None => {
                crate::read::escapes::add(self.scanner, text, &(0..text.len()), false, &mut hits)
            }
        }
        if self.plan.is_none() {
            let lexicon = crate::anonymize::Vocabulary(self.scanner.rules.detector.lexicon());
            let is_stand_in = |what: What| match what {
                What::Rule(at) => is_stand_in_rule(&self.scanner.rules.rules[at].id),
                other => other == What::StandIn,
            };
            let by_rule =
                hits.iter().filter(|hit| is_stand_in(hit.what)).map(|hit| hit.start..hit.end);
            let reported =
                self.stand_ins.iter().flat_map(|it| it.find_iter(text)).map(|it| it.range());
            let reported = reported.filter(|it| {
                !text[..it.start].ends_with(char::is_alphanumeric)
                    && !text[it.end..].starts_with(char::is_alphanumeric)
            });
            let stand_ins =
                reported.chain(by_rule).chain(crate::anonymize::stand_in::names_in(lexicon, text));
            candidates.extend(
                stand_ins.map(|range| (0, range, Subject::StandIn { is_stand_in: true }, false)),
            );
        }
        for hit in hits {
            let What::Rule(at) = hit.what else { continue };
            let (rule, range) = (&self.scanner.rules.rules[at], hit.start..hit.end);
            let is_certain = rule.severity >= Severity::High;
            let matters = self.plan.is_none() || rule.severity > Severity::Low;
            let is_function = block.is_some_and(|it| it.is_function_name(range.clone()));
            let lexicon = crate::anonymize::Vocabulary(self.scanner.rules.detector.lexicon());
            let is_stand_in = is_stand_in_rule(&rule.id)
                || crate::anonymize::stand_in::covers(
                    lexicon,
                    rule,
                    &text[range.clone()],
                    0..range.len(),
                );
            if matters && !is_function && !is_stand_in {
                let subject =
                    Subject::Finding { finding: rule.why.clone(), severity: rule.severity };
                candidates.push((rule.severity as u8 + 1, range, subject, is_certain));
            }
        }
        candidates.sort_by_key(|(rank, range, ..)| (Reverse(*rank), range.start));
        let mut spans: BTreeMap<usize, Span> = BTreeMap::new();
        for (_, range, subject, is_certain) in candidates {
            let before = spans.range(..range.end).next_back();
            if before.is_none_or(|(_, other)| other.range.end <= range.start) {
                spans.insert(range.start, Span { range, mark: self.mark(subject), is_certain });
            }
        }
        spans.into_values().collect()
    }
}

/// The spans that overlap a range.
pub(super) fn within<'s>(spans: &'s [Span], range: &Range<usize>) -> &'s [Span] {
    let rest = &spans[spans.partition_point(|span| span.range.end <= range.start)..];
    &rest[..rest.partition_point(|span| span.range.start < range.end)]
}
