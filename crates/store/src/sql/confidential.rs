//! Encrypted columns, address claims, and the conversion of rows from before either existed.

use std::{
    borrow::Cow,
    sync::{Arc, PoisonError, RwLock},
};

use attestry_proof::hash::Hash;
use futures_util::FutureExt as _;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

use super::{
    ledger::SqlLedger,
    legal::{effects::joined, files_of, submission_of},
    read::{self, corrupt, index_of, number},
};
use crate::{
    confidential::{
        Answer, Claim, ColumnCipher, Confidential, Converted, MASKED, PlainFile, Unconverted,
    },
    db::{self, Connection, Query},
    files::ObjectId,
    ledger::{Candidate, Effect, ManifestRecord, StoreError},
    legal::ConcernedSubmission,
};

/// The cipher of a ledger. Without one, values are stored as they are.
pub(super) struct Cipher(RwLock<Option<Arc<dyn ColumnCipher>>>);

impl Cipher {
    pub(super) const fn none() -> Self {
        Self(RwLock::new(None))
    }

    fn get(&self) -> Option<Arc<dyn ColumnCipher>> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// What is stored as a manifest's size.
    pub(super) async fn mask(&self, manifest: &ManifestRecord) -> Result<u64, StoreError> {
        let bytes = manifest.bytes.min(MASKED - 1);
        let Some(cipher) = self.get() else { return Ok(bytes) };
        let masked = cipher.toggle_size(manifest.submission, manifest.commitment, bytes).await?;
        masked.map(|it| it | MASKED).ok_or_else(|| corrupt("key of a manifest", 0))
    }

    /// Reverses [`Cipher::mask`]. Without the key, the size is approximate.
    pub(super) async fn unmask(
        &self,
        submission: Uuid,
        commitment: Hash,
        stored: u64,
    ) -> Result<u64, StoreError> {
        let bytes = stored & !MASKED;
        let Some(cipher) = self.get().filter(|_| stored != bytes) else { return Ok(bytes) };
        Ok(cipher.toggle_size(submission, commitment, bytes).await?.unwrap_or(bytes))
    }

    /// The candidates with the digests in their effects encrypted. Call it before taking the write lock.
    pub(super) async fn seal<'c>(
        &self,
        candidates: &'c [Candidate],
    ) -> Result<Cow<'c, [Candidate]>, StoreError> {
        let is_needed = candidates.iter().any(|it| it.effects.iter().any(names_files));
        let Some(cipher) = self.get().filter(|_| is_needed) else {
            return Ok(Cow::Borrowed(candidates));
        };
        let mut sealed = candidates.to_vec();
        for candidate in &mut sealed {
            for effect in &mut candidate.effects {
                let (case, targets) = match effect {
                    Effect::OpenCase { case, concerned: Some((_, list)), .. }
                    | Effect::MoveCase { case, concerned: Some((_, list)), .. } => {
                        (*case, list.as_mut_slice())
                    }
                    Effect::OrderErasure { case, target } => (*case, std::slice::from_mut(target)),
                    _ => continue,
                };
                for target in targets {
                    if let Some(files) = target.files.take() {
                        target.files = Some(cipher.seal_digests(case, files).await?);
                    }
                }
            }
        }
        Ok(Cow::Owned(sealed))
    }

    /// Decrypts the digests of what a case concerns.
    pub(super) async fn open(
        &self,
        case: Uuid,
        target: &mut ConcernedSubmission,
    ) -> Result<(), StoreError> {
        if let Some(cipher) = self.get()
            && let Some(files) = target.files.take()
        {
            target.files = Some(cipher.open_digests(case, files).await?);
        }
        Ok(())
    }
}

fn names_files(effect: &Effect) -> bool {
    match effect {
        Effect::OpenCase { concerned: Some((_, list)), .. }
        | Effect::MoveCase { concerned: Some((_, list)), .. } => {
            list.iter().any(|it| it.files.is_some())
        }
        Effect::OrderErasure { target, .. } => target.files.is_some(),
        _ => false,
    }
}

impl Confidential for SqlLedger {
    fn use_cipher(&self, cipher: Arc<dyn ColumnCipher>) {
        *self.cipher.0.write().unwrap_or_else(PoisonError::into_inner) = Some(cipher);
    }

    fn claim<'a>(&'a self, claim: &'a Claim) -> Answer<'a, bool> {
        async move {
            insert_claim(claim).execute(&self.writer).await?;
            Ok(true)
        }
        .boxed()
    }

    fn claims(&self, after: u64, limit: u32) -> Answer<'_, Vec<(u64, Claim)>> {
        const SQL: &str = "SELECT number, person, sealed FROM address_claims
            WHERE number > ? AND sealed IS NOT NULL ORDER BY number LIMIT ?";
        async move {
            let query = db::query_as(SQL).bind(number(after)).bind(limit);
            let rows: Vec<(i64, Vec<u8>, Vec<u8>)> = query.fetch_all(&self.readers).await?;
            let mut claims = Vec::with_capacity(rows.len());
            for (at, person, sealed) in rows {
                claims.push((index_of(at)?.0, Claim { person: submission_of(&person)?, sealed }));
            }
            Ok(claims)
        }
        .boxed()
    }

    fn unconverted(&self, limit: u32) -> Answer<'_, Vec<Unconverted>> {
        const SQL: &str = "SELECT id FROM unconverted ORDER BY id LIMIT ?";
        async move {
            let mut connection = self.readers.acquire().await?;
            let ids: Vec<Vec<u8>> =
                db::query_scalar(SQL).bind(limit).fetch_all(&mut *connection).await?;
            let mut all = Vec::with_capacity(ids.len());
            for id in ids {
                all.push(plain_rows(&mut connection, submission_of(&id)?).await?);
            }
            Ok(all)
        }
        .boxed()
    }

    fn convert<'a>(&'a self, converted: &'a [Converted]) -> Answer<'a, ()> {
        const DONE: &str = "DELETE FROM unconverted WHERE id = ?";
        async move {
            // Everything that needs a key is done before the write lock is taken.
            let mut work = Vec::with_capacity(converted.len());
            for it in converted {
                let mut statements = replacements(it);
                statements.extend(self.encrypt_columns(it.id).await?);
                work.push((it.id, statements));
            }
            let mut transaction = self.writer.begin().await?;
            for (id, statements) in work {
                let done = db::query(DONE).bind(id.as_bytes().as_slice());
                if done.execute(&mut *transaction).await?.rows_affected() == 0 {
                    continue;
                }
                for statement in statements {
                    statement.execute(&mut *transaction).await?;
                }
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }
}

impl SqlLedger {
    /// The statements that encrypt the sizes of a submission's manifests, and the digests that a case names.
    async fn encrypt_columns(&self, id: Uuid) -> Result<Vec<Query>, StoreError> {
        const SIZE: &str = "UPDATE manifests SET bytes = ? WHERE submission = ? AND commitment = ?";
        let Some(cipher) = self.cipher.get() else { return Ok(Vec::new()) };
        let (own, mut statements) = (id.as_bytes().as_slice(), Vec::new());
        let manifests = read::manifests_of(&mut *self.readers.acquire().await?, id).await?;
        for it in manifests {
            if it.bytes < MASKED
                && let Some(masked) = cipher.toggle_size(id, it.commitment, it.bytes).await?
            {
                let update = db::query(SIZE).bind(number(masked | MASKED));
                statements.push(update.bind(own).bind(it.commitment.0.to_vec()));
            }
        }
        for table in ["case_submissions", "erasures"] {
            let select = format!(
                "SELECT submission, files FROM {table} WHERE case_id = ? AND length(files) > 0"
            );
            let rows: Vec<(Vec<u8>, Vec<u8>)> =
                db::query_as(AssertSqlSafe(select)).bind(own).fetch_all(&self.readers).await?;
            for (submission, plain) in rows {
                let digests = files_of(Some(&plain))?.unwrap_or_default();
                // A case may have been changed before its conversion.
                let digests = cipher.open_digests(id, digests).await?;
                let sealed = joined(&cipher.seal_digests(id, digests).await?);
                let update = db::query(AssertSqlSafe(format!(
                    "UPDATE {table} SET files = ? WHERE submission = ? AND case_id = ? AND files = ?"
                )));
                statements.push(update.bind(sealed).bind(submission).bind(own).bind(plain));
            }
        }
        Ok(statements)
    }
}

/// Writes are serial, so numbers are committed in order.
pub(super) fn insert_claim(claim: &Claim) -> Query {
    const SQL: &str = "INSERT INTO address_claims (number, person, sealed)
        VALUES ((SELECT coalesce(max(number), 0) + 1 FROM address_claims), ?, ?)";
    db::query(SQL).bind(claim.person.as_bytes().as_slice()).bind(&claim.sealed)
}

async fn plain_rows(connection: &mut Connection, id: Uuid) -> Result<Unconverted, StoreError> {
    const FILES: &str =
        "SELECT sha256, size, object, coalesce(pack_offset, 0), size FROM files WHERE subject = ?1
         UNION ALL SELECT sha256, size, object, 0, received FROM uploads WHERE subject = ?1";
    const FINGERPRINTS: &str = "SELECT address FROM persons WHERE id = ?1 AND address IS NOT NULL
        UNION SELECT fingerprint FROM identities WHERE person = ?1";
    const PROFILE: &str = "SELECT profile FROM persons WHERE id = ? AND profile IS NOT NULL";
    let own = id.as_bytes().as_slice();
    let hash = |bytes: &[u8]| Hash::from_slice(bytes).ok_or_else(|| corrupt("hash", 0));
    let mut files = Vec::new();
    for row in db::query(FILES).bind(own).fetch_all(&mut *connection).await? {
        let size: i64 = row.try_get(1)?;
        files.push(PlainFile {
            sha256: hash(row.try_get(0)?)?,
            size: index_of(size)?.0,
            object: ObjectId(submission_of(row.try_get(2)?)?),
            pack_offset: index_of(row.try_get(3)?)?.0,
            is_whole: row.try_get::<i64, _>(4)? == size,
        });
    }
    let rows: Vec<Vec<u8>> =
        db::query_scalar(FINGERPRINTS).bind(own).fetch_all(&mut *connection).await?;
    let fingerprints = rows.iter().map(|it| hash(it)).collect::<Result<_, _>>()?;
    let profile = db::query_scalar(PROFILE).bind(own).fetch_optional(connection).await?;
    Ok(Unconverted { id, files, fingerprints, profile })
}

/// The last part of a whole file is recorded as if it were padded. Its true length and pack offset are in its key.
fn replacements(converted: &Converted) -> Vec<Query> {
    const RECORDS: [&str; 2] = [
        "UPDATE files SET sha256 = ?1, size = ?2, pack_offset = pack_offset - pack_offset
         WHERE subject = ?3 AND sha256 = ?4 AND object = ?5",
        "UPDATE uploads SET sha256 = ?1, size = ?2, received = iif(received = size, ?2, received), seen_received = NULL
         WHERE subject = ?3 AND sha256 = ?4 AND object = ?5",
    ];
    const LAST_PART: &str =
        "UPDATE parts SET length = ?1 - first_byte WHERE object = ?2 AND length = ?3 - first_byte";
    const FLAGS: &str = "UPDATE flagged_files SET sha256 = ? WHERE submission = ? AND sha256 = ?";
    const ALIASES: [&str; 2] = [
        "UPDATE persons SET address = ? WHERE address = ?",
        "UPDATE identities SET fingerprint = ? WHERE fingerprint = ?",
    ];
    const PROFILE: &str = "UPDATE persons SET profile = ? WHERE id = ? AND profile IS NOT NULL";
    let (own, mut statements) = (converted.id.as_bytes().as_slice(), Vec::new());
    for (file, name, padded) in &converted.files {
        let (name, sha256) = (name.0.as_slice(), file.sha256.0.as_slice());
        let (object, padded) = (file.object.0.as_bytes().as_slice(), number(*padded));
        for sql in RECORDS {
            statements
                .push(db::query(sql).bind(name).bind(padded).bind(own).bind(sha256).bind(object));
        }
        statements.push(db::query(LAST_PART).bind(padded).bind(object).bind(number(file.size)));
        statements.push(db::query(FLAGS).bind(name).bind(own).bind(sha256));
    }
    for (fingerprint, alias, claim) in &converted.aliases {
        for sql in ALIASES {
            statements.push(db::query(sql).bind(alias.0.to_vec()).bind(fingerprint.0.to_vec()));
        }
        statements.push(insert_claim(claim));
    }
    if let Some(profile) = &converted.profile {
        statements.push(db::query(PROFILE).bind(profile).bind(own));
    }
    statements
}
