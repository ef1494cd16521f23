//! Preparing, validating and logging signed statements.

pub(super) mod sign;
