//! Links by which a release is taken along without further credentials.

use std::sync::Arc;

use attestry_api::{
    problem::Problem,
    releases::links::{LinkInfo, LinkRequest},
    server::format::time,
};
use attestry_service::releases::LINK_SECONDS;
use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::{HeaderValue, Method, StatusCode, header},
    response::{IntoResponse as _, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{After, private};
use crate::{
    App, AppState,
    auth::SignedBody,
    routes::{legal::notices::too_many, registration::statements::json_body},
};

pub use attestry_api::releases::links::DOWNLOADS;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(link)).routes(routes!(download))
}

/// Create a link that downloads this release without further credentials, for example on a machine
/// that has no key. The caller's access is checked each time it is used.
#[utoipa::path(
    post, path = "/api/v1/programs/{name}/releases/{version}/links", operation_id = "link_release", tag = "Releases",
    params(("name" = String, Path, description = "Program"), ("version" = String, Path, description = "Version")),
    request_body = LinkRequest,
    responses(
        (status = 201, body = LinkInfo, description = "The link"),
        (status = 400, body = Problem, description = "The validity period is out of range"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access, or has not accepted the agreement"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn link(
    State(app): App,
    Path((program, version)): Path<(String, String)>,
    body: SignedBody,
) -> Result<(StatusCode, Json<LinkInfo>), Problem> {
    let LinkRequest { seconds } = json_body(&body.bytes)?;
    let which = (program.as_str(), version.as_str());
    let made = app
        .service
        .releases
        .link_release(&body.key, which, seconds.unwrap_or(LINK_SECONDS))
        .await?;
    let link = format!("{}{DOWNLOADS}{}", app.base_url, made.secret);
    Ok((StatusCode::CREATED, Json(LinkInfo { link, expires_at: time(made.expires_at) })))
}

/// Download a release by link, as a tar archive that starts with the member list. Each use is
/// authorized again and logged as a download by the link's owner.
#[utoipa::path(
    get, path = "/api/v1/downloads/{secret}", operation_id = "download_by_link", tag = "Releases",
    params(("secret" = String, Path, description = "The secret at the end of the link"), After),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/x-tar", description = "The members that are still cleared, in ascending order, preceded by the full member \
             list unless `after` is given"),
        (status = 403, body = Problem, description = "The link's owner no longer has access"),
        (status = 404, body = Problem, description = "No such link"),
        (status = 410, body = Problem, description = "The link has expired"),
        (status = 429, body = Problem, description = "Rate limit exceeded; see `Retry-After`"),
    )
)]
async fn download(
    State(app): App,
    method: Method,
    Path(secret): Path<String>,
    Query(page): Query<After>,
) -> Result<Response, Problem> {
    let link = app.service.releases.open_link(&secret).await?;
    app.admit_download(link.holder).await.map_err(too_many)?;
    let body = if method == Method::HEAD {
        app.service.releases.check_link(link).await?;
        crate::unsent_body()
    } else {
        let download = app.service.releases.download_by_link(link, page.logged_after()).await?;
        Body::from_stream(Arc::clone(&app.service).send_release(page.narrow(download)))
    };
    // Members may be withdrawn meanwhile, so a position in bytes would lead elsewhere the next time.
    let no_ranges = [(header::ACCEPT_RANGES, HeaderValue::from_static("none"))];
    Ok((private("application/x-tar"), no_ranges, body).into_response())
}
