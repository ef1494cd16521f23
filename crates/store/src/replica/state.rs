//! The position of both databases in a chain. These functions open the files themselves, and none of their writes is
//! replicated. A backup calls them while the service runs.

use sqlx::{
    Connection as _, Error, SqliteConnection,
    sqlite::{SqliteConnectOptions, SqliteSynchronous},
};
use uuid::Uuid;

use super::{
    Database, Files, KeyPair, Queued, Sequences, capture::enqueue, record::Writer, signed,
};
use crate::{ledger::StoreError, sqlite::pool::BUSY_TIMEOUT};

/// Where the databases are in a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Position {
    pub chain: Uuid,
    /// The last transactions that were queued.
    pub sequences: Sequences,
    /// The last segment that is known to be shipped; 0 if there is none. Later records are in later segments or queued.
    pub segment: u64,
    /// The public keys for which new records are encrypted.
    pub recipients: [Option<Vec<u8>>; 2],
    pub backup: Option<LastBackup>,
}

/// The last sound backup that joined a chain. Without one, nothing can be restored from the replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastBackup {
    /// Unix seconds.
    pub at: i64,
    /// A restore needs the segments after this one.
    pub segment: u64,
}

impl Position {
    /// The start of a new chain.
    #[must_use]
    pub const fn start(chain: Uuid) -> Self {
        Self { chain, sequences: [0; 2], segment: 0, recipients: [None, None], backup: None }
    }

    /// Whether these keys decrypt what follows.
    #[must_use]
    pub fn is_followed_with(&self, keys: &KeyPair) -> bool {
        self.recipients.iter().all(|it| it.as_deref() == Some(keys.public()))
    }
}

/// Runs `work` in one transaction on each database that is recent enough to have a replica.
async fn on_both<T>(
    files: &Files,
    begin: &'static str,
    work: impl AsyncFn(Database, &mut SqliteConnection) -> Result<T, Error>,
) -> Result<Vec<T>, StoreError> {
    const HAS_TABLES: &str = "SELECT 1 FROM sqlite_schema WHERE name = 'replica_state'";
    let mut results = Vec::new();
    for (database, file) in Database::BOTH.into_iter().zip(files).filter(|(_, it)| it.is_file()) {
        let options = SqliteConnectOptions::new()
            .filename(file)
            .read_only(begin == READ)
            .synchronous(SqliteSynchronous::Full)
            .pragma("fullfsync", "on")
            .pragma("secure_delete", "on")
            .busy_timeout(BUSY_TIMEOUT);
        let mut connection = SqliteConnection::connect_with(&options).await?;
        let mut transaction = connection.begin_with(begin).await?;
        if sqlx::query(HAS_TABLES).fetch_optional(&mut *transaction).await?.is_some() {
            results.push(work(database, &mut transaction).await?);
        }
        transaction.commit().await?;
        connection.close().await?;
    }
    Ok(results)
}

const READ: &str = "BEGIN";
const WRITE: &str = "BEGIN IMMEDIATE";

/// Returns `None` unless both databases are in the same chain.
///
/// # Errors
/// A failing database.
pub async fn read(files: &Files) -> Result<Option<Position>, StoreError> {
    type Row = (Vec<u8>, u64, u64, Option<Vec<u8>>, Option<i64>, Option<u64>);
    const SQL: &str =
        "SELECT chain, sequence, segment, recipient, backed_up_at, backed_up_to FROM replica_state";
    let rows = on_both(files, READ, async |_, connection| {
        sqlx::query_as::<_, Row>(SQL).fetch_optional(connection).await
    });
    let Ok([Some(ledger), Some(keyring)]) = <[_; 2]>::try_from(rows.await?) else {
        return Ok(None);
    };
    let chain = Uuid::from_slice(&ledger.0).ok().filter(|_| ledger.0 == keyring.0);
    Ok(chain.map(|chain| Position {
        chain,
        sequences: [ledger.1, keyring.1],
        segment: ledger.2.max(keyring.2),
        recipients: [ledger.3, keyring.3],
        backup: ledger.4.zip(ledger.5).map(|(at, segment)| LastBackup { at, segment }),
    }))
}

/// Sets the position, or clears it. The queues stay as they are. Stores that are open do not notice the change.
///
/// # Errors
/// A failing database.
pub async fn write(files: &Files, position: Option<&Position>) -> Result<(), StoreError> {
    let written = on_both(files, WRITE, async |database, connection| {
        sqlx::query("DELETE FROM replica_state").execute(&mut *connection).await?;
        let Some(position) = position else { return Ok(()) };
        sqlx::query("INSERT INTO replica_state VALUES (?, ?, ?, ?, ?, ?)")
            .bind(position.chain.as_bytes().as_slice())
            .bind(signed(position.sequences[database as usize]))
            .bind(signed(position.segment))
            .bind(&position.recipients[database as usize])
            .bind(position.backup.map(|it| it.at))
            .bind(position.backup.map(|it| signed(it.segment)))
            .execute(connection)
            .await
            .map(drop)
    });
    written.await.map(drop)
}

/// Takes the databases out of their chain, with everything that they hold for it.
///
/// # Errors
/// A failing database.
pub async fn leave(files: &Files) -> Result<(), StoreError> {
    let left = on_both(files, WRITE, async |database, connection| {
        let sql = match database {
            Database::Ledger => {
                "DELETE FROM replica_state; DELETE FROM replica_queue; DELETE FROM replica_journals"
            }
            Database::Keyring => "DELETE FROM replica_state; DELETE FROM replica_queue",
        };
        sqlx::query(sql).execute(connection).await.map(drop)
    });
    left.await.map(drop)
}

/// Has later records encrypted for a new backup's keys, and gives those keys to the backups before it. Returns the
/// ledger's record of that, unless this is the chain's first backup.
///
/// # Errors
/// A failing database.
pub async fn hand_over(files: &Files, keys: &KeyPair) -> Result<Option<Queued>, StoreError> {
    let handed = on_both(files, WRITE, async |database, connection| {
        let schema = sqlx::query_scalar("SELECT max(version) FROM _sqlx_migrations");
        let mut record = Writer::new(schema.fetch_one(&mut *connection).await?);
        record.successor(keys);
        enqueue(connection, database, &record, (0, 0)).await?;
        let last = sqlx::query_as(
            "SELECT sequence, record FROM replica_queue ORDER BY sequence DESC LIMIT 1",
        );
        let last = last.fetch_optional(&mut *connection).await?;
        let update = sqlx::query("UPDATE replica_state SET recipient = ?").bind(keys.public());
        update.execute(connection).await?;
        Ok(last.map(|(sequence, record)| Queued { database, sequence, record }))
    });
    Ok(handed.await?.into_iter().next().flatten())
}

/// Records that a sound backup has joined this chain.
///
/// # Errors
/// A failing database.
pub async fn note_backup(files: &Files, chain: Uuid, backup: LastBackup) -> Result<(), StoreError> {
    let noted = on_both(files, WRITE, async |_, connection| {
        let update = sqlx::query(
            "UPDATE replica_state SET backed_up_at = ?, backed_up_to = ? WHERE chain = ?",
        );
        update
            .bind(backup.at)
            .bind(signed(backup.segment))
            .bind(chain.as_bytes().as_slice())
            .execute(connection)
            .await
            .map(drop)
    });
    noted.await.map(drop)
}
