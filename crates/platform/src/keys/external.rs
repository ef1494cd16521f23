//! Log keys that are in a key service. Their files hold only the public keys, so backups and restores copy them as usual.

use std::{
    fs::File,
    io::{self, Read as _, Write as _},
    path::{Path, PathBuf},
};

use attestry_proof::key::{PublicKey, SIGNATURE_BYTES};
use ed25519_dalek::VerifyingKey;
use pkcs8::{DecodePublicKey as _, EncodePublicKey as _, LineEnding};
use zeroize::Zeroizing;

use super::{
    SignError, Signer,
    file::{create_private_directory, sync_directory},
};

/// The names of a log's keys.
pub const NAMES: [&str; 3] = ["note", "receipt", "service"];
/// What is signed to test a key. No checkpoint, receipt or statement has this form.
pub const PROBE: &[u8] = b"attestry/probe/v1";
const FILE_BYTES_MAX: usize = 1024;

/// The file of a log's key.
#[must_use]
pub fn path_of(directory: &Path, name: &str) -> PathBuf {
    directory.join(format!("{name}.pem"))
}

/// The key in a file, if that holds a public key and no private one.
#[must_use]
pub fn read(path: &Path) -> Option<PublicKey> {
    let mut text = Zeroizing::new(String::with_capacity(2 * FILE_BYTES_MAX));
    File::open(path).ok()?.take(FILE_BYTES_MAX as u64).read_to_string(&mut text).ok()?;
    PublicKey::from_bytes(VerifyingKey::from_public_key_pem(&text).ok()?.as_bytes()).ok()
}

/// Durably replaces a key's file with its public key, in one step.
///
/// # Errors
/// What the system reports.
pub fn write(directory: &Path, name: &str, key: &PublicKey) -> io::Result<()> {
    let key =
        VerifyingKey::from_bytes(key.as_bytes()).map_err(|it| io::Error::other(it.to_string()))?;
    let pem =
        key.to_public_key_pem(LineEnding::LF).map_err(|it| io::Error::other(it.to_string()))?;
    create_private_directory(directory)?;
    let mut file = tempfile::NamedTempFile::new_in(directory)?;
    file.write_all(pem.as_bytes())?;
    file.as_file().sync_all()?;
    file.persist(path_of(directory, name))?;
    sync_directory(directory)
}

/// Such a key while no key service is named.
pub(super) struct Unconnected(pub PublicKey);

/// Why it cannot sign.
pub const UNCONNECTED: &str = "the log's signing keys are in a key service; specify --signing-keys and --signing-keys-token-file";

impl Signer for Unconnected {
    fn public_key(&self) -> PublicKey {
        self.0
    }

    fn sign(&self, _: &[u8]) -> Result<[u8; SIGNATURE_BYTES], SignError> {
        Err(SignError { reason: UNCONNECTED.to_owned() })
    }

    fn is_external(&self) -> bool {
        true
    }
}
