//! What became of cases, for the public counts.

use attestry_proof::{payload::case::CaseState, size::LeafIndex};

use super::super::{
    ledger::SqlLedger,
    read::{corrupt, index_of, number},
};
use crate::{
    db::{self, Row},
    ledger::StoreError,
    legal::CaseOutcome,
};

/// Found by the order in which cases were opened, and their states by case.
pub(super) const OUTCOMES: &str = "
    SELECT opened_index, ground,
        (SELECT at FROM case_history WHERE case_id = id ORDER BY leaf_index LIMIT 1),
        (SELECT state FROM case_history WHERE case_id = id
            AND state IN ('upheld', 'partly-upheld', 'rejected') ORDER BY leaf_index DESC LIMIT 1),
        (SELECT at FROM case_history WHERE case_id = id
            AND state IN ('upheld', 'partly-upheld', 'rejected') ORDER BY leaf_index LIMIT 1),
        EXISTS (SELECT 1 FROM case_history WHERE case_id = id AND state = 'countered'),
        EXISTS (SELECT 1 FROM case_history WHERE case_id = id AND state = 'restored'),
        (SELECT count(*) FROM erasures WHERE case_id = id AND erased_index IS NOT NULL
            AND NOT EXISTS (SELECT 1 FROM persons WHERE persons.id = submission))
    FROM cases WHERE opened_index > ? ORDER BY opened_index LIMIT ?";

pub(super) async fn after(
    ledger: &SqlLedger,
    after: Option<LeafIndex>,
    limit: u32,
) -> Result<Vec<CaseOutcome>, StoreError> {
    let rows = db::query(OUTCOMES)
        .bind(after.map_or(-1, |index| number(index.0)))
        .bind(limit)
        .fetch_all(&ledger.readers)
        .await?;
    rows.iter().map(outcome_of).collect()
}

fn outcome_of(row: &Row) -> Result<CaseOutcome, StoreError> {
    let opened = index_of(row.try_get(0)?)?;
    let decision: Option<&str> = row.try_get(3)?;
    let state = |word| CaseState::parse(word).ok_or_else(|| corrupt("case", opened.0));
    Ok(CaseOutcome {
        opened,
        ground: row.try_get(1)?,
        received_at: row.try_get(2)?,
        decision: decision.map(state).transpose()?,
        decided_at: row.try_get(4)?,
        countered: row.try_get(5)?,
        restored: row.try_get(6)?,
        erased: index_of(row.try_get(7)?)?.0,
    })
}
