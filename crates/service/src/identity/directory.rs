//! Everyone who is invited to a program or enrolled in it, and searching among them.
//!
//! Names are encrypted for each person, and an index of them would outlive their erasure. A search therefore decrypts
//! the program's names in memory.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::{hash::Hash, key::Thumbprint};
use attestry_scrub::spellings;
use attestry_store::{
    identity::directory::SealedPerson,
    ledger::{KeyRecord, Role, Roles},
};
use attestry_vault::{KeysError, VaultError};
use uuid::Uuid;

use super::{IdentityService, invitee::Invitee, profile::PersonProfile};
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

/// Keys that are loaded at once; far fewer than the vault caches.
const KEYS_PAGE: usize = 1_000;

/// How far a person has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// They have an open invitation.
    Invited,
    /// The e-mail with their invitation could not be delivered.
    Undelivered,
    /// Their invitation expired, or lapsed with the inviter's key.
    Expired,
    /// They have a valid key.
    Member,
    /// All their keys are revoked.
    Former,
}

/// A person in a program.
#[derive(Clone, Debug)]
pub struct Person {
    /// Their random ID.
    pub id: Uuid,
    /// Name, address and external ID.
    pub details: Invitee,
    /// How far they have come.
    pub standing: Standing,
    /// The roles of their valid key, or else of their newest invitation or key.
    pub roles: Roles,
    /// Their keys, oldest first.
    pub keys: Vec<Thumbprint>,
    /// The IDs of their unused invitations, oldest first; none for members.
    pub invitations: Vec<Hash>,
    /// When they first enrolled, Unix seconds.
    pub enrolled_at: Option<i64>,
}

impl Person {
    fn new(id: Uuid) -> Self {
        Self {
            id,
            details: Invitee::default(),
            standing: Standing::Former,
            roles: Roles::default(),
            keys: Vec::new(),
            invitations: Vec::new(),
            enrolled_at: None,
        }
    }

    pub(super) fn is_contractor(&self) -> bool {
        self.roles.contains(Role::Contractor)
    }

    /// Whether each word occurs in the name, the address, the external ID or a key ID.
    fn matches(&self, query: &str, words: &[[String; 2]]) -> bool {
        let Invitee { name, email, external_id } = &self.details;
        let fields = [name.as_str(), email.as_str(), external_id.as_deref().unwrap_or_default()];
        let fields = fields.map(spellings);
        let occurs = |word: &String| fields.iter().flatten().any(|it| it.contains(word.as_str()));
        let is_key = |key: &Thumbprint| key.to_string() == query;
        (!words.is_empty() && words.iter().all(|word| word.iter().any(occurs)))
            || self.keys.iter().any(is_key)
    }
}

/// Which people to list.
#[derive(Clone, Copy, Debug)]
pub enum Filter<'a> {
    /// Those who match every word, whatever the case, accents and order.
    Matching(&'a str),
    /// Those who have come this far.
    At(Standing),
    /// Contractors who have enrolled and have no complete submission.
    NoSubmission,
}

impl IdentityService {
    /// The people of a program, without their details.
    pub(super) async fn standings(
        &self,
        program: &str,
    ) -> Result<HashMap<Uuid, Person>, ServiceError> {
        let (directory, now) = (self.kernel.ledger.directory(), self.kernel.now());
        let mut people: HashMap<Uuid, Person> = HashMap::new();
        for key in directory.keys(program).await? {
            let Some(id) = key.person else { continue };
            let person = people.entry(id).or_insert_with(|| Person::new(id));
            person.keys.push(key.thumbprint);
            person.enrolled_at = person.enrolled_at.or(Some(key.enrolled_at));
            if !key.is_revoked {
                (person.standing, person.roles) = (Standing::Member, key.roles);
            } else if person.standing == Standing::Former {
                person.roles = key.roles;
            }
        }
        for unused in directory.unused_invitations(program).await? {
            let Some(id) = unused.invitation.person else { continue };
            let person = people.entry(id).or_insert_with(|| Person::new(id));
            let is_open = unused.is_open(now);
            // An old invitation must not bring back a member whose key was revoked.
            if person.standing == Standing::Member || (!person.keys.is_empty() && !is_open) {
                continue;
            }
            person.standing = match (unused.is_undelivered, is_open) {
                (_, false) => Standing::Expired,
                (true, true) => Standing::Undelivered,
                (false, true) => Standing::Invited,
            };
            person.invitations.push(unused.invitation.code_digest);
            person.roles = unused.invitation.roles;
        }
        Ok(people)
    }

    /// The people of a program whose details are known, in no order.
    pub(crate) async fn people(&self, program: &str) -> Result<Vec<Person>, ServiceError> {
        self.people_where(program, &|_| true).await
    }

    /// Those of them whose details match.
    pub(crate) async fn people_where(
        &self,
        program: &str,
        is_match: &(dyn Fn(&Invitee) -> bool + Sync),
    ) -> Result<Vec<Person>, ServiceError> {
        let mut found = Vec::new();
        let sealed = self.kernel.ledger.directory().persons(program).await?;
        for page in sealed.chunks(KEYS_PAGE) {
            let ids: BTreeSet<Uuid> = page.iter().map(|it| it.id).collect();
            self.kernel.vault.remember_keys(&ids).await?;
            for sealed in page {
                match self.details_of(sealed).await {
                    Ok(details) => found.extend(is_match(&details).then_some((sealed.id, details))),
                    Err(ServiceError::Vault(VaultError::Keys(KeysError::Destroyed { .. }))) => {}
                    Err(error) => return Err(error),
                }
            }
        }
        let mut standings =
            if found.is_empty() { HashMap::new() } else { self.standings(program).await? };
        Ok(found
            .into_iter()
            .filter_map(|(id, details)| Some(Person { details, ..standings.remove(&id)? }))
            .collect())
    }

    async fn details_of(&self, sealed: &SealedPerson) -> Result<Invitee, ServiceError> {
        let PersonProfile { name, email } =
            self.kernel.open_profile(sealed.id, &sealed.profile).await?;
        let external_id = match &sealed.external_id {
            Some(id) => Some(self.kernel.open_profile::<String>(sealed.id, id).await?),
            None => None,
        };
        Ok(Invitee { name, email, external_id })
    }

    /// The matching people of the caller's program, by name.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn find_people<'a>(
        &'a self,
        caller: &KeyRecord,
        filter: Filter<'a>,
    ) -> Result<Vec<Person>, ServiceError> {
        let program = Thing::Program(&caller.program);
        self.kernel.authorize(Some(caller), Action::ReadMembers, program)?;
        let mut people = self.people(&caller.program).await?;
        if self.kernel.authorize(Some(caller), Action::Invite, program).is_err() {
            people.retain(|person| !person.keys.is_empty());
        }
        match filter {
            Filter::Matching(query) => {
                let words = query.split_whitespace().map(spellings);
                let words: Vec<_> = words.filter(|[word, _]| !word.is_empty()).collect();
                people.retain(|person| person.matches(query.trim(), &words));
            }
            Filter::At(standing) => people.retain(|person| person.standing == standing),
            Filter::NoSubmission => {
                let stages = self.kernel.ledger.directory().stages(&caller.program).await?;
                let owners: BTreeSet<Thumbprint> = stages.into_iter().map(|(key, _)| key).collect();
                people.retain(|person| {
                    let has_work = person.keys.iter().any(|key| owners.contains(key));
                    person.standing == Standing::Member && person.is_contractor() && !has_work
                });
            }
        }
        people.sort_by_cached_key(|person| (spellings(&person.details.name), person.id));
        Ok(people)
    }

    /// Stores external IDs, encrypted under each person's key.
    pub(crate) async fn set_external_ids(&self, ids: &[(Uuid, &str)]) -> Result<(), ServiceError> {
        let mut sealed = Vec::with_capacity(ids.len());
        for (person, id) in ids {
            sealed.push((*person, self.seal_profile(*person, id).await?));
        }
        if !sealed.is_empty() {
            self.kernel.ledger.directory().set_external_ids(&sealed).await?;
        }
        Ok(())
    }
}
