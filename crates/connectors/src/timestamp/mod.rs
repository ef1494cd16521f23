//! One time-stamping authority (RFC 3161): asked for a token over HTTP, and believed only under pinned
//! certificates.
//!
//! Not here: what is stamped, and when.

mod authority;
pub mod settings;

pub use self::authority::{Authority, AuthorityError, Stamped};
