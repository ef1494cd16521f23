//! The keyring port: wrapped keys in tables of their own.

#[cfg(test)]
mod tests;
mod tree;

use std::sync::Arc;

use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::append::{distinct, placeholders, with_ids};
use crate::{
    db::{self, Connection, Pool, Row},
    files::ObjectId,
    keyring::{
        Epoch, Keyring, KeyringError, Rewrapped, SubmissionKeyState, WrappedObjectKey,
        WrappedSubmissionKey,
        tree::{KeyTree, ROOT_ID},
    },
};

/// Rows per INSERT: where throughput stops growing.
const ROWS_PER_INSERT: usize = 256;

/// Keys destroyed in one transaction. New submissions, holds and withdrawals wait for it.
const DESTROYED_AT_ONCE: usize = 1024;
/// Values in one IN list, well below SQLite's limit on parameters.
const VALUES_PER_QUERY: usize = 8192;

/// Longest IN list whose prepared statement is kept.
const SUBJECTS_CACHED: usize = 64;

/// The table of each kind of key.
const SUBMISSION_KEYS: &str = "submission_keys";
const FILES_KEYS: &str = "files_keys";

/// Wrapped keys in a SQL database.
#[derive(Clone, Debug)]
pub struct SqlKeyring {
    pub(crate) writer: Pool,
    pub(crate) readers: Pool,
    /// Which kind of key this handle is for.
    table: &'static str,
}

impl SqlKeyring {
    pub(crate) const fn new(writer: Pool, readers: Pool) -> Self {
        Self { writer, readers, table: SUBMISSION_KEYS }
    }

    /// Waits for every connection to close.
    pub async fn close(&self) {
        self.readers.close().await;
        self.writer.close().await;
    }

    async fn ensure(
        &self,
        keys: &[WrappedSubmissionKey],
    ) -> Result<Vec<SubmissionKeyState>, KeyringError> {
        let mut states = Vec::with_capacity(keys.len());
        let mut transaction = self.writer.begin().await?;
        for chunk in keys.chunks(ROWS_PER_INSERT) {
            let insert = db::query(sqlx::AssertSqlSafe(format!(
                "INSERT INTO {} (subject, epoch, wrapped) VALUES {} ON CONFLICT DO NOTHING",
                self.table,
                placeholders(3, chunk.len())
            )));
            let insert = chunk.iter().fold(insert, |insert, key| {
                insert.bind(&key.subject.as_bytes()[..]).bind(key.epoch.0).bind(&key.wrapped[..])
            });
            let inserted = insert.execute(&mut *transaction).await?.rows_affected();
            if usize::try_from(inserted) == Ok(chunk.len()) {
                states.extend(chunk.iter().cloned().map(SubmissionKeyState::Live));
                continue;
            }
            let subjects: Vec<Uuid> = chunk.iter().map(|key| key.subject).collect();
            let winners = select_keys(&mut transaction, self.table, &subjects).await?;
            for subject in subjects {
                let winner = winners.iter().find(|state| state.subject() == subject);
                states.push(winner.cloned().ok_or(KeyringError::Corrupt { what: "missing row" })?);
            }
        }
        transaction.commit().await?;
        Ok(states)
    }

    async fn insert_objects(&self, keys: &[WrappedObjectKey]) -> Result<(), KeyringError> {
        let mut transaction = self.writer.begin().await?;
        insert_object_keys(&mut transaction, keys).await?;
        transaction.commit().await?;
        Ok(())
    }

    async fn replace_objects(
        &self,
        subject: Uuid,
        wrapping: &WrappedSubmissionKey,
        keys: &[WrappedObjectKey],
    ) -> Result<(), KeyringError> {
        let mut transaction = self.writer.begin().await?;
        self.mark_leaves_dirty(&mut transaction, &[wrapping.subject]).await?;
        let replaced = db::query(sqlx::AssertSqlSafe(format!(
            "INSERT INTO {0} (subject, epoch, wrapped) VALUES (?, ?, ?) \
             ON CONFLICT (subject) DO UPDATE SET epoch = excluded.epoch, wrapped = excluded.wrapped, leaf = NULL \
             WHERE {0}.wrapped IS NOT NULL",
            self.table
        )))
        .bind(&wrapping.subject.as_bytes()[..])
        .bind(i64::from(wrapping.epoch.0))
        .bind(&wrapping.wrapped[..])
        .execute(&mut *transaction)
        .await?;
        if replaced.rows_affected() == 0 {
            return Ok(());
        }
        db::query("DELETE FROM object_keys WHERE subject = ?")
            .bind(&subject.as_bytes()[..])
            .execute(&mut *transaction)
            .await?;
        insert_object_keys(&mut transaction, keys).await?;
        transaction.commit().await?;
        self.empty_log().await
    }

    /// The number is stored with the keys, so that it is copied with them: SQLite keeps it in the file's header.
    async fn write_carried_out(&self, orders: u64) -> Result<(), KeyringError> {
        let orders = i32::try_from(orders).unwrap_or(i32::MAX);
        let query = match self.writer {
            Pool::Sqlite(..) => {
                db::query(sqlx::AssertSqlSafe(format!("PRAGMA user_version = {orders}")))
            }
            Pool::Postgres { .. } => {
                db::query("UPDATE keyring_state SET orders_carried_out = ?").bind(orders)
            }
        };
        query.execute(&self.writer).await?;
        Ok(())
    }

    async fn destroy_objects(&self, objects: &[ObjectId]) -> Result<(), KeyringError> {
        let mut transaction = self.writer.begin().await?;
        for object in objects {
            db::query("DELETE FROM object_keys WHERE object = ?")
                .bind(&object.0.as_bytes()[..])
                .execute(&mut *transaction)
                .await?;
        }
        transaction.commit().await?;
        self.empty_log().await
    }

    async fn destroy_submissions(&self, subjects: &[Uuid]) -> Result<(), KeyringError> {
        let destroy = format!(
            "INSERT INTO {} (subject) SELECT item FROM given WHERE TRUE
             ON CONFLICT (subject) DO UPDATE SET epoch = NULL, wrapped = NULL, leaf = NULL",
            self.table
        );
        let mut statements = vec![destroy.as_str()];
        // Object keys are listed by submission, which the id of a files key does not name.
        if self.table != FILES_KEYS {
            statements.push("DELETE FROM object_keys WHERE subject IN (SELECT item FROM given)");
        }
        for some in subjects.chunks(DESTROYED_AT_ONCE) {
            let mut transaction = self.writer.begin().await?;
            self.mark_leaves_dirty(&mut transaction, some).await?;
            with_ids(&mut transaction, &statements, &distinct(some)).await?;
            transaction.commit().await?;
        }
        self.empty_log().await
    }

    /// Old copies of a key stay recoverable until its leaf has a new key.
    async fn mark_leaves_dirty(
        &self,
        connection: &mut Connection,
        subjects: &[Uuid],
    ) -> Result<(), KeyringError> {
        let sql = format!(
            "UPDATE key_nodes SET dirty = 1 WHERE level = 0 AND dirty = 0
             AND number IN (SELECT leaf FROM given CROSS JOIN {} ON subject = item)",
            self.table
        );
        Ok(with_ids(connection, &[&sql], subjects).await?)
    }

    /// Every lesser checkpoint leaves old page images, and the keys in them, in the log file.
    async fn empty_log(&self) -> Result<(), KeyringError> {
        // PostgreSQL keeps old rows. They become useless when the key-encryption key that wraps them is destroyed.
        let Some(writer) = self.writer.sqlite() else { return Ok(()) };
        crate::sqlite::checkpoint::copy_if_long(writer).await?;
        let until = std::time::Instant::now() + crate::sqlite::pool::BUSY_TIMEOUT;
        loop {
            let row = db::query("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(&self.writer).await?;
            let (busy, pages): (i64, i64) = (row.try_get(0)?, row.try_get(1)?);
            if busy == 0 {
                return Ok(());
            }
            // SQLite waits for readers, but not for another checkpoint, such as the one in the background. It then counts no pages.
            if pages >= 0 || std::time::Instant::now() >= until {
                return Err(KeyringError::NotSettled);
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    }

    async fn move_keys(&self, keys: &[Rewrapped]) -> Result<(), KeyringError> {
        let mut transaction = self.writer.begin().await?;
        let from_one_epoch = keys.chunk_by(|one, next| one.from == next.from);
        for chunk in from_one_epoch.flat_map(|keys| keys.chunks(ROWS_PER_INSERT)) {
            // Every key has its row, so this only updates; an UPDATE that joins the values may read all rows for each chunk.
            let update = db::query(sqlx::AssertSqlSafe(format!(
                "INSERT INTO {0} (subject, epoch, wrapped) VALUES {1}
                 ON CONFLICT (subject) DO UPDATE SET epoch = excluded.epoch, wrapped = excluded.wrapped
                 WHERE {0}.epoch = ? AND {0}.leaf IS NULL",
                self.table,
                placeholders(3, chunk.len())
            )));
            let update = chunk.iter().fold(update, |update, key| {
                update.bind(&key.subject.as_bytes()[..]).bind(key.to.0).bind(&key.wrapped[..])
            });
            update.bind(chunk[0].from.0).execute(&mut *transaction).await?;
        }
        Ok(transaction.commit().await?)
    }

    /// A key outside the tree, of the first epoch in use after this one.
    async fn sample_after(&self, epoch: u32) -> Result<Option<WrappedSubmissionKey>, KeyringError> {
        let select = db::query(sqlx::AssertSqlSafe(format!(
            "SELECT subject, epoch, wrapped FROM {} WHERE epoch > ? AND leaf IS NULL ORDER BY epoch LIMIT 1",
            self.table
        )));
        select.bind(epoch).fetch_optional(&self.readers).await?.as_ref().map(live_key).transpose()
    }

    async fn one_key_per_epoch(&self) -> Result<Vec<WrappedSubmissionKey>, KeyringError> {
        let (mut samples, mut after) = (Vec::new(), 0);
        while let Some(sample) = self.sample_after(after).await? {
            after = sample.epoch.0;
            samples.push(sample);
        }
        if let Some(root) = self.root().await? {
            let (epoch, wrapped) = (root.epoch, root.wrapped);
            samples.retain(|sample| sample.epoch != epoch);
            samples.push(WrappedSubmissionKey { subject: ROOT_ID, epoch, wrapped });
            samples.sort_by_key(|sample| sample.epoch);
        }
        Ok(samples)
    }
}

impl Keyring for SqlKeyring {
    fn files_keys(&self) -> Option<Arc<dyn Keyring>> {
        Some(Arc::new(Self { table: FILES_KEYS, ..self.clone() }))
    }

    fn tree(&self) -> Option<&dyn KeyTree> {
        Some(self)
    }

    fn ensure_submission_keys<'a>(
        &'a self,
        keys: &'a [WrappedSubmissionKey],
    ) -> BoxFuture<'a, Result<Vec<SubmissionKeyState>, KeyringError>> {
        Box::pin(self.ensure(keys))
    }

    fn submission_keys<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<SubmissionKeyState>, KeyringError>> {
        Box::pin(async move {
            let mut connection = self.readers.acquire().await?;
            let mut states = Vec::with_capacity(subjects.len());
            for chunk in subjects.chunks(VALUES_PER_QUERY) {
                states.extend(select_keys(&mut connection, self.table, chunk).await?);
            }
            Ok(states)
        })
    }

    fn submission_key(
        &self,
        subject: Uuid,
    ) -> BoxFuture<'_, Result<Option<SubmissionKeyState>, KeyringError>> {
        Box::pin(async move {
            let mut connection = self.readers.acquire().await?;
            Ok(select_keys(&mut connection, self.table, &[subject]).await?.pop())
        })
    }

    fn insert_object_keys<'a>(
        &'a self,
        keys: &'a [WrappedObjectKey],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.insert_objects(keys))
    }

    fn object_key(
        &self,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<Option<WrappedObjectKey>, KeyringError>> {
        Box::pin(async move {
            let row =
                db::query("SELECT object, subject, wrapped FROM object_keys WHERE object = ?")
                    .bind(&object.0.as_bytes()[..])
                    .fetch_optional(&self.readers)
                    .await?;
            row.as_ref().map(object_key).transpose()
        })
    }

    fn object_keys_of(
        &self,
        subject: Uuid,
    ) -> BoxFuture<'_, Result<Vec<WrappedObjectKey>, KeyringError>> {
        Box::pin(async move { object_keys_of(&mut *self.readers.acquire().await?, subject).await })
    }

    fn replace_object_keys<'a>(
        &'a self,
        subject: Uuid,
        wrapping: &'a WrappedSubmissionKey,
        keys: &'a [WrappedObjectKey],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.replace_objects(subject, wrapping, keys))
    }

    fn destroy_object_keys<'a>(
        &'a self,
        objects: &'a [ObjectId],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.destroy_objects(objects))
    }

    fn destroy_submission_keys<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.destroy_submissions(subjects))
    }

    fn keys_before(
        &self,
        epoch: Epoch,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<WrappedSubmissionKey>, KeyringError>> {
        Box::pin(async move {
            let after = after.map_or_else(Vec::new, |subject| subject.as_bytes().to_vec());
            // In the order of rows, so that keys which move together lie together: subjects are random, and each
            // key would cost a page of the file. The plus keeps the index of epochs out.
            db::query(sqlx::AssertSqlSafe(format!(
                "SELECT subject, epoch, wrapped FROM {0} WHERE +epoch < ? AND leaf IS NULL AND rowid > \
                 coalesce((SELECT rowid FROM {0} WHERE subject = ?), 0) ORDER BY rowid LIMIT ?",
                self.table
            )))
            .bind(i64::from(epoch.0))
            .bind(after)
            .bind(i64::from(limit))
            .fetch_all(&self.readers)
            .await?
            .iter()
            .map(live_key)
            .collect()
        })
    }

    fn rewrap<'a>(&'a self, keys: &'a [Rewrapped]) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.move_keys(keys))
    }

    fn settle(&self) -> BoxFuture<'_, Result<(), KeyringError>> {
        Box::pin(self.empty_log())
    }

    fn epoch_samples(&self) -> BoxFuture<'_, Result<Vec<WrappedSubmissionKey>, KeyringError>> {
        Box::pin(self.one_key_per_epoch())
    }

    fn orders_carried_out(&self) -> BoxFuture<'_, Result<u64, KeyringError>> {
        Box::pin(async move {
            let sql = match self.readers {
                Pool::Sqlite(..) => "PRAGMA user_version",
                Pool::Postgres { .. } => "SELECT orders_carried_out FROM keyring_state",
            };
            let row = db::query(sql).fetch_one(&self.readers).await?;
            u64::try_from(row.try_get::<i64, _>(0)?)
                .map_err(|_| KeyringError::Corrupt { what: "number of erasure orders" })
        })
    }

    fn note_carried_out(&self, orders: u64) -> BoxFuture<'_, Result<(), KeyringError>> {
        Box::pin(self.write_carried_out(orders))
    }
}

async fn object_keys_of(
    connection: &mut Connection,
    subject: Uuid,
) -> Result<Vec<WrappedObjectKey>, KeyringError> {
    let select = db::query("SELECT object, subject, wrapped FROM object_keys WHERE subject = ?");
    let rows = select.bind(&subject.as_bytes()[..]).fetch_all(connection).await?;
    rows.iter().map(object_key).collect()
}

async fn insert_object_keys(
    connection: &mut Connection,
    keys: &[WrappedObjectKey],
) -> Result<(), KeyringError> {
    for chunk in keys.chunks(ROWS_PER_INSERT) {
        let insert = db::query(sqlx::AssertSqlSafe(format!(
            "INSERT INTO object_keys (object, subject, wrapped) VALUES {} ON CONFLICT DO NOTHING",
            placeholders(3, chunk.len())
        )));
        let insert = chunk.iter().fold(insert, |insert, key| {
            insert
                .bind(&key.object.0.as_bytes()[..])
                .bind(&key.subject.as_bytes()[..])
                .bind(&key.wrapped[..])
        });
        insert.execute(&mut *connection).await?;
    }
    Ok(())
}

async fn select_keys(
    connection: &mut Connection,
    table: &str,
    subjects: &[Uuid],
) -> Result<Vec<SubmissionKeyState>, KeyringError> {
    if subjects.is_empty() {
        return Ok(Vec::new());
    }
    let among = placeholders(subjects.len(), 1);
    let sql = format!("SELECT subject, epoch, wrapped FROM {table} WHERE subject IN {among}");
    let select = db::query(sqlx::AssertSqlSafe(sql));
    let select = subjects.iter().fold(select, |select, id| select.bind(&id.as_bytes()[..]));
    let rows = select.persistent(subjects.len() <= SUBJECTS_CACHED).fetch_all(connection).await?;
    rows.iter().map(submission_key_state).collect()
}

fn submission_key_state(row: &Row) -> Result<SubmissionKeyState, KeyringError> {
    match row.try_get::<Option<i64>, _>("epoch")? {
        Some(_) => live_key(row).map(SubmissionKeyState::Live),
        None => Ok(SubmissionKeyState::Destroyed { subject: subject(row)? }),
    }
}

fn live_key(row: &Row) -> Result<WrappedSubmissionKey, KeyringError> {
    let epoch = u32::try_from(row.try_get::<i64, _>("epoch")?)
        .map_err(|_| KeyringError::Corrupt { what: "epoch" })?;
    Ok(WrappedSubmissionKey {
        subject: subject(row)?,
        epoch: Epoch(epoch),
        wrapped: row.try_get("wrapped")?,
    })
}

fn object_key(row: &Row) -> Result<WrappedObjectKey, KeyringError> {
    let object = Uuid::from_slice(row.try_get("object")?)
        .map_err(|_| KeyringError::Corrupt { what: "object" })?;
    Ok(WrappedObjectKey {
        object: ObjectId(object),
        subject: subject(row)?,
        wrapped: row.try_get("wrapped")?,
    })
}

fn subject(row: &Row) -> Result<Uuid, KeyringError> {
    Uuid::from_slice(row.try_get("subject")?).map_err(|_| KeyringError::Corrupt { what: "subject" })
}
