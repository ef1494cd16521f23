//! Retention: how long a program keeps content, and what is done when that time is over: officers are
//! asked, in a case like any other. Nothing is destroyed by the time alone.

use attestry_store::{
    identity::people::ProgramRecord,
    ledger::KeyRecord,
    legal::retention::{DueProgram, KeptSubmission},
};
use uuid::Uuid;

use super::LegalService;
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
    kernel::setback,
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

impl LegalService {
    /// What comes due in a program within the next days, the oldest first: a page after `after`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn coming_due(
        &self,
        caller: &KeyRecord,
        program: &str,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<RetentionTold, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ReadRetention, Thing::Program(program))?;
        let record = self.identity.program(program).await?;
        let until = self.kernel.now() + AHEAD_DAYS * DAY_S;
        let Some(kept_s) = record.retention_days.map(seconds) else {
            return Ok(RetentionTold { program: record, until, due: Vec::new() });
        };
        let kept =
            self.kernel.ledger.retention().kept(program, until - kept_s, after, limit).await?;
        let due = kept.into_iter().map(|it| (it, it.from + kept_s)).collect();
        Ok(RetentionTold { program: record, until, due })
    }

    /// Asks officers about what need not be kept any more, in programs where it is time to look; the
    /// service calls this every second.
    ///
    /// # Errors
    /// A failing store. What cannot be done for one program keeps no other waiting.
    #[boxed]
    pub async fn open_retention_cases(&self) -> Result<(), ServiceError> {
        if self.kernel.clock.has_jumped() {
            return Ok(());
        }
        for program in self.kernel.ledger.retention().programs_due(self.kernel.now(), PAGE).await? {
            if let Err(error) = self.open_cases_in(&program).await {
                setback::note(
                    format_args!("the retention check of {} failed", program.name),
                    &error,
                );
            }
        }
        Ok(())
    }

    /// A crash in between opens no case twice: what one concerns is not found again.
    async fn open_cases_in(&self, program: &DueProgram) -> Result<(), ServiceError> {
        let (store, now) = (self.kernel.ledger.retention(), self.kernel.now());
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

fn seconds(days: u32) -> i64 {
    i64::from(days) * DAY_S
}
