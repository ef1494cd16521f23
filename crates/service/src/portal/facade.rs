//! The portal operations of [`Service`]. Each is documented where it is implemented.

use attestry_connectors::webhook::Reach;
use attestry_proof::hash::Hash;
use attestry_store::{ledger::KeyRecord, portal::AccountRecord};
use attestry_vault::FileStream;
use uuid::Uuid;

use super::{Actor, Credentials, Draft, Event, NewDraft, Onboarding, Put};
use crate::{Service, ServiceError, identity::members::PersonProfile, kernel::access::Stated};

delegate! {
    to portal;
    #[doc(hidden)]
    async fn put_service_account(
        &'a self,
        admin: &'a KeyRecord,
        program: &'a str,
        name: &'a str,
        scopes: &'a [String],
        webhook: Option<(Reach, &'a str)>,
    ) -> Result<Credentials, ServiceError>;
    #[doc(hidden)]
    async fn service_accounts(
        &'a self,
        admin: &'a KeyRecord,
        program: &'a str,
    ) -> Result<Vec<AccountRecord>, ServiceError>;
    #[doc(hidden)]
    async fn revoke_service_account(
        &'a self,
        admin: &'a KeyRecord,
        program: &'a str,
        name: &'a str,
    ) -> Result<(), ServiceError>;
    #[doc(hidden)]
    async fn service_account(&'a self, token: &'a str) -> Result<AccountRecord, ServiceError>;
    #[doc(hidden)]
    async fn put_draft(
        &'a self,
        account: &'a AccountRecord,
        new: NewDraft,
    ) -> Result<(Draft, Put), ServiceError>;
    #[doc(hidden)]
    async fn put_draft_with_prompt(
        &'a self,
        account: &'a AccountRecord,
        new: NewDraft,
        prompt: String,
    ) -> Result<(Draft, Put), ServiceError>;
    #[doc(hidden)]
    async fn drafts_with_external_id(
        &'a self,
        actor: &'a Actor,
        external_id: &'a str,
    ) -> Result<Vec<Draft>, ServiceError>;
    #[doc(hidden)]
    async fn invite_contractor(
        &'a self,
        account: &'a AccountRecord,
        profile: &'a PersonProfile,
    ) -> Result<Onboarding, ServiceError>;
    #[doc(hidden)]
    async fn draft_upload(
        &'a self,
        actor: &'a Actor,
        id: Uuid,
        sha256: Hash,
    ) -> Result<(Uuid, u64), ServiceError>;
    #[doc(hidden)]
    async fn portal_draft(
        &'a self,
        actor: &'a Actor,
        id: Uuid,
        stated: &'a Stated,
    ) -> Result<Draft, ServiceError>;
    #[doc(hidden)]
    async fn draft_file(
        &'a self,
        key: &'a KeyRecord,
        id: Uuid,
        sha256: Hash,
        stated: &'a Stated,
    ) -> Result<FileStream, ServiceError>;
    #[doc(hidden)]
    async fn portal_drafts(
        &'a self,
        actor: &'a Actor,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Draft>, ServiceError>;
    #[doc(hidden)]
    async fn drafts_to_sign(
        &'a self,
        key: &'a KeyRecord,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Draft>, ServiceError>;
    #[doc(hidden)]
    async fn erase_draft(
        &'a self,
        actor: &'a Actor,
        id: Uuid,
    ) -> Result<(), ServiceError>;
    #[doc(hidden)]
    async fn draft_events(
        &'a self,
        account: &'a AccountRecord,
        after: i64,
        limit: u32,
    ) -> Result<Vec<Event>, ServiceError>;
}
