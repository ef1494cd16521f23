//! Reads documents in worker processes, so that no file can stop the service or reach its keys. This crate is internal.
//!
//! [`Workers`] is the service's side, and [`serve_on_stdio`] the worker's. A worker takes one job at a time over a pipe. It has
//! nothing else, so it asks the service for the rules, for pieces of files, and for the answers of OCR and the name model.
//! Everything that it sends is checked before use.

#![forbid(unsafe_code)]

mod child;
mod job;
mod operations;
mod pool;
mod process;
mod wire;

pub use attestry_sandbox::{Confinement, probe as probe_confinement};

pub use self::{
    child::{COMMAND, serve_on_stdio},
    job::{Error, Failure, Files, InMemory, Job, Lane, Model, Rules},
    operations::{BrowserAnswer, Preview},
    pool::{Settings, Workers},
    wire::BrowserOperation,
};
