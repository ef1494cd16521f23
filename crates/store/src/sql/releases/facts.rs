//! Whether the members of a release still stand as they were chosen, asked under the head's lock.

use std::collections::{HashMap, HashSet};

use uuid::Uuid;

use super::super::{
    append::{placeholders, row_groups},
    changes::event_of,
    legal::facts::{count_matters, is_stopped},
    read::{corrupt, number},
};
use crate::{
    db::{self, Connection},
    ledger::{Candidate, Effect, Precondition, StoreError},
};

/// Whether the row of `submissions` is cleared for the purpose with this bit, nothing locks it, and its
/// clearance takes account of every erasure of its files.
pub(super) fn is_open(bit: &str) -> String {
    let held = is_stopped();
    format!(
        "(cleared & {bit} <> 0 AND withdrawn = 0 AND quarantined = 0 AND ordered_index IS NULL AND NOT {held}
          AND NOT EXISTS (SELECT 1 FROM erasures WHERE erasures.submission = submissions.id
              AND erasures.ordered_index > submissions.attested_index
              AND (erasures.erased_index IS NULL OR decision_due = 1)))"
    )
}

/// As [`is_open`], and no decision is due and no open case is about it.
pub(super) fn is_releasable(bit: &str) -> String {
    let (open, [_, cases]) = (is_open(bit), count_matters());
    format!("({open} AND decision_due = 0 AND {cases} = 0)")
}

/// Kept current while the batch is decided.
#[derive(Default)]
pub(in crate::sql) struct Facts {
    /// Drafts whose members stand as they were chosen.
    sound: HashSet<Uuid>,
    /// Members of each draft that other candidates of the batch speak about.
    touched: HashMap<Uuid, HashSet<Uuid>>,
}

impl Facts {
    pub(in crate::sql) async fn load(
        connection: &mut Connection,
        candidates: &[Candidate],
    ) -> Result<Self, StoreError> {
        let mut facts = Self::default();
        let preconditions = candidates.iter().flat_map(|candidate| &candidate.preconditions);
        let drafts = preconditions.filter_map(|precondition| match precondition {
            Precondition::Releasable { release, judged_at } => Some((*release, judged_at.0)),
            _ => None,
        });
        for (release, judged_at) in drafts {
            let changed_submissions: HashSet<Uuid> = candidates
                .iter()
                .flat_map(|candidate| candidate.effects.iter().filter_map(event_of))
                .map(|(submission, _)| submission)
                .collect();
            let touched = members_among(connection, release, changed_submissions).await?;
            facts.touched.insert(release, touched);
            if is_sound(connection, release, number(judged_at)).await? {
                facts.sound.insert(release);
            }
        }
        Ok(facts)
    }

    pub(in crate::sql) fn holds(&self, release: Uuid) -> bool {
        self.sound.contains(&release)
    }

    pub(in crate::sql) fn apply(&mut self, effect: &Effect) {
        if self.sound.is_empty() {
            return;
        }
        match effect {
            // Whom it is about is asked again in the next batch.
            Effect::PlaceHold { .. }
            | Effect::OpenCase { .. }
            | Effect::MoveCase { .. }
            | Effect::OrderErasure { .. }
            | Effect::AdoptPolicy { .. }
            | Effect::Release { .. } => self.sound.clear(),
            effect => {
                let Some((submission, _)) = event_of(effect) else { return };
                let touched = &self.touched;
                let is_member = |release: &Uuid| {
                    touched.get(release).is_some_and(|members| members.contains(&submission))
                };
                self.sound.retain(|release| !is_member(release));
            }
        }
    }
}

async fn members_among(
    connection: &mut Connection,
    release: Uuid,
    submissions: HashSet<Uuid>,
) -> Result<HashSet<Uuid>, StoreError> {
    let mut members = HashSet::new();
    for group in row_groups(&Vec::from_iter(submissions)) {
        let sql = format!(
            "WITH asked (id) AS (VALUES {}) SELECT asked.id FROM asked
             CROSS JOIN release_members ON submission = asked.id AND release = ?",
            placeholders(1, group.len())
        );
        let query = group.iter().fold(db::query_scalar(sqlx::AssertSqlSafe(sql)), |query, id| {
            query.bind(id.as_bytes().as_slice())
        });
        let rows: Vec<Vec<u8>> =
            query.bind(release.as_bytes().as_slice()).fetch_all(&mut *connection).await?;
        for id in rows {
            members.insert(Uuid::from_slice(&id).map_err(|_| corrupt("member of a release", 0))?);
        }
    }
    Ok(members)
}

/// Whether the draft is there, its version is free, and every member is still to be released by the
/// same decision. Only what was spoken about since `judged_at` is looked at, unless a hold, a case or
/// new rules came, which may be about anything.
async fn is_sound(
    connection: &mut Connection,
    release: Uuid,
    judged_at: i64,
) -> Result<bool, StoreError> {
    let release = release.as_bytes().as_slice();
    let is_free: bool = db::query_scalar(IS_FREE).bind(release).fetch_one(&mut *connection).await?;
    if !is_free {
        return Ok(false);
    }
    let matters: bool =
        db::query_scalar(MATTERS_SINCE).bind(judged_at).fetch_one(&mut *connection).await?;
    let fallen: bool = db::query_scalar(sqlx::AssertSqlSafe(fallen(matters)))
        .bind(release)
        .bind(judged_at)
        .fetch_one(connection)
        .await?;
    Ok(!fallen)
}

pub(super) const IS_FREE: &str = "SELECT EXISTS (
    SELECT 1 FROM releases AS draft WHERE draft.id = ? AND draft.leaf_index IS NULL AND NOT EXISTS (
        SELECT 1 FROM releases WHERE releases.program = draft.program
            AND releases.version = draft.version AND releases.leaf_index IS NOT NULL))";

pub(super) const MATTERS_SINCE: &str = "SELECT
    EXISTS (SELECT 1 FROM case_history WHERE leaf_index >= ?1)
    OR EXISTS (SELECT 1 FROM policy_versions WHERE leaf_index >= ?1)
    OR EXISTS (SELECT 1 FROM holds WHERE placed_index >= ?1 AND released_index IS NULL)
    OR EXISTS (SELECT 1 FROM erasures WHERE ordered_index >= ?1)";

/// Whether some member is not to be released any more: of all, or of those spoken about since.
pub(super) fn fallen(all: bool) -> String {
    let releasable = is_releasable("releases.purpose");
    let members = match all {
        true => "release_members",
        false => {
            "entries CROSS JOIN release_members ON release_members.submission = entries.subject"
        }
    };
    let since = if all { "?2 = ?2" } else { "entries.leaf_index >= ?2" };
    format!(
        "SELECT EXISTS (SELECT 1 FROM {members}
             CROSS JOIN releases ON releases.id = release_members.release
             WHERE release_members.release = ?1 AND {since} AND NOT EXISTS (
                 SELECT 1 FROM submissions
                 CROSS JOIN clearances ON clearances.submission = submissions.id
                     AND clearances.purpose = releases.purpose
                 WHERE submissions.id = release_members.submission
                     AND clearances.leaf_hash = release_members.clearance AND {releasable}))"
    )
}
