//! Who invited a key and who could see the link: decided at enrollment, and read from the log for reports.

use attestry_export::people::Appointment;
use attestry_proof::{
    key::Thumbprint,
    payload::{
        Payload,
        fields::KeyId,
        governance::{Approval, LinkRoute, Provenance, is_staff},
    },
};
use attestry_store::ledger::{Invitation, KeyRecord, Role};

use super::{IdentityService, approvals::Pending};
use crate::ServiceError;

impl IdentityService {
    /// What the enrollment with this invitation will say, and the grant that it spends.
    ///
    /// # Errors
    /// [`ServiceError::InvitationInvalid`] if dual control does not admit it, or a failing store.
    pub(super) async fn provenance(
        &self,
        invitation: &Invitation,
    ) -> Result<(Provenance, Option<Pending>), ServiceError> {
        let Invitation { program, roles, inviter, person, .. } = invitation;
        let link = match (self.recorded_route(invitation).await?, inviter, person) {
            (Some(route), ..) => route,
            (None, Some(_), _) => LinkRoute::Shown,
            (None, None, Some(_)) => LinkRoute::SingleSignOn,
            (None, None, None) => LinkRoute::Host,
        };
        let mut provenance = Provenance { by: inviter.map(KeyId), link, approval: None };
        if !self.kernel.has_dual_control(program).await? {
            return Ok((provenance, None));
        }
        let is_private = matches!(link, LinkRoute::Mailbox | LinkRoute::SingleSignOn);
        let person = person.filter(|_| is_private).ok_or(ServiceError::InvitationInvalid)?;
        if !is_staff(roles.as_slice()) {
            return Ok((provenance, None));
        }
        let grant = self.approved_grant(program, person, roles).await?;
        let grant = grant.filter(|it| !it.request.by_operator || provenance.is_by_operator());
        let grant = grant.ok_or(ServiceError::InvitationInvalid)?;
        provenance.approval = Some(grant.approval(self.kernel.log.origin())?);
        Ok((provenance, Some(grant)))
    }

    /// How the holder of a key got their roles. `with_names` names the staff who took part; otherwise their keys do.
    pub(crate) async fn appointment(
        &self,
        key: Thumbprint,
        with_names: bool,
    ) -> Result<Option<Appointment>, ServiceError> {
        Ok(self.appointment_by(key, with_names).await?.map(|(appointment, _)| appointment))
    }

    /// Whether other programs can rely on the address of a key's holder. A program's own administrator who saw the
    /// link could have enrolled under any address.
    pub(crate) async fn has_proven_address(&self, key: Thumbprint) -> Result<bool, ServiceError> {
        let Some((appointment, inviter)) = self.appointment_by(key, false).await? else {
            return Ok(false);
        };
        Ok(match (appointment.link, inviter) {
            (Some(LinkRoute::Mailbox | LinkRoute::SingleSignOn | LinkRoute::Host), _) => true,
            (_, Some(inviter)) => {
                self.kernel.key(inviter).await?.program == crate::kernel::case_access::OPERATIONS
            }
            (_, None) => false,
        })
    }

    /// The appointment, and the inviter's key.
    async fn appointment_by(
        &self,
        key: Thumbprint,
        with_names: bool,
    ) -> Result<Option<(Appointment, Option<Thumbprint>)>, ServiceError> {
        let mut record = self.kernel.key(key).await?;
        // Each earlier key was enrolled earlier, so this ends.
        let entry = loop {
            let earlier = match self.kernel.public_payload_at(record.enrolled).await? {
                Some(Payload::KeyRotated(rotation)) => rotation.body().previous,
                Some(Payload::KeyEnrolled(entry)) => match entry.body().replaces {
                    Some(lost) => lost,
                    None => break entry,
                },
                _ => return Ok(None),
            };
            record = self.kernel.key(earlier.0).await?;
        };
        let invitation = entry.invitation();
        let inviter = match invitation {
            Some(invitation) => invitation.by.map(|key| key.0),
            None => {
                let used = self
                    .kernel
                    .ledger
                    .directory()
                    .used_invitation(record.key.thumbprint(), record.person);
                used.await?.and_then(|it| it.inviter)
            }
        };
        let mut names = Vec::new();
        let approval = invitation.and_then(|it| it.approval.as_ref());
        for key in inviter.into_iter().chain(approval.into_iter().flat_map(Approval::signers)) {
            names.push(self.staff_name(key, &record.program, with_names).await?);
        }
        let by = inviter.map(|_| names.remove(0));
        let (index, at, link) =
            (record.enrolled.0, entry.body().valid_from, invitation.map(|it| it.link));
        Ok(Some((Appointment { index, at, by, link, approvers: names }, inviter)))
    }

    /// Names stay within their program, and a contractor is never named.
    async fn staff_name(
        &self,
        key: Thumbprint,
        program: &str,
        with_name: bool,
    ) -> Result<String, ServiceError> {
        let record = self.kernel.ledger.key(key).await?;
        let is_named = |it: &KeyRecord| {
            with_name && it.program == program && !it.roles.contains(Role::Contractor)
        };
        let profile = match record.filter(is_named).and_then(|it| it.person) {
            Some(person) => self.profile(person).await?,
            None => None,
        };
        Ok(profile.map_or_else(|| format!("the holder of key {key}"), |profile| profile.name))
    }

    pub(super) async fn recorded_route(
        &self,
        invitation: &Invitation,
    ) -> Result<Option<LinkRoute>, ServiceError> {
        Ok(self.kernel.ledger.governance().route(invitation.code_digest).await?)
    }
}
