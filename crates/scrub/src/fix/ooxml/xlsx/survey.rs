//! Reads a whole workbook before any part is edited: what is hidden, and what depends on it.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::Book;
use super::pivots::{self, Pivot};
use crate::finding::Channel;
use crate::fix::office::formula::Dialect::Excel;
use crate::fix::office::sheet::{Outline, Sheet, State};
use crate::fix::office::tally::Tally;
use crate::fix::office::workbook::{Formula, Name, NameKind, Origin, Reads};
use crate::fix::ooxml::edit::{Step, steps};
use crate::fix::ooxml::package::Package;
use crate::fix::{Hidden, blackout};
use crate::read::office::address::{Area, Cell, ROW_MAX, Shift};
use crate::read::ooxml::cells::is_unseen;
use crate::read::ooxml::sheet::Resources;
use crate::read::ooxml::sheet::cursor::{Cursor, each_cell};
use crate::read::ooxml::sheet::surface::Surface;
use crate::read::xml::{Element, Node, is_on, walk};
use crate::report::Reason;

/// What is known of a sheet until the workbook is settled.
#[derive(Default)]
struct Pending {
    part: String,
    /// What its part counts as if it is removed.
    channel: Channel,
    strings: Vec<(Cell, usize)>,
    /// Hyperlinks with a relationship: their cells, and its ID.
    links: Vec<(String, String)>,
    regions: Vec<(String, Vec<[f64; 4]>)>,
}

pub(super) fn survey(package: &Package, policy: Hidden, tally: &mut Tally) -> Result<Book, Reason> {
    let main = package.main().ok_or(Reason::Broken)?;
    let text = package.text(&main).ok_or(Reason::Broken)?;
    let parts = package.related(&main);
    let part = |kind: &str| parts.iter().find(|it| it.0 == kind).and_then(|it| package.text(&it.1));
    let styles = part("styles").unwrap_or_default();
    let mut resources = Resources::new(&text, &part("theme").unwrap_or_default(), &styles);
    resources.read_strings(&part("sharedStrings").unwrap_or_default(), |_| {});
    let mut book = Book { policy, resources, ..Book::default() };
    let mut sheets = book.read_workbook(package, &main, &text)?;
    let mut pivots = Vec::new();
    for (at, sheet) in sheets.iter_mut().enumerate().filter(|(_, it)| !it.part.is_empty()) {
        book.read_sheet(package, at, sheet, &styles, &mut pivots)?;
    }
    book.model.settle(policy);
    let caches = parts.iter().filter(|it| it.0 == "pivotCacheDefinition").map(|it| it.1.as_str());
    let has_pivots = pivots::settle(&mut book, &pivots, caches, tally);
    book.frozen = book.model.frozen();
    for (at, sheet) in sheets.into_iter().enumerate() {
        book.conclude(package, at, sheet, has_pivots);
    }
    Ok(book)
}

fn is_set(element: &Element<'_>, name: &str) -> bool {
    element.get(name).is_some_and(|value| is_on(Some(&value)))
}

impl Book {
    /// Sheets and defined names.
    fn read_workbook(
        &mut self,
        package: &Package,
        main: &str,
        text: &str,
    ) -> Result<Vec<Pending>, Reason> {
        let relations = package.relations(main);
        let relations: BTreeMap<_, _> = relations.iter().map(|it| (it.id.as_str(), it)).collect();
        let (mut sheets, mut formula) = (Vec::new(), String::new());
        let mut defined = None;
        steps(text, |step| match step {
            Step::Open(element, _) if element.name() == "sheet" => {
                let relation = element.get("id").and_then(|id| relations.get(id.as_str()).copied());
                let (state, channel) = match element.get("state").as_deref() {
                    _ if relation.is_some_and(|it| it.kind.ends_with("acrosheet")) => {
                        (State::Macro, Channel::Macro)
                    }
                    Some("hidden") => (State::Hidden, Channel::HiddenSheet),
                    Some("veryHidden") => (State::Hidden, Channel::VeryHiddenSheet),
                    _ => (State::Visible, Channel::Visible),
                };
                let part = relation.and_then(|it| package.target(main, it)).unwrap_or_default();
                self.model.sheets.push(Sheet::new(element.get("name").unwrap_or_default(), state));
                sheets.push(Pending { part, channel, ..Pending::default() });
            }
            Step::Open(element, _) if element.name() == "definedName" => {
                let name = element.get("name").unwrap_or_default();
                let scope = element.get("localSheetId").and_then(|at| at.parse::<usize>().ok());
                let kind = match name.starts_with("_xlnm.") {
                    _ if ["function", "vbProcedure", "xlm"]
                        .iter()
                        .any(|it| is_set(element, it)) =>
                    {
                        NameKind::Macro
                    }
                    true => NameKind::BuiltIn,
                    false if is_set(element, "hidden") => NameKind::Optional,
                    false => NameKind::Visible,
                };
                defined = Some((name, scope, kind));
                formula.clear();
            }
            Step::Text(piece) => formula.push_str(&piece),
            Step::Close("definedName", _) => {
                let Some((name, scope, kind)) = defined.take() else { return };
                self.model.names.push(Name::new(name, scope, kind, &formula, Excel));
            }
            _ => {}
        })?;
        Ok(sheets)
    }

    fn read_sheet(
        &mut self,
        package: &Package,
        at: usize,
        pending: &mut Pending,
        styles: &str,
        pivots: &mut Vec<Pivot>,
    ) -> Result<(), Reason> {
        // Two sheets with one part would be read twice and edited once.
        if self.owners.insert(pending.part.clone(), at).is_some() {
            return Err(Reason::Broken);
        }
        if self.model.sheets[at].state == State::Macro {
            return Ok(());
        }
        let text = package.text(&pending.part).unwrap_or_default();
        let related = package.related(&pending.part);
        let texts: Vec<(&str, &str, Cow<'_, str>)> = (related.iter())
            .filter(|(_, name)| crate::fix::ooxml::is_xml(name))
            .filter_map(|(kind, name)| Some((kind.as_str(), name.as_str(), package.text(name)?)))
            .collect();
        let texts: Vec<(&str, &str, &str)> = texts.iter().map(|it| (it.0, it.1, &*it.2)).collect();
        let surface = Surface::new(&text, &texts, &self.resources);
        for ((drawing, id), regions) in &surface.regions {
            let relation = package.relations(drawing).into_iter().find(|it| it.id == *id);
            let image = relation.and_then(|it| package.target(drawing, &it));
            pending.regions.extend(image.map(|image| (image, regions.clone())));
        }
        let mut reader = Reader {
            at,
            resources: &self.resources,
            surface: &surface,
            sheet: &mut self.model.sheets[at],
            formulas: &mut self.model.formulas,
            pending,
            concealing: blackout::formulas(&text, styles)?
                .iter()
                .map(|it| it.trim().to_owned())
                .collect(),
            progress: Progress::default(),
        };
        steps(&text, |step| match step {
            Step::Open(element, _) => reader.open(element),
            Step::Text(piece) => reader.text(&piece),
            Step::Close(name, _) => reader.close(name),
        })?;
        reader.end_rules();
        let Progress { mut outline, is_filtered, .. } = reader.progress;
        for (kind, name, text) in texts {
            match kind {
                "table" => self.read_table(at, name, text, &mut outline),
                "pivotTable" => pivots.push(Pivot::new(package, at, name, &mut self.model)),
                "drawing" | "vmlDrawing" | "ctrlProp" => {
                    self.owners.insert(name.to_owned(), at);
                    self.read_links(at, text);
                    for (_, chart) in
                        package.related(name).iter().filter(|it| it.0.starts_with("chart"))
                    {
                        self.read_links(at, &package.text(chart).unwrap_or_default());
                    }
                }
                _ => {}
            }
        }
        // An advanced filter leaves no range.
        if is_filtered && outline.filters.is_empty() {
            outline.filters.push((1, ROW_MAX));
        }
        outline.finish(&mut self.model.sheets[at], self.policy != Hidden::Remove);
        Ok(())
    }

    fn read_table(&mut self, sheet: usize, part: &str, text: &str, outline: &mut Outline) {
        let (mut table, mut headers, mut has_header) = (None, Vec::new(), true);
        let mut filter = None;
        walk(text, |node| {
            let Node::Open(element) = node else { return };
            note_filter(&element, &mut filter, outline);
            match element.name() {
                "table" if table.is_none() => {
                    let name = element.get("displayName").or_else(|| element.get("name"));
                    table = name.zip(element.get("ref").as_deref().and_then(Area::parse));
                    has_header = element.get("headerRowCount").as_deref() != Some("0");
                }
                "tableColumn" => {
                    headers.push(element.get("name").unwrap_or_default().replace("_x000a_", "\n"))
                }
                _ => {}
            }
        });
        self.owners.insert(part.to_owned(), sheet);
        let Some((name, area)) = table else { return };
        if has_header {
            self.tables.insert(part.to_owned(), area.first());
            for (header, column) in headers.iter().zip(area.columns.0..) {
                outline.headers.push((area.rows.0, column));
                self.headers.insert((sheet, (area.rows.0, column)), header.clone());
            }
        }
        self.model.add_table(name, sheet, area, headers);
    }

    /// The cells that charts, shapes and form controls show.
    fn read_links(&mut self, sheet: usize, text: &str) {
        let (mut found, mut is_open) = (Vec::<String>::new(), false);
        walk(text, |node| match node {
            Node::Open(element) => {
                let is_link = |name: &str| {
                    name.starts_with("fmla") || ["textlink", "cellRange"].contains(&name)
                };
                found.extend(
                    element.attributes().filter(|it| is_link(it.0)).map(|it| it.1.into_owned()),
                );
                let name = element.name();
                is_open =
                    matches!(name, "f" | "nf") || (name.starts_with("Fmla") && name != "FmlaMacro");
                found.extend(is_open.then(String::new));
            }
            Node::Text(piece) if is_open => {
                found.last_mut().into_iter().for_each(|it| it.push_str(&piece))
            }
            _ => is_open = false,
        });
        let formulas = found.iter().map(|text| Formula::new(text, Excel, Origin::on(Some(sheet))));
        self.model.formulas.extend(formulas);
    }

    /// Records what follows from the decisions about a sheet.
    fn conclude(&mut self, package: &Package, at: usize, sheet: Pending, has_pivots: bool) {
        if self.model.sheets[at].is_removed() {
            self.cuts.parts.insert(sheet.part, sheet.channel);
            return;
        }
        let stays = |cell: Cell| self.model.removal(at, cell).is_none();
        self.used.extend(sheet.strings.iter().filter(|it| stays(it.0)).map(|it| it.1));
        if has_pivots {
            each_cell(
                &package.text(&sheet.part).unwrap_or_default(),
                &self.resources.colours,
                |cell| {
                    if stays(cell.at) {
                        self.values.add(&self.resources, cell);
                    }
                },
            );
        }
        for (cells, id) in sheet.links {
            if self.cause(&cells, Some(at)).is_some() {
                self.cuts.relations.insert((sheet.part.clone(), id));
            }
        }
        for (image, regions) in sheet.regions {
            self.regions.entry(image).or_default().extend(regions);
        }
    }
}

/// Notes the rows of an `autoFilter` once it turns out to have a criterion.
fn note_filter(element: &Element<'_>, open: &mut Option<Area>, outline: &mut Outline) {
    match element.name() {
        "autoFilter" => *open = element.get("ref").as_deref().and_then(Area::parse),
        "filters" | "customFilters" | "top10" | "dynamicFilter" | "colorFilter" | "iconFilter" => {
            outline.filters.extend(open.take().map(|area| area.rows));
        }
        _ => {}
    }
}

/// The kinds of cell formula (ISO/IEC 29500-1 §18.18.6).
enum Kind {
    Normal,
    /// One of a group that shares the text of its first.
    Shared(String),
    /// It fills other cells too.
    Array,
    /// A what-if table, with the first of its input cells.
    DataTable(String),
}

#[derive(Default)]
struct Progress {
    cursor: Cursor,
    outline: Outline,
    filter: Option<Area>,
    is_filtered: bool,
    formula: Option<Kind>,
    groups: BTreeMap<String, (Cell, Rc<Reads>)>,
    /// The formulas of the open rule, and the cells that it applies to.
    rules: Vec<String>,
    ranges: String,
    text: String,
}

struct Reader<'r> {
    at: usize,
    resources: &'r Resources,
    surface: &'r Surface,
    sheet: &'r mut Sheet,
    formulas: &'r mut Vec<Formula>,
    pending: &'r mut Pending,
    concealing: BTreeSet<String>,
    progress: Progress,
}

impl Reader<'_> {
    fn open(&mut self, element: &Element<'_>) {
        let Progress { cursor, outline, .. } = &mut self.progress;
        cursor.open(element, &self.resources.colours, |_, _| {});
        let get = |name: &str| element.get(name).unwrap_or_default();
        match element.name() {
            "row" if is_unseen(element) => outline.rows.insert((cursor.at.0, cursor.at.0)),
            "col" if is_unseen(element) => {
                let first = get("min").parse::<u32>().unwrap_or(1);
                outline.columns.insert((first, get("max").parse().unwrap_or(first)));
            }
            "mergeCell" => outline.merged.extend(Area::parse(&get("ref"))),
            "f" if cursor.is_in_cell => {
                self.progress.formula = Some(match get("t").as_str() {
                    "shared" => Kind::Shared(get("si")),
                    "array" if get("ref").contains(':') => Kind::Array,
                    "dataTable" => Kind::DataTable(get("r1")),
                    _ => Kind::Normal,
                });
            }
            "sheetPr" => self.progress.is_filtered = is_set(element, "filterMode"),
            "conditionalFormatting" | "dataValidation" => self.progress.ranges = get("sqref"),
            "cfvo" => self.progress.rules.push(get("val")),
            "hyperlink" => self.pending.links.extend(element.get("id").map(|id| (get("ref"), id))),
            _ => note_filter(element, &mut self.progress.filter, &mut self.progress.outline),
        }
        self.progress.text.clear();
    }

    fn text(&mut self, piece: &str) {
        if !self.progress.cursor.text(piece) {
            self.progress.text.push_str(piece);
        }
    }

    fn close(&mut self, name: &str) {
        if self.progress.cursor.close(name) {
            self.end_cell();
        }
        match name {
            _ if self.progress.cursor.is_in_cell => {}
            "f" | "formula" | "formula1" | "formula2" => {
                self.progress.rules.push(std::mem::take(&mut self.progress.text));
            }
            "sqref" => self.progress.ranges = std::mem::take(&mut self.progress.text),
            "conditionalFormatting" | "dataValidation" | "sparkline" => self.end_rules(),
            _ => {}
        }
    }

    fn end_rules(&mut self) {
        let area = Area::around(&std::mem::take(&mut self.progress.ranges));
        let shift = area.map_or(Shift::NONE, |area| Shift::across(area.first(), area));
        let origin = Origin { shift, ..Origin::on(Some(self.at)) };
        for text in self.progress.rules.drain(..) {
            let conceals = self.concealing.contains(text.trim());
            self.formulas.push(Formula { conceals, ..Formula::new(&text, Excel, origin) });
        }
    }

    fn end_cell(&mut self) {
        let Progress { cursor, outline, groups, formula, .. } = &mut self.progress;
        let cell = cursor.at;
        let is_hidden = outline.fill(Area::of(cell));
        let is_seen = !is_hidden && self.sheet.state == State::Visible;
        if is_seen
            && self.surface.conceals(cursor, self.resources).is_some_and(|it| it.is_redaction)
        {
            self.sheet.redacted.insert(cell);
        }
        self.pending.strings.extend(self.resources.string_of(cursor).map(|string| (cell, string)));
        let Some(kind) = formula.take() else { return };
        let on_sheet = Origin::on(Some(self.at));
        let mut new = Formula::new(&cursor.formula, Excel, Origin { cell: Some(cell), ..on_sheet });
        match kind {
            Kind::Shared(group) if cursor.formula.trim().is_empty() => {
                if let Some((source, reads)) = groups.get(&group) {
                    new.origin.shift = Shift::across(*source, Area::of(cell));
                    (new.source, new.reads) = (Some(*source), Rc::clone(reads));
                }
            }
            Kind::Shared(group) => drop(groups.insert(group, (cell, Rc::clone(&new.reads)))),
            Kind::Array if is_hidden => {
                self.formulas.push(Formula {
                    origin: on_sheet,
                    source: Some(cell),
                    ..Formula::default()
                });
            }
            // Its formulas and inputs are around it.
            Kind::DataTable(input) => new.reads = Reads::new(&format!("OFFSET({input})"), Excel),
            Kind::Normal | Kind::Array => {}
        }
        self.formulas.push(new);
    }
}
