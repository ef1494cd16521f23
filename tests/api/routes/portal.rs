//! Requests of members about service accounts, and about a draft for the caller who is a contractor.

use attestry_proof::hash::Hash;
use serde_json::json;

use super::world::{Caller, World, send};
use crate::api::{
    portal::{Portal, content},
    sessions::sign_in,
    support::{Answer, Call, new_id},
};

pub fn has(path: &str) -> bool {
    path.contains("/service-accounts")
        || ["/api/v1/contractors", "/api/v1/draft", "/drafts/"]
            .iter()
            .any(|it| path.starts_with(it))
}

pub async fn request(world: &World, route: &str, caller: &Caller) -> Option<Answer> {
    let (method, path) = route.split_once(' ').unwrap();
    let portal = Portal::new(&world.server, "routes", &["create"]).await;
    let mut path = path.replace("{name}", "pilot").replace("{account}", "routes");
    if path.contains("{id}") {
        let job = new_id().to_string();
        let id = portal.prepare(&job, "contractor@example.org").await;
        let file = Hash::of(&content(&job)).to_hex();
        path = path.replace("{id}", &id.to_string()).replace("{sha256}", &file) + "?purpose=legal";
    }
    let mut call = Call::new(&world.server, method.parse().unwrap(), path.as_str());
    if method == "PUT" {
        call = call.json(&json!({ "scopes": ["read"] }));
    }
    if path.starts_with("/api/") {
        return send(call, caller.key.as_ref()).await;
    }
    let mut form = String::new();
    if let Some(key) = &caller.key {
        let browser = sign_in(&world.server, key).await;
        form = format!("csrf_token={}", browser.csrf);
        call = call.header("cookie", browser.cookie());
    }
    if method == "POST" {
        call = call.header("content-type", "application/x-www-form-urlencoded").body(form);
    }
    send(call, None).await
}
