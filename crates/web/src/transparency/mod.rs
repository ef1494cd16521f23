//! Checkpoints and their outside evidence: witness cosignatures and timestamps.

pub(super) mod log;
pub(super) mod tiles;
