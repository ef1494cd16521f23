//! What lies behind and above the cells of a worksheet, and so which cells cannot be read.

use std::collections::{BTreeMap, BTreeSet};

use super::cursor::{Cursor, ValueType, each_cell};
use super::{Resources, drawing};
use crate::finding::Channel;
use crate::read::office::address::{Area, Cell, Extent, Shift};
use crate::read::office::cover::{Axis, Cover, Text, WHITE, is_dark, is_invisible};
use crate::read::ooxml::cells::is_unseen;
use crate::read::ooxml::unseen::has_words;
use crate::read::pdf::geometry::Rect;
use crate::read::xml::{Element, Node, is_on, walk, walk_piece};

/// Ranges that are told apart; further ones widen the last.
const AREAS_MAX: usize = 256;

/// Default sizes in points, and the points of a column's width for each character.
const COLUMN_WIDTH: f64 = 48.0;
const ROW_HEIGHT: f64 = 15.0;
const POINTS_PER_CHARACTER: f64 = 5.25;

/// Characters that a number is assumed to show at most.
const NUMBER_CHARACTERS_MAX: usize = 10;

/// Why a cell cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Concealment {
    pub channel: Channel,
    /// Whether it is blacked out or under a shape, not just formatted to blend in.
    pub is_redaction: bool,
}

#[derive(Default)]
pub struct Surface {
    /// Cells that a table style, a conditional format or an image may give a background.
    painted: Vec<Area>,
    /// Header rows of tables, whose style may give text its colour.
    headers: Vec<Area>,
    covered: BTreeSet<Cell>,
    /// Fractions of images that are under dark shapes, by the drawing's part and the relationship ID.
    pub regions: BTreeMap<(String, String), Vec<[f64; 4]>>,
}

impl Surface {
    /// `related` holds the kind, name and text of each part that the sheet has a relationship to.
    pub fn new(sheet: &str, related: &[(&str, &str, &str)], resources: &Resources) -> Self {
        let mut surface = Self::default();
        surface.read_rules(sheet);
        for &(kind, part, text) in related {
            match kind {
                "table" | "pivotTable" => surface.read_table(text),
                "drawing" if text.contains("sp>") => {
                    let layout = Layout::new(sheet, resources);
                    let found =
                        drawing::read(text, &resources.colours, &layout.columns, &layout.rows);
                    for (id, region) in found.regions {
                        surface.regions.entry((part.to_owned(), id)).or_default().push(region);
                    }
                    surface.covered.extend(layout.covered(sheet, resources, &found.covers));
                }
                _ => {}
            }
        }
        surface
    }

    pub fn conceals(&self, cell: &Cursor, resources: &Resources) -> Option<Concealment> {
        let format = resources.styles.of(cell.format);
        let is_in = |areas: &[Area]| areas.iter().any(|area| area.holds(cell.at));
        let background = format.background.filter(|background| {
            is_invisible(format.colour, *background)
                && resources.run_colours(cell).iter().all(|run| is_invisible(*run, *background))
        });
        let (channel, is_redaction) = match background {
            _ if self.covered.contains(&cell.at) => (Channel::CoveredText, true),
            Some(dark) if is_dark(dark) => (format.has_own_colour || !is_in(&self.headers))
                .then_some((Channel::WhiteText, true))?,
            _ if format.shows_nothing => (Channel::HiddenText, false),
            Some(light) if light != WHITE || !is_in(&self.painted) => (Channel::WhiteText, false),
            _ if format.is_tiny() => (Channel::TinyText, false),
            _ => return None,
        };
        // A formula without a stored result may show anything.
        let has_content = has_words(&resources.shown(cell)) || !cell.has_result();
        has_content.then_some(Concealment { channel, is_redaction })
    }

    /// Conditional formats and the background image, which follow the cells.
    fn read_rules(&mut self, sheet: &str) {
        let Some(end) = sheet.rfind("sheetData>") else { return };
        let (mut ranges, mut paints, mut is_range) = (String::new(), false, false);
        walk_piece(&sheet[end..], 0, |node| match node {
            Node::Open(element) => {
                is_range = element.name() == "sqref";
                match element.name() {
                    "conditionalFormatting" => {
                        (ranges, paints) = (element.get("sqref").unwrap_or_default(), false);
                    }
                    "cfRule" => paints |= element.get("dxfId").is_some(),
                    "dxf" | "colorScale" | "dataBar" | "iconSet" => paints = true,
                    "picture" => add(&mut self.painted, Extent::ALL.area(Shift::NONE)),
                    _ => {}
                }
            }
            Node::Text(text) if is_range => ranges.push_str(&text),
            Node::Close("conditionalFormatting") if paints => {
                for area in ranges.split_whitespace().filter_map(Area::parse) {
                    add(&mut self.painted, area);
                }
            }
            _ => {}
        });
    }

    /// Where the style of a table or pivot table may be dark.
    fn read_table(&mut self, text: &str) {
        let (mut area, mut has_header, mut has_totals) = (Area::default(), false, false);
        walk(text, |node| {
            let Node::Open(element) = node else { return };
            let is = |name: &str| element.get(name).map(|value| is_on(Some(&value)));
            match (element.name(), element.get("name")) {
                ("table" | "location", _) => {
                    area = element.get("ref").as_deref().and_then(Area::parse).unwrap_or_default();
                    has_header = is("headerRowCount").unwrap_or(true);
                    has_totals = is("totalsRowCount").unwrap_or(false);
                }
                ("tableStyleInfo" | "pivotTableStyleInfo", Some(style)) => {
                    let Area { rows: (top, bottom), columns: (left, right) } = area;
                    let header = Area { rows: (top, top), ..area };
                    let has_light_body = style.starts_with("TableStyleLight")
                        || style.starts_with("TableStyleMedium");
                    let parts = [
                        (!has_light_body, area),
                        (has_header, header),
                        (has_totals, Area { rows: (bottom, bottom), ..area }),
                        (
                            is("showFirstColumn") == Some(true),
                            Area { columns: (left, left), ..area },
                        ),
                        (
                            is("showLastColumn") == Some(true),
                            Area { columns: (right, right), ..area },
                        ),
                    ];
                    for (_, part) in parts.into_iter().filter(|(is_dark, _)| *is_dark) {
                        add(&mut self.painted, part);
                    }
                    if has_header {
                        add(&mut self.headers, header);
                    }
                }
                _ => {}
            }
        });
    }
}

fn add(areas: &mut Vec<Area>, area: Area) {
    match areas.get_mut(AREAS_MAX - 1) {
        Some(last) => *last = last.join(area),
        None => areas.push(area),
    }
}

/// Where the cells of a sheet are.
struct Layout {
    columns: Axis,
    rows: Axis,
    merged: BTreeMap<Cell, Area>,
}

impl Layout {
    fn new(sheet: &str, resources: &Resources) -> Self {
        let (columns, rows) = (Axis::new(COLUMN_WIDTH), Axis::new(ROW_HEIGHT));
        let mut layout = Self { columns, rows, merged: BTreeMap::new() };
        let mut cursor = Cursor::default();
        walk(sheet, |node| {
            let Node::Open(element) = node else { return };
            if element.name() == "row" {
                cursor.open(&element, &resources.colours, |_, _| {});
            }
            layout.open(&element, cursor.at.0);
        });
        layout
    }

    fn open(&mut self, element: &Element<'_>, row: u32) {
        let number = |name: &str| element.get(name).and_then(|it| it.parse::<f64>().ok());
        let size = |name: &str| if is_unseen(element) { Some(0.0) } else { number(name) };
        match element.name() {
            "sheetFormatPr" => {
                let width = number("defaultColWidth").map(|it| it * POINTS_PER_CHARACTER);
                self.columns.default = width.unwrap_or(COLUMN_WIDTH);
                self.rows.default = number("defaultRowHeight").unwrap_or(ROW_HEIGHT);
            }
            "col" => {
                if let (Some(min), Some(max), Some(width)) =
                    (number("min"), number("max"), size("width"))
                {
                    self.columns.push((min as u32, max as u32), width * POINTS_PER_CHARACTER);
                }
            }
            "row" => {
                if let Some(height) = size("ht") {
                    self.rows.push((row, row), height);
                }
            }
            "mergeCell" => {
                let area = element.get("ref").as_deref().and_then(Area::parse);
                self.merged.extend(area.map(|area| (area.first(), area)));
            }
            _ => {}
        }
    }

    fn covered(&self, sheet: &str, resources: &Resources, covers: &[Cover]) -> Vec<Cell> {
        let mut covered = Vec::new();
        if covers.is_empty() {
            return covered;
        }
        let mut judge = |(cell, text): (Cell, Text)| {
            if covers.iter().any(|cover| text.is_under(cover)) {
                covered.push(cell);
            }
        };
        // A cell is judged once the next one tells how far its text may overflow.
        let mut previous: Option<(Cell, Text)> = None;
        each_cell(sheet, &resources.colours, |cell| {
            let text = self.text(cell, resources);
            if let Some((at, mut before)) = previous.replace((cell.at, text)) {
                if at.0 == cell.at.0 {
                    before.limit = before.limit.min(text.frame.left);
                }
                judge((at, before));
            }
        });
        if let Some(last) = previous {
            judge(last);
        }
        covered
    }

    fn text(&self, cell: &Cursor, resources: &Resources) -> Text {
        let area = self.merged.get(&cell.at).copied().unwrap_or(Area::of(cell.at));
        let frame = Rect::between([
            self.columns.start(area.columns.0),
            self.rows.start(area.rows.0),
            self.columns.start(area.columns.1.saturating_add(1)),
            self.rows.start(area.rows.1.saturating_add(1)),
        ]);
        let format = resources.styles.of(cell.format);
        let is_number = matches!(cell.value_type, ValueType::Number | ValueType::Date);
        let characters = resources.shown(cell).chars().count().max(1);
        let horizontal = format.horizontal.unwrap_or(if is_number { 1.0 } else { 0.0 });
        Text {
            frame,
            characters: if is_number { characters.min(NUMBER_CHARACTERS_MAX) } else { characters },
            points: format.points,
            alignment: (horizontal, format.vertical),
            wraps: format.wraps,
            limit: if horizontal > 0.0 { frame.right } else { f64::MAX },
        }
    }
}
