//! Errors with their typed causes.
//!
//! [`ServiceError`] is a released, exhaustive enum, so it cannot get new variants or fields. An operation with finer causes
//! returns a [`Rejection`] through [`crate::Service::detailed`].

use attestry_platform::cause::Cause;

use crate::ServiceError;

/// An error, and its cause if a caller can act on it.
#[derive(Debug, thiserror::Error)]
#[error("{error}")]
pub struct Rejection {
    /// The error, as the methods of [`crate::Service`] return it.
    pub error: ServiceError,
    /// The cause and its parameters.
    pub cause: Option<Box<Cause>>,
}

impl ServiceError {
    /// Adds a cause that the variant alone does not tell.
    pub(crate) fn because(self, cause: Cause) -> Rejection {
        Rejection { error: self, cause: Some(Box::new(cause)) }
    }
}

impl<E: Into<ServiceError>> From<E> for Rejection {
    fn from(error: E) -> Self {
        let error = error.into();
        Self { cause: cause_of(&error).map(Box::new), error }
    }
}

fn cause_of(error: &ServiceError) -> Option<Cause> {
    use ServiceError as E;
    Some(match *error {
        E::Forbidden(ref refusal)
            if crate::kernel::restrictions::Restriction::behind(refusal).is_some() =>
        {
            return None;
        }
        E::Forbidden(ref refusal) if !refusal.is_over_quota() => Cause::Denied {
            action: refusal.action.to_string(),
            rules: refusal.rules.clone(),
            explanation: refusal.rule_text().to_owned(),
        },
        E::RevokedKey { at, .. } => Cause::KeyRevoked { entry: at.0 },
        E::StaleIssuedAt { earliest, latest, .. } => {
            Cause::IssueTimeOutOfRange { earliest, latest }
        }
        E::TextSuperseded { ref set, ref newest } => {
            Cause::TextSuperseded { set: set.clone(), newest: newest.clone() }
        }
        E::Payload(_) => Cause::InvalidPayload,
        E::TooLarge { found, limit, .. } => Cause::TooLarge { found, limit },
        E::Withdrawn { submission } => Cause::Withdrawn { submission },
        E::Locked { submission } => Cause::Quarantined { submission },
        E::Erased { submission } => Cause::Erased { submission },
        E::OnHold { submission } => Cause::OnHold { submission },
        E::FileErased { sha256 } => Cause::FileBanned { sha256: sha256.to_hex() },
        E::AgreementNotAccepted { ref program, version, .. } => {
            Cause::AgreementNotAccepted { program: program.clone(), version }
        }
        E::RunStated { at } => Cause::RunRecorded { entry: at.0 },
        E::NoticeRepeated { case } => Cause::NoticeRepeated { case },
        E::CaseMovedOn { case, state } => Cause::CaseMovedOn { case, state: state.to_string() },
        E::CaseStep { ref reason, .. } => Cause::StepRefused { reason: reason.clone() },
        _ => return None,
    })
}
