//! The first administrator's set-up of a new service.
//!
//! They get two keys: one in `operations`, which runs the service, and one in the first program. This enrolls the
//! first and invites the second. Until the second is enrolled, the holder of the first can repeat it.

use attestry_proof::{key::PublicKey, size::LeafIndex};
use attestry_store::ledger::{KeyRecord, Role, Roles};
use futures_util::future::BoxFuture;

use crate::{
    Service, ServiceError,
    identity::{
        invitee::{Invitee, RowProblem, check},
        labels::is_title,
        profile::PersonProfile,
        unlocking::Slot,
        wrapped_keys::NewWrappedKey,
    },
    kernel::case_access::OPERATIONS,
};

/// The program that a new service has for work.
pub const FIRST_PROGRAM: &str = "main";

/// The first administrator's answers.
pub struct Setup {
    /// Their name and address.
    pub administrator: PersonProfile,
    /// Their roles in the first program, besides `admin`.
    pub roles: Roles,
    /// The organization that runs the service.
    pub organization: String,
    /// The title of the first program.
    pub title: String,
    /// Whether to ask for dual control once the staff has enrolled.
    pub dual_control: bool,
}

/// What the administrator needs to enroll in the first program.
pub struct SetupDone {
    /// The code of their invitation.
    pub code: String,
    /// Where their passkey can store that key.
    pub free_slot: Option<Slot>,
}

/// The position and the problem of the first person who could not be invited.
#[must_use]
pub fn first_problem(people: &[Invitee]) -> Option<(usize, RowProblem)> {
    check(people, true).into_iter().enumerate().find_map(|(row, problem)| Some((row, problem?)))
}

impl Service {
    /// Refuses any code but the unused one for a new log's first administrator.
    pub fn require_setup_code<'a>(
        &'a self,
        code: &'a str,
    ) -> BoxFuture<'a, Result<(), ServiceError>> {
        Box::pin(async move {
            let invitation = self.require_invitation(code).await?;
            if self.identity.is_bootstrap(&invitation).await? && self.first_keys().await?.is_empty()
            {
                return Ok(());
            }
            Err(ServiceError::InvitationInvalid)
        })
    }

    /// Refuses a key that may not set up the service. Returns its record if an earlier attempt enrolled it.
    pub fn admit_setup<'a>(
        &'a self,
        code: &'a str,
        key: PublicKey,
    ) -> BoxFuture<'a, Result<Option<KeyRecord>, ServiceError>> {
        Box::pin(async move {
            match &self.first_keys().await?[..] {
                [only] if only.key == key && only.revoked.is_none() => Ok(Some(only.clone())),
                _ => self.require_setup_code(code).await.map(|()| None),
            }
        })
    }

    /// Sets up the service with a key whose possession was proven. A refused answer does not spend the code.
    pub fn set_up<'a>(
        &'a self,
        code: &'a str,
        key: PublicKey,
        wrapped: Option<&'a NewWrappedKey>,
        setup: &'a Setup,
    ) -> BoxFuture<'a, Result<SetupDone, ServiceError>> {
        Box::pin(async move {
            let (identity, earlier) = (&self.identity, self.admit_setup(code, key).await?);
            self.check_setup(setup)?;
            if setup.dual_control {
                self.kernel.require_format(attestry_proof::format::Feature::DualControl).await?;
            }
            let operator = if let Some(record) = earlier {
                if let Some(wrapped) = wrapped {
                    self.identity.add_wrapped_key(&record, wrapped).await?;
                }
                record
            } else {
                let person = identity.known_person(OPERATIONS, &setup.administrator).await?;
                identity.store_for_new_key(key, Some(person), wrapped).await?;
                identity.enroll_as(code, key, Some(person)).await?.0
            };
            identity.set_title(OPERATIONS, &setup.organization).await?;
            identity.set_title(FIRST_PROGRAM, &setup.title).await?;
            if setup.dual_control {
                self.plan_dual_control(&operator, FIRST_PROGRAM).await?;
            }
            let person = identity.known_person(FIRST_PROGRAM, &setup.administrator).await?;
            for unused in self.kernel.ledger.directory().unused_invitations(FIRST_PROGRAM).await? {
                if unused.invitation.person == Some(person) {
                    self.kernel.ledger.cancel_invitation(unused.invitation.code_digest).await?;
                }
            }
            let roles = Roles::new([setup.roles.as_slice(), &[Role::Admin]].concat());
            let code = self.invite(&operator, roles, FIRST_PROGRAM, Some(person)).await?.code;
            let mut free_slot = None;
            if let Some(NewWrappedKey {
                passkey_secret: Some(secret), passkey_public_key, ..
            }) = wrapped
            {
                let secret = identity.slot_secret(*secret, 1).await?;
                free_slot = Some(Slot { secret, public_key: passkey_public_key.clone() });
            }
            Ok(SetupDone { code, free_slot })
        })
    }

    fn check_setup(&self, setup: &Setup) -> Result<(), ServiceError> {
        let reason = if !is_title(&setup.organization) || !is_title(&setup.title) {
            "the organization and the program each need a name of one line and at most 200 characters"
        } else if setup.dual_control && !self.notifications.can_send() {
            "dual control needs a mail server; start the service with --mail, or leave it off"
        } else {
            return Ok(());
        };
        Err(ServiceError::Malformed { what: "the set-up", reason: reason.to_owned() })
    }

    async fn first_keys(&self) -> Result<Vec<KeyRecord>, ServiceError> {
        Ok(self.kernel.ledger.keys(LeafIndex(0), 2).await?)
    }
}
