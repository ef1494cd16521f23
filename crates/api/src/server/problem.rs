//! Which problem each error of the service is, and how a problem is sent.

use attestry_log::LogError;
use attestry_proof::cose::{StatementError, message::MessageError, transparent::AttachmentError};
use attestry_service::{
    Rejection, ServiceError,
    kernel::{health::Dependency, quotas},
    registration::attestations::AttestationsRefused,
};
use attestry_vault::{KeysError, UploadError, VaultError};
use axum::{
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use coset::cbor::Value;

use crate::problem::{Cause, ConciseProblem, DecidedBy, Mend, Problem};

/// Prefix of every problem type.
const TYPE_PREFIX: &str = "urn:attestry:problem:";

/// Seconds after which a caller may try again.
const RETRY_AFTER_S: u16 = 1;

/// What a caller can know when the log stopped.
const STOPPED_DETAIL: &str = "the service stopped, but the statement may still have been logged; send it again after the \
     service restarts to find out";

impl Problem {
    /// The same problem under another HTTP status.
    #[doc(hidden)]
    #[must_use]
    pub fn with_status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    /// A problem of a kind that has no [`ServiceError`].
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

    /// The request failed because these dependencies do.
    #[doc(hidden)]
    #[must_use]
    pub fn outage(failing: &[Dependency]) -> Self {
        let title = if failing == [Dependency::Database] {
            "Database unavailable"
        } else {
            "Storage unavailable"
        };
        let names = failing.iter().map(|dependency| match dependency {
            Dependency::Database => "its database",
            Dependency::Guard => "its guard",
            Dependency::Vault => "its object store (the vault of files)",
            Dependency::KeyService => "its key service",
            _ => "its disk",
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

impl From<ServiceError> for Problem {
    fn from(error: ServiceError) -> Self {
        Rejection::from(error).into()
    }
}

impl From<Rejection> for Problem {
    fn from(Rejection { error, cause }: Rejection) -> Self {
        if let Some(dependency) = Dependency::behind(&error) {
            tracing::error!(%error, dependency = dependency.label(), "the request failed");
            return Self::outage(&[dependency]);
        }
        let (status, kind, title) = classify(&error);
        let policy = match &error {
            ServiceError::Forbidden(refusal) if !refusal.is_over_quota() => {
                Some(Box::new(DecidedBy {
                    rules: refusal.rules.clone(),
                    bundle_sha256: refusal.bundle.to_hex(),
                }))
            }
            _ => None,
        };
        if status.is_server_error() {
            // The cause is for the operator; the caller learns only that it is not the request's
            // fault.
            tracing::error!(error = %error, "the request failed");
            let detail = match status {
                // It may have stopped between the commit and the answer.
                _ if kind == "stopped" => STOPPED_DETAIL,
                _ if kind == "busy" => "the service is busy; try again in a moment",
                StatusCode::SERVICE_UNAVAILABLE => "the service cannot write right now; try again",
                _ => {
                    "an internal error occurred; the operator can find the cause in the service \
                     log"
                }
            };
            return Self::new(status, kind, title, detail);
        }
        Self { cause, policy, ..Self::new(status, kind, title, error.to_string()) }
    }
}

impl From<AttestationsRefused> for Problem {
    fn from(AttestationsRefused { position, error }: AttestationsRefused) -> Self {
        let problem = Self::from(error);
        let Some(position) = position.filter(|_| problem.status.is_client_error()) else {
            return problem;
        };
        let detail = format!(
            "{} (statement {} of the request; it logged nothing)",
            problem.detail,
            position + 1
        );
        Self { detail, statement: position.try_into().ok(), ..problem }
    }
}

impl From<VaultError> for Problem {
    fn from(error: VaultError) -> Self {
        ServiceError::Vault(error).into()
    }
}

const UNPROCESSABLE: StatusCode = StatusCode::UNPROCESSABLE_ENTITY;

const NOT_FOUND: (StatusCode, &str, &str) = (StatusCode::NOT_FOUND, "not-found", "Not found");

impl From<UploadError> for Problem {
    fn from(error: UploadError) -> Self {
        upload_problem(&error)
    }
}

fn classify(error: &ServiceError) -> (StatusCode, &'static str, &'static str) {
    use ServiceError as E;
    use StatusCode as S;
    match error {
        E::Statement(error) => statement(error),
        E::WrongAudience { .. } => (S::BAD_REQUEST, "wrong-audience", "Statement for another log"),
        E::UnknownKey { .. } => (S::FORBIDDEN, "unknown-key", "Key not enrolled"),
        E::RevokedKey { .. } => (S::FORBIDDEN, "revoked-key", "Key revoked"),
        E::StaleIssuedAt { .. } => (S::BAD_REQUEST, "stale-iat", "Issue time out of range"),
        E::ReservedContentType { .. } => {
            (S::FORBIDDEN, "reserved-type", "Type reserved for the service")
        }
        E::PayloadMissing { .. } => (S::BAD_REQUEST, "payload-missing", "Payload Missing"),
        E::DigestMismatch { .. } => (S::BAD_REQUEST, "digest-mismatch", "Digest mismatch"),
        E::Payload(_) => (UNPROCESSABLE, "payload-schema", "Invalid payload"),
        E::Clauses(_) => (UNPROCESSABLE, "clauses", "Clauses do not match"),
        E::TextSuperseded { .. } => (UNPROCESSABLE, "text-superseded", "Clause text superseded"),
        E::ManifestNotStored { .. } => (S::CONFLICT, "manifest-not-stored", "Manifest not stored"),
        E::ManifestDiffers { .. } => (UNPROCESSABLE, "manifest-differs", "Manifest mismatch"),
        E::FilesMissing { .. } => (S::CONFLICT, "files-missing", "Files missing"),
        E::Openings { .. } => (UNPROCESSABLE, "openings", "Invalid openings"),
        E::NotYours { .. } => (S::FORBIDDEN, "not-yours", "Submission belongs to another key"),
        E::Withdrawn { .. } => (S::CONFLICT, "withdrawn", "Submission withdrawn"),
        E::Locked { .. } => (S::CONFLICT, "locked", "Submission quarantined"),
        E::FileErased { .. } => (S::CONFLICT, "file-erased", "File was erased"),
        E::Erased { .. } => (S::GONE, "erased", "Submission erased"),
        E::OnHold { .. } | E::OwnerOnHold => (S::CONFLICT, "on-hold", "On legal hold"),
        E::CaseStep { .. } => (S::CONFLICT, "case-step", "Step not possible"),
        E::CaseMovedOn { .. } => (S::CONFLICT, "case-moved-on", "Case has changed"),
        E::ConcernedList { .. } => (UNPROCESSABLE, "concerned-list", "Invalid list"),
        E::Abandoned { .. } => (S::GONE, "abandoned", "Submission abandoned"),
        E::TooManyOpen { .. } => {
            (S::TOO_MANY_REQUESTS, "too-many-open", "Too many unfinished submissions")
        }
        E::TooManyAnswers { .. } => (S::CONFLICT, "too-many-answers", "Too many answers"),
        E::NoticeRepeated { .. } => (S::CONFLICT, "notice-repeated", "Duplicate notice"),
        E::LastAdmin { .. } => (S::CONFLICT, "last-admin", "Last administrator"),
        E::SupersedesNothing { .. } => {
            (UNPROCESSABLE, "supersedes-nothing", "Invalid superseded statement")
        }
        E::ReviewOfNothing { .. } => {
            (UNPROCESSABLE, "review-of-nothing", "Invalid statement in review")
        }
        E::ReviewOutdated { .. } => (S::CONFLICT, "review-outdated", "Review out of date"),
        E::NotApproved { .. } => (S::FORBIDDEN, "not-approved", "Not approved by two officers"),
        E::PurposeMissing => (S::BAD_REQUEST, "purpose-missing", "Purpose required"),
        E::HasKey { .. } => (S::CONFLICT, "has-key", "Already has a key in this program"),
        E::Forbidden(refusal) if refusal.rules == [quotas::RATE_RULE] => {
            (S::TOO_MANY_REQUESTS, "quota", "Over quota")
        }
        E::Forbidden(refusal) if refusal.rules == [quotas::STORAGE_RULE] => {
            (S::PAYLOAD_TOO_LARGE, "storage-quota", "Over storage quota")
        }
        E::Forbidden(_) => (S::FORBIDDEN, "forbidden", "Not allowed"),
        E::Unauthenticated { .. } => (S::UNAUTHORIZED, "unauthenticated", "Not authenticated"),
        E::NothingGranted { .. } => (S::FORBIDDEN, "nothing-granted", "No role granted"),
        E::RolesNotGranted { .. } => (S::FORBIDDEN, "roles-not-granted", "Roles not granted"),
        E::InvitedOnly { .. } => (S::FORBIDDEN, "invited-only", "By invitation only"),
        E::ProgramUnclear { .. } => (S::CONFLICT, "program-unclear", "Several programs"),
        E::IdentityTaken => (S::CONFLICT, "identity-taken", "Identity belongs to another member"),
        E::AddressKnown => (S::CONFLICT, "address-known", "E-mail address already registered"),
        E::InvitationInvalid => (S::FORBIDDEN, "invitation", "Invalid invitation"),
        E::KeyEnrolled { .. } => (S::CONFLICT, "key-enrolled", "Key already enrolled"),
        E::PublicKey(_) => (S::BAD_REQUEST, "public-key", "Invalid public key"),
        E::NotFound { .. } | E::Beyond { .. } | E::NoSuchPosition { .. } => NOT_FOUND,
        E::Malformed { .. } => (S::BAD_REQUEST, "malformed-request", "Malformed request"),
        E::TooLarge { .. } => (S::PAYLOAD_TOO_LARGE, "too-large", "Too large"),
        E::Log(error) => log(error),
        E::Vault(error) => vault(error),
        E::Busy => (S::SERVICE_UNAVAILABLE, "busy", "Busy"),
        error if error.is_unreachable() => {
            (S::SERVICE_UNAVAILABLE, "unavailable", "Storage unavailable")
        }
        E::Journal(_) => (S::SERVICE_UNAVAILABLE, "unavailable", "Service cannot erase"),
        error => release(error),
    }
}

/// What is wrong with what was asked or said about a release.
const fn release(error: &ServiceError) -> (StatusCode, &'static str, &'static str) {
    use ServiceError as E;
    use StatusCode as S;
    match error {
        E::VersionTaken { .. } => (S::CONFLICT, "version-taken", "Version already exists"),
        E::RunStated { .. } => (S::CONFLICT, "run-stated", "Run already recorded"),
        E::AgreementNotAccepted { .. } => {
            (S::FORBIDDEN, "agreement-not-accepted", "Agreement not accepted")
        }
        E::LinkExpired => (S::GONE, "link-expired", "Link expired"),
        E::NothingToRelease { .. } => (S::CONFLICT, "nothing-to-release", "Nothing to release"),
        // What is left is a failure underneath, which is for the operator.
        _ => (S::INTERNAL_SERVER_ERROR, "internal", "Internal error"),
    }
}

fn log(error: &LogError) -> (StatusCode, &'static str, &'static str) {
    use LogError as E;
    use StatusCode as S;
    match error {
        E::Stale(_) => (S::CONFLICT, "stale", "Conflicting change"),
        E::Proof(_) => (S::BAD_REQUEST, "malformed-request", "Malformed request"),
        E::Tiles(_) => (S::INTERNAL_SERVER_ERROR, "internal", "Internal error"),
        E::Stopped(_) => (S::SERVICE_UNAVAILABLE, "stopped", "Service stopped"),
        _ => (S::SERVICE_UNAVAILABLE, "unavailable", "Service cannot write"),
    }
}

fn statement(error: &StatementError) -> (StatusCode, &'static str, &'static str) {
    use StatementError as E;
    use StatusCode as S;
    match error {
        E::TooLarge { .. } | E::Attachment(AttachmentError::TooLarge { .. }) => {
            (S::PAYLOAD_TOO_LARGE, "too-large", "Too large")
        }
        E::Attachment(AttachmentError::PayloadMismatch { .. }) => {
            (S::BAD_REQUEST, "digest-mismatch", "Digest mismatch")
        }
        // The title is SCRAPI's.
        E::Message(MessageError::UnknownAlgorithm { .. }) => {
            (S::BAD_REQUEST, "signature-algorithm", "Bad Signature Algorithm")
        }
        E::SignatureInvalid => (S::FORBIDDEN, "signature-invalid", "Signature does not verify"),
        _ => (S::BAD_REQUEST, "malformed-statement", "Malformed statement"),
    }
}

const fn vault(error: &VaultError) -> (StatusCode, &'static str, &'static str) {
    use StatusCode as S;
    match error {
        VaultError::FileUnknown { .. } => (S::NOT_FOUND, "not-found", "Not found"),
        VaultError::RangeOutside { .. } => {
            (S::RANGE_NOT_SATISFIABLE, "range", "Range not satisfiable")
        }
        VaultError::ObjectKeyGone { .. } | VaultError::Keys(KeysError::Destroyed { .. }) => {
            (S::GONE, "erased", "Erased")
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
