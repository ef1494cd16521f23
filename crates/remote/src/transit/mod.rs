//! The key-encryption key in the Transit engine of Vault or OpenBao. An epoch is a version of one Transit key.

mod client;
mod import;
pub(crate) mod signing;

use std::{
    collections::BTreeMap,
    fmt,
    path::Path,
    sync::{Arc, Mutex, PoisonError},
};

use attestry_platform::clock::Clock;
use attestry_store::keyring::Epoch;
use attestry_vault::{DataKey, EnvelopeError, KekError, KeyEncryption};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use futures_util::future::BoxFuture;
use serde::Deserialize;
use serde_json::json;
use zeroize::Zeroizing;

pub use self::client::Token;
use self::client::{Failure, KeyClient};
use crate::{RemoteError, endpoint::Endpoint};

const OPTION: &str = "--kek";
const WRAP_LABEL: &[u8] = b"attestry/transit/v1";
/// The key types that authenticate associated data, with 256 bits.
const KEY_TYPES: [&str; 3] = ["aes256-gcm96", "chacha20-poly1305", "xchacha20-poly1305"];
const DAY_S: i64 = 24 * 3600;

/// How to reach a Transit key.
pub struct TransitSettings<'a> {
    /// `https://HOST/v1/MOUNT/keys/NAME`.
    pub url: &'a str,
    /// What authenticates the requests.
    pub token: Token,
    /// Certificate authorities to trust besides the system's.
    pub ca_file: Option<&'a Path>,
    /// The namespace of the mount.
    pub namespace: Option<&'a str>,
    /// Days for which a replaced version is kept.
    pub trim_delay_days: u8,
}

/// A Transit key. It is displayed as its URL.
pub struct Transit {
    client: KeyClient,
    clock: Arc<dyn Clock>,
    trim_delay_s: i64,
    /// When each version was created, as last read. It spares a request for each version that must still be kept.
    created: Mutex<BTreeMap<u32, i64>>,
}

#[derive(Deserialize)]
struct Key {
    #[serde(rename = "type")]
    kind: String,
    /// Unix time at which each version that can still decrypt was created.
    keys: BTreeMap<u32, i64>,
    latest_version: u32,
    min_available_version: u32,
    min_decryption_version: u32,
    min_encryption_version: u32,
    derived: bool,
    exportable: bool,
    allow_plaintext_backup: bool,
}

#[derive(Deserialize)]
struct Encrypted {
    ciphertext: String,
}

#[derive(Deserialize)]
struct Decrypted {
    plaintext: String,
}

impl fmt::Display for Transit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.client.url)
    }
}

impl Transit {
    /// Checks the settings. No request is sent.
    ///
    /// # Errors
    /// [`RemoteError::Unsuitable`].
    pub fn new(settings: TransitSettings<'_>, clock: Arc<dyn Clock>) -> Result<Self, RemoteError> {
        let endpoint = Endpoint::parse(OPTION, settings.url, settings.ca_file)?;
        Ok(Self {
            client: KeyClient::new(OPTION, &endpoint, settings.token, settings.namespace)?,
            clock,
            trim_delay_s: i64::from(settings.trim_delay_days) * DAY_S,
            created: Mutex::default(),
        })
    }

    /// Names the key without its server, whose address may change.
    #[must_use]
    pub fn path(&self) -> &str {
        &self.client.path
    }

    /// Checks that the key exists, works, and can really be destroyed; nothing is changed. Returns whether it is unused.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn check(&self) -> Result<bool, RemoteError> {
        let refuse =
            |fault: &str| Err(RemoteError::Unsuitable(format!("{self} cannot be used: {fault}")));
        let key = self.key().await?;
        if !KEY_TYPES.contains(&key.kind.as_str()) || key.derived {
            return refuse("create a key of type aes256-gcm96, without derivation");
        }
        if key.exportable || key.allow_plaintext_backup {
            return refuse(
                "it is exportable, so a copy could outlive an erasure; create a key that is not",
            );
        }
        let epoch = Epoch(key.latest_version);
        let ciphertext = self.encrypt(epoch, b"probe", &[0; 32]).await?;
        self.decrypt(b"probe", &ciphertext).await?;
        match self.decrypt(b"other", &ciphertext).await {
            Ok(_) => refuse("the server ignores associated data; upgrade it"),
            Err(Failure::Rejected(_)) => Ok(key.latest_version == 1),
            Err(Failure::Missing(error) | Failure::Other(error)) => Err(error),
        }
    }

    /// Rotates an unused key, so that no other installation takes it: each would destroy the other's versions.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn claim(&self) -> Result<(), RemoteError> {
        if self.key().await?.latest_version == 1 {
            self.client.change("rotate", &json!({})).await?;
        }
        Ok(())
    }

    /// Destroys the versions before `in_use` whose delay has passed.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn trim_before(&self, in_use: Epoch) -> Result<(), RemoteError> {
        self.trim(&self.key().await?, in_use).await
    }

    /// A crash between the two requests leaves versions that cannot decrypt; the next call trims them.
    async fn trim(&self, key: &Key, in_use: Epoch) -> Result<(), RemoteError> {
        // A version is replaced when the next one is created.
        let due = key.keys.range(..=in_use.0).filter(|(_, created)| self.is_due(**created));
        let oldest = key.min_decryption_version.min(in_use.0);
        let first_kept = due.map(|(version, _)| *version).fold(oldest, u32::max);
        if first_kept <= key.min_available_version.max(1) {
            return Ok(());
        }
        let decryption = first_kept.max(key.min_decryption_version);
        let limits = json!({
            "min_decryption_version": decryption,
            "min_encryption_version": decryption.max(key.min_encryption_version),
        });
        self.client.change("config", &limits).await?;
        Ok(self.client.change("trim", &json!({ "min_available_version": first_kept })).await?)
    }

    fn is_due(&self, replaced_at: i64) -> bool {
        // Without a delay, the two machines' clocks do not matter.
        self.trim_delay_s == 0
            || replaced_at.saturating_add(self.trim_delay_s) <= self.clock.now().timestamp()
    }

    async fn key(&self) -> Result<Key, RemoteError> {
        let key: Key = self.client.read().await?;
        self.created.lock().unwrap_or_else(PoisonError::into_inner).clone_from(&key.keys);
        Ok(key)
    }

    async fn encrypt(&self, epoch: Epoch, key_id: &[u8], secret: &[u8]) -> Result<String, Failure> {
        let body = json!({
            "plaintext": STANDARD.encode(secret),
            "associated_data": associated(key_id),
            "key_version": epoch.0,
        });
        let Encrypted { ciphertext } = self.client.apply("encrypt", &body).await?;
        match ciphertext.starts_with(&prefix(epoch)) {
            true => Ok(ciphertext),
            false => Err(self.client.not_transit().into()),
        }
    }

    async fn decrypt(
        &self,
        key_id: &[u8],
        ciphertext: &str,
    ) -> Result<Zeroizing<Vec<u8>>, Failure> {
        let body = json!({ "ciphertext": ciphertext, "associated_data": associated(key_id) });
        let Decrypted { plaintext } = self.client.apply("decrypt", &body).await?;
        let secret = STANDARD.decode(Zeroizing::new(plaintext).as_bytes());
        secret.map(Zeroizing::new).map_err(|_| self.client.not_transit().into())
    }

    fn outage(&self, error: RemoteError) -> KekError {
        KekError::Io { path: self.client.path.as_str().into(), source: error.into() }
    }

    /// The service's reasons are prose, so the key's versions tell a missing epoch from other rejections.
    async fn explain(
        &self,
        epoch: Epoch,
        failure: Failure,
        otherwise: Option<KekError>,
    ) -> KekError {
        if let Failure::Missing(error) | Failure::Other(error) = failure {
            return self.outage(error);
        }
        match self.key().await {
            Ok(key) if !key.keys.contains_key(&epoch.0) => KekError::EpochUnknown { epoch },
            Ok(_) => otherwise.unwrap_or_else(|| self.outage(failure.into())),
            Err(error) => self.outage(error),
        }
    }
}

impl KeyEncryption for Transit {
    fn current_epoch(&self) -> BoxFuture<'_, Result<Epoch, KekError>> {
        Box::pin(async move {
            Ok(Epoch(self.key().await.map_err(|error| self.outage(error))?.latest_version))
        })
    }

    fn epochs(&self) -> BoxFuture<'_, Result<Vec<Epoch>, KekError>> {
        Box::pin(async move {
            let key = self.key().await.map_err(|error| self.outage(error))?;
            Ok(key.keys.into_keys().map(Epoch).collect())
        })
    }

    fn wrap_key<'a>(
        &'a self,
        epoch: Epoch,
        key_id: &'a [u8],
        data_key: &'a [u8; 32],
    ) -> BoxFuture<'a, Result<Vec<u8>, KekError>> {
        Box::pin(async move {
            match self.encrypt(epoch, key_id, data_key).await {
                Ok(ciphertext) => Ok(ciphertext.into_bytes()),
                Err(failure) => Err(self.explain(epoch, failure, None).await),
            }
        })
    }

    fn unwrap_key<'a>(
        &'a self,
        epoch: Epoch,
        key_id: &'a [u8],
        wrapped: &'a [u8],
    ) -> BoxFuture<'a, Result<DataKey, KekError>> {
        Box::pin(async move {
            let refused = || KekError::Refused { epoch, source: EnvelopeError::Refused };
            let ciphertext = std::str::from_utf8(wrapped).ok();
            let ciphertext =
                ciphertext.filter(|it| it.starts_with(&prefix(epoch))).ok_or_else(refused)?;
            let secret = match self.decrypt(key_id, ciphertext).await {
                Ok(secret) => secret,
                Err(failure) => return Err(self.explain(epoch, failure, Some(refused())).await),
            };
            let mut key = DataKey::default();
            if secret.len() != key.len() {
                return Err(refused());
            }
            key.copy_from_slice(&secret);
            Ok(key)
        })
    }

    fn new_epoch(&self) -> BoxFuture<'_, Result<Epoch, KekError>> {
        Box::pin(async move {
            let rotated = self.client.change("rotate", &json!({})).await;
            rotated.map_err(|failure| self.outage(failure.into()))?;
            self.current_epoch().await
        })
    }

    /// Transit destroys all earlier versions with it. With a delay, the version stays until [`Transit::trim_before`].
    fn destroy_epoch(&self, epoch: Epoch) -> BoxFuture<'_, Result<(), KekError>> {
        Box::pin(async move {
            let next = epoch.0.saturating_add(1);
            let replaced_at =
                self.created.lock().unwrap_or_else(PoisonError::into_inner).get(&next).copied();
            if replaced_at.is_some_and(|time| !self.is_due(time)) {
                return Ok(());
            }
            let key = self.key().await.map_err(|error| self.outage(error))?;
            match epoch.0.cmp(&key.latest_version) {
                std::cmp::Ordering::Less => {
                    self.trim(&key, Epoch(next)).await.map_err(|it| self.outage(it))
                }
                std::cmp::Ordering::Equal => Err(KekError::EpochInUse { epoch }),
                std::cmp::Ordering::Greater => Ok(()),
            }
        })
    }
}

fn prefix(epoch: Epoch) -> String {
    format!("vault:v{epoch}:")
}

fn associated(key_id: &[u8]) -> String {
    STANDARD.encode([WRAP_LABEL, key_id].concat())
}
