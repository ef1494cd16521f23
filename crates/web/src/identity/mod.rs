//! People, keys, programs and sessions.

pub(super) mod account;
pub(super) mod admin;
pub(super) mod session;
