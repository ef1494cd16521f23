//! People, keys, programs and sessions.

pub(super) mod account;
pub(super) mod admin;
pub(super) mod first_run;
pub(super) mod programs;
pub(super) mod session;
