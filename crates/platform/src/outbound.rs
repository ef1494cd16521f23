//! Requests to other machines: bounded in time and size, never redirected.

use std::time::Duration;

use reqwest::{Client, ClientBuilder, Response, redirect::Policy};

/// Longest wait for a connection.
const CONNECT_MAX: Duration = Duration::from_secs(5);

/// A client on the TLS that everything here uses, which waits for a whole answer no longer than this.
pub fn client(answer_max: Duration) -> ClientBuilder {
    // The default provider may be installed by somebody else already, which serves as well.
    let _installed = rustls::crypto::aws_lc_rs::default_provider().install_default();
    Client::builder().connect_timeout(CONNECT_MAX).timeout(answer_max).redirect(Policy::none())
}

/// The body of an answer; `None` if it has more than `limit` bytes.
///
/// # Errors
/// Whatever the client reports.
pub async fn body(mut answer: Response, limit: usize) -> Result<Option<Vec<u8>>, reqwest::Error> {
    let mut body = Vec::new();
    while let Some(piece) = answer.chunk().await? {
        if body.len() + piece.len() > limit {
            return Ok(None);
        }
        body.extend_from_slice(&piece);
    }
    Ok(Some(body))
}

/// What went wrong, and why, and why that.
pub fn reasons(error: &(dyn std::error::Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
