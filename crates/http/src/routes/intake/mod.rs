//! Uploads, file lists and scans.

pub mod beforehand;
pub mod files;
pub mod submissions;
