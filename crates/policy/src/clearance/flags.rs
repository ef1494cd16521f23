//! Facts about adverse answers and duplicate content, and what they mean under rules that do not know them.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::{ClearanceDecision, Missing};
use crate::{engine::PolicyId, load::SCHEMA_PATH};

/// The default rules about flags, each with the fact that it reads.
const DEFAULT_RULES: [(&str, &str); 2] =
    [("no-adverse-answer", "adverseAnswers"), ("no-duplicate-content", "duplicateContent")];
const RULES_PATH: &str = "clearance.cedar";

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
        let rules = DEFAULT_RULES.iter().zip([&self.adverse_answers, &self.duplicate_content]);
        for ((rule, _), _) in rules.filter(|(_, raised)| !raised.is_subset(&self.waived)) {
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

/// A bundle without the facts and default rules about flags. It decides alike, since the engine then applies those rules
/// itself, and an engine that predates flags can load it. `None` unless the bundle has both rules unchanged.
#[must_use]
pub fn without_flag_rules(files: &[(String, Vec<u8>)]) -> Option<Vec<(String, Vec<u8>)>> {
    let position = |path: &str| files.iter().position(|(name, _)| name == path);
    let (rules_at, schema_at) = (position(RULES_PATH)?, position(SCHEMA_PATH)?);
    let mut rules = String::from_utf8(files[rules_at].1.clone()).ok()?;
    for (id, fact) in DEFAULT_RULES {
        let condition = format!("unless {{ resource.waived.containsAll(resource.{fact}) }};");
        let start = rules.find(&format!("@id(\"{id}\")"))?;
        let end = start + rules[start..].find(';')? + 1;
        if !rules[..end].ends_with(&condition) {
            return None;
        }
        let remark = format!("// The service applies the rule {id} itself at format version 1.");
        rules.replace_range(start..end, &remark);
    }
    let facts = DEFAULT_RULES.map(|(_, fact)| fact).into_iter().chain(["waived"]);
    let declarations: Vec<String> = facts.map(|fact| format!("{fact}:")).collect();
    let mut kept: Vec<&str> = Vec::new();
    for line in std::str::from_utf8(&files[schema_at].1).ok()?.split_inclusive('\n') {
        if declarations.iter().any(|it| line.trim_start().starts_with(it)) {
            kept.pop_if(|above| above.trim_start().starts_with("//"));
        } else {
            kept.push(line);
        }
    }
    let mut files = files.to_vec();
    (files[rules_at].1, files[schema_at].1) = (rules.into(), kept.concat().into());
    Some(files)
}
