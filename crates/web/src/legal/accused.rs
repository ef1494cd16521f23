//! What a contractor is shown of a case about their work: what is meant, and until when they can respond.

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_proof::payload::case::CaseState;
use attestry_service::legal::cases::OwnCase;
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::{frame::Frame, words::Time};

pub(crate) struct Accusation {
    pub is_current: bool,
    /// The paths, if only some files are meant.
    pub files: Option<Vec<String>>,
    /// The end of the period for a counter-notice, after the message that introduces it.
    pub deadline: Option<(&'static str, Time)>,
}

impl Accusation {
    pub async fn of(
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        submission: Uuid,
        case: &OwnCase,
    ) -> Result<Self, Problem> {
        let is_waiting = case.form.is_some()
            && matches!(case.state, CaseState::Upheld | CaseState::PartlyUpheld);
        let end = case
            .clocks
            .iter()
            .filter(|clock| is_waiting && clock.met.is_none())
            .filter_map(|clock| clock.due_earliest)
            .max();
        let deadline = end.map(|end| end.timestamp()).map(|end| {
            (if app.service.now() < end { "accused-deadline" } else { "accused-late" }, f.time(end))
        });
        Ok(Self {
            is_current: case.is_concerned,
            files: app.service.legal.own_files_in_case(key, submission, case).await?,
            deadline,
        })
    }
}
