//! Helpers that the tests of several crates share. It is not published.

#![forbid(unsafe_code)]
#![allow(clippy::unwrap_used, clippy::new_without_default)]

pub mod authority;
pub mod entropy;
pub mod generated;
pub mod mutate;
