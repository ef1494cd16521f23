//! Encrypting the ledger's columns that tell sizes and digests of files.

use attestry_platform::entropy::random_bytes;
use attestry_proof::hash::{HASH_BYTES, Hash};
use attestry_seal::{NONCE_BYTES, TAG_BYTES};
use attestry_store::{
    confidential::{Answer, ColumnCipher, unavailable},
    ledger::StoreError,
};
use uuid::Uuid;

use super::{KeysError, Vault, envelope, padding};

/// With the nonce, it fills the place of a list's first digest.
const MAGIC: &[u8; HASH_BYTES - NONCE_BYTES] = b"ATSTLST\x01";
const LABEL: &[u8] = b"attestry/digest-list/v1";
const INVALID: StoreError = StoreError::Corrupt { what: "encrypted list of files", place: 0 };

impl ColumnCipher for Vault {
    /// A commitment has only one size, so no key stream is used for two values.
    fn toggle_size(
        &self,
        submission: Uuid,
        commitment: Hash,
        bytes: u64,
    ) -> Answer<'_, Option<u64>> {
        Box::pin(async move {
            let key = match self.existing_key(submission).await {
                Ok(key) => key,
                Err(error) if error.is_transient() => return Err(unavailable(error)),
                Err(_) => return Ok(None),
            };
            let stream = key.fingerprint("attestry/manifest-size/v1", &commitment.to_hex());
            let mask = u64::from_be_bytes(std::array::from_fn(|at| stream.0[at]));
            Ok(Some(bytes ^ (mask & (padding::step(bytes) - 1))))
        })
    }

    /// Magic ‖ nonce ‖ ciphertext of the digests and 16 zeros, so that the result is a list of hashes too.
    fn seal_digests(&self, case: Uuid, digests: Vec<Hash>) -> Answer<'_, Vec<Hash>> {
        Box::pin(async move {
            if digests.is_empty() {
                return Ok(digests);
            }
            let key = self.submission_key(case).await.map_err(failed)?;
            let nonce: [u8; NONCE_BYTES] = random_bytes(self.entropy());
            let mut plain = joined(&digests);
            plain.resize(plain.len() + HASH_BYTES - TAG_BYTES, 0);
            let bound = envelope::bind(LABEL, &[case.as_bytes()]);
            let sealed = attestry_seal::seal(key.as_bytes(), &nonce, &bound, &plain);
            Ok(split(&[&MAGIC[..], &nonce[..], &sealed.map_err(|_| INVALID)?[..]].concat()))
        })
    }

    fn open_digests(&self, case: Uuid, stored: Vec<Hash>) -> Answer<'_, Vec<Hash>> {
        Box::pin(async move {
            let Some(nonce) = nonce_of(&stored) else { return Ok(stored) };
            let key = self.existing_key(case).await.map_err(failed)?;
            let bound = envelope::bind(LABEL, &[case.as_bytes()]);
            let plain = attestry_seal::open(key.as_bytes(), &nonce, &bound, &joined(&stored[1..]));
            Ok(split(&plain.map_err(|_| INVALID)?))
        })
    }
}

fn nonce_of(stored: &[Hash]) -> Option<[u8; NONCE_BYTES]> {
    stored.first()?.0.strip_prefix(MAGIC)?.try_into().ok()
}

fn joined(hashes: &[Hash]) -> Vec<u8> {
    hashes.iter().flat_map(|hash| hash.0).collect()
}

fn split(bytes: &[u8]) -> Vec<Hash> {
    bytes.as_chunks::<HASH_BYTES>().0.iter().copied().map(Hash).collect()
}

fn failed(error: KeysError) -> StoreError {
    if error.is_transient() { unavailable(error) } else { INVALID }
}
