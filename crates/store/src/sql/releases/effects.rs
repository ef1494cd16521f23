//! What changes about releases together with an entry.

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use super::{
    super::{
        append::{upsert_rows, with_rows},
        read::number,
    },
    bit,
};
use crate::{
    db::{self, Connection},
    ledger::{Effect, StoreError},
};

/// Keeps by which decision, and with which files, submissions are cleared. Each decision is about another submission.
pub(in crate::sql) async fn note_clearances(
    connection: &mut Connection,
    decisions: &[(Hash, &Effect)],
) -> Result<(), StoreError> {
    const GRANT: (&str, &str) = (
        "INSERT INTO clearances (submission, purpose, leaf_hash, request, deliverable) VALUES ",
        " ON CONFLICT (submission, purpose) DO UPDATE SET
         leaf_hash = excluded.leaf_hash, request = excluded.request, deliverable = excluded.deliverable",
    );
    const END: &str =
        "DELETE FROM clearances WHERE (submission, purpose) IN (SELECT item, bits FROM given)";
    let (mut grants, mut ends) = (Vec::new(), Vec::new());
    for (leaf, effect) in decisions {
        let Effect::Cleared { submission, purposes, granted, files } = effect else { continue };
        for purpose in purposes.iter().map(bit) {
            match files.filter(|_| *granted) {
                Some(files) => grants.push((*submission, purpose, *leaf, files)),
                None => ends.push((*submission, purpose)),
            }
        }
    }
    upsert_rows(
        connection,
        GRANT,
        5,
        &grants,
        |query, (id, purpose, leaf, (request, deliverable))| {
            let query = query.bind(&id.as_bytes()[..]).bind(purpose).bind(&leaf.0[..]);
            query.bind(&request.0[..]).bind(&deliverable.0[..])
        },
    )
    .await?;
    with_rows(connection, "item, bits", END, &ends, |query, (id, purpose)| {
        query.bind(&id.as_bytes()[..]).bind(purpose)
    })
    .await?;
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
    .execute(&mut *connection)
    .await?;
    // A new release cannot have the files that a case has erased, so that case does not concern it.
    db::query(
        "INSERT INTO spared_releases (case_id, submission, release)
         SELECT case_id, case_submissions.submission, release FROM release_members
         CROSS JOIN case_submissions ON case_submissions.submission = release_members.submission AND files = x''
         WHERE release = ?1 AND NOT EXISTS (SELECT 1 FROM lost_releases WHERE lost_releases.release = ?1)
         ON CONFLICT DO NOTHING",
    )
    .bind(release.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}
