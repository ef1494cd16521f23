//! Ending a key: by its owner, or by an administrator.

use attestry_log::{LogError, Logged};
use attestry_proof::{
    cose::{ContentType, Subject},
    key::Thumbprint,
    payload::{
        Announcement, Payload,
        fields::KeyId,
        key_event::{KeyRevoked, RevocationReason},
        text::Name,
    },
    size::LeafIndex,
};
use attestry_store::ledger::{Effect, KeyRecord, Precondition, Role};
use attestry_vault::KeysError;
use chrono::{DateTime, Utc};

use super::IdentityService;
use crate::{
    ServiceError,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
        genesis::timestamp,
        sealing::sealed_under,
    },
};

impl IdentityService {
    /// Revokes a key from the next entry on. What it signed before stays valid.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], [`ServiceError::RevokedKey`], [`ServiceError::Forbidden`],
    /// [`ServiceError::LastAdmin`] or a failing log.
    pub(crate) async fn revoke(
        &self,
        caller: &KeyRecord,
        thumbprint: Thumbprint,
        reason: RevocationReason,
        effective_at: Option<DateTime<Utc>>,
    ) -> Result<Logged, ServiceError> {
        let by = caller.key.thumbprint();
        self.kernel.forget_key(thumbprint);
        let record = self.kernel.key(thumbprint).await?;
        self.kernel.authorize(Some(caller), Action::RevokeKey, Thing::Key(&record))?;
        if let Some(at) = record.revoked {
            return Err(ServiceError::RevokedKey { thumbprint, at });
        }
        let now = self.kernel.clock.now();
        let effective_at = effective_at.unwrap_or(now);
        if effective_at > now || effective_at.timestamp() < self.enrolled_at(&record).await? {
            return Err(ServiceError::Malformed {
                what: "effective_at",
                reason: "the revocation time must be between the key's enrollment and now".into(),
            });
        }
        if by != thumbprint && reason == RevocationReason::LeftProgram {
            self.require_nothing_to_withdraw(&record).await?;
        }
        let mut conditions = Vec::new();
        if by != thumbprint {
            conditions = self.require_two_officers_besides(&record).await?;
            conditions.push(Precondition::Key { thumbprint: by, version: caller.version });
        }
        // Revoking a lost key is a step of its recovery.
        if reason != RevocationReason::Lost {
            self.end_recoveries(&record).await?;
        }
        self.end_key(&record, reason, effective_at, conditions).await
    }

    /// Refuses to revoke a key that owns work if that would only, or permanently, end its holder's right to withdraw.
    async fn require_nothing_to_withdraw(&self, record: &KeyRecord) -> Result<(), ServiceError> {
        let (ledger, all) = (&self.kernel.ledger, LeafIndex(u64::MAX));
        let work = ledger.submissions_of(record.key.thumbprint(), all, u32::MAX).await?;
        let reason = if !work.is_empty() && self.kernel.restrictions.is_suspended(record) {
            "this key is already suspended, and its holder needs it to withdraw their work; leave it as it is"
        } else if work.iter().any(|it| !it.lifecycle().is_final())
            && self.is_holder_erased(record).await?
        {
            "this key's holder needs it to withdraw their work, and it could not be replaced, because their identity \
             was erased; leave it as it is, or have the work erased first"
        } else {
            return Ok(());
        };
        Err(ServiceError::Malformed { what: "the revocation", reason: reason.into() })
    }

    /// Erasing a person destroys the vault key of each signing key that they had. They may have rotated it since.
    async fn is_holder_erased(&self, record: &KeyRecord) -> Result<bool, ServiceError> {
        if self.holder_of(record).await?.is_some() {
            return Ok(false);
        }
        let mut key = record.key.thumbprint();
        loop {
            match self.kernel.vault.existing_key(sealed_under(Subject::Key(key))).await {
                Err(KeysError::Destroyed { .. }) => return Ok(true),
                Ok(_) | Err(KeysError::Unknown { .. }) => {}
                Err(error) => return Err(error.into()),
            }
            match self.kernel.public_payload_at(self.kernel.key(key).await?.enrolled).await? {
                Some(Payload::KeyRotated(rotation)) => key = rotation.body().previous.0,
                _ => return Ok(false),
            }
        }
    }

    /// Revokes a stolen key for the operator, even the last administrator's.
    pub(crate) async fn revoke_from_host(&self, record: &KeyRecord) -> Result<(), ServiceError> {
        self.end_recoveries(record).await?;
        let now = self.kernel.clock.now();
        self.log_revocation(record, RevocationReason::Compromised, now, Vec::new()).await.map(drop)
    }

    async fn end_recoveries(&self, record: &KeyRecord) -> Result<(), ServiceError> {
        if let Some(person) = record.person {
            self.kernel.ledger.governance().end_recoveries(person).await?;
        }
        Ok(())
    }

    /// When the key came into the log, Unix seconds.
    async fn enrolled_at(&self, record: &KeyRecord) -> Result<i64, ServiceError> {
        let at = self.kernel.ledger.committed_at(&[record.enrolled]).await?.pop().flatten();
        Ok(at.unwrap_or(0).div_euclid(1000))
    }

    /// Ends a key from the next entry on; `by` is what the wish to end it rests on.
    pub(super) async fn end_key(
        &self,
        record: &KeyRecord,
        reason: RevocationReason,
        effective_at: DateTime<Utc>,
        mut by: Vec<Precondition>,
    ) -> Result<Logged, ServiceError> {
        // Another program can be given a new one by those of operations.
        if record.roles.contains(Role::Admin) && record.program == OPERATIONS {
            let (thumbprint, program) = (record.key.thumbprint(), record.program.clone());
            by.push(Precondition::AdminBesides { thumbprint, program });
        }
        self.log_revocation(record, reason, effective_at, by).await
    }

    async fn log_revocation(
        &self,
        record: &KeyRecord,
        reason: RevocationReason,
        effective_at: DateTime<Utc>,
        by: Vec<Precondition>,
    ) -> Result<Logged, ServiceError> {
        let thumbprint = record.key.thumbprint();
        let now = self.kernel.clock.now();
        let program = Name::new(&record.program).map_err(|error| ServiceError::Malformed {
            what: "program",
            reason: error.to_string(),
        })?;
        let body = KeyRevoked {
            key: KeyId(thumbprint),
            program,
            valid_until: timestamp(effective_at)?,
            reason,
        };
        let payload = Payload::from(Announcement::new(body)?);
        // Of two administrators who revoke each other at once, one comes first and stays.
        let mut preconditions = vec![Precondition::Key { thumbprint, version: record.version }];
        preconditions.extend(by);
        let candidate = self
            .kernel
            .own_entry(
                now.timestamp(),
                (ContentType::KeyRevoked, Subject::Key(thumbprint)),
                &payload,
                (preconditions, vec![Effect::RevokeKey(thumbprint)]),
            )
            .await?;
        let logged = self.kernel.append(candidate).await;
        self.kernel.forget_key(thumbprint);
        match logged {
            Err(LogError::Stale(Precondition::AdminBesides { thumbprint, .. })) => {
                Err(ServiceError::LastAdmin { thumbprint })
            }
            Err(LogError::Stale(Precondition::Key { thumbprint, .. })) => {
                self.kernel.forget_key(thumbprint);
                Err(match self.kernel.key(thumbprint).await?.revoked {
                    Some(at) => ServiceError::RevokedKey { thumbprint, at },
                    None => ServiceError::UnknownKey { thumbprint },
                })
            }
            result => Ok(result?),
        }
    }
}
