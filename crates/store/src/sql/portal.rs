//! Service accounts, their drafts and the events about those.

use std::ops::Range;

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::FutureExt as _;
use uuid::Uuid;

use super::{
    ledger::SqlLedger,
    notifications::outbox,
    read::{corrupt, index_of, number},
};
use crate::{
    confidential::Answer,
    db::{self, Query, Row},
    ledger::StoreError,
    portal::{AccountRecord, DraftStatus, Drafts, EventRecord, NewEvent, Portal, PortalDraft},
};

/// The ways in which the row of `holds` covers the row of `portal_drafts`: by its program, its contractor or its ID.
pub(super) const HOLD_COVERS: [&str; 3] = [
    "(holds.program IN (portal_drafts.program, 'operations') AND scope = 'program')",
    "contractor IN (SELECT thumbprint FROM signing_keys WHERE signing_keys.person = portal_drafts.person)",
    "holds.id IN (SELECT hold FROM held_submissions WHERE held_submissions.submission = portal_drafts.id)",
];

/// Whether an active hold covers the row of `portal_drafts`.
pub(super) fn is_held() -> String {
    let ways = HOLD_COVERS
        .map(|way| format!("EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND {way})"));
    format!("({})", ways.join(" OR "))
}

const HAS_PERSON: &str = "EXISTS (SELECT 1 FROM persons WHERE persons.id = portal_drafts.person AND address IS NOT NULL)";

fn bytes(id: Uuid) -> Vec<u8> {
    id.as_bytes().to_vec()
}

fn id_of(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("draft", 0))
}

fn status_of(name: &str) -> Result<DraftStatus, StoreError> {
    DraftStatus::parse(name).ok_or_else(|| corrupt("draft", 0))
}

fn accounts_where(condition: &str) -> Query {
    db::query(sqlx::AssertSqlSafe(format!(
        "SELECT id, program, name, scopes, token_digest, created_at FROM service_accounts WHERE {condition}"
    )))
}

fn account_of(row: &Row) -> Result<AccountRecord, StoreError> {
    let token_digest: Option<&[u8]> = row.try_get(4)?;
    Ok(AccountRecord {
        id: id_of(row.try_get(0)?)?,
        program: row.try_get(1)?,
        name: row.try_get(2)?,
        scopes: row.try_get(3)?,
        token_digest: token_digest.and_then(Hash::from_slice),
        created_at: row.try_get(5)?,
    })
}

fn drafts_where(condition: &str) -> Query {
    let held = is_held();
    db::query(sqlx::AssertSqlSafe(format!(
        "SELECT id, account, program, external_id, person, vault_id, content, status, created_at, iif({held}, 1, 0),
         iif(NOT {HAS_PERSON} OR EXISTS (SELECT 1 FROM erasures WHERE submission = vault_id AND files IS NULL), 1, 0)
         FROM portal_drafts WHERE {condition}"
    )))
}

fn draft_of(row: &Row) -> Result<PortalDraft, StoreError> {
    let person: Option<&[u8]> = row.try_get(4)?;
    Ok(PortalDraft {
        id: id_of(row.try_get(0)?)?,
        account: id_of(row.try_get(1)?)?,
        program: row.try_get(2)?,
        external_id: row.try_get(3)?,
        person: person.map(id_of).transpose()?,
        vault_id: id_of(row.try_get(5)?)?,
        content: row.try_get(6)?,
        reported: status_of(row.try_get(7)?)?,
        created_at: row.try_get(8)?,
        is_held: row.try_get(9)?,
        is_erased: row.try_get(10)?,
    })
}

impl Portal for SqlLedger {
    fn put_account<'a>(
        &'a self,
        account: &'a AccountRecord,
        issued_by: attestry_proof::key::Thumbprint,
        log_size: u64,
    ) -> Answer<'a, ()> {
        let query = db::query(
            "INSERT INTO service_accounts (id, program, name, scopes, token_digest, created_at, created_index, issued_by)
             VALUES (?, ?, ?, ?, ?, ?, ?, ?)
             ON CONFLICT (program, name) DO UPDATE
             SET scopes = excluded.scopes, token_digest = excluded.token_digest, issued_by = excluded.issued_by",
        )
        .bind(bytes(account.id))
        .bind(account.program.as_str())
        .bind(account.name.as_str())
        .bind(account.scopes.as_str())
        .bind(account.token_digest.map(|digest| digest.0.to_vec()))
        .bind(account.created_at)
        .bind(number(log_size))
        .bind(issued_by.0.0.to_vec());
        async move { Ok(query.execute(&self.writer).await.map(drop)?) }.boxed()
    }

    fn accounts_in<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<AccountRecord>> {
        let query = accounts_where("program = ? ORDER BY name").bind(program);
        async move { query.fetch_all(&self.readers).await?.iter().map(account_of).collect() }
            .boxed()
    }

    fn account_with(&self, token_digest: Hash) -> Answer<'_, Option<AccountRecord>> {
        let query = accounts_where("token_digest = ?").bind(token_digest.0.to_vec());
        async move { query.fetch_optional(&self.readers).await?.as_ref().map(account_of).transpose() }
            .boxed()
    }

    fn inviter_for(
        &self,
        account: Uuid,
        now: i64,
    ) -> Answer<'_, (attestry_proof::key::Thumbprint, u64)> {
        const SQL: &str = "SELECT issued_by, (SELECT count(*) FROM invitations
                 WHERE inviter = issued_by AND program = service_accounts.program AND used_by IS NULL AND expires_at > ?)
             FROM service_accounts WHERE id = ?";
        async move {
            let (key, open): (Vec<u8>, i64) =
                db::query_as(SQL).bind(now).bind(bytes(account)).fetch_one(&self.readers).await?;
            let key = Hash::from_slice(&key).ok_or_else(|| corrupt("issuer of a token", 0))?;
            Ok((attestry_proof::key::Thumbprint(key), open.unsigned_abs()))
        }
        .boxed()
    }

    fn issuer_of(&self, account: Uuid) -> Answer<'_, Option<attestry_proof::key::Thumbprint>> {
        const SQL: &str = "SELECT issued_by FROM service_accounts WHERE id = ?";
        async move {
            let key: Option<Vec<u8>> =
                db::query_scalar(SQL).bind(bytes(account)).fetch_one(&self.readers).await?;
            Ok(key.and_then(|key| Hash::from_slice(&key)).map(attestry_proof::key::Thumbprint))
        }
        .boxed()
    }

    fn invitations_to(&self, person: Uuid) -> Answer<'_, Vec<Hash>> {
        const SQL: &str =
            "SELECT code_digest FROM invitations WHERE person = ? AND used_by IS NULL";
        async move {
            let digests: Vec<Vec<u8>> =
                db::query_scalar(SQL).bind(bytes(person)).fetch_all(&self.readers).await?;
            Ok(digests.iter().filter_map(|it| Hash::from_slice(it)).collect())
        }
        .boxed()
    }

    fn revoke_accounts(&self, only: Option<Uuid>) -> Answer<'_, ()> {
        let query =
            db::query("UPDATE service_accounts SET token_digest = NULL WHERE id = coalesce(?, id)");
        let query = query.bind(only.map(bytes));
        async move { Ok(query.execute(&self.writer).await.map(drop)?) }.boxed()
    }

    fn add_draft<'a>(&'a self, draft: &'a PortalDraft) -> Answer<'a, bool> {
        let query = db::query(
            "INSERT INTO portal_drafts
             (id, account, program, external_id, person, vault_id, content, status, created_at)
             VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        )
        .bind(bytes(draft.id))
        .bind(bytes(draft.account))
        .bind(draft.program.as_str())
        .bind(draft.external_id.as_slice())
        .bind(draft.person.map(bytes))
        .bind(bytes(draft.vault_id))
        .bind(draft.content.as_deref())
        .bind(draft.reported.as_str())
        .bind(draft.created_at);
        async move { Ok(query.execute(&self.writer).await?.rows_affected() == 1) }.boxed()
    }

    fn change_draft<'a>(&'a self, id: Uuid, person: Uuid, content: &'a [u8]) -> Answer<'a, bool> {
        let sql = format!(
            "UPDATE portal_drafts SET person = ?, content = ? WHERE id = ? AND status = 'waiting' AND NOT {}",
            is_held()
        );
        let query = db::query(sqlx::AssertSqlSafe(sql));
        let query = query.bind(bytes(person)).bind(content).bind(bytes(id));
        async move { Ok(query.execute(&self.writer).await?.rows_affected() == 1) }.boxed()
    }

    fn portal_draft(&self, id: Uuid) -> Answer<'_, Option<PortalDraft>> {
        let query = drafts_where("id = ?1 OR vault_id = ?1").bind(bytes(id));
        async move { query.fetch_optional(&self.readers).await?.as_ref().map(draft_of).transpose() }
            .boxed()
    }

    fn drafts<'a>(
        &'a self,
        which: Drafts<'a>,
        after: Option<Uuid>,
        limit: u32,
    ) -> Answer<'a, Vec<PortalDraft>> {
        let page = |condition: &str| {
            let query = drafts_where(&format!("id > ?1 AND {condition} ORDER BY id LIMIT ?2"));
            query.bind(after.map(bytes).unwrap_or_default()).bind(limit)
        };
        let query = match which {
            Drafts::OfAccount(account) => page("account = ?3").bind(bytes(account)),
            Drafts::InProgram(program) => page("program = ?3").bind(program),
            Drafts::OfPerson(person) => page("person = ?3").bind(bytes(person)),
            Drafts::WaitingFor(person) => {
                page("person = ?3 AND status = 'waiting'").bind(bytes(person))
            }
            Drafts::Finished => {
                page(&format!("content IS NOT NULL AND status <> 'waiting' AND NOT {}", is_held()))
            }
        };
        async move { query.fetch_all(&self.readers).await?.iter().map(draft_of).collect() }.boxed()
    }

    fn drafts_touched(&self, entries: Range<LeafIndex>) -> Answer<'_, Vec<Uuid>> {
        let ways = ["id", "vault_id", "person"].map(|column| {
            format!(
                "SELECT portal_drafts.id FROM entries CROSS JOIN portal_drafts ON portal_drafts.{column} = subject
                 WHERE leaf_index >= ?1 AND leaf_index < ?2"
            )
        });
        let query = db::query_scalar(sqlx::AssertSqlSafe(ways.join(" UNION ")));
        let query = query.bind(number(entries.start.0)).bind(number(entries.end.0));
        async move {
            let ids: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            ids.iter().map(|id| id_of(id)).collect()
        }
        .boxed()
    }

    fn clear_content(&self, id: Uuid) -> Answer<'_, ()> {
        let sql = format!(
            "UPDATE portal_drafts SET content = NULL, person = CASE WHEN {HAS_PERSON} THEN person END WHERE id = ?"
        );
        let query = db::query(sqlx::AssertSqlSafe(sql)).bind(bytes(id));
        async move { Ok(query.execute(&self.writer).await.map(drop)?) }.boxed()
    }

    fn event_position(&self) -> Answer<'_, Option<(i64, LeafIndex)>> {
        const SQL: &str = "SELECT coalesce((SELECT max(id) FROM portal_events), 0),
             coalesce((SELECT from_index FROM portal_events ORDER BY id DESC LIMIT 1),
                      (SELECT min(created_index) FROM service_accounts))";
        async move {
            let (last, from): (i64, Option<i64>) =
                db::query_as(SQL).fetch_one(&self.readers).await?;
            Ok(from.map(index_of).transpose()?.map(|from| (last, from)))
        }
        .boxed()
    }

    fn add_events<'a>(&'a self, events: &'a [NewEvent], from: LeafIndex) -> Answer<'a, ()> {
        // An event that repeats the status is recorded once for its time.
        const CHANGE: &str =
            "UPDATE portal_drafts SET status = ?1 WHERE id = ?2 AND status = ?3 AND (status <> ?1
             OR NOT EXISTS (SELECT 1 FROM portal_events
                 WHERE portal_events.account = portal_drafts.account AND draft = ?2 AND at >= ?4))";
        const ADD: &str = "INSERT INTO portal_events (id, account, draft, status, at, from_index)
             SELECT ?, account, id, status, ?, ? FROM portal_drafts WHERE id = ?";
        async move {
            let mut transaction = self.writer.begin().await?;
            for NewEvent { id, draft, change: (old, new), at, call } in events {
                let change =
                    db::query(CHANGE).bind(new.as_str()).bind(bytes(*draft)).bind(old.as_str());
                if change.bind(*at).execute(&mut *transaction).await?.rows_affected() == 0 {
                    continue;
                }
                let add = db::query(ADD).bind(*id).bind(*at).bind(number(from.0));
                add.bind(bytes(*draft)).execute(&mut *transaction).await?;
                // Deliveries that are due at the same time are sent in this order.
                let order = LeafIndex(id.unsigned_abs());
                outbox::insert(&mut transaction, order, call.as_slice()).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn events(&self, account: Uuid, after: i64, limit: u32) -> Answer<'_, Vec<EventRecord>> {
        const SQL: &str = "SELECT portal_events.id, draft, external_id, portal_events.status, at
             FROM portal_events CROSS JOIN portal_drafts ON portal_drafts.id = draft
             WHERE portal_events.account = ? AND portal_events.id > ? ORDER BY portal_events.id LIMIT ?";
        let event_of = |row: &Row| -> Result<EventRecord, StoreError> {
            Ok(EventRecord {
                id: row.try_get(0)?,
                draft: id_of(row.try_get(1)?)?,
                external_id: row.try_get(2)?,
                status: status_of(row.try_get(3)?)?,
                at: row.try_get(4)?,
            })
        };
        let query = db::query(SQL).bind(bytes(account)).bind(after).bind(limit);
        async move { query.fetch_all(&self.readers).await?.iter().map(event_of).collect() }.boxed()
    }
}
