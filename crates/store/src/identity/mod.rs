//! People, keys, programs and sessions.

#[doc(hidden)]
pub mod accounts;
#[doc(hidden)]
pub mod directory;
#[doc(hidden)]
pub mod governance;
pub mod people;
pub mod sessions;
#[doc(hidden)]
pub mod sign_ins;
