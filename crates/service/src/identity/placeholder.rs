//! Placeholder keys, for staff who sign in through an identity provider before they have a signing key.
//!
//! Roles, sessions and access records all name a key. A placeholder is enrolled like any other, but half of its public
//! key is fixed text, so finding its private key is as hard as forging a signature. Its holder rotates to a real key
//! when they first sign.

use std::collections::BTreeMap;

use attestry_log::Logged;
use attestry_proof::{
    key::PublicKey,
    payload::key_event::{RevocationReason, RotationReason},
};
use attestry_store::{
    identity::sessions::SessionMethod,
    ledger::{KeyRecord, Roles},
};

use attestry_proof::payload::governance::PLACEHOLDER_PREFIX as PREFIX;

use super::{
    IdentityService, sessions::OpenedSession, sign_in::without_invitation,
    wrapped_keys::NewWrappedKey,
};
use crate::{ServiceError, boxed};

/// Whether no one can sign with this key.
#[must_use]
pub fn is_placeholder(key: &KeyRecord) -> bool {
    key.key.as_bytes().starts_with(PREFIX)
}

impl IdentityService {
    /// Enrolls a placeholder with the invitation that a sign-in gave, and opens a read-only session for it.
    #[boxed]
    pub async fn sign_in_without_key(&self, code: &str) -> Result<OpenedSession, ServiceError> {
        let (record, _) = self.enroll(code, self.new_placeholder()).await?;
        self.open_session(&record, SessionMethod::Oidc).await
    }

    fn new_placeholder(&self) -> PublicKey {
        // About half of all encodings are points of the curve.
        loop {
            let mut bytes = self.kernel.random::<32>();
            bytes[..PREFIX.len()].copy_from_slice(PREFIX);
            if let Ok(key) = PublicKey::from_bytes(&bytes) {
                return key;
            }
        }
    }

    /// Rotates the caller's placeholder to a key whose possession was proven.
    #[boxed]
    pub async fn replace_placeholder(
        &self,
        caller: &KeyRecord,
        key: PublicKey,
        wrapped: Option<&NewWrappedKey>,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        if !is_placeholder(caller) {
            return Err(ServiceError::HasKey { program: caller.program.clone() });
        }
        let person = self.holder_of(caller).await?;
        self.store_for_new_key(key, person, wrapped).await?;
        self.rotate(caller, key, RotationReason::DeviceChange).await
    }

    /// Revokes the placeholders whose roles are not the ones granted now, and returns the remaining keys. Their holder
    /// has no other way to sign in, so a placeholder must follow the groups.
    pub(super) async fn revoke_outdated_placeholders(
        &self,
        keys: Vec<KeyRecord>,
        granted: &BTreeMap<String, Roles>,
    ) -> Result<Vec<KeyRecord>, ServiceError> {
        let mut remaining = Vec::new();
        for key in keys {
            let roles = granted.get(&key.program).map(without_invitation).unwrap_or_default();
            if is_placeholder(&key) && roles != key.roles {
                let now = self.kernel.clock.now();
                match self.end_key(&key, RevocationReason::LeftProgram, now, Vec::new()).await {
                    Ok(_) | Err(ServiceError::RevokedKey { .. }) => continue,
                    Err(ServiceError::LastAdmin { .. }) => {}
                    Err(error) => return Err(error),
                }
            }
            remaining.push(key);
        }
        Ok(remaining)
    }
}
