//! Flags on a submission, and bans on erased files.

use attestry_api::{
    clearance::flags::{BannedAnswer, BannedQuestion, FlagsInfo, LiftRequest, Lifted},
    problem::Problem,
};
use attestry_proof::hash::Hash;
use attestry_service::kernel::authorize::Action;
use axum::{
    Json,
    extract::{Path, Query, State},
    http::StatusCode,
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    purpose::{PurposeQuery, session_method},
    routes::{
        intake::submissions::submission_id, registration::statements::json_body,
        transparency::log::digest,
    },
};

#[doc(hidden)]
pub use attestry_api::clearance::flags::{FILES_ASKED_MAX, ban_message};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(flags)).routes(routes!(banned)).routes(routes!(lift))
}

/// List the adverse answers and duplicate content of a submission. A legal officer waives flags
/// with a statement: POST /api/v1/statements.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/flags", operation_id = "submission_flags", tag = "Submissions",
    params(("id" = Uuid, Path, description = "Submission"), PurposeQuery),
    responses(
        (status = 200, body = FlagsInfo, description = "The flags; viewing them is logged as an access"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not read its content"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn flags(
    State(app): App,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Json<FlagsInfo>, Problem> {
    let (id, stated) = (submission_id(&id)?, purpose.stated(&caller)?);
    Ok(Json(app.service.clearance.open_obstacles(&caller.key, id, &stated).await?.into()))
}

/// Check, before signing, which of these files were erased in a takedown and would be rejected.
#[utoipa::path(
    post, path = "/api/v1/submissions/{id}/files/banned", operation_id = "banned_files", tag = "Files",
    request_body = BannedQuestion,
    params(("id" = Uuid, Path, description = "Submission")),
    responses(
        (status = 200, body = BannedAnswer, description = "The files that are banned"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn banned(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<Json<BannedAnswer>, Problem> {
    let id = submission_id(&id)?;
    app.service.intake.writable_submission(&body.key, Action::Upload, id).await?;
    let BannedQuestion { sha256, common } = json_body(&body.bytes)?;
    if sha256.len() + common.len() > FILES_ASKED_MAX {
        return Err(Problem::malformed(format!("query at most {FILES_ASKED_MAX} files at a time")));
    }
    let asked = sha256.iter().map(|it| (it, false)).chain(common.iter().map(|it| (it, true)));
    let asked = asked.map(|(hex, is_common)| Ok((digest(hex)?, is_common)));
    let banned =
        app.service.intake.banned_from(id, &asked.collect::<Result<Vec<_>, Problem>>()?).await?;
    Ok(Json(BannedAnswer { banned: banned.into_iter().map(Hash::to_hex).collect() }))
}

/// Lift the ban on an erased file, so that it can be submitted again (legal officers).
#[utoipa::path(
    post, path = "/api/v1/lifted-bans", operation_id = "lift_ban", tag = "Takedown",
    request_body = LiftRequest,
    responses(
        (status = 201, body = Lifted, description = "The ban was lifted and the action logged"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer"),
        (status = 404, body = Problem, description = "No such ban, or it belongs to another program's case"),
    ),
    security(("request-token" = []))
)]
async fn lift(State(app): App, body: SignedBody) -> Result<(StatusCode, Json<Lifted>), Problem> {
    let LiftRequest { sha256, reason } = json_body(&body.bytes)?;
    let (sha256, session) = (digest(&sha256)?, session_method(body.session.as_ref()));
    app.service.legal.lift_ban(&body.key, sha256, (&reason, session)).await?;
    Ok((StatusCode::CREATED, Json(Lifted { lifted: sha256.to_hex() })))
}
