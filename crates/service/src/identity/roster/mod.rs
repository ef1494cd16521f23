//! Reads a list of people to invite from a spreadsheet or CSV file, as people save them.

pub(crate) mod cells;
mod columns;
mod roles;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use attestry_scrub::{Limits, RuleSet, Scanner, Sheet, SheetRow, SheetsError};
use attestry_store::ledger::Roles;
use unicode_normalization::UnicodeNormalization as _;

use self::columns::{Columns, has_addresses};
pub use self::roles::RoleColumn;
use super::invitee::{INVITEES_MAX, Invitee, RowProblem, address_key, check};

/// Largest file.
pub const ROSTER_BYTES_MAX: usize = 8 << 20;
/// Most memory for its cells, and most bytes unpacked.
pub(crate) const CELLS_BYTES_MAX: usize = 64 << 20;

/// A list of people.
#[derive(Clone, Debug)]
pub struct Roster {
    /// The sheet that was read; empty for CSV.
    pub sheet: String,
    /// The headers of the columns that were read.
    pub columns: Vec<String>,
    /// What became of its Role column.
    pub role_column: RoleColumn,
    /// The roles of the rows that name any, by row number.
    pub roles: HashMap<u32, Roles>,
    /// The rows that are not blank.
    pub rows: Vec<Row>,
}

/// A row of a list.
#[derive(Clone, Debug)]
pub struct Row {
    /// Its number, as a spreadsheet shows it.
    pub number: u32,
    /// What it says.
    pub invitee: Invitee,
    /// Why it is skipped.
    pub problem: Option<RowProblem>,
}

/// Why a file is not a usable list.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RosterError {
    /// It is of another format.
    #[error("it is not a CSV file or a spreadsheet; save it as CSV or xlsx")]
    NotATable,
    /// It is damaged or encrypted.
    #[error("it is damaged or has a password; open it and save it again as CSV or xlsx")]
    Unreadable,
    /// It is past a limit.
    #[error("it is too large; the limits are 8 MiB and 10,000 rows, so split it")]
    TooLarge,
    /// No sheet has a column of addresses.
    #[error("it has no list of people; add a header row with the columns Name and Email")]
    NoList,
    /// These columns could all be meant.
    #[error("several columns have addresses ({0}); give only the right one the header Email")]
    SeveralAddressColumns(String),
    /// These sheets have lists, and none of them was chosen.
    #[error("choose one of the sheets that have a list: {0}")]
    ChooseSheet(String),
}

/// Reads the list in a file. `sheet` is needed only if several sheets have one. `rules` need no detectors.
///
/// # Errors
/// See [`RosterError`].
pub fn read(rules: RuleSet, bytes: &[u8], sheet: Option<&str>) -> Result<Roster, RosterError> {
    read_with_roles(rules, bytes, sheet, false)
}

/// As [`read`], and with `reads_roles` also the Role column.
///
/// # Errors
/// See [`RosterError`].
pub fn read_with_roles(
    rules: RuleSet,
    bytes: &[u8],
    sheet: Option<&str>,
    reads_roles: bool,
) -> Result<Roster, RosterError> {
    in_sheets(&sheets(rules, bytes)?, sheet, reads_roles)
}

pub(crate) fn in_sheets(
    sheets: &[Sheet],
    sheet: Option<&str>,
    reads_roles: bool,
) -> Result<Roster, RosterError> {
    let (sheet, columns) = choose(sheets, sheet)?;
    let mut roster = Roster {
        sheet: sheet.name.clone(),
        columns: columns.titles(sheet, columns.others().chain([columns.email])),
        role_column: RoleColumn::of(sheet, columns.header, reads_roles),
        roles: HashMap::new(),
        rows: rows(sheet, &columns)?,
    };
    if let RoleColumn::Read(column) = roster.role_column {
        roster.columns.extend(columns.titles(sheet, [column]));
        roster.read_roles(sheet, column);
    }
    Ok(roster)
}

impl Roster {
    /// Roles cannot change after enrollment, so a person whose rows disagree is not invited at all.
    fn read_roles(&mut self, sheet: &Sheet, column: u32) {
        let is_usable = |row: &Row| matches!(row.problem, None | Some(RowProblem::Duplicate));
        let mut by_address: HashMap<String, Option<Roles>> = HashMap::new();
        for row in self.rows.iter().filter(|row| is_usable(row)) {
            let cell = sheet.rows.get(&row.number).and_then(|row| row.cells.get(&column));
            let roles = roles::parse(cell.map_or("", String::as_str));
            let agreed =
                by_address.entry(address_key(&row.invitee.email)).or_insert_with(|| roles.clone());
            if *agreed != roles {
                *agreed = None;
            }
        }
        for row in self.rows.iter_mut().filter(|row| is_usable(row)) {
            match &by_address[&address_key(&row.invitee.email)] {
                None => row.problem = Some(RowProblem::BadRole),
                Some(roles) if roles.as_slice().is_empty() => {}
                Some(roles) => drop(self.roles.insert(row.number, roles.clone())),
            }
        }
    }
}

/// The cells of a file, within the limits of a list.
pub(crate) fn sheets(rules: RuleSet, bytes: &[u8]) -> Result<Vec<Sheet>, RosterError> {
    if bytes.len() > ROSTER_BYTES_MAX {
        return Err(RosterError::TooLarge);
    }
    Scanner::new(rules)
        .with_limits(limits())
        .sheets("list", bytes, CELLS_BYTES_MAX)
        .map_err(unusable)
}

pub(crate) fn limits() -> Limits {
    let unpacked = CELLS_BYTES_MAX as u64;
    Limits {
        depth_max: 1,
        entry_bytes_max: unpacked,
        stream_bytes_max: unpacked,
        total_bytes_max: unpacked,
        ..Limits::default()
    }
}

pub(crate) const fn unusable(error: SheetsError) -> RosterError {
    match error {
        SheetsError::NotATable => RosterError::NotATable,
        SheetsError::Unreadable => RosterError::Unreadable,
        SheetsError::TooLarge => RosterError::TooLarge,
    }
}

/// Never picks one of several lists: another sheet may hold former or rejected contractors.
fn choose<'s>(
    sheets: &'s [Sheet],
    wanted: Option<&str>,
) -> Result<(&'s Sheet, Columns), RosterError> {
    let is_wanted = |sheet: &Sheet| {
        let is_called = |name: &str| sheet.name.trim().to_lowercase() == name.trim().to_lowercase();
        sheet.name.is_empty() || wanted.is_none_or(is_called)
    };
    let headed = |sheet: &'s Sheet| Some((sheet, Columns::by_header(sheet).transpose()?));
    let mut lists: Vec<_> = sheets.iter().filter_map(headed).collect();
    if lists.len() > 1 {
        // Instructions and templates name the columns too.
        lists.retain(|(sheet, _)| has_addresses(sheet));
    }
    if !lists.iter().any(|(sheet, _)| is_wanted(sheet)) {
        let bare = |sheet: &'s Sheet| Some((sheet, Ok(Columns::by_content(sheet)?)));
        lists.extend(sheets.iter().filter(|sheet| is_wanted(sheet)).filter_map(bare));
    }
    let names: Vec<&str> = lists.iter().map(|(sheet, _)| sheet.name.as_str()).collect();
    let names = names.join(", ");
    lists.retain(|(sheet, _)| is_wanted(sheet));
    match lists.pop() {
        Some((sheet, columns)) if lists.is_empty() => Ok((sheet, columns?)),
        None if names.is_empty() => Err(RosterError::NoList),
        _ => Err(RosterError::ChooseSheet(names)),
    }
}

fn rows(sheet: &Sheet, columns: &Columns) -> Result<Vec<Row>, RosterError> {
    let header = sheet.rows.get(&columns.header).and_then(|row| row.cells.get(&columns.email));
    let mut rows = Vec::new();
    for (number, row) in sheet.rows.iter().filter(|(number, _)| **number > columns.header) {
        // Exports that were joined repeat their header.
        let is_header = header.is_some() && row.cells.get(&columns.email) == header;
        let invitee = invitee_of(row, columns);
        if is_header || invitee == Invitee::default() {
            continue;
        }
        if rows.len() == INVITEES_MAX {
            return Err(RosterError::TooLarge);
        }
        let is_rounded = invitee.external_id.as_deref().is_some_and(cells::is_rounded);
        let hidden = row.is_hidden.then_some(RowProblem::Hidden);
        let problem = hidden.or(is_rounded.then_some(RowProblem::RoundedId));
        rows.push(Row { number: *number, invitee, problem });
    }
    let unchecked = rows.iter().filter(|row| row.problem.is_none());
    let problems = check(unchecked.map(|row| &row.invitee), true);
    for (row, problem) in rows.iter_mut().filter(|row| row.problem.is_none()).zip(problems) {
        row.problem = problem;
    }
    if rows.is_empty() { Err(RosterError::NoList) } else { Ok(rows) }
}

fn invitee_of(row: &SheetRow, columns: &Columns) -> Invitee {
    let cell =
        |column: Option<u32>| column.and_then(|it| row.cells.get(&it)).map_or("", String::as_str);
    let (beside_address, email) = cells::mailbox(cell(Some(columns.email)));
    let [first, last, full] =
        [columns.first_name, columns.last_name, columns.full_name].map(|it| cells::tidy(cell(it)));
    // Beside "Vorname", a column "Name" holds the last name.
    let is_last = columns.last_name.is_none() && !contains_words(&full, &first);
    let name = if full.is_empty() || !(first.is_empty() || last.is_empty()) {
        format!("{first} {last}")
    } else if is_last {
        format!("{first} {full}")
    } else {
        full
    };
    let name = if name.trim().is_empty() { beside_address.as_str() } else { name.trim() };
    Invitee {
        name: name.nfc().collect(),
        email,
        external_id: cells::external_id(cell(columns.external_id)),
    }
}

fn contains_words(text: &str, words: &str) -> bool {
    format!(" {} ", text.replace(',', " ")).contains(&format!(" {words} "))
}
