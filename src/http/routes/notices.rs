//! Takedown notices, sent by anybody, and the public register of cases.

use std::{collections::BTreeMap, net::SocketAddr, time::Duration};

use axum::{
    Extension, Json,
    body::Bytes,
    extract::{ConnectInfo, Query, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use chrono::{DateTime, SecondsFormat};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{cases::Before, statements::json_body};
use crate::{
    http::{App, AppState, open::FilesNotices, problem::Problem},
    service::cases::{Notice, PublicCase},
    store::recipients::RecipientState,
};

/// Most bytes of a notice.
pub const NOTICE_BYTES_MAX: usize = 64 << 10;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(send))
        .routes(routes!(register))
        .routes(routes!(register_csv))
}

/// A notice.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NoticeRequest {
    /// The ground, by its name in `takedown.toml`.
    pub ground: String,
    /// The fields of its form, by name.
    pub fields: BTreeMap<String, String>,
    /// SHA-256 hashes of the files that the notice is about, in hex, if you have copies.
    #[serde(default)]
    pub files: Vec<String>,
}

/// Confirmation that a notice was received.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct NoticeAnswer {
    /// The case.
    pub case: Uuid,
    /// The case link. Save it and keep it private: it cannot be recovered.
    pub link: String,
}

/// A state in the history of a case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseStateInfo {
    /// The state.
    pub state: String,
    /// When.
    pub at: String,
}

/// The public view of a case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct PublicCaseInfo {
    /// The case.
    pub id: Uuid,
    /// Position of the statement that opened it.
    pub opened_index: u64,
    /// Class of its ground.
    pub class: String,
    /// Its current state.
    pub state: String,
    /// Its state history.
    pub history: Vec<CaseStateInfo>,
    /// Submissions, or sets of files of one, that were erased.
    pub erased: u64,
    /// Releases with content that the case quarantined or erased. At most 50, and none if the law
    /// forbids disclosure.
    pub releases: Vec<AffectedRelease>,
    /// Number of recipients with a deletion request, by state: `due`, `sent`, `acknowledged`,
    /// `purge-confirmed`, `failed`, `escalated`.
    pub recipients: BTreeMap<String, u64>,
}

/// The public identifiers of a release.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AffectedRelease {
    /// Its program.
    pub program: String,
    /// Its version.
    pub version: String,
}

/// Recipients in each state, by its word.
pub(super) fn counted(recipients: Vec<(RecipientState, u64)>) -> BTreeMap<String, u64> {
    let word = |(state, count): (RecipientState, u64)| (state.as_str().to_owned(), count);
    recipients.into_iter().map(word).collect()
}

pub(super) fn time(seconds: i64) -> String {
    let time = DateTime::from_timestamp(seconds, 0).unwrap_or_default();
    time.to_rfc3339_opts(SecondsFormat::Secs, true)
}

impl From<PublicCase> for PublicCaseInfo {
    fn from(case: PublicCase) -> Self {
        let state = |(state, at): (attestry_proof::payload::case::CaseState, i64)| CaseStateInfo {
            state: state.as_str().to_owned(),
            at: time(at),
        };
        Self {
            id: case.id,
            opened_index: case.opened.0,
            class: case.class,
            state: case.state.as_str().to_owned(),
            history: case.history.into_iter().map(state).collect(),
            erased: case.erased,
            releases: case
                .releases
                .into_iter()
                .map(|(program, version)| AffectedRelease { program, version })
                .collect(),
            recipients: counted(case.recipients),
        }
    }
}

/// File a takedown notice or erasure request. No account is needed; the response includes a link
/// for following the case.
#[utoipa::path(
    post, path = "/api/v1/notices", operation_id = "send_notice", tag = "Takedown",
    request_body = NoticeRequest,
    responses(
        (status = 201, body = NoticeAnswer, description = "A case was opened"),
        (status = 400, body = Problem, description = "Unknown ground, or required fields are missing"),
        (status = 409, body = Problem, description = "An identical notice was already received"),
        (status = 413, body = Problem, description = "Larger than 64 KiB"),
        (status = 429, body = Problem, description = "Too many notices; see `Retry-After`"),
    )
)]
async fn send(
    State(app): App,
    _: FilesNotices,
    peer: Option<Extension<ConnectInfo<SocketAddr>>>,
    body: Bytes,
) -> Result<(StatusCode, Json<NoticeAnswer>), Problem> {
    let peer = peer.map(|Extension(ConnectInfo(address))| address.ip());
    app.notices.take(peer).map_err(too_many)?;
    if body.len() > NOTICE_BYTES_MAX {
        return Err(Problem::new(
            StatusCode::PAYLOAD_TOO_LARGE,
            "too-large",
            "Too large",
            "a notice can be at most 64 KiB; identify files by their SHA-256 hashes",
        ));
    }
    let NoticeRequest { ground, fields, files } = json_body(&body)?;
    let link_base = format!("{}/api/v1/notices/", app.base_url);
    let received = app.service.take_notice(&Notice { ground, fields, files }, &link_base).await?;
    Ok((StatusCode::CREATED, Json(NoticeAnswer { case: received.case, link: received.link })))
}

/// The refusal of whoever sends too much at once.
pub fn too_many(wait: Duration) -> Problem {
    // Rounded up: who comes back then is not refused again.
    let seconds = u16::try_from(wait.as_secs() + 1).unwrap_or(u16::MAX);
    let detail = format!("too many requests; try again in {seconds} seconds");
    let problem = Problem::new(
        StatusCode::TOO_MANY_REQUESTS,
        "too-many-requests",
        "Too many requests",
        detail,
    );
    problem.retry_after(seconds)
}

/// List all cases with their class, dates, state and counts. The claimant and the text of the
/// notice are never included.
#[utoipa::path(
    get, path = "/api/v1/register/cases", operation_id = "list_public_cases", tag = "Takedown", params(Before),
    responses((status = 200, body = Vec<PublicCaseInfo>, description = "At most 50, newest first"))
)]
async fn register(
    State(app): App,
    Query(page): Query<Before>,
    _: FilesNotices,
) -> Result<Json<Vec<PublicCaseInfo>>, Problem> {
    let cases = app.service.public_cases(page.index()).await?;
    Ok(Json(cases.into_iter().map(PublicCaseInfo::from).collect()))
}

/// List all cases as CSV.
#[utoipa::path(
    get, path = "/api/v1/register/cases.csv", operation_id = "list_public_cases_csv", tag = "Takedown",
    params(Before),
    responses((status = 200, body = String, content_type = "text/csv", description = "One row per case, at most 50, newest first"))
)]
async fn register_csv(
    State(app): App,
    Query(page): Query<Before>,
    _: FilesNotices,
) -> Result<Response, Problem> {
    let mut table = String::from(
        "case,class,received,state,since,erased,recipients,confirmed,opened_index,releases\r\n",
    );
    for case in app.service.public_cases(page.index()).await? {
        let when = |entry: Option<&(_, i64)>| entry.map_or_else(String::new, |(_, at)| time(*at));
        let (first, last) = (when(case.history.first()), when(case.history.last()));
        // Every value is a word, a number or a time of ours: nothing needs quotes.
        let (id, class, state, erased) = (case.id, &case.class, case.state, case.erased);
        let (opened, asked) = (case.opened, &case.recipients);
        let all: u64 = asked.iter().map(|(_, count)| count).sum();
        let confirmed = asked.iter().filter(|(state, _)| *state == RecipientState::PurgeConfirmed);
        let confirmed: u64 = confirmed.map(|(_, count)| count).sum();
        let releases =
            case.releases.iter().map(|(program, version)| format!("{program}/{version}"));
        let releases = releases.collect::<Vec<_>>().join(" ");
        table.push_str(&format!(
            "{id},{class},{first},{state},{last},{erased},{all},{confirmed},{opened},{releases}\r\n"
        ));
    }
    Ok(([(header::CONTENT_TYPE, "text/csv; charset=utf-8")], table).into_response())
}
