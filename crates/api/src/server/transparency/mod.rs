//! Checkpoints and their outside evidence: witness cosignatures and timestamps.

mod log;
mod timestamps;
