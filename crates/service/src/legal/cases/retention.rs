//! A case for what need not be kept any more.

use attestry_proof::payload::case::CaseChannel;
use attestry_store::legal::{ConcernedSubmission, retention::DueProgram};
use uuid::Uuid;

use super::{open::NewCase, rules_of, unruled};
use crate::{ServiceError, legal::LegalService};

/// Ground of these cases.
const RETENTION: &str = "retention";

impl LegalService {
    /// Opens a case about submissions whose time is over; officers decide in it like in any other.
    pub(in crate::legal) async fn open_retention_case(
        &self,
        program: &DueProgram,
        due: Vec<Uuid>,
    ) -> Result<Uuid, ServiceError> {
        // Without the ground nobody could take a step in it, and all of it would stay locked.
        if rules_of(&self.kernel.policies())?.ground(RETENTION).is_none() {
            return Err(unruled(RETENTION));
        }
        let whole = |submission| ConcernedSubmission { submission, files: None };
        self.open_case(NewCase {
            program: program.name.clone(),
            ground: RETENTION.to_owned(),
            channel: CaseChannel::Retention,
            entered: None,
            notice: None,
            link: None,
            marks: Vec::new(),
            concerned: due.into_iter().map(whole).collect(),
        })
        .await
    }
}
