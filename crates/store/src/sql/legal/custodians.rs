//! Whom holds name: what statements change, reminders, and where each of them stands.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{HOLD_COLUMNS, facts::keys_of_holder, hold_of, submission_of};
use crate::{
    db::{self, Connection, Row},
    ledger::StoreError,
    legal::{
        HoldRecord,
        custodians::{CustodianChange, CustodianRecord, Custodians, NewCustodian, Reminded},
    },
    notifications::outbox::{NewMessage, OutboxChange},
    sql::{
        ledger::SqlLedger,
        notifications::outbox,
        read::{corrupt, index_of, number},
    },
};

const COLUMNS: &str = "hold, named, holder, address_known, reminders, next_reminder, unanswered_at,
    acknowledged_index, acknowledged_at,
    (SELECT string_agg(hex(message), '') FROM custodian_letters
     WHERE custodian_letters.hold = hold_custodians.hold AND custodian_letters.named = hold_custodians.named)";
/// Hexadecimal digits of a message's id.
const ID_DIGITS: usize = 32;

pub(in crate::sql) fn custodians_of() -> String {
    format!("SELECT {COLUMNS} FROM hold_custodians WHERE hold = ? ORDER BY named")
}

pub(in crate::sql) fn holds_naming() -> String {
    format!(
        "SELECT DISTINCT {HOLD_COLUMNS} FROM hold_custodians CROSS JOIN holds ON holds.id = hold
         WHERE holder = ? AND placed_index < ? ORDER BY placed_index DESC LIMIT ?"
    )
}

pub(in crate::sql) fn reminders_due() -> String {
    format!(
        "SELECT {COLUMNS} FROM hold_custodians WHERE next_reminder IS NOT NULL AND next_reminder <= ?
         ORDER BY next_reminder LIMIT ?"
    )
}

pub(in crate::sql) fn holds_untold() -> String {
    format!(
        "SELECT {HOLD_COLUMNS} FROM holds WHERE custodians_due = 1 ORDER BY placed_index LIMIT ?"
    )
}

/// The plus keeps the order of ids out: with it, everybody's work would be walked over.
fn handed_in() -> String {
    let same_holder = keys_of_holder("?1");
    format!(
        "SELECT id FROM submissions WHERE owner IN {same_holder} AND +id > ?2 ORDER BY +id LIMIT ?3"
    )
}

fn taken_along() -> String {
    let same_holder = keys_of_holder("?1");
    format!("SELECT DISTINCT release FROM release_downloads WHERE recipient IN {same_holder}")
}

const MEMBERS: &str = "SELECT submission FROM release_members WHERE release = ? AND submission > ?
     ORDER BY submission LIMIT ?";

pub(in crate::sql) async fn apply(
    connection: &mut Connection,
    index: LeafIndex,
    change: &CustodianChange,
) -> Result<(), StoreError> {
    match change {
        CustodianChange::Name(named) => name(connection, index, named).await,
        CustodianChange::Acknowledge { hold, holder, at } => {
            db::query(
                "UPDATE hold_custodians SET acknowledged_index = ?, acknowledged_at = ?, next_reminder = NULL
                 WHERE hold = ? AND holder = ? AND acknowledged_index IS NULL",
            )
            .bind(number(index.0))
            .bind(*at)
            .bind(hold.as_bytes().as_slice())
            .bind(holder.0.as_bytes().as_slice())
            .execute(connection)
            .await?;
            Ok(())
        }
    }
}

/// Nobody is reminded of a hold that ended.
pub(in crate::sql) async fn end(connection: &mut Connection, hold: Uuid) -> Result<(), StoreError> {
    db::query("UPDATE hold_custodians SET next_reminder = NULL WHERE hold = ?")
        .bind(hold.as_bytes().as_slice())
        .execute(connection)
        .await?;
    Ok(())
}

async fn name(
    connection: &mut Connection,
    index: LeafIndex,
    new: &NewCustodian,
) -> Result<(), StoreError> {
    db::query(
        "INSERT INTO hold_custodians (hold, named, holder, address_known, next_reminder)
         VALUES (?1, ?2, ?2, ?3, ?4)",
    )
    .bind(new.hold.as_bytes().as_slice())
    .bind(new.named.0.as_bytes().as_slice())
    .bind(new.address_known)
    .bind(new.next_reminder)
    .execute(&mut *connection)
    .await?;
    write(connection, index, (new.hold, new.named), new.letter.as_deref()).await
}

/// Queues a letter and notes whom it is to.
async fn write(
    connection: &mut Connection,
    index: LeafIndex,
    (hold, named): (Uuid, Thumbprint),
    letter: Option<&NewMessage>,
) -> Result<(), StoreError> {
    let Some(letter) = letter else { return Ok(()) };
    db::query("INSERT INTO custodian_letters (hold, named, message) VALUES (?, ?, ?)")
        .bind(hold.as_bytes().as_slice())
        .bind(named.0.as_bytes().as_slice())
        .bind(letter.id.as_bytes().as_slice())
        .execute(&mut *connection)
        .await?;
    outbox::apply(connection, index, &OutboxChange::Queue(Box::new(letter.clone()))).await
}

fn custodian_of(row: &Row) -> Result<CustodianRecord, StoreError> {
    let bad = || corrupt("custodian", 0);
    let key = |column: usize| -> Result<Thumbprint, StoreError> {
        Hash::from_slice(row.try_get(column)?).map(Thumbprint).ok_or_else(bad)
    };
    let acknowledged: Option<i64> = row.try_get(7)?;
    let acknowledged = acknowledged.map(index_of).transpose()?;
    let letters: Option<&str> = row.try_get(9)?;
    let letters = letters.unwrap_or_default().as_bytes().chunks(ID_DIGITS);
    let letters = letters.map(|id| Uuid::try_parse_ascii(id).map_err(|_| bad()));
    Ok(CustodianRecord {
        hold: Uuid::from_slice(row.try_get(0)?).map_err(|_| bad())?,
        named: key(1)?,
        holder: key(2)?,
        address_known: row.try_get(3)?,
        reminders: row.try_get(4)?,
        next_reminder: row.try_get(5)?,
        unanswered_at: row.try_get(6)?,
        acknowledged: acknowledged.zip(row.try_get(8)?),
        letters: letters.collect::<Result<_, _>>()?,
    })
}

impl SqlLedger {
    async fn copies_of(
        &self,
        holder: Thumbprint,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Uuid>, StoreError> {
        // The empty id is less than every other.
        let after = after.map_or_else(Vec::new, |id| id.as_bytes().to_vec());
        let holder = holder.0.0.to_vec();
        let own = db::query_scalar(sqlx::AssertSqlSafe(handed_in())).bind(holder.clone());
        let own: Vec<Vec<u8>> =
            own.bind(after.clone()).bind(limit).fetch_all(&self.readers).await?;
        let mut found: BTreeSet<Vec<u8>> = own.into_iter().collect();
        let taken = db::query_scalar(sqlx::AssertSqlSafe(taken_along())).bind(holder);
        let taken: Vec<Vec<u8>> = taken.fetch_all(&self.readers).await?;
        for release in taken {
            let members = db::query_scalar(MEMBERS).bind(release).bind(after.clone());
            let members: Vec<Vec<u8>> = members.bind(limit).fetch_all(&self.readers).await?;
            found.extend(members);
        }
        found.iter().take(limit as usize).map(|id| submission_of(id)).collect()
    }

    async fn reminded(&self, of: &CustodianRecord, done: &Reminded) -> Result<(), StoreError> {
        let mut transaction = self.writer.begin().await?;
        // The statement that placed the hold causes every letter about it.
        let placed: Option<i64> = db::query_scalar(
            "UPDATE hold_custodians SET address_known = ?, reminders = ?, next_reminder = ?, unanswered_at = ?
             WHERE hold = ? AND named = ? AND next_reminder IS NOT DISTINCT FROM ?
             RETURNING (SELECT placed_index FROM holds WHERE id = hold)",
        )
        .bind(done.address_known)
        .bind(done.reminders)
        .bind(done.next_reminder)
        .bind(done.unanswered_at)
        .bind(of.hold.as_bytes().as_slice())
        .bind(of.named.0.as_bytes().as_slice())
        .bind(of.next_reminder)
        .fetch_optional(&mut *transaction)
        .await?;
        let Some(placed) = placed else { return Ok(()) };
        let about = (of.hold, of.named);
        write(&mut transaction, index_of(placed)?, about, done.letter.as_deref()).await?;
        Ok(transaction.commit().await?)
    }

    async fn named(&self, hold: Uuid, named: &[NewCustodian]) -> Result<(), StoreError> {
        let mut transaction = self.writer.begin().await?;
        let placed: Option<i64> = db::query_scalar(
            "UPDATE holds SET custodians_due = 0 WHERE id = ? AND custodians_due = 1
             RETURNING placed_index",
        )
        .bind(hold.as_bytes().as_slice())
        .fetch_optional(&mut *transaction)
        .await?;
        let Some(placed) = placed else { return Ok(()) };
        for custodian in named {
            name(&mut transaction, index_of(placed)?, custodian).await?;
        }
        Ok(transaction.commit().await?)
    }
}

impl Custodians for SqlLedger {
    fn custodians(&self, hold: Uuid) -> BoxFuture<'_, Result<Vec<CustodianRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(custodians_of()));
            let rows = query.bind(hold.as_bytes().to_vec()).fetch_all(&self.readers).await?;
            rows.iter().map(custodian_of).collect()
        }
        .boxed()
    }

    fn holds_naming(
        &self,
        holder: Thumbprint,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<HoldRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(holds_naming()));
            let query = query.bind(holder.0.0.to_vec()).bind(number(before.0)).bind(limit);
            query.fetch_all(&self.readers).await?.iter().map(hold_of).collect()
        }
        .boxed()
    }

    fn kept_by(
        &self,
        holder: Thumbprint,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        self.copies_of(holder, after, limit).boxed()
    }

    fn reminders_due(
        &self,
        at: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CustodianRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(reminders_due())).bind(at).bind(limit);
            query.fetch_all(&self.readers).await?.iter().map(custodian_of).collect()
        }
        .boxed()
    }

    fn note_reminded<'a>(
        &'a self,
        of: &'a CustodianRecord,
        reminded: &'a Reminded,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        self.reminded(of, reminded).boxed()
    }

    fn holds_untold(&self, limit: u32) -> BoxFuture<'_, Result<Vec<HoldRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(holds_untold())).bind(limit);
            query.fetch_all(&self.readers).await?.iter().map(hold_of).collect()
        }
        .boxed()
    }

    fn note_named<'a>(
        &'a self,
        hold: Uuid,
        named: &'a [NewCustodian],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        self.named(hold, named).boxed()
    }
}
