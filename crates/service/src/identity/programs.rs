//! Programs: data collections, each with its own members and its own terms of clearance.

use attestry_policy::words::ResidualRisk;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Payload, Record,
        fields::{KeyId, Salt, SubmissionId},
        retention::{MAX_RETENTION_DAYS, Retention},
    },
    size::LeafIndex,
};
use attestry_store::{
    identity::people::ProgramRecord,
    ledger::{Effect, KeyRecord},
};
use attestry_vault::{SubmissionKey, Vault, open_payload};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{IdentityService, enroll::program_name};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

/// What is known about a program besides its name, sealed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProgramProfile {
    /// Title in plain words.
    pub title: String,
    /// For whom the work is collected.
    pub client: String,
}

/// A program to be opened.
#[derive(Clone, Debug)]
pub struct NewProgram<'a> {
    /// Its name, which the log shows.
    pub name: &'a str,
    /// Which rules decide about clearance.
    pub clearance_policy: &'a str,
    /// Most risk that may be left in files.
    pub allowed_risk: ResidualRisk,
    /// Days for which it keeps content; `None` for no time.
    pub retention_days: Option<u32>,
    /// What stays sealed.
    pub profile: Option<&'a ProgramProfile>,
}

impl IdentityService {
    /// A program by name.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] or a failing store.
    pub(crate) async fn program(&self, name: &str) -> Result<ProgramRecord, ServiceError> {
        let unknown = || ServiceError::NotFound { what: "program", id: name.to_owned() };
        self.kernel.ledger.people().program(name).await?.ok_or_else(unknown)
    }

    /// Refuses a program that was not opened.
    pub(crate) async fn require_program(&self, name: &str) -> Result<(), ServiceError> {
        self.program(name).await.map(drop)
    }

    /// Opens a program.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::Malformed`] also for a name that is taken, or a
    /// failing store or vault.
    #[boxed]
    pub async fn open_program<'a>(
        &'a self,
        caller: &KeyRecord,
        new: NewProgram<'a>,
    ) -> Result<ProgramRecord, ServiceError> {
        self.kernel.authorize(Some(caller), Action::CreateProgram, Thing::Log)?;
        program_name(new.name)?;
        if !self.kernel.policies().engine().knows_clearance_policy(new.clearance_policy) {
            return Err(ServiceError::Malformed {
                what: "clearance policy",
                reason: format!(
                    "no current rule permits clearance under {:?}",
                    new.clearance_policy
                ),
            });
        }
        require_days(new.retention_days)?;
        let id = self.kernel.new_own_id();
        let profile = match new.profile {
            Some(profile) => Some(self.seal_profile(id, profile).await?),
            None => None,
        };
        let program = ProgramRecord {
            name: new.name.to_owned(),
            id,
            clearance_policy: new.clearance_policy.to_owned(),
            allowed_risk: new.allowed_risk,
            retention_days: None,
            profile,
            opened_at: self.kernel.now(),
        };
        if self.kernel.ledger.people().open_program(&program).await? {
            let opened = crate::kernel::security::Event::setting(new.name, "program-opened", true);
            self.kernel.report(opened, None);
        } else if !self.lacks_only_retention(&new).await? {
            let mut reason = format!("the program {:?} already exists", new.name);
            if new.retention_days.is_some()
                && self.program(new.name).await?.retention_days.is_none()
            {
                reason +=
                    ", and has no retention period; set one with `attestry program retention`";
            }
            return Err(ServiceError::Malformed { what: "program", reason });
        }
        match new.retention_days {
            None => Ok(program),
            days => self.set_retention(caller, new.name, days).await,
        }
    }

    /// Whether the same request has created the program and then failed to log its retention period, which is a
    /// statement of its own. Repeating the request completes it, as long as the program has no members.
    async fn lacks_only_retention(&self, new: &NewProgram<'_>) -> Result<bool, ServiceError> {
        let (known, ledger) = (self.program(new.name).await?, &self.kernel.ledger);
        let profile = match &known.profile {
            Some(sealed) => Some(self.kernel.open_profile(known.id, sealed).await?),
            None => None,
        };
        Ok(new.retention_days.is_some()
            && (known.clearance_policy.as_str(), known.allowed_risk)
                == (new.clearance_policy, new.allowed_risk)
            && profile.as_ref() == new.profile
            && ledger
                .entries_about(Subject::Submission(known.id), LeafIndex(0), 1)
                .await?
                .is_empty()
            && ledger.people().keys_in(new.name, LeafIndex(0), 1).await?.is_empty())
    }

    /// Programs that the caller may see, by name, with what is sealed about them.
    ///
    /// # Errors
    /// A failing store or vault.
    #[boxed]
    pub async fn programs(
        &self,
        caller: &KeyRecord,
        after: &str,
        limit: u32,
    ) -> Result<Vec<(ProgramRecord, Option<ProgramProfile>)>, ServiceError> {
        let mut seen = Vec::new();
        let mut after = after.to_owned();
        // Most are not for the caller, who continues after the last one seen.
        loop {
            let page = self.kernel.ledger.people().programs(&after, limit).await?;
            let Some(last) = page.last() else { return Ok(seen) };
            after.clone_from(&last.name);
            for program in page {
                let thing = Thing::Program(&program.name);
                if self.kernel.authorize(Some(caller), Action::ReadProgram, thing).is_err() {
                    continue;
                }
                let profile = match &program.profile {
                    Some(sealed) => Some(self.kernel.open_profile(program.id, sealed).await?),
                    None => None,
                };
                seen.push((program, profile));
                if seen.len() == limit as usize {
                    return Ok(seen);
                }
            }
        }
    }

    /// Every program by name, for whoever may open them. What is sealed about them stays sealed.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn opened_programs(
        &self,
        caller: &KeyRecord,
        after: &str,
        limit: u32,
    ) -> Result<Vec<ProgramRecord>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::CreateProgram, Thing::Log)?;
        Ok(self.kernel.ledger.people().programs(after, limit).await?)
    }

    /// Keys of a program with their roles, as the log shows them, for whoever oversees it: a page of those enrolled
    /// at `from` or later. Whose they are is for offices ([`crate::Service::members`]).
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn keys_of_program(
        &self,
        caller: &KeyRecord,
        program: &str,
        from: LeafIndex,
        limit: u32,
    ) -> Result<Vec<KeyRecord>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ExplainDecision, Thing::Program(program))?;
        Ok(self.kernel.ledger.people().keys_in(program, from, limit).await?)
    }

    /// Seals something under the key of the id it is about; its digest goes before it.
    pub(super) async fn seal_profile<T: Serialize + Sync>(
        &self,
        id: Uuid,
        profile: &T,
    ) -> Result<Vec<u8>, ServiceError> {
        let bytes = serde_json::to_vec(profile).map_err(|error| unreadable(&error))?;
        let key = self.kernel.vault.submission_key(id).await?;
        seal_with_checksum(&self.kernel.vault, (id, &key), &bytes)
    }
}

/// Keyed, because a plain hash of a name and an address would confirm a guess of them.
pub(crate) fn profile_checksum(key: &SubmissionKey, bytes: &[u8]) -> Hash {
    key.fingerprint("attestry/profile/v1", &Hash::of(bytes).to_hex())
}

fn seal_with_checksum(
    vault: &Vault,
    (id, key): (Uuid, &SubmissionKey),
    bytes: &[u8],
) -> Result<Vec<u8>, ServiceError> {
    let checksum = profile_checksum(key, bytes);
    let sealed = vault.seal_payload(key, id, &checksum, bytes)?;
    Ok([checksum.0.as_slice(), &sealed].concat())
}

/// A profile of an earlier release, which begins with its plain SHA-256, in today's form; `None` if it is damaged.
pub(crate) fn reseal_profile(
    vault: &Vault,
    (id, key): (Uuid, &SubmissionKey),
    old: &[u8],
) -> Option<Vec<u8>> {
    let (digest, sealed) = old.split_first_chunk()?;
    let bytes = open_payload(key, id, &Hash(*digest), sealed).ok()?;
    seal_with_checksum(vault, (id, key), &bytes).ok()
}

fn unreadable(reason: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "profile", reason: reason.to_string() }
}

impl IdentityService {
    /// Sets for how many days a program keeps content, and logs who did; `None` for no time.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::Malformed`] if the days are
    /// none or too many, or a failing store, vault or log.
    #[boxed]
    pub async fn set_retention(
        &self,
        caller: &KeyRecord,
        program: &str,
        days: Option<u32>,
    ) -> Result<ProgramRecord, ServiceError> {
        self.kernel.authorize(Some(caller), Action::SetRetention, Thing::Program(program))?;
        require_days(days)?;
        let record = self.program(program).await?;
        let now = self.kernel.clock.now();
        let body = Retention {
            subject: SubmissionId(record.id),
            program: program_name(program)?,
            days,
            by: KeyId(caller.key.thumbprint()),
            set_at: timestamp(now)?,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let program = program.to_owned();
        let effect = Effect::SetRetention { program, days, at: now.timestamp() };
        let about = Subject::Submission(record.id);
        self.kernel.state_sealed(about, &payload, (vec![], vec![effect])).await?;
        Ok(ProgramRecord { retention_days: days, ..record })
    }
}

/// Refuses no days, and too many.
pub(crate) fn require_days(days: Option<u32>) -> Result<(), ServiceError> {
    if days.is_none_or(|days| (1..=MAX_RETENTION_DAYS).contains(&days)) {
        return Ok(());
    }
    let reason = format!("the retention period must be 1 to {MAX_RETENTION_DAYS} days, or unset");
    Err(ServiceError::Malformed { what: "retention", reason })
}
