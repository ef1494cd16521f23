//! The storage ports in SQL, shared by SQLite and PostgreSQL. `db/dialect.rs` says how to write a query for both.

pub(crate) mod append;
pub(crate) mod audit;
mod bulk_effects;
mod changes;
mod clearance;
mod confidential;
mod effects;
pub(crate) mod files;
mod format;
pub(crate) mod identity;
mod intake;
pub(crate) mod keyring;
pub(crate) mod ledger;
mod legal;
mod notifications;
mod portal;
mod precondition;
pub(crate) mod read;
mod releases;
mod transparency;
mod usage;
