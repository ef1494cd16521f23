//! Preparing, validating and logging signed statements.

pub(super) mod clause;
pub(super) mod sign;
