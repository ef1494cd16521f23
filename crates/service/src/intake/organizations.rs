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
    LEGAL_FORMS, QUALIFIERS, SEPARATORS, UNSPACED_FORMS, declared_keys, exclusion_digest,
    have_different_forms, is_same_spelling, keys, keys_with_any_form, without_names,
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
    /// The organizations that have each key among their own names, in any legal form.
    by_key: HashMap<String, BTreeSet<String>>,
    /// The organizations that list an unrelated name.
    distinguished: BTreeSet<String>,
}

/// Whether an officer has said that this name is not the organization's.
pub(crate) fn is_unrelated(organization: &Organization, name: &str) -> bool {
    organization.unrelated.iter().any(|it| is_same_spelling(it, name))
}

impl Directory {
    pub(crate) fn all(&self) -> impl Iterator<Item = &Organization> {
        self.by_name.values()
    }

    /// The organizations that an officer has told apart from another name.
    pub(crate) fn distinguished(&self) -> impl Iterator<Item = &Organization> {
        self.distinguished.iter().filter_map(|name| self.by_name.get(name))
    }

    /// The organizations that have this name, alias or former name in any legal form, unless an officer has told them apart.
    pub(crate) fn related(&self, name: &str) -> Vec<&Organization> {
        let names = BTreeSet::from_iter(
            keys_with_any_form(name).iter().filter_map(|key| self.by_key.get(key)).flatten(),
        );
        names
            .into_iter()
            .filter_map(|it| self.by_name.get(it))
            .filter(|it| !is_unrelated(it, name))
            .collect()
    }

    /// The organizations that an officer who types this name can mean. One with another legal form is not among them.
    pub(crate) fn called(&self, name: &str) -> Vec<&Organization> {
        let (key, any_form) = (keys(name), keys_with_any_form(name));
        let tests: [&dyn Fn(&str) -> bool; 3] = [
            &|own| is_same_spelling(own, name),
            &|own| !have_different_forms(own, name) && !keys(own).is_disjoint(&key),
            &|own| {
                !have_different_forms(own, name) && !keys_with_any_form(own).is_disjoint(&any_form)
            },
        ];
        let related = self.related(name);
        let mut closest = tests.iter().map(|test| {
            Vec::from_iter(related.iter().copied().filter(|it| it.own_names().any(test)))
        });
        closest.find(|found| !found.is_empty()).unwrap_or_default()
    }

    pub(crate) fn get(&self, name: &str) -> Option<&Organization> {
        self.by_name.get(name)
    }

    pub(crate) fn remove(&mut self, name: &str) {
        let removed = self.by_name.remove(name);
        self.distinguished.remove(name);
        for key in removed.iter().flat_map(Organization::own_names).flat_map(keys_with_any_form) {
            self.by_key.entry(key).or_default().remove(name);
        }
    }

    pub(crate) fn save(&mut self, organization: Organization) {
        self.remove(&organization.name);
        for key in organization.own_names().flat_map(keys_with_any_form) {
            self.by_key.entry(key).or_default().insert(organization.name.clone());
        }
        if !organization.unrelated.is_empty() {
            self.distinguished.insert(organization.name.clone());
        }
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
                self.applying(program).flat_map(|(_, directory)| directory.related(name));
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
        let excluded = self.excluded_keys(program);
        // The keys of the whole answer are among its declared keys, and much cheaper to compute.
        if excluded.is_empty()
            || keys(answer).is_disjoint(excluded) && declared_keys(answer).is_disjoint(excluded)
        {
            return false;
        }
        if without_names(answer, self.unrelated_names(program)) == answer {
            return true;
        }
        let all = self.applying(program).flat_map(|(_, directory)| directory.all());
        all.filter(|it| it.excluded).any(|it| {
            let declared =
                declared_keys(&without_names(answer, it.unrelated.iter().map(String::as_str)));
            self.names_of(program, std::iter::once(it.name.as_str()))
                .into_iter()
                .flat_map(keys_with_any_form)
                .any(|key| declared.contains(&key))
        })
    }

    /// The names that officers have told apart from an organization.
    pub(crate) fn unrelated_names<'a>(&'a self, program: &'a str) -> impl Iterator<Item = &'a str> {
        self.applying(program)
            .flat_map(|(_, directory)| directory.distinguished())
            .flat_map(|it| &it.unrelated)
            .map(String::as_str)
    }

    /// The excluded keys that also belong to a name which is not excluded.
    pub(crate) fn shared_keys(&self, program: &str) -> BTreeSet<String> {
        let allowed = self.unrelated_names(program).filter(|name| !self.excludes(program, name));
        allowed
            .flat_map(declared_keys)
            .filter(|key| self.excluded_keys(program).contains(key))
            .collect()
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
        // A device cannot tell two legal forms apart, so the service alone tests those names.
        let excluded =
            registry.excluded_keys(&caller.program) - &registry.shared_keys(&caller.program);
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
