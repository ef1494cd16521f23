//! Reads a list of drafts from a spreadsheet or CSV file, as people save them.

use std::collections::{BTreeSet, HashMap, hash_map::Entry};

use attestry_scrub::{RuleSet, Sheet, SheetRow};

use super::Part;
use crate::identity::roster::{self, RosterError, cells};

/// What a row says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listed {
    /// The draft's ID in the portal.
    pub external_id: String,
    /// The contractor's e-mail address.
    pub contractor: String,
    /// The proposed title.
    pub title: Option<String>,
    /// The proposed occupation.
    pub occupation: Option<String>,
    /// Where the contractor goes after signing.
    pub return_url: Option<String>,
    /// The cells that name files or folders.
    pub paths: Vec<(Part, String)>,
}

/// A row that is not blank.
#[derive(Clone, Debug)]
pub struct Row {
    /// Its number, as a spreadsheet shows it.
    pub number: u32,
    /// What it says.
    pub listed: Listed,
    /// Why it cannot be used.
    pub problem: Option<String>,
    /// Whether it repeats an earlier row, which is no error.
    pub is_repeated: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Column {
    ExternalId,
    Email,
    Title,
    Occupation,
    ReturnUrl,
    Files(Part),
}

impl Column {
    fn called(header: &str) -> Option<Self> {
        let letters = header.chars().filter(|it| it.is_alphanumeric());
        Some(match letters.collect::<String>().to_lowercase().as_str() {
            "externalid" => Self::ExternalId,
            "email" | "emailaddress" | "contractor" | "contractoremail" => Self::Email,
            "title" => Self::Title,
            "returnurl" => Self::ReturnUrl,
            "occupation" | "occupationcode" => Self::Occupation,
            other => Self::Files(Self::part_called(other)?),
        })
    }

    /// A part may have several columns, such as "Reference file 1" and "Reference file 2".
    fn part_called(header: &str) -> Option<Part> {
        let name = header.trim_end_matches(|it: char| it.is_ascii_digit()).trim_end_matches('s');
        Some(
            match name.trim_start_matches("task").trim_end_matches("file").trim_end_matches("text")
            {
                "request" | "prompt" | "instruction" => Part::Prompt,
                "reference" | "input" | "attachment" => Part::Reference,
                "rubric" | "gradingrubric" | "gradingcriteria" => Part::Rubric,
                "deliverable" => Part::Deliverable,
                _ => return None,
            },
        )
    }
}

const REQUIRED: [Column; 3] = [Column::ExternalId, Column::Email, Column::Files(Part::Deliverable)];

type Columns = Vec<(Column, u32)>;

/// The number of a sheet's header row, and its known columns.
fn header(sheet: &Sheet) -> Option<(u32, Columns)> {
    sheet.rows.iter().find_map(|(number, row)| {
        let known = row.cells.iter().filter_map(|(at, cell)| Some((Column::called(cell)?, *at)));
        let columns: Columns = known.collect();
        let has = |wanted: &Column| columns.iter().any(|(column, _)| column == wanted);
        REQUIRED.iter().all(has).then_some((*number, columns))
    })
}

fn listed(row: &SheetRow, columns: &Columns) -> Listed {
    let mut listed = Listed::default();
    for (column, at) in columns {
        let Some(cell) = row.cells.get(at).filter(|cell| !cell.trim().is_empty()) else { continue };
        match column {
            Column::ExternalId => listed.external_id = cells::external_id(cell).unwrap_or_default(),
            Column::Email => listed.contractor = cells::mailbox(cell).1,
            Column::Title => listed.title = Some(cells::tidy(cell)),
            Column::Occupation => listed.occupation = Some(cells::tidy(cell)),
            Column::ReturnUrl => listed.return_url = Some(cells::tidy(cell)),
            Column::Files(part) => listed.paths.push((*part, cell.trim().to_owned())),
        }
    }
    listed
}

fn ignored(sheet: &Sheet, header: u32, known: &Columns) -> Vec<String> {
    let cells = sheet.rows.range(header + 1..).flat_map(|(_, row)| &row.cells);
    let used = BTreeSet::from_iter(cells.filter(|(_, text)| !text.is_empty()).map(|(at, _)| *at));
    let heading = |at: u32| {
        sheet.rows[&header].cells.get(&at).cloned().unwrap_or_else(|| format!("column {at}"))
    };
    used.into_iter().filter(|at| known.iter().all(|it| it.1 != *at)).map(heading).collect()
}

fn problem(row: &SheetRow, listed: &Listed) -> Option<&'static str> {
    Some(if row.is_hidden {
        "the row is hidden or filtered out; show it or delete it"
    } else if listed.external_id.is_empty() {
        "the external ID is missing"
    } else if cells::is_rounded(&listed.external_id) {
        "the spreadsheet rounded the external ID; format that column as text"
    } else if listed.contractor.is_empty() {
        "the e-mail address is missing"
    } else if listed.paths.iter().all(|(part, _)| *part != Part::Deliverable) {
        "the deliverable is missing"
    } else {
        return None;
    })
}

/// Reads the list in a file. `sheet` is needed only if several sheets have one. `rules` need no detectors.
///
/// # Errors
/// Why the file is not a usable list, and what to do about it.
pub fn read(rules: RuleSet, bytes: &[u8], sheet: Option<&str>) -> Result<Vec<Row>, String> {
    read_with_ignored(rules, bytes, sheet).map(|(rows, _)| rows)
}

/// The same, with the headings of the columns that have values but no known meaning.
///
/// # Errors
/// As for [`read`].
pub fn read_with_ignored(
    rules: RuleSet,
    bytes: &[u8],
    sheet: Option<&str>,
) -> Result<(Vec<Row>, Vec<String>), String> {
    let sheets = roster::sheets(rules, bytes).map_err(|error| match error {
        RosterError::TooLarge => "it is too large; the limit is 8 MiB, so split it".to_owned(),
        other => other.to_string(),
    })?;
    let is_wanted = |it: &&Sheet| {
        it.name.is_empty() || sheet.is_none_or(|name| it.name.trim().eq_ignore_ascii_case(name))
    };
    let lists = sheets.iter().filter(is_wanted).filter_map(|it| Some((it, header(it)?)));
    let lists: Vec<_> = lists.collect();
    let [(sheet, (header, known))] = lists.as_slice() else {
        let names: Vec<&str> = lists.iter().map(|(sheet, _)| sheet.name.as_str()).collect();
        return Err(match names.is_empty() {
            true => {
                "it has no header row with the columns External ID, Email and Deliverable".into()
            }
            false => format!("choose one of the sheets with --sheet: {}", names.join(", ")),
        });
    };
    let single =
        Vec::from_iter(known.iter().map(|it| it.0).filter(|it| !matches!(it, Column::Files(_))));
    if BTreeSet::from_iter(&single).len() < single.len() {
        return Err("two of its columns have the same meaning; rename or delete one".into());
    }
    let mut rows: Vec<Row> = Vec::new();
    let mut firsts: HashMap<String, usize> = HashMap::new();
    for (number, row) in sheet.rows.range(header + 1..) {
        let listed = listed(row, known);
        // Exports that were joined repeat their header.
        if listed == Listed::default() || Some(row) == sheet.rows.get(header) {
            continue;
        }
        let (mut problem, mut is_repeated) = (problem(row, &listed).map(str::to_owned), false);
        match firsts.entry(listed.external_id.clone()) {
            _ if problem.is_some() => {}
            Entry::Vacant(free) => {
                free.insert(rows.len());
            }
            Entry::Occupied(first) if rows[*first.get()].listed == listed => is_repeated = true,
            Entry::Occupied(first) => {
                let first = rows[*first.get()].number;
                problem =
                    Some(format!("row {first} has the same external ID; each draft needs its own"));
            }
        }
        rows.push(Row { number: *number, listed, problem, is_repeated });
    }
    if rows.is_empty() {
        Err("it has no rows below its header".into())
    } else {
        Ok((rows, ignored(sheet, *header, known)))
    }
}
