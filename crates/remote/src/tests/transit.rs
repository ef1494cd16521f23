use std::sync::Arc;

use attestry_platform::clock::SystemClock;
use axum::{Json, Router, http::HeaderMap, routing};
use serde_json::json;
use zeroize::Zeroizing;

use crate::{RemoteError, Token, Transit, TransitSettings};

/// Sends no request.
fn transit(url: &str, token: &str, namespace: Option<&str>) -> Result<Transit, RemoteError> {
    let token = Token::Value(Zeroizing::new(token.to_owned()));
    let settings = TransitSettings { url, token, ca_file: None, namespace, trim_delay_days: 0 };
    Transit::new(settings, Arc::new(SystemClock))
}

#[test]
fn unsafe_or_malformed_settings_are_refused_without_their_secrets() {
    let good = "http://127.0.0.1:1/v1/team/transit/keys/root";
    for (url, token, says) in [
        ("http://vault.invalid/v1/transit/keys/root", "hunter2", "plain http"),
        ("http://127.0.0.1:1/v1/transit", "hunter2", "MOUNT/keys/NAME"),
        ("http://127.0.0.1:1/transit/keys/root", "hunter2", "MOUNT/keys/NAME"),
        ("http://127.0.0.1:1/v1/transit/keys/root/config", "hunter2", "MOUNT/keys/NAME"),
        ("http://127.0.0.1:1/v1/transit/keys/root?token=hunter2", "hunter2", "a query"),
        ("s3://bucket/keys", "hunter2", "https://"),
        (good, "hunter2\nmore", "one word"),
        (good, "", "one word"),
    ] {
        let said = transit(url, token, None).err().unwrap().to_string();
        assert!(said.contains(says) && !said.contains("hunter2"), "{url}: {said}");
    }
    assert_eq!(transit(good, "hunter2", None).unwrap().path(), "team/transit/keys/root");
}

#[tokio::test]
async fn the_namespace_is_sent_and_a_server_that_ignores_associated_data_is_refused() {
    let answer = |headers: HeaderMap| async move {
        assert_eq!(headers["x-vault-namespace"], "lab/legal");
        assert_eq!(headers["x-vault-token"], "token");
        Json(json!({ "data": {
            "type": "aes256-gcm96", "keys": { "1": 0 }, "latest_version": 1,
            "min_available_version": 0, "min_decryption_version": 1, "min_encryption_version": 0,
            "derived": false, "exportable": false, "allow_plaintext_backup": false,
            "ciphertext": "vault:v1:AAAA", "plaintext": "AAAA",
        }}))
    };
    let url = super::serve(Router::new().fallback(routing::any(answer))).await;
    let key = transit(&format!("{url}/v1/transit/keys/root"), "token", Some("lab/legal")).unwrap();
    let said = key.check().await.unwrap_err().to_string();
    assert!(said.contains("ignores associated data"), "{said}");
}
