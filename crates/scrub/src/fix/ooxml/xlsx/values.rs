//! Anonymizes what a sheet stores without text: numbers and dates.

use std::collections::BTreeMap;

use super::Book;
use super::groups::{Group, Groups, quoted};
use crate::anonymize::Edit;
use crate::fix::Job;
use crate::fix::office::rename::{Renamer, as_number, whole};
use crate::fix::office::workbook::Changes;
use crate::fix::ooxml::edit::{Edits, Step, apply, escaped, steps};
use crate::read::ooxml::sheet::Resources;
use crate::read::ooxml::sheet::cursor::{Cursor, ValueType};
use crate::read::ooxml::sheet::numbers::{NumberFormat, day_of, serial};
use crate::report::Reason;

/// The current cell, with the numbers of its elements.
#[derive(Default)]
pub(super) struct Located {
    pub(super) cursor: Cursor,
    pub(super) element: usize,
    pub(super) formula: Option<usize>,
    /// Its value and its inline string.
    pub(super) content: Vec<usize>,
    pub(super) prefix: String,
    /// Of its formula, if it has one.
    pub(super) group: Group,
}

impl Located {
    /// Returns whether a step completes a cell with content.
    pub(super) fn step(&mut self, step: &Step<'_>, resources: &Resources) -> bool {
        match step {
            Step::Open(element, at) => {
                self.cursor.open(element, &resources.colours, |_, _| {});
                match element.name() {
                    "c" => {
                        (self.element, self.formula) = (*at, None);
                        self.content.clear();
                        element.full_name().trim_end_matches('c').clone_into(&mut self.prefix);
                    }
                    "f" => (self.formula, self.group) = (Some(*at), Group::of(element)),
                    "v" | "is" => self.content.push(*at),
                    _ => {}
                }
                false
            }
            Step::Text(piece) => {
                self.cursor.text(piece);
                false
            }
            Step::Close(name, _) => self.cursor.close(name),
        }
    }

    /// Gives the cell a text instead of its value.
    pub(super) fn set_text(&self, edits: &mut Edits, text: &str) {
        let (prefix, text) = (&self.prefix, escaped(text));
        let Some((first, others)) = self.content.split_first() else { return };
        others.iter().for_each(|at| edits.drop(*at));
        let (kind, content) = if self.formula.is_some_and(|at| !edits.drops(at)) {
            ("str", format!("<{prefix}v>{text}</{prefix}v>"))
        } else {
            (
                "inlineStr",
                format!(
                    "<{prefix}is><{prefix}t xml:space=\"preserve\">{text}</{prefix}t></{prefix}is>"
                ),
            )
        };
        edits.attribute(self.element, "t", Some(kind));
        edits.replace(*first, content);
    }
}

/// What anonymizing has done to a workbook's cells so far.
#[derive(Default)]
pub(in crate::fix::ooxml) struct Replaced {
    pub(in crate::fix::ooxml) changes: Changes,
    /// The edits of each shared string that a cell has shown.
    strings: BTreeMap<usize, Vec<Edit>>,
}

impl Book {
    /// A worksheet with its numbers and dates replaced, and its table headers in step with their columns.
    pub(in crate::fix::ooxml) fn replace_values(
        &self,
        job: &mut Job,
        renamer: &Renamer,
        part: &str,
        text: String,
        replaced: &mut Replaced,
    ) -> Result<String, Reason> {
        let Some(&sheet) = self.owners.get(part).filter(|_| text.contains("sheetData")) else {
            return Ok(text);
        };
        let (mut cell, mut edits) = (Located::default(), Edits::default());
        let mut groups = Groups::default();
        steps(&text, |step| {
            if !cell.step(&step, &self.resources) {
                return;
            }
            groups.visit(&cell, &mut edits);
            let (cursor, shown) = (&cell.cursor, self.resources.shown(&cell.cursor));
            let is_number = matches!(cursor.value_type, ValueType::Number | ValueType::Date);
            if is_number && !cursor.value.is_empty() {
                if self.replace_number(job, &cell, &shown, &mut groups, &mut edits).is_some() {
                    replaced.changes.numbers.entry(sheet).or_default().insert(cursor.at);
                }
                return;
            }
            let own;
            let found = match self.resources.string_of(cursor) {
                // The first use is counted when the shared strings are rewritten.
                Some(at) => &*(replaced.strings.entry(at))
                    .and_modify(|found| job.count(found))
                    .or_insert_with(|| job.find(&shown)),
                None => {
                    own = job.find(&shown);
                    &own
                }
            };
            if !found.is_empty() {
                replaced.changes.texts.entry(sheet).or_default().insert(cursor.at);
                if job.has_passage(found) {
                    groups.freeze(&cell, &quoted(&Edit::apply(&shown, found)), &mut edits);
                }
            }
            let header = self.headers.get(&(sheet, cursor.at));
            let header = header.filter(|_| self.model.removal(sheet, cursor.at).is_none());
            let column = header.and_then(|name| renamer.column(name));
            if let Some(column) = column.filter(|column| *column != Edit::apply(&shown, found)) {
                cell.set_text(&mut edits, column);
            }
        })?;
        groups.finish()?;
        Ok(if edits.is_empty() { text } else { apply(&text, &edits)?.0 })
    }

    /// `None` if the number stays.
    fn replace_number(
        &self,
        job: &mut Job,
        cell: &Located,
        shown: &str,
        groups: &mut Groups,
        edits: &mut Edits,
    ) -> Option<()> {
        let is_date = cell.cursor.value_type == ValueType::Date
            || self.resources.styles.of(cell.cursor.format).number == NumberFormat::Date;
        let day = day_of(shown).filter(|_| is_date);
        let displayed = self.resources.displayed(&cell.cursor);
        let (shown, stand_in) = match whole(job, day.unwrap_or(shown)) {
            Some(stand_in) => (shown, stand_in),
            None => (displayed.as_deref()?, whole(job, displayed.as_deref()?)?),
        };
        let stored = match (cell.cursor.value_type, day) {
            (ValueType::Date, _) => day_of(&stand_in).map(|day| format!("{day}T00:00:00")),
            (_, Some(_)) => serial(&stand_in, self.resources.is_1904).map(|days| days.to_string()),
            (_, None) => as_number(&stand_in),
        };
        if job.has_figure(shown) {
            groups.freeze(cell, &stored.clone().unwrap_or_else(|| quoted(&stand_in)), edits);
        }
        match stored {
            Some(stored) => edits.text(*cell.content.first()?, &stored),
            None => cell.set_text(edits, &stand_in),
        }
        Some(())
    }
}
