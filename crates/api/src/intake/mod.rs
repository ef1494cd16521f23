//! Uploads, file lists and scans.

pub mod files;
pub mod submissions;
