//! Error responses (RFC 9457).

pub use attestry_platform::cause::Cause;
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
    /// The cause, as a stable `code` with its parameters. Clients should ignore codes that they do not know.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Object>)]
    pub(crate) cause: Option<Box<Cause>>,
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
