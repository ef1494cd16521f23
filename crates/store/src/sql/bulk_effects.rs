//! The effects that a case has on each of its submissions, written for a whole batch at once.

use std::collections::{BTreeMap, HashSet};

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use super::{
    append::{insert_rows, with_ids, with_rows},
    changes,
    legal::effects::{files_erased, joined},
    read::number,
    releases::effects::note_clearances,
};
use crate::{
    db::Connection,
    ledger::{Effect, StoreError},
    legal::ConcernedSubmission,
};

/// Effects that are not written yet. Each is about another submission, so their order does not matter.
#[derive(Default)]
pub(super) struct BulkEffects<'a> {
    submissions: HashSet<Uuid>,
    ordered: Vec<(i64, Hash, Uuid, &'a ConcernedSubmission)>,
    /// The positions of the statement and of its order, and the submission if it is erased whole.
    erased: Vec<(i64, LeafIndex, Option<Uuid>)>,
    published: Vec<(Uuid, &'static str, u8)>,
    decided: Vec<(Hash, &'a Effect)>,
}

impl<'a> BulkEffects<'a> {
    /// Takes an effect of these kinds. For any other, it writes what has to come first and returns false.
    pub(super) async fn take(
        &mut self,
        connection: &mut Connection,
        (index, leaf): (LeafIndex, Hash),
        effect: &'a Effect,
    ) -> Result<bool, StoreError> {
        match effect {
            Effect::OrderErasure { case, target } => {
                self.admit(connection, target.submission).await?;
                self.ordered.push((number(index.0), leaf, *case, target));
            }
            Effect::Erased { order, submission, whole } => {
                self.admit(connection, *submission).await?;
                self.erased.push((number(index.0), *order, whole.then_some(*submission)));
            }
            Effect::Published { submission, word } => {
                self.admit(connection, *submission).await?;
                self.published.push((*submission, word.status.as_str(), word.purposes.bits()));
            }
            Effect::Cleared { submission, .. } => {
                self.admit(connection, *submission).await?;
                self.decided.push((leaf, effect));
            }
            _ => return self.write(connection).await.map(|()| false),
        }
        Ok(true)
    }

    async fn admit(
        &mut self,
        connection: &mut Connection,
        submission: Uuid,
    ) -> Result<(), StoreError> {
        if self.submissions.contains(&submission) {
            self.write(connection).await?;
        }
        self.submissions.insert(submission);
        Ok(())
    }

    pub(super) async fn write(&mut self, connection: &mut Connection) -> Result<(), StoreError> {
        const ORDERS: &str =
            "INSERT INTO erasures (ordered_index, order_leaf, submission, case_id, files) VALUES ";
        const ORDERED: &str = "UPDATE submissions SET cleared = 0, decision_due = 0,
            ordered_index = coalesce(ordered_index, (SELECT place FROM given WHERE item = id)) WHERE id IN (SELECT item FROM given)";
        const CARRIED_OUT: &str = "UPDATE erasures SET erased_index = (SELECT place FROM given WHERE item = ordered_index)
            WHERE ordered_index IN (SELECT item FROM given)";
        const ERASED: &str =
            "UPDATE submissions SET erased_index = (SELECT place FROM given WHERE item = id)
            WHERE id IN (SELECT item FROM given)";
        const PUBLISHED: &str = "UPDATE submissions SET (published, published_purposes) = (SELECT word, bits FROM given WHERE item = id)
            WHERE id IN (SELECT item FROM given)";
        if self.submissions.is_empty() {
            return Ok(());
        }
        let Self { ordered, erased, published, decided, .. } = std::mem::take(self);
        write_decisions(connection, &decided).await?;
        insert_rows(connection, ORDERS, 5, &ordered, |query, (at, leaf, case, target)| {
            let query = query.bind(at).bind(&leaf.0[..]).bind(&target.submission.as_bytes()[..]);
            query.bind(&case.as_bytes()[..]).bind(target.files.as_deref().map(joined))
        })
        .await?;
        with_rows(connection, "item, place", CARRIED_OUT, &erased, |query, (at, order, _)| {
            query.bind(number(order.0)).bind(at)
        })
        .await?;
        let whole = [
            (
                ORDERED,
                Vec::from_iter(
                    ordered
                        .iter()
                        .filter(|it| it.3.files.is_none())
                        .map(|it| (it.3.submission, it.0)),
                ),
            ),
            (
                ERASED,
                Vec::from_iter(erased.iter().filter_map(|(at, _, whole)| Some(((*whole)?, *at)))),
            ),
        ];
        for (sql, rows) in whole {
            with_rows(connection, "item, place", sql, &rows, |query, (id, at)| {
                query.bind(&id.as_bytes()[..]).bind(at)
            })
            .await?;
        }
        for (_, order, whole) in erased {
            if whole.is_none() {
                files_erased(connection, order.0).await?;
            }
        }
        with_rows(
            connection,
            "item, word, bits",
            PUBLISHED,
            &published,
            |query, (id, word, bits)| query.bind(&id.as_bytes()[..]).bind(*word).bind(bits),
        )
        .await?;
        Ok(())
    }
}

async fn write_decisions(
    connection: &mut Connection,
    decided: &[(Hash, &Effect)],
) -> Result<(), StoreError> {
    let mut updates = BTreeMap::<String, Vec<Uuid>>::new();
    for (submission, event) in decided.iter().filter_map(|(_, effect)| changes::event_of(effect)) {
        if let Some(sql) = changes::update_given(event) {
            updates.entry(sql).or_default().push(submission);
        }
    }
    for (sql, submissions) in &updates {
        with_ids(connection, &[sql], submissions).await?;
    }
    note_clearances(connection, decided).await
}
