//! Failures that a job run survives.
//!
//! One item that fails must not hold up the others, so jobs log it and go on. The run still counts as failed: otherwise
//! a node that can do none of its work would keep its lease and report success. Outside a run, this only logs.

use std::{cell::Cell, fmt::Display};

tokio::task_local! {
    static HAS_FAILED: Cell<bool>;
}

/// Logs a failure whose work is retried later, and fails the run that it is part of.
pub(crate) fn note(what: impl Display, error: &dyn Display) {
    tracing::warn!(%error, "{what}; will retry");
    fail_run();
}

/// Fails the run without a message, for a failure that was logged already.
pub(crate) fn fail_run() {
    let _outside_a_run = HAS_FAILED.try_with(|has_failed| has_failed.set(true));
}

/// Does a run, and also returns whether any part of it failed.
pub(crate) async fn during<T>(run: impl Future<Output = T>) -> (T, bool) {
    HAS_FAILED.scope(Cell::new(false), async { (run.await, HAS_FAILED.with(Cell::get)) }).await
}
