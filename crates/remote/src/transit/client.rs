//! Requests about one key of a Transit engine.

use std::{path::PathBuf, time::Duration};

use attestry_platform::{outbound, settings};
use reqwest::{Client, StatusCode, header::HeaderValue};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;
use zeroize::Zeroizing;

use crate::{
    RemoteError,
    endpoint::{Endpoint, is_printable},
};

const ANSWER_MAX: Duration = Duration::from_secs(10);
/// The description of a key lists all its versions.
const ANSWER_BYTES_MAX: usize = 8 << 20;
/// Pauses before a request is repeated. That is harmless for each, a rotation included.
const PAUSES: [Duration; 2] = [Duration::from_millis(100), Duration::from_millis(400)];

/// Where the token comes from.
#[non_exhaustive]
pub enum Token {
    /// A file, which is read for each request, because an agent may replace it.
    File(PathBuf),
    /// The token itself.
    Value(Zeroizing<String>),
}

impl Token {
    fn header(&self) -> Result<HeaderValue, RemoteError> {
        let token = match self {
            Self::File(file) => settings::secret(file, "the key service's token")
                .map_err(|fault| RemoteError::Unsuitable(fault.to_string()))?,
            Self::Value(token) => token.clone(),
        };
        let mut header = header_value("the key service's token", token.trim())?;
        header.set_sensitive(true);
        Ok(header)
    }
}

fn header_value(what: &str, value: &str) -> Result<HeaderValue, RemoteError> {
    let header =
        HeaderValue::from_str(value).ok().filter(|_| !value.is_empty() && is_printable(value));
    header.ok_or_else(|| {
        RemoteError::Unsuitable(format!("{what} must be one word of ASCII characters"))
    })
}

/// Why a request failed.
pub(super) enum Failure {
    /// Status 400, with the service's reason.
    Rejected(String),
    /// Status 404.
    Missing(RemoteError),
    Other(RemoteError),
}

impl From<RemoteError> for Failure {
    fn from(error: RemoteError) -> Self {
        Self::Other(error)
    }
}

impl From<Failure> for RemoteError {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Rejected(reason) => {
                Self::Unsuitable(format!("the key service rejected a request: {reason}"))
            }
            Failure::Missing(error) | Failure::Other(error) => error,
        }
    }
}

#[derive(Deserialize)]
struct Answer<T> {
    data: T,
}

#[derive(Deserialize)]
struct Errors {
    errors: Vec<String>,
}

pub(super) struct KeyClient {
    /// The key's URL.
    pub url: String,
    /// `MOUNT/keys/NAME`, after the namespace if there is one.
    pub path: String,
    mount_url: String,
    name: String,
    /// The option that named the key, for messages.
    option: &'static str,
    namespace: Option<HeaderValue>,
    token: Token,
    http: Client,
}

impl KeyClient {
    pub fn new(
        option: &'static str,
        endpoint: &Endpoint,
        token: Token,
        namespace: Option<&str>,
    ) -> Result<Self, RemoteError> {
        if endpoint.is_exposed() {
            return Err(RemoteError::Unsuitable(format!(
                "{option} uses plain http beyond this machine, which would expose its secrets; use https"
            )));
        }
        let url = endpoint.url.as_str().trim_end_matches('/');
        let path = endpoint.url.path().trim_end_matches('/').split_once("/v1/").map(|(_, it)| it);
        let key = url.rsplit_once("/keys/").filter(|(_, name)| !name.contains('/'));
        let (Some(path), Some((mount_url, name))) = (path.filter(|it| it.contains("/keys/")), key)
        else {
            let or_directory = if option == super::OPTION { "a directory or " } else { "" };
            return Err(RemoteError::Unsuitable(format!(
                "{option} is invalid: expected {or_directory}https://HOST/v1/MOUNT/keys/NAME"
            )));
        };
        token.header()?;
        Ok(Self {
            url: url.to_owned(),
            path: namespace
                .map_or_else(|| path.to_owned(), |it| format!("{}/{path}", it.trim_matches('/'))),
            mount_url: mount_url.to_owned(),
            name: name.to_owned(),
            option,
            namespace: namespace
                .map(|it| header_value(&format!("{option}-namespace"), it))
                .transpose()?,
            token,
            http: endpoint.client(ANSWER_MAX)?,
        })
    }

    /// The key's description.
    pub async fn read<T: DeserializeOwned>(&self) -> Result<T, Failure> {
        self.data(&self.send(&self.url, None).await?)
    }

    /// Creates the key, of the default type.
    pub async fn create(&self) -> Result<(), Failure> {
        self.send(&self.url, Some(&serde_json::json!({}))).await.map(drop)
    }

    /// The mount's public key for imports.
    pub async fn wrapping_key<T: DeserializeOwned>(&self) -> Result<T, Failure> {
        self.data(&self.send(&format!("{}/wrapping_key", self.mount_url), None).await?)
    }

    /// `encrypt`, `decrypt` or `sign`.
    pub async fn apply<T: DeserializeOwned>(
        &self,
        operation: &str,
        body: &Value,
    ) -> Result<T, Failure> {
        let url = format!("{}/{operation}/{}", self.mount_url, self.name);
        self.data(&self.send(&url, Some(body)).await?)
    }

    /// `rotate`, `config`, `trim` or `import`.
    pub async fn change(&self, operation: &str, body: &Value) -> Result<(), Failure> {
        self.send(&format!("{}/{operation}", self.url), Some(body)).await.map(drop)
    }

    /// The parser's message is dropped, because it can quote a key.
    fn data<T: DeserializeOwned>(&self, body: &[u8]) -> Result<T, Failure> {
        let answer = serde_json::from_slice::<Answer<T>>(body);
        answer.map(|answer| answer.data).map_err(|_| self.not_transit().into())
    }

    pub fn not_transit(&self) -> RemoteError {
        RemoteError::Unsuitable(format!(
            "{} does not answer like a Transit {} key; check {}",
            self.url,
            if self.option == super::OPTION { "encryption" } else { "signing" },
            self.option
        ))
    }

    async fn send(&self, url: &str, body: Option<&Value>) -> Result<Zeroizing<Vec<u8>>, Failure> {
        let mut pauses = PAUSES.into_iter();
        loop {
            let answer = self.send_once(url, body, self.token.header()?).await;
            let (status, reason) = match answer {
                Ok((status, body)) if status.is_success() => return Ok(body),
                Ok((status, body)) => (Some(status), reason(status, &body)),
                Err(error) => {
                    if error.is_timeout() {
                        pauses.by_ref().for_each(drop);
                    }
                    (None, outbound::reasons(&error.without_url()))
                }
            };
            let option = self.option;
            let advice = match status.map(|status| status.as_u16()) {
                Some(400) => return Err(Failure::Rejected(reason)),
                Some(401 | 403) => "check the token and its policy".to_owned(),
                Some(404) => format!("check {option} and {option}-namespace, or create the key"),
                None | Some(412 | 429 | 500..) => match pauses.next() {
                    Some(pause) => {
                        tokio::time::sleep(pause).await;
                        continue;
                    }
                    None => {
                        let reason = format!("the key service at {url} is unavailable: {reason}");
                        return Err(RemoteError::Unreachable(reason).into());
                    }
                },
                Some(_) => format!("check {option}"),
            };
            let reason = format!("the key service refused {url} ({reason}); {advice}");
            let error = RemoteError::Unsuitable(reason);
            return Err(if status == Some(StatusCode::NOT_FOUND) {
                Failure::Missing(error)
            } else {
                error.into()
            });
        }
    }

    async fn send_once(
        &self,
        url: &str,
        body: Option<&Value>,
        token: HeaderValue,
    ) -> Result<(StatusCode, Zeroizing<Vec<u8>>), reqwest::Error> {
        let request = match body {
            Some(body) => self.http.post(url).json(body),
            None => self.http.get(url),
        };
        // A proxy in front of Vault may require the second header.
        let mut request = request.header("x-vault-token", token).header("x-vault-request", "true");
        if let Some(namespace) = &self.namespace {
            request = request.header("x-vault-namespace", namespace.clone());
        }
        let answer = request.send().await?;
        let status = answer.status();
        Ok((
            status,
            Zeroizing::new(outbound::body(answer, ANSWER_BYTES_MAX).await?.unwrap_or_default()),
        ))
    }
}

/// The status and the service's messages, on one line.
fn reason(status: StatusCode, body: &[u8]) -> String {
    let errors = serde_json::from_slice::<Errors>(body).map(|it| it.errors).unwrap_or_default();
    let text = format!("{status} {}", errors.join("; "));
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
