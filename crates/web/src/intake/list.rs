//! "My submissions": each with its title, its status and what the contractor does next.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_policy::words::State as Status;
use attestry_proof::size::LeafIndex;
use attestry_service::ServiceError;
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use axum::{
    extract::{Query, State},
    response::{IntoResponse as _, Redirect, Response},
};
use uuid::Uuid;

use super::{submission::status, submit::may_submit};
use crate::{frame::Frame, identity::session::to_sign_in, transparency::log::Before, words::Time};

/// Submissions on one page.
const SUBMISSIONS: u32 = 25;

#[derive(Template)]
#[template(path = "submissions.html")]
struct ListPage<'a> {
    f: &'a Frame,
    rows: Vec<Row>,
    /// The first drafts that wait for a signature: ID and title.
    prepared: Vec<(Uuid, String)>,
    has_more_prepared: bool,
    older: Option<u64>,
    /// Whether the reader may submit work.
    submits: bool,
}

impl ListPage<'_> {
    /// Labels and counts. They cover the listed submissions, so they are shown only if those are all.
    fn counts(&self) -> Vec<(&'static str, usize)> {
        if self.rows.is_empty() || self.older.is_some() || self.f.place().contains("before=") {
            return Vec::new();
        }
        let at = |state| self.rows.iter().filter(|row| row.state == state).count();
        let own = self.rows.iter().filter(|row| row.action.is_some()).count() + self.prepared.len();
        vec![
            ("count-your-turn", own),
            ("review-show-waiting", at("attested")),
            ("review-show-cleared", at("cleared")),
        ]
    }

    fn offers_withdrawal(&self) -> bool {
        self.older.is_some() || self.rows.iter().any(|row| row.may_withdraw)
    }
}

struct Row {
    id: Uuid,
    title: Option<String>,
    state: &'static str,
    opened: Time,
    files: u64,
    purposes: Vec<&'static str>,
    may_withdraw: bool,
    /// The message that says what happens next.
    next: &'static str,
    /// The message of a button for it, and its path below the submission's.
    action: Option<(&'static str, &'static str)>,
}

/// `GET /submissions`.
pub(crate) async fn list(
    State(app): App,
    f: Frame,
    Query(page): Query<Before>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    if let Some(place) = f.home().filter(|_| !f.is_any_of("contractor")) {
        return Ok(Redirect::to(place).into_response());
    }
    let key = &member.caller.key;
    let before = LeafIndex(page.before.unwrap_or(u64::MAX));
    let mut records = app.service.kernel.own_submissions(key, before, SUBMISSIONS + 1).await?;
    let has_more = records.len() > SUBMISSIONS as usize;
    records.truncate(SUBMISSIONS as usize);
    let ids: Vec<Uuid> = records.iter().map(|record| record.id).collect();
    let mut titles = app.service.registration.submission_titles(key, &ids).await?;
    let mut rows = Vec::with_capacity(records.len());
    for record in &records {
        rows.push(row(&app, &f, key, record, titles.remove(&record.id)).await?);
    }
    let older = records.last().filter(|_| has_more).map(|last| last.opened.0);
    let submits = may_submit(&app, key).is_ok();
    let drafts = app.service.portal.drafts_to_sign(key, None, SUBMISSIONS + 1).await?;
    let has_more_prepared = drafts.len() > SUBMISSIONS as usize;
    let prepared = drafts.into_iter().take(SUBMISSIONS as usize).map(|draft| {
        (draft.id, draft.content.and_then(|content| content.title).unwrap_or(draft.external_id))
    });
    let prepared = prepared.collect();
    Ok(f.show(&ListPage { f: &f, rows, prepared, has_more_prepared, older, submits }))
}

async fn row(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    record: &SubmissionRecord,
    title: Option<String>,
) -> Result<Row, Problem> {
    let ledger = app.service.ledger();
    let manifests = app.service.intake.current_manifests(record.id).await?;
    let times = ledger.committed_at(&[record.opened]).await.map_err(ServiceError::from)?;
    let is_pending = !record.lifecycle().is_suspended_by_hold()
        && [Status::Attested, Status::Reviewed].contains(&record.state());
    let is_blocked = is_pending
        && match app.service.clearance.obstacles(key, record.id).await {
            Err(ServiceError::Forbidden(_) | ServiceError::Busy) => false,
            obstacles => obstacles?.blocks(),
        };
    let state = own_status(app, record, is_blocked).await?;
    let must_preserve = app.service.legal.must_preserve(key, record.id).await?;
    let (next, action) = match state {
        _ if is_blocked => ("next-blocked", Some(("next-see-why", "#flags"))),
        "received" => ("next-finish", Some(("next-finish-go", "/amend"))),
        "attested" if !must_preserve => ("next-review", None),
        "sent-back" => ("next-correct", Some(("next-correct-go", "/amend"))),
        "reviewed" | "uncleared" => ("next-refused", Some(("next-see-why", ""))),
        "quarantined" if has_responded(app, key, record).await => ("next-countered", None),
        "quarantined" => ("next-case", Some(("next-case-go", "#cases"))),
        _ if must_preserve || state == "held" => ("next-preserve", None),
        "lost" => ("next-lost", None),
        _ => ("next-nothing", None),
    };
    Ok(Row {
        id: record.id,
        title,
        state,
        opened: f.time(times.first().copied().flatten().unwrap_or(0).div_euclid(1000)),
        files: manifests.iter().map(|manifest| manifest.files).sum(),
        purposes: record.cleared.iter().map(|purpose| purpose.as_str()).collect(),
        may_withdraw: may_withdraw(record),
        next,
        action,
    })
}

/// Whether the contractor has objected in every case that quarantines a submission.
async fn has_responded(app: &AppState, key: &KeyRecord, record: &SubmissionRecord) -> bool {
    let mut cases = app.service.legal.cases_about(key, record.id).await.unwrap_or_default();
    cases.retain(|case| case.is_locked);
    !cases.is_empty() && cases.iter().all(|case| !case.objected.is_empty() && case.form.is_none())
}

/// The status that the contractor sees: a flag that only they can correct counts before the review.
pub(super) async fn own_status(
    app: &AppState,
    record: &SubmissionRecord,
    has_blocking_flag: bool,
) -> Result<&'static str, Problem> {
    Ok(match status(app, record).await? {
        "attested" | "reviewed" if has_blocking_flag => "uncleared",
        status => status,
    })
}

/// Whether there is consent left to withdraw.
pub(crate) fn may_withdraw(record: &SubmissionRecord) -> bool {
    !record.lifecycle().is_final()
}
