//! Checks a notice to a consumer again when it is sent, because it may have waited for days.
//!
//! A late request to delete must not name work that is now on legal hold, and a late permission must not name work that has lost
//! its clearance. Leaving those out loses nothing: each later change has its own notice.

use std::collections::HashSet;

use attestry_store::{releases::ReleaseRecord, sets::try_in_sets};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use uuid::Uuid;

use super::NotificationsService;
use crate::ServiceError;

/// Why a notice waits while all of it is outdated. Operators read this, so it does not mention a legal hold.
pub(super) const PAUSED: &str = "paused, because the status of its submissions has changed";

/// What a notice tells a consumer to do, if that could do harm when it comes late.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Act {
    Delete,
    Use,
}

/// Stored inside the encrypted notice.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Instruction {
    act: Act,
    /// Submissions by release.
    copies: Vec<(Uuid, Vec<Uuid>)>,
}

impl Act {
    pub(crate) fn on(self, copies: &[Copies<'_>]) -> Instruction {
        Instruction {
            act: self,
            copies: copies.iter().map(|(release, ids)| (release.id, ids.to_vec())).collect(),
        }
    }
}

/// The IDs of the submissions that a notice may no longer name.
#[derive(Default)]
pub(super) struct Outdated(HashSet<String>);

impl Outdated {
    /// An e-mail lists each ID on a line of its own.
    pub(super) fn remove_from_mail(&self, body: &str) -> String {
        body.split_inclusive('\n').filter(|line| !self.0.contains(line.trim())).collect()
    }

    pub(super) fn remove_from_webhook(&self, body: String) -> String {
        if self.0.is_empty() {
            return body;
        }
        let Ok(mut event) = serde_json::from_str::<Value>(&body) else { return body };
        if let Some(Value::Array(releases)) = event.pointer_mut("/data/releases") {
            for release in releases {
                if let Some(Value::Array(ids)) = release.get_mut("submissions") {
                    ids.retain(|id| id.as_str().is_none_or(|id| !self.0.contains(id)));
                }
            }
        }
        event.to_string()
    }
}

/// A release, and the submissions in it that a notice is about.
pub(crate) type Copies<'a> = (&'a ReleaseRecord, &'a [Uuid]);

impl NotificationsService {
    /// What to leave out of a notice; `None` if that is everything, so that the notice has to wait.
    pub(super) async fn outdated_part(
        &self,
        instruction: Option<&Instruction>,
    ) -> Result<Option<Outdated>, ServiceError> {
        let (mut outdated, mut has_rest) = (Outdated::default(), false);
        let Some(Instruction { act, copies }) = instruction else { return Ok(Some(outdated)) };
        for (release, ids) in copies {
            let checks =
                Vec::from_iter(ids.iter().map(|id| self.still_allows(*act, *release, *id)));
            for (id, is_allowed) in ids.iter().zip(try_in_sets(checks).await?) {
                has_rest |= is_allowed;
                outdated.0.extend((!is_allowed).then(|| id.to_string()));
            }
        }
        Ok((has_rest || outdated.0.is_empty()).then_some(outdated))
    }

    async fn still_allows(
        &self,
        act: Act,
        release: Uuid,
        submission: Uuid,
    ) -> Result<bool, ServiceError> {
        Ok(match act {
            Act::Delete => !self.kernel.destroyer().is_held(submission).await?,
            Act::Use => {
                let previous = submission.as_u128().checked_sub(1).map(Uuid::from_u128);
                let found =
                    self.kernel.ledger.releases().release_members(release, previous, 1).await?;
                found.iter().any(|it| it.member.submission == submission && it.current)
            }
        })
    }
}
