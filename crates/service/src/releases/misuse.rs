//! Reported uses that a release does not permit. They are logged like any other, so that lineage stays complete, and
//! the program's legal officers are notified.

use std::collections::BTreeSet;

use attestry_proof::{
    payload::{consumer::Use, key_event::MemberRole},
    size::LeafIndex,
};
use attestry_store::{
    ledger::Effect, notifications::outbox::OutboxChange, releases::ReleaseRecord,
};

use super::ReleasesService;
use crate::{ServiceError, boxed, notifications::notices::release_link};

impl ReleasesService {
    /// The clauses that a report contradicts, each with the text of its exception.
    #[boxed]
    pub async fn use_exceptions(
        &self,
        release: &ReleaseRecord,
        report: &Use,
    ) -> Result<Vec<(&'static str, String)>, ServiceError> {
        let mut exceptions = Vec::new();
        let (purpose, kind) = (release.purpose.as_str(), report.kind.as_str());
        if purpose != kind {
            exceptions.push((
                "purpose",
                format!("The release is for {purpose}, but was used for {kind}."),
            ));
        }
        // A report on the whole release may mean a download that left the restricted members out.
        let mut restricted = 0;
        for id in report.members.named() {
            let status = self.clearance.status_before(id.0, LeafIndex(u64::MAX)).await?;
            if status.is_some_and(|it| it.body().effective_at <= report.used_at)
                && self.restriction(id.0, release).await?.is_some()
            {
                restricted += 1;
            }
        }
        if restricted > 0 {
            let text = format!(
                "{restricted} of the submissions used had been suspended, recalled or superseded."
            );
            exceptions.push(("current", text));
        }
        Ok(exceptions)
    }

    /// The effects that queue the e-mails about a report; none if the use was permitted.
    pub(crate) async fn misuse_notices(&self, report: &Use) -> Result<Vec<Effect>, ServiceError> {
        let mut effects = Vec::new();
        let Some(release) = self.kernel.ledger.uses().release_with(report.release.0).await? else {
            return Ok(effects);
        };
        if self.use_exceptions(&release, report).await?.is_empty() {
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
