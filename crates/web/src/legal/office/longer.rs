//! More time for a case: an officer says why, and signs it.

use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::payload::{
    Payload,
    case::CaseExtension,
    fields::{SubmissionId, Timestamp},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, State},
    response::Response,
};
use uuid::Uuid;

use super::{Refused, matter_id, official, read, show_case};
use crate::{
    frame::Frame,
    identity::session::to_sign_in,
    registration::sign,
    typed::{Typed, mend},
};

/// `POST /cases/{id}/extension`: the statement that a time of the case is made longer, to be signed.
pub(crate) async fn draft(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, typed) = (matter_id(&id)?, Typed::new(pairs));
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    match statement(&app, key, id, &typed).await {
        Ok(payload) => {
            let place = format!("/cases/{id}");
            sign::ask(&app, &f, &[payload], (&place, &place)).await
        }
        Err(problem) if problem.status().is_client_error() => {
            show_case(&app, &f, key, (id, Some(Refused { typed, problem }))).await
        }
        Err(problem) => Err(problem),
    }
}

async fn statement(
    app: &AppState,
    key: &KeyRecord,
    case: Uuid,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let told = app.service.legal.case(key, case).await?;
    let name = typed.get("deadline");
    let mut named = told.clocks.iter().filter(|clock| clock.name == name);
    let due = named.find_map(|clock| clock.due_if_extended);
    let due = due.and_then(|due| Timestamp::from_unix_seconds(due.timestamp()));
    let over = || mend("longer", "mend-longer");
    let body = CaseExtension {
        case: SubmissionId(case),
        due: due.ok_or_else(over)?,
        after: read("where the case is", typed.get("after"))?,
        deadline: read("the time", name)?,
        reason: read("longer", typed.get("longer"))?,
    };
    official(app, key, body).await
}
