//! The registration operations of [`Service`]. Each is documented where it is implemented.

use attestry_log::Logged;
use attestry_proof::{
    hash::Hash,
    payload::{Payload, envelope::Envelope},
};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::Uuid;

use super::interview::earlier::{Before, Newest};
use crate::{Service, ServiceError};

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
    async fn would_take(
        &'a self,
        key: &'a KeyRecord,
        payload: &'a Payload,
    ) -> Result<(), ServiceError>;
    async fn register(&'a self, bytes: &'a [u8]) -> Result<Logged, ServiceError>;
    async fn stage_payload(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        digest: Hash,
        bytes: &'a [u8],
    ) -> Result<(), ServiceError>;
}
