//! The contractor's interview. Its logic is in `attestry-drafting`; the modules here add what needs the ledger.

pub mod earlier;
#[doc(hidden)]
pub mod remembered;

pub use attestry_drafting::interview::*;
