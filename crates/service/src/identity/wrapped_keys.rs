//! Signing keys that a browser encrypted under a passkey or a passphrase. The service cannot decrypt them.
//!
//! A passkey yields two values: one wraps the key, and the other is the secret that, with an assertion, releases the
//! ciphertext. A
//! passphrase can be guessed, so its ciphertext is released only to a session or for a link that was sent by e-mail.

use attestry_log::Logged;
use attestry_proof::{
    hash::Hash,
    key::{PublicKey, Thumbprint},
};
use attestry_store::{identity::accounts::WrappedKeyRecord, ledger::KeyRecord};
use attestry_vault::{KeysError, VaultError};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{IdentityService, fingerprint::ADDRESS_BOOK, passkeys::PasskeyPublicKey};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        safeguards::record::Retired,
    },
};

/// Most wrapped copies of one signing key.
const WRAPPED_KEYS_MAX: u32 = 10;
/// Longest ciphertext, in base64. A browser's has at most 300 characters.
const CIPHERTEXT_CHARACTERS_MAX: usize = 1024;

/// A wrapped key to be stored.
#[derive(Clone)]
pub struct NewWrappedKey {
    /// The encrypted key, in base64.
    pub ciphertext: String,
    /// The secret that a passkey yields; `None` for a passphrase.
    pub passkey_secret: Option<Hash>,
    /// The passkey's public key. Without it, the passkey is verified from its next use on.
    pub passkey_public_key: Option<PasskeyPublicKey>,
}

/// What the service encrypts of a wrapped key.
#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum Stored {
    Ciphertext(String),
    /// Released only for an assertion under one of these keys.
    Guarded {
        ciphertext: String,
        public_keys: Vec<PasskeyPublicKey>,
    },
}

impl Stored {
    fn new(ciphertext: String, public_keys: Vec<PasskeyPublicKey>) -> Self {
        if public_keys.is_empty() {
            Self::Ciphertext(ciphertext)
        } else {
            Self::Guarded { ciphertext, public_keys }
        }
    }
}

/// A stored wrapped key.
#[derive(Clone, Debug)]
pub struct WrappedKey {
    /// Its ID.
    pub id: Hash,
    /// Whether a passkey wraps it, and not a passphrase.
    pub is_passkey: bool,
    /// The encrypted key, in base64.
    pub ciphertext: String,
    /// Unix seconds.
    pub created_at: i64,
    pub(super) public_keys: Vec<PasskeyPublicKey>,
}

impl WrappedKey {
    /// Whether it is released only for a WebAuthn assertion.
    #[must_use]
    pub fn is_verified(&self) -> bool {
        !self.public_keys.is_empty()
    }
}

impl IdentityService {
    /// A person's e-mail address. The caller must have checked that it goes to that person.
    #[boxed]
    pub async fn address_of(&self, person: Option<Uuid>) -> Result<Option<String>, ServiceError> {
        let Some(person) = person else { return Ok(None) };
        Ok(self.profile(person).await?.map(|profile| profile.email))
    }

    /// Enrolls a key whose possession was proven. The wrapped copy is stored first, so a crash cannot leave an
    /// enrolled key that no one can unlock.
    #[boxed]
    pub async fn enroll_wrapped(
        &self,
        code: &str,
        key: PublicKey,
        wrapped: Option<&NewWrappedKey>,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        let invitation = self.require_invitation(code).await?;
        self.store_for_new_key(key, invitation.person, wrapped).await?;
        self.enroll(code, key).await
    }

    /// Refuses a key that is already enrolled, and stores its wrapped copy unless the holder keeps a key file.
    pub(crate) async fn store_for_new_key(
        &self,
        key: PublicKey,
        person: Option<Uuid>,
        wrapped: Option<&NewWrappedKey>,
    ) -> Result<(), ServiceError> {
        let thumbprint = key.thumbprint();
        if self.kernel.ledger.key(thumbprint).await?.is_some() {
            return Err(ServiceError::KeyEnrolled { thumbprint });
        }
        if let Some(wrapped) = wrapped {
            self.store_wrapped(thumbprint, person, wrapped).await?;
        }
        Ok(())
    }

    /// Adds a passkey to the caller's key, or sets its one passphrase.
    #[boxed]
    pub async fn add_wrapped_key(
        &self,
        caller: &KeyRecord,
        wrapped: &NewWrappedKey,
    ) -> Result<WrappedKey, ServiceError> {
        self.kernel.authorize(Some(caller), Action::RotateKey, Thing::Key(caller))?;
        let person = self.holder_of(caller).await?;
        self.store_wrapped(caller.key.thumbprint(), person, wrapped).await
    }

    async fn store_wrapped(
        &self,
        thumbprint: Thumbprint,
        person: Option<Uuid>,
        wrapped: &NewWrappedKey,
    ) -> Result<WrappedKey, ServiceError> {
        let malformed = |reason: String| ServiceError::Malformed { what: "wrapped key", reason };
        let ciphertext = wrapped.ciphertext.clone();
        if !(1..=CIPHERTEXT_CHARACTERS_MAX).contains(&ciphertext.len())
            || STANDARD.decode(&ciphertext).is_err()
        {
            return Err(malformed(format!(
                "the ciphertext must be 1 to {CIPHERTEXT_CHARACTERS_MAX} characters of base64"
            )));
        }
        let id = wrapped.passkey_secret.map_or_else(|| passphrase_id(thumbprint), passkey_id);
        let (is_passkey, created_at) = (wrapped.passkey_secret.is_some(), self.kernel.now());
        let public_keys: Vec<_> = wrapped.passkey_public_key.iter().cloned().collect();
        if public_keys.iter().any(|key| !is_passkey || !key.is_well_formed()) {
            return Err(malformed(
                "passkey_public_key must be a passkey's ES256, EdDSA or RS256 key".into(),
            ));
        }
        let stored = Stored::new(ciphertext.clone(), public_keys.clone());
        let sealed = self.seal_profile(person.unwrap_or(ADDRESS_BOOK), &stored).await?;
        let record = WrappedKeyRecord { id, thumbprint, person, is_passkey, sealed, created_at };
        let is_closed = match wrapped.passkey_secret {
            Some(secret) => self.has_only_slots(secret).await?,
            None => false,
        };
        let retired = self.retirement(thumbprint, id, Some(&record)).await?;
        let put = self.kernel.ledger.accounts().put_wrapped_key(&record, WRAPPED_KEYS_MAX);
        if is_closed || !self.kernel.journaled(retired, put).await? {
            return Err(malformed(format!(
                "a key can have at most {WRAPPED_KEYS_MAX} sign-in methods, and a passkey secret serves \
                 one key; remove a method or create another passkey"
            )));
        }
        Ok(WrappedKey { id, is_passkey, ciphertext, created_at, public_keys })
    }

    /// The wrapped copies of the caller's key, oldest first.
    #[boxed]
    pub async fn wrapped_keys(&self, caller: &KeyRecord) -> Result<Vec<WrappedKey>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::RotateKey, Thing::Key(caller))?;
        let mut opened = Vec::new();
        for record in self.kernel.ledger.accounts().wrapped_keys_of(caller.key.thumbprint()).await?
        {
            opened.push(self.open_wrapped(&record).await?);
        }
        Ok(opened)
    }

    #[boxed]
    pub async fn remove_wrapped_key(
        &self,
        caller: &KeyRecord,
        id: Hash,
    ) -> Result<(), ServiceError> {
        self.kernel.authorize(Some(caller), Action::RotateKey, Thing::Key(caller))?;
        let retired = self.retirement(caller.key.thumbprint(), id, None).await?;
        let remove = self.kernel.ledger.accounts().remove_wrapped_key(caller.key.thumbprint(), id);
        match self.kernel.journaled(retired, remove).await? {
            true => Ok(()),
            false => Err(ServiceError::NotFound { what: "wrapped key", id: id.to_hex() }),
        }
    }

    /// The journal's record of the end of a wrapped key, which keeps a restore from bringing it back.
    async fn retirement(
        &self,
        key: Thumbprint,
        id: Hash,
        successor: Option<&WrappedKeyRecord>,
    ) -> Result<Option<crate::kernel::safeguards::Safeguard>, ServiceError> {
        let stored = self.kernel.ledger.accounts().wrapped_key(id).await?;
        let version =
            stored.filter(|it| it.thumbprint == key).map(|it| Retired::version_of_wrapped_key(&it));
        let kept = successor.map(Retired::version_of_wrapped_key);
        Ok(version.filter(|version| Some(*version) != kept).map(Retired::record))
    }

    pub(super) async fn store_again(
        &self,
        record: WrappedKeyRecord,
        wrapped: &WrappedKey,
    ) -> Result<(), ServiceError> {
        let stored = Stored::new(wrapped.ciphertext.clone(), wrapped.public_keys.clone());
        let sealed = self.seal_profile(record.person.unwrap_or(ADDRESS_BOOK), &stored).await?;
        self.kernel
            .ledger
            .accounts()
            .put_wrapped_key(&WrappedKeyRecord { sealed, ..record }, WRAPPED_KEYS_MAX)
            .await?;
        Ok(())
    }

    pub(crate) async fn has_passphrase(&self, key: Thumbprint) -> Result<bool, ServiceError> {
        Ok(self.kernel.ledger.accounts().wrapped_key(passphrase_id(key)).await?.is_some())
    }

    /// Keeps the passkeys of a key usable after its holder's name is erased. They contain no personal data.
    pub(crate) async fn detach_passkeys(&self, key: Thumbprint) -> Result<(), ServiceError> {
        for record in self.kernel.ledger.accounts().wrapped_keys_of(key).await? {
            if !record.is_passkey || record.person.is_none() {
                continue;
            }
            let wrapped = match self.open_wrapped(&record).await {
                Err(ServiceError::Vault(VaultError::Keys(KeysError::Destroyed { .. }))) => continue,
                wrapped => wrapped?,
            };
            self.store_again(WrappedKeyRecord { person: None, ..record }, &wrapped).await?;
        }
        Ok(())
    }

    /// Whether a key is stored here under a passphrase and no passkey. Unlocking it takes an e-mail address.
    pub(crate) async fn needs_address(&self, key: Thumbprint) -> Result<bool, ServiceError> {
        let copies = self.kernel.ledger.accounts().wrapped_keys_of(key).await?;
        Ok(!copies.is_empty() && copies.iter().all(|copy| !copy.is_passkey))
    }

    pub(super) async fn open_wrapped(
        &self,
        record: &WrappedKeyRecord,
    ) -> Result<WrappedKey, ServiceError> {
        let under = record.person.unwrap_or(ADDRESS_BOOK);
        let (ciphertext, public_keys) =
            match self.kernel.open_profile(under, &record.sealed).await? {
                Stored::Ciphertext(ciphertext) => (ciphertext, Vec::new()),
                Stored::Guarded { ciphertext, public_keys } => (ciphertext, public_keys),
            };
        let (id, is_passkey, created_at) = (record.id, record.is_passkey, record.created_at);
        Ok(WrappedKey { id, is_passkey, ciphertext, created_at, public_keys })
    }
}

pub(super) fn passkey_id(secret: Hash) -> Hash {
    Hash::of_parts(&[b"attestry/passkey/v1", secret.as_bytes()])
}

pub(super) fn passphrase_id(key: Thumbprint) -> Hash {
    Hash::of_parts(&[b"attestry/passphrase/v1", key.0.as_bytes()])
}
