//! Preparing, validating and logging signed statements.

pub mod scrapi;
pub mod statements;
