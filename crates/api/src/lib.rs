//! The JSON bodies of the HTTP API, shared by the server and the client.
//!
//! Only the `server` feature, which adds conversions from stored records, depends on server crates.

#![forbid(unsafe_code)]

pub mod clearance;
pub mod identity;
pub mod intake;
pub mod legal;
pub mod notifications;
pub mod policies;
pub mod portal;
pub mod problem;
pub mod registration;
pub mod releases;
#[cfg(feature = "server")]
#[doc(hidden)]
pub mod server;
pub mod token;
pub mod transparency;
