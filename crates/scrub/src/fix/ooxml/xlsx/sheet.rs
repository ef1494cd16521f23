//! One sheet: cells that are hidden or blacked out are emptied, and formulas that lose their source become values.

use super::values::Located;
use super::{Book, blacked_header, drop_counted};
use crate::finding::Channel;
use crate::fix::Hidden;
use crate::fix::office::tally::{Loss, Tally};
use crate::fix::office::workbook::Cause;
use crate::fix::ooxml::edit::{Edits, Step, steps};
use crate::read::ooxml::cells::{NARROW, is_unseen};
use crate::read::xml::Element;
use crate::report::Reason;

/// Elements that go with all they hold, and what they are.
const DROPPED: [(&str, Channel); 9] = [
    ("scenarios", Channel::HiddenText),
    ("customSheetViews", Channel::Author),
    ("webPublishItems", Channel::Property),
    ("customProperties", Channel::CustomXml),
    ("cellWatches", Channel::OtherPart),
    ("dataConsolidate", Channel::ExternalLink),
    ("protectedRanges", Channel::Author),
    ("smartTags", Channel::CustomXml),
    ("revisionPtr", Channel::RevisionId),
];

/// Elements that are of no use without the formula in them. An extension is removed as a whole.
const HOLDERS: [&str; 4] = ["dataValidation", "cfRule", "sparklineGroup", "ext"];

/// The default width of a column, in characters.
const WIDTH: &str = "9.14";

#[derive(Default)]
struct Holder {
    is_gone: bool,
    /// Rules inside it.
    rules: u64,
}

/// What is known while a sheet is edited.
struct Editor<'e> {
    book: &'e Book,
    own: usize,
    edits: &'e mut Edits,
    tally: &'e mut Tally,
    cell: Located,
    text: String,
    holders: Vec<Holder>,
}

pub(super) fn edit(
    book: &Book,
    own: usize,
    text: &str,
    edits: &mut Edits,
    tally: &mut Tally,
) -> Result<(), Reason> {
    let (cell, holders) = (Located::default(), Vec::new());
    let mut editor = Editor { book, own, edits, tally, cell, text: String::new(), holders };
    steps(text, |step| {
        if editor.cell.step(&step, &book.resources) {
            editor.end_cell();
        }
        match step {
            _ if editor.cell.cursor.is_in_cell => {}
            Step::Open(element, at) => editor.open(element, at),
            Step::Text(piece) => editor.text.push_str(&piece),
            Step::Close(name, span) => editor.close(name, span.at),
        }
    })
}

impl Editor<'_> {
    fn open(&mut self, element: &Element<'_>, at: usize) {
        let (name, book, own) = (element.name(), self.book, self.own);
        self.text.clear();
        match name {
            "row" | "col" if book.policy == Hidden::Unhide && is_unseen(element) => {
                self.unhide(element, at);
            }
            "filterColumn" if book.clears_filters(own) => self.edits.drop(at),
            "sheetPr" if book.clears_filters(own) => self.edits.attribute(at, "filterMode", None),
            // One with a relationship is cut with it.
            "hyperlink" if element.get("id").is_none() => {
                let cause = |name: &str| book.cause(&element.get(name)?, Some(own));
                if cause("ref").is_some()
                    || cause("location").is_some_and(|it| it != Cause::Redacted)
                {
                    self.edits.drop(at);
                    self.tally.lose(Loss::Links, 1);
                }
            }
            "slicerList" | "timelineRefs" | "slicer" => self.give_up(),
            _ if HOLDERS.contains(&name) => self.holders.push(Holder::default()),
            _ => {}
        }
        if let Some((_, channel)) = DROPPED.iter().find(|(known, _)| *known == name) {
            drop_counted(self.edits, self.tally, at, *channel);
        }
    }

    fn unhide(&mut self, element: &Element<'_>, at: usize) {
        let (sheet, row) = (&self.book.model.sheets[self.own], self.cell.cursor.at.0);
        let first = element.get("min").and_then(|it| it.parse::<u32>().ok()).unwrap_or(1);
        let (is_kept, size, default) = match element.name() {
            "row" => {
                (sheet.kept_rows.meets((row, row)) || sheet.filtered.meets((row, row)), "ht", None)
            }
            _ => (sheet.kept_columns.meets((first, first)), "width", Some(WIDTH)),
        };
        if !is_kept {
            return;
        }
        self.edits.attribute(at, "hidden", None);
        if element.get(size).and_then(|it| it.parse::<f64>().ok()).is_some_and(|it| it < NARROW) {
            self.edits.attribute(at, size, default);
            self.edits.attribute(at, "customHeight", None);
        }
    }

    fn give_up(&mut self) {
        self.holders.iter_mut().for_each(|holder| holder.is_gone = true);
    }

    fn close(&mut self, name: &str, at: usize) {
        let text = std::mem::take(&mut self.text);
        if matches!(name, "f" | "formula" | "formula1" | "formula2")
            && self.book.cause(&text, Some(self.own)).is_some_and(|cause| cause != Cause::Redacted)
        {
            self.give_up();
        }
        if !HOLDERS.contains(&name) {
            return;
        }
        let Some(Holder { is_gone, rules }) = self.holders.pop() else { return };
        let rules = rules + u64::from(name != "ext");
        match self.holders.last_mut() {
            Some(outer) => outer.rules += rules,
            None if is_gone => {
                self.edits.drop(at);
                self.tally.lose(Loss::Rules, rules);
            }
            None => {}
        }
    }

    fn end_cell(&mut self) {
        let Located { cursor, element, formula, content, .. } = &self.cell;
        let key = (self.own, cursor.at);
        if let Some(cause) = self.book.model.removal(self.own, cursor.at) {
            formula.iter().chain(content).for_each(|at| self.edits.drop(*at));
            ["t", "cm", "vm"].iter().for_each(|name| self.edits.attribute(*element, name, None));
            if self.book.headers.contains_key(&key) {
                self.cell.set_text(self.edits, &blacked_header(cursor.at.1));
            } else if cause == Cause::Redacted {
                // Otherwise the text of its neighbour would overflow into it.
                self.cell.set_text(self.edits, " ");
            }
        } else if let Some((cause, formula)) = self.book.frozen.get(&key).zip(*formula) {
            self.edits.drop(formula);
            self.edits.attribute(*element, "cm", None);
            self.tally.lose_formula(*cause, cursor.has_result());
        }
    }
}
