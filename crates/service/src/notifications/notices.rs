//! Notices that tell a recipient to remove what they downloaded.

use std::fmt::Write as _;

use attestry_policy::letters::{Blank, Occasion};
use attestry_proof::key::Thumbprint;
use attestry_store::{notifications::outbox::NewMessage, releases::ReleaseRecord};
use uuid::Uuid;

use super::{
    NotificationsService,
    instruction::{Act, Copies},
    members::link_in,
    outbox::Recipient,
};
use crate::ServiceError;

impl NotificationsService {
    /// The call and the letter to a recipient about a case or release, as far as it is known where they go.
    pub(crate) async fn notices(
        &self,
        (about, occasion): (Uuid, Occasion),
        recipient: Thumbprint,
        copies: &[Copies<'_>],
    ) -> Result<Vec<NewMessage>, ServiceError> {
        let mut notices = Vec::from_iter(
            self.call_about((about, occasion.as_str()), recipient, copies, Some(Act::Delete))
                .await?,
        );
        let key = self.kernel.key(recipient).await?;
        let Some(person) = key.person else { return Ok(notices) };
        let Some(profile) = self.identity.profile(person).await? else { return Ok(notices) };
        let to = Recipient::person(person, profile).instructed(Some(Act::Delete.on(copies)));
        let value = |blank| match blank {
            Blank::Number => about.to_string(),
            Blank::Submissions => named(copies),
            Blank::Log => self.kernel.log.origin().to_owned(),
            Blank::Link => match copies {
                [(release, _)] if occasion != Occasion::RecipientAsked => release_link(release),
                _ => link_in(&key.program, "/removals"),
            },
            Blank::Ground | Blank::Source | Blank::Statement | Blank::Due => String::new(),
        };
        notices.extend(self.message(about, occasion, to, value).await?);
        Ok(notices)
    }
}

/// The same in a letter.
const NAMED_IN_LETTER: usize = 50;

/// The page of a release, which lists its suspensions and recalls.
pub(crate) fn release_link(release: &ReleaseRecord) -> String {
    link_in(&release.program, &format!("/releases/{}", release.version))
}

/// Releases, and the submissions in each.
pub(crate) fn named(copies: &[Copies<'_>]) -> String {
    let mut text = String::new();
    for (release, submissions) in copies {
        // Writing into a string does not fail.
        let _written = writeln!(text, "  {} {}:", release.program, release.version);
        for id in submissions.iter().take(NAMED_IN_LETTER) {
            let _written = writeln!(text, "    {id}");
        }
        if submissions.len() > NAMED_IN_LETTER {
            let _written = writeln!(text, "    and more; the log has the full list");
        }
    }
    text.trim_end().to_owned()
}
