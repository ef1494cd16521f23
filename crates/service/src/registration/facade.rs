//! The methods of [`Service`] that forward to the registration domain, where each is documented.

use attestry_log::Logged;
use attestry_proof::{
    hash::Hash,
    payload::{Payload, envelope::Envelope},
};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::Uuid;

use super::attestations::AttestationsRefused;
use super::interview::earlier::{Before, Newest};
use crate::{Service, ServiceError};

delegate_detailed! {
    to registration;

    async fn would_take(
        &'a self,
        key: &'a KeyRecord,
        payload: &'a Payload,
    ) -> ();
    async fn register(&'a self, bytes: &'a [u8]) -> Logged;
}

delegate! {
    to registration;

    async fn amendable(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<SubmissionRecord, ServiceError>;
    async fn newest_about(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Newest, ServiceError>;
    async fn said_before(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Before, ServiceError>;
    async fn signed_last(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Option<Envelope>, ServiceError>;
    async fn register_attestations(
        &'a self,
        statements: &'a [&'a [u8]],
    ) -> Result<Vec<Logged>, AttestationsRefused>;
    async fn stage_payload(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        digest: Hash,
        bytes: &'a [u8],
    ) -> Result<(), ServiceError>;
}

impl Service {
    /// The name of the person who holds this key, if it is on record.
    ///
    /// # Errors
    /// A failing store or vault.
    #[doc(hidden)]
    pub async fn signer_name(&self, key: &KeyRecord) -> Result<Option<String>, ServiceError> {
        let Some(person) = key.person else { return Ok(None) };
        Ok(self.identity.profile(person).await?.map(|profile| profile.name))
    }
}
