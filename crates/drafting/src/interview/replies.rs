//! Answers to the questions of an [`Interview`], and their validation.

use std::collections::BTreeMap;

use attestry_proof::payload::{
    codes::{Country, ListedOccupation},
    effort::MAX_MINUTES,
    fields::Date,
    text::{Line, Passage, is_shown_as_written},
};
use serde::{Deserialize, Serialize};

use super::questions::{Input, Interview, NONE, Question, Section};

/// Answers by question ID. Only a checklist has several values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Replies(pub BTreeMap<String, Vec<String>>);

impl Replies {
    /// The answer to a question; empty if there is none.
    #[must_use]
    pub fn get(&self, id: &str) -> &str {
        self.all(id).first().map_or("", String::as_str)
    }

    /// Every value of an answer.
    #[must_use]
    pub fn all(&self, id: &str) -> &[String] {
        self.0.get(id).map_or(&[], Vec::as_slice)
    }

    /// Whether an answer has this value.
    #[must_use]
    pub fn has(&self, id: &str, value: &str) -> bool {
        self.all(id).iter().any(|known| known == value)
    }

    /// Replaces an answer; without values, it removes it.
    pub fn set<T: ToString>(&mut self, id: &str, values: impl IntoIterator<Item = T>) {
        let values: Vec<String> = values.into_iter().map(|value| value.to_string()).collect();
        if values.is_empty() {
            self.0.remove(id);
        } else {
            self.0.insert(id.to_owned(), values);
        }
    }

    /// Adds the answers of `other`, which replace those to the same questions.
    pub fn extend(&mut self, other: &Self) {
        self.0.extend(other.0.clone());
    }

    /// Whether there is no answer.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// What is wrong with an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Problem {
    /// There is none.
    Missing,
    /// It is not what the question's [`Input`] takes.
    Invalid,
    /// It has too many characters.
    TooLong,
    /// A checklist has "none" beside other options.
    NoneWithOthers,
    /// It relies on a permission, and none was obtained.
    NoPermission,
    /// It refers to the employer or client, and there is none.
    NoParty,
    /// The last day is before the first.
    EndsBeforeStart,
}

/// A question whose answer has to be corrected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// ID of the question.
    pub question: String,
    /// What is wrong.
    pub problem: Problem,
}

/// Answers that passed [`Interview::check`].
#[derive(Clone, Debug)]
pub struct Checked(Replies);

impl Checked {
    /// The normalized answers to the questions that apply.
    #[must_use]
    pub const fn replies(&self) -> &Replies {
        &self.0
    }
}

impl Interview {
    /// Checks the answers to the questions that apply, and drops all others.
    ///
    /// # Errors
    /// Each [`Fault`], in the order of the questions.
    pub fn check(&self, replies: &Replies) -> Result<Checked, Vec<Fault>> {
        let (mut checked, mut faults) = (Replies::default(), Vec::new());
        for question in self.applying(replies) {
            match question.read(replies.all(&question.id), &checked) {
                Ok(values) => checked.set(&question.id, values),
                Err(problem) => faults.push(Fault { question: question.id.clone(), problem }),
            }
        }
        if faults.is_empty() { Ok(Checked(checked)) } else { Err(faults) }
    }

    /// The answers of one section to questions that apply.
    #[must_use]
    pub fn section_of(&self, replies: &Replies, section: Section) -> Replies {
        let mut part = Replies::default();
        for question in self.applying(replies).into_iter().filter(|it| it.section == section) {
            part.set(&question.id, replies.all(&question.id));
        }
        part
    }
}

impl Question {
    /// Validates and normalizes an answer, given the earlier ones.
    ///
    /// # Errors
    /// The [`Problem`].
    pub fn read(&self, typed: &[String], earlier: &Replies) -> Result<Vec<String>, Problem> {
        let values = typed.iter().map(|value| match self.input {
            // Follow-ups depend on the exact option.
            Input::One | Input::Any => value.clone(),
            input => visible(value, input == Input::Text),
        });
        let values: Vec<String> = values.filter(|value| !value.is_empty()).collect();
        let value = match values.as_slice() {
            [] if self.id == "disputed" => return Ok(values),
            [] => return Err(Problem::Missing),
            _ if self.input == Input::Any => return self.ticked(&values),
            [value] => self.single(value)?,
            _ => return Err(Problem::Invalid),
        };
        match (self.id.as_str(), value.as_str()) {
            ("exclusion" | "license" | "request-right", "permission")
                if !earlier.has("permission", "obtained") =>
            {
                Err(Problem::NoPermission)
            }
            ("owner" | "request-owner", "party") | ("request-right", "author-not-owner")
                if earlier.has("party", "self") =>
            {
                Err(Problem::NoParty)
            }
            ("work-end", end) if end < earlier.get("work-start") => Err(Problem::EndsBeforeStart),
            _ => Ok(vec![value]),
        }
    }

    fn ticked(&self, values: &[String]) -> Result<Vec<String>, Problem> {
        if !values.iter().all(|value| self.options.contains(value)) {
            return Err(Problem::Invalid);
        }
        let ticked = self.options.iter().filter(|option| values.contains(option));
        let ticked: Vec<String> = ticked.cloned().collect();
        if ticked.len() > 1 && ticked.iter().any(|value| value == NONE) {
            return Err(Problem::NoneWithOthers);
        }
        Ok(ticked)
    }

    fn single(&self, value: &str) -> Result<String, Problem> {
        let known = match self.input {
            Input::Line => Some(Line::new(value).map_err(|_| Problem::TooLong)?.to_string()),
            Input::Text => Some(Passage::new(value).map_err(|_| Problem::TooLong)?.to_string()),
            Input::One | Input::Any => self.options.iter().find(|it| *it == value).cloned(),
            Input::Date => value.parse::<Date>().ok().map(|date| date.to_string()),
            Input::Hours => minutes(value).map(hours),
            Input::Share => {
                let share = value.trim_end_matches(['%', ' ']).parse::<u8>().ok();
                share.filter(|share| (1..100).contains(share)).map(|share| share.to_string())
            }
            Input::Country => Country::find(value).map(|country| country.code.to_owned()),
            Input::Occupation => ListedOccupation::find(value).map(occupation_name),
        };
        known.ok_or(Problem::Invalid)
    }
}

/// The title of an occupation, or its code if the title would find another one.
#[doc(hidden)]
#[must_use]
pub fn occupation_name(occupation: ListedOccupation) -> String {
    let is_unique = ListedOccupation::find(occupation.title) == Some(occupation);
    if is_unique { occupation.title } else { occupation.code }.to_owned()
}

/// Typed or pasted text without the invisible characters that a statement may not have.
fn visible(text: &str, has_lines: bool) -> String {
    let text = text.replace("\r\n", "\n");
    let characters = text.chars().map(|character| match character {
        '\n' | '\r' | '\u{2028}' | '\u{2029}' if has_lines => '\n',
        other if other.is_whitespace() && !has_lines => ' ',
        other => other,
    });
    let shown = characters.filter(|it| is_shown_as_written(it.encode_utf8(&mut [0; 4])));
    shown.collect::<String>().trim().to_owned()
}

/// The minutes of a duration in hours.
pub(super) fn minutes(hours: &str) -> Option<u32> {
    let number = |digits: &str| {
        digits.parse::<u32>().ok().filter(|_| digits.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let (whole, rest) = hours.split_at(hours.find([':', '.', ',']).unwrap_or(hours.len()));
    let part = match rest.split_at_checked(1) {
        None => 0,
        Some((":", digits)) => number(digits).filter(|it| digits.len() == 2 && *it < 60)?,
        Some((_, digits)) if digits.len() == 1 => number(digits)? * 6,
        Some((_, digits)) if digits.len() == 2 => (number(digits)? * 60 + 50) / 100,
        // "1,500" means different things in different countries.
        Some(_) => return None,
    };
    let whole = if whole.is_empty() { 0 } else { number(whole)? };
    whole.checked_mul(60)?.checked_add(part).filter(|total| (1..=MAX_MINUTES).contains(total))
}

/// Minutes as hours, in a form that [`minutes`] reads back.
pub(super) fn hours(minutes: u32) -> String {
    if minutes.is_multiple_of(15) {
        (f64::from(minutes) / 60.0).to_string()
    } else {
        format!("{}:{:02}", minutes / 60, minutes % 60)
    }
}
