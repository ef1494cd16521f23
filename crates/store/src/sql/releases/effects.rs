//! What changes about releases together with an entry.

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use super::{super::read::number, bit};
use crate::{
    db::{self, Connection},
    ledger::{Effect, StoreError},
};

/// Keeps by which decision, and with which files, a submission is cleared.
pub(in crate::sql) async fn note_clearance(
    connection: &mut Connection,
    leaf: Hash,
    effect: &Effect,
) -> Result<(), StoreError> {
    let Effect::Cleared { submission, purposes, granted, files } = effect else { return Ok(()) };
    for purpose in purposes.iter() {
        let query = match files.filter(|_| *granted) {
            Some((request, deliverable)) => db::query(
                "INSERT INTO clearances (submission, purpose, leaf_hash, request, deliverable)
                 VALUES (?, ?, ?, ?, ?) ON CONFLICT (submission, purpose) DO UPDATE SET
                 leaf_hash = excluded.leaf_hash, request = excluded.request, deliverable = excluded.deliverable",
            )
            .bind(submission.as_bytes().as_slice())
            .bind(bit(purpose))
            .bind(leaf.0.to_vec())
            .bind(request.0.to_vec())
            .bind(deliverable.0.to_vec()),
            None => db::query("DELETE FROM clearances WHERE submission = ? AND purpose = ?")
                .bind(submission.as_bytes().as_slice())
                .bind(bit(purpose)),
        };
        query.execute(&mut *connection).await?;
    }
    Ok(())
}

/// The draft becomes a release by this entry. A lost release keeps the leaf hash by which its recipients know it.
pub(in crate::sql) async fn publish(
    connection: &mut Connection,
    (index, leaf): (LeafIndex, Hash),
    release: Uuid,
) -> Result<(), StoreError> {
    db::query(
        "UPDATE releases SET leaf_index = ?1,
             leaf_hash = coalesce((SELECT leaf_hash FROM lost_releases WHERE release = ?3), ?2)
         WHERE id = ?3 AND leaf_index IS NULL",
    )
    .bind(number(index.0))
    .bind(leaf.as_bytes().as_slice())
    .bind(release.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}
