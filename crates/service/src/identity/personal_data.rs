//! What the service stores about a person, for a legal officer who answers an access request.

use std::collections::BTreeSet;

use attestry_export::combined::{Key, Person, Program};
use attestry_proof::{key::Thumbprint, payload::fields::Timestamp, size::LeafIndex};
use attestry_store::ledger::KeyRecord;
use chrono::DateTime;
use uuid::Uuid;

use super::{IdentityService, programs::ProgramProfile};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

impl IdentityService {
    /// The person with this e-mail address in the officer's program, this key or this ID.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or [`ServiceError::NotFound`], also for a person of another program.
    #[boxed]
    pub async fn person_named(
        &self,
        officer: &KeyRecord,
        text: &str,
    ) -> Result<Uuid, ServiceError> {
        let (text, program) = (text.trim(), officer.program.as_str());
        self.kernel.authorize(Some(officer), Action::HandleCases, Thing::Program(program))?;
        let person = if let Ok(id) = text.parse() {
            Some(id)
        } else if let Some(key) = Thumbprint::from_base64url(text) {
            match self.kernel.ledger.key(key).await? {
                Some(record) => self.holder_of(&record).await?,
                None => None,
            }
        } else {
            let address = self.alias(self.address_fingerprint(program, text).await?).await?;
            self.kernel.ledger.people().person_by_address(address).await?
        };
        // The text may be an address, which does not belong in a log.
        let unknown = || ServiceError::NotFound {
            what: "person",
            id: format!(
                "with that e-mail address, key or ID in the program {program}, which has its own records of people"
            ),
        };
        let person = person.ok_or_else(unknown)?;
        match self.personal_data(officer, person).await {
            Err(ServiceError::NotFound { .. }) => Err(unknown()),
            found => found.map(|_| person),
        }
    }

    /// A person's data and keys in the programs whose cases the officer handles.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] if the person is in none of them, or a failing store or vault.
    pub(crate) async fn personal_data(
        &self,
        officer: &KeyRecord,
        id: Uuid,
    ) -> Result<(Person, Vec<Thumbprint>), ServiceError> {
        let keys = self.kernel.ledger.people().keys_of(id).await?;
        let mut programs: BTreeSet<&str> = keys.iter().map(|key| key.program.as_str()).collect();
        let (mut person, mut covered) = (Person::default(), Vec::new());
        // Someone who was only invited has no key yet.
        let listed = self.kernel.ledger.directory().persons(&officer.program).await?;
        if let Some(sealed) = listed.iter().find(|sealed| sealed.id == id) {
            programs.insert(&officer.program);
            if let Some(external_id) = &sealed.external_id {
                person.external_id = Some(self.kernel.open_profile(id, external_id).await?);
            }
        }
        for name in programs {
            if !self.kernel.handles_cases_of(officer, name) {
                person.other_programs += 1;
                continue;
            }
            person.programs.push(self.program_data(name).await?);
            for key in keys.iter().filter(|key| key.program == name) {
                person.keys.push(self.key_data(key).await?);
                covered.push(key.key.thumbprint());
            }
        }
        if person.programs.is_empty() {
            return Err(ServiceError::NotFound { what: "person", id: id.to_string() });
        }
        if let Some(profile) = self.profile(id).await? {
            (person.name, person.email) = (profile.name, profile.email);
        }
        Ok((person, covered))
    }

    async fn program_data(&self, name: &str) -> Result<Program, ServiceError> {
        let record = self.program(name).await?;
        let profile: Option<ProgramProfile> = match &record.profile {
            Some(sealed) => Some(self.kernel.open_profile(record.id, sealed).await?),
            None => None,
        };
        let profile = profile.map(|profile| (profile.title, profile.client));
        Ok(Program { name: record.name, profile, retention_days: record.retention_days })
    }

    async fn key_data(&self, record: &KeyRecord) -> Result<Key, ServiceError> {
        let (id, ledger) = (record.key.thumbprint(), &self.kernel.ledger);
        let entries: Vec<LeafIndex> = [record.enrolled].into_iter().chain(record.revoked).collect();
        let logged = ledger.committed_at(&entries).await?;
        let logged = |at: usize| time(logged.get(at).copied().flatten().unwrap_or_default() / 1000);
        let mut copies = Vec::new();
        for copy in ledger.accounts().wrapped_keys_of(id).await? {
            let unlocked_by = if copy.is_passkey { "passkey" } else { "passphrase" };
            copies.push((unlocked_by, time(copy.created_at)?));
        }
        let sessions = ledger.sessions().sessions_of(id, self.moment()).await?;
        Ok(Key {
            id: id.to_string(),
            program: record.program.clone(),
            roles: record.roles.as_slice().iter().map(|role| role.as_str().to_owned()).collect(),
            enrolled: logged(0)?,
            ended: record.revoked.map(|_| logged(1)).transpose()?,
            copies,
            sessions: sessions.iter().map(|it| time(it.created_at)).collect::<Result<_, _>>()?,
        })
    }
}

fn time(seconds: i64) -> Result<Timestamp, ServiceError> {
    timestamp(DateTime::from_timestamp(seconds, 0).unwrap_or_default())
}
