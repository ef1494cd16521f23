//! The draft of a training-data summary, for a model or a release.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_export::summary::{Item, JSON, MARKDOWN, NOTES, PROOF, items, to_json, to_markdown};
use attestry_http::{App, AppState};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
    releases::totals::TotalsOf,
};
use axum::{
    Form,
    extract::{Query, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;

use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
};

#[derive(Template)]
#[template(path = "summary.html")]
struct SummaryPage<'a> {
    f: &'a Frame,
    asked: &'a Asked,
    is_unknown: bool,
    title: String,
    notes: &'a [&'a str],
    /// Each purpose with its items.
    datasets: Vec<(&'static str, Vec<Item>)>,
    files: [&'static str; 3],
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Asked {
    model: String,
    release: String,
    /// The file to download, in place of the page.
    file: String,
}

/// `GET /training-summary`: the form, or the draft for a release.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(asked): Query<Asked>,
) -> Result<Response, Problem> {
    answer(&app, &f, &Asked { release: asked.release, ..Asked::default() }).await
}

/// `POST /training-summary`. A model's name may be confidential, so it stays out of the address.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Form(asked): Form<Asked>,
) -> Result<Response, Problem> {
    answer(&app, &f, &asked).await
}

async fn answer(app: &AppState, f: &Frame, asked: &Asked) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::ReadReleases, Thing::Program(&key.program))?;
    let files = [MARKDOWN, JSON, PROOF];
    let page = SummaryPage {
        f,
        asked,
        is_unknown: false,
        title: String::new(),
        notes: &NOTES,
        datasets: Vec::new(),
        files,
    };
    let of = match (asked.model.trim(), asked.release.trim()) {
        ("", "") => return Ok(f.show(&page)),
        ("", version) => TotalsOf::Release(version),
        (model, _) => TotalsOf::Model(model),
    };
    let (totals, proof) = match app.service.audit.signed_totals(key, of).await {
        Err(ServiceError::NotFound { .. }) if matches!(of, TotalsOf::Model(_)) => {
            return Ok(f.show_as(
                StatusCode::NOT_FOUND,
                Kept::No,
                &SummaryPage { is_unknown: true, ..page },
            ));
        }
        signed => signed?,
    };
    let (media_type, bytes) = match asked.file.as_str() {
        MARKDOWN => ("text/markdown; charset=utf-8", to_markdown(&totals).into_bytes()),
        JSON => ("application/json", format!("{:#}\n", to_json(&totals)).into_bytes()),
        PROOF => ("application/cose-seq", proof),
        _ => {
            let datasets = totals
                .datasets
                .iter()
                .map(|it| (it.purpose.as_str(), items(&totals, it)))
                .collect();
            return Ok(f.show(&SummaryPage { title: totals.title(), datasets, ..page }));
        }
    };
    let disposition = format!("attachment; filename=\"{}\"", asked.file);
    let headers = [
        (header::CONTENT_TYPE, media_type),
        (header::CACHE_CONTROL, "private, no-store"),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
    ];
    Ok((headers, bytes).into_response())
}
