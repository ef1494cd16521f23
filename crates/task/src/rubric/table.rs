//! The rows of a rubric's table.

use super::{
    Line,
    points::{
        POINTS, Points, is_heading_for, is_penalty_label, is_total, mentions_penalty,
        mentions_points, points, split,
    },
};

const CRITERIA: [&str; 7] = [
    "criterion",
    "criteria",
    "description",
    "requirement",
    "kriterium",
    "kriterien",
    "beschreibung",
];

/// What the last header row said about the columns.
#[derive(Default)]
pub(super) struct Table {
    points: Option<usize>,
    penalty: Option<usize>,
    described: Vec<usize>,
    /// The column, name and points of each level of an analytic rubric, from the lowest.
    levels: Vec<(usize, String, f64)>,
    is_unreadable: bool,
    /// The column of a category of penalties. Its cell may be merged with those below.
    category: Option<usize>,
    /// A column that says in which direction the points count.
    polarity: Option<usize>,
}

impl Table {
    pub fn read(&mut self, row: &str) -> Line {
        let cells = Vec::from_iter(row.split(['|', '\t']).map(str::trim));
        let filled = Vec::from_iter(cells.iter().copied().filter(|cell| !cell.is_empty()));
        if filled.first().is_some_and(|cell| is_total(cell))
            || filled.len() > 1 && self.read_header(&cells)
        {
            return if self.is_unreadable { Line::Unreadable } else { Line::Layout };
        }
        let cell = |column: Option<usize>| {
            column.and_then(|at| cells.get(at).copied()).filter(|it| !it.is_empty())
        };
        let has_header = self.points.or(self.penalty).is_some();
        let texts = cells.iter().enumerate().filter(|(at, cell)| {
            (self.described.is_empty() || self.described.contains(at))
                && self.levels.iter().all(|it| it.0 != *at)
                && !cell.is_empty()
                && points(cell).is_none()
        });
        let text = Vec::from_iter(texts.map(|(_, cell)| *cell)).join(": ");
        if !self.levels.is_empty() && filled.len() > 1 {
            return self.by_levels(&text, &cells);
        }
        let is_zero = |it: &&str| points(it).is_some_and(|it| it.value == 0.0) || *it == "-";
        let score = match (cell(self.points), cell(self.penalty).filter(|it| !is_zero(it))) {
            (Some(score), None) => points(score),
            (score, Some(penalty)) => points(penalty)
                .filter(|_| score.as_ref().is_none_or(is_zero))
                .map(|it| it.as_penalty(true)),
            (None, None) => filled.last().filter(|_| !has_header).and_then(|it| points(it)),
        };
        let first_text = cells.iter().position(|it| !it.is_empty() && points(it).is_none());
        self.category = first_text
            .filter(|at| is_penalty_label(cells[*at]))
            .or(self.category.filter(|at| cell(Some(*at)).is_none()));
        let is_penalty = self.category.is_some() || filled.iter().any(|it| is_penalty_label(it));
        let is_remark = |at: usize| {
            if self.described.is_empty() {
                Some(at) != first_text
            } else {
                !self.described.contains(&at)
            }
        };
        let is_reversed = cell(self.polarity).is_some_and(|it| {
            !["+", "1", "+1", "yes", "y", "true", "positive", "ja"]
                .contains(&it.to_lowercase().as_str())
                && it.split_whitespace().count() == 1
                && (points(it).is_none() || it == "-1")
        });
        let may_be_penalty = is_reversed
            || cells.iter().enumerate().any(|(at, it)| is_remark(at) && mentions_penalty(it));
        match (score, &filled[..]) {
            (Some(score), _) if may_be_penalty && !is_penalty && !score.has_sign => {
                Line::Unreadable
            }
            // A number by itself is a sum.
            (Some(_), _) if text.is_empty() => Line::Layout,
            (Some(score), _) => Line::Scored(vec![(score.as_penalty(is_penalty), text)]),
            (None, [only]) if !has_header => Line::of_text(only, false),
            (None, [only]) if !mentions_points(only) => {
                Line::Text { text: (*only).to_owned(), is_item: false }
            }
            _ if has_header
                || cells.iter().skip(1).any(|it| points(it).is_some())
                || mentions_points(row) =>
            {
                Line::Unreadable
            }
            _ => Line::Text { text: filled.join(": "), is_item: false },
        }
    }

    fn read_header(&mut self, cells: &[&str]) -> bool {
        let headed = |terms: &[&str]| {
            Vec::from_iter(
                (0..cells.len())
                    .filter(|at| is_heading_for(cells[*at], terms) && level(cells[*at]).is_none()),
            )
        };
        let described = headed(&CRITERIA);
        let levels = cells
            .iter()
            .enumerate()
            .filter_map(|(at, cell)| level(cell).map(|(name, value)| (at, name, value)));
        let mut levels = Vec::from_iter(levels);
        levels.sort_by(|a, b| a.2.total_cmp(&b.2));
        let penalty = cells.iter().position(|it| is_penalty_label(it));
        // "Max points" and "Weight" come before "Score", which a grader fills in.
        let column = ["max"]
            .iter()
            .chain(&POINTS)
            .find_map(|term| headed(&[term]).into_iter().find(|at| Some(*at) != penalty));
        let is_first = self.points.is_none() && self.levels.is_empty();
        let has_numbers = cells.iter().any(|cell| points(cell).is_some());
        if levels.len() > 1 && is_first && (!has_numbers || !described.is_empty()) {
            let is_unreadable =
                !headed(&["weight", "weighting", "gewicht"]).is_empty() || levels[0].2 < 0.0;
            *self = Self { described, levels, is_unreadable, ..Self::default() };
        } else if !has_numbers
            && (column.is_some() && self.levels.is_empty()
                || column.or(penalty).is_some() && !described.is_empty())
        {
            // In "Deductions | Points", the first cell heads the criteria.
            let (points, penalty) = if penalty.is_some() && described.is_empty() && penalty < column
            {
                (None, column)
            } else {
                (column, penalty)
            };
            *self = Self {
                points,
                penalty,
                described,
                polarity: headed(&["polarity", "sign", "direction", "expected", "desired"])
                    .first()
                    .copied(),
                ..Self::default()
            };
        } else {
            return false;
        }
        true
    }

    /// Each level is a criterion that is worth the step from the level below, so that they add up to its points.
    fn by_levels(&self, subject: &str, cells: &[&str]) -> Line {
        let (mut below, mut criteria) = (0.0, Vec::new());
        for (column, name, value) in &self.levels {
            if let Some(text) = cells.get(*column).filter(|it| !it.is_empty() && *value > below) {
                criteria.push((
                    Points { value: value - below, has_sign: true },
                    format!("{subject} is at level {name} ({text}) or better"),
                ));
                below = *value;
            }
        }
        if criteria.is_empty() { Line::Unreadable } else { Line::Scored(criteria) }
    }
}

/// A heading such as `Excellent (3)`, `3 - Excellent` or `3 points`.
fn level(cell: &str) -> Option<(String, f64)> {
    let bracketed = || {
        cell.strip_suffix(')')?
            .rsplit_once('(')
            .and_then(|(name, score)| Some((points(score)?, name)))
    };
    let prefixed = || {
        cell.split_once([':', '=', '-', '–']).and_then(|(score, name)| Some((points(score)?, name)))
    };
    let (score, name) = points(cell)
        .map(|it| (it, cell))
        .or_else(|| split(cell))
        .or_else(bracketed)
        .or_else(prefixed)?;
    Some((name.trim().to_owned(), score.value))
}
