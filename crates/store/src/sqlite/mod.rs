//! The embedded default: one SQLite file in WAL mode, every commit synchronous.

mod append;
pub mod audit;
mod clearance;
mod effects;
pub mod files;
mod identity;
mod intake;
pub mod keyring;
pub mod ledger;
mod legal;
mod migrations;
mod notifications;
pub mod pool;
mod precondition;
mod read;
mod releases;
mod transparency;
