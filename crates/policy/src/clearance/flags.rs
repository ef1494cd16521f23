//! Facts about adverse answers and duplicate content, and what they mean under rules that do not know them.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::{ClearanceDecision, Missing};
use crate::engine::PolicyId;

/// The flags that are raised about a submission, by their words.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Flags {
    /// Raised by the contractor's answers.
    pub adverse_answers: BTreeSet<String>,
    /// Raised by the files.
    pub duplicate_content: BTreeSet<String>,
    /// Those of both that a legal officer waived.
    pub waived: BTreeSet<String>,
}

impl Flags {
    /// Adds what the two default rules about flags say to a decision by a bundle whose schema lacks these facts. So
    /// a policy folder from before they existed never clears an admitted breach.
    pub(crate) fn apply_default_rules(&self, decision: &mut ClearanceDecision) {
        let rules = [
            ("no-adverse-answer", &self.adverse_answers),
            ("no-duplicate-content", &self.duplicate_content),
        ];
        for (rule, _) in rules.iter().filter(|(_, raised)| !raised.is_subset(&self.waived)) {
            if std::mem::take(&mut decision.cleared) {
                decision.deciding.clear();
            }
            decision.deciding.push(PolicyId::new(rule));
            decision.missing.push(Missing::Other);
        }
        decision.deciding.sort_unstable();
        decision.deciding.dedup();
        decision.missing.sort_unstable();
        decision.missing.dedup();
    }
}
