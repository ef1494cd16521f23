//! One Transit key in memory, for faults on demand. `transit.rs` starts a real server.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, MutexGuard},
};

use axum::{
    Json, Router,
    http::{HeaderMap, StatusCode, Uri},
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use serde_json::{Value, json};

pub struct State {
    pub is_sealed: bool,
    pub revoked_tokens: BTreeSet<String>,
    /// The oldest version that is not trimmed, and the latest.
    pub versions: (u64, u64),
    /// The version and the request behind each ciphertext.
    encrypted: BTreeMap<String, (u64, Value)>,
}

pub struct FakeTransit {
    state: Arc<Mutex<State>>,
    pub key_url: String,
    _stop: tokio::sync::oneshot::Sender<()>,
}

impl FakeTransit {
    pub fn start() -> Self {
        let (revoked_tokens, encrypted) = Default::default();
        let state = Arc::new(Mutex::new(State {
            is_sealed: false,
            revoked_tokens,
            versions: (1, 1),
            encrypted,
        }));
        let shared = Arc::clone(&state);
        let handle = move |uri: Uri, headers: HeaderMap, body: Bytes| async move {
            let (token, body) =
                (headers["x-vault-token"].to_str().unwrap(), serde_json::from_slice(&body));
            shared.lock().unwrap().answer(uri.path(), token, body.unwrap_or_default())
        };
        let (url, _stop) = super::serve_in_background(Router::new().fallback(handle));
        Self { state, key_url: format!("{url}/v1/transit/keys/root"), _stop }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }
}

impl State {
    fn answer(&mut self, path: &str, token: &str, request: Value) -> Response {
        let refuse =
            |status, reason: &str| (status, Json(json!({ "errors": [reason] }))).into_response();
        if self.is_sealed {
            return refuse(StatusCode::SERVICE_UNAVAILABLE, "Vault is sealed");
        }
        if self.revoked_tokens.contains(token) {
            return refuse(StatusCode::FORBIDDEN, "permission denied");
        }
        match self.apply(path.trim_start_matches("/v1/transit/"), request) {
            Some(data) => Json(json!({ "data": data })).into_response(),
            None => refuse(StatusCode::BAD_REQUEST, "invalid request"),
        }
    }

    fn apply(&mut self, operation: &str, request: Value) -> Option<Value> {
        let (oldest, latest) = self.versions;
        match operation {
            "encrypt/root" => {
                let version =
                    request["key_version"].as_u64().filter(|it| (oldest..=latest).contains(it))?;
                let ciphertext = format!("vault:v{version}:{}", self.encrypted.len());
                self.encrypted.insert(ciphertext.clone(), (version, request));
                return Some(json!({ "ciphertext": ciphertext }));
            }
            "decrypt/root" => {
                let (version, sent) = self.encrypted.get(request["ciphertext"].as_str()?)?;
                let opens =
                    *version >= oldest && sent["associated_data"] == request["associated_data"];
                return opens.then(|| json!({ "plaintext": sent["plaintext"] }));
            }
            "keys/root/rotate" => self.versions.1 += 1,
            "keys/root/trim" => {
                self.versions.0 = oldest.max(request["min_available_version"].as_u64()?)
            }
            _ => {}
        }
        let keys: BTreeMap<String, u64> = (oldest..=latest).map(|it| (it.to_string(), 0)).collect();
        Some(json!({
            "type": "aes256-gcm96", "keys": keys, "latest_version": latest,
            "min_available_version": oldest, "min_decryption_version": oldest, "min_encryption_version": 0,
            "derived": false, "exportable": false, "allow_plaintext_backup": false,
        }))
    }
}
