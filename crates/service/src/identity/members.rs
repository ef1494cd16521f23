//! Who the members of a program are. Names and addresses are sealed under a key of the person, and
//! go when that key goes; the log and this database know numbers.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use attestry_scrub::spellings;
use attestry_store::{
    identity::people::PersonRecord,
    ledger::{Invitation, KeyRecord},
};
use futures_util::future::try_join_all;
use uuid::Uuid;

pub use super::profile::{PROFILE_TEXT_BYTES_MAX, PersonProfile};
use super::{
    IdentityService,
    fingerprint::claim_of,
    invitee::{Invitee, address_key, is_unprintable},
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
};

impl IdentityService {
    /// The person with this address in the program; a new one if nobody has it there yet. What one
    /// program knows of people is nothing to another: its administrators could bind keys to them.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`], or a failing store or vault.
    #[boxed]
    pub async fn known_person(
        &self,
        program: &str,
        profile: &PersonProfile,
    ) -> Result<Uuid, ServiceError> {
        let email = profile.email.trim();
        let plausible = email.split_once('@').is_some_and(|(local, domain)| {
            !local.is_empty() && !domain.contains('@') && crate::kernel::person::is_domain(domain)
        });
        let short = email.len().max(profile.name.len()) <= PROFILE_TEXT_BYTES_MAX;
        if !plausible || !short || profile.name.trim().is_empty() {
            return Err(ServiceError::Malformed {
                what: "person",
                reason: "a name and a valid e-mail address are required, each at most 254 bytes"
                    .into(),
            });
        }
        if profile.name.trim().contains(is_unprintable)
            || email.contains(|c: char| is_unprintable(c) || c.is_whitespace())
        {
            let reason =
                "the name and the e-mail address must each be one line, without control characters";
            return Err(ServiceError::Malformed { what: "person", reason: reason.into() });
        }
        let profile = &profile.clone().printable();
        let fingerprint = self.address_fingerprint(program, email).await?;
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

    /// As [`Self::known_person`] for a few hundred valid, distinct addresses, in three transactions.
    pub(crate) async fn known_people(
        &self,
        program: &str,
        profiles: &[PersonProfile],
    ) -> Result<Vec<Uuid>, ServiceError> {
        let mut fingerprints = Vec::with_capacity(profiles.len());
        for profile in profiles {
            fingerprints.push(self.address_fingerprint(program, &profile.email).await?);
        }
        let mut new = Vec::new();
        for (at, known) in self.persons_at(&fingerprints).await?.into_iter().enumerate() {
            if known.is_none() {
                new.push((self.kernel.new_own_id(), fingerprints[at], &profiles[at]));
            }
        }
        if !new.is_empty() {
            self.add_people(&new).await?;
        }
        let found: Option<Vec<Uuid>> = self.persons_at(&fingerprints).await?.into_iter().collect();
        // One of them was erased in the meantime.
        found.ok_or(ServiceError::Busy)
    }

    async fn add_people(&self, new: &[(Uuid, Hash, &PersonProfile)]) -> Result<(), ServiceError> {
        let (vault, directory) = (&self.kernel.vault, self.kernel.ledger.directory());
        // Keys that are created concurrently share a commit.
        let keys: Vec<_> = new.iter().map(|(id, ..)| vault.submission_key(*id)).collect();
        let (mut persons, mut claims, mut fingerprints) = (Vec::new(), Vec::new(), Vec::new());
        for ((id, fingerprint, profile), key) in new.iter().copied().zip(try_join_all(keys).await?)
        {
            let (address, claim) = claim_of(vault, (id, &key), fingerprint)?;
            let profile = Some(self.seal_profile(id, profile).await?);
            persons.push(PersonRecord { id, address, profile });
            claims.push(claim);
            fingerprints.push(fingerprint);
        }
        directory.add_claims(&claims).await?;
        // An earlier claim to an address decides its alias, as in `claim`.
        for (at, alias) in self.aliases(&fingerprints).await?.into_iter().enumerate() {
            if alias != fingerprints[at] {
                persons[at].address = alias;
            }
        }
        Ok(directory.add_persons(&persons).await?)
    }

    async fn persons_at(&self, fingerprints: &[Hash]) -> Result<Vec<Option<Uuid>>, ServiceError> {
        let aliases = self.aliases(fingerprints).await?;
        let known = self.kernel.ledger.directory().persons_at(&aliases).await?;
        let known: BTreeMap<Hash, Uuid> = known.into_iter().collect();
        Ok(aliases.iter().map(|alias| known.get(alias).copied()).collect())
    }

    /// Members of a program with their names, by enrolment, at most `limit` enrolled at `from` or
    /// later.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn members(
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

    /// Names of those who hold these keys, as far as they are members of the caller's program and have one. Legal
    /// officers of `operations`, who search every program, also get the others, each with their program.
    ///
    /// # Errors
    /// As for [`Self::members`].
    #[boxed]
    pub async fn names_of(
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
        let sees_all = caller.program == OPERATIONS
            && self
                .kernel
                .authorize(Some(caller), Action::PlaceHold, Thing::Program(OPERATIONS))
                .is_ok();
        for key in keys {
            let Some(member) = self.kernel.ledger.key(key).await? else { continue };
            let is_own = member.program == caller.program;
            let Some(person) = member.person.filter(|_| is_own || sees_all) else { continue };
            let Some(profile) = self.profile(person).await? else { continue };
            let name = profile.name;
            names.insert(key, if is_own { name } else { format!("{name} ({})", member.program) });
        }
        Ok(names)
    }

    /// Keys of the members of the caller's program who have this name, address or external ID, whatever its case and accents: of
    /// each the one that took the place of those before it.
    ///
    /// # Errors
    /// As for [`Self::members`].
    #[boxed]
    pub async fn keys_called(
        &self,
        caller: &KeyRecord,
        who: &str,
    ) -> Result<BTreeSet<Thumbprint>, ServiceError> {
        let program = Thing::Program(&caller.program);
        self.kernel.authorize(Some(caller), Action::ReadMembers, program)?;
        let (address, [name, _]) = (address_key(who), spellings(who));
        let is_meant = |details: &Invitee| {
            address_key(&details.email) == address
                || details.external_id.as_deref() == Some(who.trim())
                || (!name.is_empty() && spellings(&details.name).contains(&name))
        };
        let mut people = self.people(&caller.program).await?;
        people.retain(|person| is_meant(&person.details));
        let mut keys = BTreeSet::new();
        for person in people {
            for key in person.keys {
                keys.insert(self.latest_key(key).await?.key.thumbprint());
            }
        }
        Ok(keys)
    }

    /// Who holds these keys, as far as the caller may know it.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], or a failing store or vault.
    #[boxed]
    pub async fn holders(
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
    #[boxed]
    pub async fn invited(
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
        Ok(self.kernel.profile_of(person).await?.map(PersonProfile::printable))
    }
}
