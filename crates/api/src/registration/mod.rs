//! Preparing, validating and logging signed statements.

pub mod statements;
