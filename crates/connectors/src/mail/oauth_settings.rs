//! The `[oauth]` table of the mail settings.

use std::path::{Path, PathBuf};

use attestry_platform::settings::{self, SettingsFault};
use reqwest::Url;
use serde::Deserialize;
use zeroize::Zeroizing;

use super::settings::is_here;

const GOOGLE_SCOPE: &str = "https://mail.google.com/";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OAuthTable {
    token_url: Option<String>,
    scope: Option<String>,
    client_id: Option<String>,
    client_secret_file: Option<PathBuf>,
    refresh_token_file: Option<PathBuf>,
    service_account_file: Option<PathBuf>,
}

/// How to get access tokens for a mailbox.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct OAuthSettings {
    pub mailbox: String,
    pub token_url: Url,
    pub scope: Option<String>,
    pub grant: Grant,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Grant {
    /// RFC 6749 §4.4, as Microsoft 365 uses it.
    ClientCredentials { id: String, secret: Zeroizing<String> },
    /// RFC 6749 §6.
    RefreshToken { id: String, secret: Option<Zeroizing<String>>, token: Zeroizing<String> },
    /// RFC 7523, as Google Workspace uses it. `key` is an RSA key in PKCS #1.
    ServiceAccount { email: String, key: Zeroizing<Vec<u8>> },
}

/// The members that are used of the JSON key that Google issues.
#[derive(Deserialize)]
struct ServiceAccountKey {
    client_email: String,
    private_key: String,
    token_uri: String,
}

pub(super) fn invalid(path: &Path, reason: &str) -> SettingsFault {
    SettingsFault::Malformed {
        path: path.to_owned(),
        source: Box::new(serde::de::Error::custom(reason)),
    }
}

impl OAuthTable {
    /// Reads the secrets that it names. `path` is the settings file.
    pub(super) fn read(self, path: &Path, mailbox: String) -> Result<OAuthSettings, SettingsFault> {
        let secret = |file: Option<PathBuf>, what: &'static str| {
            let text =
                file.map(|it| settings::secret(&settings::beside(path, &it), what)).transpose()?;
            Ok::<_, SettingsFault>(text.map(|it| Zeroizing::new(it.trim().to_owned())))
        };
        let client_secret = secret(self.client_secret_file, "the client secret")?;
        let refresh_token = secret(self.refresh_token_file, "the refresh token")?;
        let account = secret(self.service_account_file, "the service account's key")?;
        let mut scope = self.scope;
        let mut token_url = self.token_url;
        let grant = match (account, self.client_id, client_secret, refresh_token) {
            (Some(json), None, None, None) => {
                let (grant, url) = service_account(&json).ok_or_else(|| {
                    invalid(
                        path,
                        "service_account_file must be the JSON key of a Google service account",
                    )
                })?;
                token_url.get_or_insert(url);
                scope.get_or_insert_with(|| GOOGLE_SCOPE.to_owned());
                grant
            }
            (None, Some(id), secret, Some(token)) => Grant::RefreshToken { id, secret, token },
            (None, Some(id), Some(secret), None) if scope.is_some() => {
                Grant::ClientCredentials { id, secret }
            }
            _ => {
                let reason = "[oauth] needs one of these: client_id, client_secret_file and scope (Microsoft 365); \
                              service_account_file alone (Google Workspace); or client_id and refresh_token_file";
                return Err(invalid(path, reason));
            }
        };
        let token_url = token_url
            .and_then(|it| Url::parse(it.trim()).ok())
            .filter(|url| url.scheme() == "https" || url.scheme() == "http" && is_local(url));
        let token_url = token_url
            .ok_or_else(|| invalid(path, "[oauth] needs a token_url that begins with https://"))?;
        Ok(OAuthSettings { mailbox, token_url, scope, grant })
    }
}

pub(super) fn is_local(url: &Url) -> bool {
    url.host_str().is_some_and(|host| is_here(host.trim_matches(['[', ']'])))
}

/// The grant of a JSON key, and its token endpoint.
fn service_account(json: &str) -> Option<(Grant, String)> {
    let account: ServiceAccountKey = serde_json::from_str(json).ok()?;
    let pem = Zeroizing::new(account.private_key);
    let (_, document) = pkcs8::SecretDocument::from_pem(&pem).ok()?;
    let info: pkcs8::PrivateKeyInfoRef<'_> = document.decode_msg().ok()?;
    let key = Zeroizing::new(info.private_key.as_bytes().to_vec());
    Some((Grant::ServiceAccount { email: account.client_email, key }, account.token_uri))
}
