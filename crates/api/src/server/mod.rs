//! What only a server needs of the API types: HTTP responses, and conversions from the records of the store, the log
//! and the vault.
//!
//! Conversions from the service's own types are in `crates/service/src/api/`. Cargo unifies features across a build, so a
//! dependency on the service here would rebuild the client and the SDK after every edit to it.

pub mod bridge;
pub mod dependency;
pub mod format;
mod identity;
mod intake;
mod legal;
mod notifications;
mod policies;
mod portal;
pub mod problem;
mod registration;
mod releases;
mod transparency;
