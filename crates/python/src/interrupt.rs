//! Runs work without the interpreter's lock, and stops it on Ctrl-C.

use std::{
    sync::{
        Mutex, PoisonError,
        mpsc::{self, RecvTimeoutError},
    },
    thread,
    time::Duration,
};

use pyo3::{exceptions::PyRuntimeError, prelude::*};

const SIGNAL_INTERVAL: Duration = Duration::from_millis(50);
/// How long cancelled work gets to end. Work that is stuck, as in a system call, ends at its next check.
const CANCEL_GRACE: Duration = Duration::from_secs(2);
/// As much stack as the main thread of a program has.
pub const STACK_BYTES: usize = 8 << 20;

/// Runs `work` on its own thread. If a signal handler raises, it calls `cancel`, waits for the work to end, and raises too.
/// Whatever `waiting` reports meanwhile goes to the logger `attestry`.
pub fn interruptible<T: Send + 'static>(
    py: Python<'_>,
    work: impl FnOnce() -> T + Send + 'static,
    waiting: impl Fn() -> Option<String>,
    cancel: impl FnOnce(),
) -> PyResult<T> {
    let (sender, receiver) = mpsc::channel();
    thread::Builder::new().stack_size(STACK_BYTES).spawn(move || drop(sender.send(work())))?;
    // `detach` needs it to be `Sync`.
    let receiver = Mutex::new(receiver);
    let wait = |time| {
        py.detach(|| receiver.lock().unwrap_or_else(PoisonError::into_inner).recv_timeout(time))
    };
    loop {
        match wait(SIGNAL_INTERVAL) {
            Ok(outcome) => return Ok(outcome),
            Err(RecvTimeoutError::Disconnected) => {
                return Err(PyRuntimeError::new_err("the call failed; see standard error"));
            }
            Err(RecvTimeoutError::Timeout) => {}
        }
        let log = |report| {
            py.import("logging")?
                .call_method1("getLogger", ("attestry",))?
                .call_method1("warning", ("%s", report))
                .map(drop)
        };
        if let Err(raised) = py.check_signals().and_then(|()| waiting().map_or(Ok(()), log)) {
            cancel();
            drop(wait(CANCEL_GRACE));
            return Err(raised);
        }
    }
}
