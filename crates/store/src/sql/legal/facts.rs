//! Holds, cases and orders to erase, as far as a batch rests on them.

use std::collections::{HashMap, HashSet};

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use super::super::{
    append::{placeholders, row_groups},
    read::{corrupt, index_of},
};
use crate::{
    db::{self, Connection},
    ledger::{Candidate, Effect, Precondition, StoreError},
    legal::{MattersOn, parties::PartyChange},
};

/// Whether a hold on a whole program covers this one. A hold of `operations` covers every program.
pub(in crate::sql) fn spans(program: &str) -> String {
    format!("holds.program IN ({program}, 'operations')")
}

/// Whether a hold on a contractor covers their work in this program.
pub(super) fn reaches(program: &str) -> String {
    format!(
        "({} OR EXISTS (SELECT 1 FROM signing_keys AS named
             WHERE named.thumbprint = holds.contractor AND named.program = {program}))",
        spans(program)
    )
}

/// Each way in which an active hold can cover the row of `submissions`, as a query that an index answers.
fn holds_on() -> [String; 4] {
    let same_holder = keys_of_holder(&format!("submissions.owner {IF_ANY}"));
    let (spans, reaches) = (spans("submissions.program"), reaches("submissions.program"));
    [
        format!("FROM holds WHERE released_index IS NULL AND {spans} AND scope = 'program'"),
        format!(
            "FROM holds WHERE released_index IS NULL AND contractor IN {same_holder} AND {reaches}"
        ),
        "FROM held_submissions JOIN holds ON holds.id = hold
             WHERE submission = submissions.id AND released_index IS NULL"
            .to_owned(),
        "FROM release_members CROSS JOIN holds ON of_release = release_members.release
             WHERE submission = submissions.id AND released_index IS NULL"
            .to_owned(),
    ]
}

/// Spares the four searches while no hold is in force. The comparison selects the index of active holds.
const ANY_HOLD: &str =
    "EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND holds.program >= '')";

/// A holder's other keys are not looked up while no contractor is held.
const IF_ANY: &str =
    "WHERE EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND contractor > x'')";

/// The definition of a person: a key, every key that is on record as the same person's, and the keys that replaced
/// these or were replaced by them. `key` may be followed by `FROM` and `WHERE` clauses.
pub(in crate::sql) fn keys_of_holder(key: &str) -> String {
    format!(
        "(WITH RECURSIVE same_holder (key) AS (
              SELECT {key}
              UNION SELECT other.thumbprint FROM same_holder
                 CROSS JOIN signing_keys AS known ON known.thumbprint = key
                 CROSS JOIN signing_keys AS other
                     ON other.thumbprint = known.replaces OR other.replaces = key OR other.person = known.person)
          SELECT key FROM same_holder)"
    )
}

/// Whether an active hold that meets a condition covers the row of `submissions`.
pub(super) fn is_held_if(condition: &str) -> String {
    let ways = holds_on().map(|way| format!("EXISTS (SELECT 1 {way} AND {condition})"));
    format!("(CASE WHEN {ANY_HOLD} THEN {} ELSE FALSE END)", ways.join(" OR "))
}

/// Whether a hold keeps the row of `submissions` from being erased.
pub(in crate::sql) fn is_held() -> String {
    is_held_if("TRUE")
}

/// Whether a hold also keeps it from being used.
pub(in crate::sql) fn is_stopped() -> String {
    is_held_if("stops_use = 1")
}

/// Whether a hold covers what is stored for this ID, even if nothing was stated about it yet: a hold on a contractor
/// or a program covers what comes later. The ID may be a column of `drafts` itself.
pub(in crate::sql) fn is_kept(id: &str) -> String {
    let (held, same_holder) = (is_held(), keys_of_holder(&format!("begun.owner {IF_ANY}")));
    let spans = spans("signing_keys.program");
    format!(
        "(EXISTS (SELECT 1 FROM submissions WHERE submissions.id = {id} AND {held})
          OR EXISTS (SELECT 1 FROM drafts AS begun JOIN holds ON contractor IN {same_holder}
              WHERE begun.submission = {id} AND released_index IS NULL)
          OR EXISTS (SELECT 1 FROM drafts AS begun JOIN signing_keys ON thumbprint = begun.owner
              JOIN holds ON {spans}
              WHERE begun.submission = {id} AND released_index IS NULL AND scope = 'program'))"
    )
}

/// Whether nothing stops an order to erase the row of `submissions`, and none waits to be carried out.
pub(super) fn is_free() -> String {
    let held = is_held();
    format!(
        "ordered_index IS NULL AND NOT {held} AND NOT EXISTS (SELECT 1 FROM erasures
             WHERE erasures.submission = submissions.id AND erasures.erased_index IS NULL)"
    )
}

/// How many holds are on the row of `submissions`, and how many open cases about it.
pub(in crate::sql) fn count_matters() -> [String; 2] {
    let ways = holds_on().map(|way| format!("(SELECT count(*) {way})"));
    let cases = "(SELECT count(*) FROM case_submissions JOIN cases ON cases.id = case_id
         WHERE submission = submissions.id AND state NOT IN ('closed', 'restored'))";
    [format!("(CASE WHEN {ANY_HOLD} THEN {} ELSE 0 END)", ways.join(" + ")), cases.to_owned()]
}

/// Kept current while the batch is decided.
#[derive(Default)]
pub(in crate::sql) struct Facts {
    held: HashSet<Uuid>,
    ordered: HashSet<Uuid>,
    /// Holds in place.
    holds: HashSet<Uuid>,
    /// Where each case came to its state.
    cases: HashMap<Uuid, LeafIndex>,
    /// How often times of each case were made longer.
    extensions: HashMap<Uuid, u32>,
    /// How much was said by the link of each case.
    answers: HashMap<Uuid, u32>,
    /// Withdrawn submissions that are due a case.
    due: HashSet<Uuid>,
    /// Links that cases have.
    links: HashSet<Hash>,
    matters: HashMap<Uuid, MattersOn>,
    /// Whether a hold was placed in this batch: whom it covers is asked again in the next one.
    holds_changed: bool,
    /// Whether a hold or a case began, ended or changed in this batch: likewise.
    matters_changed: bool,
}

impl Facts {
    /// `ordered` has those of the batch's submissions whose erasure was ordered.
    pub(in crate::sql) async fn load(
        connection: &mut Connection,
        candidates: &[Candidate],
        ordered: HashSet<Uuid>,
    ) -> Result<Self, StoreError> {
        let mut holding = HashSet::new();
        let (mut holds, mut cases) = (HashSet::new(), HashSet::new());
        let (mut extended, mut answered) = (HashSet::new(), HashSet::new());
        let (mut counting, mut due, mut links) = (HashSet::new(), HashSet::new(), HashSet::new());
        for precondition in candidates.iter().flat_map(|candidate| &candidate.preconditions) {
            match precondition {
                Precondition::NotHeld { submission } => drop(holding.insert(*submission)),
                Precondition::Matters { submission, .. } => drop(counting.insert(*submission)),
                Precondition::HoldInPlace { hold } => drop(holds.insert(*hold)),
                Precondition::Case { case, .. } => drop(cases.insert(*case)),
                Precondition::Extensions { case, .. } => drop(extended.insert(*case)),
                Precondition::Answers { case, .. } => drop(answered.insert(*case)),
                Precondition::CaseDue { submission } => drop(due.insert(*submission)),
                Precondition::LinkUnused(link) => drop(links.insert(*link)),
                _ => {}
            }
        }
        let held = format!(
            "SELECT asked.id FROM asked CROSS JOIN submissions ON submissions.id = asked.id WHERE {}",
            is_held()
        );
        let in_place = "SELECT asked.id FROM asked CROSS JOIN holds ON holds.id = asked.id
            WHERE released_index IS NULL";
        let due_a_case =
            "SELECT asked.id FROM asked CROSS JOIN submissions ON submissions.id = asked.id
            WHERE case_due = 1";
        Ok(Self {
            held: ids(connection, &held, holding).await?,
            ordered,
            holds: ids(connection, in_place, holds).await?,
            cases: load_cases(connection, cases).await?,
            extensions: count_in(connection, EXTENSIONS, extended).await?,
            answers: count_in(connection, ANSWERS, answered).await?,
            due: ids(connection, due_a_case, due).await?,
            links: used_links(connection, links).await?,
            matters: matters_on(connection, counting).await?,
            holds_changed: false,
            matters_changed: false,
        })
    }

    pub(in crate::sql) fn is_ordered(&self, submission: Uuid) -> bool {
        self.ordered.contains(&submission)
    }

    pub(in crate::sql) fn holds(&self, precondition: &Precondition) -> bool {
        match precondition {
            Precondition::NotHeld { submission } => {
                !self.holds_changed && !self.held.contains(submission)
            }
            Precondition::NotOrdered { submission } => !self.ordered.contains(submission),
            Precondition::Matters { submission, found } => {
                !self.matters_changed && self.matters.get(submission) == Some(found)
            }
            Precondition::HoldInPlace { hold } => self.holds.contains(hold),
            Precondition::Case { case, at } => self.cases.get(case) == Some(at),
            Precondition::Extensions { case, found } => self.extensions.get(case) == Some(found),
            Precondition::Answers { case, found } => self.answers.get(case) == Some(found),
            Precondition::CaseDue { submission } => self.due.contains(submission),
            Precondition::LinkUnused(link) => !self.links.contains(link),
            _ => false,
        }
    }

    pub(in crate::sql) fn apply(&mut self, effect: &Effect, index: LeafIndex) {
        match effect {
            Effect::PlaceHold { hold, .. } => {
                (self.holds_changed, self.matters_changed) = (true, true);
                self.holds.insert(*hold);
            }
            Effect::ReleaseHold(hold) => {
                self.matters_changed = true;
                self.holds.remove(hold);
            }
            Effect::OpenCase { case, link, concerned, .. } => {
                self.matters_changed = true;
                self.cases.insert(*case, index);
                self.links.extend(*link);
                for it in concerned.iter().flat_map(|(_, concerned)| concerned) {
                    self.due.remove(&it.submission);
                }
            }
            Effect::MoveCase { case, .. } => {
                self.matters_changed = true;
                self.cases.insert(*case, index);
            }
            Effect::Party(PartyChange::Answer { case, moves, .. }) => {
                *self.answers.entry(*case).or_default() += 1;
                if *moves {
                    self.cases.insert(*case, index);
                }
            }
            Effect::Party(PartyChange::Counter { case, moves: true, .. }) => {
                self.cases.insert(*case, index);
            }
            Effect::Party(PartyChange::Extension { case, .. }) => {
                *self.extensions.entry(*case).or_default() += 1;
            }
            Effect::OrderErasure { target, .. } if target.files.is_none() => {
                self.ordered.insert(target.submission);
            }
            _ => {}
        }
    }
}

async fn ids(
    connection: &mut Connection,
    select: &str,
    asked: HashSet<Uuid>,
) -> Result<HashSet<Uuid>, StoreError> {
    let mut found = HashSet::new();
    for group in row_groups(&Vec::from_iter(asked)) {
        let sql = format!("WITH asked (id) AS (VALUES {}) {select}", placeholders(1, group.len()));
        let query = group.iter().fold(db::query_scalar(sqlx::AssertSqlSafe(sql)), |query, id| {
            query.bind(id.as_bytes().as_slice())
        });
        let rows: Vec<Vec<u8>> = query.fetch_all(&mut *connection).await?;
        for id in rows {
            found.insert(Uuid::from_slice(&id).map_err(|_| corrupt("id", 0))?);
        }
    }
    Ok(found)
}

/// What stands against each of these submissions; one that is not known has nothing.
pub(super) async fn matters_on(
    connection: &mut Connection,
    asked: HashSet<Uuid>,
) -> Result<HashMap<Uuid, MattersOn>, StoreError> {
    let mut found = HashMap::new();
    let [holds, cases] = count_matters();
    for group in row_groups(&Vec::from_iter(asked)) {
        let sql = format!(
            "WITH asked (id) AS (VALUES {}) SELECT asked.id, {holds}, {cases}
             FROM asked CROSS JOIN submissions ON submissions.id = asked.id",
            placeholders(1, group.len())
        );
        let query = group.iter().fold(db::query_as(sqlx::AssertSqlSafe(sql)), |query, id| {
            query.bind(id.as_bytes().as_slice())
        });
        let rows: Vec<(Vec<u8>, u32, u32)> = query.fetch_all(&mut *connection).await?;
        for (id, holds, open_cases) in rows {
            let id = Uuid::from_slice(&id).map_err(|_| corrupt("id", 0))?;
            found.insert(id, MattersOn { holds, open_cases });
        }
    }
    Ok(found)
}

async fn load_cases(
    connection: &mut Connection,
    asked: HashSet<Uuid>,
) -> Result<HashMap<Uuid, LeafIndex>, StoreError> {
    let mut cases = HashMap::new();
    for case in asked {
        const SQL: &str = "SELECT coalesce(pending_index, step_index) FROM cases WHERE id = ?";
        let query = db::query_scalar(SQL).bind(case.as_bytes().as_slice());
        let step: Option<i64> = query.fetch_optional(&mut *connection).await?;
        if let Some(step) = step {
            cases.insert(case, index_of(step)?);
        }
    }
    Ok(cases)
}

const EXTENSIONS: &str = "SELECT count(*) FROM case_extensions WHERE case_id = ?";
const ANSWERS: &str = "SELECT count(*) FROM case_answers WHERE case_id = ?";

async fn count_in(
    connection: &mut Connection,
    count: &'static str,
    asked: HashSet<Uuid>,
) -> Result<HashMap<Uuid, u32>, StoreError> {
    let mut counts = HashMap::new();
    for case in asked {
        let query = db::query_scalar(count).bind(case.as_bytes().as_slice());
        let found: u32 = query.fetch_one(&mut *connection).await?;
        counts.insert(case, found);
    }
    Ok(counts)
}

async fn used_links(
    connection: &mut Connection,
    asked: HashSet<Hash>,
) -> Result<HashSet<Hash>, StoreError> {
    let mut used = HashSet::new();
    for link in asked {
        let query = db::query_scalar("SELECT 1 FROM cases WHERE link = ?").bind(link.0.to_vec());
        let found: Option<i64> = query.fetch_optional(&mut *connection).await?;
        used.extend(found.map(|_| link));
    }
    Ok(used)
}
