//! Which rows, columns and cells of a sheet are hidden or blacked out.

use std::collections::{BTreeMap, BTreeSet};

use crate::read::office::address::{Area, Cell};

/// Disjoint ranges of rows or of columns, by their last index.
#[derive(Debug, Default)]
pub(crate) struct Lines(BTreeMap<u32, u32>);

impl Lines {
    pub(crate) fn insert(&mut self, (first, last): (u32, u32)) {
        self.0.insert(last.max(first), first);
    }

    fn meeting(&self, (first, last): (u32, u32)) -> impl Iterator<Item = (u32, u32)> {
        let ranges = self.0.range(first..).map(|(end, start)| (*start, *end));
        ranges.take_while(move |(start, _)| *start <= last)
    }

    pub(crate) fn meets(&self, span: (u32, u32)) -> bool {
        self.meeting(span).next().is_some()
    }

    /// Whether every line of a span is among them.
    fn covers(&self, span: (u32, u32)) -> bool {
        let next =
            |next: u32, (start, end): (u32, u32)| (start <= next).then(|| end.saturating_add(1));
        self.meeting(span).try_fold(span.0, next).is_some_and(|next| next > span.1)
    }

    /// Moves the ranges that meet a span, and returns them.
    pub(super) fn give(&mut self, span: (u32, u32), to: &mut Self) -> Vec<(u32, u32)> {
        let ranges: Vec<(u32, u32)> = self.meeting(span).collect();
        for range in &ranges {
            self.0.remove(&range.1);
            to.insert(*range);
        }
        ranges
    }

    pub(crate) fn count(&self) -> u64 {
        self.0.iter().map(|(last, first)| u64::from(last - first) + 1).sum()
    }
}

/// Rows of single cells, by column.
#[derive(Debug, Default)]
pub(crate) struct Cells(BTreeMap<u32, BTreeSet<u32>>);

impl Cells {
    pub(crate) fn insert(&mut self, (row, column): Cell) {
        self.0.entry(column).or_default().insert(row);
    }

    pub(crate) fn meets(&self, Area { rows, columns }: Area) -> bool {
        let mut near = self.0.range(columns.0..).take_while(|(column, _)| **column <= columns.1);
        near.any(|(_, all)| all.range(rows.0..).next().is_some_and(|row| *row <= rows.1))
    }

    pub(super) fn count(&self) -> u64 {
        self.0.values().map(|rows| rows.len() as u64).sum()
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum State {
    #[default]
    Visible,
    /// Hidden, and removed unless it turns out to be needed.
    Hidden,
    /// Hidden and needed.
    Kept,
    /// A macro sheet, which is always removed.
    Macro,
}

#[derive(Debug, Default)]
pub(crate) struct Sheet {
    pub(crate) name: String,
    pub(crate) state: State,
    /// Hidden lines with content. They are removed unless they turn out to be needed.
    pub(super) rows: Lines,
    pub(super) columns: Lines,
    pub(crate) kept_rows: Lines,
    pub(crate) kept_columns: Lines,
    /// Rows that a filter hides and that stay.
    pub(crate) filtered: Lines,
    /// Cells that are blacked out or covered.
    pub(crate) redacted: Cells,
    /// Hidden cells that always stay: table headers, and the first cells of merged ranges that are partly visible.
    anchors: BTreeSet<Cell>,
}

impl Sheet {
    pub(crate) fn new(name: String, state: State) -> Self {
        Self { name, state, ..Self::default() }
    }

    pub(crate) const fn is_removed(&self) -> bool {
        matches!(self.state, State::Hidden | State::Macro)
    }

    /// Whether all cells of an area are removed with their rows or columns.
    pub(crate) fn removes(&self, area: Area) -> bool {
        (self.rows.covers(area.rows) || self.columns.covers(area.columns))
            && !self.anchors.contains(&area.first())
    }
}

/// What is learned of a sheet while it is read.
#[derive(Default)]
pub(crate) struct Outline {
    /// All hidden lines, empty ones too.
    pub(crate) rows: Lines,
    pub(crate) columns: Lines,
    /// Rows in which a filter is at work.
    pub(crate) filters: Vec<(u32, u32)>,
    pub(crate) merged: Vec<Area>,
    pub(crate) headers: Vec<Cell>,
    filled: Vec<Area>,
}

impl Outline {
    /// Records cells with content. Returns whether they are hidden.
    pub(crate) fn fill(&mut self, area: Area) -> bool {
        let is_hidden = self.rows.covers(area.rows) || self.columns.covers(area.columns);
        if is_hidden {
            self.filled.push(area);
        }
        is_hidden
    }

    pub(crate) fn finish(mut self, sheet: &mut Sheet, keeps_filtered: bool) {
        let is_seen = |it: &&Area| !self.rows.covers(it.rows) && !self.columns.covers(it.columns);
        sheet.anchors = self.merged.iter().filter(is_seen).map(|area| area.first()).collect();
        sheet.anchors.extend(&self.headers);
        for area in self.filled.iter().filter(|area| !sheet.anchors.contains(&area.first())) {
            self.rows.give(area.rows, &mut sheet.rows);
            self.columns.give(area.columns, &mut sheet.columns);
        }
        for rows in self.filters.iter().filter(|_| keeps_filtered) {
            sheet.rows.give(*rows, &mut sheet.filtered);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_hidden_lines_with_content_are_removed() {
        let (mut outline, mut sheet) = (Outline::default(), Sheet::default());
        for rows in [(2, 2), (3, 4), (6, 6), (8, 8), (10, 10)] {
            outline.rows.insert(rows);
        }
        let hidden = [1, 2, 3, 8, 10].map(|row| outline.fill(Area::of((row, 1))));
        assert_eq!(hidden, [false, true, true, true, true]);
        outline.merged.push(Area { rows: (8, 9), columns: (1, 1) });
        outline.filters.push((10, 20));
        outline.finish(&mut sheet, true);
        assert_eq!((sheet.rows.count(), sheet.filtered.count()), (3, 1));
        assert!(sheet.removes(Area { rows: (2, 4), columns: (1, 1) }));
        assert!(!sheet.removes(Area { rows: (2, 5), columns: (1, 1) }));
    }
}
