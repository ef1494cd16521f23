//! Why a request or command failed, with its exit code.

use std::fmt::Display;

pub use attestry_platform::cause::Cause;
use reqwest::StatusCode;

/// Refused, or not verified.
pub const REFUSED: u8 = 1;

/// Unusable input or usage.
pub const USAGE: u8 = 2;

/// The service cannot be reached, or failed.
pub const SERVICE: u8 = 3;

/// A command's failure.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct Failure {
    code: u8,
    message: String,
    /// The HTTP status, if this is the answer to a request.
    status: Option<StatusCode>,
    statement: Option<usize>,
    problem_type: Option<Box<str>>,
    problem_cause: Option<Box<Cause>>,
}

impl Failure {
    fn new(code: u8, message: &dyn Display) -> Self {
        Self {
            code,
            message: message.to_string(),
            status: None,
            statement: None,
            problem_type: None,
            problem_cause: None,
        }
    }

    /// Something was refused or did not verify.
    pub fn refused(message: impl Display) -> Self {
        Self::new(REFUSED, &message)
    }

    /// The input cannot be used.
    pub fn usage(message: impl Display) -> Self {
        Self::new(USAGE, &message)
    }

    /// The service cannot be reached or failed.
    pub fn service(message: impl Display) -> Self {
        Self::new(SERVICE, &message)
    }

    /// The exit code.
    #[must_use]
    pub const fn code(&self) -> u8 {
        self.code
    }

    /// The position of the statement that was refused, from 0, if several were sent.
    #[must_use]
    pub const fn statement(&self) -> Option<usize> {
        self.statement
    }

    /// The service's problem type without its prefix, such as `revoked-key`.
    #[must_use]
    pub fn problem_type(&self) -> Option<&str> {
        self.problem_type.as_deref()
    }

    /// The cause that the service gave, unless this version does not know it.
    #[must_use]
    pub fn problem_cause(&self) -> Option<&Cause> {
        self.problem_cause.as_deref()
    }

    pub(crate) fn with_problem(self, kind: Option<&str>, cause: Option<Cause>) -> Self {
        Self { problem_type: kind.map(Box::from), problem_cause: cause.map(Box::new), ..self }
    }

    pub(crate) fn with_statement(self, statement: Option<usize>) -> Self {
        Self { statement, ..self }
    }

    pub(crate) fn with_status(self, status: StatusCode) -> Self {
        Self { status: Some(status), ..self }
    }

    #[doc(hidden)]
    pub const fn status(&self) -> Option<StatusCode> {
        self.status
    }
}
