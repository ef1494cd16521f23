//! E-mails a program's consumers about a new release. The messages are queued in the transaction that logs the release,
//! so each is queued exactly once.

use std::collections::BTreeSet;

use attestry_proof::{
    payload::{key_event::MemberRole, release::Release},
    size::LeafIndex,
};
use attestry_store::{ledger::Effect, notifications::outbox::OutboxChange};
use uuid::Uuid;

use super::ReleasesService;
use crate::{ServiceError, notifications::members::link_in};

const KEYS_PER_PAGE: u32 = 1_000;

impl ReleasesService {
    /// The people with an active consumer key in the program; none without a mail server.
    pub(super) async fn consumers_to_notify(
        &self,
        program: &str,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let (mut people, mut from) = (BTreeSet::new(), LeafIndex(0));
        if !self.notifications.can_send() {
            return Ok(people);
        }
        loop {
            let keys = self.kernel.ledger.people().keys_in(program, from, KEYS_PER_PAGE).await?;
            let Some(last) = keys.last() else { return Ok(people) };
            from = LeafIndex(last.enrolled.0 + 1);
            let active = keys
                .iter()
                .filter(|key| key.revoked.is_none() && key.roles.contains(MemberRole::Consumer));
            people.extend(
                active
                    .filter(|key| !self.kernel.restrictions.is_suspended(key))
                    .filter_map(|key| key.person),
            );
        }
    }

    /// The effects that queue the e-mails. A consumer who cannot be written to does not block the release.
    pub(super) async fn announcements(
        &self,
        release: &Release,
    ) -> Result<Vec<Effect>, ServiceError> {
        let Release { program, version, name, purpose, count, .. } = release;
        let subject = format!("New release: {program} {version}");
        let body = format!(
            "Release {version} of the program {program} is ready to download.\n\n\
             Name: {name}\nPurpose: {purpose}\nSubmissions: {count}\n\n\
             See its contents and dataset card, and download it here:\n\n{}\n\n\
             This is an automated message to the program's dataset consumers.\n",
            link_in(program.as_str(), &format!("/releases/{version}"))
        );
        let mut effects = Vec::new();
        for person in self.consumers_to_notify(program.as_str()).await? {
            let text = (subject.clone(), body.clone());
            match self
                .notifications
                .message_to(person, release.release.0, "release-created", text)
                .await
            {
                Ok(message) => effects
                    .extend(message.map(|it| Effect::Outbox(OutboxChange::Queue(Box::new(it))))),
                Err(error) if error.is_transient() => return Err(error),
                Err(error) => tracing::error!(%person, %error, "a consumer could not be notified"),
            }
        }
        Ok(effects)
    }
}
