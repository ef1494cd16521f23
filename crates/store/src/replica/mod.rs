//! Replication of the SQLite ledger and keyring.
//!
//! Each transaction that writes also queues its own statements, encrypted for the newest backup. A shipper takes them
//! from the queue through the [`Link`], and a [`Replay`] applies them to a copy of that backup. Writes must therefore be
//! deterministic: no clock, no randomness, and no dependence on an unspecified row order.

pub(crate) mod capture;
mod compare;
mod link;
mod record;
mod replay;
pub mod state;

use std::path::PathBuf;

use sqlx::migrate::Migrator;

pub use self::{
    compare::differing_tables,
    link::{Cut, Link, Outage, Protection},
    record::KeyPair,
    replay::{Replay, ReplayError, Replayed},
};
use crate::sqlite::migrations;

/// A database that is replicated. Its number is its place in every pair of this module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Database {
    Ledger,
    Keyring,
}

impl Database {
    pub const BOTH: [Self; 2] = [Self::Ledger, Self::Keyring];

    fn migrations(self) -> Migrator {
        match self {
            Self::Ledger => migrations::ledger(),
            Self::Keyring => migrations::keyring(),
        }
    }
}

/// The files of both databases.
pub type Files = [PathBuf; 2];

/// The number of a transaction in each database.
pub type Sequences = [u64; 2];

/// An encrypted transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Queued {
    pub database: Database,
    pub sequence: u64,
    pub record: Vec<u8>,
}

/// SQLite's integers are signed.
const fn signed(number: u64) -> i64 {
    number.cast_signed()
}
