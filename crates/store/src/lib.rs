//! Where the ledger is kept: port traits in domain words, and one folder per database engine.
//!
//! SQL lives here and nowhere else.

#![forbid(unsafe_code)]

pub mod audit;
pub mod clearance;
pub mod effects;
pub mod files;
pub mod identity;
pub mod keyring;
pub mod ledger;
pub mod legal;
pub mod notifications;
pub mod records;
pub mod releases;
pub mod sqlite;
pub mod transparency;
