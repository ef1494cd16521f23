//! Typed records: encrypted entries of the service that the tools of every format version pass over.
//!
//! A record has a subject of its own, and names its submission inside. It is therefore in no chain of custody that an
//! earlier verifier checks for completeness.

pub mod case;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::{
    cose::{Header, Subject},
    format::FormatVersion,
    hash::Hash,
    payload::{
        Announcement, Payload,
        fields::{Digest, KeyId, Salt, SubmissionId},
        key_event::MemberRole,
        status::Status,
        summary::Lines,
        text::Line,
    },
};

/// The directory of an audit pack that holds the records about its submission.
pub const PACK_DIRECTORY: &str = "records/";

const SCHEMA: u32 = 1;

/// The subject of the records about a submission: a version 8 UUID, which no submission can have.
pub fn subject_for(submission: Uuid) -> Uuid {
    let digest = Hash::of_parts(&[b"attestry/record/v1", submission.as_bytes()]);
    uuid::Builder::from_custom_bytes(std::array::from_fn(|at| digest.0[at])).into_uuid()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Type {
    #[serde(rename = "record")]
    Record,
}

/// The payload of a record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TypedRecord {
    schema: u32,
    #[serde(rename = "type")]
    kind: Type,
    salt: Salt,
    subject: SubmissionId,
    /// `None` in a record about the log itself.
    submission: Option<SubmissionId>,
    body: Content,
    /// Members that a reader must know. This release knows none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    critical: Vec<String>,
}

/// What a record says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Content {
    /// The operator raised the log's format version.
    FormatRaised { from: FormatVersion, to: FormatVersion },
    /// A payload of the service that the log's format version does not define.
    Statement { payload: String },
    /// The service is about to send the text of anonymized copies to a language model, with the contractor's consent.
    SecondReading(SecondReading),
    /// A contractor answered the question about the end client.
    EndClient(SealedEndClient),
    /// A legal officer changed the organizations of a program.
    Organizations(OrganizationChanges),
    /// The service changed which keys may act.
    Access(AccessChange),
    /// A legal officer changed the file of the case that the record is about.
    Case(case::CaseEntry),
    /// A legal officer approved work that the second reader recognized or did not read in full.
    Approval(Approval),
    /// A member changed a setting of a program.
    Setting { program: String, requested_by: KeyId, setting: Setting },
}

/// A program's setting that has no other kind of entry, with its new value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Setting {
    AllowsOriginals(bool),
    RequiresDecisions(bool),
    RequiresApproval(bool),
    /// Without the title, which may name a client.
    Title,
}

impl Setting {
    pub const fn name(self) -> &'static str {
        match self {
            Self::AllowsOriginals(_) => "allows-originals",
            Self::RequiresDecisions(_) => "requires-decisions",
            Self::RequiresApproval(_) => "requires-approval",
            Self::Title => "title",
        }
    }

    pub const fn value(self) -> Option<bool> {
        match self {
            Self::AllowsOriginals(value)
            | Self::RequiresDecisions(value)
            | Self::RequiresApproval(value) => Some(value),
            Self::Title => None,
        }
    }
}

/// Who approved which version of a submission, and what was known of its files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approval {
    pub approved_by: KeyId,
    /// The position of that version's `redaction-check`.
    pub redaction_check: u64,
    pub recognized_files: u64,
    pub unread_files: u64,
}

/// A change of access that concerns single sign-on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AccessChange {
    /// The key's holder signed in, and the identity provider did not grant these of its roles.
    KeySuspended { key: KeyId, missing_roles: Vec<MemberRole> },
    /// The holder of a suspended key signed in, and no role was missing.
    KeyReinstated { key: KeyId },
    /// An administrator set how recent the sign-in of a program's staff must be. `None` removes the requirement.
    SignInRequired { program: String, within_hours: Option<u32>, requested_by: KeyId },
}

impl AccessChange {
    pub fn describe(&self) -> String {
        match self {
            Self::KeySuspended { key, .. } => format!("the key {key} was suspended"),
            Self::KeyReinstated { key } => format!("the key {key} was reinstated"),
            Self::SignInRequired { program, requested_by, .. } => {
                format!("the key {requested_by} changed the sign-in requirement of {program}")
            }
        }
    }
}

/// Whether the contractor's employer or client had the work done for a client of their own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EndClient {
    None,
    Named(Line),
    /// The contractor may not say.
    Undisclosed,
}

impl EndClient {
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Named(name) => Some(name.as_str()),
            Self::None | Self::Undisclosed => None,
        }
    }

    /// The answer in English.
    pub fn describe(&self) -> &str {
        match self {
            Self::None => "(none)",
            Self::Named(name) => name.as_str(),
            Self::Undisclosed => "(the contractor may not say)",
        }
    }
}

/// An [`EndClient`] that is encrypted once more, with the submission's key, because records outlive an erasure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedEndClient {
    pub declared_by: KeyId,
    /// The SHA-256 of the plaintext, which has a salt.
    pub sha256: Digest,
    /// In base64. Every answer has the same length.
    pub ciphertext: String,
}

/// A company or other body, with its other names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Organization {
    pub name: String,
    pub aliases: Vec<String>,
    pub former_names: Vec<String>,
    pub subsidiaries: Vec<String>,
    /// Similar names that an officer has said are those of other organizations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unrelated: Vec<String>,
    /// Whether work that was done for it is kept from clearance and from new releases.
    pub excluded: bool,
}

impl Organization {
    /// Its names, without those of its subsidiaries.
    pub fn own_names(&self) -> impl Iterator<Item = &str> {
        [&self.name].into_iter().chain(&self.aliases).chain(&self.former_names).map(String::as_str)
    }

    pub fn all_names(&self) -> impl Iterator<Item = &str> {
        self.own_names().chain(self.subsidiaries.iter().map(String::as_str))
    }
}

/// The new state of some organizations.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrganizationChanges {
    pub program: String,
    pub requested_by: KeyId,
    /// Each replaces the organization of the same name.
    pub saved: Vec<Organization>,
    /// The names of the organizations that are removed.
    pub removed: Vec<String>,
}

/// Who receives the text, and who asked for that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondReading {
    /// The provider's name, as the consent showed it.
    pub provider: String,
    pub host: String,
    pub model: String,
    pub consented_by: KeyId,
    /// How many files have text to send.
    pub files: u64,
}

impl Content {
    pub fn statement(payload: &Payload) -> Self {
        Self::Statement { payload: String::from_utf8_lossy(&payload.to_bytes()).into_owned() }
    }
}

impl TypedRecord {
    pub fn new(salt: Salt, subject: Uuid, submission: Option<Uuid>, body: Content) -> Self {
        let (subject, submission) = (SubmissionId(subject), submission.map(SubmissionId));
        Self {
            schema: SCHEMA,
            kind: Type::Record,
            salt,
            subject,
            submission,
            body,
            critical: Vec::new(),
        }
    }

    /// `None` unless the bytes are a record that this release understands, and that fits its statement's header.
    pub fn read(bytes: &[u8], header: &Header) -> Option<Self> {
        let record: Self = serde_json::from_slice(bytes).ok()?;
        let fits = header.content_type.is_sealed()
            && header.subject == Subject::Submission(record.subject.0);
        (fits && record.schema == SCHEMA && record.critical.is_empty()).then_some(record)
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        // It holds only text and numbers, which are always JSON.
        serde_json::to_vec(self).unwrap_or_default()
    }

    pub fn submission(&self) -> Option<Uuid> {
        self.submission.map(|id| id.0)
    }

    /// The payload that it holds in place of a statement.
    pub fn statement(&self) -> Option<Payload> {
        let Content::Statement { payload } = &self.body else { return None };
        [true, false].into_iter().find_map(|sealed| Payload::read(payload.as_bytes(), sealed).ok())
    }

    pub const fn second_reading(&self) -> Option<&SecondReading> {
        match &self.body {
            Content::SecondReading(reading) => Some(reading),
            _ => None,
        }
    }

    pub const fn end_client(&self) -> Option<&SealedEndClient> {
        match &self.body {
            Content::EndClient(sealed) => Some(sealed),
            _ => None,
        }
    }

    pub const fn organizations(&self) -> Option<&OrganizationChanges> {
        match &self.body {
            Content::Organizations(changes) => Some(changes),
            _ => None,
        }
    }

    pub const fn case_entry(&self) -> Option<&case::CaseEntry> {
        match &self.body {
            Content::Case(entry) => Some(entry),
            _ => None,
        }
    }

    pub const fn approval(&self) -> Option<&Approval> {
        match &self.body {
            Content::Approval(approval) => Some(approval),
            _ => None,
        }
    }

    pub const fn access_change(&self) -> Option<&AccessChange> {
        match &self.body {
            Content::Access(change) => Some(change),
            _ => None,
        }
    }

    /// The exact status that it holds, if any. Like every status, it is public.
    pub fn status(&self) -> Option<Announcement<Status>> {
        match self.statement()? {
            Payload::Status(status) => Some(status),
            _ => None,
        }
    }

    /// The clearance decision about this submission that it holds, if any.
    pub fn decision_about(&self, submission: Uuid) -> Option<Payload> {
        let about = Some(Subject::Submission(submission));
        self.statement().filter(|it| matches!(it, Payload::Clearance(_)) && it.subject() == about)
    }

    pub fn summary(&self) -> Lines {
        match &self.body {
            Content::FormatRaised { from, to } => {
                vec![("Record", format!("the format version was raised from {from} to {to}"))]
            }
            Content::SecondReading(reading) => vec![
                ("Record", "the text of anonymized copies was given to a second reader".to_owned()),
                ("Provider", reading.provider.clone()),
                ("Host", reading.host.clone()),
                ("Model", reading.model.clone()),
                ("Files", reading.files.to_string()),
                ("Consent given by the key", reading.consented_by.to_string()),
            ],
            Content::EndClient(sealed) => vec![
                ("Record", "the contractor answered the question about the end client".to_owned()),
                ("Answered by the key", sealed.declared_by.to_string()),
            ],
            Content::Organizations(changes) => vec![
                ("Record", format!("the organizations of {} were changed", changes.program)),
                ("Requested by the key", changes.requested_by.to_string()),
            ],
            Content::Case(entry) => vec![
                ("Record", "the file of a case was changed".to_owned()),
                ("Changed by the key", entry.by.to_string()),
            ],
            Content::Approval(approval) => vec![
                ("Record", "a legal officer approved work that the second reader recognized or did not read".to_owned()),
                ("Approved by the key", approval.approved_by.to_string()),
                ("Entry of the redaction check", approval.redaction_check.to_string()),
                ("Files recognized", approval.recognized_files.to_string()),
                ("Files not read in full", approval.unread_files.to_string()),
            ],
            Content::Setting { program, requested_by, setting } => {
                let value = setting.value().map(|it| format!(" to {it}")).unwrap_or_default();
                vec![
                    ("Record", format!("a request to change the setting {} of {program}{value}", setting.name())),
                    ("Requested by the key", requested_by.to_string()),
                ]
            }
            Content::Access(change) => vec![("Record", change.describe())],
            Content::Statement { .. } => {
                let mut lines =
                    vec![("Record", "a statement of a later format version".to_owned())];
                lines.extend(self.statement().iter().flat_map(Payload::summary));
                lines
            }
        }
    }
}
