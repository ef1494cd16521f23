//! What a copy of a document loses, keeps hidden or changes, and how the user is told.

use std::collections::BTreeMap;

use super::workbook::Cause;
use crate::finding::Channel;
use crate::fix::{Effect, Job};

/// Names that one note lists.
const NAMES_MAX: usize = 8;

/// Something to tell the user, with a count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loss {
    Uncached,
    Blackouts,
    LooseShapes,
    Formulas(Cause),
    Sheets,
    Rows,
    Columns,
    Redacted,
    Paragraphs,
    Pixels,
    Names,
    Rules,
    Links,
    ChartRanges,
    Pivots,
    Slicers,
    Connections,
    Macros,
    Objects,
    Previews,
    ChartData,
    Controls,
    Slides,
    SpeakerNotes,
    Animations,
    PivotsRefreshed,
    Lookups,
    TextFunctions,
    Numbers,
    Results,
    Indirect,
    SheetsShown,
    RowsShown,
    ColumnsShown,
    FilteredShown,
    SheetsKept,
    RowsKept,
    ColumnsKept,
    FilteredKept,
}

impl Loss {
    /// The effect, the code and the sentence. `{noun}` stands for the count with a noun that takes `s` in the plural.
    #[rustfmt::skip]
    const fn wording(self) -> (Effect, &'static str, &'static str) {
        use Effect::{Changed, Kept, Lost, Refused};
        match self {
            Self::Uncached => (Refused, "formulas-without-results", "Removing hidden or blacked-out cells would leave {formula} without a result, because none is stored. Open and save the workbook in a spreadsheet program first."),
            Self::Blackouts => (Refused, "blackout-would-fail", "The copy would show cells that are blacked out by {conditional format}, whose source cannot stay. Delete the contents of those cells first."),
            Self::LooseShapes => (Refused, "covered-text-unknown", "The words under {shape} cannot be identified, because the shape is fixed to the page, far from its paragraph or among columns. Delete the shape and the words under it, or export the document as a PDF and use that."),
            Self::Formulas(Cause::Hidden) => (Lost, "formulas-lost", "Replaced {formula} that read removed hidden cells with stored results. Use --hidden keep to keep formulas."),
            Self::Formulas(Cause::Redacted) => (Lost, "formulas-lost", "Replaced {formula} that read blacked-out cells with stored results, which may reveal those cells."),
            Self::Formulas(Cause::External) => (Lost, "formulas-lost", "Replaced {formula} that read other workbooks with stored results."),
            Self::Formulas(Cause::Feature) => (Lost, "formulas-lost", "Replaced {formula} that needed a removed pivot table or macro with stored results."),
            Self::Sheets => (Lost, "sheets-removed", "Removed {hidden sheet}."),
            Self::Rows => (Lost, "rows-removed", "Emptied {hidden row}."),
            Self::Columns => (Lost, "columns-removed", "Emptied {hidden column}."),
            Self::Redacted => (Lost, "cells-redacted", "Emptied {cell} under a black fill or a shape."),
            Self::Paragraphs => (Lost, "paragraphs-redacted", "Blacked out the whole of {paragraph} that a shape covered in whole or in part."),
            Self::Pixels => (Changed, "pixels-removed", "Erased the covered or cropped pixels of {image}."),
            Self::Names => (Lost, "names-removed", "Removed {defined name}: hidden and unused, broken, or referring to something that was removed."),
            Self::Rules => (Lost, "rules-removed", "Removed {validation or formatting rule} whose source was removed."),
            Self::Links => (Lost, "links-removed", "Removed {link} to other files or to removed cells."),
            Self::ChartRanges => (Lost, "chart-ranges-lost", "Replaced {chart range} with fixed values, because the source was removed."),
            Self::Pivots => (Lost, "pivot-tables-lost", "Turned {pivot table} into plain cells, because the source is not in the copy."),
            Self::Slicers => (Lost, "slicers-removed", "Removed {slicer}, timelines included."),
            Self::Connections => (Lost, "connections-removed", "Removed {data connection}. The data can no longer be refreshed."),
            Self::Macros => (Lost, "macros-removed", "Removed the macros. Buttons and formulas that call them no longer work."),
            Self::Objects => (Lost, "objects-removed", "Removed {embedded object}. Preview images stay where possible."),
            Self::Previews => (Lost, "previews-removed", "Removed {drawing or preview image} in which planned values cannot be replaced."),
            Self::ChartData => (Lost, "chart-data-removed", "Removed the data workbook of {chart}. The charts look the same, but their data cannot be edited."),
            Self::Controls => (Lost, "controls-removed", "Removed {ActiveX control}."),
            Self::Slides => (Lost, "slides-removed", "Removed {hidden slide}."),
            Self::SpeakerNotes => (Lost, "speaker-notes-removed", "Removed the speaker notes of {slide}."),
            Self::Animations => (Lost, "animations-removed", "Removed the animations of {slide} that animated a hidden shape."),
            Self::PivotsRefreshed => (Changed, "pivot-tables-refresh", "Emptied {pivot cache}. Pivot tables refresh when the copy is opened."),
            Self::Lookups => (Changed, "approximate-lookups", "Check {approximate-match lookup} over replaced keys: the keys may no longer be sorted, which changes the results."),
            Self::TextFunctions => (Changed, "text-functions", "Check {formula} depending on the spelling or length of replaced text: the results may change."),
            Self::Numbers => (Changed, "numbers-replaced", "Check {formula} reading a replaced number or date: the results may change, and stored ones may reveal the original."),
            Self::Results => (Changed, "results-replaced", "Replaced the result of {formula} whose inputs stay, so it can be calculated again. Replace the inputs too."),
            Self::Indirect => (Changed, "indirect-references", "Check formulas with INDIRECT or OFFSET: they may build references to {renamed sheet}."),
            Self::SheetsShown => (Changed, "sheets-unhidden", "Unhid {sheet} that the work depends on."),
            Self::RowsShown => (Changed, "rows-unhidden", "Unhid {row} that the work depends on."),
            Self::ColumnsShown => (Changed, "columns-unhidden", "Unhid {column} that the work depends on."),
            Self::FilteredShown => (Changed, "filters-cleared", "Cleared the filters that hid {row}. Subtotals now include them."),
            Self::SheetsKept => (Kept, "sheets-kept", "Kept {hidden sheet} that the work depends on. Check the contents, or use --hidden unhide or --hidden remove."),
            Self::RowsKept => (Kept, "rows-kept", "Kept {hidden row} that the work depends on."),
            Self::ColumnsKept => (Kept, "columns-kept", "Kept {hidden column} that the work depends on."),
            Self::FilteredKept => (Kept, "filtered-rows-kept", "Kept {filtered-out row}. Use --hidden unhide to show them, or --hidden remove."),
        }
    }
}

/// The record of one document.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    /// What was removed from the current part.
    removed: BTreeMap<Channel, u64>,
    losses: BTreeMap<Loss, (u64, Vec<String>)>,
}

impl Tally {
    pub(crate) fn add(&mut self, channel: Channel, count: u64) {
        *self.removed.entry(channel).or_default() += count;
    }

    pub(crate) fn lose(&mut self, loss: Loss, count: u64) {
        if count > 0 {
            self.losses.entry(loss).or_default().0 += count;
        }
    }

    pub(crate) fn lose_named(&mut self, loss: Loss, name: &str) {
        let (count, names) = self.losses.entry(loss).or_default();
        *count += 1;
        match names.len() {
            0..NAMES_MAX => names.push(format!("“{name}”")),
            NAMES_MAX => names.push("…".to_owned()),
            _ => {}
        }
    }

    /// Records a formula that becomes its stored result. Without one, only a link to another workbook may go.
    pub(crate) fn lose_formula(&mut self, cause: Cause, has_result: bool) {
        let is_known = has_result || cause == Cause::External;
        self.lose(if is_known { Loss::Formulas(cause) } else { Loss::Uncached }, 1);
    }

    /// Hands what was removed from a part to the job.
    pub(crate) fn end_part(&mut self, job: &mut Job, path: &[String], part: Option<&str>) {
        for (channel, count) in std::mem::take(&mut self.removed) {
            job.removed(path, part, channel, count);
        }
    }

    pub(crate) fn tell(self, job: &mut Job, path: &[String]) {
        for (loss, (count, names)) in self.losses {
            let (effect, code, sentence) = loss.wording();
            job.note(path, effect, code, fill(sentence, count, &names));
        }
    }
}

fn fill(sentence: &str, count: u64, names: &[String]) -> String {
    let parts =
        sentence.split_once('{').and_then(|(start, rest)| Some((start, rest.split_once('}')?)));
    let Some((start, (noun, end))) = parts else { return sentence.to_owned() };
    let plural = if count == 1 { "" } else { "s" };
    let names = if names.is_empty() { String::new() } else { format!(" ({})", names.join(", ")) };
    format!("{start}{count} {noun}{plural}{names}{end}")
}
