//! The review queue, and the way from one submission to the next.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::App;
use attestry_policy::words::State as Status;
use attestry_proof::size::LeafIndex;
use attestry_service::{ServiceError, identity::progress::STUCK_AFTER_DAYS};
use axum::{
    extract::{Query, State},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use crate::{
    frame::Frame, identity::session::to_sign_in, intake::submission::status,
    titles::SubmissionNames, words::Time,
};

/// Submissions on one page.
const SUBMISSIONS: u32 = 25;
/// What the list can show, by its name in the URL.
const FILTERS: [(&str, Filter); 5] = [
    ("waiting", Filter::Status(Some(Status::Attested))),
    ("sent-back", Filter::Status(Some(Status::SentBack))),
    ("cleared", Filter::Status(Some(Status::Cleared))),
    ("second-review", Filter::SecondReview),
    ("all", Filter::Status(None)),
];

#[derive(Clone, Copy, PartialEq)]
enum Filter {
    /// The statuses are those that the dashboard counts.
    Status(Option<Status>),
    SecondReview,
}

#[derive(Template)]
#[template(path = "review-list.html")]
struct ListPage<'a> {
    f: &'a Frame,
    title: &'static str,
    /// When the submission that has waited longest was opened.
    oldest: Option<Time>,
    shown: &'static str,
    filters: Vec<(&'static str, Option<u32>)>,
    rows: Vec<Row>,
    older: Option<u64>,
    /// Whether the reader asked for the next submission, and there was none.
    is_exhausted: bool,
    has_signed: bool,
}

struct Row {
    id: Uuid,
    name: String,
    state: &'static str,
    opened: Time,
    files: u64,
    /// Whether another reviewer is working on it.
    is_claimed: bool,
    is_late: bool,
    /// Whether its flags block clearance; `None` without flags.
    flags: Option<bool>,
    /// Whether the reader can open its files; otherwise the row leads to its record.
    is_readable: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Which {
    show: Option<String>,
    before: Option<u64>,
    exhausted: bool,
    signed: bool,
}

/// `GET /review`.
pub(crate) async fn list(
    State(app): App,
    f: Frame,
    Query(which): Query<Which>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let asked = FILTERS.into_iter().find(|(word, _)| which.show.as_deref() == Some(*word));
    let (shown, filter) = asked.unwrap_or(FILTERS[0]);
    let before = LeafIndex(which.before.unwrap_or(u64::MAX));
    let again =
        |before, limit| app.service.clearance.due_second_review(key, &key.program, before, limit);
    let mut records = match filter {
        Filter::Status(status) => {
            app.service.identity.work_by_status(key, status, before, SUBMISSIONS + 1)
        }
        Filter::SecondReview => again(before, SUBMISSIONS + 1),
    }
    .await?;
    let offers_again =
        filter == Filter::SecondReview || !again(LeafIndex(u64::MAX), 1).await?.is_empty();
    let filters =
        FILTERS.iter().filter(|(_, filter)| *filter != Filter::SecondReview || offers_again);
    let has_more = records.len() > SUBMISSIONS as usize;
    records.truncate(SUBMISSIONS as usize);
    let (ids, opened): (Vec<Uuid>, Vec<LeafIndex>) =
        records.iter().map(|record| (record.id, record.opened)).unzip();
    let names = SubmissionNames::load(&app, &f, &ids).await?;
    let claimed = app.service.clearance.claimed_by_others(key).await?;
    let ledger = app.service.ledger();
    let times = ledger.committed_at(&opened).await.map_err(ServiceError::from)?;
    let (mut counted, mut oldest) = (Vec::new(), None);
    for (word, filter) in filters.copied().collect::<Vec<_>>() {
        let found = match filter {
            Filter::Status(status) => Some(app.service.identity.work_count(key, status).await?),
            Filter::SecondReview => None,
        };
        oldest = oldest.or(found.and_then(|it| it.oldest).filter(|_| word == "waiting"));
        counted.push((word, found.map(|it| it.count)));
    }
    let oldest =
        ledger.committed_at(oldest.as_slice()).await.map_err(ServiceError::from)?.pop().flatten();
    let late_before = app.service.now() - STUCK_AFTER_DAYS * 24 * 3600;
    let mut rows = Vec::with_capacity(records.len());
    for (record, time) in records.iter().zip(times) {
        let manifests = app.service.intake.current_manifests(record.id).await?;
        let state = status(&app, record).await?;
        rows.push(Row {
            id: record.id,
            name: names.of(record.id),
            state,
            flags: match state {
                "attested" => app.service.clearance.flags_in_queue(key, record.id).await?,
                _ => None,
            },
            opened: f.time(time.unwrap_or(0).div_euclid(1000)),
            files: manifests.iter().map(|manifest| manifest.files).sum(),
            is_late: state == "attested" && time.is_some_and(|at| at / 1000 < late_before),
            is_readable: record.lifecycle().has_content()
                && (f.is_officer() || !record.lifecycle().files_locked()),
            is_claimed: claimed.contains(&record.id) && record.current_review().is_none(),
        });
    }
    Ok(f.show(&ListPage {
        f: &f,
        title: if f.is_any_of("reviewer") { "nav-review" } else { "nav-all-submissions" },
        oldest: oldest.map(|at| f.time(at / 1000)),
        shown,
        filters: counted,
        rows,
        older: opened.last().filter(|_| has_more).map(|last| last.0),
        is_exhausted: which.exhausted,
        has_signed: which.signed,
    }))
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct After {
    /// The submission that the reviewer has finished or skips.
    after: Option<Uuid>,
    signed: bool,
}

/// `GET /review/next`: claims the next submission and leads to it.
pub(crate) async fn next(
    State(app): App,
    f: Frame,
    Query(After { after, signed }): Query<After>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let place =
        match (app.service.clearance.claim_next_review(&member.caller.key, after).await?, signed) {
            (Some(id), true) => format!("/review/{id}?signed=true"),
            (Some(id), false) => format!("/review/{id}"),
            (None, _) => format!("/review?exhausted=true&signed={signed}"),
        };
    Ok(Redirect::to(&place).into_response())
}
