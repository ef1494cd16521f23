//! Gets and caches the access tokens with which the service signs in to a mail server (XOAUTH2).

use std::time::{Duration, Instant};

use attestry_platform::{
    clock::{Clock as _, SystemClock},
    outbound,
};
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use reqwest::{StatusCode, header::CONTENT_TYPE};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use zeroize::Zeroizing;

use super::oauth_settings::{Grant, OAuthSettings, is_local};

const RESPONSE_WAIT: Duration = Duration::from_secs(20);
const RESPONSE_BYTES_MAX: usize = 64 << 10;
/// A token is replaced this long before it expires.
const EXPIRY_MARGIN: Duration = Duration::from_secs(120);
const ASSERTION_SECONDS: i64 = 600;

/// The current access token. Connections share it, and only one of them asks for the next.
#[derive(Default)]
pub(super) struct TokenCache(Mutex<Option<Issued>>);

struct Issued {
    settings: OAuthSettings,
    access_token: Zeroizing<String>,
    requested_at: Instant,
    usable_for: Duration,
    /// The endpoint's replacement for the configured refresh token.
    refresh_token: Option<Zeroizing<String>>,
}

impl Issued {
    fn is_usable(&self) -> bool {
        self.requested_at.elapsed() < self.usable_for
    }
}

impl TokenCache {
    /// An access token for these settings. The error holds no secret.
    pub(super) async fn get(&self, settings: &OAuthSettings) -> Result<Zeroizing<String>, String> {
        let mut cached = self.0.lock().await;
        let current = cached.as_ref().filter(|it| it.settings == *settings);
        if let Some(issued) = current.filter(|it| it.is_usable()) {
            return Ok(issued.access_token.clone());
        }
        let issued = request(settings, current.and_then(|it| it.refresh_token.clone())).await?;
        Ok(cached.insert(issued).access_token.clone())
    }

    /// Whether the next connection may reuse a token.
    pub(super) async fn has_token(&self) -> bool {
        self.0.lock().await.as_ref().is_some_and(Issued::is_usable)
    }

    /// Makes the next connection ask for a new token.
    pub(super) async fn expire(&self) {
        if let Some(issued) = self.0.lock().await.as_mut() {
            issued.usable_for = Duration::ZERO;
        }
    }
}

async fn request(
    settings: &OAuthSettings,
    refresh_token: Option<Zeroizing<String>>,
) -> Result<Issued, String> {
    let unreachable = |error: reqwest::Error| {
        format!(
            "cannot reach the OAuth token endpoint: {}",
            outbound::reasons(&error.without_url())
        )
    };
    let requested_at = Instant::now();
    let client = outbound::client(RESPONSE_WAIT);
    let client = if is_local(&settings.token_url) { client.no_proxy() } else { client };
    let response = client
        .build()
        .map_err(unreachable)?
        .post(settings.token_url.clone())
        .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
        .body(form(settings, refresh_token.as_ref())?)
        .send()
        .await
        .map_err(unreachable)?;
    let status = response.status();
    let body = outbound::body(response, RESPONSE_BYTES_MAX).await.map_err(unreachable)?;
    let body: Value = serde_json::from_slice(&body.unwrap_or_default()).unwrap_or_default();
    let token = |name: &str| {
        body[name].as_str().filter(|it| !it.is_empty()).map(|it| Zeroizing::new(it.to_owned()))
    };
    let access_token = token("access_token")
        .filter(|_| status.is_success())
        .ok_or_else(|| refusal(status, &body))?;
    // Microsoft's older endpoint sends the number as text.
    let seconds = body["expires_in"].as_u64().or_else(|| body["expires_in"].as_str()?.parse().ok());
    Ok(Issued {
        settings: settings.clone(),
        access_token,
        requested_at,
        usable_for: Duration::from_secs(seconds.unwrap_or(0)).saturating_sub(EXPIRY_MARGIN),
        refresh_token: token("refresh_token").or(refresh_token),
    })
}

/// The URL-encoded body of a token request.
fn form(
    settings: &OAuthSettings,
    newer_refresh_token: Option<&Zeroizing<String>>,
) -> Result<String, String> {
    let scope = settings.scope.as_deref().map(|scope| ("scope", scope));
    let mut encoded = settings.token_url.clone();
    let mut fields = encoded.query_pairs_mut();
    fields.clear();
    match &settings.grant {
        Grant::ClientCredentials { id, secret } => fields
            .append_pair("grant_type", "client_credentials")
            .append_pair("client_id", id)
            .append_pair("client_secret", secret)
            .extend_pairs(scope),
        Grant::RefreshToken { id, secret, token } => fields
            .append_pair("grant_type", "refresh_token")
            .append_pair("client_id", id)
            .append_pair("refresh_token", newer_refresh_token.unwrap_or(token))
            .extend_pairs(secret.as_ref().map(|secret| ("client_secret", secret.as_str())))
            .extend_pairs(scope),
        Grant::ServiceAccount { email, key } => fields
            .append_pair("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer")
            .append_pair("assertion", &assertion(settings, email, key)?),
    };
    Ok(fields.finish().query().unwrap_or_default().to_owned())
}

/// A service account's signed request to act as the mailbox.
fn assertion(settings: &OAuthSettings, account: &str, key: &[u8]) -> Result<String, String> {
    let now = SystemClock.now().timestamp();
    let claims = json!({
        "iss": account,
        "sub": settings.mailbox,
        "aud": settings.token_url.as_str(),
        "scope": settings.scope,
        "iat": now,
        "exp": now + ASSERTION_SECONDS,
    });
    jsonwebtoken::encode(&Header::new(Algorithm::RS256), &claims, &EncodingKey::from_rsa_der(key))
        .map_err(|_| "the service account's key is not a usable RSA key".to_owned())
}

/// Names only known codes, because the rest of the response may repeat the request.
fn refusal(status: StatusCode, body: &Value) -> String {
    let code = body["error"].as_str().unwrap_or_default();
    let advice = match code {
        "invalid_client" => "the client ID or secret is wrong, or the secret has expired",
        "invalid_grant" => {
            "the refresh token or key is revoked, or the mailbox or this machine's clock is wrong"
        }
        "unauthorized_client" | "access_denied" => {
            "the client is unknown, or has no permission for this mailbox"
        }
        "invalid_scope" => "the scope is wrong",
        "invalid_request" => "token_url or the tenant in it is wrong",
        _ => return format!("the OAuth token endpoint answered {status} without an access token"),
    };
    let number =
        body["error_codes"][0].as_u64().map(|it| format!(" (AADSTS{it})")).unwrap_or_default();
    format!("the OAuth token endpoint answered {code}{number}: {advice}")
}
