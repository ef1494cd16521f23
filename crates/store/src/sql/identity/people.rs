//! Programs, persons and the keys they hold.

use std::ops::Range;

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use attestry_vocabulary::{ResidualRisk, State};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use crate::{
    db::{self, Connection, Pool},
    identity::people::{
        ApprovalRecord, People, PersonRecord, PolicyRecord, ProgramRecord, WorkFilter,
    },
    ledger::{KeyRecord, StoreError, SubmissionRecord},
    legal::MattersOn,
    sql::{
        ledger::SqlLedger,
        legal::facts::count_matters,
        read::{self, corrupt, index_of, number},
    },
};

type ProgramRow = (String, Vec<u8>, String, String, Option<Vec<u8>>, i64, Option<u32>);
const PROGRAM_COLUMNS: &str =
    "name, id, clearance_policy, allowed_risk, profile, opened_at, retention_days";

fn program_of(
    (name, id, clearance_policy, allowed_risk, profile, opened_at, retention_days): ProgramRow,
) -> Result<ProgramRecord, StoreError> {
    Ok(ProgramRecord {
        id: Uuid::from_slice(&id).map_err(|_| corrupt("program", 0))?,
        allowed_risk: ResidualRisk::parse(&allowed_risk).ok_or_else(|| corrupt("risk", 0))?,
        name,
        clearance_policy,
        retention_days,
        profile,
        opened_at,
    })
}

async fn program(
    connection: &mut Connection,
    name: &str,
) -> Result<Option<ProgramRecord>, StoreError> {
    let sql = format!("SELECT {PROGRAM_COLUMNS} FROM programs WHERE name = ?");
    let row: Option<ProgramRow> =
        db::query_as(sqlx::AssertSqlSafe(sql)).bind(name).fetch_optional(connection).await?;
    row.map(program_of).transpose()
}

async fn programs(
    connection: &mut Connection,
    after: &str,
    limit: u32,
) -> Result<Vec<ProgramRecord>, StoreError> {
    let sql =
        format!("SELECT {PROGRAM_COLUMNS} FROM programs WHERE name > ? ORDER BY name LIMIT ?");
    let rows: Vec<ProgramRow> = db::query_as(sqlx::AssertSqlSafe(sql))
        .bind(after)
        .bind(limit)
        .fetch_all(connection)
        .await?;
    rows.into_iter().map(program_of).collect()
}

async fn open_program(writer: &Pool, program: &ProgramRecord) -> Result<bool, StoreError> {
    let done = db::query(
        "INSERT INTO programs (name, id, clearance_policy, allowed_risk, profile, opened_at)
         VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
    )
    .bind(&program.name)
    .bind(program.id.as_bytes().as_slice())
    .bind(&program.clearance_policy)
    .bind(program.allowed_risk.as_str())
    .bind(&program.profile)
    .bind(program.opened_at)
    .execute(writer)
    .await?;
    Ok(done.rows_affected() == 1)
}

async fn person(connection: &mut Connection, id: Uuid) -> Result<Option<PersonRecord>, StoreError> {
    type Row = (Option<Vec<u8>>, Option<Vec<u8>>);
    let row: Option<Row> = db::query_as("SELECT address, profile FROM persons WHERE id = ?")
        .bind(id.as_bytes().as_slice())
        .fetch_optional(connection)
        .await?;
    let Some((Some(address), profile)) = row else { return Ok(None) };
    let address = Hash::from_slice(&address).ok_or_else(|| corrupt("person", 0))?;
    Ok(Some(PersonRecord { id, address, profile }))
}

async fn add_person(writer: &Pool, person: &PersonRecord) -> Result<Uuid, StoreError> {
    let mut transaction = writer.begin().await?;
    db::query("INSERT INTO persons (id, address, profile) VALUES (?, ?, ?) ON CONFLICT DO NOTHING")
        .bind(person.id.as_bytes().as_slice())
        .bind(person.address.as_bytes().as_slice())
        .bind(&person.profile)
        .execute(&mut *transaction)
        .await?;
    let id: Vec<u8> = db::query_scalar("SELECT id FROM persons WHERE address = ?")
        .bind(person.address.as_bytes().as_slice())
        .fetch_one(&mut *transaction)
        .await?;
    transaction.commit().await?;
    Uuid::from_slice(&id).map_err(|_| corrupt("person", 0))
}

async fn add_profile(writer: &Pool, id: Uuid, profile: &[u8]) -> Result<(), StoreError> {
    let id = id.as_bytes().as_slice();
    let mut transaction = writer.begin().await?;
    db::query(
        "UPDATE persons SET profile = ? WHERE id = ? AND profile IS NULL AND address IS NOT NULL",
    )
    .bind(profile)
    .bind(id)
    .execute(&mut *transaction)
    .await?;
    db::query(
        "WITH theirs AS (SELECT thumbprint FROM signing_keys WHERE person = ?)
         UPDATE submissions SET decision_due = 1
         WHERE withdrawn = 0 AND ordered_index IS NULL AND review_accepted = 1
             AND review_index > attested_index AND (owner IN (SELECT thumbprint FROM theirs) OR reviewer IN (SELECT thumbprint FROM theirs))",
    )
    .bind(id)
    .execute(&mut *transaction)
    .await?;
    Ok(transaction.commit().await?)
}

async fn forget_person(writer: &Pool, id: Uuid) -> Result<(), StoreError> {
    let mut transaction = writer.begin().await?;
    for sql in [
        "UPDATE persons SET address = NULL, profile = NULL, external_id = NULL WHERE id = ?",
        "UPDATE address_claims SET sealed = NULL WHERE person = ?",
        "UPDATE signing_keys SET person = NULL, version = version + 1 WHERE person = ?",
        "DELETE FROM invitations WHERE person = ?1 AND used_by IS NULL",
        "UPDATE invitations SET person = NULL WHERE person = ?",
        "DELETE FROM approval_requests WHERE person = ?",
    ] {
        db::query(sql).bind(id.as_bytes().as_slice()).execute(&mut *transaction).await?;
    }
    Ok(transaction.commit().await?)
}

async fn approvals(
    connection: &mut Connection,
    lost: Thumbprint,
) -> Result<Vec<ApprovalRecord>, StoreError> {
    let rows: Vec<(i64, Vec<u8>, Vec<u8>)> = db::query_as(
        "SELECT leaf_index, replacement, officer FROM key_approvals WHERE lost = ? ORDER BY leaf_index",
    )
    .bind(lost.0.as_bytes().as_slice())
    .fetch_all(connection)
    .await?;
    rows.into_iter()
        .map(|(index, replacement, officer)| {
            let index = index_of(index)?;
            let key = |bytes: &[u8]| {
                Hash::from_slice(bytes).map(Thumbprint).ok_or_else(|| corrupt("approval", index.0))
            };
            Ok(ApprovalRecord { index, replacement: key(&replacement)?, officer: key(&officer)? })
        })
        .collect()
}

async fn keep_policy_files(writer: &Pool, files: &[(Hash, &[u8])]) -> Result<(), StoreError> {
    let mut transaction = writer.begin().await?;
    for (sha256, bytes) in files {
        db::query("INSERT INTO policy_files (sha256, bytes) VALUES (?, ?) ON CONFLICT DO NOTHING")
            .bind(sha256.as_bytes().as_slice())
            .bind(*bytes)
            .execute(&mut *transaction)
            .await?;
    }
    Ok(transaction.commit().await?)
}

async fn policies(
    connection: &mut Connection,
    limit: u32,
) -> Result<Vec<PolicyRecord>, StoreError> {
    let rows: Vec<(i64, Vec<u8>, i64)> = db::query_as(
        "SELECT leaf_index, digest, version FROM policy_versions ORDER BY version DESC LIMIT ?",
    )
    .bind(limit)
    .fetch_all(connection)
    .await?;
    rows.into_iter()
        .map(|(index, digest, version)| {
            let index = index_of(index)?;
            let bad = || corrupt("policy version", index.0);
            Ok(PolicyRecord {
                index,
                digest: Hash::from_slice(&digest).ok_or_else(bad)?,
                version: u64::try_from(version).map_err(|_| bad())?,
            })
        })
        .collect()
}

impl SqlLedger {
    async fn policy_file_bytes(&self, sha256: Hash) -> Result<Option<Vec<u8>>, StoreError> {
        let query = db::query_scalar("SELECT bytes FROM policy_files WHERE sha256 = ?");
        Ok(query.bind(sha256.0.to_vec()).fetch_optional(&self.readers).await?)
    }
}

impl People for SqlLedger {
    fn program<'a>(
        &'a self,
        name: &'a str,
    ) -> BoxFuture<'a, Result<Option<ProgramRecord>, StoreError>> {
        async move { program(&mut *self.readers.acquire().await?, name).await }.boxed()
    }

    fn programs<'a>(
        &'a self,
        after: &'a str,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ProgramRecord>, StoreError>> {
        async move { programs(&mut *self.readers.acquire().await?, after, limit).await }.boxed()
    }

    fn open_program<'a>(
        &'a self,
        program: &'a ProgramRecord,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        open_program(&self.writer, program).boxed()
    }

    fn allows_originals<'a>(&'a self, program: &'a str) -> BoxFuture<'a, Result<bool, StoreError>> {
        let query = db::query("SELECT name FROM programs WHERE name = ? AND allows_originals = 0");
        let query = query.bind(program);
        async move { Ok(query.fetch_optional(&self.readers).await?.is_none()) }.boxed()
    }

    fn set_allows_originals<'a>(
        &'a self,
        program: &'a str,
        allowed: bool,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        let query = db::query("UPDATE programs SET allows_originals = ? WHERE name = ?");
        let query = query.bind(allowed).bind(program);
        async move { Ok(query.execute(&self.writer).await?.rows_affected() == 1) }.boxed()
    }

    fn set_program_profile<'a>(
        &'a self,
        program: &'a str,
        profile: &'a [u8],
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        let query = db::query("UPDATE programs SET profile = ? WHERE name = ?");
        let query = query.bind(profile).bind(program);
        async move { Ok(query.execute(&self.writer).await?.rows_affected() == 1) }.boxed()
    }

    fn count_submissions<'a>(
        &'a self,
        program: &'a str,
        state: Option<State>,
        opened: Range<LeafIndex>,
    ) -> BoxFuture<'a, Result<(u32, Option<LeafIndex>), StoreError>> {
        async move {
            let sql = crate::sql::clearance::standing::counted(state.is_none());
            let query = db::query_as(sqlx::AssertSqlSafe(sql)).bind(program);
            let query = query.bind(number(opened.start.0)).bind(number(opened.end.0));
            let query = state.into_iter().fold(query, |query, state| query.bind(state.as_str()));
            let (count, oldest): (u32, Option<i64>) = query.fetch_one(&self.readers).await?;
            Ok((count, oldest.map(|index| LeafIndex(index.unsigned_abs()))))
        }
        .boxed()
    }

    fn person(&self, id: Uuid) -> BoxFuture<'_, Result<Option<PersonRecord>, StoreError>> {
        async move { person(&mut *self.readers.acquire().await?, id).await }.boxed()
    }

    fn person_by_address(&self, address: Hash) -> BoxFuture<'_, Result<Option<Uuid>, StoreError>> {
        async move {
            // Further addresses of a person, such as those in other programs, are kept with their identities.
            let query = db::query_scalar(
                "SELECT id FROM persons WHERE address = ?1
                 UNION ALL SELECT person FROM identities WHERE fingerprint = ?1",
            );
            let id: Option<Vec<u8>> =
                query.bind(address.0.to_vec()).fetch_optional(&self.readers).await?;
            id.map(|id| Uuid::from_slice(&id).map_err(|_| corrupt("person", 0))).transpose()
        }
        .boxed()
    }

    fn add_person<'a>(
        &'a self,
        person: &'a PersonRecord,
    ) -> BoxFuture<'a, Result<Uuid, StoreError>> {
        add_person(&self.writer, person).boxed()
    }

    fn add_profile<'a>(
        &'a self,
        person: Uuid,
        profile: &'a [u8],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        add_profile(&self.writer, person, profile).boxed()
    }

    fn holder(&self, key: Thumbprint) -> BoxFuture<'_, Result<Option<Uuid>, StoreError>> {
        async move {
            let query = db::query_scalar(
                "SELECT person FROM signing_keys WHERE thumbprint = ? AND person IS NOT NULL",
            );
            let id: Option<Vec<u8>> =
                query.bind(key.0.0.to_vec()).fetch_optional(&self.readers).await?;
            id.map(|id| Uuid::from_slice(&id).map_err(|_| corrupt("person", 0))).transpose()
        }
        .boxed()
    }

    fn forget_person(&self, id: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        forget_person(&self.writer, id).boxed()
    }

    fn keys_in<'a>(
        &'a self,
        program: &'a str,
        from: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<KeyRecord>, StoreError>> {
        async move { read::keys_in(&mut *self.readers.acquire().await?, program, from, limit).await }
            .boxed()
    }

    fn keys_of(&self, person: Uuid) -> BoxFuture<'_, Result<Vec<KeyRecord>, StoreError>> {
        async move { read::keys_of(&mut *self.readers.acquire().await?, person).await }.boxed()
    }

    fn approvals(
        &self,
        lost: Thumbprint,
    ) -> BoxFuture<'_, Result<Vec<ApprovalRecord>, StoreError>> {
        async move { approvals(&mut *self.readers.acquire().await?, lost).await }.boxed()
    }

    fn submissions_in<'a>(
        &'a self,
        program: &'a str,
        filter: WorkFilter,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<SubmissionRecord>, StoreError>> {
        async move {
            let connection = &mut *self.readers.acquire().await?;
            read::submissions_in(connection, program, filter, number(before.0), limit).await
        }
        .boxed()
    }

    fn submissions_at<'a>(
        &'a self,
        program: &'a str,
        state: Option<State>,
        opened: Range<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<SubmissionRecord>, StoreError>> {
        async move {
            let connection = &mut *self.readers.acquire().await?;
            read::submissions_at(connection, program, state, opened, limit).await
        }
        .boxed()
    }

    fn submissions_among<'a>(
        &'a self,
        ids: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<SubmissionRecord>, StoreError>> {
        async move {
            crate::sql::clearance::standing::submissions_among(
                &mut *self.readers.acquire().await?,
                ids,
            )
            .await
        }
        .boxed()
    }

    fn submissions_due(
        &self,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SubmissionRecord>, StoreError>> {
        async move { read::submissions_due(&mut *self.readers.acquire().await?, limit).await }
            .boxed()
    }

    fn submissions_undecided(&self, limit: u32) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        async move {
            let query = db::query_scalar(
                "SELECT id FROM submissions WHERE decision_due = 1 ORDER BY opened_index LIMIT ?",
            );
            let ids: Vec<Vec<u8>> = query.bind(limit).fetch_all(&self.readers).await?;
            let id_of = |id: &Vec<u8>| Uuid::from_slice(id).map_err(|_| corrupt("submission", 0));
            ids.iter().map(id_of).collect()
        }
        .boxed()
    }

    fn is_undecided(&self, submission: Uuid) -> BoxFuture<'_, Result<bool, StoreError>> {
        async move {
            let sql = "SELECT EXISTS (SELECT 1 FROM submissions WHERE id = ? AND decision_due = 1)";
            let id = submission.as_bytes().to_vec();
            Ok(db::query_scalar(sql).bind(id).fetch_one(&self.readers).await?)
        }
        .boxed()
    }

    fn submissions_unscanned(
        &self,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SubmissionRecord>, StoreError>> {
        async move { read::submissions_unscanned(&mut *self.readers.acquire().await?, limit).await }
            .boxed()
    }

    fn note_decided(
        &self,
        (submission, said, scan): (Uuid, LeafIndex, Option<LeafIndex>),
        matters: MattersOn,
        policy_version: u64,
    ) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            let [holds, cases] = count_matters();
            let sql = format!(
                "UPDATE submissions SET decision_due = 0 WHERE id = ? AND said_index = ?
                 AND scan_index IS NOT DISTINCT FROM ? AND (SELECT max(version) FROM policy_versions) = ?
                 AND {holds} = ? AND {cases} = ?"
            );
            db::query(sqlx::AssertSqlSafe(sql))
                .bind(submission.as_bytes().as_slice())
                .bind(number(said.0))
                .bind(scan.map(|at| number(at.0)))
                .bind(number(policy_version))
                .bind(matters.holds)
                .bind(matters.open_cases).update(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }

    fn keep_policy_files<'a>(
        &'a self,
        files: &'a [(Hash, &'a [u8])],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        keep_policy_files(&self.writer, files).boxed()
    }

    fn policy_file(&self, sha256: Hash) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        self.policy_file_bytes(sha256).boxed()
    }

    fn policies(&self, limit: u32) -> BoxFuture<'_, Result<Vec<PolicyRecord>, StoreError>> {
        async move { policies(&mut *self.readers.acquire().await?, limit).await }.boxed()
    }
}
