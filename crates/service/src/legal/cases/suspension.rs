//! Cases that the service opens to suspend work until a legal officer decides.

use attestry_proof::{hash::Hash, payload::case::CaseChannel};
use attestry_store::legal::ConcernedSubmission;
use uuid::Uuid;

use super::open::NewCase;
use crate::{ServiceError, kernel::own_ids::own_id, legal::LegalService};

/// Submissions in one case: as many as an officer's list can name.
const SUSPENDED_MAX: usize = 100_000;
/// Every policy bundle has this ground.
const FALLBACK_GROUND: &str = "withdrawal";

/// An ID that a repeated attempt derives again from the entry that is its cause.
pub(super) fn derived_id(cause: Hash, purpose: &str) -> Uuid {
    let digest = Hash::of_parts(&[b"attestry/restore/v1", &cause.0, purpose.as_bytes()]);
    own_id(std::array::from_fn(|at| digest.0[at]))
}

impl LegalService {
    /// Quarantines sorted submissions of a program, by as few cases as possible, and returns those. `id` gives the ID
    /// of each case from its number, so that none is opened twice.
    pub(super) async fn suspend_by_cases(
        &self,
        (program, ground): (&str, &str),
        notice: &str,
        submissions: &[Uuid],
        id: impl Fn(usize) -> Uuid,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let whole =
            submissions.iter().map(|id| ConcernedSubmission { submission: *id, files: None });
        self.suspend_content((program, ground), notice, &Vec::from_iter(whole), id).await
    }

    /// The same for a list that may name single files.
    pub(super) async fn suspend_content(
        &self,
        (program, ground): (&str, &str),
        notice: &str,
        content: &[ConcernedSubmission],
        id: impl Fn(usize) -> Uuid,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let mut cases = Vec::new();
        for (number, some) in content.chunks(SUSPENDED_MAX).enumerate() {
            let case = id(number);
            self.open_once(case, (program, ground), notice, some).await?;
            cases.push(case);
        }
        Ok(cases)
    }

    /// Opens the case unless it exists. A ground that the policy lacks is replaced.
    pub(super) async fn open_once(
        &self,
        case: Uuid,
        (program, ground): (&str, &str),
        notice: &str,
        content: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        let is_known =
            self.kernel.policies().takedown().is_some_and(|rules| rules.ground(ground).is_some());
        let ground = if is_known { ground } else { FALLBACK_GROUND };
        if self.kernel.ledger.legal().case(case).await?.is_none() {
            let new = NewCase {
                program: program.to_owned(),
                ground: ground.to_owned(),
                channel: CaseChannel::Officer,
                entered: None,
                notice: Some(notice.as_bytes().to_vec()),
                link: None,
                concerned: content.to_vec(),
                marks: Vec::new(),
            };
            self.state_opened(case, new).await?;
        }
        self.acknowledge(case).await;
        Ok(())
    }
}
