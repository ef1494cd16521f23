//! What officers wrote in a case for those who have a part in it.

use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_policy::takedown::Rules;
use attestry_proof::{
    cose::Subject,
    payload::{Payload, case::CaseState},
    size::LeafIndex,
};
use uuid::Uuid;

use crate::{ServiceError, kernel::statements::EVENTS_PER_QUESTION, legal::LegalService};

/// A step with what its officer wrote for whoever is told of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepTold {
    /// Position of the statement.
    pub index: LeafIndex,
    /// When, Unix seconds.
    pub at: i64,
    /// Where the case went.
    pub to: CaseState,
    /// Code of the reason.
    pub reason: String,
    /// What the code means.
    pub means: String,
    /// What the officer wrote.
    pub statement: String,
}

impl StepTold {
    /// Whether both sides are told of it: an outcome, or what followed from one. A question is for
    /// whoever is asked, and what leads to a decision for nobody.
    pub(super) const fn is_for_both(&self) -> bool {
        matches!(
            self.to,
            CaseState::Upheld
                | CaseState::PartlyUpheld
                | CaseState::Rejected
                | CaseState::Propagating
                | CaseState::Restored
                | CaseState::Closed
        )
    }
}

impl LegalService {
    /// Steps of a case in which an officer wrote something for others, in order.
    pub(super) async fn steps_told(
        &self,
        case: Uuid,
        rules: &Rules,
    ) -> Result<Vec<StepTold>, ServiceError> {
        let mut times = self.kernel.ledger.legal().case_history(case).await?.into_iter();
        let (mut told, mut from) = (Vec::new(), LeafIndex(0));
        loop {
            let subject = Subject::Submission(case);
            let entries =
                self.kernel.ledger.entries_about(subject, from, CUSTODY_EVENTS_MAX).await?;
            let Some(last) = entries.last() else { return Ok(told) };
            from = LeafIndex(last.index.0 + 1);
            for page in entries.chunks(EVENTS_PER_QUESTION) {
                let indices: Vec<LeafIndex> = page.iter().map(|entry| entry.index).collect();
                let payloads = self.kernel.payloads_of(case, &indices).await?;
                for (index, payload) in indices.into_iter().zip(payloads) {
                    let Some((bytes, sealed)) = payload else { continue };
                    let payload = Payload::parse(&bytes, sealed)?;
                    let moves = matches!(
                        payload,
                        Payload::CaseOpened(_) | Payload::CaseMoved(_) | Payload::CaseStep(_)
                    );
                    let at = if moves { times.next() } else { None }.map_or(0, |(_, at)| at);
                    let Payload::CaseStep(step) = payload else { continue };
                    let step = step.body();
                    let Some(statement) = &step.statement else { continue };
                    let reason = step.reason.to_string();
                    let means = rules.reason(&reason).map(|it| it.title.to_string());
                    told.push(StepTold {
                        index,
                        at,
                        to: step.to,
                        means: means.unwrap_or_default(),
                        reason,
                        statement: statement.to_string(),
                    });
                }
            }
        }
    }
}
