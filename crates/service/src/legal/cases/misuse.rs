//! A key that is revoked for misuse puts its holder's work in doubt. A case in each program suspends it until an officer
//! decides.

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{Payload, key_event::RevocationReason},
};
use attestry_store::legal::persons::Persons;

use super::suspension::{FALLBACK_GROUND, derived_id};
use crate::{ServiceError, legal::LegalService};

const GROUND: &str = "misuse";
/// Revocations in one query.
const PAGE: u32 = 100;

impl LegalService {
    /// Acts on every revocation that was not acted on yet. Idempotent.
    pub(crate) async fn follow_revocations(&self) -> Result<(), ServiceError> {
        let Some(store) = self.kernel.ledger.legal().persons() else { return Ok(()) };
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
        let policies = self.kernel.policies();
        let rules = policies.takedown().filter(|_| said.body().reason == RevocationReason::Misuse);
        let Some(rules) = rules else { return Ok(()) };
        let ground = if rules.ground(GROUND).is_some() { GROUND } else { FALLBACK_GROUND };
        let mut holders = vec![(record.program.clone(), key)];
        if self.identity.has_proven_address(key).await? {
            for other in self.in_other_programs(key).await?.iter().filter_map(|it| it.keys.last()) {
                holders.push((self.kernel.key(*other).await?.program.clone(), *other));
            }
        }
        let leaf: Hash = self.kernel.entry(at).await?.leaf_hash;
        for (program, holder) in holders {
            let mut work = Vec::new();
            let mut all = store.work_of(holder, Some(&program), u32::MAX).await?;
            all.sort_unstable();
            for page in all.chunks(PAGE as usize) {
                let records = self.kernel.ledger.people().submissions_among(page).await?;
                work.extend(records.iter().filter(|it| !it.withdrawn).map(|it| it.id));
            }
            let notice = format!(
                "The key {key} was revoked for misuse at entry {at}, so all of its holder's work in this \
                 program is suspended. To recall or erase the work, uphold this case. To release all \
                 of it, reject the case and close it. To release a part, take a step with a list of what \
                 stays suspended."
            );
            let of = if holder == key { String::new() } else { format!(" {holder}") };
            let id = |page| derived_id(leaf, &format!("misuse {page}{of}"));
            self.suspend_by_cases((&program, ground), &notice, &work, id).await?;
        }
        Ok(())
    }
}
