//! Reading the members of a release, in order or by position.

use std::{num::NonZeroUsize, path::PathBuf, sync::Arc};

use attestry_verify::release::{self, PairIndex, PairsError, Progress, Source};
use pyo3::prelude::*;
use serde_json::json;

use crate::{interrupt::interruptible, to_json, unusable};

/// The fields of the Python package's `Source`.
#[derive(FromPyObject)]
pub struct SourceArgument {
    path: PathBuf,
    trust: PathBuf,
    status: Option<PathBuf>,
    jobs: Option<NonZeroUsize>,
    strict: bool,
}

/// What was opened, or the report that says why the release does not verify.
#[derive(IntoPyObject)]
pub enum Opened {
    Pairs(Pairs),
    Index(Index),
    Refused(String),
}

fn open(
    py: Python<'_>,
    argument: SourceArgument,
    after: Option<&str>,
    wrap: fn(release::Pairs) -> Opened,
) -> PyResult<Opened> {
    let SourceArgument { path, trust, status, jobs, strict } = argument;
    let after = after.map(str::parse).transpose().map_err(unusable)?;
    let source = Source { directory: path, trust, status, jobs, is_strict: strict, after };
    let waiting = Arc::new(Progress::default());
    let shared = Arc::clone(&waiting);
    let work = move || release::Pairs::open_source(&source, &shared).map(wrap);
    match interruptible(py, work, || waiting.take_wait_report(), || waiting.cancel())? {
        Ok(opened) => Ok(opened),
        Err(PairsError::NotVerified(report)) => Ok(Opened::Refused(report.to_json())),
        Err(PairsError::Input(error)) => Err(unusable(error)),
    }
}

/// Opens the members, or those `after` one.
#[pyfunction]
pub fn open_pairs(py: Python<'_>, source: SourceArgument, after: Option<&str>) -> PyResult<Opened> {
    open(py, source, after, |pairs| Opened::Pairs(Pairs(Box::new(pairs))))
}

#[pyfunction]
pub fn open_index(py: Python<'_>, source: SourceArgument) -> PyResult<Opened> {
    open(py, source, None, |pairs| Opened::Index(Index(Box::new(pairs.into_index()))))
}

/// Members of a release, in order.
#[pyclass]
pub struct Pairs(Box<release::Pairs>);

#[pymethods]
impl Pairs {
    /// What the service stated about the release.
    fn release(&self) -> PyResult<String> {
        to_json(self.0.release())
    }

    fn is_current(&self, py: Python<'_>) -> bool {
        py.detach(|| self.0.is_current())
    }

    /// The litter that was seen so far.
    fn ignored(&self) -> Vec<String> {
        self.0.ignored()
    }

    /// Some more members with their tasks and findings; `None` at the end. If a writer has changed the directory, the
    /// result has only the member after which to open it again.
    fn read(&mut self, py: Python<'_>) -> PyResult<Option<String>> {
        py.detach(|| match self.0.try_read() {
            Ok(None) => Ok(None),
            Ok(Some(read)) => to_json(&read).map(Some),
            Err(source) => to_json(&json!({ "reopen_after": source.after })).map(Some),
        })
    }
}

/// Members of a release, by their position in it.
#[pyclass(frozen)]
pub struct Index(Box<PairIndex>);

#[pymethods]
impl Index {
    /// The release statement, the positions of the usable members, and what the lists show about the others.
    fn summary(&self) -> PyResult<String> {
        to_json(&json!({
            "release": self.0.pairs().release(),
            "positions": self.0.positions(),
            "permissions": self.0.permissions().to_hex(),
            "findings": self.0.findings(),
            "is_cut_short": self.0.is_cut_short(),
        }))
    }

    fn is_current(&self, py: Python<'_>) -> bool {
        py.detach(|| self.0.pairs().is_current())
    }

    /// The member and its task, unless it is damaged, and its findings.
    fn get(&self, py: Python<'_>, position: u64) -> PyResult<String> {
        let checked = py.detach(|| self.0.get(position));
        let checked = checked.ok_or_else(|| unusable("no usable member has this position"))?;
        to_json(&(checked.pair, checked.findings))
    }
}
