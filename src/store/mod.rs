//! Where the ledger is kept: port traits in domain words, and one folder per database engine.
//!
//! SQL lives here and nowhere else.

pub mod agreements;
pub mod audit;
pub mod cosignatures;
pub mod custodians;
pub mod duplicates;
pub mod effects;
pub mod files;
pub mod keyring;
pub mod ledger;
pub mod legal;
pub mod notices;
pub mod outbox;
pub mod parties;
pub mod people;
pub mod recipients;
pub mod records;
pub mod releases;
pub mod retention;
pub mod search;
pub mod sessions;
pub mod sqlite;
pub mod timestamps;
pub mod uses;
pub mod webhooks;
