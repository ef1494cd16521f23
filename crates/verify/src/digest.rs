//! SHA-256 of whole files, piece by piece.
//!
//! Reading a release is mostly this. On processors without SHA instructions `aws-lc-rs` is faster (docs/reference/benchmarks.md) than
//! `sha2`, which hashes everything short.

use attestry_proof::hash::{HASH_BYTES, Hash};
use aws_lc_rs::digest::{Context, SHA256};

/// The hash of a content that arrives in pieces.
#[derive(Clone)]
pub struct ContentHasher(Context);

impl Default for ContentHasher {
    fn default() -> Self {
        Self(Context::new(&SHA256))
    }
}

impl ContentHasher {
    /// Takes the next piece.
    pub fn update(&mut self, piece: &[u8]) {
        self.0.update(piece);
    }

    /// The hash of all pieces.
    #[must_use]
    pub fn finish(self) -> Hash {
        let digest = self.0.finish();
        let mut bytes = [0; HASH_BYTES];
        bytes.copy_from_slice(digest.as_ref());
        Hash(bytes)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn both_libraries_agree_on_any_pieces(pieces: Vec<Vec<u8>>) {
            let mut hasher = ContentHasher::default();
            pieces.iter().for_each(|piece| hasher.update(piece));
            prop_assert_eq!(hasher.finish(), Hash::of(&pieces.concat()));
        }
    }
}
