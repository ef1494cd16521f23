//! The root key against Vault, with a token that has only the manual's policy.

use std::sync::Arc;

use attestry_platform::clock::{Clock, SystemClock};
use attestry_remote::{Token, Transit, TransitSettings};
use attestry_service::ServiceError;
use attestry_store::keyring::Epoch;
use attestry_vault::{KekError, KeyEncryption as _};
use chrono::{DateTime, TimeDelta, Utc};
use serde_json::json;
use zeroize::Zeroizing;

use crate::cli::transit;

const SECRET: [u8; 32] = [7; 32];

/// So many days ahead.
struct Later(i64);

impl Clock for Later {
    fn now(&self) -> DateTime<Utc> {
        SystemClock.now() + TimeDelta::days(self.0)
    }
}

fn key(server: &transit::Transit, trim_delay_days: u8, days_later: i64) -> Transit {
    let (url, ca_file, token) =
        (server.key_url(), server.ca_file(), Token::File(server.token_file()));
    let settings = TransitSettings {
        url: &url,
        token,
        ca_file: Some(&ca_file),
        namespace: None,
        trim_delay_days,
    };
    Transit::new(settings, Arc::new(Later(days_later))).unwrap()
}

#[tokio::test]
#[ignore = "needs Vault"]
async fn a_destroyed_epoch_opens_nothing_and_an_outage_passes() {
    let server = transit::Transit::start();
    let kek = key(&server, 0, 0);
    assert!(kek.check().await.unwrap());
    let old = kek.wrap_key(Epoch(1), b"root", &SECRET).await.unwrap();
    assert_eq!(*kek.unwrap_key(Epoch(1), b"root", &old).await.unwrap(), SECRET);
    assert!(matches!(
        kek.unwrap_key(Epoch(1), b"other", &old).await,
        Err(KekError::Refused { .. })
    ));
    assert!(matches!(kek.destroy_epoch(Epoch(1)).await, Err(KekError::EpochInUse { .. })));

    server.replace_token();
    assert_eq!(kek.new_epoch().await.unwrap(), Epoch(2));
    assert!(!kek.check().await.unwrap());
    assert!(matches!(kek.unwrap_key(Epoch(2), b"root", &old).await, Err(KekError::Refused { .. })));
    let new = kek.wrap_key(Epoch(2), b"root", &SECRET).await.unwrap();
    for _ in 0..2 {
        kek.destroy_epoch(Epoch(1)).await.unwrap();
    }
    assert_eq!((kek.epochs().await.unwrap(), server.versions()), (vec![Epoch(2)], (2, 2)));
    assert!(matches!(
        kek.unwrap_key(Epoch(1), b"root", &old).await,
        Err(KekError::EpochUnknown { .. })
    ));
    assert!(matches!(
        kek.wrap_key(Epoch(1), b"root", &SECRET).await,
        Err(KekError::EpochUnknown { .. })
    ));

    server.stop();
    assert!(ServiceError::is_outage(&kek.unwrap_key(Epoch(2), b"root", &new).await.err().unwrap()));
    server.restart();
    assert_eq!(*kek.unwrap_key(Epoch(2), b"root", &new).await.unwrap(), SECRET);
}

#[tokio::test]
#[ignore = "needs Vault"]
async fn a_delay_keeps_old_versions_and_never_trims_the_one_in_use() {
    let server = transit::Transit::start();
    let kek = key(&server, 7, 0);
    let old = kek.wrap_key(Epoch(1), b"root", &SECRET).await.unwrap();
    for _ in 0..2 {
        kek.new_epoch().await.unwrap();
    }
    kek.destroy_epoch(Epoch(1)).await.unwrap();
    key(&server, 7, 6).trim_before(Epoch(2)).await.unwrap();
    assert_eq!(*kek.unwrap_key(Epoch(1), b"root", &old).await.unwrap(), SECRET);
    key(&server, 7, 8).trim_before(Epoch(2)).await.unwrap();
    assert_eq!(server.versions(), (2, 3));
}

#[tokio::test]
#[ignore = "needs Vault"]
async fn an_unsuitable_key_token_or_certificate_is_named() {
    let server = transit::Transit::start();
    server.post("transit/keys/exportable", &json!({ "exportable": true }));
    server.post("transit/keys/derived", &json!({ "derived": true }));
    let root = server.post("auth/token/create", &json!({}));
    let (root, ca) = (root["auth"]["client_token"].as_str().unwrap(), server.ca_file());
    for (name, token, ca_file, says) in [
        ("exportable", root, Some(ca.as_path()), "it is exportable"),
        ("derived", root, Some(ca.as_path()), "without derivation"),
        ("absent", root, Some(ca.as_path()), "create the key"),
        ("attestry", "hunter2", Some(ca.as_path()), "check the token"),
        ("attestry", root, None, "certificate"),
    ] {
        let url = server.url(&format!("transit/keys/{name}"));
        let value = Token::Value(Zeroizing::new(token.to_owned()));
        let settings = TransitSettings {
            url: &url,
            token: value,
            ca_file,
            namespace: None,
            trim_delay_days: 0,
        };
        let kek = Transit::new(settings, Arc::new(SystemClock)).unwrap();
        let said = kek.check().await.unwrap_err().to_string();
        assert!(said.contains(says) && !said.contains(token), "{name}: {said}");
    }
}
