//! Uploads, file lists and scans.

pub(super) mod copy;
pub(super) mod list;
pub(super) mod submission;
pub(super) mod submit;
mod timeline;
pub(crate) mod wording;
