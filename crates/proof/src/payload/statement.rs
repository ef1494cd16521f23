//! The frames around what is said: sealed and salted, by contractors, by officers or by the
//! service; or public.

use std::borrow::Cow;

use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{
    MAX_PAYLOAD_BYTES,
    envelope::Envelope,
    error::{FieldProblem, PayloadError},
    fields::{Date, Salt, distinct},
    flags::FlagFacts,
    genesis::Genesis,
    governance::{AdminEvent, Provenance, RotationSignatures},
    json,
    key_event::{KeyEnrolled, KeyRotated, MemberRole},
    kind::StatementKind,
    office::{OfficialEnvelope, require_capacity},
    optional::{ANY_TIME, OPTIONAL_SCHEMA_VERSION, Omitted, is_schema_2},
    policy_version::PolicyVersion,
    recall::Recall,
    redaction_check::Originals,
    status::Status,
    succession::Succession,
    summary::Summary,
    text::Line,
};
use crate::cose::Subject;

/// Schema version of every payload, but for attestations with optional members.
pub const SCHEMA_VERSION: u32 = 1;

/// Most elements of a list in a body, unless a body says otherwise.
pub const MAX_LIST: usize = 50;

/// Subject matter of a contractor's attestation.
pub trait AttestationBody: Serialize + DeserializeOwned {
    /// Kind of statement that the body makes.
    const KIND: StatementKind;

    /// Rules between the fields of the body, and with the envelope.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    fn validate(&self, envelope: &Envelope) -> Result<(), PayloadError>;

    /// Adds every field to `summary`.
    fn summarize(&self, summary: &mut Summary);
}

/// Subject matter of what somebody says in an office: as reviewer, legal officer or administrator.
pub trait OfficialBody: Serialize + DeserializeOwned {
    /// Kind of statement that the body makes.
    const KIND: StatementKind;

    /// What it is about; the header of the statement names the same.
    fn subject(&self) -> Subject;

    /// Rules between the fields of the body.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    fn validate(&self) -> Result<(), PayloadError>;

    /// Whether it may be signed in this capacity, and the rules between its fields if so.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    fn validate_as(&self, capacity: MemberRole) -> Result<(), PayloadError> {
        require_capacity(Self::KIND.speaker().roles(), capacity)?;
        self.validate()
    }

    /// Adds every field to `summary`.
    fn summarize(&self, summary: &mut Summary);

    /// Whether the statement records a counter-notice, and so may say when that arrived.
    #[doc(hidden)]
    fn records_counter_notice(&self) -> bool {
        false
    }

    /// Adds every field, with the labels of what is signed in this capacity.
    fn summarize_as(&self, _capacity: MemberRole, summary: &mut Summary) {
        self.summarize(summary);
    }
}

/// Subject matter of a sealed statement by the service.
pub trait RecordBody: Serialize + DeserializeOwned {
    /// Kind of statement that the body makes.
    const KIND: StatementKind;

    /// What it is about; the header of the statement names the same.
    fn subject(&self) -> Subject;

    /// Rules between the fields of the body.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    fn validate(&self) -> Result<(), PayloadError>;

    /// Adds every field to `summary`.
    fn summarize(&self, summary: &mut Summary);
}

/// Subject matter of a public statement by the service.
pub trait PublicBody: Serialize + DeserializeOwned {
    /// Kind of statement that the body makes.
    const KIND: StatementKind;

    /// Rules between the fields of the body.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    fn validate(&self) -> Result<(), PayloadError>;

    /// Adds every field to `summary`.
    fn summarize(&self, summary: &mut Summary);

    /// The body, if it enrolls a key.
    #[doc(hidden)]
    fn as_enrollment(&self) -> Option<&KeyEnrolled> {
        None
    }

    /// The body, if it rotates a key.
    #[doc(hidden)]
    fn as_rotation(&self) -> Option<&KeyRotated> {
        None
    }
}

/// A contractor's attestation; a value of this type has passed every check of its kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attestation<B>(AttestationJson<B>);

impl<B: Serialize> Attestation<B> {
    fn encode(&self) -> Vec<u8> {
        self.0.omitted.strip(json::encode_text(&self.0)).into_bytes()
    }
}

impl<B: Serialize> Serialize for Attestation<B> {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0.omitted == Omitted::default() {
            return self.0.serialize(serializer);
        }
        let stripped = serde_json::from_slice::<serde_json::Value>(&self.encode());
        stripped.map_err(serde::ser::Error::custom)?.serialize(serializer)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct AttestationJson<B> {
    schema: u32,
    #[serde(rename = "type")]
    kind: StatementKind,
    salt: Salt,
    envelope: Envelope,
    body: B,
    /// Only in a `task-authority` of schema 2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    title: Option<Line>,
    /// Only in a `redaction-check` of schema 2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    originals: Option<Originals>,
    #[serde(skip)]
    omitted: Omitted,
}

/// What somebody says in an office; a value of this type has passed every check of its kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Official<B>(OfficialJson<B>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct OfficialJson<B> {
    schema: u32,
    #[serde(rename = "type")]
    kind: StatementKind,
    salt: Salt,
    envelope: OfficialEnvelope,
    body: B,
    /// Only in a `case-step` to `countered`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    arrived_on: Option<Date>,
}

/// A sealed statement by the service; a value of this type has passed every check of its kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Record<B>(RecordJson<B>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RecordJson<B> {
    schema: u32,
    #[serde(rename = "type")]
    kind: StatementKind,
    salt: Salt,
    body: B,
    /// Only in a `clearance`, and only if a flag is raised.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    flags: Option<FlagFacts>,
}

/// A public statement; a value of this type has passed every check of its kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Announcement<B>(AnnouncementJson<B>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct AnnouncementJson<B> {
    schema: u32,
    #[serde(rename = "type")]
    kind: StatementKind,
    body: B,
    /// Only in a `status`, and only where its status alone would say something else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    recall: Option<Vec<Recall>>,
    /// Only in the `genesis` of a successor log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    succeeds: Option<Box<Succession>>,
    /// Only in a `key-enrolled`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    invitation: Option<Box<Provenance>>,
    /// Only in a `key-rotated`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    signatures: Option<Box<RotationSignatures>>,
    /// Only in a `policy`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    event: Option<Box<AdminEvent>>,
}

/// What every frame can do, whatever its envelope.
macro_rules! frame {
    ($frame:ident, $body:ident) => {
        impl<B: $body> $frame<B> {
            /// Reads text that is known to be within the size limit and to name this kind.
            pub(super) fn parse(text: &str, is_admitted: bool) -> Result<Self, PayloadError> {
                let parsed = Self::decode(text)?;
                if !is_admitted {
                    json::require_plain(text, &parsed.encode())?;
                }
                parsed.validate()?;
                Ok(parsed)
            }

            fn checked(self) -> Result<Self, PayloadError> {
                self.validate()?;
                within_limit(self.encode().len())?;
                Ok(self)
            }

            /// What is said, besides what all statements in such a frame say.
            #[must_use]
            pub const fn body(&self) -> &B {
                &self.0.body
            }
        }
    };
    ($frame:ident, $body:ident, salted) => {
        frame!($frame, $body);

        impl<B> $frame<B> {
            /// The salt.
            #[must_use]
            pub const fn salt(&self) -> &Salt {
                &self.0.salt
            }
        }
    };
}

frame!(Attestation, AttestationBody, salted);
frame!(Official, OfficialBody, salted);
frame!(Record, RecordBody, salted);
frame!(Announcement, PublicBody);

/// Frames that have one schema.
macro_rules! decoded_as_written {
    ($($frame:ident: $body:ident),+) => { $(
        impl<B: $body> $frame<B> {
            fn decode(text: &str) -> Result<Self, PayloadError> {
                json::decode(text).map(Self)
            }

            fn encode(&self) -> Vec<u8> {
                json::encode(self)
            }
        }
    )+ };
}

decoded_as_written!(Official: OfficialBody, Record: RecordBody, Announcement: PublicBody);

impl<B: AttestationBody> Attestation<B> {
    /// Puts an attestation together. `salt` must be fresh random bytes, used for nothing else.
    ///
    /// # Errors
    /// [`PayloadError::Field`] or [`PayloadError::TooLarge`].
    pub fn new(salt: Salt, envelope: Envelope, body: B) -> Result<Self, PayloadError> {
        let kind = B::KIND;
        let (schema, title, omitted) = (SCHEMA_VERSION, None, Omitted::default());
        Self(AttestationJson {
            schema,
            kind,
            salt,
            envelope,
            body,
            title,
            originals: None,
            omitted,
        })
        .checked()
    }

    fn decode(text: &str) -> Result<Self, PayloadError> {
        if !is_schema_2(text) {
            return json::decode(text).map(Self);
        }
        let (completed, omitted) = Omitted::complete(B::KIND, text)?;
        Ok(Self(AttestationJson { omitted, ..json::decode(&completed)? }))
    }

    pub(super) fn omitted(&self) -> Option<Omitted> {
        (self.0.schema == OPTIONAL_SCHEMA_VERSION).then_some(self.0.omitted)
    }

    pub(super) fn title(&self) -> Option<&str> {
        self.0.title.as_ref().map(Line::as_str)
    }

    pub(super) const fn originals(&self) -> Option<Originals> {
        self.0.originals
    }

    pub(super) fn with_originals(mut self, originals: Originals) -> Result<Self, PayloadError> {
        self.0.schema = OPTIONAL_SCHEMA_VERSION;
        self.0.originals = Some(originals);
        self.checked()
    }

    pub(crate) const fn without_originals(mut self) -> Self {
        self.0.originals = None;
        self
    }

    /// What every attestation says.
    #[must_use]
    pub const fn envelope(&self) -> &Envelope {
        &self.0.envelope
    }

    pub(super) fn summarize(&self, summary: &mut Summary) {
        summary.add("Statement", self.0.kind);
        summary.add_some("Title", self.0.title.as_ref());
        summary.add_some(Originals::LABEL, self.0.originals.map(Originals::meaning).as_ref());
        self.0.body.summarize(summary);
        self.0.envelope.summarize(summary);
        summary.add("Salt", self.0.salt);
        summary.add("Schema", self.0.schema);
    }

    fn validate(&self) -> Result<(), PayloadError> {
        let mut envelope = Cow::Borrowed(&self.0.envelope);
        let has_optional_members = self.omitted().is_some();
        if has_optional_members {
            envelope.to_mut().work_period.get_or_insert(ANY_TIME);
        } else {
            check_schema(B::KIND, self.0.schema)?;
        }
        let may_have_title = has_optional_members && B::KIND == StatementKind::TaskAuthority;
        if self.0.title.is_some() && !may_have_title {
            return Err(PayloadError::field("title", FieldProblem::Unexpected));
        }
        let may_have_originals = has_optional_members && B::KIND == StatementKind::RedactionCheck;
        if self.0.originals.is_some() && !may_have_originals {
            return Err(PayloadError::field("originals", FieldProblem::Unexpected));
        }
        envelope.validate(B::KIND)?;
        self.0.body.validate(&envelope)
    }
}

impl<B: OfficialBody> Official<B> {
    /// Puts a statement together. `salt` must be fresh random bytes, used for nothing else.
    ///
    /// # Errors
    /// [`PayloadError::Field`] or [`PayloadError::TooLarge`].
    pub fn new(salt: Salt, envelope: OfficialEnvelope, body: B) -> Result<Self, PayloadError> {
        let kind = B::KIND;
        Self(OfficialJson { schema: SCHEMA_VERSION, kind, salt, envelope, body, arrived_on: None })
            .checked()
    }

    pub(super) fn with_arrival(mut self, day: Date) -> Result<Self, PayloadError> {
        self.0.arrived_on = Some(day);
        self.checked()
    }

    /// The day on which the counter-notice arrived that a `case-step` records, if the officer gave it.
    #[must_use]
    pub const fn arrived_on(&self) -> Option<Date> {
        self.0.arrived_on
    }

    /// What every such statement says.
    #[must_use]
    pub const fn envelope(&self) -> &OfficialEnvelope {
        &self.0.envelope
    }

    pub(super) fn summarize(&self, summary: &mut Summary) {
        summary.add("Statement", self.0.kind);
        self.0.body.summarize_as(self.0.envelope.capacity, summary);
        summary.add_some("Counter-notice received on", self.0.arrived_on.as_ref());
        self.0.envelope.summarize(summary);
        summary.add("Salt", self.0.salt);
        summary.add("Schema", self.0.schema);
    }

    fn validate(&self) -> Result<(), PayloadError> {
        check_schema(B::KIND, self.0.schema)?;
        if self.0.arrived_on.is_some() && !self.0.body.records_counter_notice() {
            return Err(PayloadError::field("arrived_on", FieldProblem::Unexpected));
        }
        self.0.body.validate_as(self.0.envelope.capacity)?;
        self.0.envelope.validate()
    }
}

impl<B: RecordBody> Record<B> {
    /// Puts a record together. `salt` must be fresh random bytes, used for nothing else.
    ///
    /// # Errors
    /// [`PayloadError::Field`] or [`PayloadError::TooLarge`].
    pub fn new(salt: Salt, body: B) -> Result<Self, PayloadError> {
        Self(RecordJson { schema: SCHEMA_VERSION, kind: B::KIND, salt, body, flags: None })
            .checked()
    }

    /// The same `clearance` with the flags that it was decided on; unchanged if none is raised.
    ///
    /// # Errors
    /// [`PayloadError::Field`] or [`PayloadError::TooLarge`].
    pub fn with_flags(mut self, flags: FlagFacts) -> Result<Self, PayloadError> {
        self.0.flags = Some(flags).filter(|flags| *flags != FlagFacts::default());
        self.checked()
    }

    /// The flags that a `clearance` was decided on, if any was raised.
    #[must_use]
    pub const fn flags(&self) -> Option<&FlagFacts> {
        self.0.flags.as_ref()
    }

    pub(super) fn summarize(&self, summary: &mut Summary) {
        summary.add("Statement", self.0.kind);
        self.0.body.summarize(summary);
        if let Some(flags) = &self.0.flags {
            flags.summarize(summary);
        }
        summary.add("Salt", self.0.salt);
        summary.add("Schema", self.0.schema);
    }

    fn validate(&self) -> Result<(), PayloadError> {
        check_schema(B::KIND, self.0.schema)?;
        if let Some(flags) = &self.0.flags {
            flags.validate(B::KIND)?;
        }
        self.0.body.validate()
    }
}

impl<B: PublicBody> Announcement<B> {
    /// Puts a public statement together.
    ///
    /// # Errors
    /// [`PayloadError::Field`] or [`PayloadError::TooLarge`].
    pub fn new(body: B) -> Result<Self, PayloadError> {
        Self::plain(body).checked()
    }

    /// The same without the inviter of a key and the signatures of a rotation.
    pub(crate) fn without_evidence(self) -> Self {
        Self(AnnouncementJson { invitation: None, signatures: None, ..self.0 })
    }

    const fn plain(body: B) -> Self {
        let (schema, kind) = (SCHEMA_VERSION, B::KIND);
        Self(AnnouncementJson {
            schema,
            kind,
            body,
            recall: None,
            succeeds: None,
            invitation: None,
            signatures: None,
            event: None,
        })
    }

    pub(super) fn summarize(&self, summary: &mut Summary) {
        summary.add("Statement", self.0.kind);
        self.0.body.summarize(summary);
        if let Some(recall) = &self.0.recall {
            summary.add_each("Recalled from", recall);
        }
        if let Some(succession) = &self.0.succeeds {
            summary.add("Succession", succession);
            summary.add("Restored root", succession.root);
            summary.add_some("Last root", succession.last_head.as_ref().map(|last| &last.root));
            summary.add_each("Abandoned origin", &succession.abandoned);
            summary.add(
                "Journal",
                if succession.journal_complete { "complete" } else { "incomplete" },
            );
        }
        self.0.invitation.iter().for_each(|invitation| invitation.summarize(summary));
        if B::KIND == StatementKind::KeyRotated {
            let is_signed = self.0.signatures.is_some();
            summary.add("Signed by", if is_signed { "both keys" } else { "the service only" });
        }
        self.0.event.iter().for_each(|event| event.summarize(summary));
        summary.add("Schema", self.0.schema);
    }

    fn validate(&self) -> Result<(), PayloadError> {
        check_schema(B::KIND, self.0.schema)?;
        if let Some(recall) = &self.0.recall {
            if B::KIND != StatementKind::Status {
                return Err(PayloadError::field("recall", FieldProblem::Unexpected));
            }
            distinct("recall", recall.iter().map(|it| it.purpose))?;
        }
        if let Some(succession) = &self.0.succeeds {
            if B::KIND != StatementKind::Genesis {
                return Err(PayloadError::field("succeeds", FieldProblem::Unexpected));
            }
            succession.verify()?;
        }
        let unexpected = |field| PayloadError::field(field, FieldProblem::Unexpected);
        if let Some(invitation) = &self.0.invitation {
            invitation
                .verify(self.0.body.as_enrollment().ok_or_else(|| unexpected("invitation"))?)?;
        }
        if let Some(signatures) = &self.0.signatures {
            signatures
                .verify(self.0.body.as_rotation().ok_or_else(|| unexpected("signatures"))?)?;
        }
        if let Some(event) = &self.0.event {
            if B::KIND != StatementKind::Policy {
                return Err(unexpected("event"));
            }
            event.verify()?;
        }
        self.0.body.validate()
    }
}

impl Announcement<Status> {
    /// A status that says from which releases the submission is recalled; see [`super::recall`].
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    pub fn recalling(body: Status, recall: Option<Vec<Recall>>) -> Result<Self, PayloadError> {
        Self(AnnouncementJson { recall, ..Self::plain(body).0 }).checked()
    }

    /// The same without `recall`. What that member only suspends is then `uncleared`, so that nobody deletes it.
    pub(crate) fn without_recall(mut self) -> Self {
        use super::status::SubmissionStatus::{Erased, Uncleared, Withdrawn};
        if self.0.recall.take().is_some() && matches!(self.0.body.status, Withdrawn | Erased) {
            self.0.body.status = Uncleared;
        }
        self
    }

    /// From which releases the submission is recalled; `None` if the status alone tells.
    #[must_use]
    pub fn recall(&self) -> Option<&[Recall]> {
        self.0.recall.as_deref()
    }
}

impl Announcement<Genesis> {
    /// The first entry of a successor log; see [`super::succession`].
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    pub fn succeeding(body: Genesis, succession: Succession) -> Result<Self, PayloadError> {
        let mut announcement = Self::plain(body);
        announcement.0.succeeds = Some(Box::new(succession));
        announcement.checked()
    }

    /// What it succeeds; `None` in entry 0.
    #[must_use]
    pub fn succeeds(&self) -> Option<&Succession> {
        self.0.succeeds.as_deref()
    }
}

impl Announcement<KeyEnrolled> {
    /// An enrollment that says who invited the key, and how.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    pub fn invited(body: KeyEnrolled, invitation: Provenance) -> Result<Self, PayloadError> {
        let mut announcement = Self::plain(body);
        announcement.0.invitation = Some(Box::new(invitation));
        announcement.checked()
    }

    /// Who invited the key; `None` for a replacement, and in entries of earlier releases.
    #[must_use]
    pub fn invitation(&self) -> Option<&Provenance> {
        self.0.invitation.as_deref()
    }
}

impl Announcement<KeyRotated> {
    /// A rotation with the signatures of both keys, if there are any.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    pub fn signed(
        body: KeyRotated,
        signatures: Option<RotationSignatures>,
    ) -> Result<Self, PayloadError> {
        let mut announcement = Self::plain(body);
        announcement.0.signatures = signatures.map(Box::new);
        announcement.checked()
    }

    /// The verified signatures of both keys; `None` if the rotation rests on the service's word.
    #[must_use]
    pub fn signatures(&self) -> Option<&RotationSignatures> {
        self.0.signatures.as_deref()
    }
}

impl Announcement<PolicyVersion> {
    /// An administrative act under the current bundle.
    ///
    /// # Errors
    /// [`PayloadError::Field`].
    pub fn recording(body: PolicyVersion, event: AdminEvent) -> Result<Self, PayloadError> {
        let mut announcement = Self::plain(body);
        announcement.0.event = Some(Box::new(event));
        announcement.checked()
    }

    /// The act that it records; `None` if it adopts its bundle.
    #[must_use]
    pub fn event(&self) -> Option<&AdminEvent> {
        self.0.event.as_deref()
    }
}

/// Refuses more bytes than a payload may have.
pub(super) const fn within_limit(found: usize) -> Result<(), PayloadError> {
    if found > MAX_PAYLOAD_BYTES {
        Err(PayloadError::TooLarge { found, limit: MAX_PAYLOAD_BYTES })
    } else {
        Ok(())
    }
}

const fn check_schema(kind: StatementKind, found: u32) -> Result<(), PayloadError> {
    if found == SCHEMA_VERSION {
        Ok(())
    } else {
        Err(PayloadError::Schema { kind, found, required: SCHEMA_VERSION })
    }
}
