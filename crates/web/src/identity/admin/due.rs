//! What a program need not keep much longer, for whoever oversees that.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::App;
use axum::{
    extract::{Query, State},
    response::Response,
};
use serde::Deserialize;
use uuid::Uuid;

use crate::{frame::Frame, identity::session::to_sign_in, titles::SubmissionNames, words::Time};

/// Submissions on one page.
const DUE: u32 = 100;

#[derive(Template)]
#[template(path = "program-due.html")]
struct DuePage<'a> {
    f: &'a Frame,
    program: &'a str,
    days: Option<u32>,
    /// What comes due until then is listed.
    until: Time,
    due: Vec<Due>,
    /// Where the list goes on.
    more: Option<Uuid>,
}

struct Due {
    submission: Uuid,
    name: String,
    at: Time,
    is_held: bool,
    /// An open case that concerns it.
    case: Option<Uuid>,
}

#[derive(Deserialize)]
pub(super) struct After {
    /// Continue after this submission.
    after: Option<Uuid>,
}

/// `GET /program/retention`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(page): Query<After>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    // One more than is shown tells whether there is another page.
    let mut told = app.service.legal.coming_due(key, &key.program, page.after, DUE + 1).await?;
    let has_more = told.due.len() > DUE as usize;
    told.due.truncate(DUE as usize);
    let more = told.due.last().filter(|_| has_more).map(|(last, _)| last.submission);
    let ids: Vec<Uuid> = told.due.iter().map(|(kept, _)| kept.submission).collect();
    let names = SubmissionNames::load(&app, &f, &ids).await?;
    let due = told.due.into_iter().map(|(kept, at)| Due {
        submission: kept.submission,
        name: names.of(kept.submission),
        at: f.time(at),
        is_held: kept.held,
        case: kept.case,
    });
    Ok(f.show(&DuePage {
        f: &f,
        program: &key.program,
        days: told.program.retention_days,
        until: f.time(told.until),
        due: due.collect(),
        more,
    }))
}
