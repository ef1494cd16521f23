//! Flags on a submission, and bans on erased files.

use attestry_proof::hash::Hash;
use axum::{
    Json,
    extract::{Path, Query, State},
    http::StatusCode,
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{log::digest, statements::json_body, submissions::submission_id};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
        purpose::{PurposeQuery, session_method},
    },
    service::{
        authorize::Action,
        duplicates::CaseDuplicate,
        flags::{Obstacles, Raised},
    },
};

/// Most files in one question about bans.
pub(crate) const FILES_ASKED_MAX: usize = 500;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(flags)).routes(routes!(banned)).routes(routes!(lift))
}

/// The flags that block the clearance of a submission.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub(crate) struct FlagsInfo {
    /// The current flags, most serious first.
    pub flags: Vec<FlagInfo>,
    /// Flags of answers that the contractor has since replaced.
    pub corrected: Vec<String>,
    /// If the work was accepted but not cleared: the reasons of the rules that denied clearance.
    pub refused_by: Vec<String>,
}

/// An adverse answer, or content that duplicates another submission.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct FlagInfo {
    /// Its name, such as `agreement-restricts`.
    pub flag: String,
    /// What it means.
    pub meaning: String,
    /// Whether it blocks clearance under the default rules, and is not waived.
    pub blocks: bool,
    /// The legal officer's reason, if it is waived.
    pub waiver: Option<String>,
    /// The answers that raise it.
    pub answers: Vec<String>,
    /// Up to 20 of the files that it is about.
    pub paths: Vec<String>,
    /// Other submissions that contain or contained these files, if the caller may read them.
    pub others: Vec<Uuid>,
}

impl From<Obstacles> for FlagsInfo {
    fn from(Obstacles { raised, corrected, refused_by }: Obstacles) -> Self {
        let info = |it: Raised| FlagInfo {
            flag: it.flag.to_string(),
            meaning: it.flag.meaning().to_owned(),
            blocks: it.blocks(),
            waiver: it.waiver,
            answers: it.answers,
            paths: it.paths,
            others: Vec::from_iter(it.others),
        };
        let corrected = corrected.iter().map(ToString::to_string).collect();
        let refused_by = refused_by.into_iter().map(|(_id, says)| says).collect();
        Self { flags: raised.into_iter().map(info).collect(), corrected, refused_by }
    }
}

/// A submission outside a case that contains the same content. Erasure blocks its clearance until a
/// legal officer waives the flag.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct DuplicateInfo {
    /// The submission.
    pub submission: Uuid,
    /// Its program.
    pub program: String,
    /// The submission in the case that it shares files with.
    pub of: Uuid,
    /// How many files.
    pub files: usize,
    /// Whether it is cleared for any purpose now.
    pub cleared: bool,
}

impl From<CaseDuplicate> for DuplicateInfo {
    fn from(it: CaseDuplicate) -> Self {
        let CaseDuplicate { of, submission, program, files, is_cleared } = it;
        Self { submission, program, of, files, cleared: is_cleared }
    }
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
    Ok(Json(app.service.open_obstacles(&caller.key, id, &stated).await?.into()))
}

/// Files that a contractor is about to submit, at most 500.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BannedQuestion {
    /// SHA-256 of each file, hex.
    pub sha256: Vec<String>,
    /// SHA-256 hashes of common files, such as licenses. These are banned only if a case lists them
    /// explicitly.
    #[serde(default)]
    pub common: Vec<String>,
}

/// Files that would be rejected.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct BannedAnswer {
    /// SHA-256 of each, hex.
    pub banned: Vec<String>,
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
    app.service.writable_submission(&body.key, Action::Upload, id).await?;
    let BannedQuestion { sha256, common } = json_body(&body.bytes)?;
    if sha256.len() + common.len() > FILES_ASKED_MAX {
        return Err(Problem::malformed(format!("query at most {FILES_ASKED_MAX} files at a time")));
    }
    let asked = sha256.iter().map(|it| (it, false)).chain(common.iter().map(|it| (it, true)));
    let asked = asked.map(|(hex, is_common)| Ok((digest(hex)?, is_common)));
    let banned = app.service.banned_from(id, &asked.collect::<Result<Vec<_>, Problem>>()?).await?;
    Ok(Json(BannedAnswer { banned: banned.into_iter().map(Hash::to_hex).collect() }))
}

/// Why a ban is lifted.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LiftRequest {
    /// SHA-256 of the file, hex.
    pub sha256: String,
    /// One line of at most 120 characters; it is logged.
    pub reason: String,
}

/// A ban that was lifted.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct Lifted {
    /// SHA-256 of the file, hex.
    pub lifted: String,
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
    app.service.lift_ban(&body.key, sha256, (&reason, session)).await?;
    Ok((StatusCode::CREATED, Json(Lifted { lifted: sha256.to_hex() })))
}

/// Tells a contractor which file is banned, and what to do.
pub(crate) fn ban_message(path: &str, sha256: Hash) -> String {
    format!(
        "{path} was erased in a takedown and cannot be submitted again. Leave it out, or ask a legal officer to \
         lift the ban on SHA-256 {sha256}"
    )
}
