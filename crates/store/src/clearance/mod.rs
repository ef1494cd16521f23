//! Reviews, clearance decisions and published statuses.

pub mod duplicates;
