//! Uploads, file lists and scans.

pub mod beforehand;
pub(super) mod decisions;
pub mod files;
pub(super) mod recognition;
pub mod submissions;
pub(super) mod task;
