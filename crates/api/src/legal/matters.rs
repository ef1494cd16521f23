//! A case that begins with a letter: its documents, what they match, and who was exposed to the content.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use super::{cases::CaseInfo, searches::ContentSearchAnswer};

/// Most bytes of a document that an officer attaches.
pub const DOCUMENT_BYTES_MAX: usize = 32 << 20;
/// The `reader` of a case's pack for the other side.
pub const CLAIMANT: &str = "claimant";

/// A letter for which a case is opened. The letter itself is attached afterwards.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LetterRequest {
    /// The ground, by its name in the takedown policy.
    pub ground: String,
    pub claimant: String,
    /// The organization that the letter is about, if the claimant writes for another. The certificate names it.
    pub organization: Option<String>,
    /// The letter's SHA-256 hash, by which a repeated letter is recognized.
    pub letter: String,
    /// `letter` (the default), `e-mail`, `telephone`, `in-person` or `other`.
    pub means: Option<String>,
    /// The day of receipt; today by default.
    pub arrived_on: Option<String>,
    /// Sending the same request with the same ID again opens no second case.
    pub request_id: Uuid,
}

/// A case in a list.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseListed {
    #[serde(flatten)]
    pub case: CaseInfo,
    /// Absent if the notice names none, or the caller may not know it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub claimant: Option<String>,
}

/// What an attachment is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DocumentRole {
    /// From the claimant. It is read for names.
    Letter,
    /// The claimant's own copy of the content. Its copies are searched for.
    Sample,
    /// Anything else. The claimant never receives it.
    Internal,
}

impl DocumentRole {
    pub const ALL: [Self; 3] = [Self::Letter, Self::Sample, Self::Internal];

    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Letter => "letter",
            Self::Sample => "sample",
            Self::Internal => "internal",
        }
    }

    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.as_str() == text)
    }
}

/// An attachment of a case.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct DocumentInfo {
    pub name: String,
    pub sha256: String,
    /// Absent if the claimant sent it by the case link.
    pub role: Option<DocumentRole>,
    /// In Unix seconds.
    pub attached_at: i64,
}

/// One search that the documents of a case led to.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct Lead {
    /// The organization that was searched for, or the sample's file name.
    pub name: String,
    pub is_sample: bool,
    /// How the letter spells the name, if differently.
    pub spelled: Option<String>,
    /// Whether the sample has too little text to find more than exact copies.
    pub is_exact_only: bool,
    pub submissions: Vec<Uuid>,
    /// Whether more match than are listed.
    pub has_more: bool,
}

/// What an officer needs to judge a match.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct MatchDetails {
    /// The first few paths.
    pub files: Vec<String>,
    pub file_count: usize,
    pub contractor: Option<String>,
    /// The employers and clients that the contractor declared.
    pub employers: Vec<String>,
    pub end_clients: Vec<String>,
    /// The file that is closest to one of the claimant's samples.
    pub comparison: Option<Comparison>,
    /// Whether some files could not be compared.
    pub is_partly_compared: bool,
}

/// How close a file is to a sample.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Comparison {
    pub sample: String,
    pub file: String,
    /// An estimate of how many of the sample's three-word sequences the file has.
    pub percent: u8,
    pub is_identical: bool,
}

/// What the documents of a case match.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct DocumentMatches {
    pub leads: Vec<Lead>,
    /// The documents that could not be read, or only in part.
    pub unreadable: Vec<String>,
    pub titles: BTreeMap<Uuid, String>,
    #[serde(default)]
    pub details: BTreeMap<Uuid, MatchDetails>,
    /// The results of all leads together; absent without a lead.
    pub results: Option<ContentSearchAnswer>,
}

/// How someone came into contact with content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Activity {
    Received,
    Trained,
    Evaluated,
    Graded,
    SecondReader,
    Exported,
    Downloaded,
    Read,
    Previewed,
    ExportedRecords,
    Opened,
}

impl Activity {
    /// Its code, and its English label.
    #[must_use]
    pub const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Received => ("received", "Received it in a release"),
            Self::Trained => ("trained", "Trained a model on it"),
            Self::Evaluated => ("evaluated", "Evaluated a model on it"),
            Self::Graded => ("graded", "Named as a recipient, to grade against it"),
            Self::SecondReader => ("second-reader", "Received its text as the second reader"),
            Self::Exported => ("exported", "Exported an audit pack with the files"),
            Self::ExportedRecords => {
                ("exported-records", "Exported its records, without the files")
            }
            Self::Downloaded => ("downloaded", "Downloaded files"),
            Self::Read => ("read", "Read files or excerpts"),
            Self::Previewed => ("previewed", "Saw the first line of its prompt"),
            Self::Opened => ("opened", "Opened or found its record"),
        }
    }
}

/// How far a recipient is with deleting their copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Deletion {
    NotRequested,
    Paused,
    Outstanding,
    Remains,
    Confirmed,
}

impl Deletion {
    /// Its code, and its English label.
    #[must_use]
    pub const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::NotRequested => ("not-requested", "Not requested in this case"),
            Self::Paused => ("paused", "Paused by a legal hold"),
            Self::Outstanding => ("outstanding", "Not confirmed"),
            Self::Remains => ("remains", "Declared that something remains"),
            Self::Confirmed => ("confirmed", "Confirmed"),
        }
    }
}

/// How the service knows of a contact, from the most certain to the least.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Basis {
    /// The service itself sent or showed the content.
    #[default]
    Logged,
    /// A recipient signed a report of it.
    Reported,
    /// The records do not rule it out, as after an interrupted download.
    Possible,
}

impl Basis {
    /// Its code, and its English label.
    #[must_use]
    pub const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Logged => ("logged", "Logged"),
            Self::Reported => ("reported", "Reported"),
            Self::Possible => ("possible", "Only possible"),
        }
    }
}

/// One party's contacts of one kind with the content of a case.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct ExposureRow {
    pub activity: Activity,
    #[serde(default)]
    pub basis: Basis,
    /// The name, or else the key ID.
    pub who: String,
    /// Empty for an outside provider.
    pub roles: Vec<String>,
    /// The key ID of the recipient of a release that the row is about.
    #[serde(default)]
    pub recipient: Option<String>,
    /// Program and version.
    pub release: Option<String>,
    pub model: Option<String>,
    pub run: Option<String>,
    pub submissions: Vec<Uuid>,
    /// How many log entries record it.
    pub count: usize,
    /// The first and the last time, in Unix seconds; absent if a restore lost the record.
    pub period: Option<(i64, i64)>,
    /// For a recipient.
    pub deletion: Option<Deletion>,
}

impl ExposureRow {
    /// The release, the model and the run, in English.
    #[must_use]
    pub fn details(&self) -> String {
        let parts = [("release", &self.release), ("model", &self.model), ("run", &self.run)];
        Vec::from_iter(
            parts
                .into_iter()
                .filter_map(|(label, value)| Some(format!("{label} {}", value.as_ref()?))),
        )
        .join(", ")
    }
}

/// How far the erasure of a case has come. Each number counts submissions.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ErasureProgress {
    /// Whether the case is in the state `remediating`.
    pub is_running: bool,
    /// Listed in the case, whole or with single files.
    pub total: u64,
    /// The order is logged.
    pub ordered: u64,
    /// The search for copies is done.
    pub searched: u64,
    /// The listed content is erased, by this case or by another.
    pub erased: u64,
    /// Kept by a legal hold.
    pub held: u64,
    /// The answering node could not read or delete these, and tries again every minute.
    pub failed: Vec<Uuid>,
}
