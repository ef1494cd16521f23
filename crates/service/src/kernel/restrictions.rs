//! Decides whether a valid key may use its roles, as far as single sign-on is concerned.
//!
//! A suspension applies wherever a key is authorized, so also to its invitations, approvals and links. An overdue sign-in
//! applies only to the key's own requests: what an officer set in motion on Friday must still work on Sunday.
//! Suspensions and requirements are read from the log's records, and kept in memory.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::Arc,
};

use attestry_policy::access::Action;
use attestry_proof::{
    key::Thumbprint,
    record::AccessChange,
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{KeyRecord, Role, Roles};

pub use super::refusal::Restriction;
use super::{Kernel, refusal::Refusal, sync::Mutex};
use crate::{ServiceError, boxed};

/// Whether a role gives power over other people's work. A restricted key loses these roles.
pub(crate) const fn is_staff_role(role: Role) -> bool {
    !matches!(role, Role::Contractor | Role::Consumer)
}

pub(super) fn without_staff_roles(key: &KeyRecord) -> KeyRecord {
    let roles = key.roles.as_slice().iter().copied().filter(|role| !is_staff_role(*role));
    KeyRecord { roles: Roles::new(roles.collect()), ..key.clone() }
}

pub(crate) struct Restrictions {
    state: Mutex<State>,
    /// The size of the log up to which its records are applied; `None` before the first read.
    read_to: tokio::sync::Mutex<Option<TreeSize>>,
    /// Held from deciding on a change until it is applied.
    pub(crate) changing: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    /// The roles that the identity provider's groups can grant, by program.
    managed: BTreeMap<String, Roles>,
    /// With the position of the record that suspended each key.
    suspended: HashMap<Thumbprint, LeafIndex>,
    required_hours: HashMap<String, Option<u32>>,
    /// Keys that have made a request while their sign-in was overdue.
    were_overdue: HashSet<Thumbprint>,
}

impl Restrictions {
    pub(super) fn new() -> Self {
        Self {
            state: Mutex::new(State::default()),
            read_to: tokio::sync::Mutex::default(),
            changing: tokio::sync::Mutex::default(),
        }
    }

    pub(crate) fn set_managed_roles(&self, managed: BTreeMap<String, Roles>) {
        self.state.lock().managed = managed;
    }

    /// The roles that the provider's groups can grant in a program. It has no say about the others.
    pub(crate) fn managed_roles(&self, program: &str) -> Vec<Role> {
        self.state.lock().managed.get(program).map(|it| it.as_slice().to_vec()).unwrap_or_default()
    }

    pub(crate) fn required_hours(&self, program: &str) -> Option<u32> {
        self.state.lock().required_hours.get(program).copied().flatten()
    }

    /// Whether any key of this program can be restricted.
    pub(crate) fn may_restrict(&self, program: &str) -> bool {
        self.required_hours(program).is_some() || !self.state.lock().suspended.is_empty()
    }

    /// Whether the last record about this very key suspends it.
    pub(crate) fn has_suspension(&self, key: Thumbprint) -> bool {
        self.state.lock().suspended.contains_key(&key)
    }

    pub(crate) fn is_suspended(&self, key: &KeyRecord) -> bool {
        self.suspended_at(key).is_some()
    }

    /// The replacement of a lost key inherits its suspension.
    pub(crate) fn suspended_at(&self, key: &KeyRecord) -> Option<LeafIndex> {
        let suspended = &self.state.lock().suspended;
        if suspended.is_empty() {
            return None;
        }
        key.replaces
            .into_iter()
            .chain([key.key.thumbprint()])
            .find_map(|it| suspended.get(&it).copied())
    }

    /// The restriction of a caller whose record came from [`Kernel::acting_key`]. For another record, only a suspension counts.
    pub(crate) fn of(&self, key: &KeyRecord) -> Option<Restriction> {
        if self.is_suspended(key) {
            return Some(Restriction::Suspended);
        }
        // A key's roles never change, so a staff key without staff roles had them removed for this request.
        let is_staff = key.roles.as_slice().iter().copied().any(is_staff_role);
        let were_overdue = &self.state.lock().were_overdue;
        (!is_staff && !were_overdue.is_empty() && were_overdue.contains(&key.key.thumbprint()))
            .then_some(Restriction::SignInOverdue)
    }

    pub(crate) fn is_in_effect(&self, change: &AccessChange) -> bool {
        match change {
            AccessChange::KeySuspended { key, .. } => self.has_suspension(key.0),
            AccessChange::KeyReinstated { key } => !self.has_suspension(key.0),
            AccessChange::SignInRequired { program, within_hours, .. } => {
                self.required_hours(program) == *within_hours
            }
        }
    }

    fn apply(&self, index: LeafIndex, change: &AccessChange) {
        let mut state = self.state.lock();
        match change {
            AccessChange::KeySuspended { key, .. } => {
                state.suspended.entry(key.0).or_insert(index);
            }
            AccessChange::KeyReinstated { key } => {
                state.suspended.remove(&key.0);
            }
            AccessChange::SignInRequired { program, within_hours, .. } => {
                state.required_hours.insert(program.clone(), *within_hours);
            }
        }
    }
}

impl Kernel {
    /// Applies the records that the log has gained.
    pub(crate) async fn read_restrictions(&self) -> Result<(), ServiceError> {
        let wanted = self.log.head().size;
        let mut read_to = self.restrictions.read_to.lock().await;
        if *read_to >= Some(wanted) {
            return Ok(());
        }
        let size = self.log.head().size;
        let from = LeafIndex(read_to.map_or(0, |size| size.0));
        let records = Box::pin(self.open_records_from(None, from)).await?;
        let changes = records
            .iter()
            .filter(|it| it.index.0 < size.0)
            .filter_map(|it| Some((it.index, it.record.access_change()?)));
        changes.for_each(|(index, change)| self.restrictions.apply(index, change));
        *read_to = Some(size);
        Ok(())
    }

    /// The same, but only once in a service without an identity provider, which suspends no one.
    pub(crate) async fn refresh_restrictions(&self) -> Result<(), ServiceError> {
        let has_provider = !self.restrictions.state.lock().managed.is_empty();
        if has_provider || self.restrictions.read_to.lock().await.is_none() {
            self.read_restrictions().await?;
        }
        Ok(())
    }

    /// The record with which a key makes a request or signs a statement: without its staff roles, if it is restricted.
    ///
    /// # Errors
    /// Those of [`Self::valid_key`].
    #[boxed]
    pub async fn acting_key(&self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError> {
        let key = self.valid_key(thumbprint).await?;
        Box::pin(async {
            self.refresh_restrictions().await?;
            if !self.restrictions.is_suspended(&key) {
                if !self
                    .is_sign_in_overdue(&key, self.restrictions.required_hours(&key.program))
                    .await?
                {
                    return Ok(key);
                }
                self.restrictions.state.lock().were_overdue.insert(thumbprint);
            }
            Ok(Arc::new(without_staff_roles(&key)))
        })
        .await
    }

    /// Whether the key has a staff role that the provider manages, and has not confirmed within so many hours.
    pub(crate) async fn is_sign_in_overdue(
        &self,
        key: &KeyRecord,
        hours: Option<u32>,
    ) -> Result<bool, ServiceError> {
        let Some(hours) = hours else { return Ok(false) };
        let mut needed = self.restrictions.managed_roles(&key.program);
        needed.retain(|role| is_staff_role(*role) && key.roles.contains(*role));
        if needed.is_empty() {
            return Ok(false);
        }
        let holder = self.ledger.people().holder(key.key.thumbprint()).await?;
        let Some(person) = holder else { return Ok(true) };
        let last = self.ledger.sign_ins().last_sign_in(person, &key.program).await?;
        let Some(last) = last else { return Ok(true) };
        let is_confirmed = needed.iter().all(|role| last.roles.contains(*role));
        Ok(!is_confirmed || self.now() - last.at >= i64::from(hours) * 3600)
    }

    /// Whether a restriction keeps the caller from using this role. A list that the role would widen must then be refused, since
    /// its reader would take the shorter one for complete.
    pub(crate) async fn is_denied_role(
        &self,
        caller: &KeyRecord,
        role: Role,
    ) -> Result<bool, ServiceError> {
        Ok(self.restrictions.of(caller).is_some()
            && self.key(caller.key.thumbprint()).await?.roles.contains(role))
    }

    pub(crate) fn restricted(&self, restriction: Restriction, action: Action) -> ServiceError {
        let says = match restriction {
            Restriction::Suspended => {
                "this key is suspended, because single sign-on did not grant its roles at its holder's last sign-in, \
                 or, permanently, because its holder's identity was erased; once your groups are restored, sign in to the \
                 service's pages with this key, and follow the link to single sign-on"
            }
            Restriction::SignInOverdue => {
                "this program requires staff to have signed in recently through single sign-on; open the service in a \
                 browser, use single sign-on, and try again"
            }
        };
        let rules = vec![restriction.rule().to_owned()];
        ServiceError::Forbidden(Box::new(Refusal {
            action,
            bundle: self.policies().digest(),
            rules,
            says: says.to_owned(),
        }))
    }
}
