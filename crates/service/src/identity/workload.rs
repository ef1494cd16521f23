//! Counts and lists of a program's submissions, for the review queue and the dashboard. Nothing is decrypted.

use attestry_policy::words::State;
use attestry_proof::size::LeafIndex;
use attestry_store::ledger::{KeyRecord, SubmissionRecord};

use super::IdentityService;
use crate::{
    ServiceError, boxed,
    kernel::{
        arrivals::Search,
        authorize::{Action, Thing},
    },
};

const DAY_S: i64 = 24 * 3600;

/// The submissions that have a status.
#[derive(Clone, Copy, Debug)]
pub struct WorkCount {
    /// How many there are.
    pub count: u32,
    /// The entry that opened the oldest.
    pub oldest: Option<LeafIndex>,
}

/// The submissions that were opened on one day.
#[derive(Clone, Copy, Debug)]
pub struct DailyIntake {
    /// Midnight UTC, in Unix seconds.
    pub day: i64,
    /// How many.
    pub count: u32,
}

impl IdentityService {
    #[boxed]
    pub async fn work_count(
        &self,
        caller: &KeyRecord,
        status: Option<State>,
    ) -> Result<WorkCount, ServiceError> {
        let (program, always) = (caller.program.as_str(), LeafIndex(0)..LeafIndex(u64::MAX));
        self.kernel.authorize(Some(caller), Action::ListSubmissions, Thing::Program(program))?;
        let (count, oldest) =
            self.kernel.ledger.people().count_submissions(program, status, always).await?;
        Ok(WorkCount { count, oldest })
    }

    /// What [`Self::work_count`] counts, newest first.
    #[boxed]
    pub async fn work_by_status(
        &self,
        caller: &KeyRecord,
        status: Option<State>,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let (program, opened) = (caller.program.as_str(), LeafIndex(0)..before);
        self.kernel.authorize(Some(caller), Action::ListSubmissions, Thing::Program(program))?;
        Ok(self.kernel.ledger.people().submissions_at(program, status, opened, limit).await?)
    }

    /// The last `days` days, ending today, for those who may invite to the program.
    #[boxed]
    pub async fn daily_intake(
        &self,
        caller: &KeyRecord,
        program: &str,
        days: u32,
    ) -> Result<Vec<DailyIntake>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(program))?;
        let (size, today) = (self.kernel.log.head().size.0, self.kernel.now().div_euclid(DAY_S));
        let starts =
            (0..i64::from(days)).map(|ago| Search::new((today - ago) * DAY_S, size)).collect();
        let (people, mut end, mut intake) = (self.kernel.ledger.people(), size, Vec::new());
        for start in self.kernel.ended(starts).await? {
            let opened = LeafIndex(start.low)..LeafIndex(end);
            let (count, _) = people.count_submissions(program, None, opened).await?;
            intake.push(DailyIntake { day: start.moment, count });
            end = start.low;
        }
        intake.reverse();
        Ok(intake)
    }
}
