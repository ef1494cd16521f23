//! How a problem is built and sent, and the problem of each error of the vault.

use attestry_vault::{KeysError, UploadError, VaultError};
use axum::{
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use coset::cbor::Value;

use super::dependency::Dependency;
use crate::problem::{Cause, ConciseProblem, DecidedBy, Mend, Problem};

/// Prefix of every problem type.
const TYPE_PREFIX: &str = "urn:attestry:problem:";

/// Seconds after which a caller may try again.
const RETRY_AFTER_S: u16 = 1;

/// What a caller can know when the log stopped.
const STOPPED_DETAIL: &str = "the service stopped, but the statement may still have been logged; send it again after the \
     service restarts to find out";
const DAMAGED_TITLE: &str = "Stored data is damaged";

impl Problem {
    /// The same problem under another HTTP status.
    #[doc(hidden)]
    #[must_use]
    pub fn with_status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    /// A problem of a kind that has no `ServiceError`.
    pub fn new(
        status: StatusCode,
        kind: &'static str,
        title: &'static str,
        detail: impl Into<String>,
    ) -> Self {
        Self {
            kind: format!("{TYPE_PREFIX}{kind}"),
            title,
            status,
            detail: detail.into(),
            cause: None,
            policy: None,
            statement: None,
            names_dependency: false,
            retry_after_s: RETRY_AFTER_S,
            mend: None,
        }
    }

    /// The problem of an error. A server error is logged for the operator, and its text is withheld from the caller.
    #[doc(hidden)]
    #[must_use]
    pub fn of_error(
        error: &dyn std::error::Error,
        failing: Option<Dependency>,
        (status, kind, title): (StatusCode, &'static str, &'static str),
    ) -> Self {
        if let Some(dependency) = failing {
            tracing::error!(%error, dependency = dependency.label(), "the request failed");
            return Self::outage(&[dependency]);
        }
        if !status.is_server_error() {
            return Self::new(status, kind, title, error.to_string());
        }
        tracing::error!(%error, "the request failed");
        let detail = match status {
            // It may have stopped between the commit and the answer.
            _ if kind == "stopped" => STOPPED_DETAIL,
            _ if title == DAMAGED_TITLE => {
                "stored data cannot be read; ask the operator to run `attestry fsck --files` and restore it"
            }
            _ if kind == "busy" => "the service is busy; try again in a moment",
            StatusCode::SERVICE_UNAVAILABLE => "the service cannot write right now; try again",
            _ => "an internal error occurred; the operator can find the cause in the service log",
        };
        Self::new(status, kind, title, detail)
    }

    /// Adds the rules that denied the request, and the digest of their bundle.
    #[doc(hidden)]
    #[must_use]
    pub fn decided_by(self, rules: Vec<String>, bundle_sha256: String) -> Self {
        Self { policy: Some(Box::new(DecidedBy { rules, bundle_sha256 })), ..self }
    }

    /// Names the statement at fault in a request with several. Positions start at 0.
    #[doc(hidden)]
    #[must_use]
    pub fn in_statement(self, position: usize) -> Self {
        let number = position + 1;
        let detail =
            format!("{} (statement {number} of the request; it logged nothing)", self.detail);
        Self { detail, statement: position.try_into().ok(), ..self }
    }

    /// The request failed because these dependencies do.
    #[doc(hidden)]
    #[must_use]
    pub fn outage(failing: &[Dependency]) -> Self {
        let title = match failing {
            [Dependency::Database] => "Database unavailable",
            [Dependency::KeyService] => "Key service unavailable",
            _ => "Storage unavailable",
        };
        let names = failing.iter().map(|dependency| match dependency {
            Dependency::Database => "its database",
            Dependency::Guard => "its guard",
            Dependency::Vault => "its object store (the vault of files)",
            Dependency::KeyService => "its key service",
            Dependency::Disk => "its disk",
            Dependency::Replica => "its replica",
        });
        let detail =
            format!("the service cannot reach {}; try again", Vec::from_iter(names).join(" or "));
        let problem = Self::new(StatusCode::SERVICE_UNAVAILABLE, "unavailable", title, detail);
        Self { names_dependency: true, ..problem }
    }

    /// Whether [`Problem::outage`] made it.
    #[doc(hidden)]
    #[must_use]
    pub const fn names_dependency(&self) -> bool {
        self.names_dependency
    }

    /// The same problem with another detail.
    #[doc(hidden)]
    #[must_use]
    pub fn with_detail(self, detail: String) -> Self {
        Self { detail, ..self }
    }

    /// The same problem with a typed cause.
    #[must_use]
    pub fn because(self, cause: Cause) -> Self {
        Self { cause: Some(Box::new(cause)), ..self }
    }

    /// The typed cause, if there is one.
    #[must_use]
    pub fn cause(&self) -> Option<&Cause> {
        self.cause.as_deref()
    }

    /// A form's answers do not make a valid payload.
    #[doc(hidden)]
    pub fn invalid_payload(error: impl std::fmt::Display) -> Self {
        Self::malformed(error.to_string()).because(Cause::InvalidPayload)
    }

    /// Says when to try again, where that is not at once.
    #[must_use]
    pub const fn retry_after(mut self, seconds: u16) -> Self {
        self.retry_after_s = seconds;
        self
    }

    /// Says which field of a form it is about.
    #[must_use]
    pub fn in_field(self, field: &str, message: Option<&'static str>) -> Self {
        Self { mend: Some(Box::new(Mend { field: field.to_owned(), message })), ..self }
    }

    /// That field, if there is one.
    #[must_use]
    pub fn mend(&self) -> Option<&Mend> {
        self.mend.as_deref()
    }

    /// Whether it is of this kind, such as `key-needed`.
    #[must_use]
    pub fn is(&self, kind: &str) -> bool {
        self.kind.strip_prefix(TYPE_PREFIX) == Some(kind)
    }

    /// The request is not one that this route can read.
    pub fn malformed(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "malformed-request", "Malformed request", detail)
    }

    /// Nothing is here.
    pub fn not_found(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_FOUND, "not-found", "Not found", detail)
    }

    /// The status it is answered with.
    #[must_use]
    pub const fn status(&self) -> StatusCode {
        self.status
    }

    /// What is wrong, and what to do about it.
    #[must_use]
    pub fn detail(&self) -> &str {
        &self.detail
    }

    /// As concise problem details in CBOR (RFC 9290 §2), for SCRAPI.
    #[must_use]
    pub fn concise(&self) -> Response {
        let map = Value::Map(vec![
            (Value::from(-1), Value::from(self.title)),
            (Value::from(-2), Value::from(self.detail.as_str())),
        ]);
        let mut body = Vec::new();
        // Writing into memory does not fail.
        let _written = coset::cbor::ser::into_writer(&map, &mut body);
        let content_type = HeaderValue::from_static("application/concise-problem-details+cbor");
        self.with_headers(
            (self.status, [(header::CONTENT_TYPE, content_type)], body).into_response(),
        )
    }

    fn with_headers(&self, mut response: Response) -> Response {
        if matches!(self.status, StatusCode::SERVICE_UNAVAILABLE | StatusCode::TOO_MANY_REQUESTS) {
            response
                .headers_mut()
                .insert(header::RETRY_AFTER, HeaderValue::from(self.retry_after_s));
        }
        if self.status == StatusCode::UNAUTHORIZED {
            let scheme = HeaderValue::from_static("Bearer");
            response.headers_mut().insert(header::WWW_AUTHENTICATE, scheme);
        }
        response
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let content_type = HeaderValue::from_static("application/problem+json");
        let body = serde_json::to_vec(&self).unwrap_or_default();
        let mut response = self.with_headers(
            (self.status, [(header::CONTENT_TYPE, content_type)], body).into_response(),
        );
        response.extensions_mut().insert(self);
        response
    }
}

impl IntoResponse for ConciseProblem {
    fn into_response(self) -> Response {
        self.0.concise()
    }
}

impl<E: Into<Problem>> From<E> for ConciseProblem {
    fn from(error: E) -> Self {
        Self(error.into())
    }
}

impl From<VaultError> for Problem {
    fn from(error: VaultError) -> Self {
        Self::of_error(&error, Dependency::behind_vault(&error), classify_vault(&error))
    }
}

impl From<UploadError> for Problem {
    fn from(error: UploadError) -> Self {
        upload_problem(&error)
    }
}

/// The HTTP status, problem type and title of an error of the vault.
#[must_use]
pub const fn classify_vault(error: &VaultError) -> (StatusCode, &'static str, &'static str) {
    use StatusCode as S;
    match error {
        VaultError::FileUnknown { .. } => (S::NOT_FOUND, "not-found", "Not found"),
        VaultError::RangeOutside { .. } => {
            (S::RANGE_NOT_SATISFIABLE, "range", "Range not satisfiable")
        }
        VaultError::ObjectKeyGone { .. } | VaultError::Keys(KeysError::Destroyed { .. }) => {
            (S::GONE, "erased", "Erased")
        }
        VaultError::Object(error) if error.is_corruption() => {
            (S::INTERNAL_SERVER_ERROR, "internal", DAMAGED_TITLE)
        }
        _ => (S::INTERNAL_SERVER_ERROR, "internal", "Internal error"),
    }
}

pub(crate) fn upload_problem(error: &UploadError) -> Problem {
    use UploadError as E;
    let (status, kind, title) = match error {
        E::FileTooLarge { .. } | E::BatchTooLarge { .. } => {
            (StatusCode::PAYLOAD_TOO_LARGE, "too-large", "Too large")
        }
        E::SizeDiffers { .. } => (StatusCode::CONFLICT, "size-differs", "File size mismatch"),
        E::NotOpen => (StatusCode::NOT_FOUND, "not-found", "No such upload"),
        E::Offset { .. } => (StatusCode::CONFLICT, "upload-offset", "Upload offset does not match"),
        E::PastEnd { .. } => (StatusCode::BAD_REQUEST, "past-end", "More bytes than declared"),
        E::TooManyParts { .. } => (StatusCode::BAD_REQUEST, "too-many-parts", "Too many parts"),
        E::Interrupted { .. } => (StatusCode::BAD_REQUEST, "interrupted", "Upload interrupted"),
        E::Incomplete { .. } => (StatusCode::BAD_REQUEST, "incomplete", "Upload incomplete"),
        E::DigestDiffers { .. } => (StatusCode::BAD_REQUEST, "digest-mismatch", "Digest mismatch"),
        E::Vault(error) => return vault_problem(error),
    };
    Problem::new(status, kind, title, error.to_string())
}

fn vault_problem(error: &VaultError) -> Problem {
    match error {
        VaultError::FileUnknown { .. } => Problem::not_found(error.to_string()),
        _ => {
            tracing::error!(%error, "the vault failed");
            if let Some(dependency) = Dependency::behind_vault(error) {
                return Problem::outage(&[dependency]);
            }
            Problem::new(
                StatusCode::INTERNAL_SERVER_ERROR,
                "internal",
                "Internal error",
                "an internal error occurred; the operator can find the cause in the service log",
            )
        }
    }
}
