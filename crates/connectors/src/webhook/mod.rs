//! Signed requests to addresses that consumers named (Standard Webhooks 1.0).
//!
//! Not here: what is sent, to whom, and when.

mod address;
mod caller;

pub use self::address::{AddressError, Reach};
pub use self::caller::{Answer, Caller, Notice, Reply, Secret};
