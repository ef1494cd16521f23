//! Proof that some files are in a manifest, without the others.

use super::batch::{self, BatchProofError, FILES};
use super::document::{self, DocumentError};
use super::{FileRecord, MAX_FILES, RecordError};
use crate::hash::Hash;

/// Largest proof document, in bytes.
pub const MAX_PROOF_BYTES: usize = 128 << 20;

const SCHEMA: &str = "attestry/manifest-proof/v1";

/// Positions of files in path order, rising, and the node hashes that lead from them to the root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ManifestProof {
    indices: Vec<usize>,
    lemmas: Vec<Hash>,
}

/// Why a proof is malformed, or does not show that files are in a manifest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ManifestProofError {
    /// The bytes are no such document.
    #[error(transparent)]
    Document(#[from] DocumentError),
    /// The manifest claims more files than any may have.
    #[error("a manifest of {found} files is too long, the limit is {limit}")]
    TooManyFiles {
        /// The count given.
        found: u64,
        /// Most files accepted.
        limit: usize,
    },
    /// The files to check are not those that the proof is about.
    #[error("the proof is about other positions than those asked about")]
    OtherPositions,
    /// A record is not acceptable by itself.
    #[error("file {index} of the manifest: {source}")]
    Record {
        /// Position of the file.
        index: usize,
        /// What is wrong with it.
        source: RecordError,
    },
    /// The tree does not bear the claim.
    #[error(transparent)]
    Batch(#[from] BatchProofError),
}

impl ManifestProof {
    /// Of parts that came in another document.
    pub(crate) const fn of_parts(indices: Vec<usize>, lemmas: Vec<Hash>) -> Self {
        Self { indices, lemmas }
    }

    pub(super) fn build(leaves: &[Hash], indices: &[usize]) -> Result<Self, ManifestProofError> {
        let mut indices = indices.to_vec();
        indices.sort_unstable();
        indices.dedup();
        let lemmas = batch::prove(leaves, &indices)?;
        Ok(Self { indices, lemmas })
    }

    /// Positions that the proof is about, in path order, counted from zero.
    #[must_use]
    pub fn indices(&self) -> &[usize] {
        &self.indices
    }

    /// Hashes of the siblings that cannot be computed, from the highest node down.
    #[must_use]
    pub fn lemmas(&self) -> &[Hash] {
        &self.lemmas
    }

    /// Checks that each `(position, record)` is in the manifest with this commitment and count,
    /// both of which must come from one signed payload. The positions must be exactly the proof's.
    ///
    /// # Errors
    /// See [`ManifestProofError`].
    pub fn verify(
        &self,
        commitment: &Hash,
        count: u64,
        files: &[(usize, &FileRecord)],
    ) -> Result<(), ManifestProofError> {
        if count > MAX_FILES as u64 {
            return Err(ManifestProofError::TooManyFiles { found: count, limit: MAX_FILES });
        }
        let mut positions: Vec<usize> = files.iter().map(|(index, _)| *index).collect();
        positions.sort_unstable();
        if let Some(pair) = positions.windows(2).find(|pair| pair[0] == pair[1]) {
            return Err(BatchProofError::IndexRepeated { found: pair[0] }.into());
        }
        if positions != self.indices {
            return Err(ManifestProofError::OtherPositions);
        }
        for (index, file) in files {
            file.validate()
                .map_err(|source| ManifestProofError::Record { index: *index, source })?;
        }
        let leaves: Vec<(usize, Hash)> =
            files.iter().map(|(index, file)| (*index, file.leaf())).collect();
        Ok(batch::verify(&FILES, commitment, count, &leaves, &self.lemmas)?)
    }

    /// Writes the proof as JSON: schema, indices, lemmas in hex.
    #[must_use]
    pub fn to_json(&self) -> Vec<u8> {
        document::write(SCHEMA, &self.indices, &self.lemmas)
    }

    /// Reads what [`ManifestProof::to_json`] writes.
    ///
    /// # Errors
    /// [`ManifestProofError::Document`].
    pub fn parse(bytes: &[u8]) -> Result<Self, ManifestProofError> {
        let (indices, lemmas) = document::read(SCHEMA, bytes, MAX_PROOF_BYTES)?;
        Ok(Self { indices, lemmas })
    }
}
