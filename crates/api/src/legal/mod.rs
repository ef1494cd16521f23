//! Takedown cases, legal holds, retention, search and erasure.

#[doc(hidden)]
pub mod case_file;
pub mod cases;
pub mod holds;
#[doc(hidden)]
pub mod matters;
pub mod notices;
#[doc(hidden)]
pub mod organizations;
pub mod packs;
pub mod parties;
pub mod recipients;
pub mod register;
pub mod retention;
pub mod searches;
