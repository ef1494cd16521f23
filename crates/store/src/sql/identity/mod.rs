//! People, keys, programs and sessions.

pub(super) mod invitations;
pub(super) mod people;
pub(super) mod sessions;
pub(crate) mod tokens;
