//! Whether a recorded run included a submission. Exposure tables, lineage and training-data summaries share this answer.

use std::collections::{HashMap, hash_map::Entry};

use attestry_api::{
    legal::matters::Basis,
    releases::uses::{Inclusion, UseDetails, UseException},
};
use attestry_drafting::uses::RECALLS_CLAUSE;
use attestry_proof::{
    key::Thumbprint,
    payload::{Official, Payload, consumer::Use, envelope::Answer},
    size::LeafIndex,
};
use attestry_store::{releases::ReleaseRecord, sets::try_in_sets};
use uuid::Uuid;

use super::{ReleasesService, availability::Availability, history::ReleaseHistory, uses::UseTold};
use crate::{ServiceError, boxed};

/// A usage record in the log.
#[derive(Clone, Copy)]
pub(crate) struct Run<'a> {
    /// The newest key of the lab.
    pub lab: Thumbprint,
    pub index: LeafIndex,
    pub said: &'a Use,
    /// See [`admits_recalled`].
    pub included_recalled: bool,
}

impl<'a> Run<'a> {
    pub(crate) fn of(told: &'a UseTold, included_recalled: bool) -> Self {
        Self { lab: told.by, index: told.index, said: &told.said, included_recalled }
    }

    /// Whether it says that restricted members had been removed from the whole release.
    fn excludes_restricted(&self) -> bool {
        self.said.members.named().is_empty() && !self.included_recalled
    }
}

/// Whether the signer of a usage record did not affirm that recalled submissions had been removed.
pub(crate) fn admits_recalled(record: &Official<Use>) -> bool {
    let answers = &record.envelope().answers;
    answers.iter().any(|it| it.clause.as_str() == RECALLS_CLAUSE && it.answer != Answer::Yes)
}

impl ReleasesService {
    /// Whether each of these records says that its run left a member out.
    pub(super) async fn is_left_out(
        &self,
        member: Uuid,
        release: &ReleaseRecord,
        runs: &[Run<'_>],
    ) -> Result<bool, ServiceError> {
        let moments = Vec::from_iter(runs.iter().map(|it| (it.said.used_at, it.index)));
        Ok(runs.iter().all(Run::excludes_restricted)
            && self.was_restricted(member, release, &moments).await?)
    }

    /// The answer for each of these members, in their order.
    pub(crate) async fn inclusions(
        &self,
        (release, history): (&ReleaseRecord, &ReleaseHistory),
        run: Run<'_>,
        members: &[Uuid],
        statuses: &HashMap<Uuid, Availability>,
    ) -> Result<Vec<Inclusion>, ServiceError> {
        let mut each = Vec::new();
        for &id in members {
            each.push(self.inclusion((release, history), run, id, &statuses[&id]));
        }
        try_in_sets(each).await
    }

    async fn inclusion(
        &self,
        (release, history): (&ReleaseRecord, &ReleaseHistory),
        run: Run<'_>,
        member: Uuid,
        statuses: &Availability,
    ) -> Result<Inclusion, ServiceError> {
        let Some(basis) = history.had_for((run.lab, run.index, run.said), member, statuses) else {
            return Ok(Inclusion::RuledOut);
        };
        let is_left_out = statuses.changed_between(release.index, run.index)
            && self.is_left_out(member, release, &[run]).await?;
        Ok(match basis {
            _ if is_left_out => Inclusion::LeftOut,
            Basis::Possible => Inclusion::Possible,
            Basis::Logged | Basis::Reported => Inclusion::Reported,
        })
    }

    /// Usage records that the caller was shown, with their exceptions, and with whether they included `submission`.
    #[boxed]
    #[doc(hidden)]
    pub async fn use_details(
        &self,
        uses: &[UseTold],
        submission: Option<Uuid>,
    ) -> Result<Vec<UseDetails>, ServiceError> {
        let members = uses.iter().map(|it| (it.release.id, Vec::from_iter(submission)));
        self.use_details_for(uses, &members.collect()).await
    }

    /// The same for some members of each release. A run's inclusion is the most certain one among them.
    pub(crate) async fn use_details_for(
        &self,
        uses: &[UseTold],
        members: &HashMap<Uuid, Vec<Uuid>>,
    ) -> Result<Vec<UseDetails>, ServiceError> {
        let mut ids = Vec::from_iter(members.values().flatten().copied());
        ids.sort_unstable();
        ids.dedup();
        let loaded = try_in_sets(Vec::from_iter(ids.iter().map(|id| self.statuses_of(*id))));
        let statuses = HashMap::from_iter(ids.iter().copied().zip(loaded.await?));
        let (mut histories, mut details) = (HashMap::new(), Vec::new());
        for told in uses {
            let Some(record) = self.usage_record(told.release.id, told.index).await? else {
                continue;
            };
            let mut inclusion = None;
            if let Some(members) = members.get(&told.release.id).filter(|it| !it.is_empty()) {
                let history = match histories.entry(told.release.id) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(new) => new.insert(self.history(&told.release).await?),
                };
                let run = Run::of(told, admits_recalled(&record));
                let each = self.inclusions((&told.release, history), run, members, &statuses);
                inclusion = each.await?.into_iter().min();
            }
            let answers = record.envelope().answers.iter().filter(|it| it.answer != Answer::Yes);
            let exceptions = answers.map(|it| UseException {
                clause: it.clause.as_str().to_owned(),
                text: it.text.as_ref().map(ToString::to_string).unwrap_or_default(),
            });
            details.push(UseDetails {
                info: told.into(),
                exceptions: exceptions.collect(),
                included_recalled: admits_recalled(&record),
                inclusion,
            });
        }
        Ok(details)
    }

    /// Whether the usage record at this position says that its run included recalled work.
    pub(super) async fn included_recalled(
        &self,
        release: Uuid,
        index: LeafIndex,
    ) -> Result<bool, ServiceError> {
        Ok(self.usage_record(release, index).await?.is_some_and(|it| admits_recalled(&it)))
    }

    async fn usage_record(
        &self,
        release: Uuid,
        index: LeafIndex,
    ) -> Result<Option<Official<Use>>, ServiceError> {
        let Some((bytes, sealed)) = self.kernel.payload_of(release, index).await? else {
            return Ok(None);
        };
        Ok(match Payload::parse(&bytes, sealed)? {
            Payload::Use(record) => Some(record),
            _ => None,
        })
    }

    pub(crate) async fn statuses_of(&self, submission: Uuid) -> Result<Availability, ServiceError> {
        let mut statuses = Availability::default();
        self.kernel
            .visit_payloads(submission, |entry, payload, _| statuses.add(entry.index, &payload))
            .await?;
        Ok(statuses)
    }
}
