//! Files of cases that no statement names: a crash or a refusal between storing and logging leaves them.
//!
//! Each is noted before it is stored. The next start destroys what was noted and is named by nothing, before
//! anybody can send something again.

use std::collections::{BTreeMap, HashSet};

use attestry_proof::{hash::Hash, payload::case::AnswerSays};
use attestry_store::legal::CaseRecord;
use uuid::Uuid;

use super::claimant::Answer;
use crate::{ServiceError, boxed, kernel::case_access::no_case, legal::LegalService};

impl LegalService {
    /// Stores something small for a case, which the next statement names.
    pub(super) async fn store_unstated(
        &self,
        case: Uuid,
        sha256: Hash,
        bytes: Vec<u8>,
    ) -> Result<(), ServiceError> {
        // What is there is named by a statement, or was noted before.
        if !self.kernel.vault.stored(case, &[sha256]).await?.is_empty() {
            return Ok(());
        }
        self.kernel.ledger.parties().note_unstated(case, sha256).await?;
        self.store_small(case, sha256, bytes).await
    }

    /// Says that a statement names these files, or may, as officers' lists: somebody may have sent the same bytes
    /// before. If that cannot be noted, the next start finds it out.
    pub(super) async fn note_stated(&self, case: Uuid, files: &[Hash]) {
        if let Err(error) = self.kernel.ledger.parties().forget_unstated(case, files).await {
            tracing::warn!(%case, %error, "case attachments could not be checked; will retry at the next start");
        }
    }

    /// Destroys what was stored for cases and no statement names. Only while nothing is being stored: the
    /// service does it before it serves. What cannot be destroyed is logged, and tried again at the next start.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn destroy_unstated(&self) -> Result<(), ServiceError> {
        let mut noted: BTreeMap<Uuid, Vec<Hash>> = BTreeMap::new();
        for (case, sha256) in self.kernel.ledger.parties().unstated().await? {
            noted.entry(case).or_default().push(sha256);
        }
        for (case, files) in noted {
            match self.destroy_unnamed(case, &files).await {
                Ok(0) => {}
                Ok(destroyed) => {
                    tracing::warn!(%case, destroyed, "erased files that no statement refers to");
                }
                Err(error) => {
                    tracing::warn!(%case, %error, "files that no statement refers to could not be erased yet");
                }
            }
        }
        Ok(())
    }

    /// Answers with how many were destroyed.
    async fn destroy_unnamed(&self, case: Uuid, files: &[Hash]) -> Result<usize, ServiceError> {
        let destroyed = match self.kernel.ledger.legal().case(case).await? {
            None => {
                self.kernel.destroyer().unopened_case(case).await?;
                files.len()
            }
            Some(record) => {
                let named = self.named_in(&record).await?;
                let unnamed: Vec<Hash> =
                    files.iter().copied().filter(|file| !named.contains(file)).collect();
                if !unnamed.is_empty() {
                    self.kernel.destroyer().unstated_files(case, &unnamed).await?;
                }
                unnamed.len()
            }
        };
        self.kernel.ledger.parties().forget_unstated(case, files).await?;
        Ok(destroyed)
    }

    /// Files that a case rests on, as its statements and its parties name them. If one of these cannot be
    /// read, nobody knows what it names: that is an error, and nothing is destroyed.
    async fn named_in(&self, record: &CaseRecord) -> Result<HashSet<Hash>, ServiceError> {
        let opening = self.opening(record).await?.ok_or_else(|| no_case(record.id))?;
        let mut named: HashSet<Hash> = record.concerned.into_iter().collect();
        named.extend(opening.notice_sha256.map(|notice| notice.0));
        named.extend(opening.concerned.map(|list| list.sha256.0));
        for said in self.kernel.ledger.parties().answers(record.id).await? {
            named.insert(said.sha256);
            if said.says != AnswerSays::FileSent {
                continue;
            }
            let unreadable = || ServiceError::NotFound { what: "answer", id: said.sha256.to_hex() };
            let written = self.small(record.id, said.sha256).await?.ok_or_else(unreadable)?;
            let answer: Answer = serde_json::from_slice(&written).map_err(|_| unreadable())?;
            named.extend(answer.files.iter().filter_map(|file| Hash::from_hex(file)));
        }
        Ok(named)
    }
}
