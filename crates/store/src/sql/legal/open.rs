//! Cases that are not closed, with what their times depend on: in four questions, however many there are.

use std::collections::HashMap;

use attestry_proof::payload::case::CaseState;

use super::{
    super::{
        ledger::SqlLedger,
        read::{corrupt, index_of},
    },
    CASE_COLUMNS, case_of,
};
use crate::{
    db,
    ledger::StoreError,
    legal::{OpenCase, parties::ExtensionRecord},
};

/// By an index that has no others: most cases are closed.
const OPEN: &str = "cases INDEXED BY cases_by_state";
const IS_OPEN: &str = "cases.state <> 'closed' AND cases.state > ''
     AND (?1 IS NULL OR cases.program = ?1)";
/// Columns and tables of what is kept beside a case: a word, and when it was said.
const STATES: (&str, &str) = ("case_history.state", "case_history");
const COUNTERS: (&str, &str) = ("'countered'", "counter_notices");
const EXTENSIONS: (&str, &str) = ("deadline", "case_extensions");

/// Position, case, word and Unix seconds.
type Said = (i64, Vec<u8>, String, i64);

fn cases() -> String {
    format!("SELECT {CASE_COLUMNS} FROM {OPEN} WHERE {IS_OPEN}")
}

fn beside((word, table): (&str, &str)) -> String {
    format!(
        "SELECT leaf_index, case_id, {word}, at FROM {OPEN}
         CROSS JOIN {table} ON case_id = cases.id WHERE {IS_OPEN}"
    )
}

#[cfg(test)]
pub(super) fn questions() -> [String; 4] {
    [cases(), beside(STATES), beside(COUNTERS), beside(EXTENSIONS)]
}

pub(super) async fn all(
    ledger: &SqlLedger,
    program: Option<&str>,
) -> Result<Vec<OpenCase>, StoreError> {
    let query = db::query(sqlx::AssertSqlSafe(cases())).bind(program);
    let rows = query.fetch_all(&ledger.readers).await?;
    let mut open = HashMap::new();
    for row in &rows {
        let record = case_of(row)?;
        let id = record.id.as_bytes().to_vec();
        let (history, extensions) = (Vec::new(), Vec::new());
        open.insert(id, OpenCase { record, history, countered: None, extensions });
    }
    // One that was opened since is not among them.
    for (_, id, word, at) in said(ledger, STATES, program).await? {
        let state = CaseState::parse(&word).ok_or_else(|| corrupt("state", 0))?;
        if let Some(case) = open.get_mut(&id) {
            case.history.push((state, at));
        }
    }
    for (_, id, _, at) in said(ledger, COUNTERS, program).await? {
        if let Some(case) = open.get_mut(&id) {
            case.countered = Some(at);
        }
    }
    for (index, id, deadline, at) in said(ledger, EXTENSIONS, program).await? {
        if let Some(case) = open.get_mut(&id) {
            case.extensions.push(ExtensionRecord { index: index_of(index)?, deadline, at });
        }
    }
    Ok(open.into_values().collect())
}

/// In the order of the log.
async fn said(
    ledger: &SqlLedger,
    what: (&str, &str),
    program: Option<&str>,
) -> Result<Vec<Said>, StoreError> {
    let mut rows: Vec<Said> = db::query_as(sqlx::AssertSqlSafe(beside(what)))
        .bind(program)
        .fetch_all(&ledger.readers)
        .await?;
    rows.sort_unstable_by_key(|(index, ..)| *index);
    Ok(rows)
}
