//! Replays quarantines, amendments and reversed acceptances. Their entries cannot be logged again, so the work is suspended.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::hash::Hash;
use uuid::Uuid;

use super::outcome::Doubtful;
use crate::{Service, ServiceError, kernel::safeguards::record::Quarantine};

/// The last entry that changed what a case quarantines.
#[derive(Default)]
pub(super) struct LastQuarantine {
    issued_at: i64,
    leaf: Hash,
    pub submissions: BTreeSet<Uuid>,
}

/// A long list of submissions spans several records, which this joins.
pub(super) fn last_by_case(records: &[&Quarantine]) -> BTreeMap<Uuid, LastQuarantine> {
    let mut cases = BTreeMap::<Uuid, LastQuarantine>::new();
    for Quarantine { leaf, issued_at, case, submissions } in records {
        let last = cases.entry(case.0).or_default();
        if last.leaf != leaf.0 {
            *last = LastQuarantine {
                issued_at: *issued_at,
                leaf: leaf.0,
                submissions: BTreeSet::new(),
            };
        }
        last.submissions.extend(submissions.iter().map(|id| id.0));
    }
    cases
}

impl Service {
    /// Marks the work as doubtful where the restored log lacks the entry.
    pub(super) async fn replay_quarantines(
        &self,
        quarantines: &BTreeMap<Uuid, LastQuarantine>,
        doubtful: &mut Doubtful,
    ) -> Result<(), ServiceError> {
        for (case, last) in quarantines {
            if self.kernel.ledger.find_statement(last.issued_at, last.leaf).await?.is_none() {
                let is_change = last.submissions.contains(case);
                let doubted =
                    if is_change { &mut doubtful.changed } else { &mut doubtful.submissions };
                doubted.extend(&last.submissions);
            }
        }
        Ok(())
    }
}
