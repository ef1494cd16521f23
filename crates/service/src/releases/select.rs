//! Which cleared submissions a release has, where it is not all of them.
//!
//! A selection is written as conditions with a space between them, all of which have to hold:
//! `occupation:13-20,2411 file:pdf,spreadsheet hours:8..40 attested:2026-01-01.. has:prompt,rubric`. Besides, it may name
//! the submissions.

use std::{collections::BTreeSet, fmt, str::FromStr};

use attestry_export::card::{KINDS, kind_of};
use attestry_proof::{
    hash::Hash,
    manifest::Role,
    payload::{effort::Effort, fields::Date},
    release::Member,
};
use uuid::Uuid;

use super::ReleasesService;
use crate::ServiceError;

/// Longest beginning of an occupation's code: all of the longest one.
const CODE_CHARACTERS_MAX: usize = 10;
/// How much of the digest of named submissions is written.
const DIGEST_CHARACTERS: usize = 16;

/// Conditions on submissions; without any, all are taken.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// Codes of occupations, or what they begin with.
    occupations: BTreeSet<String>,
    /// Kinds of files of which the deliverable has at least one, as data cards count them.
    kinds: BTreeSet<&'static str>,
    /// Whole hours that the work took.
    hours: Range<u32>,
    /// Days on which its contractor stated something last.
    attested: Range<Date>,
    /// What the task must have as text: `prompt`, `rubric`.
    required: BTreeSet<&'static str>,
    /// The submissions themselves.
    submissions: Option<BTreeSet<Uuid>>,
}

/// From one value to another, both included; either may be left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Range<T> {
    from: Option<T>,
    until: Option<T>,
}

impl<T> Default for Range<T> {
    fn default() -> Self {
        Self { from: None, until: None }
    }
}

/// Why a text selects nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SelectionError {
    /// A condition is about something else.
    #[error("{found:?} is not a filter; use occupation:, file:, hours:, attested: or has:")]
    Condition {
        /// The condition.
        found: String,
    },
    /// A condition is there twice.
    #[error("{found:?} appears twice; separate its values with commas instead")]
    Repeated {
        /// What comes before the colon.
        found: String,
    },
    /// A value is none of those that the condition takes.
    #[error("{found:?} is not a valid value; {expected}")]
    Value {
        /// The value.
        found: String,
        /// What would be one.
        expected: &'static str,
    },
}

impl Selection {
    /// The same, and only of these submissions.
    #[must_use]
    pub fn among(self, submissions: BTreeSet<Uuid>) -> Self {
        Self { submissions: Some(submissions), ..self }
    }

    fn asks_for_statements(&self) -> bool {
        !self.occupations.is_empty() || !self.hours.is_open() || !self.attested.is_open()
    }

    fn takes_effort(&self, effort: Option<&Effort>) -> bool {
        // Whoever asks for something does not take what nobody stated.
        let Some(effort) = effort else {
            return self.occupations.is_empty() && self.hours.is_open();
        };
        let code = effort.occupation.code.as_str();
        let is_asked_for = self.occupations.iter().any(|start| code.starts_with(start.as_str()));
        (self.occupations.is_empty() || is_asked_for) && self.hours.has(&(effort.minutes / 60))
    }
}

impl<T: PartialOrd> Range<T> {
    const fn is_open(&self) -> bool {
        self.from.is_none() && self.until.is_none()
    }

    fn has(&self, value: &T) -> bool {
        self.from.as_ref().is_none_or(|from| from <= value)
            && self.until.as_ref().is_none_or(|until| value <= until)
    }
}

impl<T: FromStr + PartialOrd> Range<T> {
    fn parse(text: &str, expected: &'static str) -> Result<Self, SelectionError> {
        let wrong = || SelectionError::Value { found: text.to_owned(), expected };
        let end = |text: &str| match text {
            "" => Ok(None),
            text => text.parse().map(Some).map_err(|_| wrong()),
        };
        let (from, until) = text.split_once("..").ok_or_else(wrong)?;
        let range = Self { from: end(from)?, until: end(until)? };
        let is_empty =
            matches!(&range, Self { from: Some(from), until: Some(until) } if from > until);
        if range.is_open() || is_empty { Err(wrong()) } else { Ok(range) }
    }
}

impl FromStr for Selection {
    type Err = SelectionError;

    fn from_str(text: &str) -> Result<Self, SelectionError> {
        const HOURS: &str = "write hours as 8..40, 8.. or ..40";
        const DAYS: &str = "write dates as 2026-01-01..2026-06-30, 2026-01-01.. or ..2026-06-30";
        let (mut selection, mut seen) = (Self::default(), BTreeSet::new());
        for condition in text.split_whitespace() {
            let other = || SelectionError::Condition { found: condition.to_owned() };
            let (what, values) = condition.split_once(':').ok_or_else(other)?;
            match what {
                "occupation" => selection.occupations = each(values, occupation)?,
                "file" => selection.kinds = each(values, kind)?,
                "hours" => selection.hours = Range::parse(values, HOURS)?,
                "attested" => selection.attested = Range::parse(values, DAYS)?,
                "has" => {
                    selection.required =
                        values.split(',').map(task_part).collect::<Result<_, _>>()?
                }
                _ => return Err(other()),
            }
            if !seen.insert(what) {
                return Err(SelectionError::Repeated { found: what.to_owned() });
            }
        }
        Ok(selection)
    }
}

fn each<T: Ord>(
    values: &str,
    read: impl Fn(&str) -> Option<T>,
) -> Result<BTreeSet<T>, SelectionError> {
    let expected = "use occupation codes, their prefixes, or file types: pdf, document, spreadsheet, \
         presentation, archive, text, picture, sound, other";
    let read = |value: &str| {
        read(value).ok_or_else(|| SelectionError::Value { found: value.to_owned(), expected })
    };
    values.split(',').map(read).collect()
}

fn occupation(text: &str) -> Option<String> {
    let is_code = |byte: u8| byte.is_ascii_digit() || matches!(byte, b'-' | b'.');
    let fits = (1..=CODE_CHARACTERS_MAX).contains(&text.len()) && text.bytes().all(is_code);
    fits.then(|| text.to_owned())
}

fn task_part(text: &str) -> Result<&'static str, SelectionError> {
    let found = ["prompt", "rubric"].into_iter().find(|part| *part == text);
    found.ok_or_else(|| SelectionError::Value {
        found: text.to_owned(),
        expected: "use prompt, rubric or both",
    })
}

fn kind(text: &str) -> Option<&'static str> {
    KINDS.iter().find(|(word, _)| *word == text).map(|(word, _)| *word)
}

impl fmt::Display for Selection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut conditions = Vec::new();
        if !self.occupations.is_empty() {
            let codes: Vec<&str> = self.occupations.iter().map(String::as_str).collect();
            conditions.push(format!("occupation:{}", codes.join(",")));
        }
        if !self.kinds.is_empty() {
            let kinds: Vec<&str> = self.kinds.iter().copied().collect();
            conditions.push(format!("file:{}", kinds.join(",")));
        }
        conditions.extend(self.hours.written("hours"));
        conditions.extend(self.attested.written("attested"));
        if !self.required.is_empty() {
            conditions
                .push(format!("has:{}", Vec::from_iter(self.required.iter().copied()).join(",")));
        }
        if let Some(submissions) = &self.submissions {
            // Others are as many.
            let ids: Vec<u8> = submissions.iter().flat_map(|id| *id.as_bytes()).collect();
            let digest = Hash::of(&ids).to_hex();
            let count = submissions.len();
            conditions.push(format!("{count} named, {digest:.DIGEST_CHARACTERS$}"));
        }
        f.write_str(&conditions.join(" "))
    }
}

impl<T: fmt::Display + PartialOrd> Range<T> {
    fn written(&self, what: &str) -> Option<String> {
        let end = |end: &Option<T>| end.as_ref().map(T::to_string).unwrap_or_default();
        (!self.is_open()).then(|| format!("{what}:{}..{}", end(&self.from), end(&self.until)))
    }
}

impl ReleasesService {
    /// Whether a member is one that was asked for: by what its contractor stated, and its files.
    pub(super) async fn is_selected(
        &self,
        selection: &Selection,
        member: &Member,
    ) -> Result<bool, ServiceError> {
        let id = member.submission;
        if selection.submissions.as_ref().is_some_and(|asked| !asked.contains(&id)) {
            return Ok(false);
        }
        if selection.asks_for_statements() {
            let about = self.kernel.statements_about(id).await?;
            let day = about.stated_last();
            let is_in_time =
                selection.attested.is_open() || day.is_some_and(|day| selection.attested.has(&day));
            if !is_in_time || !selection.takes_effort(about.effort()) {
                return Ok(false);
            }
        }
        if !selection.required.is_empty() {
            let request = self.openings(id, Role::Request, member.request).await?;
            let task = self.intake.read_request(id, &request).await?;
            if !selection
                .required
                .iter()
                .all(|part| if *part == "prompt" { task.has_prompt() } else { task.has_rubric() })
            {
                return Ok(false);
            }
        }
        if selection.kinds.is_empty() {
            return Ok(true);
        }
        let files = self.openings(id, Role::Deliverable, member.deliverable).await?;
        Ok(files.files().iter().any(|file| selection.kinds.contains(kind_of(&file.media_type).0)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Selection {
        text.parse().unwrap()
    }

    #[test]
    fn a_selection_is_written_in_one_way() {
        let text = "occupation:13-20,2411 file:pdf,spreadsheet hours:8..40 attested:2026-01-01..";
        assert_eq!(read(text).to_string(), text);
        let other = "attested:2026-01-01..  hours:8..40 file:spreadsheet,pdf occupation:2411,13-20";
        assert_eq!(read(other), read(text));
        assert_eq!(read(""), Selection::default());
        let named = read("hours:..3").among(BTreeSet::from([Uuid::nil()]));
        // The digest is SHA-256 of 16 zeros.
        assert_eq!(named.to_string(), "hours:..3 1 named, 374708fff7719dd5");
    }

    #[test]
    fn what_is_no_condition_is_refused() {
        for text in ["pdf", "size:3", "hours:8 x", "Hours:8.."] {
            assert!(Selection::from_str(text).is_err(), "{text}");
        }
        for text in [
            "hours:8",
            "hours:..",
            "hours:40..8",
            "hours:-1..",
            "attested:2026..",
            "file:",
            "file:PDF",
            "has:answer",
        ] {
            let error = Selection::from_str(text).unwrap_err();
            assert!(matches!(error, SelectionError::Value { .. }), "{text}: {error}");
        }
        for text in ["occupation:13,", "occupation:lawyer", "occupation:13-2011.001"] {
            assert!(Selection::from_str(text).is_err(), "{text}");
        }
        let error = Selection::from_str("file:pdf file:text").unwrap_err();
        assert_eq!(error, SelectionError::Repeated { found: "file".into() });
    }
}
