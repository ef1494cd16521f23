//! What changes together with an entry, in its transaction.

use std::{collections::BTreeMap, sync::LazyLock};

use attestry_lifecycle::Event;
use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use uuid::Uuid;

use super::{
    append::upsert_rows,
    changes,
    legal::{custodians, effects as legal, parties, retention},
    notifications::outbox,
    read::number,
    releases::{agreements, effects as releases, uses},
};
use crate::{
    db::{self, Connection, Query},
    ledger::{AttestationSet, Candidate, Effect, Precondition, StoreError},
};

/// Where people are known by their key: what they said, took along and are asked.
const HOLDERS: [&str; 12] = [
    "UPDATE hold_custodians SET holder = ?1 WHERE holder = ?2",
    "UPDATE uses SET holder = ?1 WHERE holder = ?2",
    "UPDATE arrivals SET holder = ?1 WHERE holder = ?2",
    "UPDATE agreements SET recipient = ?1 WHERE recipient = ?2",
    "UPDATE acceptances SET holder = ?1 WHERE holder = ?2",
    "UPDATE release_downloads SET recipient = ?1 WHERE recipient = ?2",
    // The two keys of a holder may both have said it, or both have one.
    "DELETE FROM release_purges WHERE recipient = ?1 AND recipient <> ?2
         AND (release, submission) IN (SELECT release, submission FROM release_purges WHERE recipient = ?2)",
    "UPDATE release_purges SET recipient = ?1 WHERE recipient = ?2",
    "UPDATE recipient_notices SET recipient = ?1 WHERE (case_id, recipient) IN
         (SELECT case_id, recipient FROM case_recipients WHERE recipient = ?2)",
    "UPDATE case_recipients SET recipient = ?1 WHERE recipient = ?2",
    "DELETE FROM webhooks WHERE recipient = ?1 AND recipient <> ?2 AND EXISTS (SELECT 1 FROM webhooks WHERE recipient = ?2)",
    "UPDATE webhooks SET recipient = ?1 WHERE recipient = ?2",
];
/// Where a key owns work, which a hand-over moves to the next key.
const OWNERS: [&str; 5] = [
    "UPDATE service_accounts SET issued_by = ?1 WHERE issued_by = ?2",
    "UPDATE approval_requests SET requested_by = ?1 WHERE requested_by = ?2",
    "UPDATE submissions SET owner = ?1 WHERE owner = ?2",
    "UPDATE drafts SET owner = ?1 WHERE owner = ?2",
    "UPDATE holds SET contractor = ?1 WHERE contractor = ?2",
];

pub(super) async fn apply(
    connection: &mut Connection,
    placed: &[(LeafIndex, &Candidate)],
) -> Result<(), StoreError> {
    // Owners' statements wait to be written together, until something comes that must follow them:
    // what was said last about a submission is what counts.
    let mut said: Vec<Said<'_>> = Vec::new();
    let mut bulk = super::bulk_effects::BulkEffects::default();
    for (index, candidate) in placed {
        said.extend(Said::by(candidate, *index));
        for effect in &candidate.effects {
            if changes_submissions(effect) && !said.is_empty() {
                bulk.write(connection).await?;
                note_owners(connection, &std::mem::take(&mut said)).await?;
            }
            if !bulk.take(connection, (*index, candidate.leaf_hash), effect).await? {
                apply_one(connection, (*index, candidate.leaf_hash), effect).await?;
            }
        }
    }
    bulk.write(connection).await?;
    note_owners(connection, &said).await
}

const fn changes_submissions(effect: &Effect) -> bool {
    match effect {
        Effect::Reviewed { .. }
        | Effect::Scanned { .. }
        | Effect::Cleared { .. }
        | Effect::Published { .. }
        | Effect::Withdraw { .. }
        | Effect::HandOver { .. }
        | Effect::PlaceHold { .. }
        | Effect::OpenCase { .. }
        | Effect::MoveCase { .. }
        | Effect::OrderErasure { .. }
        | Effect::Erased { .. }
        | Effect::AdoptPolicy { .. } => true,
        Effect::Attested { .. }
        | Effect::EnrolKey { .. }
        | Effect::ApproveKey { .. }
        | Effect::RevokeKey(_)
        | Effect::UseInvitation { .. }
        | Effect::ReleaseHold(_)
        | Effect::ApproveCase { .. }
        | Effect::Custodian(_)
        | Effect::SetRetention { .. }
        | Effect::Outbox(_)
        | Effect::Party(_)
        | Effect::Release { .. }
        | Effect::Consumer(_)
        | Effect::Agreement(_)
        | Effect::Unstage { .. } => false,
    }
}

/// What an owner's statement says about a submission.
#[derive(Clone, Copy)]
struct Said<'a> {
    submission: Uuid,
    owner: Thumbprint,
    program: &'a str,
    first: LeafIndex,
    last: LeafIndex,
    /// The last statement that attests.
    attesting: Option<LeafIndex>,
    /// Of that statement, or else of the first.
    issued_at: i64,
    /// Bits of an [`AttestationSet`].
    attested: u8,
}

impl<'a> Said<'a> {
    /// What the candidate says as an owner, if it does.
    fn by(candidate: &'a Candidate, index: LeafIndex) -> Option<Self> {
        let (submission, owner, program) =
            candidate.preconditions.iter().find_map(|fact| match fact {
                Precondition::SubmissionOf { submission, owner, program, .. } => {
                    Some((*submission, *owner, program.as_str()))
                }
                _ => None,
            })?;
        let attested = candidate.effects.iter().find_map(|effect| match effect {
            Effect::Attested { kind, .. } => Some(*kind),
            _ => None,
        });
        let (issued_at, attested) = (candidate.issued_at, attested.map_or(0, AttestationSet::bits));
        let attesting = (attested != 0).then_some(index);
        Some(Self {
            submission,
            owner,
            program,
            first: index,
            last: index,
            attesting,
            issued_at,
            attested,
        })
    }

    /// One for each submission: PostgreSQL refuses an upsert that names a row twice.
    fn merged(all: &[Self]) -> Vec<Self> {
        let mut merged: BTreeMap<Uuid, Self> = BTreeMap::new();
        for later in all {
            let said = merged.entry(later.submission).or_insert(*later);
            said.last = later.last;
            said.attested |= later.attested;
            if later.attesting.is_some() {
                (said.attesting, said.issued_at) = (later.attesting, later.issued_at);
            }
        }
        merged.into_values().collect()
    }
}

/// A submission belongs to whoever first speaks about it; later statements find the row there, and
/// what they attest ends a review and what was cleared.
async fn note_owners(connection: &mut Connection, said: &[Said<'_>]) -> Result<(), StoreError> {
    const INTO: &str = "INSERT INTO submissions
        (id, owner, program, opened_index, said_index, attested, attested_index, kept_from) VALUES ";
    const RECORDED: &str = " ON CONFLICT (id) DO UPDATE SET
        said_index = excluded.said_index, attested = submissions.attested | excluded.attested,
        attested_index = coalesce(excluded.attested_index, submissions.attested_index),
        kept_from = iif(excluded.attested = 0, submissions.kept_from, excluded.kept_from)";
    static OTHERWISE: LazyLock<String> = LazyLock::new(|| {
        let if_attesting = |(column, value)| {
            format!(", {column} = iif(excluded.attested = 0, submissions.{column}, {value})")
        };
        RECORDED.to_owned()
            + &changes::assignments(Event::Attested)
                .into_iter()
                .map(if_attesting)
                .collect::<String>()
    });
    upsert_rows(connection, (INTO, OTHERWISE.as_str()), 8, &Said::merged(said), |query, said| {
        query
            .bind(said.submission.as_bytes().as_slice())
            .bind(said.owner.0.as_bytes().as_slice())
            .bind(said.program)
            .bind(number(said.first.0))
            .bind(number(said.last.0))
            .bind(said.attested)
            .bind(said.attesting.map(|index| number(index.0)))
            .bind(said.issued_at)
    })
    .await
}

fn hash(hash: &Hash) -> &[u8] {
    hash.as_bytes()
}

async fn apply_one(
    connection: &mut Connection,
    (index, leaf): (LeafIndex, Hash),
    effect: &Effect,
) -> Result<(), StoreError> {
    if let Effect::EnrolKey { key, replaces: Some(lost), .. } = effect {
        replace_key(connection, &HOLDERS, *lost, key.thumbprint()).await?;
    }
    if let Effect::RevokeKey(key) = effect {
        super::identity::governance::end_access(connection, *key).await?;
    }
    let query = match effect {
        Effect::EnrolKey { .. }
        | Effect::RevokeKey(_)
        | Effect::ApproveKey { .. }
        | Effect::UseInvitation { .. } => key_change(index, effect),
        Effect::HandOver { from, to } => return hand_over(connection, index, *from, *to).await,
        // With the owner's statements, above.
        Effect::Attested { .. } => None,
        // In `BulkEffects`.
        Effect::Published { .. }
        | Effect::OrderErasure { .. }
        | Effect::Erased { .. }
        | Effect::Cleared { .. } => None,
        Effect::Reviewed { .. } | Effect::Scanned { .. } | Effect::Withdraw { .. } => {
            changes::update(index, effect)
        }
        Effect::Release { release } => {
            return releases::publish(connection, (index, leaf), *release).await;
        }
        Effect::Consumer(change) => return uses::apply(connection, index, change).await,
        Effect::Agreement(change) => return agreements::apply(connection, index, change).await,
        Effect::PlaceHold { .. }
        | Effect::ReleaseHold(_)
        | Effect::OpenCase { .. }
        | Effect::MoveCase { .. }
        | Effect::ApproveCase { .. } => {
            return legal::apply(connection, (index, leaf), effect).await;
        }
        Effect::Custodian(change) => return custodians::apply(connection, index, change).await,
        Effect::SetRetention { program, days, at } => {
            return retention::set(connection, program, *days, *at).await;
        }
        Effect::Outbox(change) => return outbox::apply(connection, index, change).await,
        Effect::Party(change) => return parties::apply(connection, index, change).await,
        Effect::AdoptPolicy { digest, version } => {
            // What was cleared under other rules is decided again.
            db::query("UPDATE submissions SET decision_due = 1 WHERE cleared <> 0")
                .execute(&mut *connection)
                .await?;
            let insert =
                "INSERT INTO policy_versions (leaf_index, digest, version) VALUES (?, ?, ?)";
            let query = db::query(insert).bind(number(index.0)).bind(hash(digest));
            Some(query.bind(number(*version)))
        }
        Effect::Unstage { submission, digest } => Some(
            db::query("DELETE FROM staged_payloads WHERE subject = ? AND digest = ?")
                .bind(submission.as_bytes().as_slice())
                .bind(hash(digest)),
        ),
    };
    if let Some(query) = query {
        query.execute(connection).await?;
    }
    Ok(())
}

fn key_change(index: LeafIndex, effect: &Effect) -> Option<Query> {
    Some(match effect {
        Effect::EnrolKey { key, roles, program, person, replaces } => db::query(
            "INSERT INTO signing_keys
                 (thumbprint, public_key, roles, program, enrolled_index, version, person, replaces)
             VALUES (?, ?, ?, ?, ?, 1, ?, ?)",
        )
        .bind(key.thumbprint().0.0.to_vec())
        .bind(key.as_bytes().as_slice())
        .bind(roles.to_words())
        .bind(program.as_str())
        .bind(number(index.0))
        .bind(person.as_ref().map(|id| id.as_bytes().as_slice()))
        .bind(replaces.as_ref().map(|lost| hash(&lost.0))),
        Effect::RevokeKey(thumbprint) => db::query(
            "UPDATE signing_keys SET revoked_index = coalesce(revoked_index, ?), version = version + 1, revocation = 1
             WHERE thumbprint = ?",
        )
        .bind(number(index.0))
        .bind(hash(&thumbprint.0)),
        Effect::ApproveKey { lost, replacement, officer } => db::query(
            "INSERT INTO key_approvals (leaf_index, lost, replacement, officer) VALUES (?, ?, ?, ?)",
        )
        .bind(number(index.0))
        .bind(hash(&lost.0))
        .bind(hash(&replacement.0))
        .bind(hash(&officer.0)),
        Effect::UseInvitation { code_digest, by } => db::query(
            "UPDATE invitations SET used_by = ? WHERE code_digest = ? AND used_by IS NULL",
        )
        .bind(hash(&by.0))
        .bind(hash(code_digest)),
        _ => return None,
    })
}

fn end_key(index: LeafIndex, thumbprint: &Thumbprint) -> Query {
    db::query(
        "UPDATE signing_keys SET revoked_index = coalesce(revoked_index, ?), version = version + 1
         WHERE thumbprint = ?",
    )
    .bind(number(index.0))
    .bind(hash(&thumbprint.0))
}

/// Puts the new key of somebody in the place of the old one.
async fn replace_key(
    connection: &mut Connection,
    statements: &[&'static str],
    from: Thumbprint,
    to: Thumbprint,
) -> Result<(), StoreError> {
    for sql in statements {
        db::query(*sql).bind(hash(&to.0)).bind(hash(&from.0)).execute(&mut *connection).await?;
    }
    Ok(())
}

async fn hand_over(
    connection: &mut Connection,
    index: LeafIndex,
    from: Thumbprint,
    to: Thumbprint,
) -> Result<(), StoreError> {
    // A lost key ends with a revocation of its own, which may already be logged.
    let is_lost: bool = db::query_scalar(
        "SELECT EXISTS (SELECT 1 FROM signing_keys WHERE thumbprint = ? AND replaces = ?)",
    )
    .bind(hash(&to.0))
    .bind(hash(&from.0))
    .fetch_one(&mut *connection)
    .await?;
    if !is_lost {
        end_key(index, &from).execute(&mut *connection).await?;
        for sql in [
            "DELETE FROM account_links WHERE thumbprint = ?",
            "DELETE FROM recoveries WHERE lost = ?",
        ] {
            db::query(sql).bind(hash(&from.0)).execute(&mut *connection).await?;
        }
    }
    replace_key(connection, &HOLDERS, from, to).await?;
    replace_key(connection, &OWNERS, from, to).await
}
