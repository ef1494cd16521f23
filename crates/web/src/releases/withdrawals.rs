//! What was taken back from releases, newest first: the feed of the API for people. A script adds what is
//! published while the page is open.

use std::collections::{BTreeMap, HashSet};

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::{
    payload::{recall::Disposition, withdrawal::Purpose},
    size::LeafIndex,
};
use attestry_service::releases::{
    restriction::Restriction,
    withdrawals::{Disposed, Withdrawal},
};
use axum::{
    extract::{Query, State},
    response::Response,
};

use crate::{
    frame::Frame, identity::session::to_sign_in, titles::SubmissionNames,
    transparency::log::Before, words::Time,
};

#[derive(Template)]
#[template(path = "withdrawals.html")]
struct WithdrawalsPage<'a> {
    f: &'a Frame,
    url: &'a str,
    rows: Vec<Row>,
    /// With every word that one can have: what the script copies.
    blank: Row,
    /// From which position the script asks; none on pages of older ones.
    from: Option<u64>,
    older: Option<u64>,
}

/// That a submission may not be used any more as it was released.
struct Row {
    submission: String,
    name: String,
    /// Suspended or recalled; both in the row that the script copies.
    dispositions: Vec<&'static str>,
    /// What it may still be used for.
    purposes: Vec<&'static str>,
    at: Time,
    /// Position of the word that says so.
    index: String,
    versions: Vec<String>,
}

/// `GET /withdrawals`.
pub(super) async fn list(
    State(app): App,
    f: Frame,
    Query(page): Query<Before>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let end = app.service.log().head().size.0;
    let before = LeafIndex(page.before.unwrap_or(end));
    let (found, older) = app.service.releases.newest_dispositions(key, before).await?;
    let found = in_force(&app, found).await?;
    let ids = Vec::from_iter(found.iter().map(|(it, _)| it.said.subject.0));
    let names = SubmissionNames::load(&app, &f, &ids).await?;
    Ok(f.show(&WithdrawalsPage {
        f: &f,
        url: &app.base_url,
        rows: found.iter().map(|it| row(&f, &names, it)).collect(),
        blank: blank(&f),
        from: page.before.is_none().then_some(end),
        older: older.map(|index| index.0),
    }))
}

/// The entries that still apply, once for each submission and release. `found` is sorted newest first.
pub(super) async fn in_force(
    app: &AppState,
    found: Vec<Disposed>,
) -> Result<Vec<(Withdrawal, Restriction)>, Problem> {
    let (mut seen, mut entries) = (HashSet::new(), Vec::new());
    for (Withdrawal { index, said, releases }, disposition) in found {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for release in releases {
            if seen.insert((said.subject.0, release.id))
                && let Some(now) =
                    app.service.releases.restriction(said.subject.0, &release).await?
                && [disposition.into(), Restriction::Superseded].contains(&now)
            {
                groups.entry(now).or_default().push(release);
            }
        }
        for (now, releases) in groups {
            entries.push((Withdrawal { index, said: said.clone(), releases }, now));
        }
    }
    Ok(entries)
}

fn row(
    f: &Frame,
    names: &SubmissionNames,
    (Withdrawal { index, said, releases }, disposition): &(Withdrawal, Restriction),
) -> Row {
    Row {
        submission: said.subject.to_string(),
        name: names.of(said.subject.0),
        dispositions: vec![disposition.as_str()],
        purposes: said.purposes.iter().map(|purpose| purpose.as_str()).collect(),
        at: f.time(said.effective_at.unix_seconds()),
        index: index.0.to_string(),
        versions: releases.iter().map(|release| release.version.clone()).collect(),
    }
}

fn blank(f: &Frame) -> Row {
    Row {
        submission: String::new(),
        name: f.say("lineage-submission"),
        dispositions: vec![Disposition::Suspended.as_str(), Disposition::Recalled.as_str()],
        purposes: Purpose::ALL.iter().map(|purpose| purpose.as_str()).collect(),
        at: f.time(0),
        index: "#".to_owned(),
        versions: vec![String::new()],
    }
}
