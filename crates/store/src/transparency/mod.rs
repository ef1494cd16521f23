//! Checkpoints and their outside evidence: witness cosignatures and timestamps.

pub mod cosignatures;
pub mod timestamps;
