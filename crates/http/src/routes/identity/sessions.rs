//! Sessions: signing in with a key, looking at one's sessions, ending them.

use attestry_api::{
    identity::sessions::{ChallengeAnswer, ChallengeRequest, SessionAnswer, SessionInfo},
    problem::Problem,
};
use attestry_proof::key::Thumbprint;
use attestry_service::identity::sessions::{OpenedSession, SessionSecret};
use attestry_store::identity::sessions::SessionMethod;
use axum::{
    Json,
    extract::{Path, Query, Request, State},
    http::{HeaderName, HeaderValue, StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::keys::parse_thumbprint;
use crate::{
    App, AppState,
    auth::{BODY_BYTES_MAX, Caller, answer_challenge, read_body},
    open::SignsIn,
    routes::registration::statements::json_body,
    session::{SESSION_COOKIE, cookie, no_session_cookie, session_cookie},
};

/// Answers that hold secrets stay in nobody's cache.
const NO_STORE: (HeaderName, HeaderValue) =
    (header::CACHE_CONTROL, HeaderValue::from_static("no-store"));

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(challenge))
        .routes(routes!(begin, list))
        .routes(routes!(current, end_current))
        .routes(routes!(end))
}

/// Request a nonce for signing in.
#[utoipa::path(
    post, path = "/api/v1/sessions/challenges", tag = "Sessions", request_body = ChallengeRequest,
    responses(
        (status = 201, body = ChallengeAnswer, description = "A single-use nonce for this key, valid for two minutes"),
        (status = 400, body = Problem, description = "Invalid thumbprint"),
    )
)]
async fn challenge(State(app): App, _: SignsIn, request: Request) -> Result<Response, Problem> {
    let bytes = read_body(request.into_body(), BODY_BYTES_MAX).await?;
    let asked: ChallengeRequest = json_body(&bytes)?;
    let challenge =
        app.service.identity.issue_challenge(parse_thumbprint(&asked.thumbprint)?).await?;
    let answer = ChallengeAnswer { nonce: challenge.nonce, expires_at: challenge.expires_at };
    Ok((StatusCode::CREATED, [NO_STORE], Json(answer)).into_response())
}

/// Sign in. The token must be signed by an enrolled key and include a `nonce`.
#[utoipa::path(
    post, path = "/api/v1/sessions", tag = "Sessions",
    responses(
        (status = 201, body = SessionAnswer, description = "Signed in; the cookie `__Host-attestry` is the session"),
        (status = 401, body = Problem, description = "Invalid token or nonce"),
    ),
    security(("request-token" = []))
)]
async fn begin(State(app): App, _: SignsIn, request: Request) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let bytes = read_body(body, BODY_BYTES_MAX).await?;
    let key = answer_challenge(&app, &parts, &bytes).await?;
    let OpenedSession { secret, record } =
        app.service.identity.open_session(&key, SessionMethod::Key).await?;
    let headers = [NO_STORE, (header::SET_COOKIE, session_cookie(&secret)?)];
    Ok((StatusCode::CREATED, headers, Json(SessionAnswer::new(&record, &secret))).into_response())
}

#[derive(Deserialize, IntoParams)]
struct Whose {
    /// Thumbprint of another key, for callers who may end its sessions.
    key: Option<String>,
}

/// List active sessions: your own, or those of another key (administrators).
#[utoipa::path(
    get, path = "/api/v1/sessions", operation_id = "list_sessions", tag = "Sessions", params(Whose),
    responses(
        (status = 200, body = Vec<SessionInfo>, description = "Newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token or session"),
        (status = 403, body = Problem, description = "Neither the key's owner nor an administrator"),
    ),
    security(("request-token" = []), ("session" = []))
)]
async fn list(
    State(app): App,
    Query(whose): Query<Whose>,
    caller: Caller,
) -> Result<Json<Vec<SessionInfo>>, Problem> {
    let key: Thumbprint = match &whose.key {
        Some(text) => parse_thumbprint(text)?,
        None => caller.key.key.thumbprint(),
    };
    let sessions = app.service.identity.sessions_of(&caller.key, key).await?;
    Ok(Json(sessions.iter().map(SessionInfo::from).collect()))
}

/// Get the current session and its CSRF token.
#[utoipa::path(
    get, path = "/api/v1/sessions/current", operation_id = "current_session", tag = "Sessions",
    responses(
        (status = 200, body = SessionAnswer, description = "The session"),
        (status = 401, body = Problem, description = "No session"),
        (status = 404, body = Problem, description = "The request uses a token instead of a session"),
    ),
    security(("session" = []))
)]
async fn current(State(app): App, request: Request) -> Result<Response, Problem> {
    let (parts, _) = request.into_parts();
    let caller = Caller::of(&app, &parts).await?;
    let record = caller.session.ok_or_else(no_session)?;
    let secret = cookie(&parts.headers, SESSION_COOKIE).and_then(SessionSecret::parse);
    let answer = SessionAnswer::new(&record, &secret.ok_or_else(no_session)?);
    Ok(([NO_STORE], Json(answer)).into_response())
}

/// Sign out.
#[utoipa::path(
    delete, path = "/api/v1/sessions/current", operation_id = "end_current_session", tag = "Sessions",
    responses(
        (status = 204, description = "The session was ended and its cookie cleared"),
        (status = 401, body = Problem, description = "No session"),
        (status = 403, body = Problem, description = "CSRF token missing or wrong"),
        (status = 404, body = Problem, description = "The request uses a token instead of a session"),
    ),
    security(("session" = []))
)]
async fn end_current(State(app): App, caller: Caller) -> Result<Response, Problem> {
    let session = caller.session.ok_or_else(no_session)?;
    app.service.identity.end_session(&caller.key, session.id).await?;
    let headers = [NO_STORE, (header::SET_COOKIE, no_session_cookie()?)];
    Ok((StatusCode::NO_CONTENT, headers).into_response())
}

fn no_session() -> Problem {
    Problem::not_found("this request is authenticated by a token, so it has no session")
}

/// End your own session, or any session (administrators).
#[utoipa::path(
    delete, path = "/api/v1/sessions/{id}", operation_id = "end_session", tag = "Sessions",
    params(("id" = Uuid, Path, description = "Session ID")),
    responses(
        (status = 204, description = "The session was ended"),
        (status = 401, body = Problem, description = "Missing or invalid token or session"),
        (status = 403, body = Problem, description = "Neither the session's owner nor an administrator, or wrong CSRF token"),
        (status = 404, body = Problem, description = "No such session, or it has expired"),
    ),
    security(("request-token" = []), ("session" = []))
)]
async fn end(State(app): App, Path(id): Path<Uuid>, caller: Caller) -> Result<StatusCode, Problem> {
    app.service.identity.end_session(&caller.key, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
