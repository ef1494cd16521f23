//! Requests to the authority: bounded in time and size, never redirected.

use std::time::Duration;

use attestry_platform::outbound;
use attestry_proof::hash::Hash;
use attestry_timestamp::{Fault, Refusal, Response, Stamp, TOKEN_BYTES_MAX, request, verify};
use reqwest::{StatusCode, header::CONTENT_TYPE};

use super::settings::TimestampSettings;

/// Longest time for a whole answer.
const ANSWER_MAX: Duration = Duration::from_secs(20);
/// Media type of a request (RFC 3161 §3.4).
const QUERY: &str = "application/timestamp-query";

/// Why there is no token.
#[derive(Debug, thiserror::Error)]
pub enum AuthorityError {
    /// Nothing came back, or not in time.
    #[error("no response: {reason}")]
    Silent {
        /// What the client reports, with its causes.
        reason: String,
    },
    /// The server answers, but not with a time stamp.
    #[error("the server returned status {found}")]
    Status {
        /// Its status.
        found: StatusCode,
    },
    /// The answer is longer than any that is read.
    #[error("the response is larger than {limit} bytes")]
    TooLarge {
        /// Most bytes accepted.
        limit: usize,
    },
    /// The answer brings no token.
    #[error("no token: {0}")]
    Refused(#[from] Refusal),
    /// The token does not hold under the pinned certificates.
    #[error("the token was rejected: {0}")]
    NotAccepted(#[from] Fault),
}

/// A token that holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stamped {
    /// Its DER.
    pub token: Vec<u8>,
    /// What it proves.
    pub stamp: Stamp,
}

/// Asks one authority.
pub struct Authority {
    http: reqwest::Client,
    settings: TimestampSettings,
}

impl Authority {
    /// A client on the TLS that everything here uses.
    ///
    /// # Errors
    /// Whatever the client reports.
    pub fn new(settings: TimestampSettings) -> Result<Self, reqwest::Error> {
        let http = outbound::client(ANSWER_MAX).build()?;
        Ok(Self { http, settings })
    }

    /// Least time from one token to the next.
    #[must_use]
    pub const fn every(&self) -> Duration {
        self.settings.every
    }

    /// A token over these SHA-256 bytes, verified under the pinned certificates; `nonce` is new and
    /// random.
    ///
    /// # Errors
    /// See [`AuthorityError`].
    pub async fn stamp(&self, imprint: &Hash, nonce: &[u8]) -> Result<Stamped, AuthorityError> {
        let answer = self.ask(request(&imprint.0, nonce)).await?;
        let token = Response::parse(&answer)?.token();
        let stamp = verify(token, &imprint.0, Some(nonce), &self.settings.pins)?;
        Ok(Stamped { token: token.to_vec(), stamp })
    }

    async fn ask(&self, query: Vec<u8>) -> Result<Vec<u8>, AuthorityError> {
        let asked = self.http.post(self.settings.url.clone()).header(CONTENT_TYPE, QUERY);
        let answer = asked.body(query).send().await.map_err(silent)?;
        if answer.status() != StatusCode::OK {
            return Err(AuthorityError::Status { found: answer.status() });
        }
        let body = outbound::body(answer, TOKEN_BYTES_MAX).await.map_err(silent)?;
        body.ok_or(AuthorityError::TooLarge { limit: TOKEN_BYTES_MAX })
    }
}

/// What happened, without the address, which may have a secret in it.
fn silent(error: reqwest::Error) -> AuthorityError {
    AuthorityError::Silent { reason: outbound::reasons(&error.without_url()) }
}
