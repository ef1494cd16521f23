//! Reads a spreadsheet before it is edited: what is hidden, and what depends on it.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::vocabulary::source;
use crate::finding::Channel;
use crate::fix::Hidden;
use crate::fix::office::formula::{Dialect, Reference, Token, tokens};
use crate::fix::office::sheet::{Outline, Sheet, State};
use crate::fix::office::tally::{Loss, Tally};
use crate::fix::office::workbook::{Formula, Name, NameKind, Origin, Reads, Workbook};
use crate::read::odf::canvas::Concealed;
use crate::read::odf::grid::{Grid, Part};
use crate::read::odf::story::repeats;
use crate::read::odf::styles::Styles;
use crate::read::office::address::{Area, Shift};
use crate::read::xml::{Element, Node, walk};

/// Cells of one repeated element that are recorded as blacked out.
const REPEATS_MAX: usize = 256;

/// A rule that does not say which cells it applies to may apply to any row.
const ANY_ROW: Shift = Shift { rows: Shift::ANY.rows, columns: (0, 0) };

/// Empty unless the part is a spreadsheet.
#[derive(Default)]
pub(super) struct Book {
    pub(super) model: Workbook,
    /// Names and pivot tables that are removed, by the number of their element.
    pub(super) dropped: BTreeMap<usize, Channel>,
}

/// What a spreadsheet is read with.
pub(super) struct Sources<'s> {
    pub(super) styles: &'s Styles,
    pub(super) concealed: &'s Concealed,
    /// The content of charts that are parts of their own.
    pub(super) charts: &'s [String],
    /// Whether a conditional format blacks cells out.
    pub(super) conceals: bool,
    pub(super) policy: Hidden,
}

struct Reader<'r> {
    sources: &'r Sources<'r>,
    model: Workbook,
    grid: Grid,
    outline: Outline,
    /// Whether the open cell is not yet known to have content.
    is_blank: bool,
    /// How far the open conditional format reaches.
    shift: Shift,
    validations: BTreeMap<String, Rc<Reads>>,
    validated: BTreeSet<(usize, String)>,
    /// Conditions in cell styles, which count unless the sheets repeat them.
    maps: Vec<Rc<Reads>>,
    names: Vec<usize>,
    /// Pivot tables, each with the cells that it reads and fills.
    pivots: Vec<(usize, Formula)>,
    pivot_target: String,
}

impl Book {
    pub(super) fn of(text: &str, sources: &Sources<'_>, tally: &mut Tally) -> Self {
        if !text.contains("spreadsheet") {
            return Self::default();
        }
        let mut reader = Reader {
            sources,
            model: Workbook::default(),
            grid: Grid::default(),
            outline: Outline::default(),
            is_blank: false,
            shift: Shift::NONE,
            validations: BTreeMap::new(),
            validated: BTreeSet::new(),
            maps: Vec::new(),
            names: Vec::new(),
            pivots: Vec::new(),
            pivot_target: String::new(),
        };
        reader.read(text);
        if !text.contains("notify-on-update-of-ranges") {
            sources.charts.iter().for_each(|chart| reader.read(chart));
        }
        let Reader { mut model, maps, names, pivots, .. } = reader;
        for reads in maps.iter().filter(|_| !text.contains(":conditional-format ")) {
            for sheet in 0..model.sheets.len() {
                let origin = Origin { shift: ANY_ROW, ..Origin::on(Some(sheet)) };
                let (reads, conceals) = (Rc::clone(reads), sources.conceals);
                model.formulas.push(Formula { reads, origin, source: None, conceals });
            }
        }
        model.formulas.extend(pivots.iter().map(|(_, source)| source.clone()));
        model.settle(sources.policy);
        let mut dropped = BTreeMap::new();
        for (at, _) in pivots.iter().filter(|(_, source)| !model.has_source(source)) {
            dropped.insert(*at, Channel::Cache);
            tally.lose(Loss::Pivots, 1);
        }
        model.loses_pivots = !dropped.is_empty();
        let removed = names.iter().zip(&model.names).filter(|(_, name)| name.is_removed());
        dropped.extend(removed.map(|(at, _)| (*at, Channel::DefinedName)));
        model.tell(sources.policy, tally);
        Self { model, dropped }
    }
}

impl Reader<'_> {
    fn read(&mut self, text: &str) {
        let mut count = 0;
        walk(text, |node| match node {
            Node::Open(element) => {
                self.open(&element, count);
                count += 1;
            }
            Node::Text(text) if self.is_blank && !text.trim().is_empty() => self.fill(),
            Node::Close(name) => self.close(name),
            _ => {}
        });
    }

    fn close(&mut self, name: &str) {
        self.is_blank &= !name.ends_with("table-cell");
        if self.grid.close(name)
            && let Some(sheet) = self.model.sheets.last_mut()
        {
            std::mem::take(&mut self.outline).finish(sheet, self.sources.policy != Hidden::Remove);
        }
    }

    fn fill(&mut self) {
        self.is_blank = false;
        self.outline.fill(self.grid.area);
    }

    fn open(&mut self, element: &Element<'_>, at: usize) {
        let (part, name) = (self.grid.open(element), element.name());
        let (area, get) = (self.grid.area, |name: &str| element.get(name).unwrap_or_default());
        match (part, get("visibility").as_str()) {
            (Some(Part::Sheet), _) => {
                let is_hidden = self.sources.styles.of(element).is_hidden;
                self.model.sheets.push(Sheet::new(
                    get("name"),
                    if is_hidden { State::Hidden } else { State::Visible },
                ));
            }
            (Some(Part::Columns), "collapse" | "filter") => {
                self.outline.columns.insert(area.columns)
            }
            (Some(Part::Rows), visibility @ ("collapse" | "filter")) => {
                self.outline.rows.insert(area.rows);
                self.outline.filters.extend((visibility == "filter").then_some(area.rows));
            }
            (Some(Part::Cells), _) => self.cell(element, at),
            (Some(_), _) => {}
            (None, _) => match name {
                "named-range" => self.name(element, at, "cell-range-address", NameKind::Visible),
                "named-expression" => self.name(element, at, "expression", NameKind::Visible),
                "database-range" => {
                    self.name(element, at, "target-range-address", NameKind::BuiltIn)
                }
                "content-validation" => {
                    self.validations
                        .insert(get("name"), Reads::new(&get("condition"), Dialect::Open));
                }
                "map" => self.maps.push(Reads::new(&get("condition"), Dialect::Open)),
                "conditional-format" => self.shift = reach(&get("target-range-address")),
                "data-pilot-table" => {
                    self.pivots.push((at, Formula::default()));
                    self.pivot_target = get("target-range-address");
                }
                "source-cell-range" => {
                    let ranges = format!("{} {}", get("cell-range-address"), self.pivot_target);
                    let source = Formula::new(&ranges, Dialect::Addresses, Origin::default());
                    if let Some(pivot) = self.pivots.last_mut() {
                        pivot.1 = source;
                    }
                }
                _ => self.other(element),
            },
        }
    }

    /// Conditions, charts and form controls.
    fn other(&mut self, element: &Element<'_>) {
        let is_rule = element.name() == "condition";
        let origin = Origin {
            shift: if is_rule { self.shift } else { Shift::NONE },
            ..Origin::on(self.grid.sheet)
        };
        for (name, value) in element.attributes() {
            if let Some(dialect) = source(element.name(), name) {
                let conceals = is_rule && self.sources.conceals;
                self.model
                    .formulas
                    .push(Formula { conceals, ..Formula::new(&value, dialect, origin) });
            }
        }
    }

    fn name(&mut self, element: &Element<'_>, at: usize, attribute: &str, kind: NameKind) {
        let get = |name: &str| element.get(name).unwrap_or_default();
        let dialect = if attribute == "expression" { Dialect::Open } else { Dialect::Addresses };
        self.model.names.push(Name::new(
            get("name"),
            self.grid.sheet,
            kind,
            &get(attribute),
            dialect,
        ));
        self.names.push(at);
    }

    fn cell(&mut self, element: &Element<'_>, at: usize) {
        let (area, on_sheet) = (self.grid.area, Origin::on(self.grid.sheet));
        self.is_blank = true;
        if element.attributes().any(|(name, _)| name == "formula" || name.contains("value")) {
            self.fill();
        }
        let last = |first: u32, count: &str| {
            first.saturating_add(repeats(element, count).saturating_sub(1))
        };
        let rows = (area.rows.0, last(area.rows.0, "number-rows-spanned"));
        let merged = Area {
            rows,
            columns: (area.columns.0, last(area.columns.0, "number-columns-spanned")),
        };
        self.outline.merged.extend((merged != Area::of(area.first())).then_some(merged));
        if let Some(sheet) = self.model.sheets.last_mut()
            && self.sources.concealed.cells.contains(&at)
        {
            let rows = area.rows.0..=area.rows.1;
            let cells = rows
                .flat_map(|row| (area.columns.0..=area.columns.1).map(move |column| (row, column)));
            cells.take(REPEATS_MAX).for_each(|cell| sheet.redacted.insert(cell));
        }
        if let Some(formula) = element.get("formula") {
            // A matrix fills other cells, and a repeated formula may be visible in any of its own.
            let is_matrix = element.get("number-matrix-rows-spanned").is_some();
            let is_one = !is_matrix && (area == Area::of(area.first()) || self.outline.fill(area));
            let origin = Origin { cell: is_one.then(|| area.first()), ..on_sheet };
            let source = is_matrix.then(|| area.first());
            self.model
                .formulas
                .push(Formula { source, ..Formula::new(&formula, Dialect::Open, origin) });
        }
        if let Some((sheet, name)) = self.grid.sheet.zip(element.get("content-validation-name"))
            && let Some(reads) = self.validations.get(&name).cloned()
            && self.validated.insert((sheet, name))
        {
            let origin = Origin { shift: ANY_ROW, ..on_sheet };
            self.model.formulas.push(Formula { reads, origin, ..Formula::default() });
        }
    }
}

/// How far a formula moves across the ranges that it applies to.
fn reach(ranges: &str) -> Shift {
    let areas =
        tokens(ranges, Dialect::Addresses).into_iter().filter_map(|(_, token)| match token {
            Token::Reference(Reference::Cells { extent, .. }) => Some(extent.area(Shift::NONE)),
            _ => None,
        });
    areas.reduce(Area::join).map_or(Shift::NONE, |area| Shift::across(area.first(), area))
}
