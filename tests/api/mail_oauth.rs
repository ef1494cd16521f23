//! Signing in to a mail server with OAuth, against a token endpoint and a mail server on loopback.

use std::{
    collections::HashMap,
    fs,
    sync::{Arc, Mutex},
};

use attestry::mail::{Courier, Delivery, Outgoing, settings::MailSettings};
use axum::{Form, Json, Router, http::StatusCode};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::api::support::{MailServer, new_id};

const MAILBOX: &str = "desk@example.com";
const CLIENT: &str = "token_url = 'URL'\nclient_id = 'app'\nclient_secret_file = 'secret'\n";

#[derive(Default)]
struct Endpoint {
    response: Value,
    requests: Vec<HashMap<String, String>>,
}

struct Scene {
    folder: TempDir,
    mail: MailServer,
    url: String,
    endpoint: Arc<Mutex<Endpoint>>,
}

impl Scene {
    async fn start() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mail = MailServer::with(0, &[folder.path().to_str().unwrap(), MAILBOX, "valid"]).await;
        let endpoint = Arc::<Mutex<Endpoint>>::default();
        let shared = Arc::clone(&endpoint);
        let router =
            Router::new().fallback(async move |Form(form): Form<HashMap<String, String>>| {
                let mut endpoint = shared.lock().unwrap();
                endpoint.requests.push(form);
                let status = if endpoint.response["error"].is_null() {
                    StatusCode::OK
                } else {
                    StatusCode::UNAUTHORIZED
                };
                (status, Json(endpoint.response.clone()))
            });
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/token", listener.local_addr().unwrap());
        tokio::spawn(axum::serve(listener, router).into_future());
        let scene = Self { folder, mail, url, endpoint };
        scene.write("secret", "\u{feff}a&b=c+~ \r\n");
        scene.responds(json!({ "access_token": "valid", "expires_in": 3599 }));
        scene
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.folder.path().join(name), text).unwrap();
    }

    fn responds(&self, response: Value) {
        self.endpoint.lock().unwrap().response = response;
    }

    /// One field of every token request so far.
    fn sent(&self, field: &str) -> Vec<String> {
        self.endpoint.lock().unwrap().requests.iter().map(|it| it[field].clone()).collect()
    }

    fn courier(&self, oauth: &str) -> Result<Courier, String> {
        let server = format!(
            "server = '127.0.0.1'\nport = {}\nsecurity = 'starttls'\ntrust_file = 'cert.pem'",
            self.mail.port
        );
        self.write(
            "mail.toml",
            &format!(
                "{server}\nfrom = 'Desk <{MAILBOX}>'\n[oauth]\n{}",
                oauth.replace("URL", &self.url)
            ),
        );
        Courier::from_file(&self.folder.path().join("mail.toml")).map_err(|error| error.to_string())
    }

    /// Sends a message on a new connection.
    async fn send(&mut self, courier: &Courier) -> Result<(), String> {
        let to = "ann@example.org";
        let message = Outgoing {
            id: new_id(),
            at: 0,
            to: to.into(),
            name: None,
            subject: "S".into(),
            body: "B".into(),
        };
        match courier.another().deliver(&message).await {
            Delivery::Taken => assert_eq!(self.mail.message_to(to).await["login"], MAILBOX),
            Delivery::NoServer(problem) => return Err(problem),
            other => panic!("a failed login must leave the message waiting: {other:?}"),
        }
        Ok(())
    }
}

#[tokio::test]
async fn a_client_secret_gets_one_token_for_many_connections_and_recovers_from_refusals() {
    let mut scene = Scene::start().await;
    let mut courier = scene
        .courier(&format!("{CLIENT}scope = 'https://outlook.office365.com/.default'"))
        .unwrap();
    courier.check().await.unwrap();
    scene.send(&courier).await.unwrap();
    assert_eq!(scene.sent("grant_type"), ["client_credentials"]);
    assert_eq!(scene.sent("client_secret"), ["a&b=c+~"]);
    assert_eq!(scene.sent("scope"), ["https://outlook.office365.com/.default"]);

    scene.write("secret", "rotated");
    for (response, says) in [
        (
            json!({ "error": "invalid_client", "error_description": "rotated", "error_codes": [7_000_222] }),
            "AADSTS7000222",
        ),
        (json!("a portal's page"), "without an access token"),
        (json!({ "access_token": "revoked", "expires_in": 3599 }), "rejected the OAuth token (535"),
        (
            json!({ "access_token": "ya29.revoked", "expires_in": 3599 }),
            "rejected the OAuth token;",
        ),
    ] {
        scene.responds(response);
        let problem = scene.send(&courier).await.unwrap_err();
        assert!(problem.contains(says) && !problem.contains("rotated"), "{problem}");
    }
    scene.responds(json!({ "access_token": "valid" }));
    scene.send(&courier).await.unwrap();
    assert_eq!(scene.sent("client_secret").last().unwrap(), "rotated");
    assert!(MailSettings::read(&scene.folder.path().join("mail.toml")).is_err());
    scene.mail.stop().await;
}

#[tokio::test]
async fn a_cached_token_that_was_revoked_is_replaced_without_a_failed_delivery() {
    let mut scene = Scene::start().await;
    let courier = scene.courier(&format!("{CLIENT}scope = 'mail'")).unwrap();
    scene.responds(json!({ "access_token": "revoked", "expires_in": 3599 }));
    scene.send(&courier).await.unwrap_err();
    assert_eq!(scene.sent("scope").len(), 1, "a new token that is rejected is not tried again");

    scene.responds(json!({ "access_token": "valid.once", "expires_in": 3599 }));
    scene.send(&courier).await.unwrap();
    scene.responds(json!({ "access_token": "valid", "expires_in": 3599 }));
    scene.send(&courier).await.unwrap();
    assert_eq!(scene.sent("scope").len(), 3);
    scene.mail.stop().await;
}

#[tokio::test]
async fn a_refresh_token_is_replaced_by_the_one_that_the_endpoint_returns() {
    let mut scene = Scene::start().await;
    scene.write("refresh", "first\n");
    scene.responds(
        json!({ "access_token": "valid", "expires_in": "60", "refresh_token": "second" }),
    );
    let courier = scene.courier(&format!("{CLIENT}refresh_token_file = 'refresh'")).unwrap();
    scene.send(&courier).await.unwrap();
    scene.send(&courier).await.unwrap();
    assert_eq!(scene.sent("refresh_token"), ["first", "second"]);

    for (oauth, says) in [
        (CLIENT.to_owned(), "needs one of these"),
        (CLIENT.replace("URL", "http://id.invalid") + "scope = 's'", "https://"),
        ("service_account_file = 'secret'".to_owned(), "JSON key"),
    ] {
        assert!(scene.courier(&oauth).err().unwrap().contains(says), "{oauth}");
    }
}

#[tokio::test]
async fn a_service_account_signs_an_assertion_for_the_mailbox() {
    let mut scene = Scene::start().await;
    let workshop = attestry_testing::authority::Workshop::new();
    let key = workshop.openssl(&["genpkey", "-algorithm", "RSA"]);
    let account = json!({ "type": "service_account", "client_email": "a@p.example", "private_key": key, "token_uri": scene.url });
    scene.write("account.json", &account.to_string());
    let courier = scene.courier("service_account_file = 'account.json'").unwrap();
    scene.send(&courier).await.unwrap();

    assert_eq!(scene.sent("grant_type"), ["urn:ietf:params:oauth:grant-type:jwt-bearer"]);
    let assertion = scene.sent("assertion").remove(0);
    let (signed, signature) = assertion.rsplit_once('.').unwrap();
    let claims: Value =
        serde_json::from_slice(&URL_SAFE_NO_PAD.decode(signed.split_once('.').unwrap().1).unwrap())
            .unwrap();
    let named = ["iss", "sub", "aud", "scope"].map(|name| claims[name].as_str().unwrap());
    assert_eq!(named, ["a@p.example", MAILBOX, &scene.url, "https://mail.google.com/"]);
    workshop.write("key", key);
    workshop.write("signed", signed);
    workshop.write("signature", URL_SAFE_NO_PAD.decode(signature).unwrap());
    assert!(
        workshop
            .openssl(&["dgst", "-sha256", "-prverify", "key", "-signature", "signature", "signed"])
            .contains("Verified OK")
    );
}
