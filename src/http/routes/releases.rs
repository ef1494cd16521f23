//! Releases: made by administrators, taken along by consumers.

use std::{collections::BTreeSet, sync::Arc};

use attestry_proof::{payload::withdrawal::Purpose, release::Member};
use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use serde::{Deserialize, Deserializer, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{cases::Before, statements::json_body};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
        purpose::session_method,
    },
    service::releases::{Begun, NewRelease, ReleaseTold, Selection, SelectionError},
    store::ledger::KeyRecord,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(create, list))
        .routes(routes!(show))
        .routes(routes!(members))
        .routes(routes!(content))
}

/// A release to create.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReleaseRequest {
    /// Its version, unique within the program: `a-z 0-9 . -`.
    pub version: String,
    /// What members are cleared for: `training`, `evaluation`, `redistribution`.
    pub purpose: String,
    /// Its name, visible to everyone who reads the log. Defaults to the program's name.
    #[serde(default)]
    pub name: Option<String>,
    /// Filters that a cleared submission must all match, such as `occupation:13-20 file:pdf
    /// hours:8..40 attested:2026-01-01..`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub select: Option<String>,
    /// Only these submissions, if they are cleared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub submissions: Option<BTreeSet<Uuid>>,
}

impl ReleaseRequest {
    fn selection(&mut self) -> Result<Option<Selection>, SelectionError> {
        let selection: Selection = self.select.as_deref().unwrap_or_default().parse()?;
        let selection = match self.submissions.take() {
            Some(submissions) => selection.among(submissions),
            None => selection,
        };
        Ok((selection != Selection::default()).then_some(selection))
    }
}

/// A release.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ReleaseInfo {
    /// Its ID.
    pub id: Uuid,
    /// The program whose submissions it lists.
    pub program: String,
    /// Its name.
    pub name: String,
    /// Its version.
    pub version: String,
    /// What members are cleared for.
    pub purpose: String,
    /// Number of members.
    pub count: u64,
    /// Commitment over the members, hex.
    pub commitment: String,
    /// The log size at which its members were evaluated.
    pub judged_at: u64,
    /// When it was created.
    pub created_at: String,
    /// Position of its statement.
    pub index: u64,
    /// Leaf hash of its statement, hex.
    pub leaf: String,
    /// Leaf hash of the previous release for this program and purpose, hex.
    pub previous: Option<String>,
}

impl From<&ReleaseTold> for ReleaseInfo {
    fn from(ReleaseTold { record, said }: &ReleaseTold) -> Self {
        Self {
            id: record.id,
            program: said.program.to_string(),
            name: said.name.to_string(),
            version: said.version.to_string(),
            purpose: said.purpose.to_string(),
            count: said.count,
            commitment: said.commitment.to_string(),
            judged_at: said.judged_at,
            created_at: said.created_at.to_string(),
            index: record.index.0,
            leaf: record.leaf.to_hex(),
            previous: said.previous.map(|leaf| leaf.to_string()),
        }
    }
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
/// [`create_release`](crate::service::Service::create_release).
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
        service.create_release(&key, &program, new).await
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
    let releases = app.service.releases(&caller.key, &program, page.index()).await?;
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
    let release = app.service.release(&caller.key, &program, &version).await?;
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
    let release = app.service.release(&caller.key, &program, &version).await?;
    let service = Arc::clone(&app.service);
    let pages = futures_util::stream::try_unfold(None, move |after: Option<Uuid>| {
        let (service, release) = (Arc::clone(&service), release.clone());
        async move {
            let page = service.members_of_release(&release, after).await;
            let page = page.map_err(std::io::Error::other)?;
            let Some(last) = page.last().map(|member| member.submission) else { return Ok(None) };
            let lines: String = page.iter().map(Member::to_line).collect();
            Ok::<_, std::io::Error>(Some((Bytes::from(lines), Some(last))))
        }
    });
    Ok((private("application/jsonl"), Body::from_stream(pages)).into_response())
}

#[derive(Deserialize, IntoParams)]
pub(super) struct After {
    /// Resume an interrupted download after the member with this submission ID; empty to start from
    /// the beginning.
    #[serde(default, deserialize_with = "or_nothing")]
    pub after: Option<Uuid>,
    /// The next member, if it was partly downloaded.
    within: Option<Uuid>,
    /// How many of its files are complete, counted from the start of its lists.
    #[serde(default)]
    files: u64,
    /// How many bytes of the next file were downloaded.
    #[serde(default)]
    bytes: u64,
}

impl After {
    /// The member in which the download broke off.
    pub(super) fn begun(&self) -> Option<Begun> {
        let files = usize::try_from(self.files).unwrap_or(usize::MAX);
        self.within.map(|submission| Begun { submission, files, bytes: self.bytes })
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
    caller: Caller,
) -> Result<Response, Problem> {
    let (which, session) =
        ((program.as_str(), version.as_str()), session_method(caller.session.as_ref()));
    let download = app.service.download_release(&caller.key, which, page.after, session).await?;
    let download = download.going_on_in(page.begun());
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
