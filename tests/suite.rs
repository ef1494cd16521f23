//! Every integration test of the program, in one binary: it is compiled and linked once, and the suites share their
//! servers and prepared logs.

#![forbid(unsafe_code)]
// What a test prints is shown when it fails, and says which case it was.
#![allow(clippy::unwrap_used, clippy::print_stdout)]
#![allow(clippy::disallowed_fields, reason = "tests check the flags without the rules")]
#![allow(clippy::disallowed_methods, reason = "tests wrap a ledger and its stores")]

mod api;
mod cli;
mod compat;
mod faults;
mod fuzz;
mod processes;
mod store;
mod support;
mod workers;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
