//! Checkpoints and their outside evidence: witness cosignatures and timestamps.

pub mod cosignatures;
pub mod entries;
pub mod log;
pub mod timestamps;
pub mod tlog;
