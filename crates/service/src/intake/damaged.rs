//! What the search index does with an entry that it cannot read.

use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use crate::ServiceError;

/// An outage stays an error, since skipping the entry would hide its duplicates for good.
pub(super) fn skip_damaged(
    submission: Uuid,
    index: LeafIndex,
    indexed: Result<(), ServiceError>,
) -> Result<(), ServiceError> {
    match indexed {
        Err(error @ ServiceError::Store(_)) => return Err(error),
        Err(ServiceError::Vault(error)) if error.is_transient() => return Err(error.into()),
        Err(error) => report_damaged(submission, index, &error),
        Ok(()) => {}
    }
    Ok(())
}

/// Logs the damage, which `fsck` reports in detail. Indexing continues with the next entry.
pub(super) fn report_damaged(submission: Uuid, index: LeafIndex, error: &ServiceError) {
    tracing::error!(%submission, %index, %error, "could not be indexed for search");
}
