//! What the readers and fixers of Office Open XML and OpenDocument share.

pub(crate) mod address;
pub(crate) mod cover;
pub(crate) mod resolution;
pub(crate) mod words;
