//! Checkpoints and their outside evidence: witness cosignatures and timestamps.

pub(super) mod cosignatures;
pub(super) mod timestamps;
