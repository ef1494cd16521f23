//! A program's staff and progress, in numbers: nothing here names a person or a submission.

use std::collections::HashMap;

use attestry_proof::key::Thumbprint;
use attestry_store::{
    identity::directory::{Backlog, Stages},
    ledger::{KeyRecord, Role},
};

use super::{
    IdentityService,
    directory::{Person, Standing},
};
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

/// Days without progress after which something counts as stuck.
pub const STUCK_AFTER_DAYS: i64 = 3;

/// A program's staff and progress. People count only if the service knows who they are.
#[derive(Clone, Debug, Default)]
pub struct Progress {
    /// Administrators with a valid key, named or not.
    pub administrators: u32,
    /// Legal officers with a valid key.
    pub officers: u32,
    /// Reviewers with a valid key.
    pub reviewers: u32,
    /// Contractors who are invited or have enrolled.
    pub invited: u32,
    /// Contractors who have enrolled.
    pub enrolled: u32,
    /// Contractors with a submission at each stage.
    pub contractors: Stages,
    /// Submissions at each stage.
    pub submissions: Stages,
    /// People whose invitation has expired.
    pub expired: u32,
    /// People whose invitation could not be delivered.
    pub undelivered: u32,
    /// Enrolled contractors without a submission.
    pub without_submission: u32,
    /// Those of them who are stuck.
    pub long_without_submission: u32,
    /// Submissions by status.
    pub backlog: Vec<Backlog>,
}

fn add(total: &mut Stages, more: Stages, most: u32) {
    total.submitted += more.submitted.min(most);
    total.reviewed += more.reviewed.min(most);
    total.cleared += more.cleared.min(most);
    total.released += more.released.min(most);
}

impl Progress {
    fn count(&mut self, person: &Person, stages: &HashMap<Thumbprint, Stages>, idle_since: i64) {
        let is_member = person.standing == Standing::Member;
        self.officers += u32::from(is_member && person.roles.contains(Role::Legal));
        self.reviewers += u32::from(is_member && person.roles.contains(Role::Reviewer));
        self.expired += u32::from(person.standing == Standing::Expired);
        self.undelivered += u32::from(person.standing == Standing::Undelivered);
        if !person.is_contractor() {
            return;
        }
        let mut own = Stages::default();
        for stages in person.keys.iter().filter_map(|key| stages.get(key)) {
            add(&mut own, *stages, u32::MAX);
        }
        add(&mut self.contractors, own, 1);
        self.invited += 1;
        self.enrolled += u32::from(!person.keys.is_empty());
        if is_member && own.submitted == 0 {
            self.without_submission += 1;
            self.long_without_submission +=
                u32::from(person.enrolled_at.is_some_and(|at| at <= idle_since));
        }
    }
}

impl IdentityService {
    /// The progress of a program, for those who may invite to it. It decrypts nothing.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn progress(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<Progress, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(program))?;
        self.require_program(program).await?;
        let directory = self.kernel.ledger.directory();
        let idle_since = self.kernel.now() - STUCK_AFTER_DAYS * 24 * 3600;
        let (stages, backlog) = futures_util::future::try_join(
            directory.stages(program),
            directory.backlog(program, idle_since),
        )
        .await?;
        let stages: HashMap<Thumbprint, Stages> = stages.into_iter().collect();
        let mut progress = Progress { backlog, ..Progress::default() };
        for of_key in stages.values() {
            add(&mut progress.submissions, *of_key, u32::MAX);
        }
        for person in self.standings(program).await?.values() {
            progress.count(person, &stages, idle_since);
        }
        for key in directory.keys(program).await? {
            progress.administrators +=
                u32::from(!key.is_revoked && key.roles.contains(Role::Admin));
        }
        Ok(progress)
    }
}
