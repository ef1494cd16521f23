//! Preparing, validating and logging signed statements.

pub(super) mod attestations;
pub mod scrapi;
pub mod statements;
