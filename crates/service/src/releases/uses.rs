//! What consumers say about releases that they have, and where a piece of work went: from a submission
//! to releases to runs, and back.

use attestry_platform::limits::USES_MAX;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        consumer::{MAX_NAMED, PurgeConfirmed, ReleaseReceived, Removed, Use, UsedMembers},
        fields::{Digest, SubmissionId},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    releases::{
        ReleaseRecord,
        uses::{ConsumerChange, ConsumerRecord, RunMark, UsesOf},
    },
};
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::{RELEASES_MAX, ReleaseTold, ReleasesService};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        judgement::Judgement,
        own_ids::own_id,
        read::no_submission,
    },
};

/// Whose key runs are found by: that of an id nobody has.
pub(crate) const RUNS: Uuid = own_id(*b"attestry-run-ids");

/// A use of a release.
#[derive(Clone, Debug)]
pub struct UseTold {
    /// Position of the statement.
    pub index: LeafIndex,
    /// The consumer's key now.
    pub by: Thumbprint,
    /// Which release.
    pub release: ReleaseRecord,
    /// What was said.
    pub said: Use,
}

impl UseTold {
    /// Whether it names a judge or an expert as a recipient, instead of a model that was run.
    pub(crate) fn names_grader(&self) -> bool {
        let Use { kind, run, model, .. } = &self.said;
        attestry_api::releases::uses::names_grader(kind.as_str(), run.as_str(), model.as_str())
    }
}

pub use attestry_drafting::uses::{NamedError, named_members};
#[doc(hidden)]
pub use attestry_drafting::uses::{PURPOSE_CLAUSE, check_date};

/// A release that lists a submission, and where it arrived.
#[derive(Clone, Debug)]
pub struct ReleaseOf {
    /// Which release.
    pub release: ReleaseRecord,
    /// Consumers who say to have verified it.
    pub arrivals: Vec<ConsumerRecord>,
}

/// Where a submission went.
#[derive(Clone, Debug)]
pub struct Lineage {
    /// Releases that list it, newest first.
    pub releases: Vec<ReleaseOf>,
    /// Runs that used it, newest first.
    pub uses: Vec<UseTold>,
}

impl ReleasesService {
    /// A consumer about a release of their program, or about its agreement.
    pub(crate) async fn judge_consumer(
        &self,
        key: &KeyRecord,
        release: Uuid,
        payload: &Payload,
    ) -> Result<Judgement, ServiceError> {
        match payload {
            Payload::ReleaseReceived(said) => self.judge_received(key, said.body()).await,
            Payload::PurgeConfirmed(said) => self.judge_purged(key, said.body()).await,
            Payload::Use(said) => self.judge_use(key, said.body()).await,
            Payload::AgreementAccepted(said) => self.judge_acceptance(key, said).await,
            _ => Err(no_release(release)),
        }
    }

    async fn judge_received(
        &self,
        key: &KeyRecord,
        said: &ReleaseReceived,
    ) -> Result<Judgement, ServiceError> {
        let act = Action::StateUse;
        let release = self.release_spoken_of(key, act, (said.release, said.stated)).await?;
        if said.members > release.said.count {
            let reason = format!("the release has {}", release.said.count);
            return Err(ServiceError::Malformed { what: "number of members", reason });
        }
        let size = self.kernel.log.head().size;
        if said.as_of > size.0 {
            return Err(ServiceError::Beyond { index: LeafIndex(said.as_of), size });
        }
        let (release, holder) = (said.release.0, key.key.thumbprint());
        let change = ConsumerChange::Arrived { release, holder };
        Ok((Vec::new(), vec![Effect::Consumer(change)]))
    }

    async fn judge_purged(
        &self,
        key: &KeyRecord,
        said: &PurgeConfirmed,
    ) -> Result<Judgement, ServiceError> {
        // Whoever may take a copy has to be able to say that it is gone.
        let act = if self.kernel.restrictions.is_suspended(key) {
            Action::StateUse
        } else {
            Action::DownloadRelease
        };
        let release = self.release_spoken_of(key, act, (said.release, said.stated)).await?;
        let Removed::Submissions(named) = &said.removed else {
            let reason = format!(
                "an external list cannot confirm deletion; list up to {MAX_NAMED} submissions in \
                 each statement"
            );
            return Err(ServiceError::Malformed { what: "list of submissions", reason });
        };
        self.require_listed(&release, named).await?;
        if let Some(case) = said.case
            && self.kernel.ledger.legal().case(case.0).await?.is_none()
        {
            return Err(ServiceError::NotFound { what: "case", id: case.to_string() });
        }
        let change = ConsumerChange::Purged {
            release: said.release.0,
            holder: key.key.thumbprint(),
            submissions: named.iter().map(|id| id.0).collect(),
            is_all: said.remaining().next().is_none(),
            at: self.kernel.now(),
        };
        Ok((Vec::new(), vec![Effect::Consumer(change)]))
    }

    async fn judge_use(&self, key: &KeyRecord, said: &Use) -> Result<Judgement, ServiceError> {
        let act = Action::StateUse;
        let release = self.release_spoken_of(key, act, (said.release, said.stated)).await?;
        self.require_listed(&release, said.members.named()).await?;
        let runs = self.kernel.vault.submission_key(RUNS).await?;
        let program = release.record.program;
        let run = RunMark {
            run: run_fingerprint(&runs, &program, said.run.as_str()),
            terms: terms_fingerprint(&runs, said),
            program,
            holder: key.key.thumbprint(),
            release: said.release.0,
        };
        if let Some(at) = self.kernel.ledger.uses().contradicted(&run).await? {
            return Err(ServiceError::RunStated { at });
        }
        let only = match &said.members {
            UsedMembers::All => None,
            UsedMembers::Only(named) => Some(named.iter().map(|id| id.0).collect()),
        };
        let change = ConsumerChange::Used { run: run.clone(), only };
        Ok((vec![Precondition::RunFits(Box::new(run))], vec![Effect::Consumer(change)]))
    }

    /// The release that a consumer speaks about, which is one of their program.
    async fn release_spoken_of(
        &self,
        key: &KeyRecord,
        act: Action,
        (id, stated): (SubmissionId, Digest),
    ) -> Result<ReleaseTold, ServiceError> {
        let record = self.kernel.ledger.uses().release_with(id.0).await?;
        let record = record.ok_or_else(|| no_release(id.0))?;
        self.kernel.authorize(Some(key), act, Thing::Program(&record.program))?;
        if record.leaf != stated.0 {
            let reason = format!("it was created by the statement {}", record.leaf);
            return Err(ServiceError::Malformed { what: "release", reason });
        }
        self.tell_release(record).await
    }

    pub(super) async fn require_listed(
        &self,
        release: &ReleaseTold,
        named: &[SubmissionId],
    ) -> Result<(), ServiceError> {
        let named: Vec<Uuid> = named.iter().map(|id| id.0).collect();
        if self.kernel.ledger.uses().lists(release.record.id, &named).await? {
            return Ok(());
        }
        let mut foreign = Vec::new();
        for id in named.chunks(1) {
            if !self.kernel.ledger.uses().lists(release.record.id, id).await? {
                foreign.extend_from_slice(id);
            }
        }
        let first = foreign.first().copied().unwrap_or_default();
        let reason = match foreign.len() {
            0 | 1 => format!("the release does not have {first}"),
            count => format!("the release does not have {count} of them, such as {first}"),
        };
        Err(ServiceError::Malformed { what: "list of submissions", reason })
    }

    /// Runs that used releases of the caller's program, newest first: a page of those stated before
    /// `before`, of one run or of all. Consumers see their own.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn uses(
        &self,
        caller: &KeyRecord,
        run: Option<&str>,
        before: LeafIndex,
    ) -> Result<Vec<UseTold>, ServiceError> {
        let program = caller.program.as_str();
        let holder = self.whose_uses(caller, program)?;
        let of = match run {
            None => UsesOf::Program(program),
            Some(run) => {
                let runs = self.kernel.vault.submission_key(RUNS).await?;
                UsesOf::Run(program, run_fingerprint(&runs, program, run))
            }
        };
        self.tell_uses(self.kernel.ledger.uses().uses(of, holder, before, USES_MAX).await?).await
    }

    /// The newest runs that used one release. Consumers see their own.
    ///
    /// # Errors
    /// As [`Self::uses`].
    #[boxed]
    pub async fn uses_of_release(
        &self,
        caller: &KeyRecord,
        release: &ReleaseRecord,
    ) -> Result<Vec<UseTold>, ServiceError> {
        let holder = self.whose_uses(caller, &release.program)?;
        let (of, all) = (UsesOf::Release(release.id), LeafIndex(u64::MAX));
        self.tell_uses(self.kernel.ledger.uses().uses(of, holder, all, USES_MAX).await?).await
    }

    /// Where a submission went, with a page of the runs stated before `before`. Consumers see the releases of their
    /// program, and their own part of it.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] also where it is not for the caller, or a failing store or vault.
    #[boxed]
    pub async fn lineage(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        before: LeafIndex,
    ) -> Result<Lineage, ServiceError> {
        let not_found = || no_submission(submission);
        let record = self.kernel.ledger.submission(submission).await?.ok_or_else(not_found)?;
        let holder = self.whose_uses(caller, &record.program).map_err(|_| not_found())?;
        if self.kernel.is_denied_role(caller, attestry_store::ledger::Role::Legal).await? {
            self.kernel.authorize(
                Some(caller),
                Action::ReadUses,
                Thing::Program(&record.program),
            )?;
        }
        let suspended_at = self.kernel.restrictions.suspended_at(caller);
        let uses = self.kernel.ledger.uses();
        let mut releases = Vec::new();
        for release in uses.releases_with(submission, RELEASES_MAX).await? {
            if suspended_at.is_some_and(|at| at < release.index) {
                continue;
            }
            let arrivals = uses.arrivals(release.id, holder, USES_MAX).await?;
            releases.push(ReleaseOf { release, arrivals });
        }
        // What was not released is nothing that consumers know of.
        if releases.is_empty() && holder.is_some() {
            return Err(not_found());
        }
        let of = UsesOf::Submission(submission);
        let found = uses.uses(of, holder, before, USES_MAX).await?;
        Ok(Lineage { releases, uses: self.tell_uses(found).await? })
    }

    /// Whose uses the caller may see: of one key, or of all.
    fn whose_uses(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<Option<Thumbprint>, ServiceError> {
        let program = Thing::Program(program);
        if self.kernel.authorize(Some(caller), Action::ReadUses, program).is_ok() {
            return Ok(None);
        }
        self.kernel.authorize(Some(caller), Action::ListOwnUses, program)?;
        Ok(Some(caller.key.thumbprint()))
    }

    pub(crate) async fn tell_uses(
        &self,
        found: Vec<ConsumerRecord>,
    ) -> Result<Vec<UseTold>, ServiceError> {
        let mut told = Vec::with_capacity(found.len());
        for ConsumerRecord { index, release, holder } in found {
            let record = self.kernel.ledger.uses().release_with(release).await?;
            let record = record.ok_or_else(|| no_release(release))?;
            // Nothing erases what is said about releases; a payload that is gone is for fsck.
            let Some((bytes, sealed)) = self.kernel.payload_of(release, index).await? else {
                continue;
            };
            if let Payload::Use(said) = Payload::parse(&bytes, sealed)? {
                let said = said.body().clone();
                told.push(UseTold { index, by: holder, release: record, said });
            }
        }
        Ok(told)
    }
}

fn no_release(id: Uuid) -> ServiceError {
    ServiceError::NotFound { what: "release", id: id.to_string() }
}

/// What a run is found by.
pub(crate) fn run_fingerprint(runs: &SubmissionKey, program: &str, run: &str) -> Hash {
    runs.fingerprint("attestry/run/v1", &format!("{program}\n{run}"))
}

/// What is the same wherever a run is named.
pub(crate) fn terms_fingerprint(runs: &SubmissionKey, said: &Use) -> Hash {
    let results = said.results.map(|digest| digest.to_string()).unwrap_or_default();
    runs.fingerprint("attestry/run-terms/v1", &format!("{}\n{}\n{results}", said.kind, said.model))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn submissions_are_named_in_order_and_once() {
        let (one, two) = (Uuid::from_u128(1), Uuid::from_u128(2));
        let named = named_members(&format!("{two}\n\n {one}\n{two}\n"));
        assert_eq!(named, Ok(UsedMembers::Only(vec![SubmissionId(one), SubmissionId(two)])));
        assert_eq!(named_members(" \n"), Err(NamedError::Nothing));
        let wrong = named_members(&format!("{one}\n<b>"));
        assert!(matches!(wrong, Err(NamedError::Line { line: 2, .. })), "{wrong:?}");
        let many = (0..=MAX_NAMED as u128).map(|it| format!("{}\n", Uuid::from_u128(it)));
        let many = named_members(&many.collect::<String>());
        assert_eq!(many, Err(NamedError::TooMany { found: MAX_NAMED + 1 }));
    }
}
