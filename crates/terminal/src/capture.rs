//! Collects the output of a command that runs inside another program.

use std::cell::RefCell;

use serde::Serialize;
use serde_json::Value;

thread_local! {
    /// The outcome of the command that this thread runs for [`captured`].
    static CAPTURED: RefCell<Option<Outcome>> = const { RefCell::new(None) };
}

/// What a command did.
#[derive(Debug, Default, Serialize)]
pub struct Outcome {
    /// Its exit code.
    pub exit_code: u8,
    /// What it prints with `--json`, if it got that far.
    pub result: Option<Value>,
    /// Why it failed.
    pub error: Option<String>,
    /// Its warnings.
    pub warnings: Vec<String>,
}

/// Applies `keep` if this thread runs a command for [`captured`], and says whether it does.
pub fn capture(keep: impl FnOnce(&mut Outcome)) -> bool {
    CAPTURED.with_borrow_mut(|captured| captured.as_mut().map(keep).is_some())
}

/// Runs `command`, and returns its result with what it would have printed.
pub fn captured<T>(command: impl FnOnce() -> T) -> (T, Outcome) {
    CAPTURED.set(Some(Outcome::default()));
    (command(), CAPTURED.take().unwrap_or_default())
}
