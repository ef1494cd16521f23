//! Replacing a lost key. Its holder requests a new one with a link, and officers sign approvals: one for a contractor
//! who proved their e-mail address, otherwise two. What the lost key signed stays valid.

use std::sync::Arc;

use attestry_log::Logged;
use attestry_proof::{
    cose::{ContentType, Subject},
    key::{PublicKey, Thumbprint},
    payload::{
        Announcement, Payload,
        envelope::Answer,
        fields::{KeyId, NamedKey},
        key_event::{EnrolmentBasis, KeyEnrolled, RevocationReason},
    },
    size::LeafIndex,
};
use attestry_store::{
    identity::accounts::RecoveryRecord,
    ledger::{Effect, KeyRecord, Precondition},
};

use super::{IdentityService, enroll::program_name, wrapped_keys::NewWrappedKey};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
        sealing::sealed_under,
    },
};

/// How long a request waits for approval.
pub(crate) const RECOVERY_DAYS: i64 = 14;
/// The clause by which an officer agrees that the new key takes over the lost key's submissions. Version 1.0 of the
/// text lacks it, and lets the new key only withdraw them.
const HAND_OVER_CLAUSE: &str = "earlier-work";

/// An officer's key, and the position of their newest approval.
type Approver = (Arc<KeyRecord>, LeafIndex);

impl IdentityService {
    /// Spends a link, and records that a key whose possession was proven is to replace the link's key.
    pub(crate) async fn record_recovery(
        &self,
        code: &str,
        key: PublicKey,
        wrapped: Option<&NewWrappedKey>,
    ) -> Result<RecoveryRecord, ServiceError> {
        let link = self.account_link(code).await?;
        self.store_for_new_key(key, Some(link.person), wrapped).await?;
        self.spend_link(&link).await?;
        let requested_at = self.kernel.now();
        let request = RecoveryRecord {
            lost: link.thumbprint,
            replacement: key,
            person: link.person,
            by_email: link.by_email,
            requested_at,
            expires_at: requested_at + RECOVERY_DAYS * 24 * 3600,
        };
        self.kernel.ledger.accounts().put_recovery(request).await?;
        Ok(request)
    }

    /// The open requests that the caller may approve, oldest first.
    #[boxed]
    pub async fn recoveries(
        &self,
        caller: &KeyRecord,
    ) -> Result<Vec<RecoveryRecord>, ServiceError> {
        let mut theirs = Vec::new();
        for request in self.open_recoveries().await? {
            let lost = self.kernel.key(request.lost).await?;
            if self.kernel.authorize(Some(caller), Action::ApproveKey, Thing::Key(&lost)).is_ok() {
                theirs.push(request);
            }
        }
        Ok(theirs)
    }

    async fn open_recoveries(&self) -> Result<Vec<RecoveryRecord>, ServiceError> {
        Ok(self.kernel.ledger.accounts().recoveries(self.kernel.now()).await?)
    }

    /// Deletes a request. Deleting it again is no error.
    #[boxed]
    pub async fn decline_recovery(
        &self,
        caller: &KeyRecord,
        lost: Thumbprint,
        replacement: Thumbprint,
    ) -> Result<(), ServiceError> {
        let record = self.kernel.key(lost).await?;
        self.kernel.authorize(Some(caller), Action::ApproveKey, Thing::Key(&record))?;
        self.kernel.ledger.accounts().remove_recovery(lost, replacement).await?;
        Ok(())
    }

    /// Replaces the lost key if the request has enough approvals, and then deletes the request. Returns whether this
    /// call completed it. After a crash, the next call continues.
    pub(crate) async fn complete_recovery(
        &self,
        request: &RecoveryRecord,
    ) -> Result<bool, ServiceError> {
        let (lost, to) = (request.lost, request.replacement.thumbprint());
        let is_replaced = match self.replace_lost(lost, request.replacement).await {
            Ok(_) => true,
            Err(ServiceError::NotApproved { .. } | ServiceError::Forbidden(_)) => return Ok(false),
            Err(ServiceError::KeyEnrolled { .. } | ServiceError::HasKey { .. }) => {
                self.kernel.ledger.key(to).await?.is_some_and(|key| key.replaces == Some(lost))
            }
            Err(error) => return Err(error),
        };
        Ok(self.kernel.ledger.accounts().remove_recovery(lost, to).await? && is_replaced)
    }

    /// Refuses a replacement that lacks approvals, without writing anything.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], [`ServiceError::NotApproved`], [`ServiceError::Forbidden`] or a
    /// failing store.
    #[boxed]
    pub async fn require_approved(
        &self,
        lost: Thumbprint,
        replacement: Thumbprint,
    ) -> Result<(), ServiceError> {
        let record = self.kernel.key(lost).await?;
        self.approvers(&record, replacement).await.map(drop)
    }

    /// Enrolls an approved key, whose possession was proven, in place of a lost one, and revokes the lost key.
    ///
    /// # Errors
    /// [`ServiceError::NotApproved`], [`ServiceError::Forbidden`], [`ServiceError::KeyEnrolled`] or a
    /// failing log.
    #[boxed]
    pub async fn replace_lost(
        &self,
        lost: Thumbprint,
        key: PublicKey,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        self.kernel.forget_key(lost);
        let record = self.kernel.key(lost).await?;
        let to = key.thumbprint();
        let approvers = self.approvers(&record, to).await?;
        let approvers_valid: Vec<Precondition> = approvers.iter().map(unchanged).collect();
        if let Some(heir) = self.known_heir(lost, to).await? {
            // An earlier attempt came this far.
            self.revoke_lost(&record, approvers_valid).await?;
            return Ok(heir);
        }
        if self.kernel.ledger.key(to).await?.is_none() {
            self.require_latest(lost).await?;
            self.require_never_revoked(to).await?;
        }
        let now = self.kernel.clock.now();
        let body = KeyEnrolled {
            key: NamedKey::new(key),
            program: program_name(&record.program)?,
            roles: record.roles.as_slice().to_vec(),
            valid_from: timestamp(now)?,
            basis: EnrolmentBasis::LostKey,
            replaces: Some(KeyId(lost)),
        };
        let payload = Payload::from(Announcement::new(body)?);
        let mut preconditions = vec![Precondition::KeyUnknown(to)];
        preconditions.extend_from_slice(&approvers_valid);
        let person = self.holder_of(&record).await?;
        if let Some(person) = person {
            let program = record.program.clone();
            preconditions.push(Precondition::OnlyKey { person, program, except: Some(lost) });
        }
        let mut effects = vec![Effect::EnrolKey {
            key: Box::new(key),
            roles: record.roles.clone(),
            program: record.program.clone(),
            person,
            replaces: Some(lost),
        }];
        if self.agree_to_hand_over(lost, &approvers).await? {
            effects.push(Effect::HandOver { from: lost, to });
        }
        let candidate = self
            .kernel
            .own_entry(
                now.timestamp(),
                (ContentType::KeyEnrolled, Subject::Key(to)),
                &payload,
                (preconditions, effects),
            )
            .await?;
        Box::pin(self.record_inherited_suspension(&record)).await?;
        let logged = self.kernel.append(candidate).await?;
        self.kernel.forget_key(to);
        if !logged.appended {
            return Err(ServiceError::KeyEnrolled { thumbprint: to });
        }
        // After its heir is there, so that a program keeps its last administrator.
        self.revoke_lost(&record, approvers_valid).await?;
        Ok(((*self.kernel.key(to).await?).clone(), logged))
    }

    /// After a restore, only the journal knows that the key of an undone replacement was revoked.
    async fn require_never_revoked(&self, key: Thumbprint) -> Result<(), ServiceError> {
        if self.kernel.log.lineage().successions().is_empty()
            || !self.kernel.journal_facts().await?.is_revoked(key)
        {
            return Ok(());
        }
        let reason = format!("the key {key} was revoked before a restore; create a new key");
        Err(ServiceError::Malformed { what: "the replacement", reason })
    }

    /// The replacement, if it was enrolled and the lost key has not ended yet.
    async fn known_heir(
        &self,
        lost: Thumbprint,
        to: Thumbprint,
    ) -> Result<Option<(KeyRecord, Logged)>, ServiceError> {
        let (Some(heir), Some(old)) =
            (self.kernel.ledger.key(to).await?, self.kernel.ledger.key(lost).await?)
        else {
            return Ok(None);
        };
        if heir.replaces != Some(lost) || old.revoked.is_some() {
            return Ok(None);
        }
        let (index, appended) = (heir.enrolled, false);
        let receipt = self.kernel.log.receipt(index).await?;
        Ok(Some((heir, Logged { index, receipt, appended })))
    }

    /// Officers whose approvals are enough under the current policy. One counts alone only for a request that came by
    /// e-mail.
    async fn approvers(
        &self,
        lost: &KeyRecord,
        replacement: Thumbprint,
    ) -> Result<Vec<Approver>, ServiceError> {
        let thumbprint = lost.key.thumbprint();
        let mut officers: Vec<Approver> = Vec::new();
        let ended = self.last_ending(lost).await?;
        for approval in self.kernel.ledger.people().approvals(thumbprint).await? {
            if approval.replacement == replacement && Some(approval.index) > ended {
                officers.retain(|(known, _)| known.key.thumbprint() != approval.officer);
                let officer = self.kernel.key(approval.officer).await?;
                if !self.kernel.restrictions.is_suspended(&officer) {
                    officers.push((officer, approval.index));
                }
            }
        }
        let requests = self.open_recoveries().await?;
        let has_email_proof = requests.iter().any(|request| {
            request.by_email
                && request.lost == thumbprint
                && request.replacement.thumbprint() == replacement
        });
        let allows = |first: &KeyRecord, second: Option<&KeyRecord>| {
            self.kernel.authorize_with(Some(first), Action::ReplaceKey, Thing::Key(lost), second)
        };
        let mut refusal = ServiceError::NotApproved { lost: thumbprint, replacement };
        for (place, first) in officers.iter().enumerate() {
            if has_email_proof && allows(&first.0, None).is_ok() {
                return Ok(vec![first.clone()]);
            }
            for second in &officers[place + 1..] {
                if first.0.person != second.0.person
                    && self.kernel.share_mailbox(&first.0, &second.0).await?
                {
                    continue;
                }
                match allows(&first.0, Some(&*second.0)) {
                    Ok(()) => return Ok(vec![first.clone(), second.clone()]),
                    Err(refused) => refusal = refused,
                }
            }
        }
        Err(refusal)
    }

    /// Where a key of this holder last ended for another reason than its loss. Approvals before that do not count.
    async fn last_ending(&self, lost: &KeyRecord) -> Result<Option<LeafIndex>, ServiceError> {
        let mut ends: Vec<LeafIndex> = lost.revoked.into_iter().collect();
        if let Some(person) = lost.person {
            let keys = self.kernel.ledger.people().keys_of(person).await?;
            ends.extend(
                keys.iter().filter(|key| key.program == lost.program).filter_map(|key| key.revoked),
            );
        }
        ends.sort_unstable();
        for end in ends.into_iter().rev() {
            match self.kernel.public_payload_at(end).await? {
                // A key from a needless second invitation has to be revoked before the recovery.
                Some(Payload::KeyRevoked(it))
                    if it.body().reason == RevocationReason::EnrolledInError
                        && Some(end) != lost.revoked => {}
                Some(Payload::KeyRevoked(it)) if it.body().reason != RevocationReason::Lost => {
                    return Ok(Some(end));
                }
                _ => {}
            }
        }
        Ok(None)
    }

    async fn agree_to_hand_over(
        &self,
        lost: Thumbprint,
        approvers: &[Approver],
    ) -> Result<bool, ServiceError> {
        for (_, index) in approvers {
            let stored = self.kernel.payload_of(sealed_under(Subject::Key(lost)), *index).await?;
            let Some((bytes, sealed)) = stored else { return Ok(false) };
            let payload = Payload::parse(&bytes, sealed)?;
            let answers = payload.clauses().map(|(_, answers)| answers).unwrap_or_default();
            let clause = answers.iter().find(|it| it.clause.as_str() == HAND_OVER_CLAUSE);
            if clause.is_none_or(|it| it.answer != Answer::Yes) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    async fn revoke_lost(
        &self,
        lost: &KeyRecord,
        approvers_valid: Vec<Precondition>,
    ) -> Result<(), ServiceError> {
        if lost.revoked.is_some() {
            return Ok(());
        }
        let now = self.kernel.clock.now();
        self.end_key(lost, RevocationReason::Lost, now, approvers_valid).await.map(drop)
    }
}

fn unchanged((officer, _): &Approver) -> Precondition {
    Precondition::Key { thumbprint: officer.key.thumbprint(), version: officer.version }
}
