//! What the readers and fixers of Office Open XML and OpenDocument share.

pub mod address;
pub mod cover;
pub mod resolution;
pub mod words;
