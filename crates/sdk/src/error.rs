//! Why a workflow failed.

use std::path::PathBuf;

use attestry_client::failure::{Failure, REFUSED, USAGE};
use uuid::Uuid;

use crate::submit::OpenFindings;

/// Why a workflow failed. Its message says what to do next.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// [`crate::Progress::cancel`] was called. The same call resumes the work.
    #[error("cancelled")]
    Cancelled,
    /// A file or value cannot be used.
    #[error(transparent)]
    Input(Failure),
    /// The service refused, or its response does not verify. Repeating the call will not help.
    #[error(transparent)]
    Refused(Failure),
    /// The service failed or cannot be reached. The call can be repeated.
    #[error(transparent)]
    Unavailable(Failure),
    /// The key file is encrypted, and no passphrase was given.
    #[error("{} has a passphrase; give the file that contains it", key.display())]
    PassphraseRequired {
        /// The key file.
        key: PathBuf,
    },
    /// The scan has findings that are neither redacted nor accepted. Nothing was signed.
    #[error(transparent)]
    Findings(Box<OpenFindings>),
    /// The output directory holds a signed submission with other files or answers.
    #[error("{message}")]
    Changed {
        /// The submission that was signed there.
        submission: Uuid,
        /// One line for each difference.
        changes: Vec<String>,
        /// The differences, and how to continue.
        message: String,
    },
    /// The caller is a custodian of a legal hold, so nothing was purged.
    #[error(
        "you are a custodian of the legal hold {hold}: preserve your copies and contact its \
         legal officer; nothing was changed"
    )]
    LegalHold {
        /// The hold's ID.
        hold: Uuid,
    },
    /// Files do not verify.
    #[error("{message}")]
    NotVerified {
        /// The verifier's findings.
        report: Box<attestry_verify::Report>,
        /// What failed, and how to continue.
        message: String,
    },
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        match failure.code() {
            USAGE => Self::Input(failure),
            REFUSED => Self::Refused(failure),
            _ => Self::Unavailable(failure),
        }
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Input(failure) | Error::Refused(failure) | Error::Unavailable(failure) => {
                failure
            }
            Error::PassphraseRequired { .. } | Error::Changed { .. } => Self::usage(error),
            Error::Findings(_) | Error::LegalHold { .. } | Error::NotVerified { .. } => {
                Self::refused(error)
            }
            Error::Cancelled => Self::service(error),
        }
    }
}
