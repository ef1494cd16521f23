//! Invitations that a service account makes.

use attestry_api::{identity::keys::PersonRequest, portal::ContractorInfo, problem::Problem};
use attestry_service::{identity::members::PersonProfile, portal::Onboarding};
use axum::{Json, body::Body, extract::State, http::StatusCode};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::Account;
use crate::{
    App, AppState,
    auth::{BODY_BYTES_MAX, read_body},
    routes::{identity::keys::enrolment_link, registration::statements::json_body},
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(invite))
}

/// Invite a contractor to the account's program (service accounts).
#[utoipa::path(
    post, path = "/api/v1/contractors", operation_id = "invite_contractor", tag = "Portal", request_body = PersonRequest,
    responses(
        (status = 200, body = ContractorInfo, description = "They are enrolled or invited already"),
        (status = 201, body = ContractorInfo, description = "They were invited"),
        (status = 400, body = Problem, description = "The request is malformed, or the person has another role or was removed"),
        (status = 401, body = Problem, description = "Missing or revoked token"),
        (status = 403, body = Problem, description = "The account lacks the scope invite"),
    ),
    security(("service-account" = []))
)]
async fn invite(
    State(app): App,
    Account(account): Account,
    body: Body,
) -> Result<(StatusCode, Json<ContractorInfo>), Problem> {
    let PersonRequest { name, email } = json_body(&read_body(body, BODY_BYTES_MAX).await?)?;
    let (status, is_new, code) =
        match app.service.portal.invite_contractor(&account, &PersonProfile { name, email }).await?
        {
            Onboarding::Enrolled => ("enrolled", false, None),
            Onboarding::Invited { is_new, code } => ("invited", is_new, code),
        };
    let info = ContractorInfo {
        status: status.to_owned(),
        link: code.map(|code| enrolment_link(&app.base_url, &code)),
    };
    Ok((if is_new { StatusCode::CREATED } else { StatusCode::OK }, Json(info)))
}
