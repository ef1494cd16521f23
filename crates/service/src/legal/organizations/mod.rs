//! Legal officers record organizations with their other names, and exclude them.

mod edit;
pub mod list;
mod questions;

use std::collections::{BTreeMap, BTreeSet};

use attestry_api::legal::organizations::{
    ExcludedWork, OrganizationChange, OrganizationInfo, OrganizationsChanged,
};
use attestry_drafting::organizations::keys_with_any_form;
use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        fields::{Digest, KeyId},
    },
    record::{Content, Organization, OrganizationChanges},
};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use futures_util::future::try_join_all;
use uuid::Uuid;

use super::{LegalService, holds::programs_of};
use crate::{
    ServiceError, boxed,
    intake::organizations::Registry,
    kernel::own_ids::REFUSED_FILES,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        case_access::OPERATIONS,
        safeguards::{Safeguard, record},
    },
};

/// Most submissions that the answer to a change lists.
const MATCHES_MAX: usize = 100;

/// Waiting submissions that are decided before a change is answered. The job decides the others.
const DECIDED_AT_ONCE: usize = 20;

fn invalid(reason: impl ToString) -> ServiceError {
    ServiceError::Malformed { what: "the list of organizations", reason: reason.to_string() }
}

fn info(
    registry: &Registry,
    officer: &KeyRecord,
    program: &str,
    organization: &Organization,
) -> OrganizationInfo {
    let Organization { name, aliases, former_names, subsidiaries, unrelated, excluded } =
        organization.clone();
    let blocked = registry.excludes(&officer.program, &name);
    OrganizationInfo {
        name,
        program: program.to_owned(),
        aliases,
        former_names,
        subsidiaries,
        unrelated,
        excluded,
        blocked,
    }
}

/// The new state of an organization; `None` if it is removed.
struct Update {
    requested_by: KeyId,
    organization: Option<Organization>,
}

/// Updates by program and name.
type Updates = BTreeMap<(String, String), Update>;

/// The records for those updates that change anything.
fn records_of(registry: &Registry, updates: Updates) -> Vec<OrganizationChanges> {
    let mut records: Vec<OrganizationChanges> = Vec::new();
    let mut bytes = 0;
    for ((program, name), Update { requested_by, organization }) in updates {
        let before = registry.programs.get(&program).and_then(|it| it.get(&name));
        if before == organization.as_ref() {
            continue;
        }
        let size = organization.as_ref().or(before).map_or(0, edit::bytes_of);
        let has_room = |last: &mut OrganizationChanges| {
            last.program == program
                && last.requested_by == requested_by
                && bytes + size <= edit::RECORD_BYTES_MAX
        };
        let open = records.pop_if(has_room);
        bytes = if open.is_some() { bytes + size } else { size };
        let mut record = open.unwrap_or(OrganizationChanges {
            program,
            requested_by,
            saved: Vec::new(),
            removed: Vec::new(),
        });
        match organization {
            Some(organization) => record.saved.push(organization),
            None => record.removed.push(name),
        }
        records.push(record);
    }
    records
}

impl LegalService {
    /// The organizations that apply in an officer's program, by name.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn organizations(
        &self,
        officer: &KeyRecord,
    ) -> Result<Vec<OrganizationInfo>, ServiceError> {
        self.kernel.authorize(
            Some(officer),
            Action::HandleCases,
            Thing::Program(&officer.program),
        )?;
        let registry = self.intake.registry().await?;
        let mut all = Vec::new();
        for (program, directory) in registry.applying(&officer.program) {
            all.extend(directory.all().map(|it| info(&registry, officer, program, it)));
        }
        all.sort_by_cached_key(|it| it.name.to_lowercase());
        Ok(all)
    }

    /// Changes the organizations of an officer's program, and lists the work for those of them that are excluded.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`]; [`ServiceError::Malformed`], with nothing changed; or a failing store, vault, journal or log.
    #[boxed]
    pub async fn change_organizations(
        &self,
        officer: &KeyRecord,
        changes: Vec<OrganizationChange>,
        stated: &Stated,
    ) -> Result<OrganizationsChanged, ServiceError> {
        let program = &officer.program;
        self.kernel.authorize(Some(officer), Action::HandleCases, Thing::Program(program))?;
        let before = self.intake.registry().await?;
        let names = {
            let _alone = self.changing_organizations.lock().await;
            self.kernel.exclusive("organizations", self.save_changes(officer, changes)).await?
        };
        let registry = self.intake.registry().await?;
        let mut waiting = self.resume_waiting(&before, &registry).await?;
        waiting.truncate(DECIDED_AT_ONCE);
        Box::pin(self.clearance.decide_again(waiting)).await;

        let mut answer = OrganizationsChanged::default();
        for name in names {
            match registry.programs.get(program).and_then(|it| it.get(&name)) {
                Some(saved) => answer.saved.push(info(&registry, officer, program, saved)),
                None => answer.removed.push(name),
            }
        }
        let blocked =
            Vec::from_iter(answer.saved.iter().filter(|it| it.blocked).map(|it| it.name.as_str()));
        let matches = self.work_for(&registry, programs_of(program), &blocked).await?;
        let matches = self.clearance.still_excluded(matches).await?;
        answer.matches_total = matches.len() as u64;
        let saved = BTreeSet::from_iter(answer.saved.iter().map(|it| it.name.clone()));
        answer.open = self.name_questions(officer, &|name| saved.contains(name), stated).await?;
        answer.similar = answer
            .open
            .questions
            .iter()
            .filter(|it| !it.is_excluded)
            .map(|it| it.name.clone())
            .collect();
        let mut noting = Vec::new();
        for record in matches.into_iter().take(MATCHES_MAX) {
            noting.push(self.kernel.note_access(
                officer,
                record.id,
                (AccessAct::View, AccessObject::Record),
                stated,
            ));
            answer.matches.push(ExcludedWork {
                submission: record.id,
                status: self.kernel.facts_of(&record).await?.status().as_str().to_owned(),
                released: !self.kernel.ledger.uses().releases_with(record.id, 1).await?.is_empty(),
                program: record.program,
            });
        }
        try_join_all(noting).await?;
        Ok(answer)
    }

    /// Returns the names of the organizations that the changes are about.
    async fn save_changes(
        &self,
        officer: &KeyRecord,
        changes: Vec<OrganizationChange>,
    ) -> Result<BTreeSet<String>, ServiceError> {
        let too_many = || {
            format!(
                "a program can have at most {} names; remove some, or import fewer",
                edit::NAMES_MAX
            )
        };
        if changes.len() > edit::NAMES_MAX {
            return Err(invalid(too_many()));
        }
        let registry = self.intake.registry().await?;
        let mut directory = registry.programs.get(&officer.program).cloned().unwrap_or_default();
        let apply = move || {
            let mut names = BTreeSet::new();
            for change in &changes {
                names.extend(edit::apply(&mut directory, change)?);
            }
            let fits = directory.all().flat_map(Organization::all_names).count() <= edit::NAMES_MAX;
            fits.then_some((names, directory)).ok_or_else(too_many)
        };
        let (names, directory) =
            tokio::task::spawn_blocking(apply).await.map_err(invalid)?.map_err(invalid)?;
        let mut updates = Updates::new();
        for name in &names {
            let update = Update {
                requested_by: KeyId(officer.key.thumbprint()),
                organization: directory.get(name).cloned(),
            };
            updates.insert((officer.program.clone(), name.clone()), update);
        }
        let records = records_of(&registry, updates);
        // After a crash between the two writes, the officer gets no answer and repeats the change.
        let safeguards = self.organization_safeguards(&records).await?;
        self.log_organizations(records, safeguards).await?;
        Ok(names)
    }

    async fn organization_safeguards(
        &self,
        records: &[OrganizationChanges],
    ) -> Result<Vec<Safeguard>, ServiceError> {
        let key = self.kernel.vault.submission_key(REFUSED_FILES).await?;
        let mut safeguards = Vec::new();
        for record in records {
            let bytes = serde_json::to_vec(record).map_err(invalid)?;
            // A digest of the names would let a reader of the journal confirm a guess.
            let nonce = Hash(self.kernel.random());
            let changes = STANDARD.encode(self.kernel.vault.seal_payload(
                &key,
                REFUSED_FILES,
                &nonce,
                &bytes,
            )?);
            safeguards.push(Safeguard::Organizations(record::Organizations {
                nonce: Digest(nonce),
                changes,
            }));
        }
        Ok(safeguards)
    }

    async fn log_organizations(
        &self,
        records: Vec<OrganizationChanges>,
        safeguards: Vec<Safeguard>,
    ) -> Result<(), ServiceError> {
        let (mut entries, program) = (Vec::new(), records.first().map(|it| it.program.clone()));
        for record in records {
            entries.push((
                self.kernel
                    .typed_record(None, Content::Organizations(record), (vec![], vec![]))
                    .await?,
                None,
            ));
        }
        if let Some(program) = program {
            let event = crate::kernel::security::Event::setting(&program, "organizations", ());
            self.kernel.append_with(entries, safeguards, Some(event)).await?;
        }
        Ok(())
    }

    /// Logs again the journaled changes that a restored log lacks.
    pub(crate) async fn restore_organizations(
        &self,
        journaled: Vec<OrganizationChanges>,
    ) -> Result<(), ServiceError> {
        let mut updates = Updates::new();
        for OrganizationChanges { program, requested_by, saved, removed } in journaled {
            let states = removed
                .into_iter()
                .map(|name| (name, None))
                .chain(saved.into_iter().map(|it| (it.name.clone(), Some(it))));
            updates.extend(states.map(|(name, organization)| {
                ((program.clone(), name), Update { requested_by, organization })
            }));
        }
        let before = self.intake.registry().await?;
        self.log_organizations(records_of(&before, updates), Vec::new()).await?;
        self.resume_waiting(&before, &*self.intake.registry().await?).await.map(drop)
    }

    /// Makes a decision due about the accepted work whose exclusion has ended, and returns that work.
    async fn resume_waiting(
        &self,
        before: &Registry,
        now: &Registry,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let mut waiting = Vec::new();
        for program in now.programs.keys() {
            let mut lifted = before.excluded_keys(program) - now.excluded_keys(program);
            let freed = now
                .unrelated_names(program)
                .filter(|it| before.excludes(program, it) && !now.excludes(program, it));
            lifted.extend(freed.flat_map(keys_with_any_form));
            for record in self.clearance.work_done_for(&lifted, programs_of(program)).await? {
                if record.current_review().is_some_and(|it| it.accepted)
                    && !record.lifecycle().is_withdrawn()
                {
                    self.kernel.ledger.duplicates().decide_again(record.id).await?;
                    waiting.push(record.id);
                }
            }
        }
        Ok(waiting)
    }

    /// The work for these organizations in one program or in all, the newest first. Each program knows them by its own names too.
    async fn work_for(
        &self,
        registry: &Registry,
        only: Option<&str>,
        names: &[&str],
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let mut found = BTreeMap::new();
        for program in registry.programs.keys() {
            if only.is_none_or(|only| only == program || program == OPERATIONS) {
                let keys = registry
                    .names_of(program, names.iter().copied())
                    .into_iter()
                    .flat_map(keys_with_any_form)
                    .collect();
                for record in
                    self.clearance.work_done_for(&keys, only.or(programs_of(program))).await?
                {
                    found.insert(record.opened, record);
                }
            }
        }
        Ok(found.into_values().rev().collect())
    }
}
