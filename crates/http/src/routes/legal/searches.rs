//! Finding submissions by what is sealed, for legal officers.

use attestry_api::{
    legal::searches::{ContentSearchAnswer, ContentSearchRequest, SearchAnswer, SearchRequest},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Query, State},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState, auth::SignedBody, purpose::PurposeQuery,
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(search)).routes(routes!(search_content))
}

/// Search submissions by keywords, file hash, excerpt, recipient, status or
/// submission date. An access record is logged for each result.
#[utoipa::path(
    post, path = "/api/v1/searches", operation_id = "search_sealed", tag = "Takedown",
    params(PurposeQuery), request_body = SearchRequest,
    responses(
        (status = 200, body = SearchAnswer, description = "The search results"),
        (status = 400, body = Problem, description = "No search criteria, or no purpose"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such case or program"),
    ),
    security(("request-token" = []))
)]
async fn search(
    State(app): App,
    Query(purpose): Query<PurposeQuery>,
    body: SignedBody,
) -> Result<Json<SearchAnswer>, Problem> {
    let stated = purpose.stated_in(body.session.as_ref())?;
    let mut request = json_body::<SearchRequest>(&body.bytes)?;
    let (is_held, looked_for) = (request.take_held(), request.looked_for()?);
    let criteria = (&looked_for, is_held);
    let searched = app.service.legal.search_sealed_among(&body.key, criteria, &stated).await?;
    Ok(Json(searched.into()))
}

/// Search as `POST /api/v1/searches` does, or by example, with snippets and a list of what could not
/// be read. Each snippet is logged as a view of its file.
#[utoipa::path(
    post, path = "/api/v1/searches/content", operation_id = "search_content", tag = "Takedown",
    params(PurposeQuery), request_body = ContentSearchRequest,
    responses(
        (status = 200, body = ContentSearchAnswer, description = "The search results"),
        (status = 400, body = Problem, description = "No search criteria, or no purpose"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such case or program"),
    ),
    security(("request-token" = []))
)]
async fn search_content(
    State(app): App,
    Query(purpose): Query<PurposeQuery>,
    body: SignedBody,
) -> Result<Json<ContentSearchAnswer>, Problem> {
    let stated = purpose.stated_in(body.session.as_ref())?;
    let mut request = json_body::<ContentSearchRequest>(&body.bytes)?;
    let (is_held, (looked_for, example)) = (request.search.take_held(), request.looked_for()?);
    let criteria = (&looked_for, is_held);
    let searched =
        app.service.legal.search_content_among(&body.key, criteria, example.as_ref(), &stated);
    Ok(Json(searched.await?.into()))
}
