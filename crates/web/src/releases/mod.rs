//! Releases, for whoever uses them: which there are, what has to be accepted, what to remove again, and
//! where work went.

mod agreement;
mod contents;
mod deletion;
mod download;
mod lineage;
mod one;
mod receipt;
mod removal;
mod summary;
mod used;
mod withdrawals;

use std::collections::BTreeSet;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::size::LeafIndex;
use attestry_service::{
    kernel::authorize::{Action, Thing},
    releases::{RELEASES_MAX, ReleaseTold, agreements::AgreementTold, restriction::Restriction},
};
use attestry_store::releases::overview::Delivery;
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
        .route("/releases/{version}/download", get(download::zip))
        .route("/releases/{version}/receipt", post(receipt::draft))
        .route("/withdrawals", get(withdrawals::list))
        .route("/agreement", get(agreement::show).post(agreement::draft))
        .route("/removals", get(removal::list))
        .route("/removals/{case}", post(removal::acknowledge))
        .route("/removals/{case}/{version}", get(deletion::form).post(deletion::draft))
        .route("/training-summary", get(summary::show).post(summary::draft))
        .route("/lineage", get(lineage::show).post(lineage::find))
        .route("/lineage/picture", get(lineage::picture))
}

#[derive(Template)]
#[template(path = "releases.html")]
struct ListPage<'a> {
    f: &'a Frame,
    agreement: Option<AgreementTold>,
    /// What the reader has to remove and did not confirm.
    deletions: Vec<removal::Row>,
    /// Versions that the reader downloaded without signing a receipt.
    receipts: Vec<String>,
    /// Downloaded versions with a recent suspension that still applies.
    suspended: BTreeSet<String>,
    /// These three, and an agreement that is due.
    tasks: usize,
    is_consumer: bool,
    may_create: bool,
    rows: Vec<Row>,
    older: Option<u64>,
}

struct Row {
    version: String,
    name: String,
    purpose: &'static str,
    count: u64,
    created: Time,
    /// Tone and label of the status of the reader's copy.
    status: (&'static str, &'static str),
}

/// `GET /releases`.
async fn list(State(app): App, f: Frame, Query(page): Query<Before>) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let before = LeafIndex(page.before.unwrap_or(u64::MAX));
    let releases = app.service.releases.releases(key, &key.program, before).await?;
    let has_more = releases.len() == RELEASES_MAX as usize;
    let may =
        |action| app.service.authorize(Some(key), action, Thing::Program(&key.program)).is_ok();
    let is_consumer = may(Action::StateUse);
    let requests = app.service.legal.deletion_requests(key).await?;
    let open = requests.iter().filter(|it| it.record.confirmed.is_none());
    let deletions = Vec::from_iter(open.map(|it| removal::Row::of(&app, &f, it)));
    let deliveries = app.service.releases.deliveries(key).await?;
    let unsigned = deliveries.iter().filter(|it| is_consumer && it.receipt.is_none());
    let mut receipts = Vec::new();
    for Delivery { release, .. } in unsigned {
        // A receipt needs at least one member that verifies.
        if app.service.releases.has_usable_member(release).await? {
            receipts.push(release.version.clone());
        }
    }
    let mut suspended = BTreeSet::new();
    if !deliveries.is_empty() && may(Action::ReadWithdrawals) {
        let end = LeafIndex(app.service.log().head().size.0);
        let (mut found, _) = app.service.releases.newest_dispositions(key, end).await?;
        for (entry, _) in &mut found {
            entry
                .releases
                .retain(|release| deliveries.iter().any(|it| it.release.id == release.id));
        }
        for (entry, restriction) in withdrawals::in_force(&app, found).await? {
            if restriction == Restriction::Suspended {
                suspended.extend(entry.releases.into_iter().map(|it| it.version));
            }
        }
    }
    let agreement = agreement::told(&app, key).await?;
    let is_due = agreement.as_ref().is_some_and(|it| it.is_due);
    let rows = releases.iter().map(|release| row(&f, release, &deliveries, &receipts)).collect();
    Ok(f.show(&ListPage {
        f: &f,
        tasks: deletions.len() + receipts.len() + suspended.len() + usize::from(is_due),
        suspended,
        agreement,
        deletions,
        receipts,
        is_consumer,
        may_create: may(Action::CreateRelease),
        older: releases.last().filter(|_| has_more).map(|last| last.record.index.0),
        rows,
    }))
}

fn row(
    f: &Frame,
    ReleaseTold { said, record }: &ReleaseTold,
    deliveries: &[Delivery],
    receipts_due: &[String],
) -> Row {
    Row {
        version: said.version.to_string(),
        name: said.name.to_string(),
        purpose: said.purpose.as_str(),
        count: said.count,
        created: f.time(said.created_at.unix_seconds()),
        status: match deliveries.iter().find(|it| it.release.id == record.id) {
            None => ("muted", "release-not-downloaded"),
            Some(_) if receipts_due.contains(&record.version) => ("warn", "receipt-due"),
            Some(Delivery { receipt: None, .. }) => ("info", "release-downloaded"),
            Some(_) => ("good", "receipt-signed"),
        },
    }
}
