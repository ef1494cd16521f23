//! The methods of [`Service`] that forward to the identity domain, where each is documented.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use attestry_log::Logged;
use attestry_proof::{
    hash::Hash,
    key::{PublicKey, Thumbprint},
    payload::key_event::RotationReason,
    size::LeafIndex,
};
use attestry_store::{
    identity::{
        people::ProgramRecord,
        sessions::{SessionMethod, SessionRecord},
    },
    ledger::{Invitation, KeyRecord, Roles},
};
use chrono::{DateTime, Utc};
use uuid::Uuid;

use super::{
    enroll::Invited,
    profile::PersonProfile,
    programs::{NewProgram, ProgramProfile},
    sessions::{Challenge, OpenedSession, SessionSecret},
    sign_in::{ProviderIdentity, SignedIn},
};
use crate::{Service, ServiceError};

delegate! {
    to identity;

    async fn invite(
        &'a self,
        caller: &'a KeyRecord,
        roles: Roles,
        program: &'a str,
        person: Option<Uuid>,
    ) -> Result<Invited, ServiceError>;
    async fn invite_person(
        &'a self,
        caller: &'a KeyRecord,
        roles: Roles,
        program: &'a str,
        profile: &'a PersonProfile,
    ) -> Result<Invited, ServiceError>;
    async fn invite_first_admin(&'a self) -> Result<Option<Invited>, ServiceError>;
    async fn invitations(
        &'a self,
        caller: &'a KeyRecord,
        after: Option<Hash>,
        limit: u32,
    ) -> Result<Vec<Invitation>, ServiceError>;
    async fn cancel_invitation(
        &'a self,
        caller: &'a KeyRecord,
        code_digest: Hash,
    ) -> Result<(), ServiceError>;
    async fn require_invitation(&'a self, code: &'a str) -> Result<Invitation, ServiceError>;
    async fn enroll(
        &'a self,
        code: &'a str,
        key: PublicKey,
    ) -> Result<(KeyRecord, Logged), ServiceError>;
    async fn known_person(
        &'a self,
        program: &'a str,
        profile: &'a PersonProfile,
    ) -> Result<Uuid, ServiceError>;
    async fn members(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        from: LeafIndex,
        limit: u32,
    ) -> Result<Vec<(KeyRecord, Option<PersonProfile>)>, ServiceError>;
    async fn names_of(
        &'a self,
        caller: &'a KeyRecord,
        keys: BTreeSet<Thumbprint>,
    ) -> Result<BTreeMap<Thumbprint, String>, ServiceError>;
    async fn keys_called(
        &'a self,
        caller: &'a KeyRecord,
        who: &'a str,
    ) -> Result<BTreeSet<Thumbprint>, ServiceError>;
    async fn holders(
        &'a self,
        caller: &'a KeyRecord,
        keys: BTreeSet<Thumbprint>,
    ) -> Result<BTreeMap<Thumbprint, PersonProfile>, ServiceError>;
    async fn invited(
        &'a self,
        caller: &'a KeyRecord,
        after: Option<Hash>,
        limit: u32,
    ) -> Result<Vec<(Invitation, Option<PersonProfile>)>, ServiceError>;
    async fn allows_originals(&'a self, program: &'a str) -> Result<bool, ServiceError>;
    async fn require_originals_allowed(&'a self, program: &'a str) -> Result<(), ServiceError>;
    async fn set_allows_originals(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        allowed: bool,
    ) -> Result<(), ServiceError>;
    async fn open_program(
        &'a self,
        caller: &'a KeyRecord,
        new: NewProgram<'a>,
    ) -> Result<ProgramRecord, ServiceError>;
    async fn programs(
        &'a self,
        caller: &'a KeyRecord,
        after: &'a str,
        limit: u32,
    ) -> Result<Vec<(ProgramRecord, Option<ProgramProfile>)>, ServiceError>;
    async fn opened_programs(
        &'a self,
        caller: &'a KeyRecord,
        after: &'a str,
        limit: u32,
    ) -> Result<Vec<ProgramRecord>, ServiceError>;
    async fn keys_of_program(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        from: LeafIndex,
        limit: u32,
    ) -> Result<Vec<KeyRecord>, ServiceError>;
    async fn set_retention(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        days: Option<u32>,
    ) -> Result<ProgramRecord, ServiceError>;
    async fn rotate(
        &'a self,
        caller: &'a KeyRecord,
        key: PublicKey,
        reason: RotationReason,
    ) -> Result<(KeyRecord, Logged), ServiceError>;
    async fn require_approved(
        &'a self,
        lost: Thumbprint,
        replacement: Thumbprint,
    ) -> Result<(), ServiceError>;
    async fn replace_lost(
        &'a self,
        lost: Thumbprint,
        key: PublicKey,
    ) -> Result<(KeyRecord, Logged), ServiceError>;
    async fn open_session(
        &'a self,
        key: &'a KeyRecord,
        method: SessionMethod,
    ) -> Result<OpenedSession, ServiceError>;
    async fn session(
        &'a self,
        secret: &'a SessionSecret,
    ) -> Result<(SessionRecord, Arc<KeyRecord>), ServiceError>;
    async fn sessions_of(
        &'a self,
        caller: &'a KeyRecord,
        thumbprint: Thumbprint,
    ) -> Result<Vec<SessionRecord>, ServiceError>;
    async fn end_session(&'a self, caller: &'a KeyRecord, id: Uuid) -> Result<(), ServiceError>;
    async fn sign_in(
        &'a self,
        identity: &'a ProviderIdentity,
        granted: &'a BTreeMap<String, Roles>,
        program: Option<&'a str>,
        known: Option<Uuid>,
    ) -> Result<SignedIn, ServiceError>;
    async fn issue_challenge(&'a self, thumbprint: Thumbprint) -> Result<Challenge, ServiceError>;
    async fn redeem_challenge(
        &'a self,
        nonce: &'a str,
        thumbprint: Thumbprint,
    ) -> Result<(), ServiceError>;
}

impl Service {
    #[must_use]
    pub fn time(&self) -> DateTime<Utc> {
        self.identity.time()
    }

    #[must_use]
    pub fn challenge(&self, thumbprint: Thumbprint) -> Challenge {
        self.identity.challenge(thumbprint)
    }

    pub fn answer_challenge(
        &self,
        nonce: &str,
        thumbprint: Thumbprint,
    ) -> Result<(), ServiceError> {
        self.identity.answer_challenge(nonce, thumbprint)
    }
}
