//! Signing in through an identity provider: which person it is, what their groups give them now, and
//! so a session for their key, or an invitation to enrol one.
//!
//! A provider speaks for who somebody is, never for what they state: that takes their key. What the
//! groups give is asked at each sign-in, and suspends the keys whose roles it lacks.
//!
//! Nobody becomes a legal officer by it. Destroying takes two of them, and a provider cannot tell whether
//! a newcomer is somebody who has a key here already, under another address or none.
//!
//! Only a verified address tells one person from another. The key of someone without one has no person
//! as far as the rules are concerned, until a later sign-in brings such an address.

use std::collections::BTreeMap;

use attestry_store::{
    identity::{people::PersonRecord, sessions::SessionMethod},
    ledger::{KeyRecord, Role, Roles},
};
use uuid::Uuid;

use super::{
    IdentityService,
    enroll::Invited,
    profile::{PROFILE_TEXT_BYTES_MAX, PersonProfile},
    sessions::OpenedSession,
};
use crate::{ServiceError, boxed};

/// Somebody, as a provider knows them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProviderIdentity {
    /// The provider.
    pub issuer: String,
    /// Its name for them, which it gives to nobody else.
    pub subject: String,
    /// Their address, if the provider has verified it.
    pub email: Option<String>,
    /// Their name, as the provider has it.
    pub name: Option<String>,
}

/// What a sign-in comes to.
#[derive(Clone, Debug)]
pub enum SignedIn {
    /// A session for the key that they have.
    Session(OpenedSession),
    /// They have no key in this program yet: a code to enrol one.
    Invited(Invited),
}

impl IdentityService {
    /// Signs somebody in whom a provider vouches for. `granted` is what their groups give, by
    /// program; `program` is where they want to go; `known` is whom a session of their own key has
    /// shown them to be.
    ///
    /// # Errors
    /// [`ServiceError::NothingGranted`], [`ServiceError::RolesNotGranted`], [`ServiceError::InvitedOnly`],
    /// [`ServiceError::ProgramUnclear`], [`ServiceError::IdentityTaken`],
    /// [`ServiceError::AddressKnown`] or a failing store.
    #[boxed]
    pub async fn sign_in(
        &self,
        identity: &ProviderIdentity,
        granted: &BTreeMap<String, Roles>,
        program: Option<&str>,
        known: Option<Uuid>,
    ) -> Result<SignedIn, ServiceError> {
        self.sign_in_claiming((identity, None), granted, program, known).await
    }

    /// As [`Self::sign_in`], with an address that the provider gives but has not verified. It identifies
    /// no one, but a newcomer is refused if it is a member's.
    #[boxed]
    pub async fn sign_in_claiming(
        &self,
        (identity, unverified): (&ProviderIdentity, Option<&str>),
        granted: &BTreeMap<String, Roles>,
        program: Option<&str>,
        known: Option<Uuid>,
    ) -> Result<SignedIn, ServiceError> {
        let people = Box::pin(self.linked_people(identity, known)).await?;
        let person = people.first().copied();
        let mut keys = Vec::new();
        for linked in &people {
            self.learn_address(*linked, identity).await?;
            keys.extend(self.kernel.ledger.people().keys_of(*linked).await?);
        }
        keys.retain(|key| key.revoked.is_none());
        // The last key is preferred, and a member who has just used a key stays with it.
        keys.sort_by_key(|key| known.is_some() && key.person == known);
        let keys = self.revoke_outdated_placeholders(keys, granted).await?;
        Box::pin(self.apply_sign_in(identity, &people, &keys, granted)).await?;
        for key in keys.iter().filter(|key| !is_covered(key, granted)) {
            // Whoever left a group does not stay on an older sign-in either.
            let thumbprint = key.key.thumbprint();
            self.kernel.ledger.sessions().end_sessions_of(thumbprint, SessionMethod::Oidc).await?;
        }
        let wanted: BTreeMap<&str, &Roles> = granted
            .iter()
            .map(|(name, roles)| (name.as_str(), roles))
            .filter(|(name, _)| program.is_none_or(|program| program == *name))
            .collect();
        if wanted.is_empty() {
            return Err(ServiceError::NothingGranted { program: program.map(str::to_owned) });
        }
        // The newest first: a replacement counts before what it replaced.
        let own = keys.iter().rev().filter(|key| wanted.contains_key(key.program.as_str()));
        if let Some(key) = own.clone().find(|key| is_covered(key, granted)) {
            return Ok(SignedIn::Session(self.open_session(key, SessionMethod::Oidc).await?));
        }
        let open: Vec<&str> = wanted
            .keys()
            .copied()
            .filter(|name| keys.iter().all(|key| key.program != *name))
            .collect();
        match (open.as_slice(), own.clone().next()) {
            (&[name], _) => {
                let roles = without_invitation(wanted[name]);
                if roles.as_slice().is_empty() {
                    return Err(ServiceError::InvitedOnly { program: name.to_owned() });
                }
                let person = self.joining(person, (identity, unverified), name).await?;
                self.record_sign_in(person, granted).await?;
                Ok(SignedIn::Invited(self.invite_signed_in(roles, name, person).await?))
            }
            (&[], Some(key)) => Err(ServiceError::RolesNotGranted {
                program: key.program.clone(),
                roles: key.roles.to_words(),
            }),
            (open, _) => Err(ServiceError::ProgramUnclear {
                programs: open.iter().map(|name| (*name).to_owned()).collect(),
            }),
        }
    }

    /// The person that a key was enrolled for, even one without an address. Not for telling people apart.
    #[boxed]
    pub async fn holder_of(&self, key: &KeyRecord) -> Result<Option<Uuid>, ServiceError> {
        match key.person {
            Some(person) => Ok(Some(person)),
            None => Ok(self.kernel.ledger.people().holder(key.key.thumbprint()).await?),
        }
    }

    /// The person who joins a program. A provider's word about an address makes nobody the person who is
    /// known there under it, and must not make a second person of them either.
    async fn joining(
        &self,
        person: Option<Uuid>,
        (identity, unverified): (&ProviderIdentity, Option<&str>),
        program: &str,
    ) -> Result<Uuid, ServiceError> {
        let stored = match person {
            Some(person) => self.profile(person).await?.map(|profile| profile.email),
            None => None,
        };
        let verified: Vec<String> = identity.email.clone().into_iter().chain(stored).collect();
        let given: Vec<&str> = verified.iter().map(String::as_str).chain(unverified).collect();
        for email in given {
            if self.is_anothers(program, email, person).await? {
                return Err(ServiceError::AddressKnown);
            }
        }
        let person = match person {
            Some(person) => person,
            None => self.new_person(identity, program).await?,
        };
        for email in &verified {
            if !self.reserve_address(program, email, person).await? {
                return Err(ServiceError::AddressKnown);
            }
        }
        if verified.is_empty() {
            tracing::warn!(
                program,
                "the identity provider gave no verified e-mail address: this member's key cannot \
                 review, approve or have its work reviewed, and receives no e-mail; see \
                 --oidc-trust-email"
            );
        }
        Ok(person)
    }

    /// Gives a person who has no address the one that the provider now verifies, unless it is someone
    /// else's in one of their programs.
    async fn learn_address(
        &self,
        person: Uuid,
        identity: &ProviderIdentity,
    ) -> Result<(), ServiceError> {
        let people = self.kernel.ledger.people();
        let Some(profile) = profile_of(identity) else { return Ok(()) };
        let keys = people.keys_of(person).await?;
        for key in &keys {
            if !self.reserve_address(&key.program, &profile.email, person).await? {
                tracing::warn!(
                    key = %key.key.thumbprint(),
                    "the address that the identity provider verified for this key's holder \
                     belongs to another member"
                );
                return Ok(());
            }
        }
        if people.person(person).await?.is_some_and(|record| record.profile.is_none()) {
            people.add_profile(person, &self.seal_profile(person, &profile).await?).await?;
            keys.iter().for_each(|key| self.kernel.forget_key(key.key.thumbprint()));
        }
        Ok(())
    }

    async fn is_anothers(
        &self,
        program: &str,
        email: &str,
        person: Option<Uuid>,
    ) -> Result<bool, ServiceError> {
        let address = self.alias(self.address_fingerprint(program, email).await?).await?;
        let owner = self.kernel.ledger.people().person_by_address(address).await?;
        Ok(owner.is_some() && owner != person)
    }

    /// Makes an address the person's in a program, so that an invitation to it means them; `false` if it is
    /// someone else's.
    async fn reserve_address(
        &self,
        program: &str,
        email: &str,
        person: Uuid,
    ) -> Result<bool, ServiceError> {
        let fingerprint = self.address_fingerprint(program, email).await?;
        let address = self.alias(fingerprint).await?;
        let owner = match self.kernel.ledger.people().person_by_address(address).await? {
            Some(owner) => owner,
            None => {
                let address = self.claim(fingerprint, person).await?;
                self.kernel.ledger.sessions().link_identity(address, person).await?
            }
        };
        Ok(owner == person)
    }

    async fn new_person(
        &self,
        identity: &ProviderIdentity,
        program: &str,
    ) -> Result<Uuid, ServiceError> {
        let fingerprint = self.identity_fingerprint(&identity.issuer, &identity.subject).await?;
        let id = self.kernel.new_own_id();
        let alias = self.claim(fingerprint, id).await?;
        let (address, profile) = match profile_of(identity) {
            Some(profile) => (
                self.claim(self.address_fingerprint(program, &profile.email).await?, id).await?,
                Some(self.seal_profile(id, &profile).await?),
            ),
            None => (alias, None),
        };
        let record = PersonRecord { id, address, profile };
        match self.kernel.ledger.sessions().add_identity(alias, &record).await? {
            true => Ok(id),
            false => Err(ServiceError::AddressKnown),
        }
    }
}

/// Name and verified address, if there is such an address.
fn profile_of(identity: &ProviderIdentity) -> Option<PersonProfile> {
    let fits = |text: &&String| text.len() <= PROFILE_TEXT_BYTES_MAX;
    let email = identity.email.as_ref().filter(fits)?;
    let name = identity.name.as_ref().filter(fits).unwrap_or(email);
    Some(PersonProfile { name: name.clone(), email: email.clone() })
}

/// What a key gets that is enrolled on a provider's word alone.
pub(super) fn without_invitation(granted: &Roles) -> Roles {
    let roles = granted.as_slice().iter().copied();
    Roles::new(roles.filter(|role| *role != Role::Legal).collect())
}

/// Whether everything the key may do is given by the groups now.
fn is_covered(key: &KeyRecord, granted: &BTreeMap<String, Roles>) -> bool {
    granted
        .get(&key.program)
        .is_some_and(|granted| key.roles.as_slice().iter().all(|role| granted.contains(*role)))
}
