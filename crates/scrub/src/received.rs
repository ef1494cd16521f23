//! What the recipient of a copy reads: the names of its files and sheets, its text, its values as they are displayed, in
//! their rows, and its link targets. Findings, the list and the second reader all work on this.

use std::ops::Range;

use crate::block::{Block, Place, Shape};
use crate::detect::columns::position;
use crate::finding::Channel;
use crate::fix::formula::{Dialect, Token, tokens};
use crate::gather::{WORKBOOK, is_read};
use crate::read::office::words::{PART_NAME, is_format_words, is_schema};
use crate::transcript::Transcript;

/// The brackets around the name of a file or a sheet, which has a line of its own.
pub(crate) const OPEN: char = '⟦';
pub(crate) const CLOSE: char = '⟧';

/// The heading of the text that a file has without displaying it.
const OTHER_TEXT: &str = "⟦other text in the file⟧\n";

/// Most tabs that stand for empty cells.
const GAP_MAX: u32 = 16;

/// Fields that hold a formula or cell addresses.
#[rustfmt::skip]
const FORMULA_FIELDS: [&str; 11] = [
    "activeCell", "calculatedColumnFormula", "f", "formula", "formula1", "formula2", "r", "ref", "sqref", "topLeftCell",
    "totalsRowFormula",
];

/// Whether a piece is for the recipient to read, and not markup, a setting or a property.
pub(crate) fn is_shown(block: &Block, place: Place, text: &str) -> bool {
    let has_settings = block.sheet().is_some() || block.part() == WORKBOOK;
    match place.channel {
        // The reader of PDF files names their images after the page.
        Channel::FileName => {
            block.field_name(place) != Some(PART_NAME) && !text.starts_with("page ")
        }
        // A picture's alternative text, which Word fills in with the path of its file.
        Channel::OtherPart => block.field_name(place) == Some("descr"),
        Channel::Visible if has_settings => place.field == 0,
        Channel::PictureText | Channel::ExternalLink => true,
        channel => is_read(channel),
    }
}

/// Whether a person may have written a piece of markup or a setting.
fn is_wording(text: &str) -> bool {
    let is_word = |it: &str| it.chars().count() > 3 || !it.is_ascii();
    text.split(|c: char| !c.is_alphabetic()).any(is_word)
        && (!text.is_ascii() || !is_format_words(text.trim()))
}

/// A received text without the text that the file does not display.
pub(crate) fn shown_part(text: &str) -> &str {
    text.rsplit_once(OTHER_TEXT).map_or(text, |(shown, _)| shown)
}

/// The names of the files and sheets in a received text.
pub(crate) fn names(text: &str) -> impl Iterator<Item = &str> {
    shown_part(text).lines().filter_map(|line| line.strip_prefix(OPEN)?.strip_suffix(CLOSE))
}

/// Whether the line at an offset of a received text is the name of a file or a sheet.
pub(crate) fn is_in_name(text: &str, at: usize) -> bool {
    const NAME_BYTES_MAX: usize = 1024;
    let near = &text[text.ceil_char_boundary(at.saturating_sub(NAME_BYTES_MAX))..at];
    near.rsplit('\n').next().is_some_and(|line| line.starts_with(OPEN))
}

/// Whether a match lies on a formula's cell addresses and operators, as `K300` does in `K30*0.5`.
pub(crate) fn is_formula_syntax(block: &Block, range: Range<usize>) -> bool {
    let Some((place, piece)) = block.piece_at(range.start) else { return false };
    let field = block.field_name(place);
    let is_formula = place.shape == Shape::Formula
        || field.is_some_and(|it| FORMULA_FIELDS.contains(&it))
        || place.channel == Channel::DefinedName && field != Some("name");
    let matched = &block.text()[range.clone()];
    if !is_formula || matched.split(|c: char| !c.is_alphabetic()).any(|word| word.len() > 3) {
        return false;
    }
    let formula = &block.text()[piece.clone()];
    let dialect = if formula.starts_with("of:") { Dialect::Open } else { Dialect::Excel };
    let (start, end) = (range.start - piece.start, range.end - piece.start);
    !tokens(formula, dialect).iter().any(|(it, _)| it.start <= start && end <= it.end)
}

/// A block as two: what is shown of it, and the rest. Of a formula, only its strings are left.
///
/// A number that is displayed otherwise than it is stored is there in both forms if `keeps_stored` is set, unless only
/// separators, units and zeros differ.
pub(crate) fn split(block: &Block, keeps_stored: bool) -> [Block; 2] {
    let rejoined = block.rejoined();
    let block = rejoined.as_ref().unwrap_or(block);
    let (mut shown, mut rest) = (block.emptied(), block.emptied());
    let digits =
        |text: &str| text.replace(|c: char| !c.is_ascii_digit(), "").trim_matches('0').to_owned();
    for (place, text) in block.each() {
        match block.displayed(place.cell) {
            _ if !is_shown(block, place, text) => rest.push(place, text),
            _ if place.shape == Shape::Formula => {
                let all = text.contains('"').then(|| tokens(text, Dialect::Excel));
                for (_, token) in all.into_iter().flatten() {
                    if let Token::Text(string) = token {
                        shown.push(place, &string);
                    }
                }
            }
            Some(displayed) if keeps_stored => {
                shown.push(place, text);
                if digits(displayed) != digits(text) {
                    shown.push(place, displayed);
                }
            }
            displayed => shown.push(place, displayed.unwrap_or(text)),
        }
    }
    [shown, rest]
}

impl Transcript {
    /// Adds to the body what a recipient could find by looking further, such as bookmarks, prompts and strings in formulas.
    pub(crate) fn add_other_text(&mut self, bytes_max: usize) {
        let mut known = std::collections::HashSet::<&str>::from_iter(
            self.body.split(['\n', '\t']).map(str::trim),
        );
        let lines = self.rest.lines().map(|line| line.trim().trim_matches('"'));
        let lines = Vec::from_iter(lines.filter(|line| is_wording(line) && known.insert(line)));
        if !lines.is_empty() {
            let other = format!("{OTHER_TEXT}{}\n", lines.join("\n"));
            self.write(&other, bytes_max);
        }
    }

    /// Adds what is shown of a block to the body, a row of cells on one line. Its properties and the names and strings in its
    /// formulas go to the rest.
    pub(crate) fn receive(&mut self, block: &Block, bytes_max: usize) {
        let (mut sheet, mut last) = (block.sheet().filter(|it| !it.is_empty()), None);
        for (place, text) in block.each() {
            if matches!(place.channel, Channel::OtherPart | Channel::RevisionId) {
                if text.trim().contains(' ') && is_wording(text) {
                    self.note(text, bytes_max);
                }
                continue;
            } else if place.shape == Shape::Formula {
                for (range, token) in tokens(text, Dialect::Excel) {
                    if matches!(token, Token::Text(_) | Token::Name(_) | Token::Column(_)) {
                        self.note(&text[range], bytes_max);
                    }
                }
                continue;
            } else if !is_shown(block, place, text) {
                if !is_schema(text) {
                    self.note(text, bytes_max);
                }
                continue;
            }
            if let Some(name) =
                sheet.take().or((place.channel == Channel::FileName).then_some(text))
            {
                self.write(&format!("{OPEN}{name}{CLOSE}\n"), bytes_max);
            }
            let cell = position(place);
            if let Some(((table, row, before), next)) = std::mem::replace(&mut last, cell).zip(cell)
                && (table, row) == (next.0, next.1)
                && before < next.2
                && self.body.ends_with('\n')
            {
                self.body.pop();
                self.write(&"\t".repeat((next.2 - before).min(GAP_MAX) as usize), bytes_max);
            }
            if place.channel != Channel::FileName {
                self.write(block.displayed(place.cell).unwrap_or(text), bytes_max);
                self.write("\n", bytes_max);
            }
        }
    }
}
