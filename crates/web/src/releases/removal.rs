//! The reader's deletion requests, and their acknowledgment.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_service::legal::cases::deletions::DeletionRequest;
use attestry_store::legal::recipients::RecipientState;
use axum::{
    extract::{Path, Query, State},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use crate::{
    act::Act, frame::Frame, identity::session::to_sign_in, titles::SubmissionNames, words::Time,
};

#[derive(Template)]
#[template(path = "removals.html")]
struct RemovalsPage<'a> {
    f: &'a Frame,
    rows: Vec<Row>,
    closed: bool,
}

/// A deletion request.
pub(super) struct Row {
    pub case: Uuid,
    pub program: String,
    pub version: String,
    pub count: usize,
    /// Names and IDs, if they were loaded.
    pub submissions: Vec<(String, Uuid)>,
    pub due: Option<Time>,
    pub is_overdue: bool,
    state: &'static str,
    tone: &'static str,
    since: Time,
    may_acknowledge: bool,
    /// Log index of the confirmation.
    confirmed: Option<u64>,
}

impl Row {
    pub(super) fn of(app: &AppState, f: &Frame, request: &DeletionRequest) -> Self {
        let DeletionRequest { record, submissions, due, .. } = request;
        Self {
            case: record.case,
            program: record.release.program.clone(),
            version: record.release.version.clone(),
            count: submissions.len(),
            submissions: Vec::new(),
            due: due.map(|due| f.time(due)),
            is_overdue: due.is_some_and(|due| due <= app.service.now()),
            state: record.state.as_str(),
            tone: match record.state {
                RecipientState::PurgeConfirmed => "good",
                RecipientState::Acknowledged => "info",
                RecipientState::Escalated => "bad",
                RecipientState::Due | RecipientState::Sent | RecipientState::Failed => "warn",
            },
            since: f.time(record.changed_at),
            may_acknowledge: record.state.may_become(RecipientState::Acknowledged),
            confirmed: record.confirmed.map(|index| index.0),
        }
    }

    pub(super) async fn named(
        app: &AppState,
        f: &Frame,
        request: &DeletionRequest,
    ) -> Result<Self, Problem> {
        let names = SubmissionNames::load(app, f, &request.submissions).await?;
        let submissions = request.submissions.iter().map(|id| (names.of(*id), *id)).collect();
        Ok(Self { submissions, ..Self::of(app, f, request) })
    }
}

#[derive(Deserialize)]
pub(super) struct Arrival {
    /// Whether the reader asked for a request that is not open.
    #[serde(default)]
    closed: bool,
}

/// `GET /removals`.
pub(super) async fn list(
    State(app): App,
    f: Frame,
    Query(Arrival { closed }): Query<Arrival>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let mut rows = Vec::new();
    for request in app.service.legal.deletion_requests(&member.caller.key).await? {
        rows.push(Row::named(&app, &f, &request).await?);
    }
    Ok(f.show(&RemovalsPage { f: &f, rows, closed }))
}

/// `POST /removals/{case}`: the reader has read what it asks.
pub(super) async fn acknowledge(
    State(app): App,
    Path(case): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let case = case.parse().map_err(|_| Problem::not_found("there is no such case"))?;
    app.service.legal.acknowledge_removal(&act.key, case).await?;
    Ok(Redirect::to("/removals").into_response())
}
