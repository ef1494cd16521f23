//! Replaces planned values in each kind of string that a document has, so that references keep working.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::formula::{Dialect, Token, quoted_sheet, tokens};
use super::workbook::{NameKind, Workbook};
use crate::anonymize::Edit;
use crate::fix::Job;
use crate::read::office::address::cell_of;
use crate::read::office::words::is_format_words;
use crate::read::ooxml::sheet::{margins, numbers};

/// The longest names that Excel accepts.
const SHEET_CHARS_MAX: usize = 31;
const NAME_CHARS_MAX: usize = 255;

/// What a string is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Syntax {
    Text,
    /// A copy of a cell's value: text, a number or a date.
    Value,
    /// An identifier, such as a bookmark.
    Name,
    Font,
    /// Any other attribute. It may be a keyword, so only a distinctive name or a term is replaced.
    Unknown,
    Link,
    /// The path of a part of the package.
    Path,
    /// The instruction of a Word field.
    Field,
    /// The header or footer of a worksheet.
    Margin,
    NumberFormat,
    Sheet,
    /// A defined name, or the name of a table.
    DefinedName,
    /// The name of a table's column.
    Column,
    Formula(Dialect),
}

/// The new names of a spreadsheet's sheets, names and columns. Distinct names stay distinct.
#[derive(Default)]
pub(crate) struct Renamer {
    /// By lower-case original.
    sheets: BTreeMap<String, String>,
    names: BTreeMap<String, String>,
    columns: BTreeMap<String, String>,
    lambdas: BTreeSet<String>,
}

impl Renamer {
    pub(crate) fn new(job: &Job, books: &[&Workbook]) -> Self {
        let sheets = books.iter().flat_map(|book| &book.sheets).map(|sheet| sheet.name.as_str());
        let names = || books.iter().flat_map(|book| &book.names);
        let tables = || books.iter().flat_map(|book| book.tables.values());
        let defined = names().map(|it| it.name.as_str()).chain(tables().map(|it| it.name.as_str()));
        let columns = tables().flat_map(|table| &table.headers).map(String::as_str);
        let lambdas = names().filter(|it| it.kind == NameKind::Lambda);
        Self {
            sheets: assign(job, Syntax::Sheet, &sheets.collect::<Vec<_>>()),
            names: assign(job, Syntax::DefinedName, &defined.collect::<Vec<_>>()),
            columns: assign(job, Syntax::Column, &columns.collect::<Vec<_>>()),
            lambdas: lambdas.map(|it| it.name.to_lowercase()).collect(),
        }
    }

    pub(crate) fn renamed_sheets(&self) -> usize {
        self.sheets.len()
    }

    /// The new name of a table's column.
    pub(crate) fn column(&self, name: &str) -> Option<&str> {
        self.columns.get(&name.to_lowercase()).map(String::as_str)
    }

    /// The string with its replacements made and counted; `None` if it stays.
    pub(crate) fn rewrite(&self, job: &mut Job, syntax: Syntax, text: &str) -> Option<String> {
        let new = match syntax {
            Syntax::Text => job.replace(text).into_owned(),
            Syntax::Value => value(job, text)?,
            Syntax::Name => job.replace_name(text).into_owned(),
            Syntax::Unknown if is_format_words(text) => return None,
            Syntax::Font | Syntax::Unknown => job.replace_font(text).into_owned(),
            Syntax::Link => self.link(job, text)?,
            Syntax::Path => path(job, text),
            Syntax::Field => field(job, text),
            Syntax::Margin => margin(job, text)?,
            Syntax::NumberFormat => in_quotes(job, text),
            Syntax::Sheet | Syntax::DefinedName => self.name(job, syntax, text)?,
            // A line break in a header is escaped in the column's name.
            Syntax::Column => {
                self.name(job, syntax, &text.replace("_x000a_", "\n"))?.replace('\n', "_x000a_")
            }
            Syntax::Formula(dialect) => self.formula(job, text, dialect),
        };
        (new != text).then_some(new)
    }

    /// A name that is not this workbook's, as in the chart of a document, gets what its own workbook would give it.
    fn name(&self, job: &mut Job, syntax: Syntax, name: &str) -> Option<String> {
        let given = match syntax {
            Syntax::Sheet => &self.sheets,
            Syntax::Column => &self.columns,
            _ => &self.names,
        };
        let edits = job.find(name);
        job.count(&edits);
        given.get(&name.to_lowercase()).cloned().or_else(|| fitted(syntax, name, edits))
    }

    fn formula(&self, job: &mut Job, text: &str, dialect: Dialect) -> String {
        let (mut copy, mut at) = (String::new(), 0);
        for (range, token) in tokens(text, dialect) {
            let new = match token {
                Token::Text(literal) => self
                    .literal(job, &literal)
                    .map(|new| format!("\"{}\"", new.replace('"', "\"\""))),
                Token::Number => value(job, &text[range.clone()]),
                Token::Sheets(sheets) => {
                    let rename = |it: &String| {
                        self.name(job, Syntax::Sheet, it).unwrap_or_else(|| it.clone())
                    };
                    let renamed: Vec<String> = sheets.iter().map(rename).collect();
                    (renamed != sheets).then(|| quoted_sheet(&renamed.join(":")))
                }
                Token::Function(name) if !self.lambdas.contains(&name.to_lowercase()) => None,
                Token::Name(name) | Token::Function(name) => {
                    self.name(job, Syntax::DefinedName, &name)
                }
                Token::Column(name) => self.name(job, Syntax::Column, &name).map(|name| {
                    let escape =
                        |c: char| "[]#'".contains(c).then_some('\'').into_iter().chain([c]);
                    name.chars().flat_map(escape).collect()
                }),
                _ => None,
            };
            if let Some(new) = new {
                copy.extend([&text[at..range.start], new.as_str()]);
                at = range.end;
            }
        }
        copy + &text[at..]
    }

    /// A string in a formula, which may be a reference for `INDIRECT` or a target for `HYPERLINK`.
    fn literal(&self, job: &mut Job, text: &str) -> Option<String> {
        let is_encoded =
            text.contains('%') && (text.contains("://") || text.starts_with("mailto:"));
        let syntax = if is_encoded { Syntax::Link } else { Syntax::Text };
        let (mark, place) = text.split_at(usize::from(text.starts_with('#')));
        let renamed = self.place(job, place).map(|place| format!("{mark}{place}"));
        renamed.or_else(|| self.rewrite(job, syntax, text))
    }

    /// A place on a renamed sheet: `Plan!A1`, `'My plan'.A1`.
    fn place(&self, job: &mut Job, text: &str) -> Option<String> {
        let end = text.find('!').or_else(|| {
            let is_cell =
                |at: &usize| cell_of(text[at + 1..].split(':').next().unwrap_or("")).is_some();
            text.match_indices('.').take(SHEET_CHARS_MAX).map(|(at, _)| at).find(is_cell)
        })?;
        let (sheet, rest) = text.split_at(end);
        let sheet = sheet.trim_start_matches('$').trim_matches('\'').replace("''", "'");
        let is_address = rest[1..].chars().all(|c| c.is_alphanumeric() || "$:._".contains(c));
        if !is_address || !self.sheets.contains_key(&sheet.to_lowercase()) {
            return None;
        }
        Some(quoted_sheet(&self.name(job, Syntax::Sheet, &sheet)?) + &*job.replace_name(rest))
    }

    fn link(&self, job: &mut Job, target: &str) -> Option<String> {
        let Some(place) = target.strip_prefix('#') else { return url(job, target) };
        let whole =
            [&self.sheets, &self.names].into_iter().find_map(|it| it.get(&place.to_lowercase()));
        match whole.cloned().or_else(|| self.place(job, place)) {
            Some(place) => Some(format!("#{place}")),
            None => url(job, target),
        }
    }
}

/// The new name of each name that holds a planned value.
fn assign(job: &Job, syntax: Syntax, originals: &[&str]) -> BTreeMap<String, String> {
    let mut taken: BTreeSet<String> = originals.iter().map(|name| name.to_lowercase()).collect();
    let (mut given, mut number) = (BTreeMap::new(), 1);
    for original in originals {
        if given.contains_key(&original.to_lowercase()) {
            continue;
        }
        let Some(base) = fitted(syntax, original, job.find(original)) else { continue };
        let mut name = base.clone();
        while !taken.insert(name.to_lowercase()) {
            number += 1;
            let suffix = format!("_{number}");
            name =
                base.chars().take(chars_max(syntax) - suffix.len()).chain(suffix.chars()).collect();
        }
        given.insert(original.to_lowercase(), name);
    }
    given
}

const fn chars_max(syntax: Syntax) -> usize {
    if matches!(syntax, Syntax::Sheet) { SHEET_CHARS_MAX } else { NAME_CHARS_MAX }
}

/// A name with its edits made, within the rules for its kind; `None` if there are none.
fn fitted(syntax: Syntax, name: &str, mut edits: Vec<Edit>) -> Option<String> {
    if edits.is_empty() || name.starts_with("_xlnm.") {
        return None;
    }
    for edit in &mut edits {
        match syntax {
            // Otherwise the same as in a cell, from which a formula may build a reference.
            Syntax::Sheet => edit.with.retain(|c| !"[]:*?/\\".contains(c)),
            Syntax::DefinedName => edit.fit_name(name),
            _ => {}
        }
    }
    let new: String = Edit::apply(name, &edits).chars().take(chars_max(syntax)).collect();
    let is_invalid = new.starts_with(|c: char| c.is_ascii_digit()) || cell_of(&new).is_some();
    Some(match syntax {
        Syntax::DefinedName if is_invalid => format!("_{new}"),
        Syntax::Sheet if new.trim_matches(['\'', ' ']).is_empty() => "Sheet".to_owned(),
        Syntax::Sheet => new.trim_matches('\'').to_owned(),
        _ => new,
    })
}

/// The stand-in of a text that is one planned value and nothing else.
pub(crate) fn whole(job: &mut Job, text: &str) -> Option<String> {
    let edits = job.find(text);
    let has_content = |rest: &str| rest.contains(char::is_alphanumeric);
    if has_content(&text[..edits.first()?.range.start])
        || has_content(&text[edits.last()?.range.end..])
    {
        return None;
    }
    job.count(&edits);
    Some(Edit::apply(text, &edits).into_owned())
}

/// A stand-in as a stored number, without the punctuation that a number format adds.
pub(crate) fn as_number(stand_in: &str) -> Option<String> {
    if !stand_in.chars().all(|c| c.is_ascii_digit() || " -()/+.".contains(c)) {
        return None;
    }
    if stand_in.contains('.') && stand_in.parse::<f64>().is_ok() {
        return Some(stand_in.to_owned());
    }
    stand_in
        .replace(|c: char| !c.is_ascii_digit(), "")
        .parse::<u128>()
        .ok()
        .map(|it| it.to_string())
}

fn value(job: &mut Job, text: &str) -> Option<String> {
    if text.contains(|c: char| c.is_ascii_digit()) && text.trim().parse::<f64>().is_ok() {
        let stand_in = whole(job, text)?;
        // Leading zeros mean that it is text.
        let is_text = text.starts_with('0') && stand_in.parse::<f64>().is_ok();
        return Some(if is_text {
            stand_in
        } else {
            as_number(&stand_in).unwrap_or_else(|| "0".to_owned())
        });
    }
    let Some(day) = numbers::day_of(text).filter(|day| text[day.len()..].starts_with('T')) else {
        return Some(job.replace(text).into_owned());
    };
    let stand_in = whole(job, day)?;
    Some(format!("{}{}", numbers::day_of(&stand_in).unwrap_or("1900-01-01"), &text[day.len()..]))
}

/// Only the stem of a part's file name is free text.
pub(crate) fn path(job: &mut Job, path: &str) -> String {
    let start = path.rfind('/').map_or(0, |slash| slash + 1);
    let end = path.rfind('.').filter(|dot| *dot > start).unwrap_or(path.len());
    let stem = url(job, &path[start..end]).map(|stem| stem.replace("%20", "_"));
    format!("{}{}{}", &path[..start], stem.as_deref().unwrap_or(&path[start..end]), &path[end..])
}

/// Replaces in a URL, whatever in it is percent-encoded.
fn url(job: &mut Job, text: &str) -> Option<String> {
    let mut edits = job.find(text);
    job.count(&edits);
    for edit in &mut edits {
        let original = &text[edit.range.clone()];
        edit.with.retain(|c| c.is_alphanumeric() || "-_.@".contains(c) || original.contains(c));
    }
    match Edit::apply(text, &edits) {
        Cow::Owned(new) => Some(new),
        Cow::Borrowed(_) => None,
    }
}

/// The instruction of a field (ISO/IEC 29500-1 §17.16.1). Its keyword stays; bare words may be bookmarks.
fn field(job: &mut Job, text: &str) -> String {
    let arguments = text.trim_start().trim_start_matches(|c: char| c.is_ascii_uppercase());
    let (keyword, arguments) = match arguments.chars().next() {
        None | Some(' ') => text.split_at(text.len() - arguments.len()),
        Some(_) => ("", text),
    };
    let mut parts: Vec<String> = Vec::new();
    for (at, part) in arguments.split('"').enumerate() {
        let is_bookmark = parts.last().is_some_and(|before| before.trim_end().ends_with("\\l"));
        let is_quoted = at % 2 == 1 && !is_bookmark;
        parts.push(if part.contains("://") || part.contains("mailto:") {
            url(job, part).unwrap_or_else(|| part.to_owned())
        } else if is_quoted {
            job.replace(part).replace('"', "")
        } else {
            job.replace_name(part).into_owned()
        });
    }
    keyword.to_owned() + &parts.join("\"")
}

fn margin(job: &mut Job, text: &str) -> Option<String> {
    let pieces = margins::pieces(text);
    let mut runs: Vec<String> = pieces.iter().map(|(_, text)| (*text).to_owned()).collect();
    let written = |(&(code, _), run): (&(&str, &str), &String)| {
        if code.is_empty() { run.replace('&', "&&") } else { code.to_owned() }
    };
    job.replace_runs(&mut runs).then(|| pieces.iter().zip(&runs).map(written).collect())
}

/// Replaces in the quoted text of a number format.
fn in_quotes(job: &mut Job, code: &str) -> String {
    let parts = code.split('"').enumerate().map(|(at, part)| {
        if at % 2 == 1 { job.replace(part).replace('"', "") } else { part.to_owned() }
    });
    parts.collect::<Vec<_>>().join("\"")
}
