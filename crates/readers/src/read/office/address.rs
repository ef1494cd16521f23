//! Cell addresses in A1 notation.

pub const ROW_MAX: u32 = 1_048_576;
pub(crate) const COLUMN_MAX: u32 = 16_384;

/// Row and column, counted from 1.
pub type Cell = (u32, u32);

/// A rectangle of cells: the first and last row, and the first and last column.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Area {
    pub rows: (u32, u32),
    pub columns: (u32, u32),
}

impl Area {
    pub const fn of((row, column): Cell) -> Self {
        Self { rows: (row, row), columns: (column, column) }
    }

    /// Parses `A1`, `A1:B2`, `A:B` or `1:2`.
    pub fn parse(text: &str) -> Option<Self> {
        let (first, last) = text.split_once(':').map_or((text, None), |(a, b)| (a, Some(b)));
        Some(Extent::parse(first, last)?.area(Shift::NONE))
    }

    /// The bounding box of a space-separated list of ranges.
    pub fn around(list: &str) -> Option<Self> {
        list.split_whitespace().filter_map(Self::parse).reduce(Self::join)
    }

    pub fn join(self, other: Self) -> Self {
        let join = |a: (u32, u32), b: (u32, u32)| (a.0.min(b.0), a.1.max(b.1));
        Self { rows: join(self.rows, other.rows), columns: join(self.columns, other.columns) }
    }

    pub fn holds(self, (row, column): Cell) -> bool {
        (self.rows.0..=self.rows.1).contains(&row)
            && (self.columns.0..=self.columns.1).contains(&column)
    }

    pub const fn first(self) -> Cell {
        (self.rows.0, self.columns.0)
    }
}

/// Parses the address of one cell.
pub fn cell_of(text: &str) -> Option<Cell> {
    let (row, column) = corner(text)?;
    Some((row?.index, column?.index))
}

/// The least and greatest offset at which a formula is evaluated, from the cell that it was written for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Shift {
    pub rows: (i32, i32),
    pub columns: (i32, i32),
}

impl Shift {
    pub const NONE: Self = Self { rows: (0, 0), columns: (0, 0) };
    pub const ANY: Self = Self { rows: (i32::MIN, i32::MAX), columns: (i32::MIN, i32::MAX) };

    /// For a formula that is written for `origin` and evaluated in every cell of `area`.
    pub fn across(origin: Cell, area: Area) -> Self {
        let offsets = |from: u32, (first, last): (u32, u32)| {
            (first.wrapping_sub(from).cast_signed(), last.wrapping_sub(from).cast_signed())
        };
        Self { rows: offsets(origin.0, area.rows), columns: offsets(origin.1, area.columns) }
    }
}

/// A row or column in a reference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Edge {
    index: u32,
    is_relative: bool,
}

/// A range as a formula gives it, with absolute and relative edges.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
    rows: [Edge; 2],
    columns: [Edge; 2],
}

impl Extent {
    pub const ALL: Self = Self { rows: whole(ROW_MAX), columns: whole(COLUMN_MAX) };

    /// Parses one cell, or the two ends of a range.
    pub fn parse(first: &str, last: Option<&str>) -> Option<Self> {
        let start = corner(first)?;
        let end = last.map_or(Some(start), corner)?;
        match (start, end) {
            ((Some(a), Some(c)), (Some(b), Some(d))) => {
                Some(Self { rows: [a, b], columns: [c, d] })
            }
            _ if last.is_none() => None,
            ((Some(a), None), (Some(b), None)) => Some(Self { rows: [a, b], ..Self::ALL }),
            ((None, Some(c)), (None, Some(d))) => Some(Self { columns: [c, d], ..Self::ALL }),
            _ => None,
        }
    }

    /// All cells that it can refer to.
    pub fn area(self, shift: Shift) -> Area {
        let span = |edges: [Edge; 2], (least, greatest): (i32, i32), max: u32| {
            let moved = |by: i32| {
                edges.map(|edge| {
                    let by = if edge.is_relative { by } else { 0 };
                    edge.index.saturating_add_signed(by).clamp(1, max)
                })
            };
            let ([a, b], [c, d]) = (moved(least), moved(greatest));
            (a.min(b).min(c).min(d), a.max(b).max(c).max(d))
        };
        Area {
            rows: span(self.rows, shift.rows, ROW_MAX),
            columns: span(self.columns, shift.columns, COLUMN_MAX),
        }
    }
}

const fn whole(max: u32) -> [Edge; 2] {
    [Edge { index: 1, is_relative: false }, Edge { index: max, is_relative: false }]
}

/// `$A1`, `A` or `1` in a formula that is copied from one cell to another. `None` if it leaves the sheet.
pub fn moved_corner(text: &str, from: Cell, to: Cell) -> Option<String> {
    let spell = |edge: Option<Edge>, (from, to): (u32, u32), max: u32, name: fn(u32) -> String| {
        match edge {
            None => Some(String::new()),
            Some(Edge { index, is_relative: false }) => Some(format!("${}", name(index))),
            Some(Edge { index, .. }) => index
                .checked_add(to)?
                .checked_sub(from)
                .filter(|it| (1..=max).contains(it))
                .map(name),
        }
    };
    let (row, column) = corner(text)?;
    let column = spell(column, (from.1, to.1), COLUMN_MAX, crate::block::column_name)?;
    Some(column + &spell(row, (from.0, to.0), ROW_MAX, |row| row.to_string())?)
}

/// The row and column of `$A$1`, `A` or `1`.
fn corner(text: &str) -> Option<(Option<Edge>, Option<Edge>)> {
    let bare = text.strip_prefix('$').unwrap_or(text);
    let letters = bare.bytes().take_while(u8::is_ascii_alphabetic).count();
    let (column, rest) = match letters {
        0 => (None, text),
        1..=3 => {
            let digit = |letter: u8| u32::from(letter.to_ascii_uppercase() - b'A') + 1;
            let index = bare.bytes().take(letters).fold(0, |sum, letter| sum * 26 + digit(letter));
            (Some(Edge { index, is_relative: bare.len() == text.len() }), &bare[letters..])
        }
        _ => return None,
    };
    if column.is_some_and(|edge| edge.index > COLUMN_MAX) {
        return None;
    }
    if rest.is_empty() {
        return Some((None, column));
    }
    let digits = rest.strip_prefix('$').unwrap_or(rest);
    let index = digits.parse::<u32>().ok().filter(|row| (1..=ROW_MAX).contains(row))?;
    Some((Some(Edge { index, is_relative: digits.len() == rest.len() }), column))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_parsed() {
        assert_eq!(cell_of("$AA$10"), Some((10, 27)));
        assert_eq!(cell_of("xfd3"), Some((3, COLUMN_MAX)));
        for text in ["", "7", "A", "XFE1", "A0", "rate1", "A1B"] {
            assert_eq!(Area::parse(text), None, "{text}");
        }
        assert_eq!(Area::parse("C3:A1"), Some(Area { rows: (1, 3), columns: (1, 3) }));
        assert_eq!(Area::parse("B:C"), Some(Area { rows: (1, ROW_MAX), columns: (2, 3) }));
        assert_eq!(Area::parse("$2:3"), Some(Area { rows: (2, 3), columns: (1, COLUMN_MAX) }));
        assert_eq!(Area::around("B2 D5:E6"), Some(Area { rows: (2, 6), columns: (2, 5) }));
    }

    #[test]
    fn only_relative_edges_move() {
        let extent = Extent::parse("$A$1", Some("B1")).unwrap();
        let shift = Shift::across((1, 3), Area::of((5, 4)));
        assert_eq!(extent.area(shift), Area { rows: (1, 5), columns: (1, 3) });
        assert_eq!(extent.area(Shift::ANY), Extent::ALL.area(Shift::NONE));
    }
}
