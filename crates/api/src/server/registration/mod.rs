//! Preparing, validating and logging signed statements.

mod statements;
