//! Where the ledger is kept: port traits, their queries in `sql/`, and one folder per database engine.
//!
//! SQL lives here and nowhere else.

#![forbid(unsafe_code)]
#![allow(clippy::disallowed_fields, reason = "the flags are stored here")]

pub mod audit;
pub mod clearance;
#[doc(hidden)]
pub mod confidential;
mod db;
pub mod effects;
mod error;
#[doc(hidden)]
pub mod fence;
pub mod files;
#[doc(hidden)]
pub mod format;
#[doc(hidden)]
pub mod full;
pub mod identity;
#[doc(hidden)]
pub mod inspect;
pub mod keyring;
pub mod ledger;
pub mod legal;
pub mod notifications;
#[doc(hidden)]
pub mod portal;
pub mod postgres;
pub mod records;
pub mod releases;
#[doc(hidden)]
pub mod replica;
pub mod snapshot;
mod sql;
pub mod sqlite;
pub mod transparency;
#[doc(hidden)]
pub mod usage;

#[doc(hidden)]
pub use db::sets;
