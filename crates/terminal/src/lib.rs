//! Terminal output for the command line, the demo and the benchmarks. This crate is internal.

#![forbid(unsafe_code)]

mod capture;
mod output;
mod progress;
mod reports;
mod runtime;

#[doc(hidden)]
pub use self::output::shell_word;
pub use self::{
    capture::{Outcome, capture, captured},
    output::{Output, plain},
    progress::{set_progress_note, show_event, show_progress},
    reports::{describe_release, describe_use, describe_use_notes, print_decision, print_lineage},
    runtime::{block_on, block_on_few_threads, stop_signal},
};
