//! The contractors that a portal prepares drafts for, and its invitations to them.
//!
//! An invitation is made in the name of the administrator who issued the token, and ends when that key or the account is revoked. Its code is
//! derived from the account's key, which is how the account's invitations are recognized.

use attestry_store::{
    ledger::{Invitation, Role, Roles},
    portal::{AccountRecord, Drafts},
};
use attestry_vault::SubmissionKey;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

use super::{PortalService, Scope};
use crate::{
    ServiceError, boxed,
    identity::{enroll::Invited, profile::PersonProfile},
    kernel::{
        Kernel,
        authorize::{Action, Thing},
        refusal::RATE_RULE,
    },
};

/// Where a person stands after a portal has asked to invite them.
#[derive(Debug)]
pub enum Onboarding {
    /// They are a contractor already.
    Enrolled,
    /// They have an open invitation.
    Invited {
        /// Whether this request made it.
        is_new: bool,
        /// Its code, if the portal has to pass it on.
        code: Option<String>,
    },
}

fn code_of(account_key: &SubmissionKey, person: Uuid, expires_at: i64) -> String {
    let code =
        account_key.fingerprint("attestry/portal-invitation/v1", &format!("{person} {expires_at}"));
    URL_SAFE_NO_PAD.encode(&code.0[..24])
}

/// The code of an invitation that this account made.
fn own_code(account_key: &SubmissionKey, invitation: &Invitation) -> Option<String> {
    let code = code_of(account_key, invitation.person?, invitation.expires_at);
    (Kernel::code_digest(&code) == invitation.code_digest).then_some(code)
}

fn no_contractor(reason: String) -> ServiceError {
    ServiceError::Malformed { what: "the contractor", reason }
}

impl PortalService {
    /// The person at this address, if they are a contractor of the program or invited as one.
    pub(super) async fn contractor(
        &self,
        program: &str,
        email: &str,
    ) -> Result<Uuid, ServiceError> {
        let refused = |who: &str| {
            no_contractor(format!(
                "{who} in the program {program}; correct the address, or invite them as a contractor"
            ))
        };
        let person = self.identity.person_at(program, email).await?;
        let person = person.ok_or_else(|| refused("no one with this e-mail address is"))?;
        let is_contractor = self.is_enrolled(program, person).await?
            || self
                .invitations_to(person)
                .await?
                .iter()
                .any(|it| it.program == program && it.roles.contains(Role::Contractor));
        if is_contractor { Ok(person) } else { Err(refused("this person is not a contractor")) }
    }

    async fn is_enrolled(&self, program: &str, person: Uuid) -> Result<bool, ServiceError> {
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        Ok(keys.iter().any(|key| {
            key.revoked.is_none() && key.program == program && key.roles.contains(Role::Contractor)
        }))
    }

    /// Unused invitations, expired ones included.
    async fn invitations_to(&self, person: Uuid) -> Result<Vec<Invitation>, ServiceError> {
        let mut invitations = Vec::new();
        for digest in self.kernel.ledger.portal().invitations_to(person).await? {
            invitations.extend(self.kernel.ledger.open_invitation(digest, i64::MIN).await?);
        }
        Ok(invitations)
    }

    /// Invites a person as a contractor, unless they are one or have an open invitation.
    #[boxed]
    pub async fn invite_contractor(
        &self,
        account: &AccountRecord,
        profile: &PersonProfile,
    ) -> Result<Onboarding, ServiceError> {
        self.require_scope(account, Scope::Invite)?;
        let (program, now, store) =
            (account.program.as_str(), self.kernel.now(), self.kernel.ledger.portal());
        let (issuer, open) = store.inviter_for(account.id, now).await?;
        self.kernel.authorize(
            Some(&*self.kernel.valid_key(issuer).await?),
            Action::Invite,
            Thing::Program(program),
        )?;
        if let Some(limit) = self.kernel.quotas().portal_drafts.filter(|limit| open >= *limit) {
            let says = format!(
                "{limit} invitations are open, which is the limit; wait, or ask the operator to raise it"
            );
            return Err(self.kernel.over_quota(RATE_RULE, says));
        }
        let person = self.identity.known_person(program, profile).await?;
        if self.is_enrolled(program, person).await? {
            return Ok(Onboarding::Enrolled);
        }
        let (earlier, roles) =
            (self.invitations_to(person).await?, Roles::new(vec![Role::Contractor]));
        if !self.kernel.ledger.people().keys_of(person).await?.is_empty()
            || earlier.iter().any(|it| it.roles != roles)
        {
            return Err(no_contractor("this person has another role or was removed, so only an administrator can invite them".into()));
        }
        let (key, may_see) = (
            self.kernel.vault.submission_key(account.id).await?,
            self.may_see_code(account, person).await?,
        );
        // One whose inviter's key has ended cannot be used.
        for open in earlier.iter().filter(|it| it.expires_at > now) {
            if self.kernel.key(open.inviter.unwrap_or(issuer)).await?.revoked.is_none() {
                return Ok(Onboarding::Invited {
                    is_new: false,
                    code: own_code(&key, open).filter(|_| may_see),
                });
            }
        }
        let invitation =
            self.identity.new_invitation(roles, program, Some(issuer), Some(person)).invitation;
        let code = code_of(&key, person, invitation.expires_at);
        let mut invited = Invited {
            invitation: Invitation { code_digest: Kernel::code_digest(&code), ..invitation },
            code,
        };
        self.kernel.ledger.invite(&invited.invitation).await?;
        if self.notifications.deliver_invitation(&mut invited).await? {
            self.notifications.withhold_links(vec![invited.clone()]).await?;
        }
        Ok(Onboarding::Invited { is_new: true, code: may_see.then_some(invited.code) })
    }

    /// Whoever has the code can enroll as the person, and read their drafts. So a portal gets it only if it cannot be e-mailed.
    async fn may_see_code(
        &self,
        account: &AccountRecord,
        person: Uuid,
    ) -> Result<bool, ServiceError> {
        if self.notifications.has_mail_server.load(std::sync::atomic::Ordering::Relaxed)
            || self.kernel.has_dual_control(&account.program).await?
        {
            return Ok(false);
        }
        let drafts =
            self.kernel.ledger.portal().drafts(Drafts::WaitingFor(person), None, u32::MAX).await?;
        Ok(drafts.iter().all(|draft| draft.account == account.id))
    }

    /// Ends the unused invitations that an account made.
    pub(super) async fn cancel_invitations(
        &self,
        account: &AccountRecord,
    ) -> Result<(), ServiceError> {
        let key = self.kernel.vault.submission_key(account.id).await?;
        for unused in self.kernel.ledger.directory().unused_invitations(&account.program).await? {
            if own_code(&key, &unused.invitation).is_some() {
                self.kernel.ledger.cancel_invitation(unused.invitation.code_digest).await?;
            }
        }
        Ok(())
    }
}
