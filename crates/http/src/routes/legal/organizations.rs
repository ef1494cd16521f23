//! Organizations, exclusions and end clients.

use attestry_api::{
    legal::organizations::{
        EndClientRequest, ExclusionDigests, NameQuestions, OrganizationsChanged, OrganizationsInfo,
        OrganizationsRequest,
    },
    problem::Problem,
};
use attestry_proof::payload::access::AccessPurpose;
use attestry_service::kernel::access::Stated;
use axum::{
    Json,
    extract::{Path, State},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    purpose::session_method,
    routes::{intake::submissions::submission_id, registration::statements::json_body},
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(questions))
        .routes(routes!(exclusions))
        .routes(routes!(declare))
}

/// The routes that handle up to 10,000 names, and may take longer than other requests.
pub(crate) fn patient() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list, change))
}

/// List the organizations that apply in your program (legal officers).
#[utoipa::path(
    get, path = "/api/v1/organizations", operation_id = "list_organizations", tag = "Takedown",
    responses(
        (status = 200, body = OrganizationsInfo, description = "The organizations, by name"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller is not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn list(State(app): App, caller: Caller) -> Result<Json<OrganizationsInfo>, Problem> {
    Ok(Json(OrganizationsInfo {
        organizations: app.service.legal.organizations(&caller.key).await?,
    }))
}

/// Record, exclude or remove organizations of your program (legal officers).
#[utoipa::path(
    post, path = "/api/v1/organizations", operation_id = "change_organizations", tag = "Takedown",
    request_body = OrganizationsRequest,
    responses(
        (status = 200, body = OrganizationsChanged, description = "The organizations, and the work for the excluded ones"),
        (status = 400, body = Problem, description = "A change is invalid, so none was made"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller is not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn change(State(app): App, body: SignedBody) -> Result<Json<OrganizationsChanged>, Problem> {
    let request: OrganizationsRequest = json_body(&body.bytes)?;
    let stated = Stated {
        purpose: Some(AccessPurpose::Legal),
        note: None,
        session: session_method(body.session.as_ref()),
    };
    Ok(Json(app.service.legal.change_organizations(&body.key, request.changes, &stated).await?))
}

/// List the similar names of which no officer has said whether they are a recorded organization's (legal officers). The
/// submission that a name comes from is logged as viewed.
#[utoipa::path(
    get, path = "/api/v1/organizations/questions", operation_id = "list_name_questions", tag = "Takedown",
    responses(
        (status = 200, body = NameQuestions, description = "The open questions"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller is not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn questions(State(app): App, caller: Caller) -> Result<Json<NameQuestions>, Problem> {
    let stated = Stated {
        purpose: Some(AccessPurpose::Legal),
        note: None,
        session: session_method(caller.session.as_ref()),
    };
    Ok(Json(app.service.legal.name_questions(&caller.key, &|_| true, &stated).await?))
}

/// Get the hashes of the excluded names, to test a name without sending it (contractors).
#[utoipa::path(
    get, path = "/api/v1/exclusions", operation_id = "list_exclusion_digests", tag = "Submissions",
    responses(
        (status = 200, body = ExclusionDigests, description = "The hashes"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not submit work"),
    ),
    security(("request-token" = []))
)]
async fn exclusions(State(app): App, caller: Caller) -> Result<Json<ExclusionDigests>, Problem> {
    Ok(Json(app.service.intake.exclusion_digests(&caller.key).await?))
}

/// Declare the end client of your work, before you register its attestations. Only legal officers can read the answer.
#[utoipa::path(
    put, path = "/api/v1/submissions/{id}/end-client", operation_id = "declare_end_client", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission")), request_body = EndClientRequest,
    responses(
        (status = 200, body = EndClientRequest, description = "The answer that is on record"),
        (status = 400, body = Problem, description = "The answer is malformed, or was changed too often"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not upload to it"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn declare(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<Json<EndClientRequest>, Problem> {
    let request: EndClientRequest = json_body(&body.bytes)?;
    let end_client = app
        .service
        .intake
        .declare_end_client(&body.key, submission_id(&id)?, request.end_client)
        .await?;
    Ok(Json(EndClientRequest { end_client }))
}
