//! A key that is revoked for misuse puts its holder's work in doubt. A case in each program suspends it until an officer
//! decides.

use std::collections::HashSet;

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{Payload, case::CaseState, key_event::RevocationReason},
};
use attestry_store::{
    ledger::KeyRecord,
    legal::persons::{Dispute, Persons},
};
use uuid::Uuid;

use super::suspension::derived_id;
use crate::{ServiceError, kernel::authorize::Action, legal::LegalService};

const GROUND: &str = "misuse";
/// Revocations in one query.
const PAGE: u32 = 100;

impl LegalService {
    /// Acts on every revocation that was not acted on yet. Idempotent.
    pub(crate) async fn follow_revocations(&self) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.persons();
        while !store.revocations_due(1).await?.is_empty() {
            let _alone = self.following_revocations.lock().await;
            let follow = async {
                for key in store.revocations_due(PAGE).await? {
                    self.suspend_if_misused(store, key).await?;
                    store.note_revocation_handled(key).await?;
                }
                Ok::<(), ServiceError>(())
            };
            self.kernel.exclusive("revocations", Box::pin(follow)).await?;
        }
        Ok(())
    }

    /// Revokes the holder's other keys for misuse too, in the programs in which the caller may.
    pub(in crate::legal) async fn revoke_other_keys(
        &self,
        caller: &KeyRecord,
        key: Thumbprint,
    ) -> Result<(), ServiceError> {
        if !self.identity.has_proven_address(key).await? {
            return Ok(());
        }
        let mut failures = Vec::new();
        for other in self.other_keys_within_reach(caller, key, Action::RevokeKey).await? {
            let id = other.key.thumbprint();
            if other.revoked.is_none()
                && other.key != caller.key
                && let Err(error) =
                    self.identity.revoke(caller, id, RevocationReason::Misuse, None).await
            {
                failures.push(format!("{id} in {}: {error}", other.program));
            }
        }
        if failures.is_empty() {
            return Ok(());
        }
        let reason = format!(
            "the key was revoked, but these keys of the same person are still valid: {}",
            failures.join("; ")
        );
        Err(ServiceError::Malformed { what: "the revocation", reason })
    }

    /// A holder's work that an undecided case for misuse already suspends.
    async fn suspended_for_misuse(
        &self,
        store: &dyn Persons,
        holder: Thumbprint,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let mut work = HashSet::new();
        for dispute in store.disputes_of(holder).await? {
            let Dispute::Case(case) = dispute else { continue };
            let record = self.kernel.case_record(case).await?;
            if record.ground == GROUND
                && matches!(record.state, CaseState::Received | CaseState::Acknowledged)
            {
                work.extend(self.concerned_by(case).await?.iter().map(|it| it.submission));
            }
        }
        Ok(work)
    }

    async fn suspend_if_misused(
        &self,
        store: &dyn Persons,
        key: Thumbprint,
    ) -> Result<(), ServiceError> {
        let Some(record) = self.kernel.ledger.key(key).await? else { return Ok(()) };
        let Some(at) = record.revoked else { return Ok(()) };
        let Some((bytes, false)) = self.kernel.payload_of(uuid::Uuid::nil(), at).await? else {
            return Ok(());
        };
        let Payload::KeyRevoked(said) = Payload::parse(&bytes, false)? else { return Ok(()) };
        if said.body().reason != RevocationReason::Misuse
            || self.kernel.policies().takedown().is_none()
        {
            return Ok(());
        }
        let mut holders = vec![(record.program.clone(), key)];
        if self.identity.has_proven_address(key).await? {
            for other in self.other_records(key).await?.iter().filter_map(|it| it.keys.last()) {
                holders.push((self.kernel.key(*other).await?.program.clone(), *other));
            }
        }
        let leaf: Hash = self.kernel.entry(at).await?.leaf_hash;
        for (program, holder) in holders {
            let mut work = Vec::new();
            let mut all = store.work_of(holder, Some(&program), u32::MAX).await?;
            let suspended = self.suspended_for_misuse(store, holder).await?;
            all.retain(|id| !suspended.contains(id));
            all.sort_unstable();
            for page in all.chunks(PAGE as usize) {
                let records = self.kernel.ledger.people().submissions_among(page).await?;
                work.extend(
                    records.iter().filter(|it| !it.lifecycle().is_withdrawn()).map(|it| it.id),
                );
            }
            let own_key = match self.kernel.key(holder).await?.revoked {
                None => format!(
                    " Their key {holder} is still valid, so they can submit new work unless an administrator revokes it."
                ),
                Some(_) => String::new(),
            };
            let notice = format!(
                "The key {key} was revoked for misuse at entry {at}, so all of its holder's work in this \
                 program is suspended.{own_key} To recall or erase the work, uphold this case. To release all \
                 of it, reject the case and close it. To release a part, take a step with a list of what \
                 stays suspended."
            );
            let of = if holder == key { String::new() } else { format!(" {holder}") };
            let id = |page| derived_id(leaf, &format!("misuse {page}{of}"));
            self.suspend_by_cases((&program, GROUND), &notice, &work, id).await?;
        }
        Ok(())
    }
}
