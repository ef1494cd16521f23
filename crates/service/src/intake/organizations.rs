//! The organizations that legal officers have recorded, and which of them are excluded.
//!
//! The typed records of the log are their only store. Each use reads the records that have been added since the last, so all
//! nodes agree.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use attestry_api::legal::organizations::ExclusionDigests;
use attestry_drafting::organizations::{
    LEGAL_FORMS, QUALIFIERS, SEPARATORS, UNSPACED_FORMS, declared_keys, exclusion_digest, keys,
    keys_with_any_form,
};
use attestry_proof::{
    record::{Organization, OrganizationChanges},
    size::LeafIndex,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::IntakeService;
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
};

/// The organizations of one program.
#[derive(Clone, Debug, Default)]
pub(crate) struct Directory {
    by_name: BTreeMap<String, Organization>,
    /// The name of the organization that has each key among its own names.
    by_key: HashMap<String, String>,
    /// The same with the keys of bare names, which organizations that an earlier release recorded may share.
    by_bare_key: HashMap<String, String>,
}

impl Directory {
    pub(crate) fn all(&self) -> impl Iterator<Item = &Organization> {
        self.by_name.values()
    }

    /// The organization that has this name, alias or former name, in any legal form.
    pub(crate) fn find(&self, name: &str) -> Option<&Organization> {
        self.find_by_key(name).or_else(|| {
            keys_with_any_form(name).iter().find_map(|key| {
                self.by_name.get(self.by_key.get(key).or_else(|| self.by_bare_key.get(key))?)
            })
        })
    }

    /// The organization that has a name, alias or former name with the same key.
    pub(crate) fn find_by_key(&self, name: &str) -> Option<&Organization> {
        keys(name).iter().find_map(|key| self.by_name.get(self.by_key.get(key)?))
    }

    pub(crate) fn get(&self, name: &str) -> Option<&Organization> {
        self.by_name.get(name)
    }

    pub(crate) fn remove(&mut self, name: &str) {
        let removed = self.by_name.remove(name);
        for key in removed.iter().flat_map(Organization::own_names).flat_map(keys_with_any_form) {
            for owners in [&mut self.by_key, &mut self.by_bare_key] {
                // A name may have moved to an organization that was saved first.
                if owners.get(&key).is_some_and(|owner| owner == name) {
                    owners.remove(&key);
                }
            }
        }
    }

    pub(crate) fn save(&mut self, organization: Organization) {
        self.remove(&organization.name);
        let entry = |key: String| (key, organization.name.clone());
        self.by_key.extend(organization.own_names().flat_map(keys).map(entry));
        self.by_bare_key.extend(organization.own_names().flat_map(keys_with_any_form).map(entry));
        self.by_name.insert(organization.name.clone(), organization);
    }
}

/// The organizations of all programs. Those of `operations` apply in every program.
#[derive(Clone, Debug, Default)]
pub(crate) struct Registry {
    /// The position after the last record that was read.
    next: u64,
    pub(crate) programs: BTreeMap<String, Directory>,
    /// The keys that are excluded in each of those programs.
    excluded: HashMap<String, BTreeSet<String>>,
}

impl Registry {
    fn apply(&mut self, changes: &OrganizationChanges) {
        let directory = self.programs.entry(changes.program.clone()).or_default();
        changes.removed.iter().for_each(|name| directory.remove(name));
        changes.saved.iter().for_each(|it| directory.save(it.clone()));
    }

    /// The directories that apply in a program, each with its own program.
    pub(crate) fn applying<'a>(
        &'a self,
        program: &'a str,
    ) -> impl Iterator<Item = (&'a String, &'a Directory)> {
        self.programs.iter().filter(move |(own, _)| *own == program || *own == OPERATIONS)
    }

    /// The recorded names of these organizations, and of their subsidiaries at any depth.
    pub(crate) fn names_of<'a>(
        &'a self,
        program: &'a str,
        names: impl Iterator<Item = &'a str>,
    ) -> BTreeSet<&'a str> {
        let (mut open, mut found) = (Vec::from_iter(names), BTreeSet::new());
        while let Some(name) = open.pop() {
            let organizations =
                self.applying(program).filter_map(|(_, directory)| directory.find(name));
            open.extend(
                organizations.flat_map(Organization::all_names).filter(|name| found.insert(*name)),
            );
        }
        found
    }

    fn excluded_names<'a>(&'a self, program: &'a str) -> BTreeSet<&'a str> {
        let all = self.applying(program).flat_map(|(_, directory)| directory.all());
        self.names_of(program, all.filter(|it| it.excluded).map(|it| it.name.as_str()))
    }

    fn find_exclusions(&mut self) {
        let of = |program: &String| {
            let names = self.excluded_names(program).into_iter();
            (program.clone(), names.flat_map(keys_with_any_form).collect())
        };
        self.excluded = self.programs.keys().map(of).collect();
    }

    pub(crate) fn excluded_keys(&self, program: &str) -> &BTreeSet<String> {
        static NONE: BTreeSet<String> = BTreeSet::new();
        self.excluded.get(program).or_else(|| self.excluded.get(OPERATIONS)).unwrap_or(&NONE)
    }

    /// Whether work for this employer or client is excluded in a program.
    pub(crate) fn excludes(&self, program: &str, answer: &str) -> bool {
        !declared_keys(answer).is_disjoint(self.excluded_keys(program))
    }
}

impl IntakeService {
    pub(crate) async fn registry(&self) -> Result<Arc<Registry>, ServiceError> {
        let known = Arc::clone(&*self.organizations.lock().await);
        let records = Box::pin(self.kernel.open_records_from(None, LeafIndex(known.next))).await?;
        let Some(next) = records.last().map(|last| last.index.0 + 1) else { return Ok(known) };
        let mut newest = self.organizations.lock().await;
        if newest.next < next {
            let update = move || {
                let mut registry = Registry { next, ..Registry::clone(&known) };
                records
                    .iter()
                    .filter_map(|it| it.record.organizations())
                    .for_each(|it| registry.apply(it));
                registry.find_exclusions();
                Arc::new(registry)
            };
            *newest = tokio::task::spawn_blocking(update)
                .await
                .map_err(|error| super::reader::malformed(&error))?;
        }
        Ok(Arc::clone(&newest))
    }

    /// What a contractor's device needs to test a name.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] for a caller who may not submit work, or a failing store or vault.
    #[boxed]
    pub async fn exclusion_digests(
        &self,
        caller: &KeyRecord,
    ) -> Result<ExclusionDigests, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Upload, Thing::OwnSubmission(Uuid::nil()))?;
        let salt: [u8; 16] = self.kernel.random();
        let salt = hex::encode(salt);
        let registry = self.registry().await?;
        let excluded = registry.excluded_keys(&caller.program);
        let mut digests = Vec::from_iter(excluded.iter().map(|key| exclusion_digest(&salt, key)));
        // The order of the keys would tell their first letters.
        digests.sort_unstable();
        let list = |forms: &str| forms.split(' ').map(str::to_owned).collect();
        Ok(ExclusionDigests {
            salt,
            digests,
            legal_forms: LEGAL_FORMS.iter().cloned().collect(),
            unspaced_forms: list(UNSPACED_FORMS),
            separators: SEPARATORS.split('|').map(str::to_owned).collect(),
            qualifiers: QUALIFIERS.iter().cloned().collect(),
        })
    }
}
