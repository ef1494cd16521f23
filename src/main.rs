//! The `attestry` program.

#![forbid(unsafe_code)]

use std::process::ExitCode;

/// Requests allocate on one thread and free on another, which the system allocator is slow at.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    attestry::cli::run()
}
