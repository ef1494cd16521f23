//! Storage outside the data directory: the vault and the guard in S3, and the root key in Vault or OpenBao Transit.
//!
//! A store that is in use and cannot be reached, or that refuses a request, fails with an [`std::io::Error`] of kind
//! `NotConnected` as the cause. The service answers that with 503, and the next call tries again.

#![forbid(unsafe_code)]

mod endpoint;
mod guard;
mod s3;
#[cfg(test)]
mod tests;
mod transit;

#[doc(hidden)]
pub use self::transit::signing::{SigningKeys, SigningSettings};
pub use self::{
    guard::BucketGuard,
    s3::{Bucket, Ownership, S3Settings},
    transit::{Token, Transit, TransitSettings},
};

/// Why a bucket or a key service cannot be put to use. The message names the cause and holds no secret.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RemoteError {
    /// The settings, or what they point to, must be corrected.
    #[error("{0}")]
    Unsuitable(String),
    /// It did not answer, or failed; a later attempt may succeed.
    #[error("{0}")]
    Unreachable(String),
}

impl From<RemoteError> for std::io::Error {
    fn from(error: RemoteError) -> Self {
        Self::new(std::io::ErrorKind::NotConnected, error)
    }
}

impl From<RemoteError> for object_store::Error {
    fn from(error: RemoteError) -> Self {
        Self::Generic { store: "S3", source: Box::new(std::io::Error::from(error)) }
    }
}

impl From<object_store::Error> for RemoteError {
    fn from(error: object_store::Error) -> Self {
        Self::Unreachable(match error {
            object_store::Error::Generic { source, .. } => source.to_string(),
            other => other.to_string(),
        })
    }
}
