//! A witness's ML-DSA-44 key, and its two files.

use std::{
    fs,
    io::{self, Write as _},
    path::Path,
};

use attestry_platform::{entropy::Entropy, keys::file::sync_directory};
use attestry_proof::log::{
    checkpoint::Checkpoint,
    cosignature::{ml_dsa_44_signature, ml_dsa_44_to_be_signed},
    note::{NoteSignature, VerifierKey, VerifierKeyError},
};
use ml_dsa::{ExpandedSigningKey, MlDsa44};
use zeroize::Zeroizing;

use super::{WitnessUnusable, read_if_present, replace, unusable};

/// The private key: the 32-byte seed of FIPS 204.
const SEED: &str = "ml-dsa-44.seed";
/// The verifier key. It is written last, so without it no one knows of the key.
const VKEY: &str = "ml-dsa-44.vkey";

pub(super) struct MlDsaKey {
    signer: Box<ExpandedSigningKey<MlDsa44>>,
    key: VerifierKey,
}

impl MlDsaKey {
    fn from_seed(name: &str, seed: &[u8; 32]) -> Result<Self, VerifierKeyError> {
        let signer = Box::new(ExpandedSigningKey::<MlDsa44>::from_seed(seed.into()));
        let key = VerifierKey::ml_dsa_44(name, &signer.verifying_key().encode())?;
        Ok(Self { signer, key })
    }

    fn from_file(name: &str, path: &Path) -> Result<Self, WitnessUnusable> {
        let seed = Zeroizing::new(fs::read(path).map_err(|error| unusable(path, error))?);
        let seed =
            seed.as_array().ok_or_else(|| unusable(path, "it must hold exactly 32 bytes"))?;
        Self::from_seed(name, seed)
            .map_err(|_| unusable(path, "ML-DSA-44 needs a witness name of at most 255 bytes"))
    }

    pub(super) fn read(directory: &Path) -> Result<Option<Self>, WitnessUnusable> {
        let public = directory.join(VKEY);
        let Some(stored) = read_if_present(&public).map_err(|error| unusable(&public, error))?
        else {
            return Ok(None);
        };
        let stored = VerifierKey::parse(String::from_utf8_lossy(&stored).trim())
            .map_err(|error| unusable(&public, error))?;
        let secret = directory.join(SEED);
        let derived = Self::from_file(stored.name(), &secret)?;
        if derived.key != stored {
            return Err(unusable(&secret, format_args!("it is not the key in {VKEY}")));
        }
        Ok(Some(derived))
    }

    /// Keeps a seed that is already there.
    pub(super) fn create(
        directory: &Path,
        name: &str,
        entropy: &dyn Entropy,
    ) -> Result<Self, WitnessUnusable> {
        let secret = directory.join(SEED);
        let store_seed = || -> io::Result<()> {
            let mut seed = Zeroizing::new([0; 32]);
            entropy.fill(seed.as_mut_slice());
            // Only its owner can read a temporary file.
            let mut file = tempfile::NamedTempFile::new_in(directory)?;
            file.write_all(seed.as_slice())?;
            file.as_file().sync_all()?;
            file.persist(&secret)?;
            sync_directory(directory)
        };
        if !secret.exists() {
            store_seed().map_err(|error| unusable(&secret, error))?;
        }
        let created = Self::from_file(name, &secret)?;
        let public = directory.join(VKEY);
        replace(&public, format!("{}\n", created.key).as_bytes())
            .map_err(|error| unusable(&public, error))?;
        Ok(created)
    }

    pub(super) const fn verifier_key(&self) -> &VerifierKey {
        &self.key
    }

    /// `None` if the log's origin is too long for this type of cosignature.
    pub(super) fn cosign(&self, checkpoint: &Checkpoint, now: u64) -> Option<NoteSignature> {
        let message = ml_dsa_44_to_be_signed(&self.key, now, checkpoint)?;
        let signature = self.signer.sign_deterministic(&message, &[]).ok()?;
        ml_dsa_44_signature(&self.key, now, &signature.encode().0).ok()
    }
}
