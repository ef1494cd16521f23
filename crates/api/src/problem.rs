//! Error responses (RFC 9457).

use attestry_policy::access::Action;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

/// An error response (RFC 9457 §3.1).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Problem {
    /// Stable identifier of the kind of problem, `urn:attestry:problem:…`.
    #[serde(rename = "type")]
    #[schema(example = "urn:attestry:problem:unknown-key")]
    pub(crate) kind: String,
    /// Short summary of the kind of problem.
    pub(crate) title: &'static str,
    /// HTTP status.
    #[schema(value_type = u16)]
    #[serde(serialize_with = "as_number")]
    pub(crate) status: StatusCode,
    /// What went wrong, and what to do next.
    pub(crate) detail: String,
    /// The deciding rules, if the policy denied the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) policy: Option<Box<DecidedBy>>,
    /// The position of the statement at fault in a request with several, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) statement: Option<u16>,
    /// Whether the detail names the dependency that failed.
    #[serde(skip)]
    #[schema(ignore)]
    pub(crate) names_dependency: bool,
    /// Seconds after which to try again.
    #[serde(skip)]
    #[schema(ignore)]
    pub(crate) retry_after_s: u16,
    /// The form fields to correct, if a form was submitted.
    #[serde(skip)]
    #[schema(ignore)]
    pub(crate) mend: Option<Box<Mend>>,
}

/// The answer in a form that cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mend {
    /// Name of its field.
    pub field: String,
    /// The message that says what to do in the reader's language; without one the detail does.
    pub message: Option<&'static str>,
}

/// The rules that denied a request, and their policy bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct DecidedBy {
    /// Rule IDs; `default-deny` if no rule allowed the request.
    pub(crate) rules: Vec<String>,
    /// Digest of the bundle, hex.
    pub(crate) bundle_sha256: String,
}

/// A problem that is answered in CBOR.
#[derive(Debug)]
pub struct ConciseProblem(pub Problem);

fn as_number<S: serde::Serializer>(status: &StatusCode, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u16(status.as_u16())
}

/// The parts of the detail of a request that the access policy denied.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct Denial<'a> {
    pub action: Action,
    /// IDs of the deciding rules, separated by commas.
    pub rule_ids: &'a str,
    /// What those rules say or, if no rule allowed the request, what the relevant ones say.
    pub says: &'a str,
}

impl<'a> Denial<'a> {
    /// `None` for any other detail.
    pub fn parse(detail: &'a str) -> Option<Self> {
        let (action, rest) = detail.split_once(" is not allowed (")?;
        let (rule_ids, says) = rest.split_once("): ")?;
        let says = says.split_once("relevant rules: ").map_or(says, |(_, rules)| rules);
        Some(Self { action: Action::parse(action)?, rule_ids, says })
    }
}
