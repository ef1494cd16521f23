//! Requests to the provider: encrypted, bounded in time and size, never redirected.

use std::{net::IpAddr, time::Duration};

use attestry_platform::outbound;
use futures_util::{FutureExt as _, future::BoxFuture};
use openidconnect::{AsyncHttpClient, HttpRequest, HttpResponse};
use reqwest::Url;

/// Largest answer of a provider.
const ANSWER_BYTES_MAX: usize = 1 << 20;
/// Longest time for a whole answer.
const ANSWER_MAX: Duration = Duration::from_secs(10);

/// Why an address is not asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// It is no URL.
    #[error("{found:?} is not a URL")]
    NoUrl {
        /// What it is.
        found: String,
    },
    /// What is said there could be read and changed on the way.
    #[error("{found} must use https unless it is on this machine")]
    Open {
        /// The address.
        found: String,
    },
}

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    /// The address is not asked.
    #[error(transparent)]
    Address(#[from] AddressError),
    /// Nothing came back, or not in time.
    #[error("no response: {0}")]
    Request(#[from] reqwest::Error),
    /// The answer is too large.
    #[error("the response is larger than {limit} bytes")]
    TooLarge {
        /// Most bytes accepted.
        limit: usize,
    },
    /// The answer is no HTTP answer.
    #[error("invalid HTTP response: {0}")]
    Http(#[from] http::Error),
}

/// Accepts `https`, and `http` on this machine alone.
///
/// # Errors
/// See [`AddressError`].
pub fn require_confidential(address: &str) -> Result<Url, AddressError> {
    let url = Url::parse(address).map_err(|_| AddressError::NoUrl { found: address.into() })?;
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    let here = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|host| host.is_loopback());
    match url.scheme() {
        "https" => Ok(url),
        "http" if here => Ok(url),
        _ => Err(AddressError::Open { found: address.into() }),
    }
}

/// Asks providers.
pub struct Fetch {
    http: reqwest::Client,
}

impl Fetch {
    /// A client on the TLS that everything here uses.
    ///
    /// # Errors
    /// Whatever the client reports.
    pub fn new() -> Result<Self, reqwest::Error> {
        let http = outbound::client(ANSWER_MAX).build()?;
        Ok(Self { http })
    }

    async fn ask(&self, request: HttpRequest) -> Result<HttpResponse, FetchError> {
        require_confidential(&request.uri().to_string())?;
        let answer = self.http.execute(reqwest::Request::try_from(request)?).await?;
        let mut built = http::Response::builder().status(answer.status());
        for (name, value) in answer.headers() {
            built = built.header(name, value);
        }
        let body = outbound::body(answer, ANSWER_BYTES_MAX).await?;
        Ok(built.body(body.ok_or(FetchError::TooLarge { limit: ANSWER_BYTES_MAX })?)?)
    }
}

impl<'c> AsyncHttpClient<'c> for Fetch {
    type Error = FetchError;
    type Future = BoxFuture<'c, Result<HttpResponse, FetchError>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        self.ask(request).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_confidential_addresses_are_asked() {
        for good in [
            "https://id.example.com",
            "https://id.example.com:8443/realms/a",
            "http://127.0.0.1:9000",
            "http://localhost",
            "http://[::1]:80/x",
        ] {
            assert!(require_confidential(good).is_ok(), "{good}");
        }
        for bad in [
            "http://id.example.com",
            "http://127.0.0.1.example.com",
            "http://10.0.0.1",
            "http://localhost.example.com",
            "ftp://127.0.0.1",
            "file:///etc/passwd",
        ] {
            let refused = require_confidential(bad);
            assert!(matches!(refused, Err(AddressError::Open { .. })), "{bad}");
        }
        for none in ["", "id.example.com", "//id.example.com"] {
            let refused = require_confidential(none);
            assert!(matches!(refused, Err(AddressError::NoUrl { .. })), "{none}");
        }
    }
}
