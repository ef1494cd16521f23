//! Rotation: a key takes over from another at its owner's request. What the old one signed stays valid.

use attestry_log::{LogError, Logged};
use attestry_proof::{
    cose::{ContentType, Subject},
    key::PublicKey,
    payload::{
        Announcement, Payload,
        fields::{KeyId, NamedKey},
        governance::{KeySignature, RotationSignatures},
        key_event::{KeyRotated, RotationReason},
    },
};
use attestry_store::ledger::{Effect, KeyRecord, Precondition};

use super::{IdentityService, enroll::program_name, placeholder::is_placeholder};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::{line, timestamp},
    },
};

impl IdentityService {
    /// Replaces the caller's key by one whose possession was proven: it takes over roles,
    /// submissions and person, and the caller's ends.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::KeyEnrolled`], [`ServiceError::RevokedKey`] or a
    /// failing log.
    #[boxed]
    pub async fn rotate(
        &self,
        caller: &KeyRecord,
        key: PublicKey,
        reason: RotationReason,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        self.rotate_signed(caller, key, reason, None).await
    }

    /// As [`Self::rotate`], with the signatures of the outgoing and the incoming key for the log.
    #[boxed]
    pub async fn rotate_signed(
        &self,
        caller: &KeyRecord,
        key: PublicKey,
        reason: RotationReason,
        signatures: Option<[KeySignature; 2]>,
    ) -> Result<(KeyRecord, Logged), ServiceError> {
        self.kernel.authorize(Some(caller), Action::RotateKey, Thing::Key(caller))?;
        if signatures.is_none()
            && !is_placeholder(caller)
            && self.kernel.has_dual_control(&caller.program).await?
        {
            let says =
                "under dual control, both keys sign a rotation for the log; upgrade your client";
            return Err(self.refused_by_dual_control(Action::RotateKey, says.to_owned()));
        }
        let origin = line("origin", self.kernel.log.origin())?;
        let signatures = signatures.map(|[outgoing, incoming]| RotationSignatures {
            origin,
            outgoing,
            incoming,
        });
        let (from, to) = (caller.key.thumbprint(), key.thumbprint());
        let now = self.kernel.clock.now();
        let body = KeyRotated {
            previous: KeyId(from),
            key: NamedKey::new(key),
            program: program_name(&caller.program)?,
            roles: caller.roles.as_slice().to_vec(),
            valid_from: timestamp(now)?,
            reason,
        };
        let payload = Payload::from(Announcement::signed(body, signatures)?);
        let preconditions = vec![
            Precondition::Key { thumbprint: from, version: caller.version },
            Precondition::KeyUnknown(to),
        ];
        let enrol = Effect::EnrolKey {
            key: Box::new(key),
            roles: caller.roles.clone(),
            program: caller.program.clone(),
            person: self.holder_of(caller).await?,
            replaces: caller.replaces,
        };
        let candidate = self
            .kernel
            .own_entry(
                now.timestamp(),
                (ContentType::KeyRotated, Subject::Key(from)),
                &payload,
                (preconditions, vec![enrol, Effect::HandOver { from, to }]),
            )
            .await?;
        let logged = self.kernel.append(candidate).await;
        self.kernel.forget_key(from);
        self.kernel.forget_key(to);
        match logged {
            Err(LogError::Stale(Precondition::Key { thumbprint, .. })) => {
                self.kernel.valid_key(thumbprint).await?;
                Err(ServiceError::KeyEnrolled { thumbprint: to })
            }
            Err(error) => Err(error.into()),
            // Within one second the same change is the same statement.
            Ok(logged) if !logged.appended => Err(ServiceError::KeyEnrolled { thumbprint: to }),
            Ok(logged) => Ok(((*self.kernel.key(to).await?).clone(), logged)),
        }
    }
}
