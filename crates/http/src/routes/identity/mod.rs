//! People, keys, programs and sessions.

#[doc(hidden)]
pub mod approvals;
pub(super) mod invitations;
pub mod key_changes;
pub mod keys;
pub(super) mod new_keys;
pub mod oidc;
pub mod programs;
pub mod sessions;
pub(super) mod setup;
pub(super) mod sign_in_rule;
pub(super) mod wrapped_keys;
