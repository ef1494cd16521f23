//! Takedown notices, sent by anybody, and the public register of cases.

use std::{net::SocketAddr, time::Duration};

use attestry_api::{
    legal::notices::{NoticeAnswer, NoticeRequest, PublicCaseInfo},
    problem::Problem,
    server::format::time,
};
use attestry_service::legal::cases::Notice;
use attestry_store::legal::recipients::RecipientState;
use axum::{
    Extension, Json,
    body::Bytes,
    extract::{ConnectInfo, Query, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::cases::Before;
use crate::{App, AppState, open::FilesNotices, routes::registration::statements::json_body};

/// Most bytes of a notice.
pub const NOTICE_BYTES_MAX: usize = 64 << 10;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(send))
        .routes(routes!(register))
        .routes(routes!(register_csv))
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
    app.admit_notice(peer).await.map_err(too_many)?;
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
    let received =
        app.service.legal.take_notice(&Notice { ground, fields, files }, &link_base).await?;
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
    let cases = app.service.legal.public_cases(page.index()).await?;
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
    for case in app.service.legal.public_cases(page.index()).await? {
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
