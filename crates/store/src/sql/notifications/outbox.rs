//! Messages to people, and the case links that they repeat.

use attestry_proof::size::LeafIndex;
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use crate::{
    db::{self, Connection, Row},
    identity::directory::INVITATION_MAIL,
    ledger::StoreError,
    notifications::outbox::{
        Attempt, Channel, MessageRecord, MessageState, NewMessage, Outbox, OutboxChange,
        SealedMessage,
    },
    sql::{
        append::placeholders,
        ledger::SqlLedger,
        legal::recipients::effects as recipients,
        read::{corrupt, number},
    },
};

const COLUMNS: &str =
    "id, about, occasion, state, queued_at, attempts, next_try, problem, settled_at, channel";

const DISCARD: &str = "DELETE FROM failed_mail WHERE id = ?";

pub(in crate::sql) async fn apply(
    connection: &mut Connection,
    index: LeafIndex,
    change: &OutboxChange,
) -> Result<(), StoreError> {
    let query = match change {
        OutboxChange::Queue(message) => {
            return insert(connection, index, std::slice::from_ref(&**message)).await;
        }
        OutboxChange::KeepLink { case, sealed } => {
            db::query("INSERT INTO case_links (case_id, sealed) VALUES (?, ?)")
                .bind(case.as_bytes().as_slice())
                .bind(sealed.as_slice())
        }
        OutboxChange::ForgetLink(case) => {
            db::query("DELETE FROM case_links WHERE case_id = ?").bind(case.as_bytes().as_slice())
        }
    };
    query.execute(connection).await?;
    Ok(())
}

/// Queues messages. An ID is queued only once, so a message with a derived ID is idempotent.
pub(in crate::sql) async fn insert(
    connection: &mut Connection,
    index: LeafIndex,
    messages: &[NewMessage],
) -> Result<(), StoreError> {
    if messages.is_empty() {
        return Ok(());
    }
    let sql = format!(
        "INSERT INTO outbox (id, about, step_index, occasion, state, sealed, queued_at, next_try, channel)
         VALUES {} ON CONFLICT (id) DO NOTHING",
        placeholders(9, messages.len())
    );
    let mut query = db::query(sqlx::AssertSqlSafe(sql)).persistent(messages.len() == 1);
    for message in messages {
        query = query
            .bind(message.id.as_bytes().as_slice())
            .bind(message.about.as_bytes().as_slice())
            .bind(number(index.0))
            .bind(message.occasion.as_str())
            .bind(MessageState::Due.as_str())
            .bind(message.sealed.as_slice())
            .bind(message.at)
            .bind(message.at)
            .bind(message.channel.as_str());
    }
    query.execute(connection).await?;
    Ok(())
}

fn message_of(row: &Row) -> Result<MessageRecord, StoreError> {
    let bad = || corrupt("message", 0);
    let id = |bytes: &[u8]| Uuid::from_slice(bytes).map_err(|_| bad());
    Ok(MessageRecord {
        id: id(row.try_get(0)?)?,
        about: id(row.try_get(1)?)?,
        occasion: row.try_get(2)?,
        state: MessageState::parse(row.try_get(3)?).ok_or_else(bad)?,
        queued_at: row.try_get(4)?,
        attempts: row.try_get(5)?,
        next_try: row.try_get(6)?,
        problem: row.try_get(7)?,
        settled_at: row.try_get(8)?,
        channel: Channel::parse(row.try_get(9)?).ok_or_else(bad)?,
    })
}

/// No retry waits this long, so a later attempt was scheduled by a clock that has since been corrected.
const WAIT_S_MAX: i64 = 2 * 24 * 3600;

impl Outbox for SqlLedger {
    fn due(
        &self,
        channel: Channel,
        at: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SealedMessage>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {COLUMNS}, sealed FROM outbox WHERE state = 'due' AND channel = ? AND (next_try <= ? OR next_try > ?)
                 ORDER BY occasion = '{INVITATION_MAIL}', next_try, step_index, id LIMIT ?"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(channel.as_str());
            let query = query.bind(at).bind(at.saturating_add(WAIT_S_MAX)).bind(limit);
            let rows = query.fetch_all(&self.readers).await?;
            rows.iter().map(|row| Ok((message_of(row)?, row.try_get(10)?))).collect()
        }
        .boxed()
    }

    fn queue<'a>(&'a self, messages: &'a [NewMessage]) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            insert(&mut transaction, LeafIndex(0), messages).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn tried<'a>(
        &'a self,
        id: Uuid,
        at: i64,
        attempt: &'a Attempt,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            const SETTLED: &str = "UPDATE outbox SET state = ?, sealed = NULL, settled_at = ?,
                 problem = ?, attempts = attempts + 1 WHERE state = 'due' AND id = ?";
            const AGAIN: &str =
                "UPDATE outbox SET next_try = ?, problem = ?, attempts = attempts + 1
                 WHERE state = 'due' AND id = ?";
            let query = match attempt {
                Attempt::Sent => {
                    db::query(SETTLED).bind(MessageState::Sent.as_str()).bind(at).bind(None::<&str>)
                }
                Attempt::Failed { problem } => db::query(SETTLED)
                    .bind(MessageState::Failed.as_str())
                    .bind(at)
                    .bind(Some(problem.as_str())),
                Attempt::Again { next_try, problem } => {
                    db::query(AGAIN).bind(*next_try).bind(Some(problem.as_str()))
                }
            };
            let mut transaction = self.writer.begin().await?;
            if matches!(attempt, Attempt::Failed { .. }) {
                const KEEP: &str = "INSERT INTO failed_mail (id, sealed, failed_at)
                    SELECT id, sealed, ? FROM outbox WHERE id = ? AND state = 'due' AND channel = 'mail'";
                db::query(KEEP).bind(at).bind(id.as_bytes().as_slice()).execute(&mut *transaction).await?;
            }
            query.bind(id.as_bytes().as_slice()).execute(&mut *transaction).await?;
            recipients::note_tried(&mut transaction, id, at, attempt).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn about_on<'a>(
        &'a self,
        about: Uuid,
        occasions: &'a [&'a str],
    ) -> BoxFuture<'a, Result<Vec<MessageRecord>, StoreError>> {
        async move {
            if occasions.is_empty() {
                return Ok(Vec::new());
            }
            let sql = format!(
                "SELECT {COLUMNS} FROM outbox WHERE about = ? AND occasion IN {} ORDER BY step_index, id",
                crate::sql::append::placeholders(occasions.len(), 1)
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(about.as_bytes().to_vec());
            let query = occasions.iter().fold(query, |query, it| query.bind((*it).to_owned()));
            query.fetch_all(&self.readers).await?.iter().map(message_of).collect()
        }
        .boxed()
    }

    fn about(
        &self,
        about: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<MessageRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {COLUMNS} FROM outbox WHERE about = ? ORDER BY step_index, id LIMIT ?"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql));
            let query = query.bind(about.as_bytes().to_vec()).bind(limit);
            let rows = query.fetch_all(&self.readers).await?;
            rows.iter().map(message_of).collect()
        }
        .boxed()
    }

    fn failed_mail(&self) -> BoxFuture<'_, Result<Vec<SealedMessage>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {COLUMNS}, failed_mail.sealed FROM failed_mail JOIN outbox USING (id)"
            );
            let rows = db::query(sqlx::AssertSqlSafe(sql)).fetch_all(&self.readers).await?;
            rows.iter().map(|row| Ok((message_of(row)?, row.try_get(10)?))).collect()
        }
        .boxed()
    }

    fn resend(&self, id: Uuid, at: i64) -> BoxFuture<'_, Result<bool, StoreError>> {
        async move {
            const QUEUE: &str =
                "UPDATE outbox SET state = 'due', settled_at = NULL, queued_at = ?2, next_try = ?2,
                sealed = (SELECT sealed FROM failed_mail WHERE id = ?1)
                WHERE id = ?1 AND EXISTS (SELECT 1 FROM failed_mail WHERE id = ?1)";
            let mut transaction = self.writer.begin().await?;
            let queued = db::query(QUEUE)
                .bind(id.as_bytes().as_slice())
                .bind(at)
                .execute(&mut *transaction)
                .await?;
            db::query(DISCARD).bind(id.as_bytes().as_slice()).execute(&mut *transaction).await?;
            transaction.commit().await?;
            Ok(queued.rows_affected() > 0)
        }
        .boxed()
    }

    fn discard_failed(&self, id: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            db::query(DISCARD).bind(id.as_bytes().as_slice()).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }

    fn case_link(&self, case: Uuid) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        async move {
            let query = db::query_scalar("SELECT sealed FROM case_links WHERE case_id = ?");
            Ok(query.bind(case.as_bytes().to_vec()).fetch_optional(&self.readers).await?)
        }
        .boxed()
    }
}
