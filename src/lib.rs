//! Attestry: a compliance and provenance ledger for contributed work.
//!
//! This crate holds the command line ([`cli`]) and the composition root ([`app`]), and re-exports the other crates of
//! the workspace. `docs/ARCHITECTURE.md` is the map.

#![forbid(unsafe_code)]

pub mod app;
pub mod assets;
pub mod cli;
pub mod config;
mod paths;

pub use self::paths::*;
