//! Finding people by e-mail address or provider identity, without storing anything that outlives their erasure.
//!
//! A fingerprint is a keyed hash under a key that is never destroyed, so it would confirm a guess for as long as a
//! copy of its row exists. The ledger therefore holds an alias, which is a hash of the fingerprint under the person's
//! own key, and a claim: the fingerprint encrypted under that key. Each process reads the claims to learn whose key
//! gives a fingerprint's alias. The earliest claim with a live key counts, so the ledger's unique columns still decide
//! between concurrent writers.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::hash::Hash;
use attestry_store::confidential::Claim;
use attestry_vault::{KeysError, SubmissionKey, Vault, open_payload};
use uuid::Uuid;

use super::IdentityService;
use crate::{ServiceError, kernel::own_ids::own_id};

/// Whose key the fingerprints are made with: that of an id nobody has.
pub(crate) const ADDRESS_BOOK: Uuid = own_id(*b"attestry-address");

/// What a claim is bound to, besides its person.
const CLAIM: Hash = Hash(*b"attestry/address-claim/v1\0\0\0\0\0\0\0");

/// Claims read at a time.
const PAGE: u32 = 4096;

/// The claims that this process has read.
#[derive(Default)]
pub(super) struct Claims(tokio::sync::Mutex<Read>);

#[derive(Default)]
struct Read {
    /// Number of the last of them.
    last: u64,
    /// Who claimed each fingerprint, earliest first.
    claimants: HashMap<Hash, Vec<Uuid>>,
}

/// A person's alias of a fingerprint, and their claim to it.
pub(crate) fn claim_of(
    vault: &Vault,
    (person, key): (Uuid, &SubmissionKey),
    fingerprint: Hash,
) -> Result<(Hash, Claim), ServiceError> {
    let sealed = vault.seal_payload(key, person, &CLAIM, fingerprint.as_bytes())?;
    Ok((alias_under(key, fingerprint), Claim { person, sealed }))
}

fn alias_under(key: &SubmissionKey, fingerprint: Hash) -> Hash {
    key.fingerprint("attestry/address-alias/v1", &fingerprint.to_hex())
}

impl IdentityService {
    /// What to look a fingerprint up by. Without a claim that is the fingerprint itself, as in an unconverted ledger.
    pub(super) async fn alias(&self, fingerprint: Hash) -> Result<Hash, ServiceError> {
        let claimants = self.claimants(&[fingerprint]).await?.pop().unwrap_or_default();
        self.alias_among(fingerprint, claimants).await
    }

    /// The person who was invited to a program with this e-mail address.
    pub(crate) async fn person_at(
        &self,
        program: &str,
        email: &str,
    ) -> Result<Option<Uuid>, ServiceError> {
        let address = self.alias(self.address_fingerprint(program, email).await?).await?;
        Ok(self.kernel.ledger.people().person_by_address(address).await?)
    }

    /// The same as [`Self::alias`] for many fingerprints, with one look at the claims.
    pub(super) async fn aliases(&self, fingerprints: &[Hash]) -> Result<Vec<Hash>, ServiceError> {
        let mut aliases = Vec::with_capacity(fingerprints.len());
        for (fingerprint, claimants) in fingerprints.iter().zip(self.claimants(fingerprints).await?)
        {
            aliases.push(self.alias_among(*fingerprint, claimants).await?);
        }
        Ok(aliases)
    }

    async fn alias_among(
        &self,
        fingerprint: Hash,
        claimants: Vec<Uuid>,
    ) -> Result<Hash, ServiceError> {
        for person in claimants {
            match self.kernel.vault.existing_key(person).await {
                Ok(key) => return Ok(alias_under(&key, fingerprint)),
                Err(KeysError::Destroyed { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(fingerprint)
    }

    /// What to store for a fingerprint that the ledger does not have, and that is to be this person's.
    pub(super) async fn claim(
        &self,
        fingerprint: Hash,
        person: Uuid,
    ) -> Result<Hash, ServiceError> {
        let key = self.kernel.vault.submission_key(person).await?;
        let (own, claim) = claim_of(&self.kernel.vault, (person, &key), fingerprint)?;
        if !self.kernel.ledger.confidential().claim(&claim).await? {
            return Ok(fingerprint);
        }
        let alias = self.alias(fingerprint).await?;
        // The fingerprint comes back if the person was erased meanwhile, and must not be stored.
        Ok(if alias == fingerprint { own } else { alias })
    }

    async fn claimants(&self, fingerprints: &[Hash]) -> Result<Vec<Vec<Uuid>>, ServiceError> {
        let vault = &self.kernel.vault;
        let mut read = self.claims.0.lock().await;
        loop {
            let page = self.kernel.ledger.confidential().claims(read.last, PAGE).await?;
            if page.is_empty() {
                let of = |it: &Hash| read.claimants.get(it).cloned().unwrap_or_default();
                return Ok(fingerprints.iter().map(of).collect());
            }
            let persons: BTreeSet<Uuid> = page.iter().map(|(_, claim)| claim.person).collect();
            vault.remember_keys(&persons).await?;
            for (number, Claim { person, sealed }) in page {
                let opened = match vault.existing_key(person).await {
                    Ok(key) => open_payload(&key, person, &CLAIM, &sealed).ok(),
                    Err(error) if error.is_transient() => return Err(error.into()),
                    // Erased, or damaged.
                    Err(_) => None,
                };
                if let Some(claimed) = opened.as_deref().and_then(Hash::from_slice) {
                    read.claimants.entry(claimed).or_default().push(person);
                }
                read.last = number;
            }
        }
    }

    /// The fingerprint of an e-mail address in a program, however it is written.
    ///
    /// # Errors
    /// A failing vault.
    pub(super) async fn address_fingerprint(
        &self,
        program: &str,
        email: &str,
    ) -> Result<Hash, ServiceError> {
        let key = self.kernel.vault.submission_key(ADDRESS_BOOK).await?;
        let of =
            |email: &str| key.fingerprint("attestry/address/v1", &format!("{program}\n{email}"));
        let (lowered, mailbox) =
            (email.trim().to_lowercase(), of(&crate::kernel::person::mailbox(email)));
        // Earlier releases recorded each spelling as a person of its own, or kept a final sigma in the mailbox.
        let mut earlier = vec![of(&lowered), of(&crate::kernel::person::mailbox(&lowered))];
        earlier.dedup();
        for stored in earlier.into_iter().filter(|it| *it != mailbox) {
            let alias = self.alias(stored).await?;
            if self.kernel.ledger.people().person_by_address(alias).await?.is_some() {
                return Ok(stored);
            }
        }
        Ok(mailbox)
    }

    /// The fingerprint of what a provider calls somebody.
    ///
    /// # Errors
    /// A failing vault.
    pub(super) async fn identity_fingerprint(
        &self,
        issuer: &str,
        subject: &str,
    ) -> Result<Hash, ServiceError> {
        let key = self.kernel.vault.submission_key(ADDRESS_BOOK).await?;
        // An issuer is a URL and holds no line break.
        Ok(key.fingerprint("attestry/identity/v1", &format!("{issuer}\n{subject}")))
    }
}
