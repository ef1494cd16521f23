//! People, keys, programs and sessions.

pub(super) mod invitations;
pub mod key_changes;
pub mod keys;
pub(super) mod new_keys;
pub mod oidc;
pub mod programs;
pub mod sessions;
pub(super) mod wrapped_keys;
