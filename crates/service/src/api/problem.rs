//! The problem type and HTTP status of each error of the service.

use attestry_api::{problem::Problem, server::problem::classify_vault};
use attestry_log::LogError;
use attestry_proof::cose::{StatementError, message::MessageError, transparent::AttachmentError};
use http::StatusCode;

use crate::{
    Rejection, ServiceError,
    kernel::{health::Dependency, quotas, refusal::Restriction},
    registration::attestations::AttestationsRefused,
};

const UNPROCESSABLE: StatusCode = StatusCode::UNPROCESSABLE_ENTITY;

const NOT_FOUND: (StatusCode, &str, &str) = (StatusCode::NOT_FOUND, "not-found", "Not found");

impl From<ServiceError> for Problem {
    fn from(error: ServiceError) -> Self {
        Rejection::from(error).into()
    }
}

impl From<Rejection> for Problem {
    fn from(Rejection { error, cause }: Rejection) -> Self {
        let problem = Self::of_error(&error, Dependency::behind(&error), classify(&error));
        if problem.status().is_server_error() {
            return problem;
        }
        let problem = match &error {
            ServiceError::Forbidden(refusal) if !refusal.is_over_quota() => {
                problem.decided_by(refusal.rules.clone(), refusal.bundle.to_hex())
            }
            _ => problem,
        };
        match cause {
            Some(cause) => problem.because(*cause),
            None => problem,
        }
    }
}

impl From<AttestationsRefused> for Problem {
    fn from(AttestationsRefused { position, error }: AttestationsRefused) -> Self {
        let problem = Self::from(error);
        match position {
            Some(position) if problem.status().is_client_error() => problem.in_statement(position),
            _ => problem,
        }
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
        E::Forbidden(refusal) => match Restriction::behind(refusal) {
            Some(it @ Restriction::Suspended) => (S::FORBIDDEN, it.rule(), "Key suspended"),
            Some(it @ Restriction::SignInOverdue) => (S::FORBIDDEN, it.rule(), "Sign-in required"),
            None => (S::FORBIDDEN, "forbidden", "Not allowed"),
        },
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
        E::Malformed { what: "export", .. } => {
            (S::BAD_REQUEST, "malformed-request", "Export refused")
        }
        E::Malformed { .. } => (S::BAD_REQUEST, "malformed-request", "Malformed request"),
        E::TooLarge { .. } => (S::PAYLOAD_TOO_LARGE, "too-large", "Too large"),
        E::Log(error) => log(error),
        E::Vault(error) => classify_vault(error),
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
