//! Uploads, file lists and scans.

#[doc(hidden)]
pub mod decisions;
pub mod files;
pub mod submissions;
#[doc(hidden)]
pub mod task;
