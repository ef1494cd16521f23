//! Uploads, file lists and scans.

mod submissions;
