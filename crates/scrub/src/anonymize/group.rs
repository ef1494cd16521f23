//! The groups in which a plan lists what remains in the copies.

use serde::Serialize;

use super::plan::{Action, Plan, Row};
use crate::fold::folded;

/// Why a value is put to the contractor, the most telling first. A plan file has it as the row's reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Group {
    /// A form of a listed name that the finished copy still has.
    Named,
    /// Text that the finished copy still has, although the contractor decided to replace or redact it.
    Unapplied,
    /// A passage that the second reader quoted.
    Passage,
    /// A possible person.
    Person,
    /// A rare capitalized word or an abbreviation.
    Name,
    /// Text in another script.
    Script,
    /// An Internet domain.
    Host,
    /// A user name or the like.
    Handle,
    /// A long number or a code.
    Number,
    /// A town or region.
    Place,
    /// Ordinary words that are capitalized like a name.
    Phrase,
    /// A rare word in lower case.
    Word,
    /// A value of a column that has many.
    Column,
    /// Any other suggestion.
    Other,
    /// A sum, share or quantity. It needs no decision.
    Amount,
    /// A day. It needs no decision.
    Date,
}

impl Group {
    const ALL: [Self; 16] = [
        Self::Named,
        Self::Unapplied,
        Self::Passage,
        Self::Person,
        Self::Name,
        Self::Script,
        Self::Host,
        Self::Handle,
        Self::Number,
        Self::Place,
        Self::Phrase,
        Self::Word,
        Self::Column,
        Self::Other,
        Self::Amount,
        Self::Date,
    ];

    /// The start of its rows' reasons.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Self::Named => "A listed name is still in the copy",
            Self::Unapplied => "A decision did not take effect",
            Self::Passage => "Quoted by the second reader",
            Self::Person => "May be a person",
            Self::Name => "May be an organization, a product or a code name",
            Self::Script => "Text in another script",
            Self::Host => "A website",
            Self::Handle => "May be a user name",
            Self::Number => "A long number or a code",
            Self::Place => "A place",
            Self::Phrase => "Capitalized like a name",
            Self::Word => "A rare word",
            Self::Column => "A column with many unusual values",
            Self::Other => "May identify someone",
            Self::Amount => "An amount; it may identify the client",
            Self::Date => "A date; it may identify the client",
        }
    }

    /// Whether its rows are only offered, and do not count as undecided.
    #[must_use]
    pub const fn is_fact(self) -> bool {
        matches!(self, Self::Amount | Self::Date)
    }
}

/// The reason of the one suggestion that protects a party's name inside it.
pub(super) const DEPENDENCY: &str = "A dependency with a party's name; the code needs it";

impl Row {
    /// Its group, if it is text that stays without anyone having decided so.
    #[must_use]
    pub fn group(&self) -> Option<Group> {
        if self.action != Action::Keep || self.kind.is_graphic() {
            return None;
        }
        let named = Group::ALL.into_iter().find(|group| self.reason.starts_with(group.reason()));
        match self.is_suggestion {
            true if !self.column.is_empty() => Some(Group::Column),
            true => Some(named.filter(|it| !it.is_fact()).unwrap_or(Group::Other)),
            false => named.filter(|group| group.is_fact()),
        }
    }

    /// The group that it was listed in as a passage, an amount or a date, whatever has been decided since.
    pub(crate) fn quoted_as(&self) -> Option<Group> {
        let groups = [Group::Passage, Group::Amount, Group::Date];
        groups.into_iter().find(|group| self.reason.starts_with(group.reason()))
    }

    /// Whether it was listed as something other than a listed name, and then kept without another reason.
    pub(super) fn is_kept_item(&self) -> bool {
        let mut groups = Group::ALL.into_iter().filter(|group| *group > Group::Passage);
        self.action == Action::Keep
            && !self.is_passage()
            && !self.is_suggestion
            && groups.any(|group| self.reason.starts_with(group.reason()))
    }

    /// Whether it was a suggestion, and the contractor has decided that it goes.
    pub(super) fn is_accepted(&self) -> bool {
        self.action != Action::Keep
            && Group::ALL.iter().any(|it| self.reason.starts_with(it.reason()))
    }

    /// Whether the anonymizer keeps it without asking, as it does a public body.
    pub(crate) fn stays_by_default(&self) -> bool {
        self.action == Action::Keep && super::verdict::is_default(&self.reason)
    }

    pub(crate) fn listed_in(self, group: Group) -> Self {
        Self { is_suggestion: !group.is_fact(), ..self.suggested(group.reason()) }
    }

    /// Whether it leaves the text to any value that is to go.
    pub(super) fn yields(&self) -> bool {
        self.group().is_some() && self.reason != DEPENDENCY
    }
}

impl Plan {
    /// Adds a suggestion of an earlier plan, unless the contractor has decided about its value in this one.
    #[doc(hidden)]
    pub fn suggest_again(&mut self, earlier: &Row) {
        let is_same = |row: &&mut Row| {
            folded(&row.value) == folded(&earlier.value)
                && (row.is_passage() == earlier.is_passage()
                    || row.group().is_none() && !row.stays_by_default())
        };
        match self.rows.iter_mut().find(is_same) {
            Some(row) if row.group() > earlier.group() || row.stays_by_default() => {
                *row = earlier.clone()
            }
            Some(_) => {}
            None => self.rows.push(earlier.clone()),
        }
    }
}
