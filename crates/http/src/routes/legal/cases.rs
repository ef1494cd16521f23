//! Takedown cases, for the officers who handle them.

use attestry_api::legal::{cases::ListKept, matters::CaseListed};
use attestry_api::{
    legal::cases::{
        CaseInfo, CaseOpenedInfo, CaseShown, ContractorInfo, ListInfo, OpenCaseRequest,
    },
    problem::Problem,
};
use attestry_proof::{
    payload::{case::Means, fields::Date},
    size::LeafIndex,
};
use axum::{
    Json,
    extract::{Path, Query, State},
    http::StatusCode,
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(list, open))
        .routes(routes!(show))
        .routes(routes!(keep_list))
}

/// Pagination for a list of cases or legal holds.
#[derive(Deserialize, IntoParams)]
pub(in crate::routes) struct Before {
    /// Return only those created before this position.
    before: Option<u64>,
}

impl Before {
    pub(in crate::routes) fn index(&self) -> LeafIndex {
        LeafIndex(self.before.unwrap_or(u64::MAX))
    }
}

pub(in crate::routes) fn case_id(text: &str) -> Result<Uuid, Problem> {
    text.parse().map_err(|_| Problem::malformed("a case or legal hold ID must be a UUID"))
}

/// List the cases that the caller handles, newest first (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases", operation_id = "list_cases", tag = "Takedown", params(Before),
    responses(
        (status = 200, body = Vec<CaseListed>, description = "At most 50, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(page): Query<Before>,
    caller: Caller,
) -> Result<Json<Vec<CaseListed>>, Problem> {
    let cases = app.service.legal.cases(&caller.key, page.index()).await?;
    let mut listed = Vec::new();
    for record in &cases {
        listed.push(CaseListed {
            case: CaseInfo::from(record),
            claimant: app.service.legal.claimant_of(&caller.key, record).await?,
        });
    }
    Ok(Json(listed))
}

/// Open a case for a notice or order that arrived by e-mail, post or other means (legal officers).
#[utoipa::path(
    post, path = "/api/v1/cases", operation_id = "open_case", tag = "Takedown",
    request_body = OpenCaseRequest,
    responses(
        (status = 201, body = CaseOpenedInfo, description = "A case in the caller's program"),
        (status = 400, body = Problem, description = "Invalid ground, channel or date, or an empty notice"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn open(
    State(app): App,
    body: SignedBody,
) -> Result<(StatusCode, Json<CaseOpenedInfo>), Problem> {
    let OpenCaseRequest { ground, received, means, arrived_on } = json_body(&body.bytes)?;
    let known = |word: String| {
        Means::parse(&word).ok_or_else(|| {
            let words: Vec<&str> = Means::ALL.iter().map(|means| means.as_str()).collect();
            Problem::malformed(format!("the means must be one of: {}", words.join(", ")))
        })
    };
    let day = |text: String| {
        text.parse::<Date>().map_err(|error| Problem::malformed(format!("arrived_on: {error}")))
    };
    let came = (means.map(known).transpose()?, arrived_on.map(day).transpose()?);
    let case = app.service.legal.open_case_for(&body.key, &ground, &received, came).await?;
    Ok((StatusCode::CREATED, Json(CaseOpenedInfo { case })))
}

/// Get a case with its notice, affected content, history, deadlines and available steps (legal
/// officers). To take a step, register a statement: POST /api/v1/statements.
#[utoipa::path(
    get, path = "/api/v1/cases/{id}", operation_id = "show_case", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = CaseShown, description = "The case"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<CaseShown>, Problem> {
    let id = case_id(&id)?;
    let matter = app.service.legal.matter(&caller.key, id).await?;
    let duplicates = app.service.legal.duplicates_in_case(&caller.key, id).await?;
    let duplicate_submissions = duplicates.into_iter().map(Into::into).collect();
    let contractors = matter.contractors.iter();
    let contractors = contractors
        .map(|it| ContractorInfo { key: it.key.to_string(), identity: it.identity.as_str().into() })
        .collect();
    let period = |to: &&str| {
        let end = app.service.waiting_period(
            &matter.case,
            attestry_proof::payload::case::CaseState::parse(to)?,
            None,
        )?;
        Some(((*to).to_owned(), attestry_api::server::format::time(end.timestamp())))
    };
    Ok(Json(CaseShown {
        waiting_periods: matter.case.next.iter().filter_map(period).collect(),
        matter: matter.info(),
        related_files: lines_of(&matter.other_versions),
        details: matter.case.into(),
        duplicate_submissions,
        without_address: matter.without_address,
        contractors,
        paused_deadlines: matter.paused_deadlines,
    }))
}

fn lines_of(files: &[(Uuid, attestry_proof::hash::Hash)]) -> Vec<String> {
    files.iter().map(|(submission, file)| format!("{submission} {file}")).collect()
}

/// Upload the list of content that a case affects, for a step to refer to (legal officers): one
/// SUBMISSION or SUBMISSION SHA256 per line, sorted, each ending in a line feed.
///
/// The sources, extracts and versions of newly listed files are added. A line `-SUBMISSION SHA256` excludes one.
#[utoipa::path(
    put, path = "/api/v1/cases/{id}/list", operation_id = "keep_case_list", tag = "Takedown",
    request_body(content((String = "text/plain"), (Vec<u8> = "application/octet-stream"))),
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 201, body = ListKept, description = "The reference to the list, for use in a case step"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case or submission not found or not visible to the caller"),
        (status = 422, body = Problem, description = "Invalid list format, or a file that its submission does not have"),
    ),
    security(("request-token" = []))
)]
async fn keep_list(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<(StatusCode, Json<ListKept>), Problem> {
    let (named, added) = app
        .service
        .legal
        .keep_completed_list(&body.key, case_id(&id)?, body.bytes.to_vec())
        .await?;
    let list = ListInfo { count: named.count, sha256: named.sha256.0.to_hex() };
    Ok((StatusCode::CREATED, Json(ListKept { list, added: lines_of(&added) })))
}
