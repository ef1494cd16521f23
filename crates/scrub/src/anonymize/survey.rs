//! Makes a plan for a set of files.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::io::Read as _;
use std::sync::Arc;

use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

use super::evidence::{Evidence, Seen};
use super::forms::DISTINCT_FROM;
use super::group::{DEPENDENCY, Group};
use super::parties::Parties;
use super::plan::{Action, EntityKind, Kept, Plan, PlanError, Row};
use super::probe::Probe;
use super::remaining::{self, Remaining};
use super::replacer::Replacer;
use super::stand_in::StandIns;
use super::stripped::Stripper;
use super::verdict::Judge;
use super::vocabulary::Vocabulary;
use crate::finding::{Category, Channel, Finding, Location, Severity};
use crate::fold::{self, folded};
use crate::input::{Content, File, units};
use crate::limits::Limits;
use crate::repeats::share_ids;
use crate::report::Report;
use crate::scan::Scanner;

/// A plan, and what else was learned in making it.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Survey {
    /// The plan.
    pub plan: Plan,
    /// A small PNG file of each new picture that could be decoded, by the value of its row.
    pub thumbnails: BTreeMap<String, Vec<u8>>,
    /// Whether the files have stand-ins that the given plan does not know.
    pub has_other_stand_ins: bool,
    /// The English names of the files' other languages.
    pub languages: Vec<&'static str>,
    /// Unusual words and numbers for which the plan had no room.
    pub unlisted: usize,
    /// The names on the deny list that occur in no form.
    pub not_found: Vec<String>,
    pub(crate) places: Places,
    /// The words of stand-ins that the files already have.
    pub(crate) present: BTreeSet<String>,
}

/// Where each value occurs: its first place in each file, channel, sheet, slide and page.
type Places = HashMap<String, Vec<Location>>;

/// Most places that are noted for one value.
const PLACES_MAX: usize = 6;

/// Most suggestions that get a stand-in in advance.
const PROPOSALS_MAX: usize = 1_000;

/// So many suggestions of one column are listed as one.
const COLUMN_FROM: usize = 8;

/// Most occurrences in one file that are planned for. The scan of the copy reports any beyond.
const FINDINGS_MAX: usize = 500_000;

impl Scanner {
    /// A plan for files that fit into memory together. It is empty if they hold too many values for one.
    #[must_use]
    pub fn plan(&self, files: Vec<File<'_>>) -> Plan {
        let loaded: Vec<(String, Vec<u8>)> =
            files.into_iter().filter_map(|file| self.load(file)).collect();
        let files = || {
            loaded.iter().map(|(name, bytes)| File::of(name, Cow::Borrowed(&bytes[..]))).collect()
        };
        self.extend_plan(Plan::default(), files).unwrap_or_default()
    }

    /// Adds a row for each value in the files that a plan does not cover yet, fills in empty stand-ins, and counts
    /// again. Earlier rows keep their order and decisions. `files` is called up to three times.
    ///
    /// # Errors
    /// [`PlanError::TooLarge`].
    pub fn extend_plan<'c>(
        &self,
        plan: Plan,
        files: impl Fn() -> Vec<File<'c>>,
    ) -> Result<Plan, PlanError> {
        self.survey(plan, files).map(|survey| survey.plan)
    }

    /// As [`Self::extend_plan`].
    ///
    /// # Errors
    /// [`PlanError::TooLarge`].
    #[doc(hidden)]
    pub fn survey<'c>(
        &self,
        plan: Plan,
        files: impl Fn() -> Vec<File<'c>>,
    ) -> Result<Survey, PlanError> {
        let scanner =
            self.clone().with_limits(Limits { findings_max: FINDINGS_MAX, ..self.limits });
        let vocabulary = Vocabulary(self.rules.detector.lexicon());
        let stripper = Stripper::new(self)?;
        let (seen, names) = scanner.evidence_in(stripper.files(files()));
        let terms = self.deny_list.iter().flat_map(|list| list.terms_with_roles()).collect();
        let judge = Judge::new(&seen, vocabulary, terms, &names);
        let mut rows = plan.rows;
        for row in &mut rows {
            // Plans of earlier releases kept all but four guesses for this reason.
            let was_capped = row.action == Action::Keep && row.reason == "A weak guess";
            row.is_suggestion = row.is_open() || was_capped;
            // They also had terms for the second reader's passages.
            if row.group() == Some(Group::Passage) {
                row.kind = EntityKind::Passage;
            }
        }
        // A decision to keep an item was made without knowing that the name in it would be listed.
        let listed = self.party_names(self.deny_list.iter().flat_map(|list| list.terms()));
        rows.retain(|row| {
            !(row.is_kept_item() || row.stays_by_default())
                || listed.search(&row.value).iter().all(|it| !it.is_certain)
        });
        let mut parties = Parties::new(&judge, &rows);
        let going = self.going(rows.iter().chain(parties.rows()))?;
        let Remaining { rows: remaining, unlisted } = remaining::list(&seen, vocabulary, &going);
        parties.list(&rows, remaining);
        let mut added = parties.into_rows();

        // What stays by default must not shield a value inside it, nor contradict a new row.
        let values: HashSet<&str> = going.rows.iter().map(|row| row.value.as_str()).collect();
        let must_go = |value: &str| values.contains(value) || going.first_in(value).is_some();
        added.retain(|row| row.action != Action::Keep || !must_go(&row.value));
        let is_dependency = |row: &Row| seen.imports.contains(&row.value);
        rows.retain(|row| {
            row.group().is_none() || row.is_passage() || is_dependency(row) || !must_go(&row.value)
        });
        let planned: HashSet<&str> =
            rows.iter().chain(&added).map(|row| row.value.as_str()).collect();
        let is_foreign = |name: &&String| {
            !judge.is_own(name)
                && !name
                    .split('/')
                    .next()
                    .is_some_and(|top| !top.starts_with('@') && judge.is_own(top))
        };
        // A package that has nothing but a party's name is replaced with the party, or keeping it would keep the name.
        let has_more =
            |name: &str| going.matches(name).iter().all(|it| it.range.len() < name.len());
        let dependencies = seen
            .imports
            .iter()
            .filter(is_foreign)
            .filter(|name| must_go(name) && has_more(name) && !planned.contains(name.as_str()));
        let dependencies: Vec<Row> = dependencies
            .map(|name| Row::new(EntityKind::Term, name.as_str()).suggested(DEPENDENCY))
            .collect();
        let known = rows.len();
        rows.extend(added.into_iter().chain(dependencies));

        let places = scanner.count(&mut rows, stripper.files(files()))?;
        let mut added = rows.split_off(known);
        // A rule may know a short number by a label that the matcher lacks. It must not drop out of the plan unasked.
        for row in added.iter_mut().filter(|row| {
            row.count == 0 && row.kind == EntityKind::Identifier && row.value.len() < DISTINCT_FROM
        }) {
            let usage = seen.tokens.0.get(&(Group::Number, row.value.clone()));
            if let Some(usage) = usage.filter(|_| {
                !going.rows.iter().any(|it| it.value != row.value && it.value.contains(&row.value))
            }) {
                *row = Row {
                    count: usage.count.into(),
                    context: row.value.clone(),
                    ..Row::new(EntityKind::Term, row.value.as_str()).listed_in(Group::Number)
                };
            }
        }
        let found = rows.iter().chain(&added).filter(|row| row.count > 0);
        let found: HashSet<String> =
            found.flat_map(|row| [&row.value, &row.party]).map(|it| folded(it)).collect();
        let terms = self.deny_list.iter().flat_map(|list| list.terms());
        let not_found = terms.filter(|term| {
            !found.contains(&folded(term)) && seen.named.iter().all(|it| it.2 != *term)
        });
        let not_found = not_found.map(str::to_owned).collect();
        added.retain(|row| row.count > 0);
        name_parties(&rows, &mut added);
        join_columns(&seen, &rows, &mut added);
        rows.append(&mut added);
        let going = Arc::new(self.going(rows.iter())?);
        let has_other_stand_ins = seen.stand_ins.iter().any(|word| {
            !rows[..known].iter().any(|row| folded(&row.stand_in).contains(&folded(word)))
        });
        let present = &seen.stand_ins | &seen.taken;
        StandIns::new(&mut rows, vocabulary, &present)
            .fill(&mut rows, |text| going.first_in(text).is_some());
        let illustrated = if seen.illustrated.is_empty() { Vec::new() } else { files() };
        let thumbnails = self.plan_pictures(&mut rows, going, illustrated, &seen.illustrated);
        let (plan, languages) = (Plan { rows }, seen.other_languages());
        Ok(Survey {
            plan,
            thumbnails,
            has_other_stand_ins,
            languages,
            unlisted,
            not_found,
            places,
            present,
        })
    }

    /// For each row, the stand-in that it would get if it is a listed item and were replaced. A page can then show the decision
    /// before the copies are made again.
    pub(crate) fn proposals(
        &self,
        plan: &Plan,
        present: &BTreeSet<String>,
    ) -> Result<Vec<String>, PlanError> {
        let (mut rows, going) = (plan.rows.clone(), self.going(plan.rows.iter())?);
        let is_item = |row: &Row| row.count > 0 && (row.is_open() || row.is_kept_item());
        let open = rows.iter_mut().filter(|row| is_item(row));
        open.take(PROPOSALS_MAX).for_each(|row| row.action = Action::Replace);
        StandIns::new(&mut rows, Vocabulary(self.rules.detector.lexicon()), present)
            .fill(&mut rows, |text| going.first_in(text).is_some());
        let proposal =
            |(row, given): (Row, &Row)| if is_item(given) { row.stand_in } else { String::new() };
        Ok(rows.into_iter().zip(&plan.rows).map(proposal).collect())
    }

    pub(super) fn load(&self, file: File<'_>) -> Option<(String, Vec<u8>)> {
        let mut bytes = Vec::new();
        match file.content {
            Content::Bytes(content) => bytes = content.into_owned(),
            Content::Open(open) => {
                open().ok()?.take(self.limits.whole_bytes_max).read_to_end(&mut bytes).ok()?;
            }
            Content::Link(_) => return None,
        }
        Some((file.name, bytes))
    }

    /// What the files say, and their names.
    fn evidence_in(&self, files: Vec<File<'_>>) -> (Seen, Vec<String>) {
        let listed = self.party_names(self.deny_list.iter().flat_map(|list| list.terms()));
        let (evidence, mut values) = (Arc::new(Evidence::new(listed)), Seen::default());
        let (names, vocabulary) = (
            files.iter().map(|file| file.name.clone()).collect(),
            Vocabulary(self.rules.detector.lexicon()),
        );
        let observing = Self { evidence: Some(Arc::clone(&evidence)), ..self.clone() };
        observing.each_value(files, |finding, value| values.finding(vocabulary, finding, value));
        let mut seen = evidence.take();
        seen.merge(values);
        seen.settle_language();
        (seen, names)
    }

    /// Finds the values that do not stay.
    fn going<'r>(&self, rows: impl Iterator<Item = &'r Row>) -> Result<Replacer, PlanError> {
        Replacer::new(rows.filter(|row| row.action != Action::Keep).cloned().collect(), self)
    }

    /// Sets each row's count and context.
    fn count(&self, rows: &mut [Row], files: Vec<File<'_>>) -> Result<Places, PlanError> {
        let mut places = Places::new();
        let probe = Probe::counting(Arc::new(Replacer::new(rows.to_vec(), self)?));
        // Passages are counted in the finished copies.
        rows.iter_mut().filter(|row| !row.is_passage()).for_each(|row| row.count = 0);
        let listed: HashSet<&str> = self.deny_list.iter().flat_map(|list| list.terms()).collect();
        self.probing(Arc::clone(&probe)).each_value(files, |finding, value| {
            let at = value.parse::<usize>().ok().filter(|_| finding.rule == Probe::RULE);
            if let Some(row) = at.and_then(|at| rows.get_mut(at)).filter(|row| {
                is_counted(row, listed.contains(row.value.as_str()), &finding.location)
            }) {
                row.count += finding.count;
                let (known, new) =
                    (places.entry(row.value.clone()).or_default(), &finding.location);
                let is_near = |old: &Location| {
                    (&old.path, old.channel, &old.sheet, old.slide, old.page)
                        == (&new.path, new.channel, &new.sheet, new.slide, new.page)
                };
                if known.len() < PLACES_MAX && !known.iter().any(is_near) {
                    known.push(new.clone());
                }
            }
        });
        for (at, context) in probe.take_contexts() {
            rows[at].context = context;
        }
        Ok(places)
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
                let by_login = || {
                    let at = *rows.get(&folded(value.split_once('@')?.0))?;
                    (plan.rows[at].value.ends_with('@') && value.starts_with(&plan.rows[at].value))
                        .then_some(at)
                };
                let row = rows.get(&folded(value)).copied().or_else(by_words).or_else(by_login)?;
                if plan.rows[row].group().is_some() && finding.severity >= Severity::High {
                    return None;
                }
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

/// Nobody needs to decide about a guess in a file's markup, where fonts and styles are named after people.
fn is_counted(row: &Row, is_listed: bool, location: &Location) -> bool {
    location.channel != Channel::OtherPart
        || location.field.as_deref() == Some("descr")
        || row.action != Action::Keep && (row.kind != EntityKind::Person || is_listed)
}

/// Makes one decision of the suggestions that a column has, if they are many.
fn join_columns(seen: &Seen, known: &[Row], added: &mut [Row]) {
    let mut columns: BTreeMap<&str, Vec<&mut Row>> = BTreeMap::new();
    for row in added.iter_mut().filter(|row| row.is_open() && row.reason != DEPENDENCY) {
        if let Some(column) = seen.column_of(&row.value) {
            columns.entry(column).or_default().push(row);
        }
    }
    let open: HashSet<&str> =
        known.iter().filter(|row| row.is_open()).map(|row| row.column.as_str()).collect();
    for (column, rows) in columns {
        if rows.len() >= COLUMN_FROM || open.contains(column) {
            rows.into_iter().for_each(|row| column.clone_into(&mut row.column));
        }
    }
}

/// Names each new party after one of its rows. The name under which it was found may occur nowhere by itself.
fn name_parties(known: &[Row], added: &mut [Row]) {
    let values: HashSet<String> =
        known.iter().chain(&*added).map(|row| row.value.clone()).collect();
    let mut renamed: HashMap<String, String> = HashMap::new();
    for row in added.iter_mut().filter(|row| !row.party.is_empty() && !values.contains(&row.party))
    {
        row.party = renamed.entry(row.party.clone()).or_insert_with(|| row.value.clone()).clone();
    }
    // What joins a party that the user has decided about follows that decision.
    let decided: HashMap<&str, &Row> = known
        .iter()
        .filter(|row| !row.is_suggestion)
        .map(|row| (row.value.as_str(), row))
        .collect();
    for row in added.iter_mut().filter(|row| row.action == Action::Replace) {
        if let Some(main) = decided
            .get(row.party.as_str())
            .filter(|main| main.is_main() && main.action != Action::Replace)
        {
            (row.action, row.reason) = (main.action, main.reason.clone());
        }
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
