//! The audit ports: tables read as they are.

mod cosignatures;
mod matters;
mod people;
mod releases;
mod timestamps;

use attestry_proof::{hash::Hash, key::Thumbprint};
use futures_util::{FutureExt as _, future::BoxFuture};

use uuid::Uuid;

use super::{
    files,
    read::{corrupt, number},
};
use crate::{
    audit::{
        After, KeyringAudit, LedgerAudit, RawBatch, RawEntry, RawFile, RawHead, RawKey,
        RawManifest, RawObjectKey, RawPayload, RawPolicy, RawStaged, RawSubmission, RawUpload,
        Rows,
    },
    db::{self, FromRow, Pool},
    files::{FilesError, ObjectId},
    ledger::StoreError,
    postgres,
    sqlite::{self, audit::UpgradedCopy},
};

/// A ledger's tables, for reading only.
pub struct SqlLedgerAudit {
    pub(crate) pool: Pool,
    pub(crate) _copy: Option<UpgradedCopy>,
}

/// A keyring's tables, for reading only.
pub struct SqlKeyringAudit {
    pub(crate) pool: Pool,
    pub(crate) copy: Option<UpgradedCopy>,
}

impl SqlLedgerAudit {
    /// Waits for every connection to close.
    pub async fn close(&self) {
        self.pool.close().await;
    }

    async fn all<T, const N: usize>(
        &self,
        sql: &'static str,
        numbers: [i64; N],
    ) -> Result<Vec<T>, StoreError>
    where
        T: FromRow,
    {
        let query = numbers.into_iter().fold(db::query_as(sql), |query, value| query.bind(value));
        Ok(query.fetch_all(&self.pool).await?)
    }

    /// Whether the schema has a table that a migration added. SQLite is audited through an upgraded
    /// copy, but PostgreSQL is read in place and may still have the schema of an earlier release.
    async fn has_table(&self, name: &str) -> Result<bool, StoreError> {
        if self.pool.sqlite().is_some() {
            return Ok(true);
        }
        let query = db::query_scalar("SELECT to_regclass(?) IS NOT NULL").bind(name);
        let found: Vec<bool> = query.fetch_all(&self.pool).await?;
        Ok(found.contains(&true))
    }

    /// The single column of a statement that only takes a limit.
    fn column(&self, sql: &'static str, limit: u32) -> Rows<'_, Vec<u8>> {
        async move {
            let rows: Vec<(Vec<u8>,)> = self.all(sql, [limit.into()]).await?;
            Ok(rows.into_iter().map(|(value,)| value).collect())
        }
        .boxed()
    }

    /// A page by a key of bytes.
    async fn page<T>(
        &self,
        sql: &'static str,
        after: Option<&[u8]>,
        limit: u32,
    ) -> Result<Vec<T>, StoreError>
    where
        T: FromRow,
    {
        // An empty blob comes before every key.
        let query = db::query_as(sql).bind(after.unwrap_or_default()).bind(limit);
        Ok(query.fetch_all(&self.pool).await?)
    }

    /// A page by two keys of bytes.
    async fn pairs<T>(
        &self,
        sql: &'static str,
        after: After<'_>,
        limit: u32,
    ) -> Result<Vec<T>, StoreError>
    where
        T: FromRow,
    {
        let (first, second) = after.unwrap_or_default();
        let query = db::query_as(sql).bind(first).bind(second).bind(limit);
        Ok(query.fetch_all(&self.pool).await?)
    }
}

impl SqlKeyringAudit {
    /// Waits for every connection to close.
    pub async fn close(&self) {
        self.pool.close().await;
    }
}

type EntryColumns = (i64, i64, Vec<u8>, Vec<u8>, Vec<u8>, String, Vec<u8>);
type KeyColumns = (Vec<u8>, Vec<u8>, String, String, i64, Option<i64>, i64, Option<Vec<u8>>, bool);
type ManifestColumns = (Vec<u8>, Vec<u8>, String, i64, i64, Vec<u8>);

fn manifest_of(
    (submission, commitment, role, files, bytes, openings): ManifestColumns,
) -> RawManifest {
    RawManifest { submission, commitment, role, files, bytes, openings }
}

impl LedgerAudit for SqlLedgerAudit {
    fn integrity(&self, limit: u32) -> Rows<'_, String> {
        match self.pool.sqlite() {
            Some(pool) => sqlite::audit::ledger_integrity(pool, limit).boxed(),
            None => postgres::schema::integrity(&self.pool).boxed(),
        }
    }

    fn head(&self) -> BoxFuture<'_, Result<Option<RawHead>, StoreError>> {
        async {
            let rows: Vec<(i64, Vec<u8>)> = self.all("SELECT size, root FROM head", []).await?;
            Ok(rows.into_iter().next().map(|(size, root)| RawHead { size, root }))
        }
        .boxed()
    }

    fn batches(&self, size: i64, limit: u32) -> Rows<'_, RawBatch> {
        async move {
            const SQL: &str =
                "SELECT size, first_index, root FROM batches WHERE size > ? ORDER BY size LIMIT ?";
            let rows: Vec<(i64, i64, Vec<u8>)> = self.all(SQL, [size, limit.into()]).await?;
            Ok(rows.into_iter().map(|(size, first, root)| RawBatch { size, first, root }).collect())
        }
        .boxed()
    }

    fn last_batch(&self) -> BoxFuture<'_, Result<Option<i64>, StoreError>> {
        async {
            let rows: Vec<(Option<i64>,)> = self.all("SELECT max(size) FROM batches", []).await?;
            Ok(rows.into_iter().next().and_then(|(size,)| size))
        }
        .boxed()
    }

    fn entries(&self, from: i64, to: i64) -> Rows<'_, RawEntry> {
        async move {
            const SQL: &str =
                "SELECT leaf_index, issued_at, leaf_hash, subject, issuer, content_type, entry
                 FROM entries WHERE leaf_index >= ? AND leaf_index < ? ORDER BY leaf_index";
            let rows: Vec<EntryColumns> = self.all(SQL, [from, to]).await?;
            let row = |(index, issued_at, leaf_hash, subject, issuer, content_type, entry)| {
                RawEntry { index, issued_at, leaf_hash, subject, issuer, content_type, entry }
            };
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn entry_bounds(&self) -> BoxFuture<'_, Result<Option<(i64, i64)>, StoreError>> {
        async {
            // Two questions: each is answered from one end of the table.
            let low: Vec<(Option<i64>,)> =
                self.all("SELECT min(leaf_index) FROM entries", []).await?;
            let high: Vec<(Option<i64>,)> =
                self.all("SELECT max(leaf_index) FROM entries", []).await?;
            let first =
                |rows: Vec<(Option<i64>,)>| rows.into_iter().next().and_then(|(value,)| value);
            Ok(first(low).zip(first(high)))
        }
        .boxed()
    }

    fn payloads(&self, from: i64, to: i64) -> Rows<'_, RawPayload> {
        async move {
            const SQL: &str = "SELECT leaf_index, digest, sealed, body, sealed_under FROM payloads
                 WHERE leaf_index >= ? AND leaf_index < ? ORDER BY leaf_index";
            type Row = (i64, Vec<u8>, bool, Vec<u8>, Option<Vec<u8>>);
            let rows: Vec<Row> = self.all(SQL, [from, to]).await?;
            let row = |(index, digest, sealed, body, sealed_under)| RawPayload {
                index,
                digest,
                sealed,
                body,
                sealed_under,
            };
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn payloads_outside(&self, from: i64, to: i64, limit: u32) -> Rows<'_, i64> {
        async move {
            const SQL: &str =
                "SELECT leaf_index FROM payloads WHERE leaf_index < ? OR leaf_index >= ? LIMIT ?";
            let rows: Vec<(i64,)> = self.all(SQL, [from, to, limit.into()]).await?;
            Ok(rows.into_iter().map(|(index,)| index).collect())
        }
        .boxed()
    }

    fn staged<'a>(&'a self, after: After<'a>, limit: u32) -> Rows<'a, RawStaged> {
        async move {
            const SQL: &str = "SELECT subject, digest, body FROM staged_payloads
                 WHERE (subject, digest) > (?, ?) ORDER BY subject, digest LIMIT ?";
            let rows: Vec<(Vec<u8>, Vec<u8>, Vec<u8>)> = self.pairs(SQL, after, limit).await?;
            let row = |(subject, digest, body)| RawStaged { subject, digest, body };
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn tile(&self, level: u8, index: u64) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            const SQL: &str = "SELECT hashes FROM tiles WHERE level = ? AND tile_index = ?";
            let rows: Vec<(Vec<u8>,)> = self.all(SQL, [level.into(), number(index)]).await?;
            Ok(rows.into_iter().next().map(|(hashes,)| hashes))
        }
        .boxed()
    }

    fn tiles(&self, after: Option<(i64, i64)>, limit: u32) -> Rows<'_, (i64, i64)> {
        async move {
            const SQL: &str = "SELECT level, tile_index FROM tiles
                 WHERE (level, tile_index) > (?, ?) ORDER BY level, tile_index LIMIT ?";
            let (level, index) = after.unwrap_or((i64::MIN, i64::MIN));
            self.all(SQL, [level, index, limit.into()]).await
        }
        .boxed()
    }

    fn keys<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, RawKey> {
        async move {
            const SQL: &str = "SELECT thumbprint, public_key, roles, program, enrolled_index, revoked_index, version, replaces,
                     person IS NULL AND EXISTS (SELECT 1 FROM persons WHERE address IS NULL)
                 FROM signing_keys WHERE thumbprint > ? ORDER BY thumbprint LIMIT ?";
            let rows: Vec<KeyColumns> = self.page(SQL, after, limit).await?;
            let row = |columns: KeyColumns| {
                let (thumbprint, public_key, roles, program, enrolled, revoked, version, replaces, holder_may_be_erased) = columns;
                RawKey {
                thumbprint,
                public_key,
                roles,
                program,
                enrolled,
                revoked,
                version,
                replaces,
                holder_may_be_erased,
            }};
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn key_bytes(
        &self,
        thumbprint: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            Ok(db::query_scalar("SELECT public_key FROM signing_keys WHERE thumbprint = ?")
                .bind(thumbprint.0.as_bytes().as_slice())
                .fetch_optional(&self.pool)
                .await?)
        }
        .boxed()
    }

    fn submissions<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, RawSubmission> {
        self.page(people::SUBMISSIONS, after, limit).boxed()
    }

    fn submissions_lost(&self, limit: u32) -> Rows<'_, Vec<u8>> {
        async move {
            const SQL: &str = "SELECT DISTINCT subject FROM entries WHERE length(subject) = 16
                 AND NOT EXISTS (SELECT 1 FROM submissions WHERE id = subject)
                 AND NOT EXISTS (SELECT 1 FROM cases WHERE id = subject)
                 AND NOT EXISTS (SELECT 1 FROM holds WHERE id = subject)
                 AND NOT EXISTS (SELECT 1 FROM programs WHERE id = subject)
                 AND NOT EXISTS (SELECT 1 FROM persons WHERE id = subject)
                 AND NOT EXISTS (SELECT 1 FROM portal_drafts WHERE vault_id = subject)
                 AND NOT EXISTS (SELECT 1 FROM releases WHERE id = subject) LIMIT ?";
            let rows: Vec<(Vec<u8>,)> = self.all(SQL, [limit.into()]).await?;
            Ok(rows.into_iter().map(|(subject,)| subject).collect())
        }
        .boxed()
    }

    fn opened_by(&self, submission: Uuid) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            const SQL: &str =
                "SELECT issuer FROM entries WHERE subject = ? ORDER BY leaf_index LIMIT 1";
            let query = db::query_scalar(SQL).bind(submission.as_bytes().as_slice());
            Ok(query.fetch_optional(&self.pool).await?)
        }
        .boxed()
    }

    fn entries_about(&self, submission: Uuid, index: i64, limit: u32) -> Rows<'_, i64> {
        async move {
            const SQL: &str = "SELECT leaf_index FROM entries WHERE subject = ? AND leaf_index > ?
                 ORDER BY leaf_index LIMIT ?";
            let query = db::query_scalar(SQL).bind(submission.as_bytes().as_slice());
            Ok(query.bind(index).bind(limit).fetch_all(&self.pool).await?)
        }
        .boxed()
    }

    fn policies(&self, after: i64, limit: u32) -> Rows<'_, RawPolicy> {
        async move {
            const SQL: &str = "SELECT leaf_index, digest, version FROM policy_versions
                 WHERE leaf_index > ? ORDER BY leaf_index LIMIT ?";
            let rows: Vec<(i64, Vec<u8>, i64)> = self.all(SQL, [after, limit.into()]).await?;
            let row = |(index, digest, version)| RawPolicy { index, digest, version };
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn manifests<'a>(&'a self, after: After<'a>, limit: u32) -> Rows<'a, RawManifest> {
        async move {
            const SQL: &str =
                "SELECT submission, commitment, role, files, bytes, openings FROM manifests
                 WHERE (submission, commitment) > (?, ?) ORDER BY submission, commitment LIMIT ?";
            let rows: Vec<ManifestColumns> = self.pairs(SQL, after, limit).await?;
            Ok(rows.into_iter().map(manifest_of).collect())
        }
        .boxed()
    }

    fn manifest(
        &self,
        submission: Uuid,
        commitment: Hash,
    ) -> BoxFuture<'_, Result<Option<RawManifest>, StoreError>> {
        async move {
            let row: Option<ManifestColumns> = db::query_as(
                "SELECT submission, commitment, role, files, bytes, openings FROM manifests
                 WHERE submission = ? AND commitment = ?",
            )
            .bind(submission.as_bytes().as_slice())
            .bind(commitment.as_bytes().as_slice())
            .fetch_optional(&self.pool)
            .await?;
            Ok(row.map(manifest_of))
        }
        .boxed()
    }

    fn invitations_of_nobody(&self, limit: u32) -> Rows<'_, Vec<u8>> {
        self.column(
            "SELECT code_digest FROM invitations WHERE EXISTS
                 (SELECT 1 FROM (SELECT used_by AS named UNION ALL SELECT inviter) AS signers WHERE named IS NOT NULL
                  AND NOT EXISTS (SELECT 1 FROM signing_keys WHERE thumbprint = named)) LIMIT ?",
            limit,
        )
    }

    fn drafts_of_nobody(&self, limit: u32) -> Rows<'_, Vec<u8>> {
        self.column(
            "SELECT submission FROM drafts WHERE NOT EXISTS
                 (SELECT 1 FROM signing_keys WHERE thumbprint = owner) LIMIT ?",
            limit,
        )
    }

    fn files<'a>(&'a self, after: After<'a>, limit: u32) -> Rows<'a, RawFile> {
        async move {
            const SQL: &str = "SELECT subject, sha256, object FROM files
                 WHERE (subject, sha256) > (?, ?) ORDER BY subject, sha256 LIMIT ?";
            let rows: Vec<(Vec<u8>, Vec<u8>, Vec<u8>)> = self.pairs(SQL, after, limit).await?;
            let row = |(subject, sha256, object)| RawFile { subject, sha256, object };
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn uploads<'a>(&'a self, after: After<'a>, limit: u32) -> Rows<'a, RawUpload> {
        async move {
            const SQL: &str = "SELECT subject, sha256, object, received, next_part FROM uploads
                 WHERE (subject, sha256) > (?, ?) ORDER BY subject, sha256 LIMIT ?";
            type Row = (Vec<u8>, Vec<u8>, Vec<u8>, i64, i64);
            let rows: Vec<Row> = self.pairs(SQL, after, limit).await?;
            let row = |(subject, sha256, object, received, next_part)| RawUpload {
                subject,
                sha256,
                object,
                received,
                next_part,
            };
            Ok(rows.into_iter().map(row).collect())
        }
        .boxed()
    }

    fn parts_of_nothing(&self, limit: u32) -> Rows<'_, Vec<u8>> {
        async move {
            const SQL: &str = "SELECT object FROM parts
                 EXCEPT SELECT object FROM files EXCEPT SELECT object FROM uploads LIMIT ?";
            let rows: Vec<(Vec<u8>,)> = self.all(SQL, [limit.into()]).await?;
            Ok(rows.into_iter().map(|(object,)| object).collect())
        }
        .boxed()
    }

    fn unknown_objects<'a>(&'a self, objects: &'a [ObjectId]) -> Rows<'a, ObjectId> {
        async move {
            files::unrecorded(&self.pool, objects).await.map_err(|error| match error {
                FilesError::Engine(error) => error.into(),
                FilesError::Corrupt { what } => corrupt(what, 0),
            })
        }
        .boxed()
    }
}

impl KeyringAudit for SqlKeyringAudit {
    fn integrity(&self, limit: u32) -> Rows<'_, String> {
        match self.pool.sqlite() {
            Some(pool) => sqlite::audit::keyring_integrity(pool, limit).boxed(),
            // The keyring shares the schema that is checked with the ledger.
            None => std::future::ready(Ok(Vec::new())).boxed(),
        }
    }

    fn submission_keys<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, Vec<u8>> {
        async move {
            const SQL: &str =
                "SELECT subject FROM submission_keys WHERE subject > ? ORDER BY subject LIMIT ?";
            let query = db::query_scalar(SQL).bind(after.unwrap_or_default());
            Ok(query.bind(limit).fetch_all(&self.pool).await?)
        }
        .boxed()
    }

    fn object_subject(
        &self,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            Ok(db::query_scalar("SELECT subject FROM object_keys WHERE object = ?")
                .bind(object.0.as_bytes().as_slice())
                .fetch_optional(&self.pool)
                .await?)
        }
        .boxed()
    }

    fn object_keys<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, RawObjectKey> {
        async move {
            const SQL: &str =
                "SELECT object, subject FROM object_keys WHERE object > ? ORDER BY object LIMIT ?";
            let query = db::query_as(SQL).bind(after.unwrap_or_default());
            let rows: Vec<(Vec<u8>, Vec<u8>)> = query.bind(limit).fetch_all(&self.pool).await?;
            Ok(rows.into_iter().map(|(object, subject)| RawObjectKey { object, subject }).collect())
        }
        .boxed()
    }
}
