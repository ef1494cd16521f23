//! Everyone who is invited to a program or enrolled in it.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::FutureExt as _;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

use super::invitations::{DISCARD_MAIL, invitation_of};
use crate::{
    confidential::{Answer, Claim},
    db::{self, Connection, Pool, Query},
    identity::{
        directory::{
            Backlog, Directory, ListedKey, SealedPerson, Stages, UnusedInvitation, UsedInvitation,
        },
        people::PersonRecord,
    },
    ledger::{Invitation, Roles, StoreError},
    notifications::outbox::NewMessage,
    sql::{
        append::placeholders, clearance::standing::STATE, confidential::insert_claim,
        ledger::SqlLedger, notifications::outbox, read::corrupt,
    },
};

const IS_LAPSED: &str = "NOT EXISTS (SELECT 1 FROM signing_keys
    WHERE thumbprint = inviter AND revoked_index IS NULL)";

const IS_RELEASED: &str = "EXISTS (SELECT 1 FROM release_members
    CROSS JOIN releases ON releases.id = release_members.release
    WHERE release_members.submission = submissions.id AND releases.leaf_index IS NOT NULL)";

fn person_of(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("person", 0))
}

fn thumbprint_of(bytes: &[u8]) -> Result<Thumbprint, StoreError> {
    Hash::from_slice(bytes).map(Thumbprint).ok_or_else(|| corrupt("thumbprint", 0))
}

async fn keys(readers: &Pool, program: &str) -> Result<Vec<ListedKey>, StoreError> {
    const SQL: &str = "SELECT thumbprint, person, roles, revoked_index IS NOT NULL,
            (SELECT committed_at FROM batches WHERE size > enrolled_index ORDER BY size LIMIT 1)
        FROM signing_keys WHERE program = ? ORDER BY enrolled_index";
    type Row = (Vec<u8>, Option<Vec<u8>>, String, bool, Option<i64>);
    let rows: Vec<Row> = db::query_as(SQL).bind(program).fetch_all(readers).await?;
    let mut keys = Vec::with_capacity(rows.len());
    for (thumbprint, person, roles, is_revoked, enrolled_ms) in rows {
        keys.push(ListedKey {
            thumbprint: thumbprint_of(&thumbprint)?,
            person: person.as_deref().map(person_of).transpose()?,
            roles: Roles::from_words(&roles).ok_or_else(|| corrupt("role", 0))?,
            is_revoked,
            enrolled_at: enrolled_ms.unwrap_or(0).div_euclid(1000),
        });
    }
    Ok(keys)
}

async fn unused_invitations(
    readers: &Pool,
    program: &str,
) -> Result<Vec<UnusedInvitation>, StoreError> {
    type Row = (Vec<u8>, String, i64, Option<Vec<u8>>, Option<Vec<u8>>, bool, bool);
    let sql = format!(
        "SELECT code_digest, roles, expires_at, inviter, person, {IS_LAPSED},
            EXISTS (SELECT 1 FROM outbox WHERE id = substr(code_digest, 1, 16) AND state = 'failed')
         FROM invitations WHERE program = ? AND used_by IS NULL AND inviter IS NOT NULL
         ORDER BY expires_at, code_digest"
    );
    let rows: Vec<Row> = db::query_as(AssertSqlSafe(sql)).bind(program).fetch_all(readers).await?;
    let mut unused = Vec::with_capacity(rows.len());
    for (digest, roles, expires_at, inviter, person, has_lapsed, is_undelivered) in rows {
        let invitation =
            invitation_of((digest, roles, program.to_owned(), expires_at, inviter, person))?;
        unused.push(UnusedInvitation { invitation, has_lapsed, is_undelivered });
    }
    Ok(unused)
}

async fn persons(readers: &Pool, program: &str) -> Result<Vec<SealedPerson>, StoreError> {
    const SQL: &str =
        "SELECT id, profile, external_id FROM persons WHERE profile IS NOT NULL AND id IN (
            SELECT person FROM signing_keys WHERE program = ?1
            UNION SELECT person FROM invitations WHERE program = ?1 AND used_by IS NULL)";
    type Row = (Vec<u8>, Vec<u8>, Option<Vec<u8>>);
    let rows: Vec<Row> = db::query_as(SQL).bind(program).fetch_all(readers).await?;
    let mut persons = Vec::with_capacity(rows.len());
    for (id, profile, external_id) in rows {
        persons.push(SealedPerson { id: person_of(&id)?, profile, external_id });
    }
    Ok(persons)
}

async fn persons_at(readers: &Pool, aliases: &[Hash]) -> Result<Vec<(Hash, Uuid)>, StoreError> {
    if aliases.is_empty() {
        return Ok(Vec::new());
    }
    let list: Vec<String> = (1..=aliases.len()).map(|number| format!("?{number}")).collect();
    let list = list.join(",");
    let sql = format!(
        "SELECT address, id FROM persons WHERE address IN ({list})
         UNION ALL SELECT fingerprint, person FROM identities WHERE fingerprint IN ({list})"
    );
    let mut query = db::query_as(AssertSqlSafe(sql)).persistent(false);
    for alias in aliases {
        query = query.bind(alias.as_bytes().as_slice());
    }
    let rows: Vec<(Vec<u8>, Vec<u8>)> = query.fetch_all(readers).await?;
    let alias_of = |bytes: &[u8]| Hash::from_slice(bytes).ok_or_else(|| corrupt("person", 0));
    rows.iter().map(|(alias, id)| Ok((alias_of(alias)?, person_of(id)?))).collect()
}

async fn add_persons(writer: &Pool, persons: &[PersonRecord]) -> Result<(), StoreError> {
    if persons.is_empty() {
        return Ok(());
    }
    let values = placeholders(3, persons.len());
    let sql = format!(
        "INSERT INTO persons (id, address, profile) VALUES {values} ON CONFLICT DO NOTHING"
    );
    let mut query = db::query(AssertSqlSafe(sql)).persistent(false);
    for person in persons {
        query = query
            .bind(person.id.as_bytes().as_slice())
            .bind(person.address.as_bytes().as_slice())
            .bind(&person.profile);
    }
    query.execute(writer).await?;
    Ok(())
}

/// A statement whose first parameter is the program. `{persons}` stands for the list of these persons, and may repeat.
fn among(sql: &str, program: &str, persons: &[Uuid]) -> Query {
    let list: Vec<String> = (0..persons.len()).map(|at| format!("?{}", at + 2)).collect();
    let sql = sql.replace("{persons}", &format!("({})", list.join(",")));
    let query = db::query(AssertSqlSafe(sql)).persistent(false).bind(program);
    persons.iter().fold(query, |query, person| query.bind(person.as_bytes().as_slice()))
}

async fn not_invitable(
    connection: &mut Connection,
    program: &str,
    persons: &[Uuid],
    keep_open_at: Option<i64>,
) -> Result<Vec<Uuid>, StoreError> {
    let at = keep_open_at.unwrap_or(i64::MAX);
    let sql = format!(
        "SELECT id FROM persons WHERE id IN {{persons}} AND address IS NULL
         UNION SELECT person FROM signing_keys
            WHERE person IN {{persons}} AND +program = ?1 AND revoked_index IS NULL
         UNION SELECT person FROM invitations WHERE person IN {{persons}} AND program = ?1
            AND used_by IS NULL AND expires_at > {at} AND NOT ({IS_LAPSED})"
    );
    let rows = among(&sql, program, persons).fetch_all(connection).await?;
    rows.iter().map(|row| person_of(row.try_get(0)?)).collect()
}

async fn used_invitation(
    readers: &Pool,
    key: Thumbprint,
    holder: Option<Uuid>,
) -> Result<Option<UsedInvitation>, StoreError> {
    const SELECT: &str = "SELECT inviter,
        (SELECT settled_at FROM outbox WHERE id = substr(code_digest, 1, 16) AND state = 'sent')
        FROM invitations WHERE used_by = ?";
    let mut row: Option<(Option<Vec<u8>>, Option<i64>)> = None;
    if let Some(person) = holder {
        let query = db::query_as(AssertSqlSafe(format!("{SELECT} AND person = ?")));
        let query = query.bind(key.0.0.to_vec()).bind(person.as_bytes().to_vec());
        row = query.fetch_optional(readers).await?;
    }
    // Erasing a person unlinks their invitations.
    if row.is_none() {
        row = db::query_as(SELECT).bind(key.0.0.to_vec()).fetch_optional(readers).await?;
    }
    let Some((inviter, emailed_at)) = row else { return Ok(None) };
    let inviter = inviter.map(|bytes| thumbprint_of(&bytes)).transpose()?;
    Ok(Some(UsedInvitation { inviter, emailed_at }))
}

async fn invite_all(
    writer: &Pool,
    program: &str,
    invitations: &[(Invitation, Option<NewMessage>)],
    keep_open_at: Option<i64>,
) -> Result<Vec<Uuid>, StoreError> {
    const REPLACED: &str = "FROM invitations
        WHERE person IN {persons} AND program = ?1 AND used_by IS NULL AND inviter IS NOT NULL";
    let mut persons: Vec<Uuid> = invitations.iter().filter_map(|(it, _)| it.person).collect();
    if persons.is_empty() {
        return Ok(Vec::new());
    }
    let mut transaction = writer.begin().await?;
    let skipped = not_invitable(&mut transaction, program, &persons, keep_open_at).await?;
    persons.retain(|person| !skipped.contains(person));
    if persons.is_empty() {
        return Ok(skipped);
    }
    let unsent = format!("{DISCARD_MAIL} IN (SELECT substr(code_digest, 1, 16) {REPLACED})");
    among(&unsent, program, &persons).execute(&mut *transaction).await?;
    among(&format!("DELETE {REPLACED}"), program, &persons).execute(&mut *transaction).await?;

    let sql = format!(
        "INSERT INTO invitations (code_digest, roles, program, expires_at, inviter, person) VALUES {}",
        placeholders(6, persons.len())
    );
    let (mut insert, mut messages) = (db::query(AssertSqlSafe(sql)).persistent(false), Vec::new());
    for (invitation, message) in invitations {
        let Some(person) = invitation.person.filter(|it| !skipped.contains(it)) else { continue };
        insert = insert
            .bind(invitation.code_digest.as_bytes().as_slice())
            .bind(invitation.roles.to_words())
            .bind(program)
            .bind(invitation.expires_at)
            .bind(invitation.inviter.map(|key| key.0.0.to_vec()))
            .bind(person.as_bytes().as_slice());
        messages.extend(message.clone());
    }
    insert.execute(&mut *transaction).await?;
    outbox::insert(&mut transaction, LeafIndex(0), &messages).await?;
    transaction.commit().await?;
    Ok(skipped)
}

/// This and [`backlog`] need every row, which a scan reads faster than any index.
async fn stages(readers: &Pool, program: &str) -> Result<Vec<(Thumbprint, Stages)>, StoreError> {
    let sql = format!(
        "SELECT owner, count(*), count(review_index), sum(iif(cleared <> 0 OR released = 1, 1, 0)), sum(released)
         FROM (SELECT +owner AS owner, review_index, cleared, iif({IS_RELEASED}, 1, 0) AS released
            FROM submissions WHERE +program = ? AND attested = 127) AS complete
         GROUP BY owner"
    );
    type Row = (Vec<u8>, u32, u32, u32, u32);
    let rows: Vec<Row> = db::query_as(AssertSqlSafe(sql)).bind(program).fetch_all(readers).await?;
    let mut stages = Vec::with_capacity(rows.len());
    for (owner, submitted, reviewed, cleared, released) in rows {
        stages.push((thumbprint_of(&owner)?, Stages { submitted, reviewed, cleared, released }));
    }
    Ok(stages)
}

async fn backlog(
    readers: &Pool,
    program: &str,
    idle_since: i64,
) -> Result<Vec<Backlog>, StoreError> {
    const SIZE_THEN: &str =
        "SELECT size FROM batches WHERE committed_at <= ? ORDER BY size DESC LIMIT 1";
    let then = db::query_scalar(SIZE_THEN).bind(idle_since.saturating_mul(1000));
    let then: Option<i64> = then.fetch_optional(readers).await?;
    let sql = format!(
        "SELECT {STATE}, count(*), sum(iif(said_index < ?2, 1, 0)) FROM submissions
         WHERE +program = ?1 AND (cleared = 0 OR NOT {IS_RELEASED}) GROUP BY 1"
    );
    let query = db::query_as(AssertSqlSafe(sql)).bind(program).bind(then.unwrap_or(0));
    let rows: Vec<(String, u32, u32)> = query.fetch_all(readers).await?;
    Ok(rows.into_iter().map(|(state, count, idle)| Backlog { state, count, idle }).collect())
}

impl Directory for SqlLedger {
    fn profiles_among<'a>(&'a self, persons: &'a [Uuid]) -> Answer<'a, Vec<SealedPerson>> {
        async move {
            let sql = format!(
                "SELECT id, profile FROM persons WHERE profile IS NOT NULL AND id IN {}",
                placeholders(persons.len(), 1)
            );
            let query = persons.iter().fold(db::query_as(AssertSqlSafe(sql)), |query, id| {
                query.bind(id.as_bytes().as_slice())
            });
            let rows: Vec<(Vec<u8>, Vec<u8>)> = query.fetch_all(&self.readers).await?;
            rows.into_iter()
                .map(|(id, profile)| {
                    Ok(SealedPerson { id: person_of(&id)?, profile, external_id: None })
                })
                .collect()
        }
        .boxed()
    }

    fn owners_among<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Thumbprint>> {
        async move {
            let sql = format!(
                "SELECT DISTINCT owner FROM submissions WHERE id IN {}",
                placeholders(submissions.len(), 1)
            );
            let query =
                submissions.iter().fold(db::query_scalar(AssertSqlSafe(sql)), |query, id| {
                    query.bind(id.as_bytes().as_slice())
                });
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|it| thumbprint_of(it)).collect()
        }
        .boxed()
    }

    fn keys<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<ListedKey>> {
        keys(&self.readers, program).boxed()
    }

    fn unused_invitations<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<UnusedInvitation>> {
        unused_invitations(&self.readers, program).boxed()
    }

    fn used_invitation(
        &self,
        key: Thumbprint,
        holder: Option<Uuid>,
    ) -> Answer<'_, Option<UsedInvitation>> {
        used_invitation(&self.readers, key, holder).boxed()
    }

    fn persons<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<SealedPerson>> {
        persons(&self.readers, program).boxed()
    }

    fn persons_at<'a>(&'a self, aliases: &'a [Hash]) -> Answer<'a, Vec<(Hash, Uuid)>> {
        persons_at(&self.readers, aliases).boxed()
    }

    fn add_claims<'a>(&'a self, claims: &'a [Claim]) -> Answer<'a, ()> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for claim in claims {
                insert_claim(claim).execute(&mut *transaction).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn add_persons<'a>(&'a self, persons: &'a [PersonRecord]) -> Answer<'a, ()> {
        add_persons(&self.writer, persons).boxed()
    }

    fn set_external_ids<'a>(&'a self, ids: &'a [(Uuid, Vec<u8>)]) -> Answer<'a, ()> {
        const SQL: &str = "UPDATE persons SET external_id = ? WHERE id = ? AND address IS NOT NULL";
        async move {
            let mut transaction = self.writer.begin().await?;
            for (person, sealed) in ids {
                let query = db::query(SQL).bind(sealed).bind(person.as_bytes().as_slice());
                query.execute(&mut *transaction).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn invite_all<'a>(
        &'a self,
        program: &'a str,
        invitations: &'a [(Invitation, Option<NewMessage>)],
        keep_open_at: Option<i64>,
    ) -> Answer<'a, Vec<Uuid>> {
        invite_all(&self.writer, program, invitations, keep_open_at).boxed()
    }

    fn stages<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<(Thumbprint, Stages)>> {
        stages(&self.readers, program).boxed()
    }

    fn backlog<'a>(&'a self, program: &'a str, idle_since: i64) -> Answer<'a, Vec<Backlog>> {
        backlog(&self.readers, program, idle_since).boxed()
    }
}
