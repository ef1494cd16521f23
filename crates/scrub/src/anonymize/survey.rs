//! Makes a plan for a set of files.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::io::Read as _;
use std::sync::Arc;

use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

use super::entities::{Entities, ORDINARY_WORD};
use super::forms::split;
use super::plan::{Action, EntityKind, Kept, Plan, PlanError, Row};
use super::probe::{Neighbour, Probe};
use super::replacer::Replacer;
use super::stand_in::StandIns;
use super::vocabulary::{Vocabulary, Word, capitalized};
use crate::finding::{Category, Finding, Location, Severity};
use crate::fold::{self, folded};
use crate::input::{Content, File, units};
use crate::limits::Limits;
use crate::repeats::share_ids;
use crate::report::Report;
use crate::scan::Scanner;

/// Most occurrences in one file that are planned for. The scan of the copy reports any beyond.
const FINDINGS_MAX: usize = 500_000;

impl Scanner {
    /// A plan for files that fit into memory together. It is empty if they hold too many values for one.
    #[must_use]
    pub fn plan(&self, files: Vec<File<'_>>) -> Plan {
        let load = |file: File<'_>| {
            let mut bytes = Vec::new();
            match file.content {
                Content::Bytes(content) => bytes = content.into_owned(),
                Content::Open(open) => {
                    open().ok()?.take(self.limits.whole_bytes_max).read_to_end(&mut bytes).ok()?;
                }
                Content::Link(_) => return None,
            }
            Some((file.name, bytes))
        };
        let loaded: Vec<(String, Vec<u8>)> = files.into_iter().filter_map(load).collect();
        let files = || {
            loaded.iter().map(|(name, bytes)| File::of(name, Cow::Borrowed(&bytes[..]))).collect()
        };
        self.extend_plan(Plan::default(), files).unwrap_or_default()
    }

    /// Adds a row for each value in the files that a plan does not cover yet, fills in empty stand-ins, and counts
    /// again. Earlier rows keep their order and decisions. `files` is called twice.
    ///
    /// # Errors
    /// [`PlanError::TooLarge`].
    pub fn extend_plan<'c>(
        &self,
        plan: Plan,
        files: impl Fn() -> Vec<File<'c>>,
    ) -> Result<Plan, PlanError> {
        let scanner =
            self.clone().with_limits(Limits { findings_max: FINDINGS_MAX, ..self.limits });
        let vocabulary = Vocabulary(self.rules.detector.lexicon());
        let mut entities = Entities::new(vocabulary);
        scanner.each_value(files(), |finding, value| entities.add_finding(finding, value));
        for term in self.deny_list.iter().flat_map(|list| list.terms()) {
            entities.add_term(term);
        }
        let (mut rows, known) = (plan.rows.clone(), plan.rows.len());
        rows.extend(entities.rows(&plan.rows));

        // What is kept by default must not shield a value inside it, as a web address would its company.
        let going = rows.iter().filter(|row| row.action != Action::Keep).cloned().collect();
        let going = Replacer::new(going, self)?;
        let mut added = rows.split_off(known);
        let values: HashSet<&str> = going.rows.iter().map(|row| row.value.as_str()).collect();
        let must_go = |value: &str| values.contains(value) || going.first_in(value).is_some();
        added.retain(|row| row.action != Action::Keep || !must_go(&row.value));
        rows.append(&mut added);

        let probe = Probe::counting(Arc::new(Replacer::new(rows.clone(), self)?));
        rows.iter_mut().for_each(|row| row.count = 0);
        scanner.probing(Arc::clone(&probe)).each_value(files(), |finding, value| {
            let at = value.parse::<usize>().ok().filter(|_| finding.rule == Probe::RULE);
            if let Some(row) = at.and_then(|at| rows.get_mut(at)) {
                row.count += finding.count;
            }
        });
        let seen = probe.take_seen();
        for (at, context) in seen.contexts {
            rows[at].context = context;
        }
        self.keep_ordinary_words(&mut rows, known, seen.uses);
        for Neighbour { row, word, is_before, starts_sentence } in seen.neighbours {
            // The rules often know only one half of a name.
            let is_name = match vocabulary.word(&word) {
                Word::Unknown => {
                    !starts_sentence && (is_before || vocabulary.is_given_name(&rows[row].value))
                }
                Word::Listed if is_before => vocabulary.is_given_name(&word),
                Word::Listed => vocabulary.is_surname(&word),
                Word::Filler | Word::Common => false,
            };
            let Row { value, action, .. } = &mut rows[row];
            if is_name
                && row >= known
                && *action == Action::Replace
                && !value.contains(' ')
                && going.first_in(&word).is_none()
            {
                *value =
                    if is_before { format!("{word} {value}") } else { format!("{value} {word}") };
            }
        }
        let mut added = rows.split_off(known);
        added.retain(|row| row.count > 0);
        rows.append(&mut added);

        let going = Replacer::new(
            rows.iter().filter(|row| row.action != Action::Keep).cloned().collect(),
            self,
        )?;
        StandIns::new(&rows, vocabulary).fill(&mut rows, |text| going.first_in(text).is_some());
        Ok(Plan { rows })
    }

    /// Where the value of each row occurs: its first place in each file, channel, sheet, slide and page, and at most
    /// `limit` of those.
    ///
    /// # Errors
    /// [`PlanError::TooLarge`].
    #[doc(hidden)]
    pub fn places(
        &self,
        plan: &Plan,
        files: Vec<File<'_>>,
        limit: usize,
    ) -> Result<Vec<Vec<Location>>, PlanError> {
        let probe = Probe::counting(Arc::new(Replacer::new(plan.rows.clone(), self)?));
        let mut places: Vec<Vec<Location>> = vec![Vec::new(); plan.rows.len()];
        self.probing(probe).each_value(files, |finding, value| {
            let row = value.parse::<usize>().ok().filter(|_| finding.rule == Probe::RULE);
            let new = &finding.location;
            let is_near = |old: &Location| {
                (&old.path, old.channel, &old.sheet, old.slide, old.page)
                    == (&new.path, new.channel, &new.sheet, new.slide, new.page)
            };
            if let Some(known) = row.and_then(|row| places.get_mut(row))
                && known.len() < limit
                && !known.iter().any(is_near)
            {
                known.push(new.clone());
            }
        });
        Ok(places)
    }

    /// Keeps a word of a name that the files mostly use as an ordinary one, such as `payroll`. A person's name with
    /// such a word is kept whole, unless it has a listed name too.
    fn keep_ordinary_words(
        &self,
        rows: &mut Vec<Row>,
        known: usize,
        uses: BTreeMap<(usize, String), (u64, u64)>,
    ) {
        let vocabulary = Vocabulary(self.rules.detector.lexicon());
        for ((at, word), (ordinary, other)) in uses {
            let row = &mut rows[at];
            let is_listed = self.deny_list.as_ref().is_some_and(|list| list.contains(&row.value));
            if at < known || is_listed || row.action == Action::Keep || ordinary < other.max(2) {
                continue;
            }
            let is_person = row.kind == EntityKind::Person;
            let is_name =
                |word: &str| vocabulary.is_given_name(word) || vocabulary.is_surname(word);
            if is_person && split(&row.value).into_iter().any(is_name) {
                continue;
            }
            if is_person || folded(&row.value) == folded(&word) {
                (row.action, row.reason) = (Action::Keep, ORDINARY_WORD.to_owned());
                continue;
            }
            let kept = Row {
                count: ordinary + other,
                action: Action::Keep,
                reason: ORDINARY_WORD.to_owned(),
                context: row.context.clone(),
                ..Row::new(row.kind, capitalized(&word))
            };
            row.count = row.count.saturating_sub(kept.count).max(1);
            rows.push(kept);
        }
    }

    /// Calls `found` with each finding that has a value, in a fixed order.
    fn each_value(&self, files: Vec<File<'_>>, mut found: impl FnMut(&Finding, &str)) {
        // A batch at a time bounds the findings in memory.
        let mut units = units(files).into_iter().peekable();
        while units.peek().is_some() {
            let batch: Vec<_> = units.by_ref().take(4 * rayon::current_num_threads()).collect();
            let read: Vec<_> = batch.into_par_iter().map(|unit| self.read_unit(unit)).collect();
            for (partial, values) in read {
                for finding in &partial.findings {
                    if let Some(value) = values.get(&finding.id) {
                        found(finding, value);
                    }
                }
            }
        }
    }

    /// Scans files as [`Self::scan_files`] does, and also tells which findings are of values that a plan keeps.
    #[must_use]
    pub fn scan_with_plan(&self, files: Vec<File<'_>>, plan: &Plan) -> (Report, Vec<Kept>) {
        let (report, kept, _) = self.scan_unmasked(files, plan);
        (report, kept)
    }

    /// As [`Self::scan_with_plan`], and also returns the value of each finding that has one, by its ID. The values are for the
    /// files' owner only.
    #[doc(hidden)]
    #[must_use]
    pub fn scan_unmasked(
        &self,
        files: Vec<File<'_>>,
        plan: &Plan,
    ) -> (Report, Vec<Kept>, BTreeMap<String, String>) {
        let rows = plan.rows.iter().enumerate().filter(|(_, row)| row.action == Action::Keep);
        let rows: HashMap<String, usize> = rows.map(|(at, row)| (folded(&row.value), at)).collect();
        let scan = |unit| {
            let (mut partial, values) = self.read_unit(unit);
            partial.findings = share_ids(partial.findings, &values);
            let kept = |finding: &Finding| {
                let is_entity = matches!(
                    finding.category,
                    Category::PersonalData | Category::Secret | Category::DenyList
                );
                let value = values.get(&finding.id).filter(|_| is_entity)?;
                let by_words =
                    || row_of_name(value, &rows).filter(|_| finding.severity < Severity::High);
                let row = rows.get(&folded(value)).copied().or_else(by_words)?;
                Some(Kept {
                    id: finding.id.clone(),
                    file: finding.location.path.first()?.clone(),
                    row,
                })
            };
            let kept: Vec<Kept> = partial.findings.iter().filter_map(kept).collect();
            (partial, (kept, values))
        };
        let (parts, (kept, values)): (Vec<_>, (Vec<_>, Vec<_>)) =
            units(files).into_par_iter().map(scan).unzip();
        let (kept, values) = (kept.into_iter().flatten(), values.into_iter().flatten());
        (Report::of(self, parts), kept.collect(), values.collect())
    }
}

/// The row of a name's last word, if each of its words has a row, titles and initials aside.
fn row_of_name(name: &str, rows: &HashMap<String, usize>) -> Option<usize> {
    let words = fold::words(name).into_iter().map(|range| &name[range]);
    let words = words.filter(|word| word.chars().count() > 1 && !fold::is_title(word));
    let row =
        |word: &str| rows.get(&folded(word.trim_end_matches("'s").trim_end_matches("’s"))).copied();
    words.map(row).collect::<Option<Vec<_>>>()?.pop()
}
