//! Pairs a data directory with its PostgreSQL database, and moves an installation there.
//!
//! The directory keeps the signing keys and the search index. A file in it records that the ledger is elsewhere, so
//! that a forgotten or wrong `--database` is refused instead of starting a second log.

use std::{
    fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use attestry_log::guard::{DirectoryLock, GuardError};
use attestry_remote::RemoteError;
use attestry_store::postgres::{Address, Contents, Database, Imported, PostgresError};

use super::{
    StartError, backends::Backends, first_start::refuse_second_log, make_private, relocate,
};
use crate::config::Storage;

/// Names the database, for messages. It holds no credentials.
const MARKER: &str = "database.txt";

/// Where `migrate` leaves the SQLite files.
const SET_ASIDE: &str = "sqlite-before-migration";

/// Why a data directory and its database, buckets or key service cannot be used together.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum DatabaseError {
    /// The database cannot be used at all.
    #[error(transparent)]
    Postgres(#[from] PostgresError),
    /// A bucket or the key service cannot be used.
    #[error(transparent)]
    Remote(#[from] RemoteError),
    /// They do not belong together.
    #[error("{0}")]
    Mismatch(String),
    /// A migration failed partway.
    #[error("{0}")]
    Copy(String),
    /// The data directory is in use.
    #[error(transparent)]
    Guard(#[from] GuardError),
    /// The data directory cannot be changed.
    #[error(transparent)]
    Directory(#[from] StartError),
}

/// Claims the database at `address` for this data directory; without an address, checks that the directory needs none.
/// Nothing is written.
///
/// # Errors
/// See [`DatabaseError`].
pub async fn connect(
    storage: &Storage,
    address: Option<&Address>,
) -> Result<Option<Database>, DatabaseError> {
    Ok(connect_all(storage, address, Backends::default(), Purpose::Maintain).await?.database)
}

/// What the stores are opened for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// To serve: as one node of several if all stores can be shared, else alone.
    Serve,
    /// To work on them while no service runs.
    Maintain,
}

/// Adds the database to the other stores, and checks that all belong to this data directory. Only once they do are the
/// buckets probed, for a service; nothing else is written.
pub async fn connect_all(
    storage: &Storage,
    address: Option<&Address>,
    backends: Backends,
    purpose: Purpose,
) -> Result<Backends, DatabaseError> {
    let is_node = purpose == Purpose::Serve && backends.are_shared();
    let backends = backends.with_database(claim(storage, address, is_node).await?);
    let has_log = backends.has_ledger(storage);
    if has_log && address.is_some() && recorded(storage).is_none() {
        backends.check_further_node(storage)?;
    }
    backends.check(storage, has_log).await?;
    if let Some(address) = address.filter(|_| !has_log) {
        match refuse_second_log(storage, &backends, None) {
            Ok(()) => {}
            Err(StartError::Guard(error @ GuardError::Io { .. })) => return Err(error.into()),
            Err(_) => {
                return Err(DatabaseError::Mismatch(format!(
                    "{address} holds no log, but {} or its guard belongs to one; check --database, restore the database, or recover from a backup with `attestry restore`",
                    storage.data.display()
                )));
            }
        }
    }
    if purpose == Purpose::Serve {
        backends.probe(has_log).await?;
    }
    Ok(backends)
}

pub(super) async fn claim(
    storage: &Storage,
    address: Option<&Address>,
    is_node: bool,
) -> Result<Option<Database>, DatabaseError> {
    check_engine(storage, address)?;
    let Some(address) = address else { return Ok(None) };
    let database =
        if is_node { Database::join(address).await? } else { Database::claim(address).await? };
    check_contents(storage, address, database.contents())?;
    Ok(Some(database))
}

/// Checks that PostgreSQL is named if the directory's ledger is there, and is not if the ledger is in SQLite.
pub(super) fn check_engine(
    storage: &Storage,
    address: Option<&Address>,
) -> Result<(), DatabaseError> {
    let data = storage.data.display();
    Err(DatabaseError::Mismatch(match (address, recorded(storage)) {
        (None, Some(name)) => {
            format!("the ledger of {data} is in {name}; specify it with --database URL")
        }
        (Some(_), None) if has_sqlite(storage) => {
            format!(
                "the ledger of {data} is in SQLite; omit --database, or move the ledger with `attestry migrate`"
            )
        }
        _ => return Ok(()),
    }))
}

pub(super) fn check_contents(
    storage: &Storage,
    address: &Address,
    contents: Contents,
) -> Result<(), DatabaseError> {
    let data = storage.data.display();
    Err(DatabaseError::Mismatch(match contents {
        Contents::Import => {
            format!("the migration to {address} is unfinished; run `attestry migrate` again")
        }
        Contents::Log if !storage.log_keys().is_dir() => format!(
            "{address} holds a log, but its keys are not in {data}; specify its data directory with --data DIR. For a further node, copy keys/ from a running node into that directory"
        ),
        _ => return Ok(()),
    }))
}

/// What [`migrate`] did.
#[derive(Debug)]
#[non_exhaustive]
pub struct Migrated {
    /// What was copied; `None` if an earlier run had done that.
    pub imported: Option<Imported>,
    /// Where the SQLite files were moved, if there were any.
    pub set_aside: PathBuf,
}

/// Copies the ledger and keyring of a stopped service to PostgreSQL, verifies the copy, and switches the directory
/// over. If it is interrupted at any point, running it again finishes the work.
///
/// # Errors
/// See [`DatabaseError`]. Until the copy is verified, the service can still start on SQLite.
pub async fn migrate(
    storage: &Storage,
    address: &Address,
    progress: &(dyn Fn(&str, u64) + Sync),
) -> Result<Migrated, DatabaseError> {
    let (data, is_switched) = (storage.data.display(), recorded(storage).is_some());
    let nothing = || {
        DatabaseError::Mismatch(format!(
            "there is no SQLite ledger in {data}; check --data and --database"
        ))
    };
    if !is_switched && !has_sqlite(storage) {
        return Err(nothing());
    }
    if let Ok(Some(replica)) = crate::replica::setting::recorded(storage) {
        return Err(DatabaseError::Mismatch(format!(
            "{data} has a replica in {replica}, which only SQLite can use. Start the service once with --replica none, and run this again"
        )));
    }
    let _lock = DirectoryLock::acquire(&storage.data)?;
    let database = Database::claim(address).await?;
    let imported = match database.contents() {
        Contents::Log if is_switched => None,
        _ if !has_sqlite(storage) => return Err(nothing()),
        _ if !storage.keyring().is_file() => {
            return Err(DatabaseError::Mismatch(format!(
                "keyring.db is missing from {data}; restore it first"
            )));
        }
        _ => {
            relocate::upgrade_sqlite(storage).await?;
            Some(database.import(&storage.ledger(), &storage.keyring(), progress).await?)
        }
    };
    record(storage, &database)?;
    database.finish_import().await?;
    Ok(Migrated { imported, set_aside: set_aside(&storage.data)? })
}

pub(super) fn has_sqlite(storage: &Storage) -> bool {
    fs::metadata(storage.ledger()).is_ok_and(|file| file.len() > 0)
}

/// The database that the directory was last used with.
fn recorded(storage: &Storage) -> Option<String> {
    let name = fs::read(storage.data.join(MARKER)).ok()?;
    Some(String::from_utf8_lossy(&name).trim().to_owned())
}

/// Durably records that the directory's ledger is in this database.
pub(super) fn record(storage: &Storage, database: &Database) -> Result<(), StartError> {
    record_name(storage, database.name())
}

pub(super) fn record_name(storage: &Storage, name: &str) -> Result<(), StartError> {
    if recorded(storage).as_deref() == Some(name) {
        return Ok(());
    }
    let write = || -> io::Result<()> {
        let mut file = fs::File::create(storage.data.join(MARKER))?;
        writeln!(file, "{name}")?;
        file.sync_all()?;
        fs::File::open(&storage.data)?.sync_all()
    };
    write().map_err(|source| StartError::Directory { path: storage.data.clone(), source })
}

fn set_aside(data: &Path) -> Result<PathBuf, StartError> {
    let folder = data.join(SET_ASIDE);
    for database in ["ledger.db", "keyring.db", "tokens.db"] {
        for name in ["", "-wal", "-shm"].map(|ending| format!("{database}{ending}")) {
            if !data.join(&name).exists() {
                continue;
            }
            make_private(&folder)?;
            if let Err(source) = fs::rename(data.join(&name), folder.join(&name)) {
                return Err(StartError::Directory { path: folder, source });
            }
        }
    }
    Ok(folder)
}
