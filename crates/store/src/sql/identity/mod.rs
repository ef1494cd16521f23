//! People, keys, programs and sessions.

pub(super) mod accounts;
mod directory;
pub(super) mod governance;
pub(super) mod invitations;
pub(super) mod people;
pub(super) mod sessions;
mod sign_ins;
pub(crate) mod tokens;
