//! Signing keys: the log's own three and the files that people keep theirs in.
//!
//! The note key signs checkpoints, the receipt key signs tree roots for receipts, the service key
//! signs statements. They are never the same key, so that no signature can be mistaken for another
//! kind.

#[doc(hidden)]
pub mod external;
pub mod file;
pub mod passphrase;
pub mod protected;

use std::{path::Path, pin::Pin, sync::Arc};

use attestry_proof::{
    hash::Hash,
    key::{PublicKey, SIGNATURE_BYTES, Thumbprint},
    log::note::VerifierKey,
};
use ed25519_dalek::{Signer as _, SigningKey};

use crate::{
    entropy::Entropy,
    keys::file::{KeyFileError, read_log_key, read_or_create},
};

/// The signature could not be made.
#[derive(Debug, thiserror::Error)]
#[error("the signer is unavailable: {reason}")]
pub struct SignError {
    /// What the signer reported.
    pub reason: String,
}

/// Signs with one Ed25519 key, wherever that key lives.
pub trait Signer: Send + Sync {
    /// The public half.
    fn public_key(&self) -> PublicKey;

    /// An Ed25519 signature over `message`.
    ///
    /// # Errors
    /// [`SignError`] when the key cannot be used now.
    fn sign(&self, message: &[u8]) -> Result<[u8; SIGNATURE_BYTES], SignError>;

    /// As [`Self::sign`], without blocking a thread, so that a key service can get many messages in one request.
    #[doc(hidden)]
    fn sign_async<'a>(&'a self, message: &'a [u8]) -> Signing<'a> {
        Box::pin(std::future::ready(self.sign(message)))
    }

    /// Whether the key is in a key service. A failure to sign is then an outage, which can end.
    #[doc(hidden)]
    fn is_external(&self) -> bool {
        false
    }
}

/// A signature that is being made.
#[doc(hidden)]
pub type Signing<'a> =
    Pin<Box<dyn Future<Output = Result<[u8; SIGNATURE_BYTES], SignError>> + Send + 'a>>;

/// A key in this process's memory; wiped when dropped.
pub struct LocalSigner {
    secret: SigningKey,
    public: PublicKey,
}

impl LocalSigner {
    /// Makes a signer from a 32-byte seed (RFC 8032 §5.1.5).
    ///
    /// # Errors
    /// [`KeyFileError::Unusable`] if the resulting public key is not acceptable.
    pub fn from_seed(seed: &[u8; 32]) -> Result<Self, KeyFileError> {
        let secret = SigningKey::from_bytes(seed);
        let public = PublicKey::from_bytes(secret.verifying_key().as_bytes())
            .map_err(KeyFileError::Unusable)?;
        Ok(Self { secret, public })
    }

    /// The key as PKCS #8, for libraries that sign by themselves.
    ///
    /// # Errors
    /// [`KeyFileError::Encoding`] if it cannot be encoded.
    pub fn to_pkcs8_der(&self) -> Result<pkcs8::SecretDocument, KeyFileError> {
        use pkcs8::EncodePrivateKey as _;
        self.secret.to_pkcs8_der().map_err(|_| KeyFileError::Encoding)
    }

    #[doc(hidden)]
    pub fn secret(&self) -> &SigningKey {
        &self.secret
    }
}

impl Signer for LocalSigner {
    fn public_key(&self) -> PublicKey {
        self.public
    }

    fn sign(&self, message: &[u8]) -> Result<[u8; SIGNATURE_BYTES], SignError> {
        Ok(self.secret.sign(message).to_bytes())
    }
}

/// File that says that a log was begun with the keys beside it.
const IN_USE: &str = "in-use";

/// The three keys of a log.
#[derive(Clone)]
pub struct LogSigners {
    /// Signs checkpoints (C2SP tlog-checkpoint).
    pub note: Arc<dyn Signer>,
    /// Signs roots in receipts (RFC 9942).
    pub receipt: Arc<dyn Signer>,
    /// Signs what the service itself states.
    pub service: Arc<dyn Signer>,
}

impl LogSigners {
    /// Makes the keys of a new log under `directory`; those an interrupted start has made are kept.
    ///
    /// # Errors
    /// [`KeyFileError`] when a file cannot be read, made or trusted.
    pub fn create(directory: &Path, entropy: &dyn Entropy) -> Result<Self, KeyFileError> {
        Self::each(directory, |path| read_or_create(path, entropy))
    }

    /// Reads the keys of a log that has entries. A missing key is never replaced by another: what
    /// it signed would not verify under that.
    ///
    /// # Errors
    /// [`KeyFileError`] when a file cannot be read or trusted.
    pub fn read(directory: &Path) -> Result<Self, KeyFileError> {
        Self::each(directory, read_log_key)
    }

    /// Whether a log was begun with these keys.
    #[must_use]
    pub fn in_use(directory: &Path) -> bool {
        directory.join(IN_USE).exists()
    }

    /// Remembers, durably, that a log is begun with these keys: a second one would sign other roots
    /// for the same sizes under the same name.
    ///
    /// # Errors
    /// [`KeyFileError::Io`].
    pub fn mark_in_use(directory: &Path) -> Result<(), KeyFileError> {
        file::mark(&directory.join(IN_USE))
    }

    /// Each key with its name, which is also that of its file.
    #[doc(hidden)]
    #[must_use]
    pub fn named(&self) -> [(&'static str, &Arc<dyn Signer>); 3] {
        let [note, receipt, service] = external::NAMES;
        [(note, &self.note), (receipt, &self.receipt), (service, &self.service)]
    }

    fn each(
        directory: &Path,
        open: impl Fn(&Path) -> Result<LocalSigner, KeyFileError>,
    ) -> Result<Self, KeyFileError> {
        let [note, receipt, service] = external::NAMES.map(|name| {
            let path = external::path_of(directory, name);
            Ok::<Arc<dyn Signer>, KeyFileError>(match external::read(&path) {
                Some(key) => Arc::new(external::Unconnected(key)),
                None => Arc::new(open(&path)?),
            })
        });
        Ok(Self { note: note?, receipt: receipt?, service: service? })
    }
}

/// What people compare to know a log again: SHA-256 of its vkey, in groups of four hex digits.
#[must_use]
pub fn fingerprint(key: &VerifierKey) -> String {
    let hex = Hash::of(key.to_string().as_bytes()).to_hex();
    let groups: Vec<&str> =
        (0..hex.len()).step_by(4).filter_map(|at| hex.get(at..at + 4)).collect();
    groups.join("-")
}

/// What an incoming key signs to prove that whoever rotates has it.
#[must_use]
pub fn possession_message(origin: &str, from: Thumbprint, to: Thumbprint) -> Vec<u8> {
    attestry_proof::payload::governance::rotation_message(origin, from, to)
}
