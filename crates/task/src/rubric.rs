//! Reads the criteria of a rubric: a table with `|` or tabs between its cells, a list, free text or JSON.
//!
//! Contractors, reviewers and the evaluation harness all get their criteria from here.

mod outline;
mod points;
mod table;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};
use serde_json::{Number, json};

use self::{
    outline::{Item, Section, items},
    points::{
        POINTS, Points, is_heading_for, is_penalty_label, is_total, mentions_penalty,
        mentions_points, points, words,
    },
    table::Table,
};

/// Most lines that are named, and most characters of each.
const UNREAD_MAX: usize = 20;
const UNREAD_CHARS_MAX: usize = 200;
const ONE: Points = Points { value: 1.0, has_sign: false };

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

/// What a grader makes of a rubric.
#[doc(hidden)]
#[derive(Clone, Debug, Default, Serialize)]
pub struct Rubric {
    /// Empty if the points of any criterion are in doubt: the rest would give a wrong score.
    pub criteria: Vec<Criterion>,
    /// The lines that are neither criteria nor layout; without criteria, those that are in doubt.
    pub unread: Vec<String>,
    /// If not, each list item is worth one point, and a text without a list is one criterion.
    pub has_points: bool,
}

/// What a line turns out to be.
enum Line {
    Scored(Vec<(Points, String)>),
    Heading(String),
    Text {
        text: String,
        is_item: bool,
    },
    /// A total, or a table's header.
    Layout,
    Unreadable,
}

/// The criteria in a text. Empty for free text, and if the points of any criterion are in doubt.
#[must_use]
pub fn criteria(text: &str) -> Vec<Criterion> {
    Some(read(text)).filter(|it| it.has_points).unwrap_or_default().criteria
}

/// Reads a rubric as a release has it.
#[doc(hidden)]
#[must_use]
pub fn of_task(json: Option<&str>, text: Option<&str>) -> Rubric {
    #[derive(Deserialize)]
    struct Entry {
        criterion: String,
        #[serde(alias = "points", alias = "weight")]
        score: Option<serde_json::Value>,
    }
    let criterion = |Entry { criterion, score }| {
        let score =
            score.map_or(Some(ONE), |it| points(it.to_string().trim_matches('"')))?.number();
        (!criterion.is_empty()).then_some(Criterion { score, criterion })
    };
    let items = json.and_then(|it| serde_json::from_str::<Vec<Entry>>(it).ok());
    let listed: Option<Vec<Criterion>> =
        items.and_then(|it| it.into_iter().map(criterion).collect());
    let mut written = read(text.or(json.filter(|_| listed.is_none())).unwrap_or_default());
    let unsigned = |it: &Criterion| (it.criterion.clone(), it.score.as_f64().map(f64::abs));
    let penalties =
        |all: &[Criterion]| all.iter().filter(|it| it.score.as_f64() < Some(0.0)).count();
    // Earlier releases derived the list from the text, and could lose the signs of penalties.
    let is_derived = |list: &[Criterion]| {
        list.iter().map(unsigned).eq(written.criteria.iter().map(unsigned))
            && penalties(list) <= penalties(&written.criteria)
    };
    if let Some(criteria) = listed.filter(|it| !it.is_empty() && !is_derived(it)) {
        written = Rubric { criteria, unread: Vec::new(), has_points: true };
    }
    if written.criteria.iter().all(|it| it.score.as_f64() == Some(0.0)) {
        written.criteria.clear();
    }
    written
}

/// The texts of a rubric's files as one, given their paths. A file may be named for penalties.
#[doc(hidden)]
#[must_use]
pub fn joined(files: &[(&str, String)]) -> Option<String> {
    let part = |(at, (path, text)): (usize, &(&str, String))| {
        let name = crate::paths::file_name(path);
        match is_penalty_label(name.rsplit_once('.').map_or(name, |(stem, _)| stem)) {
            true => format!("# Penalties\n{text}\n"),
            false if at > 0 => format!("# Criteria\n{text}\n"),
            false => format!("{text}\n"),
        }
    };
    (!files.is_empty()).then(|| files.iter().enumerate().map(part).collect())
}

/// Whether a text is a table with columns for criteria and points.
pub(crate) fn is_scored_table(text: &str) -> bool {
    let has =
        |row: &str, terms: &[&str]| row.split(['|', '\t']).any(|cell| is_heading_for(cell, terms));
    text.lines()
        .take(5)
        .any(|row| has(row, &["criterion", "criteria", "kriterium"]) && has(row, &POINTS))
        && criteria(text).len() > 1
}

/// Reads a rubric's text.
#[doc(hidden)]
#[must_use]
pub fn read(text: &str) -> Rubric {
    let lines = classify(text);
    let has_points = lines.iter().any(|(_, it)| matches!(it, Line::Scored(_) | Line::Unreadable));
    let (mut criteria, mut notes, mut doubts) = (Vec::new(), Vec::new(), Vec::new());
    let mut section = Section::default();
    let mut add = |points: Points, criterion: String| {
        criteria.push(Criterion { score: points.number(), criterion })
    };
    let has_negative = lines
        .iter()
        .any(|(_, it)| matches!(it, Line::Scored(all) if all.iter().any(|it| it.0.value < 0.0)));
    for (number, (Item { text: source, depth }, line)) in lines.into_iter().enumerate() {
        let is_heading = matches!(line, Line::Heading(_));
        section.reach(depth);
        let mut scored = Vec::new();
        match line {
            Line::Layout => {}
            Line::Scored(all) => scored = all,
            Line::Text { is_item: true, .. } if section.is_notes => notes.push(source),
            Line::Text { text, is_item: true } if !has_points => scored.push((ONE, text)),
            Line::Unreadable | Line::Text { is_item: true, .. } => doubts.push(source),
            Line::Heading(text) | Line::Text { text, .. } => {
                let is_title =
                    number == 0 && (words(&text).count() <= 2 || crate::guess::names_rubric(&text));
                section.enter(&text, depth);
                notes.extend(
                    (!(is_heading || is_title || is_penalty_label(&text))).then_some(source),
                );
            }
        }
        for (points, text) in scored {
            let is_penalty = section.is_penalty()
                || text.split_once(':').is_some_and(|(label, _)| is_penalty_label(label));
            // An author who writes a minus sign anywhere would have written one here.
            doubts.extend(
                section.unclear.take_if(|_| !points.has_sign && !is_penalty && !has_negative),
            );
            section.has_criteria = true;
            add(points.as_penalty(is_penalty), text);
        }
    }
    // "Item 3 is a deduction."
    if has_points && doubts.is_empty() && criteria.iter().all(|it| it.score.as_f64() >= Some(0.0)) {
        doubts.extend(notes.iter().filter(|it| mentions_penalty(it)).cloned());
    }
    if !doubts.is_empty() {
        (criteria, notes) = (Vec::new(), doubts);
    } else if criteria.is_empty() && !text.trim().is_empty() {
        (criteria, notes) = (
            vec![Criterion { score: ONE.number(), criterion: text.trim().to_owned() }],
            Vec::new(),
        );
    }
    let unread = notes
        .iter()
        .take(UNREAD_MAX)
        .map(|it| it.trim_matches([' ', '|']).chars().take(UNREAD_CHARS_MAX).collect());
    Rubric { criteria, unread: unread.collect(), has_points }
}

/// Whether several lines of a text are criteria with points.
pub(crate) fn has_scored_lines(text: &str) -> bool {
    // A number in brackets without a sign may be a citation, and one with only a sign a temperature.
    let has_unit = |line: &str| words(line).any(|word| POINTS[..6].contains(&word.as_str()));
    let is_scored =
        |line: &&str| (line.starts_with("[+") || has_unit(line)) && points::split(line).is_some();
    text.lines().map(str::trim).filter(is_scored).nth(1).is_some()
}

impl Line {
    fn value(&self) -> Option<f64> {
        let Self::Scored(all) = self else { return None };
        Some(all.iter().map(|it| it.0.value).sum())
    }

    fn of_text(text: &str, is_item: bool) -> Self {
        if is_total(text) {
            return Self::Layout;
        }
        // A heading's points are the sum of its criteria.
        if text.ends_with(':') || text.starts_with('#') {
            return Self::Heading(text.to_owned());
        }
        match points::split(text)
            .map(|(points, rest)| (points, rest.trim_matches([' ', ':', '-', '–', '—'])))
        {
            Some((_, "")) => Self::Unreadable,
            Some((_, rest)) if is_penalty_label(rest) => Self::Heading(text.to_owned()),
            Some((_, rest)) if is_threshold(rest) => {
                Self::Text { text: text.to_owned(), is_item: false }
            }
            Some((points, rest)) => Self::Scored(vec![(points, rest.to_owned())]),
            None if is_penalty_label(text) => Self::Heading(text.to_owned()),
            None if mentions_points(text) && (is_item || !is_threshold(text)) => Self::Unreadable,
            None => Self::Text { text: text.to_owned(), is_item },
        }
    }
}

/// Whether a text is about the score as a whole.
fn is_threshold(text: &str) -> bool {
    let text = text.to_lowercase();
    ["pass mark", "passing score", "passing grade", "maximum score", "total score"]
        .iter()
        .any(|it| text.trim_start_matches("the ").starts_with(it))
}

/// Each line's text, and what it is.
fn classify(text: &str) -> Vec<(Item, Line)> {
    let (mut table, mut is_spaced_table, mut lines) = (Table::default(), false, Vec::new());
    for Item { text, depth } in items(text) {
        // A PDF's table has only spaces between its cells.
        let cells = text
            .rsplit_once(' ')
            .filter(|_| is_spaced_table)
            .and_then(|(text, last)| Some((points(last)?, text.to_owned())));
        let line = match (Line::of_text(&text, depth > 0), cells) {
            _ if text.contains(['|', '\t']) => table.read(&text),
            (Line::Text { .. } | Line::Unreadable, Some(cells)) => Line::Scored(vec![cells]),
            (Line::Text { .. }, _)
                if is_spaced_table && text.contains(|it: char| it.is_ascii_digit()) =>
            {
                Line::Unreadable
            }
            (Line::Text { is_item: false, .. }, _)
                if is_heading_for(&text, &POINTS)
                    && !is_spaced_table
                    && !text.contains(|it: char| it.is_ascii_digit()) =>
            {
                is_spaced_table = true;
                Line::Layout
            }
            (line, _) => line,
        };
        lines.push((Item { text, depth }, line));
    }
    for at in (0..lines.len()).rev() {
        let (item, line) = &lines[at];
        let below = Vec::from_iter(
            lines[at + 1..]
                .iter()
                .take_while(|it| it.0.depth > item.depth)
                .filter_map(|it| it.1.value()),
        );
        let is_sum =
            |own: f64| (below.iter().filter(|it| **it * own > 0.0).sum::<f64>() - own).abs() < 1e-6;
        // An item with scored items below it is their heading.
        lines[at].1 = match line.value() {
            _ if below.is_empty() || item.text.contains(['|', '\t']) => continue,
            Some(own) if is_sum(own) => Line::Heading(item.text.clone()),
            Some(_) if item.depth > 0 && below.iter().any(|it| *it > 0.0) => Line::Unreadable,
            None if matches!(line, Line::Text { is_item: true, .. }) => {
                Line::Heading(item.text.clone())
            }
            _ => continue,
        };
    }
    lines
}
