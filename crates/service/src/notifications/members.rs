//! Operational e-mails to members. Their text is built in, so that they need nothing from a policy folder. They contain
//! no titles, comments or other confidential content: the recipient follows a link and signs in.

use std::sync::atomic::Ordering;

use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::{
    ledger::{Effect, SubmissionRecord},
    notifications::outbox::{NewMessage, OutboxChange},
};
use uuid::Uuid;

use super::{
    NotificationsService,
    outbox::{Recipient, SITE},
};
use crate::ServiceError;

/// A link to a page, for the body of an e-mail.
pub(crate) fn link(path: &str) -> String {
    format!("{SITE}{path}")
}

/// A link that also switches to the program, for a member of several.
pub(crate) fn link_in(program: &str, path: &str) -> String {
    link(&format!("{path}?program={program}"))
}

impl NotificationsService {
    /// Whether a mail server is configured.
    pub fn can_send(&self) -> bool {
        self.has_mail_server.load(Ordering::Relaxed)
    }

    /// An e-mail to a person, from its subject and body; `None` without a mail server or an address.
    pub(crate) async fn message_to(
        &self,
        person: Uuid,
        about: Uuid,
        occasion: &str,
        text: (String, String),
    ) -> Result<Option<NewMessage>, ServiceError> {
        let Some(to) = self.recipient(person).await? else { return Ok(None) };
        self.message_of(about, occasion, to, text).await.map(Some)
    }

    /// Queues an e-mail to a person; `false` without a mail server or an address.
    pub(crate) async fn send_to(
        &self,
        person: Uuid,
        occasion: &str,
        text: (String, String),
    ) -> Result<bool, ServiceError> {
        let Some(message) = self.message_to(person, person, occasion, text).await? else {
            return Ok(false);
        };
        self.kernel.ledger.outbox().queue(&[message]).await?;
        Ok(true)
    }

    pub(super) async fn recipient(&self, person: Uuid) -> Result<Option<Recipient>, ServiceError> {
        if !self.can_send() {
            return Ok(None);
        }
        Ok(self.identity.profile(person).await?.map(|profile| Recipient::person(person, profile)))
    }

    /// Tells the contractor that the submission, as it is attested now, was sent back.
    pub(crate) async fn sent_back_mail(
        &self,
        record: &SubmissionRecord,
    ) -> Result<Option<Effect>, ServiceError> {
        let subject = "Changes requested for your submission";
        let news = "A reviewer has sent your submission back. Read the comments, make the changes and submit it again:";
        self.submission_mail(record, "sent-back", record.said, (subject, news)).await
    }

    /// Tells the contractor of a clearance, once for each version: a legal hold that ends does not repeat it.
    pub(crate) async fn cleared_mail(
        &self,
        record: &SubmissionRecord,
    ) -> Result<Option<Effect>, ServiceError> {
        let subject = "Your submission has been cleared";
        let news = "Your submission has been reviewed and cleared. You do not need to do anything. See its status:";
        let version = record.last_attested.unwrap_or(record.opened);
        self.submission_mail(record, "cleared", version, (subject, news)).await
    }

    /// The outbox takes one e-mail for each submission, occasion and `event`.
    async fn submission_mail(
        &self,
        record: &SubmissionRecord,
        occasion: &str,
        event: LeafIndex,
        (subject, news): (&str, &str),
    ) -> Result<Option<Effect>, ServiceError> {
        let Some(person) = self.kernel.key(record.owner).await?.person else { return Ok(None) };
        let Some(to) = self.recipient(person).await? else { return Ok(None) };
        let digest = Hash::of(format!("{occasion} {} {}", record.id, event.0).as_bytes());
        let mut id = [0; 16];
        id.copy_from_slice(&digest.0[..16]);
        let body = format!(
            "{news}\n\n{}\n\nThis is an automated message from {}.\n",
            link_in(&record.program, &format!("/submissions/{}", record.id)),
            self.kernel.log.origin()
        );
        let text = (subject.to_owned(), body);
        let message =
            self.message_with(Uuid::from_bytes(id), record.id, occasion, to, text).await?;
        Ok(Some(Effect::Outbox(OutboxChange::Queue(Box::new(message)))))
    }
}
