//! Schema 2 of attestations: schema 1 with optional members, so that a statement records only answers that were given.
//!
//! No member that raises a flag is optional. In memory, an omitted member holds a placeholder, which keeps one set of types for
//! both schemas; placeholders are never written or summarized, and [`Payload::is_answered`] tells them from answers.

use std::borrow::Cow;

use serde::Deserialize;
use serde_json::{Value, json, value::to_raw_value};

use super::{
    Payload,
    envelope::Period,
    error::{FieldProblem, PayloadError},
    fields::Date,
    json,
    kind::StatementKind as Kind,
    outline::Outline,
    redaction_check::Originals,
    summary::Lines,
};

/// Schema version of attestations with optional members.
pub const OPTIONAL_SCHEMA_VERSION: u32 = 2;
/// The clause set that one signature page can use for every attestation of schema 2.
pub const DECLARATION_CLAUSES: &str = "declaration";

/// A member that may be omitted.
struct Optional {
    /// `None` for a member of every envelope.
    kind: Option<Kind>,
    /// Path from the top of the payload. `*` stands for each element of an array: all of them have the member, or none.
    field: &'static str,
    placeholder: fn(&mut Outline<'_>) -> Value,
    /// Label of its lines in a summary.
    label: &'static str,
    /// What the placeholder adds to such a line; empty if it is the whole line.
    words: &'static str,
}

const fn optional(
    kind: Option<Kind>,
    field: &'static str,
    label: &'static str,
    placeholder: fn(&mut Outline<'_>) -> Value,
) -> Optional {
    Optional { kind, field, placeholder, label, words: "" }
}

const OWN_WORK: Option<Kind> = Some(Kind::OwnWork);
const NDA_CHECK: Option<Kind> = Some(Kind::NdaCheck);
const TASK: Option<Kind> = Some(Kind::TaskAuthority);
const EFFORT: Option<Kind> = Some(Kind::Effort);
const REQUEST_OWNER: &str = "body.ownership";
const NOT_STATED: &str = "not stated";

static OPTIONAL: [Optional; 19] = [
    optional(None, "envelope.signer.capacity", "Signer's capacity", |_| json!("contractor")),
    optional(None, "envelope.signer.governing_law", "Governing law", |payload| {
        payload.value("envelope.signer.jurisdiction")
    }),
    optional(None, "envelope.work_period", "Period of the work", |_| Value::Null),
    optional(None, "envelope.knowledge", "Knowledge", |_| json!("information-and-belief")),
    optional(OWN_WORK, "body.authorship_percent", "Authorship", |payload| {
        json!(if payload.value("body.co_authors")[0].is_null() { 100 } else { 1 })
    }),
    optional(OWN_WORK, "body.role", "Role", |_| json!(NOT_STATED)),
    optional(OWN_WORK, "body.moral_rights", "Moral rights", |_| json!("retained")),
    Optional {
        words: ", document not-held",
        ..optional(OWN_WORK, "body.licence_chain.*.document", "License", |_| json!("not-held"))
    },
    Optional {
        words: ", document not-held",
        ..optional(NDA_CHECK, "body.agreements.*.finding.reviewed.document", "Agreement", |_| {
            json!("not-held")
        })
    },
    Optional {
        words: ", survival not-stated",
        ..optional(NDA_CHECK, "body.agreements.*.finding.reviewed.survival", "Agreement", |_| {
            json!("not-stated")
        })
    },
    optional(NDA_CHECK, "body.regulated_sectors", "Regulated sector", |_| json!([])),
    optional(NDA_CHECK, "body.counsel", "Counsel", |_| json!("not-consulted")),
    optional(TASK, "body.requester", "Requested by", |_| json!("other")),
    optional(TASK, "body.requester_role", "Requester's role", |_| json!(NOT_STATED)),
    optional(TASK, "body.channel", "Channel", |_| json!("other")),
    optional(TASK, "body.wording", "Wording", |_| json!("paraphrased")),
    optional(
        TASK,
        REQUEST_OWNER,
        "Owner of the request",
        |_| json!({ "owner": "other", "name": NOT_STATED }),
    ),
    optional(EFFORT, "body.period", "Days of the effort", |payload| {
        match payload.value("envelope.work_period") {
            Value::Null => json!({ "start": "1970-01-01", "end": "1970-01-01" }),
            period => period,
        }
    }),
    optional(EFFORT, "body.evidence", "Evidence", |_| json!([])),
];

/// The paths of the optional members of a type.
#[cfg(test)]
pub(super) fn members_of(kind: Kind) -> impl Iterator<Item = &'static str> {
    Optional::of(kind).map(|(_, optional)| optional.field)
}

impl Optional {
    fn of(kind: Kind) -> impl Iterator<Item = (usize, &'static Self)> {
        OPTIONAL.iter().enumerate().filter(move |(_, it)| it.kind.is_none_or(|own| own == kind))
    }
}

/// The members that an attestation omits: a bit for each of `OPTIONAL`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Omitted(u32);

impl Omitted {
    /// Reads a payload of schema 2, and returns it with placeholders for what it omits.
    pub(super) fn complete(kind: Kind, text: &str) -> Result<(String, Self), PayloadError> {
        let mut payload = Outline::Object(json::decode(text)?);
        let mut omitted = Self::default();
        for (bit, optional) in Optional::of(kind) {
            let (mut absent, mut present) = (false, false);
            payload.visit(optional.field, &mut |members, name| match members.get(name) {
                Some(value) if !value.is_null() => present = true,
                _ => absent = true,
            });
            if !absent {
                continue;
            }
            // Whether authorship gives a right to share the request depends on who owns it.
            let is_needed =
                optional.field == REQUEST_OWNER && payload.value("body.right_to_share") == "author";
            if present || is_needed {
                return Err(PayloadError::field(optional.field, FieldProblem::Missing));
            }
            let placeholder =
                to_raw_value(&(optional.placeholder)(&mut payload)).unwrap_or_default();
            payload.visit(optional.field, &mut |members, name| {
                let placeholder = Outline::Unparsed(Cow::Owned(placeholder.clone()));
                match members.get(name) {
                    Some(value) => *value = placeholder,
                    None => members.0.push((name.into(), placeholder)),
                }
            });
            omitted.0 |= 1 << bit;
        }
        Ok((json::encode_text(&payload), omitted))
    }

    fn members(self) -> impl Iterator<Item = &'static Optional> {
        let all = OPTIONAL.iter().enumerate();
        all.filter(move |(bit, _)| (self.0 >> bit) & 1 == 1).map(|(_, optional)| optional)
    }

    /// The compact JSON of a payload without its placeholders.
    pub(super) fn strip(self, whole: String) -> String {
        if self == Self::default() {
            return whole;
        }
        let Ok(mut payload) = json::decode(&whole).map(Outline::Object) else { return whole };
        for optional in self.members() {
            payload.visit(optional.field, &mut |members, name| {
                members.0.retain(|(key, _)| key != name)
            });
        }
        json::encode_text(&payload)
    }

    /// Removes the placeholders from a summary.
    pub(super) fn hide(self, lines: &mut Lines) {
        for optional in self.members() {
            if optional.words.is_empty() {
                lines.retain(|(label, _)| *label != optional.label);
            }
            for (_, text) in lines.iter_mut().filter(|(label, _)| *label == optional.label) {
                remove_last(text, optional.words);
            }
        }
    }

    /// Removes the placeholders from the description of one agreement.
    pub(super) fn hide_in_agreement(self, mut text: String) -> String {
        for optional in self.members().filter(|it| it.label == "Agreement") {
            remove_last(&mut text, optional.words);
        }
        text
    }
}

fn remove_last(text: &mut String, words: &str) {
    if let Some(start) = text.rfind(words) {
        text.replace_range(start..start + words.len(), "");
    }
}

/// Whether the text of an attestation says that it has schema 2.
pub(super) fn is_schema_2(text: &str) -> bool {
    #[derive(Deserialize)]
    struct Head {
        schema: u32,
    }
    text.starts_with("{\"schema\":2,")
        || !text.starts_with("{\"schema\":1,")
            && json::decode(text).is_ok_and(|head: Head| head.schema == OPTIONAL_SCHEMA_VERSION)
}

/// The period that other dates are checked against when the period of the work is omitted.
pub(super) const ANY_TIME: Period =
    Period { start: Date(chrono::NaiveDate::MIN), end: Date(chrono::NaiveDate::MAX) };

impl Payload {
    /// The optional members that the payload omits, by path, such as `body.role`. Their values in
    /// [`Attestation::body`](super::Attestation::body) and [`Self::envelope`] are placeholders.
    pub fn unanswered(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.omitted().unwrap_or_default().members().map(|optional| optional.field)
    }

    /// Whether a member holds an answer; see [`Self::unanswered`].
    #[must_use]
    pub fn is_answered(&self, field: &str) -> bool {
        self.unanswered().all(|omitted| omitted != field)
    }

    /// The same attestation without these optional members, and so in schema 2; unchanged if it has none of them.
    ///
    /// # Errors
    /// [`PayloadError`] if the statement is not valid without them.
    pub fn without_answers(self, fields: &[&str]) -> Result<Self, PayloadError> {
        let named = Optional::of(self.kind()).filter(|(_, it)| fields.contains(&it.field));
        let omitted = Omitted(named.map(|(bit, _)| 1_u32 << bit).sum());
        if omitted == Omitted::default() || self.envelope().is_none() {
            return Ok(self);
        }
        let whole = String::from_utf8_lossy(&self.to_bytes()).into_owned();
        let mut payload: Value = json::decode(&omitted.strip(whole))?;
        payload["schema"] = json!(OPTIONAL_SCHEMA_VERSION);
        Self::parse(payload.to_string().as_bytes(), true)
    }

    pub(crate) fn has_schema_2(&self) -> bool {
        self.omitted().is_some()
    }

    /// The same attestation in schema 1; `None` unless it has schema 2, and says nothing that schema 1 cannot.
    pub(crate) fn in_schema_1(&self) -> Option<Self> {
        if self.omitted()? != Omitted::default() || self.clause_set() == DECLARATION_CLAUSES {
            return None;
        }
        let mut payload: Value = serde_json::from_slice(&self.to_bytes()).ok()?;
        payload["schema"] = json!(super::SCHEMA_VERSION);
        Self::parse(payload.to_string().as_bytes(), true).ok()
    }

    /// The title of the submission, which a `task-authority` of schema 2 may have.
    #[must_use]
    pub fn title(&self) -> Option<&str> {
        match self {
            Self::TaskAuthority(said) => said.title(),
            _ => None,
        }
    }

    /// Whether the original files were uploaded, which a `redaction-check` of schema 2 may state.
    #[must_use]
    pub fn originals(&self) -> Option<Originals> {
        match self {
            Self::RedactionCheck(said) => said.originals(),
            _ => None,
        }
    }

    /// The same `redaction-check` with this member, and so in schema 2; unchanged for `None` and for other types.
    ///
    /// # Errors
    /// [`PayloadError::TooLarge`].
    pub fn with_originals(self, originals: Option<Originals>) -> Result<Self, PayloadError> {
        match (self, originals) {
            (Self::RedactionCheck(said), Some(originals)) => {
                said.with_originals(originals).map(Self::from)
            }
            (payload, _) => Ok(payload),
        }
    }
}
