//! Inviting a new administrator from the host, after the administrators' keys were lost or stolen.

use attestry_proof::{
    key::Thumbprint,
    payload::{
        fields::Digest,
        governance::{AdminEvent, ApprovedAct, LinkRoute, role_list},
    },
    size::LeafIndex,
};
use attestry_store::ledger::{KeyRecord, Role, Roles};

use crate::{
    Service, ServiceError,
    identity::{
        approvals::Requester,
        enroll::{INVITATION_SECONDS, program_name},
        profile::PersonProfile,
    },
    notifications::members::link,
};

/// What the operator asks for.
#[derive(Clone, Copy, Debug)]
pub struct AdminRecovery<'a> {
    /// The program that needs an administrator.
    pub program: &'a str,
    /// The new administrator. Required under dual control.
    pub person: Option<&'a PersonProfile>,
    /// Stolen keys. The keys that they were rotated to are revoked in their place.
    pub revoke: &'a [Thumbprint],
}

/// What was done.
#[derive(Clone, Debug)]
pub struct AdminRecovered {
    /// Position of the public record.
    pub entry: LeafIndex,
    /// The invitation's code; `None` under dual control, where it is e-mailed once an officer has approved.
    pub code: Option<String>,
    /// Keys that were revoked.
    pub revoked: Vec<Thumbprint>,
    /// Administrators' keys that are still valid.
    pub administrators: Vec<Thumbprint>,
    /// People for whom an e-mail was queued.
    pub notified: usize,
}

fn not_possible(reason: String) -> ServiceError {
    ServiceError::Malformed { what: "the recovery", reason }
}

impl Service {
    /// Logs the recovery, revokes the stolen keys, invites the administrator and notifies all staff.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], [`ServiceError::UnknownKey`], [`ServiceError::Malformed`], or a failing log, store
    /// or vault.
    pub async fn recover_admin(
        &self,
        asked: AdminRecovery<'_>,
    ) -> Result<AdminRecovered, ServiceError> {
        let (identity, program) = (&self.identity, asked.program);
        identity.require_program(program).await?;
        self.kernel.require_format(attestry_proof::format::Feature::AdminRecovery).await?;
        // E-mails wait in the outbox until the service runs.
        self.notifications.has_mail_server.store(true, std::sync::atomic::Ordering::Relaxed);
        let stolen = self.stolen_keys(&asked).await?;
        let is_controlled = self.kernel.has_dual_control(program).await?;
        if is_controlled {
            self.require_approvable(&asked, &stolen).await?;
        }
        let person = match asked.person {
            Some(profile) => Some(identity.known_person(program, profile).await?),
            None => None,
        };
        let staff = identity.staff(program).await?;
        let keeps_key =
            |key: &&KeyRecord| person.is_some() && key.person == person && !stolen.contains(key);
        if let Some(key) = staff.iter().find(keeps_key) {
            let key = key.key.thumbprint();
            return Err(not_possible(format!(
                "this person still has a valid key; add --revoke {key}"
            )));
        }

        let roles = Roles::new(vec![Role::Admin]);
        let mut invited = identity.new_invitation(roles.clone(), program, None, person);
        invited.invitation.expires_at = self.kernel.now() + INVITATION_SECONDS;
        let id = invited.invitation.code_digest;
        let event =
            AdminEvent::AdminRecovery { program: program_name(program)?, invitation: Digest(id) };
        let entry = self.kernel.log_event(event, Vec::new()).await?;
        for key in &stolen {
            identity.revoke_from_host(key).await?;
        }
        let notified = self.announce_recovery(program, entry).await?;
        let mut code = None;
        if is_controlled {
            let (act, subject) = (ApprovedAct::Grant, role_list(roles.as_slice()));
            self.notifications
                .ask_officers(Requester::Operator, program, act, subject, person)
                .await?;
        } else {
            self.kernel.ledger.governance().set_routes(&[id], LinkRoute::Host).await?;
            self.kernel.ledger.invite(&invited.invitation).await?;
            code = Some(invited.code);
        }
        let remaining =
            staff.iter().filter(|key| key.roles.contains(Role::Admin) && !stolen.contains(key));
        Ok(AdminRecovered {
            entry,
            code,
            revoked: stolen.iter().map(|key| key.key.thumbprint()).collect(),
            administrators: remaining.map(|key| key.key.thumbprint()).collect(),
            notified,
        })
    }

    async fn stolen_keys(&self, asked: &AdminRecovery<'_>) -> Result<Vec<KeyRecord>, ServiceError> {
        let mut stolen = Vec::new();
        for id in asked.revoke {
            let key = (*self.identity.latest_key(*id).await?).clone();
            if key.program != asked.program {
                return Err(not_possible(format!(
                    "the key {id} belongs to the program {}",
                    key.program
                )));
            }
            if key.revoked.is_none() && !stolen.contains(&key) {
                stolen.push(key);
            }
        }
        Ok(stolen)
    }

    async fn require_approvable(
        &self,
        asked: &AdminRecovery<'_>,
        stolen: &[KeyRecord],
    ) -> Result<(), ServiceError> {
        let program = asked.program;
        if asked.person.is_none() {
            return Err(not_possible(format!(
                "{program} is under dual control, so the link goes only by e-mail, once an officer has approved; \
                 give --name and --email"
            )));
        }
        if self.identity.officers(program).await?.iter().all(|key| stolen.contains(key)) {
            return Err(not_possible(format!(
                "{program} is under dual control, and no officer would be left to approve the new administrator"
            )));
        }
        Ok(())
    }

    /// E-mails everyone who is or was on the staff of an affected program: a thief may have revoked them.
    async fn announce_recovery(
        &self,
        program: &str,
        entry: LeafIndex,
    ) -> Result<usize, ServiceError> {
        let subject =
            format!("Security notice: the operator is appointing an administrator of {program}");
        let body = format!(
            "The operator of {} has used access to the host to invite a new administrator of the program \
             {program}. This is meant for a lost or stolen key, and is publicly logged:\n\n{}\n\n\
             If you did not expect this, ask the operator through a channel that you trust.\n",
            self.kernel.log.origin(),
            link(&format!("/log/{entry}")),
        );
        let people = self.identity.present_and_former_staff(program).await?;
        let mut notified = 0;
        for person in people {
            let text = (subject.clone(), body.clone());
            notified +=
                usize::from(self.notifications.send_to(person, "admin-recovery", text).await?);
        }
        Ok(notified)
    }
}
