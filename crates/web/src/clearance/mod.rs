//! Reviews, clearance decisions and published statuses.

pub(super) mod flags;
pub(super) mod review;
