//! The log's signing keys in a key service: connecting to them, and moving them there.

use std::sync::Arc;

use attestry_client::failure::Failure;
use attestry_log::guard::DirectoryLock;
use attestry_platform::keys::{LogSigners, external, file};
use attestry_proof::key::PublicKey;
use attestry_remote::{RemoteError, SigningKeys};

use crate::{backends::Backends, config::Storage};

fn failure(error: RemoteError) -> Failure {
    match error {
        RemoteError::Unsuitable(_) => Failure::usage(error),
        _ => Failure::service(error),
    }
}

impl Backends {
    /// Names the key service that has the log's signing keys.
    #[doc(hidden)]
    #[must_use]
    pub fn with_signing_keys(mut self, keys: Option<SigningKeys>) -> Self {
        self.signing_keys = keys.map(Arc::new);
        self
    }

    /// Whether one is named.
    #[doc(hidden)]
    #[must_use]
    pub const fn has_signing_keys(&self) -> bool {
        self.signing_keys.is_some()
    }

    /// Lets those of these keys sign that are in the key service, if one is named. No request is sent.
    pub(crate) fn connect_signers(&self, signers: LogSigners) -> Result<LogSigners, Failure> {
        let Some(keys) = &self.signing_keys else { return Ok(signers) };
        let [note, receipt, service] = signers.named().map(|(name, signer)| {
            if signer.is_external() {
                keys.signer(name, signer.public_key()).map_err(failure)
            } else {
                Ok(Arc::clone(signer))
            }
        });
        Ok(LogSigners { note: note?, receipt: receipt?, service: service? })
    }

    /// The keys of the log in a data directory.
    pub(crate) fn signers(&self, storage: &Storage) -> Result<LogSigners, Failure> {
        self.connect_signers(LogSigners::read(&storage.log_keys()).map_err(Failure::usage)?)
    }

    /// Checks that the keys are where the options say. Returns whether any can be exported from the key service.
    pub(crate) async fn check_signers(&self, signers: &LogSigners) -> Result<bool, Failure> {
        let mut is_exportable = false;
        for (name, signer) in signers.named() {
            match (&self.signing_keys, signer.is_external()) {
                (None, false) => {}
                (None, true) => return Err(Failure::usage(external::UNCONNECTED)),
                (Some(_), false) => {
                    return Err(Failure::usage(
                        "the log's signing keys are in files; omit --signing-keys, or move them with `attestry migrate`",
                    ));
                }
                (Some(keys), true) => {
                    is_exportable |= check(keys, name, signer.public_key()).await?
                }
            }
        }
        Ok(is_exportable)
    }

    /// The keys that the operator has created in the key service, if one is named, for those that a new log lacks.
    pub(crate) async fn new_signing_keys(
        &self,
        storage: &Storage,
    ) -> Result<Vec<(&'static str, PublicKey)>, Failure> {
        let (Some(keys), mut found) = (&self.signing_keys, Vec::new()) else {
            return Ok(Vec::new());
        };
        for name in external::NAMES {
            if !external::path_of(&storage.log_keys(), name).exists() {
                let described = keys.describe(name).await.map_err(failure)?;
                if described.is_imported {
                    return Err(Failure::usage(format!(
                        "{keys}-{name} was imported, so it belongs to another log; create new keys under another name"
                    )));
                }
                require_private(keys, name, described.key).await?;
                found.push((name, described.key));
            }
        }
        // As when the data's disk is not mounted, or a test system has a copy of the configuration.
        if found.len() == external::NAMES.len()
            && !self.has_ledger(storage)
            && keys.is_in_use().await.map_err(failure)?
        {
            return Err(Failure::usage(format!(
                "there is no log here, and another log already signs with {keys}. Check --data and --database, or create new keys under another name"
            )));
        }
        Ok(found)
    }

    /// Gives a new log those keys.
    pub(crate) async fn adopt_signing_keys(&self, storage: &Storage) -> Result<(), Failure> {
        let new = self.new_signing_keys(storage).await?;
        if let Some(keys) = self.signing_keys.as_ref().filter(|_| !new.is_empty()) {
            keys.mark_in_use().await.map_err(failure)?;
        }
        for (name, key) in new {
            external::write(&storage.log_keys(), name, &key).map_err(Failure::service)?;
        }
        Ok(())
    }
}

/// Checks that the key service signs with this key. Returns whether the key can be exported.
async fn check(keys: &SigningKeys, name: &str, key: PublicKey) -> Result<bool, Failure> {
    let found = keys.describe(name).await.map_err(failure)?;
    if found.key != key {
        return Err(Failure::usage(format!(
            "{keys}-{name} is not this log's key; check --signing-keys. To import keys, choose a name that is not in use"
        )));
    }
    let signer = keys.signer(name, key).map_err(failure)?;
    signer.sign_async(external::PROBE).await.map_err(Failure::service)?;
    Ok(found.is_exportable)
}

/// The same, and that it cannot be exported.
async fn require_private(keys: &SigningKeys, name: &str, key: PublicKey) -> Result<(), Failure> {
    if check(keys, name, key).await? {
        return Err(Failure::usage(format!(
            "{keys}-{name} can be exported; use keys that allow neither an export nor a plaintext backup"
        )));
    }
    Ok(())
}

/// Whether the log has private key files, although a key service is named.
#[must_use]
pub fn needs_import(storage: &Storage, backends: &Backends) -> bool {
    let is_local = |name| external::read(&external::path_of(&storage.log_keys(), name)).is_none();
    backends.has_signing_keys() && external::NAMES.into_iter().any(is_local)
}

/// Imports a stopped service's keys into the key service that `to` names, and replaces their files with the public keys.
/// It can be repeated, and each node of a log needs it.
///
/// # Errors
/// A running service, a missing key, or a key service that fails or has other keys under these names.
pub async fn migrate(storage: &Storage, to: &Backends) -> Result<(), Failure> {
    let (Some(keys), directory) = (&to.signing_keys, storage.log_keys()) else { return Ok(()) };
    let signers = LogSigners::read(&directory).map_err(Failure::usage)?;
    let _lock = DirectoryLock::acquire(&storage.data).map_err(Failure::usage)?;
    for (name, signer) in signers.named() {
        if !signer.is_external() {
            let key = file::read(&external::path_of(&directory, name)).map_err(Failure::usage)?;
            keys.import(name, &key).await.map_err(failure)?;
        }
        // No file is replaced unless all three keys work.
        require_private(keys, name, signer.public_key()).await?;
    }
    for (name, signer) in signers.named() {
        external::write(&directory, name, &signer.public_key()).map_err(Failure::service)?;
    }
    Ok(())
}
