//! Releases a person's wrapped keys at sign-in: one for each of their programs.
//!
//! A passkey wraps each key separately, so revoking one leaves the others usable. The first key is stored under the
//! passkey's secret. Further ones take *slots*, whose secrets only the service can derive from it. No row links them,
//! and someone who has learned the secret cannot add a key without an assertion.

use attestry_proof::hash::Hash;
use attestry_store::identity::accounts::WrappedKeyRecord;

use super::{
    IdentityService,
    fingerprint::ADDRESS_BOOK,
    passkeys::{Assertion, PasskeyPublicKey, RelyingParty},
    wrapped_keys::{WrappedKey, passkey_id, passphrase_id},
};
use crate::{ServiceError, boxed};

/// Most keys of one passkey, besides the first.
const SLOTS: u32 = 31;

/// Where a passkey can store another key.
#[derive(Clone, Debug)]
pub struct Slot {
    /// To be given as that key's passkey secret.
    pub secret: Hash,
    /// The passkey's public key, if it is known for certain.
    pub public_key: Option<PasskeyPublicKey>,
}

/// What a sign-in method releases.
#[derive(Clone, Debug)]
pub struct Released {
    /// A key; an enrolled one, if there is any.
    pub key: WrappedKey,
    /// Whether it still waits for approval to replace a lost one.
    pub awaits_approval: bool,
    /// The other enrolled keys.
    pub others: Vec<WrappedKey>,
    /// A passkey's first free slot.
    pub free_slot: Option<Slot>,
}

impl IdentityService {
    /// The secret of a slot, counted from 1.
    pub(crate) async fn slot_secret(&self, secret: Hash, slot: u32) -> Result<Hash, ServiceError> {
        let key = self.kernel.vault.submission_key(ADDRESS_BOOK).await?;
        Ok(key.fingerprint("attestry/passkey-slot/v1", &format!("{}\n{slot}", secret.to_hex())))
    }

    /// What a passkey stores, in order of slots, and the secret of its first free slot.
    async fn slots(
        &self,
        secret: Hash,
    ) -> Result<(Vec<WrappedKeyRecord>, Option<Hash>), ServiceError> {
        let store = self.kernel.ledger.accounts();
        let (mut records, mut free) =
            (Vec::from_iter(store.wrapped_key(passkey_id(secret)).await?), None);
        for slot in 1..=SLOTS {
            let secret = self.slot_secret(secret, slot).await?;
            match store.wrapped_key(passkey_id(secret)).await? {
                Some(record) => records.push(record),
                None => free = free.or(Some(secret)),
            }
        }
        Ok((records, free))
    }

    /// Whether a passkey has keys in slots and none under its own secret. That place must then stay empty: anyone who
    /// has learned the secret could take it.
    pub(super) async fn has_only_slots(&self, secret: Hash) -> Result<bool, ServiceError> {
        Ok(self.slots(secret).await?.0.first().is_some_and(|first| first.id != passkey_id(secret)))
    }

    #[boxed]
    pub async fn keys_for_passkey(
        &self,
        secret: Hash,
        assertion: Option<(&RelyingParty, &Assertion)>,
    ) -> Result<Released, ServiceError> {
        let unknown =
            || ServiceError::NotFound { what: "active key", id: "for this passkey".to_owned() };
        let (records, free) = self.slots(secret).await?;
        // Requests are read first, because a request is deleted only after its key is enrolled.
        let requests = self.kernel.ledger.accounts().recoveries(self.kernel.now()).await?;
        let mut active = Vec::new();
        for record in records {
            let is_enrolled = self.kernel.ledger.key(record.thumbprint).await?.is_some();
            if is_enrolled
                || requests.iter().any(|it| it.replacement.thumbprint() == record.thumbprint)
            {
                active.push((self.open_wrapped(&record).await?, record, is_enrolled));
            }
        }
        if active.is_empty() {
            return Err(unknown());
        }
        let known = active.iter().find(|it| it.0.is_verified()).map(|it| it.0.public_keys.clone());
        let public_keys = self.authenticate(known.unwrap_or_default(), assertion).await?;
        let (mut enrolled, mut waiting) = (Vec::new(), None);
        for (mut wrapped, record, is_enrolled) in active {
            if !wrapped.is_verified() && !public_keys.is_empty() {
                wrapped.public_keys.clone_from(&public_keys);
                self.store_again(record, &wrapped).await?;
            }
            if is_enrolled { enrolled.push(wrapped) } else { waiting = Some(wrapped) }
        }
        let (awaits_approval, mut enrolled) = (enrolled.is_empty(), enrolled.into_iter());
        let key = enrolled.next().or(waiting).ok_or_else(unknown)?;
        let public_key = public_keys.first().filter(|_| public_keys.len() == 1).cloned();
        let free_slot =
            free.filter(|_| assertion.is_some()).map(|secret| Slot { secret, public_key });
        Ok(Released { key, awaits_approval, others: enrolled.collect(), free_slot })
    }

    /// The released form of [`Self::keys_for_passkey`], for a passkey that needs no assertion.
    #[boxed]
    pub async fn wrapped_key_for_passkey(
        &self,
        secret: Hash,
    ) -> Result<(WrappedKey, bool), ServiceError> {
        self.keys_for_passkey(secret, None).await.map(|it| (it.key, it.awaits_approval))
    }

    /// Verifies the assertion, and returns the passkey's public keys: the known ones, or those that it reveals.
    async fn authenticate(
        &self,
        known: Vec<PasskeyPublicKey>,
        assertion: Option<(&RelyingParty, &Assertion)>,
    ) -> Result<Vec<PasskeyPublicKey>, ServiceError> {
        match assertion {
            None if known.is_empty() => Ok(known),
            None => {
                let reason = "this passkey must sign a challenge from /api/v1/passkey-challenges; reload the page";
                Err(ServiceError::Unauthenticated { reason: reason.to_owned() })
            }
            Some((party, assertion)) => {
                let learned = self.verify_assertion(party, assertion, &known).await?;
                Ok(if known.is_empty() { learned } else { known })
            }
        }
    }

    /// Spends a link that was sent by e-mail. It proves the address, so it releases the passphrase-wrapped key of
    /// every program that has exactly this address on record.
    #[boxed]
    pub async fn keys_for_link(&self, code: &str) -> Result<Released, ServiceError> {
        let (link, mut others) = (self.account_link(code).await?, Vec::new());
        let address = self.profile(link.person).await?.map(|it| it.email).unwrap_or_default();
        for other in self.keys_of_address(&address).await? {
            let (thumbprint, Some(person)) = (other.key.thumbprint(), other.person) else {
                continue;
            };
            if thumbprint != link.thumbprint
                && self
                    .profile(person)
                    .await?
                    .is_some_and(|it| it.email.eq_ignore_ascii_case(&address))
                && let Some(record) =
                    self.kernel.ledger.accounts().wrapped_key(passphrase_id(thumbprint)).await?
            {
                others.push(self.open_wrapped(&record).await?);
            }
        }
        let key = self.wrapped_key_for_link(code).await?;
        Ok(Released { key, awaits_approval: false, others, free_slot: None })
    }

    /// Spends a link that was sent by e-mail, and returns the key that its holder's passphrase wraps.
    #[boxed]
    pub async fn wrapped_key_for_link(&self, code: &str) -> Result<WrappedKey, ServiceError> {
        let link = self.account_link(code).await?;
        let record =
            self.kernel.ledger.accounts().wrapped_key(passphrase_id(link.thumbprint)).await?;
        let record = record.filter(|_| link.by_email).ok_or_else(|| ServiceError::NotFound {
            what: "passphrase",
            id: "for this link".to_owned(),
        })?;
        let wrapped = self.open_wrapped(&record).await?;
        self.spend_link(&link).await?;
        Ok(wrapped)
    }
}
