//! A provider's errors reach the user and the operator, and the operator decides about further audiences.

use std::{fs::File, sync::Arc};

use attestry::http::oidc::{Oidc, Wish};
use axum::http::StatusCode;
use chrono::Utc;
use reqwest::Url;
use serde_json::json;

use super::{
    REFUSED,
    driver::{Driver, parameter},
    issuer::{CLIENT, Issuer, RsaKey},
    settings,
};
use crate::api::support::Server;

#[tokio::test]
async fn the_providers_error_is_shown_and_its_description_logged() {
    let issuer = Issuer::start().await;
    let server = Server::with_oidc(settings(&issuer.url, CLIENT, None)).await;
    // With only one subscriber, `tracing` would disable an event that another test's thread reaches first.
    let _second = tracing::Dispatch::new(tracing::subscriber::NoSubscriber::default());
    // The test's runtime has one thread, so the service logs here.
    let file = tempfile::NamedTempFile::new().unwrap();
    let writer = Arc::new(File::create(file.path()).unwrap());
    let log = tracing_subscriber::fmt().with_ansi(false).with_writer(writer).finish();
    let _logging = tracing::subscriber::set_default(log);
    let expired = json!({ "error": "invalid_client", "error_description": "secret\r\nexpired" });
    issuer.answer(StatusCode::UNAUTHORIZED, expired);
    for (query, code, description) in [
        ("error=invalid_scope&error_description=no%0Agroups", "invalid_scope", "no groups"),
        ("code=any", "invalid_client", "secret  expired"),
    ] {
        let mut driver = Driver::new();
        let start = driver.begin(&format!("{}/api/v1/oidc/login", server.url)).await;
        let state = parameter(&start, "state");
        let back = format!("{}/api/v1/oidc/callback?{query}&state={state}", server.url);
        let problem = driver.get(&back).await.refused(REFUSED);
        let detail = problem["detail"].as_str().unwrap();
        assert!(detail.contains(code) && !detail.contains(description), "{detail}");
        let logged = std::fs::read_to_string(file.path()).unwrap();
        let has_both = |line: &str| line.contains(code) && line.contains(description);
        assert!(logged.lines().any(has_both), "{logged}");
    }
}

#[tokio::test]
async fn further_audiences_count_only_if_the_operator_names_them() {
    let issuer = Issuer::start().await;
    let mut oidc = Oidc::new(settings(&issuer.url, CLIENT, None), "http://127.0.0.1").unwrap();
    oidc.trust_audiences(vec!["project".to_owned()]);
    for (audiences, party, is_accepted) in [
        (json!([CLIENT, "project"]), CLIENT, true),
        (json!([CLIENT, "project"]), "project", false),
        (json!([CLIENT, "project", "other"]), CLIENT, false),
        (json!(["project"]), CLIENT, false),
    ] {
        let now = Utc::now();
        let begun = oidc.begin(Wish::default(), now.timestamp(), || [7; 32]).await.unwrap();
        let start = Url::parse(&begun.url).unwrap();
        let mut claims = issuer.claims(&parameter(&start, "nonce"));
        (claims["aud"], claims["azp"]) = (audiences, json!(party));
        issuer.give(&RsaKey::first().signed(&claims));
        let returned = oidc.returned(&parameter(&start, "state"), &begun.browser, now.timestamp());
        let vouched = oidc.finish(returned.unwrap(), "any".to_owned(), None, now).await;
        assert_eq!(vouched.is_ok(), is_accepted, "{claims}: {vouched:?}");
    }
}
