//! Names in prose, found by a model. The caller brings the model, since it is a process with data of its own.

use std::fmt::Debug;
use std::ops::Range;

use thiserror::Error;

use crate::finding::Severity;

/// What a name refers to.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize,
)]
#[non_exhaustive]
pub enum Label {
    /// A person.
    Person,
    /// A company or other organization.
    Organization,
    /// A town, region or country.
    Place,
}

/// A name in a text.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Name {
    /// Its bytes in the text.
    pub range: Range<usize>,
    /// What it refers to.
    pub label: Label,
}

/// Why a model gave no answer.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("the name model failed: {0}")]
pub struct RecognizerError(pub String);

/// A named-entity model.
pub trait Recognizer: Debug + Send + Sync {
    /// The names in a text of any length.
    ///
    /// # Errors
    /// [`RecognizerError`]. The scan goes on with the rules alone.
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError>;

    /// Told of text that it is not given, because that is in this language, such as `German`, and not in English.
    fn skipped(&self, _language: &'static str) {}
}

/// What the rule ids of a model's findings start with.
#[doc(hidden)]
pub const RULE_PREFIX: &str = "model.";

impl Label {
    /// The rule id, severity and heading of a finding.
    #[doc(hidden)]
    pub const fn wording(self) -> (&'static str, Severity, &'static str) {
        match self {
            Self::Person => {
                ("model.person", Severity::Medium, "Person's name (found by the model)")
            }
            Self::Organization => {
                ("model.organization", Severity::Low, "Organization name (found by the model)")
            }
            Self::Place => ("model.place", Severity::Low, "Place name (found by the model)"),
        }
    }
}
