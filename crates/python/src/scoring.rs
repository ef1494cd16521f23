//! What the scoring harness asks of the rubric parser, the leak check and the verifier.

use std::{collections::BTreeMap, fs, path::PathBuf};

use attestry_proof::{
    cose::SignedStatement,
    log::trust::TrustPolicy,
    payload::{Payload, recall::Disposition, withdrawal::Purpose},
    size::LeafIndex,
};
use attestry_task::leaks::Sequences;
use attestry_verify::release::read_status;
use pyo3::prelude::*;

use crate::{to_json, unusable};

#[pyfunction]
pub(crate) fn rubric(json: Option<String>, text: Option<String>) -> PyResult<String> {
    to_json(&attestry_task::rubric::of_task(json.as_deref(), text.as_deref()))
}

/// For each text of the human's, whether the agent was given it, and whether the agent delivered a copy of it.
#[pyfunction]
pub(crate) fn find_leaks(
    py: Python<'_>,
    texts: Vec<String>,
    given: String,
    delivered: String,
) -> Vec<(bool, bool)> {
    py.detach(|| {
        let given = Sequences::of(&given);
        let delivered = Sequences::of(&delivered);
        let texts = texts.iter().map(|text| Sequences::of(text));
        texts.map(|it| (it.is_leaked_in(&given), it.is_copied_in(&delivered, &given))).collect()
    })
}

/// What a release's statement says, if it is the one with this leaf hash.
#[pyfunction]
pub(crate) fn release_statement(statement: &[u8], leaf: String) -> Option<String> {
    let (statement, attached) = SignedStatement::parse(statement).ok()?;
    let bytes = attached
        .payload
        .filter(|it| attestry_proof::hash::Hash::of(it) == statement.payload_digest())?;
    let Payload::Release(release) = Payload::read(&bytes, false).ok()? else { return None };
    to_json(release.body()).ok().filter(|_| statement.leaf_hash().to_hex() == leaf)
}

/// The size of a state file or a log export, the tasks of an evaluation release that it recalls or suspends, the keys that have
/// ended, and whether it is an export.
#[pyfunction]
pub(crate) fn unavailable(
    py: Python<'_>,
    state: PathBuf,
    trust: PathBuf,
    judged_at: u64,
    ids: Vec<String>,
    since: Option<u64>,
) -> PyResult<String> {
    py.detach(|| {
        let named =
            |error: &dyn std::fmt::Display| unusable(format_args!("{}: {error}", state.display()));
        let policy = TrustPolicy::parse_saved(&fs::read(trust)?).map_err(unusable)?;
        let file = fs::File::open(&state).map_err(|it| named(&it))?;
        let known = read_status(file, &policy, None, false).map_err(|it| named(&it))?;
        let mut tasks = BTreeMap::new();
        for id in ids {
            let submission = id.parse().map_err(unusable)?;
            let is_in_doubt = known.words().get(&submission).is_none_or(|it| {
                since.is_some_and(|since| {
                    it.taken_back(Purpose::Evaluation, LeafIndex(since)).is_some()
                })
            });
            let disposition = known
                .disposition(submission, Purpose::Evaluation, judged_at)
                .or(is_in_doubt.then_some(Disposition::Suspended));
            tasks.extend(disposition.map(|it| (id, it)));
        }
        let ended = BTreeMap::from_iter(
            known.key_ends().unwrap_or_default().iter().map(|(key, at)| (key.to_string(), at)),
        );
        to_json(&(known.size().0, tasks, ended, known.is_export()))
    })
}
