//! Data keys in memory: one per submission, one per sealed object.

use std::{fmt, sync::Arc};

use attestry_platform::entropy::Entropy;
use attestry_proof::hash::Hash;
use attestry_store::{files::ObjectId, keyring::WrappedObjectKey};
use hmac::{Hmac, KeyInit, Mac as _};
use sha2::Sha256;
use uuid::Uuid;
use zeroize::Zeroizing;

use super::{
    envelope::{self, EnvelopeError, KEY_BYTES},
    padding::padded,
};

const OBJECT_KEY_LABEL: &[u8] = b"attestry/object-key/v1";
const KEY_ID_LABEL: &[u8] = b"attestry/key-id/v1";

/// The key of one submission. Copies share one secret, which is overwritten when the last is
/// dropped.
#[derive(Clone)]
pub struct SubmissionKey(Arc<Zeroizing<[u8; KEY_BYTES]>>);

impl SubmissionKey {
    pub(super) fn random(entropy: &dyn Entropy) -> Self {
        Self(Arc::new(random_key(entropy)))
    }

    pub(super) fn new(bytes: Zeroizing<[u8; KEY_BYTES]>) -> Self {
        Self(Arc::new(bytes))
    }

    pub(super) fn as_bytes(&self) -> &[u8; KEY_BYTES] {
        &self.0
    }
}

impl SubmissionKey {
    /// HMAC-SHA-256 of `text`, for uses that differ by `domain`: equal texts can be found without
    /// being readable, and not guessed without this key.
    #[must_use]
    pub fn fingerprint(&self, domain: &str, text: &str) -> Hash {
        self.fingerprints(domain)(text)
    }

    /// [`Self::fingerprint`] for many texts, at half the cost for each.
    #[doc(hidden)]
    pub fn fingerprints(&self, domain: &str) -> impl Fn(&str) -> Hash + use<> {
        // A key of 32 bytes is never refused.
        let Ok(mut mac) = <Hmac<Sha256> as KeyInit>::new_from_slice(&self.0[..]) else {
            unreachable!("HMAC takes keys of every length")
        };
        mac.update(&(domain.len() as u64).to_be_bytes());
        mac.update(domain.as_bytes());
        move |text| Hash(mac.clone().chain_update(text).finalize().into_bytes().into())
    }
}

impl fmt::Debug for SubmissionKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SubmissionKey(secret)")
    }
}

/// What only the holder of an object's key may know about its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FileFacts {
    pub sha256: Hash,
    pub size: u64,
    /// Set if the file was stored without padding: its position in its pack, or 0.
    pub unpadded_at: Option<u64>,
}

impl FileFacts {
    /// Digest ‖ u64be size, then u64be position if there is one.
    fn write(&self, bytes: &mut Vec<u8>) {
        bytes.extend_from_slice(self.sha256.as_bytes());
        bytes.extend_from_slice(&self.size.to_be_bytes());
        bytes.extend(self.unpadded_at.into_iter().flat_map(u64::to_be_bytes));
    }

    fn read(bytes: &[u8]) -> Option<Self> {
        let (sha256, rest) = bytes.split_first_chunk()?;
        let (size, rest) = rest.split_first_chunk()?;
        let unpadded_at = match rest {
            [] => None,
            at => Some(u64::from_be_bytes(at.try_into().ok()?)),
        };
        Some(Self { sha256: Hash(*sha256), size: u64::from_be_bytes(*size), unpadded_at })
    }
}

/// The key of one sealed object.
#[derive(Clone)]
pub(super) struct ObjectKey {
    secret: Zeroizing<[u8; KEY_BYTES]>,
    /// `None` in a key of an earlier release, whose file's record has the digest and the exact size.
    pub file: Option<FileFacts>,
}

impl ObjectKey {
    pub(super) fn random(entropy: &dyn Entropy) -> Self {
        Self { secret: random_key(entropy), file: None }
    }

    /// A key for a file that is about to be stored.
    pub(super) fn for_file(entropy: &dyn Entropy, sha256: Hash, size: u64) -> Self {
        Self { file: Some(FileFacts { sha256, size, unpadded_at: None }), ..Self::random(entropy) }
    }

    pub(super) fn as_bytes(&self) -> &[u8; KEY_BYTES] {
        &self.secret
    }

    /// The zeros that follow a part which ends at this position of the file.
    pub(super) fn padding_after(&self, end: u64) -> u64 {
        let padded_file = self.file.filter(|file| file.unpadded_at.is_none() && file.size == end);
        padded_file.map_or(0, |file| padded(file.size) - file.size)
    }

    /// Tells keys apart without revealing them: the first half of a hash of 32 random bytes.
    pub(super) fn id(&self) -> [u8; 16] {
        let digest = Zeroizing::new(Hash::of_parts(&[KEY_ID_LABEL, self.as_bytes()]).0);
        let mut id = [0; 16];
        id.copy_from_slice(&digest[..16]);
        id
    }

    /// The row the keyring keeps.
    pub(super) fn wrap(
        &self,
        key: &SubmissionKey,
        entropy: &dyn Entropy,
        subject: Uuid,
        object: ObjectId,
    ) -> Result<WrappedObjectKey, EnvelopeError> {
        let bound = object_key_place(subject, object);
        // Large enough that no copy of the secret is left behind by growing.
        let mut plain = Zeroizing::new(Vec::with_capacity(3 * KEY_BYTES));
        plain.extend_from_slice(self.as_bytes());
        if let Some(file) = &self.file {
            file.write(&mut plain);
        }
        let wrapped = envelope::seal(key.as_bytes(), entropy, &bound, &plain)?;
        Ok(WrappedObjectKey { object, subject, wrapped })
    }

    pub(super) fn unwrap_row(
        key: &SubmissionKey,
        row: &WrappedObjectKey,
    ) -> Result<Self, EnvelopeError> {
        let bound = object_key_place(row.subject, row.object);
        let plain = envelope::open(key.as_bytes(), &bound, &row.wrapped)?;
        let length = EnvelopeError::KeyLength { found: plain.len(), required: KEY_BYTES };
        let (secret, rest) = plain.split_first_chunk::<KEY_BYTES>().ok_or(length)?;
        let file = if rest.is_empty() { None } else { Some(FileFacts::read(rest).ok_or(length)?) };
        Ok(Self { secret: Zeroizing::new(*secret), file })
    }
}

impl fmt::Debug for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ObjectKey(secret)")
    }
}

fn random_key(entropy: &dyn Entropy) -> Zeroizing<[u8; KEY_BYTES]> {
    let mut bytes = Zeroizing::new([0; KEY_BYTES]);
    entropy.fill(&mut *bytes);
    bytes
}

fn object_key_place(subject: Uuid, object: ObjectId) -> Vec<u8> {
    envelope::bind(OBJECT_KEY_LABEL, &[subject.as_bytes(), object.0.as_bytes()])
}

#[cfg(test)]
mod tests {
    use super::*;
    use attestry_testing::entropy::SeededEntropy;

    const SUBJECT: Uuid = Uuid::from_u128(1);
    const OBJECT: ObjectId = ObjectId(Uuid::from_u128(2));

    #[test]
    fn an_object_key_comes_back_under_its_submission_key() {
        let entropy = SeededEntropy::new(1);
        let (outer, inner) = (SubmissionKey::random(&entropy), ObjectKey::random(&entropy));
        let row = inner.wrap(&outer, &entropy, SUBJECT, OBJECT).unwrap();
        let back = ObjectKey::unwrap_row(&outer, &row).unwrap();
        assert_eq!(back.as_bytes(), inner.as_bytes());
        assert_eq!(back.id(), inner.id());
    }

    #[test]
    fn the_facts_of_a_file_are_wrapped_with_its_key() {
        let entropy = SeededEntropy::new(1);
        let outer = SubmissionKey::random(&entropy);
        for (unpadded_at, padding, length) in [(None, 24, 72), (Some(0), 0, 80), (Some(9), 0, 80)] {
            let mut inner = ObjectKey::random(&entropy);
            inner.file = Some(FileFacts { sha256: Hash([7; 32]), size: 1000, unpadded_at });
            let row = inner.wrap(&outer, &entropy, SUBJECT, OBJECT).unwrap();
            assert_eq!(row.wrapped.len(), length + envelope::OVERHEAD_BYTES);
            let back = ObjectKey::unwrap_row(&outer, &row).unwrap();
            assert_eq!((back.as_bytes(), back.file), (inner.as_bytes(), inner.file));
            assert_eq!((back.padding_after(999), back.padding_after(1000)), (0, padding));
        }
    }

    #[test]
    fn a_row_moved_to_another_object_subject_or_key_is_refused() {
        let entropy = SeededEntropy::new(1);
        let (outer, inner) = (SubmissionKey::random(&entropy), ObjectKey::random(&entropy));
        let row = inner.wrap(&outer, &entropy, SUBJECT, OBJECT).unwrap();
        let moved = WrappedObjectKey { object: ObjectId(Uuid::from_u128(3)), ..row.clone() };
        let taken = WrappedObjectKey { subject: Uuid::from_u128(3), ..row.clone() };
        for bad in [moved, taken] {
            assert_eq!(ObjectKey::unwrap_row(&outer, &bad).unwrap_err(), EnvelopeError::Refused);
        }
        let other = SubmissionKey::random(&entropy);
        assert_eq!(ObjectKey::unwrap_row(&other, &row).unwrap_err(), EnvelopeError::Refused);
    }

    #[test]
    fn keys_do_not_print_themselves() {
        let entropy = SeededEntropy::new(1);
        let key = ObjectKey::random(&entropy);
        let shown = format!("{key:?} {:?}", SubmissionKey::random(&entropy));
        assert_eq!(shown, "ObjectKey(secret) SubmissionKey(secret)");
        assert_ne!(key.id()[..], key.as_bytes()[..16]);
    }
}
