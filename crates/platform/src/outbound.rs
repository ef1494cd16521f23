//! Requests to other machines: bounded in time and size, never redirected.

use std::time::Duration;

use chrono::DateTime;
use reqwest::{
    Client, ClientBuilder, Response,
    header::{HeaderMap, RETRY_AFTER},
    redirect::Policy,
};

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

/// What to do about a failure with this text, if it is about the server's certificate.
#[must_use]
pub fn certificate_advice(reason: &str) -> Option<&'static str> {
    // I/O errors hide the rustls error inside them from `source`, so only its text is left.
    reason.contains("invalid peer certificate").then_some(
        "check the server's certificate; to trust a private certificate authority, add it to the \
         system's store or, on Linux, set SSL_CERT_FILE",
    )
}

/// What went wrong, and why, and why that; then what to do, if that is known.
pub fn reasons(error: &(dyn std::error::Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |error| error.source());
    let reasons = causes.map(ToString::to_string).collect::<Vec<_>>().join(": ");
    match certificate_advice(&reasons) {
        Some(advice) => format!("{reasons}; {advice}"),
        None => reasons,
    }
}

/// Seconds that a response asks to wait (`Retry-After`, RFC 9110 §10.2.3); `now` is in Unix seconds.
#[must_use]
pub fn retry_after_s(headers: &HeaderMap, now: i64) -> Option<u64> {
    let value = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    value.parse().ok().or_else(|| {
        let date = DateTime::parse_from_rfc2822(value).ok()?;
        u64::try_from(date.timestamp().saturating_sub(now)).ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_untrusted_certificate_comes_with_advice() {
        use std::io;
        let untrusted = rustls::Error::InvalidCertificate(rustls::CertificateError::UnknownIssuer);
        let said = reasons(&io::Error::other(untrusted));
        assert!(said.contains("UnknownIssuer") && said.ends_with("SSL_CERT_FILE"), "{said}");
        assert_eq!(reasons(&io::Error::other("connection refused")), "connection refused");
    }

    #[test]
    fn retry_after_is_seconds_or_a_date() {
        // 1994-11-06 08:49:37 UTC.
        const NOW: i64 = 784_111_777;
        for (value, seconds) in [
            ("120", Some(120)),
            ("Sun, 06 Nov 1994 08:59:37 GMT", Some(600)),
            ("Sun, 06 Nov 1994 08:39:37 GMT", None),
            ("-1", None),
            ("soon", None),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(RETRY_AFTER, value.parse().unwrap());
            assert_eq!(retry_after_s(&headers, NOW), seconds, "{value}");
        }
        assert_eq!(retry_after_s(&HeaderMap::new(), NOW), None);
    }
}
