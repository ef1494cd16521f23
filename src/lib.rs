//! Attestry: a compliance and provenance ledger for contributed work.
//!
//! This crate holds the command line ([`cli`]), and re-exports the other crates of
//! the workspace. `docs/development/architecture.md` is the map.

#![forbid(unsafe_code)]

pub mod cli;
mod paths;

pub use self::paths::*;
