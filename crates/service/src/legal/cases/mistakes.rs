//! Refuses a list that names what the service does not hold, and suggests what may have been meant.

use attestry_proof::hash::Hash;
use attestry_store::legal::ConcernedSubmission;
use uuid::Uuid;

use crate::{
    ServiceError,
    kernel::{case_access::OPERATIONS, read::no_submission},
    legal::LegalService,
};

/// Most bytes in which a mistyped ID or hash differs from the real one.
const TYPOS_MAX: usize = 4;
/// Other submissions with a file that are looked at.
const HOLDERS_MAX: u32 = 8;

/// The candidate that differs in the fewest bytes, if it could be a typing error.
fn nearest<T>(typed: &[u8], candidates: Vec<T>, bytes: impl Fn(&T) -> &[u8]) -> Option<T> {
    let distance = |it: &T| bytes(it).iter().zip(typed).filter(|(a, b)| a != b).count();
    candidates.into_iter().filter(|it| distance(it) <= TYPOS_MAX).min_by_key(|it| distance(it))
}

impl LegalService {
    /// The refusal of an ID that is no submission of this office.
    pub(super) async fn unknown_submission(
        &self,
        office: &str,
        id: Uuid,
    ) -> Result<ServiceError, ServiceError> {
        let like = self.in_office(office, &self.kernel.ledger.scope().ids_like(id).await?).await?;
        Ok(match nearest(id.as_bytes(), like, |it| it.as_bytes()) {
            Some(meant) => ServiceError::NotFound {
                what: "submission",
                id: format!("{id} (did you mean {meant}?)"),
            },
            None => no_submission(id),
        })
    }

    /// Refuses a file that its submission neither stores, is receiving nor has listed. Erasing it would destroy nothing.
    pub(super) async fn require_files(
        &self,
        office: &str,
        concerned: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        for ConcernedSubmission { submission, files } in concerned {
            let Some(files) = files else { continue };
            for unknown in &self.intake.never_held(*submission, files).await? {
                if self.kernel.vault.upload_state(*submission, *unknown).await?.is_some() {
                    continue;
                }
                let advice = self.advice_on(office, *submission, *unknown).await?;
                let reason =
                    format!("the submission {submission} has no file with this hash; {advice}");
                return Err(ServiceError::ConcernedList { sha256: *unknown, reason });
            }
        }
        Ok(())
    }

    async fn advice_on(
        &self,
        office: &str,
        submission: Uuid,
        file: Hash,
    ) -> Result<String, ServiceError> {
        let (stored, _) = self.kernel.vault.content_of(submission).await?;
        if let Some(meant) = nearest(&file.0, stored, |it| &it.0) {
            return Ok(format!("did you mean {meant}?"));
        }
        let holders = self.intake.holders(submission, &[file], HOLDERS_MAX).await?;
        let holders = Vec::from_iter(holders.into_iter().map(|(holder, _)| holder));
        Ok(match self.in_office(office, &holders).await?.first() {
            Some(other) => format!("the submission {other} has it"),
            None => "an anonymized or edited copy has another hash than its original, so find the copy with \
                     a search by example (attestry search --like FILE), or list the whole submission"
                .to_owned(),
        })
    }

    async fn in_office(&self, office: &str, ids: &[Uuid]) -> Result<Vec<Uuid>, ServiceError> {
        let records = self.kernel.ledger.people().submissions_among(ids).await?.into_iter();
        Ok(records
            .filter(|it| office == OPERATIONS || it.program == office)
            .map(|it| it.id)
            .collect())
    }
}
