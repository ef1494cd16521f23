//! Reviews, clearance decisions and published statuses.

mod claims;
pub(super) mod standing;
