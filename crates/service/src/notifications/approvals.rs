//! The e-mails of dual control: to the officers who must approve, and then to the invitee.

use attestry_proof::payload::governance::{ApprovedAct, LinkRoute, is_staff, role_list};
use attestry_store::{
    identity::governance::ApprovalRequest,
    ledger::{Invitation, Role, Roles},
};
use uuid::Uuid;

use super::{
    NotificationsService,
    members::{link, link_in},
};
use crate::{
    ServiceError,
    identity::{
        approvals::{Pending, Requester},
        enroll::INVITATION_SECONDS,
    },
    kernel::authorize::Action,
};

impl NotificationsService {
    /// The open request for this act. The officers are told of a new one.
    pub(crate) async fn ask_officers(
        &self,
        requester: Requester,
        program: &str,
        act: ApprovedAct,
        subject: String,
        person: Option<Uuid>,
    ) -> Result<Pending, ServiceError> {
        let (pending, is_new) =
            self.identity.request_approval(requester, program, act, subject, person).await?;
        if !is_new {
            return Ok(pending);
        }
        let what = match act {
            ApprovedAct::DualControl => "turn on dual control",
            ApprovedAct::Grant => "grant a staff role",
            ApprovedAct::EraseIdentity => "erase a member's identity",
        };
        let title = self.identity.sender(program, None).await?.program;
        // It names no one, because it is encrypted under the officer's key and could outlive an erasure.
        let subject = format!("Approval needed: {what} in {title}");
        let body = format!(
            "There is a request to {what} in the program {title} at {}. Review it:\n\n{}\n",
            self.kernel.log.origin(),
            link_in(program, "/program/approvals"),
        );
        for officer in self.identity.officers(program).await? {
            if let Some(person) =
                officer.person.filter(|_| requester.key() != Some(officer.key.thumbprint()))
            {
                self.send_to(person, "approval-requested", (subject.clone(), body.clone())).await?;
            }
        }
        Ok(pending)
    }

    /// Refuses an invitation under dual control that cannot go to a mailbox.
    pub(super) fn require_mailbox(
        &self,
        program: &str,
        is_named: bool,
    ) -> Result<(), ServiceError> {
        let lacking = match (is_named, self.can_send()) {
            (true, true) => return Ok(()),
            (false, _) => "give the invitee's name and e-mail address",
            (true, false) => "ask the operator to configure a mail server",
        };
        let says =
            format!("{program} is under dual control, so invitations go only by e-mail; {lacking}");
        Err(self.identity.refused_by_dual_control(Action::Invite, says))
    }

    /// Whether an invitation under dual control may be e-mailed now. If not, the officers are asked.
    pub(super) async fn is_granted(&self, invitation: &Invitation) -> Result<bool, ServiceError> {
        let Invitation { program, roles, inviter: Some(inviter), person, .. } = invitation else {
            return Ok(false);
        };
        if !is_staff(roles.as_slice()) {
            return Ok(true);
        }
        let (by, subject) = (Requester::Member(*inviter), role_list(roles.as_slice()));
        Ok(self
            .ask_officers(by, program, ApprovedAct::Grant, subject, *person)
            .await?
            .is_approved())
    }

    /// E-mails the invitation for an approved grant. A member who came by single sign-on signs in again instead.
    pub(crate) async fn send_granted(&self, grant: &ApprovalRequest) -> Result<(), ServiceError> {
        let (program, Some(person)) = (grant.program.as_str(), grant.person) else { return Ok(()) };
        if grant.requested_by.is_none() && !grant.by_operator {
            let body = format!(
                "Your role in {program} was approved. Sign in again:\n\n{}\n",
                link("/sign-in")
            );
            let text = (format!("Your access to {program} was approved"), body);
            return self.send_to(person, "grant-approved", text).await.map(drop);
        }
        self.require_mailbox(program, true)?;
        let Some(to) = self.recipient(person).await? else { return Ok(()) };
        let roles = Roles::new(grant.subject.split(' ').filter_map(Role::parse).collect());
        let mut invited =
            self.identity.new_invitation(roles, program, grant.requested_by, Some(person));
        invited.invitation.expires_at = self.kernel.now() + INVITATION_SECONDS;
        let sender = self.identity.sender(program, grant.requested_by).await?;
        let message = self.invitation_mail(&invited, &sender, person, to).await?;
        let store = self.kernel.ledger.governance();
        store.set_routes(&[invited.invitation.code_digest], LinkRoute::Mailbox).await?;
        let stored = [(invited.invitation, Some(message))];
        if self.kernel.ledger.directory().invite_all(program, &stored, None).await?.is_empty() {
            return Ok(());
        }
        store.remove_request(grant.id).await?;
        Err(ServiceError::HasKey { program: program.to_owned() })
    }

    /// Deletes the invitations that wait for this grant.
    pub(crate) async fn cancel_grant(&self, request: &ApprovalRequest) -> Result<(), ServiceError> {
        if request.act != ApprovedAct::Grant {
            return Ok(());
        }
        for unused in self.kernel.ledger.directory().unused_invitations(&request.program).await? {
            if unused.invitation.person == request.person {
                self.kernel.ledger.cancel_invitation(unused.invitation.code_digest).await?;
            }
        }
        Ok(())
    }
}
