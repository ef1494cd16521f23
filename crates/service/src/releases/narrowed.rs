//! Consent that is withdrawn for single purposes. Unless erasure is requested, the work stays for the others. Whoever
//! downloaded it for a withdrawn purpose is told, in the transaction of the withdrawal.

use attestry_lifecycle::purposes_ended_by;
use attestry_policy::letters::Occasion;
use attestry_proof::payload::withdrawal::{Purpose, Scope, Withdrawal};
use attestry_store::{ledger::Effect, notifications::outbox::OutboxChange};
use uuid::Uuid;

use super::ReleasesService;
use crate::ServiceError;

/// Most pairs of a release and a recipient that are written to; the feed and the log tell everybody.
pub(super) const COPIES_MAX: u32 = 10_000;

impl ReleasesService {
    /// What a withdrawal does, when it is signed and when a restore logs it again.
    pub(crate) async fn effects_of_withdrawal(
        &self,
        submission: Uuid,
        withdrawal: &Withdrawal,
    ) -> Result<Vec<Effect>, ServiceError> {
        let Scope::Purposes(purposes) = &withdrawal.scope else {
            return Ok(vec![Effect::Withdraw { submission, purposes: None }]);
        };
        let ended = purposes_ended_by(withdrawal).iter().copied().collect();
        let withdraw = Effect::Withdraw { submission, purposes: Some(ended) };
        Ok(std::iter::once(withdraw)
            .chain(self.notices_of_narrowing(submission, purposes).await?)
            .collect())
    }

    /// The notices that go with such a withdrawal. One that cannot be written keeps nobody from withdrawing.
    async fn notices_of_narrowing(
        &self,
        submission: Uuid,
        purposes: &[Purpose],
    ) -> Result<Vec<Effect>, ServiceError> {
        let mut copies =
            self.kernel.ledger.recipients().with_copies(submission, COPIES_MAX).await?;
        copies.retain(|(release, _)| purposes.contains(&release.purpose));
        if !copies.is_empty() {
            // A hold defers the recall, and with it the notice.
            if self.kernel.ledger.legal().matters_on(submission).await?.holds > 0 {
                return Ok(Vec::new());
            }
            // Saying it again writes to nobody again.
            let about = self.kernel.statements_about(submission).await?;
            copies
                .retain(|(release, _)| !about.is_taken_back_since(release.purpose, release.index));
        }
        let mut messages = Vec::new();
        for (release, recipient) in copies {
            let about = (release.id, Occasion::ConsentNarrowed);
            match self.notifications.notices(about, recipient, &[(&release, &[submission])]).await {
                Ok(notices) => messages.extend(notices),
                Err(error) if error.is_transient() => return Err(error),
                Err(error) => {
                    tracing::error!(%submission, %recipient, %error, "a recipient could not be notified")
                }
            }
        }
        let queued = |message| Effect::Outbox(OutboxChange::Queue(Box::new(message)));
        Ok(messages.into_iter().map(queued).collect())
    }
}
