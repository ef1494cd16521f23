//! Who had a case's content, and which other submissions have copies of it.

use askama::Template;
use attestry_api::{legal::matters::ExposureRow, problem::Problem};
use attestry_http::{App, AppState};
use attestry_service::clearance::duplicates::CaseDuplicate;
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Path, State},
    response::Response,
};
use uuid::Uuid;

use super::matter_id;
use crate::{frame::Frame, identity::session::to_sign_in, titles::SubmissionNames};

/// Both take several queries for each submission, so a larger case shows them on request.
pub(super) const UNASKED_MAX: usize = 25;

pub(super) struct Exposure {
    pub rows: Vec<ExposureRow>,
    pub duplicates: Vec<CaseDuplicate>,
    pub names: SubmissionNames,
}

impl Exposure {
    pub async fn of(
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        case: Uuid,
    ) -> Result<Self, Problem> {
        let rows = app.service.legal.case_exposure(key, case).await?;
        let duplicates = app.service.legal.duplicates_in_case(key, case).await?;
        let names = SubmissionNames::load(
            app,
            f,
            &Vec::from_iter(duplicates.iter().map(|it| it.submission)),
        )
        .await?;
        Ok(Self { rows, duplicates, names })
    }
}

#[derive(Template)]
#[template(path = "exposure.html")]
struct ExposurePage<'a> {
    f: &'a Frame,
    id: Uuid,
    exposure: Exposure,
}

/// `GET /cases/{id}/exposure`.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let id = matter_id(&id)?;
    Ok(f.show(&ExposurePage {
        f: &f,
        id,
        exposure: Exposure::of(&app, &f, &member.caller.key, id).await?,
    }))
}
