//! The visible text of a prompt or rubric file.

use attestry_task::paths::extension;
use attestry_task::request::{TEXT_BYTES_MAX, is_text, text_in, text_in_html};
use mail_parser::MessageParser;

use crate::text::decode;
use crate::{Kind, Passage, Scanner};

/// Memory for the cells of delimited text.
const CELLS_BYTES_MAX: usize = 8 << 20;

/// An e-mail's Subject line.
pub(super) fn subject(path: &str, bytes: &[u8]) -> Option<String> {
    let bytes =
        (extension(path) == "eml").then(|| bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes))?;
    let mail = MessageParser::default().parse_headers(bytes)?;
    mail.subject().map(str::trim).filter(|it| !it.is_empty()).map(|it| format!("Subject: {it}"))
}

/// `None` if there is no text, or too much: half a task would pass for a whole one.
pub(super) fn extract(scanner: &Scanner, path: &str, bytes: &[u8]) -> Option<String> {
    let text = match extension(path).as_str() {
        _ if is_text(path) => {
            Vec::from_iter(subject(path, bytes).into_iter().chain(text_in(path, bytes)))
                .join("\n\n")
        }
        _ if Kind::of(bytes) == Kind::Html => text_in_html(&decode(bytes).0),
        "html" | "htm" => text_in_html(&decode(bytes).0),
        "csv" | "tsv" => {
            let rows = scanner.sheets(path, bytes, CELLS_BYTES_MAX).ok()?.pop()?.rows;
            let width = rows.values().filter_map(|row| row.cells.keys().next_back()).max()?;
            let is_small = rows.len().saturating_mul(*width as usize) < TEXT_BYTES_MAX;
            let cells = |row: &crate::SheetRow| {
                Vec::from_iter(
                    (1..=*width).map(|at| row.cells.get(&at).cloned().unwrap_or_default()),
                )
            };
            is_small.then(|| table(rows.values().map(cells)))?
        }
        _ => {
            let numbered =
                (extension(path) == "docx").then(|| super::numbering::written_out(bytes)).flatten();
            let shown =
                Some(scanner.show(path, numbered.as_deref().unwrap_or(bytes), TEXT_BYTES_MAX))
                    .filter(|it| !it.is_cut)?;
            let has_sheets =
                shown.passages.iter().filter(|it| matches!(it, Passage::Sheet(_))).count() > 1;
            let blocks = shown.passages.into_iter().filter_map(|passage| match passage {
                Passage::Lines(text) | Passage::Paragraph(text) => Some(text.trim_end().to_owned()),
                Passage::Heading(level, text) => {
                    Some(format!("{} {text}", "#".repeat(level.into())))
                }
                Passage::Sheet(name) => has_sheets.then(|| format!("# {name}")),
                Passage::Table(it) => Some(table(it.rows.into_iter().map(|(_, cells)| cells))),
                Passage::Page(_) | Passage::Slide(_) => None,
            });
            Vec::from_iter(blocks).join("\n\n")
        }
    };
    let text = text
        .replace("\r\n", "\n")
        .replace('\r', "\n")
        .replace(|it: char| it.is_control() && !"\n\t".contains(it), "");
    Some(text.trim().to_owned()).filter(|it| (1..TEXT_BYTES_MAX).contains(&it.len()))
}

fn table(rows: impl Iterator<Item = Vec<String>>) -> String {
    let line = |cells: Vec<String>| match &cells[..] {
        [only] => only.clone(),
        _ => Vec::from_iter(
            cells.iter().map(|cell| cell.replace(['\n', '\t'], " ").replace('|', "¦")),
        )
        .join(" | "),
    };
    Vec::from_iter(rows.map(line)).join("\n")
}
