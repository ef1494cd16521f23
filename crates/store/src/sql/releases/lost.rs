//! Releases whose statement a restore lost.

use attestry_proof::hash::Hash;
use futures_util::FutureExt as _;
use uuid::Uuid;

use super::{drop_draft, insert_draft, insert_members};
use crate::{
    confidential::Answer,
    db,
    releases::{
        ReleaseDraft,
        lost::{LostReleases, member},
    },
    sql::ledger::SqlLedger,
};

/// Whether the row of `releases` has its statement in the log.
pub(super) const IS_LOGGED: &str =
    "NOT EXISTS (SELECT 1 FROM lost_releases WHERE lost_releases.release = releases.id)";

impl LostReleases for SqlLedger {
    fn is_downloaded(&self, release: Uuid) -> Answer<'_, bool> {
        const SQL: &str = "SELECT EXISTS (SELECT 1 FROM release_downloads WHERE release = ?)";
        let query = db::query_scalar(SQL).bind(release.as_bytes().to_vec());
        async move { Ok(query.fetch_one(&self.readers).await?) }.boxed()
    }

    fn prepare<'a>(
        &'a self,
        draft: &'a ReleaseDraft,
        (leaf, payload): (Hash, &'a [u8]),
        members: &'a [Uuid],
    ) -> Answer<'a, ()> {
        const SQL: &str = "INSERT INTO lost_releases (release, leaf_hash, payload) VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
        async move {
            let mut transaction = self.writer.begin().await?;
            drop_draft(&mut transaction, draft.id).await?;
            insert_draft(&mut transaction, draft).await?;
            let members = Vec::from_iter(members.iter().copied().map(member));
            insert_members(&mut transaction, draft.id, &members).await?;
            let query = db::query(SQL).bind(draft.id.as_bytes().to_vec());
            query.bind(leaf.0.to_vec()).bind(payload).execute(&mut *transaction).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn payload(&self, release: Uuid) -> Answer<'_, Option<Vec<u8>>> {
        const SQL: &str = "SELECT payload FROM lost_releases WHERE release = ?";
        let query = db::query_scalar(SQL).bind(release.as_bytes().to_vec());
        async move { Ok(query.fetch_optional(&self.readers).await?) }.boxed()
    }
}
