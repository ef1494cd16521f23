//! The ledger port: one connection writes, several read.

use std::sync::{Arc, Mutex};

use attestry_proof::{
    cose::Subject,
    hash::Hash,
    key::Thumbprint,
    log::{edge::Edge, tile::TileId},
    size::{LeafIndex, TreeSize},
};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{
    append,
    confidential::Cipher,
    identity::{invitations, tokens::SpentTokens},
    intake::drafts,
    read::{self, index_of},
};
use crate::{
    db::{self, Pool},
    fence::Fence,
    identity::{people::People, sessions::Sessions},
    ledger::{
        AppendError, Appended, BatchId, BatchRecord, Candidate, DraftOutcome, DraftRecord,
        EntryRecord, Head, Invitation, KeyRecord, Ledger, ManifestRecord, PayloadRecord,
        StoreError, StoredPayload, SubmissionRecord,
    },
    legal::{
        Legal, custodians::Custodians, parties::Parties, recipients::Recipients,
        retention::Retention, search::Search,
    },
    notifications::{outbox::Outbox, webhooks::Webhooks},
    postgres::Nodes,
    releases::{Releases, agreements::Agreements, notices::Notices, uses::Uses},
    sqlite::search::SearchTerms,
    transparency::{cosignatures::Cosignatures, timestamps::Timestamps},
};

/// A ledger in a SQL database.
pub struct SqlLedger {
    pub(crate) writer: Pool,
    pub(crate) readers: Pool,
    pub(crate) tokens: SpentTokens,
    search: SearchTerms,
    pub(super) cipher: Cipher,
    nodes: Option<Nodes>,
    pub(super) fence: Arc<Fence>,
    /// Right edge as of the last batch committed here: a cache, checked against the head before
    /// use.
    edge: Mutex<Option<Edge>>,
}

impl SqlLedger {
    pub(crate) const fn new(
        writer: Pool,
        readers: Pool,
        tokens: SpentTokens,
        search: SearchTerms,
        fence: Arc<Fence>,
    ) -> Self {
        Self {
            writer,
            readers,
            tokens,
            search,
            cipher: Cipher::none(),
            nodes: None,
            fence,
            edge: Mutex::new(None),
        }
    }

    /// Makes this the ledger of one node of several.
    pub(crate) fn among(self, nodes: Option<Nodes>) -> Self {
        Self { nodes, ..self }
    }

    /// Waits for every connection to close.
    pub async fn close(&self) {
        if let Some(nodes) = &self.nodes {
            nodes.leave().await;
        }
        self.tokens.close().await;
        self.search.close().await;
        self.readers.close().await;
        self.writer.close().await;
    }

    pub(super) fn cached_edge(&self) -> Option<Edge> {
        self.edge.lock().unwrap_or_else(std::sync::PoisonError::into_inner).take()
    }

    pub(super) fn cache_edge(&self, edge: Edge) {
        *self.edge.lock().unwrap_or_else(std::sync::PoisonError::into_inner) = Some(edge);
    }
}

impl crate::full::BuiltIn for SqlLedger {}

impl Ledger for SqlLedger {
    fn head(&self) -> BoxFuture<'_, Result<Option<Head>, StoreError>> {
        async { read::head(&mut *self.readers.acquire().await?).await }.boxed()
    }

    fn edge(&self) -> BoxFuture<'_, Result<Edge, StoreError>> {
        async {
            // Entries and tiles never change, so these reads need no common snapshot.
            let mut connection = self.readers.acquire().await?;
            let size = read::head(&mut connection).await?.map_or(TreeSize(0), |head| head.size);
            read::edge(&mut connection, size).await
        }
        .boxed()
    }

    fn append_batch<'a>(
        &'a self,
        batch: BatchId,
        at_ms: i64,
        candidates: &'a [Candidate],
    ) -> BoxFuture<'a, Result<Appended, AppendError>> {
        append::append_batch(self, batch, at_ms, candidates).boxed()
    }

    fn find_batch(&self, batch: BatchId) -> BoxFuture<'_, Result<Option<Head>, StoreError>> {
        async move {
            // A server may still be committing the batch after the connection was lost. The writer's lock waits for that.
            let pool = if self.writer.sqlite().is_some() { &self.readers } else { &self.writer };
            let row: Option<(i64, Vec<u8>)> = db::query_as(
                "SELECT size, root FROM batches WHERE batch_id = ? ORDER BY size DESC LIMIT 1",
            )
            .bind(batch.as_bytes().as_slice())
            .fetch_optional(pool)
            .await?;
            row.map(|(size, root)| read::head_of(size, &root)).transpose()
        }
        .boxed()
    }

    fn batch_of(&self, index: LeafIndex) -> BoxFuture<'_, Result<Option<BatchRecord>, StoreError>> {
        async move {
            let rows = self.batches_after(TreeSize(index.0), 1).await?;
            Ok(rows.into_iter().next())
        }
        .boxed()
    }

    fn batches_after(
        &self,
        size: TreeSize,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<BatchRecord>, StoreError>> {
        async move {
            let rows: Vec<(i64, i64, Vec<u8>, i64)> = db::query_as(
                "SELECT size, first_index, root, committed_at FROM batches WHERE size > ? ORDER BY size LIMIT ?",
            )
            .bind(read::number(size.0))
            .bind(limit)
            .fetch_all(&self.readers)
            .await?;
            rows.into_iter()
                .map(|(size, first, root, committed_at_ms)| {
                    let head = read::head_of(size, &root)?;
                    Ok(BatchRecord { size: head.size, first: index_of(first)?, root: head.root, committed_at_ms })
                })
                .collect()
        }
        .boxed()
    }

    fn find_statement(
        &self,
        issued_at: i64,
        leaf: Hash,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>> {
        async move {
            let index: Option<i64> = db::query_scalar(
                "SELECT leaf_index FROM entries WHERE issued_at = ? AND leaf_hash = ?",
            )
            .bind(issued_at)
            .bind(leaf.as_bytes().as_slice())
            .fetch_optional(&self.readers)
            .await?;
            index.map(index_of).transpose()
        }
        .boxed()
    }

    fn entries(
        &self,
        from: LeafIndex,
        count: u32,
    ) -> BoxFuture<'_, Result<Vec<EntryRecord>, StoreError>> {
        async move { read::entries(&mut *self.readers.acquire().await?, from, count).await }.boxed()
    }

    fn entries_about(
        &self,
        subject: Subject,
        from: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<EntryRecord>, StoreError>> {
        async move {
            read::entries_about(&mut *self.readers.acquire().await?, subject, from, limit).await
        }
        .boxed()
    }

    fn tile(&self, tile: TileId) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move { read::tile(&mut *self.readers.acquire().await?, tile).await }.boxed()
    }

    fn last_about(
        &self,
        subject: Subject,
        before: LeafIndex,
    ) -> BoxFuture<'_, Result<Option<EntryRecord>, StoreError>> {
        async move { read::last_about(&mut *self.readers.acquire().await?, subject, before).await }
            .boxed()
    }

    fn committed_at<'a>(
        &'a self,
        indices: &'a [LeafIndex],
    ) -> BoxFuture<'a, Result<Vec<Option<i64>>, StoreError>> {
        async move { read::committed_at(&mut *self.readers.acquire().await?, indices).await }
            .boxed()
    }

    fn payload(
        &self,
        index: LeafIndex,
    ) -> BoxFuture<'_, Result<Option<(Hash, StoredPayload)>, StoreError>> {
        async move {
            let payloads = self.payloads(&[index]).await?;
            Ok(payloads.into_iter().next().flatten())
        }
        .boxed()
    }

    fn payloads<'a>(
        &'a self,
        indices: &'a [LeafIndex],
    ) -> BoxFuture<'a, Result<Vec<Option<PayloadRecord>>, StoreError>> {
        async move { read::payloads(&mut *self.readers.acquire().await?, indices).await }.boxed()
    }

    fn public_payload(&self, digest: Hash) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            Ok(db::query_scalar(
                "SELECT body FROM payloads WHERE digest = ? AND sealed = 0 LIMIT 1",
            )
            .bind(digest.as_bytes().as_slice())
            .fetch_optional(&self.readers)
            .await?)
        }
        .boxed()
    }

    fn stage_payload<'a>(
        &'a self,
        submission: Uuid,
        digest: Hash,
        sealed: &'a [u8],
        at: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            drafts::drop_staged(&mut transaction, at).await?;
            db::query(
                "INSERT INTO staged_payloads (subject, digest, body, staged_at) VALUES (?, ?, ?, ?)
                 ON CONFLICT (subject, digest) DO UPDATE SET body = excluded.body, staged_at = excluded.staged_at",
            )
            .bind(submission.as_bytes().as_slice())
            .bind(digest.as_bytes().as_slice())
            .bind(sealed)
            .bind(at)
            .execute(&mut *transaction)
            .await?;
            transaction.commit().await?;
            Ok(())
        }
        .boxed()
    }

    fn staged_payload(
        &self,
        submission: Uuid,
        digest: Hash,
    ) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            Ok(db::query_scalar(
                "SELECT body FROM staged_payloads WHERE subject = ? AND digest = ?",
            )
            .bind(submission.as_bytes().as_slice())
            .bind(digest.as_bytes().as_slice())
            .fetch_optional(&self.readers)
            .await?)
        }
        .boxed()
    }

    fn key(&self, thumbprint: Thumbprint) -> BoxFuture<'_, Result<Option<KeyRecord>, StoreError>> {
        async move { read::key(&mut *self.readers.acquire().await?, thumbprint).await }.boxed()
    }

    fn keys(
        &self,
        from: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<KeyRecord>, StoreError>> {
        async move { read::keys(&mut *self.readers.acquire().await?, from, limit).await }.boxed()
    }

    fn submission(&self, id: Uuid) -> BoxFuture<'_, Result<Option<SubmissionRecord>, StoreError>> {
        async move { read::submission(&mut *self.readers.acquire().await?, id).await }.boxed()
    }

    fn submissions_of(
        &self,
        owner: Thumbprint,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SubmissionRecord>, StoreError>> {
        async move {
            read::submissions_of(&mut *self.readers.acquire().await?, owner, before, limit).await
        }
        .boxed()
    }

    fn record_manifest<'a>(
        &'a self,
        manifest: &'a ManifestRecord,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let bytes = self.cipher.mask(manifest).await?;
            db::query(
                "INSERT INTO manifests (submission, commitment, role, files, bytes, openings)
                 VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
            )
            .bind(manifest.submission.as_bytes().as_slice())
            .bind(manifest.commitment.as_bytes().as_slice())
            .bind(manifest.role.as_str())
            .bind(read::number(manifest.files))
            .bind(read::number(bytes))
            .bind(manifest.openings.as_bytes().as_slice())
            .execute(&self.writer)
            .await?;
            Ok(())
        }
        .boxed()
    }

    fn manifest(
        &self,
        submission: Uuid,
        commitment: Hash,
    ) -> BoxFuture<'_, Result<Option<ManifestRecord>, StoreError>> {
        async move {
            let manifests = self.manifests_of(submission).await?;
            Ok(manifests.into_iter().find(|manifest| manifest.commitment == commitment))
        }
        .boxed()
    }

    fn manifests_of(
        &self,
        submission: Uuid,
    ) -> BoxFuture<'_, Result<Vec<ManifestRecord>, StoreError>> {
        async move {
            let mut manifests =
                read::manifests_of(&mut *self.readers.acquire().await?, submission).await?;
            for it in &mut manifests {
                it.bytes = self.cipher.unmask(submission, it.commitment, it.bytes).await?;
            }
            Ok(manifests)
        }
        .boxed()
    }

    fn invite<'a>(&'a self, invitation: &'a Invitation) -> BoxFuture<'a, Result<(), StoreError>> {
        invitations::insert(&self.writer, invitation).boxed()
    }

    fn open_invitation(
        &self,
        code_digest: Hash,
        at: i64,
    ) -> BoxFuture<'_, Result<Option<Invitation>, StoreError>> {
        async move { invitations::open(&mut *self.readers.acquire().await?, code_digest, at).await }
            .boxed()
    }

    fn open_invitations(
        &self,
        at: i64,
        after: Option<Hash>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Invitation>, StoreError>> {
        async move {
            invitations::list(&mut *self.readers.acquire().await?, at, after, limit).await
        }
        .boxed()
    }

    fn cancel_invitation(&self, code_digest: Hash) -> BoxFuture<'_, Result<bool, StoreError>> {
        invitations::cancel(&self.writer, code_digest).boxed()
    }

    fn draft(&self, submission: Uuid) -> BoxFuture<'_, Result<Option<DraftRecord>, StoreError>> {
        async move { drafts::draft(&mut *self.readers.acquire().await?, submission).await }.boxed()
    }

    fn touch_draft(
        &self,
        submission: Uuid,
        owner: Thumbprint,
        at: i64,
        max: u32,
    ) -> BoxFuture<'_, Result<DraftOutcome, StoreError>> {
        drafts::touch(&self.writer, submission, owner, at, max).boxed()
    }

    fn abandon_draft(
        &self,
        before: i64,
        after: Option<(i64, Uuid)>,
    ) -> BoxFuture<'_, Result<Option<(i64, Uuid)>, StoreError>> {
        drafts::abandon(&self.writer, before, after).boxed()
    }

    fn clear_draft(&self, submission: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        drafts::clear(&self.writer, submission).boxed()
    }

    fn idle_uploads(
        &self,
        at: i64,
        before: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(Uuid, Hash)>, StoreError>> {
        drafts::idle_uploads(&self.writer, at, before, limit).boxed()
    }

    fn drop_expired(&self, at: i64) -> BoxFuture<'_, Result<(), StoreError>> {
        drafts::drop_expired(&self.writer, at).boxed()
    }

    fn spend_token<'a>(
        &'a self,
        token_id: &'a str,
        expires_at: i64,
        now: i64,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        self.tokens.spend(token_id, expires_at, now).boxed()
    }

    fn policy(&self) -> BoxFuture<'_, Result<Option<(Hash, u64)>, StoreError>> {
        async move { read::policy(&mut *self.readers.acquire().await?).await }.boxed()
    }

    fn legal(&self) -> &dyn Legal {
        self
    }

    fn custodians(&self) -> &dyn Custodians {
        self
    }

    fn retention(&self) -> &dyn Retention {
        self
    }

    fn notices(&self) -> Option<&dyn Notices> {
        Some(self)
    }

    fn nodes(&self) -> Option<&Nodes> {
        self.nodes.as_ref()
    }

    fn built_in(&self) -> Option<&dyn crate::full::BuiltIn> {
        Some(self)
    }

    fn outbox(&self) -> &dyn Outbox {
        self
    }

    fn parties(&self) -> &dyn Parties {
        self
    }

    fn people(&self) -> &dyn People {
        self
    }

    fn search(&self) -> &dyn Search {
        &self.search
    }

    fn releases(&self) -> &dyn Releases {
        self
    }

    fn recipients(&self) -> &dyn Recipients {
        self
    }

    fn webhooks(&self) -> &dyn Webhooks {
        self
    }

    fn uses(&self) -> &dyn Uses {
        self
    }

    fn agreements(&self) -> &dyn Agreements {
        self
    }

    fn sessions(&self) -> &dyn Sessions {
        self
    }

    fn timestamps(&self) -> &dyn Timestamps {
        self
    }

    fn cosignatures(&self) -> &dyn Cosignatures {
        self
    }

    fn fence(&self) -> Option<&Fence> {
        Some(&self.fence)
    }

    fn replica(&self) -> Option<Arc<crate::replica::Link>> {
        self.writer.capture().filter(|it| it.is_active())?.link()
    }

    fn probe_write<'a>(&'a self, filler: &'a [u8]) -> BoxFuture<'a, Result<(), StoreError>> {
        const INSERT: &str =
            "INSERT INTO staged_payloads (subject, digest, body, staged_at) VALUES (?, ?, ?, 0)";
        const DELETE: &str = "DELETE FROM staged_payloads WHERE subject = ? AND digest = ?";
        async move {
            let (subject, digest) = (Uuid::nil(), Hash::of(filler));
            let (subject, digest) = (subject.as_bytes().as_slice(), digest.as_bytes().as_slice());
            let mut transaction = self.writer.unreplicated().begin().await?;
            db::query(INSERT)
                .bind(subject)
                .bind(digest)
                .bind(filler)
                .execute(&mut *transaction)
                .await?;
            db::query(DELETE).bind(subject).bind(digest).execute(&mut *transaction).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn ping(&self) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            read::head(&mut *self.readers.acquire().await?).await?;
            Ok(())
        }
        .boxed()
    }
}
