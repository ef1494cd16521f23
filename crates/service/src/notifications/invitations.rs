//! Invitations by e-mail: one at a time, from a list, and again.

use std::collections::HashMap;

use attestry_proof::{
    hash::Hash,
    payload::governance::{LinkRoute, is_staff},
};
use attestry_store::{
    identity::directory::{INVITATION_MAIL, invitation_message},
    ledger::{Invitation, KeyRecord, Roles},
    notifications::outbox::NewMessage,
};
use uuid::Uuid;

use super::{NotificationsService, invitation_text::invitation_text, outbox::Recipient};
use crate::{
    ServiceError, boxed,
    identity::{
        directory::{Person, Standing},
        enroll::Invited,
        invitee::{INVITEES_MAX, Invitee, RowProblem, address_key, check},
        labels::Sender,
    },
    kernel::authorize::{Action, Thing},
};

/// Invitations in one transaction: few enough that appends to the log do not wait noticeably.
const BATCH: usize = 250;

/// What to do with a list of people.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Report what [`Mode::Invite`] would do, and change nothing.
    Preview,
    /// Invite those who are not members and have no open invitation.
    Invite,
    /// Replace the unused invitations of those who have one.
    Resend,
}

/// What happened to one person of a list.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// They would be invited.
    New,
    /// They were invited.
    Invited(Box<Invited>),
    /// They have an open invitation.
    AlreadyInvited,
    /// They have a valid key.
    AlreadyMember,
    /// Their key was revoked. Only an individual invitation lets them return.
    FormerMember,
    /// Their row was skipped.
    Skipped(RowProblem),
}

impl Outcome {
    /// Its name in the API.
    #[must_use]
    pub const fn as_str(&self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Invited(_) => "invited",
            Self::AlreadyInvited => "already-invited",
            Self::AlreadyMember => "already-member",
            Self::FormerMember => "former-member",
            Self::Skipped(RowProblem::Duplicate) => "duplicate",
            Self::Skipped(_) => "error",
        }
    }
}

/// The people of a program, by address and by external ID.
struct Known<'a> {
    by_address: HashMap<String, &'a Person>,
    by_external_id: HashMap<&'a str, Uuid>,
}

impl<'a> Known<'a> {
    fn of(people: &'a [Person]) -> Self {
        let external_id = |it: &'a Person| Some((it.details.external_id.as_deref()?, it.id));
        Self {
            by_address: people.iter().map(|it| (address_key(&it.details.email), it)).collect(),
            by_external_id: people.iter().filter_map(external_id).collect(),
        }
    }

    fn person(&self, invitee: &Invitee) -> Option<&'a Person> {
        self.by_address.get(&address_key(&invitee.email)).copied()
    }

    /// [`Outcome::New`] if the invitee is to get an invitation.
    fn outcome(&self, invitee: &Invitee, mode: Mode) -> Outcome {
        let person = self.person(invitee);
        let holder = invitee.external_id.as_deref().and_then(|id| self.by_external_id.get(id));
        if holder.is_some_and(|holder| person.is_none_or(|person| person.id != *holder)) {
            return Outcome::Skipped(RowProblem::ExternalIdTaken);
        }
        match (person.map(|person| person.standing), mode) {
            (Some(Standing::Member), _) => Outcome::AlreadyMember,
            (Some(Standing::Former), _) => Outcome::FormerMember,
            (None, Mode::Resend) => Outcome::Skipped(RowProblem::NotInvited),
            (_, Mode::Resend) | (None | Some(Standing::Expired), _) => Outcome::New,
            (Some(Standing::Invited | Standing::Undelivered), _) => Outcome::AlreadyInvited,
        }
    }
}

/// Whom to give an invitation, with which roles, and at which address.
type Wanted<'a> = (Uuid, &'a Roles, &'a Invitee);

impl NotificationsService {
    /// Queues the e-mail for an invitation; `false` without a mail server or an address.
    #[boxed]
    pub async fn email_invitation(&self, invited: &Invited) -> Result<bool, ServiceError> {
        let Some(person) = invited.invitation.person else { return Ok(false) };
        let Some(to) = self.recipient(person).await? else { return Ok(false) };
        let Invitation { program, inviter, .. } = &invited.invitation;
        let sender = self.identity.sender(program, *inviter).await?;
        let message = self.invitation_mail(invited, &sender, person, to).await?;
        self.kernel.ledger.outbox().queue(&[message]).await?;
        Ok(true)
    }

    /// Sends an invitation on its way, and says whether an e-mail was queued. Under dual control its code is cleared,
    /// and the e-mail for a staff role waits for approval.
    #[boxed]
    pub async fn deliver_invitation(&self, invited: &mut Invited) -> Result<bool, ServiceError> {
        let Invitation { program, code_digest, person, .. } = &invited.invitation;
        if !self.kernel.has_dual_control(program).await? {
            return self.email_invitation(invited).await;
        }
        let mut is_emailed = self.require_mailbox(program, person.is_some()).map(|()| false);
        // Officers should not be asked to approve an invitation that cannot be used.
        if let Some(person) = person.filter(|_| is_staff(invited.invitation.roles.as_slice()))
            && self
                .kernel
                .ledger
                .people()
                .keys_of(person)
                .await?
                .iter()
                .any(|key| key.revoked.is_none() && key.program == *program)
        {
            is_emailed = Err(ServiceError::HasKey { program: program.clone() });
        }
        if is_emailed.is_ok() {
            self.kernel.ledger.governance().set_routes(&[*code_digest], LinkRoute::Mailbox).await?;
            is_emailed = self.is_granted(&invited.invitation).await;
        }
        match is_emailed {
            Ok(true) => drop(self.email_invitation(invited).await?),
            Ok(false) => {}
            Err(_) => drop(self.kernel.ledger.cancel_invitation(*code_digest).await?),
        }
        invited.code.clear();
        is_emailed
    }

    /// Records that the links of these e-mailed invitations are shown to no one.
    #[boxed]
    pub async fn withhold_links(&self, invited: Vec<Invited>) -> Result<(), ServiceError> {
        let ids: Vec<Hash> = invited.iter().map(|it| it.invitation.code_digest).collect();
        for batch in ids.chunks(BATCH) {
            self.kernel.ledger.governance().set_routes(batch, LinkRoute::Mailbox).await?;
        }
        Ok(())
    }

    /// Whether an invitation's e-mail waits for officers' approval.
    #[boxed]
    pub async fn awaits_approval(&self, invitation: &Invitation) -> Result<bool, ServiceError> {
        let Invitation { program, roles, person: Some(person), .. } = invitation else {
            return Ok(false);
        };
        Ok(is_staff(roles.as_slice())
            && self.kernel.has_dual_control(program).await?
            && self.identity.approved_grant(program, *person, roles).await?.is_none())
    }

    /// Invites a list of people, and returns one outcome for each. It is idempotent, so a list that was cut off can be
    /// sent again. External IDs are also stored for those who are already known.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::Malformed`], or a failing store or vault.
    #[boxed]
    pub async fn invite_all(
        &self,
        caller: &KeyRecord,
        program: &str,
        roles: &Roles,
        invitees: &[Invitee],
        mode: Mode,
    ) -> Result<Vec<Outcome>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(program))?;
        self.identity.require_program(program).await?;
        if mode != Mode::Resend && roles.as_slice().is_empty() {
            let reason = "specify at least one role".to_owned();
            return Err(ServiceError::Malformed { what: "roles", reason });
        }
        if invitees.len() > INVITEES_MAX {
            let reason = format!("it has more than {INVITEES_MAX} people; split it");
            return Err(ServiceError::Malformed { what: "list", reason });
        }
        let people = self.identity.people(program).await?;
        let known = Known::of(&people);
        let mut outcomes = Vec::with_capacity(invitees.len());
        for (invitee, problem) in invitees.iter().zip(check(invitees, mode != Mode::Resend)) {
            outcomes.push(problem.map_or_else(|| known.outcome(invitee, mode), Outcome::Skipped));
        }
        if mode != Mode::Preview {
            for (invitees, outcomes) in invitees.chunks(BATCH).zip(outcomes.chunks_mut(BATCH)) {
                self.invite_batch(caller, (program, roles), &known, (invitees, outcomes), mode)
                    .await?;
            }
        }
        Ok(outcomes)
    }

    async fn invite_batch(
        &self,
        caller: &KeyRecord,
        (program, roles): (&str, &Roles),
        known: &Known<'_>,
        (invitees, outcomes): (&[Invitee], &mut [Outcome]),
        mode: Mode,
    ) -> Result<(), ServiceError> {
        let mut strangers = Vec::new();
        for (invitee, outcome) in invitees.iter().zip(outcomes.iter()) {
            if matches!(outcome, Outcome::New) && known.person(invitee).is_none() {
                strangers.push(invitee.profile());
            }
        }
        let mut added = self.identity.known_people(program, &strangers).await?.into_iter();
        let (mut rows, mut external_ids) = (Vec::new(), Vec::new());
        let mut wanted: Vec<Wanted<'_>> = Vec::new();
        for (row, (invitee, outcome)) in invitees.iter().zip(outcomes.iter()).enumerate() {
            if matches!(outcome, Outcome::Skipped(_)) {
                continue;
            }
            let person = known.person(invitee);
            let Some(id) = person.map(|it| it.id).or_else(|| added.next()) else { continue };
            if let Some(external_id) = &invitee.external_id
                && person.is_none_or(|it| it.details.external_id.as_ref() != Some(external_id))
            {
                external_ids.push((id, external_id.as_str()));
            }
            if matches!(outcome, Outcome::New) {
                rows.push(row);
                wanted.push(match person {
                    Some(person) if mode == Mode::Resend => (id, &person.roles, &person.details),
                    _ => (id, roles, invitee),
                });
            }
        }
        self.identity.set_external_ids(&external_ids).await?;
        let issued = self.issue(caller, program, &wanted, mode).await?;
        for (row, invited) in rows.into_iter().zip(issued) {
            // Another request invited them in the meantime.
            outcomes[row] =
                invited.map_or(Outcome::AlreadyInvited, |it| Outcome::Invited(Box::new(it)));
        }
        Ok(())
    }

    /// Replaces an unused invitation by a new one, and e-mails it. Returns that one.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn resend_invitation(
        &self,
        caller: &KeyRecord,
        program: &str,
        code_digest: Hash,
    ) -> Result<Vec<(Invitee, Invited)>, ServiceError> {
        let is_meant = move |person: &Person| person.invitations.contains(&code_digest);
        let resent = self.resend(caller, program, is_meant).await?;
        if resent.is_empty() {
            let id = code_digest.to_hex();
            return Err(ServiceError::NotFound { what: "unused invitation", id });
        }
        Ok(resent)
    }

    /// The same for every expired invitation to a program.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn resend_expired(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<Vec<(Invitee, Invited)>, ServiceError> {
        self.resend(caller, program, |person: &Person| person.standing == Standing::Expired).await
    }

    async fn resend(
        &self,
        caller: &KeyRecord,
        program: &str,
        is_meant: impl Fn(&Person) -> bool + Send,
    ) -> Result<Vec<(Invitee, Invited)>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(program))?;
        let mut people = self.identity.people(program).await?;
        people.retain(is_meant);
        let mut resent = Vec::new();
        for batch in people.chunks(BATCH) {
            let wanted: Vec<Wanted<'_>> =
                batch.iter().map(|it| (it.id, &it.roles, &it.details)).collect();
            let issued = self.issue(caller, program, &wanted, Mode::Resend).await?;
            for (person, invited) in batch.iter().zip(issued) {
                resent.extend(invited.map(|invited| (person.details.clone(), invited)));
            }
        }
        Ok(resent)
    }

    /// Stores invitations with their e-mails in one transaction; `None` for a person who turns out not to need one.
    async fn issue(
        &self,
        caller: &KeyRecord,
        program: &str,
        wanted: &[Wanted<'_>],
        mode: Mode,
    ) -> Result<Vec<Option<Invited>>, ServiceError> {
        let is_controlled = self.kernel.has_dual_control(program).await?;
        if is_controlled {
            self.require_mailbox(program, true)?;
        }
        let inviter = Some(caller.key.thumbprint());
        let sender = self.identity.sender(program, inviter).await?;
        let (mut made, mut stored) = (Vec::new(), Vec::new());
        for (person, roles, invitee) in wanted.iter().copied() {
            let mut invited =
                self.identity.new_invitation(roles.clone(), program, inviter, Some(person));
            let mut message = None;
            if self.can_send() && (!is_controlled || self.is_granted(&invited.invitation).await?) {
                let to = Recipient::person(person, invitee.profile());
                message = Some(self.invitation_mail(&invited, &sender, person, to).await?);
            }
            stored.push((invited.invitation.clone(), message));
            if is_controlled {
                invited.code.clear();
            }
            made.push((person, invited));
        }
        if is_controlled {
            self.withhold_links(made.iter().map(|(_, invited)| invited.clone()).collect()).await?;
        }
        let keep_open_at = (mode != Mode::Resend).then(|| self.kernel.now());
        let skipped =
            self.kernel.ledger.directory().invite_all(program, &stored, keep_open_at).await?;
        Ok(made
            .into_iter()
            .map(|(person, it)| (!skipped.contains(&person)).then_some(it))
            .collect())
    }

    pub(super) async fn invitation_mail(
        &self,
        invited: &Invited,
        sender: &Sender,
        person: Uuid,
        to: Recipient,
    ) -> Result<NewMessage, ServiceError> {
        let id = invitation_message(invited.invitation.code_digest);
        let text = invitation_text(self.kernel.log.origin(), sender, invited);
        self.message_with(id, person, INVITATION_MAIL, to, text).await
    }
}
