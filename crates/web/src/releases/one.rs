//! One release: what it holds, how to take it along and check it, what was taken back since, and what was
//! done with it.

use std::collections::HashSet;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::size::LeafIndex;
use attestry_service::{
    kernel::authorize::{Action, Thing},
    releases::{
        ReleaseTold,
        restriction::Restriction,
        withdrawals::{Disposed, Withdrawal},
        zip::fits_zip,
    },
};
use attestry_store::{ledger::KeyRecord, releases::ReleaseRecord};
use axum::{
    extract::{Path, Query, State},
    response::Response,
};
use serde::Deserialize;
use uuid::Uuid;

use super::{
    agreement,
    contents::{CARD_MAX, Card, Contents},
    used,
};
use crate::{
    frame::Frame, identity::session::to_sign_in, intake::submission::size, titles::SubmissionNames,
    words::Time,
};

/// Withdrawals after which a page is full.
const WITHDRAWALS: usize = 50;
/// Most pages of the feed that are looked at for one page.
const FEED_PAGES_MAX: usize = 2;

#[derive(Template)]
#[template(path = "release.html")]
struct ReleasePage<'a> {
    f: &'a Frame,
    url: &'a str,
    id: Uuid,
    program: &'a str,
    version: String,
    name: String,
    purpose: &'static str,
    count: u64,
    /// Number of files, and their size; `None` where there are too many to count.
    files: Option<(u64, String)>,
    created: Time,
    judged_at: u64,
    index: u64,
    commitment: String,
    /// Whether the reader takes releases along, and whether they have to accept the agreement first.
    may_download: bool,
    is_due: bool,
    may_state: bool,
    fits_zip: bool,
    /// Whether a restore lost it.
    is_lost: bool,
    /// Log index of the reader's receipt.
    receipt: Option<u64>,
    contents: Contents,
    card: Option<Card>,
    offers_card: bool,
    taken_back: Vec<TakenBack>,
    /// Where the log has to be looked at for more.
    further: Option<u64>,
    /// Whether all of the log since the release was looked at.
    is_whole: bool,
    runs: Vec<used::Run>,
}

/// That a submission of the release may not be used any more as it was released.
struct TakenBack {
    submission: String,
    name: String,
    disposition: &'static str,
    at: Time,
    index: u64,
}

#[derive(Deserialize)]
pub(super) struct From {
    /// Look for what was taken back from this position on.
    from: Option<u64>,
    /// List the members after this one.
    after: Option<Uuid>,
    /// Show the card of a large release.
    #[serde(default)]
    card: bool,
}

/// `GET /releases/{version}`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Path(version): Path<String>,
    Query(page): Query<From>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let program = &key.program;
    let release = app.service.releases.release(key, program, &version).await?;
    let ReleaseTold { record, said } = &release;
    let may = |action| app.service.authorize(Some(key), action, Thing::Program(program)).is_ok();
    let from = LeafIndex(page.from.unwrap_or(record.index.0));
    let (found, further) = taken_back(&app, key, record, from).await?;
    // Only a submission's newest status says what to do with it; that may be past this page, or clear it again.
    let (mut seen, mut taken_back) = (HashSet::new(), Vec::new());
    for (it, _) in found.into_iter().rev().filter(|(it, _)| seen.insert(it.said.subject.0)) {
        let now = app.service.releases.restriction(it.said.subject.0, record).await?;
        taken_back.extend(now.map(|now| (it, now)));
    }
    let ids: Vec<Uuid> = taken_back.iter().map(|(it, _)| it.said.subject.0).collect();
    let names = SubmissionNames::load(&app, &f, &ids).await?;
    let is_lost = app.service.releases.is_lost(record.id).await?;
    let files = app.service.releases.size_of_release(&release).await?.filter(|_| !is_lost);
    let deliveries = app.service.releases.deliveries(key).await?;
    let delivery = deliveries.iter().find(|it| it.release.id == record.id);
    Ok(f.show(&ReleasePage {
        f: &f,
        url: &app.base_url,
        id: record.id,
        program,
        version: said.version.to_string(),
        name: said.name.to_string(),
        purpose: said.purpose.as_str(),
        count: said.count,
        files: files.map(|(files, bytes)| (files, size(bytes))),
        created: f.time(said.created_at.unix_seconds()),
        judged_at: said.judged_at,
        index: record.index.0,
        commitment: said.commitment.to_string(),
        is_lost,
        may_download: may(Action::DownloadRelease) && !is_lost,
        is_due: agreement::told(&app, key).await?.is_some_and(|told| told.is_due),
        may_state: may(Action::StateUse),
        fits_zip: files.is_some_and(|(files, _)| fits_zip(said.count, files)),
        receipt: delivery.and_then(|it| it.receipt).map(|index| index.0),
        contents: Contents::load(&app, &f, &release, page.after).await?,
        card: Card::load(&app, &release, page.card).await?,
        offers_card: said.count <= u64::from(CARD_MAX),
        taken_back: taken_back.iter().map(|it| row(&f, &names, it)).collect(),
        is_whole: page.from.is_none() && further.is_none(),
        further: further.map(|index| index.0),
        runs: used::runs_of(&app, &f, key, record).await?,
    }))
}

/// What was taken back from a release by words at `from` or later, and where to go on if there may be more.
async fn taken_back(
    app: &AppState,
    key: &KeyRecord,
    release: &ReleaseRecord,
    mut from: LeafIndex,
) -> Result<(Vec<Disposed>, Option<LeafIndex>), Problem> {
    let (end, mut found) = (app.service.log().head().size.0, Vec::new());
    for _ in 0..FEED_PAGES_MAX {
        let (page, next) = app.service.releases.dispositions(key, from).await?;
        let is_of = |(it, _): &Disposed| it.releases.iter().any(|known| known.id == release.id);
        found.extend(page.into_iter().filter(is_of));
        from = next;
        if from.0 >= end {
            return Ok((found, None));
        }
        if found.len() >= WITHDRAWALS {
            break;
        }
    }
    Ok((found, Some(from)))
}

fn row(
    f: &Frame,
    names: &SubmissionNames,
    (Withdrawal { index, said, .. }, disposition): &(Withdrawal, Restriction),
) -> TakenBack {
    TakenBack {
        submission: said.subject.to_string(),
        name: names.of(said.subject.0),
        disposition: disposition.as_str(),
        at: f.time(said.effective_at.unix_seconds()),
        index: index.0,
    }
}
