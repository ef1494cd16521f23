//! Continues a restored log under a new origin, and applies again what the journals say was lost.
//!
//! Every step is idempotent. Nothing is served meanwhile, and the caller moves the guard only afterwards.

mod access;
mod bans;
mod erasing;
#[doc(hidden)]
pub mod inventory;
mod journal;
mod keys;
mod loss;
mod organizations;
mod outcome;
mod quarantines;
mod releases;
mod statements;
mod unlogged;

use std::sync::Arc;

use attestry_platform::keys::LogSigners;
use attestry_proof::{
    cose::{ContentType, Subject},
    format::Feature,
    hash::Hash,
    payload::{Announcement, Payload, fields::Digest, genesis::Genesis, succession::Succession},
    size::LeafIndex,
};
use attestry_store::{full::FullLedger, identity::sessions::SessionMethod, ledger::Candidate};
use chrono::{DateTime, Utc};

use self::journal::Sorted;
pub(crate) use self::outcome::Doubtful;
pub use self::{journal::Safeguards, outcome::Recovered};
#[doc(hidden)]
pub use self::{keys::KeyStatus, unlogged::end_open_requests};
use crate::{
    Service, ServiceError,
    kernel::{
        genesis::{genesis_body, timestamp},
        policies::Policies,
        safeguards::{Safeguard, check::loses_entries, record},
        state::state,
    },
};

/// Keys or invitations read at a time.
const PAGE: u32 = 1_000;

/// Signs a succession with the checkpoint key, and makes the successor's first entry of it.
///
/// # Errors
/// The new origin is no valid name, or a key cannot sign.
pub fn succession_entry(
    signers: &LogSigners,
    unsigned: Succession,
    now: DateTime<Utc>,
) -> Result<Candidate, ServiceError> {
    let signature = signers.note.sign(&unsigned.to_be_signed())?;
    let origin = unsigned.new_origin().to_owned();
    let body: Genesis = genesis_body(signers, &origin, timestamp(now)?)?;
    let about = (ContentType::Genesis, Subject::Key(body.service_key.thumbprint.0));
    let payload = Payload::from(Announcement::succeeding(body, unsigned.signed(&signature))?);
    state(&*signers.service, &origin, now.timestamp(), about, &payload, (vec![], vec![]))
}

/// The first entry of a successor that has new keys. Both checkpoint keys sign the succession.
///
/// # Errors
/// A failing signer, or a succession that is malformed.
pub fn succession_entry_with_new_keys(
    [old, new]: [&LogSigners; 2],
    unsigned: Succession,
    now: DateTime<Utc>,
) -> Result<Candidate, ServiceError> {
    let origin = unsigned.new_origin().to_owned();
    let body: Genesis = genesis_body(new, &origin, timestamp(now)?)?;
    let unsigned = Succession { successor: body.note_vkey.as_str().to_owned(), ..unsigned };
    let keys = attestry_proof::payload::succession::NewKeys {
        service: [old, new].map(|signers| signers.service.public_key()),
        receipt: [old, new].map(|signers| signers.receipt.public_key()),
    };
    let message = unsigned.to_be_signed_with(&keys);
    let signed = unsigned
        .signed_with_new_keys([&old.note.sign(&message)?, &new.note.sign(&message)?], &keys);
    let about = (ContentType::Genesis, Subject::Key(keys.service[0].thumbprint()));
    let payload = Payload::from(Announcement::succeeding(body, signed)?);
    state(&*new.service, &origin, now.timestamp(), about, &payload, (vec![], vec![]))
}

impl Service {
    /// Applies the journals to a log whose newest succession was just logged.
    ///
    /// # Errors
    /// A failing store, vault, journal or log. It can be repeated.
    #[doc(hidden)]
    #[deny(unused_variables)]
    pub async fn recover(&self, safeguards: &Safeguards) -> Result<Recovered, ServiceError> {
        let mut recovered = Recovered::default();
        let Some(succession) = self.kernel.log.lineage().successions().last() else {
            return Ok(recovered);
        };
        let leaf: Hash = self.kernel.entry(LeafIndex(succession.size)).await?.leaf_hash;
        Box::pin(crate::upgrade::convert(&self.kernel.ledger, &self.kernel.vault)).await?;
        self.use_restored_policies().await?;
        let has_new_keys = succession.new_keys().is_some();
        let needed =
            if has_new_keys { Feature::NewKeys.since() } else { Feature::Succession.since() };
        recovered.raised_format = Box::pin(self.kernel.raise_format(needed)).await?.map(|_| needed);
        end_unlogged_access(&self.kernel.ledger, self.kernel.now()).await?;
        if loses_entries(succession) {
            self.kernel.ledger.scope().forget_incomplete_deliveries(self.kernel.now()).await?;
        }
        self.legal.complete_erasure_journal().await?;
        let mut doubtful =
            Doubtful { everything: !succession.journal_complete, ..Doubtful::default() };
        // Name every field here, so that a new kind of record does not compile until a step replays it.
        let Sorted {
            starts,
            restores: _,
            statements,
            quarantines,
            releases,
            withdrawals,
            ban_changes,
            erasing,
            organizations,
            access_changes,
            settings,
            retirements,
        } = safeguards.since_restore(&*self.kernel.ledger).await?;
        unlogged::replay_settings(&self.kernel.ledger, &settings).await?;
        unlogged::replay_retirements(&self.kernel.ledger, &retirements).await?;
        let released = releases::journaled(&releases);
        let quarantines = quarantines::last_by_case(&quarantines);
        let restored = LeafIndex(succession.size);
        Box::pin(self.replay_organizations(&organizations)).await?;
        let note = self.kernel.log.signers().note.public_key();
        let lost_keys = keys::lost_keys(&starts, self.kernel.log.lineage(), note);
        for statement in statements {
            self.replay_statement(
                statement,
                &released,
                &lost_keys,
                restored,
                &mut recovered,
                &mut doubtful,
            )
            .await?;
        }
        self.replay_quarantines(&quarantines, &mut doubtful).await?;
        Box::pin(self.replay_access_changes(&access_changes, &mut recovered)).await?;
        (recovered.lost_releases, recovered.lost_submissions) =
            Box::pin(self.record_lost_work(&withdrawals, &released, restored)).await?;
        Box::pin(self.replay_bans(&ban_changes, &quarantines, restored, &mut doubtful)).await?;
        let released_files = Box::pin(self.erased_from_lost_releases(&erasing, &released)).await?;
        recovered.erasures = self.legal.order_lost_erasures(leaf, &released_files).await?;
        self.erase_due().await?;
        self.replay_journal().await?;
        // A gap may hide that a file was banned again.
        recovered.lifted_bans =
            Box::pin(self.replay_lifts(&safeguards.since_gap().ban_changes)).await?;
        self.legal.suspend((succession, leaf), &doubtful, &mut recovered).await?;
        recovered.follow_up = Box::pin(self.legal.follow_up_erasures(restored, leaf))
            .await?
            .into_iter()
            .map(attestry_proof::payload::fields::SubmissionId)
            .collect();
        Box::pin(self.legal.open_withdrawal_cases()).await?;
        Box::pin(self.notify_of_lost_releases(&released, succession.journal_complete)).await?;
        if loses_entries(succession) {
            end_open_requests(&self.kernel.ledger, self.kernel.now()).await?;
            Box::pin(self.announce_loss(succession, &mut recovered)).await?;
        }
        // Otherwise a consumer could read suspended work as cleared just after the start.
        Box::pin(self.clearance.publish_all_statuses()).await?;

        let (origin, head) = (self.kernel.log.origin().to_owned(), self.kernel.log.head());
        let done = Safeguard::Restored(record::Restored {
            origin,
            size: head.size.0,
            root: Digest(head.root),
        });
        Safeguard::append_to(self.kernel.log.journal(), &[done])?;
        self.kernel.mark_journal().await;
        Ok(recovered)
    }

    /// Decides by the bundle that was in force, so that a restore logs no policy change.
    async fn use_restored_policies(&self) -> Result<(), ServiceError> {
        let (digest, _) = self.kernel.ledger.policy().await?.unwrap_or_default();
        let files = self.kernel.archived_policies(digest).await?;
        match files.and_then(|files| Policies::load(files).ok()) {
            Some(policies) => self.adopt_policies(Arc::new(policies)).await.map(drop),
            None => self.register_policies().await,
        }
    }
}

/// Ends every session, open invitation, account link and service account of a restored ledger. Their end is not logged, so even a
/// backup that has every entry may be from before it.
///
/// # Errors
/// A failing store. It can be repeated.
#[doc(hidden)]
pub async fn end_unlogged_access(ledger: &FullLedger, now: i64) -> Result<(), ServiceError> {
    crate::portal::revoke_all_accounts(ledger).await?;
    ledger.accounts().end_links().await?;
    let mut from = LeafIndex(0);
    loop {
        let keys = ledger.keys(from, PAGE).await?;
        let Some(last) = keys.last() else { break };
        from = LeafIndex(last.enrolled.0 + 1);
        for key in &keys {
            for method in [SessionMethod::Key, SessionMethod::Oidc] {
                ledger.sessions().end_sessions_of(key.key.thumbprint(), method).await?;
            }
        }
    }
    let mut after = None;
    loop {
        let open = ledger.open_invitations(now, after, PAGE).await?;
        let Some(last) = open.last() else { return Ok(()) };
        after = Some(last.code_digest);
        for invitation in &open {
            ledger.cancel_invitation(invitation.code_digest).await?;
        }
    }
}
