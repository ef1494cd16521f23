//! Sign-ins through the identity provider.

use std::collections::BTreeMap;

use futures_util::FutureExt as _;
use uuid::Uuid;

use crate::{
    confidential::Answer,
    db,
    identity::sign_ins::{SignIn, SignIns},
    ledger::Roles,
    sql::{ledger::SqlLedger, read::corrupt},
};

impl SignIns for SqlLedger {
    fn record_sign_in<'a>(
        &'a self,
        person: Uuid,
        granted: &'a BTreeMap<String, Roles>,
        at: i64,
    ) -> Answer<'a, ()> {
        // The person may have been erased meanwhile.
        const INSERT: &str = "INSERT INTO provider_sign_ins (person, program, roles, signed_in_at)
            SELECT person, ?2, ?3, ?4 FROM identities WHERE person = ?1 LIMIT 1";
        async move {
            let person = person.as_bytes().as_slice();
            let mut transaction = self.writer.begin().await?;
            db::query("DELETE FROM provider_sign_ins WHERE person = ?")
                .bind(person)
                .execute(&mut *transaction)
                .await?;
            for (program, roles) in granted {
                let insert = db::query(INSERT)
                    .bind(person)
                    .bind(program.as_str())
                    .bind(roles.to_words())
                    .bind(at);
                insert.execute(&mut *transaction).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn last_sign_in<'a>(&'a self, person: Uuid, program: &'a str) -> Answer<'a, Option<SignIn>> {
        const SQL: &str =
            "SELECT roles, signed_in_at FROM provider_sign_ins WHERE person = ? AND program = ?";
        async move {
            let row: Option<(String, i64)> = db::query_as(SQL)
                .bind(person.as_bytes().as_slice())
                .bind(program)
                .fetch_optional(&self.readers)
                .await?;
            let Some((roles, at)) = row else { return Ok(None) };
            Ok(Some(SignIn {
                roles: Roles::from_words(&roles).ok_or_else(|| corrupt("sign-in", 0))?,
                at,
            }))
        }
        .boxed()
    }
}
