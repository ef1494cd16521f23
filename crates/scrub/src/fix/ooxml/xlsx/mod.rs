//! Workbooks. Hidden sheets, rows and columns are removed unless the work depends on them, and blacked-out cells are
//! emptied. A formula whose source is removed becomes its stored result.

mod groups;
mod others;
mod pivots;
mod sheet;
mod survey;
mod values;

use std::collections::{BTreeMap, BTreeSet};

use super::edit::{Edits, Step, steps};
use super::package::{Cuts, Package};
use crate::finding::Channel;
use crate::fix::office::formula::Dialect;
use crate::fix::office::pixels::erase;
use crate::fix::office::sheet::State;
use crate::fix::office::tally::{Loss, Tally};
use crate::fix::office::workbook::{Cause, Origin, Workbook};
use crate::fix::{Hidden, Job};
use crate::read::office::address::Cell;
use crate::read::ooxml::sheet::Resources;
use crate::read::ooxml::sheet::pivots::Values;
use crate::report::Reason;
pub(super) use values::Replaced;

/// What all parts need to know of the workbook.
#[derive(Default)]
pub(super) struct Book {
    pub(super) model: Workbook,
    pub(super) cuts: Cuts,
    policy: Hidden,
    resources: Resources,
    /// The sheet that a worksheet, table or drawing part belongs to.
    owners: BTreeMap<String, usize>,
    /// The names of table columns, by sheet and header cell.
    headers: BTreeMap<(usize, Cell), String>,
    /// The header cell of each table's first column, by its part.
    tables: BTreeMap<String, Cell>,
    /// Formulas that become their stored results.
    frozen: BTreeMap<(usize, Cell), Cause>,
    /// Shared strings that stay in use.
    used: BTreeSet<usize>,
    /// Values of the cells that stay, if there are pivot tables.
    values: Values,
    /// Regions of images under dark shapes, by part.
    regions: BTreeMap<String, Vec<[f64; 4]>>,
}

impl Book {
    pub(super) fn of(package: &Package, job: &Job, tally: &mut Tally) -> Result<Self, Reason> {
        let mut book = survey::survey(package, job.hidden, tally)?;
        book.resources.is_displayed =
            job.replacer.as_ref().is_some_and(|it| it.has_displayed_numbers());
        book.model.tell(job.hidden, tally);
        Ok(book)
    }

    /// Erases the pixels under dark shapes.
    pub(super) fn erase(&self, package: &mut Package, tally: &mut Tally) {
        for (name, regions) in &self.regions {
            if let Some(image) = erase(package.bytes(name), regions, tally) {
                package.set(name, image);
            }
        }
    }

    fn cause(&self, formula: &str, sheet: Option<usize>) -> Option<Cause> {
        self.model.cause_of(formula, Dialect::Excel, Origin::on(sheet))
    }

    /// Whether the filters of a sheet are cleared.
    fn clears_filters(&self, sheet: usize) -> bool {
        self.policy == Hidden::Unhide && self.model.sheets[sheet].filtered.count() > 0
    }

    pub(super) fn edit(
        &self,
        part: &str,
        root: &str,
        text: &str,
        edits: &mut Edits,
        tally: &mut Tally,
    ) -> Result<(), Reason> {
        let own = self.owners.get(part).copied();
        let is_gone = |formula: &str| self.cause(formula, own).is_some();
        match (root, own) {
            ("workbook", _) => self.edit_workbook(text, edits, tally),
            ("sst", _) => others::strings(text, &self.used, edits, tally),
            ("xml", _) => others::drawing_of_notes(text, edits),
            ("wsDr", _) => others::drawing(text, edits, tally, &is_gone),
            ("table", Some(own)) => others::table(self, own, part, text, edits, tally),
            ("pivotCacheDefinition", _) => pivots::edit_cache(text, &self.values, edits, tally),
            ("chartSpace", _) => {
                tally.lose(Loss::ChartRanges, super::chart::edit(text, edits, &is_gone)?);
                Ok(())
            }
            (_, Some(own)) => sheet::edit(self, own, text, edits, tally),
            (_, None) => Ok(()),
        }
    }

    fn edit_workbook(
        &self,
        text: &str,
        edits: &mut Edits,
        tally: &mut Tally,
    ) -> Result<(), Reason> {
        let (mut sheets, mut names) = (self.model.sheets.iter(), self.model.names.iter());
        // Names count the sheets that stay.
        let kept: Vec<usize> = (0..self.model.sheets.len())
            .filter(|at| !self.model.sheets[*at].is_removed())
            .collect();
        let unhides = self.policy == Hidden::Unhide;
        let mut paths: Vec<(usize, bool)> = Vec::new();
        steps(text, |step| match step {
            Step::Open(element, at) => {
                paths.push((at, false));
                match element.name() {
                    "fileSharing" => drop_counted(edits, tally, at, Channel::Author),
                    "customWorkbookViews" => drop_counted(edits, tally, at, Channel::Author),
                    "revisionPtr" => drop_counted(edits, tally, at, Channel::RevisionId),
                    "fileRecoveryPr" | "extLst" | "webPublishing" | "webPublishObjects"
                    | "smartTagPr" | "smartTagTypes" => edits.drop(at),
                    "absPath" => {
                        drop_counted(edits, tally, at, Channel::Property);
                        paths.iter_mut().for_each(|path| path.1 = true);
                    }
                    "workbookView" if kept.len() < self.model.sheets.len() => {
                        edits.attribute(at, "activeTab", None);
                        edits.attribute(at, "firstSheet", None);
                    }
                    // Subtotals skip hidden rows.
                    "calcPr" if unhides => edits.attribute(at, "fullCalcOnLoad", Some("1")),
                    "sheet" => match sheets.next().map(|sheet| sheet.state) {
                        Some(State::Visible) => edits.attribute(at, "state", None),
                        Some(State::Kept) if unhides => edits.attribute(at, "state", None),
                        _ => {}
                    },
                    "definedName" => match names.next().map(|name| (name.is_removed(), name.scope))
                    {
                        Some((true, _)) => drop_counted(edits, tally, at, Channel::DefinedName),
                        Some((false, Some(sheet))) => {
                            let index = kept.partition_point(|kept| *kept < sheet);
                            edits.attribute(at, "localSheetId", Some(&index.to_string()));
                        }
                        _ => {}
                    },
                    _ => {}
                }
            }
            Step::Close("AlternateContent", span) if paths.pop().is_some_and(|path| path.1) => {
                edits.drop(span.at);
            }
            Step::Close("AlternateContent", _) | Step::Text(_) => {}
            Step::Close(_, _) => drop(paths.pop()),
        })
    }
}

/// Drops an element and counts it.
fn drop_counted(edits: &mut Edits, tally: &mut Tally, at: usize, channel: Channel) {
    edits.drop(at);
    tally.add(channel, 1);
}

/// The header of a table column that was blacked out. Headers have to differ, and cannot be empty.
fn blacked_header(column: u32) -> String {
    "█".repeat(column as usize % 250 + 1)
}
