//! Invitations, and the keys that are enrolled with them.

use attestry_log::{LogError, Logged};
use attestry_proof::{
    cose::{ContentType, Subject},
    hash::Hash,
    key::{PublicKey, Thumbprint},
    payload::{
        Announcement, Payload,
        fields::NamedKey,
        governance::{ApprovedAct, is_staff, role_list},
        key_event::{EnrolmentBasis, KeyEnrolled},
        text::Name,
    },
    size::LeafIndex,
};
use attestry_store::ledger::{Effect, Invitation, KeyRecord, Precondition, Role, Roles};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

use super::{
    IdentityService,
    approvals::{Pending, Requester},
    profile::PersonProfile,
};
pub use crate::kernel::case_access::OPERATIONS;
use crate::{
    ServiceError, boxed,
    kernel::{
        Kernel,
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

/// How long an invitation is good for.
pub const INVITATION_SECONDS: i64 = 7 * 24 * 3600;

/// How long one is good for that a sign-in made: whoever it is for is there.
pub const SIGNED_IN_INVITATION_SECONDS: i64 = 3600;

/// An invitation, with the code that is told once and never kept.
#[derive(Clone, Debug)]
pub struct Invited {
    /// The one-time code.
    pub code: String,
    /// What it gives.
    pub invitation: Invitation,
}

impl IdentityService {
    /// Makes a one-time code with which somebody can enrol a key.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::Malformed`] or a failing store.
    #[boxed]
    pub async fn invite(
        &self,
        caller: &KeyRecord,
        roles: Roles,
        program: &str,
        person: Option<Uuid>,
    ) -> Result<Invited, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(program))?;
        if person.is_none() && self.kernel.has_dual_control(program).await? {
            let says = format!(
                "{program} is under dual control, so invitations go only by e-mail; give the invitee's name and \
                 e-mail address"
            );
            return Err(self.refused_by_dual_control(Action::Invite, says));
        }
        self.invite_unchecked(roles, program, Some(caller.key.thumbprint()), person).await
    }

    /// As [`Self::invite`], for somebody who is known by name.
    ///
    /// # Errors
    /// Those, and those of [`crate::Service::known_person`].
    #[boxed]
    pub async fn invite_person(
        &self,
        caller: &KeyRecord,
        roles: Roles,
        program: &str,
        profile: &PersonProfile,
    ) -> Result<Invited, ServiceError> {
        // Asked first, so that nobody fills the address book who may not invite.
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(program))?;
        let person = self.known_person(program, profile).await?;
        self.invite(caller, roles, program, Some(person)).await
    }

    /// The invitation for the first administrator of a new log, made by whoever runs the service;
    /// `None` once somebody is enrolled. It takes the place of those made before.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn invite_first_admin(&self) -> Result<Option<Invited>, ServiceError> {
        if !self.kernel.ledger.keys(LeafIndex(0), 1).await?.is_empty() {
            return Ok(None);
        }
        let roles = Roles::new(vec![Role::Admin]);
        self.invite_unchecked(roles, OPERATIONS, None, None).await.map(Some)
    }

    /// The invitation for somebody whom an identity provider vouches for. It takes the place of
    /// those that sign-ins of the same person made before for this program.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] for a program that was not opened, or a failing store.
    pub(super) async fn invite_signed_in(
        &self,
        roles: Roles,
        program: &str,
        person: Uuid,
    ) -> Result<Invited, ServiceError> {
        if is_staff(roles.as_slice()) && self.kernel.has_dual_control(program).await? {
            let (by, subject) = (Requester::IdentityProvider, role_list(roles.as_slice()));
            let is_named = self.profile(person).await?.is_some();
            if !is_named
                || !self
                    .request_approval(by, program, ApprovedAct::Grant, subject, Some(person))
                    .await?
                    .0
                    .is_approved()
            {
                let next = if is_named {
                    "two of its officers must approve your role on the Approvals page; sign in again once they have"
                } else {
                    "staff need an e-mail address that the identity provider has verified"
                };
                let says = format!("{program} is under dual control: {next}");
                return Err(self.refused_by_dual_control(Action::Enroll, says));
            }
        }
        self.invite_unchecked(roles, program, None, Some(person)).await
    }

    /// Invitations that can still be used, at most `limit` after `after`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn invitations(
        &self,
        caller: &KeyRecord,
        mut after: Option<Hash>,
        limit: u32,
    ) -> Result<Vec<Invitation>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(&caller.program))?;
        let is_theirs = |invitation: &Invitation| {
            self.kernel
                .authorize(Some(caller), Action::Invite, Thing::Program(&invitation.program))
                .is_ok()
        };
        let mut open = Vec::new();
        // Those of other programs lie between, and may fill whole pages.
        while open.len() < limit as usize {
            let page = self.kernel.ledger.open_invitations(self.kernel.now(), after, limit).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.code_digest);
            open.extend(page.into_iter().filter(is_theirs));
        }
        open.truncate(limit as usize);
        Ok(open)
    }

    /// Makes an invitation useless that was not used yet.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn cancel_invitation(
        &self,
        caller: &KeyRecord,
        code_digest: Hash,
    ) -> Result<(), ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(&caller.program))?;
        // An expired one can be revoked too, so that it is not resent.
        let invitation = self.kernel.ledger.open_invitation(code_digest, i64::MIN).await?;
        let mine = invitation.filter(|invitation| {
            self.kernel
                .authorize(Some(caller), Action::Invite, Thing::Program(&invitation.program))
                .is_ok()
        });
        if let Some(invitation) = mine
            && self.kernel.ledger.cancel_invitation(code_digest).await?
        {
            return self.withdraw_grant(&invitation).await;
        }
        Err(ServiceError::NotFound { what: "open invitation", id: code_digest.to_hex() })
    }

    /// Deletes the request that a member made for an invitation.
    pub(super) async fn withdraw_grant(&self, invitation: &Invitation) -> Result<(), ServiceError> {
        for request in self.requests(&invitation.program).await? {
            if request.act == ApprovedAct::Grant
                && request.person == invitation.person
                && !request.by_operator
            {
                self.kernel.ledger.governance().remove_request(request.id).await?;
            }
        }
        Ok(())
    }

    async fn invite_unchecked(
        &self,
        roles: Roles,
        program: &str,
        inviter: Option<Thumbprint>,
        person: Option<Uuid>,
    ) -> Result<Invited, ServiceError> {
        program_name(program)?;
        self.require_program(program).await?;
        if roles.as_slice().is_empty() {
            return Err(ServiceError::Malformed {
                what: "roles",
                reason: "specify at least one role".into(),
            });
        }
        let invited = self.new_invitation(roles, program, inviter, person);
        self.kernel.ledger.invite(&invited.invitation).await?;
        Ok(invited)
    }

    /// An invitation with a fresh code, not stored yet.
    pub(crate) fn new_invitation(
        &self,
        roles: Roles,
        program: &str,
        inviter: Option<Thumbprint>,
        person: Option<Uuid>,
    ) -> Invited {
        let code = URL_SAFE_NO_PAD.encode(self.kernel.random::<24>());
        let seconds = match (inviter, person) {
            (None, Some(_)) => SIGNED_IN_INVITATION_SECONDS,
            _ => INVITATION_SECONDS,
        };
        let invitation = Invitation {
            code_digest: Kernel::code_digest(&code),
            roles,
            program: program.to_owned(),
            expires_at: self.kernel.now() + seconds,
            inviter,
            person,
        };
        Invited { code, invitation }
    }

    /// The invitation with this code, if it can be used, and what has to hold when it is.
    async fn invitation(
        &self,
        code: &str,
    ) -> Result<(Invitation, Vec<Precondition>), ServiceError> {
        let (code_digest, at) = (Kernel::code_digest(code), self.kernel.now());
        let invitation = self.kernel.ledger.open_invitation(code_digest, at).await?;
        let invitation = invitation.ok_or(ServiceError::InvitationInvalid)?;
        let open = Precondition::InvitationOpen { code_digest, at };
        if self.is_bootstrap(&invitation).await? {
            return Ok((invitation, vec![open, Precondition::NobodyEnrolled]));
        }
        let Some(thumbprint) = invitation.inviter else { return Ok((invitation, vec![open])) };
        // Not the cached record: what a revoked key made ends with it.
        let inviter = self.kernel.ledger.key(thumbprint).await?;
        let inviter = inviter
            .filter(|key| {
                let program = Thing::Program(&invitation.program);
                key.revoked.is_none()
                    && self.kernel.authorize(Some(key), Action::Invite, program).is_ok()
            })
            .ok_or(ServiceError::InvitationInvalid)?;
        let valid = Precondition::Key { thumbprint, version: inviter.version };
        Ok((invitation, vec![open, valid]))
    }

    /// Whether it is for a new log's first administrator, and not a recovery.
    pub(crate) async fn is_bootstrap(&self, invitation: &Invitation) -> Result<bool, ServiceError> {
        Ok(invitation.opens_the_log() && self.recorded_route(invitation).await?.is_none())
    }

    /// What a code gives. Nothing is written, and the code can still be used.
    ///
    /// # Errors
    /// [`ServiceError::InvitationInvalid`] or a failing store.
    #[boxed]
    pub async fn require_invitation(&self, code: &str) -> Result<Invitation, ServiceError> {
        let (invitation, _) = self.invitation(code).await?;
        self.provenance(&invitation).await?;
        Ok(invitation)
    }

    /// Enrols a key whose possession the caller has proven.
    ///
    /// # Errors
    /// [`ServiceError::InvitationInvalid`], [`ServiceError::KeyEnrolled`] or a failing log.
    #[boxed]
    pub async fn enroll(
        &self,
        code: &str,
        key: PublicKey,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        self.enroll_as(code, key, None).await
    }

    /// As [`Self::enroll`]. `holder` is for the first administrator, whose invitation names no one.
    pub(crate) async fn enroll_as(
        &self,
        code: &str,
        key: PublicKey,
        holder: Option<Uuid>,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        let (invitation, mut preconditions) = self.invitation(code).await?;
        let (now, code_digest) = (self.kernel.clock.now(), invitation.code_digest);
        let thumbprint = key.thumbprint();
        preconditions.push(Precondition::KeyUnknown(thumbprint));
        let (provenance, grant) = self.provenance(&invitation).await?;
        preconditions.extend(grant.iter().flat_map(Pending::preconditions));
        if let Some(person) = invitation.person {
            // One key for each person and program.
            let program = invitation.program.clone();
            preconditions.push(Precondition::OnlyKey { person, program, except: None });
        }
        let body = KeyEnrolled {
            key: NamedKey::new(key),
            program: program_name(&invitation.program)?,
            roles: invitation.roles.as_slice().to_vec(),
            valid_from: timestamp(now)?,
            basis: match self.is_bootstrap(&invitation).await? {
                true => EnrolmentBasis::Bootstrap,
                false => EnrolmentBasis::Invitation,
            },
            replaces: None,
        };
        let payload = Payload::from(Announcement::invited(body, provenance)?);
        let candidate = self
            .kernel
            .own_entry(
                now.timestamp(),
                (ContentType::KeyEnrolled, Subject::Key(thumbprint)),
                &payload,
                (
                    preconditions,
                    vec![
                        Effect::EnrolKey {
                            key: Box::new(key),
                            roles: invitation.roles,
                            program: invitation.program,
                            person: invitation.person.or(holder),
                            replaces: None,
                        },
                        Effect::UseInvitation { code_digest, by: thumbprint },
                    ],
                ),
            )
            .await?;
        let logged = self.kernel.append(candidate).await.map_err(ServiceError::from);
        let logged = logged.map_err(|error| match error {
            ServiceError::Log(LogError::Stale(_)) => ServiceError::InvitationInvalid,
            other => other,
        })?;
        if !logged.appended {
            // Within one second the same enrolment is the same statement, which a revocation may
            // have followed.
            return Err(ServiceError::KeyEnrolled { thumbprint });
        }
        self.kernel.forget_key(thumbprint);
        if let Some(grant) = grant {
            self.kernel.ledger.governance().remove_request(grant.request.id).await?;
        }
        Ok(((*self.kernel.key(thumbprint).await?).clone(), logged))
    }
}

pub(crate) fn program_name(program: &str) -> Result<Name, ServiceError> {
    Name::new(program)
        .map_err(|error| ServiceError::Malformed { what: "program", reason: error.to_string() })
}
