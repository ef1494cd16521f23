//! A plan as a CSV file, which people edit in a spreadsheet.

use std::collections::{HashMap, HashSet};

use csv::{ReaderBuilder, StringRecord, Writer};

use super::plan::{Action, EntityKind, Plan, PlanError, ROWS_MAX, Row};
use crate::fold::folded;

/// The last two are written only if a row has them.
const COLUMNS: [&str; 10] = [
    "kind", "value", "count", "action", "stand-in", "reason", "context", "party", "place", "column",
];

/// The actions of a row that follows its party's main row or its column's first row, and that of a suggestion.
const AS_PARTY: &str = "as party";
const AS_COLUMN: &str = "as column";
const SUGGEST: &str = "suggest";

/// Bytes at the start of a file that tell a plan.
const HEAD_BYTES: usize = 1024;

impl Plan {
    /// The plan as CSV in UTF-8, with the byte order mark that Excel needs.
    #[must_use]
    pub fn to_csv(&self) -> Vec<u8> {
        let mut writer = Writer::from_writer("\u{feff}".as_bytes().to_vec());
        // Writing to memory does not fail.
        let has_more = self.rows.iter().any(|row| !row.place.is_empty() || !row.column.is_empty());
        let width = COLUMNS.len() - if has_more { 0 } else { 2 };
        let _ = writer.write_record(&COLUMNS[..width]);
        let (main, mut firsts) = (main_rows(&self.rows), HashMap::new());
        for row in &self.rows {
            let follows = |main: &&Row| !row.is_main() && main.action == row.action;
            let first: &Row = firsts.entry(&row.column).or_insert(row);
            let is_like_first = !row.column.is_empty()
                && !std::ptr::eq(first, row)
                && (first.action, first.is_open()) == (row.action, row.is_open());
            let action = match main.get(row.party.as_str()).copied().filter(follows) {
                _ if is_like_first => AS_COLUMN,
                _ if row.is_open() => SUGGEST,
                Some(_) => AS_PARTY,
                None => row.action.as_str(),
            };
            let _ = writer.write_record(
                &[
                    row.kind.as_str().to_owned(),
                    as_text(&row.value),
                    row.count.to_string(),
                    action.to_owned(),
                    as_text(&row.stand_in),
                    as_text(&row.reason),
                    as_text(&row.context),
                    as_text(&row.party),
                    as_text(&row.place),
                    as_text(&row.column),
                ][..width],
            );
        }
        writer.into_inner().unwrap_or_default()
    }

    /// Reads a plan as an editor or spreadsheet saved it: in any encoding, with commas, semicolons or tabs, and with
    /// its columns in any order.
    ///
    /// # Errors
    /// See [`PlanError`].
    pub fn parse(bytes: &[u8]) -> Result<Self, PlanError> {
        let (text, _) = crate::text::decode(bytes);
        let (table, delimiter, columns) = header(&text).ok_or(PlanError::Header)?;
        let mut builder = ReaderBuilder::new();
        let mut reader = builder.delimiter(delimiter).flexible(true).from_reader(table.as_bytes());
        let (mut rows, mut followers, mut of_columns) = (Vec::new(), Vec::new(), Vec::new());
        let mut firsts = HashMap::new();
        for (at, record) in reader.records().enumerate() {
            let refuse = |problem| PlanError::Row { row: at + 2, problem };
            let record = record.map_err(|error| refuse(error.to_string()))?;
            if record.iter().all(|cell| cell.trim().is_empty()) {
                continue;
            }
            if rows.len() == ROWS_MAX {
                return Err(PlanError::TooLarge);
            }
            let (row, follows) = row(&record, &columns).map_err(refuse)?;
            match follows {
                Some(AS_PARTY) => followers.push((at, rows.len())),
                Some(_) => of_columns.push((at, rows.len())),
                None => _ = firsts.entry(row.column.clone()).or_insert(rows.len()),
            }
            rows.push(row);
        }
        for (line, at) in of_columns {
            let Some(first) = firsts.get(&rows[at].column).filter(|_| !rows[at].column.is_empty())
            else {
                let problem =
                    "no row of its column has an action of its own; give this row one".into();
                return Err(PlanError::Row { row: line + 2, problem });
            };
            let Row { action, is_suggestion, reason, .. } = rows[*first].clone();
            let row = &mut rows[at];
            (row.action, row.is_suggestion) = (action, is_suggestion);
            if row.reason.is_empty() {
                row.reason = reason;
            }
        }
        merge_parties(&mut rows);
        let main: HashMap<String, Row> = main_rows(&rows)
            .into_iter()
            .map(|(party, row)| (party.to_owned(), row.clone()))
            .collect();
        for (line, at) in followers {
            let row = &mut rows[at];
            match main.get(&row.party) {
                Some(main) if main.action == Action::Keep && row.reason.is_empty() => {
                    (row.action, row.reason) = (main.action, main.reason.clone())
                }
                Some(main) => row.action = main.action,
                // It was split from its party.
                None if row.party.is_empty() => {}
                None => {
                    let problem = "its party is not the value of any row; correct the party, or give this row an action of its own".into();
                    return Err(PlanError::Row { row: line + 2, problem });
                }
            }
        }
        Ok(Self { rows })
    }

    /// Whether a file that starts with these bytes is a plan.
    #[must_use]
    pub fn is_plan(head: &[u8]) -> bool {
        let (text, _) = crate::text::decode(&head[..head.len().min(HEAD_BYTES)]);
        header(&text).is_some_and(|(_, _, columns)| columns.iter().any(|name| name == "standin"))
    }
}

/// When a party's own row has joined another party, its other rows follow.
fn merge_parties(rows: &mut [Row]) {
    const MERGES_MAX: usize = 16;
    let joined: HashMap<String, String> = main_rows(rows)
        .into_values()
        .filter(|row| !row.party.is_empty() && !row.is_main())
        .map(|row| (row.value.clone(), row.party.clone()))
        .collect();
    for row in rows {
        let chain = std::iter::successors(Some(&row.party), |party| joined.get(*party));
        // Parties that name each other have no end, and stay as they are.
        if let Some(last) = chain.take(MERGES_MAX).find(|party| !joined.contains_key(*party)) {
            row.party = last.clone();
        }
    }
}

/// By value. A party may be named by any row, as when the user merges two.
fn main_rows(rows: &[Row]) -> HashMap<&str, &Row> {
    let parties: HashSet<&str> = rows.iter().map(|row| row.party.as_str()).collect();
    rows.iter()
        .rev()
        .filter(|row| parties.contains(row.value.as_str()))
        .map(|row| (row.value.as_str(), row))
        .collect()
}

/// An apostrophe keeps a spreadsheet from taking text for a formula, a number or a date.
fn as_text(text: &str) -> String {
    let is_plain = text.is_empty()
        || text.starts_with(char::is_alphabetic) && !text.ends_with(char::is_numeric);
    if is_plain { text.to_owned() } else { format!("'{text}") }
}

/// The text from its header on, the delimiter, and the folded names of the columns.
fn header(text: &str) -> Option<(&str, u8, Vec<String>)> {
    let mut table = text.trim_start_matches('\u{feff}').trim_start();
    if table.trim_start_matches('"').starts_with("sep=") {
        table = table[table.find(['\n', '\r'])?..].trim_start();
    }
    let line = table.split(['\n', '\r']).next()?;
    [b',', b';', b'\t'].into_iter().find_map(|delimiter| {
        let columns: Vec<String> = line.split(char::from(delimiter)).map(folded).collect();
        let has = |name: &&str| columns.iter().any(|column| column == name);
        ["kind", "value", "action"].iter().all(has).then(|| (table, delimiter, columns.clone()))
    })
}

/// A row, and its action if that is to follow another row.
fn row(record: &StringRecord, columns: &[String]) -> Result<(Row, Option<&'static str>), String> {
    let cell = |name: &str| {
        let at = columns.iter().position(|column| column == name);
        let text = at.and_then(|at| record.get(at)).unwrap_or_default().trim();
        text.strip_prefix('\'').unwrap_or(text)
    };
    if record.iter().skip(columns.len()).any(|cell| !cell.trim().is_empty()) {
        return Err(
            "it has more cells than the header; put text with a comma in quotation marks".into()
        );
    }
    let kind = match folded(cell("kind")).as_str() {
        "" => Some(EntityKind::Term),
        "organisation" | "company" => Some(EntityKind::Organization),
        name => EntityKind::ALL.into_iter().find(|kind| folded(kind.as_str()) == name),
    };
    let kinds = || EntityKind::ALL.map(EntityKind::as_str).join(", ");
    let kind = kind.ok_or_else(|| format!("the kind must be one of: {}", kinds()))?;
    let word = folded(cell("action"));
    let follows = [AS_PARTY, AS_COLUMN].into_iter().find(|it| word == folded(it));
    let action = match word.as_str() {
        "" | "replace" | "remove" => Action::Replace,
        _ if follows.is_some() => Action::Replace,
        "redact" => Action::Redact,
        "keep" | SUGGEST => Action::Keep,
        _ => return Err("the action must be replace, redact or keep".into()),
    };
    if [cell("value"), cell("standin")].into_iter().any(is_rounded) {
        return Err("a spreadsheet rounded this number; type it again after an apostrophe".into());
    }
    let row = Row {
        count: cell("count").parse().unwrap_or(0),
        action,
        stand_in: cell("standin").to_owned(),
        reason: cell("reason").to_owned(),
        context: cell("context").to_owned(),
        party: cell("party").to_owned(),
        is_suggestion: word == SUGGEST,
        place: cell("place").to_owned(),
        column: cell("column").to_owned(),
        ..Row::new(kind, cell("value"))
    };
    row.check()?;
    Ok((row, follows))
}

/// Whether a cell holds a number such as `4.11111E+15`.
fn is_rounded(cell: &str) -> bool {
    cell.contains("E+") && cell.replace(',', ".").parse::<f64>().is_ok()
}
