//! Carries out what [`attestry_lifecycle`] says that a statement does to a row of `submissions`, in one SQL statement.

use attestry_lifecycle::{ALL_PURPOSES, Decision, Event};
use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use super::read::number;
use crate::{
    db::{self, Query},
    ledger::Effect,
};

/// The new values of the columns that an event changes, as expressions over the old row.
pub(super) fn assignments(event: Event) -> Vec<(&'static str, String)> {
    const IF_ACCEPTED: &str = "iif(submissions.withdrawn = 0 AND ordered_index IS NULL AND (submissions.cleared <> 0
        OR (review_accepted = 1 AND review_index > submissions.attested_index)), 1, submissions.decision_due)";
    let (change, mut columns) = (event.change(), Vec::new());
    if (change.keeps, change.clears) != (ALL_PURPOSES, 0) {
        let cleared = format!(
            "iif(submissions.withdrawn = 0, (submissions.cleared & {}) | {}, 0)",
            change.keeps, change.clears
        );
        columns.push(("cleared", cleared));
    }
    let decision = match change.decision {
        Decision::Unchanged => None,
        Decision::Due => Some("1"),
        Decision::DueIfAccepted => Some(IF_ACCEPTED),
        Decision::NotDue => Some("0"),
    };
    let others = [
        ("decision_due", decision),
        ("withdrawn", change.withdraws.then_some("1")),
        ("case_due", change.may_open_case.then_some("1")),
    ];
    columns
        .extend(others.into_iter().filter_map(|(column, value)| Some((column, value?.to_owned()))));
    columns
}

/// The submission that an effect changes, and how.
pub(super) fn event_of(effect: &Effect) -> Option<(Uuid, Event)> {
    let (submission, event) = match effect {
        Effect::Attested { submission, .. } => (submission, Event::Attested),
        Effect::Reviewed { submission, accepted: true, .. } => (submission, Event::Accepted),
        Effect::Reviewed { submission, .. } => (submission, Event::SentBack),
        Effect::Scanned { submission } => (submission, Event::Scanned),
        Effect::Cleared { submission, purposes, granted, .. } => {
            let event = if *granted { Event::Cleared } else { Event::Refused };
            (submission, event(purposes.bits()))
        }
        Effect::Withdraw { submission, purposes } => {
            (submission, purposes.map_or(Event::Withdrawn, |it| Event::Narrowed(it.bits())))
        }
        _ => return None,
    };
    Some((*submission, event))
}

/// The update for an event that records nothing else, for the submissions in the column `item` of the table `given`.
pub(super) fn update_given(event: Event) -> Option<String> {
    let set = Vec::from_iter(
        assignments(event).into_iter().map(|(column, value)| format!("{column} = {value}")),
    );
    (!set.is_empty()).then(|| {
        format!("UPDATE submissions SET {} WHERE id IN (SELECT item FROM given)", set.join(", "))
    })
}

/// The update for an effect on a submission, if it changes anything. An attestation is part of an upsert instead.
pub(super) fn update(index: LeafIndex, effect: &Effect) -> Option<Query> {
    let (submission, event) = event_of(effect)?;
    // `recorded` notes the statement itself. Its parameters follow the submission's ID.
    let query = |recorded: &[&str]| {
        let changed =
            assignments(event).into_iter().map(|(column, value)| format!("{column} = {value}"));
        let set = Vec::from_iter(recorded.iter().map(|it| (*it).to_owned()).chain(changed));
        let sql = format!("UPDATE submissions SET {} WHERE id = ?1", set.join(", "));
        (!set.is_empty())
            .then(|| db::query(sqlx::AssertSqlSafe(sql)).bind(submission.as_bytes().to_vec()))
    };
    match effect {
        Effect::Reviewed { accepted, reviewer, .. } => {
            let query = query(&[
                "review_index = ?2, said_index = ?2, review_accepted = ?3, reviewer = ?4",
            ])?;
            Some(query.bind(number(index.0)).bind(*accepted).bind(reviewer.0.0.to_vec()))
        }
        Effect::Scanned { .. } => Some(query(&["scan_index = ?2"])?.bind(number(index.0))),
        _ => query(&[]),
    }
}
