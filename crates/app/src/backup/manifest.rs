//! The signed manifest, which is written last and makes a backup complete.

use std::collections::BTreeMap;

use attestry_client::failure::Failure;
use attestry_platform::keys::Signer;
use attestry_proof::{
    key::{PublicKey, SIGNATURE_BYTES},
    payload::fields::{Digest, Timestamp},
};
use attestry_store::replica::Sequences;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::place::{Checksum, Place};

pub(crate) const SCHEMA: &str = "attestry/backup/v1";
/// The folder with one folder for each backup, in both destinations.
pub(crate) const BACKUPS: &str = "backups";
pub(crate) const MANIFEST: &str = "manifest";
/// Lists the vault's objects.
pub(crate) const OBJECTS: &str = "objects.txt";
pub(crate) const FILES: [&str; 3] = ["ledger.db", "keyring.db", OBJECTS];
pub(crate) const SIGNING_KEYS: [&str; 3] =
    ["keys/note.pem", "keys/receipt.pem", "keys/service.pem"];
/// Among a backup's keys: those that decrypt the replica.
pub(crate) const REPLICA_KEY: &str = "replica.key";
/// The limit for a manifest or a key file.
pub(crate) const SMALL_BYTES_MAX: u64 = 64 << 10;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub schema: String,
    pub id: String,
    pub created_at: Timestamp,
    /// Counts the backups at this destination. Manifests of version 0.1.3 and earlier lack it.
    #[serde(default)]
    pub sequence: u64,
    /// Whether every file decrypted, and `fsck` found nothing. Those manifests lack this too.
    #[serde(default)]
    pub sound: Option<bool>,
    pub origin: String,
    pub size: u64,
    pub root: Digest,
    /// In the backup's folder at `--to`.
    pub files: BTreeMap<String, Checksum>,
    /// In its folder at `--keys-to`.
    pub keys: BTreeMap<String, Checksum>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replica: Option<ChainStart>,
}

/// Where a replica's chain continues a backup.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct ChainStart {
    /// Where the replica was, for messages.
    pub location: String,
    pub chain: Uuid,
    /// The backup has everything up to the end of this segment.
    pub segment: u64,
    /// The last transactions that it has.
    pub sequences: Sequences,
}

/// A manifest whose signature is still to be checked, with a key from the other destination.
pub(crate) struct Unverified {
    pub manifest: Manifest,
    message: Vec<u8>,
    signature: [u8; SIGNATURE_BYTES],
}

/// The name of a file of a backup.
pub(crate) fn in_backup(id: &str, file: &str) -> String {
    format!("{BACKUPS}/{id}/{file}")
}

/// The backup that a name under [`BACKUPS`] belongs to, and the file.
pub(crate) fn split(name: &str) -> Option<(&str, &str)> {
    name.strip_prefix(BACKUPS)?.strip_prefix('/')?.split_once('/')
}

/// The IDs of the complete backups among these names, in the same order.
pub(crate) fn complete(names: &[String]) -> Vec<&str> {
    let files = names.iter().filter_map(|name| split(name));
    files.filter(|(_, file)| *file == MANIFEST).map(|(id, _)| id).collect()
}

fn message(json: &str) -> Vec<u8> {
    format!("{SCHEMA}\n{json}").into_bytes()
}

impl Manifest {
    /// One line of JSON, and one with the service key's signature.
    pub fn signed(&self, service: &dyn Signer) -> Result<Vec<u8>, Failure> {
        let json = serde_json::to_string(self).map_err(Failure::service)?;
        let signature = service.sign(&message(&json)).map_err(Failure::service)?;
        Ok(format!("{json}\n{}\n", STANDARD.encode(signature)).into_bytes())
    }
}

impl Unverified {
    pub async fn read(place: &Place, id: &str) -> Result<Self, Failure> {
        let name = in_backup(id, MANIFEST);
        let bytes = place.read(&name, SMALL_BYTES_MAX).await?;
        let bytes = bytes.ok_or_else(|| place.damaged(&name, "is missing"))?;
        let text = String::from_utf8_lossy(&bytes);
        let (json, signature) = text.split_once('\n').unwrap_or((&*text, ""));
        let any: serde_json::Value = serde_json::from_str(json).unwrap_or_default();
        if let Some(schema) = any["schema"].as_str().filter(|schema| *schema != SCHEMA) {
            return Err(Failure::refused(format!(
                "the backup {id} has the format {schema:?}, from a newer version of Attestry; \
                 restore it with that version"
            )));
        }
        let manifest = serde_json::from_str::<Manifest>(json).ok().filter(|it| it.id == id);
        let signature = STANDARD.decode(signature.trim_end()).ok();
        let signature = signature.and_then(|bytes| <[u8; SIGNATURE_BYTES]>::try_from(bytes).ok());
        match manifest.zip(signature) {
            Some((manifest, signature)) => Ok(Self { manifest, message: message(json), signature }),
            None => Err(place.damaged(&name, "cannot be read")),
        }
    }

    pub fn verify(self, service: &PublicKey) -> Option<Manifest> {
        service.verify(&self.message, &self.signature).ok().map(|()| self.manifest)
    }
}
