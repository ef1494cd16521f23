//! Requests, signed with the secret of whoever gets them; bounded in time, never redirected.

use std::time::Duration;

use attestry_platform::outbound;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::{StatusCode, header::CONTENT_TYPE};
use sha2::Sha256;
use uuid::Uuid;
use zeroize::Zeroizing;

use super::address::Reach;

/// Longest time for a whole request: the standard asks receivers to answer before they work on it.
const ANSWER_MAX: Duration = Duration::from_secs(15);
/// What a secret begins with as people see it.
const SECRET_PREFIX: &str = "whsec_";
/// Bytes of a secret; the standard has 24 to 64.
const SECRET_BYTES: usize = 32;

/// What a receiver knows a notice of this service by.
///
/// HMAC-SHA256 (`v1`) and no key pair: it is what every library of the standard verifies, and `v1a` would not
/// bind a notice to its receiver, so that one could pass it on to another. Nothing rests on a notice but that
/// somebody reads the log.
pub struct Secret(Zeroizing<[u8; SECRET_BYTES]>);

impl Secret {
    /// One of these random bytes.
    #[must_use]
    pub fn new(bytes: [u8; SECRET_BYTES]) -> Self {
        Self(Zeroizing::new(bytes))
    }

    /// As receivers are told it, `whsec_<base64>`.
    #[must_use]
    pub fn to_text(&self) -> String {
        format!("{SECRET_PREFIX}{}", STANDARD.encode(self.0.as_slice()))
    }

    /// Reads what [`Secret::to_text`] wrote.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let bytes = Zeroizing::new(STANDARD.decode(text.strip_prefix(SECRET_PREFIX)?).ok()?);
        Some(Self::new(bytes.as_slice().try_into().ok()?))
    }

    /// `v1,<base64>` over id, time and body.
    fn sign(&self, id: &str, timestamp: &str, body: &[u8]) -> String {
        // HMAC takes a key of any length.
        let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(self.0.as_slice()) else {
            return String::new();
        };
        for part in [id.as_bytes(), b".", timestamp.as_bytes(), b".", body] {
            mac.update(part);
        }
        format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes()))
    }
}

/// Something to tell.
pub struct Notice {
    /// The same for the same notice, however often it is sent.
    pub id: Uuid,
    /// Unix seconds now: receivers refuse what is more than minutes old.
    pub at: i64,
    /// To which address.
    pub url: String,
    /// What the receiver knows it by.
    pub secret: Secret,
    /// JSON.
    pub body: String,
}

/// What became of a notice. Problems name no address: they are kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It was taken.
    Taken,
    /// It was not, or nobody knows.
    Later(String),
    /// The address is not called, or wants nothing more.
    Never(String),
}

/// An [`Answer`], and what the receiver asks of later calls.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reply {
    /// What became of this notice.
    pub answer: Answer,
    /// The receiver wants no further calls (410).
    pub is_gone: bool,
    /// Seconds that it asks to wait.
    pub retry_after_s: Option<u64>,
}

impl From<Answer> for Reply {
    fn from(answer: Answer) -> Self {
        Self { answer, is_gone: false, retry_after_s: None }
    }
}

/// Calls addresses.
pub struct Caller {
    http: reqwest::Client,
    reach: Reach,
}

impl Caller {
    /// A client on the TLS that everything here uses.
    ///
    /// # Errors
    /// Whatever the client reports.
    pub fn new(reach: Reach) -> Result<Self, reqwest::Error> {
        // A proxy would look names up itself.
        let http = outbound::client(ANSWER_MAX).no_proxy().dns_resolver(reach).build()?;
        Ok(Self { http, reach })
    }

    /// Sends one notice. The body of the answer is not read.
    pub async fn call(&self, notice: &Notice) -> Answer {
        self.exchange(notice).await.answer
    }

    /// As [`Caller::call`], with what the receiver asks of later calls.
    #[doc(hidden)]
    pub async fn exchange(&self, notice: &Notice) -> Reply {
        // What the operator allows may have changed since it was registered.
        let url = match self.reach.parse(&notice.url) {
            Ok(url) => url,
            Err(error) => return Answer::Never(format!("the URL is not allowed: {error}")).into(),
        };
        let (id, timestamp) = (notice.id.to_string(), notice.at.to_string());
        let signature = notice.secret.sign(&id, &timestamp, notice.body.as_bytes());
        let request = self
            .http
            .post(url)
            .header(CONTENT_TYPE, "application/json")
            .header("webhook-id", id)
            .header("webhook-timestamp", timestamp)
            .header("webhook-signature", signature)
            .body(notice.body.clone());
        let response = match request.send().await {
            Ok(response) => response,
            Err(error) => return Answer::Later(problem(error)).into(),
        };
        let is_gone = response.status() == StatusCode::GONE;
        let answer = match response.status() {
            status if status.is_success() => Answer::Taken,
            StatusCode::GONE => Answer::Never("the receiver answered 410".into()),
            status => Answer::Later(format!("the receiver answered {}", status.as_u16())),
        };
        let retry_after_s = outbound::retry_after_s(response.headers(), notice.at);
        Reply { answer, is_gone, retry_after_s }
    }
}

/// What happened, without the address, which may have a secret in it.
fn problem(error: reqwest::Error) -> String {
    if error.is_timeout() {
        return "the receiver timed out".into();
    }
    let error = error.without_url();
    let mut cause: &dyn std::error::Error = &error;
    while let Some(inner) = cause.source() {
        cause = inner;
        // What TLS says of a certificate has names in it.
        if let Some(error) = cause.downcast_ref::<std::io::Error>() {
            return format!("no response: {}", error.kind());
        }
    }
    format!("no response: {cause}")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Message, secret and signature of the standard's own libraries: `standardwebhooks` 1.4.2 for Python,
    /// `Webhook.sign`.
    #[test]
    fn signatures_are_those_of_the_standard() {
        let secret = Secret::new(std::array::from_fn(|index| index as u8));
        assert_eq!(secret.to_text(), "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=");
        let signed = secret.sign("msg_1", "1614265330", br#"{"test": 2432232314}"#);
        assert_eq!(signed, "v1,GWvjEzx3AphU7wha3hNZPXJnymF9Fg+ZdvPQqWPOjZ0=");
        let again = Secret::parse(&secret.to_text()).unwrap();
        assert_eq!(again.sign("msg_1", "1614265330", br#"{"test": 2432232314}"#), signed);
        for none in ["", "whsec_", "whsec_AAEC", "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="] {
            assert!(Secret::parse(none).is_none(), "{none:?}");
        }
    }
}
