//! Agreements: what consumers of a program accept, by a statement of their own, before they take a
//! release along: the text of the program, or one that was set for them alone.
//! Whoever oversees the program and receives nothing is not asked.

use std::sync::Arc;

use attestry_proof::{
    cose::Subject,
    hash::Hash,
    key::Thumbprint,
    payload::{
        Official, Payload, Record,
        agreement::{Agreement, AgreementAccepted},
        envelope::Answer,
        fields::{Digest, KeyId, Salt, SubmissionId},
        text::is_shown_as_written,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition, Role},
    releases::agreements::{AgreementChange, AgreementRecord},
};
use attestry_vault::{PAYLOAD_BYTES_MAX, open_payload};
use uuid::Uuid;

use super::ReleasesService;
use crate::{
    ServiceError, boxed,
    identity::enroll::program_name,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
        judgement::Judgement,
    },
};

/// The agreement in force for somebody.
#[derive(Clone, Debug)]
pub struct AgreementTold {
    /// Number of the program, which acceptances are about.
    pub number: Uuid,
    /// Its version.
    pub version: u32,
    /// SHA-256 of the text.
    pub sha256: Hash,
    /// The exact text.
    pub text: String,
    /// Their key, if it is for them alone.
    pub recipient: Option<Thumbprint>,
    /// Where they accepted it.
    pub accepted: Option<LeafIndex>,
    /// Whether they still have to, before a download.
    pub is_due: bool,
}

/// Whose agreement is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Party {
    /// That of whoever asks.
    Caller,
    /// That of everybody who has none of their own.
    Everybody,
    /// That of the consumer with this key; for those who see the members of the program.
    Recipient(Thumbprint),
}

/// A text that has to be accepted, still sealed.
struct InForce {
    version: u32,
    recipient: Option<Thumbprint>,
    sha256: Hash,
    sealed: Vec<u8>,
}

impl ReleasesService {
    /// The agreement that is in force for somebody in a program.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] if nothing has to be accepted or the program has no
    /// such recipient, or a failing store or vault.
    #[boxed]
    pub async fn agreement(
        &self,
        caller: &KeyRecord,
        program: &str,
        party: Party,
    ) -> Result<AgreementTold, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ReadReleases, Thing::Program(program))?;
        let holder = match party {
            Party::Caller => is_recipient(caller).then(|| caller.key.thumbprint()),
            Party::Everybody => None,
            Party::Recipient(key) => {
                self.kernel.authorize(
                    Some(caller),
                    Action::ReadMembers,
                    Thing::Program(program),
                )?;
                Some(self.recipient_in(program, key).await?.key.thumbprint())
            }
        };
        let number = self.identity.program(program).await?.id;
        let in_force = self.agreement_in_force(number, holder).await?;
        let InForce { version, recipient, sha256, sealed } =
            in_force.ok_or_else(|| no_agreement(program))?;
        let key = self.kernel.vault.existing_key(number).await?;
        let text = open_payload(&key, number, &sha256, &sealed)?;
        let text = String::from_utf8(text).map_err(|_| no_agreement(program))?;
        let accepted = match holder {
            Some(holder) => {
                self.kernel.ledger.agreements().accepted(number, version, holder).await?
            }
            None => None,
        };
        let is_due = accepted.is_none() && holder.is_some();
        Ok(AgreementTold { number, version, sha256, text, recipient, accepted, is_due })
    }

    /// Sets what consumers of a program have to accept, or one `recipient` instead of that, and logs who did.
    /// Without a text the program asks for nothing, and a recipient for what the program does. The same text again
    /// changes nothing. Answers with the version, and the SHA-256 of the text.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::Malformed`] or
    /// [`ServiceError::TooLarge`] for a text that cannot be one, or a failing store, vault or log.
    #[boxed]
    pub async fn set_agreement(
        &self,
        caller: &KeyRecord,
        program: &str,
        recipient: Option<Thumbprint>,
        text: Option<&str>,
    ) -> Result<(u32, Option<Hash>), ServiceError> {
        self.kernel.authorize(Some(caller), Action::SetAgreement, Thing::Program(program))?;
        text.map_or(Ok(()), require_readable)?;
        let number = self.identity.program(program).await?.id;
        let before = self.kernel.ledger.agreements().versions(number).await?;
        // Of two at once, one is told that it was overtaken.
        let mut unchanged = vec![Precondition::Agreement { program: number, version: before }];
        if let Some(thumbprint) = recipient {
            // A key that is rotated meanwhile would leave the text behind.
            let version = self.recipient_in(program, thumbprint).await?.version;
            unchanged.push(Precondition::Key { thumbprint, version });
        }
        let sha256 = text.map(|text| Hash::of(text.as_bytes()));
        let newest = self.kernel.ledger.agreements().agreement(number, recipient).await?;
        let (version, pinned) = newest.map_or((0, None), |record| (record.version, record.text));
        if pinned.map(|(sha256, _)| sha256) == sha256 {
            return Ok((version, sha256));
        }
        let sealed = match text.zip(sha256) {
            None => None,
            Some((text, sha256)) => {
                let key = self.kernel.vault.submission_key(number).await?;
                let sealed =
                    self.kernel.vault.seal_payload(&key, number, &sha256, text.as_bytes())?;
                Some((sha256, sealed))
            }
        };
        let version = before + 1;
        let body = Agreement {
            subject: SubmissionId(number),
            program: program_name(program)?,
            version,
            recipient: recipient.map(KeyId),
            text: sha256.map(Digest),
            by: KeyId(caller.key.thumbprint()),
            set_at: timestamp(self.kernel.clock.now())?,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let change = AgreementChange::Set { program: number, version, recipient, text: sealed };
        let change = (unchanged, vec![Effect::Agreement(change)]);
        let about = (attestry_proof::cose::ContentType::Sealed, Subject::Submission(number));
        let entry = self.kernel.own_entry(self.kernel.now(), about, &payload, change).await?;
        let event = crate::kernel::security::Event::setting(program, "agreement", text.is_some());
        self.kernel.append_reporting(entry, event).await?;
        Ok((version, sha256))
    }

    /// A consumer accepts the agreement of their program: the one in force for them, and all of it.
    pub(super) async fn judge_acceptance(
        &self,
        key: &KeyRecord,
        said: &Official<AgreementAccepted>,
    ) -> Result<Judgement, ServiceError> {
        let (answers, said) = (&said.envelope().answers, said.body());
        let program = said.program.as_str();
        self.kernel.authorize(Some(key), Action::StateUse, Thing::Program(program))?;
        let malformed = |reason: &str| {
            let reason = reason.to_owned();
            ServiceError::Malformed { what: "acceptance", reason }
        };
        let number = self.identity.program(program).await?.id;
        if said.subject.0 != number {
            return Err(malformed("its subject is not the ID of this program"));
        }
        // Counted first: whatever is set after that makes the judgement stale.
        let versions = self.kernel.ledger.agreements().versions(number).await?;
        let holder = key.key.thumbprint();
        let in_force = self.agreement_in_force(number, Some(holder)).await?;
        let InForce { version, sha256, .. } = in_force.ok_or_else(|| no_agreement(program))?;
        if (said.version, said.text.0) != (version, sha256) {
            let set = format!("agreement of {program}");
            return Err(ServiceError::TextSuperseded { set, newest: version.to_string() });
        }
        if answers.iter().any(|answer| answer.answer != Answer::Yes) {
            return Err(malformed(
                "the agreement must be accepted unchanged; answer yes to every clause",
            ));
        }
        let change = AgreementChange::Accepted { program: number, version, holder };
        let still_in_force = Precondition::Agreement { program: number, version: versions };
        Ok((vec![still_in_force], vec![Effect::Agreement(change)]))
    }

    /// Refuses whoever receives releases of a program without having accepted their agreement, or while a restore may
    /// have lost that agreement.
    pub(super) async fn require_acceptance(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<(), ServiceError> {
        if !is_recipient(caller) {
            return Ok(());
        }
        Box::pin(self.kernel.require_restore_checked(program, Action::DownloadRelease)).await?;
        let (number, holder) = (self.identity.program(program).await?.id, caller.key.thumbprint());
        let in_force = self.agreement_in_force(number, Some(holder)).await?;
        let Some(InForce { version, sha256, .. }) = in_force else { return Ok(()) };
        match self.kernel.ledger.agreements().accepted(number, version, holder).await? {
            Some(_) => Ok(()),
            None => {
                let program = program.to_owned();
                Err(ServiceError::AgreementNotAccepted { program, version, sha256 })
            }
        }
    }

    /// The holder's own text, else that of the program.
    async fn agreement_in_force(
        &self,
        program: Uuid,
        holder: Option<Thumbprint>,
    ) -> Result<Option<InForce>, ServiceError> {
        for recipient in holder.map(Some).into_iter().chain([None]) {
            let newest = self.kernel.ledger.agreements().agreement(program, recipient).await?;
            if let Some(AgreementRecord { version, text: Some((sha256, sealed)), .. }) = newest {
                return Ok(Some(InForce { version, recipient, sha256, sealed }));
            }
        }
        Ok(None)
    }

    /// A valid key of a consumer of this program.
    async fn recipient_in(
        &self,
        program: &str,
        key: Thumbprint,
    ) -> Result<Arc<KeyRecord>, ServiceError> {
        match self.kernel.valid_key(key).await {
            Ok(record) if record.program == program && is_recipient(&record) => Ok(record),
            Ok(_) | Err(ServiceError::UnknownKey { .. } | ServiceError::RevokedKey { .. }) => {
                let id = format!("with the active key {key} in the program {program}");
                Err(ServiceError::NotFound { what: "consumer", id })
            }
            Err(error) => Err(error),
        }
    }
}

/// Legal officers and auditors look after what others receive.
fn is_recipient(caller: &KeyRecord) -> bool {
    caller.roles.contains(Role::Consumer)
}

fn require_readable(text: &str) -> Result<(), ServiceError> {
    let (what, found, limit) = ("the agreement", text.len() as u64, PAYLOAD_BYTES_MAX as u64);
    if found > limit {
        return Err(ServiceError::TooLarge { what, found, limit });
    }
    let reason = match (text.trim().is_empty(), is_shown_as_written(text)) {
        (true, _) => "the text is empty",
        (_, false) => {
            "it contains invisible, bidirectional or control characters; remove them and use LF \
             line endings"
        }
        _ => return Ok(()),
    };
    Err(ServiceError::Malformed { what: "agreement", reason: reason.to_owned() })
}

fn no_agreement(program: &str) -> ServiceError {
    ServiceError::NotFound { what: "agreement", id: format!("to accept in the program {program}") }
}
