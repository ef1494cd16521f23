//! The log's signing keys in the Transit engine: three Ed25519 keys, of which only version 1 is ever used.

use std::{collections::BTreeMap, fmt, path::PathBuf, sync::Arc};

use attestry_platform::{
    keys::{LocalSigner, SignError, Signer, Signing},
    thread::OwnThread,
};
use attestry_proof::key::{PublicKey, SIGNATURE_BYTES};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::Deserialize;
use serde_json::json;
use tokio::{
    runtime::{Handle, RuntimeFlavor},
    sync::{mpsc, oneshot},
};

use super::client::{Failure, KeyClient, Token};
use crate::{RemoteError, endpoint::Endpoint};

const OPTION: &str = "--signing-keys";
/// The key that signs nothing, and whose existence says that a log has the others.
const MARKER: &str = "in-use";
const VERSION: u32 = 1;
/// Most messages in one request.
const BATCH_MAX: usize = 256;

type Signed = Result<[u8; SIGNATURE_BYTES], SignError>;

/// How to reach the keys.
pub struct SigningSettings {
    /// `https://HOST/v1/MOUNT/keys/NAME`. The keys are `NAME-note`, `NAME-receipt` and `NAME-service`.
    pub url: String,
    pub token_file: PathBuf,
    pub ca_file: Option<PathBuf>,
    pub namespace: Option<String>,
}

/// A log's keys in Transit. They are displayed as their URL.
pub struct SigningKeys(SigningSettings);

#[derive(Deserialize)]
struct Key {
    #[serde(rename = "type")]
    kind: String,
    keys: BTreeMap<u32, serde_json::Value>,
    exportable: bool,
    allow_plaintext_backup: bool,
    #[serde(default)]
    imported_key: bool,
}

/// What the key service says about a key.
pub struct Description {
    pub key: PublicKey,
    pub is_exportable: bool,
    pub is_imported: bool,
}

#[derive(Deserialize)]
struct WrappingKey {
    public_key: String,
}

#[derive(Deserialize)]
struct Batch {
    batch_results: Vec<BatchResult>,
}

#[derive(Deserialize)]
struct BatchResult {
    #[serde(default)]
    signature: String,
}

impl fmt::Display for SigningKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.url)
    }
}

impl SigningKeys {
    /// Checks the settings. No request is sent.
    ///
    /// # Errors
    /// [`RemoteError::Unsuitable`].
    pub fn new(mut settings: SigningSettings) -> Result<Self, RemoteError> {
        settings.url.truncate(settings.url.trim_end_matches('/').len());
        if !settings.url.contains("/keys/") {
            let reason = format!("{OPTION} is invalid: expected https://HOST/v1/MOUNT/keys/NAME");
            return Err(RemoteError::Unsuitable(reason));
        }
        let keys = Self(settings);
        keys.client("note").map(|_| keys)
    }

    fn client(&self, name: &str) -> Result<KeyClient, RemoteError> {
        let SigningSettings { url, token_file, ca_file, namespace } = &self.0;
        let endpoint = Endpoint::parse(OPTION, &format!("{url}-{name}"), ca_file.as_deref())?;
        KeyClient::new(OPTION, &endpoint, Token::File(token_file.clone()), namespace.as_deref())
    }

    /// Reads the key `name`.
    ///
    /// # Errors
    /// It is missing or of another type, or the key service fails.
    pub async fn describe(&self, name: &str) -> Result<Description, RemoteError> {
        let client = self.client(name)?;
        let key: Key = client.read().await?;
        let first = key.keys.get(&VERSION).filter(|_| key.kind == "ed25519");
        let bytes = first.and_then(|it| STANDARD.decode(it["public_key"].as_str()?).ok());
        let public = bytes.and_then(|it| PublicKey::from_bytes(&it).ok());
        let public = public.ok_or_else(|| {
            RemoteError::Unsuitable(format!(
                "{} cannot be used: it must be of type ed25519, without derivation, and have its version 1",
                client.url
            ))
        })?;
        let is_exportable = key.exportable || key.allow_plaintext_backup;
        Ok(Description { key: public, is_exportable, is_imported: key.imported_key })
    }

    /// Whether a log has been created with these keys.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn is_in_use(&self) -> Result<bool, RemoteError> {
        match self.client(MARKER)?.read::<serde_json::Value>().await {
            Ok(_) => Ok(true),
            Err(Failure::Missing(_)) => Ok(false),
            Err(failure) => Err(failure.into()),
        }
    }

    /// Records in the key service that a log has these keys.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn mark_in_use(&self) -> Result<(), RemoteError> {
        Ok(self.client(MARKER)?.create().await?)
    }

    /// Imports a key as `name`, so that it can be neither exported nor rotated. A key of that name stays as it is.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn import(&self, name: &str, key: &LocalSigner) -> Result<(), RemoteError> {
        let client = self.client(name)?;
        if client.read::<serde_json::Value>().await.is_ok() {
            return Ok(());
        }
        let WrappingKey { public_key } = client.wrapping_key().await?;
        let wrapped = super::import::wrap(key, &public_key).ok_or_else(|| client.not_transit())?;
        let body = json!({
            "ciphertext": wrapped,
            "type": "ed25519",
            "hash_function": "SHA256",
            "exportable": false,
            "allow_plaintext_backup": false,
            "allow_rotation": false,
        });
        Ok(client.change("import", &body).await?)
    }

    /// A signer for the key `name`, which must be `key`. No request is sent yet.
    ///
    /// # Errors
    /// Its thread cannot be started.
    pub fn signer(&self, name: &str, key: PublicKey) -> Result<Arc<dyn Signer>, RemoteError> {
        let (client, (queue, requests)) = (self.client(name)?, mpsc::unbounded_channel());
        // Blocking callers must not wait for their own runtime.
        OwnThread::run("signing", serve(client, key, requests))
            .map_err(|error| RemoteError::Unreachable(error.to_string()))?;
        Ok(Arc::new(TransitSigner { key, queue }))
    }
}

/// A message, and what takes its signature. Each has a caller that waits, which bounds the queue.
struct Request(Vec<u8>, Box<dyn FnOnce(Signed) + Send + Sync>);

/// Sends one request at a time, with the messages that have arrived meanwhile.
async fn serve(client: KeyClient, key: PublicKey, mut queue: mpsc::UnboundedReceiver<Request>) {
    let mut batch = Vec::new();
    while queue.recv_many(&mut batch, BATCH_MAX).await > 0 {
        let signed = sign_all(&client, &key, &batch).await.map_err(RemoteError::from);
        for (at, Request(_, reply)) in batch.drain(..).enumerate() {
            reply(
                signed
                    .as_ref()
                    .map(|all| all[at])
                    .map_err(|error| SignError { reason: error.to_string() }),
            );
        }
    }
}

/// Each signature is verified, so that a key that was replaced in the key service never signs for the log.
async fn sign_all(
    client: &KeyClient,
    key: &PublicKey,
    batch: &[Request],
) -> Result<Vec<[u8; SIGNATURE_BYTES]>, Failure> {
    let input = Vec::from_iter(batch.iter().map(|it| json!({ "input": STANDARD.encode(&it.0) })));
    let body = json!({ "batch_input": input, "key_version": VERSION });
    let Batch { batch_results } = client.apply("sign", &body).await?;
    let checked = |(at, Request(message, _)): (usize, &Request)| {
        let encoded = batch_results.get(at)?.signature.rsplit(':').next()?;
        let signature = STANDARD.decode(encoded).ok()?.try_into().ok()?;
        key.verify(message, &signature).is_ok().then_some(signature)
    };
    batch.iter().enumerate().map(checked).collect::<Option<_>>().ok_or_else(|| {
        let reason = format!("{} does not sign with this log's key; check {OPTION}", client.url);
        RemoteError::Unsuitable(reason).into()
    })
}

struct TransitSigner {
    key: PublicKey,
    queue: mpsc::UnboundedSender<Request>,
}

impl TransitSigner {
    /// If the thread is gone, `reply` is dropped, which ends the caller's wait.
    fn ask(&self, message: &[u8], reply: impl FnOnce(Signed) + Send + Sync + 'static) {
        drop(self.queue.send(Request(message.to_vec(), Box::new(reply))));
    }
}

fn thread_failed() -> Signed {
    Err(SignError { reason: "the signing thread failed".to_owned() })
}

impl Signer for TransitSigner {
    fn public_key(&self) -> PublicKey {
        self.key
    }

    fn sign(&self, message: &[u8]) -> Signed {
        let (reply, answer) = std::sync::mpsc::sync_channel(1);
        self.ask(message, move |signed| drop(reply.send(signed)));
        let answer = match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
            Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(|| answer.recv()),
            _ => answer.recv(),
        };
        answer.unwrap_or_else(|_| thread_failed())
    }

    fn sign_async<'a>(&'a self, message: &'a [u8]) -> Signing<'a> {
        let (reply, answer) = oneshot::channel();
        self.ask(message, move |signed| drop(reply.send(signed)));
        Box::pin(async { answer.await.unwrap_or_else(|_| thread_failed()) })
    }

    fn is_external(&self) -> bool {
        true
    }
}
