//! People, keys, programs and sessions.

#[doc(hidden)]
pub mod accounts;
#[doc(hidden)]
pub mod directory;
pub mod people;
pub mod sessions;
