//! What to do with each value.

use serde::{Deserialize, Serialize};
use thiserror::Error;

/// Most rows of a plan.
pub(super) const ROWS_MAX: usize = 200_000;
/// Longest stand-in for a short value.
const STAND_IN_BYTES_MAX: usize = 256;

/// The values found in a set of files, and what to do with each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Plan {
    /// One for each value and image.
    pub rows: Vec<Row>,
}

impl Plan {
    /// Decides about everything that belongs to a party. A reason is needed only to keep it.
    pub fn decide(&mut self, party: &str, action: Action, reason: &str) {
        for row in self.rows.iter_mut().filter(|row| !party.is_empty() && row.party == party) {
            (row.action, row.is_suggestion) = (action, false);
            if action == Action::Keep {
                reason.clone_into(&mut row.reason);
            }
        }
    }

    /// The rows that occur in the files and wait for a decision, most telling first. One row stands for each column.
    #[must_use]
    pub fn suggestions(&self) -> Vec<&Row> {
        let mut open: Vec<&Row> =
            self.rows.iter().filter(|row| row.is_open() && row.count > 0).collect();
        let mut columns = std::collections::HashSet::new();
        open.retain(|row| row.column.is_empty() || columns.insert(&row.column));
        // Within a group, the plan has the rarest first.
        open.sort_by_cached_key(|row| row.group().unwrap_or(super::Group::Other));
        open
    }
}

/// One value. Its other forms, such as a surname alone, follow from the value and the stand-in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Row {
    /// What it is.
    pub kind: EntityKind,
    /// Its fullest form.
    pub value: String,
    /// How often it occurs, in any form.
    pub count: u64,
    /// What to do with it.
    pub action: Action,
    /// What replaces it. [`Scanner::extend_plan`](crate::Scanner::extend_plan) fills in an empty one.
    pub stand_in: String,
    /// Why it is kept or suggested; for an image, what it seems to show.
    pub reason: String,
    /// Text around one occurrence.
    pub context: String,
    /// The party that it belongs to, by the value of that party's main row; empty if there is none.
    #[serde(default)]
    pub party: String,
    /// Whether it is kept only because nobody has decided yet.
    #[serde(default)]
    pub is_suggestion: bool,
    /// For a passage: the name of its original, and the words before and after it, with `|` between them. If it is empty, the
    /// passage is replaced everywhere.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub place: String,
    /// The column of a table whose suggestions are decided together with this one; empty if there is none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub column: String,
}

impl Row {
    /// A value to be replaced.
    #[must_use]
    pub fn new(kind: EntityKind, value: impl Into<String>) -> Self {
        let [stand_in, reason, context, party, place, column] = [const { String::new() }; 6];
        Self {
            kind,
            value: value.into(),
            count: 0,
            action: Action::Replace,
            stand_in,
            reason,
            context,
            party,
            is_suggestion: false,
            place,
            column,
        }
    }

    pub(crate) fn suggested(self, reason: &str) -> Self {
        Self { action: Action::Keep, reason: reason.to_owned(), is_suggestion: true, ..self }
    }

    /// Whether it is a suggestion that is still not applied.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.is_suggestion && self.action == Action::Keep
    }

    /// Whether it is a term without letters, such as an amount.
    pub(crate) fn is_figure(&self) -> bool {
        self.kind == EntityKind::Term && !self.value.contains(char::is_alphabetic)
    }

    pub(super) fn is_main(&self) -> bool {
        self.value == self.party
    }

    /// Checks what a user may have typed.
    pub(crate) fn check(&self) -> Result<(), &'static str> {
        let is_markup = |c: char| c.is_control() || "\"<>\\".contains(c);
        match self.action {
            _ if self.value.chars().count() < 2 || !self.value.contains(char::is_alphanumeric) => {
                Err("the value needs at least two characters, with a letter or digit")
            }
            _ if self.kind == EntityKind::Area
                && super::PlannedArea::parse(&self.value).is_none() =>
            {
                Err(
                    "an area needs a file's ID, a page and four edges from 0 to 1; draw it in the browser",
                )
            }
            _ if !self.place.is_empty() && self.kind != EntityKind::Passage => {
                Err("only a passage has a place; empty the place, or change the kind to passage")
            }
            Action::Keep if self.reason.trim().is_empty() => Err("give a reason for keeping it"),
            Action::Replace if self.stand_in.contains(is_markup) => {
                Err("a stand-in cannot contain a line break or any of \" < > \\")
            }
            Action::Replace
                if self.stand_in.len() > STAND_IN_BYTES_MAX.max(2 * self.value.len()) =>
            {
                Err("a stand-in can have at most 256 bytes, or twice as many as its value")
            }
            _ => Ok(()),
        }
    }
}

/// What a value is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum EntityKind {
    /// A person's name.
    Person,
    /// A company, project or other organization.
    Organization,
    /// Any other word or phrase, matched like a deny-list term.
    Term,
    /// A street address.
    Address,
    /// An Internet domain.
    Domain,
    /// An e-mail address.
    Email,
    /// A phone number.
    Phone,
    /// An account, card, tax, device or other number, or a user name.
    Identifier,
    /// A date of birth.
    BirthDate,
    /// A password, key or token.
    Secret,
    /// A town, region or country.
    Place,
    /// An image, or a drawing in a PDF file. Its value is a digest, and a placeholder replaces it.
    Image,
    /// A box on a PDF page or an image. What it covers is removed.
    Area,
    /// Words of a copy, which may include stand-ins. They are replaced in their place only.
    Passage,
}

impl EntityKind {
    pub(super) const ALL: [Self; 14] = [
        Self::Person,
        Self::Organization,
        Self::Term,
        Self::Address,
        Self::Domain,
        Self::Email,
        Self::Phone,
        Self::Identifier,
        Self::BirthDate,
        Self::Secret,
        Self::Place,
        Self::Image,
        Self::Area,
        Self::Passage,
    ];

    /// Its name in a plan file.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Person => "person",
            Self::Organization => "organization",
            Self::Term => "term",
            Self::Address => "address",
            Self::Domain => "domain",
            Self::Email => "email",
            Self::Phone => "phone",
            Self::Identifier => "identifier",
            Self::BirthDate => "birth-date",
            Self::Secret => "secret",
            Self::Place => "place",
            Self::Image => "image",
            Self::Area => "area",
            Self::Passage => "passage",
        }
    }

    /// Whether its value is an ID, and not text to be searched for.
    pub(super) const fn is_graphic(self) -> bool {
        matches!(self, Self::Image | Self::Area)
    }

    pub(crate) const fn is_name(self) -> bool {
        matches!(self, Self::Person | Self::Organization | Self::Place)
    }
}

/// What to do with a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Action {
    /// Put the stand-in in its place.
    Replace,
    /// Put `[REDACTED]`, or a bar, in its place.
    Redact,
    /// Leave it, for a reason.
    Keep,
}

impl Action {
    /// Its name in a plan file.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Replace => "replace",
            Self::Redact => "redact",
            Self::Keep => "keep",
        }
    }
}

/// A finding whose value the plan keeps.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Kept {
    /// The id of the finding.
    pub id: String,
    /// The name of the outermost file.
    pub file: String,
    /// The position of the row in the plan.
    pub row: usize,
}

/// Why a plan cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum PlanError {
    /// The file has no header of a plan.
    #[error(
        "this is not a plan: it must be a CSV file whose first row names the columns kind, value \
         and action"
    )]
    Header,
    /// A row cannot be carried out.
    #[error("row {row}: {problem}")]
    Row {
        /// Its number as a spreadsheet shows it: the header is row 1.
        row: usize,
        /// What is wrong, and what to do.
        problem: String,
    },
    /// There are too many rows.
    #[error("the plan has more than {ROWS_MAX} rows; anonymize fewer files at a time")]
    TooLarge,
}
