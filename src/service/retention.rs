//! Retention: how long a program keeps content, and what is done when that time is over: officers are
//! asked, in a case like any other. Nothing is destroyed by the time alone.

use attestry_proof::{
    cose::Subject,
    payload::{
        Payload, Record,
        fields::{KeyId, Salt, SubmissionId},
        retention::{MAX_RETENTION_DAYS, Retention},
    },
};
use uuid::Uuid;

use super::{
    Service, ServiceError,
    authorize::{Action, Thing},
    enroll::program_name,
    genesis::timestamp,
};
use crate::store::{
    ledger::{Effect, KeyRecord},
    people::ProgramRecord,
    retention::{DueProgram, KeptSubmission},
};

/// Most submissions of one case: officers decide about all of them together.
pub const CASE_SUBMISSIONS_MAX: u32 = 10_000;
/// Time from one look for what is due in a program to the next: one case a day has what came due since.
pub const LOOK_EVERY_S: i64 = DAY_S;
/// How far ahead officers see what comes due, in days.
pub const AHEAD_DAYS: i64 = 30;
/// Programs in one question.
const PAGE: u32 = 100;
const DAY_S: i64 = 24 * 3_600;

/// What a program need not keep much longer.
#[derive(Clone, Debug)]
pub struct RetentionTold {
    /// The program.
    pub program: ProgramRecord,
    /// What comes due until then, Unix seconds; nothing does if the program has no time.
    pub until: i64,
    /// Submissions with the time at which each comes due, Unix seconds, the oldest first.
    pub due: Vec<(KeptSubmission, i64)>,
}

impl Service {
    /// Sets for how many days a program keeps content, and logs who did; `None` for no time.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::Malformed`] if the days are
    /// none or too many, or a failing store, vault or log.
    pub async fn set_retention(
        &self,
        caller: &KeyRecord,
        program: &str,
        days: Option<u32>,
    ) -> Result<ProgramRecord, ServiceError> {
        self.authorize(Some(caller), Action::SetRetention, Thing::Program(program))?;
        require_days(days)?;
        let record = self.program(program).await?;
        let now = self.clock.now();
        let body = Retention {
            subject: SubmissionId(record.id),
            program: program_name(program)?,
            days,
            by: KeyId(caller.key.thumbprint()),
            set_at: timestamp(now)?,
        };
        let payload = Payload::from(Record::new(Salt(self.random()), body)?);
        let program = program.to_owned();
        let effect = Effect::SetRetention { program, days, at: now.timestamp() };
        let about = Subject::Submission(record.id);
        self.state_sealed(about, &payload, (vec![], vec![effect])).await?;
        Ok(ProgramRecord { retention_days: days, ..record })
    }

    /// What comes due in a program within the next days, the oldest first: a page after `after`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    pub async fn coming_due(
        &self,
        caller: &KeyRecord,
        program: &str,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<RetentionTold, ServiceError> {
        self.authorize(Some(caller), Action::ReadRetention, Thing::Program(program))?;
        let record = self.program(program).await?;
        let until = self.now() + AHEAD_DAYS * DAY_S;
        let Some(kept_s) = record.retention_days.map(seconds) else {
            return Ok(RetentionTold { program: record, until, due: Vec::new() });
        };
        let kept = self.ledger.retention().kept(program, until - kept_s, after, limit).await?;
        let due = kept.into_iter().map(|it| (it, it.from + kept_s)).collect();
        Ok(RetentionTold { program: record, until, due })
    }

    /// Asks officers about what need not be kept any more, in programs where it is time to look; the
    /// service calls this every second.
    ///
    /// # Errors
    /// A failing store. What cannot be done for one program keeps no other waiting.
    pub async fn open_retention_cases(&self) -> Result<(), ServiceError> {
        for program in self.ledger.retention().programs_due(self.now(), PAGE).await? {
            if let Err(error) = self.open_cases_in(&program).await {
                tracing::warn!(program = program.name, %error, "the retention check failed; will retry");
            }
        }
        Ok(())
    }

    /// A crash in between opens no case twice: what one concerns is not found again.
    async fn open_cases_in(&self, program: &DueProgram) -> Result<(), ServiceError> {
        let (store, now) = (self.ledger.retention(), self.now());
        loop {
            let until = now - seconds(program.days);
            let due = store.over(&program.name, until, CASE_SUBMISSIONS_MAX).await?;
            if !due.is_empty() {
                let (count, case) = (due.len(), self.open_retention_case(program, due).await?);
                tracing::info!(program = program.name, %case, count, "submissions are due for disposal");
                if count == CASE_SUBMISSIONS_MAX as usize {
                    continue;
                }
            }
            return Ok(store.looked(program, now + LOOK_EVERY_S).await?);
        }
    }
}

/// Refuses no days, and too many.
pub(super) fn require_days(days: Option<u32>) -> Result<(), ServiceError> {
    if days.is_none_or(|days| (1..=MAX_RETENTION_DAYS).contains(&days)) {
        return Ok(());
    }
    let reason = format!("the retention period must be 1 to {MAX_RETENTION_DAYS} days, or unset");
    Err(ServiceError::Malformed { what: "retention", reason })
}

fn seconds(days: u32) -> i64 {
    i64::from(days) * DAY_S
}
