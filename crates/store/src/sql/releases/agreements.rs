//! Agreements of programs, and who accepted them.

use std::collections::HashMap;

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use crate::{
    db::{self, Connection},
    ledger::{Candidate, Precondition, StoreError},
    releases::agreements::{AgreementChange, AgreementRecord, Agreements},
    sql::{
        ledger::SqlLedger,
        read::{corrupt, index_of, number},
    },
};

pub(in crate::sql) const NEWEST: &str = "SELECT leaf_index, version, sha256, text FROM agreements
     WHERE recipient IS NOT DISTINCT FROM ? AND program = ? ORDER BY version DESC LIMIT 1";
pub(in crate::sql) const VERSIONS: &str = "SELECT max(version) FROM agreements WHERE program = ?";
pub(in crate::sql) const ACCEPTED: &str = "SELECT min(leaf_index) FROM acceptances
     WHERE holder = ? AND program = ? AND version = ?";

/// The newest versions of the programs that a batch speaks about.
#[derive(Default)]
pub(in crate::sql) struct Facts {
    newest: HashMap<Uuid, u32>,
}

impl Facts {
    pub(in crate::sql) async fn load(
        connection: &mut Connection,
        candidates: &[Candidate],
    ) -> Result<Self, StoreError> {
        let mut facts = Self::default();
        for precondition in candidates.iter().flat_map(|candidate| &candidate.preconditions) {
            if let Precondition::Agreement { program, .. } = precondition
                && !facts.newest.contains_key(program)
            {
                facts.newest.insert(*program, versions(connection, *program).await?);
            }
        }
        Ok(facts)
    }

    pub(in crate::sql) fn holds(&self, program: Uuid, version: u32) -> bool {
        self.newest.get(&program) == Some(&version)
    }

    pub(in crate::sql) fn apply(&mut self, change: &AgreementChange) {
        if let AgreementChange::Set { program, version, .. } = change {
            self.newest.insert(*program, *version);
        }
    }
}

async fn versions(connection: &mut Connection, program: Uuid) -> Result<u32, StoreError> {
    let query = db::query_scalar(VERSIONS).bind(program.as_bytes().to_vec());
    let last: Option<u32> = query.fetch_one(connection).await?;
    Ok(last.unwrap_or(0))
}

/// A row of `agreements`: position, version, SHA-256, text.
type Row = (i64, i64, Option<Vec<u8>>, Option<Vec<u8>>);

async fn newest(
    connection: &mut Connection,
    program: Uuid,
    recipient: Option<Thumbprint>,
) -> Result<Option<AgreementRecord>, StoreError> {
    let recipient = recipient.map(|key| key.0.as_bytes().to_vec());
    let query = db::query_as(NEWEST).bind(recipient).bind(program.as_bytes().to_vec());
    let row: Option<Row> = query.fetch_optional(connection).await?;
    let Some((index, version, sha256, text)) = row else { return Ok(None) };
    let index = index_of(index)?;
    let bad = || corrupt("agreement", index.0);
    let sha256 = sha256.map(|bytes| Hash::from_slice(&bytes).ok_or_else(bad)).transpose()?;
    let version = u32::try_from(version).map_err(|_| bad())?;
    Ok(Some(AgreementRecord { index, version, text: sha256.zip(text) }))
}

pub(in crate::sql) async fn apply(
    connection: &mut Connection,
    index: LeafIndex,
    change: &AgreementChange,
) -> Result<(), StoreError> {
    match change {
        AgreementChange::Set { program, version, recipient, text } => {
            db::query(
                "INSERT INTO agreements (leaf_index, program, version, recipient, sha256, text)
                 VALUES (?, ?, ?, ?, ?, ?)",
            )
            .bind(number(index.0))
            .bind(program.as_bytes().as_slice())
            .bind(*version)
            .bind(recipient.as_ref().map(|key| key.0.as_bytes().as_slice()))
            .bind(text.as_ref().map(|(sha256, _)| sha256.as_bytes().as_slice()))
            .bind(text.as_ref().map(|(_, sealed)| sealed.as_slice()))
            .execute(connection)
            .await?;
        }
        AgreementChange::Accepted { program, version, holder } => {
            db::query(
                "INSERT INTO acceptances (leaf_index, program, version, holder) VALUES (?, ?, ?, ?)",
            )
            .bind(number(index.0))
            .bind(program.as_bytes().as_slice())
            .bind(*version)
            .bind(holder.0.as_bytes().as_slice())
            .execute(connection)
            .await?;
        }
    }
    Ok(())
}

impl Agreements for SqlLedger {
    fn versions(&self, program: Uuid) -> BoxFuture<'_, Result<u32, StoreError>> {
        async move { versions(&mut *self.readers.acquire().await?, program).await }.boxed()
    }

    fn agreement(
        &self,
        program: Uuid,
        recipient: Option<Thumbprint>,
    ) -> BoxFuture<'_, Result<Option<AgreementRecord>, StoreError>> {
        async move { newest(&mut *self.readers.acquire().await?, program, recipient).await }.boxed()
    }

    fn accepted(
        &self,
        program: Uuid,
        version: u32,
        holder: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>> {
        async move {
            let found: Option<i64> = db::query_scalar(ACCEPTED)
                .bind(holder.0.as_bytes().to_vec())
                .bind(program.as_bytes().to_vec())
                .bind(version)
                .fetch_one(&self.readers)
                .await?;
            found.map(index_of).transpose()
        }
        .boxed()
    }
}
