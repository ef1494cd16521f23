//! Dual control across domains: turning it on, and carrying out what officers have approved.

use std::collections::BTreeMap;

use attestry_proof::{
    format::Feature,
    hash::Hash,
    key::Thumbprint,
    payload::{
        fields::KeyId,
        governance::{APPROVALS, AdminEvent, ApprovedAct, is_staff, staff_digest},
    },
    size::LeafIndex,
};
use attestry_store::{identity::governance::ApprovalRequest, ledger::KeyRecord};
use futures_util::future::BoxFuture;

use crate::{
    Service, ServiceError,
    identity::{
        approvals::{Pending, Requester},
        enroll::program_name,
    },
    kernel::authorize::{Action, Thing},
};

use crate::identity::profile::PersonProfile;
pub use crate::kernel::refusal::DUAL_CONTROL_RULE;

/// A key and, if they are known, its holder's name and address.
pub type Holder = (KeyRecord, Option<PersonProfile>);

/// A request as its approvers see it.
#[derive(Clone, Debug)]
pub struct RequestView {
    /// What they sign.
    pub request: ApprovalRequest,
    /// The invitee, or the person to erase.
    pub person: Option<PersonProfile>,
    /// The member who asked.
    pub requester: Option<Holder>,
    /// Those who have signed.
    pub approvers: Vec<Holder>,
    /// How many must sign.
    pub required: usize,
    /// For turning dual control on: the staff whom the approvers confirm.
    pub staff: Vec<Holder>,
    /// Why an erasure that has its signatures was not carried out.
    pub blocked: Option<String>,
}

fn not_possible(reason: String) -> ServiceError {
    ServiceError::Malformed { what: "the request", reason }
}

impl Service {
    /// The entry that put a program under dual control. This is public.
    pub fn dual_control_since<'a>(
        &'a self,
        program: &'a str,
    ) -> BoxFuture<'a, Result<Option<LeafIndex>, ServiceError>> {
        Box::pin(self.kernel.dual_control_since(program))
    }

    /// Asks the officers of the administrator's program to turn dual control on.
    pub fn request_dual_control<'a>(
        &'a self,
        admin: &'a KeyRecord,
    ) -> BoxFuture<'a, Result<RequestView, ServiceError>> {
        Box::pin(async move {
            let program = admin.program.as_str();
            self.kernel.authorize(Some(admin), Action::Invite, Thing::Program(program))?;
            let staff = self.staff_for_dual_control(program).await?;
            let subject = staff_digest(staff).to_string();
            let by = Requester::Member(admin.key.thumbprint());
            let act = ApprovedAct::DualControl;
            let pending = self.notifications.ask_officers(by, program, act, subject, None).await?;
            self.view(pending).await
        })
    }

    /// Requests dual control for a program that has no staff yet. No one can sign that request; it stands for the
    /// choice until [`Self::renew_dual_control`] replaces it.
    pub(crate) async fn plan_dual_control(
        &self,
        admin: &KeyRecord,
        program: &str,
    ) -> Result<(), ServiceError> {
        let (by, subject) =
            (Requester::Member(admin.key.thumbprint()), staff_digest([]).to_string());
        self.identity
            .request_approval(by, program, ApprovedAct::DualControl, subject, None)
            .await
            .map(drop)
    }

    /// Whether a program has an open request for dual control, signable or not.
    pub fn awaits_dual_control<'a>(
        &'a self,
        program: &'a str,
    ) -> BoxFuture<'a, Result<bool, ServiceError>> {
        Box::pin(async move { Ok(self.dual_control_request(program).await?.is_some()) })
    }

    async fn dual_control_request(
        &self,
        program: &str,
    ) -> Result<Option<ApprovalRequest>, ServiceError> {
        let requests = self.kernel.ledger.governance().requests(program, self.kernel.now()).await?;
        Ok(requests.into_iter().find(|it| it.act == ApprovedAct::DualControl))
    }

    /// After an enrollment, asks the officers to sign the set-up's request for dual control for the present staff. It waits
    /// for staff who are still invited, because turning dual control on would end their invitations. A failure is only
    /// logged: the key is enrolled, and an administrator can ask again.
    pub fn renew_dual_control<'a>(&'a self, enrolled: &'a KeyRecord) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            if is_staff(enrolled.roles.as_slice())
                && let Err(error) = self.ask_present_officers(&enrolled.program).await
            {
                tracing::info!(%error, program = enrolled.program, "dual control cannot be requested yet");
            }
        })
    }

    /// How many open invitations to staff roles a program has. Turning dual control on ends them.
    pub fn invited_staff<'a>(
        &'a self,
        program: &'a str,
    ) -> BoxFuture<'a, Result<usize, ServiceError>> {
        Box::pin(async move {
            let invited = self.kernel.ledger.directory().unused_invitations(program).await?;
            let open = invited.iter().filter(|it| it.is_open(self.kernel.now()));
            Ok(open.filter(|it| is_staff(it.invitation.roles.as_slice())).count())
        })
    }

    async fn ask_present_officers(&self, program: &str) -> Result<(), ServiceError> {
        let request = self.dual_control_request(program).await?;
        let Some(by) = request.and_then(|it| it.requested_by) else { return Ok(()) };
        // Only the set-up asks from another program. An administrator's own request lapses when the staff changes.
        if self.kernel.key(by).await?.program == program || self.invited_staff(program).await? > 0 {
            return Ok(());
        }
        let subject = staff_digest(self.staff_for_dual_control(program).await?).to_string();
        let (by, act) = (Requester::Member(by), ApprovedAct::DualControl);
        self.notifications.ask_officers(by, program, act, subject, None).await.map(drop)
    }

    /// The requests of the officer's program that await signatures, or that could not be carried out yet.
    pub fn approval_requests<'a>(
        &'a self,
        officer: &'a KeyRecord,
    ) -> BoxFuture<'a, Result<Vec<RequestView>, ServiceError>> {
        Box::pin(async move {
            self.identity.require_approver(officer, &officer.program)?;
            let mut views = Vec::new();
            for request in self.identity.requests(&officer.program).await? {
                let pending = self.identity.pending(request).await?;
                let (act, is_approved) = (pending.request.act, pending.is_approved());
                if is_approved && act == ApprovedAct::Grant {
                    continue;
                }
                let mut view = self.view(pending).await?;
                let staff = staff_digest(view.staff.iter().map(|(key, _)| key.key.thumbprint()));
                // Its signers confirmed other staff than the view would list.
                if act == ApprovedAct::DualControl && staff.to_string() != view.request.subject {
                    continue;
                }
                if is_approved
                    && let Some(key) = Thumbprint::from_base64url(&view.request.subject)
                        .filter(|_| act == ApprovedAct::EraseIdentity)
                {
                    view.blocked = self
                        .legal
                        .erasable_holder(officer, key)
                        .await
                        .err()
                        .map(|error| error.to_string());
                }
                views.push(view);
            }
            Ok(views)
        })
    }

    /// Adds an officer's signature, and carries the request out once it has enough. If that fails, signing again
    /// tries again.
    pub fn approve<'a>(
        &'a self,
        officer: &'a KeyRecord,
        id: Hash,
        signature: &'a str,
    ) -> BoxFuture<'a, Result<RequestView, ServiceError>> {
        Box::pin(async move {
            let request = self.identity.open_request(officer, id).await?;
            let pending = self.identity.sign_request(officer, request, signature).await?;
            if pending.is_approved() {
                self.carry_out(officer, &pending).await?;
            }
            self.view(pending).await
        })
    }

    /// Deletes a request. One officer is enough, because declining grants nothing. A recovery cannot be declined,
    /// or the thief of a key could block it.
    pub fn decline<'a>(
        &'a self,
        officer: &'a KeyRecord,
        id: Hash,
    ) -> BoxFuture<'a, Result<(), ServiceError>> {
        Box::pin(async move {
            let request = self.identity.open_request(officer, id).await?;
            if request.by_operator {
                let says = "a recovery that the operator started cannot be declined; it expires unless an officer \
                            approves it";
                return Err(self.identity.refused_by_dual_control(Action::Invite, says.to_owned()));
            }
            self.notifications.cancel_grant(&request).await?;
            Ok(self.kernel.ledger.governance().remove_request(id).await?)
        })
    }

    async fn carry_out(&self, officer: &KeyRecord, pending: &Pending) -> Result<(), ServiceError> {
        let ApprovalRequest { id, program: name, act, subject, .. } = &pending.request;
        let (program, approval) =
            (program_name(name)?, pending.approval(self.kernel.log.origin())?);
        match act {
            // The enrollment spends the request.
            ApprovedAct::Grant => return self.notifications.send_granted(&pending.request).await,
            ApprovedAct::DualControl => {
                self.require_same_staff(&pending.request).await?;
                self.kernel.ledger.governance().end_shown_links(name).await?;
                // An invitation could be used until now.
                let staff = staff_digest(self.require_same_staff(&pending.request).await?);
                let event = AdminEvent::DualControl { program, staff, approval };
                self.kernel.log_event(event, pending.preconditions()).await?;
            }
            ApprovedAct::EraseIdentity => {
                let key = Thumbprint::from_base64url(subject);
                let key = key.ok_or_else(|| not_possible("it names no key".to_owned()))?;
                let person = self.legal.erasable_holder(officer, key).await?;
                let event = AdminEvent::EraseIdentity { program, key: KeyId(key), approval };
                self.kernel.log_event(event, pending.preconditions()).await?;
                self.legal.erase_person(officer, person).await?;
            }
        }
        Ok(self.kernel.ledger.governance().remove_request(*id).await?)
    }

    async fn require_same_staff(
        &self,
        request: &ApprovalRequest,
    ) -> Result<Vec<Thumbprint>, ServiceError> {
        let staff = self.staff_for_dual_control(&request.program).await?;
        if staff_digest(staff.iter().copied()).to_string() == request.subject {
            return Ok(staff);
        }
        self.kernel.ledger.governance().remove_request(request.id).await?;
        Err(not_possible(
            "the staff has changed since it was made; request dual control again".into(),
        ))
    }

    /// The staff keys of a program that is ready for dual control.
    async fn staff_for_dual_control(&self, program: &str) -> Result<Vec<Thumbprint>, ServiceError> {
        self.kernel.require_format(Feature::DualControl).await?;
        if self.kernel.has_dual_control(program).await? {
            return Err(not_possible(format!("{program} is already under dual control")));
        }
        if !self.notifications.can_send() {
            let reason = "under dual control, invitations go only by e-mail; ask the operator to configure a mail \
                          server first";
            return Err(not_possible(reason.to_owned()));
        }
        let mut mailboxes = BTreeMap::new();
        for key in self.identity.staff(program).await? {
            let id = key.key.thumbprint();
            let Some(mailbox) = self.kernel.mailbox_of(&key).await? else {
                return Err(not_possible(format!(
                    "the staff key {id} has no named holder; invite them with a name and an e-mail address, and \
                     revoke that key"
                )));
            };
            if let Some(other) = mailboxes.insert(mailbox, id) {
                return Err(not_possible(format!(
                    "the staff keys {other} and {id} belong to one mailbox; revoke one of them"
                )));
            }
        }
        if self.identity.officers(program).await?.len() < APPROVALS {
            return Err(not_possible(format!(
                "{program} needs two officers first; invite a second administrator or a legal officer"
            )));
        }
        Ok(mailboxes.into_values().collect())
    }

    async fn view(&self, pending: Pending) -> Result<RequestView, ServiceError> {
        let required = pending.required();
        let Pending { request, signed } = pending;
        let (mut approvers, mut staff, mut requester, mut person) = (vec![], vec![], None, None);
        for (key, _) in signed {
            approvers.push(self.holder((*key).clone(), &request.program).await?);
        }
        if let Some(key) = request.requested_by {
            let key = (*self.kernel.key(key).await?).clone();
            requester = Some(self.holder(key, &request.program).await?);
        }
        if let Some(id) = request.person {
            person = self.identity.profile(id).await?;
        }
        if request.act == ApprovedAct::DualControl {
            for key in self.identity.staff(&request.program).await? {
                staff.push(self.holder(key, &request.program).await?);
            }
        }
        Ok(RequestView { request, person, requester, approvers, required, staff, blocked: None })
    }

    /// Names stay within their program.
    async fn holder(&self, key: KeyRecord, program: &str) -> Result<Holder, ServiceError> {
        let profile = match key.person.filter(|_| key.program == program) {
            Some(person) => self.identity.profile(person).await?,
            None => None,
        };
        Ok((key, profile))
    }
}
