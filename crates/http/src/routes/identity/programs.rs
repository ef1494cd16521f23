//! Programs: their terms, their members, and the work that waits in them.

use attestry_api::{
    identity::{
        keys::KeyInfo,
        programs::{MemberInfo, OpenRequest, OriginalsSetting, ProgramInfo},
    },
    intake::submissions::SubmissionShown,
    problem::Problem,
};
use attestry_policy::words::ResidualRisk;
use attestry_proof::size::LeafIndex;
use attestry_service::identity::programs::{NewProgram, ProgramProfile};
use attestry_store::identity::people::WorkFilter;
use axum::{
    Json,
    extract::{Path, Query, State},
    http::StatusCode,
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::keys::parse_thumbprint;
use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::{intake::submissions::shown, registration::statements::json_body},
};

/// Programs in one answer.
const PROGRAMS_MAX: u32 = 200;
/// Members in one answer.
const MEMBERS_MAX: u32 = 200;
/// Submissions in one answer.
const WORK_MAX: u32 = 200;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(open, list))
        .routes(routes!(originals, set_originals))
        .routes(routes!(members))
        .routes(routes!(forget))
        .routes(routes!(work))
}

/// Create a program (administrators of the operations program).
#[utoipa::path(
    post, path = "/api/v1/programs", operation_id = "open_program", tag = "Programs", request_body = OpenRequest,
    responses(
        (status = 201, body = ProgramInfo, description = "Created"),
        (status = 400, body = Problem, description = "The name is taken, or no rule supports the terms"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the operations program"),
    ),
    security(("request-token" = []))
)]
async fn open(
    State(app): App,
    body: SignedBody,
) -> Result<(StatusCode, Json<ProgramInfo>), Problem> {
    let request: OpenRequest = json_body(&body.bytes)?;
    let allowed_risk = ResidualRisk::parse(&request.allowed_risk).ok_or_else(|| {
        Problem::malformed("allowed_risk must be one of: none-known, low, medium, high")
    })?;
    let profile = ProgramProfile {
        title: request.title.unwrap_or_default(),
        client: request.client.unwrap_or_default(),
    };
    let said = profile != ProgramProfile::default();
    let new = NewProgram {
        name: &request.name,
        clearance_policy: &request.clearance_policy,
        allowed_risk,
        retention_days: request.retention_days,
        profile: said.then_some(&profile),
    };
    let program = app.service.identity.open_program(&body.key, new).await?;
    Ok((StatusCode::CREATED, Json(ProgramInfo::new(program, said.then_some(profile)))))
}

#[derive(Deserialize, IntoParams)]
struct After {
    /// Continue after the program with this name.
    #[serde(default)]
    after: String,
}

/// List the programs that the caller may see.
#[utoipa::path(
    get, path = "/api/v1/programs", operation_id = "list_programs", tag = "Programs", params(After),
    responses(
        (status = 200, body = Vec<ProgramInfo>, description = "Ordered by name"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(page): Query<After>,
    caller: Caller,
) -> Result<Json<Vec<ProgramInfo>>, Problem> {
    let programs = app.service.identity.programs(&caller.key, &page.after, PROGRAMS_MAX).await?;
    let programs = programs.into_iter().map(|(record, profile)| ProgramInfo::new(record, profile));
    Ok(Json(programs.collect()))
}

/// Show whether a program allows uploading original files (its members).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/originals", operation_id = "show_originals_setting", tag = "Programs",
    params(("name" = String, Path, description = "Program")),
    responses(
        (status = 200, body = OriginalsSetting, description = "The setting"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a member of the program"),
        (status = 404, body = Problem, description = "Program not found"),
    ),
    security(("request-token" = []))
)]
async fn originals(
    State(app): App,
    Path(name): Path<String>,
    caller: Caller,
) -> Result<Json<OriginalsSetting>, Problem> {
    let allowed = app.service.identity.originals_setting(&caller.key, &name).await?;
    Ok(Json(OriginalsSetting { allowed }))
}

/// Allow or forbid uploading original files, portal drafts included (administrators).
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/originals", operation_id = "set_originals_setting", tag = "Programs",
    params(("name" = String, Path, description = "Program")), request_body = OriginalsSetting,
    responses(
        (status = 200, body = OriginalsSetting, description = "The new setting"),
        (status = 400, body = Problem, description = "The request is malformed"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
        (status = 404, body = Problem, description = "Program not found"),
    ),
    security(("request-token" = []))
)]
async fn set_originals(
    State(app): App,
    Path(name): Path<String>,
    body: SignedBody,
) -> Result<Json<OriginalsSetting>, Problem> {
    let setting: OriginalsSetting = json_body(&body.bytes)?;
    app.service.identity.set_allows_originals(&body.key, &name, setting.allowed).await?;
    Ok(Json(setting))
}

#[derive(Deserialize, IntoParams)]
struct From {
    /// Continue with keys enrolled at this position or later.
    #[serde(default)]
    from: u64,
}

/// List the members of a program (administrators, legal officers).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/members", tag = "Programs",
    params(("name" = String, Path, description = "Program"), From),
    responses(
        (status = 200, body = Vec<MemberInfo>, description = "At most 200, in order of enrollment"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Neither administrator nor legal officer of the program"),
    ),
    security(("request-token" = []))
)]
async fn members(
    State(app): App,
    Path(name): Path<String>,
    Query(page): Query<From>,
    caller: Caller,
) -> Result<Json<Vec<MemberInfo>>, Problem> {
    let from = LeafIndex(page.from);
    let members = app.service.identity.members(&caller.key, &name, from, MEMBERS_MAX).await?;
    let members = members.into_iter().map(|(key, profile)| {
        let (name, email) = profile.map_or((None, None), |it| (Some(it.name), Some(it.email)));
        let person = key.person.map(|id| id.to_string());
        MemberInfo { key: KeyInfo::from(&key), person, name, email }
    });
    Ok(Json(members.collect()))
}

/// Erase the identity of a key's holder: name, e-mail address and the link between their keys. The
/// keys stay valid (administrators, legal officers).
#[utoipa::path(
    delete, path = "/api/v1/keys/{thumbprint}/person", operation_id = "forget_person", tag = "Programs",
    params(("thumbprint" = String, Path, description = "COSE key thumbprint, base64url")),
    responses(
        (status = 204, description = "Erased in every program"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The key is not enrolled, or the caller lacks access to one of the person's programs"),
        (status = 404, body = Problem, description = "The key's holder is unknown or already erased"),
        (status = 409, body = Problem, description = "The person's work is on legal hold"),
    ),
    security(("request-token" = []))
)]
async fn forget(
    State(app): App,
    Path(thumbprint): Path<String>,
    caller: Caller,
) -> Result<StatusCode, Problem> {
    app.service.legal.forget_member(&caller.key, parse_thumbprint(&thumbprint)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

#[derive(Deserialize, IntoParams)]
struct Work {
    /// `all`, `waiting` for a review, `sent-back`, `cleared`, or `second-review` for work that was
    /// accepted with a key that is now revoked.
    #[serde(default)]
    show: Option<String>,
    /// Continue with submissions opened before this position.
    before: Option<u64>,
}

/// List a program's submissions, for example as a review queue.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/submissions", operation_id = "work_list", tag = "Programs",
    params(("name" = String, Path, description = "Program"), Work),
    responses(
        (status = 200, body = Vec<SubmissionShown>, description = "At most 200, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a reviewer, legal officer or auditor of the program"),
    ),
    security(("request-token" = []))
)]
async fn work(
    State(app): App,
    Path(name): Path<String>,
    Query(page): Query<Work>,
    caller: Caller,
) -> Result<Json<Vec<SubmissionShown>>, Problem> {
    let (key, before) = (&caller.key, LeafIndex(page.before.unwrap_or(u64::MAX)));
    let listed = |filter| app.service.kernel.work_list(key, &name, filter, before, WORK_MAX);
    let records = match page.show.as_deref().unwrap_or("all") {
        "all" => listed(WorkFilter::All),
        "waiting" => listed(WorkFilter::Waiting),
        "sent-back" => listed(WorkFilter::SentBack),
        "cleared" => listed(WorkFilter::Cleared),
        "second-review" => app.service.clearance.due_second_review(key, &name, before, WORK_MAX),
        _ => {
            return Err(Problem::malformed(
                "`show` must be one of: all, waiting, sent-back, cleared, second-review",
            ));
        }
    };
    let records = records.await?;
    let mut submissions = Vec::with_capacity(records.len());
    for record in records {
        submissions.push(shown(&app.service, &record).await?);
    }
    Ok(Json(submissions))
}
