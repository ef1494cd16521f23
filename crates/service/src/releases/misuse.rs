//! Reported uses that a release does not permit. They are logged like any other, so that lineage stays complete, and
//! the program's legal officers are notified.

use std::collections::BTreeSet;

use attestry_api::releases::uses::UseCheck;
use attestry_drafting::uses::Departures;
use attestry_proof::{
    payload::{
        Official, Payload, StatementKind,
        consumer::Use,
        fields::{SubmissionId, Timestamp},
        key_event::MemberRole,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord},
    notifications::outbox::OutboxChange,
    releases::ReleaseRecord,
    sets::try_in_sets,
};
use uuid::Uuid;

use super::{MEMBERS_PER_PAGE, ReleasesService, inclusion::admits_recalled};
use crate::{
    ServiceError, boxed,
    clearance::recall::disposition_in,
    kernel::{
        authorize::{Action, Thing},
        read::Kinds,
    },
    notifications::notices::release_link,
};

impl ReleasesService {
    /// The clauses that a report contradicts, each with the text of its exception.
    #[boxed]
    pub async fn use_exceptions(
        &self,
        release: &ReleaseRecord,
        report: &Use,
        included_recalled: bool,
    ) -> Result<Vec<(&'static str, String)>, ServiceError> {
        // A report on the whole release may mean a download that left the restricted members out.
        let restricted =
            self.count_restricted(release, report.members.named(), report.used_at).await?;
        let purpose = release.purpose.as_str();
        Ok(Departures { purpose, kind: report.kind, restricted, included_recalled }.exceptions())
    }

    /// What a consumer has to know before they sign that a run used these members, or all if none is listed.
    #[boxed]
    pub async fn check_use(
        &self,
        caller: &KeyRecord,
        release: &super::ReleaseTold,
        run: &str,
        members: &[SubmissionId],
        used_at: Timestamp,
    ) -> Result<UseCheck, ServiceError> {
        let record = &release.record;
        self.kernel.authorize(Some(caller), Action::StateUse, Thing::Program(&record.program))?;
        self.require_listed(release, members).await?;
        let restricted = self.count_restricted(record, members, used_at).await?;
        let (mut check, mut after) = (UseCheck { restricted, ..UseCheck::default() }, None);
        while members.is_empty() {
            let page = self.members_after(record.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.member.submission);
            let unavailable: Vec<_> = page
                .iter()
                .filter(|it| !it.current)
                .map(|it| SubmissionId(it.member.submission))
                .collect();
            check.unavailable += self.count_restricted(record, &unavailable, used_at).await?;
        }
        for earlier in self.uses(caller, Some(run), LeafIndex(u64::MAX)).await? {
            if earlier.by == caller.key.thumbprint() && earlier.release.id == record.id {
                check.recorded_with_recalled =
                    self.included_recalled(record.id, earlier.index).await?;
            }
        }
        Ok(check)
    }

    async fn count_restricted(
        &self,
        release: &ReleaseRecord,
        members: &[SubmissionId],
        at: Timestamp,
    ) -> Result<u64, ServiceError> {
        let (moments, mut each) = ([(at, LeafIndex(u64::MAX))], Vec::new());
        for id in members {
            each.push(self.was_restricted(id.0, release, &moments));
        }
        Ok(try_in_sets(each).await?.into_iter().map(u64::from).sum())
    }

    /// Whether a member was suspended, recalled or superseded at each of these times, by a status that was logged before its position.
    pub(super) async fn was_restricted(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
        moments: &[(Timestamp, LeafIndex)],
    ) -> Result<bool, ServiceError> {
        let mut statuses = Vec::new();
        let kinds = Kinds::OfService(&[StatementKind::Status]);
        self.kernel
            .visit_payloads_among(submission, kinds, |entry, payload, _| {
                if let Payload::Status(status) = payload {
                    statuses.push((entry.index, status));
                }
            })
            .await?;
        let mut in_effect = BTreeSet::new();
        for (at, before) in moments {
            let found = statuses
                .iter()
                .rposition(|(index, it)| it.body().effective_at <= *at && index < before);
            let Some(position) = found else { return Ok(false) };
            in_effect.insert(position);
        }
        let count = statuses.len();
        for (position, (index, status)) in statuses.into_iter().enumerate() {
            let is_restricted = if !in_effect.contains(&position) {
                continue;
            } else if position + 1 == count {
                self.restriction(submission, release).await?.is_some()
            } else {
                index > release.index
                    && disposition_in(&self.kernel.exact_status(status).await?, release).is_some()
            };
            if !is_restricted {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The effects that queue the e-mails about a report; none if the use was permitted.
    pub(crate) async fn misuse_notices(
        &self,
        record: &Official<Use>,
    ) -> Result<Vec<Effect>, ServiceError> {
        let (report, mut effects) = (record.body(), Vec::new());
        let Some(release) = self.kernel.ledger.uses().release_with(report.release.0).await? else {
            return Ok(effects);
        };
        if self.use_exceptions(&release, report, admits_recalled(record)).await?.is_empty() {
            return Ok(effects);
        }
        let subject = format!("Unpermitted use reported: {} {}", release.program, release.version);
        let body = format!(
            "A dataset consumer has reported using this release for another purpose than it permits, or using\n\
             submissions that were suspended, recalled or superseded. No case has been opened.\n\n\
             Review the recorded uses:\n\n{}\n\n\
             This is an automated message to the program's legal officers.\n",
            release_link(&release)
        );
        let mut officers = self.identity.officers(&release.program).await?;
        officers.retain(|key| key.roles.contains(MemberRole::Legal));
        for person in BTreeSet::from_iter(officers.iter().filter_map(|key| key.person)) {
            let text = (subject.clone(), body.clone());
            match self.notifications.message_to(person, release.id, "unpermitted-use", text).await {
                Ok(message) => effects
                    .extend(message.map(|it| Effect::Outbox(OutboxChange::Queue(Box::new(it))))),
                Err(error) if error.is_transient() => return Err(error),
                Err(error) => tracing::error!(%person, %error, "an officer could not be notified"),
            }
        }
        Ok(effects)
    }
}
