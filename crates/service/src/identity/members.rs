//! Who the members of a program are. Names and addresses are sealed under a key of the person, and
//! go when that key goes; the log and this database know numbers.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use attestry_store::{
    identity::people::PersonRecord,
    ledger::{Invitation, KeyRecord},
};
use attestry_vault::{KeysError, VaultError};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::IdentityService;
use crate::{
    ServiceError,
    kernel::authorize::{Action, Thing},
};

/// Longest name or address, in bytes.
pub const PROFILE_TEXT_BYTES_MAX: usize = 254;

/// Members in one question.
const PAGE: u32 = 500;

/// Name and address of a person, sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PersonProfile {
    /// Name, as the person writes it.
    pub name: String,
    /// E-mail address.
    pub email: String,
}

impl IdentityService {
    /// The person with this address in the program; a new one if nobody has it there yet. What one
    /// program knows of people is nothing to another: its administrators could bind keys to them.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`], or a failing store or vault.
    pub(super) async fn known_person(
        &self,
        program: &str,
        profile: &PersonProfile,
    ) -> Result<Uuid, ServiceError> {
        let email = profile.email.trim().to_lowercase();
        let plausible = email.split_once('@').is_some_and(|(local, domain)| {
            !local.is_empty() && domain.contains('.') && !domain.contains('@')
        });
        let short = email.len().max(profile.name.len()) <= PROFILE_TEXT_BYTES_MAX;
        if !plausible || !short || profile.name.trim().is_empty() {
            return Err(ServiceError::Malformed {
                what: "person",
                reason: "a name and an e-mail address are required, each at most 254 bytes".into(),
            });
        }
        let fingerprint = self.address_fingerprint(program, &email).await?;
        let alias = self.alias(fingerprint).await?;
        if let Some(known) = self.kernel.ledger.people().person_by_address(alias).await? {
            return Ok(known);
        }
        let id = self.kernel.new_own_id();
        let sealed = self.seal_profile(id, profile).await?;
        let address = self.claim(fingerprint, id).await?;
        let person = PersonRecord { id, address, profile: Some(sealed) };
        Ok(self.kernel.ledger.people().add_person(&person).await?)
    }

    /// Members of a program with their names, by enrolment, at most `limit` enrolled at `from` or
    /// later.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    pub(super) async fn members(
        &self,
        caller: &KeyRecord,
        program: &str,
        from: LeafIndex,
        limit: u32,
    ) -> Result<Vec<(KeyRecord, Option<PersonProfile>)>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ReadMembers, Thing::Program(program))?;
        let mut members = Vec::new();
        for key in self.kernel.ledger.people().keys_in(program, from, limit).await? {
            let profile = match key.person {
                Some(person) => self.profile(person).await?,
                None => None,
            };
            members.push((key, profile));
        }
        Ok(members)
    }

    /// Names of those who hold these keys, as far as they are members of the caller's program and have one.
    ///
    /// # Errors
    /// As for [`Self::members`].
    pub(super) async fn names_of(
        &self,
        caller: &KeyRecord,
        keys: BTreeSet<Thumbprint>,
    ) -> Result<BTreeMap<Thumbprint, String>, ServiceError> {
        self.kernel.authorize(
            Some(caller),
            Action::ReadMembers,
            Thing::Program(&caller.program),
        )?;
        let mut names = BTreeMap::new();
        for key in keys {
            let member =
                self.kernel.ledger.key(key).await?.filter(|it| it.program == caller.program);
            let Some(person) = member.and_then(|member| member.person) else { continue };
            names.extend(self.profile(person).await?.map(|profile| (key, profile.name)));
        }
        Ok(names)
    }

    /// Keys of the members of the caller's program who have this name or e-mail address, whatever its capitals: of
    /// each the one that took the place of those before it.
    ///
    /// # Errors
    /// As for [`Self::members`].
    pub(super) async fn keys_called(
        &self,
        caller: &KeyRecord,
        who: &str,
    ) -> Result<BTreeSet<Thumbprint>, ServiceError> {
        let who = who.trim().to_lowercase();
        let mut keys = BTreeSet::new();
        let mut from = LeafIndex(0);
        loop {
            let page = self.members(caller, &caller.program, from, PAGE).await?;
            let Some((last, _)) = page.last() else { return Ok(keys) };
            from = LeafIndex(last.enrolled.0 + 1);
            for (record, person) in page {
                let Some(person) = person else { continue };
                if [person.name, person.email].iter().any(|it| it.trim().to_lowercase() == who) {
                    let latest = self.latest_key(record.key.thumbprint()).await?;
                    keys.insert(latest.key.thumbprint());
                }
            }
        }
    }

    /// Who holds these keys, as far as the caller may know it.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], or a failing store or vault.
    pub(super) async fn holders(
        &self,
        caller: &KeyRecord,
        keys: BTreeSet<Thumbprint>,
    ) -> Result<BTreeMap<Thumbprint, PersonProfile>, ServiceError> {
        let mut holders = BTreeMap::new();
        for key in keys {
            let record = self.kernel.key(key).await?;
            let program = Thing::Program(&record.program);
            let may_know =
                self.kernel.authorize(Some(caller), Action::ReadMembers, program).is_ok();
            let Some(person) = record.person.filter(|_| may_know) else { continue };
            holders.extend(self.profile(person).await?.map(|profile| (key, profile)));
        }
        Ok(holders)
    }

    /// Invitations that can still be used, at most `limit`, with whom they are for as far as the caller
    /// may know.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    pub(super) async fn invited(
        &self,
        caller: &KeyRecord,
        after: Option<Hash>,
        limit: u32,
    ) -> Result<Vec<(Invitation, Option<PersonProfile>)>, ServiceError> {
        let mut invited = Vec::new();
        for invitation in self.invitations(caller, after, limit).await? {
            let program = Thing::Program(&invitation.program);
            let may_know =
                self.kernel.authorize(Some(caller), Action::ReadMembers, program).is_ok();
            let profile = match invitation.person.filter(|_| may_know) {
                Some(person) => self.profile(person).await?,
                None => None,
            };
            invited.push((invitation, profile));
        }
        Ok(invited)
    }

    /// Name and address of a person; `None` once erased.
    pub(crate) async fn profile(
        &self,
        person: Uuid,
    ) -> Result<Option<PersonProfile>, ServiceError> {
        match self.kernel.ledger.people().person(person).await?.and_then(|record| record.profile) {
            Some(sealed) => match self.open_profile(person, &sealed).await {
                // Erased, but for the row.
                Err(ServiceError::Vault(VaultError::Keys(KeysError::Destroyed { .. }))) => Ok(None),
                profile => profile.map(Some),
            },
            None => Ok(None),
        }
    }
}
