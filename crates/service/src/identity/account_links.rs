//! Single-use links for the holder of a key. One that is sent by e-mail proves the address: it releases the key that a
//! passphrase wraps, or starts a recovery. One that an officer creates only starts a recovery.

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{Payload, key_event::RevocationReason},
};
use attestry_store::{
    identity::accounts::LinkRecord,
    ledger::{KeyRecord, StoredPayload},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

use super::{IdentityService, enroll::INVITATION_SECONDS, placeholder::is_placeholder};
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

/// Lifetime of a link that is sent by e-mail.
pub(crate) const EMAIL_LINK_MINUTES: i64 = 30;
/// Most links of one kind for one key in an hour.
const LINKS_PER_HOUR_MAX: u32 = 5;

impl IdentityService {
    /// The newest key in each program of the person with this address, unless it was revoked for another reason than
    /// loss or theft.
    pub(crate) async fn keys_of_address(
        &self,
        email: &str,
    ) -> Result<Vec<KeyRecord>, ServiceError> {
        let people = self.kernel.ledger.people();
        let mut found = Vec::new();
        for (program, person) in self.people_of_address(email).await? {
            let keys = people.keys_of(person).await?;
            let newest = keys.into_iter().rfind(|key| key.program == program);
            if let Some(key) = newest
                && self.is_recoverable(&key).await?
            {
                found.push(key);
            }
        }
        Ok(found)
    }

    /// Each program that knows this address, with its record of the person.
    pub(super) async fn people_of_address(
        &self,
        email: &str,
    ) -> Result<Vec<(String, Uuid)>, ServiceError> {
        let (people, mut found) = (self.kernel.ledger.people(), Vec::new());
        for program in people.programs("", u32::MAX).await? {
            let address = self.alias(self.address_fingerprint(&program.name, email).await?).await?;
            found.extend(
                people.person_by_address(address).await?.map(|person| (program.name, person)),
            );
        }
        Ok(found)
    }

    async fn is_recoverable(&self, key: &KeyRecord) -> Result<bool, ServiceError> {
        let Some(end) = key.revoked else { return Ok(!is_placeholder(key)) };
        let Some((_, StoredPayload::Public(bytes))) = self.kernel.ledger.payload(end).await? else {
            return Ok(false);
        };
        let Ok(Payload::KeyRevoked(event)) = Payload::parse(&bytes, false) else {
            return Ok(false);
        };
        Ok(matches!(event.body().reason, RevocationReason::Lost | RevocationReason::Compromised))
    }

    /// The code of a new link; `None` if the key has had too many lately.
    pub(crate) async fn issue_link(
        &self,
        thumbprint: Thumbprint,
        person: Uuid,
        by_email: bool,
    ) -> Result<Option<String>, ServiceError> {
        let code = URL_SAFE_NO_PAD.encode(self.kernel.random::<24>());
        let seconds = if by_email { EMAIL_LINK_MINUTES * 60 } else { INVITATION_SECONDS };
        let created_at = self.kernel.now();
        let link = LinkRecord {
            code_digest: code_digest(&code),
            thumbprint,
            person,
            by_email,
            created_at,
            expires_at: created_at + seconds,
        };
        Ok(self.kernel.ledger.accounts().add_link(link, LINKS_PER_HOUR_MAX).await?.then_some(code))
    }

    /// The code of a link that an officer passes to a member who cannot use e-mail to recover.
    #[boxed]
    pub async fn create_recovery_link(
        &self,
        caller: &KeyRecord,
        lost: Thumbprint,
    ) -> Result<String, ServiceError> {
        let record = self.kernel.key(lost).await?;
        self.kernel.authorize(Some(caller), Action::ApproveKey, Thing::Key(&record))?;
        if self.kernel.has_dual_control(&record.program).await? {
            let says = "under dual control, links go only to the member's mailbox; ask them to request one on the \
                        sign-in page";
            return Err(self.refused_by_dual_control(Action::ApproveKey, says.to_owned()));
        }
        let person = record.person.ok_or_else(|| ServiceError::NotFound {
            what: "person for the key",
            id: lost.to_string(),
        })?;
        self.issue_link(lost, person, false).await?.ok_or_else(|| ServiceError::Malformed {
            what: "request",
            reason: format!(
                "{LINKS_PER_HOUR_MAX} links were created for this member in the last hour; use \
                 one of them, or try again later"
            ),
        })
    }

    /// The link with this code, if it is unused and has not expired. Reading it does not spend it.
    #[boxed]
    pub async fn account_link(&self, code: &str) -> Result<LinkRecord, ServiceError> {
        self.kernel
            .ledger
            .accounts()
            .open_link(code_digest(code), self.kernel.now())
            .await?
            .ok_or_else(no_link)
    }

    pub(super) async fn spend_link(&self, link: &LinkRecord) -> Result<(), ServiceError> {
        match self.kernel.ledger.accounts().spend_link(link.code_digest, self.kernel.now()).await? {
            true => Ok(()),
            false => Err(no_link()),
        }
    }
}

fn code_digest(code: &str) -> Hash {
    Hash::of_parts(&[b"attestry/account-link/v1", code.as_bytes()])
}

fn no_link() -> ServiceError {
    let id = "with this code; it was used or has expired, so request a new one".to_owned();
    ServiceError::NotFound { what: "link", id }
}
