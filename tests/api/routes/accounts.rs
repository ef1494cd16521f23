//! Requests about wrapped keys, links and recovery.

use serde_json::json;

use super::world::{Caller, World, send};
use crate::api::{
    sessions::sign_in,
    support::{Answer, Call, Member},
};

pub fn has(path: &str) -> bool {
    let starts = [
        "enrollments",
        "setup",
        "recoveries",
        "wrapped-key",
        "account-links",
        "sessions/current/key",
        "passkey-challenges",
        "dual-control",
        "approval-requests",
    ];
    starts.iter().any(|start| path.starts_with(&format!("/api/v1/{start}")))
}

pub async fn request(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let (server, new) = (&world.server, Member::new());
    let (method, path) = route.split_once(' ').unwrap();
    let new_key = |code: &str| json!({ "code": code, "public_key": new.public_base64() });
    let (body, by) = match path {
        "/api/v1/enrollments" => (new_key(&world.invitation("pilot").await.0), Some(&new)),
        "/api/v1/recoveries" | "/api/v1/sessions/current/key" => (new_key("unknown"), Some(&new)),
        "/api/v1/setup" => {
            (crate::api::setup::answers(&world.invitation("pilot").await.0, &new), Some(&new))
        }
        "/api/v1/wrapped-key-lookups" => (json!({ "code": "unknown" }), None),
        "/api/v1/account-links" => (json!({ "email": "ann@example.org" }), None),
        "/api/v1/passkey-challenges" => (json!({}), None),
        "/api/v1/approval-requests/{id}/signatures" => {
            (json!({ "signature": "AAAA" }), caller.key.as_ref())
        }
        _ if target == "by session" => (json!({ "ciphertext": "AAAA" }), None),
        _ => (json!({ "ciphertext": "AAAA" }), caller.key.as_ref()),
    };
    let mut call =
        Call::new(server, method.parse().unwrap(), path.replace("{id}", &"0".repeat(64)));
    if method == "POST" {
        call = call.json(&body);
    }
    if let Some(key) = &caller.key
        && (target == "by session" || path.contains("sessions"))
    {
        let browser = sign_in(server, key).await;
        call = call.header("cookie", browser.cookie()).header("x-csrf-token", &browser.csrf);
    }
    send(call, by).await
}
