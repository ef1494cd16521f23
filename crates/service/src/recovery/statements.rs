//! Logs lost statements again, byte for byte, so each still bears its own signer's signature. Only those of a lost
//! service key are signed again.

use std::{collections::BTreeMap, sync::Arc};

use attestry_proof::payload::access::Access;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        fields::KeyId,
        hold::{Hold, HoldScope},
        key_event::{KeyEnrolled, KeyRotated},
        withdrawal::Withdrawal,
    },
    size::LeafIndex,
};
use attestry_store::releases::uses::ConsumerChange;
use attestry_store::{
    ledger::{Candidate, Effect, KeyRecord, Precondition, Roles, StoredPayload},
    legal::Held,
};
use attestry_vault::open_payload;
use uuid::Uuid;

use super::{
    keys::LostKeys,
    outcome::{Doubtful, Recovered},
    releases::Journaled,
};
use crate::{
    Service, ServiceError,
    kernel::{
        case_access::OPERATIONS,
        judgement::Judgement,
        own_ids::is_own_id,
        safeguards::record::{Statement, decode},
        sealing::sealing_id,
    },
};

/// `None` if the restored state refuses it, as opposed to failing.
fn if_allowed<T>(judged: Result<T, ServiceError>) -> Result<Option<T>, ServiceError> {
    match judged {
        Err(
            ServiceError::Forbidden(_)
            | ServiceError::NotFound { .. }
            | ServiceError::UnknownKey { .. }
            | ServiceError::Malformed { .. },
        ) => Ok(None),
        judged => judged.map(Some),
    }
}

impl Service {
    /// Logs the statement again if the restored log, of size `restored`, lacks it. If that is not possible, the work that it
    /// was about becomes doubtful.
    pub(super) async fn replay_statement(
        &self,
        record: &Statement,
        released: &BTreeMap<Uuid, Journaled<'_>>,
        lost_keys: &[LostKeys],
        restored: LeafIndex,
        recovered: &mut Recovered,
        doubtful: &mut Doubtful,
    ) -> Result<(), ServiceError> {
        let statement = record.parse_entry()?;
        let stored = decode(&record.payload)?;
        let under = record.under.map(|id| id.0);
        let (kernel, header) = (&self.kernel, statement.header());
        let (leaf_hash, digest) = (statement.leaf_hash(), statement.payload_digest());
        if kernel.ledger.find_statement(header.issued_at, leaf_hash).await?.is_some() {
            return Ok(());
        }
        let bytes = match under {
            None => stored,
            Some(id) => {
                let is_gone =
                    !is_own_id(id)
                        && kernel.ledger.submission(id).await?.is_none_or(|it| {
                            !it.lifecycle().has_content() || it.opened >= restored
                        });
                if is_gone {
                    return Ok(());
                }
                open_payload(&kernel.vault.existing_key(id).await?, id, &digest, &stored)?.to_vec()
            }
        };
        if Hash::of(&bytes) != digest {
            return Err(ServiceError::DigestMismatch { found: Hash::of(&bytes), required: digest });
        }
        let payload = Payload::parse(&bytes, under.is_some())?;
        payload.check(header)?;
        let signer =
            if_allowed(kernel.key(header.issuer).await)?.filter(|key| key.revoked.is_none());
        // The guard's storage is not trusted to enroll keys or to speak for members.
        let mut signed_again = None;
        if under.is_some() && !matches!(payload, Payload::Access(_)) {
            if let Some(signer) = &signer {
                statement.verify(&signer.key)?;
            }
        } else if let Some(key) = kernel.log.service_key(header.issuer) {
            statement.verify(&key)?;
        } else {
            match lost_keys.iter().find(|it| it.service.thumbprint() == header.issuer) {
                Some(keys) => statement.verify(&keys.service)?,
                // Only the service can have encrypted the record of a download.
                None if under.is_some() => {}
                None => {
                    doubtful.everything = true;
                    return Ok(());
                }
            }
            let again = self.sign_again(&statement)?;
            if kernel.ledger.find_statement(header.issued_at, again.leaf_hash()).await?.is_some() {
                return Ok(());
            }
            signed_again = Some(again);
        }
        let mut events = 0;
        let (judged, count) = match (&payload, header.subject) {
            (Payload::Policy(said), _) if said.event().is_some() => {
                (Some((vec![], vec![])), &mut events)
            }
            (Payload::KeyEnrolled(said), _) => {
                if let Some(lost) = said.body().replaces {
                    doubtful
                        .stand_ins
                        .insert(said.body().key.thumbprint.0, doubtful.restored_key(lost.0));
                    return self.undo_replacement(lost, recovered, doubtful).await;
                }
                (self.enrollment(said.body()).await?, &mut recovered.enrollments)
            }
            (Payload::KeyRotated(said), _) => {
                if let Some(&lost) = doubtful.stand_ins.get(&said.body().previous.0) {
                    doubtful.stand_ins.insert(said.body().key.thumbprint.0, lost);
                }
                (self.rotation(said.body()).await?, &mut recovered.revocations)
            }
            (Payload::KeyRevoked(_), Subject::Key(key)) => {
                if doubtful.stand_ins.contains_key(&key)
                    && !recovered.revoked_replacements.contains(&KeyId(key))
                {
                    recovered.revoked_replacements.push(KeyId(key));
                }
                let valid = kernel.ledger.key(key).await?.filter(|key| key.revoked.is_none());
                (valid.map(|_| (vec![], vec![Effect::RevokeKey(key)])), &mut recovered.revocations)
            }
            (Payload::Withdrawal(said), Subject::Submission(id)) => {
                if signer.is_none() {
                    doubtful.withdrawn.insert(id);
                }
                (self.withdrawal(signer, id, said.body()).await?, &mut recovered.withdrawals)
            }
            (Payload::Hold(said), _) => {
                let judged = self.hold_again(signer, said.body()).await?;
                if judged.is_none() {
                    if kernel.ledger.legal().hold(said.body().hold.0).await?.is_none() {
                        recovered.lost_holds.push(said.body().hold);
                    }
                    self.doubt_held(said.body(), doubtful).await?;
                } else {
                    self.legal.note_effect_of_hold(&payload, leaf_hash).await?;
                }
                (judged, &mut recovered.holds)
            }
            (Payload::Access(said), _) => {
                let by = doubtful.restored_key(said.body().by.0);
                (self.download(said.body(), by, released).await?, &mut events)
            }
            (Payload::HoldRelease(said), _) => {
                recovered.lost_holds.retain(|hold| *hold != said.body().hold);
                let judged = match signer {
                    Some(key) => {
                        if_allowed(self.legal.judge_hold_release(&key, said.body()).await)?
                    }
                    None => None,
                };
                (judged, &mut recovered.hold_releases)
            }
            _ => return Ok(()),
        };
        let Some((preconditions, effects)) = judged else { return Ok(()) };
        // The operator had raised the version in the part of the log that is lost.
        Box::pin(kernel.raise_format(attestry_proof::format::FormatVersion::of(&payload))).await?;
        let stored = match under {
            None => StoredPayload::Public(bytes),
            Some(_) => {
                let under = sealing_id(header.subject, &payload);
                let key = kernel.vault.submission_key(under).await?;
                let body = kernel.vault.seal_payload(&key, under, &digest, &bytes)?;
                StoredPayload::Sealed { under: Some(under), body }
            }
        };
        let entry = signed_again.as_ref().unwrap_or(&statement);
        let candidate = Candidate {
            entry: entry.entry_bytes(),
            leaf_hash: entry.leaf_hash(),
            issued_at: header.issued_at,
            subject: entry.header().subject,
            issuer: entry.header().issuer,
            content_type: header.content_type.as_str(),
            payload_digest: digest,
            payload: stored,
            preconditions,
            effects,
        };
        kernel.log.append(candidate).await?;
        *count += 1;
        match (header.subject, &payload) {
            (Subject::Key(key), _) => kernel.forget_key(key),
            (Subject::Submission(id), Payload::Withdrawal(_)) => {
                self.clearance.publish_status(id).await?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Its recipient still has the copy, so later cases must reach them.
    async fn download(
        &self,
        said: &Access,
        by: Thumbprint,
        released: &BTreeMap<Uuid, Journaled<'_>>,
    ) -> Result<Option<Judgement>, ServiceError> {
        let Some(holder) = if_allowed(self.identity.latest_key(by).await)? else {
            return Ok(None);
        };
        let (release, mut effects) = (said.subject.0, Vec::new());
        if self.kernel.ledger.uses().release_with(release).await?.is_none() {
            match released.get(&release) {
                Some(lost) if self.prepare_lost_release(release, lost).await? => {
                    effects.push(Effect::Release { release })
                }
                _ => return Ok(None),
            }
        }
        effects.push(Effect::Consumer(ConsumerChange::TookAlong {
            release,
            holder: holder.key.thumbprint(),
        }));
        Ok(Some((vec![], effects)))
    }

    /// The replacement of a lost key cannot be logged again, because its approvals are lost. Until officers give them
    /// again, its holder has no key to withdraw with, so their work must not be used.
    async fn undo_replacement(
        &self,
        lost: KeyId,
        recovered: &mut Recovered,
        doubtful: &mut Doubtful,
    ) -> Result<(), ServiceError> {
        let Some(key) = if_allowed(self.identity.latest_key(lost.0).await)? else { return Ok(()) };
        let mut owner = Some(key.key.thumbprint());
        while let Some(key) = owner {
            let work = self.kernel.ledger.submissions_of(key, LeafIndex(u64::MAX), u32::MAX);
            doubtful.keyless.extend(work.await?.into_iter().map(|record| record.id));
            owner = self.kernel.key(key).await?.replaces;
        }
        if !recovered.undone_replacements.contains(&lost) {
            recovered.undone_replacements.push(lost);
        }
        Ok(())
    }

    async fn enrollment(&self, said: &KeyEnrolled) -> Result<Option<Judgement>, ServiceError> {
        let (ledger, key) = (&self.kernel.ledger, said.key.public_key.0);
        let is_possible = ledger.key(key.thumbprint()).await?.is_none()
            && ledger.people().program(said.program.as_str()).await?.is_some();
        let enroll = Effect::EnrolKey {
            key: Box::new(key),
            roles: Roles::new(said.roles.clone()),
            program: said.program.as_str().to_owned(),
            person: None,
            replaces: None,
        };
        Ok(is_possible.then(|| (vec![], vec![enroll])))
    }

    async fn rotation(&self, said: &KeyRotated) -> Result<Option<Judgement>, ServiceError> {
        let (from, key) = (said.previous.0, said.key.public_key.0);
        let old = self.kernel.ledger.key(from).await?.filter(|old| old.revoked.is_none());
        let Some(old) = old else { return Ok(None) };
        if self.kernel.ledger.key(key.thumbprint()).await?.is_some() {
            return Ok(None);
        }
        let person = self.identity.holder_of(&old).await?;
        let KeyRecord { roles, program, replaces, .. } = old;
        let enroll = Effect::EnrolKey { key: Box::new(key), roles, program, person, replaces };
        Ok(Some((vec![], vec![enroll, Effect::HandOver { from, to: key.thumbprint() }])))
    }

    async fn withdrawal(
        &self,
        signer: Option<Arc<KeyRecord>>,
        submission: Uuid,
        said: &Withdrawal,
    ) -> Result<Option<Judgement>, ServiceError> {
        let record = self.kernel.ledger.submission(submission).await?;
        let (Some(signer), Some(record)) = (signer, record) else { return Ok(None) };
        let (owner, program) = (record.owner, record.program);
        let is_heir = self.kernel.as_heir_of(&signer, owner).await?.replaces == Some(owner);
        if signer.key.thumbprint() != owner && !is_heir {
            return Ok(None);
        }
        let owned =
            Precondition::SubmissionOf { submission, owner, program, may_be_withdrawn: true };
        Ok(Some((vec![owned], self.releases.effects_of_withdrawal(submission, said).await?)))
    }

    /// Unlike a new hold, it may name submissions and custodians that the restore lost.
    async fn hold_again(
        &self,
        signer: Option<Arc<KeyRecord>>,
        said: &Hold,
    ) -> Result<Option<Judgement>, ServiceError> {
        let (ledger, program) = (&self.kernel.ledger, said.program.as_str());
        let Some(signer) = signer else { return Ok(None) };
        if ledger.legal().hold(said.hold.0).await?.is_some()
            || ledger.people().program(program).await?.is_none()
        {
            return Ok(None);
        }
        let on = match &said.scope {
            HoldScope::Program => Some(Held::Program),
            HoldScope::Contractor(owner) => if_allowed(self.identity.latest_key(owner.0).await)?
                .map(|key| Held::Contractor(key.key.thumbprint())),
            HoldScope::Release(version) => {
                let release = ledger.releases().release(program, version.as_str()).await?;
                release.map(|release| Held::Release(release.id))
            }
            HoldScope::Submissions(_) | HoldScope::Query(_) => {
                Some(Held::Submissions(said.scope.submissions().iter().map(|id| id.0).collect()))
            }
        };
        let Some(on) = on else { return Ok(None) };
        let mut known = Hold { custodians: Vec::new(), ..said.clone() };
        for custodian in &said.custodians {
            if ledger.key(custodian.0).await?.is_some() {
                known.custodians.push(*custodian);
            }
        }
        let letters = if_allowed(self.legal.name_custodians(&signer, &known).await)?;
        let place = Effect::PlaceHold { hold: said.hold.0, program: program.to_owned(), on };
        Ok(letters.map(|letters| (vec![], std::iter::once(place).chain(letters).collect())))
    }

    async fn doubt_all_programs(&self, doubtful: &mut Doubtful) -> Result<(), ServiceError> {
        let all = self.kernel.ledger.people().programs("", u32::MAX).await?;
        doubtful.programs.extend(all.into_iter().map(|program| program.name));
        Ok(())
    }

    async fn doubt_held(&self, said: &Hold, doubtful: &mut Doubtful) -> Result<(), ServiceError> {
        match &said.scope {
            HoldScope::Program if said.program.as_str() == OPERATIONS => {
                self.doubt_all_programs(doubtful).await?;
            }
            HoldScope::Submissions(_) | HoldScope::Query(_) => {
                doubtful.submissions.extend(said.scope.submissions().iter().map(|id| id.0));
            }
            HoldScope::Contractor(owner) => {
                let key = self.kernel.ledger.key(owner.0).await?;
                let program =
                    key.map_or_else(|| said.program.as_str().to_owned(), |key| key.program);
                // The restored log does not know whose key it is, so it may be anyone's whom the hold can reach.
                if program == OPERATIONS {
                    return self.doubt_all_programs(doubtful).await;
                }
                doubtful.programs.insert(program);
            }
            HoldScope::Program | HoldScope::Release(_) => {
                doubtful.programs.insert(said.program.as_str().to_owned());
            }
        }
        Ok(())
    }
}
