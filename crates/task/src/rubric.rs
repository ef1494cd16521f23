//! Reads criteria with points from a rubric's text: a table with `|` or tabs between its cells, or a list.

use serde::Serialize;
use serde_json::{Number, json};

const POINTS: [&str; 13] = [
    "points",
    "point",
    "pts",
    "pt",
    "marks",
    "mark",
    "weight",
    "weighting",
    "score",
    "punkte",
    "punkt",
    "gewicht",
    "%",
];
const CRITERIA: [&str; 7] = [
    "criterion",
    "criteria",
    "description",
    "requirement",
    "kriterium",
    "kriterien",
    "beschreibung",
];
const TOTALS: [&str; 7] = ["total", "subtotal", "sum", "maximum", "possible", "summe", "gesamt"];

/// One item of a rubric, with GDPval's names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Criterion {
    /// The points for meeting it; negative for a fault.
    pub score: Number,
    /// What is checked.
    pub criterion: String,
}

/// GDPval's `rubric_json`.
#[must_use]
pub fn to_json(criteria: &[Criterion]) -> String {
    let item = |(it, number): (&Criterion, u32)| {
        format!(
            r#"{{"rubric_item_id":"{number}","score":{},"criterion":{}}}"#,
            it.score,
            json!(it.criterion)
        )
    };
    format!("[\n{}\n]", Vec::from_iter(criteria.iter().zip(1..).map(item)).join(",\n"))
}

/// The criteria in a text. Empty for free text, and if any criterion lacks points: a partial list would give a wrong score.
#[must_use]
pub fn criteria(text: &str) -> Vec<Criterion> {
    let lines = Vec::from_iter(
        text.split(['\n', '\r']).filter(|line| line.contains(char::is_alphanumeric)),
    );
    match from_table(&lines) {
        Some(found) if found.is_empty() => from_list(&lines).unwrap_or_default(),
        found => found.unwrap_or_default(),
    }
}

/// Whether several lines of a text are criteria with points.
pub(crate) fn has_scored_lines(text: &str) -> bool {
    // A number in brackets without a sign may be a citation, and one with only a sign a temperature.
    let has_unit = |line: &str| words(line).any(|word| POINTS[..6].contains(&word.as_str()));
    let is_scored = |line: &&str| {
        (line.starts_with("[+") || has_unit(line))
            && leading_points(line).or_else(|| trailing_points(line)).is_some()
    };
    text.lines().map(str::trim).filter(is_scored).nth(1).is_some()
}

fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|it: char| !it.is_alphabetic())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}

fn is_heading_for(text: &str, terms: &[&str]) -> bool {
    words(text).count() <= 3
        && words(text).any(|word| terms.contains(&word.as_str()))
        && points(text).is_none()
}

fn is_total(text: &str) -> bool {
    is_heading_for(text, &TOTALS)
        && words(text).all(|word| TOTALS.iter().chain(&POINTS).any(|it| *it == word))
}

/// A number with an optional unit, such as `+2`, `1,5` or `3 points`.
fn points(text: &str) -> Option<Number> {
    let text = text.trim().to_lowercase().replace(['−', '–'], "-").replace(',', ".");
    let number = POINTS.iter().find_map(|unit| text.strip_suffix(unit)).unwrap_or(&text).trim();
    number.parse::<i64>().ok().map(Number::from).or_else(|| Number::from_f64(number.parse().ok()?))
}

fn from_table(lines: &[&str]) -> Option<Vec<Criterion>> {
    let (mut found, mut header) = (Vec::new(), None::<(usize, Vec<usize>)>);
    for line in lines.iter().filter(|line| line.contains(['|', '\t'])) {
        let cells = Vec::from_iter(line.split(['|', '\t']).map(str::trim));
        let headed = |terms: &[&str]| {
            Vec::from_iter((0..cells.len()).filter(|at| is_heading_for(cells[*at], terms)))
        };
        let filled = Vec::from_iter(cells.iter().copied().filter(|cell| !cell.is_empty()));
        if filled.first().is_some_and(|cell| is_total(cell)) {
            continue;
        }
        if !cells.iter().any(|cell| points(cell).is_some()) {
            // "Max points" and "Weight" come before "Score", which a grader fills in.
            match ["max"].iter().chain(&POINTS).find_map(|term| headed(&[term]).first().copied()) {
                Some(column) if filled.len() > 1 => header = Some((column, headed(&CRITERIA))),
                // A title.
                _ if header.is_none() && found.is_empty() => {}
                _ => return None,
            }
            continue;
        }
        let (score, described) = match &header {
            Some((column, described)) => (points(cells.get(*column)?)?, &described[..]),
            None => (points(filled.last()?)?, &[][..]),
        };
        let texts = cells.iter().enumerate().filter(|(at, cell)| {
            (described.is_empty() || described.contains(at))
                && !cell.is_empty()
                && points(cell).is_none()
        });
        let criterion = Vec::from_iter(texts.map(|(_, cell)| *cell)).join(": ");
        // A number by itself is a sum.
        if !criterion.is_empty() {
            found.push(Criterion { score, criterion });
        }
    }
    Some(found)
}

fn from_list(lines: &[&str]) -> Option<Vec<Criterion>> {
    let (mut found, mut is_table) = (Vec::new(), false);
    // A heading's points are the sum of its criteria.
    let is_heading = |item: &str| item.ends_with(':') || item.starts_with('#');
    for (number, item) in
        items(lines).iter().enumerate().filter(|(_, item)| !is_total(item) && !is_heading(item))
    {
        // A PDF's table has only spaces between its cells.
        let cells = item
            .rsplit_once(' ')
            .filter(|_| is_table)
            .and_then(|(text, last)| Some((points(last)?, text)));
        match leading_points(item).or_else(|| trailing_points(item)).or(cells) {
            Some((score, text)) => {
                let criterion = text.trim_matches([' ', ':', '-', '–', '—']).to_owned();
                found.push(Criterion { score, criterion });
            }
            None if found.is_empty() && is_heading_for(item, &POINTS) => is_table = true,
            // A title.
            None if number == 0
                && (words(item).count() <= 2 || crate::guess::names_rubric(item)) => {}
            None => return None,
        }
    }
    found.iter().all(|it| !it.criterion.is_empty()).then_some(found)
}

/// The lines without bullets and numbering, with wrapped lines joined.
fn items(lines: &[&str]) -> Vec<String> {
    let mut items: Vec<String> = Vec::new();
    for line in lines.iter().map(|line| line.trim()) {
        let is_marker = |word: &str| {
            ["-", "*", "•", "–"].contains(&word)
                || word.strip_suffix(['.', ')']).is_some_and(|it| it.parse::<u8>().is_ok())
        };
        match (line.split_once([' ', '\t']).filter(|(first, _)| is_marker(first)), items.last_mut())
        {
            (Some((_, text)), _) => items.push(text.trim().to_owned()),
            (None, Some(last))
                if line.starts_with(char::is_lowercase) && trailing_points(last).is_none() =>
            {
                last.extend([" ", line]);
            }
            _ => items.push(line.to_owned()),
        }
    }
    items
}

/// A bare number may be a year or an item's number, so it needs a sign or a unit.
fn marked_points(text: &str) -> Option<Number> {
    let text = text.trim();
    points(text)
        .filter(|_| text.starts_with(['+', '-', '−']) || text.ends_with(char::is_alphabetic))
}

fn leading_points(item: &str) -> Option<(Number, &str)> {
    let (score, text) = item.split_once([']', ')', ':'])?;
    let score = score
        .strip_prefix('[')
        .map_or_else(|| marked_points(score.trim_start_matches('(')), points);
    Some((score?, text))
}

fn trailing_points(item: &str) -> Option<(Number, &str)> {
    let item = item.trim_end_matches(['.', ')', ']']);
    let splits =
        [item.rsplit_once(['(', '[', ':', '—']), item.rsplit_once(" – "), item.rsplit_once(" - ")];
    splits.into_iter().flatten().find_map(|(text, score)| Some((marked_points(score)?, text)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_and_tables_give_the_same_criteria() {
        for text in [
            "[+2] Covers 28 days\n\n[-1.5] Names a patient",
            "Grading\n1. Covers 28\ndays (2 points)\nFaults:\n2) Names a patient (−1,5 pts).\nTotal: 2 points",
            "- 2 points: Covers 28 days\n- Names a patient - -1.5 marks",
            "Rubric | | |\n# | Criterion | Score | Max points\n1 | Covers 28 days | | 2\n2 | Names a patient | 0 | -1.5\n | Total | | 2",
            "| Points | Check |\n| --- | --- |\n| 2 | Covers 28 days |\n| -1.5 | Names a patient |",
            "Covers 28 days\t2\r\nNames a patient\t-1,5\r\n",
            "# Scope (2 points)\rCovers 28 days (2 points)\rNames a patient (-1.5 points)",
            "Criterion | Weight\nCovers 28 days | 2\nNames a patient | -1.5\nTotal | SUM(B2:B3)",
            "Criterion Points\nCovers 28 days 2\nNames a patient -1.5",
        ] {
            let expected = json!([
                { "rubric_item_id": "1", "score": 2, "criterion": "Covers 28 days" },
                { "rubric_item_id": "2", "score": -1.5, "criterion": "Names a patient" },
            ]);
            assert_eq!(
                to_json(&criteria(text)).parse::<serde_json::Value>().unwrap(),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn free_text_and_partial_lists_have_no_criteria() {
        for text in [
            "Is it short?",
            "Follows the code (2018)",
            "(1) Short\n(2) Right",
            "[+2] Short\nIt must also be right.",
            "Criterion | Points\nShort | 2\nThe sums are all right |",
            "Short | inf",
            "Criterion | Points\nShort | n/a\nRight | 2",
            "Criterion | Points\nShort |\nRight | 2",
            "Criterion Points\nThe sums of all 5\ncolumns are right\nShort 3",
            "It must be right.\n[+2] Short",
        ] {
            assert_eq!(criteria(text), [], "{text}");
        }
    }
}
