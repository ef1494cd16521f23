//! The embedded default: SQLite files in WAL mode, every commit synchronous.

pub mod audit;
pub(crate) mod checkpoint;
pub mod files;
pub mod keyring;
pub mod ledger;
pub(crate) mod migrations;
pub mod pool;
pub(crate) mod search;
mod submission_order;
