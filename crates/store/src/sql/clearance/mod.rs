//! Reviews, clearance decisions and published statuses.

pub(super) mod standing;
