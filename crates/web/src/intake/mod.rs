//! Uploads, file lists and scans.

pub(super) mod submission;
pub(super) mod submit;
