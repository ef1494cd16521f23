//! Anonymizes numbers and dates in cells, which are stored once as a value and once as text.

use crate::fix::Job;
use crate::fix::office::rename::{as_number, whole};
use crate::fix::office::workbook::{Changes, Workbook};
use crate::fix::ooxml::edit::{Edits, Step, apply, escaped_attribute, steps};
use crate::read::odf::grid::{Grid, Part};
use crate::read::office::address::Cell;
use crate::read::ooxml::sheet::numbers::day_of;
use crate::read::xml::Element;
use crate::report::Reason;

/// A cell that is open.
struct Open {
    at: usize,
    depth: usize,
    /// Its sheet and address, in a spreadsheet.
    place: Option<(usize, Cell)>,
    /// The full name and the content of the attribute with its number or date.
    value: Option<(String, String)>,
    /// Full names of the attributes with its type.
    types: Vec<String>,
    paragraphs: Vec<usize>,
    is_in_paragraph: bool,
    text: String,
}

impl Open {
    fn new(element: &Element<'_>, at: usize, depth: usize, place: Option<(usize, Cell)>) -> Self {
        let mut attributes = element.raw_attributes();
        let value =
            attributes.find(|(name, _)| name.ends_with(":value") || name.ends_with(":date-value"));
        let types = element.raw_attributes().filter(|(name, _)| name.ends_with(":value-type"));
        Self {
            at,
            depth,
            place,
            value: value.map(|(name, value)| (name.to_owned(), value.into_owned())),
            types: types.map(|(name, _)| name.to_owned()).collect(),
            paragraphs: Vec::new(),
            is_in_paragraph: false,
            text: String::new(),
        }
    }

    /// Drops the formula and the stored value, from which the shown text would come back.
    fn keep_only_text(&self, edits: &mut Edits) {
        let stored = self.value.iter().map(|(name, _)| name.as_str());
        for name in stored.chain(["table:formula", "office:string-value"]) {
            edits.attribute(self.at, name, None);
        }
        self.types.iter().for_each(|name| edits.attribute(self.at, name, Some("string")));
    }

    /// Replaces a number or date that is a planned value as a whole; `None` if it stays.
    fn replace(&self, job: &mut Job, edits: &mut Edits) -> Option<()> {
        let (attribute, value) = self.value.as_ref()?;
        let day = day_of(value).filter(|_| attribute.ends_with("date-value"));
        // A number format may add leading zeros and punctuation, and a date may be planned as it is written.
        let is_shown = day.is_some() || as_number(&self.text).as_ref() == Some(value);
        let shown = if is_shown { whole(job, &self.text) } else { None };
        let stand_in = match (day, shown) {
            (Some(day), shown) => whole(job, day).or(shown),
            (None, shown) => shown.or_else(|| whole(job, value)),
        }?;
        let stored =
            if day.is_some() { day_of(&stand_in).map(str::to_owned) } else { as_number(&stand_in) };
        edits.attribute(self.at, attribute, stored.as_deref().map(escaped_attribute).as_deref());
        if job.has_figure(value) || job.has_figure(&self.text) {
            edits.attribute(self.at, "table:formula", None);
        }
        for name in self.types.iter().filter(|_| stored.is_none()) {
            edits.attribute(self.at, name, Some("string"));
        }
        self.paragraphs.iter().skip(1).for_each(|at| edits.drop(*at));
        self.paragraphs.first().into_iter().for_each(|at| edits.text(*at, &stand_in));
        Some(())
    }
}

/// A part with its numbers and dates replaced. Records which cells of a spreadsheet change, text included.
pub(super) fn replace(
    job: &mut Job,
    text: &str,
    model: &Workbook,
    changes: &mut Changes,
) -> Result<String, Reason> {
    let (mut edits, mut grid, mut cells) = (Edits::default(), Grid::default(), Vec::<Open>::new());
    let (mut sheet, mut depth) = (None, 0_usize);
    steps(text, |step| match step {
        Step::Open(element, at) => {
            depth += 1;
            let part = grid.open(element);
            if part == Some(Part::Sheet) {
                sheet = element.get("name").and_then(|name| model.sheet(&name));
            }
            if element.name().ends_with("table-cell") {
                let place =
                    sheet.filter(|_| part.is_some()).map(|sheet| (sheet, grid.area.first()));
                cells.push(Open::new(element, at, depth, place));
            } else if let Some(cell) = cells.last_mut().filter(|cell| cell.depth + 1 == depth) {
                cell.is_in_paragraph = element.name() == "p";
                cell.paragraphs.extend(cell.is_in_paragraph.then_some(at));
            }
        }
        Step::Text(piece) => {
            if let Some(cell) = cells.last_mut().filter(|it| it.is_in_paragraph && it.depth < depth)
            {
                cell.text.push_str(&piece);
            }
        }
        Step::Close(name, _) => {
            grid.close(name);
            let cell = cells.pop_if(|cell| cell.depth == depth);
            depth -= 1;
            let Some(cell) = cell else { return };
            let changed = match cell.replace(job, &mut edits) {
                Some(()) => &mut changes.numbers,
                None if !cell.text.is_empty() && !job.find(&cell.text).is_empty() => {
                    if job.has_passage(&job.find(&cell.text)) {
                        cell.keep_only_text(&mut edits);
                    }
                    &mut changes.texts
                }
                None => return,
            };
            if let Some((sheet, at)) = cell.place {
                changed.entry(sheet).or_default().insert(at);
            }
        }
    })?;
    Ok(apply(text, &edits)?.0)
}
