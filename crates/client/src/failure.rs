//! Why a request or command failed, with its exit code.

use std::fmt::Display;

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
}

impl Failure {
    /// Something was refused or did not verify.
    pub fn refused(message: impl Display) -> Self {
        Self { code: REFUSED, message: message.to_string(), status: None, statement: None }
    }

    /// The input cannot be used.
    pub fn usage(message: impl Display) -> Self {
        Self { code: USAGE, message: message.to_string(), status: None, statement: None }
    }

    /// The service cannot be reached or failed.
    pub fn service(message: impl Display) -> Self {
        Self { code: SERVICE, message: message.to_string(), status: None, statement: None }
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
