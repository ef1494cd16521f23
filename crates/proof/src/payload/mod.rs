//! What people and the service say: the JSON that statements commit to.
//!
//! Scope: one type per kind of statement, strict reading ([`Payload::parse`]), reading what later releases wrote
//! ([`Payload::read`]), one way of writing ([`Payload::to_bytes`]), the rules that hold within a payload and between a payload and the
//! header of its statement ([`Payload::check`]), and a rendering for people that leaves nothing out
//! ([`Payload::summary`]).
//!
//! Not here: whether what is said suffices for anything (policy decides), whether a key may say it,
//! and whether the clause text is one that the program uses.

pub mod access;
pub mod agreement;
pub mod case;
pub mod clearance;
pub mod clearance_facts;
pub mod codes;
pub mod consumer;
mod derive;
pub mod effort;
pub mod envelope;
pub mod erasure;
pub mod error;
pub mod fields;
pub mod flags;
pub mod genesis;
pub mod governance;
pub mod hold;
mod json;
pub mod key_approval;
pub mod key_event;
pub mod kind;
pub mod manifest;
pub mod nda_check;
mod occupation_groups;
pub mod office;
mod optional;
mod outline;
pub mod own_work;
pub mod policy_version;
pub mod recall;
pub mod redaction_check;
pub mod release;
pub mod retention;
pub mod review;
pub mod scan;
pub mod shared;
pub mod statement;
pub mod status;
pub mod succession;
pub mod summary;
pub mod task_authority;
pub mod text;
mod tolerant;
mod types;
pub mod withdrawal;
pub(crate) mod words;

#[cfg(test)]
mod examples;
#[cfg(test)]
mod schema;
#[cfg(test)]
mod tests;

use serde::Deserialize;

pub use crate::cose::statement::MAX_PAYLOAD_BYTES;
pub use error::{FieldProblem, JsonFault, PayloadError};
pub use kind::{Speaker, StatementKind};
pub use optional::{DECLARATION_CLAUSES, OPTIONAL_SCHEMA_VERSION};
pub use statement::{
    Announcement, Attestation, AttestationBody, Official, OfficialBody, PublicBody, Record,
    RecordBody, SCHEMA_VERSION,
};
pub use types::Payload;

use crate::cose::{Header, Subject};
use envelope::{ClauseAnswer, ClauseReference};
use key_event::MemberRole;

/// The JSON Schema (2020-12) of every payload. Each type is defined under `$defs` by its `type` member.
pub const JSON_SCHEMA: &str = include_str!("../../payloads.schema.json");

impl Payload {
    /// Reads the exact bytes that a statement commits to. `sealed` says under which content type
    /// they came: the one of sealed statements, or one that shows the kind.
    ///
    /// # Errors
    /// See [`PayloadError`]; the limit of [`MAX_PAYLOAD_BYTES`] is applied first.
    pub fn parse(bytes: &[u8], sealed: bool) -> Result<Self, PayloadError> {
        Self::parse_with(bytes, sealed, false)
    }

    /// As [`Self::parse`], for a payload that the service has admitted and stored. If it is sealed, decrypting it has shown that
    /// it is unchanged, so its spelling is not checked again.
    #[doc(hidden)]
    pub fn parse_stored(bytes: &[u8], sealed: bool) -> Result<Self, PayloadError> {
        Self::parse_with(bytes, sealed, sealed)
    }

    /// The type of a payload, if it is where our encoders write it. That saves a pass over the text.
    #[doc(hidden)]
    #[must_use]
    pub fn leading_kind(bytes: &[u8]) -> Option<StatementKind> {
        let starts = [br#"{"schema":1,"type":""#, br#"{"schema":2,"type":""#];
        let rest = starts.iter().find_map(|it| bytes.strip_prefix(*it))?;
        StatementKind::parse(str::from_utf8(rest.split(|it| *it == b'"').next()?).ok()?)
    }

    fn parse_with(bytes: &[u8], sealed: bool, is_admitted: bool) -> Result<Self, PayloadError> {
        #[derive(Deserialize)]
        struct Head {
            #[serde(rename = "type")]
            kind: String,
        }
        statement::within_limit(bytes.len())?;
        let text = std::str::from_utf8(bytes)
            .map_err(|error| PayloadError::NotUtf8 { valid_up_to: error.valid_up_to() })?;
        // A failure is diagnosed below.
        if let Some(kind) = Self::leading_kind(bytes)
            && kind.is_sealed() == sealed
            && let Ok(payload) = Self::parse_kind(kind, text, is_admitted)
        {
            return Ok(payload);
        }
        let head: Head = json::decode(text)?;
        let kind = StatementKind::parse(&head.kind).ok_or(PayloadError::UnknownKind)?;
        if kind.is_sealed() != sealed {
            return Err(PayloadError::WrongFamily { kind });
        }
        Self::parse_kind(kind, text, is_admitted)
    }

    /// What the header of the statement must name as its subject; `None` for `policy`, whose
    /// subject is the key that signs it.
    #[must_use]
    pub fn subject(&self) -> Option<Subject> {
        if let Some(envelope) = self.envelope() {
            return Some(Subject::Submission(envelope.subject.0));
        }
        if let Some(subject) = self.subject_of_body() {
            return Some(subject);
        }
        match self {
            Self::Status(status) => Some(Subject::Submission(status.body().subject.0)),
            Self::Release(release) => Some(Subject::Submission(release.body().release.0)),
            Self::Genesis(genesis) => {
                // A succession is about the service key that came before it, so that each can be found from the last.
                let before = genesis
                    .succeeds()
                    .and_then(|it| it.new_keys())
                    .map(|keys| keys.service[0].thumbprint());
                Some(Subject::Key(before.unwrap_or(genesis.body().service_key.thumbprint.0)))
            }
            Self::KeyEnrolled(event) => Some(Subject::Key(event.body().key.thumbprint.0)),
            Self::KeyRotated(event) => Some(Subject::Key(event.body().previous.0)),
            Self::KeyRevoked(event) => Some(Subject::Key(event.body().key.0)),
            _ => None,
        }
    }

    /// The clause text shown and the answers to it; `None` where the service speaks.
    #[must_use]
    pub fn clauses(&self) -> Option<(&ClauseReference, &[ClauseAnswer])> {
        let attested = self.envelope().map(|it| (&it.clauses, it.answers.as_slice()));
        let official = || self.official_envelope().map(|it| (&it.clauses, it.answers.as_slice()));
        attested.or_else(official)
    }

    /// The roles of which the signer's key must have one: in an office, the one claimed. None where
    /// the service speaks.
    #[must_use]
    pub fn required_roles(&self) -> &[MemberRole] {
        match self.official_envelope() {
            Some(envelope) => std::slice::from_ref(&envelope.capacity),
            None => self.kind().speaker().roles(),
        }
    }

    /// Compares the payload with the header of the statement that commits to it.
    ///
    /// # Errors
    /// [`PayloadError::WrongFamily`], [`PayloadError::SubjectMismatch`],
    /// [`PayloadError::IssuerMismatch`], [`PayloadError::OwnKeyApproved`],
    /// [`PayloadError::AudienceMismatch`].
    pub fn check(&self, header: &Header) -> Result<(), PayloadError> {
        let kind = self.kind();
        if header.content_type != kind.content_type() {
            return Err(PayloadError::WrongFamily { kind });
        }
        let required = self.subject().unwrap_or(Subject::Key(header.issuer));
        if header.subject != required {
            return Err(PayloadError::SubjectMismatch);
        }
        if let Self::KeyApproval(approval) = self {
            let body = approval.body();
            if [body.lost.0, body.replacement.0].contains(&header.issuer) {
                return Err(PayloadError::OwnKeyApproved);
            }
        }
        if let Self::Genesis(genesis) = self {
            if genesis.body().service_key.thumbprint.0 != header.issuer {
                return Err(PayloadError::IssuerMismatch);
            }
            let (service, receipt) = (genesis.body().service_key, genesis.body().receipt_key);
            if let Some(keys) = genesis.succeeds().and_then(|it| it.new_keys())
                && [keys.service[1], keys.receipt[1]]
                    != [service.public_key.0, receipt.public_key.0]
            {
                return Err(PayloadError::IssuerMismatch);
            }
            let origin = genesis.body().origin.as_str();
            if origin != header.audience
                || genesis.succeeds().is_some_and(|it| it.new_origin() != origin)
            {
                return Err(PayloadError::AudienceMismatch);
            }
        }
        Ok(())
    }
}

impl Payload {
    /// The succession, if this is the `genesis` of a successor log.
    #[must_use]
    pub fn succession(&self) -> Option<&succession::Succession> {
        match self {
            Self::Genesis(genesis) => genesis.succeeds(),
            _ => None,
        }
    }
}
