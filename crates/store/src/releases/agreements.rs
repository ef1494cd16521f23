//! The port for agreements: what consumers of a program accept before they take releases along, and who
//! accepted it.
//!
//! What a statement changes is an [`AgreementChange`] and commits with its entry.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::error::StoreError;

/// What commits with the entry of a statement about an agreement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgreementChange {
    /// A program, or one of its recipients, has another one from here on.
    Set {
        /// Number of the program.
        program: Uuid,
        /// Version of the agreement.
        version: u32,
        /// The one consumer that it is for; `None` for all who have none of their own.
        recipient: Option<Thumbprint>,
        /// SHA-256 of the text, and the text, sealed; `None` if there is none any more.
        text: Option<(Hash, Vec<u8>)>,
    },
    /// A consumer accepts one.
    Accepted {
        /// Number of the program.
        program: Uuid,
        /// Version of the agreement.
        version: u32,
        /// The consumer's key.
        holder: Thumbprint,
    },
}

/// The newest agreement of a program, or of one of its recipients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgreementRecord {
    /// Position of the statement that set it.
    pub index: LeafIndex,
    /// Its version.
    pub version: u32,
    /// SHA-256 of the text, and the text, sealed; `None` if there is none any more.
    pub text: Option<(Hash, Vec<u8>)>,
}

/// What the database must do for agreements.
pub trait Agreements: Send + Sync {
    /// How many were set in a program, by its number, for whomever: the version of the last one.
    fn versions(&self, program: Uuid) -> BoxFuture<'_, Result<u32, StoreError>>;

    /// The newest that was set for this recipient alone, or without one for everybody; `None` if none ever was.
    fn agreement(
        &self,
        program: Uuid,
        recipient: Option<Thumbprint>,
    ) -> BoxFuture<'_, Result<Option<AgreementRecord>, StoreError>>;

    /// Where a consumer first accepted a version.
    fn accepted(
        &self,
        program: Uuid,
        version: u32,
        holder: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>>;
}
