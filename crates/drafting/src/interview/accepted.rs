//! Acceptances as a `redaction-check` lists them. It has room for 100, so more are listed by rule: the entry
//! `all:RULE` stands for that rule's findings in the signed scan report.

use std::collections::BTreeMap;

use attestry_proof::payload::{
    redaction_check::{AcceptedFinding, MAX_ACCEPTED_FINDINGS, RedactionCategory},
    text::{Line, MAX_PASSAGE_CHARS, Passage},
};

/// Pseudo-rule for content that was not scanned.
pub const NOT_READ: &str = "not-read";

const GROUP_PREFIX: &str = "all:";

/// Size limit of all reasons, leaving room for the rest of the statement.
const REASONS_BYTES_MAX: usize = 40 << 10;

/// The reasons are too long or too varied for one statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the reasons for keeping {found} findings do not fit into one attestation; give findings of the \
     same kind the same, shorter reason"
)]
pub struct TooManyReasons {
    /// Findings that are accepted.
    pub found: usize,
}

/// The entry that stands for all findings of a rule.
#[must_use]
pub fn group_of(rule: &str) -> String {
    format!("{GROUP_PREFIX}{rule}")
}

/// The rule that an entry stands for, if it stands for one.
#[must_use]
pub fn rule_of(entry: &str) -> Option<&str> {
    entry.strip_prefix(GROUP_PREFIX)
}

/// Lists acceptances one by one if they fit, and otherwise by rule with each distinct reason. Each comes with the
/// rule of its finding, or with none if the contractor described it.
///
/// # Errors
/// [`TooManyReasons`].
pub fn listed(
    accepted: Vec<(Option<&str>, AcceptedFinding)>,
) -> Result<Vec<AcceptedFinding>, TooManyReasons> {
    let too_many = TooManyReasons { found: accepted.len() };
    if fits(accepted.iter().map(|(_, entry)| entry)) {
        return Ok(accepted.into_iter().map(|(_, entry)| entry).collect());
    }
    let mut listed = Vec::new();
    let mut groups: BTreeMap<&str, (RedactionCategory, Vec<String>)> = BTreeMap::new();
    for (rule, entry) in accepted {
        match rule {
            Some(rule) => groups
                .entry(rule)
                .or_insert((entry.category, Vec::new()))
                .1
                .push(entry.reason.to_string()),
            None => listed.push(entry),
        }
    }
    for (rule, (category, mut reasons)) in groups {
        reasons.sort_unstable();
        reasons.dedup();
        let finding = Line::new(&group_of(rule)).map_err(|_| too_many)?;
        for passage in passages(reasons) {
            let reason = Passage::new(&passage).map_err(|_| too_many)?;
            listed.push(AcceptedFinding { finding: finding.clone(), category, reason });
        }
    }
    if fits(listed.iter()) { Ok(listed) } else { Err(too_many) }
}

fn fits<'e>(entries: impl ExactSizeIterator<Item = &'e AcceptedFinding>) -> bool {
    entries.len() <= MAX_ACCEPTED_FINDINGS
        && entries.map(|entry| entry.reason.as_str().len()).sum::<usize>() <= REASONS_BYTES_MAX
}

/// Packs reasons into passages, one per line.
fn passages(reasons: Vec<String>) -> Vec<String> {
    let mut passages: Vec<String> = Vec::new();
    for reason in reasons {
        match passages.last_mut() {
            Some(last) if last.len() + reason.len() < MAX_PASSAGE_CHARS => {
                last.push('\n');
                last.push_str(&reason);
            }
            _ => passages.push(reason),
        }
    }
    passages
}

#[cfg(test)]
mod tests {
    use super::*;

    fn accepted(
        count: usize,
        reason: impl Fn(usize) -> String,
    ) -> Vec<(Option<&'static str>, AcceptedFinding)> {
        let entry = |n: usize| AcceptedFinding {
            finding: Line::new(&format!("{n:032x}")).unwrap(),
            category: RedactionCategory::Contact,
            reason: Passage::new(&reason(n)).unwrap(),
        };
        (0..count).map(|n| (Some(["personal.email", NOT_READ][n % 2]), entry(n))).collect()
    }

    #[test]
    fn a_hundred_are_listed_one_by_one_and_more_by_rule() {
        assert_eq!(listed(accepted(100, |_| "Public.".into())).unwrap().len(), 100);
        let grouped = listed(accepted(5_000, |_| "Public.".into())).unwrap();
        let grouped: Vec<_> =
            grouped.iter().map(|it| (it.finding.as_str(), it.reason.as_str())).collect();
        assert_eq!(grouped, [("all:not-read", "Public."), ("all:personal.email", "Public.")]);
    }

    #[test]
    fn no_reason_is_dropped() {
        let grouped = listed(accepted(900, |n| format!("Listed in directory {n}."))).unwrap();
        assert_eq!(grouped.iter().map(|it| it.reason.as_str().lines().count()).sum::<usize>(), 900);
        let long = accepted(20, |n| format!("{n} {}", "x".repeat(3_900)));
        assert_eq!(listed(long), Err(TooManyReasons { found: 20 }));
    }
}
