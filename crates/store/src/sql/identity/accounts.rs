//! Wrapped signing keys, single-use links and recovery requests.

use attestry_proof::{
    hash::Hash,
    key::{PublicKey, Thumbprint},
};
use futures_util::FutureExt as _;
use uuid::Uuid;

use crate::{
    confidential::Answer,
    db::{self, Connection, Pool},
    identity::accounts::{Accounts, LinkRecord, RecoveryRecord, WrappedKeyRecord},
    ledger::StoreError,
    sql::{ledger::SqlLedger, read::corrupt},
};

/// The window of the rate limit on links, and how long a wrapped key waits for its enrollment.
const HOUR_S: i64 = 3600;

type WrappedRow = (Vec<u8>, Vec<u8>, Option<Vec<u8>>, bool, Vec<u8>, i64);
type RecoveryRow = (Vec<u8>, Vec<u8>, Vec<u8>, bool, i64, i64);

fn hash_of(bytes: &[u8]) -> Result<Hash, StoreError> {
    Hash::from_slice(bytes).ok_or_else(|| corrupt("account", 0))
}

fn person_of(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("account", 0))
}

fn wrapped_key_of(row: WrappedRow) -> Result<WrappedKeyRecord, StoreError> {
    let (id, thumbprint, person, is_passkey, sealed, created_at) = row;
    Ok(WrappedKeyRecord {
        id: hash_of(&id)?,
        thumbprint: Thumbprint(hash_of(&thumbprint)?),
        person: person.as_deref().map(person_of).transpose()?,
        is_passkey,
        sealed,
        created_at,
    })
}

fn recovery_of(row: RecoveryRow) -> Result<RecoveryRecord, StoreError> {
    let (lost, public_key, person, by_email, requested_at, expires_at) = row;
    Ok(RecoveryRecord {
        lost: Thumbprint(hash_of(&lost)?),
        replacement: PublicKey::from_bytes(&public_key).map_err(|_| corrupt("account", 0))?,
        person: person_of(&person)?,
        by_email,
        requested_at,
        expires_at,
    })
}

async fn wrapped_keys(
    readers: &Pool,
    column: &'static str,
    value: Hash,
) -> Result<Vec<WrappedKeyRecord>, StoreError> {
    let sql = format!(
        "SELECT id, thumbprint, person, is_passkey, sealed, created_at FROM wrapped_keys
         WHERE {column} = ? ORDER BY created_at, id"
    );
    let rows: Vec<WrappedRow> =
        db::query_as(sqlx::AssertSqlSafe(sql)).bind(value.0.to_vec()).fetch_all(readers).await?;
    rows.into_iter().map(wrapped_key_of).collect()
}

async fn put_wrapped_key(
    writer: &Pool,
    record: &WrappedKeyRecord,
    max: u32,
) -> Result<bool, StoreError> {
    let stored = db::query(
        "INSERT INTO wrapped_keys (id, thumbprint, person, is_passkey, sealed, created_at)
         SELECT ?1, ?2, ?3, ?4, ?5, ?6
         WHERE (SELECT count(*) FROM wrapped_keys WHERE thumbprint = ?2 AND id <> ?1) < ?7
           AND NOT EXISTS (SELECT 1 FROM signing_keys WHERE thumbprint = ?2 AND revoked_index IS NOT NULL)
         ON CONFLICT (id) DO UPDATE
           SET person = excluded.person, sealed = excluded.sealed, created_at = excluded.created_at
           WHERE wrapped_keys.thumbprint = excluded.thumbprint",
    )
    .bind(record.id.0.to_vec())
    .bind(record.thumbprint.0.0.to_vec())
    .bind(record.person.map(|id| id.as_bytes().to_vec()))
    .bind(record.is_passkey)
    .bind(record.sealed.as_slice())
    .bind(record.created_at)
    .bind(max)
    .execute(writer)
    .await?;
    Ok(stored.rows_affected() == 1)
}

async fn add_link(writer: &Pool, link: LinkRecord, max: u32) -> Result<bool, StoreError> {
    let stored = db::query(
        "INSERT INTO account_links (code_digest, thumbprint, person, by_email, created_at, expires_at)
         SELECT ?1, ?2, ?3, ?4, ?5, ?6
         WHERE (SELECT count(*) FROM account_links WHERE thumbprint = ?2 AND by_email = ?4 AND created_at > ?7) < ?8",
    )
    .bind(link.code_digest.0.to_vec())
    .bind(link.thumbprint.0.0.to_vec())
    .bind(link.person.as_bytes().to_vec())
    .bind(link.by_email)
    .bind(link.created_at)
    .bind(link.expires_at)
    .bind(link.created_at - HOUR_S)
    .bind(max)
    .execute(writer)
    .await?;
    Ok(stored.rows_affected() == 1)
}

async fn open_link(
    readers: &Pool,
    code_digest: Hash,
    at: i64,
) -> Result<Option<LinkRecord>, StoreError> {
    type Row = (Vec<u8>, Vec<u8>, bool, i64, i64);
    let row: Option<Row> = db::query_as(
        "SELECT thumbprint, person, by_email, created_at, expires_at FROM account_links
         WHERE code_digest = ? AND expires_at > ? AND is_used = 0",
    )
    .bind(code_digest.0.to_vec())
    .bind(at)
    .fetch_optional(readers)
    .await?;
    let Some((thumbprint, person, by_email, created_at, expires_at)) = row else { return Ok(None) };
    let (thumbprint, person) = (Thumbprint(hash_of(&thumbprint)?), person_of(&person)?);
    Ok(Some(LinkRecord { code_digest, thumbprint, person, by_email, created_at, expires_at }))
}

async fn put_recovery(writer: &Pool, request: RecoveryRecord) -> Result<(), StoreError> {
    db::query(
        "INSERT INTO recoveries (lost, replacement, public_key, person, by_email, requested_at, expires_at)
         VALUES (?, ?, ?, ?, ?, ?, ?)
         ON CONFLICT (lost) DO UPDATE SET replacement = excluded.replacement, public_key = excluded.public_key,
           by_email = excluded.by_email, requested_at = excluded.requested_at, expires_at = excluded.expires_at",
    )
    .bind(request.lost.0.0.to_vec())
    .bind(request.replacement.thumbprint().0.0.to_vec())
    .bind(request.replacement.as_bytes().to_vec())
    .bind(request.person.as_bytes().to_vec())
    .bind(request.by_email)
    .bind(request.requested_at)
    .bind(request.expires_at)
    .execute(writer)
    .await?;
    Ok(())
}

async fn recoveries(
    readers: &Pool,
    condition: &'static str,
    at: i64,
) -> Result<Vec<RecoveryRecord>, StoreError> {
    let sql = format!(
        "SELECT lost, public_key, person, by_email, requested_at, expires_at FROM recoveries
         WHERE expires_at > ? AND {condition} ORDER BY requested_at, lost"
    );
    let rows: Vec<RecoveryRow> =
        db::query_as(sqlx::AssertSqlSafe(sql)).bind(at).fetch_all(readers).await?;
    rows.into_iter().map(recovery_of).collect()
}

/// Deletes expired links and requests, and the wrapped copies of keys that were never enrolled.
pub(in crate::sql) async fn drop_expired(
    connection: &mut Connection,
    at: i64,
) -> Result<(), StoreError> {
    for sql in [
        "DELETE FROM account_links WHERE expires_at <= ?",
        "DELETE FROM recoveries WHERE expires_at <= ?",
        "DELETE FROM wrapped_keys WHERE created_at <= ?
           AND NOT EXISTS (SELECT 1 FROM signing_keys WHERE signing_keys.thumbprint = wrapped_keys.thumbprint)
           AND NOT EXISTS (SELECT 1 FROM recoveries WHERE replacement = wrapped_keys.thumbprint)",
    ] {
        db::query(sql).bind(at - HOUR_S).execute(&mut *connection).await?;
    }
    Ok(())
}

impl Accounts for SqlLedger {
    fn put_wrapped_key<'a>(&'a self, record: &'a WrappedKeyRecord, max: u32) -> Answer<'a, bool> {
        put_wrapped_key(&self.writer, record, max).boxed()
    }

    fn wrapped_key(&self, id: Hash) -> Answer<'_, Option<WrappedKeyRecord>> {
        async move { Ok(wrapped_keys(&self.readers, "id", id).await?.pop()) }.boxed()
    }

    fn wrapped_keys_of(&self, thumbprint: Thumbprint) -> Answer<'_, Vec<WrappedKeyRecord>> {
        wrapped_keys(&self.readers, "thumbprint", thumbprint.0).boxed()
    }

    fn remove_wrapped_key(&self, thumbprint: Thumbprint, id: Hash) -> Answer<'_, bool> {
        async move {
            let query = db::query("DELETE FROM wrapped_keys WHERE thumbprint = ? AND id = ?");
            let query = query.bind(thumbprint.0.0.to_vec()).bind(id.0.to_vec());
            Ok(query.execute(&self.writer).await?.rows_affected() == 1)
        }
        .boxed()
    }

    fn add_link(&self, link: LinkRecord, max: u32) -> Answer<'_, bool> {
        add_link(&self.writer, link, max).boxed()
    }

    fn open_link(&self, code_digest: Hash, at: i64) -> Answer<'_, Option<LinkRecord>> {
        open_link(&self.readers, code_digest, at).boxed()
    }

    fn spend_link(&self, code_digest: Hash, at: i64) -> Answer<'_, bool> {
        async move {
            let query = db::query(
                "UPDATE account_links SET is_used = 1
                 WHERE code_digest = ? AND expires_at > ? AND is_used = 0",
            );
            let query = query.bind(code_digest.0.to_vec()).bind(at);
            Ok(query.execute(&self.writer).await?.rows_affected() == 1)
        }
        .boxed()
    }

    fn end_links(&self) -> Answer<'_, ()> {
        let query = db::query("UPDATE account_links SET is_used = 1");
        async move { Ok(query.execute(&self.writer).await.map(drop)?) }.boxed()
    }

    fn put_recovery(&self, request: RecoveryRecord) -> Answer<'_, ()> {
        put_recovery(&self.writer, request).boxed()
    }

    fn recoveries(&self, at: i64) -> Answer<'_, Vec<RecoveryRecord>> {
        recoveries(&self.readers, "TRUE", at).boxed()
    }

    fn approved_recoveries(&self, at: i64) -> Answer<'_, Vec<RecoveryRecord>> {
        const APPROVED: &str = "EXISTS (SELECT 1 FROM key_approvals
            WHERE key_approvals.lost = recoveries.lost AND key_approvals.replacement = recoveries.replacement)";
        recoveries(&self.readers, APPROVED, at).boxed()
    }

    fn remove_recovery(&self, lost: Thumbprint, replacement: Thumbprint) -> Answer<'_, bool> {
        async move {
            let query = db::query("DELETE FROM recoveries WHERE lost = ? AND replacement = ?");
            let query = query.bind(lost.0.0.to_vec()).bind(replacement.0.0.to_vec());
            Ok(query.execute(&self.writer).await?.rows_affected() == 1)
        }
        .boxed()
    }
}
