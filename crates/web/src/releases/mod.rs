//! Releases, for whoever uses them: which there are, what has to be accepted, what to remove again, and
//! where work went.

mod agreement;
mod lineage;
mod one;
mod removal;
mod used;
mod withdrawals;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::size::LeafIndex;
use attestry_service::{
    legal::recipients::Removal,
    releases::{RELEASES_MAX, ReleaseTold, agreements::AgreementTold},
};
use axum::{
    Router,
    extract::{Query, State},
    response::Response,
    routing::{get, post},
};

use crate::{frame::Frame, identity::session::to_sign_in, transparency::log::Before, words::Time};

/// The pages of this room.
pub(super) fn routes() -> Router<AppState> {
    Router::new()
        .route("/releases", get(list))
        .route("/releases/{version}", get(one::show))
        .route("/releases/{version}/use", get(used::form).post(used::draft))
        .route("/withdrawals", get(withdrawals::list))
        .route("/agreement", get(agreement::show).post(agreement::draft))
        .route("/removals", get(removal::list))
        .route("/removals/{case}", post(removal::acknowledge))
        .route("/lineage", get(lineage::show).post(lineage::find))
        .route("/lineage/picture", get(lineage::picture))
}

#[derive(Template)]
#[template(path = "releases.html")]
struct ListPage<'a> {
    f: &'a Frame,
    program: &'a str,
    agreement: Option<AgreementTold>,
    /// What the reader has to remove and did not confirm.
    waiting: usize,
    rows: Vec<Row>,
    older: Option<u64>,
}

struct Row {
    version: String,
    name: String,
    purpose: &'static str,
    count: u64,
    created: Time,
}

/// `GET /releases`.
async fn list(State(app): App, f: Frame, Query(page): Query<Before>) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let before = LeafIndex(page.before.unwrap_or(u64::MAX));
    let releases = app.service.releases(key, &key.program, before).await?;
    let has_more = releases.len() == RELEASES_MAX as usize;
    let removals = app.service.removals(key).await?;
    Ok(f.show(&ListPage {
        f: &f,
        program: &key.program,
        agreement: agreement::told(&app, key).await?,
        waiting: removals.iter().filter(|removal| is_waiting(removal)).count(),
        older: releases.last().filter(|_| has_more).map(|last| last.record.index.0),
        rows: releases.iter().map(|release| row(&f, release)).collect(),
    }))
}

fn row(f: &Frame, ReleaseTold { said, .. }: &ReleaseTold) -> Row {
    Row {
        version: said.version.to_string(),
        name: said.name.to_string(),
        purpose: said.purpose.as_str(),
        count: said.count,
        created: f.time(said.created_at.unix_seconds()),
    }
}

/// Whether somebody still has to say that it is gone.
const fn is_waiting(removal: &Removal) -> bool {
    removal.record.confirmed.is_none()
}
