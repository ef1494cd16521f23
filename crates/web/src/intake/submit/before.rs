//! What the page begins with: nothing for new work, else what was said about it before.

use std::collections::BTreeMap;

use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{manifest::Manifest, payload::Payload};
use attestry_service::registration::interview::earlier::{self, answers_of};
use serde::Serialize;
use uuid::Uuid;

use super::topics::Topic;

/// Most files of a side whose names the page repeats.
const FILES_TOLD_MAX: usize = 1000;

/// What scripts fill in. A page that is loaded anew has the same of what was typed (`kept.js`).
#[derive(Debug, Default, Serialize)]
pub(super) struct Before {
    /// The submission that is handed in again.
    submission: Option<Uuid>,
    /// Names of fields with what stands in them.
    answers: Vec<(String, String)>,
    /// Why findings are left in place, by their ids.
    reasons: Vec<(String, String)>,
    /// Names and digests of the files, by side.
    files: BTreeMap<&'static str, Vec<(String, String)>>,
}

impl Before {
    /// What was said about a submission, as far as it answers what is asked now.
    pub fn of(
        submission: Uuid,
        before: &earlier::Before,
        topics: &[Topic],
        catalogue: &ClauseCatalogue,
    ) -> Self {
        let answers = answers_of(&before.said, catalogue);
        let asked = topics.iter().flat_map(|topic| topic.asked.iter().chain(&topic.clauses));
        let told = before.sides.iter().filter(|side| side.files().len() <= FILES_TOLD_MAX);
        Self {
            submission: Some(submission),
            answers: asked.flat_map(|asked| asked.filled(&answers)).collect(),
            reasons: before.said.iter().flat_map(reasons).collect(),
            files: told.map(|side| (side.role().as_str(), files(side))).collect(),
        }
    }
}

fn reasons(said: &Payload) -> Vec<(String, String)> {
    let Payload::RedactionCheck(said) = said else { return Vec::new() };
    let accepted = said.body().accepted_findings.iter();
    accepted.map(|it| (it.finding.to_string(), it.reason.to_string())).collect()
}

fn files(side: &Manifest) -> Vec<(String, String)> {
    side.files().iter().map(|file| (file.path.clone(), file.sha256.to_hex())).collect()
}
