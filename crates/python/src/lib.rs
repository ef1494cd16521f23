//! The verifier and the client for Python: called with the interpreter's lock released, answers in JSON.
//!
//! Not here: verdicts, which are the verifier's, and types and exceptions, which are written in Python
//! beside this (`attestry/`).

#![forbid(unsafe_code)]

#[cfg(feature = "client")]
mod client;
mod interrupt;
mod reading;
mod scoring;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;

use attestry_verify::release;
use attestry_verify::{Arguments, run_showing, run_strictly};
use pyo3::exceptions::{PyRuntimeError, PyValueError};
use pyo3::prelude::*;

use self::interrupt::interruptible;

#[pymodule]
mod _native {
    #[pymodule_export]
    use super::verify;

    #[pymodule_export]
    use super::reading::{Index, Pairs, open_index, open_pairs};

    #[pymodule_export]
    use super::scoring::{find_leaks, release_statement, rubric, unavailable};

    #[cfg(feature = "client")]
    #[pymodule_export]
    use super::client::{Member, Rejected, remember_run, saved_login, scan};
}

/// The report on everything that the paths hold. `status` is the file with what was kept of the log, and the size
/// as of which members have to be usable, and whether desktop litter counts as a change.
#[pyfunction]
#[pyo3(signature = (paths, trust, *, status, sample=None, jobs=None, cache=None))]
fn verify(
    py: Python<'_>,
    paths: Vec<PathBuf>,
    trust: PathBuf,
    status: (Option<PathBuf>, Option<u64>, bool),
    sample: Option<u64>,
    jobs: Option<NonZeroUsize>,
    cache: Option<PathBuf>,
) -> PyResult<String> {
    let (status, as_of, strict) = status;
    let arguments = Arguments::of(paths, trust);
    let arguments = Arguments { status, as_of, sample, jobs, cache, ..arguments };
    let progress = Arc::new(release::Progress::default());
    let shared = Arc::clone(&progress);
    let work = move || {
        if strict {
            run_strictly(&arguments, &shared, &|_| {})
        } else {
            run_showing(&arguments, &shared)
        }
    };
    let report = interruptible(py, work, || progress.take_wait_report(), || progress.cancel())?;
    report.map(|report| report.to_json()).map_err(unusable)
}

fn to_json(value: &impl serde::Serialize) -> PyResult<String> {
    serde_json::to_string(value).map_err(|error| PyRuntimeError::new_err(error.to_string()))
}

fn unusable(error: impl std::fmt::Display) -> PyErr {
    PyValueError::new_err(error.to_string())
}
