//! Uploads, file lists and scans.

pub(super) mod drafts;
