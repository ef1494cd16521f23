//! Suspends and reinstates keys at sign-in, and sets a program's requirement of a recent sign-in. `kernel::restrictions`
//! enforces both.

use std::collections::BTreeMap;

use attestry_api::identity::sign_in_rule::SignInStatus;
use attestry_proof::{
    payload::{fields::KeyId, governance::LinkRoute},
    record::{AccessChange, Content},
    size::LeafIndex,
};
use attestry_store::ledger::{KeyRecord, Role, Roles};
use uuid::Uuid;

use super::{IdentityService, sign_in::ProviderIdentity};
use crate::kernel::security::{Event, KeyChange};
use crate::{
    Service, ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        refusal::Restriction,
        restrictions::is_staff_role,
        safeguards::{Safeguard, record},
    },
};

/// Ninety days.
const REQUIRED_HOURS_MAX: u32 = 2_160;
const KEYS_PER_PAGE: u32 = 1_000;

#[doc(hidden)]
impl Service {
    /// Sets the roles that the identity provider's groups can grant, by program.
    pub fn set_managed_roles(&self, managed: BTreeMap<String, Roles>) {
        self.kernel.restrictions.set_managed_roles(managed);
    }

    /// Why a caller cannot use their roles now, if that is so.
    #[must_use]
    pub fn key_restriction(&self, caller: &KeyRecord) -> Option<Restriction> {
        self.kernel.restrictions.of(caller)
    }

    /// # Errors
    /// [`ServiceError::Forbidden`], if the caller has a restriction.
    pub fn require_unrestricted(&self, caller: &KeyRecord) -> Result<(), ServiceError> {
        self.key_restriction(caller)
            .map_or(Ok(()), |it| Err(self.kernel.restricted(it, Action::ReadProgram)))
    }
}

impl IdentityService {
    /// Suspends each of a person's keys that has a role which the provider manages and did not grant, and reinstates the others.
    /// A staff key that is not linked to the account, but has its verified address, can only be suspended.
    pub(super) async fn apply_sign_in(
        &self,
        identity: &ProviderIdentity,
        people: &[Uuid],
        keys: &[KeyRecord],
        granted: &BTreeMap<String, Roles>,
    ) -> Result<(), ServiceError> {
        let restrictions = &self.kernel.restrictions;
        let _changing = restrictions.changing.lock().await;
        self.kernel.read_restrictions().await?;
        let mut changes = Vec::new();
        let mut unlinked = match &identity.email {
            Some(email) => self.keys_of_address(email).await?,
            None => Vec::new(),
        };
        unlinked
            .retain(|it| it.revoked.is_none() && keys.iter().all(|linked| linked.key != it.key));
        // Contractors and consumers are often invited without a group, and could never be reinstated.
        unlinked.retain(|it| it.roles.as_slice().iter().copied().any(is_staff_role));
        for record in keys.iter().chain(&unlinked) {
            let key = KeyId(record.key.thumbprint());
            let mut missing_roles = restrictions.managed_roles(&record.program);
            missing_roles.retain(|role| record.roles.contains(*role));
            // Removing a grant from the settings must not bring back those who had left its group.
            let is_managed = !missing_roles.is_empty();
            missing_roles
                .retain(|role| granted.get(&record.program).is_none_or(|it| !it.contains(*role)));
            match (restrictions.is_suspended(record), missing_roles.is_empty()) {
                (false, false) => {
                    self.void_approvals(record).await?;
                    changes.push(AccessChange::KeySuspended { key, missing_roles });
                }
                (true, true) if is_managed && keys.contains(record) => {
                    // Also the lost key that it replaces, whose suspension would otherwise return after a rotation.
                    let suspended = [key.0]
                        .into_iter()
                        .chain(record.replaces)
                        .filter(|it| restrictions.has_suspension(*it));
                    changes
                        .extend(suspended.map(|it| AccessChange::KeyReinstated { key: KeyId(it) }));
                }
                _ => {}
            }
        }
        self.change_access(changes).await?;
        for person in people {
            self.cancel_outdated_invitations(*person, granted).await?;
            self.record_sign_in(*person, granted).await?;
        }
        if let Some(email) = &identity.email {
            for (_, person) in self.people_of_address(email).await? {
                if !people.contains(&person) {
                    self.cancel_outdated_invitations(person, granted).await?;
                }
            }
        }
        Ok(())
    }

    /// Call this before erasing a person: afterwards, no sign-in can be matched to their keys, so none could suspend them.
    pub(crate) async fn suspend_before_erasure(
        &self,
        person: Uuid,
        keys: &[KeyRecord],
    ) -> Result<(), ServiceError> {
        let restrictions = &self.kernel.restrictions;
        for record in
            keys.iter().filter(|it| it.revoked.is_none() && !restrictions.is_suspended(it))
        {
            let mut missing_roles = restrictions.managed_roles(&record.program);
            missing_roles.retain(|role| record.roles.contains(*role));
            if missing_roles.is_empty() {
                continue;
            }
            if missing_roles.iter().copied().any(is_staff_role)
                || self
                    .kernel
                    .ledger
                    .sign_ins()
                    .last_sign_in(person, &record.program)
                    .await?
                    .is_some()
            {
                let _changing = restrictions.changing.lock().await;
                let key = KeyId(record.key.thumbprint());
                self.change_access(vec![AccessChange::KeySuspended { key, missing_roles }]).await?;
            }
        }
        Ok(())
    }

    /// Call this before replacing a key: its replacement inherits only a suspension that names this very key.
    pub(super) async fn record_inherited_suspension(
        &self,
        lost: &KeyRecord,
    ) -> Result<(), ServiceError> {
        let restrictions = &self.kernel.restrictions;
        let _changing = restrictions.changing.lock().await;
        let key = KeyId(lost.key.thumbprint());
        if !restrictions.is_suspended(lost) || restrictions.has_suspension(key.0) {
            return Ok(());
        }
        self.change_access(vec![AccessChange::KeySuspended { key, missing_roles: Vec::new() }])
            .await
    }

    /// Overwrites the key's signatures on open dual-control requests with zeros. Only signing carries a request out, so a
    /// signature that counted again after a reinstatement would leave it approved and not done.
    async fn void_approvals(&self, key: &KeyRecord) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.governance();
        for request in self.requests(&key.program).await? {
            for (signer, signature) in store.signatures(request.id).await? {
                if signer == key.key.thumbprint() {
                    store.add_signature(request.id, signer, &"A".repeat(signature.len())).await?;
                }
            }
        }
        Ok(())
    }

    /// Cancels the invitations that would enroll a key with a role that is no longer granted: those from earlier sign-ins,
    /// and any for a staff role that the provider manages.
    async fn cancel_outdated_invitations(
        &self,
        person: Uuid,
        granted: &BTreeMap<String, Roles>,
    ) -> Result<(), ServiceError> {
        let ledger = &self.kernel.ledger;
        for digest in ledger.portal().invitations_to(person).await? {
            let Some(open) = ledger.open_invitation(digest, self.kernel.now()).await? else {
                continue;
            };
            let is_granted =
                |role: &Role| granted.get(&open.program).is_some_and(|it| it.contains(*role));
            let is_from_sign_in = open.inviter.is_none()
                && self.recorded_route(&open).await?.is_none_or(|it| it == LinkRoute::SingleSignOn);
            let managed = self.kernel.restrictions.managed_roles(&open.program);
            let is_withdrawn = |role: &Role| {
                is_staff_role(*role) && open.roles.contains(*role) && !is_granted(role)
            };
            if is_from_sign_in && !open.roles.as_slice().iter().all(is_granted) {
                ledger.cancel_invitation(digest).await?;
            } else if managed.iter().any(is_withdrawn) && ledger.cancel_invitation(digest).await? {
                self.withdraw_grant(&open).await?;
                tracing::info!(
                    program = open.program,
                    "an invitation was cancelled: single sign-on does not grant its role"
                );
            }
        }
        Ok(())
    }

    /// In a ledger that keeps no sign-ins, every required one is overdue.
    pub(super) async fn record_sign_in(
        &self,
        person: Uuid,
        granted: &BTreeMap<String, Roles>,
    ) -> Result<(), ServiceError> {
        Ok(self.kernel.ledger.sign_ins().record_sign_in(person, granted, self.kernel.now()).await?)
    }

    /// A program's requirement, and the keys that cannot use their roles now.
    #[boxed]
    pub async fn sign_in_status(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<SignInStatus, ServiceError> {
        if self.may_set_originals(caller, program).is_err() {
            self.kernel.authorize(Some(caller), Action::ReadMembers, Thing::Program(program))?;
        }
        self.require_program(program).await?;
        let restrictions = &self.kernel.restrictions;
        let managed = restrictions.managed_roles(program);
        let staff_roles = |is_managed: bool| {
            let roles = Role::ALL
                .iter()
                .filter(|role| is_staff_role(**role) && managed.contains(role) == is_managed);
            roles.map(|role| role.as_str().to_owned()).collect()
        };
        let mut status = SignInStatus {
            within_hours: restrictions.required_hours(program),
            roles: staff_roles(true),
            exempt_roles: staff_roles(false),
            suspended: Vec::new(),
            overdue: Vec::new(),
        };
        let mut from = LeafIndex(0);
        while restrictions.may_restrict(program) {
            let page = self.kernel.ledger.people().keys_in(program, from, KEYS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            from = LeafIndex(last.enrolled.0 + 1);
            for key in page.iter().filter(|key| key.revoked.is_none()) {
                if restrictions.is_suspended(key) {
                    status.suspended.push(key.key.thumbprint().to_string());
                } else if self.kernel.is_sign_in_overdue(key, status.within_hours).await? {
                    status.overdue.push(key.key.thumbprint().to_string());
                }
            }
        }
        Ok(status)
    }

    /// Requires a program's staff to have signed in through the provider within so many hours, or removes the requirement.
    #[boxed]
    pub async fn require_sign_in(
        &self,
        caller: &KeyRecord,
        program: &str,
        within_hours: Option<u32>,
    ) -> Result<(), ServiceError> {
        self.may_set_originals(caller, program)?;
        self.require_program(program).await?;
        let restrictions = &self.kernel.restrictions;
        let refuse = |reason: String| {
            Err(ServiceError::Malformed { what: "the sign-in requirement", reason })
        };
        if within_hours.is_some_and(|hours| !(1..=REQUIRED_HOURS_MAX).contains(&hours)) {
            return refuse(format!("give 1 to {REQUIRED_HOURS_MAX} hours"));
        }
        if within_hours.is_some()
            && !restrictions.managed_roles(program).into_iter().any(is_staff_role)
        {
            return refuse(format!(
                "single sign-on grants no staff role in {program}; ask the operator to add a [[grant]] for each to the --oidc file"
            ));
        }
        if caller.program == program && self.kernel.is_sign_in_overdue(caller, within_hours).await?
        {
            return refuse("it would lock you out; use single sign-on yourself first".to_owned());
        }
        let requested_by = KeyId(caller.key.thumbprint());
        let change = AccessChange::SignInRequired {
            program: program.to_owned(),
            within_hours,
            requested_by,
        };
        let _changing = restrictions.changing.lock().await;
        self.kernel.read_restrictions().await?;
        if restrictions.is_in_effect(&change) {
            Ok(())
        } else {
            self.change_access(vec![change]).await
        }
    }

    /// The journal comes first, so that a restore cannot lose a change that took effect.
    async fn change_access(&self, changes: Vec<AccessChange>) -> Result<(), ServiceError> {
        self.log_access_changes(changes, true).await
    }

    pub(crate) async fn log_access_changes(
        &self,
        changes: Vec<AccessChange>,
        needs_journal: bool,
    ) -> Result<(), ServiceError> {
        for change in changes {
            let description = change.describe();
            let event = match &change {
                AccessChange::KeySuspended { key, .. } => {
                    Event::Key { key: key.0, change: KeyChange::Suspended }
                }
                AccessChange::KeyReinstated { key } => {
                    Event::Key { key: key.0, change: KeyChange::Reinstated }
                }
                AccessChange::SignInRequired { program, within_hours, .. } => {
                    Event::setting(program, "sign-in-within-hours", *within_hours)
                }
            };
            let safeguard =
                needs_journal.then(|| Safeguard::Access(record::Access { change: change.clone() }));
            let record =
                self.kernel.typed_record(None, Content::Access(change), (vec![], vec![])).await?;
            self.kernel
                .append_with(vec![(record, None)], Vec::from_iter(safeguard), Some(event))
                .await?;
            tracing::info!("{description}");
        }
        self.kernel.read_restrictions().await
    }
}
