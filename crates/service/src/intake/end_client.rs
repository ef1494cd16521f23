//! The end client: the client of the contractor's employer or client. Reviewers read the attestations, so it is in a typed
//! record, which only legal officers and the contractor can have opened. It is erased with the submission's key.

use std::collections::BTreeSet;

use attestry_proof::{
    hash::Hash,
    payload::fields::{Digest, KeyId, Salt},
    record::{Content, EndClient, SealedEndClient},
    size::LeafIndex,
};
use attestry_store::ledger::KeyRecord;
use attestry_vault::{KeysError, open_payload};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::IntakeService;
use crate::{
    ServiceError, boxed,
    kernel::{authorize::Action, statements::StatementsAbout},
};

/// Every plaintext is padded with spaces to this length, which the longest name fits into.
const PLAINTEXT_BYTES: usize = 1024;
/// Most answers about one submission.
const ANSWERS_MAX: usize = 20;

#[derive(Serialize, Deserialize)]
struct Plaintext {
    salt: Salt,
    end_client: EndClient,
}

fn invalid(reason: impl ToString) -> ServiceError {
    ServiceError::Malformed { what: "the end client", reason: reason.to_string() }
}

impl IntakeService {
    /// Logs the caller's answer, unless it is the last one again. Returns it as it was understood: a name such as
    /// `Confidential` discloses nothing.
    ///
    /// # Errors
    /// Those of [`Self::prepare_submission`], too many changes, or a failing vault or log.
    #[boxed]
    pub async fn declare_end_client(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        answer: EndClient,
    ) -> Result<EndClient, ServiceError> {
        self.prepare_submission(caller, Action::Upload, submission).await?;
        let answer = if answer.name().is_none_or(attestry_drafting::parties::is_name) {
            answer
        } else {
            EndClient::Undisclosed
        };
        let earlier = self.end_clients(submission).await?;
        if earlier.last().is_some_and(|(_, last)| *last == answer) {
            return Ok(answer);
        }
        if earlier.len() >= ANSWERS_MAX {
            return Err(invalid(format!(
                "it can be changed at most {ANSWERS_MAX} times; keep your last answer"
            )));
        }
        let plaintext = Plaintext { salt: Salt(self.kernel.random()), end_client: answer.clone() };
        let mut bytes = serde_json::to_vec(&plaintext).map_err(invalid)?;
        bytes.resize(bytes.len().max(PLAINTEXT_BYTES), b' ');
        let sha256 = Hash::of(&bytes);
        let key = self.kernel.vault.submission_key(submission).await?;
        let sealed = SealedEndClient {
            declared_by: KeyId(caller.key.thumbprint()),
            sha256: Digest(sha256),
            ciphertext: STANDARD
                .encode(self.kernel.vault.seal_payload(&key, submission, &sha256, &bytes)?),
        };
        let entry = self
            .kernel
            .typed_record(Some(submission), Content::EndClient(sealed), (vec![], vec![]))
            .await?;
        self.kernel.append(entry).await?;
        Ok(answer)
    }

    /// Every answer with its position, the oldest first; none once the submission is erased.
    pub(crate) async fn end_clients(
        &self,
        submission: Uuid,
    ) -> Result<Vec<(LeafIndex, EndClient)>, ServiceError> {
        let mut answers = Vec::new();
        for record in Box::pin(self.kernel.open_records(submission)).await? {
            let Some(sealed) = record.record.end_client() else { continue };
            let key = match self.kernel.vault.existing_key(submission).await {
                Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => {
                    return Ok(Vec::new());
                }
                key => key?,
            };
            let bytes = open_payload(
                &key,
                submission,
                &sealed.sha256.0,
                &STANDARD.decode(&sealed.ciphertext).map_err(invalid)?,
            )?;
            answers.push((
                record.index,
                serde_json::from_slice::<Plaintext>(&bytes).map_err(invalid)?.end_client,
            ));
        }
        Ok(answers)
    }

    /// The same for its contractor and its legal officers, and none for anyone else. The caller's access must be logged.
    ///
    /// # Errors
    /// A failing store or vault.
    #[boxed]
    pub async fn end_clients_for(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<(LeafIndex, EndClient)>, ServiceError> {
        let record = match self.kernel.submission_for(caller, Action::ReadContent, submission).await
        {
            Err(ServiceError::Forbidden(_) | ServiceError::NotFound { .. }) => {
                return Ok(Vec::new());
            }
            found => found?.0,
        };
        let acting = self.kernel.as_case_officer(caller, &record).await?;
        if self.kernel.handles_cases_of(&acting, &record.program)
            || self.kernel.is_theirs(caller, &record).await?
        {
            self.end_clients(submission).await
        } else {
            Ok(Vec::new())
        }
    }

    /// The employers, clients and end clients that any version named. An amendment that drops a name does not hide it.
    pub(crate) async fn declared_names(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<BTreeSet<String>, ServiceError> {
        let answers = self.end_clients(submission).await?;
        let end_clients = answers.iter().filter_map(|(_, answer)| answer.name().map(str::to_owned));
        Ok(about.ever_declared.iter().cloned().chain(end_clients).collect())
    }
}
