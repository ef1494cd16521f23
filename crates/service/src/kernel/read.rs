//! Reading what is stored, for those who may.

use std::{
    borrow::Cow,
    collections::{HashMap, hash_map::Entry},
    sync::Arc,
};

use attestry_log::Snapshot;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{Payload, StatementKind},
    size::{LeafIndex, TreeSize},
};
use attestry_store::{
    identity::people::WorkFilter,
    ledger::{EntryRecord, KeyRecord, StoredPayload, SubmissionRecord},
};
use attestry_vault::open_payload;
use uuid::Uuid;

use super::{
    Kernel,
    authorize::{Action, Thing},
};
use crate::{ServiceError, boxed};

/// The statements that a reader needs. Parsing is most of the cost of reading one, and decrypting is the rest.
#[derive(Clone, Copy)]
pub(crate) enum Kinds {
    All,
    Only(&'static [StatementKind]),
    /// Kinds that only the service signs, so that the statements of members need not be decrypted.
    OfService(&'static [StatementKind]),
}

impl Kinds {
    fn may_include(self, payload: &[u8]) -> bool {
        match self {
            Self::All => true,
            Self::Only(kinds) | Self::OfService(kinds) => {
                Payload::leading_kind(payload).is_none_or(|kind| kinds.contains(&kind))
            }
        }
    }
}

impl Kernel {
    /// Every entry about a submission, case, hold or release, in log order.
    pub(crate) async fn all_entries_about(
        &self,
        id: Uuid,
    ) -> Result<Vec<EntryRecord>, ServiceError> {
        let (subject, limit) = (
            attestry_proof::cose::Subject::Submission(id),
            attestry_platform::limits::CUSTODY_EVENTS_MAX,
        );
        let mut all: Vec<EntryRecord> = Vec::new();
        loop {
            let from = LeafIndex(all.last().map_or(0, |last| last.index.0 + 1));
            let page = self.ledger.entries_about(subject, from, limit).await?;
            let is_last = page.len() < limit as usize;
            all.extend(page);
            if is_last {
                return Ok(all);
            }
        }
    }

    /// Visits those of them that have a readable payload, with its bytes.
    pub(crate) async fn visit_payloads(
        &self,
        id: Uuid,
        visit: impl FnMut(&EntryRecord, Payload, Vec<u8>),
    ) -> Result<(), ServiceError> {
        self.visit_payloads_among(id, Kinds::All, visit).await
    }

    /// The same for some kinds of statement. It may visit others too.
    pub(crate) async fn visit_payloads_among(
        &self,
        id: Uuid,
        kinds: Kinds,
        mut visit: impl FnMut(&EntryRecord, Payload, Vec<u8>),
    ) -> Result<(), ServiceError> {
        let mut entries = self.all_entries_about(id).await?;
        if let Kinds::OfService(_) = kinds {
            entries.retain(|entry| self.log.service_key(Thumbprint(entry.issuer)).is_some());
        }
        for page in entries.chunks(super::statements::EVENTS_PER_QUESTION) {
            let indices = Vec::from_iter(page.iter().map(|entry| entry.index));
            for (entry, payload) in page.iter().zip(self.payloads_of(id, &indices).await?) {
                if let Some((bytes, sealed)) = payload.filter(|(bytes, _)| kinds.may_include(bytes))
                {
                    visit(entry, Payload::parse_stored(&bytes, sealed)?, bytes);
                }
            }
        }
        Ok(())
    }

    /// The records of any number of submissions.
    pub(crate) async fn records_of(
        &self,
        ids: &[Uuid],
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let mut records = Vec::with_capacity(ids.len());
        for page in ids.chunks(200) {
            records.extend(self.ledger.people().submissions_among(page).await?);
        }
        Ok(records)
    }

    /// A submission whose attestations the caller may read. In quarantine, its contractor still reads what they signed, which they
    /// need to answer the case, but not the files.
    pub(crate) async fn attestations_for(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<SubmissionRecord, ServiceError> {
        let refusal = match self.submission_for(caller, Action::ReadContent, submission).await {
            Err(refusal @ ServiceError::Forbidden(_)) => refusal,
            found => return Ok(found?.0),
        };
        match self.submission_for(caller, Action::FollowCases, submission).await {
            Ok((record, _))
                if record.lifecycle().is_quarantined()
                    && record.lifecycle().has_content()
                    && record.owner == caller.key.thumbprint() =>
            {
                Ok(record)
            }
            Ok(_) | Err(ServiceError::Forbidden(_)) => Err(refusal),
            Err(error) => Err(error),
        }
    }

    /// One entry.
    ///
    /// # Errors
    /// [`ServiceError::Beyond`] or a failing store.
    #[boxed]
    pub async fn entry(&self, index: LeafIndex) -> Result<EntryRecord, ServiceError> {
        let size = self.log.head_reaching(TreeSize(index.0.saturating_add(1))).await?.size;
        if index.0 >= size.0 {
            return Err(ServiceError::Beyond { index, size });
        }
        let entry = self.ledger.entries(index, 1).await?.into_iter().next();
        entry.filter(|entry| entry.index == index).ok_or(ServiceError::Beyond { index, size })
    }

    /// The submission with its owner's key, if the rules let the caller do this to it.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] also when it exists but reading about it is not for the caller, so
    /// that ids cannot be probed; [`ServiceError::Forbidden`] for a caller who may read about it.
    #[boxed]
    pub async fn submission_for(
        &self,
        caller: &KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<(SubmissionRecord, Arc<KeyRecord>), ServiceError> {
        let not_found = || no_submission(submission);
        let record = self.ledger.submission(submission).await?.ok_or_else(not_found)?;
        let owner = self.key(record.owner).await?;
        let (member, caller) = (caller, self.as_case_officer(caller, &record).await?);
        let caller = self.as_heir_of(&caller, record.owner).await?;
        let thing = Thing::Submission(&record, &owner);
        if self.authorize(Some(&caller), Action::ReadSubmission, thing).is_err() {
            return Err(needs_recovery(&caller, &owner, submission).unwrap_or_else(not_found));
        }
        if action != Action::ReadSubmission {
            self.authorize(Some(&caller), action, thing)?;
            Box::pin(self.require_impartial(member, action, (&record, &owner))).await?;
        }
        Ok((record, owner))
    }

    /// A key as it stands to an owner: where keys were lost one after the other, the last one
    /// replaces each of those before it.
    pub(crate) async fn as_heir_of<'a>(
        &self,
        key: &'a KeyRecord,
        owner: Thumbprint,
    ) -> Result<Cow<'a, KeyRecord>, ServiceError> {
        let mut lost = key.replaces;
        while let Some(earlier) = lost.filter(|earlier| *earlier != owner) {
            lost = self.key(earlier).await?.replaces;
        }
        Ok(match lost {
            Some(_) if lost != key.replaces => {
                Cow::Owned(KeyRecord { replaces: lost, ..key.clone() })
            }
            _ => Cow::Borrowed(key),
        })
    }

    /// What the caller submitted, with this key or one that they lost, newest first, at most `limit` opened before
    /// `before`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::UnknownKey`] or a failing store.
    #[boxed]
    pub async fn own_submissions(
        &self,
        caller: &KeyRecord,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let program = Thing::Program(&caller.program);
        self.authorize(Some(caller), Action::ListOwnSubmissions, program)?;
        let own = caller.key.thumbprint();
        let mut submitted = self.ledger.submissions_of(own, before, limit).await?;
        let mut lost = caller.replaces;
        while let Some(earlier) = lost {
            submitted.extend(self.ledger.submissions_of(earlier, before, limit).await?);
            lost = self.key(earlier).await?.replaces;
        }
        submitted.sort_unstable_by_key(|record| std::cmp::Reverse(record.opened));
        submitted.truncate(limit as usize);
        Ok(submitted)
    }

    /// What a program received, newest first, at most `limit` opened before `before`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn work_list(
        &self,
        caller: &KeyRecord,
        program: &str,
        filter: WorkFilter,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        self.authorize(Some(caller), Action::ListSubmissions, Thing::Program(program))?;
        Ok(self.ledger.people().submissions_in(program, filter, before, limit).await?)
    }

    /// The payload of an entry about `submission`, and whether it was sealed; `None` once erased.
    ///
    /// # Errors
    /// A failing store or vault.
    #[boxed]
    pub async fn payload_of(
        &self,
        submission: Uuid,
        index: LeafIndex,
    ) -> Result<Option<(Vec<u8>, bool)>, ServiceError> {
        Ok(self.payloads_of(submission, &[index]).await?.pop().flatten())
    }

    /// As [`Self::payload_of`], for several entries in the order given.
    ///
    /// # Errors
    /// A failing store or vault.
    pub(crate) async fn payloads_of(
        &self,
        submission: Uuid,
        indices: &[LeafIndex],
    ) -> Result<Vec<Option<(Vec<u8>, bool)>>, ServiceError> {
        let mut keys = HashMap::new();
        let mut payloads = Vec::with_capacity(indices.len());
        for stored in self.ledger.payloads(indices).await? {
            payloads.push(match stored {
                None => None,
                Some((_, StoredPayload::Public(bytes))) => Some((bytes, false)),
                Some((digest, StoredPayload::Sealed { under, body })) => {
                    let under = under.unwrap_or(submission);
                    let key = match keys.entry(under) {
                        Entry::Occupied(known) => known.into_mut(),
                        Entry::Vacant(new) => {
                            new.insert(match self.vault.existing_key(under).await {
                                // An erasure destroys the key before it deletes the rows.
                                Err(attestry_vault::KeysError::Destroyed { .. }) => None,
                                key => Some(key?),
                            })
                        }
                    };
                    key.as_ref()
                        .map(|key| open_payload(key, under, &digest, &body))
                        .transpose()?
                        .map(|bytes| (bytes.to_vec(), true))
                }
            });
        }
        Ok(payloads)
    }

    /// A published payload (genesis, policy, keys, status) by its digest.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn public_payload(&self, digest: Hash) -> Result<Vec<u8>, ServiceError> {
        let not_found = ServiceError::NotFound { what: "published payload", id: digest.to_hex() };
        self.ledger.public_payload(digest).await?.ok_or(not_found)
    }

    /// The log as of a size; without one, as of now.
    pub(crate) async fn position(&self, at: Option<TreeSize>) -> Result<Snapshot, ServiceError> {
        let newest = self.log.head().size;
        let size = at.unwrap_or(newest);
        if size > newest {
            return Err(ServiceError::NoSuchPosition { size });
        }
        match self.log.snapshot(size).await? {
            Some(snapshot) => Ok(snapshot),
            None => Err(ServiceError::NoSuchPosition { size }),
        }
    }
}

/// The way on for a contractor who was enrolled again, and asks about work under their revoked key.
pub(crate) fn needs_recovery(
    caller: &KeyRecord,
    owner: &KeyRecord,
    submission: Uuid,
) -> Option<ServiceError> {
    let is_theirs = caller.person.is_some() && caller.person == owner.person;
    // A replacement key has what the officers granted it.
    (is_theirs && caller.replaces.is_none() && owner.revoked.is_some()).then(|| {
        let lost = owner.key.thumbprint();
        let id = format!(
            "{submission} under this key. You submitted it with your revoked key {lost}. To \
             withdraw or amend it, ask an administrator to recover that key: they revoke your \
             current key, and two officers approve a replacement for the lost one (attestry key \
             approve, then attestry key replace). You can also send a notice to the legal officers"
        );
        ServiceError::NotFound { what: "submission", id }
    })
}

pub(crate) fn no_submission(submission: Uuid) -> ServiceError {
    ServiceError::NotFound { what: "submission", id: submission.to_string() }
}
