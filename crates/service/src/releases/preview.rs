//! What a release would contain, from the same query and filters as its creation. Administrators may not list
//! submissions, so it has only counts.

use std::collections::BTreeMap;

use attestry_lifecycle::Status;
use attestry_policy::words::State;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::Uuid;

pub use super::create::Fingerprint;
use super::{NewRelease, ReleasesService, contents::Occupation, create::Named};
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

const CANDIDATES_PER_PAGE: u32 = 256;
/// Most submissions whose attestations are decrypted to find the occupation. Further ones are counted without it.
pub const OCCUPATIONS_READ_MAX: u64 = 20_000;

/// Why a submission is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exclusion {
    /// It is cleared, but does not match the filters.
    Filtered,
    /// Attestations are missing.
    Incomplete,
    /// It awaits a review or a clearance decision.
    Pending,
    /// A reviewer asked for changes.
    SentBack,
    /// It was reviewed, and the policy does not clear it.
    NotCleared,
    /// It is cleared for other purposes only.
    OtherPurpose,
    /// A legal hold, a case or the exclusion of an organization concerns it. Only legal officers may know which.
    Restricted,
    /// It was withdrawn or erased.
    Removed,
}

/// Numbers of submissions.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// In the release.
    pub included: u64,
    /// Left out, by reason.
    pub excluded: BTreeMap<Exclusion, u64>,
}

impl Counts {
    fn add(&mut self, exclusion: Option<Exclusion>) {
        match exclusion {
            None => self.included += 1,
            Some(reason) => *self.excluded.entry(reason).or_default() += 1,
        }
    }

    /// Left out for any reason.
    #[must_use]
    pub fn left_out(&self) -> u64 {
        self.excluded.values().sum()
    }
}

/// A release that has not been created.
#[derive(Clone, Debug, Default)]
pub struct Preview {
    /// Its public name, with the filters.
    pub name: String,
    /// All submissions of the program.
    pub total: Counts,
    /// The same by occupation. That of restricted or removed work is not read.
    pub occupations: BTreeMap<Option<Occupation>, Counts>,
    /// How many consumers would be e-mailed.
    pub notified: usize,
    /// The members.
    pub fingerprint: Fingerprint,
}

impl ReleasesService {
    /// Previews a release, and changes nothing.
    #[boxed]
    pub async fn preview_release<'a>(
        &'a self,
        caller: &KeyRecord,
        program: &str,
        new: NewRelease<'a>,
    ) -> Result<Preview, ServiceError> {
        self.kernel.authorize(Some(caller), Action::CreateRelease, Thing::Program(program))?;
        let name = Named::of(program, new)?.name.to_string();
        let releases = self.kernel.ledger.releases();
        if releases.release(program, new.version).await?.is_some() {
            return Err(ServiceError::VersionTaken { version: new.version.to_owned() });
        }
        let store = self.kernel.ledger.overview();
        Box::pin(self.clearance.decide_pending(program)).await?;
        let notified = self.consumers_to_notify(program).await?.len();
        let (mut preview, mut after) = (Preview { name, notified, ..Preview::default() }, None);
        let excluded = self.clearance.excluded_work(program).await?;
        loop {
            let page = store.candidates(program, new.purpose, after, CANDIDATES_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(preview) };
            after = Some(last.opened);
            let mut unreleasable = Vec::new();
            for candidate in &page {
                match (&candidate.member, new.selection) {
                    (None, _) => unreleasable.push(candidate.submission),
                    (Some(member), _) if excluded.contains(&member.submission) => {
                        self.count(&mut preview, member.submission, Some(Exclusion::Restricted))
                            .await?;
                    }
                    (Some(member), Some(filters)) if !self.is_selected(filters, member).await? => {
                        self.count(&mut preview, member.submission, Some(Exclusion::Filtered))
                            .await?;
                    }
                    (Some(member), _) => {
                        preview.fingerprint.add(member);
                        self.count(&mut preview, member.submission, None).await?;
                    }
                }
            }
            for record in self.records_of(&unreleasable).await? {
                let reason = match self.exclusion(&record, new.purpose).await? {
                    Exclusion::NotCleared if excluded.contains(&record.id) => Exclusion::Restricted,
                    reason => reason,
                };
                self.count(&mut preview, record.id, Some(reason)).await?;
            }
        }
    }

    async fn count(
        &self,
        preview: &mut Preview,
        submission: Uuid,
        exclusion: Option<Exclusion>,
    ) -> Result<(), ServiceError> {
        let is_read = !matches!(exclusion, Some(Exclusion::Restricted | Exclusion::Removed))
            && preview.total.included + preview.total.left_out() < OCCUPATIONS_READ_MAX;
        let effort = if is_read { self.effort_of(submission).await? } else { None };
        preview.total.add(exclusion);
        preview
            .occupations
            .entry(effort.map(|(occupation, _)| occupation))
            .or_default()
            .add(exclusion);
        Ok(())
    }

    async fn exclusion(
        &self,
        record: &SubmissionRecord,
        purpose: Purpose,
    ) -> Result<Exclusion, ServiceError> {
        let Status::Is(state) = self.kernel.facts_of(record).await?.status() else {
            return Ok(if record.lifecycle().has_content() {
                Exclusion::Restricted
            } else {
                Exclusion::Removed
            });
        };
        Ok(match state {
            State::Erased | State::Withdrawn => Exclusion::Removed,
            State::Quarantined => Exclusion::Restricted,
            _ if record.lifecycle().is_suspended_by_hold() => Exclusion::Restricted,
            State::Received => Exclusion::Incomplete,
            State::SentBack => Exclusion::SentBack,
            State::Attested => Exclusion::Pending,
            _ if self.kernel.ledger.legal().matters_on(record.id).await?.open_cases > 0 => {
                Exclusion::Restricted
            }
            _ if self.kernel.ledger.people().is_undecided(record.id).await? => Exclusion::Pending,
            State::Cleared if record.cleared.contains(purpose) => Exclusion::Pending,
            State::Cleared => Exclusion::OtherPurpose,
            _ => Exclusion::NotCleared,
        })
    }
}
