//! How a rubric writes points, totals and penalties.

use serde_json::Number;

pub(super) const POINTS: [&str; 13] = [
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
const TOTALS: [&str; 7] = ["total", "subtotal", "sum", "maximum", "possible", "summe", "gesamt"];

const PENALTIES: [&str; 26] = [
    "deduct",
    "deducts",
    "deducted",
    "deduction",
    "deductions",
    "penalty",
    "penalties",
    "penalize",
    "penalise",
    "subtract",
    "minus",
    "lose",
    "loses",
    "negative",
    "negatives",
    "fault",
    "faults",
    "pitfall",
    "pitfalls",
    "demerit",
    "demerits",
    "abzug",
    "abzüge",
    "punktabzug",
    "punktabzüge",
    "minuspunkte",
];
/// The other words of a heading such as "Deduct points for each of the following".
const FILLERS: [&str; 22] = [
    "present",
    "met",
    "rubric",
    "for",
    "if",
    "each",
    "any",
    "of",
    "the",
    "these",
    "following",
    "criteria",
    "items",
    "critical",
    "major",
    "minor",
    "serious",
    "automatic",
    "common",
    "apply",
    "für",
    "bei",
];

/// A number of points.
#[derive(Clone, Copy)]
pub(super) struct Points {
    pub value: f64,
    pub has_sign: bool,
}

impl Points {
    /// As it counts under a heading for penalties.
    pub fn as_penalty(self, is_penalty: bool) -> Self {
        if is_penalty && !self.has_sign {
            Self { value: -self.value, has_sign: true }
        } else {
            self
        }
    }

    pub fn number(self) -> Number {
        // This prints a whole number without a fraction, and 0 for -0.
        (self.value + 0.0).to_string().parse().unwrap_or_else(|_| 0.into())
    }
}

pub(super) fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|it: char| !it.is_alphabetic())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}

pub(super) fn is_heading_for(text: &str, terms: &[&str]) -> bool {
    words(text).count() <= 3
        && words(text).any(|word| terms.contains(&word.as_str()))
        && points(text).is_none()
}

pub(super) fn is_total(text: &str) -> bool {
    is_heading_for(text, &TOTALS)
        && words(text).all(|word| TOTALS.iter().chain(&POINTS).any(|it| *it == word))
}

/// Whether a heading or a sentence may be about what a deliverable must not do.
pub(super) fn hints_at_penalty(text: &str) -> bool {
    const STEMS: [&str; 22] = [
        "weakness",
        "flaw",
        "defect",
        "problem",
        "wrong",
        "bad",
        "away",
        "dock",
        "fail",
        "error",
        "mistake",
        "avoid",
        "disqualif",
        "prohibit",
        "forbid",
        "unacceptable",
        "violation",
        "dealbreaker",
        "never",
        "reject",
        "fehler",
        "verbot",
    ];
    let text = format!(" {} ", Vec::from_iter(words(text)).join(" "));
    mentions_penalty(&text)
        || STEMS.iter().any(|it| text.contains(&format!(" {it}")))
        || [" not ", " off ", " don t", " red flag", " deal breaker", " nicht "]
            .iter()
            .any(|it| text.contains(it))
}

pub(super) fn mentions_penalty(text: &str) -> bool {
    words(text).any(|word| PENALTIES.contains(&word.as_str()))
}

/// Whether a text says nothing but that points are taken away. "Tax deductions" is a subject.
pub(super) fn is_penalty_label(text: &str) -> bool {
    let label = text.trim_start_matches('(').split('(').next().unwrap_or(text).to_lowercase();
    let label = &[
        "take points away",
        "take points off",
        "take off",
        "take away",
        "points off",
        "red flags",
        "automatic failures",
        "automatic fails",
        "automatic fail",
    ]
    .iter()
    .fold(label, |label, it| label.replace(it, "penalty"));
    mentions_penalty(label)
        && words(label)
            .all(|word| PENALTIES.iter().chain(&FILLERS).chain(&POINTS).any(|it| *it == word))
}

/// Whether a line seems to give points, in any way.
pub(super) fn mentions_points(text: &str) -> bool {
    let is_number = |it: &str| points(it).is_some_and(|it| it.value.abs() <= 100.0);
    let tokens =
        Vec::from_iter(text.split([' ', '(', ')', '[', ']', ':', '|']).filter(|it| !it.is_empty()));
    let is_unit = |it: &str| {
        words(it).any(|word| POINTS[..6].contains(&word.as_str()) || word.starts_with("punkt"))
    };
    let is_bracketed = text
        .trim_end_matches('.')
        .strip_suffix([')', ']'])
        .and_then(|it| it.rsplit_once(['(', '[']))
        .is_some_and(|(_, it)| is_number(it));
    is_bracketed
        || tokens
            .windows(2)
            .any(|pair| pair[0].ends_with(|it: char| it.is_ascii_digit()) && is_unit(pair[1]))
        || tokens
            .first()
            .into_iter()
            .chain(tokens.last())
            .any(|it| it.starts_with(['+', '-', '−']) && !it.ends_with('%') && is_number(it))
}

/// A number with an optional unit, such as `+2`, `1,5`, `3 points` or `minus 1`. As in accounting, `(3)` and `3-` are negative.
pub(super) fn points(text: &str) -> Option<Points> {
    let text = text
        .to_lowercase()
        .replace(['−', '–', '‑', '‒', '‐', '－'], "-")
        .replace(',', ".")
        .replace('*', "");
    let (minus, rest): (Vec<&str>, Vec<&str>) = text
        .split_whitespace()
        .partition(|it| *it == "off" || PENALTIES.contains(&it.trim_end_matches(':')));
    let text = rest.concat();
    let number = POINTS.iter().find_map(|unit| text.strip_suffix(unit)).unwrap_or(&text);
    let negated = number
        .strip_suffix('-')
        .or_else(|| number.strip_prefix('(')?.strip_suffix(')').filter(|it| !it.starts_with('+')));
    let value = negated.unwrap_or(number).parse::<f64>().ok().filter(|it| it.is_finite())?;
    let is_negative = negated.is_some() || !minus.is_empty();
    Some(Points {
        value: if is_negative { -value.abs() } else { value },
        has_sign: is_negative || number.starts_with(['+', '-']),
    })
}

/// A bare number may be a year or an item's number, so it needs a sign or a unit.
fn marked(text: &str) -> Option<Points> {
    points(text).filter(|it| it.has_sign || text.trim().ends_with(char::is_alphabetic))
}

/// The points at the start or the end of a list item, and the rest of it.
pub(super) fn split(item: &str) -> Option<(Points, &str)> {
    leading(item).or_else(|| trailing(item))
}

fn leading(item: &str) -> Option<(Points, &str)> {
    if let Some((score, text)) = item.strip_prefix('[').and_then(|it| it.split_once(']')) {
        return Some((points(score)?, text));
    }
    let labeled = item
        .split_once([')', ':'])
        .and_then(|(score, text)| Some((marked(score.trim_start_matches('('))?, text)));
    // "Deduct 5 points if it names a patient"
    let mut spaces = Vec::from_iter(item.match_indices(' ').take(3)).into_iter().rev();
    labeled.or_else(|| {
        spaces.find_map(|(at, _)| {
            let is_plain = !item.starts_with('(')
                && !item[..at].ends_with(['-', '–', '%'])
                && words(&item[..at]).count() > 0;
            let score = points(&item[..at])
                .filter(|it| it.has_sign && is_plain && mentions_points(&item[..at]))?;
            Some((score, item[at..].trim_start().trim_start_matches("if ")))
        })
    })
}

pub(super) fn trailing(item: &str) -> Option<(Points, &str)> {
    let item = item.trim_end_matches('.');
    let open = item.trim_end_matches([')', ']']);
    let signed = item
        .rfind(" -")
        .max(item.rfind(" −"))
        .max(item.rfind(" +"))
        .map(|at| item.split_at(at))
        .filter(|(_, it)| it.ends_with(char::is_alphabetic));
    let splits = [
        open.rsplit_once(['(', '[']),
        item.rsplit_once([':', '—']),
        item.rsplit_once(" – "),
        item.rsplit_once(" - "),
        signed,
    ];
    splits.into_iter().flatten().find_map(|(text, score)| Some((marked(score)?, text)))
}
