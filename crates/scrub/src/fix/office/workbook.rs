//! The sheets, names and formulas of a spreadsheet in either format, and what its formulas refer to.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::formula::{Dialect, Reference, Token, tokens};
use super::sheet::{Cells, Sheet};
use super::tally::{Loss, Tally};
use crate::read::office::address::{Area, Cell, Shift};

/// Functions whose result depends on the characters of a text.
const SPELLING: [&str; 9] =
    ["LEN", "LEFT", "RIGHT", "MID", "FIND", "SEARCH", "CODE", "REPLACE", "UNICODE"];

/// How a formula depends on more than the identity of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reliance {
    /// On the order of the first column, the first row, or all cells of a range.
    SortedColumn,
    SortedRow,
    Sorted,
    Spelling,
}

/// What a formula reads.
#[derive(Debug, Default)]
pub(crate) struct Reads {
    pub(super) references: Vec<Reference>,
    /// Indexes of references that renaming can disturb.
    fragile: Vec<(Reliance, usize)>,
}

/// A function call that is open.
#[derive(Default)]
struct Call {
    name: String,
    /// Where each argument after the first starts.
    starts: Vec<usize>,
    /// Each reference directly in it, with the number of its argument.
    references: Vec<(usize, usize)>,
    has_wildcard: bool,
}

impl Call {
    fn fragile(&self, last: &str) -> impl Iterator<Item = (Reliance, usize)> {
        let is_exact = |from: usize| {
            let last = last.trim().trim_end_matches("()").to_ascii_uppercase();
            self.starts.len() >= from && matches!(last.as_str(), "" | "0" | "FALSE")
        };
        let reliance = match self.name.as_str() {
            "VLOOKUP" if !is_exact(3) => Some(Reliance::SortedColumn),
            "HLOOKUP" if !is_exact(3) => Some(Reliance::SortedRow),
            "MATCH" if !is_exact(2) => Some(Reliance::Sorted),
            "LOOKUP" => Some(Reliance::Sorted),
            "XLOOKUP" if self.starts.len() >= 4 && !is_exact(4) => Some(Reliance::Sorted),
            name if self.has_wildcard || SPELLING.contains(&name) => Some(Reliance::Spelling),
            _ => None,
        };
        self.references.iter().filter_map(move |(argument, at)| {
            Some((reliance.filter(|it| *it == Reliance::Spelling || *argument == 1)?, *at))
        })
    }
}

impl Reads {
    pub(crate) fn new(formula: &str, dialect: Dialect) -> Rc<Self> {
        let (mut reads, mut calls, mut name) = (Self::default(), Vec::<Call>::new(), String::new());
        for (range, token) in tokens(formula, dialect) {
            match token {
                Token::Function(function) => {
                    name = function.rsplit('.').next().unwrap_or_default().to_ascii_uppercase();
                }
                Token::Open => {
                    calls.push(Call { name: std::mem::take(&mut name), ..Call::default() })
                }
                Token::Close => {
                    let Some(call) = calls.pop() else { continue };
                    let last = call.starts.last().map_or("", |start| &formula[*start..range.start]);
                    reads.fragile.extend(call.fragile(last));
                }
                Token::Reference(reference) => {
                    if let Some(call) = calls.last_mut() {
                        call.references.push((call.starts.len(), reads.references.len()));
                    }
                    reads.references.push(reference);
                }
                token => match (calls.last_mut(), token) {
                    (Some(call), Token::Separator) => call.starts.push(range.start + 1),
                    (Some(call), Token::Text(text)) => {
                        call.has_wildcard |=
                            text.contains('*') && text.contains(char::is_alphabetic);
                    }
                    _ => {}
                },
            }
        }
        Rc::new(reads)
    }
}

/// Where a formula is evaluated.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Origin {
    pub(crate) sheet: Option<usize>,
    pub(crate) cell: Option<Cell>,
    pub(crate) shift: Shift,
}

impl Origin {
    pub(crate) const fn on(sheet: Option<usize>) -> Self {
        Self { sheet, cell: None, shift: Shift::NONE }
    }
}

/// A formula in a cell, chart, rule or pivot table.
#[derive(Clone, Debug, Default)]
pub(crate) struct Formula {
    pub(crate) reads: Rc<Reads>,
    pub(crate) origin: Origin,
    /// The cell that holds its text, if it shares that with others.
    pub(crate) source: Option<Cell>,
    /// Whether it is a conditional format that blacks cells out, and so has to keep working.
    pub(crate) conceals: bool,
}

impl Formula {
    pub(crate) fn new(text: &str, dialect: Dialect, origin: Origin) -> Self {
        Self { reads: Reads::new(text, dialect), origin, ..Self::default() }
    }
}

/// Why a formula cannot stay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    Hidden,
    Redacted,
    External,
    /// A pivot table or macro that is removed.
    Feature,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum NameKind {
    #[default]
    Visible,
    /// A visible name that formulas call as a function.
    Lambda,
    /// Hidden or broken; it stays only if a formula uses it.
    Optional,
    /// A print area or filter range, which may span removed cells.
    BuiltIn,
    Macro,
}

#[derive(Debug, Default)]
pub(crate) struct Name {
    pub(super) name: String,
    pub(crate) scope: Option<usize>,
    pub(super) kind: NameKind,
    pub(super) reads: Rc<Reads>,
    pub(super) is_used: bool,
    pub(super) cause: Option<Cause>,
}

impl Name {
    pub(crate) fn new(
        name: String,
        scope: Option<usize>,
        kind: NameKind,
        formula: &str,
        dialect: Dialect,
    ) -> Self {
        let kind = match kind {
            NameKind::Visible if formula.contains("#REF!") => NameKind::Optional,
            NameKind::Visible if formula.contains("LAMBDA(") => NameKind::Lambda,
            kind => kind,
        };
        Self { name, scope, kind, reads: Reads::new(formula, dialect), is_used: false, cause: None }
    }

    /// Relative references in a name move with the cell that uses it.
    pub(super) const fn origin(&self) -> Origin {
        Origin { sheet: self.scope, cell: None, shift: Shift::ANY }
    }
}

#[derive(Debug)]
pub(crate) struct Table {
    pub(super) name: String,
    sheet: usize,
    area: Area,
    pub(super) headers: Vec<String>,
    /// Columns of the sheet by lower-case header.
    columns: BTreeMap<String, u32>,
}

/// What a reference resolves to.
#[derive(Clone, Copy, Debug)]
pub(super) enum Target {
    /// A sheet, and the cells read on it.
    Sheet(usize, Option<Area>),
    Name(usize),
    External,
    Anywhere,
    Pivot,
}

#[derive(Debug, Default)]
pub(crate) struct Workbook {
    pub(crate) sheets: Vec<Sheet>,
    pub(crate) names: Vec<Name>,
    /// By lower-case name.
    pub(super) tables: BTreeMap<String, Table>,
    pub(crate) formulas: Vec<Formula>,
    pub(crate) loses_pivots: bool,
    sheet_index: BTreeMap<String, usize>,
    name_index: BTreeMap<(String, Option<usize>), usize>,
    /// Why a formula that may read any cell cannot stay.
    pub(super) anywhere: Option<Cause>,
}

/// Cells of each sheet that anonymizing changed.
#[derive(Default)]
pub(crate) struct Changes {
    pub(crate) texts: BTreeMap<usize, Cells>,
    pub(crate) numbers: BTreeMap<usize, Cells>,
}

impl Workbook {
    pub(crate) fn add_table(
        &mut self,
        name: String,
        sheet: usize,
        area: Area,
        headers: Vec<String>,
    ) {
        let columns = headers.iter().map(|it| it.to_lowercase()).zip(area.columns.0..).collect();
        self.tables.insert(name.to_lowercase(), Table { name, sheet, area, headers, columns });
    }

    /// Makes sheets and names known to references, once all are added.
    pub(super) fn index(&mut self) {
        let sheets = self.sheets.iter().enumerate();
        self.sheet_index = sheets.map(|(at, sheet)| (sheet.name.to_lowercase(), at)).collect();
        let names = self.names.iter().enumerate();
        self.name_index = names.map(|(at, it)| ((it.name.to_lowercase(), it.scope), at)).collect();
    }

    pub(crate) fn sheet(&self, name: &str) -> Option<usize> {
        self.sheet_index.get(&name.to_lowercase()).copied()
    }

    fn name(&self, name: &str, scope: Option<usize>) -> Option<usize> {
        let find = |scope| self.name_index.get(&(name.to_lowercase(), scope)).copied();
        find(scope).or_else(|| find(None))
    }

    /// A reference to a sheet or name that does not exist resolves to nothing.
    pub(super) fn targets(&self, reference: &Reference, origin: Origin) -> Vec<Target> {
        match reference {
            Reference::Cells { sheets, extent } => {
                let find = |name: Option<&String>| name.map_or(origin.sheet, |it| self.sheet(it));
                let Some((a, b)) = find(sheets.first()).zip(find(sheets.last())) else {
                    return Vec::new();
                };
                let area = Some(extent.area(origin.shift));
                (a.min(b)..=a.max(b)).map(|sheet| Target::Sheet(sheet, area)).collect()
            }
            Reference::Name { sheet, name } => {
                let scope = sheet.as_ref().and_then(|sheet| self.sheet(sheet));
                let named = self.name(name, scope.or(origin.sheet)).map(Target::Name);
                let named = named.or_else(|| self.table(name, &[], None));
                named.into_iter().chain(scope.map(|sheet| Target::Sheet(sheet, None))).collect()
            }
            Reference::Call(name) => {
                let is_function =
                    |at: &usize| matches!(self.names[*at].kind, NameKind::Lambda | NameKind::Macro);
                Vec::from_iter(self.name(name, origin.sheet).filter(is_function).map(Target::Name))
            }
            Reference::Table { name, columns, is_this_row } => {
                let row = origin.cell.filter(|_| *is_this_row).map(|(row, _)| row);
                Vec::from_iter(self.table(name, columns, row))
            }
            Reference::External => vec![Target::External],
            Reference::Anywhere => vec![Target::Anywhere],
            Reference::Pivot => vec![Target::Pivot],
        }
    }

    fn table(&self, name: &str, columns: &[String], row: Option<u32>) -> Option<Target> {
        let table = self.tables.get(&name.to_lowercase())?;
        let named = columns.iter().filter_map(|name| table.columns.get(&name.to_lowercase()));
        let columns = named.clone().min().zip(named.max());
        let area = Area {
            rows: row.map_or(table.area.rows, |row| (row, row)),
            columns: columns.map_or(table.area.columns, |(first, last)| (*first, *last)),
        };
        Some(Target::Sheet(table.sheet, Some(area)))
    }

    pub(super) fn all_targets(&self, reads: &Reads, origin: Origin) -> Vec<Target> {
        reads.references.iter().flat_map(|reference| self.targets(reference, origin)).collect()
    }

    /// Counts the formulas whose results anonymizing may have changed.
    pub(crate) fn warn(&self, changes: &Changes, renamed_sheets: usize, tally: &mut Tally) {
        let is_indirect = |it: &Formula| it.reads.references.contains(&Reference::Anywhere);
        if renamed_sheets > 0 && self.formulas.iter().any(is_indirect) {
            tally.lose(Loss::Indirect, renamed_sheets as u64);
        }
        if changes.texts.is_empty() && changes.numbers.is_empty() {
            return;
        }
        for Formula { reads, origin, .. } in
            self.formulas.iter().filter(|it| it.origin.cell.is_some())
        {
            let meets =
                |cells: &BTreeMap<usize, Cells>, reference: &Reference, reliance: Reliance| {
                    let targets = self.targets(reference, *origin).into_iter();
                    let mut targets = targets.flat_map(|target| match target {
                        Target::Name(at) => {
                            self.all_targets(&self.names[at].reads, self.names[at].origin())
                        }
                        target => vec![target],
                    });
                    targets.any(|target| {
                        let Target::Sheet(sheet, Some(mut area)) = target else { return false };
                        match reliance {
                            Reliance::SortedColumn => area.columns.1 = area.columns.0,
                            Reliance::SortedRow => area.rows.1 = area.rows.0,
                            Reliance::Sorted | Reliance::Spelling => {}
                        }
                        cells.get(&sheet).is_some_and(|cells| cells.meets(area))
                    })
                };
            let disturbed = (reads.fragile.iter())
                .find(|(reliance, at)| meets(&changes.texts, &reads.references[*at], *reliance));
            match disturbed {
                Some((Reliance::Spelling, _)) => tally.lose(Loss::TextFunctions, 1),
                Some(_) => tally.lose(Loss::Lookups, 1),
                None if changes.numbers.is_empty() => {}
                None => {
                    let reads_number =
                        |it: &Reference| meets(&changes.numbers, it, Reliance::Sorted);
                    let own =
                        origin.sheet.and_then(|sheet| changes.numbers.get(&sheet)).zip(origin.cell);
                    if reads.references.iter().any(reads_number) {
                        tally.lose(Loss::Numbers, 1);
                    } else if own.is_some_and(|(cells, at)| cells.meets(Area::of(at))) {
                        tally.lose(Loss::Results, 1);
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn approximate_lookups_and_text_functions_are_fragile() {
        for (formula, expected) in [
            ("VLOOKUP(A1,B:C,2)", Some(Reliance::SortedColumn)),
            ("VLOOKUP(A1,B:C,2,TRUE)", Some(Reliance::SortedColumn)),
            ("VLOOKUP(A1,B:C,MATCH(A2,D:D,0),FALSE)", None),
            ("VLOOKUP(A1,B:C,2,)", None),
            ("_xlfn.XLOOKUP(A1,B:B,C:C)", None),
            ("INDEX(C:C,MATCH(A1,B:B))", Some(Reliance::Sorted)),
            ("COUNTIF(A:A,\"Quill*\")", Some(Reliance::Spelling)),
            ("LEN(A1)", Some(Reliance::Spelling)),
        ] {
            let found: Vec<_> =
                Reads::new(formula, Dialect::Excel).fragile.iter().map(|it| it.0).collect();
            assert_eq!(found, Vec::from_iter(expected), "{formula}");
        }
    }
}
