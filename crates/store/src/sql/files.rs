//! Records of files in the ledger's database.

use std::collections::BTreeMap;

use attestry_proof::hash::Hash;
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::append::placeholders;
use crate::{
    db::{self, Connection, Pool, Row},
    files::{
        Begun, Deletion, Files, FilesError, ObjectId, PackedFile, Part, PartOutcome, Place,
        StoredFile, Upload,
    },
};

/// Rows per INSERT: where throughput stops growing.
const ROWS_PER_INSERT: usize = 256;

/// Values in one IN list, well below SQLite's limit on parameters.
const VALUES_PER_QUERY: usize = 16_384;

/// Files, uploads and parts in the tables of that name.
#[derive(Clone, Debug)]
pub struct SqlFiles {
    pub(crate) writer: Pool,
    pub(crate) readers: Pool,
}

impl SqlFiles {
    async fn select_stored(
        &self,
        subject: Uuid,
        sha256s: &[Hash],
    ) -> Result<Vec<Hash>, FilesError> {
        let mut stored = Vec::new();
        for chunk in sha256s.chunks(VALUES_PER_QUERY) {
            let among = placeholders(chunk.len(), 1);
            let sql = format!("SELECT sha256 FROM files WHERE subject = ? AND sha256 IN {among}");
            let select = db::query(sqlx::AssertSqlSafe(sql)).bind(&subject.as_bytes()[..]);
            let select = chunk.iter().fold(select, |select, sha256| select.bind(&sha256.0[..]));
            for row in select.persistent(false).fetch_all(&self.readers).await? {
                stored.push(hash(&row, "sha256")?);
            }
        }
        Ok(stored)
    }

    async fn select_file(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Option<StoredFile>, FilesError> {
        let mut connection = self.readers.acquire().await?;
        let row = select_file_row(&mut connection, subject, sha256).await?;
        let Some(row) = row else { return Ok(None) };
        let object = object_id(&row, "object")?;
        let place = match row.try_get::<Option<i64>, _>("pack_offset")? {
            Some(_) => Place::Packed {
                pack: object_id(&row, "pack")?,
                offset: number(&row, "pack_offset")?,
            },
            None => Place::Parts(select_parts(&mut connection, object).await?),
        };
        Ok(Some(StoredFile { size: number(&row, "size")?, object, place }))
    }

    async fn insert_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        size: u64,
        object: ObjectId,
    ) -> Result<Begun, FilesError> {
        let mut transaction = self.writer.begin().await?;
        if let Some(row) = select_file_row(&mut transaction, subject, sha256).await? {
            return Ok(Begun::Stored { size: number(&row, "size")? });
        }
        db::query(
            "INSERT INTO uploads (subject, sha256, size, object, received, next_part) \
             VALUES (?, ?, ?, ?, 0, 1) ON CONFLICT (subject, sha256) DO NOTHING",
        )
        .bind(&subject.as_bytes()[..])
        .bind(&sha256.0[..])
        .bind(signed(size)?)
        .bind(&object.0.as_bytes()[..])
        .execute(&mut *transaction)
        .await?;
        let upload = select_upload(&mut transaction, subject, sha256).await?;
        transaction.commit().await?;
        upload.map(Begun::Open).ok_or(FilesError::Corrupt { what: "upload" })
    }

    async fn next_part(&self, object: ObjectId) -> Result<Option<u32>, FilesError> {
        // Read to its end: the statement commits, or fails to, only after its last row.
        let rows = db::query(
            "UPDATE uploads SET next_part = next_part + 1 WHERE object = ? RETURNING next_part - 1",
        )
        .bind(&object.0.as_bytes()[..])
        .fetch_all(&self.writer)
        .await?;
        rows.first()
            .map(|row| {
                u32::try_from(row.try_get::<i64, _>(0)?)
                    .map_err(|_| FilesError::Corrupt { what: "part number" })
            })
            .transpose()
    }

    async fn insert_part(&self, object: ObjectId, part: Part) -> Result<PartOutcome, FilesError> {
        let end = part.start.saturating_add(part.length);
        let mut transaction = self.writer.begin().await?;
        let moved = db::query(
            "UPDATE uploads SET received = ? WHERE object = ? AND received = ? AND size >= ?",
        )
        .bind(signed(end)?)
        .bind(&object.0.as_bytes()[..])
        .bind(signed(part.start)?)
        .bind(signed(end)?)
        .execute(&mut *transaction)
        .await?;
        if moved.rows_affected() == 0 {
            let row = db::query("SELECT received FROM uploads WHERE object = ?")
                .bind(&object.0.as_bytes()[..])
                .fetch_optional(&mut *transaction)
                .await?;
            return Ok(match row {
                Some(row) => PartOutcome::Overtaken { received: number(&row, "received")? },
                None => PartOutcome::Gone,
            });
        }
        db::query(
            "INSERT INTO parts (object, first_byte, length, part_number) VALUES (?, ?, ?, ?)",
        )
        .bind(&object.0.as_bytes()[..])
        .bind(signed(part.start)?)
        .bind(signed(part.length)?)
        .bind(i64::from(part.number))
        .execute(&mut *transaction)
        .await?;
        transaction.commit().await?;
        Ok(PartOutcome::Recorded { received: end })
    }

    async fn move_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        object: ObjectId,
    ) -> Result<bool, FilesError> {
        let mut transaction = self.writer.begin().await?;
        let inserted = db::query(
            "INSERT INTO files (subject, sha256, size, object) \
             SELECT subject, sha256, size, object FROM uploads \
             WHERE object = ? AND subject = ? AND sha256 = ? AND received = size \
             ON CONFLICT DO NOTHING",
        )
        .bind(&object.0.as_bytes()[..])
        .bind(&subject.as_bytes()[..])
        .bind(&sha256.0[..])
        .execute(&mut *transaction)
        .await?;
        if inserted.rows_affected() == 0 {
            return Ok(false);
        }
        delete_upload(&mut transaction, object).await?;
        transaction.commit().await?;
        Ok(true)
    }

    async fn remove_upload(&self, object: ObjectId) -> Result<bool, FilesError> {
        let mut transaction = self.writer.begin().await?;
        if !delete_upload(&mut transaction, object).await? {
            return Ok(false);
        }
        delete_parts(&mut transaction, object).await?;
        transaction.commit().await?;
        Ok(true)
    }

    async fn insert_packed(
        &self,
        subject: Uuid,
        pack: ObjectId,
        files: &[PackedFile],
    ) -> Result<Vec<PackedFile>, FilesError> {
        let mut late = Vec::new();
        let mut transaction = self.writer.begin().await?;
        for chunk in files.chunks(ROWS_PER_INSERT) {
            let mut insert = db::query(sqlx::AssertSqlSafe(format!(
                "INSERT INTO files (subject, sha256, size, object, pack, pack_offset) VALUES {} ON CONFLICT DO NOTHING",
                placeholders(6, chunk.len())
            )));
            for file in chunk {
                insert = insert
                    .bind(&subject.as_bytes()[..])
                    .bind(&file.sha256.0[..])
                    .bind(signed(file.size)?)
                    .bind(&file.object.0.as_bytes()[..])
                    .bind(&pack.0.as_bytes()[..])
                    .bind(signed(file.offset)?);
            }
            let inserted = insert.execute(&mut *transaction).await?.rows_affected();
            if usize::try_from(inserted) == Ok(chunk.len()) {
                continue;
            }
            for file in chunk {
                let row = select_file_row(&mut transaction, subject, file.sha256).await?;
                let row = row.ok_or(FilesError::Corrupt { what: "missing row" })?;
                if object_id(&row, "object")? != file.object {
                    late.push(*file);
                }
            }
        }
        transaction.commit().await?;
        Ok(late)
    }

    async fn delete_file(&self, subject: Uuid, sha256: Hash) -> Result<(), FilesError> {
        let mut transaction = self.writer.begin().await?;
        if let Some(row) = select_file_row(&mut transaction, subject, sha256).await? {
            delete_parts(&mut transaction, object_id(&row, "object")?).await?;
            db::query("DELETE FROM files WHERE subject = ? AND sha256 = ?")
                .bind(&subject.as_bytes()[..])
                .bind(&sha256.0[..])
                .execute(&mut *transaction)
                .await?;
        }
        transaction.commit().await?;
        Ok(())
    }

    async fn insert_deletions(&self, files: &[Deletion]) -> Result<(), FilesError> {
        const FILE: &str = "INSERT INTO file_deletions (subject, object, sha256) VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
        const RECORD: &str =
            "DELETE FROM files WHERE subject = ? AND object = ? AND sha256 = ? RETURNING pack";
        const EMPTY_PACK: &str = "INSERT INTO file_deletions (subject, object, sha256) SELECT ?1, ?2, ?3
            WHERE NOT EXISTS (SELECT 1 FROM files WHERE subject = ?1 AND pack = ?2) ON CONFLICT DO NOTHING";
        let about = |statement: &'static str, file: &Deletion| {
            db::query(statement)
                .bind(file.subject.as_bytes().to_vec())
                .bind(file.object.0.as_bytes().to_vec())
                .bind(file.sha256.0.to_vec())
        };
        let (mut transaction, mut packs) = (self.writer.begin().await?, BTreeMap::new());
        for file in files {
            about(FILE, file).execute(&mut *transaction).await?;
            for row in about(RECORD, file).fetch_all(&mut *transaction).await? {
                if row.try_get::<Option<Vec<u8>>, _>("pack")?.is_some() {
                    let object = object_id(&row, "pack")?;
                    packs.insert(object, Deletion { object, ..*file });
                }
            }
            delete_parts(&mut transaction, file.object).await?;
        }
        for pack in packs.values() {
            about(EMPTY_PACK, pack).execute(&mut *transaction).await?;
        }
        Ok(transaction.commit().await?)
    }

    async fn select_deletions(&self, subject: Option<Uuid>) -> Result<Vec<Deletion>, FilesError> {
        let (first, last) = subject.map_or((Uuid::nil(), Uuid::max()), |id| (id, id));
        let rows = db::query(
            "SELECT subject, object, sha256 FROM file_deletions WHERE subject BETWEEN ? AND ?",
        )
        .bind(&first.as_bytes()[..])
        .bind(&last.as_bytes()[..])
        .fetch_all(&self.readers)
        .await?;
        let deletion = |row: &Row| {
            let ObjectId(subject) = object_id(row, "subject")?;
            Ok(Deletion {
                subject,
                object: object_id(row, "object")?,
                sha256: hash(row, "sha256")?,
            })
        };
        rows.iter().map(deletion).collect()
    }

    async fn select_objects(&self, subject: Uuid) -> Result<Vec<ObjectId>, FilesError> {
        let rows = db::query(
            "SELECT coalesce(pack, object) AS holder FROM files WHERE subject = ?1 \
             UNION SELECT object FROM file_deletions WHERE subject = ?1 \
             UNION SELECT object FROM uploads WHERE subject = ?1 ORDER BY holder",
        )
        .bind(&subject.as_bytes()[..])
        .fetch_all(&self.readers)
        .await?;
        rows.iter().map(|row| object_id(row, "holder")).collect()
    }

    async fn delete_subjects(&self, subjects: &[Uuid]) -> Result<(), FilesError> {
        const STATEMENTS: [&str; 4] = [
            "DELETE FROM parts WHERE object IN (SELECT object FROM given CROSS JOIN files ON subject = item
             UNION SELECT object FROM given CROSS JOIN uploads ON subject = item)",
            "DELETE FROM uploads WHERE subject IN (SELECT item FROM given)",
            "DELETE FROM files WHERE subject IN (SELECT item FROM given)","DELETE FROM file_deletions WHERE subject IN (SELECT item FROM given)",
        ];
        let mut transaction = self.writer.begin().await?;
        super::append::with_ids(&mut transaction, &STATEMENTS, subjects).await?;
        Ok(transaction.commit().await?)
    }
}

/// Those of these objects that no file, pack or upload names.
pub(super) async fn unrecorded(
    pool: &Pool,
    objects: &[ObjectId],
) -> Result<Vec<ObjectId>, FilesError> {
    // One parameter, however many there are: each question walks the whole table once.
    let listed = match pool {
        Pool::Sqlite(..) => "SELECT unhex(value) FROM json_each(?)",
        Pool::Postgres { .. } => {
            "SELECT decode(value, 'hex') FROM json_array_elements_text(CAST(? AS JSON))"
        }
    };
    let sql = sqlx::AssertSqlSafe(format!(
        "{listed} EXCEPT SELECT object FROM files EXCEPT SELECT pack FROM files WHERE pack IS NOT NULL
         EXCEPT SELECT object FROM uploads"
    ));
    let ids: Vec<String> = objects.iter().map(|id| id.0.simple().to_string()).collect();
    let asked = serde_json::Value::from(ids).to_string();
    let rows: Vec<Vec<u8>> = db::query_scalar(sql).bind(asked).fetch_all(pool).await?;
    let object = |row: &Vec<u8>| Uuid::from_slice(row).map(ObjectId);
    let objects = rows.iter().map(object).collect::<Result<_, _>>();
    objects.map_err(|_| FilesError::Corrupt { what: "object" })
}

impl Files for SqlFiles {
    fn stored<'a>(
        &'a self,
        subject: Uuid,
        sha256s: &'a [Hash],
    ) -> BoxFuture<'a, Result<Vec<Hash>, FilesError>> {
        Box::pin(self.select_stored(subject, sha256s))
    }

    fn file(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> BoxFuture<'_, Result<Option<StoredFile>, FilesError>> {
        Box::pin(self.select_file(subject, sha256))
    }

    fn begin_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        size: u64,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<Begun, FilesError>> {
        Box::pin(self.insert_upload(subject, sha256, size, object))
    }

    fn upload(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> BoxFuture<'_, Result<Option<Upload>, FilesError>> {
        Box::pin(async move {
            let mut connection = self.readers.acquire().await?;
            select_upload(&mut connection, subject, sha256).await
        })
    }

    fn reserve_part(&self, object: ObjectId) -> BoxFuture<'_, Result<Option<u32>, FilesError>> {
        Box::pin(self.next_part(object))
    }

    fn record_part(
        &self,
        object: ObjectId,
        part: Part,
    ) -> BoxFuture<'_, Result<PartOutcome, FilesError>> {
        Box::pin(self.insert_part(object, part))
    }

    fn parts(&self, object: ObjectId) -> BoxFuture<'_, Result<Vec<Part>, FilesError>> {
        Box::pin(async move {
            let mut connection = self.readers.acquire().await?;
            select_parts(&mut connection, object).await
        })
    }

    fn complete_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<bool, FilesError>> {
        Box::pin(self.move_upload(subject, sha256, object))
    }

    fn discard_upload(&self, object: ObjectId) -> BoxFuture<'_, Result<bool, FilesError>> {
        Box::pin(self.remove_upload(object))
    }

    fn add_packed<'a>(
        &'a self,
        subject: Uuid,
        pack: ObjectId,
        files: &'a [PackedFile],
    ) -> BoxFuture<'a, Result<Vec<PackedFile>, FilesError>> {
        Box::pin(self.insert_packed(subject, pack, files))
    }

    fn forget_file(&self, subject: Uuid, sha256: Hash) -> BoxFuture<'_, Result<(), FilesError>> {
        Box::pin(self.delete_file(subject, sha256))
    }

    fn begin_deletions<'a>(
        &'a self,
        files: &'a [Deletion],
    ) -> BoxFuture<'a, Result<(), FilesError>> {
        Box::pin(self.insert_deletions(files))
    }

    fn deletions(&self, subject: Option<Uuid>) -> BoxFuture<'_, Result<Vec<Deletion>, FilesError>> {
        Box::pin(self.select_deletions(subject))
    }

    fn end_deletion(&self, file: Deletion) -> BoxFuture<'_, Result<(), FilesError>> {
        Box::pin(async move {
            db::query("DELETE FROM file_deletions WHERE subject = ? AND object = ?")
                .bind(&file.subject.as_bytes()[..])
                .bind(&file.object.0.as_bytes()[..])
                .execute(&self.writer)
                .await?;
            Ok(())
        })
    }

    fn objects_of(&self, subject: Uuid) -> BoxFuture<'_, Result<Vec<ObjectId>, FilesError>> {
        Box::pin(self.select_objects(subject))
    }

    fn digests_of(&self, subject: Uuid) -> BoxFuture<'_, Result<Vec<Hash>, FilesError>> {
        Box::pin(async move {
            let rows: Vec<Vec<u8>> =
                db::query_scalar("SELECT sha256 FROM files WHERE subject = ? ORDER BY sha256")
                    .bind(subject.as_bytes().to_vec())
                    .fetch_all(&self.readers)
                    .await?;
            let digest = |row: &Vec<u8>| Hash::from_slice(row);
            let digests = rows.iter().map(digest).collect::<Option<Vec<_>>>();
            digests.ok_or(FilesError::Corrupt { what: "SHA-256" })
        })
    }

    fn unrecorded<'a>(
        &'a self,
        objects: &'a [ObjectId],
    ) -> BoxFuture<'a, Result<Vec<ObjectId>, FilesError>> {
        Box::pin(unrecorded(&self.readers, objects))
    }

    fn bytes(&self) -> BoxFuture<'_, Result<u64, FilesError>> {
        Box::pin(async move {
            let row = db::query(
                "SELECT (SELECT CAST(coalesce(sum(size), 0) AS BIGINT) FROM files) +
                     (SELECT CAST(coalesce(sum(received), 0) AS BIGINT) FROM uploads) AS bytes",
            );
            number(&row.fetch_one(&self.readers).await?, "bytes")
        })
    }

    fn forget_subjects<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), FilesError>> {
        Box::pin(self.delete_subjects(subjects))
    }
}

async fn select_file_row(
    connection: &mut Connection,
    subject: Uuid,
    sha256: Hash,
) -> Result<Option<Row>, FilesError> {
    Ok(db::query(
        "SELECT size, object, pack, pack_offset FROM files WHERE subject = ? AND sha256 = ?",
    )
    .bind(&subject.as_bytes()[..])
    .bind(&sha256.0[..])
    .fetch_optional(connection)
    .await?)
}

async fn select_upload(
    connection: &mut Connection,
    subject: Uuid,
    sha256: Hash,
) -> Result<Option<Upload>, FilesError> {
    let row =
        db::query("SELECT object, size, received FROM uploads WHERE subject = ? AND sha256 = ?")
            .bind(&subject.as_bytes()[..])
            .bind(&sha256.0[..])
            .fetch_optional(connection)
            .await?;
    row.map(|row| {
        Ok(Upload {
            object: object_id(&row, "object")?,
            size: number(&row, "size")?,
            received: number(&row, "received")?,
        })
    })
    .transpose()
}

async fn select_parts(
    connection: &mut Connection,
    object: ObjectId,
) -> Result<Vec<Part>, FilesError> {
    let rows = db::query(
        "SELECT first_byte, length, part_number FROM parts WHERE object = ? ORDER BY first_byte",
    )
    .bind(&object.0.as_bytes()[..])
    .fetch_all(connection)
    .await?;
    rows.iter()
        .map(|row| {
            Ok(Part {
                number: u32::try_from(row.try_get::<i64, _>("part_number")?)
                    .map_err(|_| FilesError::Corrupt { what: "part number" })?,
                start: number(row, "first_byte")?,
                length: number(row, "length")?,
            })
        })
        .collect()
}

async fn delete_upload(connection: &mut Connection, object: ObjectId) -> Result<bool, FilesError> {
    let deleted = db::query("DELETE FROM uploads WHERE object = ?")
        .bind(&object.0.as_bytes()[..])
        .execute(connection)
        .await?;
    Ok(deleted.rows_affected() > 0)
}

async fn delete_parts(connection: &mut Connection, object: ObjectId) -> Result<(), FilesError> {
    db::query("DELETE FROM parts WHERE object = ?")
        .bind(&object.0.as_bytes()[..])
        .execute(connection)
        .await?;
    Ok(())
}

fn signed(number: u64) -> Result<i64, FilesError> {
    i64::try_from(number).map_err(|_| FilesError::Corrupt { what: "number" })
}

fn number(row: &Row, column: &'static str) -> Result<u64, FilesError> {
    u64::try_from(row.try_get::<i64, _>(column)?).map_err(|_| FilesError::Corrupt { what: column })
}

fn hash(row: &Row, column: &'static str) -> Result<Hash, FilesError> {
    Hash::from_slice(row.try_get(column)?).ok_or(FilesError::Corrupt { what: column })
}

fn object_id(row: &Row, column: &'static str) -> Result<ObjectId, FilesError> {
    Uuid::from_slice(row.try_get(column)?)
        .map(ObjectId)
        .map_err(|_| FilesError::Corrupt { what: column })
}

#[cfg(test)]
mod tests;
