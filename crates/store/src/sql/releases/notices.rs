//! Routes of public notices, and leads of cases.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use crate::{
    db::{self, Pool},
    ledger::StoreError,
    legal::CaseRecord,
    notifications::outbox::{NewMessage, OutboxChange},
    releases::notices::{Alert, NoticeRoute, Notices},
    sql::{
        ledger::SqlLedger,
        legal::{CASE_COLUMNS, case_of},
        notifications::outbox,
        read::{corrupt, number},
    },
};

/// The conditions of these two are those of partial indexes.
const STAFF: &str = "SELECT thumbprint FROM signing_keys INDEXED BY signing_keys_of_staff
    WHERE revoked_index IS NULL AND (instr(roles, 'legal') OR instr(roles, 'admin')) ORDER BY enrolled_index";
const OPEN_NOTICES: &str =
    "cases INDEXED BY cases_noticed WHERE channel = 'notice' AND state <> 'closed'";

const NOTE_ALERT: &str = "INSERT INTO notice_alerts VALUES (?, ?, ?) ON CONFLICT DO NOTHING";

async fn route(
    writer: &Pool,
    route: &NoticeRoute,
    alerts: &[(Thumbprint, NewMessage)],
) -> Result<(), StoreError> {
    let case = route.case.as_bytes().as_slice();
    let mut transaction = writer.begin().await?;
    db::query("INSERT INTO notice_routes VALUES (?, ?, ?, ?, ?) ON CONFLICT (case_id) DO UPDATE SET
         step_index = excluded.step_index, staff = excluded.staff, program = excluded.program, is_handled = excluded.is_handled")
        .bind(case)
        .bind(number(route.step.0))
        .bind(route.staff.as_bytes().as_slice())
        .bind(route.program.as_deref())
        .bind(route.is_handled)
        .execute(&mut *transaction)
        .await?;
    for (key, message) in alerts {
        let noted = db::query(NOTE_ALERT)
            .bind(case)
            .bind(key.0.as_bytes().as_slice())
            .bind(message.occasion.as_str())
            .execute(&mut *transaction)
            .await?;
        if noted.rows_affected() == 1 {
            let queue = OutboxChange::Queue(Box::new(message.clone()));
            outbox::apply(&mut transaction, route.step, &queue).await?;
        }
    }
    Ok(transaction.commit().await?)
}

impl Notices for SqlLedger {
    fn staff(&self) -> BoxFuture<'_, Result<Vec<Thumbprint>, StoreError>> {
        async move {
            let rows: Vec<Vec<u8>> = db::query_scalar(STAFF).fetch_all(&self.readers).await?;
            let key = |row: &Vec<u8>| Hash::from_slice(row).ok_or_else(|| corrupt("thumbprint", 0));
            rows.iter().map(|row| key(row).map(Thumbprint)).collect()
        }
        .boxed()
    }

    fn referral_of(&self, case: Uuid) -> BoxFuture<'_, Result<Option<String>, StoreError>> {
        const SQL: &str =
            "SELECT program FROM notice_routes WHERE case_id = ? AND program IS NOT NULL";
        let query = db::query_scalar(SQL).bind(case.as_bytes().to_vec());
        async move { Ok(query.fetch_optional(&self.readers).await?) }.boxed()
    }

    fn programs_in_use(&self) -> BoxFuture<'_, Result<Vec<String>, StoreError>> {
        const SQL: &str = "SELECT name FROM programs
            WHERE EXISTS (SELECT 1 FROM submissions WHERE program = name) ORDER BY name LIMIT 2";
        async move { Ok(db::query_scalar(SQL).fetch_all(&self.readers).await?) }.boxed()
    }

    fn unrouted(
        &self,
        staff: Hash,
        after: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {CASE_COLUMNS} FROM {OPEN_NOTICES} AND opened_index > ?2 AND NOT EXISTS (
                     SELECT 1 FROM notice_routes WHERE case_id = cases.id AND staff = ?1
                     AND notice_routes.step_index = cases.step_index)
                 ORDER BY opened_index LIMIT ?3"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(staff.0.to_vec());
            let rows = query.bind(number(after.0)).bind(limit).fetch_all(&self.readers).await?;
            rows.iter().map(case_of).collect()
        }
        .boxed()
    }

    fn route<'a>(
        &'a self,
        routed: &'a NoticeRoute,
        alerts: &'a [(Thumbprint, NewMessage)],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        route(&self.writer, routed, alerts).boxed()
    }

    fn alerts(&self) -> BoxFuture<'_, Result<Vec<Alert>, StoreError>> {
        const SQL: &str = "SELECT case_id, key, occasion FROM cases INDEXED BY cases_by_state
            CROSS JOIN notice_alerts ON case_id = cases.id WHERE cases.state <> 'closed' AND cases.state > ''
            UNION SELECT notice_alerts.case_id, key, occasion FROM unanswered_cases
            CROSS JOIN notice_alerts ON notice_alerts.case_id = unanswered_cases.case_id";
        async move {
            let rows: Vec<(Vec<u8>, Vec<u8>, String)> =
                db::query_as(SQL).fetch_all(&self.readers).await?;
            let mut alerts = Vec::with_capacity(rows.len());
            for (case, key, occasion) in rows {
                let ids = Uuid::from_slice(&case).ok().zip(Hash::from_slice(&key));
                let (case, key) = ids.ok_or_else(|| corrupt("alert", 0))?;
                alerts.push((case, Thumbprint(key), occasion));
            }
            Ok(alerts)
        }
        .boxed()
    }

    fn note_alerts<'a>(
        &'a self,
        alerts: &'a [Alert],
        message: Option<NewMessage>,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for (case, key, occasion) in alerts {
                db::query(NOTE_ALERT)
                    .bind(case.as_bytes().as_slice())
                    .bind(key.0.as_bytes().as_slice())
                    .bind(occasion.as_str())
                    .execute(&mut *transaction)
                    .await?;
            }
            outbox::insert(&mut transaction, LeafIndex(0), message.as_slice()).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn routed_to<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<CaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {CASE_COLUMNS} FROM cases
                 WHERE id IN (SELECT case_id FROM notice_routes WHERE program = ?) AND opened_index < ?
                 ORDER BY opened_index DESC LIMIT ?"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(program);
            let rows = query.bind(number(before.0)).bind(limit).fetch_all(&self.readers).await?;
            rows.iter().map(case_of).collect()
        }
        .boxed()
    }

    fn unhandled<'a>(&'a self, program: Option<&'a str>) -> BoxFuture<'a, Result<u32, StoreError>> {
        async move {
            let sql = format!(
                "SELECT count(*) FROM {OPEN_NOTICES} AND EXISTS (
                     SELECT 1 FROM notice_routes WHERE case_id = cases.id AND is_handled = 0
                     AND (?1 IS NULL OR notice_routes.program = ?1))"
            );
            let query = db::query_scalar(sqlx::AssertSqlSafe(sql)).bind(program);
            Ok(query.fetch_one(&self.readers).await?)
        }
        .boxed()
    }

    fn add_leads<'a>(
        &'a self,
        case: Uuid,
        fingerprints: &'a [Hash],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for fingerprint in fingerprints {
                db::query("INSERT INTO case_leads VALUES (?, ?) ON CONFLICT DO NOTHING")
                    .bind(fingerprint.as_bytes().as_slice())
                    .bind(case.as_bytes().as_slice())
                    .execute(&mut *transaction)
                    .await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn is_lead(&self, fingerprint: Hash) -> BoxFuture<'_, Result<bool, StoreError>> {
        const SQL: &str = "SELECT EXISTS (SELECT 1 FROM case_leads CROSS JOIN cases ON id = case_id
            WHERE fingerprint = ? AND state <> 'closed')";
        let query = db::query_scalar(SQL).bind(fingerprint.0.to_vec());
        async move { Ok(query.fetch_one(&self.readers).await?) }.boxed()
    }
}
