//! People, keys, programs and sessions.

#[doc(hidden)]
pub mod approvals;
pub mod invitations;
pub mod key_changes;
pub mod keys;
pub mod oidc;
pub mod programs;
pub mod sessions;
#[doc(hidden)]
pub mod sign_in_rule;
