//! Releases: made by administrators, taken along by consumers.

pub mod agreements;
pub mod links;
pub mod uses;
pub mod withdrawals;

use std::sync::Arc;

use attestry_api::{
    problem::Problem,
    releases::{AGAIN_MAX, ReleaseInfo, ReleaseRequest},
};
use attestry_proof::{payload::withdrawal::Purpose, release::Member};
use attestry_service::releases::restriction::Restriction;
use attestry_service::releases::{Begun, Download, NewRelease, ReleaseTold};
use attestry_store::ledger::KeyRecord;
use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::{HeaderValue, Method, StatusCode, header},
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use serde::{Deserialize, Deserializer};
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{legal::cases::Before, registration::statements::json_body};
use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    purpose::session_method,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(create, list))
        .routes(routes!(show))
        .routes(routes!(members))
        .routes(routes!(suspended))
        .routes(routes!(content))
}

/// Create a release of all or some of the submissions that are cleared for a purpose
/// (administrators). Idempotent: repeating a version returns the existing release.
#[utoipa::path(
    post, path = "/api/v1/programs/{name}/releases", operation_id = "create_release", tag = "Releases",
    params(("name" = String, Path, description = "Program")), request_body = ReleaseRequest,
    responses(
        (status = 201, body = ReleaseInfo, description = "Created"),
        (status = 200, body = ReleaseInfo, description = "Already exists"),
        (status = 400, body = Problem, description = "Invalid purpose, selection or name"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
        (status = 409, body = Problem, description = "Nothing to release, or the version exists with a different purpose or selection"),
    ),
    security(("request-token" = []))
)]
async fn create(
    State(app): App,
    Path(program): Path<String>,
    body: SignedBody,
) -> Result<(StatusCode, Json<ReleaseInfo>), Problem> {
    let request: ReleaseRequest = json_body(&body.bytes)?;
    let (release, is_new) = make(&app, body.key, program, request).await?;
    let status = if is_new { StatusCode::CREATED } else { StatusCode::OK };
    Ok((status, Json(ReleaseInfo::from(&release))))
}

/// Makes a release as it is asked for; answers whether it is a new one.
///
/// # Errors
/// A problem with status 400 for words that mean nothing, and those of
/// [`create_release`](attestry_service::Service::create_release).
pub async fn make(
    app: &AppState,
    key: Arc<KeyRecord>,
    program: String,
    mut request: ReleaseRequest,
) -> Result<(ReleaseTold, bool), Problem> {
    let purpose = Purpose::parse(&request.purpose).ok_or_else(|| {
        Problem::malformed("the purpose must be one of: training, evaluation, redistribution")
    })?;
    let selection = request.selection().map_err(|error| Problem::malformed(error.to_string()))?;
    let service = Arc::clone(&app.service);
    // On its own: a large one takes longer than a request may, and whoever asks again is shown it.
    let made = tokio::spawn(async move {
        let new = NewRelease {
            version: &request.version,
            purpose,
            name: request.name.as_deref(),
            selection: selection.as_ref(),
        };
        service.releases.create_release(&key, &program, new).await
    });
    let failed = |_| {
        let (status, detail) =
            (StatusCode::INTERNAL_SERVER_ERROR, "the release could not be created");
        Problem::new(status, "internal", "Internal error", detail)
    };
    Ok(made.await.map_err(failed)??)
}

/// List the releases of a program.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/releases", operation_id = "list_releases", tag = "Releases",
    params(("name" = String, Path, description = "Program"), Before),
    responses(
        (status = 200, body = Vec<ReleaseInfo>, description = "At most 200, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Path(program): Path<String>,
    Query(page): Query<Before>,
    caller: Caller,
) -> Result<Json<Vec<ReleaseInfo>>, Problem> {
    let releases = app.service.releases.releases(&caller.key, &program, page.index()).await?;
    Ok(Json(releases.iter().map(ReleaseInfo::from).collect()))
}

/// Get a release.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/releases/{version}", operation_id = "show_release", tag = "Releases",
    params(("name" = String, Path, description = "Program"), ("version" = String, Path, description = "Version")),
    responses(
        (status = 200, body = ReleaseInfo, description = "The release"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path((program, version)): Path<(String, String)>,
    caller: Caller,
) -> Result<Json<ReleaseInfo>, Problem> {
    let release = app.service.releases.release(&caller.key, &program, &version).await?;
    Ok(Json(ReleaseInfo::from(&release)))
}

/// List the members of a release as JSON Lines: the data that its commitment covers.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/releases/{version}/members", operation_id = "release_members", tag = "Releases",
    params(("name" = String, Path, description = "Program"), ("version" = String, Path, description = "Version")),
    responses(
        (status = 200, body = String, content_type = "application/jsonl", description = "In ascending order of submission ID"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn members(
    State(app): App,
    Path((program, version)): Path<(String, String)>,
    caller: Caller,
) -> Result<Response, Problem> {
    let release = app.service.releases.release(&caller.key, &program, &version).await?;
    // A refusal cannot follow the start of the response.
    app.service.releases.members_of_release(&release, Some(Uuid::max())).await?;
    let service = Arc::clone(&app.service);
    let pages = futures_util::stream::try_unfold(None, move |after: Option<Uuid>| {
        let (service, release) = (Arc::clone(&service), release.clone());
        async move {
            let page = service.releases.members_of_release(&release, after).await;
            let page = page.map_err(std::io::Error::other)?;
            let Some(last) = page.last().map(|member| member.submission) else { return Ok(None) };
            let lines: String = page.iter().map(Member::to_line).collect();
            Ok::<_, std::io::Error>(Some((Bytes::from(lines), Some(last))))
        }
    });
    Ok((private("application/jsonl"), Body::from_stream(pages)).into_response())
}

#[derive(Deserialize, IntoParams)]
struct Page {
    /// The last submission ID of the previous page.
    after: Option<Uuid>,
}

/// List the members of a release whose copies must be preserved and not used. They include
/// superseded versions that may not be deleted yet, which the log does not show.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/releases/{version}/suspended", operation_id = "suspended_members", tag = "Releases",
    params(("name" = String, Path, description = "Program"), ("version" = String, Path, description = "Version"), Page, Instead),
    responses(
        (status = 200, body = Vec<String>, description = "A page of submission IDs in ascending order; empty after the last"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn suspended(
    State(app): App,
    Path((program, version)): Path<(String, String)>,
    Query(page): Query<Page>,
    Query(instead): Query<Instead>,
    caller: Caller,
) -> Result<Json<Vec<Uuid>>, Problem> {
    let release = app.service.releases.release(&caller.key, &program, &version).await?;
    let restriction =
        if instead.superseded { Restriction::Superseded } else { Restriction::Suspended };
    Ok(Json(app.service.releases.restricted_members(&release, restriction, page.after).await?))
}

#[derive(Deserialize, IntoParams)]
struct Instead {
    /// List the superseded members instead, whose copies must be deleted.
    #[serde(default)]
    superseded: bool,
}

#[derive(Deserialize, IntoParams)]
pub(super) struct After {
    /// Resume an interrupted download after the member with this submission ID; empty to start from
    /// the beginning.
    #[serde(default, deserialize_with = "or_nothing")]
    after: Option<Uuid>,
    /// The next member, if it was partly downloaded.
    within: Option<Uuid>,
    /// How many of its files are complete, counted from the start of its lists.
    #[serde(default)]
    files: u64,
    /// How many bytes of the next file were downloaded.
    #[serde(default)]
    bytes: u64,
    /// Members up to `after` to send again, to repair a copy: at most 150 submission IDs, separated
    /// by commas.
    #[serde(default, deserialize_with = "submission_ids")]
    #[param(value_type = Option<String>)]
    again: Vec<Uuid>,
    /// Also send the newest status and attestations of members up to `after` that were amended since the release, in `restated/`.
    #[serde(default)]
    restated: bool,
}

impl After {
    /// The member after which the download is logged as beginning.
    pub(super) fn logged_after(&self) -> Option<Uuid> {
        self.after.filter(|_| self.again.is_empty())
    }

    /// Leaves out of a download what the client has.
    pub(super) fn narrow(self, download: Download) -> Download {
        let files = usize::try_from(self.files).unwrap_or(usize::MAX);
        let begun = self.within.map(|submission| Begun { submission, files, bytes: self.bytes });
        download.with_restated(self.restated).going_on_in(begun).repairing(self.again, self.after)
    }
}

fn submission_ids<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Uuid>, D::Error> {
    let text = String::deserialize(deserializer)?;
    let ids = text.split_terminator(',').map(Uuid::try_parse).collect::<Result<Vec<_>, _>>();
    match ids.map_err(serde::de::Error::custom)? {
        ids if ids.len() <= AGAIN_MAX => Ok(ids),
        _ => Err(serde::de::Error::custom(format_args!("list at most {AGAIN_MAX} members"))),
    }
}

#[derive(Deserialize, IntoParams)]
struct Listed {
    /// Start with the full member list, for use with standard tools such as a browser and `tar`.
    #[serde(default)]
    listed: bool,
}

/// Scripts that have no member yet send no id.
fn or_nothing<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Uuid>, D::Error> {
    let text = String::deserialize(deserializer)?;
    let id = (!text.is_empty()).then(|| Uuid::try_parse(&text)).transpose();
    id.map_err(serde::de::Error::custom)
}

/// Download the files of a release and their proofs as a tar archive. Every download is logged
/// first.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/releases/{version}/content", operation_id = "release_content", tag = "Releases",
    params(("name" = String, Path, description = "Program"), ("version" = String, Path, description = "Version"), After, Listed),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/x-tar", description = "The members that are still cleared, in ascending order"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn content(
    State(app): App,
    Path((program, version)): Path<(String, String)>,
    Query(page): Query<After>,
    Query(Listed { listed }): Query<Listed>,
    method: Method,
    caller: Caller,
) -> Result<Response, Problem> {
    if method == Method::HEAD {
        app.service.releases.downloadable(&caller.key, &program, &version).await?;
        return Ok((private("application/x-tar"), crate::unsent_body()).into_response());
    }
    let (which, session) =
        ((program.as_str(), version.as_str()), session_method(caller.session.as_ref()));
    let download = app
        .service
        .releases
        .download_release(&caller.key, which, page.logged_after(), session)
        .await?;
    let download = page.narrow(download);
    let download = if listed { download.for_plain_tools() } else { download };
    let archive = Arc::clone(&app.service).send_release(download);
    Ok((private("application/x-tar"), Body::from_stream(archive)).into_response())
}

pub(super) fn private(content_type: &'static str) -> [(header::HeaderName, HeaderValue); 2] {
    [
        (header::CONTENT_TYPE, HeaderValue::from_static(content_type)),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
    ]
}
