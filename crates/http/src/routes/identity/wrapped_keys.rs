//! Signing keys that a browser encrypted under a passkey or a passphrase, and how it gets them back.

use std::{net::SocketAddr, time::Duration};

use attestry_api::problem::Problem;
use attestry_proof::hash::Hash;
use attestry_service::{
    ServiceError,
    identity::{
        members::PROFILE_TEXT_BYTES_MAX,
        passkeys::{Assertion, PasskeyPublicKey, RelyingParty},
        unlocking::Slot,
        wrapped_keys::{NewWrappedKey, WrappedKey},
    },
};
use attestry_store::identity::sessions::SessionRecord;
use axum::{
    Extension, Json,
    body::Bytes,
    extract::{ConnectInfo, Path, State},
    http::{HeaderName, HeaderValue, StatusCode, header},
    response::{IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    open::SignsIn,
    routes::{
        legal::notices::too_many, registration::statements::json_body, transparency::log::digest,
    },
};

const NO_STORE: (HeaderName, HeaderValue) =
    (header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
/// A request for a link takes at least this long, so that its duration does not reveal a member's address.
const LINK_REQUEST_MIN: Duration = Duration::from_millis(300);

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(add, list))
        .routes(routes!(remove))
        .routes(routes!(challenge))
        .routes(routes!(look_up))
        .routes(routes!(send_link))
}

/// An encrypted signing key.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct WrappedKeyRequest {
    /// The encrypted key, in base64; at most 1,024 characters.
    ciphertext: String,
    /// For a passkey, the secret that releases the ciphertext: 32 bytes, hex. Omit it for a passphrase.
    #[serde(default)]
    passkey_secret: Option<String>,
    /// For a passkey, its public key as a JSON Web Key: ES256, EdDSA or RS256. The ciphertext is then released only
    /// with an assertion.
    #[serde(default)]
    #[schema(value_type = Option<Object>)]
    passkey_public_key: Option<PasskeyPublicKey>,
}

impl WrappedKeyRequest {
    pub(super) fn parse(self) -> Result<NewWrappedKey, Problem> {
        let passkey_secret = self.passkey_secret.as_deref().map(secret).transpose()?;
        Ok(NewWrappedKey {
            ciphertext: self.ciphertext,
            passkey_secret,
            passkey_public_key: self.passkey_public_key,
        })
    }
}

fn secret(text: &str) -> Result<Hash, Problem> {
    Hash::from_hex(text)
        .ok_or_else(|| Problem::malformed("passkey_secret must be 32 bytes in lowercase hex"))
}

/// A stored, encrypted signing key.
#[derive(Serialize, ToSchema)]
struct WrappedKeyInfo {
    /// Its ID, hex.
    id: String,
    /// `passkey` or `passphrase`.
    method: String,
    /// The encrypted key, in base64.
    ciphertext: String,
    /// Unix seconds.
    created_at: i64,
    /// Whether it is released only with a WebAuthn assertion.
    is_verified: bool,
}

impl From<WrappedKey> for WrappedKeyInfo {
    fn from(key: WrappedKey) -> Self {
        let method = if key.is_passkey { "passkey" } else { "passphrase" };
        let (id, method) = (key.id.to_hex(), method.to_owned());
        Self {
            id,
            method,
            is_verified: key.is_verified(),
            ciphertext: key.ciphertext,
            created_at: key.created_at,
        }
    }
}

/// A stolen session must not be able to lock the member out.
fn require_token(session: Option<&SessionRecord>) -> Result<(), Problem> {
    if session.is_none() {
        return Ok(());
    }
    let reason = "changing sign-in methods requires a token signed by your key".to_owned();
    Err(ServiceError::Unauthenticated { reason }.into())
}

/// Add a passkey to your key, or set its passphrase.
#[utoipa::path(
    post, path = "/api/v1/wrapped-keys", operation_id = "add_wrapped_key", tag = "Keys", request_body = WrappedKeyRequest,
    responses(
        (status = 201, body = WrappedKeyInfo, description = "Stored; a passphrase replaces the previous one"),
        (status = 400, body = Problem, description = "Malformed, or the key already has ten"),
        (status = 401, body = Problem, description = "Missing or invalid token; a session is not enough"),
    ),
    security(("request-token" = []))
)]
async fn add(State(app): App, body: SignedBody) -> Result<Response, Problem> {
    require_token(body.session.as_ref())?;
    let request: WrappedKeyRequest = json_body(&body.bytes)?;
    let wrapped = request.parse()?;
    let stored = app.service.identity.add_wrapped_key(&body.key, &wrapped).await?;
    Ok((StatusCode::CREATED, [NO_STORE], Json(WrappedKeyInfo::from(stored))).into_response())
}

/// List the encrypted copies of your key.
#[utoipa::path(
    get, path = "/api/v1/wrapped-keys", operation_id = "list_wrapped_keys", tag = "Keys",
    responses(
        (status = 200, body = Vec<WrappedKeyInfo>, description = "Oldest first"),
        (status = 401, body = Problem, description = "Missing or invalid token or session"),
    ),
    security(("request-token" = []), ("session" = []))
)]
async fn list(State(app): App, caller: Caller) -> Result<Response, Problem> {
    let stored = app.service.identity.wrapped_keys(&caller.key).await?;
    let listed: Vec<WrappedKeyInfo> = stored.into_iter().map(WrappedKeyInfo::from).collect();
    Ok(([NO_STORE], Json(listed)).into_response())
}

/// Remove a passkey or the passphrase from your key.
#[utoipa::path(
    delete, path = "/api/v1/wrapped-keys/{id}", operation_id = "remove_wrapped_key", tag = "Keys",
    params(("id" = String, Path, description = "ID of the wrapped key, hex")),
    responses(
        (status = 204, description = "Removed"),
        (status = 401, body = Problem, description = "Missing or invalid token; a session is not enough"),
        (status = 404, body = Problem, description = "Your key has no wrapped copy with this ID"),
    ),
    security(("request-token" = []))
)]
async fn remove(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<StatusCode, Problem> {
    require_token(caller.session.as_ref())?;
    app.service.identity.remove_wrapped_key(&caller.key, digest(&id)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Passkeys belong to the host of the public URL. On a loopback address, the pages switch to `localhost`.
fn relying_party(base_url: &str) -> Result<RelyingParty, Problem> {
    // Browsers report the host as this parser writes it: in lower case, and an international name in Punycode.
    let url = Url::parse(base_url).ok();
    let parts = url.as_ref().and_then(|url| Some((url.scheme(), url.host_str()?, url.port())));
    let (scheme, host, port) =
        parts.ok_or_else(|| Problem::not_found("this service has no public URL"))?;
    let is_loopback = scheme == "http" && ["127.0.0.1", "[::1]"].contains(&host);
    let id = if is_loopback { "localhost" } else { host }.to_owned();
    let origin = match port {
        None => format!("{scheme}://{id}"),
        Some(port) => format!("{scheme}://{id}:{port}"),
    };
    Ok(RelyingParty { origin, id })
}

/// A challenge for `navigator.credentials.get`.
#[derive(Serialize, ToSchema)]
struct PasskeyChallenge {
    /// Unpadded base64url. It works once, for five minutes.
    challenge: String,
}

/// Get a challenge for a passkey to sign.
#[utoipa::path(
    post, path = "/api/v1/passkey-challenges", operation_id = "create_passkey_challenge", tag = "Sessions",
    responses((status = 201, body = PasskeyChallenge, description = "A new challenge"))
)]
async fn challenge(State(app): App, _: SignsIn) -> Result<Response, Problem> {
    let challenge = app.service.identity.passkey_challenge(&relying_party(&app.base_url)?).await?;
    Ok((StatusCode::CREATED, [NO_STORE], Json(PasskeyChallenge { challenge })).into_response())
}

/// A WebAuthn assertion. Each member is in base64.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct PasskeyAssertion {
    /// `clientDataJSON`.
    client_data_json: String,
    /// `authenticatorData`.
    authenticator_data: String,
    /// `signature`.
    signature: String,
}

impl PasskeyAssertion {
    fn parse(self) -> Result<Assertion, Problem> {
        let decode = |text: String| {
            STANDARD
                .decode(text)
                .map_err(|_| Problem::malformed("the members of an assertion must be in base64"))
        };
        Ok(Assertion {
            client_data_json: decode(self.client_data_json)?,
            authenticator_data: decode(self.authenticator_data)?,
            signature: decode(self.signature)?,
        })
    }
}

/// What releases a wrapped key: a passkey's secret with its assertion, or a code.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct WrappedKeyLookup {
    /// The secret that a passkey yields: 32 bytes, hex.
    #[serde(default)]
    passkey_secret: Option<String>,
    /// The passkey's answer to a challenge. Only a passkey whose public key is not known yet works without it.
    #[serde(default)]
    assertion: Option<PasskeyAssertion>,
    /// The code of a link that was sent by e-mail. This request spends it.
    #[serde(default)]
    code: Option<String>,
}

/// A wrapped key that was released.
#[derive(Serialize, ToSchema)]
struct WrappedKeyFound {
    /// The encrypted key.
    wrapped_key: WrappedKeyInfo,
    /// Whether it cannot sign in yet, because it waits for approval to replace a lost key.
    awaits_approval: bool,
    /// Your keys in other programs that the same passkey or address releases.
    others: Vec<WrappedKeyInfo>,
    /// What to send with a ciphertext in order to store another key under this passkey; absent if it has 32.
    #[serde(skip_serializing_if = "Option::is_none")]
    free_slot: Option<PasskeySlot>,
}

/// Where a passkey can store another key.
#[derive(Serialize, ToSchema)]
pub(super) struct PasskeySlot {
    /// 32 bytes, hex.
    passkey_secret: String,
    /// The passkey's public key, as a JSON Web Key.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Object>)]
    passkey_public_key: Option<PasskeyPublicKey>,
}

impl From<Slot> for PasskeySlot {
    fn from(slot: Slot) -> Self {
        Self { passkey_secret: slot.secret.to_hex(), passkey_public_key: slot.public_key }
    }
}

/// Get your encrypted key in order to sign in.
#[utoipa::path(
    post, path = "/api/v1/wrapped-key-lookups", operation_id = "look_up_wrapped_key", tag = "Sessions", request_body = WrappedKeyLookup,
    responses(
        (status = 200, body = WrappedKeyFound, description = "The encrypted key"),
        (status = 401, body = Problem, description = "The assertion is missing, or has another challenge, origin or key"),
        (status = 404, body = Problem, description = "Unknown passkey, or the link was used or has expired"),
    )
)]
async fn look_up(State(app): App, _: SignsIn, body: Bytes) -> Result<Response, Problem> {
    let request: WrappedKeyLookup = json_body(&body)?;
    let released = match (request.passkey_secret, request.code) {
        (Some(text), None) => {
            let party = relying_party(&app.base_url)?;
            let assertion = request.assertion.map(PasskeyAssertion::parse).transpose()?;
            let assertion = assertion.as_ref().map(|assertion| (&party, assertion));
            app.service.identity.keys_for_passkey(secret(&text)?, assertion).await?
        }
        (None, Some(code)) => app.service.identity.keys_for_link(&code).await?,
        _ => return Err(Problem::malformed("give either passkey_secret or code")),
    };
    let found = WrappedKeyFound {
        wrapped_key: released.key.into(),
        awaits_approval: released.awaits_approval,
        others: released.others.into_iter().map(Into::into).collect(),
        free_slot: released.free_slot.map(Into::into),
    };
    Ok(([NO_STORE], Json(found)).into_response())
}

/// Where to send a link.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct AccountLinkRequest {
    /// The member's e-mail address.
    email: String,
}

/// Request an e-mail with a link to sign in by passphrase, or to replace a lost key.
#[utoipa::path(
    post, path = "/api/v1/account-links", operation_id = "send_account_link", tag = "Sessions", request_body = AccountLinkRequest,
    responses(
        (status = 202, description = "The same for every address. A member gets at most five links an hour"),
        (status = 404, body = Problem, description = "This service does not send e-mail"),
        (status = 429, body = Problem, description = "Too many requests"),
    )
)]
async fn send_link(
    State(app): App,
    _: SignsIn,
    peer: Option<Extension<ConnectInfo<SocketAddr>>>,
    body: Bytes,
) -> Result<StatusCode, Problem> {
    if !app.service.notifications.can_send() {
        let detail = "this service does not send e-mail; ask an administrator for a recovery link";
        return Err(Problem::not_found(detail));
    }
    let peer = peer.map(|Extension(ConnectInfo(address))| address.ip());
    app.admit_account_link(peer).await.map_err(too_many)?;
    let request: AccountLinkRequest = json_body(&body)?;
    let email = request.email.trim();
    if !email.contains('@') || email.len() > PROFILE_TEXT_BYTES_MAX {
        return Err(Problem::malformed("enter an e-mail address, such as name@example.com"));
    }
    let earliest = tokio::time::Instant::now() + LINK_REQUEST_MIN;
    app.service.notifications.send_account_links(email).await?;
    tokio::time::sleep_until(earliest).await;
    Ok(StatusCode::ACCEPTED)
}

#[cfg(test)]
mod tests {
    use super::relying_party;

    #[test]
    fn the_relying_party_is_written_as_a_browser_reports_it() {
        for (public_url, origin, id) in [
            ("https://Log.Example.com:443/work", "https://log.example.com", "log.example.com"),
            (
                "https://bücher.example:8443",
                "https://xn--bcher-kva.example:8443",
                "xn--bcher-kva.example",
            ),
            (
                "https://xn--bcher-kva.example",
                "https://xn--bcher-kva.example",
                "xn--bcher-kva.example",
            ),
            ("http://127.0.0.1:8080", "http://localhost:8080", "localhost"),
            ("http://[::1]:80", "http://localhost", "localhost"),
        ] {
            let party = relying_party(public_url).expect(public_url);
            assert_eq!((party.origin.as_str(), party.id.as_str()), (origin, id));
        }
        assert!(relying_party("log.example.com").is_err());
    }
}
