//! Links between accounts at the identity provider and people.
//!
//! Each program that invites someone keeps its own record of them, so one account can have several: its first link, and
//! a further one for each program.

use attestry_proof::hash::Hash;
use uuid::Uuid;

use super::{IdentityService, sign_in::ProviderIdentity};
use crate::{ServiceError, kernel::person::mailbox};

impl IdentityService {
    /// The people whom an account is linked to, after linking it to `known`, who has just proven possession of a key.
    pub(super) async fn linked_people(
        &self,
        identity: &ProviderIdentity,
        known: Option<Uuid>,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let ledger = &self.kernel.ledger;
        let programs = ledger.people().programs("", u32::MAX).await?;
        let mut people = Vec::new();
        for program in [None].into_iter().chain(programs.iter().map(|it| Some(it.name.as_str()))) {
            let alias = self.alias(self.link_fingerprint(identity, program).await?).await?;
            people.extend(ledger.sessions().identity(alias).await?);
        }
        let Some(known) = known.filter(|it| !people.contains(it)) else { return Ok(people) };

        let keys = ledger.people().keys_of(known).await?;
        let mut is_first_link = people.is_empty();
        for key in keys.iter().filter(|key| key.revoked.is_none()) {
            is_first_link &= !self.kernel.restrictions.is_suspended(key);
            is_first_link &= ledger.sign_ins().last_sign_in(known, &key.program).await?.is_none();
        }
        // Otherwise a colleague's account could reinstate a leaver's key.
        if !is_first_link && !self.has_address_of(known, identity, people.first().copied()).await? {
            return Err(ServiceError::IdentityTaken);
        }
        let program = keys.first().filter(|_| !people.is_empty()).map(|key| key.program.as_str());
        let alias = self.claim(self.link_fingerprint(identity, program).await?, known).await?;
        if ledger.sessions().link_identity(alias, known).await? != known {
            return Err(ServiceError::IdentityTaken);
        }
        people.push(known);
        Ok(people)
    }

    /// Whether a person has the account's verified address, or that of the person whom the account is already linked to.
    async fn has_address_of(
        &self,
        person: Uuid,
        identity: &ProviderIdentity,
        linked: Option<Uuid>,
    ) -> Result<bool, ServiceError> {
        let Some(own) = self.profile(person).await? else { return Ok(false) };
        let mut addresses = Vec::from_iter(identity.email.clone());
        if let Some(linked) = linked {
            addresses.extend(self.profile(linked).await?.map(|it| it.email));
        }
        Ok(addresses.iter().any(|it| mailbox(it) == mailbox(&own.email)))
    }

    async fn link_fingerprint(
        &self,
        identity: &ProviderIdentity,
        program: Option<&str>,
    ) -> Result<Hash, ServiceError> {
        // An issuer is a URL, and has no space.
        let scope = program
            .map_or_else(|| identity.issuer.clone(), |name| format!("{} {name}", identity.issuer));
        self.identity_fingerprint(&scope, &identity.subject).await
    }
}
