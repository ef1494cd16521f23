//! People, keys, programs and sessions.

pub mod people;
pub mod sessions;
