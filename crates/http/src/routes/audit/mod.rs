//! Chain of custody, audit packs and operational checks.

pub mod operations;
pub mod packs;
#[doc(hidden)]
pub mod status_proofs;
