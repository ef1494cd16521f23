//! What consumers of a program accept before they take releases along.

use attestry_api::{
    problem::Problem,
    releases::agreements::{AgreementInfo, AgreementRequest, AgreementSet},
};
use attestry_service::releases::agreements::Party;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::{identity::keys::parse_thumbprint, registration::statements::json_body},
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(show, set))
}

/// Selects another consumer's agreement.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct Whose {
    /// Thumbprint of a consumer of the program (administrators, legal officers).
    recipient: Option<String>,
}

/// Get the data use agreement that consumers must accept before they download releases.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/agreement", operation_id = "show_agreement", tag = "Releases",
    params(("name" = String, Path, description = "Program"), Whose),
    responses(
        (status = 200, body = AgreementInfo, description = "The current agreement, and whether the caller has accepted it"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "The program has no agreement, or no such consumer"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(program): Path<String>,
    caller: Caller,
    Query(whose): Query<Whose>,
) -> Result<Json<AgreementInfo>, Problem> {
    let recipient = whose.recipient.as_deref().map(parse_thumbprint).transpose()?;
    let party = recipient.map_or(Party::Caller, Party::Recipient);
    let told = app.service.releases.agreement(&caller.key, &program, party).await?;
    Ok(Json(AgreementInfo {
        program,
        number: told.number,
        version: told.version,
        sha256: told.sha256.to_hex(),
        text: told.text,
        recipient: told.recipient.map(|key| key.to_string()),
        accepted_index: told.accepted.map(|index| index.0),
        due: told.is_due,
    }))
}

/// Set the program's data use agreement (administrators). Consumers must accept a changed text
/// again.
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/agreement", operation_id = "set_agreement", tag = "Releases",
    params(("name" = String, Path, description = "Program")), request_body = AgreementRequest,
    responses(
        (status = 200, body = AgreementSet, description = "The agreement takes effect immediately"),
        (status = 400, body = Problem, description = "The text is empty or contains invisible or control characters"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
        (status = 404, body = Problem, description = "No such consumer in the program"),
        (status = 409, body = Problem, description = "A concurrent request changed the agreement"),
        (status = 413, body = Problem, description = "Larger than 64 KiB"),
    ),
    security(("request-token" = []))
)]
async fn set(
    State(app): App,
    Path(program): Path<String>,
    body: SignedBody,
) -> Result<Json<AgreementSet>, Problem> {
    let AgreementRequest { text, recipient } = json_body(&body.bytes)?;
    let recipient = recipient.as_deref().map(parse_thumbprint).transpose()?;
    let set =
        app.service.releases.set_agreement(&body.key, &program, recipient, text.as_deref()).await?;
    let (version, sha256) = set;
    Ok(Json(AgreementSet { program, version, sha256: sha256.map(|digest| digest.to_hex()) }))
}
