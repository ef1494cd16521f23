//! What the reader has to remove from releases that they took along. That it is gone is a statement by the
//! program that deleted it; here they say that they read it.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::App;
use attestry_service::legal::recipients::Removal;
use attestry_store::legal::recipients::RecipientState;
use axum::{
    extract::{Path, State},
    response::{IntoResponse as _, Redirect, Response},
};

use super::is_waiting;
use crate::{act::Act, frame::Frame, identity::session::to_sign_in, words::Time};

#[derive(Template)]
#[template(path = "removals.html")]
struct RemovalsPage<'a> {
    f: &'a Frame,
    url: &'a str,
    rows: Vec<Row>,
}

struct Row {
    case: String,
    program: String,
    version: String,
    state: &'static str,
    since: Time,
    submissions: Vec<String>,
    is_waiting: bool,
    may_acknowledge: bool,
    /// Position of the statement by which they confirmed.
    confirmed: Option<u64>,
}

/// `GET /removals`.
pub(super) async fn list(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let removals = app.service.removals(&member.caller.key).await?;
    let rows = removals.iter().map(|removal| row(&f, removal)).collect();
    Ok(f.show(&RemovalsPage { f: &f, url: &app.base_url, rows }))
}

fn row(f: &Frame, removal: &Removal) -> Row {
    let record = &removal.record;
    Row {
        case: record.case.to_string(),
        program: record.release.program.clone(),
        version: record.release.version.clone(),
        state: record.state.as_str(),
        since: f.time(record.changed_at),
        submissions: removal.submissions.iter().map(ToString::to_string).collect(),
        is_waiting: is_waiting(removal),
        may_acknowledge: record.state.may_become(RecipientState::Acknowledged),
        confirmed: record.confirmed.map(|index| index.0),
    }
}

/// `POST /removals/{case}`: the reader has read what it asks.
pub(super) async fn acknowledge(
    State(app): App,
    Path(case): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let case = case.parse().map_err(|_| Problem::not_found("there is no such case"))?;
    app.service.acknowledge_removal(&act.key, case).await?;
    Ok(Redirect::to("/removals").into_response())
}
