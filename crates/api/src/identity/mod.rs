//! People, keys, programs and sessions.

pub mod invitations;
pub mod key_changes;
pub mod keys;
pub mod oidc;
pub mod programs;
pub mod sessions;
