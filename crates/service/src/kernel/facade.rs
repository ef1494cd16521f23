//! The methods of [`Service`] that forward to the kernel domain, where each is documented.

use std::sync::Arc;

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::access::{AccessAct, AccessObject},
    size::LeafIndex,
};
use attestry_store::{
    identity::people::WorkFilter,
    ledger::{EntryRecord, KeyRecord, SubmissionRecord},
};
use uuid::Uuid;

use super::{
    access::Stated,
    archive::LoggedPolicies,
    authorize::{Action, Thing},
    explain::{Explained, Question},
    policies::{Policies, PolicyFileBytes},
};
use crate::{Service, ServiceError};

delegate! {
    to kernel;

    async fn open_payload(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        index: LeafIndex,
        stated: &'a Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError>;
    async fn open_sealed(
        &'a self,
        caller: &'a KeyRecord,
        action: Action,
        submission: Uuid,
        act_and_object: (AccessAct, AccessObject),
        stated: &'a Stated,
    ) -> Result<SubmissionRecord, ServiceError>;
    async fn is_theirs(
        &'a self,
        caller: &'a KeyRecord,
        record: &'a SubmissionRecord,
    ) -> Result<bool, ServiceError>;
    async fn policy_versions(
        &'a self,
        before: u64,
        limit: usize,
    ) -> Result<Vec<LoggedPolicies>, ServiceError>;
    async fn archived_policies(
        &'a self,
        digest: Hash,
    ) -> Result<Option<Vec<PolicyFileBytes>>, ServiceError>;
    async fn policy_file(&'a self, sha256: Hash) -> Result<Vec<u8>, ServiceError>;
    async fn explain_decision(
        &'a self,
        caller: &'a KeyRecord,
        question: &'a Question,
    ) -> Result<Explained, ServiceError>;
    async fn key(&'a self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError>;
    async fn valid_key(&'a self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError>;
    async fn register_policies(&'a self) -> Result<(), ServiceError>;
    async fn entry(&'a self, index: LeafIndex) -> Result<EntryRecord, ServiceError>;
    async fn submission_for(
        &'a self,
        caller: &'a KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<(SubmissionRecord, Arc<KeyRecord>), ServiceError>;
    async fn own_submissions(
        &'a self,
        caller: &'a KeyRecord,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<SubmissionRecord>, ServiceError>;
    async fn work_list(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        filter: WorkFilter,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<SubmissionRecord>, ServiceError>;
    async fn payload_of(
        &'a self,
        submission: Uuid,
        index: LeafIndex,
    ) -> Result<Option<(Vec<u8>, bool)>, ServiceError>;
    async fn public_payload(&'a self, digest: Hash) -> Result<Vec<u8>, ServiceError>;
}

impl Service {
    pub fn authorize(
        &self,
        caller: Option<&KeyRecord>,
        action: attestry_policy::access::Action,
        thing: Thing<'_>,
    ) -> Result<(), ServiceError> {
        self.kernel.authorize(caller, action, thing)
    }

    pub fn authorize_with(
        &self,
        caller: Option<&KeyRecord>,
        action: attestry_policy::access::Action,
        thing: Thing<'_>,
        second: Option<&KeyRecord>,
    ) -> Result<(), ServiceError> {
        self.kernel.authorize_with(caller, action, thing, second)
    }

    #[must_use]
    pub fn policies(&self) -> Arc<Policies> {
        self.kernel.policies()
    }

    pub async fn adopt_policies(
        &self,
        policies: impl Into<Arc<Policies>>,
    ) -> Result<Hash, ServiceError> {
        self.kernel.adopt_policies(policies).await
    }
}

impl Service {
    /// Names the organization that runs the service, for its pages and certificates.
    #[doc(hidden)]
    pub fn set_operator(&self, name: Option<String>) {
        *self.kernel.operator.lock() = name;
    }

    #[doc(hidden)]
    #[must_use]
    pub fn operator(&self) -> Option<String> {
        self.kernel.operator.lock().clone()
    }
}
