//! Searches files for a plan's values with the scanner's readers: to count them, and to verify a copy.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use super::guard::Around;
use super::plan::{Action, EntityKind};
use super::replacer::{Match, Replacer};
use crate::finding::{Finding, Location, mask, place};
use crate::input::{File, units};
use crate::report::{NotRead, Reason};
use crate::scan::Scanner;
use crate::search::{Hit, What};

/// Attributes that hold the name of a font, or a generated id.
#[rustfmt::skip]
const TECHNICAL_FIELDS: [&str; 13] = [
    "ascii", "cs", "eastAsia", "face", "font", "font-family", "font-name", "guid", "hAnsi", "id",
    "typeface", "uid", "uri",
];

/// What a scanner searches for in place of its rules.
#[derive(Debug)]
pub(crate) struct Probe {
    replacer: Arc<Replacer>,
    /// The longest line around each row's value; `None` when a copy is verified.
    seen: Option<Mutex<BTreeMap<usize, String>>>,
}

impl Probe {
    /// The rule id of a probe's findings, whose value is the row.
    pub(crate) const RULE: &str = "planned";

    pub(super) fn counting(replacer: Arc<Replacer>) -> Arc<Self> {
        Arc::new(Self { replacer, seen: Some(Mutex::default()) })
    }

    pub(crate) fn verifying(replacer: Arc<Replacer>) -> Arc<Self> {
        Arc::new(Self { replacer, seen: None })
    }

    pub(crate) const fn is_counting(&self) -> bool {
        self.seen.is_some()
    }

    pub(crate) fn hits(&self, text: &str) -> Vec<Hit> {
        let is_kept = |found: &Match| self.replacer.rows[found.row].action == Action::Keep;
        // Readers join cells and paragraphs by line breaks; words that meet only there are no name.
        let is_certain =
            |found: &Match| !found.guard.is_weak() && !text[found.range.clone()].contains('\n');
        let is_candidate =
            |found: &Match| self.seen.is_some() || is_kept(found) || is_certain(found);
        let mut matches = self.replacer.matches_among(text, is_candidate);
        if let Some(seen) = &self.seen {
            let mut seen = seen.lock().unwrap_or_else(PoisonError::into_inner);
            for found in &matches {
                let (context, best) = (
                    Around::of(text, found.range.clone()).context(),
                    seen.entry(found.row).or_default(),
                );
                if (context.len(), &context) > (best.len(), &*best) {
                    *best = context;
                }
            }
        } else {
            matches.retain(|found| !is_kept(found));
        }
        let hit = |it: &Match| Hit {
            start: it.range.start,
            end: it.range.end,
            what: What::Planned(it.row),
        };
        matches.iter().map(hit).collect()
    }

    pub(super) fn take_contexts(&self) -> BTreeMap<usize, String> {
        let take = |seen: &Mutex<BTreeMap<usize, String>>| {
            std::mem::take(&mut *seen.lock().unwrap_or_else(PoisonError::into_inner))
        };
        self.seen.as_ref().map(take).unwrap_or_default()
    }

    /// Whether a match in a theme, style or setting may be a font, a program or part of an id, such as `Franklin`.
    pub(crate) fn is_coincidence(&self, row: usize, matched: &str, location: &Location) -> bool {
        let field = location.field.as_deref().unwrap_or_default();
        let part = location.part.as_deref().unwrap_or_default();
        let lists_fonts = ["styles.xml", "fontTable.xml", "sharedStrings.xml"]
            .iter()
            .any(|it| part.ends_with(it));
        // Paragraphs of a master slide are text. Counting must not drop a name that occurs only in a setting either.
        let is_setting =
            self.seen.is_none() && (location.field.is_some() || !part.ends_with(".xml"));
        let is_vendor = matched.to_lowercase().starts_with("microsoft");
        TECHNICAL_FIELDS.contains(&field)
            // Sizes and positions are numbers too.
            || location.field.is_some() && field != "descr" && self.replacer.rows[row].is_figure()
            || lists_fonts && matches!(field, "val" | "name")
            || is_setting
                && self.replacer.rows[row].kind.is_name()
                && (is_vendor || !matched.contains(' '))
    }
}

/// What verifying a copy found.
pub(crate) struct Verdict {
    /// A planned value that remains, and where.
    pub(crate) remains: Option<String>,
    /// Why the file as a whole could not be read.
    pub(crate) unread: Option<Reason>,
}

impl Scanner {
    /// The same scanner, searching for a plan's values only.
    pub(crate) fn probing(&self, probe: Arc<Probe>) -> Self {
        Self {
            probe: Some(probe),
            recognizer: None,
            deny_list: None,
            evidence: None,
            ..self.clone()
        }
    }

    /// Reads a copy with a [`Probe::verifying`].
    pub(crate) fn verify(&self, files: Vec<File<'_>>) -> Verdict {
        let mut verdict = Verdict { remains: None, unread: None };
        let Some(probe) = &self.probe else { return verdict };
        for unit in units(files) {
            let (partial, values) = self.read_unit(unit);
            let is_whole = |it: &&NotRead| {
                let is_all = it.part.as_deref().is_none_or(|part| part == "pixels");
                it.path.len() == 1 && is_all && it.reason.hides_something()
            };
            verdict.unread =
                verdict.unread.or(partial.not_read.iter().find(is_whole).map(|it| it.reason));
            let remains = |finding: &Finding| {
                let row = values.get(&finding.id).filter(|_| finding.rule == Probe::RULE)?;
                let row = probe.replacer.rows.get(row.parse::<usize>().ok()?)?;
                let value = if row.kind == EntityKind::Secret {
                    mask(&row.value)
                } else {
                    row.value.clone()
                };
                let mut places = finding.location.path[1..].to_vec();
                places.extend(Some(place(&finding.location)).filter(|it| !it.is_empty()));
                let at = if places.is_empty() {
                    String::new()
                } else {
                    format!(" ({})", places.join(", "))
                };
                Some(format!("“{value}” remains in it{at}"))
            };
            verdict.remains = verdict.remains.or_else(|| partial.findings.iter().find_map(remains));
        }
        verdict
    }
}
